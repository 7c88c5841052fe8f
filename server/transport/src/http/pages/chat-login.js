// Passes a login from the invitation page or the account page to the web client, in the same tab, and ends it in all tabs.
//
// The web client gets the SCRAM keys (RFC 5802 section 3) that it would store after a login of its own, and never the password.
// The keys permit only XMPP logins, so they cannot sign in to the account page or to the administration.

/**
 * @typedef {{hash: string, salt: string, iterations: number}} ScramParameters
 * @typedef {{name: string, salt: string, iter: number, ck: string, sk: string}} ScramKeys In the format of Strophe.js.
 * @typedef {{jid: string, keys?: ScramKeys}} ChatLogin Without keys, the user enters the password again.
 */

const PENDING = "meerkat-chat-login";
const ADDRESS = "meerkat-address";
/** The account whose stored keys Converse.js logs in with. */
const REMEMBERED = "conversejs-session-jid";
/** The ID of the web client's login. A tab's `sessionStorage` has that of the login to which its data belongs. */
const LOGIN = "meerkat-login";
const DATABASE = "converse-persistent";
/** The other tabs receive the account whose login has ended, or an empty text if only the browser session has changed. */
const channel = new BroadcastChannel("meerkat-sign-outs");
const SIGN_OUT_TIMEOUT_MS = 10_000;
const RETRY_MS = 2_000;
/** A busy device, or another tab, can hold up the database. */
const FORGET_TIMEOUT_MS = 15_000;
/** @type {Record<string, number>} */
const HASH_BITS = { "SHA-1": 160, "SHA-256": 256, "SHA-512": 512 };

/** @type {(password: string) => string} The server derives its keys from this form (OpaqueString, RFC 8265 section 4.2.2). */
export const preparePassword = (password) => password.replace(/\p{Zs}/gu, " ").normalize("NFC");

/** @type {(account: {jid: string, scram?: ScramParameters | null}, password: string) => Promise<ChatLogin>} */
export async function deriveLogin({ jid, scram }, password) {
  if (!scram || !isSecureContext) return { jid };
  const { hash, iterations } = scram;
  const [{ subtle }, encoder] = [crypto, new TextEncoder()];
  const salt = Uint8Array.from(atob(scram.salt), (character) => character.charCodeAt(0));
  const secret = await subtle.importKey("raw", encoder.encode(preparePassword(password)), "PBKDF2", false, ["deriveBits"]);
  const bits = await subtle.deriveBits({ name: "PBKDF2", hash, salt, iterations }, secret, HASH_BITS[hash] ?? 0);
  const salted = await subtle.importKey("raw", bits, { name: "HMAC", hash }, false, ["sign"]);
  /** @type {(label: string) => Promise<string>} */
  const key = async (label) =>
    btoa(String.fromCharCode(...new Uint8Array(await subtle.sign("HMAC", salted, encoder.encode(label)))));
  const [ck, sk] = [await key("Client Key"), await key("Server Key")];
  return { jid, keys: { name: hash, salt: scram.salt, iter: iterations, ck, sk } };
}

/** @param {ChatLogin} login The web client uses it when it next opens in this tab. */
export async function passLogin(login) {
  const former = rememberedAccount();
  if (!login.keys && (former === login.jid || pendingLogin()?.jid === login.jid)) return;
  if (former && former !== login.jid) await endLogin(former);
  suggestAddress(login.jid);
  withStorage(() => {
    // The tab may have a session to resume, of another account or from before a password change.
    sessionStorage.clear();
    sessionStorage.setItem(PENDING, JSON.stringify(login));
  });
}

/** @returns {ChatLogin | undefined} */
export function takeLogin() {
  const pending = pendingLogin();
  withStorage(() => sessionStorage.removeItem(PENDING));
  return pending;
}

/** @returns {ChatLogin | undefined} A sign-out or another account's sign-in, in any tab, cancels it. */
function pendingLogin() {
  return withStorage(() => {
    const pending = JSON.parse(sessionStorage.getItem(PENDING) ?? "null");
    return pending?.jid === (localStorage.getItem(ADDRESS) ?? rememberedAccount()) ? pending : undefined;
  });
}

/** @returns {string} The ID of this tab's login. A login that the user has just entered or passed gets a new one. */
export const claimLogin = (isNew = false) => withStorage(() => {
  const id = (!isNew && (sessionStorage.getItem(LOGIN) ?? localStorage.getItem(LOGIN))) || Math.random().toString(36).slice(2);
  if (isNew || !localStorage.getItem(LOGIN)) localStorage.setItem(LOGIN, id);
  sessionStorage.setItem(LOGIN, id);
  return id;
}) ?? "";

/** Returns whether another tab has logged in since this one. The stored data then belongs to that login. */
export const isSuperseded = () => withStorage(() => ![null, sessionStorage.getItem(LOGIN)].includes(localStorage.getItem(LOGIN)));

/** Deletes what is left of logins that have ended while their tab was closed, or showed another page. */
export function forgetEndedLogins() {
  withStorage(() => sessionStorage.getItem(LOGIN) === localStorage.getItem(LOGIN) || sessionStorage.clear());
  return deleteStored((jid) => jid !== rememberedAccount(), false);
}

/**
 * Ends the account's browser session and its login in the web client. Every sign-out of the site calls this.
 * @param {string} jid
 * @param {() => void} onFailure Is called for each attempt that the server does not confirm. The next one follows by itself.
 */
export async function signOut(jid, onFailure) {
  const url = new URL(`../account/logout?${new URLSearchParams({ account: jid })}`, import.meta.url);
  const attempt = () => fetch(url, { method: "POST", keepalive: true, signal: AbortSignal.timeout(SIGN_OUT_TIMEOUT_MS) })
    // Where the account page is disabled or blocked, there is no browser session.
    .then(({ status }) => [200, 403, 404, 405].includes(status), () => false);
  let [isConfirmed] = await Promise.all([attempt(), endLogin(jid)]);
  while (!isConfirmed) {
    onFailure();
    await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
    isConfirmed = await attempt();
  }
  // The other tabs may have checked the session before it ended.
  announce();
}

/** @param {string} jid Logs the web client out of this account in all tabs, and erases all its data. */
export function endLogin(jid) {
  announce(jid);
  return forgetLogin(jid, true);
}

/** @param {string} jid */
export const announce = (jid = "") => channel.postMessage(jid);

/** @param {(jid: string) => void} listener Is called when another tab ends a login, or changes the browser session. */
export const onAnnouncement = (listener) => channel.addEventListener("message", ({ data }) => listener(data));

/**
 * Deletes the web client's credentials and data for this account, and ends its notifications.
 * @param {string} jid
 * @param {boolean} [erasesAll] By default, OMEMO keys and encrypted messages stay, because the server cannot restore them.
 */
export async function forgetLogin(jid, erasesAll = false) {
  const isOwn = [jid, ""].includes(rememberedAccount());
  withStorage(() => {
    // A BOSH session could be continued from here without a login.
    sessionStorage.clear();
    if (localStorage.getItem(ADDRESS) === jid) localStorage.removeItem(ADDRESS);
    if (isOwn) [REMEMBERED, LOGIN].forEach((key) => localStorage.removeItem(key));
  });
  await Promise.all([deleteStored((name) => name === jid, erasesAll), isOwn && withinTimeout(endNotifications(), RETRY_MS)]);
}

/** @returns {string} The account of the web client in this browser, if there is one. */
export const rememberedAccount = () => withStorage(() => localStorage.getItem(REMEMBERED)) ?? "";

/** @returns {string} The address with which the login forms begin. */
export const suggestedAddress = () => rememberedAccount() || (withStorage(() => localStorage.getItem(ADDRESS)) ?? "");

/** @param {string} jid An empty one ends the suggestion. */
export function suggestAddress(jid) {
  withStorage(() => (jid ? localStorage.setItem(ADDRESS, jid) : localStorage.removeItem(ADDRESS)));
}

/** @type {(isSelected: (jid: string) => boolean, erasesAll: boolean) => Promise<unknown>} Each account has an object store. */
const deleteStored = (isSelected, erasesAll) => withinTimeout((async () => {
  const opening = indexedDB.open(DATABASE);
  opening.onupgradeneeded = () => opening.transaction?.abort();
  const database = await resultOf(opening);
  database.onversionchange = () => database.close();
  const names = [...database.objectStoreNames].filter((name) => name.includes("@") && isSelected(name));
  /** @type {string[]} */
  const emptied = [];
  for (const name of names) {
    const store = database.transaction(name, "readwrite").objectStore(name);
    if (erasesAll) store.clear();
    else await deleteRestorable(store);
    if ((await resultOf(store.count())) === 0) emptied.push(name);
    await new Promise((resolve) => (store.transaction.oncomplete = resolve));
  }
  database.close();
  if (emptied.length === 0) return;
  // The store's name is the user's address. Only an upgrade can delete it, and another tab can hold that up.
  const upgrade = indexedDB.open(DATABASE, database.version + 1);
  upgrade.onupgradeneeded = () => emptied.forEach((name) => upgrade.result.deleteObjectStore(name));
  (await resultOf(upgrade)).close();
})());

/** @param {IDBObjectStore} store The key of a record begins with the name of its collection, whose own record lists the keys. */
async function deleteRestorable(store) {
  const [keys, values] = await Promise.all([resultOf(store.getAllKeys()), resultOf(store.getAll())]);
  const kept = new Set(keys.filter((key, index) =>
    /^converse\.(omemo|devicelist)/.test(String(key)) || values[index]?.is_encrypted));
  for (const [index, key] of keys.entries()) {
    if (![key, values[index]].flat().some((listed) => kept.has(listed))) store.delete(key);
  }
}

/** @type {<T>(request: IDBRequest<T>) => Promise<T>} */
const resultOf = (request) => new Promise((resolve, reject) => {
  request.onsuccess = () => resolve(request.result);
  request.onerror = () => reject(request.error);
});

/** @type {(work: Promise<unknown>, timeoutMs?: number) => Promise<unknown>} A failed cleanup must not prevent a sign-out. */
export const withinTimeout = (work, timeoutMs = FORGET_TIMEOUT_MS) =>
  Promise.race([work.catch(() => {}), new Promise((resolve) => setTimeout(resolve, timeoutMs))]);

async function endNotifications() {
  const worker = await navigator.serviceWorker.getRegistration();
  for (const shown of (await worker?.getNotifications()) ?? []) shown.close();
  await (await worker?.pushManager.getSubscription())?.unsubscribe();
}

/** @type {<T>(action: () => T) => T | undefined} A browser can deny a site all storage. */
function withStorage(action) {
  try {
    return action();
  } catch {
    return undefined;
  }
}
