// The hosted domains.

import { call, list } from "../lib/api.js";
import { h } from "../lib/dom.js";
import { loadDomains } from "../lib/domains.js";
import { counted, label, number } from "../lib/format.js";
import { href } from "../lib/router.js";
import { may } from "../lib/session.js";
import { ask } from "../ui/dialog.js";
import { textArea, textField } from "../ui/fields.js";
import { loader } from "../ui/loader.js";
import { badge, button, card, pageHeader, time, twoLines } from "../ui/parts.js";
import { table } from "../ui/table.js";
import { certificatesCard, certificateWarning } from "./certificates.js";

/** @import { Domain } from "../lib/types.js" */

const TONES = /** @type {const} */ ({ enabled: "ok", disabled: "neutral", removing: "warning" });

/** @type {import("./index.js").Render} */
export function domainsPage() {
  const load = () => Promise.all([loadDomains(), may("certificate/list") && list("certificate/list")]);
  return [
    pageHeader("Domains", {
      description: "The domains that this server hosts, and their certificates.",
      actions: may("domain/add") && button("Add domain", add, { kind: "primary", icon: "add" }),
    }),
    card({ title: "Hosted domains" }, loader(load, ([domains, certificates]) => table(domains, [
      { name: "Domain", cell: (row) => twoLines(domainName(row), row.certificate && `Certificate ${row.certificate}`) },
      { name: "State", cell: ({ state, domain }) =>
        [badge(label(state), TONES[state]), state === "enabled" && certificates && certificateWarning(domain, certificates)] },
      { name: "Accounts", kind: "number", cell: ({ accounts }) => number(accounts) },
      { name: "Defined in", cell: ({ configured, changed }) =>
        (configured ? "Configuration file" : twoLines("Database", changed && ["changed ", time(changed)])) },
      { name: "Actions", kind: "actions", cell: actions },
    ]))),
    may("certificate/list") && certificatesCard(),
  ];
}

/** @param {Domain} domain */
export function domainName({ domain, state }) {
  const hasAccountPage = state === "enabled" && may("account/listUserDetails");
  return hasAccountPage ? h("a", { href: href("accounts", "", { domain }) }, domain) : domain;
}

/** @param {Domain} row */
function actions(row) {
  if (row.configured || row.state === "removing" || !may("domain/remove")) return null;
  const options = /** @type {const} */ ({ kind: "quiet", about: row.domain });
  return [
    row.state === "enabled" ? button("Disable", () => disable(row), options) : button("Enable", () => enable(row), options),
    button("Delete", () => remove(row), options),
  ];
}

function add() {
  const pem = { isOptional: true, attributes: { class: "monospace" } };
  ask({
    title: "Add domain",
    description: "All nodes serve the domain at once. Adding it again replaces its certificate.",
    fields: [
      textField("domain", "Domain", { attributes: { placeholder: "chat.example.com" } }),
      textArea("certificate", "Certificate chain",
        { ...pem, hint: "In PEM format. Without it, a configured certificate or ACME is used." }),
      textArea("key", "Private key", { ...pem, hint: "In PEM format. It is stored encrypted." }),
    ],
    submit: "Add domain",
    run: (value) => call("domain/add", {
      domain: value("domain").trim(),
      certificate: value("certificate") || null,
      key: value("key") || null,
    }),
  });
}

/** @param {Domain} row */
function enable({ domain }) {
  ask({
    title: "Enable domain",
    description: `The accounts of ${domain} can log in again.`,
    submit: "Enable domain",
    run: () => call("domain/enable", { domain }),
  });
}

/** @param {Domain} row */
function disable({ domain }) {
  ask({
    title: "Disable domain",
    description: `All clients of ${domain} are disconnected and can no longer log in. Its accounts are kept.`,
    submit: "Disable domain",
    isDestructive: true,
    run: () => call("domain/disable", { domain }),
  });
}

/** @param {Domain} row */
function remove({ domain, accounts }) {
  ask({
    title: "Delete domain",
    description: `The domain is deleted with its ${counted(accounts, "account")} and all their data. This cannot be undone.`,
    typeToConfirm: domain,
    submit: "Delete domain",
    isDestructive: true,
    run: () => call("domain/remove", { domain }),
  });
}
