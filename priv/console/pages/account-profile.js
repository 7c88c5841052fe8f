// The name and the e-mail address in an account's vCard (XEP-0054).

import { call, fallback } from "../lib/api.js";
import { fill, h } from "../lib/dom.js";
import { may } from "../lib/session.js";
import { t } from "../lib/texts.js";
import { ask } from "../ui/dialog.js";
import { textField } from "../ui/fields.js";
import { emptyLine, loader } from "../ui/loader.js";
import { button, card, facts, muted } from "../ui/parts.js";

/** @import { Vcard } from "../lib/types.js" */

/** @param {string} user */
export function profileCard(user) {
  const actions = h("div", { class: "actions" });
  return card({ title: t("Profile"), actions }, loader(() => read(user).catch(fallback(null, "disabled")), (vcard) => {
    if (!vcard) return emptyLine(t("Profiles are disabled by modules.vcard.enabled."));
    fill(actions, may("vcard/setVcard") && button(t("Edit"), () => edit(user, vcard), { about: t("profile") }));
    return facts([
      [t("Name"), vcard.formattedName || muted(t("Not set"))],
      [t("E-mail address"), vcard.email?.map(({ userId }) => userId).join(", ") || muted(t("Not set"))],
      [t("Nickname"), vcard.nickname?.join(", ")],
    ]);
  }));
}

/**
 * @param {string} user
 * @returns {Promise<Vcard>}
 */
function read(user) {
  return call("vcard/getVcard", { user }).catch(fallback({}, "notFound"));
}

/**
 * @param {string} user
 * @param {Vcard} shown
 */
function edit(user, shown) {
  ask({
    title: t("Edit profile"),
    description: t("Other users can read these fields."),
    fields: [
      textField("name", t("Name"), { isOptional: true, value: shown.formattedName }),
      textField("email", t("E-mail address"), { isOptional: true, value: shown.email?.[0]?.userId }),
    ],
    submit: t("Save profile"),
    async run(value) {
      // The command replaces the whole vCard, which its owner may have changed since the page loaded.
      const current = await read(user);
      const [first = { tags: ["INTERNET"] }, ...others] = current.email ?? [];
      const userId = value("email").trim();
      const email = userId ? [{ ...first, userId }, ...others] : others;
      await call("vcard/setVcard", { user, vcard: { ...current, formattedName: value("name").trim() || null, email } });
      return t("The profile was saved");
    },
  });
}
