// Links to accounts.

import { h } from "../lib/dom.js";
import { shortName, splitJid } from "../lib/domains.js";
import { href } from "../lib/router.js";
import { may } from "../lib/session.js";

/**
 * Links a JID to its account if it is in one of `domains`. Any other JID stays text.
 * @param {string} jid
 * @param {string[]} domains
 */
export function accountLink(jid, domains) {
  const { local, domain } = splitJid(jid);
  const isAccount = local && domains.includes(domain) && may("account/getUserDetails");
  return isAccount ? h("a", { href: href("accounts", `${local}@${domain}`) }, shortName(jid)) : h("span", {}, jid);
}
