// Passes a login from the invitation page or the account page to the web client, in the same tab.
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
/** The channel on which the web clients in other tabs receive a sign-out. */
const SIGN_OUTS = "meerkat-sign-outs";
/** Another tab can hold up the database. */
const FORGET_TIMEOUT_MS = 2_000;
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
  if (former && former !== login.jid) await forgetLogin(former);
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

/**
 * Logs the web client out of this account in all tabs. Every sign-out of the site calls this.
 * @param {string} jid
 * @param {{isDeleted?: boolean}} [options] The messages, contacts and OMEMO keys of a deleted account are erased too.
 */
export async function endLogin(jid, { isDeleted = false } = {}) {
  suggestAddress("");
  withStorage(() => {
    // A BOSH session could be continued from here without a login.
    sessionStorage.clear();
    new BroadcastChannel(SIGN_OUTS).postMessage(jid);
  });
  await forgetLogin(jid, isDeleted);
}

/** @param {(jid: string) => void} listener Is called when another tab signs an account out. */
export function onEndedLogin(listener) {
  withStorage(() => new BroadcastChannel(SIGN_OUTS).addEventListener("message", ({ data }) => listener(data)));
}

/** @param {string} jid Deletes the web client's keys for this account, and ends its notifications. */
export async function forgetLogin(jid, erasesAll = false) {
  if (pendingLogin()?.jid === jid) takeLogin();
  const isRemembered = rememberedAccount() === jid;
  if (isRemembered) localStorage.removeItem(REMEMBERED);
  const deletions = Promise.allSettled([deleteStored(jid, erasesAll), isRemembered && unsubscribeFromPush()]);
  await Promise.race([deletions, new Promise((resolve) => setTimeout(resolve, FORGET_TIMEOUT_MS))]);
}

/** @returns {string} The account of the web client in this browser, if there is one. */
const rememberedAccount = () => withStorage(() => localStorage.getItem(REMEMBERED)) ?? "";

/** @returns {string} The address with which the login forms begin. */
export const suggestedAddress = () => rememberedAccount() || (withStorage(() => localStorage.getItem(ADDRESS)) ?? "");

/** @param {string} jid An empty one ends the suggestion. */
export function suggestAddress(jid) {
  withStorage(() => (jid ? localStorage.setItem(ADDRESS, jid) : localStorage.removeItem(ADDRESS)));
}

/** @type {(jid: string, erasesAll: boolean) => Promise<unknown>} Converse.js has one object store for each account. */
const deleteStored = (jid, erasesAll) => new Promise((resolve) => {
  const opening = indexedDB.open("converse-persistent");
  opening.onupgradeneeded = () => opening.transaction?.abort();
  opening.onerror = resolve;
  opening.onsuccess = () => {
    const database = opening.result;
    if (database.objectStoreNames.contains(jid)) {
      const transaction = database.transaction(jid, "readwrite");
      // The key of a record begins with the name of its collection.
      if (erasesAll) transaction.objectStore(jid).clear();
      else transaction.objectStore(jid).delete(IDBKeyRange.bound("converse.scram-keys-", "converse.scram-keys-\uffff"));
      transaction.oncomplete = resolve;
    } else resolve(null);
    database.close();
  };
});

async function unsubscribeFromPush() {
  const worker = await navigator.serviceWorker.getRegistration();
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
