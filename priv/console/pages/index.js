// The pages, in the order of the navigation.

import { SITE } from "../lib/site.js";
import { t } from "../lib/texts.js";
import { accountPage } from "./account.js";
import { accountsPage } from "./accounts.js";
import { auditPage } from "./audit.js";
import { callsPage } from "./calls.js";
import { clusterPage } from "./cluster.js";
import { commandPage } from "./command.js";
import { commandsPage } from "./commands.js";
import { domainsPage } from "./domains.js";
import { federationPage, remoteDomainPage } from "./federation.js";
import { groupPage, groupsPage } from "./groups.js";
import { invitationsPage } from "./invitations.js";
import { jobsPage } from "./jobs.js";
import { logsPage } from "./logs.js";
import { overviewPage } from "./overview.js";
import { reportsPage } from "./reports.js";
import { roomPage } from "./room.js";
import { roomsPage } from "./rooms.js";
import { siteOverviewPage } from "./site-overview.js";
import { spamPage } from "./spam.js";
import { tokensPage } from "./tokens.js";
import { webhooksPage } from "./webhooks.js";

/** @import { Child } from "../lib/dom.js" */
/** @import { Route } from "../lib/router.js" */
/** @import { IconName } from "../ui/icons.js" */

/**
 * @typedef {(route: Route, signal: AbortSignal) => Child} Render The signal aborts when the user leaves the page.
 *
 * @typedef {object} PageEntry
 * @property {string} name The first segment of its location.
 * @property {string} title
 * @property {IconName} icon
 * @property {string} [needs] The command without which the page is hidden.
 * @property {Render} render
 * @property {Render} [detail] The page of one subject.
 */

/** @typedef {{title?: string, pages: PageEntry[]}} Section */

/**
 * The users' site has only the everyday pages. Everything that they show is translated.
 * @returns {Section[]}
 */
export function sections() {
  if (!SITE) return CONSOLE_SECTIONS;
  return [{ pages: [
    { name: "", title: t("Overview"), icon: "overview", render: siteOverviewPage },
    { name: "accounts", title: t("People"), icon: "accounts", needs: "account/listUserDetails", render: accountsPage,
      detail: accountPage },
    { name: "invitations", title: t("Invitations"), icon: "invitations", needs: "invite/list", render: invitationsPage },
    { name: "groups", title: t("Groups"), icon: "groups", needs: "group/list", render: groupsPage, detail: groupPage },
    { name: "reports", title: t("Reports"), icon: "reports", needs: "report/list", render: reportsPage },
  ] }];
}

/** @type {Section[]} */
const CONSOLE_SECTIONS = [
  { pages: [{ name: "", title: "Overview", icon: "overview", render: overviewPage }] },
  {
    title: "People",
    pages: [
      { name: "accounts", title: "Accounts", icon: "accounts", needs: "account/listUserDetails", render: accountsPage,
        detail: accountPage },
      { name: "groups", title: "Groups", icon: "groups", needs: "group/list", render: groupsPage, detail: groupPage },
      { name: "invitations", title: "Invitations", icon: "invitations", needs: "invite/list", render: invitationsPage },
      { name: "rooms", title: "Rooms", icon: "rooms", needs: "muc/listRooms", render: roomsPage, detail: roomPage },
      { name: "reports", title: "Spam reports", icon: "reports", needs: "report/list", render: reportsPage },
      { name: "spam", title: "Block lists", icon: "spam", needs: "spam/list", render: spamPage },
    ],
  },
  {
    title: "Server",
    pages: [
      { name: "domains", title: "Domains", icon: "domains", needs: "domain/details", render: domainsPage },
      { name: "federation", title: "Federation", icon: "federation", needs: "s2s/list", render: federationPage,
        detail: remoteDomainPage },
      { name: "calls", title: "Calls", icon: "calls", needs: "turn/status", render: callsPage },
      { name: "cluster", title: "Cluster", icon: "cluster", needs: "cluster/list", render: clusterPage },
      { name: "webhooks", title: "Webhooks", icon: "webhooks", needs: "events/status", render: webhooksPage },
      { name: "jobs", title: "Jobs", icon: "jobs", needs: "server/jobs", render: jobsPage },
      { name: "logs", title: "Server log", icon: "logs", needs: "server/logs", render: logsPage },
    ],
  },
  {
    title: "Administration",
    pages: [
      { name: "tokens", title: "API tokens", icon: "tokens", needs: "token/list", render: tokensPage },
      { name: "audit", title: "Audit log", icon: "audit", needs: "audit/list", render: auditPage },
      { name: "commands", title: "Commands", icon: "commands", render: commandsPage, detail: commandPage },
    ],
  },
];
