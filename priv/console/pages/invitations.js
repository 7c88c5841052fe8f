// Invitation links, and their QR codes.

import { call, list } from "../lib/api.js";
import { h } from "../lib/dom.js";
import { domainNames, inAllDomains } from "../lib/domains.js";
import { absoluteTime, counted, number } from "../lib/format.js";
import { ask, show } from "../ui/dialog.js";
import { copyField, selectField, textField } from "../ui/fields.js";
import { accountLink } from "../ui/links.js";
import { emptyState, loader } from "../ui/loader.js";
import { button, card, muted, pageHeader, time, twoLines } from "../ui/parts.js";
import { qrCode } from "../ui/qr-code.js";
import { table } from "../ui/table.js";

/** @import { Invitation, NewInvitation } from "../lib/types.js" */

/** @type {import("./index.js").Render} */
export function invitationsPage() {
  const actions = h("div", { class: "actions" });
  const load = () => Promise.all([inAllDomains((domain) => list("invite/list", { domain })), domainNames()]);
  const content = loader(load, ([invitations, domains]) => {
    if (!actions.hasChildNodes()) {
      actions.append(button("New invitation", () => createInvitation(domains), { kind: "primary", icon: "add" }));
    }
    if (invitations.length === 0) {
      return emptyState("invitations", "No open invitations",
        "An invitation is a link with a QR code. Its recipient creates an account and chooses the password.");
    }
    return table(invitations.toSorted((one, other) => other.expires.localeCompare(one.expires)), [
      { name: "Invitation", cell: (row) => twoLines(purpose(row), row.id) },
      { name: "Created by", cell: ({ inviter }) => (inviter ? accountLink(inviter, domains) : muted("An administrator")) },
      { name: "Uses left", kind: "number", cell: ({ uses }) => number(uses) },
      { name: "Expires", cell: ({ expires }) => time(expires) },
      { name: "Actions", kind: "actions", cell: (row) => [
        button("Replace", () => replace(row), { kind: "quiet", about: row.id }),
        button("Revoke", () => revoke(row), { kind: "quiet", about: row.id }),
      ] },
    ]);
  });
  const description = "Links with which people create their own account.";
  return [pageHeader("Invitations", { description, actions }), card({}, content)];
}

/**
 * @param {string[]} domains
 * @param {string} [domain]
 */
export function createInvitation(domains, domain) {
  ask({
    title: "New invitation",
    fields: [
      selectField("domain", "Domain", domains, { value: domain }),
      textField("username", "Reserved username", { isOptional: true, hint: "Leave it empty to let the recipient choose." }),
      textField("group", "Group", { isOptional: true, hint: "The name of a group that the new accounts join." }),
      textField("uses", "Number of accounts", {
        value: "1",
        attributes: { type: "number", min: 1 },
        hint: "With more than one, a whole group can use the same link.",
      }),
    ],
    submit: "Create invitation",
    async run(value) {
      const [username, uses] = [value("username").trim() || null, Number(value("uses"))];
      if (username && uses > 1) throw new Error("An invitation with a reserved username can create only one account.");
      const group = [value("group").trim()].filter(Boolean);
      const link = { domain: value("domain"), username, uses: username ? null : uses, group, qr: true };
      const created = await call("invite/create", link);
      return () => showInvitation(created, uses);
    },
  });
}

/**
 * @param {NewInvitation} invitation
 * @param {number} uses
 */
function showInvitation(invitation, uses) {
  show("Share this invitation", ...linkDetails(invitation, `Valid for ${counted(uses, "account")}`));
}

/**
 * @param {NewInvitation} link An invitation or a password reset link.
 * @param {string} validity
 */
export function linkDetails({ qr, page, uri, expires }, validity) {
  return [
    qr && qrCode(qr, "QR code of the invitation"),
    h("p", {}, `${validity} until ${absoluteTime(expires)}. It cannot be shown again.`),
    page && copyField("Link", page),
    copyField("Address for XMPP apps", uri),
  ];
}

/** @param {Invitation} invitation */
function purpose({ registers, resetsPassword, username, domain, groups }) {
  if (resetsPassword) return `Password reset for ${username}@${domain}`;
  if (!registers) return `Contact request in ${domain}`;
  const name = username ? `${username}@${domain}` : `Any username in ${domain}`;
  return groups.length > 0 ? `${name}, joins ${groups.join(" and ")}` : name;
}

/** @param {Invitation} invitation */
function replace(invitation) {
  const { id, domain, registers, uses } = invitation;
  ask({
    title: "Replace link",
    description: `You get a new link for “${purpose(invitation)}”, with the same expiry. The old link stops working.`,
    submit: "Replace link",
    isDestructive: true,
    async run() {
      const link = await call("invite/replace", { id, domain, qr: true });
      return () => (registers ? showInvitation(link, uses) : show("Share this link", ...linkDetails(link, "Valid once,")));
    },
  });
}

/** @param {Invitation} invitation */
function revoke(invitation) {
  ask({
    title: "Revoke invitation",
    description: `The link for “${purpose(invitation)}” stops working. Accounts that were created with it are kept.`,
    submit: "Revoke invitation",
    isDestructive: true,
    run: () => call("invite/revoke", { id: invitation.id, domain: invitation.domain }),
  });
}
