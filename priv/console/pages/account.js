// One account: its state, profile, sessions, devices, contacts, rooms, offline messages and files.

import { call, fallback, list, page } from "../lib/api.js";
import { fill, h } from "../lib/dom.js";
import { domainNames, shortName, splitJid } from "../lib/domains.js";
import { bytes, duration, timeToTheMinute } from "../lib/format.js";
import { href } from "../lib/router.js";
import { may, ownAccount } from "../lib/session.js";
import { SITE } from "../lib/site.js";
import { t } from "../lib/texts.js";
import { ask } from "../ui/dialog.js";
import { textField } from "../ui/fields.js";
import { accountLink } from "../ui/links.js";
import { emptyLine, emptyState, loader } from "../ui/loader.js";
import { avatar, badge, button, card, muted, notice, pageHeader, time, twoLines } from "../ui/parts.js";
import { reachBadge } from "../ui/reach.js";
import { pagedTable, table } from "../ui/table.js";
import { deleteAccount, resetPassword, unban } from "./account-actions.js";
import { profileCard } from "./account-profile.js";
import { queueCard } from "./account-queue.js";
import { accountStatus, accountsTitle, adminBadge } from "./accounts.js";
import { banAuthor } from "./report-actions.js";
import { affiliationBadge } from "./room.js";
import { roomName } from "./rooms.js";

/** @import { Account, Device, Results, Session } from "../lib/types.js" */

/** @type {import("./index.js").Render} */
export function accountPage({ subject: user }) {
  const back = href("accounts", "", { domain: splitJid(user).domain });
  const [description, actions] = [h("span", {}, "\u00a0"), h("div", { class: "actions" })];
  const details = h("div", { class: "stack" });
  const banButton = button(t("Ban"), () => banAuthor(user), { kind: "danger" });
  const ifMissing = fallback(null, "notFound", "notServed");
  const load = () =>
    Promise.all([call("account/getUserDetails", { user }).catch(ifMissing), call("account/getBan", { user }).catch(ifMissing)]);
  const state = loader(load, ([account, banState]) => {
    if (!account) {
      for (const part of [description, actions, details]) fill(part);
      // The ban of an externally authenticated account outlasts its deletion.
      return [banNotice(user, banState),
        card({}, emptyState("search", t("No such account"), t("{name} does not exist, or was deleted.", { name: user })))];
    }
    fill(description, summary(account));
    banButton.hidden = account.banned;
    if (!details.hasChildNodes()) {
      // An administrator would need a shell to get back in.
      const isOwn = account.jid === ownAccount();
      fill(actions,
        may("invite/resetPassword") && button(t("Reset password"), () => resetPassword(account.jid), { icon: "tokens" }),
        !isOwn && may("account/banUser") && banButton,
        !isOwn && may("account/removeUser") && button(t("Delete"), () => deleteAccount(user), { kind: "danger" }));
      fill(details, cards(user));
    }
    return [banNotice(user, banState), limits(account)];
  });
  const header = pageHeader(shortName(user), { back: [accountsTitle(), back], picture: avatar(user), description, actions });
  return [header, state, details];
}

/**
 * The cards that the users' site lacks are not translated.
 * @param {string} user
 */
function cards(user) {
  return [
    may("vcard/getVcard") && profileCard(user),
    !SITE && sessions(user),
    may("device/list") && devices(user),
    may("roster/listContacts") && contacts(user),
    ...(SITE ? [] : [rooms(user), queueCard(user), files(user)]),
  ];
}

/**
 * @param {string} user
 * @param {Results["account/getBan"] | null} state
 */
function banNotice(user, state) {
  if (!state?.banned) return null;
  const heading = state.until
    ? t("This account is banned until {time}.", { time: timeToTheMinute(state.until) })
    : t("This account is banned.");
  return notice("failed", h("span", {}, h("strong", {}, heading), " ", state.reason),
    may("account/unbanUser") && button(t("Lift ban"), () => unban(user)));
}

/** @param {Account} account */
function limits({ jid, limits: rows }) {
  if (!rows) return null;
  const link = (/** @type {string} */ group) => h("a", { href: href("groups", `${splitJid(jid).domain}/${group}`) }, group);
  return card({ title: t("Reach") }, table(rows, [
    { name: t("Limit"), cell: ({ reach }) => reachBadge(reach) },
    { name: t("Set by"), cell: ({ group }) => (group ? link(group) : t("The configuration")) },
  ]));
}

/** @param {Account} account */
function summary(account) {
  const hasLeft = account.sessions === 0 && account.lastLogout;
  return h("span", { class: "traits" }, h("span", {}, accountStatus(account), " ", adminBadge(account)),
    hasLeft && h("span", {}, t("Last seen"), " ", time(account.lastLogout)),
    h("span", {}, t("Created"), " ", time(account.created)));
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
    title: t("Log device out"),
    description: t("{name} is logged out, and gets no more notifications. It can log in again if it has the password.", { name }),
    submit: t("Log out"),
    done: t("The device was logged out"),
    isDestructive: true,
    run: () => call("device/revoke", { user, id }),
  });
  const nameOf = (/** @type {Device} */ { id, name, software }) => name || software || id;
  return card({ title: t("Devices") }, loader(() => list("device/list", { user }), (rows) => rows.length === 0
    ? emptyLine(t("No device is known. Not every app identifies its device."))
    : table(rows, [
      { name: t("Device"), cell: (row) => twoLines(nameOf(row), row.name && row.software) },
      { name: t("Logs in with"), kind: "secondary",
        cell: ({ token, password }) => [token && badge(t("Token")), password && badge(t("Password"))] },
      { name: t("Push service"), kind: "secondary", cell: ({ push = [] }) => push.join(", ") },
      { name: t("Last seen"),
        cell: ({ connected, lastSeen }) => (connected ? badge(t("Connected"), "ok") : time(lastSeen, t("Unknown"))) },
      { name: t("First seen"), kind: "secondary", cell: ({ firstSeen }) => time(firstSeen, t("Unknown")) },
      { name: t("Actions"), kind: "actions", cell: (row) => may("device/revoke")
        && button(t("Log out"), () => revoke(row.id, nameOf(row)), { kind: "quiet", about: nameOf(row) }) },
    ])));
}

/** @param {string} user */
function contacts(user) {
  const remove = (/** @type {string} */ contact) => ask({
    title: t("Remove contact"),
    description: t("{contact} is removed from the contacts of {name}, and both stop seeing each other's presence.",
      { contact: shortName(contact), name: shortName(user) }),
    submit: t("Remove contact"),
    isDestructive: true,
    run: () => call("roster/deleteContact", { user, contact }).then(() => t("{name} was removed", { name: shortName(contact) })),
  });
  /** @type {Record<string, string>} */
  const subscriptions = { BOTH: t("Mutual"), TO: t("Sees the contact"), FROM: t("Seen by the contact"), NONE: t("Not shared") };
  const load = () => Promise.all([list("roster/listContacts", { user }), domainNames()]);
  return card({ title: t("Contacts") }, loader(load, ([rows, domains]) => rows.length === 0
    ? emptyLine(t("This account has no contacts."))
    : table(rows, [
      { name: t("Contact"), cell: ({ jid, name }) => twoLines(accountLink(jid, domains), name) },
      { name: t("Groups"), kind: "secondary", cell: ({ groups }) => groups.map((group) => badge(group)) },
      { name: t("Presence"), kind: "secondary", cell: ({ subscription, ask: pending }) =>
        twoLines(subscriptions[subscription.toUpperCase()], pending.toUpperCase() !== "NONE" && t("request pending")) },
      // The server keeps a contact that a group has added.
      { name: t("Actions"), kind: "actions", cell: ({ jid, fromGroup }) => (fromGroup
        ? muted(t("From a group"))
        : may("roster/deleteContact") && button(t("Remove"), () => remove(jid), { kind: "quiet", about: shortName(jid) })) },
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
