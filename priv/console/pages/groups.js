// Groups, whose members get each other as contacts.

import { call, list } from "../lib/api.js";
import { h } from "../lib/dom.js";
import { cachedDomains, domainNames, shortName } from "../lib/domains.js";
import { enumeration, number } from "../lib/format.js";
import { href, navigate } from "../lib/router.js";
import { may } from "../lib/session.js";
import { SITE } from "../lib/site.js";
import { plural, t } from "../lib/texts.js";
import { accountPicker } from "../ui/account-picker.js";
import { ask } from "../ui/dialog.js";
import { checkbox, filter, selectField, textField } from "../ui/fields.js";
import { accountLink } from "../ui/links.js";
import { emptyState, loader } from "../ui/loader.js";
import { badge, button, card, collapsed, facts, muted, pageHeader, twoLines, withAvatar } from "../ui/parts.js";
import { reachBadge, reachField, reachName } from "../ui/reach.js";
import { table } from "../ui/table.js";
import { toast } from "../ui/toast.js";

/** @import { Group, Results } from "../lib/types.js" */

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
      if (domains.length > 1) actions.append(filter(t("Domain"), domains, domain, select));
      if (may("group/create")) actions.append(button(t("New group"), () => create(domain), { kind: "primary", icon: "add" }));
    }
    if (groups.length === 0) {
      const explanation = t("The members of a group find each other, and their room, at their first login.");
      return emptyState("groups", t("No groups"), explanation);
    }
    const link = (/** @type {Group} */ { name }) => h("a", { href: href("groups", `${domain}/${name}`) }, name);
    return table(groups, [
      { name: t("Group"),
        cell: (row) => twoLines([link(row), " ", row.pending && badge(t("Applying"), "warning")], contacts(row)) },
      { name: t("Members"), kind: "number", cell: ({ size }) => number(size) },
      { name: t("Reach"), cell: ({ reach }) => reachBadge(reach) },
      { name: t("Room"), kind: "secondary", cell: roomLink },
    ]);
  });
  const description = t("Accounts that get each other as contacts.");
  return [pageHeader(t("Groups"), { description, actions }), h("div", { class: "linked-rows" }, card({}, content))];
}

/** @type {import("./index.js").Render} */
export function groupPage({ subject }) {
  const [domain = "", ...rest] = subject.split("/");
  const key = { domain, name: rest.join("/") };
  const content = loader(() => call("group/details", key), (group) => [
    members(group),
    card({ title: t("Settings") }, facts([
      [t("Contacts"), contacts(group)],
      [t("New members"), group.directory ? t("Managed in the directory") : Object.fromEntries(memberships())[membership(group)]],
      [t("Reach"), reachBadge(group.reach)],
      [t("Room"), roomLink(group)],
    ]), h("div", { class: "actions card-actions" },
      may("group/setReach") && button(t("Change reach"), () => changeReach(group)),
      may("group/setRoom") && button(t("Change room"), () => changeRoom(group)),
      !group.directory && may("group/rename") && button(t("Rename"), () => rename(key)),
      !group.directory && may("group/delete") && button(t("Delete group"), () => deleteGroup(group), { kind: "danger" }))),
  ]);
  const back = /** @type {[string, string]} */ ([t("Groups"), href("groups", "", { domain })]);
  return [pageHeader(key.name, { description: domain !== SITE?.domain && domain, back }), content];
}

/** @param {Results["group/details"]} group */
function members(group) {
  const { everyone, directory, members: all, domain, name, size } = group;
  const title = plural(size, "{count} member", "{count} members");
  if (everyone) {
    const explanation = t("All present and future accounts of {domain} are members.", { domain });
    return card({ title }, emptyState("groups", t("Everyone"), explanation));
  }
  const actions = !directory && may("group/addMember")
    && button(t("Add members"), () => addMembers(group), { kind: "primary", icon: "add" });
  const advice = directory ? t("Add users in the directory.") : t("Add accounts, or create an invitation to this group.");
  if (all.length === 0) return card({ title, actions }, emptyState("groups", t("No members"), advice));
  const remove = (/** @type {string} */ user) => ask({
    title: t("Remove member"),
    description: t("{name} loses the contacts and the room that {group} has added.", { name: shortName(user), group: name })
      + limitEnds(group.reach, shortName(user)),
    submit: t("Remove member"),
    done: t("{name} was removed", { name: shortName(user) }),
    isDestructive: true,
    run: () => call("group/removeMember", { domain, name, user: [user] }),
  });
  return card({ title, actions }, table(all, [
    { name: t("Member"), cell: (jid) => withAvatar(jid, accountLink(jid, [domain])) },
    { name: t("Actions"), kind: "actions", cell: (jid) => !directory && may("group/removeMember")
      && button(t("Remove"), () => remove(jid), { kind: "quiet", about: shortName(jid) }) },
  ]));
}

/**
 * @param {string | null} reach
 * @param {string} accounts
 */
function limitEnds(reach, accounts) {
  if (!reach) return "";
  const limit = reachName(reach);
  return ` ${t("The limit “{limit}” ends for {accounts}, unless another group has it too.", { limit, accounts })}`;
}

/** @returns {[string, string][]} */
function memberships() {
  return [
    ["listed", t("Only those that I add")],
    ["invited", t("New accounts that I create or invite")],
    ["everyone", t("All accounts of the domain")],
  ];
}

/** @param {Group} group */
function membership({ everyone, invited }) {
  if (everyone) return "everyone";
  return invited ? "invited" : "listed";
}

/** @param {Group} group */
function contacts({ name, shownTo }) {
  if (shownTo.length === 0) return t("Adds no contacts");
  const isMutual = shownTo.length === 1 && shownTo[0] === name;
  return isMutual ? t("Members get each other") : t("Shown to {groups}", { groups: enumeration(shownTo) });
}

/** @param {Group} group */
function roomLink({ room, roomDestroyed }) {
  if (roomDestroyed) return h("span", {}, `${room} `, badge(t("Destroyed"), "warning"));
  if (!room) return muted(t("No room"));
  return SITE ? room : h("a", { href: href("rooms", room) }, room);
}

/** @param {string | null} room */
function roomFields(room) {
  const hint = t("A name without spaces, such as family. The room is created.");
  return [
    textField("room", t("Room"), { value: room ?? "", isOptional: true, hint }),
    !SITE && checkbox("takeOver", t("Use it even if it exists"), { hint: t("The members can then read its whole history.") }),
  ];
}

/**
 * Completes a room's name with the domain's MUC service.
 * @param {string} text
 * @param {string} domain
 */
async function roomJid(text, domain) {
  const room = text.trim();
  if (!room || room.includes("@")) return room || null;
  const service = (await cachedDomains()).find((known) => known.domain === domain)?.mucDomain;
  return service ? `${room}@${service}` : room;
}

/** @param {string} domain */
function create(domain) {
  ask({
    title: domain === SITE?.domain ? t("New group") : t("New group in {domain}", { domain }),
    fields: [
      textField("name", t("Name"), { hint: t("Apps show it in the contact list."), attributes: { autocapitalize: "words" } }),
      selectField("members", t("Members"), memberships()),
      ...roomFields(null),
      reachField(),
      collapsed(t("More options"),
        selectField("contacts", t("Contacts"), [["mutual", t("Members get each other")], ["none", t("Adds no contacts")]])),
    ],
    submit: t("Create group"),
    done: t("The group was created"),
    run: async (value) => call("group/create", {
      domain,
      name: value("name").trim(),
      invited: value("members") === "invited",
      everyone: value("members") === "everyone",
      reach: value("reach"),
      noContacts: value("contacts") === "none",
      room: await roomJid(value("room"), domain),
      takeOverRoom: Boolean(value("takeOver")),
    }),
  });
}

/** @param {Results["group/details"]} group */
function addMembers({ domain, name, members: present }) {
  const { element, chosen } = accountPicker(domain, present);
  ask({
    title: t("Add members"),
    fields: element,
    submit: t("Add members"),
    done: t("The group was changed"),
    async run() {
      if (chosen.size === 0) throw new Error(t("Select at least one account."));
      return call("group/addMember", { domain, name, user: [...chosen] });
    },
  });
}

/** @param {Group} group */
function changeRoom({ domain, name, room, roomDestroyed }) {
  ask({
    title: t("Change room"),
    description: t("The members lose the membership that the group gave them in its earlier room."),
    fields: roomFields(room),
    edits: roomDestroyed ? undefined : ["room", "takeOver"],
    submit: t("Save room"),
    done: t("The group was changed"),
    run: async (value) => call("group/setRoom", {
      domain,
      name,
      room: await roomJid(value("room"), domain),
      takeOverRoom: Boolean(value("takeOver")),
    }),
  });
}

/** @param {Group} group */
function changeReach({ domain, name, reach }) {
  ask({
    title: t("Change reach"),
    description: t("The change applies at once, also to connected apps and to open invitations."),
    fields: reachField(reach),
    edits: ["reach"],
    submit: t("Save reach"),
    done: t("The group was changed"),
    run: (value) => call("group/setReach", { domain, name, reach: value("reach") }),
  });
}

/** @param {{domain: string, name: string}} key */
function rename(key) {
  ask({
    title: t("Rename group"),
    description: t("The group keeps its members, room, reach and invitations."),
    fields: textField("name", t("Name"), { value: key.name }),
    submit: t("Rename group"),
    async run(value) {
      const newName = value("name").trim();
      await call("group/rename", { ...key, newName });
      return () => {
        toast(t("The group was changed"));
        navigate(href("groups", `${key.domain}/${newName}`));
      };
    },
  });
}

/** @param {Group} group */
function deleteGroup({ domain, name, reach, size }) {
  const key = { domain, name };
  ask({
    title: t("Delete group"),
    description: t("Its members lose the contacts and the room membership that it has added, and its invitations are revoked.")
      + ` ${t("The room and its messages are kept.")}${limitEnds(reach, plural(size, "{count} member", "{count} members"))}`,
    submit: t("Delete group"),
    done: t("The group was deleted"),
    isDestructive: true,
    async run() {
      const deleted = await call("group/delete", key);
      navigate(href("groups", "", { domain: key.domain }));
      return deleted;
    },
  });
}
