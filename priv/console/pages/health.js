// The findings of `doctor`, with their advice.

import { call } from "../lib/api.js";
import { fill, h } from "../lib/dom.js";
import { counted } from "../lib/format.js";
import { icon } from "../ui/icons.js";
import { loader } from "../ui/loader.js";
import { badge, button, card, iconButton, muted, time, withCode } from "../ui/parts.js";

/** @import { Diagnosis, Finding } from "../lib/types.js" */

const FIRST_SHOWN = 5;
const LEVEL_NAMES = { ok: "Passed", warning: "Warning", failed: "Failed" };

/**
 * The checks contact name servers and backends, so they run only once unless the user asks again.
 * @type {Promise<{report: Diagnosis, at: string}> | null}
 */
let diagnosis = null;

export function forgetDiagnosis() {
  diagnosis = null;
}

/** @param {(report: Diagnosis) => void} onReport */
export function healthCard(onReport) {
  const findings = () => loader(diagnose, (result) => {
    onReport(result.report);
    return render(result);
  });
  const body = h("div", {}, findings());
  const again = iconButton("refresh", "Run the checks again", () => {
    forgetDiagnosis();
    fill(body, findings());
  });
  const element = card({ title: "Health checks", actions: again }, body);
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
  const problems = [...of("failed"), ...of("warning")].map((finding, index) => problem(finding, index === 0));
  const rest = problems.splice(FIRST_SHOWN);
  const more = h("div", { class: "more" }, button(`Show ${rest.length} more`, () => {
    more.replaceWith(...rest);
    rest[0]?.querySelector("summary")?.focus();
  }, { kind: "quiet" }));
  return [
    h("div", { class: "health-summary" },
      report.failed > 0 && badge(`${report.failed} failed`, "failed"),
      report.warnings > 0 && badge(counted(report.warnings, "warning"), "warning"),
      report.failed + report.warnings === 0 && badge("No problems", "ok"),
      muted("checked ", time(at))),
    h("div", { class: "findings" },
      problems,
      rest.length > 0 && more,
      report.ok > 0 && disclosure("ok", h("strong", {}, `${counted(report.ok, "check")} passed`),
        h("ul", {}, of("ok").map(({ check, seen }) => h("li", {}, h("strong", {}, check), " ", withCode(seen)))))),
  ];
}

/**
 * @param {Finding} finding
 * @param {boolean} isOpen
 */
function problem({ level, check, seen, advice }, isOpen) {
  const element = disclosure(level, h("div", {}, h("strong", {}, check), h("p", {}, withCode(seen))),
    h("p", { class: "advice" }, withCode(advice ?? "There is no advice for this finding.")));
  element.open = isOpen;
  return element;
}

/**
 * @param {Finding["level"]} level
 * @param {HTMLElement} summary
 * @param {HTMLElement} content
 */
function disclosure(level, summary, content) {
  return h("details", { class: level },
    h("summary", {}, icon(level), h("span", { class: "visually-hidden" }, `${LEVEL_NAMES[level]}: `), summary),
    content);
}
