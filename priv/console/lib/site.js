// The users' site, which serves the console at /admin/ to administrators who have signed in with their chat account.

/** @param {string} name */
const meta = (name) => document.querySelector(`meta[name="meerkat-${name}"]`)?.getAttribute("content") ?? "";

const TIMEOUT_MS = 30_000;

/** Null on the admin listener. The token is valid only with the session's cookie, and is never stored. */
export const SITE = meta("token") ? { name: meta("site"), domain: meta("domain"), token: meta("token") } : null;

export const BRAND = SITE ? { name: SITE.name, logo: "../account/logo" } : { name: "Meerkat", logo: "logo.svg" };

export async function hasWebClient() {
  const details = await fetch("../account/details").then((response) => response.json()).catch(() => null);
  return Boolean(details?.webClient);
}

/** Ends the browser's session on the site, and returns whether the server has confirmed it. */
export async function signOutOfSite() {
  const options = { method: "POST", headers: { "Content-Type": "application/json" }, body: "{}" };
  const response = await fetch("../account/logout", { ...options, signal: AbortSignal.timeout(TIMEOUT_MS) }).catch(() => null);
  return response?.ok ?? false;
}
