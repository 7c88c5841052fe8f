// The dialogs that create and change accounts.

import { call } from "../lib/api.js";
import { h } from "../lib/dom.js";
import { shortName, splitJid } from "../lib/domains.js";
import { href, navigate } from "../lib/router.js";
import { ownAccount } from "../lib/session.js";
import { siteSettings } from "../lib/site.js";
import { LOCALE, t } from "../lib/texts.js";
import { ask, show } from "../ui/dialog.js";
import { checkbox, domainField, newPasswordField, radioField, selectField, textArea, textField } from "../ui/fields.js";
import { linkSharing } from "../ui/link-sharing.js";
import { inEnglish, withCode } from "../ui/parts.js";

/** @import { Values } from "../ui/form.js" */

/**
 * @param {string[]} domains
 * @param {string} domain
 */
export function createAccount(domains, domain) {
  ask({
    title: t("New account"),
    fields: [
      textField("username", t("Username"), { hint: t("The part of the address before the @.") }),
      domainField(domains, domain),
      newPasswordField("password", t("Password")),
    ],
    submit: t("Create account"),
    done: t("The account was created"),
    async run(value) {
      await checkLength(value("password"));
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
    title: t("Announcement"),
    description: t("All accounts of the domain that are online receive this message. It is not stored for the others."),
    fields: [
      domainField(domains, domain),
      textArea("body", t("Message"), { attributes: { rows: 6, spellcheck: "true", autocapitalize: "sentences" } }),
    ],
    submit: t("Send announcement"),
    done: t("The announcement was sent"),
    run: (value) => call("account/announce", { domain: value("domain"), body: value("body") }),
  });
}

/**
 * One dialog for a forgotten password, a lost phone and a stolen account.
 * @param {string} user
 */
export function resetPassword(user) {
  const method = radioField("method", t("New password"), [
    ["link", t("Send a link"), t("The user chooses the new password.")],
    ["password", t("Set it myself"), t("The old password stops working at once.")],
  ]);
  const password = newPasswordField("password", t("New password"), { isOptional: true });
  password.querySelector("label .muted")?.remove();
  password.hidden = true;
  method.addEventListener("change", ({ target }) =>
    (password.hidden = !(target instanceof HTMLInputElement && target.value === "password")));
  ask({
    title: t("Reset password"),
    description: t("{name} keeps all contacts and messages.", { name: shortName(user) }),
    fields: [method, password, checkbox("recover", t("A device is lost, or someone else has access"), {
      hint: t("Logs all devices out now, and cancels their notifications and the account's invitations."),
    })],
    submit: t("Continue"),
    done: t("The password was changed"),
    async run(value) {
      const isByLink = value("method") === "link";
      // The recovery ends this session and the password, so a link that is not copied in time would lock the administrator out.
      if (isByLink && value("recover") && user === ownAccount()) {
        throw new Error(t("To log out your own devices, select “Set it myself”."));
      }
      if (!isByLink && value("password")) await checkLength(value("password"));
      // Without a password, the server recovers only an account whose password LDAP or another backend manages.
      if (value("recover")) return recover(user, isByLink ? { resetLink: true } : { password: value("password") || null });
      if (!isByLink) return call("account/changeUserPassword", { user, newPassword: value("password") });
      const link = await call("invite/resetPassword", { user, qr: true });
      return () => show(t("Send this link to {name}", { name: shortName(user) }), ...linkSharing(link));
    },
  });
}

/**
 * The server exempts an operator's passwords from its minimum, but the users' site applies it.
 * @param {string} password
 */
async function checkLength(password) {
  const { minPasswordLength: count = 0 } = await siteSettings();
  if ([...password].length < count) throw new Error(t("The password must have at least {count} characters.", { count }));
}

/**
 * @param {string} user
 * @param {{resetLink: true} | {password: string | null}} newPassword
 */
async function recover(user, newPassword) {
  const { message, review, notEnded, resetLink } = await call("account/recover", { user, ...newPassword });
  const section = (/** @type {string} */ title, /** @type {string[]} */ lines) =>
    [h("h3", {}, title), h("ul", {}, ...lines.map((line) => h("li", {}, withCode(line))))];
  return () => show(t("All devices were logged out"), ...(resetLink ? linkSharing(resetLink) : []),
    inEnglish(h("p", {}, message), section("Review", review), section("Not ended", notEnded)));
}

/**
 * @param {string} user
 * @param {{reason?: string, fields?: HTMLElement[], afterwards?: (value: Values) => Promise<string>}} [options]
 *   `afterwards` acts on the further fields, and returns a sentence for the confirmation.
 */
export function ban(user, { reason, fields = [], afterwards } = {}) {
  const name = shortName(user);
  const durations = [3_600, 86_400, 604_800, 2_592_000].map((seconds) =>
    /** @type {[string, string]} */ ([String(seconds), banDuration(seconds)]));
  ask({
    title: t("Ban account"),
    description: t("{name} is disconnected and can no longer log in. You can lift the ban later.", { name }),
    fields: [
      // The first field gets the focus, and a space in a typed reason must not select a checkbox.
      textField("reason", t("Reason"), { value: reason }),
      ...fields,
      selectField("seconds", t("Duration"), [["0", t("Until lifted")], ...durations]),
    ],
    submit: t("Ban account"),
    isDestructive: true,
    async run(value) {
      await call("account/banUser", { user, reason: value("reason"), seconds: Number(value("seconds")) || null });
      return `${t("{name} was banned.", { name })} ${(await afterwards?.(value)) ?? ""}`;
    },
  });
}

/** @param {number} seconds */
function banDuration(seconds) {
  const [unit, length] = seconds < 86_400 ? ["hour", 3_600] : ["day", 86_400];
  return (seconds / length).toLocaleString(LOCALE, { style: "unit", unit, unitDisplay: "long" });
}

/** @param {string} user */
export function unban(user) {
  ask({
    title: t("Lift ban"),
    description: t("{name} can log in again.", { name: shortName(user) }),
    submit: t("Lift ban"),
    done: t("The ban was lifted"),
    run: () => call("account/unbanUser", { user }),
  });
}

/** @param {string} user */
export function deleteAccount(user) {
  ask({
    title: t("Delete account"),
    description: t("The account is deleted with its contacts, messages and files. This cannot be undone."),
    typeToConfirm: shortName(user),
    submit: t("Delete account"),
    done: t("The account was deleted"),
    isDestructive: true,
    async run() {
      const deleted = await call("account/removeUser", { user });
      navigate(href("accounts", "", { domain: splitJid(user).domain }));
      return deleted;
    },
  });
}
