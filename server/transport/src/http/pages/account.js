// Shows what has access to the signed-in account, revokes it, and creates app passwords.

import { element, find, formatTime, input, ownApp, prepareLoginFields, showError, showHeader, text } from "./page.js";

/**
 * @typedef {{id: string, name: string, created: number, expires: number, current: boolean}} Issued
 * @typedef {{id: string, name: string, software?: string, connected?: boolean, lastSeen?: number, hasAccess?: boolean,
 *   credential?: string | null, push?: string}} Device
 * @typedef {{jid: string, passwords: Issued[] | null, browsers: Issued[], devices: Device[], webClient: boolean}} Account
 * @typedef {{id: string, title: string, facts: string[], badge?: string}} Entry
 */

const TIMEOUT_MS = 30_000;
const { provider, baseUrl = "", error: signInError, domain: pageDomain = "" } = document.documentElement.dataset;
let [domain, hasProvider] = [pageDomain, provider === "true"];

/** @type {(path: string, body?: object) => Promise<any>} A failure has the key of its text in `error`. */
async function request(path, body) {
  const controller = new AbortController();
  setTimeout(() => controller.abort(), TIMEOUT_MS);
  const post = body && { method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify(body) };
  try {
    return await (await fetch(path, { ...post, signal: controller.signal })).json();
  } catch {
    return { error: "unreachable" };
  }
}

/** @type {(selector: string, submit: () => Promise<void>) => void} */
function onSubmit(selector, submit) {
  find(selector).onsubmit = async (event) => {
    event.preventDefault();
    find(`${selector} .button`).toggleAttribute("disabled", true);
    await submit();
    find(`${selector} .button`).toggleAttribute("disabled", false);
  };
}

async function load() {
  const account = await request("details");
  const explanation = location.hash === "#signed-out" ? "signedOutHere" : "accountIntro";
  if (account.error === "signedOut") showSignIn("accountTitle", explanation);
  else if (account.error) showHeader(text("unreachableTitle"), account.error);
  else showAccount(account);
}

/** @type {(title: string, explanation: string) => void} */
function showSignIn(title, explanation) {
  // A reload must neither repeat the provider's response nor sign the user in again.
  const query = new URLSearchParams({ domain });
  history.replaceState(null, "", hasProvider ? `./?stay&${query}` : `./?${query}`);
  showHeader(text(title), explanation);
  showNewPassword(null);
  find("#provider").setAttribute("href", `login?${query}`);
  find("#domain").textContent = `@${domain}`;
  find("#provider").hidden = find("#local").hidden = !hasProvider;
  find("#submit").classList.toggle("primary", !hasProvider);
  find(hasProvider ? "#local" : "#signed-out .card").append(find("#sign-in"));
  find("#signed-in").hidden = true;
  find("#signed-out").hidden = false;
}

async function signIn() {
  const [name, password] = [input("username").value.trim(), input("password").value];
  showError("form", "");
  showError("password", password ? "" : text("passwordMissing"));
  showError("username", name ? "" : text("usernameMissing"));
  if (!name || !password) return;
  if (!isSecureContext) return showError("form", text("needsHttps"));
  const user = name.includes("@") ? name : `${name}@${domain}`;
  const { error } = await request("login", { user, password });
  if (error === "providerSignIn") return location.assign(`login?${new URLSearchParams({ domain: user.split("@")[1] ?? "" })}`);
  if (error === "signInRefused") return showError("password", text("wrongPassword"));
  if (error) return showError("form", text(error));
  input("password").value = "";
  await load();
  find("h1").focus();
}

async function signOut() {
  const { error } = await request("logout", {});
  if (error) return showHeader(text("unreachableTitle"), error);
  showSignIn("accountTitle", hasProvider ? "signedOutHere" : "signedOut");
  find("h1").focus();
}

/** @param {Account} account */
function showAccount({ jid, passwords, browsers, devices, webClient }) {
  domain = jid.split("@")[1] ?? domain;
  hasProvider = Boolean(passwords) || (domain === pageDomain && provider === "true");
  showHeader(text("accountTitle"), "signedInAs", jid);
  find("#chat").hidden = !webClient;
  const isHostsDomain = domain === pageDomain && !location.search;
  find("#chat").setAttribute("href", isHostsDomain ? "../" : `../?${new URLSearchParams({ domain })}`);
  find("#passwords").hidden = !passwords;
  const own = passwords ?? [];
  showEntries("#passwords", "revokePassword", own.map(({ id, name, created }) =>
    ({ id, title: name, facts: [text("created", formatTime(created))] })));
  find("#expiry").textContent = own[0] ? text("passwordsExpire", formatTime(own[0].expires)) : "";
  find("#devices .muted").textContent = text(devices.length > 0 ? "devicesIntro" : "noDevices");
  showEntries("#devices", "revokeDevice", devices.map((device) => describeDevice(device, own)));
  showEntries("#browsers", "revokeBrowser", browsers.map(({ id, name, created, current }) => ({
    id: current ? "" : id,
    title: name || text("unnamed"),
    facts: [text("signedInAt", formatTime(created))],
    badge: current ? text("thisBrowser") : "",
  })));
  find("#signed-out").hidden = true;
  find("#signed-in").hidden = false;
}

/** @type {(device: Device, passwords: Issued[]) => Entry} */
function describeDevice({ id, name, software, connected, lastSeen, hasAccess, credential, push }, passwords) {
  const password = passwords.find((known) => known.id === credential);
  const facts = [
    name && software,
    lastSeen && !connected && text("lastLogin", formatTime(lastSeen)),
    hasAccess === false && !connected && text("loggedOut"),
    password && text("usesPassword", password.name),
    push && text("pushThrough", push),
  ];
  const title = name || software || text("unnamed");
  return { id, title, facts: facts.filter(Boolean).map(String), badge: connected ? text("connected") : "" };
}

/** @type {(section: string, consequence: string, entries: Entry[]) => void} */
function showEntries(section, consequence, entries) {
  find(`${section} ul`).replaceChildren(...entries.map((entry) => {
    const onclick = () => confirmRevocation(section, consequence, entry);
    const button = element("button", { className: "button small", hidden: !entry.id, onclick }, text("revoke"));
    button.setAttribute("aria-label", `${text("revoke")}: ${entry.title}`);
    const badge = element("span", { className: "badge", hidden: !entry.badge }, entry.badge ?? "");
    const facts = entry.facts.map((fact) => element("p", { className: "muted" }, fact));
    return element("li", {}, element("div", {}, element("bdi", {}, entry.title), " ", badge, ...facts), button);
  }));
}

/** @type {(section: string, consequence: string, entry: Entry) => void} */
function confirmRevocation(section, consequence, { id, title }) {
  const dialog = /** @type {HTMLDialogElement} */ (find("dialog"));
  find("#question").textContent = text("revokeQuestion", title);
  find("dialog .muted").textContent = text(consequence);
  find("#cancel").onclick = () => dialog.close();
  find("#confirm").onclick = async () => {
    dialog.close();
    const { error, knowsPassword } = await request("revoke", { id });
    if (!error && find("#created").dataset.id === id) showNewPassword(null);
    await load();
    const warning = find("#passwords").hidden ? "knowsPassword" : "knowsAppPassword";
    showNotice(section, error === "signedOut" ? "" : text(error ?? (knowsPassword ? warning : "revoked")));
    find(`${section} h2`).focus();
  };
  dialog.showModal();
}

/** @type {(section: string, message: string) => void} */
function showNotice(section, message) {
  document.querySelectorAll(".notice").forEach((notice) => notice.replaceChildren());
  find(`${section} .notice`).textContent = message;
}

async function createPassword() {
  const name = input("name").value.trim();
  const created = name ? await request("passwords", { name }) : { error: "usernameMissing" };
  if (created.error === "signedOut") return showSignIn("accountTitle", "signedOut");
  if (created.error) return showError("name", text(created.error));
  input("name").value = "";
  showNewPassword(created);
  find("#created").focus();
  await load();
}

/** @param {{id: string, jid: string, password: string} | null} created */
function showNewPassword(created) {
  showNotice("#passwords", "");
  find("#new-address").textContent = created?.jid ?? "";
  find("#new-password").textContent = created?.password ?? "";
  find("#created").dataset.id = created?.id ?? "";
  find("#created").hidden = !created;
  find("#create").hidden = Boolean(created);
  for (const value of ["#new-address", "#new-password"]) {
    const button = find(`${value} + button`);
    button.textContent = text("copy");
    button.onclick = () => {
      // The selection lets the user copy where the page may not.
      getSelection()?.selectAllChildren(find(value));
      navigator.clipboard?.writeText(find(value).textContent ?? "").then(() => button.replaceChildren(text("copied")), () => {});
    };
  }
}

prepareLoginFields();
onSubmit("#sign-in", signIn);
onSubmit("#create", createPassword);
input("username").addEventListener("input", () => {
  find("#domain").hidden = input("username").value.includes("@");
});
input("name").oninput = () => showError("name", "");
find("#sign-out").onclick = signOut;
find("#finish").onclick = () => {
  showNewPassword(null);
  find("#passwords h2").focus();
  load();
};
Object.assign(find("#created a"), { href: ownApp.site, textContent: ownApp.name });

if (!isSecureContext && baseUrl.startsWith("https:")) location.replace(`${baseUrl}/account/${location.search}`);
else if (signInError) showSignIn("signInFailed", signInError);
else await load();
