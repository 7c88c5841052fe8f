// Groups, whose members get each other as contacts.

import { call, list } from "../lib/api.js";
import { h } from "../lib/dom.js";
import { domainNames, splitJid } from "../lib/domains.js";
import { counted, number } from "../lib/format.js";
import { href, navigate } from "../lib/router.js";
import { ask } from "../ui/dialog.js";
import { filter, selectField, textField } from "../ui/fields.js";
import { accountLink } from "../ui/links.js";
import { emptyState, loader } from "../ui/loader.js";
import { badge, button, card, muted, pageHeader, twoLines } from "../ui/parts.js";
import { reachBadge, reachField, reachName } from "../ui/reach.js";
import { table } from "../ui/table.js";
import { toast } from "../ui/toast.js";

/** @import { Group } from "../lib/types.js" */

const MEMBERS = ["Only those that I add", "New accounts that I create or invite", "All accounts of the domain"];
const CONTACTS = ["Members get each other", "No contacts, only a room"];

/** @type {import("./index.js").Render} */
export function groupsPage({ query }) {
  const actions = h("div", { class: "actions" });
  const load = async () => {
    const domains = await domainNames();
    const domain = query.get("domain") ?? domains[0] ?? "";
    return { domains, domain, groups: domain ? await list("group/list", { domain }) : [] };
  };
  const content = loader(load, ({ domains, domain, groups }) => {
    if (!actions.hasChildNodes()) {
      const select = (/** @type {string} */ selected) => navigate(href("groups", "", { domain: selected }));
      if (domains.length > 1) actions.append(filter("Domain", domains, domain, select));
      actions.append(button("New group", () => createGroup(domain), { kind: "primary", icon: "add" }));
    }
    if (groups.length === 0) {
      return emptyState("groups", "No groups", "The members of a group find each other, and their room, at their first login.");
    }
    return table(groups, [
      { name: "Group",
        cell: (row) => twoLines(h("a", { href: href("groups", `${domain}/${row.name}`) }, row.name), contacts(row)) },
      { name: "Members", kind: "number", cell: ({ size }) => number(size) },
      { name: "Reach", cell: ({ reach }) => reachBadge(reach) },
      { name: "Room", cell: roomLink },
      { name: "State", cell: ({ pending }) => (pending ? badge("Applying", "warning") : badge("Applied", "ok")) },
    ]);
  });
  return [pageHeader("Groups", { description: "Accounts that get each other as contacts.", actions }), card({}, content)];
}

/** @type {import("./index.js").Render} */
export function groupPage({ subject }) {
  const [domain = "", ...rest] = subject.split("/");
  const key = { domain, name: rest.join("/") };
  return loader(() => call("group/details", key), (group) => {
    const actions = h("div", { class: "actions" },
      !group.everyone && !group.directory && button("Add members", () => addMembers(key), { kind: "primary", icon: "add" }),
      button("Change reach", () => changeReach(group)),
      button("Change room", () => changeRoom(group)),
      !group.directory && button("Rename", () => rename(key)),
      !group.directory && button("Delete group", () => deleteGroup(group)));
    const back = /** @type {[string, string]} */ (["Groups", href("groups", "", { domain })]);
    const description = `${counted(group.size, "member")} in ${domain}. ${contacts(group)}.`
      + ` Reach: ${reachName(group.reach ?? "all")}.`
      + (group.invited ? " Accounts that you create or invite are added." : "")
      + (group.directory ? " Managed in the directory." : "");
    return [pageHeader(group.name, { description, actions, back }), card({}, members(group))];
  });
}

/** @param {Group & {members: string[]}} group */
function members({ everyone, directory, members: all, domain, name, reach }) {
  if (everyone) return emptyState("groups", "Everyone", `All present and future accounts of ${domain} are members.`);
  const advice = directory ? "Add users in the directory." : "Add accounts, or create an invitation to this group.";
  if (all.length === 0) return emptyState("groups", "No members", advice);
  const remove = (/** @type {string} */ user) => ask({
    title: "Remove member",
    description: `${user} loses the contacts and the room that ${name} has added.${limitEnds(reach, "this account")}`,
    submit: "Remove member",
    isDestructive: true,
    run: () => call("group/removeMember", { domain, name, user: [user] }),
  });
  return table(all, [
    { name: "Member", cell: (jid) => accountLink(jid, [domain]) },
    { name: "Actions", kind: "actions",
      cell: (jid) => !directory && button("Remove", () => remove(jid), { kind: "quiet", about: jid }) },
  ]);
}

/**
 * @param {string | null} reach
 * @param {string} accounts
 */
function limitEnds(reach, accounts) {
  return reach ? ` The limit “${reachName(reach)}” ends for ${accounts}, unless another group has it too.` : "";
}

/** @param {Group} group */
function contacts({ name, shownTo }) {
  if (shownTo.length === 0) return "Adds no contacts";
  return shownTo.length === 1 && shownTo[0] === name ? "Members get each other" : `Shown to ${shownTo.join(", ")}`;
}

/** @param {Group} group */
function roomLink({ room, roomDestroyed }) {
  if (roomDestroyed) return h("span", {}, `${room} `, badge("Destroyed", "warning"));
  return room ? h("a", { href: href("rooms", room) }, room) : muted("None");
}

/** @param {string} domain */
function createGroup(domain) {
  ask({
    title: `New group in ${domain}`,
    fields: [
      textField("name", "Name", { hint: "Apps show it in the contact list." }),
      selectField("members", "Members", MEMBERS),
      selectField("contacts", "Contacts", CONTACTS),
      reachField(),
      textField("room", "Room", { isOptional: true, hint: `Such as family@conference.${domain}. A missing room is created.` }),
    ],
    submit: "Create group",
    run: (value) => call("group/create", {
      domain,
      name: value("name").trim(),
      invited: value("members") === MEMBERS[1],
      everyone: value("members") === MEMBERS[2],
      reach: value("reach"),
      noContacts: value("contacts") === CONTACTS[1],
      room: value("room").trim() || null,
    }),
  });
}

/** @param {{domain: string, name: string}} key */
function addMembers(key) {
  ask({
    title: "Add members",
    fields: textField("users", "Accounts", { hint: "Usernames or addresses, separated by spaces or commas." }),
    submit: "Add members",
    run(value) {
      const names = value("users").split(/[\s,]+/).filter(Boolean);
      const user = names.map((name) => (splitJid(name).local ? name : `${name}@${key.domain}`));
      return call("group/addMember", { ...key, user });
    },
  });
}

/** @param {Group} group */
function changeRoom({ domain, name, room }) {
  ask({
    title: "Change room",
    description: "The members lose the membership that the group gave them in its earlier room.",
    fields: textField("room", "Room", { value: room ?? "", isOptional: true, hint: "A missing room is created." }),
    submit: "Save room",
    run: (value) => call("group/setRoom", { domain, name, room: value("room").trim() || null }),
  });
}

/** @param {Group} group */
function changeReach({ domain, name, reach }) {
  ask({
    title: "Change reach",
    description: "The change applies at once, also to connected apps and to open invitations.",
    fields: reachField(reach),
    submit: "Save reach",
    run: (value) => call("group/setReach", { domain, name, reach: value("reach") }),
  });
}

/** @param {{domain: string, name: string}} key */
function rename(key) {
  ask({
    title: "Rename group",
    description: "The group keeps its members, room, reach and invitations.",
    fields: textField("name", "Name", { value: key.name }),
    submit: "Rename group",
    async run(value) {
      const newName = value("name").trim();
      const { message } = await call("group/rename", { ...key, newName });
      return () => {
        toast(message);
        navigate(href("groups", `${key.domain}/${newName}`));
      };
    },
  });
}

/** @param {Group} group */
function deleteGroup({ domain, name, reach, size }) {
  const key = { domain, name };
  ask({
    title: "Delete group",
    description: "Its members lose the contacts and the room membership that it has added, and its invitations are revoked. "
      + `The room and its messages are kept.${limitEnds(reach, counted(size, "member"))}`,
    submit: "Delete group",
    isDestructive: true,
    async run() {
      const deleted = await call("group/delete", key);
      navigate(href("groups", "", { domain: key.domain }));
      return deleted;
    },
  });
}
