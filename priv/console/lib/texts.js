// Translates the pages that the users' site shows. The English text is the key in texts/LANGUAGE.json. It must be one
// string literal, so that test_console_texts.py finds it.

/** @typedef {Record<string, string | number>} Placeholders */

/** The server chooses the language. On the admin listener, it is always English. */
export const LANGUAGE = document.documentElement.lang;

/** The browser's variant of the language, such as en-GB, decides the form of dates and numbers. */
export const LOCALE = navigator.languages.find((tag) => tag.split("-")[0] === LANGUAGE) ?? LANGUAGE;

const PLURALS = new Intl.PluralRules(LOCALE);

/** @type {Record<string, string | [one: string, other: string]>} */
let catalog = {};

/** Modules are evaluated before this has run, so they must not translate their constants. */
export async function loadTexts() {
  if (LANGUAGE === "en") return;
  // English is more useful than an empty page.
  catalog = await fetch(`texts/${LANGUAGE}.json`).then((response) => response.json()).catch(() => ({}));
}

/**
 * Translates a text, and replaces each `{name}` in it.
 * @param {string} english
 * @param {Placeholders} [values]
 */
export function t(english, values = {}) {
  return insert(String(catalog[english] ?? english), values);
}

/**
 * Translates a text that depends on `{count}`. The key is `other`.
 * @param {number} count
 * @param {string} one
 * @param {string} other
 */
export function plural(count, one, other) {
  const forms = catalog[other] ?? [one, other];
  return insert(forms[PLURALS.select(count) === "one" ? 0 : 1] ?? other, { count });
}

/** Returns the sentence that marks a machine translation, or an empty string. */
export function translationNote() {
  return String(catalog._note ?? "");
}

/**
 * @param {string} text
 * @param {Placeholders} values
 */
function insert(text, values) {
  return text.replace(/\{(\w+)\}/g, (_, name) => values[name]?.toLocaleString(LOCALE) ?? "");
}
