// Modal dialogs. The native element traps the focus, returns it afterwards, and closes with Escape.

import { messageOf } from "../lib/api.js";
import { h, uniqueId } from "../lib/dom.js";
import { SITE } from "../lib/site.js";
import { t } from "../lib/texts.js";
import { textField } from "./fields.js";
import { form } from "./form.js";
import { refresh } from "./loader.js";
import { button } from "./parts.js";
import { toast } from "./toast.js";

/** @import { Child } from "../lib/dom.js" */
/** @import { Changes, Values } from "./form.js" */

/**
 * @typedef {object} Action
 * @property {string} title
 * @property {Child} [description] The consequences.
 * @property {Child} [fields]
 * @property {string} submit The text of the button that confirms.
 * @property {string} [done] The confirmation on the users' site, in place of the server's English message.
 * @property {boolean} [isDestructive]
 * @property {string} [typeToConfirm] A name that the user must type, for actions that delete data permanently.
 * @property {string[]} [edits] The fields that show stored values. Saving them unchanged would undo the changes of others.
 * @property {(value: Values, isChanged: Changes) => Promise<{message: string} | string | (() => void)>} run
 *   Returns the confirmation to show, or a function that is called once the dialog is closed.
 */

/**
 * Asks for input or confirmation, runs an action, and reloads the page's data.
 * @param {Action} action
 */
export function ask({ title, description, fields, submit, done, isDestructive, typeToConfirm, edits, run }) {
  const content = [
    description && h("p", {}, description),
    fields,
    typeToConfirm && textField("confirmation", t("Type {name} to confirm", { name: typeToConfirm })),
  ].flat();
  const dialog = open(title, form({
    content,
    submit,
    isDestructive,
    cancel: button(t("Cancel"), () => dialog.close()),
    async run(value, isChanged) {
      if (edits && !edits.some(isChanged)) {
        dialog.close();
        return refresh();
      }
      if (typeToConfirm && value("confirmation").trim() !== typeToConfirm) {
        throw new Error(t("The confirmation must be exactly {name}.", { name: typeToConfirm }));
      }
      const outcome = await run(value, isChanged).catch((error) => {
        // Closing the dialog does not cancel the command.
        if (!dialog.open) toast(`${t("{action} failed.", { action: title })} ${messageOf(error)}`, "failed");
        throw error;
      });
      dialog.close();
      if (typeof outcome === "function") return outcome();
      const message = typeof outcome === "string" ? outcome : (SITE && done) || outcome.message;
      toast(message);
      refresh();
    },
  }));
}

/**
 * Shows a result, and reloads the page's data when it is closed.
 * @param {string} title
 * @param {Child[]} content
 */
export function show(title, ...content) {
  const done = button(t("Done"), () => dialog.close());
  const dialog = open(title, h("div", { class: "form" }, ...content, h("div", { class: "actions" }, done)));
  dialog.addEventListener("close", refresh);
}

export function closeDialogs() {
  for (const dialog of document.querySelectorAll("dialog")) dialog.close();
}

/**
 * @param {string} title
 * @param {HTMLElement} content
 */
function open(title, content) {
  const id = uniqueId();
  const dialog = h("dialog", { "aria-labelledby": id }, h("h2", { id }, title), content);
  dialog.addEventListener("close", () => dialog.remove());
  document.body.append(dialog);
  dialog.showModal();
  return dialog;
}
