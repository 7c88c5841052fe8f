// The texts, helpers and recommended apps that the invitation page and the account page share.

// An iPad reports itself as a Mac.
const isMac = /Macintosh/.test(navigator.userAgent) && navigator.maxTouchPoints < 2;
export const isMobile = /Android|iPhone|iPad|Macintosh/.test(navigator.userAgent) && !isMac;
/** A download without a name is the app's own site. */
export const DESKTOP_APP = { name: "Gajim", systems: "Windows, Linux", agent: /Windows/, site: "https://gajim.org", downloads: {
  "": "https://gajim.org/download/" } };
export const APPS = [
  { name: "Conversations", systems: "Android", agent: /Android/, site: "https://conversations.im", downloads: {
    "Google Play": "https://play.google.com/store/apps/details?id=eu.siacs.conversations",
    "F-Droid": "https://f-droid.org/packages/eu.siacs.conversations/" } },
  { name: "Monal", systems: "iPhone, iPad, Mac", agent: /iPhone|iPad|Macintosh/, site: "https://monal-im.org", downloads: {
    "App Store": `https://apps.apple.com/app/${isMac ? "id1637078500" : "id317711500"}` } },
  DESKTOP_APP,
];
export const ownApp = APPS.find(({ agent }) => agent.test(navigator.userAgent)) ?? DESKTOP_APP;

/** @type {Record<string, string>} */
const texts = JSON.parse(document.documentElement.dataset.texts ?? "{}");

/** @type {(selector: string) => HTMLElement} */
export const find = (selector) => /** @type {HTMLElement} */ (document.querySelector(selector));
/** @type {(name: string) => HTMLInputElement} */
export const input = (name) => /** @type {HTMLInputElement} */ (find(`#${name}`));
/** @type {(key: string, value?: string | number) => string} No text has more than one placeholder. */
export const text = (key, value) => (texts[key] ?? key).replace(/\{\w+\}/, () => String(value));
/** @type {(tag: string, properties: object, ...children: (Node | string)[]) => HTMLElement} */
export const element = (tag, properties, ...children) => {
  const created = Object.assign(document.createElement(tag), properties);
  created.append(...children);
  return created;
};
/** @type {(time: string | number) => string} */
export const formatTime = (time) =>
  new Intl.DateTimeFormat(document.documentElement.lang, { dateStyle: "long", timeStyle: "short" }).format(new Date(time));

/** @type {(heading: string, key: string, address?: string) => void} */
export function showHeader(heading, key, address = "") {
  const [before = "", after] = (texts[key] ?? key).split("{address}");
  find("h1").textContent = heading;
  find("h1").removeAttribute("aria-busy");
  find("#status").replaceChildren(before, ...(after === undefined ? [] : [element("strong", {}, address), after]));
}

/** @type {(field: string, message: string) => void} An empty message clears the error. */
export function showError(field, message) {
  find(`#${field}-error`).textContent = message;
  if (field === "form") return;
  input(field).setAttribute("aria-invalid", String(Boolean(message)));
  input(field).parentElement?.classList.toggle("invalid", Boolean(message));
  if (message) input(field).focus();
}

export function prepareLoginFields() {
  find("#reveal").onclick = () => {
    const reveals = input("password").type === "password";
    input("password").type = reveals ? "text" : "password";
    find("#reveal").textContent = text(reveals ? "hide" : "show");
  };
  for (const name of ["username", "password"]) input(name).oninput = () => showError(name, "");
}
