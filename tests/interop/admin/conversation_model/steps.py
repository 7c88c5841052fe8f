"""The steps of a run. Each acts on the server and on the model, and returns the JIDs whose conversations it changes.

A step raises `Impossible` before it acts, if the state does not allow it.
"""
from meerkat_tests.server import DOMAIN
from meerkat_tests.stream import name
from support.rooms import LIGHT, MUC

MDS = "urn:xmpp:mds:displayed:0"
MDS_OPTIONS = ("<publish-options><x xmlns='jabber:x:data' type='submit'>" + "".join(
    f"<field var='{field}'><value>{value}</value></field>" for field, value in {
        "FORM_TYPE": "http://jabber.org/protocol/pubsub#publish-options", "pubsub#persist_items": "true",
        "pubsub#max_items": "max", "pubsub#send_last_published_item": "never", "pubsub#access_model": "whitelist",
    }.items()) + "</x></publish-options>")
RETRACT = "urn:xmpp:message-retract:1"
STORE = "<store xmlns='urn:xmpp:hints'/>"
PLACES = ("chat", "MUC", "MUC Light")
EVERYTHING = None


class Impossible(Exception):
    pass


def pick(world, candidates):
    if not (candidates := list(candidates)):
        raise Impossible
    return world.chance.choice(candidates)


def pick_recent(world, candidates):
    """Prefers the newest, which are still unread or on their way to a device."""
    return pick(world, candidates[-world.chance.choice((1, 3, 100)):])


def awake(world, account=None):
    return [one for one in world.model.sessions if not one.is_asleep and account in (None, one.account)]


def place(model, peer):
    return {model.muc: "MUC", model.light: "MUC Light"}.get(peer, "chat")


def pick_writer(world, where, is_blocked=False):
    """Returns a session, and a peer of the kind `where` that it has not blocked."""
    model = world.model
    return pick(world, [
        (session, peer) for session in awake(world) for peer in model.peers(session.account)
        if place(model, peer) == where and (peer != model.muc or session.is_occupant)
        and (session.account, peer) not in model.blocks and ((peer, session.account) in model.blocks) == is_blocked])


def pick_message(world, account, peer, is_suitable=lambda original: not original.was_removed):
    return pick_recent(world, [one for one in world.model.messages(account, peer)
                               if one.original.kind == "text" and is_suitable(one.original)])


def pick_own_message(world, account, peer):
    return pick_message(world, account, peer, lambda original: original.author == account and not original.was_removed)


def reference(entry):
    """Markers, reactions and retractions name a room's message by its stanza ID."""
    return entry.stanza_ids[entry.room] if entry.room else entry.id


def stanza_id(model, account, peer, message):
    return message.first.stanza_ids[peer if model.is_room(peer) else account]


async def post(world, session, peer, kind, children, target=None, text=None):
    model = world.model
    room = peer if model.is_room(peer) else None
    entry = model.entry(kind, session.account, room=room, recipient=None if room else peer, target=target, text=text)
    to = world.chance.choice([None, None, *(one for one in model.sessions if one.account == peer)])
    world.note(f"{kind} in {place(model, peer)}", f"{session} to {to or peer}: {entry.summary()}")
    model.post(entry, session, to)
    type = "groupchat" if room else "chat"
    await world.devices[session].send(f"<message to='{to or peer}' type='{type}' id='{entry.id}'>{children}</message>")
    return {session.account, peer}


def new_text(world):
    return f"words-{len(world.model.entries)}"


async def send(world, where, is_blocked=False):
    session, peer = pick_writer(world, where, is_blocked)
    text = new_text(world)
    return await post(world, session, peer, "text", f"<body>{text}</body>", text=text)


async def edit(world, where):
    session, peer = pick_writer(world, where)
    target, text = pick_own_message(world, session.account, peer).original, new_text(world)
    children = f"<body>{text}</body><replace xmlns='urn:xmpp:message-correct:0' id='{target.id}'/>"
    return await post(world, session, peer, "edit", children, target, text)


async def react(world, where):
    session, peer = pick_writer(world, where)
    target, emoji = pick_message(world, session.account, peer).referent, world.chance.choice("👍🎉")
    children = f"<reactions xmlns='urn:xmpp:reactions:0' id='{reference(target)}'><reaction>{emoji}</reaction></reactions>"
    return await post(world, session, peer, "reaction", children + STORE, target, emoji)


async def send_marker(world, where):
    session, peer = pick_writer(world, where)
    target = pick_message(world, session.account, peer, lambda original: original.author != session.account).referent
    children = f"<displayed xmlns='urn:xmpp:chat-markers:0' id='{reference(target)}'/>"
    return await post(world, session, peer, "marker", children + STORE, target)


async def retract(world, where):
    session, peer = pick_writer(world, where)
    target = pick_own_message(world, session.account, peer).referent
    children = (f"<retract xmlns='{RETRACT}' id='{reference(target)}'/><body>A message was retracted</body>"
                f"<fallback xmlns='urn:xmpp:fallback:0' for='{RETRACT}'/>")
    return await post(world, session, peer, "retraction", children + STORE, target)


async def moderate(world):
    model = world.model
    session = pick(world, [one for one in awake(world, model.owner) if one.is_occupant])
    message = pick_message(world, model.owner, model.muc)
    world.note("moderate", f"{session} removes {message.original.id}")
    model.post(model.entry("retraction", None, room=model.muc, target=message.first))
    await world.devices[session].ask(f"<moderate xmlns='urn:xmpp:message-moderate:1' id='{reference(message.first)}'>"
                                     f"<retract xmlns='{RETRACT}'/></moderate>", model.muc)
    return {model.muc}


def pick_archived(world, where, is_suitable=lambda original: True):
    """Returns an account, a peer of the kind `where`, and a message of theirs that was not removed."""
    model, account = world.model, pick(world, world.model.accounts)
    peer = pick(world, [peer for peer in model.peers(account) if place(model, peer) == where])
    return account, peer, pick_message(world, account, peer, lambda original: not original.was_removed and is_suitable(original))


async def remove(world, where, is_on_its_way=False):
    """The notice comes from the author, except in MUC, and in a chat it passes block lists. A room announces each version."""
    model = world.model
    queued = {one.entry for session in model.sessions if session.is_asleep for one in session.unacknowledged + session.due}
    account, peer, message = pick_archived(world, where, lambda original: original in queued or not is_on_its_way)
    target = message.original
    world.note(f"message/remove in {where}", f"{target.id} in the archive of {target.room or account}")
    author, versions = None if peer == model.muc else target.author, [target]
    if target.room:
        versions = [one for one in reversed(model.archives[peer]) if one.kind in ("text", "edit") and one.original is target]
    for version in versions:
        notice = model.entry("retraction", author, room=target.room, recipient=target.recipient, target=version, is_notice=True)
        model.post(notice, is_forced=True)
    world.call("message/remove", archive=target.room or account, id=stanza_id(model, account, peer, message))
    return {account, peer}


async def edit_as_operator(world, where):
    model = world.model
    account, peer, message = pick_archived(world, where)
    target, text = message.original, new_text(world)
    world.note(f"message/edit in {where}", f"{target.id} in the archive of {target.room or account}: {text}")
    entry = model.entry("edit", target.author, room=target.room, recipient=target.recipient, target=target, text=text)
    model.post(entry, is_forced=True)
    id = stanza_id(model, account, peer, message)
    entry.id = world.call("message/edit", archive=target.room or account, id=id, body=text)["id"]
    return {account, peer}


def pick_position(world, account, is_backwards):
    """Returns a listed conversation, and a message before or after its read position."""
    model = world.model
    return pick(world, [(peer, message) for peer, _, _ in model.inbox(account)
                        for messages, position in [model.read(account, peer)] for message in messages
                        if message.first.kind != "membership" and (message.first.number <= position) == is_backwards])


async def publish_position(world, direction):
    """An ID of another conversation is unknown in this one."""
    model, session = world.model, pick(world, awake(world))
    peer, message = pick_position(world, session.account, direction == "backwards")
    id = stanza_id(model, session.account, peer, message)
    if direction == "unknown":
        peer = pick(world, [other for other in model.peers(session.account) if other != peer])
    else:
        model.mark(session.account, peer, message)
    world.note(f"XEP-0490 {direction}", f"{session} with {peer} at {message.first.id}")
    position = f"<stanza-id xmlns='urn:xmpp:sid:0' by='{peer if model.is_room(peer) else session.account}' id='{id}'/>"
    await world.devices[session].ask(f"<pubsub xmlns='http://jabber.org/protocol/pubsub'><publish node='{MDS}'><item id='{peer}'>"
                                     f"<displayed xmlns='{MDS}'>{position}</displayed></item></publish>{MDS_OPTIONS}</pubsub>")
    return set()


async def mark_as_read(world, direction):
    model, account = world.model, pick(world, world.model.accounts)
    if direction == "all":
        (peer, _, message), arguments = pick(world, model.inbox(account)), {}
    else:
        peer, message = pick_position(world, account, direction == "backwards")
        arguments = {"upTo": stanza_id(model, account, peer, message)}
    world.note(f"markAsRead {direction}", f"{account} with {peer} at {message.first.id}")
    model.mark(account, peer, message)
    unread = world.call("inbox/markAsRead", user=account, **{"with": peer}, **arguments)["unread"]
    assert (peer, unread) in [row[:2] for row in model.inbox(account)]
    return set()


async def purge(world, scope):
    model, account = world.model, pick(world, world.model.accounts)
    owners, arguments = {"account": ([account], {"user": account}), "domain": (model.accounts, {"domain": DOMAIN}),
                         "rooms": (list(model.archives), {"domain": DOMAIN, "rooms": True})}[scope]
    archive = model.archives[pick(world, [model.muc, model.light] if scope == "rooms" else owners)]
    first_kept = pick(world, archive[1:])
    world.note(f"purge {scope}", f"{arguments} before {first_kept.id}")
    model.purge(owners, first_kept.stamp)
    world.call("mam/purge", before=first_kept.stamp, **arguments)
    return EVERYTHING


async def change_block(world, action):
    model = world.model
    session = pick(world, awake(world))
    other = pick(world, [other for other in model.accounts if other != session.account
                         and ((session.account, other) in model.blocks) == (action == "unblock")])
    world.note(action, f"{session}: {other}")
    model.toggle_block(session.account, other)
    await world.devices[session].ask(f"<{action} xmlns='urn:xmpp:blocking'><item jid='{other}'/></{action}>")
    return {session.account, other, model.muc, model.light}


def occupant(world, session):
    return f"{world.model.muc}/{world.accounts[session.account].user}"


async def join_muc(world):
    """The subject ends the history (XEP-0045 section 7.1)."""
    session = pick(world, [one for one in awake(world) if not one.is_occupant])
    world.note("join MUC", session)
    world.model.join(session)
    await world.devices[session].send(f"<presence to='{occupant(world, session)}'><x xmlns='{MUC}'/></presence>",
                                      lambda stanza: stanza.find("{jabber:client}subject") is not None)
    return set()


async def leave_muc(world):
    session = pick(world, [one for one in awake(world) if one.is_occupant])
    world.note("leave MUC", session)
    session.is_occupant, jid = False, occupant(world, session)
    await world.devices[session].send(
        f"<presence to='{jid}' type='unavailable'/>",
        lambda stanza: (name(stanza), stanza.get("from"), stanza.get("type")) == ("presence", jid, "unavailable"))
    return set()


async def change_membership(world, action):
    """The owner adds a member, and a member leaves by itself."""
    model, is_leaving = world.model, action == "leave"
    account = pick(world, [one for one in model.accounts[1:] if (one in model.light_members) == is_leaving
                           and (is_leaving or not model.is_blocked_between(one, model.owner))])
    session = pick(world, awake(world, account if is_leaving else model.owner))
    world.note(f"{action} MUC Light", f"{account}, by {session}")
    model.change_membership(account, session.account)
    user = f"<user affiliation='{'none' if is_leaving else 'member'}'>{account}</user>"
    await world.devices[session].ask(f"<query xmlns='{LIGHT}#affiliations'>{user}</query>", model.light)
    return {model.light}


async def acknowledge(world):
    session = pick(world, awake(world))
    world.note("acknowledge", session)
    session.unacknowledged = []
    await world.devices[session].acknowledge()
    return set()


async def hibernate(world):
    session = pick(world, awake(world) if len(awake(world)) > 3 else [])
    world.note("hibernate", session)
    session.is_asleep = True
    world.devices[session].disconnect()
    return set()


async def resume(world, where):
    session = pick(world, [one for one in world.model.sessions if one.is_asleep])
    device = world.devices[session]
    node = pick(world, [node for node in world.nodes if (node is device.node) == (where == "the same node")])
    world.note(f"resume at {where}", f"{session} at node {world.nodes.index(node)}")
    session.is_asleep, session.is_resuming = False, True
    session.due, session.unacknowledged = session.unacknowledged + session.due, []
    await device.resume(node)
    return set()


def deck(is_cluster):
    """Returns one round of steps, each as a function with its arguments. Frequent steps are repeated."""
    return [
        *[(send, where) for where in PLACES] * 4, (send, "chat"), (send, "chat"), (send, "chat", True),
        *[(step, where) for step in (edit, edit_as_operator, react, send_marker, retract, remove) for where in PLACES],
        *[(remove, where, True) for where in PLACES], (moderate,),
        *[(publish_position, direction) for direction in ("forwards", "backwards", "unknown")],
        *[(mark_as_read, direction) for direction in ("forwards", "backwards", "all")],
        *[(purge, scope) for scope in ("account", "domain", "rooms")],
        (change_block, "block"), (change_block, "unblock"),
        (join_muc,), (leave_muc,), (change_membership, "join"), (change_membership, "leave"),
        *[(acknowledge,), (hibernate,)] * 3,
        (resume, "the same node"), *[(resume, "another node" if is_cluster else "the same node")] * 2,
    ]


def short_deck():
    """Returns the steps in which the nodes of a cluster depend on each other most."""
    return [*[(send, where) for where in PLACES] * 2, (edit, "chat"), (remove, "chat", True), (remove, "MUC", True),
            (retract, "MUC Light"), (mark_as_read, "forwards"), (purge, "rooms"), *[(hibernate,), (resume, "another node")] * 2]
