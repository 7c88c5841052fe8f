// A form that runs an action once at a time, and shows its error.

import { fill, h } from "../lib/dom.js";
import { valuesOf } from "./fields.js";
import { failure } from "./parts.js";

/** @import { Child } from "../lib/dom.js" */

/** @typedef {(name: string) => string} Values */
/** @typedef {(name: string) => boolean} Changes Tells whether the user has changed a field. */

/**
 * @param {object} options
 * @param {Child} options.content
 * @param {string} options.submit The text of the submit button.
 * @param {(value: Values, isChanged: Changes) => Promise<unknown>} options.run
 * @param {boolean} [options.isDestructive]
 * @param {Child} [options.cancel]
 */
export function form({ content, submit, run, isDestructive, cancel }) {
  const problem = h("div", { class: "problem" });
  const submitButton = h("button", { class: `button ${isDestructive ? "destructive" : "primary"}` }, submit);
  const element = h("form", { class: "form" }, content, problem, h("div", { class: "actions" }, cancel, submitButton));
  const initial = valuesOf(element);
  // The browser cannot report an invalid field that is collapsed.
  element.addEventListener("invalid", ({ target }) =>
    target instanceof Element && target.closest("details")?.setAttribute("open", ""), true);
  element.addEventListener("submit", async (event) => {
    event.preventDefault();
    // The button is not disabled, because it would lose the focus.
    if (submitButton.ariaBusy) return;
    submitButton.ariaBusy = "true";
    fill(problem);
    try {
      const value = valuesOf(element);
      await run(value, (name) => value(name) !== initial(name));
    } catch (error) {
      fill(problem, failure(error));
    } finally {
      submitButton.ariaBusy = null;
    }
  });
  return element;
}
