// The built-in STUN and TURN server of each node.

import { list } from "../lib/api.js";
import { number } from "../lib/format.js";
import { emptyState, loader } from "../ui/loader.js";
import { badge, card, pageHeader, twoLines } from "../ui/parts.js";
import { table } from "../ui/table.js";

/** @type {import("./index.js").Render} */
export function callsPage() {
  return [
    pageHeader("Calls", { description: "The relay that connects calls between devices that cannot reach each other." }),
    loader(() => list("turn/status"), (relays) => card({}, relays.length === 0
      ? emptyState("calls", "The relay is off", "Set modules.turn.enabled in the configuration file, and restart.")
      : table(relays, [
        { name: "Node", kind: "wide", cell: ({ node, error }) => twoLines(node, error) },
        { name: "State", cell: ({ addresses }) => (addresses[0] ? badge("Relaying", "ok") : badge("No address", "failed")) },
        { name: "Server", cell: ({ host, port }) => host && `${host}:${port}` },
        { name: "Relay addresses", cell: ({ addresses }) => addresses.join(", ") },
        { name: "Ports in use", kind: "number", cell: (row) => `${number(row.allocations)} of ${number(row.capacity)}` },
      ]))),
  ];
}
