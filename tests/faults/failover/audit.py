"""Compares the ledger with the deliveries, the MAM archives and the PubSub items, all as seen through XMPP."""
import collections

import stanzas
from load import NEWS, ROOMS
from meerkat_tests.waiting import poll
from timing import PATIENCE_SECONDS


async def audit(load, node, report, boundary):
    """Reports the counts, and a failure for each loss or duplicate that the `boundary` does not excuse."""
    ledger = load.ledger
    await poll(lambda: all(is_delivered(entry, load) or boundary.may_lose(entry) for entry in ledger.acknowledged()),
               PATIENCE_SECONDS)
    stored = await read_stores(load, node)
    entries = list(ledger.entries.values())

    def copies(entry):
        stores = (entry.sender, entry.target) if entry.kind == "chat" else (entry.target,)
        return [stored[store][entry.token] for store in stores]

    refused = [entry for entry in entries if entry.refusal]
    lost = [entry for entry in ledger.acknowledged() if min(copies(entry)) == 0 or not is_delivered(entry, load)]
    duplicated = [entry for entry in entries if max(copies(entry)) > 1 or is_delivered_twice(entry, ledger)]
    leaked = [entry for entry in refused if entry.must_be_absent and (any(copies(entry)) or ledger.recipients(entry.token))]
    report.counts.update(sent=len(entries), acknowledged=len(ledger.acknowledged()), refused=len(refused),
                         lost=len(lost), duplicated=len(duplicated), leaked=len(leaked))
    for problem, found in {
        "acknowledged but lost": [entry for entry in lost if not boundary.may_lose(entry)],
        "duplicated": [entry for entry in duplicated if max(copies(entry)) > 1 or not boundary.may_repeat(entry)],
        "refused yet delivered or archived": leaked,
        "never answered": [entry for entry in entries if not entry.is_answered],
    }.items():
        examples = ", ".join(f"{entry.token} (attempts {entry.attempts}, stored {copies(entry)})" for entry in found[:4])
        report.check(not found, f"{len(found)} {problem}: {examples}")


def is_delivered(entry, load):
    """A chat message must reach its recipient, and a room message every occupant that never had to join again."""
    if entry.kind == "chat":
        required = {entry.target}
    else:
        required = {client.jid for client in load.roaming if client.room == entry.target and client.joins == 1}
    return required <= load.ledger.recipients(entry.token)


def is_delivered_twice(entry, ledger):
    """A new session may get a message again under the same stanza ID. PubSub events may repeat (delivery: item-catch-up)."""
    if entry.kind == "item":
        return False
    deliveries = ledger.deliveries.get(entry.token, ())
    sessions = {(delivery.recipient, delivery.session) for delivery in deliveries}
    return len(sessions) < len(deliveries) or len({delivery.stanza_id for delivery in deliveries}) > 1


async def read_stores(load, node):
    """Returns how often each token occurs, for each account's archive, each room's archive and the PubSub node."""
    stored = {}
    for client in load.clients:
        stream = await node.log_in(client.user)
        stored[client.jid] = await stanzas.read_archive(stream)
    for room in ROOMS:
        stored[room] = await stanzas.read_archive(stream, room)
    stored[NEWS] = await stanzas.read_items(stream, NEWS)
    return {store: collections.Counter(tokens) for store, tokens in stored.items()}
