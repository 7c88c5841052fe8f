// Formats numbers, sizes and times.

import { LANGUAGE, LOCALE, t } from "./texts.js";

const DECIMAL = new Intl.NumberFormat(LOCALE, { maximumFractionDigits: 1 });
const COMPACT = new Intl.NumberFormat(LOCALE, { notation: "compact", maximumFractionDigits: 1 });
const RELATIVE = new Intl.RelativeTimeFormat(LOCALE);
const ABSOLUTE = new Intl.DateTimeFormat(LOCALE, { dateStyle: "medium", timeStyle: "medium" });
const TO_THE_MINUTE = new Intl.DateTimeFormat(LOCALE, { dateStyle: "medium", timeStyle: "short" });
const LIST = new Intl.ListFormat(LOCALE);
const BYTE_UNITS = LANGUAGE === "fr" ? ["o", "Kio", "Mio", "Gio", "Tio"] : ["B", "KiB", "MiB", "GiB", "TiB"];
/** @type {[Intl.RelativeTimeFormatUnit, number][]} */
const TIME_UNITS = [["year", 31_536_000], ["month", 2_592_000], ["day", 86_400], ["hour", 3_600], ["minute", 60], ["second", 1]];

/** @param {number} value */
export function number(value) {
  return DECIMAL.format(value >= 100 ? Math.round(value) : value);
}

/** @param {number} value */
export function compact(value) {
  return value < 10_000 ? number(value) : COMPACT.format(value);
}

/** @param {number} value */
export function bytes(value) {
  const power = Math.min(Math.floor(Math.log2(Math.max(value, 1)) / 10), BYTE_UNITS.length - 1);
  return `${number(value / 1024 ** power)}\u00a0${BYTE_UNITS[power]}`;
}

/**
 * @param {number} count
 * @param {string} noun An English noun with a regular plural. Translated pages use `plural`.
 */
export function counted(count, noun) {
  return `${number(count)} ${noun}${count === 1 ? "" : "s"}`;
}

/** @param {number} seconds */
export function duration(seconds) {
  const [unit, length] = unitOf(seconds);
  return Math.round(seconds / length).toLocaleString(LOCALE, { style: "unit", unit, unitDisplay: "long" });
}

/** @param {string} time */
export function relativeTime(time) {
  const seconds = (Date.parse(time) - Date.now()) / 1000;
  if (seconds > -60 && seconds < 10) return t("just now");
  const [unit, length] = unitOf(Math.abs(seconds));
  return RELATIVE.format(Math.round(seconds / length), unit);
}

/** @param {string} time */
export function absoluteTime(time) {
  return ABSOLUTE.format(new Date(time));
}

/** @param {string} time */
export function timeToTheMinute(time) {
  return TO_THE_MINUTE.format(new Date(time));
}

/** @param {string[]} names */
export function enumeration(names) {
  return LIST.format(names);
}

/**
 * Turns a name such as `newPassword` into a label such as "New password".
 * @param {string} name
 */
export function label(name) {
  const words = name.replace(/([a-z\d])([A-Z])/g, "$1 $2").replace(/[_-]/g, " ").toLowerCase();
  const text = words.replace(/\b(jid|id|ip|muc|mam|url|uri|tls|xml|http|s2s)\b/g, (word) => word.toUpperCase());
  return text.charAt(0).toUpperCase() + text.slice(1);
}

/** @param {number[]} values */
export function sum(values) {
  return values.reduce((total, value) => total + value, 0);
}

/**
 * Selects the largest unit of which the duration has about two, or 1 minute.
 * @param {number} seconds
 * @returns {[Intl.RelativeTimeFormatUnit, number]}
 */
function unitOf(seconds) {
  return TIME_UNITS.find(([unit, length]) => seconds >= length * (unit === "minute" ? 1 : 1.9)) ?? ["second", 1];
}
