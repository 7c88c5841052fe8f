// The reach levels, which limit whom an account can exchange messages with.

import { selectField } from "./fields.js";
import { badge, muted } from "./parts.js";

/** @type {Record<string, string>} */
const LEVELS = { all: "No limit", server: "This server only", domain: "Own domain only", contacts: "Contacts only" };

/** @param {string | null} level */
export function reachBadge(level) {
  return level ? badge(reachName(level), "warning") : muted(reachName("all"));
}

/** @param {string} level */
export function reachName(level) {
  return LEVELS[level] ?? level;
}

/** @param {string | null} [level] */
export function reachField(level) {
  const hint = "Limits whom the members can write to, and who can write to them. The limits of other groups also apply.";
  return selectField("reach", "Reach", Object.entries(LEVELS), { value: level ?? "all", hint });
}
