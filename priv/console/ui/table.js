// Tables. On a narrow screen, each row becomes a list of labelled values.

import { fill, h } from "../lib/dom.js";
import { t } from "../lib/texts.js";
import { loader } from "./loader.js";
import { button, failure, muted } from "./parts.js";

/** @import { Page } from "../lib/api.js" */
/** @import { Child } from "../lib/dom.js" */

/**
 * @template Row
 * @typedef {object} Column
 * @property {string} name
 * @property {(row: Row) => Child} cell
 * @property {"number" | "actions" | "wide" | "secondary"} [kind] A narrow screen omits a secondary column.
 */

const PAGE_SIZE = 50;

/** @type {Map<string, number>} How far the user has expanded each table, so that new data does not collapse it. */
const expanded = new Map();
addEventListener("hashchange", () => expanded.clear());

/**
 * Shows rows that are all loaded, a page at a time.
 * @template Row
 * @param {Row[]} rows
 * @param {Column<Row>[]} columns
 */
export function table(rows, columns) {
  const key = columns.map(({ name }) => name).join();
  const slice = (/** @type {number} */ start, /** @type {number} */ end) => {
    expanded.set(key, end);
    return { items: rows.slice(start, end), next: end < rows.length ? String(end) : null };
  };
  const loadNext = async (/** @type {string} */ after) => slice(Number(after), Number(after) + PAGE_SIZE);
  return growingTable(slice(0, expanded.get(key) ?? PAGE_SIZE), loadNext, columns);
}

/**
 * Loads and shows a list that the server returns in pages.
 * @template Row
 * @param {(paging: {limit: number, after?: string}) => Promise<Page<Row>>} load
 * @param {Column<Row>[]} columns
 * @param {() => Child} whenEmpty
 */
export function pagedTable(load, columns, whenEmpty) {
  const loadNext = (/** @type {string} */ after) => load({ limit: PAGE_SIZE, after });
  return loader(() => load({ limit: PAGE_SIZE }),
    (first) => (first.items.length > 0 ? growingTable(first, loadNext, columns) : whenEmpty()));
}

/**
 * @template Row
 * @param {Page<Row>} first
 * @param {(after: string) => Promise<Page<Row>>} loadNext
 * @param {Column<Row>[]} columns
 */
function growingTable(first, loadNext, columns) {
  const heading = (/** @type {Column<Row>} */ { name, kind }) =>
    h("th", { scope: "col", class: kind }, h("span", { class: kind === "actions" && "visually-hidden" }, name));
  const body = h("tbody");
  const footer = h("div", { class: "table-footer" });

  /** @param {Page<Row>} page */
  function append({ items, next }) {
    const rows = items.map((item) => h("tr", { tabindex: -1 },
      columns.map(({ name, cell, kind }) => h("td", { "data-label": name, class: kind }, cell(item)))));
    body.append(...rows);
    offerMore(next);
    return rows[0];
  }

  /**
   * @param {string | null} next
   * @param {Child} [problem]
   */
  function offerMore(next, problem) {
    if (next === null) return fill(footer);
    const more = button(t("Show more"), async () => {
      more.disabled = true;
      try {
        append(await loadNext(next))?.focus({ preventScroll: true });
      } catch (error) {
        offerMore(next, failure(error));
      }
    });
    return fill(footer, problem, muted(t("Showing the first {count}", { count: body.childElementCount })), more);
  }

  append(first);
  return h("div", { class: "table" }, h("table", {}, h("thead", {}, h("tr", {}, columns.map(heading))), body), footer);
}
