// The nodes of the cluster, and its Raft state.

import { call, list } from "../lib/api.js";
import { h } from "../lib/dom.js";
import { bytes, duration, label, number, sum } from "../lib/format.js";
import { may } from "../lib/session.js";
import { ask } from "../ui/dialog.js";
import { emptyState, loader } from "../ui/loader.js";
import { badge, button, card, code, facts, muted, notice, pageHeader, tile, tiles, twoLines, withCode } from "../ui/parts.js";
import { table } from "../ui/table.js";

/** @import { ClusterNode, ClusterStatus } from "../lib/types.js" */

/** @type {import("./index.js").Render} */
export function clusterPage() {
  const load = () => Promise.all([call("cluster/status"), list("cluster/list")]);
  return [
    pageHeader("Cluster", { description: "The nodes, as seen from the one that serves this console." }),
    loader(load, ([status, nodes]) => status.state === "alone"
      ? card({}, emptyState("cluster", "This server runs standalone",
        [`${status.node} is the only node. To survive the loss of a machine, configure `, code("[cluster]"), " on three nodes."]))
      : [...problems(status), summary(status, nodes), card({ title: "Nodes" }, nodeTable(nodes)), raftCard(status)],
    { isLive: true }),
  ];
}

/** @param {ClusterStatus} status */
function problems({ quorum, advice, reason, upgradeWaitsFor }) {
  return [
    !quorum && notice("failed", h("span", {}, h("strong", {}, "There is no quorum, so logins fail. "), withCode(advice ?? ""))),
    reason && notice("failed", reason),
    upgradeWaitsFor.length > 0 && notice("warning", `The upgrade is not finished: ${upgradeWaitsFor.join("; ")}`),
  ];
}

/**
 * @param {ClusterStatus} status
 * @param {ClusterNode[]} nodes
 */
function summary({ quorum, voters, nodesUp, nodes: total, leader }, nodes) {
  return tiles(
    tile("Quorum", quorum ? badge("Yes", "ok") : badge("Lost", "failed"), leader ? `leader ${leader}` : "no leader"),
    tile("Nodes up", `${nodesUp} of ${total}`, `${voters} with a vote`),
    tile("Sessions", number(sum(nodes.map(({ sessions }) => sessions))), "on all nodes"));
}

/** @param {ClusterNode[]} nodes */
function nodeTable(nodes) {
  return table(nodes, [
    { name: "Node", cell: ({ node, own, address, trouble }) => twoLines([h("strong", {}, node), own && muted(" (this node)")],
      trouble ? h("span", { class: "failed" }, trouble) : address) },
    { name: "State", cell: ({ state, running, lastContactMs }) => twoLines(
      badge(label(state), state === "up" ? "ok" : state === "down" ? "failed" : "warning"),
      state === "down" && (running ? "Starting or out of service"
        : lastContactMs !== null && `for ${duration(lastContactMs / 1000)}`)) },
    { name: "Role", cell: ({ role }) => (role === "leader" ? badge("Leader", "info") : label(role)) },
    { name: "Version", cell: ({ version, commit }) => (version ? twoLines(version, commit) : muted("Unknown")) },
    { name: "Sessions", kind: "number", cell: ({ sessions }) => number(sessions) },
    { name: "Actions", kind: "actions", cell: actions },
  ]);
}

/** @param {ClusterNode} row */
function actions({ node, own, state, role }) {
  if (!may("cluster/drain")) return null;
  const options = /** @type {const} */ ({ kind: "quiet", about: node });
  return [
    state === "up" && role !== "leader" && button("Make leader", () => makeLeader(node), options),
    state === "up" && own && button("Drain", () => drain(node), options),
    state === "down" && button("Remove", () => remove(node), options),
  ];
}

/** @param {ClusterStatus} status */
function raftCard(status) {
  return card({ title: "Raft" }, facts([
    ["Term", number(status.term)],
    ["Log position", number(status.log)],
    ["Applied up to", number(status.applied)],
    ["Snapshot at", number(status.snapshot)],
    ["Leader changes", number(status.leaderChanges)],
    ["Queued for other nodes", `${number(status.queuedParcels)} (${bytes(status.queuedBytes)})`],
    ["Cluster version", status.clusterVersion],
  ]));
}

/** @param {string} node */
function makeLeader(node) {
  ask({
    title: "Transfer leadership",
    description: `${node} becomes the Raft leader. Sessions stay connected.`,
    submit: "Make leader",
    run: () => call("cluster/transfer-leader", { node }),
  });
}

/** @param {string} node */
function drain(node) {
  ask({
    title: "Drain node",
    description: `${node} moves its clients to the other nodes, and accepts no new ones until it restarts.`,
    submit: "Drain node",
    isDestructive: true,
    async run() {
      // The command acts on the node that receives it, which a load balancer may have changed.
      const answering = (await call("cluster/status")).node;
      if (answering !== node) throw new Error(`This console now reaches ${answering}. Connect directly to ${node} to drain it.`);
      return call("cluster/drain");
    },
  });
}

/** @param {string} node */
function remove(node) {
  ask({
    title: "Remove node",
    description: "The node is no longer a member. Remove it only if it will not come back.",
    typeToConfirm: node,
    submit: "Remove node",
    isDestructive: true,
    run: () => call("cluster/remove", { node }),
  });
}
