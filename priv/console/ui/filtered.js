// A list whose filters are part of the page's location.

import { fill, h } from "../lib/dom.js";
import { rememberQuery } from "../lib/router.js";

/**
 * Returns the values of the filters, a function that creates a control's handler, and the element with the list.
 * @template {string} Key
 * @param {URLSearchParams} query
 * @param {Record<Key, string>} defaults
 * @param {(chosen: Record<Key, string>) => import("../lib/dom.js").Child} render
 */
export function filtered(query, defaults, render) {
  const chosen = { ...defaults };
  for (const key in chosen) chosen[key] = query.get(key) ?? chosen[key];
  const results = h("div", {}, render(chosen));
  const choose = (/** @type {Key} */ key) => (/** @type {string} */ value) => {
    chosen[key] = value;
    rememberQuery(chosen);
    fill(results, render(chosen));
  };
  return { chosen, choose, results };
}
