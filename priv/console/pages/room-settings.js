// The main settings of a MUC room. The command `muc/changeRoomConfiguration` has the others.

import { call } from "../lib/api.js";
import { ask } from "../ui/dialog.js";
import { checkbox, textArea, textField } from "../ui/fields.js";
import { button, card, facts } from "../ui/parts.js";

const TEXTS = Object.entries({ roomname: "Name", roomdesc: "Description" });
const FLAGS = Object.entries({
  publicroom: "Listed publicly",
  persistentroom: "Kept when empty",
  membersonly: "Members only",
  moderatedroom: "Moderated",
  enablearchiving: "Messages are archived",
});

/**
 * @param {string} room
 * @param {Record<string, string>} config The values of the configuration form.
 */
export function settingsCard(room, config) {
  const yesOrNo = (/** @type {string} */ key) => (config[key] === "1" ? "Yes" : "No");
  return card({ title: "Settings", actions: button("Edit", () => edit(room, config), { about: "settings" }) }, facts([
    ...TEXTS.map(([key, name]) => /** @type {[string, string]} */ ([name, config[key]])),
    ...FLAGS.map(([key, name]) => /** @type {[string, string]} */ ([name, yesOrNo(key)])),
    ["Needs a password", yesOrNo("passwordprotectedroom")],
    ["Real JIDs are visible to", config.whois],
    ["Occupant limit", config.maxusers],
  ]));
}

/**
 * @param {string} room
 * @param {Record<string, string>} config
 */
function edit(room, config) {
  ask({
    title: "Room settings",
    fields: [
      ...TEXTS.map(([key, name]) =>
        (key === "roomdesc" ? textArea : textField)(key, name, { isOptional: true, value: config[key] })),
      ...FLAGS.map(([key, name]) => checkbox(key, name, { isChecked: config[key] === "1" })),
    ],
    submit: "Save",
    edits: [...TEXTS, ...FLAGS].map(([key]) => key),
    async run(value, isChanged) {
      const set = [
        ...TEXTS.filter(([key]) => isChanged(key)).map(([key]) => `${key}=${value(key)}`),
        ...FLAGS.filter(([key]) => isChanged(key)).map(([key]) => `${key}=${value(key) ? 1 : 0}`),
      ];
      await call("muc/changeRoomConfiguration", { room, set });
      return "The settings were saved";
    },
  });
}
