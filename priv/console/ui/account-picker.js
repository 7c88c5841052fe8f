// Suggests the accounts of a domain, so that nobody has to type an address.

import { fallback, page } from "../lib/api.js";
import { fill, h } from "../lib/dom.js";
import { splitJid } from "../lib/domains.js";
import { t } from "../lib/texts.js";
import { choice, searchBox } from "./fields.js";
import { emptyLine, loader } from "./loader.js";

/** @import { Account } from "../lib/types.js" */

const MAX_SUGGESTIONS = 50;
const MAX_LOADED = 1_000;

/**
 * Returns the element, and the set of the chosen JIDs. A choice outlasts a new search.
 * @param {string} domain
 * @param {string[]} excluded
 */
export function accountPicker(domain, excluded) {
  /** @type {Set<string>} */
  const chosen = new Set();
  const skipped = new Set(excluded);
  const limit = Math.min(MAX_SUGGESTIONS + skipped.size, MAX_LOADED);

  /** @param {Account} account */
  function option({ jid, name }) {
    const onchange = () => chosen.delete(jid) || chosen.add(jid);
    return choice({ type: "checkbox", checked: chosen.has(jid), onchange }, splitJid(jid).local, name);
  }

  /** @param {string} search */
  function suggestions(search) {
    const load = () => page("account/listUserDetails", { domain, filter: search.split("@")[0], limit })
      .catch(fallback({ items: [], next: null }, "badAddress"));
    return loader(load, ({ items, next }) => {
      const options = items.filter(({ jid }) => !skipped.has(jid)).map(option);
      if (next) return [...options, emptyLine(t("Search to find more accounts."))];
      return options.length > 0 ? options : emptyLine(search ? t("No matching account") : t("There is nobody left to add."));
    });
  }

  const results = h("div", { class: "suggestions", role: "group", "aria-label": t("Accounts") }, suggestions(""));
  const box = searchBox(t("Search by username"), "", (search) => fill(results, suggestions(search)));
  return { element: h("div", { class: "stack" }, box, results), chosen };
}
