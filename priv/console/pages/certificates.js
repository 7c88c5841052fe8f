// The TLS certificates in use, and the state of ACME orders.

import { call, list } from "../lib/api.js";
import { h } from "../lib/dom.js";
import { may } from "../lib/session.js";
import { ask } from "../ui/dialog.js";
import { emptyLine, loader } from "../ui/loader.js";
import { badge, button, card, muted, time, twoLines } from "../ui/parts.js";
import { table } from "../ui/table.js";

/** @import { Certificate } from "../lib/types.js" */

const SOURCES = { acme: "ACME", file: "File", selfSigned: "Self-signed", database: "Database" };
const WARNING_MS = 14 * 86_400_000;

export function certificatesCard() {
  return card({ title: "Certificates" }, loader(() => list("certificate/list"), (rows) => rows.length === 0
    ? emptyLine("No certificate is in use.")
    : table(rows, [
      { name: "Names", kind: "wide", cell: names },
      { name: "State", cell: state },
      { name: "Source", cell: ({ source }) => SOURCES[source] },
      { name: "Expires", cell: ({ expires, nextOrder }) =>
        twoLines(time(expires, "Not issued"), nextOrder && ["next order ", time(nextOrder)]) },
      { name: "Actions", kind: "actions", cell: ({ domain }) =>
        domain && may("certificate/renew") && button("Renew", () => renew(domain), { kind: "quiet", about: domain }) },
    ]), { isLive: true }));
}

/**
 * Returns a badge unless the domain has a current certificate that the server did not sign itself.
 * @param {string} domain
 * @param {Certificate[]} certificates
 */
export function certificateWarning(domain, certificates) {
  // Certificates name internationalized domains in ASCII. A wildcard stands for one label (RFC 9525 section 6.3).
  const ascii = URL.canParse(`https://${domain}`) ? new URL(`https://${domain}`).hostname : domain;
  const accepted = [domain, ascii, ascii.replace(/^[^.]+/, "*")];
  const issued = certificates.filter((one) => one.expires && one.names.some((name) => accepted.includes(name.toLowerCase())));
  const current = issued.filter(({ expires }) => Date.parse(expires ?? "") > Date.now());
  if (current.length === 0) return badge(issued.length > 0 ? "Certificate expired" : "No certificate", "failed");
  return current.every(({ source }) => source === "selfSigned") && badge("Self-signed certificate", "warning");
}

/** @param {Certificate} certificate */
function names({ names: covered, name, domain, error, omitted = {} }) {
  return h("div", {},
    twoLines(covered.join(", ") || domain, name),
    error && h("div", { class: "detail failed" }, error),
    Object.entries(omitted).map(([service, reason]) => h("div", { class: "detail" }, muted(`Lacks ${service}: ${reason}`))));
}

/** @param {Certificate} certificate */
function state({ source, expires, isOrdering, error }) {
  const left = expires ? Date.parse(expires) - Date.now() : null;
  if (isOrdering) return badge("Ordering", "info");
  if (left !== null && left <= 0) return badge("Expired", "failed");
  if (error) return badge("Order failed", "failed");
  if (left === null) return badge("Pending", "warning");
  if (source === "selfSigned") return badge("Not trusted", "warning");
  // ACME certificates may be short-lived, and are renewed automatically.
  return left < WARNING_MS && source !== "acme" ? badge("Expires soon", "warning") : badge("Valid", "ok");
}

/** @param {string} domain */
function renew(domain) {
  ask({
    title: "Renew certificate",
    description: `A new certificate for ${domain} is ordered now. This may take a minute, and the CA limits how often.`,
    submit: "Renew certificate",
    run: () => call("certificate/renew", { domain }),
  });
}
