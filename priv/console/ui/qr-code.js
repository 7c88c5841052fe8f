// Draws the QR code that the server has encoded.

import { svg } from "../lib/dom.js";

const QUIET_ZONE = 4;

/**
 * @param {string[]} rows `1` is a dark module.
 * @param {string} label
 */
export function qrCode(rows, label) {
  const size = rows.length + 2 * QUIET_ZONE;
  const runs = rows.flatMap((row, y) =>
    [...row.matchAll(/1+/g)].map((run) => `M${run.index} ${y}h${run[0].length}v1H${run.index}z`));
  const viewBox = `${-QUIET_ZONE} ${-QUIET_ZONE} ${size} ${size}`;
  return svg("svg", { class: "qr-code", viewBox, role: "img", "aria-label": label }, svg("path", { d: runs.join("") }));
}
