// The list of accounts, with search.

import { fallback, page } from "../lib/api.js";
import { fill, h } from "../lib/dom.js";
import { domainNames, shortName, splitJid } from "../lib/domains.js";
import { href } from "../lib/router.js";
import { may } from "../lib/session.js";
import { SITE } from "../lib/site.js";
import { plural, t } from "../lib/texts.js";
import { filter, searchBox } from "../ui/fields.js";
import { filtered } from "../ui/filtered.js";
import { emptyState, loader } from "../ui/loader.js";
import { badge, button, card, muted, pageHeader, time, twoLines, withAvatar } from "../ui/parts.js";
import { pagedTable } from "../ui/table.js";
import { announce, createAccount, resetPassword } from "./account-actions.js";
import { createInvitation } from "./invitations.js";

/** @import { Account } from "../lib/types.js" */
/** @import { Column } from "../ui/table.js" */

/** @type {import("./index.js").Render} */
export function accountsPage({ query }) {
  const actions = h("div", { class: "actions" });
  const isForReset = query.get("task") === "reset";
  const content = loader(domainNames, (domains) => {
    const defaults = { domain: domains[0] ?? "", search: "", status: "", task: "" };
    const { chosen, choose, results } = filtered(query, defaults, (filters) => accountTable(filters, columns(isForReset)));
    const domainFilter = filter(t("Domain"), domains, chosen.domain, choose("domain"));
    const box = searchBox(SITE ? t("Search") : "Search by username", chosen.search, (text) => {
      // A pasted JID selects its domain.
      const named = text.includes("@") && splitJid(text).domain.toLowerCase();
      if (named && domains.includes(named)) domainFilter.value = chosen.domain = named;
      choose("search")(text);
    });
    fill(actions, !isForReset && accountActions(domains, chosen));
    /** @type {import("../ui/fields.js").Choice[]} */
    const statuses = [
      ["", SITE ? t("All") : "Any status"], ["online", t("Online")], ["offline", t("Offline")], ["banned", t("Banned")],
    ];
    const statusFilter = !isForReset && filter(t("Status"), statuses, chosen.status, choose("status"));
    return [h("div", { class: "toolbar" }, box, statusFilter, domains.length > 1 && domainFilter), results];
  }, { isOnce: true });
  const header = isForReset
    ? pageHeader(t("Reset a password"), { description: t("Who needs a new password?") })
    : pageHeader(accountsTitle(), { description: !SITE && "The people and bots that can log in.", actions });
  return [header, h("div", { class: "accounts" }, card({}, content))];
}

export function accountsTitle() {
  return SITE ? t("People") : t("Accounts");
}

/** @param {Account} account */
export function accountStatus({ banned, sessions }) {
  if (banned) return badge(t("Banned"), "failed");
  if (sessions === 0) return badge(t("Offline"));
  const count = !SITE && sessions > 1 && muted(" ", plural(sessions, "{count} session", "{count} sessions"));
  return h("span", {}, badge(t("Online"), "ok"), count);
}

/** @param {Account} account */
export function adminBadge({ admin }) {
  return admin && badge(t("Administrator"), "info");
}

/**
 * On the users' site, the administrator should not choose other people's passwords, so inviting comes first.
 * @param {string[]} domains
 * @param {{domain: string}} chosen
 */
function accountActions(domains, chosen) {
  return [
    may("invite/create") && button(t("Invite"), () => createInvitation(domains, chosen.domain),
      { icon: "invitations", kind: SITE ? "primary" : undefined }),
    may("account/registerUser") && button(t("New account"), () => createAccount(domains, chosen.domain),
      { icon: "add", kind: SITE ? undefined : "primary" }),
    may("account/announce") && button(t("Announce"), () => announce(domains, chosen.domain),
      { kind: SITE ? "quiet" : undefined }),
  ];
}

/**
 * @param {boolean} isForReset
 * @returns {Column<Account>[]}
 */
function columns(isForReset) {
  const name = { name: t("Account"), cell: accountName };
  if (isForReset) {
    const cell = (/** @type {Account} */ { jid }) =>
      button(t("Reset"), () => resetPassword(jid), { kind: "quiet", about: shortName(jid) });
    return [name, { name: t("Actions"), kind: "actions", cell }];
  }
  return [
    name,
    { name: t("Status"), cell: accountStatus },
    { name: t("Last seen"), kind: "secondary", cell: ({ sessions, lastLogout }) => (sessions > 0 ? t("now") : time(lastLogout)) },
    { name: t("Created"), kind: "secondary", cell: ({ created }) => time(created) },
  ];
}

/** @param {Account} account */
function accountName(account) {
  const { jid, name, admin } = account;
  const { local, domain } = splitJid(jid);
  const link = h("a", { href: href("accounts", jid) }, local, shortName(jid) === jid && muted(`@${domain}`));
  return withAvatar(jid, twoLines(link, (name || admin) && [name, " ", adminBadge(account)]));
}

/**
 * @param {{domain: string, search: string, status: string}} chosen
 * @param {Column<Account>[]} shown
 */
function accountTable({ domain, search, status }, shown) {
  const [text] = search.split("@");
  // The search for a JID uses the index, whereas that for a part of a name reads all accounts.
  const selection = { domain, status: status || null, [search.includes("@") ? "prefix" : "filter"]: text };
  // No account starts with a text that is invalid in a username.
  const noMatch = fallback({ items: [], next: null }, ...(text ? ["badAddress"] : []));
  const whenEmpty = () => text || status
    ? emptyState("search", t("No matching account"), t("Change the search or the status."))
    : emptyState("accounts", t("No accounts in {domain} yet", { domain }), t("Invite someone, or create an account."));
  return pagedTable((paging) => page("account/listUserDetails", { ...selection, ...paging }).catch(noMatch), shown, whenEmpty);
}
