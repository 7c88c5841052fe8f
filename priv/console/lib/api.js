// The client of the HTTP API. The console has no other way to reach the server.

/** @import { Lists, Results } from "./types.js" */

/** @typedef {Record<string, unknown>} Arguments */
/**
 * @template Item
 * @typedef {{items: Item[], next: string | null}} Page
 */

// The path is relative, so that a reverse proxy can add a prefix.
const BASE = "../v1/";
// `doctor` and certificate orders wait for other hosts.
const TIMEOUT_MS = 180_000;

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
 * Sends a POST request with the arguments, or a GET request if there are none.
 * @param {string} path
 * @param {Arguments} [args]
 * @returns {Promise<unknown>}
 */
export async function request(path, args) {
  const sentWith = authorization;
  const response = await fetch(BASE + path, {
    method: args ? "POST" : "GET",
    headers: { Authorization: sentWith, ...(args && { "Content-Type": "application/json" }) },
    body: args && JSON.stringify(args),
    signal: AbortSignal.timeout(TIMEOUT_MS),
  }).catch(failToReach);
  const text = await response.text().catch(failToReach);
  if (response.status === 401 && sentWith === authorization) unauthorized();
  let body;
  try {
    body = JSON.parse(text);
  } catch {
    throw new ApiError("unavailable", `The server or a proxy answered with the status ${response.status} and no JSON.`);
  }
  if (!response.ok) throw new ApiError(String(body?.code), String(body?.message ?? `status ${response.status}`));
  return body;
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
  return message.replace(/^[a-z](?=[a-z]* )/, (letter) => letter.toUpperCase());
}

/**
 * @param {unknown} error
 * @returns {never}
 */
function failToReach(error) {
  const isTimeout = error instanceof DOMException && error.name === "TimeoutError";
  throw new ApiError("unreachable", isTimeout ? "The server did not answer in time." : "The server is unreachable.");
}
