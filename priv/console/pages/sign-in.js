// The page for callers without credentials.

import { fill, h } from "../lib/dom.js";
import { signInWithPassword, signInWithToken } from "../lib/session.js";
import { BRAND } from "../lib/site.js";
import { t } from "../lib/texts.js";
import { textField } from "../ui/fields.js";
import { form } from "../ui/form.js";
import { code, notice } from "../ui/parts.js";

/**
 * @param {() => void} onSignedIn
 * @param {string} [problem] The reason why the user must sign in again.
 */
export function signInPage(onSignedIn, problem) {
  const tokenForm = form({
    content: textField("token", "Token", {
      attributes: { type: "password" },
      hint: ["Run ", code("meerkatctl console"), " on the server to get a link that signs you in."],
    }),
    submit: "Sign in",
    // The whole link of `meerkatctl console` is accepted too.
    run: (value) => signInWithToken(value("token").trim().replace(/^.*#token=/, "")).then(onSignedIn),
  });
  const passwordForm = form({
    content: [
      textField("name", "Name", {
        attributes: { autocomplete: "username" },
        hint: ["A user of ", code("[[admin.users]]"), " in the configuration, not an XMPP account."],
      }),
      textField("password", "Password", { attributes: { type: "password", autocomplete: "current-password" } }),
    ],
    submit: "Sign in",
    run: (value) => signInWithPassword(value("name"), value("password")).then(onSignedIn),
  });
  const chosen = h("div", {}, tokenForm);
  const method = (/** @type {string} */ text, /** @type {HTMLFormElement} */ target) => h("label", {},
    h("input", { type: "radio", name: "method", checked: target === tokenForm, onchange: () => fill(chosen, target) }),
    text);
  return h("main", { class: "sign-in" },
    h("img", { src: "logo.svg", alt: "" }),
    h("h1", {}, "Sign in to Meerkat"),
    h("p", {}, "The admin console of your XMPP server"),
    h("div", { class: "card" },
      problem && notice("warning", problem),
      h("div", { class: "segments", role: "radiogroup", "aria-label": "Sign in with" },
        method("Token", tokenForm), method("Name and password", passwordForm)),
      chosen));
}

/**
 * The users' site has its own sign-in, on the account page.
 * @param {HTMLElement[]} content
 */
export function siteNoticePage(...content) {
  return h("main", { class: "sign-in" },
    h("img", { src: BRAND.logo, alt: "" }),
    h("h1", {}, BRAND.name),
    h("p", {}, t("Administration")),
    h("div", { class: "card" }, ...content));
}
