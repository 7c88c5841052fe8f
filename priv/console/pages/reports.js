// Spam and abuse reports (XEP-0377), grouped by the reported JID.

import { call, fallback, list } from "../lib/api.js";
import { h } from "../lib/dom.js";
import { domainNames, inAllDomains, splitJid } from "../lib/domains.js";
import { counted, number, sum } from "../lib/format.js";
import { caller } from "../lib/session.js";
import { ask } from "../ui/dialog.js";
import { accountLink } from "../ui/links.js";
import { emptyState, loader } from "../ui/loader.js";
import { badge, button, card, muted, notice, pageHeader, time, twoLines } from "../ui/parts.js";
import { table } from "../ui/table.js";
import { ban } from "./account-actions.js";
import { reportedMessages } from "./reported-messages.js";
import { addEntry } from "./spam.js";

/** @import { Report } from "../lib/types.js" */

const MAX_REPORTS = 1_000;
const FIRST_SHOWN = 3;

/** @type {import("./index.js").Render} */
export function reportsPage() {
  const load = () => Promise.all([inAllDomains((domain) => list("report/list", { domain, limit: MAX_REPORTS })), domainNames()]);
  return [
    pageHeader("Spam reports", { description: "Addresses that users or the server have reported, the most reported first." }),
    loader(load, ([reports, domains]) => [
      reports.length >= MAX_REPORTS && notice("warning", `Only the newest ${number(reports.length)} reports are shown.`),
      card({}, reports.length === 0
        ? emptyState("reports", "No reports", "When a user blocks an address and reports it as spam or abuse, it appears here.")
        : reportTable(reports, domains)),
    ]),
  ];
}

/**
 * @param {Report[]} reports
 * @param {string[]} domains
 */
function reportTable(reports, domains) {
  const newestFirst = reports.toSorted((one, other) => other.time.localeCompare(one.time));
  const groups = [...Map.groupBy(newestFirst, ({ jid }) => jid)].sort(([, one], [, other]) => other.length - one.length);
  const element = table(groups, [
    { name: "Reported address", cell: ([jid, all]) => twoLines(accountLink(jid, domains), counted(all.length, "report")) },
    { name: "Reports", kind: "wide", cell: ([, all]) => comments(all, domains) },
    { name: "Actions", kind: "actions", cell: ([jid, all]) => [
      ...(all.some(isAboutOccupant) ? [] : senderActions(jid, domains)),
      button("Dismiss", () => dismiss(jid), { kind: "quiet", about: jid }),
    ] },
  ]);
  element.classList.add("top-aligned");
  return element;
}

/**
 * @param {Report[]} reports
 * @param {string[]} domains
 */
function comments(reports, domains) {
  const all = reports.map((report) => h("div", { class: "comment" },
    h("div", {}, reasonBadge(report.reason), " ", accountLink(report.reporter, domains), muted(" · ", time(report.time))),
    report.text && h("blockquote", {}, report.text),
    reportedMessages(report, (sender) => senderActions(sender, domains))));
  const rest = all.splice(FIRST_SHOWN);
  return h("div", {}, all, rest.length > 0 && h("details", {}, h("summary", {}, `${number(rest.length)} more`), rest));
}

/**
 * A nickname in a local room cannot be blocked. The reported message has the actions for its account.
 * @param {Report} report
 */
function isAboutOccupant({ jid, rooms = {} }) {
  return Object.values(rooms).some((room) => jid.startsWith(`${room}/`));
}

/** @param {string} reason */
function reasonBadge(reason) {
  if (reason === "spam") return badge("Spam", "warning");
  return reason === "abuse" ? badge("Abuse", "failed") : badge(reason);
}

/**
 * @param {string} jid
 * @param {string[]} domains
 */
function senderActions(jid, domains) {
  const { local, domain } = splitJid(jid);
  const isAccount = local !== "" && domains.includes(domain);
  const mayBlock = !domains.includes(domain) && caller().commands.includes("spam/block");
  return [
    mayBlock && button("Block", () => addEntry(jid), { kind: "quiet", about: jid }),
    isAccount && button("Ban", () => ban(`${local}@${domain}`, "Reported by users"), { kind: "quiet", about: jid }),
  ];
}

/** @param {string} jid */
function dismiss(jid) {
  const isDomain = splitJid(jid).local === "";
  ask({
    title: "Dismiss reports",
    description: `All reports about ${jid}${isDomain ? " and its addresses" : ""} are deleted. Block lists do not change.`,
    submit: "Dismiss reports",
    isDestructive: true,
    async run() {
      const counts = await inAllDomains((domain) =>
        call("report/delete", { jid, domain }).then(({ deleted }) => [deleted], fallback([], "notFound")));
      return `Dismissed ${counted(sum(counts), "report")}`;
    },
  });
}
