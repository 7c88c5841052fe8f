// An account's offline queue. Reading messages is audited, so they are loaded only on request.

import { call, page } from "../lib/api.js";
import { fill, h } from "../lib/dom.js";
import { counted } from "../lib/format.js";
import { ask } from "../ui/dialog.js";
import { emptyLine, loader } from "../ui/loader.js";
import { button, card, muted, time } from "../ui/parts.js";
import { pagedTable } from "../ui/table.js";

const EMPTY = "The offline queue is empty.";

/** @param {string} user */
export function queueCard(user) {
  const [actions, about] = [h("div", { class: "actions" }), "offline messages"];
  return card({ title: "Offline messages", actions }, loader(() => call("offline/countMessages", { user }), (count) => {
    const body = h("div", {}, emptyLine(count > 0 ? `${counted(count, "message")} not yet delivered.` : EMPTY));
    fill(actions, count > 0 && [
      button("Show", () => fill(body, messages(user)), { about }),
      button("Delete", () => clear(user), { about }),
    ]);
    return body;
  }));
}

/** @param {string} user */
function messages(user) {
  return pagedTable((paging) => page("offline/listMessages", { user, ...paging }), [
    { name: "Message", kind: "wide", cell: ({ body }) => body ?? muted("No text") },
    { name: "From", cell: ({ from }) => from },
    { name: "Received", cell: ({ timestamp }) => time(timestamp) },
  ], () => emptyLine(EMPTY));
}

/** @param {string} user */
function clear(user) {
  ask({
    title: "Delete offline messages",
    description: `The messages are not delivered to ${user}, and their senders are not notified. The archive keeps its copies.`,
    submit: "Delete messages",
    isDestructive: true,
    run: () => call("offline/deleteMessages", { user }),
  });
}
