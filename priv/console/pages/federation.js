// Streams with other servers and with components.

import { call, fallback, list } from "../lib/api.js";
import { h } from "../lib/dom.js";
import { duration, label, number, sum } from "../lib/format.js";
import { href, navigate } from "../lib/router.js";
import { may } from "../lib/session.js";
import { ask } from "../ui/dialog.js";
import { textField } from "../ui/fields.js";
import { emptyState, loader } from "../ui/loader.js";
import { badge, button, card, facts, muted, notice, pageHeader, tile, tiles, twoLines } from "../ui/parts.js";
import { table } from "../ui/table.js";

/** @import { Stream } from "../lib/types.js" */

/** @type {Record<string, string>} */
const DIRECTIONS = { out: "Outgoing", in: "Incoming", component: "Component" };

/** @type {import("./index.js").Render} */
export function federationPage() {
  return [
    pageHeader("Federation", {
      description: "Connections with other XMPP servers and with components.",
      actions: button("Look up domain", lookUp, { icon: "search" }),
    }),
    loader(() => Promise.all([list("s2s/list"), isFederating()]), ([reports, isEnabled]) => {
      // An entry without a direction stands for a node that did not respond.
      const streams = reports.filter(({ direction }) => direction);
      return [
        ...reports.filter(({ direction }) => !direction).map(({ error }) => notice("warning", error)),
        ...(streams.length > 0 ? [summary(streams), card({}, streamTable(streams))] : [card({}, noStreams(isEnabled))]),
      ];
    }, { isLive: true }),
  ];
}

/** A caller that may not read the server's status gets the default. */
async function isFederating() {
  return !may("server/status") || (await call("server/status")).servers.length > 0;
}

/** @param {boolean} isEnabled */
function noStreams(isEnabled) {
  return isEnabled
    ? emptyState("federation", "No connections",
      "Meerkat connects to another server when one of your users writes to an address there.")
    : emptyState("federation", "Federation is disabled",
      "This node has no listener in listen.s2s, and no component is connected.");
}

/** @type {import("./index.js").Render} */
export function remoteDomainPage({ subject: domain }) {
  const load = () => list("s2s/status", { domain }).catch(fallback([], "notFound"));
  return [
    pageHeader(domain, {
      back: ["Federation", href("federation")],
      description: "The streams with this domain, and their last errors.",
      actions: may("s2s/close") && button("Reconnect", () => reconnect(domain), { icon: "refresh" }),
    }),
    loader(load, (streams) => streams.length > 0
      ? streams.map(streamCard)
      : card({}, emptyState("federation", "No streams", `There is no stream with ${domain}, and none has failed recently.`)),
    { isLive: true }),
  ];
}

/** @param {Stream[]} streams */
function summary(streams) {
  const domains = (/** @type {(stream: Stream) => unknown} */ isWanted) =>
    number(new Set(streams.filter(isWanted).map(({ domain }) => domain)).size);
  return tiles(
    tile("Connected", domains(({ state }) => state === "open"), "domains with an open stream"),
    tile("Failing", domains(({ state, error }) => state === "away" || error), "domains whose last attempt failed"),
    tile("Queued", number(sum(streams.map(queued))), "stanzas not yet delivered"));
}

/** @param {Stream[]} streams */
function streamTable(streams) {
  const problemsFirst = streams.toSorted((one, other) => Number(one.state === "open") - Number(other.state === "open"));
  return table(problemsFirst, [
    { name: "Domain", kind: "wide", cell: ({ domain, error }) =>
      twoLines(h("a", { href: href("federation", domain) }, domain), error && h("span", { class: "failed" }, error)) },
    { name: "State", cell: (row) => twoLines(stateBadge(row),
      row.node && (row.state === "closed" ? `${duration(row.seconds)} ago` : `for ${duration(row.seconds)}`)) },
    { name: "Direction", cell: ({ direction, host }) =>
      twoLines(DIRECTIONS[direction], host && `${direction === "out" ? "from" : "to"} ${host}`) },
    { name: "Security", cell: ({ tls, authentication }) => (tls ? twoLines(tls, authentication) : muted("–")) },
    { name: "Queued", kind: "number", cell: (row) => number(queued(row)) },
  ]);
}

/** @param {Stream} stream */
function streamCard(stream) {
  const { direction, host, attempts, nextTrySeconds, waiting, unsaved } = stream;
  const title = `${DIRECTIONS[direction] ?? "Unknown"}${host ? ` ${direction === "out" ? "from" : "to"} ${host}` : ""}`;
  return card({ title, actions: stateBadge(stream) },
    stream.error && notice("warning", stream.error),
    facts([
      ["In this state for", stream.node && stream.state !== "closed" && duration(stream.seconds)],
      ["Node", stream.node],
      ["Failed attempts", attempts],
      ["Next attempt", nextTrySeconds !== null && `in ${duration(nextTrySeconds)}`],
      ["Queued stanzas", waiting !== null && `${number(waiting)} saved, ${number(unsaved ?? 0)} unsaved`],
      ["Address", stream.address],
      ["Encryption", stream.tls && `${stream.tls}, ${stream.cipher}`],
      ["Verified by", stream.verifiedBy],
      ["Opened by", stream.openedBy && `${stream.openedBy}${stream.authentication ? `, with ${stream.authentication}` : ""}`],
      ["Delivery confirmed by", stream.confirmedBy],
      ["Bidirectional", stream.tls && (stream.bidirectional ? "Yes" : "No")],
      ["Certificate", stream.certificate],
    ]));
}

/** @param {Stream} stream */
function stateBadge({ state, error }) {
  if (state === "closed" && error) return badge("Failed", "failed");
  if (state === "away") return badge("Unreachable", "failed");
  return badge(label(state || "unknown"), state === "open" ? "ok" : "warning");
}

/** @param {Stream} stream */
function queued({ waiting, unsaved }) {
  return (waiting ?? 0) + (unsaved ?? 0);
}

function lookUp() {
  ask({
    title: "Look up domain",
    description: "Shows the last error of a domain, even if it has no stream now.",
    fields: textField("domain", "Remote domain"),
    submit: "Look up",
    run: async (value) => () => navigate(href("federation", value("domain").trim())),
  });
}

/** @param {string} domain */
function reconnect(domain) {
  ask({
    title: "Reconnect",
    description: `The streams with ${domain} are closed, and reopened at once if stanzas are queued. No saved stanza is lost.`,
    submit: "Reconnect",
    run: () => call("s2s/close", { domain }),
  });
}
