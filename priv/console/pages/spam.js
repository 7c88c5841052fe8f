// The operator's blocks and exceptions, and the state of the configured block lists.

import { call, list } from "../lib/api.js";
import { h } from "../lib/dom.js";
import { number } from "../lib/format.js";
import { may } from "../lib/session.js";
import { t } from "../lib/texts.js";
import { ask } from "../ui/dialog.js";
import { selectField, textField } from "../ui/fields.js";
import { emptyState, loader } from "../ui/loader.js";
import { badge, button, card, pageHeader, time, twoLines } from "../ui/parts.js";
import { table } from "../ui/table.js";

/** @import { Lists } from "../lib/types.js" */
/** @import { Choice } from "../ui/fields.js" */
/** @import { Values } from "../ui/form.js" */

/** @type {import("./index.js").Render} */
export function spamPage() {
  const actions = h("div", { class: "actions" }, button("New entry", () => addEntry(), { kind: "primary", icon: "add" }));
  const description = "Senders on other servers who cannot reach your users, rooms and services.";
  return [
    pageHeader("Block lists", { description, actions }),
    loader(() => Promise.all([list("spam/list"), list("spam/status")]), ([entries, lists]) => [
      card({ title: "Your entries" }, entries.length === 0
        ? emptyState("spam", "No entries", "Block an address or a domain here, or from a spam report.")
        : entryTable(entries)),
      lists.length > 0 && card({ title: "Shared lists" }, table(lists, [
        { name: "List", kind: "wide", cell: ({ name, error }) => twoLines(name, error) },
        { name: "Entries", kind: "number", cell: (row) => number(row.entries) },
        { name: "Last read", cell: ({ read }) => time(read) },
      ])),
    ]),
  ];
}

/** @param {Lists["spam/list"][]} entries */
export function entryTable(entries) {
  return table(entries, [
    { name: t("Address or domain"), cell: ({ jid }) => jid },
    { name: t("Effect"), cell: effectBadge },
    { name: t("Added"), kind: "secondary", cell: ({ added }) => time(added) },
    { name: t("Actions"), kind: "actions",
      cell: ({ jid }) => may("spam/unblock") && button(t("Remove"), () => remove(jid), { kind: "quiet", about: jid }) },
  ]);
}

/** @param {{allowed: boolean, hard: boolean}} entry */
function effectBadge({ allowed, hard }) {
  if (allowed) return badge(t("Allowed"), "ok");
  return hard ? badge(t("Blocked for everyone"), "failed") : badge(t("Blocked as a stranger"), "warning");
}

/**
 * @param {string} [jid] The reported sender. The users' site has only this case.
 * @param {{fields?: HTMLElement[], afterwards?: (value: Values) => Promise<string>}} [options]
 *   `afterwards` acts on the further fields, and returns a sentence for the confirmation.
 */
export function addEntry(jid, { fields = [], afterwards } = {}) {
  /** @type {Choice[]} */
  const blocks = [["block", t("Block as a stranger")], ["hard", t("Block for everyone")]];
  ask({
    title: jid ? t("Block sender") : "New entry",
    description: t("A sender who is blocked as a stranger still reaches its contacts, its rooms, and users who wrote to it."),
    fields: [
      ...fields,
      textField("jid", t("Address or domain"), {
        value: jid,
        hint: jid?.includes("/") ? t("Remove the part from / on. For an occupant, that blocks the whole room.") : "",
      }),
      selectField("effect", t("Effect"), jid ? blocks : [...blocks, ["allow", "Allow, whatever the lists say"]]),
    ],
    submit: jid ? t("Block sender") : "Add entry",
    async run(value) {
      const sender = { jid: value("jid").trim() };
      if (value("effect") === "allow") return call("spam/allow", sender);
      const blocked = await call("spam/block", { ...sender, hard: value("effect") === "hard" });
      return afterwards ? `${t("{name} was blocked.", { name: sender.jid })} ${await afterwards(value)}` : blocked;
    },
  });
}

/** @param {string} jid */
function remove(jid) {
  ask({
    title: t("Remove entry"),
    description: t("Only the shared lists apply to {name} then.", { name: jid }),
    submit: t("Remove entry"),
    done: t("{name} was removed", { name: jid }),
    run: () => call("spam/unblock", { jid }),
  });
}
