// Form controls, each with its label.

import { h, uniqueId } from "../lib/dom.js";
import { t } from "../lib/texts.js";
import { icon } from "./icons.js";
import { button } from "./parts.js";

/** @import { Attributes, Child } from "../lib/dom.js" */

/** @typedef {{hint?: Child, isOptional?: boolean, value?: string, attributes?: Attributes}} FieldOptions */
/** @typedef {string | [value: string, text: string]} Choice */

const SEARCH_DELAY_MS = 150;
// Letters and digits that cannot be mistaken for each other. There are 32, so each has the same probability.
const PASSWORD_LETTERS = "abcdefghijkmnpqrstuvwxyz23456789";
const PLAIN_TEXT = { autocomplete: "off", autocapitalize: "none", spellcheck: "false" };

/**
 * @param {string} name
 * @param {string} label
 * @param {FieldOptions} [options]
 */
export function textField(name, label, options = {}) {
  return field(label, h("input", { name, value: options.value, ...PLAIN_TEXT, ...options.attributes }), options);
}

/**
 * @param {string} name
 * @param {string} label
 * @param {FieldOptions} [options]
 */
export function textArea(name, label, options = {}) {
  return field(label, h("textarea", { name, rows: 3, ...PLAIN_TEXT, ...options.attributes }, options.value), options);
}

/**
 * @param {string} name
 * @param {string} label
 * @param {Choice[]} choices
 * @param {FieldOptions} [options]
 */
export function selectField(name, label, choices, options = {}) {
  return field(label, select(choices, options.value, { name }), options);
}

/**
 * @param {string} name
 * @param {string} label
 * @param {{hint?: Child, isChecked?: boolean}} options
 */
export function checkbox(name, label, { hint, isChecked }) {
  return choice({ type: "checkbox", name, checked: isChecked }, label, hint);
}

/**
 * Selects one of several domains. With one domain, there is nothing to ask.
 * @param {string[]} domains
 * @param {string} [value]
 */
export function domainField(domains, value) {
  if (domains.length === 1) return h("input", { type: "hidden", name: "domain", value: domains[0] });
  return selectField("domain", t("Domain"), domains, { value });
}

/**
 * Radio buttons, of which the first is selected.
 * @param {string} name
 * @param {string} label
 * @param {[value: string, text: string, hint: string][]} choices
 */
export function radioField(name, label, choices) {
  return h("fieldset", {}, h("legend", { class: "visually-hidden" }, label), choices.map(([value, text, hint], index) =>
    choice({ type: "radio", name, value, checked: index === 0 }, text, hint)));
}

/**
 * A checkbox or a radio button. The hint describes it, and is not part of its name.
 * @param {Attributes} attributes
 * @param {string} label
 * @param {Child} [hint]
 */
export function choice(attributes, label, hint) {
  const [labelId, hintId] = [uniqueId(), uniqueId()];
  return h("label", { class: "checkbox" },
    h("input", { ...attributes, "aria-labelledby": labelId, "aria-describedby": Boolean(hint) && hintId }),
    h("span", {}, h("span", { id: labelId }, label), hint && h("small", { id: hintId }, hint)));
}

/**
 * A field for a new password, with a button that generates and reveals one.
 * @param {string} name
 * @param {string} label
 * @param {FieldOptions} [options]
 */
export function newPasswordField(name, label, options = {}) {
  const input = h("input", { name, type: "password", ...PLAIN_TEXT, autocomplete: "new-password" });
  const generate = button(t("Generate"), () => {
    const letters = [...crypto.getRandomValues(new Uint8Array(20))].map((byte) => PASSWORD_LETTERS[byte % 32]);
    input.value = letters.join("").replace(/.{5}(?=.)/g, "$&-");
    input.type = "text";
    input.select();
  });
  return field(label, input, options, generate);
}

/**
 * A value to copy, such as a link or a token.
 * @param {string} label
 * @param {string} value
 */
export function copyField(label, value) {
  const input = h("input", { class: "monospace", readonly: true, value });
  const copy = button(t("Copy"), async () => {
    input.select();
    // The clipboard is unavailable over plain HTTP, except on localhost. The selection remains for that case.
    const isCopied = await navigator.clipboard?.writeText(value).then(() => true, () => false);
    copy.replaceChildren(icon(isCopied ? "ok" : "copy"), isCopied ? t("Copied") : t("Selected"));
  }, { icon: "copy", about: label });
  return field(label, input, {}, copy);
}

/**
 * @param {string} label
 * @param {string} value
 * @param {(text: string) => void} onSearch
 */
export function searchBox(label, value, onSearch) {
  let timer = 0;
  const input = h("input", { type: "search", placeholder: label, "aria-label": label, value, ...PLAIN_TEXT });
  input.addEventListener("input", () => {
    clearTimeout(timer);
    timer = setTimeout(() => input.isConnected && onSearch(input.value.trim()), SEARCH_DELAY_MS);
  });
  return h("div", { class: "search" }, icon("search"), input, h("kbd", { "aria-hidden": "true" }, "/"));
}

/**
 * A selection that filters a list.
 * @param {string} label
 * @param {Choice[]} choices
 * @param {string} value
 * @param {(value: string) => void} onSelect
 */
export function filter(label, choices, value, onSelect) {
  const control = select(choices, value, { "aria-label": label });
  control.addEventListener("change", () => onSelect(control.value));
  return control;
}

/**
 * A labelled field that filters a list once its value is complete.
 * @param {string} label
 * @param {string} value
 * @param {(value: string) => void} onChange
 * @param {Attributes} attributes
 */
export function filterField(label, value, onChange, attributes) {
  const input = h("input", { id: uniqueId(), value, ...PLAIN_TEXT, ...attributes });
  input.addEventListener("change", () => onChange(input.value.trim()));
  return h("div", { class: "field" }, h("label", { for: input.id }, label), input);
}

/**
 * Returns a function that reads a form's fields by name. An absent field or a cleared checkbox is an empty string.
 * @param {HTMLFormElement} form
 */
export function valuesOf(form) {
  const data = new FormData(form);
  return (/** @type {string} */ name) => String(data.get(name) ?? "");
}

/**
 * @param {Choice[]} choices
 * @param {string | undefined} selected
 * @param {Attributes} attributes
 */
function select(choices, selected, attributes) {
  return h("select", attributes, choices.map((entry) => {
    const [value, text] = typeof entry === "string" ? [entry, entry] : entry;
    return h("option", { value, selected: value === selected }, text);
  }));
}

/**
 * @param {string} label
 * @param {HTMLInputElement | HTMLSelectElement | HTMLTextAreaElement} control
 * @param {FieldOptions} options
 * @param {Child} [companion]
 */
function field(label, control, { hint, isOptional }, companion) {
  const hintId = uniqueId();
  control.id = uniqueId();
  control.required = !isOptional;
  if (hint) control.setAttribute("aria-describedby", hintId);
  return h("div", { class: "field" },
    h("label", { for: control.id }, label, isOptional && h("span", { class: "muted" }, ` ${t("(optional)")}`)),
    h("div", { class: "control" }, control, companion),
    hint && h("small", { id: hintId }, hint));
}
