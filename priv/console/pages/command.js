// The form of one command, generated from its request schema.

import { request } from "../lib/api.js";
import { loadCommands } from "../lib/catalog.js";
import { fill, h } from "../lib/dom.js";
import { label } from "../lib/format.js";
import { href } from "../lib/router.js";
import { caller } from "../lib/session.js";
import { ask } from "../ui/dialog.js";
import { checkbox, selectField, textArea, textField } from "../ui/fields.js";
import { form } from "../ui/form.js";
import { emptyState, loader } from "../ui/loader.js";
import { badge, card, facts, pageHeader, withCode } from "../ui/parts.js";
import { resultCard } from "../ui/result.js";

/** @import { Arguments } from "../lib/api.js" */
/** @import { CommandInfo } from "../lib/catalog.js" */
/** @import { Schema } from "../lib/types.js" */

// The schema cannot express that a string has several lines, or that a whole list may be too long for a browser.
const MULTILINE = ["body", "stanza", "certificate", "key", "element"];
const FIRST_PAGE = "100";

/** @type {import("./index.js").Render} */
export function commandPage({ subject: name }) {
  const description = h("span", {}, "\u00a0");
  const content = loader(loadCommands, (commands) => {
    const command = commands.find((candidate) => candidate.name === name);
    if (!command) {
      return card({}, emptyState("lock", "No such command", "It does not exist, or your role or domains do not include it."));
    }
    fill(description, withCode(command.description));
    const result = h("div", { "aria-live": "polite", class: "result" });
    const effect = command.isChange ? badge("Makes changes", "warning") : badge("Read-only", "ok");
    const traits = [badge(`Role: ${command.role}`), effect];
    return [card({ title: "Arguments", actions: traits }, commandForm(command, result)), result];
  }, { isOnce: true });
  return [pageHeader(name, { back: ["Commands", href("commands")], description }), content];
}

/**
 * @param {CommandInfo} command
 * @param {HTMLElement} result
 */
function commandForm({ name, summary, isChange, arguments: body }, result) {
  const { properties = {}, required = [], "x-meerkat-order": keys = Object.keys(properties) } = body;
  const isOptional = (/** @type {string} */ key) => !required.includes(key);
  const entries = keys.map((key) => /** @type {const} */ ([key, properties[key] ?? {}]));
  const execute = async (/** @type {Arguments} */ args) => {
    fill(result, resultCard(name, await request(name, args))).scrollIntoView({ block: "nearest" });
  };
  return form({
    content: entries.length > 0
      ? entries.map(([key, schema]) => argumentField(key, schema, isOptional(key)))
      : h("p", {}, "This command takes no arguments."),
    submit: "Run",
    async run(value) {
      const given = entries.filter(([key]) => value(key) !== "");
      const args = Object.fromEntries(given.map(([key, schema]) => [key, parseArgument(key, schema, value(key))]));
      fill(result);
      if (!isChange) return execute(args);
      // The schema does not tell which changes are destructive, so each one is confirmed.
      return ask({
        title: `Run ${name}?`,
        description: withCode(`${summary}.`),
        fields: facts(given.map(([key, { format }]) => [label(key), isSecret(key, format) ? "(hidden)" : value(key)])),
        submit: "Run command",
        isDestructive: true,
        run: () => execute(args).then(() => `${name} was run`),
      });
    },
  });
}

/**
 * @param {string} key
 * @param {Schema} schema
 * @param {boolean} isOptional
 */
function argumentField(key, schema, isOptional) {
  const name = label(key);
  const hint = (/** @type {string} */ format = "") =>
    withCode([schema.description, format, schema.default && `Default: ${schema.default}`].filter(Boolean).join(". "));
  const options = { isOptional, hint: hint(), value: initialValue(key, schema) };
  if (schema.type === "boolean") return checkbox(key, name, options);
  if (schema.enum) return selectField(key, name, [["", isOptional ? "Not set" : "Choose…"], ...schema.enum], options);
  if (schema.type === "integer") return textField(key, name, { ...options, attributes: { type: "number" } });
  if (schema.type === "array" && schema.items?.type !== "object") {
    return textArea(key, name, { isOptional, hint: hint("Enter one value per line.") });
  }
  if (schema.type !== "string") {
    return textArea(key, name, { isOptional, hint: hint("Enter it as JSON."), attributes: { class: "monospace" } });
  }
  if (schema.format === "password") {
    return textField(key, name, { ...options, attributes: { type: "password", autocomplete: "new-password" } });
  }
  return MULTILINE.includes(key) ? textArea(key, name, options) : textField(key, name, options);
}

/**
 * A default is only described, not entered, because the server may refuse it in combination with another argument.
 * @param {string} key
 * @param {Schema} schema
 */
function initialValue(key, schema) {
  if (key === "limit" && schema.default === undefined) return FIRST_PAGE;
  // A caller that is limited to domains must name one.
  return key === "domain" ? caller().domains?.[0] : undefined;
}

/**
 * @param {string} key
 * @param {Schema} schema
 * @param {string} text
 * @returns {unknown}
 */
function parseArgument(key, { type, items = {} }, text) {
  if (type === "string") return text;
  if (type === "boolean") return true;
  if (type === "integer") return Number(text);
  if (type === "array" && items.type !== "object") {
    return text.split("\n").map((line) => line.trim()).filter(Boolean).map((line) => parseArgument(key, items, line));
  }
  try {
    return JSON.parse(text);
  } catch (error) {
    throw new Error(`${label(key)} is not valid JSON: ${error instanceof Error ? error.message : error}`, { cause: error });
  }
}

/**
 * @param {string} key
 * @param {string | undefined} format
 */
function isSecret(key, format) {
  return format === "password" || key === "key";
}
