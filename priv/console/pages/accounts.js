// The list of accounts, with search.

import { fallback, page } from "../lib/api.js";
import { fill, h } from "../lib/dom.js";
import { domainNames, splitJid } from "../lib/domains.js";
import { counted } from "../lib/format.js";
import { href } from "../lib/router.js";
import { filter, searchBox } from "../ui/fields.js";
import { filtered } from "../ui/filtered.js";
import { emptyState, loader } from "../ui/loader.js";
import { badge, button, card, muted, pageHeader, time, withAvatar } from "../ui/parts.js";
import { pagedTable } from "../ui/table.js";
import { announce, createAccount } from "./account-actions.js";
import { createInvitation } from "./invitations.js";

/** @import { Account } from "../lib/types.js" */
/** @import { Column } from "../ui/table.js" */

/** @type {import("../ui/fields.js").Choice[]} */
const STATUSES = [["", "Any status"], ["online", "Online"], ["offline", "Offline"], ["banned", "Banned"]];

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
    const { chosen, choose, results } = filtered(query, { domain: domains[0] ?? "", search: "", status: "" }, accountTable);
    const domainFilter = filter("Domain", domains, chosen.domain, choose("domain"));
    const box = searchBox("Search by username", chosen.search, (text) => {
      // A pasted JID selects its domain.
      const named = text.includes("@") && splitJid(text).domain.toLowerCase();
      if (named && domains.includes(named)) domainFilter.value = chosen.domain = named;
      choose("search")(text);
    });
    fill(actions,
      button("Announce", () => announce(domains, chosen.domain)),
      button("Invite", () => createInvitation(domains, chosen.domain), { icon: "invitations" }),
      button("New account", () => createAccount(domains, chosen.domain), { kind: "primary", icon: "add" }));
    const statusFilter = filter("Status", STATUSES, chosen.status, choose("status"));
    return [h("div", { class: "toolbar" }, box, statusFilter, domains.length > 1 && domainFilter), results];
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

/** @param {{domain: string, search: string, status: string}} chosen */
function accountTable({ domain, search, status }) {
  const [text] = search.split("@");
  // The search for a JID uses the index, whereas that for a part of a name reads all accounts.
  const selection = { domain, status: status || null, [search.includes("@") ? "prefix" : "filter"]: text };
  // No account starts with a text that is invalid in a username.
  const noMatch = fallback({ items: [], next: null }, ...(text ? ["badAddress"] : []));
  const whenEmpty = () => text || status
    ? emptyState("search", "No matching account", `${domain} has no ${status} account${text && ` that matches “${search}”`}.`)
    : emptyState("accounts", `No accounts in ${domain} yet`, "Create an account, or invite its owner to create it.");
  return pagedTable((paging) => page("account/listUserDetails", { ...selection, ...paging }).catch(noMatch),
    COLUMNS, whenEmpty);
}
