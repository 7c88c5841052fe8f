// The first page: key figures, live charts of a busy server, and the findings of `doctor`.

import { call, fallback } from "../lib/api.js";
import { gauge, rate, watchCounters } from "../lib/counters.js";
import { fill, h } from "../lib/dom.js";
import { loadDomains } from "../lib/domains.js";
import { bytes, counted, duration, number, sum } from "../lib/format.js";
import { caller, may } from "../lib/session.js";
import { chart } from "../ui/chart.js";
import { loader, refresh } from "../ui/loader.js";
import { badge, button, card, notice, pageHeader, tile, tiles } from "../ui/parts.js";
import { table } from "../ui/table.js";
import { domainName } from "./domains.js";
import { healthCard } from "./health.js";
import { usageTiles } from "./usage.js";

/** @import { Status } from "../lib/types.js" */

// With fewer sessions, the rates per second are flat lines.
const BUSY_SESSIONS = 100;

/** @type {import("./index.js").Render} */
export function overviewPage(_route, signal) {
  if (caller().domains) {
    const actions = button("Refresh", refresh, { icon: "refresh" });
    return [pageHeader("Overview", { description: "The domains that you manage.", actions }), domainOverview()];
  }
  const [description, sessions] = [h("span", {}, "\u00a0"), h("span", {}, "–")];
  const readyBadge = h("span", {}, badge("Ready", may("server/doctor") ? "neutral" : "ok"));
  const health = may("server/doctor") && healthCard(({ failed }) =>
    fill(readyBadge, failed > 0 ? badge(counted(failed, "issue"), "warning") : badge("Ready", "ok")));
  const { element, offer } = charts(sessions, signal);
  return [
    pageHeader("Overview", { description, actions: offer }),
    summary(description, sessions, readyBadge),
    may("stat/usage") && usageTiles(),
    h("div", { class: "overview" }, health, element),
  ];
}

/**
 * @param {HTMLElement} description
 * @param {HTMLElement} sessions
 * @param {HTMLElement} readyBadge The status of a node that accepts clients, which depends on the health checks.
 */
function summary(description, sessions, readyBadge) {
  return loader(() => call("server/status"), (status) => {
    fill(description, `Meerkat ${status.version} on ${status.node}, running for ${duration(status.uptime)}`);
    const { nodes, nodesUp, state } = status.cluster;
    const down = nodes - nodesUp;
    return [
      !status.ready && notice("failed", h("strong", {}, "This node is not ready. "), badConditions(status).join("; ")),
      tiles(
        tile("Status", status.ready ? readyBadge : badge("Not ready", "failed"), readiness(status)),
        tile("Sessions", sessions, state === "alone" ? "connected or resumable" : "on all nodes"),
        state !== "alone"
          && tile("Nodes", `${nodesUp} of ${nodes}`, down > 0 ? badge(`${down} down`, "failed") : "all up")),
    ];
  }, { isLive: true });
}

/** @param {Status} status */
function badConditions({ conditions }) {
  return conditions.filter((condition) => !condition.endsWith(": good"));
}

/** @param {Status} status */
function readiness({ ready, memory }) {
  if (!memory) return ready ? "accepting clients" : "see the reason above";
  if (memory.stage !== "normal") return badge(`Overloaded: ${memory.stage}`, "warning");
  return `${Math.ceil((100 * memory.usedBytes) / memory.budgetBytes)} % of memory budget`;
}

/**
 * Returns the charts, and the button that shows them while the server is quiet.
 * @param {HTMLElement} sessions The key figure that follows the first chart.
 * @param {AbortSignal} signal
 */
function charts(sessions, signal) {
  const sizes = { format: bytes, base: 1024 };
  const memory = chart("Memory", [{ name: "In use", read: () => gauge("memoryBytes") }], sizes);
  const all = [
    chart("Sessions", [
      { name: "Sessions", read: () => gauge("sessions") },
      { name: "Connections", read: () => gauge("connections") },
    ]),
    chart("Messages per second", [
      { name: "From clients", read: () => rate("messagesReceived") },
      { name: "To clients", read: () => rate("messagesSent") },
    ]),
    chart("Logins per second", [
      { name: "Successful", read: () => rate("logins") },
      { name: "Failed", read: () => rate("failedLogins") },
    ]),
    chart("Client traffic per second", [
      { name: "In", read: () => rate("bytesReceived") },
      { name: "Out", read: () => rate("bytesSent") },
    ], sizes),
    chart("Federation stanzas per second", [
      { name: "In", read: () => rate("remoteStanzasReceived") },
      { name: "Out", read: () => rate("remoteStanzasSent") },
    ]),
    chart("Queues", [
      { name: "Writes", read: () => gauge("queuedWrites") },
      { name: "Commits", read: () => gauge("queuedCommits") },
      { name: "Passwords", read: () => gauge("queuedPasswords") },
    ]),
    memory,
  ];
  memory.element.classList.add("full-width");
  const problem = h("div", { class: "problem" });
  const element = h("section", { class: "charts", "aria-label": "Live charts", tabindex: -1, hidden: true },
    problem, all.map((one) => one.element));
  const offer = button("Show live charts", () => reveal().focus(), { icon: "overview" });

  function reveal() {
    offer.remove();
    element.hidden = false;
    return element;
  }

  watchCounters((text) => {
    fill(problem, text && notice("warning", text));
    const newest = gauge("sessions").at(-1);
    if (newest) fill(sessions, number(newest.value));
    if (newest && newest.value >= BUSY_SESSIONS) reveal();
    // Only a node with a memory budget measures its memory.
    memory.element.hidden = !gauge("memoryBytes").some(({ value }) => value > 0);
    for (const { draw } of all) draw();
  }, signal);
  return { element, offer };
}

/** The counters cover all domains, so a caller that is limited to some gets only their counts, without polling. */
function domainOverview() {
  const load = async () => Promise.all((await loadDomains()).map(async (domain) => {
    const count = (/** @type {"session/countSessions" | "account/countOnlineUsers"} */ command) =>
      call(command, { domain: domain.domain }).catch(fallback(0, "notServed"));
    return { ...domain, sessions: await count("session/countSessions"), online: await count("account/countOnlineUsers") };
  }));
  return loader(load, (domains) => [
    ...domains.filter(({ state }) => state !== "enabled").map(({ domain, state }) =>
      notice("warning", `${domain} is ${state === "removing" ? "being removed" : state}, so its users cannot log in.`)),
    tiles(
      tile("Accounts", number(sum(domains.map(({ accounts }) => accounts))), `in ${counted(domains.length, "domain")}`),
      tile("Online", number(sum(domains.map(({ online }) => online))), "accounts with a session"),
      tile("Sessions", number(sum(domains.map(({ sessions }) => sessions))), "connected or resumable")),
    card({ title: "Your domains" }, table(domains, [
      { name: "Domain", cell: domainName },
      { name: "Accounts", kind: "number", cell: ({ accounts }) => number(accounts) },
      { name: "Online", kind: "number", cell: ({ online }) => number(online) },
      { name: "Sessions", kind: "number", cell: ({ sessions }) => number(sessions) },
    ])),
  ]);
}
