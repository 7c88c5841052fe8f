// The audit log.

import { page } from "../lib/api.js";
import { h } from "../lib/dom.js";
import { absoluteTime, label } from "../lib/format.js";
import { filterField } from "../ui/fields.js";
import { filtered } from "../ui/filtered.js";
import { emptyState, refresh } from "../ui/loader.js";
import { badge, button, card, code, pageHeader, time, twoLines } from "../ui/parts.js";
import { pagedTable } from "../ui/table.js";

/** @type {import("./index.js").Render} */
export function auditPage({ query }) {
  const { chosen, choose, results } = filtered(query, { caller: "", account: "", since: "", until: "" }, recordTable);
  return [
    pageHeader("Audit log", {
      description: "Changes, reads of private data, and refused requests, newest first.",
      actions: button("Refresh", refresh, { icon: "refresh" }),
    }),
    card({}, h("div", { class: "toolbar" },
      filterField("Caller", chosen.caller, choose("caller"), { placeholder: "A token, a user or meerkatctl" }),
      filterField("Account", chosen.account, choose("account"), { placeholder: "A JID or a domain" }),
      filterField("Since", chosen.since, choose("since"), { type: "datetime-local" }),
      filterField("Until", chosen.until, choose("until"), { type: "datetime-local" })), results),
  ];
}

/** @param {Record<"caller" | "account" | "since" | "until", string>} chosen */
function recordTable({ caller, account, since, until }) {
  const selection = { caller: caller || null, account: account || null, since: toUtc(since), until: toUtc(until) };
  return pagedTable((paging) => page("audit/list", { ...selection, ...paging }), [
    { name: "Command", kind: "wide", cell: ({ command, targets }) =>
      twoLines(code(command), targets.map((target) => h("bdi", { class: "target" }, target))) },
    { name: "Outcome", cell: ({ outcome }) =>
      (outcome === "ok" ? badge("OK", "ok") : badge(label(outcome), outcome === "forbidden" ? "failed" : "warning")) },
    { name: "Caller", cell: (row) => twoLines(row.caller, `${row.interface}${row.address ? ` from ${row.address}` : ""}`) },
    { name: "Time", cell: (row) => twoLines(time(row.time), absoluteTime(row.time)) },
    { name: "Node", cell: ({ node }) => node },
  ], () => Object.values(selection).some(Boolean)
    ? emptyState("search", "No matching records")
    : emptyState("audit", "No records yet", "Each admin command that changes something is recorded here."));
}

/**
 * An invalid time is passed on, so that the server explains the error.
 * @param {string} localTime
 */
function toUtc(localTime) {
  return new Date(localTime).toJSON() || localTime || null;
}
