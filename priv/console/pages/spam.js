// The operator's blocks and exceptions, and the state of the configured block lists.

import { call, list } from "../lib/api.js";
import { h } from "../lib/dom.js";
import { number } from "../lib/format.js";
import { ask } from "../ui/dialog.js";
import { selectField, textField } from "../ui/fields.js";
import { emptyState, loader } from "../ui/loader.js";
import { badge, button, card, pageHeader, time, twoLines } from "../ui/parts.js";
import { table } from "../ui/table.js";

/** @type {import("../ui/fields.js").Choice[]} */
const BLOCKS = [["block", "Block as a stranger"], ["hard", "Block for everyone"]];

/** @type {import("./index.js").Render} */
export function spamPage() {
  const actions = h("div", { class: "actions" }, button("New entry", () => addEntry(), { kind: "primary", icon: "add" }));
  const description = "Senders on other servers who cannot reach your users, rooms and services.";
  return [
    pageHeader("Block lists", { description, actions }),
    loader(() => Promise.all([list("spam/list"), list("spam/status")]), ([entries, lists]) => [
      card({ title: "Your entries" }, entries.length === 0
        ? emptyState("spam", "No entries", "Block an address or a domain here, or from a spam report.")
        : table(entries, [
          { name: "Address or domain", cell: ({ jid }) => jid },
          { name: "Effect", cell: effectBadge },
          { name: "Added", cell: ({ added }) => time(added) },
          { name: "Actions", kind: "actions",
            cell: ({ jid }) => button("Remove", () => remove(jid), { kind: "quiet", about: jid }) },
        ])),
      lists.length > 0 && card({ title: "Shared lists" }, table(lists, [
        { name: "List", kind: "wide", cell: ({ name, error }) => twoLines(name, error) },
        { name: "Entries", kind: "number", cell: (row) => number(row.entries) },
        { name: "Last read", cell: ({ read }) => time(read) },
      ])),
    ]),
  ];
}

/** @param {{allowed: boolean, hard: boolean}} entry */
function effectBadge({ allowed, hard }) {
  if (allowed) return badge("Allowed", "ok");
  return hard ? badge("Blocked for everyone", "failed") : badge("Blocked as a stranger", "warning");
}

/** @param {string} [jid] */
export function addEntry(jid) {
  ask({
    title: jid ? "Block sender" : "New entry",
    description: "A sender who is blocked as a stranger still reaches its contacts, users who have written to it, " +
      "and rooms of which it is a member.",
    fields: [
      textField("jid", "Address or domain", {
        value: jid,
        hint: jid?.includes("/") ? "Remove the part from / on. For an occupant, that blocks the whole room." : "",
      }),
      selectField("effect", "Effect", jid ? BLOCKS : [...BLOCKS, ["allow", "Allow, whatever the lists say"]]),
    ],
    submit: jid ? "Block sender" : "Add entry",
    run(value) {
      const sender = { jid: value("jid").trim() };
      if (value("effect") === "allow") return call("spam/allow", sender);
      return call("spam/block", { ...sender, hard: value("effect") === "hard" });
    },
  });
}

/** @param {string} jid */
function remove(jid) {
  ask({ title: "Remove entry", description: `Only the shared lists apply to ${jid} then.`, submit: "Remove entry",
    run: () => call("spam/unblock", { jid }) });
}
