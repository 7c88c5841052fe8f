// Shows the result of any command, whatever its shape.

import { h } from "../lib/dom.js";
import { label } from "../lib/format.js";
import { emptyLine } from "./loader.js";
import { button, card, code, facts, muted, notice } from "./parts.js";
import { table } from "./table.js";

/** @import { Child } from "../lib/dom.js" */

const IDENTITIES = ["jid", "user", "domain", "name", "id"];
const MAX_COLUMNS = 7;
const MAX_SHOWN_CHARS = 100_000;

/**
 * @param {string} command
 * @param {unknown} result
 */
export function resultCard(command, result) {
  const json = JSON.stringify(result, null, 2);
  const actions = button("Download JSON", () => download(`${command.replaceAll("/", "-")}.json`, json), { icon: "download" });
  return card({ title: "Result", actions }, present(result));
}

/**
 * @param {unknown} result
 * @returns {Child}
 */
function present(result) {
  if (Array.isArray(result)) return presentList(result);
  if (!isObject(result)) return h("p", { class: "single-value" }, presentValue(result));
  if (!Array.isArray(result.items) || !("next" in result)) return presentObject(result);
  const more = typeof result.next === "string"
    && h("span", {}, "There are more items. Set “After” to ", code(result.next), " for them.");
  return [more && notice("warning", more), presentList(result.items)];
}

/** @param {unknown[]} items */
function presentList(items) {
  if (items.length === 0) return emptyLine("The list is empty.");
  if (!items.every(isObject)) return table(items, [{ name: "Value", cell: presentValue }]);
  const keys = identityFirst([...new Set(items.flatMap(Object.keys))]);
  if (keys.length > MAX_COLUMNS) return table(items, [{ name: "Items", kind: "wide", cell: presentObject }]);
  return table(items, keys.map((key) => ({ name: label(key), cell: (item) => presentValue(item[key]) })));
}

/** @param {Record<string, unknown>} object */
function presentObject(object) {
  return facts(identityFirst(Object.keys(object)).map((key) => [label(key), presentValue(object[key])]));
}

/**
 * The server sorts keys alphabetically, but a reader looks first for what a row is about.
 * @param {string[]} keys
 */
function identityFirst(keys) {
  return [...IDENTITIES.filter((key) => keys.includes(key)), ...keys.filter((key) => !IDENTITIES.includes(key))];
}

/**
 * @param {unknown} value
 * @returns {Child}
 */
function presentValue(value) {
  if (value === null || value === undefined || value === "") return muted("–");
  if (typeof value === "boolean") return value ? "Yes" : "No";
  if (typeof value !== "object") return String(value);
  if (Array.isArray(value) && value.every((item) => typeof item === "string")) return presentValue(value.join(", "));
  const json = JSON.stringify(value, null, 2);
  return h("pre", { tabindex: 0 }, json.slice(0, MAX_SHOWN_CHARS), json.length > MAX_SHOWN_CHARS && "\n… (download the rest)");
}

/**
 * @param {unknown} value
 * @returns {value is Record<string, unknown>}
 */
function isObject(value) {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/**
 * @param {string} name
 * @param {string} text
 */
function download(name, text) {
  const url = URL.createObjectURL(new Blob([text], { type: "application/json" }));
  h("a", { href: url, download: name }).click();
  URL.revokeObjectURL(url);
}
