// The frame around every page: navigation, the caller, and keyboard shortcuts.

import { fill, h } from "../lib/dom.js";
import { splitJid } from "../lib/domains.js";
import { counted } from "../lib/format.js";
import { currentRoute, href } from "../lib/router.js";
import { caller, may, ownAccount } from "../lib/session.js";
import { BRAND, SITE, siteSettings } from "../lib/site.js";
import { t, translationNote } from "../lib/texts.js";
import { sections } from "../pages/index.js";
import { icon } from "./icons.js";
import { emptyState } from "./loader.js";
import { card, iconButton, pageHeader, twoLines } from "./parts.js";
import { currentTheme, switchTheme } from "./theme.js";

/** @import { Route } from "../lib/router.js" */

/** @param {() => void} onSignOut */
export function createShell(onSignOut) {
  const main = h("main", { tabindex: -1 });
  const menuButton = iconButton("menu", t("Menu"), () => setMenuOpen(menuButton.ariaExpanded !== "true"));
  const brand = h("a", { class: "brand", href: href("") }, h("img", { src: BRAND.logo, alt: "" }), h("span", {}, BRAND.name));
  const sidebar = h("div", { class: "sidebar" },
    h("header", {}, brand, menuButton),
    navigation(),
    SITE && siteLinks(onSignOut),
    SITE ? accountBox() : callerBox(onSignOut));
  const skip = h("button", { class: "button skip", onclick: () => main.focus() }, t("Skip to content"));
  let shown = new AbortController();

  /** @param {boolean} isOpen */
  function setMenuOpen(isOpen) {
    menuButton.ariaExpanded = String(isOpen);
    sidebar.classList.toggle("open", isOpen);
  }

  /** @param {KeyboardEvent} event */
  function handleKey(event) {
    if (event.key === "Escape" && menuButton.ariaExpanded === "true") {
      setMenuOpen(false);
      menuButton.focus();
    }
    const isTyping = event.target instanceof Element && event.target.closest("input, textarea, select, dialog");
    const search = /** @type {HTMLInputElement | null} */ (main.querySelector("input[type=search]"));
    if (event.key === "/" && !isTyping && search) {
      event.preventDefault();
      search.focus();
      search.select();
    }
  }

  /** @param {boolean} takesFocus Screen readers announce the new page when its heading gets the focus. */
  function showPage(takesFocus) {
    shown.abort();
    shown = new AbortController();
    const route = currentRoute();
    fill(main, render(route, shown.signal));
    for (const link of sidebar.querySelectorAll("nav a")) {
      link.ariaCurrent = link.getAttribute("href") === href(route.name) ? "page" : null;
    }
    const heading = main.querySelector("h1");
    document.title = `${heading?.textContent} · ${BRAND.name}`;
    setMenuOpen(false);
    scrollTo(0, 0);
    if (takesFocus) heading?.focus({ preventScroll: true });
  }

  function close() {
    shown.abort();
    removeEventListener("keydown", handleKey);
  }

  // A link to the current page causes no navigation.
  sidebar.querySelector("nav")?.addEventListener("click", () => setMenuOpen(false));
  addEventListener("keydown", handleKey);
  return { element: h("div", { class: "shell" }, skip, sidebar, main), showPage, close };
}

/**
 * @param {Route} route
 * @param {AbortSignal} signal
 */
function render(route, signal) {
  const page = sections().flatMap(({ pages }) => pages).find(({ name }) => name === route.name);
  const home = h("a", { class: "button", href: href("") }, t("Go to the overview"));
  if (!page) return [pageHeader(t("Page not found")), card({}, emptyState("search", t("There is no such page"), null, home))];
  if (page.needs && !may(page.needs)) {
    const explanation = !SITE && `This page needs the command ${page.needs}, which your role or domains do not include.`;
    return [pageHeader(page.title), card({}, emptyState("lock", t("You have no access to this page"), explanation, home))];
  }
  return (route.subject && page.detail ? page.detail : page.render)(route, signal);
}

function navigation() {
  return h("nav", { class: "pages", "aria-label": t("Pages") }, sections().map(({ title, pages }) => {
    const allowed = pages.filter(({ needs }) => !needs || may(needs));
    return allowed.length > 0 && h("div", { role: "group", "aria-label": title },
      title && h("div", { class: "nav-title", "aria-hidden": "true" }, title),
      allowed.map((page) => h("a", { href: href(page.name) }, icon(page.icon), page.title)));
  }));
}

/** @param {() => void} onSignOut */
function callerBox(onSignOut) {
  const { name, role, domains } = caller();
  const leave = iconButton("signOut", "Sign out", onSignOut);
  const rights = domains ? `${role}, ${counted(domains.length, "domain")}` : role;
  return h("footer", {}, twoLines(name.replace(/^(token|user):/, ""), rights), themeButton(), leave);
}

function themeButton() {
  const text = () => ({ light: t("Theme: light"), dark: t("Theme: dark") })[currentTheme()] ?? t("Theme: system");
  const element = iconButton("theme", text(), () => {
    switchTheme();
    element.ariaLabel = element.title = text();
  });
  return element;
}

/** @param {() => void} onSignOut */
function siteLinks(onSignOut) {
  const chat = h("a", { href: "../chat/", hidden: true }, icon("chat"), t("Chat in this browser"));
  void siteSettings().then(({ webClient }) => (chat.hidden = !webClient));
  return h("nav", { class: "site-links", "aria-label": BRAND.name },
    h("a", { href: "../" }, icon("home"), t("Home")),
    chat,
    h("a", { href: "../account/" }, icon("person"), t("Your account")),
    h("button", { type: "button", onclick: onSignOut }, icon("signOut"), t("Sign out")),
    translationNote() && h("p", { class: "detail" }, translationNote()));
}

function accountBox() {
  const { local, domain } = splitJid(ownAccount());
  return h("footer", {}, twoLines(local, domain), themeButton());
}
