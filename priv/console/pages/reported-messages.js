// The messages that a report cites. Reading messages is audited, so they are loaded only on request.

import { call, fallback } from "../lib/api.js";
import { fill, h } from "../lib/dom.js";
import { shortName, splitJid } from "../lib/domains.js";
import { may } from "../lib/session.js";
import { plural, t } from "../lib/texts.js";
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
  const text = plural(stanzaIds.length, "Show {count} message", "Show {count} messages");
  const about = t("reported by {name}", { name: shortName(reporter) });
  return stanzaIds.length > 0 && fill(element, button(text, show, { about }));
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
    if (!found) return muted(t("The archive of {name} does not have this message.", { name: shortName(archive) }));
    // A report can cite any message, or name only a nickname, so the archive determines the sender.
    const { sender } = found;
    const { local, domain } = splitJid(jid);
    const name = shortName(sender);
    return [
      h("div", {}, h("strong", {}, name), muted(room && ` · ${room}`, " · ", time(found.timestamp)), " ",
        found.edited && badge(t("Edited")), found.removed && badge(t("Removed"))),
      !found.removed && h("blockquote", {}, found.body ?? muted(t("No text"))),
      ...found.earlierBodies.map((body) => h("blockquote", {}, muted(t("Before an edit:"), " "), body)),
      h("div", { class: "actions" },
        !found.removed && may("message/remove")
          && button(t("Remove"), () => remove(archive, id), { kind: "danger", about: t("message of {name}", { name }) }),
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
    title: t("Remove message"),
    description: t("The message is removed from this server, and apps are asked to hide it. This cannot be undone."),
    fields: textField("reason", t("Reason"), { isOptional: true }),
    submit: t("Remove message"),
    isDestructive: true,
    async run(value) {
      await call("message/remove", { archive, id, reason: value("reason") || null });
      return t("The message was removed");
    },
  });
}
