// The dialogs that create and change accounts.

import { call } from "../lib/api.js";
import { splitJid } from "../lib/domains.js";
import { h } from "../lib/dom.js";
import { href, navigate } from "../lib/router.js";
import { ask, show } from "../ui/dialog.js";
import { checkbox, newPasswordField, selectField, textArea, textField } from "../ui/fields.js";
import { linkDetails } from "./invitations.js";

/** @type {import("../ui/fields.js").Choice[]} */
const BAN_SECONDS = [["0", "Until lifted"], ["3600", "1 hour"], ["86400", "1 day"], ["604800", "7 days"], ["2592000", "30 days"]];

/**
 * @param {string[]} domains
 * @param {string} domain
 */
export function createAccount(domains, domain) {
  ask({
    title: "New account",
    fields: [
      textField("username", "Username", { hint: "The part of the address before the @." }),
      selectField("domain", "Domain", domains, { value: domain }),
      newPasswordField("password", "Password"),
    ],
    submit: "Create account",
    async run(value) {
      const args = { username: value("username").trim(), domain: value("domain"), password: value("password") };
      const created = await call("account/registerUser", args);
      navigate(href("accounts", created.jid));
      return created;
    },
  });
}

/**
 * @param {string[]} domains
 * @param {string} domain
 */
export function announce(domains, domain) {
  ask({
    title: "Announcement",
    description: "All accounts of the domain that are online receive this message. It is not stored for the others.",
    fields: [
      selectField("domain", "Domain", domains, { value: domain }),
      textArea("body", "Message", { attributes: { rows: 6, spellcheck: "true", autocapitalize: "sentences" } }),
    ],
    submit: "Send announcement",
    run: (value) => call("account/announce", { domain: value("domain"), body: value("body") }),
  });
}

/** @param {string} user */
export function changePassword(user) {
  ask({
    title: "Change password",
    description: `The old password of ${user} stops working at once, and its sessions are closed.`,
    fields: newPasswordField("password", "New password"),
    submit: "Change password",
    run: (value) => call("account/changeUserPassword", { user, newPassword: value("password") }),
  });
}

/** @param {string} user */
export function createResetLink(user) {
  ask({
    title: "Password reset link",
    description: `With this link, ${user} chooses a new password. The present one works until then.`,
    submit: "Create link",
    async run() {
      const link = await call("invite/resetPassword", { user, qr: true });
      return () => show("Send this link to the user", ...linkDetails(link, "Valid once,"));
    },
  });
}

/** @param {string} user */
export function recover(user) {
  const password = newPasswordField("password", "New password", {
    isOptional: true,
    hint: "Leave it empty only if LDAP or another backend manages the password. Change it there first.",
  });
  const section = (/** @type {string} */ title, /** @type {string[]} */ lines) =>
    [h("h3", {}, title), h("ul", {}, ...lines.map((line) => h("li", {}, line)))];
  ask({
    title: "Recover account",
    description: `${user} loses all sessions, tokens, devices, push registrations, invitations and upload slots. `
      + "Its contacts, rooms and data are kept.",
    fields: [password, checkbox("resetLink", "Let the user choose the password", { hint: "You get a link to pass on." })],
    submit: "Recover account",
    isDestructive: true,
    async run(value) {
      const choice = value("resetLink") ? { resetLink: true } : { password: value("password") || null };
      const { message, review, notEnded, resetLink } = await call("account/recover", { user, ...choice });
      return () => show("Account recovered", h("p", {}, message), ...(resetLink ? linkDetails(resetLink, "Valid once,") : []),
        ...section("Review", review), ...section("Not ended", notEnded));
    },
  });
}

/**
 * @param {string} user
 * @param {string} [reason]
 */
export function ban(user, reason) {
  ask({
    title: "Ban account",
    description: `${user} is disconnected and can no longer log in. Its data is kept, and you can lift the ban later.`,
    fields: [textField("reason", "Reason", { value: reason }), selectField("seconds", "Duration", BAN_SECONDS)],
    submit: "Ban account",
    isDestructive: true,
    run: (value) => call("account/banUser", { user, reason: value("reason"), seconds: Number(value("seconds")) || null }),
  });
}

/** @param {string} user */
export function unban(user) {
  ask({
    title: "Lift ban",
    description: `${user} can log in again.`,
    submit: "Lift ban",
    run: () => call("account/unbanUser", { user }),
  });
}

/** @param {string} user */
export function deleteAccount(user) {
  ask({
    title: "Delete account",
    description: "The account is deleted with its contacts, messages and files. This cannot be undone.",
    typeToConfirm: user,
    submit: "Delete account",
    isDestructive: true,
    async run() {
      const deleted = await call("account/removeUser", { user });
      navigate(href("accounts", "", { domain: splitJid(user).domain }));
      return deleted;
    },
  });
}
