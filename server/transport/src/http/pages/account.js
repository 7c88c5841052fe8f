// Shows what has access to the signed-in account, revokes it, and creates app passwords.

import {
  announce, deriveLogin, endLogin, forgetLogin, onAnnouncement, passLogin, signOut, suggestAddress, suggestedAddress,
} from "./chat-login.js";
import {
  element, find, formatTime, input, linkTo, linkToDomain, onSubmit, ownApp, prepareFields, request, showContacts, showError,
  showHeader, text,
} from "./page.js";
import { showNotice, showSelfService } from "./self-service.js";

/**
 * @typedef {{id: string, name: string, created: number, expires: number, current: boolean}} Issued
 * @typedef {{id: string, name: string, software?: string, connected?: boolean, lastSeen?: number, hasAccess?: boolean,
 *   credential?: string | null, push?: string}} Device
 * @typedef {{jid: string, passwords: Issued[] | null, browsers: Issued[], devices: Device[], admin: boolean}
 *   & import("./self-service.js").Profile} Account
 * @typedef {{id: string, title: string, facts: string[], badge?: string}} Entry
 */

const { dataset } = document.documentElement;
const { provider, baseUrl = "", error: signInError, domain: pageDomain = "" } = dataset;
let [domain, hasProvider] = [pageDomain, provider === "true"];
/** The page that the user has come for: "admin", "chat" or "bosh". */
let next = new URLSearchParams(location.search).get("next");
/** @type {import("./chat-login.js").ChatLogin | undefined} The web client gets this only if the user goes there. */
let chatLogin;

async function load() {
  const account = await request("details");
  const explanation = location.hash === "#signed-out" ? "signedOutHere" : "accountIntro";
  if (account.error === "signedOut") showSignIn("accountTitle", next === "admin" ? "adminSignIn" : explanation);
  else if (account.error) showHeader(text("unreachableTitle"), account.error);
  else {
    suggestAddress(account.jid);
    // Another tab may still show the account whose session this one has replaced.
    if (!dataset.account) announce();
    if (!goToNext(account)) showAccount(account);
  }
}

/** @type {(account: Account) => boolean} */
function goToNext({ jid, admin }) {
  const wanted = next;
  next = null;
  if (wanted === "admin" && admin) location.replace("../admin/");
  else if ((wanted === "chat" || wanted === "bosh") && !linkTo("chat").hidden) {
    const url = new URL(linkTo("chat").href);
    if (wanted === "bosh") url.searchParams.set("bosh", "");
    passLogin(chatLogin ?? { jid }).then(() => location.replace(url));
  } else return false;
  return true;
}

/** @type {(title: string, explanation: string) => void} */
function showSignIn(title, explanation) {
  // A reload must neither repeat the provider's response nor sign the user in again.
  const query = new URLSearchParams({ domain, ...(next && { next }) });
  forgetAccount();
  history.replaceState(null, "", hasProvider ? `./?stay&${query}` : `./?${query}`);
  showHeader(text(title), explanation);
  find("#provider").setAttribute("href", `login?${query}`);
  find("#domain").textContent = `@${domain}`;
  const [name = "", nameDomain] = suggestedAddress().split("@");
  if (nameDomain === domain && !hasProvider) input("username").value ||= name;
  find("#provider").hidden = find("#local").hidden = !hasProvider;
  find("#submit").classList.toggle("primary", !hasProvider);
  find(hasProvider ? "#local" : "#signed-out .card").append(find("#sign-in"));
  find("#signed-out").hidden = false;
}

/** Removes everything of the account from the page, for the next person at this browser. */
function forgetAccount() {
  chatLogin = undefined;
  dataset.account = input("own-address").defaultValue = "";
  showNewPassword(null);
  for (const link of document.querySelectorAll("a")) link.onclick = null;
  for (const dialog of document.querySelectorAll("dialog")) dialog.close();
  for (const form of document.forms) form.reset();
  const parts = "#devices ul, #browsers ul, #passwords ul, #expiry, #question, #action .muted, .error";
  for (const part of document.querySelectorAll(parts)) part.replaceChildren();
  find("#signed-in").hidden = true;
}

/** The session may have ended in another tab, or on another device. */
async function checkSession() {
  const shown = dataset.account;
  const hasEnded = shown && (await request("details")).error === "signedOut";
  if (hasEnded && shown === dataset.account) showSignIn("accountTitle", "signedOut");
}

async function signIn() {
  const [name, password] = [input("username").value.trim(), input("password").value];
  showError("form", "");
  showError("password", password ? "" : text("passwordMissing"));
  showError("username", name ? "" : text("usernameMissing"));
  if (!name || !password) return;
  if (!isSecureContext) return showError("form", text("needsHttps"));
  const user = name.includes("@") ? name : `${name}@${domain}`;
  const { error, ...account } = await request("login", { user, password });
  if (error === "providerSignIn") {
    return location.assign(`login?${new URLSearchParams({ domain: user.split("@")[1] ?? "", ...(next && { next }) })}`);
  }
  if (error === "signInRefused") return showError("password", text("wrongPassword"));
  if (error) return showError("form", text(error));
  input("password").value = "";
  chatLogin = await deriveLogin(account, password);
  await load();
  find("h1").focus();
}

/** @param {string} jid */
async function endSession(jid) {
  forgetAccount();
  find("#status").replaceChildren();
  await signOut(jid, () => showHeader(text("unreachableTitle"), "signOutRetried"));
  leave("accountTitle", hasProvider ? "signedOutHere" : "signedOut");
}

/** @type {(title: string, explanation: string) => void} */
function leave(title, explanation) {
  showSignIn(title, explanation);
  find("h1").focus();
}

/** @param {Account} account */
function showAccount(account) {
  const { jid, passwords, browsers, devices, admin } = account;
  dataset.account = jid;
  domain = jid.split("@")[1] ?? domain;
  hasProvider = Boolean(passwords) || (domain === pageDomain && provider === "true");
  showHeader(text("accountTitle"), "signedInAs", jid);
  if (domain !== pageDomain) linkToDomain(domain);
  for (const link of /** @type {NodeListOf<HTMLAnchorElement>} */ (document.querySelectorAll('a[data-page="chat"]'))) {
    link.onclick = async (event) => {
      if (event.ctrlKey || event.metaKey) return;
      event.preventDefault();
      await passLogin(chatLogin ?? { jid });
      chatLogin = undefined;
      location.assign(link.href);
    };
  }
  find("#admin").hidden = !admin;
  find("#sign-out").onclick = () => endSession(jid);
  showSelfService(account, !passwords, {
    async onPasswordChanged(changed, password) {
      await forgetLogin(jid);
      suggestAddress(jid);
      chatLogin = await deriveLogin(changed, password);
      await load();
    },
    onDeleted: () => endLogin(jid).then(() => leave("deletedTitle", "deleted")),
    onSignedOut: () => showSignIn("accountTitle", "signedOut"),
  });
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
  const title = name?.startsWith("converse.js-") ? text("chatLink") : name || software || text("unnamed");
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
  const dialog = /** @type {HTMLDialogElement} */ (find("#revocation"));
  find("#question").textContent = text("revokeQuestion", title);
  find("#revocation .muted").textContent = text(consequence);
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

prepareFields();
showContacts();
if (new URLSearchParams(location.search).has("domain")) linkToDomain(domain);
onSubmit("#sign-in", signIn);
onSubmit("#create", createPassword);
input("username").addEventListener("input", () => {
  find("#domain").hidden = input("username").value.includes("@");
});
find("#finish").onclick = () => {
  showNewPassword(null);
  find("#passwords h2").focus();
  load();
};
onAnnouncement((jid) => {
  if (jid === chatLogin?.jid) chatLogin = undefined;
  checkSession();
});
document.addEventListener("visibilitychange", () => document.hidden || checkSession());
Object.assign(find("#created a"), { href: ownApp.site, textContent: ownApp.name });

if (!isSecureContext && baseUrl.startsWith("https:")) location.replace(`${baseUrl}/account/${location.search}`);
else if (signInError) showSignIn("signInFailed", signInError);
else await load();
