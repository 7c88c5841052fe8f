// An account's display name, and the full name and the e-mail address in its vCard (XEP-0054).

import { call, fallback } from "../lib/api.js";
import { fill, h } from "../lib/dom.js";
import { may } from "../lib/session.js";
import { t } from "../lib/texts.js";
import { ask } from "../ui/dialog.js";
import { textField } from "../ui/fields.js";
import { loader } from "../ui/loader.js";
import { button, card, facts, muted } from "../ui/parts.js";

/** @import { Vcard } from "../lib/types.js" */

/**
 * @typedef {object} Profile
 * @property {string} name The name that contacts see.
 * @property {string} fullName Empty unless the vCard has one that differs from `name`.
 * @property {Vcard | null} vcard Null if vCards are disabled.
 */

const MAX_NAME_LENGTH = 64;

/** @param {string} user */
export function profileCard(user) {
  const actions = h("div", { class: "actions" });
  return card({ title: t("Profile"), actions }, loader(() => readProfile(user), (profile) => {
    const { name, fullName, vcard } = profile;
    fill(actions, may("vcard/setDisplayName") && button(t("Edit"), () => edit(user, profile), { about: t("profile") }));
    return facts([
      [t("Name"), name || muted(t("Not set"))],
      [t("Full name"), fullName || undefined],
      [t("E-mail address"), vcard ? vcard.email?.map(({ userId }) => userId).join(", ") || muted(t("Not set")) : undefined],
    ]);
  }));
}

/**
 * @param {string} user
 * @returns {Promise<Profile>}
 */
async function readProfile(user) {
  const [{ name = "" }, vcard] =
    await Promise.all([call("account/getUserDetails", { user }), readVcard(user).catch(fallback(null, "disabled"))]);
  const fullName = vcard?.formattedName ?? "";
  return { name, fullName: fullName === name ? "" : fullName, vcard };
}

/**
 * @param {string} user
 * @returns {Promise<Vcard>}
 */
function readVcard(user) {
  return call("vcard/getVcard", { user }).catch(fallback({}, "notFound"));
}

/**
 * @param {string} user
 * @param {Profile} shown
 */
function edit(user, { name, fullName, vcard }) {
  const address = vcard?.email?.[0]?.userId ?? "";
  ask({
    title: t("Edit profile"),
    description: t("Other users can read these fields."),
    fields: [
      textField("name", t("Name"), { isOptional: true, value: name, attributes: { maxlength: MAX_NAME_LENGTH } }),
      fullName !== "" && textField("fullName", t("Full name"), { isOptional: true, value: fullName }),
      vcard && textField("email", t("E-mail address"), { isOptional: true, value: address }),
    ],
    submit: t("Save profile"),
    async run(value, isChanged) {
      // A stored vCard no longer follows the user's nickname, so one is written only for a change.
      if (isChanged("email") || isChanged("fullName")) {
        // The command replaces the whole vCard, which its owner may have changed since the page loaded.
        const current = await readVcard(user);
        const [first = { tags: ["INTERNET"] }, ...others] = current.email ?? [];
        const userId = value("email").trim();
        const edited = userId ? [{ ...first, userId }, ...others] : others;
        const email = isChanged("email") ? edited : current.email;
        const formattedName = isChanged("fullName") ? value("fullName").trim() || null : current.formattedName;
        await call("vcard/setVcard", { user, vcard: { ...current, formattedName, email } });
      }
      if (isChanged("name")) await call("vcard/setDisplayName", { user, name: value("name") });
      return t("The profile was saved");
    },
  });
}
