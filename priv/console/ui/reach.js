// The reach levels, which limit whom an account can exchange messages with.

import { t } from "../lib/texts.js";
import { selectField } from "./fields.js";
import { badge, muted } from "./parts.js";

/** @param {string | null} level */
export function reachBadge(level) {
  return level ? badge(reachName(level), "warning") : muted(reachName("all"));
}

/** @param {string} level */
export function reachName(level) {
  return levels()[level] ?? level;
}

/** @param {string | null} [level] */
export function reachField(level) {
  const hint = t("Limits whom the members can write to, and who can write to them. The limits of other groups also apply.");
  return selectField("reach", t("Reach"), Object.entries(levels()), { value: level ?? "all", hint });
}

/** @returns {Record<string, string>} */
function levels() {
  return { all: t("No limit"), server: t("This server only"), domain: t("Own domain only"), contacts: t("Contacts only") };
}
