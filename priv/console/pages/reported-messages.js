// The messages that a report cites. Reading messages is audited, so they are loaded only on request.

import { call, fallback } from "../lib/api.js";
import { fill, h } from "../lib/dom.js";
import { splitJid } from "../lib/domains.js";
import { counted } from "../lib/format.js";
import { ask } from "../ui/dialog.js";
import { textField } from "../ui/fields.js";
import { loader } from "../ui/loader.js";
import { badge, button, muted, time } from "../ui/parts.js";

/** @import { Child } from "../lib/dom.js" */
/** @import { Report } from "../lib/types.js" */

/**
 * @param {Report} report
 * @param {(jid: string) => Child} senderActions
 */
export function reportedMessages(report, senderActions) {
  const { stanzaIds, reporter } = report;
  const element = h("div", { class: "reported", tabindex: -1 });
  const show = () => fill(element, stanzaIds.map((id) => message(report, id, senderActions))).focus();
  const text = `Show ${counted(stanzaIds.length, "message")}`;
  return stanzaIds.length > 0 && fill(element, button(text, show, { about: `reported by ${reporter}` }));
}

/**
 * @param {Report} report
 * @param {string} id
 * @param {(jid: string) => Child} senderActions
 */
function message({ reporter, rooms = {}, jid }, id, senderActions) {
  const room = new Map(Object.entries(rooms)).get(id);
  const archive = room ?? reporter;
  return loader(() => call("message/get", { archive, id }).catch(fallback(null, "notFound")), (found) => {
    if (!found) return muted(`The archive of ${archive} does not have this message.`);
    // A report can cite any message, or name only a nickname, so the archive determines the sender.
    const { sender } = found;
    const { local, domain } = splitJid(jid);
    return [
      h("div", {}, h("strong", {}, sender), muted(room && ` in ${room}`, " · ", time(found.timestamp)), " ",
        found.edited && badge("Edited"), found.removed && badge("Removed")),
      !found.removed && h("blockquote", {}, found.body ?? muted("No text")),
      ...found.earlierBodies.map((body) => h("blockquote", {}, muted("Before an edit: "), body)),
      h("div", { class: "actions" },
        !found.removed && button("Remove", () => remove(archive, id), { kind: "danger", about: `message of ${sender}` }),
        sender !== archive && sender !== `${local}@${domain}` && senderActions(sender)),
    ];
  }, { isOnce: true });
}

/**
 * @param {string} archive
 * @param {string} id
 */
function remove(archive, id) {
  ask({
    title: "Remove message",
    description: "The message is removed from this server's archives, and clients are asked to hide it. This cannot be undone.",
    fields: textField("reason", "Reason", { isOptional: true }),
    submit: "Remove message",
    isDestructive: true,
    async run(value) {
      await call("message/remove", { archive, id, reason: value("reason") || null });
      return "The message was removed";
    },
  });
}
