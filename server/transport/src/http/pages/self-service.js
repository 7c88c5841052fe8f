// The forms of the account page that change the name and the password, export the data and delete the account.

import { element, find, forAccount, input, onSubmit, post, request, showError, text } from "./page.js";

/**
 * @typedef {{jid: string, name: string | null, minPasswordLength: number, inAdmins: boolean,
 *   allowed: {name: boolean, password: boolean, export: boolean, delete: boolean}}} Profile
 * @typedef {{onPasswordChanged: (account: {jid: string}, password: string) => Promise<void>, onDeleted: () => void,
 *   onSignedOut: () => void}} Listener
 * @typedef {{title: string, explanation: string, warning?: string, fields: string[], isDangerous?: boolean,
 *   perform: () => Promise<{error?: string}>, finish: (result: any) => unknown}} Action
 */

const FIELDS = ["current", "replacement", "confirmation"];
/** @type {Record<string, [field: string, message: string]>} The errors that stand beside a field. */
const FIELD_ERRORS = {
  signInRefused: ["current", "currentPasswordWrong"],
  passwordShort: ["replacement", "passwordShort"],
  passwordInvalid: ["replacement", "passwordInvalid"],
  wrongConfirmation: ["confirmation", "wrongConfirmation"],
};
/** The time that the browser gets to save a download. */
const DOWNLOAD_MS = 60_000;
const dialog = /** @type {HTMLDialogElement} */ (find("#action"));

/** @type {(profile: Profile, hasPassword: boolean, listener: Listener) => void} */
export function showSelfService(profile, hasPassword, listener) {
  const { jid, name, allowed, minPasswordLength } = profile;
  find("#profile").hidden = !allowed.name || name === null;
  find("#security").hidden = !allowed.password;
  find("#export").hidden = !allowed.export;
  find("#delete").hidden = !allowed.delete;
  find("#data").hidden = !allowed.export && !allowed.delete;
  input("display-name").value = name ?? "";
  input("own-address").defaultValue = jid;
  input("replacement").placeholder = minPasswordLength > 1 ? text("passwordHint", minPasswordLength) : "";
  onSubmit("#rename", () => rename(listener));

  /** @type {(section: string, action: Action) => void} */
  const offer = (section, action) => {
    find(`${section} button`).onclick = () => ask(action, profile, listener);
  };
  const proof = () => ({ password: input("current").value, confirmation: input("confirmation").value.trim().toLowerCase() });
  offer("#security", {
    title: "changePassword",
    explanation: text("changeEndsAccess"),
    fields: ["current", "replacement"],
    async perform() {
      const replacement = input("replacement").value;
      return { replacement, ...(await request("password", { password: input("current").value, new: replacement })) };
    },
    async finish({ replacement, ...account }) {
      await listener.onPasswordChanged(account, replacement);
      showNotice("#security", text("passwordChanged"));
    },
  });
  offer("#export", {
    title: "exportData",
    explanation: text("exportDetails"),
    fields: hasPassword ? ["current"] : [],
    perform: () => download(`${jid}.json`, proof()),
    finish: () => showNotice("#data", text("exported")),
  });
  offer("#delete", {
    title: "deleteAccount",
    explanation: text("deleteDetails", jid),
    warning: profile.inAdmins ? text("deleteAdministrator") : "",
    fields: [hasPassword ? "current" : "confirmation"],
    isDangerous: true,
    perform: () => request("delete", proof()),
    finish: listener.onDeleted,
  });
}

/** @type {(section: string, message: string) => void} */
export function showNotice(section, message) {
  document.querySelectorAll(".notice").forEach((notice) => notice.replaceChildren());
  find(`${section} .notice`).textContent = message;
}

/** @param {Listener} listener */
async function rename(listener) {
  showNotice("#profile", "");
  const { error } = await request("name", { name: input("display-name").value });
  if (error === "signedOut") return listener.onSignedOut();
  showError("display-name", error ? text(error) : "");
  if (!error) showNotice("#profile", text("nameSaved"));
}

/** @type {(action: Action, profile: Profile, listener: Listener) => void} */
function ask({ title, explanation, warning = "", fields, isDangerous = false, perform, finish }, profile, listener) {
  find("#action h2").textContent = find("#perform").textContent = text(title);
  find("#action .muted").textContent = explanation;
  Object.assign(find("#action-warning"), { textContent: warning, hidden: !warning });
  find("#perform").classList.toggle("danger", isDangerous);
  for (const field of FIELDS) find(`#asks-${field}`).hidden = !fields.includes(field);
  for (const field of [...FIELDS, "action"]) showError(field, "");
  onSubmit("#action form", async () => {
    showError("action", "");
    const missing = fields.find((field) => !input(field).value);
    if (missing) return showError(missing, text(missing === "confirmation" ? "wrongConfirmation" : "passwordMissing"));
    const result = await perform();
    if (result.error && result.error !== "signedOut") {
      const [field, message] = FIELD_ERRORS[result.error] ?? ["action", result.error];
      return showError(field, text(message, profile.minPasswordLength));
    }
    dialog.close();
    await (result.error ? listener.onSignedOut() : finish(result));
  });
  dialog.showModal();
}

/** @type {(filename: string, proof: object) => Promise<{error?: string}>} An export that breaks off saves no file. */
async function download(filename, proof) {
  try {
    const response = await fetch(forAccount("export"), post(proof));
    if (!response.ok) return await response.json();
    const href = URL.createObjectURL(await response.blob());
    element("a", { href, download: filename }).click();
    setTimeout(() => URL.revokeObjectURL(href), DOWNLOAD_MS);
    return {};
  } catch {
    return { error: "unreachable" };
  }
}

find("#action .actions [type=button]").onclick = () => dialog.close();
dialog.onclose = () => dialog.open || /** @type {HTMLFormElement} */ (find("#action form")).reset();
