// The signed-in caller. Credentials stay in this tab's sessionStorage and are sent as a header, so there is no cookie
// with which another site could forge a request. On the users' site, they stay in memory.

import { ApiError, request, setAuthorization } from "./api.js";
import { SITE } from "./site.js";

/** @import { Caller } from "./types.js" */

const STORAGE_KEY = "meerkat.authorization";

/** @type {Caller | null} */
let current = null;

export function caller() {
  if (!current) throw new ApiError("unauthorized", "You are signed out.");
  return current;
}

/**
 * Returns whether the caller may run a command. This only selects what to show; the server checks the rights.
 * @param {string} command
 */
export function may(command) {
  return current?.commands.includes(command) ?? false;
}

/** Returns the JID of the chat account that is signed in, or an empty string on the admin listener. */
export function ownAccount() {
  return SITE ? caller().name.replace(/^\w+:/, "") : "";
}

export function isSignedIn() {
  return current !== null;
}

export function hasCredentials() {
  return sessionStorage.getItem(STORAGE_KEY) !== null;
}

/** @param {string} token */
export async function signInWithToken(token) {
  if (!/^[!-~]+$/.test(token)) throw new ApiError("unauthorized", "This is not a token: it has spaces or special characters.");
  await signIn(`Bearer ${token}`);
}

/**
 * @param {string} name
 * @param {string} password
 */
export function signInWithPassword(name, password) {
  const bytes = new TextEncoder().encode(`${name}:${password}`);
  return signIn(`Basic ${btoa(String.fromCharCode(...bytes))}`);
}

/** Signs in again after a reload. */
export function resume() {
  return signIn(sessionStorage.getItem(STORAGE_KEY) ?? "");
}

export function signOut() {
  current = null;
  setAuthorization("");
  sessionStorage.removeItem(STORAGE_KEY);
}

/** @param {string} authorization */
async function signIn(authorization) {
  current = null;
  setAuthorization(authorization);
  try {
    current = /** @type {Caller} */ (await request("caller"));
  } catch (error) {
    // Each further attempt would count as a failed login.
    if (error instanceof ApiError && error.code === "unauthorized") signOut();
    throw error;
  }
  if (!SITE) sessionStorage.setItem(STORAGE_KEY, authorization);
}
