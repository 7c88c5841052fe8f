// The list of all commands that the caller may run.

import { loadCommands } from "../lib/catalog.js";
import { fill, h } from "../lib/dom.js";
import { label } from "../lib/format.js";
import { href, rememberQuery } from "../lib/router.js";
import { searchBox } from "../ui/fields.js";
import { emptyState, loader } from "../ui/loader.js";
import { card, pageHeader, withCode } from "../ui/parts.js";

/** @import { CommandInfo } from "../lib/catalog.js" */

/** @type {import("./index.js").Render} */
export function commandsPage({ query }) {
  const content = loader(loadCommands, (commands) => {
    const search = query.get("search") ?? "";
    const results = h("div", {}, categories(commands, search));
    const box = searchBox("Search commands", search, (text) => {
      rememberQuery({ search: text });
      fill(results, categories(commands, text));
    });
    return [box, results];
  }, { isOnce: true });
  return [pageHeader("Commands", { description: "Every command of the API that you may run, as a form." }), content];
}

/**
 * @param {CommandInfo[]} commands
 * @param {string} search
 */
function categories(commands, search) {
  const words = search.toLowerCase().split(/\s+/);
  const found = commands.filter(({ name, summary }) => words.every((word) => `${name} ${summary}`.toLowerCase().includes(word)));
  if (found.length === 0) return card({}, emptyState("search", "No matching command", `No command mentions “${search}”.`));
  return h("div", { class: "columns" }, [...Map.groupBy(found, ({ category }) => category)].map(([category, members]) =>
    card({ title: label(category) }, h("ul", { class: "command-list" }, members.map(({ name, summary }) =>
      h("li", {}, h("a", { href: href("commands", name) },
        h("strong", {}, name.slice(name.indexOf("/") + 1)), h("span", {}, withCode(summary)))))))));
}
