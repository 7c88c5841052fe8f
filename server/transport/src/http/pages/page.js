// The texts, helpers and recommended apps that the pages share.

const TIMEOUT_MS = 30_000;
// An iPad reports itself as a Mac.
const isMac = /Macintosh/.test(navigator.userAgent) && navigator.maxTouchPoints < 2;
export const isMobile = /Android|iPhone|iPad|Macintosh/.test(navigator.userAgent) && !isMac;
/** A download without a name is the app's own site. */
export const DESKTOP_APP = { name: "Gajim", systems: "Windows, Linux", agent: /Windows/, site: "https://gajim.org", downloads: {
  "": "https://gajim.org/download/" } };
const APPS = [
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
/** @type {(page: string) => HTMLAnchorElement} The first link to "chat" or "account". It is hidden if that is not served. */
export const linkTo = (page) => /** @type {HTMLAnchorElement} */ (find(`a[data-page="${page}"]`));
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

/** @type {(field: string, message: string) => void} An empty message clears the error. A form's own error has no input. */
export function showError(field, message) {
  find(`#${field}-error`).textContent = message;
  if (!(find(`#${field}`) instanceof HTMLInputElement)) return;
  input(field).setAttribute("aria-invalid", String(Boolean(message)));
  input(field).parentElement?.classList.toggle("invalid", Boolean(message));
  if (message) input(field).focus();
}

/** Typing clears the error of a field, and the button beside a password shows it. */
export function prepareFields() {
  for (const field of /** @type {NodeListOf<HTMLInputElement>} */ (document.querySelectorAll(".field input"))) {
    field.oninput = () => showError(field.id, "");
    const button = field.parentElement?.querySelector("button");
    button?.addEventListener("click", () => {
      const reveals = field.type === "password";
      field.type = reveals ? "text" : "password";
      button.textContent = text(reveals ? "hide" : "show");
    });
  }
}

/** @type {(selector: string, submit: () => Promise<void>) => void} */
export function onSubmit(selector, submit) {
  const button = find(`${selector} .button:not([type=button])`);
  find(selector).onsubmit = async (event) => {
    event.preventDefault();
    // A button with `disabled` would lose the keyboard's focus.
    if (button.hasAttribute("aria-disabled")) return;
    button.setAttribute("aria-disabled", "true");
    await submit().finally(() => button.removeAttribute("aria-disabled"));
  };
}

/** @type {(path: string) => string} All tabs share the cookie, so a request names the account that this page shows. */
export const forAccount = (path) => {
  const { account } = document.documentElement.dataset;
  return account ? `${path}?${new URLSearchParams({ account })}` : path;
};

/** @type {(path: string, body?: object) => Promise<any>} A failure has the key of its text in `error`. */
export async function request(path, body) {
  const controller = new AbortController();
  setTimeout(() => controller.abort(), TIMEOUT_MS);
  try {
    return await (await fetch(forAccount(path), { ...(body && post(body)), signal: controller.signal })).json();
  } catch {
    return { error: "unreachable" };
  }
}

/** @type {(body: object) => RequestInit} */
export const post = (body) => ({ method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify(body) });

/** @param {string} domain Makes the links to the web client and the account page lead to this domain, and not to the host's. */
export function linkToDomain(domain) {
  const links = document.querySelectorAll('a[data-page="chat"], a[data-page="account"]');
  for (const link of /** @type {NodeListOf<HTMLAnchorElement>} */ (links)) link.search = String(new URLSearchParams({ domain }));
}

/** @param {string} [invitation] Its `xmpp:` URI, which Conversations gets from Google Play and opens at its first start. */
export function showApps(invitation) {
  /** @type {(href: string, label: string, className?: string) => HTMLElement} The page stays open in its tab. */
  const link = (href, label, className = "") => element("a", { href, className, target: "_blank", rel: "noreferrer" }, label);
  find("#recommended strong").textContent = ownApp.name;
  find("#recommended .actions").replaceChildren(...Object.entries(ownApp.downloads).map(([store, url]) => {
    const referrer = invitation && store === "Google Play" ? `&referrer=${encodeURIComponent(invitation)}` : "";
    return link(url + referrer, store || text("download"), "button");
  }));
  find("#app details ul").replaceChildren(...APPS.filter((app) => app !== ownApp).map(({ name, site, systems }) =>
    element("li", {}, link(site, name), element("span", { className: "muted" }, systems))));
}

/** Shows whom to ask: the operator's addresses for support and administration (XEP-0157). */
export function showContacts() {
  /** @type {Set<string>} */
  const all = new Set(JSON.parse(document.documentElement.dataset.contacts ?? "[]"));
  const usable = [...all].filter((uri) => /^(https?|mailto|tel|xmpp):/.test(uri));
  find("#contacts").append(...usable.map((href) =>
    element("a", { href, rel: "noreferrer" }, href.replace(/^\w+:(\/\/)?|\?.*/g, ""))));
  find("#contacts").hidden = usable.length === 0;
}
