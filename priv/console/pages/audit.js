// The audit log.

import { page } from "../lib/api.js";
import { h } from "../lib/dom.js";
import { absoluteTime, label } from "../lib/format.js";
import { emptyState, refresh } from "../ui/loader.js";
import { badge, button, card, code, pageHeader, time, twoLines } from "../ui/parts.js";
import { pagedTable } from "../ui/table.js";

/** @type {import("./index.js").Render} */
export function auditPage() {
  return [
    pageHeader("Audit log", {
      description: "Changes, reads of private data, and refused requests, newest first.",
      actions: button("Refresh", refresh, { icon: "refresh" }),
    }),
    card({}, pagedTable((paging) => page("audit/list", paging), [
      { name: "Command", kind: "wide", cell: ({ command, targets }) =>
        twoLines(code(command), targets.map((target) => h("bdi", { class: "target" }, target))) },
      { name: "Outcome", cell: ({ outcome }) =>
        (outcome === "ok" ? badge("OK", "ok") : badge(label(outcome), outcome === "forbidden" ? "failed" : "warning")) },
      { name: "Caller", cell: (row) => twoLines(row.caller, `${row.interface}${row.address ? ` from ${row.address}` : ""}`) },
      { name: "Time", cell: (row) => twoLines(time(row.time), absoluteTime(row.time)) },
      { name: "Node", cell: ({ node }) => node },
    ], () => emptyState("audit", "No records yet", "Each admin command that changes something is recorded here."))),
  ];
}
