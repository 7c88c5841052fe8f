// The name and the e-mail address in an account's vCard (XEP-0054).

import { call, fallback } from "../lib/api.js";
import { fill, h } from "../lib/dom.js";
import { ask } from "../ui/dialog.js";
import { textField } from "../ui/fields.js";
import { emptyLine, loader } from "../ui/loader.js";
import { button, card, facts, muted } from "../ui/parts.js";

/** @import { Vcard } from "../lib/types.js" */

/** @param {string} user */
export function profileCard(user) {
  const actions = h("div", { class: "actions" });
  return card({ title: "Profile", actions }, loader(() => read(user).catch(fallback(null, "disabled")), (vcard) => {
    if (!vcard) return emptyLine("Profiles are disabled by modules.vcard.enabled.");
    fill(actions, button("Edit", () => edit(user, vcard), { about: "profile" }));
    return facts([
      ["Name", vcard.formattedName || muted("Not set")],
      ["E-mail address", vcard.email?.map(({ userId }) => userId).join(", ") || muted("Not set")],
      ["Nickname", vcard.nickname?.join(", ")],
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
    title: "Edit profile",
    description: "These fields are part of the account's vCard, which other users can read.",
    fields: [
      textField("name", "Name", { isOptional: true, value: shown.formattedName }),
      textField("email", "E-mail address", { isOptional: true, value: shown.email?.[0]?.userId }),
    ],
    submit: "Save profile",
    async run(value) {
      // The command replaces the whole vCard, which its owner may have changed since the page loaded.
      const current = await read(user);
      const [first = { tags: ["INTERNET"] }, ...others] = current.email ?? [];
      const userId = value("email").trim();
      const email = userId ? [{ ...first, userId }, ...others] : others;
      await call("vcard/setVcard", { user, vcard: { ...current, formattedName: value("name").trim() || null, email } });
      return "The profile was saved";
    },
  });
}
