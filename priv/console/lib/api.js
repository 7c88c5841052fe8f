// The client of the HTTP API. The console has no other way to reach the server.

import { SITE } from "./site.js";
import { LANGUAGE, t } from "./texts.js";

/** @import { Lists, Results, Streams } from "./types.js" */

/** @typedef {Record<string, unknown>} Arguments */
/**
 * @template Item
 * @typedef {{items: Item[], next: string | null}} Page
 */

// The path is relative, so that a reverse proxy can add a prefix.
const BASE = SITE ? "v1/" : "../v1/";
// `doctor` and certificate orders wait for other hosts.
const TIMEOUT_MS = 180_000;
// A command that reports its progress may search all archives.
const PROGRESS_TIMEOUT_MS = 3_600_000;

let authorization = "";
let unauthorized = () => {};

/** A refusal of the server, or the failure to reach it. */
export class ApiError extends Error {
  /**
   * @param {string} code
   * @param {string} message
   */
  constructor(code, message) {
    super(message);
    this.code = code;
  }
}

/** @param {string} header */
export function setAuthorization(header) {
  authorization = header;
}

/** @param {() => void} handler */
export function onUnauthorized(handler) {
  unauthorized = handler;
}

/**
 * Runs a command that has a single result.
 * @template {keyof Results} Command
 * @param {Command} command
 * @param {Arguments} [args]
 */
export function call(command, args = {}) {
  return /** @type {Promise<Results[Command]>} */ (request(command, args));
}

/**
 * Runs a command that returns a list, and returns one page of it.
 * @template {keyof Lists} Command
 * @param {Command} command
 * @param {Arguments} [args]
 */
export function page(command, args = {}) {
  return /** @type {Promise<Page<Lists[Command]>>} */ (request(command, args));
}

/**
 * Returns the items of a list that has no pages.
 * @template {keyof Lists} Command
 * @param {Command} command
 * @param {Arguments} [args]
 */
export async function list(command, args = {}) {
  return (await page(command, args)).items;
}

/**
 * Runs a command that reports its progress in JSON lines, and returns its last item.
 * @template {keyof Streams} Command
 * @param {Command} command
 * @param {Arguments} args
 * @returns {Promise<Streams[Command]>}
 */
export async function finish(command, args) {
  const { text, status } = await send(command, args, PROGRESS_TIMEOUT_MS);
  const { item, error } = parse(text.trim().split("\n").at(-1) ?? "", status);
  if (error) throw new ApiError(String(error.code), String(error.message));
  if (!item?.done) throw new ApiError("unreachable", t("The connection was interrupted. Try again."));
  return item;
}

/**
 * Sends a POST request with the arguments, or a GET request if there are none.
 * @param {string} path
 * @param {Arguments} [args]
 * @returns {Promise<unknown>}
 */
export async function request(path, args) {
  const { text, status } = await send(path, args, TIMEOUT_MS);
  return parse(text, status);
}

/**
 * Returns a function that runs a command with the present credentials, even after the sign-out.
 * @param {string} command
 * @param {Arguments} args
 * @param {number} timeoutMs
 */
export function prepare(command, args, timeoutMs) {
  const present = authorization;
  return () => send(command, args, timeoutMs, present);
}

/**
 * Returns a handler for `catch` that turns refusals with one of the codes into a value.
 * @template Value
 * @param {Value} value
 * @param {string[]} codes
 */
export function fallback(value, ...codes) {
  return (/** @type {unknown} */ error) => {
    if (error instanceof ApiError && codes.includes(error.code)) return value;
    throw error;
  };
}

/**
 * Returns the message of an error. A first word that is no JID or command gets a capital letter.
 * @param {unknown} error
 */
export function messageOf(error) {
  const message = error instanceof Error ? error.message : String(error);
  return translationOf(error) ?? message.replace(/^[a-z](?=[a-z]* )/, (letter) => letter.toUpperCase());
}

/**
 * Describes a refusal by its code, because the server's messages are English. Returns null if there is no need.
 * @param {unknown} error
 */
export function translationOf(error) {
  if (LANGUAGE === "en" || !(error instanceof ApiError) || error.code === "unreachable") return null;
  const isTemporary = ["busy", "unavailable"].includes(error.code);
  if (isTemporary) return t("The server cannot do this at the moment. Try again later.");
  return {
    badAddress: t("This name or address is invalid. Use letters, digits, dots or hyphens, without spaces."),
    badPassword: t("This password cannot be used. Choose another one."),
    disabled: t("This function is disabled on this server."),
    exists: t("That name is taken."),
    forbidden: t("You do not have the right to do this here."),
    limit: t("A limit of the server was reached."),
    notAllowed: t("This is not possible for this account."),
    notFound: t("This does not exist, or no longer."),
    notServed: t("This domain does not belong to this server."),
    unauthorized: t("Your session has ended. Sign in again."),
  }[error.code] ?? t("The server refused this. Check your entries, or try again later.");
}

/**
 * Returns the body of a successful response.
 * @param {string} path
 * @param {Arguments | undefined} args
 * @param {number} timeoutMs
 */
async function send(path, args, timeoutMs, sentWith = authorization) {
  const response = await fetch(BASE + path, {
    method: args ? "POST" : "GET",
    headers: { Authorization: sentWith, ...(args && { "Content-Type": "application/json" }) },
    body: args && JSON.stringify(args),
    signal: AbortSignal.timeout(timeoutMs),
  }).catch(failToReach);
  const [text, status] = [await response.text().catch(failToReach), response.status];
  if (status === 401 && sentWith === authorization) unauthorized();
  if (response.ok) return { text, status };
  const body = parse(text, status);
  throw new ApiError(String(body?.code), String(body?.message ?? `status ${status}`));
}

/**
 * @param {string} text
 * @param {number} status
 */
function parse(text, status) {
  try {
    return JSON.parse(text);
  } catch {
    throw new ApiError("unavailable", `The server or a proxy answered with the status ${status} and no JSON.`);
  }
}

/**
 * @param {unknown} error
 * @returns {never}
 */
function failToReach(error) {
  const isTimeout = error instanceof DOMException && error.name === "TimeoutError";
  throw new ApiError("unreachable", isTimeout ? t("The server did not answer in time.") : t("The server is unreachable."));
}
