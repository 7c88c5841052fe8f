// One room: its occupants, affiliations and settings.

import { call, fallback, list } from "../lib/api.js";
import { fill, h } from "../lib/dom.js";
import { cachedDomains, domainNames } from "../lib/domains.js";
import { label } from "../lib/format.js";
import { href, navigate } from "../lib/router.js";
import { ask } from "../ui/dialog.js";
import { selectField, textField } from "../ui/fields.js";
import { accountLink } from "../ui/links.js";
import { emptyLine, emptyState, loader } from "../ui/loader.js";
import { avatar, badge, button, card, facts, pageHeader, twoLines, withAvatar } from "../ui/parts.js";
import { table } from "../ui/table.js";
import { settingsCard } from "./room-settings.js";
import { locateRoom } from "./rooms.js";

/** @import { Child } from "../lib/dom.js" */
/** @import { Choice } from "../ui/fields.js" */

/** @type {Choice[]} */
const AFFILIATIONS = [["member", "Member"], ["admin", "Admin"], ["owner", "Owner"], ["outcast", "Banned"], ["none", "None"]];

/** @type {import("./index.js").Render} */
export function roomPage({ subject: room }) {
  const [description, actions] = [h("span", {}, "\u00a0"), h("div", { class: "actions" })];
  const header = pageHeader(room, { back: ["Rooms", href("rooms")], picture: avatar("#"), description, actions });
  const load = async () => {
    const { isLightRoom, listLink } = locateRoom(room, await cachedDomains());
    header.querySelector(".back")?.setAttribute("href", listLink);
    const found = await (isLightRoom ? loadLightRoom : loadRoom)(room).catch(fallback(null, "notFound"));
    return { found, isLightRoom, listLink, domains: await domainNames() };
  };
  const content = loader(load, ({ found, isLightRoom, listLink, domains }) => {
    if (!found) {
      fill(actions);
      return card({}, emptyState("search", "No such room", `${room} does not exist, or was deleted.`));
    }
    fill(description, found.name || (isLightRoom ? "MUC Light room" : "MUC room"));
    const remove = () => deleteRoom(room, isLightRoom, listLink);
    if (!actions.hasChildNodes()) actions.append(button("Delete", remove, { kind: "danger" }));
    return found.render(domains);
  });
  return [header, content];
}

/**
 * @param {string} room
 * @returns {Promise<{name?: string, render: (domains: string[]) => Child}>}
 */
async function loadRoom(room) {
  const [{ config }, occupants, affiliations] = await Promise.all([
    call("muc/getRoomConfig", { room }),
    list("muc/listRoomUsers", { room }),
    list("muc/listRoomAffiliations", { room }),
  ]);
  const render = (/** @type {string[]} */ domains) => [
    card({ title: "Occupants" }, occupants.length === 0 ? emptyLine("The room is empty.") : table(occupants, [
      { name: "Nickname", cell: ({ nick = "", jid }) =>
        withAvatar(nick, twoLines(h("strong", {}, nick), accountLink(jid, domains))) },
      { name: "Role", cell: ({ role = "" }) => label(role) },
      { name: "Affiliation", cell: ({ affiliation }) => affiliationBadge(affiliation) },
      { name: "Actions", kind: "actions",
        cell: ({ nick = "" }) => button("Kick", () => kick(room, nick), { kind: "quiet", about: nick }) },
    ])),
    card({ title: "Affiliations", actions: button("Add", () => setAffiliation(room), { icon: "add", about: "affiliation" }) },
      affiliations.length === 0 ? emptyLine("The room has no owners, admins, members or bans.") : table(affiliations, [
        { name: "Address", cell: ({ jid }) => accountLink(jid, domains) },
        { name: "Affiliation", cell: ({ affiliation }) => affiliationBadge(affiliation) },
        { name: "Actions", kind: "actions", cell: ({ jid, affiliation }) =>
          button("Change", () => setAffiliation(room, jid, affiliation.toLowerCase()), { kind: "quiet", about: jid }) },
      ])),
    settingsCard(room, config),
  ];
  return { name: config.roomname, render };
}

/**
 * @param {string} room
 * @returns {ReturnType<typeof loadRoom>}
 */
async function loadLightRoom(room) {
  const { name, participants, options } = await call("muc_light/getRoomConfig", { room });
  const settings = options.filter(({ value }) => value);
  const actions = button("Add", () => addMember(room), { icon: "add", about: "member" });
  const render = (/** @type {string[]} */ domains) => [
    card({ title: "Members", actions }, table(participants, [
      { name: "Member", cell: ({ jid }) => withAvatar(jid, accountLink(jid, domains)) },
      { name: "Affiliation", cell: ({ affiliation }) => affiliationBadge(affiliation) },
      { name: "Actions", kind: "actions",
        cell: ({ jid }) => button("Remove", () => removeMember(room, jid), { kind: "quiet", about: jid }) },
    ])),
    settings.length > 0 && card({ title: "Settings" },
      facts(settings.map(({ key, value }) => [key === "roomname" ? "Name" : label(key), value]))),
  ];
  return { name, render };
}

/** @param {string} affiliation */
export function affiliationBadge(affiliation) {
  const name = label(affiliation);
  if (name === "Outcast") return badge("Banned", "failed");
  return badge(name, name === "Owner" || name === "Admin" ? "info" : "neutral");
}

/**
 * @param {string} room
 * @param {string} nick
 */
function kick(room, nick) {
  ask({
    title: "Kick occupant",
    description: `${nick} is removed from the room, and can join again.`,
    fields: textField("reason", "Reason", { isOptional: true }),
    submit: "Kick",
    isDestructive: true,
    run: (value) => call("muc/kickUser", { room, nick, reason: value("reason") || null }).then(() => `${nick} was kicked`),
  });
}

/**
 * @param {string} room
 * @param {string} [user]
 * @param {string} [affiliation]
 */
function setAffiliation(room, user, affiliation) {
  ask({
    title: "Set affiliation",
    fields: [
      textField("user", "Address", { value: user, hint: "An account's JID, or a whole domain." }),
      selectField("affiliation", "Affiliation", AFFILIATIONS, { value: affiliation }),
    ],
    edits: user ? ["user", "affiliation"] : undefined,
    submit: "Save",
    async run(value) {
      await call("muc/setUserAffiliation", { room, user: value("user").trim(), affiliation: value("affiliation") });
      return "The affiliation was saved";
    },
  });
}

/** @param {string} room */
function addMember(room) {
  ask({
    title: "Add member",
    fields: textField("user", "Address", { hint: "The JID of an account." }),
    submit: "Add member",
    async run(value) {
      const user = value("user").trim();
      const { results: [result], missingAccounts } = await call("muc_light/addMembers", { room, users: [user] });
      if (result?.code) throw new Error(result.message);
      return `${user} is a member${missingAccounts ? ", but this account does not exist yet" : ""}`;
    },
  });
}

/**
 * @param {string} room
 * @param {string} user
 */
function removeMember(room, user) {
  ask({
    title: "Remove member",
    description: `${user} stops receiving the room's messages. A room without members is deleted.`,
    submit: "Remove member",
    isDestructive: true,
    run: () => call("muc_light/kickUser", { room, user }).then(() => `${user} was removed`),
  });
}

/**
 * @param {string} room
 * @param {boolean} isLightRoom
 * @param {string} listLink
 */
function deleteRoom(room, isLightRoom, listLink) {
  ask({
    title: "Delete room",
    description: "The room is deleted with its message archive. This cannot be undone.",
    typeToConfirm: room,
    submit: "Delete room",
    isDestructive: true,
    async run() {
      await call(isLightRoom ? "muc_light/deleteRoom" : "muc/deleteRoom", { room });
      navigate(listLink);
      return `The room ${room} was deleted`;
    },
  });
}
