// Short confirmations, which screen readers announce too.

import { h } from "../lib/dom.js";
import { icon } from "./icons.js";

const SHOWN_MS = 6_000;
const MAX_SHOWN = 3;

/**
 * @param {string} message
 * @param {"ok" | "failed"} [outcome]
 */
export function toast(message, outcome = "ok") {
  const area = /** @type {HTMLElement} */ (document.getElementById("toasts"));
  const element = h("div", { class: "toast" }, icon(outcome), h("span", {}, message));
  if (area.childElementCount >= MAX_SHOWN) area.firstElementChild?.remove();
  area.append(element);
  setTimeout(() => element.remove(), SHOWN_MS);
}
