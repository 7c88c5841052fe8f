"""Compares what the server delivers and returns with the model."""
import asyncio
import difflib
import re

from meerkat_tests.stream import ANSWER_SECONDS, name, text

MAM = "urn:xmpp:mam:2"
FORWARDED = "{urn:xmpp:forward:0}forwarded"


def summary(model, message):
    """Describes a message element like `Entry.summary`. Returns None if it is not part of a conversation."""
    children, id = {name(child): child for child in message}, message.get("id")

    def target(child):
        reference = children[child].get("id")
        return next((one.id for one in model.entries if reference in one.stanza_ids.values()), reference)

    if message.get("type") in ("error", "headline"):
        return None
    if "retracted" in children:
        return f"tombstone {id}"
    if "retract" in children:
        return f"retraction of {target('retract')}"
    if message.find("{urn:xmpp:muclight:0#affiliations}x") is not None:
        return "membership"
    if "reactions" in children:
        return f"reaction {id} of {target('reactions')}: {children['reactions'][0].text}"
    if "displayed" in children:
        return f"marker {id} of {target('displayed')}"
    if "replace" in children:
        return f"edit {id} of {target('replace')}: {children['body'].text}"
    return f"text {id}: {children['body'].text}" if "body" in children else None


def assert_no_removed_text(model, data):
    removed = {entry.text for entry in model.entries if entry.is_tombstone and not entry.is_beyond_recall}
    assert not removed.intersection(re.findall(r"words-\d+", data)), f"removed text in {data}"


async def check_archive(world, account, peer):
    """Also records the stanza IDs and times, which later steps need."""
    model, reader = world.model, world.readers[account]
    room = peer if model.is_room(peer) else None
    form = "" if room else (f"<x xmlns='jabber:x:data' type='submit'><field var='FORM_TYPE'><value>{MAM}</value></field>"
                            f"<field var='with'><value>{peer}</value></field></x>")
    page = "<set xmlns='http://jabber.org/protocol/rsm'><max>250</max></set>"
    await reader.ask("set", f"<query xmlns='{MAM}'>{form}{page}</query>", room)
    results = [result for stanza in reader.others for result in stanza.findall(f"{{{MAM}}}result")]
    expected = model.archive(account, peer)
    found = [summary(model, result.find(f"{FORWARDED}/{{*}}message")) for result in results]
    assert_same(found, [entry.summary() for entry in expected], f"the archive of {account} with {peer}")
    assert_no_removed_text(model, "".join(map(text, results)))
    for entry, result in zip(expected, results, strict=True):
        assert entry.stanza_ids.setdefault(room or account, result.get("id")) == result.get("id")
        entry.stamp = entry.stamp or result.find(f"{FORWARDED}/{{*}}delay").get("stamp")


def expected_view(message, archive):
    """Returns the fields that `message/list` and the inbox have in common."""
    original, view = message.original, {"stanzaId": message.first.stanza_ids[archive]}
    if original.kind == "membership":
        return view
    view |= {"id": original.id, "sender": original.author, "removed": original.was_removed}
    return view | ({"body": None} if original.was_removed else {"body": message.text, "edited": message.is_edited})


def assert_views(found, expected, description):
    """Compares only the fields that the model has."""
    compared = [{key: one[key] for key in view} for one, view in zip(found, expected, strict=False)]
    assert_same(compared + found[len(expected):], expected, description)


def assert_same(found, expected, description):
    difference = difflib.unified_diff([*map(str, expected)], [*map(str, found)], "model", "server", lineterm="")
    assert found == expected, "\n".join([description, *difference])


def check_list(world, account, peer):
    model, found, cursor = world.model, [], {}
    arguments = {"archive": account, "with": peer, "limit": world.reading.choice((4, 250, 250))}
    while cursor is not None:
        page = world.call("message/list", **arguments, **cursor)
        found, cursor = page["messages"] + found, page["older"] and {"before": page["older"]}
    assert_no_removed_text(model, str(found))
    for one in found:
        one["reactions"] = {sender: reaction["emoji"] for reaction in one["reactions"] for sender in reaction["senders"]}
    expected = [expected_view(one, peer if model.is_room(peer) else account)
                | {"reactions": {} if one.original.was_removed else one.reactions} for one in model.messages(account, peer)]
    assert_views(found, expected, f"message/list {arguments}")


def check_inbox(world, account):
    model, rows = world.model, world.model.inbox(account)

    def check_conversations():
        found = world.call("inbox/listConversations", user=account)["items"]
        assert_no_removed_text(model, str(found))
        expected = [{"with": peer, "unread": unread} | expected_view(last, peer if model.is_room(peer) else account)
                    for peer, unread, last in rows]
        assert_views([one | one["lastMessage"] for one in found], expected, f"the inbox of {account}")

    def check_counts():
        counts = [unread for _, unread, _ in rows]
        expected = {"unread": sum(counts), "unreadConversations": sum(map(bool, counts)), "conversations": len(counts)}
        assert_views([world.call("inbox/countUnread", user=account)], [expected], f"the counts of {account}")

    # The two calls fill the server's caches differently, so their order varies.
    for check in world.reading.sample([check_conversations, check_counts], 2):
        check()


async def check_deliveries(world, session):
    """Waits for every stanza that is due. An unexpected one fails this check, or the next one if it is late."""
    device = world.devices[session]
    await device.synchronize()
    while True:
        while device.messages:
            accept(world, session, device.messages.pop(0))
        missing = [delivery.entry.summary() for delivery in session.due if not delivery.is_optional]
        if not missing:
            return
        try:
            await asyncio.wait_for(device.read(), ANSWER_SECONDS)
        except TimeoutError:
            raise AssertionError(f"{session} did not receive {missing}") from None


def accept(world, session, stanza):
    model, wrapper = world.model, stanza.find("{urn:xmpp:carbons:2}*")
    carbon, message = ("", stanza) if wrapper is None else (name(wrapper), wrapper.find(f"{FORWARDED}/{{*}}message"))
    assert_no_removed_text(model, text(stanza))
    if not (found := summary(model, message)):
        return
    stanza_ids = {one.get("by"): one.get("id") for one in message.findall("{urn:xmpp:sid:0}stanza-id")}

    def is_match(one):
        """The stanza ID is the same as in the archive (delivery: one-stanza-id)."""
        archive = one.entry.room or session.account
        ids = {stanza_ids.get(archive), one.entry.stanza_ids.get(archive)} - {None}
        is_same = found == one.entry.summary() or (one.entry.is_beyond_recall and found == one.entry.summary_as_sent())
        return is_same and one.carbon == carbon and len(ids) <= 1

    delivery = next(filter(is_match, session.due), None)
    assert delivery, f"{session} expects {[(one.carbon, one.entry.summary()) for one in session.due]}, not {text(stanza)}"
    entry = delivery.entry
    # In a cluster, only a room has one order for all senders (delivery: commit-order, room-order).
    if entry.room or len(world.nodes) == 1:
        earlier = [one for one in session.due[:session.due.index(delivery)] if one.entry.room == entry.room]
        assert all(one.is_optional for one in earlier), f"{session} received {found} before {earlier[0].entry.summary()}"
        session.due = [one for one in session.due if one not in earlier]
    session.due.remove(delivery)
    delivery.is_optional = False
    session.unacknowledged.append(delivery)
    if found.startswith("tombstone") and session.is_resuming:
        world.occurred["tombstone after resumption"] += 1


async def check(world, peers=None):
    """Checks all devices and inboxes, and the conversations with `peers`: by default all."""
    model = world.model
    conversations = [(account, peer) for account in model.accounts for peer in model.peers(account)
                     if peers is None or (peer in peers and (model.is_room(peer) or account in peers))]
    for account, peer in conversations:
        await check_archive(world, account, peer)
    for session in model.sessions:
        if not session.is_asleep:
            await check_deliveries(world, session)
            session.is_resuming = False
    for account, peer in conversations:
        check_list(world, account, peer)
    for account in model.accounts:
        check_inbox(world, account)
