// Polls `server counters`, and keeps the last minutes for the charts. Longer history is a job for Prometheus.

import { list, messageOf } from "./api.js";

/** @import { Counters } from "./types.js" */

/**
 * @typedef {object} Sample
 * @property {number} time
 * @property {Map<string, Counters>} nodes The nodes that responded.
 * @property {string[]} silent The nodes that did not.
 */
/** @typedef {{time: number, value: number}} Point */

const INTERVAL_MS = 2_000;
const HISTORY_MS = 300_000;

/** @type {Sample[]} */
let samples = [];
/** @type {AbortController | null} */
let sampling = null;
/** @type {(problem: string) => void} */
let listener = () => {};

/**
 * Calls `onSample` after each poll, until `signal` aborts. Polling continues, so that the charts have no gap after a
 * visit to another page.
 * @param {(problem: string) => void} onSample
 * @param {AbortSignal} signal
 */
export function watchCounters(onSample, signal) {
  listener = (problem) => signal.aborted || onSample(problem);
  if (!sampling) void poll((sampling = new AbortController()).signal);
  onSample("");
}

export function stopSampling() {
  sampling?.abort();
  sampling = null;
  samples = [];
}

/**
 * Returns the history of a gauge, summed over the nodes.
 * @param {keyof Counters} name
 * @returns {Point[]}
 */
export function gauge(name) {
  return samples.map(({ time, nodes }) => ({
    time,
    value: [...nodes.values()].reduce((total, counters) => total + (counters[name] ?? 0), 0),
  }));
}

/**
 * Returns the history of a counter's increase per second. Each node's rate is computed with its own clock, and a node
 * that has just joined or restarted is left out, so neither causes a spike.
 * @param {keyof Counters} name
 * @returns {Point[]}
 */
export function rate(name) {
  return samples.slice(1).map(({ time, nodes }, index) => {
    let value = 0;
    for (const [node, now] of nodes) {
      const before = samples[index]?.nodes.get(node);
      if (!before || now.uptimeMs <= before.uptimeMs) continue;
      value += (Math.max((now[name] ?? 0) - (before[name] ?? 0), 0) * 1000) / (now.uptimeMs - before.uptimeMs);
    }
    return { time, value };
  });
}

/** @param {AbortSignal} signal */
async function poll(signal) {
  while (!signal.aborted) {
    if (!document.hidden || samples.length === 0) {
      try {
        const sample = await takeSample();
        if (signal.aborted) return;
        samples = [...samples.filter(({ time }) => time > sample.time - HISTORY_MS), sample];
        listener(sample.silent.length > 0 ? `The charts lack ${sample.silent.join(", ")}, which did not respond.` : "");
      } catch (error) {
        listener(`The charts are paused. ${messageOf(error)}`);
      }
    }
    await new Promise((resolve) => setTimeout(resolve, INTERVAL_MS));
  }
}

/** @returns {Promise<Sample>} */
async function takeSample() {
  /** @type {Sample} */
  const sample = { time: Date.now(), nodes: new Map(), silent: [] };
  for (const { node, counters } of await list("server/counters")) {
    if (counters) sample.nodes.set(node, counters);
    else sample.silent.push(node);
  }
  return sample;
}
