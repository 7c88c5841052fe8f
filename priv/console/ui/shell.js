// The frame around every page: navigation, the caller, and keyboard shortcuts.

import { call } from "../lib/api.js";
import { fill, h } from "../lib/dom.js";
import { counted } from "../lib/format.js";
import { currentRoute, href } from "../lib/router.js";
import { caller, may, signOut } from "../lib/session.js";
import { SECTIONS } from "../pages/index.js";
import { icon } from "./icons.js";
import { emptyState } from "./loader.js";
import { card, iconButton, pageHeader, twoLines } from "./parts.js";
import { currentTheme, switchTheme } from "./theme.js";

/** @import { Route } from "../lib/router.js" */

/** @param {() => void} onSignOut */
export function createShell(onSignOut) {
  const main = h("main", { tabindex: -1 });
  const menuButton = iconButton("menu", "Menu", () => setMenuOpen(menuButton.ariaExpanded !== "true"));
  const sidebar = h("div", { class: "sidebar" },
    h("header", {}, h("a", { class: "brand", href: href("") }, h("img", { src: "logo.svg", alt: "" }), "Meerkat"), menuButton),
    navigation(),
    callerBox(onSignOut));
  const skip = h("button", { class: "button skip", onclick: () => main.focus() }, "Skip to content");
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
    document.title = `${heading?.textContent} · Meerkat`;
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
  const page = SECTIONS.flatMap(({ pages }) => pages).find(({ name }) => name === route.name);
  const home = h("a", { class: "button", href: href("") }, "Go to the overview");
  if (!page) return [pageHeader("Page not found"), card({}, emptyState("search", "The console has no such page", null, home))];
  if (page.needs && !may(page.needs)) {
    const explanation = `This page needs the command ${page.needs}, which your role or domains do not include.`;
    return [pageHeader(page.title), card({}, emptyState("lock", "You have no access to this page", explanation, home))];
  }
  return (route.subject && page.detail ? page.detail : page.render)(route, signal);
}

function navigation() {
  return h("nav", { "aria-label": "Pages" }, SECTIONS.map(({ title, pages }) => {
    const allowed = pages.filter(({ needs }) => !needs || may(needs));
    return allowed.length > 0 && h("div", { role: "group", "aria-label": title },
      title && h("div", { class: "nav-title", "aria-hidden": "true" }, title),
      allowed.map((page) => h("a", { href: href(page.name) }, icon(page.icon), page.title)));
  }));
}

/** @param {() => void} onSignOut */
function callerBox(onSignOut) {
  const { name, role, domains } = caller();
  const themeText = () => `Theme: ${currentTheme()}`;
  const theme = iconButton("theme", themeText(), () => {
    switchTheme();
    theme.ariaLabel = theme.title = themeText();
  });
  const leave = iconButton("signOut", "Sign out", async () => {
    // The link of `meerkatctl console` may still be in a terminal or in the browser's history.
    const linkToken = /^token:(console-[0-9a-f]{8})$/.exec(name)?.[1];
    const revoking = linkToken && call("token/revoke", { name: linkToken });
    signOut();
    onSignOut();
    // If the server is unreachable, the token still expires by itself.
    await Promise.allSettled([revoking]);
  });
  const rights = domains ? `${role}, ${counted(domains.length, "domain")}` : role;
  return h("footer", {}, twoLines(name.replace(/^(token|user):/, ""), rights), theme, leave);
}
