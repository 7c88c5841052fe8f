// Spam and abuse reports (XEP-0377), grouped by the reported JID.

import { fallback, list } from "../lib/api.js";
import { h } from "../lib/dom.js";
import { cachedDomains, domainNames, inAllDomains, shortName, splitJid } from "../lib/domains.js";
import { href } from "../lib/router.js";
import { may } from "../lib/session.js";
import { SITE } from "../lib/site.js";
import { plural, t } from "../lib/texts.js";
import { accountLink } from "../ui/links.js";
import { emptyState, loader } from "../ui/loader.js";
import { badge, button, card, muted, notice, pageHeader, time, twoLines } from "../ui/parts.js";
import { table } from "../ui/table.js";
import { accountsTitle } from "./accounts.js";
import { dismiss, senderActions } from "./report-actions.js";
import { reportedMessages } from "./reported-messages.js";
import { entryTable } from "./spam.js";

/** @import { Report } from "../lib/types.js" */

export const MAX_REPORTS = 1_000;
const FIRST_SHOWN = 3;

/** @type {import("./index.js").Render} */
export function reportsPage() {
  const load = async () => {
    const reports = inAllDomains((domain) => list("report/list", { domain, limit: MAX_REPORTS }));
    const domains = domainNames();
    // Both use the same request.
    return Promise.all([reports, domains, domains.then(roomServices)]);
  };
  const description = t("Addresses that users or the server have reported, the most reported first.");
  return [
    pageHeader(SITE ? t("Reports") : "Spam reports", { description }),
    loader(load, ([reports, domains, services]) => [
      reports.length >= MAX_REPORTS
        && notice("warning", t("Only the newest {count} reports are shown.", { count: reports.length })),
      card({}, reports.length === 0
        ? emptyState("reports", t("No reports"), t("When a user blocks an address and reports it, it appears here."))
        : reportTable(reports, domains, services)),
    ]),
    // The users' site has no page for block lists, but a block must be reversible there.
    SITE && may("spam/list") && loader(() => list("spam/list"),
      (entries) => entries.length > 0 && card({ title: t("Block list") }, entryTable(entries))),
  ];
}

/**
 * @param {Report[]} reports
 * @param {string[]} domains
 * @param {string[]} services
 */
function reportTable(reports, domains, services) {
  const newestFirst = reports.toSorted((one, other) => other.time.localeCompare(one.time));
  const groups = [...Map.groupBy(newestFirst, ({ jid }) => jid)].sort(([, one], [, other]) => other.length - one.length);
  const element = table(groups, [
    { name: t("Reported address"), cell: ([jid, all]) =>
      twoLines(h("strong", {}, accountLink(jid, domains)), plural(all.length, "{count} report", "{count} reports")) },
    { name: t("Reports"), kind: "wide", cell: ([, all]) => comments(all, domains, services) },
    { name: t("Actions"), kind: "actions", cell: ([jid, all]) => [
      !all.some((report) => isAboutRoom(report, services)) && senderActions(jid, { domains, reports: all, settled: jid }),
      may("report/delete") && button(t("Dismiss"), () => dismiss(jid), { kind: "quiet", about: shortName(jid) }),
    ] },
  ]);
  element.classList.add("top-aligned");
  return element;
}

/**
 * @param {Report[]} reports
 * @param {string[]} domains
 * @param {string[]} services
 */
function comments(reports, domains, services) {
  const all = reports.map((report) => {
    // A report about an address can also cite the messages of another.
    const context = { domains, reports, settled: isAboutRoom(report, services) ? report.jid : null };
    return h("div", { class: "comment" },
      h("div", {}, reasonBadge(report.reason), " ", muted(t("Reported by")), " ", accountLink(report.reporter, domains),
        muted(" · ", time(report.time))),
      report.text && h("blockquote", {}, report.text),
      may("message/get") && reportedMessages(report, (sender) => senderActions(sender, context)));
  });
  const rest = all.splice(FIRST_SHOWN);
  const more = h("summary", {}, t("Show {count} more", { count: rest.length }));
  const namesNoAccount = reports.every((report) => isAboutRoom(report, services) && report.stanzaIds.length === 0);
  return h("div", {}, all, rest.length > 0 && h("details", {}, more, rest), namesNoAccount && unknownSender());
}

/** The nickname may now be another person's, so the room's present occupants do not identify the sender. */
function unknownSender() {
  return h("p", {},
    muted(t("This address is in a room on this server, and no message is cited. Ask the reporter whom to ban.")), " ",
    h("a", { href: href("accounts") }, accountsTitle()));
}

/** Returns the domains of this server's rooms. */
async function roomServices() {
  const domains = await cachedDomains().catch(fallback([], "forbidden"));
  return domains.flatMap(({ mucDomain, mucLightDomain }) => [mucDomain, mucLightDomain]);
}

/**
 * A local room or a nickname in it cannot be blocked. The reported message has the actions for its account.
 * @param {Report} report
 * @param {string[]} services
 */
function isAboutRoom({ jid, rooms = {} }, services) {
  return services.includes(splitJid(jid).domain) || Object.values(rooms).some((room) => jid.startsWith(`${room}/`));
}

/** @param {string} reason */
function reasonBadge(reason) {
  if (reason === "spam") return badge(t("Spam"), "warning");
  return reason === "abuse" ? badge(t("Abuse"), "failed") : badge(reason);
}
