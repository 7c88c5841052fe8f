// One account: its state, profile, sessions, devices, contacts, rooms, offline messages and files.

import { call, fallback, list, page } from "../lib/api.js";
import { fill, h } from "../lib/dom.js";
import { domainNames, splitJid } from "../lib/domains.js";
import { absoluteTime, bytes, duration } from "../lib/format.js";
import { href } from "../lib/router.js";
import { ask } from "../ui/dialog.js";
import { textField } from "../ui/fields.js";
import { accountLink } from "../ui/links.js";
import { emptyLine, emptyState, loader } from "../ui/loader.js";
import { avatar, badge, button, card, muted, notice, pageHeader, time, twoLines } from "../ui/parts.js";
import { reachBadge } from "../ui/reach.js";
import { pagedTable, table } from "../ui/table.js";
import { ban, changePassword, createResetLink, deleteAccount, recover, unban } from "./account-actions.js";
import { profileCard } from "./account-profile.js";
import { queueCard } from "./account-queue.js";
import { accountStatus } from "./accounts.js";
import { affiliationBadge } from "./room.js";
import { roomName } from "./rooms.js";

/** @import { Account, Results, Session } from "../lib/types.js" */

/** @type {Record<string, string>} */
const SUBSCRIPTIONS = { BOTH: "Mutual", TO: "Sees the contact", FROM: "Seen by the contact", NONE: "Not shared" };

/** @type {import("./index.js").Render} */
export function accountPage({ subject: user }) {
  const back = href("accounts", "", { domain: splitJid(user).domain });
  const [description, actions] = [h("span", {}, "\u00a0"), h("div", { class: "actions" })];
  const details = h("div", { class: "stack" });
  const banButton = button("Ban", () => ban(user), { kind: "danger" });
  const ifMissing = fallback(null, "notFound", "notServed");
  const load = () =>
    Promise.all([call("account/getUserDetails", { user }).catch(ifMissing), call("account/getBan", { user }).catch(ifMissing)]);
  const state = loader(load, ([account, banState]) => {
    if (!account) {
      for (const part of [description, actions, details]) fill(part);
      // The ban of an externally authenticated account outlasts its deletion.
      return [banNotice(user, banState),
        card({}, emptyState("search", "No such account", `${user} does not exist, or was deleted.`))];
    }
    fill(description, summary(account));
    banButton.hidden = account.banned;
    if (!details.hasChildNodes()) {
      fill(actions, button("Change password", () => changePassword(user)), button("Reset link", () => createResetLink(user)),
        button("Recover", () => recover(user)),
        banButton, button("Delete", () => deleteAccount(user), { kind: "danger" }));
      fill(details, profileCard(user), sessions(user), devices(user), contacts(user), rooms(user), queueCard(user), files(user));
    }
    return [banNotice(user, banState), limits(account)];
  });
  return [pageHeader(user, { back: ["Accounts", back], picture: avatar(user), description, actions }), state, details];
}

/**
 * @param {string} user
 * @param {Results["account/getBan"] | null} state
 */
function banNotice(user, state) {
  if (!state?.banned) return null;
  const heading = `This account is banned${state.until ? ` until ${absoluteTime(state.until)}` : ""}. `;
  return notice("failed", h("span", {}, h("strong", {}, heading), state.reason), button("Lift ban", () => unban(user)));
}

/** @param {Account} account */
function limits({ jid, limits: rows }) {
  if (!rows) return null;
  const link = (/** @type {string} */ group) => h("a", { href: href("groups", `${splitJid(jid).domain}/${group}`) }, group);
  return card({ title: "Reach" }, table(rows, [
    { name: "Limit", cell: ({ reach }) => reachBadge(reach) },
    { name: "Set by", cell: ({ group }) => (group ? link(group) : "The configuration") },
  ]));
}

/** @param {Account} account */
function summary(account) {
  const hasLeft = account.sessions === 0 && account.lastLogout;
  return h("span", { class: "traits" }, accountStatus(account),
    hasLeft && h("span", {}, "Last seen ", time(account.lastLogout)), h("span", {}, "Created ", time(account.created)));
}

/** @param {string} user */
function sessions(user) {
  const disconnect = (/** @type {string} */ session) => ask({
    title: "Disconnect session",
    description: `${session} is closed. The client can log in again.`,
    fields: textField("reason", "Reason", { isOptional: true, hint: "The client receives this text." }),
    submit: "Disconnect",
    isDestructive: true,
    async run(value) {
      const result = await call("session/kickUserSession", { user: session, reason: value("reason") || null });
      if (!result.kicked) throw new Error(result.message);
      return result;
    },
  });
  return card({ title: "Sessions" }, loader(() => list("session/listUserSessions", { user }), (rows) => rows.length === 0
    ? emptyLine("No client is connected.")
    : table(rows, [
      { name: "Resource", cell: (row) => twoLines(splitJid(row.user).resource, row.mechanism) },
      { name: "State", cell: sessionState },
      { name: "Address", cell: (row) => twoLines(row.ip, row.connection && (row.connection === "c2s" ? "unencrypted" : "TLS")) },
      { name: "Connected for", cell: (row) => twoLines(row.uptime !== undefined && duration(row.uptime), row.node) },
      { name: "Actions", kind: "actions",
        cell: (row) => button("Disconnect", () => disconnect(row.user), { kind: "quiet", about: row.user }) },
    ])));
}

/** @param {Session} session */
function sessionState({ connection, sleeping, priority }) {
  if (!connection) return badge("Node did not respond", "warning");
  if (sleeping) return badge("Resumable", "warning");
  return priority === null ? badge("No presence") : badge("Available", "ok");
}

/** @param {string} user */
function devices(user) {
  const revoke = (/** @type {string} */ id, /** @type {string} */ name) => ask({
    title: "Log device out",
    description: `${name} loses its login tokens and push notifications, and its sessions are closed. `
      + "It can log in again if it has the account's password.",
    submit: "Log out",
    isDestructive: true,
    run: () => call("device/revoke", { user, id }),
  });
  return card({ title: "Devices" }, loader(() => list("device/list", { user }), (rows) => rows.length === 0
    ? emptyLine("No device is known. Only clients that log in with SASL2 identify their device.")
    : table(rows, [
      { name: "Device", cell: ({ id, name, software }) => twoLines(name || id, software) },
      { name: "Logs in with", cell: ({ token, password }) => [token && badge("Token"), password && badge("Password")] },
      { name: "Push service", cell: ({ push = [] }) => push.join(", ") },
      { name: "Last seen",
        cell: ({ connected, lastSeen }) => (connected ? badge("Connected", "ok") : time(lastSeen, "Unknown")) },
      { name: "First seen", cell: ({ firstSeen }) => time(firstSeen, "Unknown") },
      { name: "Actions", kind: "actions",
        cell: ({ id, name }) => button("Log out", () => revoke(id, name || id), { kind: "quiet", about: name || id }) },
    ])));
}

/** @param {string} user */
function contacts(user) {
  const remove = (/** @type {string} */ contact) => ask({
    title: "Remove contact",
    description: `${contact} is removed from the roster of ${user}, and both stop seeing each other's presence.`,
    submit: "Remove contact",
    isDestructive: true,
    run: () => call("roster/deleteContact", { user, contact }).then(() => `${contact} was removed`),
  });
  const load = () => Promise.all([list("roster/listContacts", { user }), domainNames()]);
  return card({ title: "Contacts" }, loader(load, ([rows, domains]) => rows.length === 0
    ? emptyLine("The roster is empty.")
    : table(rows, [
      { name: "Contact", cell: ({ jid, name }) => twoLines(accountLink(jid, domains), name) },
      { name: "Groups", cell: ({ groups }) => groups.map((group) => badge(group)) },
      { name: "Presence", cell: ({ subscription, ask: pending }) =>
        twoLines(SUBSCRIPTIONS[subscription.toUpperCase()], pending.toUpperCase() !== "NONE" && "request pending") },
      { name: "Actions", kind: "actions", cell: ({ jid }) => button("Remove", () => remove(jid), { kind: "quiet", about: jid }) },
    ])));
}

/** @param {string} user */
function rooms(user) {
  return card({ title: "Rooms" }, pagedTable((paging) => page("account/listRooms", { user, ...paging }), [
    { name: "Room", cell: ({ jid, name }) => roomName(jid, name) },
    { name: "Affiliation", cell: ({ affiliation }) => affiliationBadge(affiliation) },
  ], () => emptyLine("This account is not a member of any room on this server.")));
}

/** @param {string} user */
function files(user) {
  const remove = (/** @type {string} */ name, /** @type {string} */ file) => ask({
    title: "Delete file",
    description: `${file} is deleted, and its link stops working. This cannot be undone.`,
    submit: "Delete file",
    isDestructive: true,
    run: () => call("upload/remove", { user, name }).then(() => `${file} was deleted`),
  });
  const load = () => list("upload/list", { user }).catch(fallback([], "disabled"));
  return card({ title: "Uploaded files" }, loader(load, (rows) => rows.length === 0
    ? emptyLine("This account has uploaded no files.")
    : table(rows.toSorted((one, other) => other.created.localeCompare(one.created)), [
      { name: "File", cell: ({ file, contentType }) => twoLines(file, contentType) },
      { name: "Size", kind: "number", cell: ({ size }) => bytes(size) },
      { name: "Uploaded", cell: ({ stored, created }) => (stored ? time(created) : muted("Not yet")) },
      { name: "Expires", cell: ({ expires }) => time(expires) },
      { name: "Actions", kind: "actions",
        cell: ({ name, file }) => button("Delete", () => remove(name, file), { kind: "quiet", about: file }) },
    ])));
}
