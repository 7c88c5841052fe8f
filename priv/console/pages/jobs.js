// The background jobs of one node.

import { list } from "../lib/api.js";
import { h } from "../lib/dom.js";
import { label } from "../lib/format.js";
import { loader } from "../ui/loader.js";
import { badge, card, muted, pageHeader, time, twoLines } from "../ui/parts.js";
import { table } from "../ui/table.js";

/** @import { Job } from "../lib/types.js" */

/** @type {import("./index.js").Render} */
export function jobsPage() {
  return [
    pageHeader("Jobs", { description: "The background jobs of the node that serves this console, since it started." }),
    loader(() => list("server/jobs"), (jobs) => card({}, jobTable(jobs)), { isLive: true }),
  ];
}

/** @param {Job[]} jobs */
function jobTable(jobs) {
  const failedFirst = jobs.toSorted((one, other) => Number(one.lastError === null) - Number(other.lastError === null));
  return table(failedFirst, [
    { name: "Job", cell: ({ name }) => h("strong", {}, name) },
    { name: "State", cell: ({ state }) => (state === "active" ? badge("Active", "ok") : badge(label(state))) },
    { name: "Last run", cell: ({ lastRun }) => (lastRun ? time(lastRun) : muted("Never")) },
    { name: "Last error", kind: "wide", cell: ({ lastError, lastErrorTime }) => (lastErrorTime
      ? twoLines(h("span", { class: "failed" }, lastError), time(lastErrorTime))
      : muted("None")) },
  ]);
}
