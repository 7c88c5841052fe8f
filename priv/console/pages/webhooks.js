// The sinks of the event stream, webhooks and Kafka, and the outbox that feeds them.

import { call, fallback } from "../lib/api.js";
import { h } from "../lib/dom.js";
import { bytes, counted, number } from "../lib/format.js";
import { emptyState, loader } from "../ui/loader.js";
import { badge, card, code, facts, meter, notice, pageHeader, tile, tiles, time, twoLines } from "../ui/parts.js";

/** @import { EventsStatus, Sink } from "../lib/types.js" */

/** @type {import("./index.js").Render} */
export function webhooksPage() {
  const load = () => call("events/status").catch(fallback(null, "notFound"));
  return [
    pageHeader("Webhooks", { description: "The receivers of events. They are defined in the configuration file." }),
    loader(load, (status) => status
      ? [summary(status), ...status.sinks.map(sinkCard)]
      : card({}, emptyState("webhooks", "No webhooks", ["To notify your backend of messages, accounts and rooms, add a ",
        code("[[webhook]]"), " with a name, a URL and a secret to the configuration."])),
    { isLive: true }),
  ];
}

/** @param {EventsStatus} status */
function summary({ sinks, bytes: used, maxBytes, whenFull, dropped }) {
  const failing = sinks.filter(({ trouble }) => trouble).length;
  return tiles(
    tile("Healthy receivers", `${sinks.length - failing} of ${sinks.length}`,
      failing > 0 ? badge(`${failing} failing`, "failed") : "all are delivering"),
    tile("Outbox", bytes(used), [`of ${bytes(maxBytes)}`, meter(used, maxBytes, "Use of the outbox")]),
    tile("Dropped events", number(dropped),
      whenFull === "wait" ? "a full outbox rejects new messages" : "a full outbox drops the oldest events"));
}

/** @param {Sink} sink */
function sinkCard(sink) {
  const { trouble, lastError } = sink;
  return card({ title: sink.name, actions: trouble ? badge("Failing", "failed") : badge("Healthy", "ok") },
    trouble && notice("warning", h("strong", {}, "Deliveries fail, and are retried. "), trouble),
    facts([
      [sink.kind === "kafka" ? "Kafka brokers" : "Address", twoLines(sink.address, sink.events.join(", "))],
      ["Last delivery", time(sink.lastSuccess, "None yet")],
      ["Backlog", sink.rows === 0
        ? "Empty"
        : twoLines(`${counted(sink.rows, "row")}, ${bytes(sink.bytes)}`, ["oldest: ", time(sink.oldest)])],
      ["Delivered by this node", twoLines(counted(sink.confirmed, "event"),
        sink.rejected + sink.lost > 0 && `${number(sink.rejected)} rejected, ${number(sink.lost)} lost`)],
      ["Last error", !trouble && lastError && twoLines(time(lastError.time), lastError.message)],
    ]));
}
