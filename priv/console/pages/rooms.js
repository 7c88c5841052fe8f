// The list of MUC and MUC Light rooms.

import { call, fallback, page } from "../lib/api.js";
import { fill, h } from "../lib/dom.js";
import { cachedDomains, splitJid } from "../lib/domains.js";
import { number } from "../lib/format.js";
import { href, navigate } from "../lib/router.js";
import { ask } from "../ui/dialog.js";
import { filter, searchBox, textField } from "../ui/fields.js";
import { filtered } from "../ui/filtered.js";
import { emptyState, loader } from "../ui/loader.js";
import { badge, button, card, muted, pageHeader, twoLines, withAvatar } from "../ui/parts.js";
import { pagedTable } from "../ui/table.js";

/** @import { Choice } from "../ui/fields.js" */
/** @import { Domain } from "../lib/types.js" */

/** @type {Choice[]} The kinds of rooms. */
const KINDS = [["conference", "MUC rooms"], ["muclight", "MUC Light rooms"]];

/** @type {import("./index.js").Render} */
export function roomsPage({ query }) {
  const actions = h("div", { class: "actions" });
  const content = loader(cachedDomains, (all) => {
    const domains = all.filter(({ state }) => state === "enabled").map(({ domain }) => domain);
    const defaults = { domain: domains[0] ?? "", kind: "conference", search: "" };
    const service = (/** @type {typeof defaults} */ { domain, kind }) =>
      all.find((host) => host.domain === domain)?.[kind === "muclight" ? "mucLightDomain" : "mucDomain"] ?? domain;
    const { chosen, choose, results } = filtered(query, defaults,
      (values) => (values.kind === "muclight" ? lightRoomTable : roomTable)(service(values), values.search));
    const box = searchBox("Search by name", chosen.search, choose("search"));
    fill(actions, button("Open by address", () => openRoom(service(chosen)), { icon: "search" }),
      button("New room", () => createRoom(service(chosen), chosen.kind === "muclight"), { kind: "primary", icon: "add" }));
    return [
      h("div", { class: "toolbar" }, filter("Kind of room", KINDS, chosen.kind, choose("kind")),
        domains.length > 1 && filter("Domain", domains, chosen.domain, choose("domain")), box),
      results,
    ];
  }, { isOnce: true });
  return [pageHeader("Rooms", { description: "Group chats, including the hidden ones.", actions }), card({}, content)];
}

/**
 * Returns the kind of a room, and the link to the list that contains it.
 * @param {string} room
 * @param {Domain[]} domains
 */
export function locateRoom(room, domains) {
  const service = splitJid(room).domain.toLowerCase();
  const host = domains.find(({ mucDomain, mucLightDomain }) => service === mucDomain || service === mucLightDomain);
  const isLightRoom = service === host?.mucLightDomain;
  const kind = isLightRoom ? "muclight" : "conference";
  return { isLightRoom, listLink: host ? href("rooms", "", { kind, domain: host.domain }) : href("rooms") };
}

/**
 * @param {string} mucDomain
 * @param {string} search
 */
function roomTable(mucDomain, search) {
  const selection = { mucDomain, filter: search, countOccupants: true };
  return serviceTable(mucDomain, (paging) => page("muc/listRooms", { ...selection, ...paging }), [
    { name: "Room", cell: ({ jid, title }) => roomName(jid, title) },
    { name: "Visibility", cell: (room) => (room.private ? badge("Hidden") : badge("Public", "info")) },
    { name: "When empty", cell: ({ persistent }) => (persistent ? "Kept" : "Deleted") },
    { name: "Node", cell: ({ node }) => node ?? muted("Not loaded") },
    { name: "Occupants", kind: "number", cell: ({ usersNumber }) => (usersNumber === undefined ? "–" : number(usersNumber)) },
  ], search);
}

/**
 * @param {string} mucDomain
 * @param {string} search
 */
function lightRoomTable(mucDomain, search) {
  return serviceTable(mucDomain, (paging) => page("muc_light/listRooms", { mucDomain, filter: search || null, ...paging }), [
    { name: "Room", cell: ({ jid, name }) => roomName(jid, name) },
    { name: "Subject", kind: "wide", cell: ({ subject }) => subject },
    { name: "Members", kind: "number", cell: ({ usersNumber }) => number(usersNumber) },
  ], search);
}

/**
 * @template Row
 * @param {string} service
 * @param {(paging: {limit: number, after?: string}) => Promise<import("../lib/api.js").Page<Row>>} load
 * @param {import("../ui/table.js").Column<Row>[]} columns
 * @param {string} search
 */
function serviceTable(service, load, columns, search) {
  let isEnabled = true;
  const loadIfEnabled = async (/** @type {{limit: number, after?: string}} */ paging) => {
    const found = await load(paging).catch(fallback(null, "notServed"));
    isEnabled = found !== null;
    return found ?? { items: [], next: null };
  };
  return pagedTable(loadIfEnabled, columns, () => {
    if (!isEnabled) return emptyState("rooms", "This kind of room is disabled", `The server has no service at ${service}.`);
    if (search) return emptyState("search", "No matching room", `No room at ${service} has “${search}” in its name.`);
    return emptyState("rooms", `No rooms at ${service} yet`, "Users create rooms from their apps. You can create one too.");
  });
}

/**
 * @param {string} jid
 * @param {string} title
 */
export function roomName(jid, title) {
  const name = title || splitJid(jid).local;
  return withAvatar(name, twoLines(h("a", { href: href("rooms", jid) }, name), jid));
}

/**
 * @param {string} name A room's JID, or only its local part.
 * @param {string} service
 */
function roomJid(name, service) {
  return name.includes("@") ? name.trim() : `${name.trim()}@${service}`;
}

/** @param {string} service */
function openRoom(service) {
  ask({
    title: "Open room",
    fields: textField("room", "Address", { hint: `A room's JID, or only the part before @${service}.` }),
    submit: "Open",
    run: async (value) => () => navigate(href("rooms", roomJid(value("room"), service))),
  });
}

/**
 * @param {string} service
 * @param {boolean} isLight
 */
function createRoom(service, isLight) {
  ask({
    title: "New room",
    fields: [
      textField("id", "Address", { hint: `The part before @${service}.` }),
      textField("owner", "Owner", { hint: "The JID of an account." }),
    ],
    submit: "Create room",
    async run(value) {
      const [id, owner] = [value("id").trim(), value("owner").trim()];
      const { jid } = await (isLight
        ? call("muc_light/createRoom", { mucDomain: service, id, name: id, owner })
        : call("muc/createInstantRoom", { room: roomJid(id, service), owner }));
      navigate(href("rooms", jid));
      return `The room ${jid} was created`;
    },
  });
}
