// The domains that the caller can see.

import { call, list } from "./api.js";
import { caller, may } from "./session.js";
import { SITE } from "./site.js";

/** @import { Domain } from "./types.js" */

/** @type {string[] | null} */
let names = null;
/** @type {Domain[] | null} */
let loaded = null;

/** @returns {Promise<Domain[]>} */
export async function loadDomains() {
  const own = caller().domains;
  const domains = await (own ? Promise.all(own.map((domain) => call("domain/details", { domain }))) : list("domain/list"));
  names = domains.filter(({ state }) => state === "enabled").map(({ domain }) => domain);
  loaded = domains;
  return domains;
}

/** Returns the names of the enabled domains. They are cached, because listing domains counts their accounts. */
export async function domainNames() {
  const own = caller().domains;
  if (!own && SITE && !may("domain/list")) return [SITE.domain];
  if (!own && !names) await loadDomains();
  // The first domain is the default of lists and forms.
  return (own ?? names ?? []).toSorted((one, other) => Number(other === SITE?.domain) - Number(one === SITE?.domain));
}

/** Returns the domains with the names of their services, from the same cache. */
export async function cachedDomains() {
  return loaded ?? loadDomains();
}

export function forgetDomains() {
  loaded = null;
  names = null;
}

/**
 * Joins the results of a list command for each of the caller's domains. A caller without that limit needs one request.
 * @template Item
 * @param {(domain: string | undefined) => Promise<Item[]>} load
 */
export async function inAllDomains(load) {
  return (await Promise.all((caller().domains ?? [undefined]).map(load))).flat();
}

/**
 * Returns the username of an account in the site's own domain, and any other JID in full.
 * @param {string} jid
 */
export function shortName(jid) {
  const { local, domain, resource } = splitJid(jid);
  return local && !resource && domain === SITE?.domain ? local : jid;
}

/** @param {string} jid */
export function splitJid(jid) {
  const [, local = "", domain = "", resource = ""] = /^(?:([^@/]*)@)?([^/]*)(?:\/(.*))?$/s.exec(jid) ?? [];
  return { local, domain, resource };
}
