// The first page on the users' site: the everyday tasks, and whatever needs attention.

import { list } from "../lib/api.js";
import { fill, h } from "../lib/dom.js";
import { domainNames, inAllDomains } from "../lib/domains.js";
import { href } from "../lib/router.js";
import { may } from "../lib/session.js";
import { plural, t } from "../lib/texts.js";
import { icon } from "../ui/icons.js";
import { loader } from "../ui/loader.js";
import { button, notice, pageHeader } from "../ui/parts.js";
import { healthCard } from "./health.js";
import { createInvitation } from "./invitations.js";
import { MAX_REPORTS } from "./reports.js";
import { usageTiles } from "./usage.js";

/** @type {import("./index.js").Render} */
export function siteOverviewPage() {
  const alarm = h("div");
  // On a phone, the findings are below the first screen.
  const health = may("server/doctor") && healthCard(({ failed }) => fill(alarm, failed > 0 && notice("failed",
    h("span", {}, plural(failed, "{count} health check has failed.", "{count} health checks have failed.")),
    button(t("Show"), () => health && health.querySelector("summary")?.focus()))));
  return [
    pageHeader(t("Overview")),
    loader(domainNames, tasks, { isOnce: true }),
    may("report/list") && openReports(),
    alarm,
    may("stat/usage") && usageTiles(),
    health,
  ];
}

/** @param {string[]} domains */
function tasks(domains) {
  return h("div", { class: "tasks" },
    may("invite/create") && button(t("Invite someone"), () => createInvitation(domains), { kind: "primary", icon: "add" }),
    may("invite/resetPassword")
      && h("a", { class: "button", href: href("accounts", "", { task: "reset" }) }, icon("tokens"), t("Reset a password")));
}

function openReports() {
  return loader(() => inAllDomains((domain) => list("report/list", { domain, limit: MAX_REPORTS })), (reports) => {
    const count = new Set(reports.map(({ jid }) => jid)).size;
    return count > 0 && notice("warning",
      h("span", {}, plural(count, "{count} address was reported.", "{count} addresses were reported.")),
      h("a", { class: "button", href: href("reports") }, t("Review")));
  });
}
