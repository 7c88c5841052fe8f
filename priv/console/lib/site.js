// The users' site, which serves the console at /admin/ to administrators who have signed in with their chat account.

/** @param {string} name */
const meta = (name) => document.querySelector(`meta[name="meerkat-${name}"]`)?.getAttribute("content") ?? "";

const TIMEOUT_MS = 30_000;

/** Null on the admin listener. The token is valid only with the session's cookie, and is never stored. */
export const SITE = meta("token") ? { name: meta("site"), domain: meta("domain"), token: meta("token") } : null;

export const BRAND = SITE ? { name: SITE.name, logo: "../account/logo" } : { name: "Meerkat", logo: "logo.svg" };

/** @returns {Promise<{webClient?: boolean, minPasswordLength?: number}>} Empty on the admin listener, and after an error. */
export async function siteSettings() {
  if (!SITE) return {};
  const options = { signal: AbortSignal.timeout(TIMEOUT_MS) };
  return fetch("../account/details", options).then((response) => response.json()).catch(() => ({}));
}

/**
 * Loads the module that ends logins on the site. It does not exist on the admin listener.
 * @returns {Promise<{signOut: (jid: string, onFailure: () => void) => Promise<void>}>}
 */
export function loadSiteLogins() {
  return import(new URL("../account/chat-login.js", location.href).href);
}
