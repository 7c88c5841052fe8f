// Parts of a page that load their data, with their loading, empty and error states.

import { messageOf } from "../lib/api.js";
import { fill, h } from "../lib/dom.js";
import { t } from "../lib/texts.js";
import { icon } from "./icons.js";
import { button } from "./parts.js";

/** @import { Child } from "../lib/dom.js" */
/** @import { IconName } from "./icons.js" */

const POLL_MS = 5_000;

/**
 * Shows a placeholder, and then the rendered data or the error. It loads again at each `refresh`.
 * @template Data
 * @param {() => Promise<Data>} load
 * @param {(data: Data) => Child} render
 * @param {{isLive?: boolean, isOnce?: boolean}} [options]
 *   A live part also loads every few seconds. With `isOnce`, `refresh` skips the part after its first success.
 */
export function loader(load, render, { isLive = false, isOnce = false } = {}) {
  const element = h("div", { class: "loader", tabindex: -1, "aria-busy": "true" }, placeholder());
  let latest = 0;
  let timer = 0;

  async function update(isPoll = false) {
    const attempt = ++latest;
    clearTimeout(timer);
    let content;
    try {
      content = render(await load());
      if (isOnce) element.removeEventListener("refresh", onRefresh);
    } catch (error) {
      content = errorState(error, update);
    }
    if (attempt !== latest) return;
    if (!isPoll || !isInUse(element)) replaceKeepingFocus(element, content);
    element.removeAttribute("aria-busy");
    if (isLive) timer = setTimeout(poll, POLL_MS);
  }

  function poll() {
    if (!element.isConnected) return;
    if (document.hidden) timer = setTimeout(poll, POLL_MS);
    else void update(true);
  }

  const onRefresh = () => void update();
  element.addEventListener("refresh", onRefresh);
  void update();
  return element;
}

/** Loads the data of the current page again, after a change. */
export function refresh() {
  for (const element of document.querySelectorAll(".loader")) element.dispatchEvent(new Event("refresh"));
}

/**
 * @param {IconName} name
 * @param {string} title
 * @param {Child} [explanation]
 * @param {Child} [action]
 */
export function emptyState(name, title, explanation, action) {
  return h("div", { class: "state" }, h("div", { class: "state-icon" }, icon(name)), h("h2", {}, title),
    explanation && h("p", {}, explanation), action);
}

/**
 * The empty state of one section among several.
 * @param {string} text
 */
export function emptyLine(text) {
  return h("p", { class: "empty-line" }, text);
}

/**
 * @param {unknown} error
 * @param {() => unknown} retry
 */
function errorState(error, retry) {
  const again = button(t("Try again"), () => retry(), { icon: "refresh" });
  const state = emptyState("failed", t("Failed to load"), messageOf(error), again);
  state.classList.add("failed");
  state.role = "alert";
  return state;
}

function placeholder() {
  return h("div", { class: "placeholder", role: "status", "aria-label": t("Loading") }, h("i"), h("i"), h("i"));
}

/**
 * A poll must not replace what the user is selecting, or the button to which a dialog will return the focus.
 * @param {HTMLElement} element
 */
function isInUse(element) {
  const selection = getSelection();
  const isSelected = selection?.isCollapsed === false && element.contains(selection.anchorNode);
  return isSelected || document.querySelector("dialog") !== null;
}

/**
 * @param {HTMLElement} element
 * @param {Child} content
 */
function replaceKeepingFocus(element, content) {
  const nameOf = (/** @type {Element} */ control) => control.ariaLabel ?? control.textContent;
  const focused = element.contains(document.activeElement) && document.activeElement;
  fill(element, content);
  if (!focused || focused === element) return;
  const controls = /** @type {NodeListOf<HTMLElement>} */ (element.querySelectorAll("a, button, summary, h1"));
  ([...controls].find((control) => nameOf(control) === nameOf(focused)) ?? element).focus({ preventScroll: true });
}
