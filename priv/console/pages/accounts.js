// The list of accounts, with search.

import { fallback, page } from "../lib/api.js";
import { fill, h } from "../lib/dom.js";
import { domainNames, splitJid } from "../lib/domains.js";
import { counted } from "../lib/format.js";
import { href, rememberQuery } from "../lib/router.js";
import { filter, searchBox } from "../ui/fields.js";
import { emptyState, loader } from "../ui/loader.js";
import { badge, button, card, muted, pageHeader, time, withAvatar } from "../ui/parts.js";
import { pagedTable } from "../ui/table.js";
import { createAccount } from "./account-actions.js";
import { createInvitation } from "./invitations.js";

/** @import { Account } from "../lib/types.js" */
/** @import { Column } from "../ui/table.js" */

/** @type {Column<Account>[]} */
const COLUMNS = [
  { name: "Account", cell: ({ jid }) => withAvatar(jid, accountName(jid)) },
  { name: "Status", cell: accountStatus },
  { name: "Last seen", cell: ({ sessions, lastLogout }) => (sessions > 0 ? "now" : time(lastLogout)) },
  { name: "Created", cell: ({ created }) => time(created) },
];

/** @type {import("./index.js").Render} */
export function accountsPage({ query }) {
  const actions = h("div", { class: "actions" });
  const content = loader(domainNames, (domains) => {
    let domain = query.get("domain") ?? domains[0] ?? "";
    let search = query.get("search") ?? "";
    const results = h("div", {}, accountTable(domain, search));
    const update = () => {
      rememberQuery({ domain, search });
      fill(results, accountTable(domain, search));
    };
    const domainFilter = filter("Domain", domains, domain, (selected) => {
      domain = selected;
      update();
    });
    const box = searchBox("Search by username", search, (text) => {
      search = text;
      // A pasted JID selects its domain.
      const named = text.includes("@") && splitJid(text).domain.toLowerCase();
      if (named && domains.includes(named)) domainFilter.value = domain = named;
      update();
    });
    fill(actions,
      button("Invite", () => createInvitation(domains, domain), { icon: "invitations" }),
      button("New account", () => createAccount(domains, domain), { kind: "primary", icon: "add" }));
    return [h("div", { class: "toolbar" }, box, domains.length > 1 && domainFilter), results];
  }, { isOnce: true });
  return [pageHeader("Accounts", { description: "The people and bots that can log in.", actions }), card({}, content)];
}

/** @param {Account} account */
export function accountStatus({ banned, sessions }) {
  if (banned) return badge("Banned", "failed");
  if (sessions === 0) return badge("Offline");
  return h("span", {}, badge("Online", "ok"), sessions > 1 && muted(` ${counted(sessions, "session")}`));
}

/** @param {string} jid */
function accountName(jid) {
  const { local, domain } = splitJid(jid);
  return h("a", { href: href("accounts", jid) }, local, muted(`@${domain}`));
}

/**
 * @param {string} domain
 * @param {string} search
 */
function accountTable(domain, search) {
  const prefix = search.split("@")[0];
  // No account starts with a text that is invalid in a username.
  const noMatch = fallback({ items: [], next: null }, ...(prefix ? ["badAddress"] : []));
  const whenEmpty = () => prefix
    ? emptyState("search", "No matching account", `No username in ${domain} starts with “${prefix}”.`)
    : emptyState("accounts", `No accounts in ${domain} yet`, "Create an account, or invite its owner to create it.");
  return pagedTable((paging) => page("account/listUserDetails", { domain, prefix, ...paging }).catch(noMatch),
    COLUMNS, whenEmpty);
}
