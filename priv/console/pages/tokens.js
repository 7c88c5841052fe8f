// Tokens for the HTTP API.

import { call, list } from "../lib/api.js";
import { h } from "../lib/dom.js";
import { domainNames } from "../lib/domains.js";
import { label } from "../lib/format.js";
import { caller } from "../lib/session.js";
import { ask, show } from "../ui/dialog.js";
import { copyField, selectField, textField } from "../ui/fields.js";
import { emptyState, loader } from "../ui/loader.js";
import { badge, button, card, code, muted, notice, pageHeader, time } from "../ui/parts.js";
import { table } from "../ui/table.js";

/** @import { Choice } from "../ui/fields.js" */

/** @type {Choice[]} */
const ROLES = [
  ["monitor", "Monitor: read counts and states"],
  ["manage", "Manage: accounts, rooms, messages"],
  ["admin", "Admin: also domains, tokens, cluster"],
];
/** @type {Choice[]} */
const LIFETIMES = [["1", "In 1 day"], ["30", "In 30 days"], ["90", "In 90 days"], ["365", "In 1 year"], ["never", "Never"]];

/** @type {import("./index.js").Render} */
export function tokensPage() {
  const actions = h("div", { class: "actions" });
  const content = loader(() => Promise.all([list("token/list"), domainNames()]), ([tokens, domains]) => {
    if (!actions.hasChildNodes()) actions.append(button("New token", () => create(domains), { kind: "primary", icon: "add" }));
    if (tokens.length === 0) {
      return emptyState("tokens", "No tokens", "Give each backend or script its own token, so that the audit log names it.");
    }
    return table(tokens, [
      { name: "Name", cell: ({ name }) => h("span", {}, h("strong", {}, name), isOwn(name) && muted(" (you)")) },
      { name: "Role", cell: ({ role }) => badge(label(role), role === "admin" ? "info" : "neutral") },
      { name: "Domains", cell: (row) => row.domains?.join(", ") ?? muted("All") },
      { name: "Created", cell: ({ created }) => time(created) },
      { name: "Last used", cell: ({ lastUsed }) => time(lastUsed, "No use recorded") },
      { name: "Expires", cell: ({ expires, expired, suspended }) => (
        expired || suspended ? badge(expired ? "Expired" : "Suspended", "warning") : time(expires)) },
      { name: "Actions", kind: "actions",
        cell: ({ name }) => button("Revoke", () => revoke(name), { kind: "quiet", about: name }) },
    ]);
  });
  const description = "Credentials for backends, scripts and this console.";
  return [pageHeader("API tokens", { description, actions }), card({}, content)];
}

/** @param {string[]} domains */
function create(domains) {
  ask({
    title: "New token",
    fields: [
      textField("name", "Name", { hint: "It appears in the audit log. Use letters, digits, dots, hyphens and underscores." }),
      selectField("role", "Role", ROLES),
      selectField("domain", "Limit to a domain", [["", "All domains"], ...domains], { isOptional: true }),
      selectField("days", "Expires", LIFETIMES, { value: "90" }),
    ],
    submit: "Create token",
    async run(value) {
      const { name, token } = await call("token/create", {
        name: value("name").trim(),
        role: value("role"),
        domain: value("domain") ? [value("domain")] : null,
        days: value("days") === "never" ? null : Number(value("days")),
      });
      return () => show(`Token ${name}`,
        notice("warning", "Copy the token now. The server stores only its hash, and cannot show it again."),
        copyField("Token", token),
        h("p", {}, "Send it in the header ", code("Authorization: Bearer TOKEN"), "."));
    },
  });
}

/** @param {string} name */
function revoke(name) {
  ask({
    title: "Revoke token",
    description: isOwn(name)
      ? `You are signed in with ${name}. Revoking it signs you out.`
      : `Everything that uses ${name} loses access within five seconds. ` +
        "The invitations, reset links and tokens that it has created end too. This cannot be undone.",
    submit: "Revoke token",
    isDestructive: true,
    run: () => call("token/revoke", { name }),
  });
}

/** @param {string} name */
function isOwn(name) {
  return caller().name === `token:${name}`;
}
