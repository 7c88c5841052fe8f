// The small building blocks of pages.

import { messageOf, translationOf } from "../lib/api.js";
import { h, uniqueId } from "../lib/dom.js";
import { absoluteTime, relativeTime } from "../lib/format.js";
import { LANGUAGE, t } from "../lib/texts.js";
import { icon } from "./icons.js";

/** @import { Child } from "../lib/dom.js" */
/** @import { IconName } from "./icons.js" */

/** @typedef {"ok" | "warning" | "failed" | "info" | "neutral"} Tone */

const AVATAR_COLORS = 6;
const LONG_FACT_CHARS = 60;

/**
 * @param {string} title
 * @param {{description?: Child, actions?: Child, back?: [string, string], picture?: Child}} [options]
 *   `back` is the text and the link of the parent page.
 */
export function pageHeader(title, { description, actions, back, picture } = {}) {
  return h("header", { class: "page-header" },
    back && h("a", { class: "back", href: back[1] }, icon("back"), back[0]),
    h("div", { class: "page-title" },
      picture,
      h("div", {}, h("h1", { tabindex: -1 }, title), description && h("p", {}, description))),
    h("div", { class: "actions" }, actions));
}

/**
 * @param {{title?: string, actions?: Child}} options
 * @param {Child[]} content
 */
export function card({ title, actions }, ...content) {
  const id = title && uniqueId();
  return h("section", { class: "card", "aria-labelledby": id },
    title && h("header", {}, h("h2", { id }, title), h("div", { class: "actions" }, actions)),
    ...content);
}

/**
 * @param {string} text
 * @param {() => unknown} onclick
 * @param {{kind?: "primary" | "danger" | "quiet", icon?: IconName, about?: string}} [options]
 *   `about` tells screen readers which row the button belongs to.
 */
export function button(text, onclick, { kind, icon: name, about } = {}) {
  return h("button", { type: "button", class: `button ${kind ?? ""}`, "aria-label": about && `${text}: ${about}`, onclick },
    name && icon(name),
    text);
}

/**
 * @param {IconName} name
 * @param {string} text
 * @param {() => unknown} onclick
 */
export function iconButton(name, text, onclick) {
  return h("button", { type: "button", class: "button quiet square", "aria-label": text, title: text, onclick }, icon(name));
}

/**
 * @param {string} text
 * @param {Tone} [tone]
 */
export function badge(text, tone = "neutral") {
  return h("span", { class: `badge ${tone}` }, text);
}

/**
 * @param {"ok" | "warning" | "failed"} tone
 * @param {Child[]} content
 */
export function notice(tone, ...content) {
  return h("div", { class: `notice ${tone}`, role: tone === "failed" && "alert" }, icon(tone), h("div", {}, ...content));
}

/**
 * The notice of a failed action. A translation knows only the error's code, so the server's message follows it.
 * @param {unknown} error
 */
export function failure(error) {
  return notice("failed", messageOf(error), translationOf(error) && error instanceof Error && inEnglish(error.message));
}

/**
 * Text from the server, which is not translated. A page in another language shows it on request.
 * @param {Child[]} content
 */
export function inEnglish(...content) {
  const text = h("div", { class: "stack", lang: "en" }, ...content);
  return LANGUAGE === "en" ? text : collapsed(t("Details (in English)"), text);
}

/**
 * @param {string} title
 * @param {Child[]} content
 */
export function collapsed(title, ...content) {
  return h("details", { class: "collapsed" }, h("summary", {}, title), h("div", { class: "stack" }, ...content));
}

/**
 * A large figure with its name.
 * @param {string} name
 * @param {Child} value
 * @param {Child} [detail]
 */
export function tile(name, value, detail) {
  return h("div", { class: "tile" }, h("dt", {}, name), h("dd", { class: "figure" }, value), h("dd", {}, detail));
}

/** @param {Child[]} content */
export function tiles(...content) {
  return h("dl", { class: "tiles" }, ...content);
}

/**
 * A list of names and values. Entries without a value are left out.
 * @param {[string, Child][]} entries
 */
export function facts(entries) {
  const present = entries.filter(([, value]) => value || value === 0);
  return h("dl", { class: "facts" }, present.map(([name, value]) =>
    h("div", { class: typeof value === "string" && value.length > LONG_FACT_CHARS && "full-width" },
      h("dt", {}, name), h("dd", {}, value))));
}

/**
 * @param {string | null | undefined} value
 * @param {string} [absent]
 */
export function time(value, absent = t("Never")) {
  return value ? h("time", { datetime: value, title: absoluteTime(value) }, relativeTime(value)) : muted(absent);
}

/** @param {Child[]} content */
export function muted(...content) {
  return h("span", { class: "muted" }, ...content);
}

/** @param {string} text */
export function code(text) {
  return h("code", {}, text);
}

/**
 * Shows the parts between backticks as code.
 * @param {string} text
 */
export function withCode(text) {
  return text.split("`").map((part, index) => (index % 2 === 1 ? code(part) : part));
}

/**
 * A main line with a smaller one below it.
 * @param {Child} main
 * @param {Child} detail
 */
export function twoLines(main, detail) {
  return h("div", {}, h("div", {}, main), detail && h("div", { class: "detail" }, detail));
}

/**
 * The first letter of a name, on a color that depends on the name.
 * @param {string} name
 */
export function avatar(name) {
  const letters = [...name];
  const color = letters.reduce((hash, letter) => (hash * 31 + (letter.codePointAt(0) ?? 0)) % 9973, 0) % AVATAR_COLORS;
  return h("span", { class: `avatar color-${color}`, "aria-hidden": "true" }, letters[0]?.toUpperCase());
}

/**
 * @param {string} name
 * @param {Child} content
 */
export function withAvatar(name, content) {
  return h("div", { class: "with-avatar" }, avatar(name), content);
}

/**
 * @param {number} used
 * @param {number} limit
 * @param {string} name
 */
export function meter(used, limit, name) {
  return h("progress", { value: used, max: limit, "aria-label": name, class: used > limit * 0.8 && "high" });
}
