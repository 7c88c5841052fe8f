// The recent log lines of all nodes.

import { call, list } from "../lib/api.js";
import { h } from "../lib/dom.js";
import { absoluteTime, label, number } from "../lib/format.js";
import { filter, searchBox } from "../ui/fields.js";
import { filtered } from "../ui/filtered.js";
import { emptyState, loader, refresh } from "../ui/loader.js";
import { badge, button, card, notice, pageHeader, twoLines } from "../ui/parts.js";
import { table } from "../ui/table.js";

const MAX_LINES = 1_000;
const TONES = /** @type {const} */ ({ error: "failed", warning: "warning", info: "neutral" });
/** @type {import("../ui/fields.js").Choice[]} */
const LEVELS = [["", "Info, warnings and errors"], ["warning", "Warnings and errors"], ["error", "Errors"]];

/** @type {import("./index.js").Render} */
export function logsPage({ query }) {
  const content = loader(() => list("cluster/list"), (nodes) => {
    const { chosen, choose, results } = filtered(query, { search: "", level: "", node: "" }, logTable);
    const names = nodes.map(({ node }) => node).sort();
    return [
      h("div", { class: "toolbar" }, searchBox("Search the log", chosen.search, choose("search")),
        filter("Level", LEVELS, chosen.level, choose("level")),
        names.length > 1 && filter("Node", [["", "All nodes"], ...names], chosen.node, choose("node"))),
      results,
    ];
  }, { isOnce: true });
  return [
    pageHeader("Server log", {
      description: `The newest ${number(MAX_LINES)} matching lines that the running nodes have in memory.`,
      actions: button("Refresh", refresh, { icon: "refresh" }),
    }),
    card({}, h("div", { class: "top-aligned" }, content)),
  ];
}

/** @param {{search: string, level: string, node: string}} chosen */
function logTable({ search, level, node }) {
  const load = () => call("server/logs", { filter: search, level: level || null, node: node || null, limit: MAX_LINES });
  return loader(load, ({ lines, missingNodes }) => [
    missingNodes.length > 0 && notice("warning", `No response from ${missingNodes.join(", ")}.`),
    lines.length === 0 ? emptyState("search", "No matching lines") : table(lines, [
      { name: "Message", kind: "wide", cell: (line) => twoLines(h("bdi", {}, line.message), line.target) },
      { name: "Level", cell: (line) => badge(label(line.level), TONES[line.level]) },
      { name: "Time", cell: (line) => twoLines(h("time", { datetime: line.time }, absoluteTime(line.time)), line.node) },
    ]),
  ]);
}
