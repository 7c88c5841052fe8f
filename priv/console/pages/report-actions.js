// The answers to a report: ban or block the sender, remove the messages, and dismiss the report.

import { call, fallback, finish } from "../lib/api.js";
import { inAllDomains, shortName, splitJid } from "../lib/domains.js";
import { sum } from "../lib/format.js";
import { may, ownAccount } from "../lib/session.js";
import { plural, t } from "../lib/texts.js";
import { ask } from "../ui/dialog.js";
import { checkbox } from "../ui/fields.js";
import { button } from "../ui/parts.js";
import { ban } from "./account-actions.js";
import { addEntry } from "./spam.js";

/** @import { Report } from "../lib/types.js" */

/**
 * @typedef {object} ReportContext
 * @property {string[]} domains
 * @property {Report[]} reports
 * @property {string | null} settled The JID whose reports the action settles.
 */

/**
 * Returns the button that bans a local account, or blocks a remote sender.
 * @param {string} jid
 * @param {ReportContext} context
 */
export function senderActions(jid, context) {
  const { local, domain, resource } = splitJid(jid);
  const options = /** @type {const} */ ({ kind: "danger", about: shortName(jid) });
  if (!context.domains.includes(domain)) {
    // With a resource, it may be an occupant of a remote room, whose bare JID is the author of the whole room.
    const author = local && !resource ? jid : null;
    return may("spam/block") && button(t("Block"), () => addEntry(jid, cleanUp(author, context)), options);
  }
  const user = `${local}@${domain}`;
  return local !== "" && user !== ownAccount() && may("account/banUser")
    && button(t("Ban"), () => ban(user, { reason: t("Reported by users"), ...cleanUp(user, context) }), options);
}

/**
 * Bans an account without a report, and offers to remove its messages.
 * @param {string} user
 */
export function banAuthor(user) {
  ban(user, cleanUp(user, { domains: [splitJid(user).domain], reports: [], settled: null }));
}

/** @param {string} jid */
export function dismiss(jid) {
  ask({
    title: t("Dismiss reports"),
    description: splitJid(jid).local === ""
      ? t("All reports about {name} and its addresses are deleted. Block lists do not change.", { name: jid })
      : t("All reports about {name} are deleted. Block lists do not change.", { name: shortName(jid) }),
    submit: t("Dismiss reports"),
    isDestructive: true,
    run: async () => plural(await deleteReports(jid), "Dismissed {count} report", "Dismissed {count} reports"),
  });
}

/**
 * Returns the further fields of a ban or a block, and the function that acts on them.
 * @param {string | null} author
 * @param {ReportContext} context
 */
function cleanUp(author, { domains, reports, settled }) {
  const fields = [
    author && may("message/removeByAuthor") && checkbox("remove", t("Remove all their messages"), {
      hint: t("From all chats and rooms. This cannot be undone."),
      isChecked: settled !== null && reports.every(({ reason }) => reason === "spam"),
    }),
    settled && may("report/delete") && checkbox("dismiss", t("Dismiss the reports"), { isChecked: true }),
  ].filter((field) => field instanceof HTMLElement);

  /** @param {import("../ui/form.js").Values} value */
  async function afterwards(value) {
    let count = 0;
    if (author && value("remove")) {
      for (const domain of affectedDomains(author, reports, domains)) {
        count += (await finish("message/removeByAuthor", { author, domain })).messages;
      }
    }
    // The reports go last, so that they remain if the removal fails.
    if (settled && value("dismiss")) await deleteReports(settled);
    return value("remove") ? plural(count, "{count} message was removed.", "{count} messages were removed.") : "";
  }

  return { fields, afterwards };
}

/**
 * A server may have thousands of domains, so only those of the author and of the reporters are searched.
 * @param {string} author
 * @param {Report[]} reports
 * @param {string[]} domains
 */
function affectedDomains(author, reports, domains) {
  const named = new Set([author, ...reports.map(({ reporter }) => reporter)].map((jid) => splitJid(jid).domain));
  const hosted = domains.filter((domain) => named.has(domain));
  return hosted.length > 0 ? hosted : domains.slice(0, 1);
}

/** @param {string} jid */
async function deleteReports(jid) {
  return sum(await inAllDomains((domain) =>
    call("report/delete", { jid, domain }).then(({ deleted }) => [deleted], fallback([], "notFound"))));
}
