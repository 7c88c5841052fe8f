// Form controls, each with its label.

import { h, uniqueId } from "../lib/dom.js";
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
  return h("label", { class: "checkbox" }, h("input", { type: "checkbox", name, checked: isChecked }),
    h("span", {}, label, hint && h("small", {}, hint)));
}

/**
 * A field for a new password, with a button that generates and reveals one.
 * @param {string} name
 * @param {string} label
 * @param {FieldOptions} [options]
 */
export function newPasswordField(name, label, options = {}) {
  const input = h("input", { name, type: "password", ...PLAIN_TEXT, autocomplete: "new-password" });
  const generate = button("Generate", () => {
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
  const copy = button("Copy", async () => {
    input.select();
    // The clipboard is unavailable over plain HTTP, except on localhost. The selection remains for that case.
    const isCopied = await navigator.clipboard?.writeText(value).then(() => true, () => false);
    copy.replaceChildren(icon(isCopied ? "ok" : "copy"), isCopied ? "Copied" : "Selected");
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
  return h("select", attributes, choices.map((choice) => {
    const [value, text] = typeof choice === "string" ? [choice, choice] : choice;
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
    h("label", { for: control.id }, label, isOptional && h("span", { class: "muted" }, " (optional)")),
    h("div", { class: "control" }, control, companion),
    hint && h("small", { id: hintId }, hint));
}
