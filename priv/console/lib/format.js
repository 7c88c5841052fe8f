// Formats numbers, sizes and times.

const LOCALE = "en";
const DECIMAL = new Intl.NumberFormat(LOCALE, { maximumFractionDigits: 1 });
const COMPACT = new Intl.NumberFormat(LOCALE, { notation: "compact", maximumFractionDigits: 1 });
const RELATIVE = new Intl.RelativeTimeFormat(LOCALE);
const ABSOLUTE = new Intl.DateTimeFormat(undefined, { dateStyle: "medium", timeStyle: "medium" });
const BYTE_UNITS = ["B", "KiB", "MiB", "GiB", "TiB"];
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
  return `${number(value / 1024 ** power)} ${BYTE_UNITS[power]}`;
}

/**
 * @param {number} count
 * @param {string} noun A noun with a regular plural.
 */
export function counted(count, noun) {
  return `${number(count)} ${noun}${count === 1 ? "" : "s"}`;
}

/** @param {number} seconds */
export function duration(seconds) {
  const [unit, length] = unitOf(seconds);
  return counted(Math.round(seconds / length), unit);
}

/** @param {string} time */
export function relativeTime(time) {
  const seconds = (Date.parse(time) - Date.now()) / 1000;
  if (seconds > -60 && seconds < 10) return "just now";
  const [unit, length] = unitOf(Math.abs(seconds));
  return RELATIVE.format(Math.round(seconds / length), unit);
}

/** @param {string} time */
export function absoluteTime(time) {
  return ABSOLUTE.format(new Date(time));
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
