// A line chart of the last minutes. The legend shows the newest values, or those under the pointer.

import { fill, h, svg } from "../lib/dom.js";
import { compact, duration } from "../lib/format.js";

/** @import { Point } from "../lib/counters.js" */

/** @typedef {{name: string, read: () => Point[]}} Series */

const SIZE = 100;
const MIN_SPAN_MS = 30_000;

/**
 * @param {string} title
 * @param {Series[]} series
 * @param {{format?: (value: number) => string, base?: number}} [options] `base` is 1024 for sizes.
 */
export function chart(title, series, { format = compact, base = 1000 } = {}) {
  const legend = h("dl", { class: "legend" });
  const plot = svg("svg", { viewBox: `0 0 ${SIZE} ${SIZE}`, preserveAspectRatio: "none", "aria-hidden": "true" });
  const yAxis = h("div", { class: "y-axis", "aria-hidden": "true" });
  const xAxis = h("div", { class: "x-axis", "aria-hidden": "true" });
  /** @type {number | null} The pointer's position, from 0 to 1. */
  let pointer = null;

  function draw() {
    const lines = series.map(({ read }) => read());
    const all = lines.flat();
    const end = Math.max(...all.map(({ time }) => time), 0);
    const span = Math.max(...all.map(({ time }) => end - time), MIN_SPAN_MS);
    const top = roundUp(Math.max(...all.map(({ value }) => value), 0), base);
    const x = (/** @type {Point} */ { time }) => (SIZE * (1 - (end - time) / span)).toFixed(2);
    const y = (/** @type {Point} */ { value }) => (SIZE * (1 - value / top)).toFixed(2);
    const shown = lines.map((points) => nearest(points, end - span * (1 - (pointer ?? 1))));
    const marked = pointer !== null && shown[0];

    fill(plot,
      svg("path", { class: "grid", d: `M0 0H${SIZE}M0 ${SIZE / 2}H${SIZE}M0 ${SIZE}H${SIZE}` }),
      lines.map((points, index) => {
        const [first, last] = [points[0], points.at(-1)];
        const line = `M${points.map((point) => `${x(point)} ${y(point)}`).join("L")}`;
        return first && last && svg("g", { class: `series-${index}` },
          index === 0 && svg("path", { class: "area", d: `${line}V${SIZE}H${x(first)}z` }),
          svg("path", { class: "line", d: line }),
          svg("path", { class: "dot", d: `M${x(shown[index] ?? last)} ${y(shown[index] ?? last)}h0` }));
      }).reverse(),
      marked && svg("path", { class: "cursor", d: `M${x(marked)} 0V${SIZE}` }));
    fill(legend, series.map(({ name }, index) => h("div", { class: `series-${index}` },
      h("dt", {}, name), h("dd", {}, shown[index] ? format(shown[index].value) : "–"))));
    fill(yAxis, [top, top / 2, 0].map((value) => h("span", {}, format(value))));
    fill(xAxis, h("span", {}, `${duration(span / 1000)} ago`),
      h("span", {}, marked ? new Date(marked.time).toLocaleTimeString() : "now"));
  }

  plot.addEventListener("pointermove", (event) => {
    const { left, width } = plot.getBoundingClientRect();
    pointer = (event.clientX - left) / width;
    draw();
  });
  plot.addEventListener("pointerleave", () => {
    pointer = null;
    draw();
  });
  const element = h("figure", { class: "card chart" }, h("figcaption", {}, title), legend,
    h("div", { class: "plot" }, yAxis, plot, xAxis));
  return { element, draw };
}

/**
 * Returns a round number above the value, whose half is round too.
 * @param {number} value
 * @param {number} base
 */
function roundUp(value, base) {
  const wanted = Math.max(value * 1.1, 2);
  const unit = base ** Math.floor(Math.log(wanted) / Math.log(base));
  const steps = [1, 10, 100].flatMap((scale) => [2, 4, 6, 8, 10].map((step) => step * scale * unit));
  return steps.find((step) => step >= wanted) ?? base * unit;
}

/**
 * @param {Point[]} points
 * @param {number} time
 */
function nearest(points, time) {
  return points.toSorted((one, other) => Math.abs(one.time - time) - Math.abs(other.time - time))[0];
}
