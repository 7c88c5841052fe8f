// The findings of `doctor`, with their advice.

import { call } from "../lib/api.js";
import { fill, h } from "../lib/dom.js";
import { SITE } from "../lib/site.js";
import { LANGUAGE, plural, t } from "../lib/texts.js";
import { icon } from "../ui/icons.js";
import { loader } from "../ui/loader.js";
import { badge, button, card, iconButton, muted, time, withCode } from "../ui/parts.js";

/** @import { Diagnosis, Finding } from "../lib/types.js" */

const FIRST_SHOWN = 5;

/**
 * The checks contact name servers and backends, so they run only once unless the user asks again.
 * @type {Promise<{report: Diagnosis, at: string}> | null}
 */
let diagnosis = null;

export function forgetDiagnosis() {
  diagnosis = null;
}

/** @param {(report: Diagnosis) => void} [onReport] */
export function healthCard(onReport) {
  const findings = () => loader(diagnose, (result) => {
    onReport?.(result.report);
    return render(result);
  });
  const body = h("div", {}, findings());
  const again = iconButton("refresh", t("Run the checks again"), () => {
    forgetDiagnosis();
    fill(body, findings());
  });
  const element = card({ title: t("Health checks"), actions: again }, body);
  element.classList.add("health");
  return element;
}

function diagnose() {
  diagnosis ??= call("server/doctor").then((report) => ({ report, at: new Date().toISOString() }), (error) => {
    forgetDiagnosis();
    throw error;
  });
  return diagnosis;
}

/** @param {{report: Diagnosis, at: string}} result */
function render({ report, at }) {
  const of = (/** @type {Finding["level"]} */ level) => report.findings.filter((finding) => finding.level === level);
  const problems = [...of("failed"), ...of("warning")].map((finding, index) => problem(finding, index === 0 && !SITE));
  const rest = problems.splice(FIRST_SHOWN);
  const more = h("div", { class: "more" }, button(t("Show {count} more", { count: rest.length }), () => {
    more.replaceWith(...rest);
    rest[0]?.querySelector("summary")?.focus();
  }, { kind: "quiet" }));
  return [
    h("div", { class: "health-summary" },
      report.failed > 0 && badge(plural(report.failed, "{count} error", "{count} errors"), "failed"),
      report.warnings > 0 && badge(plural(report.warnings, "{count} warning", "{count} warnings"), "warning"),
      report.failed + report.warnings === 0 && badge(t("No problems"), "ok"),
      muted(time(at))),
    h("div", { class: "findings" },
      problems,
      rest.length > 0 && more,
      report.ok > 0 && disclosure("ok", h("strong", {}, plural(report.ok, "{count} check passed", "{count} checks passed")),
        h("ul", { lang: "en" }, of("ok").map(({ check, seen }) => h("li", {}, h("strong", {}, check), " ", withCode(seen)))))),
  ];
}

/**
 * @param {Finding} finding
 * @param {boolean} isOpen
 */
function problem({ level, check, seen, advice }, isOpen) {
  const observation = h("p", { lang: "en" }, withCode(seen));
  const isEnglish = LANGUAGE === "en";
  const element = disclosure(level,
    h("div", {}, h("strong", {}, SITE ? topic(check) : check), isEnglish ? observation : h("p", {}, t("Details (in English)"))),
    h("div", { class: "advice", lang: "en" },
      !isEnglish && observation, withCode(advice ?? "There is no advice for this finding.")));
  element.open = isOpen;
  return element;
}

/**
 * Names the checks that commonly fail on a small server. A check's name may end with a domain or an address.
 * @param {string} check
 */
function topic(check) {
  const topics = [
    ["acme", t("Certificate")], ["backup", t("Backup")], ["certificate", t("Certificate")], ["chat", t("Connections of apps")],
    ["configuration", t("Configuration")], ["disk", t("Disk space")], ["dns", t("DNS records")],
    ["federation", t("Other servers")], ["invitations", t("Invitations")], ["memory", t("Memory")], ["push", t("Notifications")],
    ["rooms", t("Rooms")], ["turn", t("Calls")], ["upload total", t("Uploaded files")], ["uploads", t("Uploaded files")],
  ];
  const [name = "", text] = topics.find(([known]) => check === known || check.startsWith(`${known} `)) ?? [];
  const subject = check.slice(name.length + 1);
  if (!text || /^[a-z]+$/.test(subject)) return check;
  return subject && subject !== SITE?.domain ? `${text} · ${subject}` : text;
}

/**
 * @param {Finding["level"]} level
 * @param {HTMLElement} summary
 * @param {HTMLElement} content
 */
function disclosure(level, summary, content) {
  const name = { ok: t("Passed"), warning: t("Warning"), failed: t("Failed") }[level];
  return h("details", { class: level },
    h("summary", {}, icon(level), h("span", { class: "visually-hidden" }, `${name}: `), summary),
    content);
}
