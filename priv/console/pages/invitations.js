// Invitation links, and their QR codes.

import { call, fallback, list } from "../lib/api.js";
import { fill, h } from "../lib/dom.js";
import { domainNames, inAllDomains, shortName } from "../lib/domains.js";
import { enumeration, timeToTheMinute } from "../lib/format.js";
import { may } from "../lib/session.js";
import { plural, t } from "../lib/texts.js";
import { ask, show } from "../ui/dialog.js";
import { choice, domainField, textField } from "../ui/fields.js";
import { linkSharing } from "../ui/link-sharing.js";
import { accountLink } from "../ui/links.js";
import { emptyState, loader } from "../ui/loader.js";
import { button, card, collapsed, muted, pageHeader, time, twoLines } from "../ui/parts.js";
import { table } from "../ui/table.js";

/** @import { Invitation } from "../lib/types.js" */

const MAX_NOTE_CHARS = 200;

/** @type {import("./index.js").Render} */
export function invitationsPage() {
  const actions = h("div", { class: "actions" });
  const load = () => Promise.all([inAllDomains((domain) => list("invite/list", { domain })), domainNames()]);
  const content = loader(load, ([invitations, domains]) => {
    if (!actions.hasChildNodes() && may("invite/create")) {
      actions.append(button(t("New invitation"), () => createInvitation(domains), { kind: "primary", icon: "add" }));
    }
    if (invitations.length === 0) {
      return emptyState("invitations", t("No open invitations"),
        t("An invitation is a link with a QR code. Its recipient creates an account and chooses the password."));
    }
    return table(invitations.toSorted((one, other) => other.expires.localeCompare(one.expires)), [
      { name: t("Invitation"), cell: (row) => twoLines(h("strong", {}, title(row)), terms(row, domains)) },
      { name: t("Created by"), kind: "secondary",
        cell: ({ inviter }) => (inviter ? accountLink(inviter, domains) : muted(t("An administrator"))) },
      { name: t("Expires"), cell: ({ expires }) => time(expires) },
      { name: t("Actions"), kind: "actions", cell: (row) => [
        may("invite/replace") && button("Replace", () => replace(row), { kind: "quiet", about: title(row) }),
        may("invite/revoke") && button(t("Revoke"), () => revoke(row), { kind: "quiet", about: title(row) }),
      ] },
    ]);
  });
  const description = t("Links with which people create their own account.");
  return [pageHeader(t("Invitations"), { description, actions }), card({}, content)];
}

/**
 * @param {string[]} domains
 * @param {string} [domain]
 */
export function createInvitation(domains, domain = domains[0] ?? "") {
  const groups = h("div", {}, groupChoices(domain));
  const domainChoice = domainField(domains, domain);
  domainChoice.addEventListener("change", ({ target }) =>
    target instanceof HTMLSelectElement && fill(groups, groupChoices(target.value)));
  ask({
    title: t("New invitation"),
    fields: [
      textField("note", t("Who is it for?"), {
        isOptional: true,
        hint: t("Only administrators see this note."),
        attributes: { maxlength: MAX_NOTE_CHARS, autocapitalize: "words" },
      }),
      domainChoice,
      groups,
      collapsed(t("More options"),
        textField("username", t("Reserved username"), {
          isOptional: true,
          hint: t("Leave it empty to let the recipient choose."),
        }),
        textField("uses", t("Number of accounts"), {
          value: "1",
          attributes: { type: "number", min: 1 },
          hint: t("With more than one, a whole group can use the same link."),
        })),
    ],
    submit: t("Create invitation"),
    async run(value) {
      const [username, uses] = [value("username").trim() || null, Number(value("uses"))];
      if (username && uses > 1) throw new Error(t("An invitation with a reserved username can create only one account."));
      const group = [...groups.querySelectorAll("input:checked:enabled")].map((input) => input.getAttribute("value"));
      const link = { domain: value("domain"), note: value("note").trim() || null, username, uses: username ? null : uses, group };
      const created = await call("invite/create", { ...link, qr: true });
      return () => show(t("Share this invitation"), ...linkSharing(created, uses));
    },
  });
}

/** @param {string} domain */
function groupChoices(domain) {
  return may("group/list") && loader(() => list("group/list", { domain }).catch(fallback([], "disabled")), (groups) => {
    const choices = groups.filter(({ directory }) => !directory).map(({ name, everyone, invited }) => {
      const isAutomatic = everyone || invited;
      return choice({ type: "checkbox", value: name, checked: isAutomatic, disabled: isAutomatic }, name,
        isAutomatic && t("Everyone you invite joins this group."));
    });
    return choices.length > 0 && h("fieldset", { class: "suggestions" }, h("legend", {}, t("Groups")), choices);
  }, { isOnce: true });
}

/**
 * The ID is not shown, because it looks like the secret part of the link.
 * @param {Invitation} invitation
 */
function title({ note, registers, resetsPassword, username, domain, created, expires }) {
  const name = username && shortName(`${username}@${domain}`);
  if (resetsPassword) return t("Password reset for {name}", { name: name ?? "" });
  if (!registers) return t("Contact request");
  return note || name || (created
    ? t("Invitation of {time}", { time: timeToTheMinute(created) })
    : t("Invitation until {time}", { time: timeToTheMinute(expires) }));
}

/**
 * @param {Invitation} invitation
 * @param {string[]} domains
 */
function terms({ note, registers, username, domain, groups, uses }, domains) {
  return [
    note && username ? shortName(`${username}@${domain}`) : !username && domains.length > 1 && domain,
    groups.length > 0 && t("Joins {groups}", { groups: enumeration(groups) }),
    registers && plural(uses, "{count} use left", "{count} uses left"),
  ].filter(Boolean).join(" · ");
}

/**
 * The users' site does not offer this command.
 * @param {Invitation} invitation
 */
function replace(invitation) {
  const { id, domain, registers, uses } = invitation;
  ask({
    title: "Replace link",
    description: `You get a new link for “${title(invitation)}”, with the same expiry. The old link stops working.`,
    submit: "Replace link",
    isDestructive: true,
    async run() {
      const link = await call("invite/replace", { id, domain, qr: true });
      return () => show(registers ? "Share this invitation" : "Share this link", ...linkSharing(link, uses));
    },
  });
}

/** @param {Invitation} invitation */
function revoke(invitation) {
  ask({
    title: t("Revoke invitation"),
    description: t("The link “{name}” stops working. Accounts that were created with it are kept.", { name: title(invitation) }),
    submit: t("Revoke invitation"),
    done: t("The invitation was revoked"),
    isDestructive: true,
    run: () => call("invite/revoke", { id: invitation.id, domain: invitation.domain }),
  });
}
