"""Guests from other servers in our rooms, and rooms whose owner node dies, stops or stands still."""
import asyncio
import itertools
import json
import re
import signal

import lab
from checks import long, short
from checks.peers import join
from clients import client
from servers import Ejabberd, Meerkat, Prosody, meerkats
from wire import JOIN, Wire

OPEN = "modules.muc.lock_new_rooms = false\ns2s.retry_seconds = 4\n"


def say(party, room, body):
    party.send(f"<message type='groupchat' to='{room}' id='{body}'><body>{body}</body></message>")


def bodies(party, room):
    return [re.search("<body>(.*?)<", stanza)[1] for stanza in party.find("type='groupchat'", "<body>", room)]


async def visit(server, peer):
    host, guest, room = await client(server), await client(peer), f"{type(peer).__name__.lower()}@conference.{server.domain}"
    guest.send(f"<presence to='{room}/early'>{JOIN}</presence>")
    await guest.expect("type='error'", "not-allowed")
    await join(host, room)
    say(host, room, "before")
    host.send(f"<message to='{room}'><x xmlns='http://jabber.org/protocol/muc#user'><invite to='{guest.jid}'/></x></message>")
    await guest.expect("<invite", host.jid)
    await guest.ask(f"conference.{server.domain}", "<query xmlns='http://jabber.org/protocol/disco#items'/>", room)
    await join(guest, room)
    await guest.expect("<body>before", "urn:xmpp:delay")
    say(guest, room, "thanks")
    for one, other in ((host, guest), (guest, host)):
        await one.expect("<body>thanks", f"{room}/{guest.user}")
        one.send(f"<message type='chat' to='{room}/{other.user}'><body>aside</body></message>")
        await other.expect("<body>aside", f"{room}/{one.user}")
        await one.ask(f"{room}/{other.user}", "<query xmlns='http://jabber.org/protocol/disco#info'/>", "type='result'")
        await one.ask(f"{room}/{one.user}", "<ping xmlns='urn:xmpp:ping'/>", "type='result'")
    await guest.ask(room, "<query xmlns='urn:xmpp:mam:2'/>", "<fin", type="set")
    await guest.expect("<result", "<body>thanks")
    await guest.xmpp.disconnect()
    await host.expect("type='unavailable'", f"{room}/{guest.user}")

    await join(guest := await client(peer), room)
    await server.ctl(f"muc setUserAffiliation --room {room} --user {peer.domain} --affiliation outcast")
    await guest.expect("code='301'")


@long
async def guests_of_each_peer():
    server, *peers = await asyncio.gather(*(one.start() for one in (Meerkat(OPEN), Meerkat(), Prosody(), Ejabberd())))
    await asyncio.gather(*(visit(server, peer) for peer in peers))


@long
async def rooms_federate_at_a_name_outside_their_domain():
    service = "rooms.elsewhere.example"
    server = Meerkat(f'{OPEN}modules.muc.domain = "{service}"', domain="chat.elsewhere.example", names="DNS:*.elsewhere.example")
    lab.publish(f"_xmpp-server._tcp.{service}. SRV 5 1 5269 {server.name}.")
    server, peer = await asyncio.gather(server.start(), Prosody().start())
    host, guest, room = await client(server), await client(peer), f"hall@{service}"
    for party in (host, guest):
        await join(party, room)
    say(guest, room, "hello")
    for party in (host, guest):
        await party.expect("<body>hello")


@short
async def a_bounced_invitation_grants_no_membership():
    server, peer = await asyncio.gather(Meerkat(OPEN).start(), Prosody().start())
    host, guest, room = await client(server), await client(peer), f"family@conference.{server.domain}"
    await join(host, room)
    await server.ctl(f"muc changeRoomConfiguration --room {room} --set membersonly=1")
    for invitee in (guest.jid, f"mistyped@{peer.domain}"):
        host.send(f"<message to='{room}'><x xmlns='http://jabber.org/protocol/muc#user'><invite to='{invitee}'/></x></message>")
    await guest.expect("<invite", host.jid)
    await host.expect("type='error'", room, f"mistyped@{peer.domain} cannot be invited")
    members = await server.ctl(f"muc listRoomAffiliations --room {room} --affiliation member")
    assert guest.jid in members and "mistyped" not in members, members


@short
async def a_new_avatar_reaches_the_rooms_of_another_server():
    server, peer = await asyncio.gather(Meerkat().start(), Meerkat(OPEN).start())
    user, host = await client(server), await client(peer)
    joined, left, closed = (f"{name}@conference.{peer.domain}" for name in ("joined", "left", "closed"))
    for room in (joined, left, closed):
        await join(host, room)
    await peer.ctl(f"muc changeRoomConfiguration --room {closed} --set membersonly=1")
    user.send(f"<presence to='{closed}/{user.user}'>{JOIN}</presence>")
    await user.expect("registration-required")
    await join(user, left)
    user.send(f"<presence to='{left}/{user.user}' type='unavailable'/>")
    await user.expect("type='unavailable'", left)
    await join(user, joined)
    user.send(f"<presence to='{joined}/{user.user}'><show>dnd</show></presence>")
    await user.expect("<show>dnd", "code='110'")
    for image, shown in (("YWJj", "<photo>a9993e36"), ("", "<photo/>"), ("YWJk", "<photo>cb4cc28d")):
        photo = image and f"<PHOTO><TYPE>image/png</TYPE><BINVAL>{image}</BINVAL></PHOTO>"
        await user.ask(None, f"<vCard xmlns='vcard-temp'>{photo}</vCard>", "type='result'", type="set")
        await lab.until(lambda: [one for one in host.find(f"{joined}/{user.user}", "<show>dnd") if shown in one.replace(" />", "/>")],
                        lambda: f"{shown} in {host.stanzas[-3:]}")
    # A room answers presence from a user who is not in it, and these answers would have come by now.
    await user.ask(closed, "<query xmlns='http://jabber.org/protocol/disco#info'/>")
    assert not user.find("type='unavailable'", f"conference.{peer.domain}"), user.stanzas


@long
async def guests_stay_through_a_crash_and_ghosts_go():
    server, peer = await asyncio.gather(Meerkat(OPEN).start(), Prosody().start())
    room, staying, going = f"hall@conference.{server.domain}", await client(peer), await client(peer)
    for party in (host := await client(server), staying, going):
        await join(party, room)
    await server.stop()
    await going.xmpp.disconnect()
    await server.start()
    await join(host := await client(server, host.user), room)
    say(host, room, "back")
    await staying.expect("<body>back")
    await host.expect("type='unavailable'", f"{room}/{going.user}")


@long
async def a_thousand_joins_at_once():
    """A hundred sessions each join ten rooms that take fifty of them."""
    server, wires = await Meerkat(OPEN + "modules.muc.occupants = 51").start(), []
    host, rooms = await client(server), [f"hall{number}@conference.{server.domain}" for number in range(10)]
    for room in rooms:
        await join(host, room)
    for number in range(100):
        wires.append(await Wire.to_server(server))
        await wires[-1].log_in(f"crowd{number}")
    for (number, wire), room in itertools.product(enumerate(wires), rooms):
        wire.send(f"<presence to='{room}/nick{number}'>{JOIN}</presence>")
    inside = [wire for wire in wires for _ in rooms if (await wire.expect("<subject|the room is full")).endswith("<subject")]
    assert len(inside) == 500, len(inside)
    for room in rooms:
        say(host, room, "welcome")
    for wire in inside:
        await wire.expect("<body>welcome")


async def owner_nodes(server):
    """The name of each room's."""
    return {room["jid"]: room["node"] for room in json.loads(await server.ctl("--json muc listRooms"))["data"]["muc"]["listRooms"]}


async def without_the_owner_node(how):
    """Each node has a user and a room. The one that is struck also has the route to the first guest."""
    nodes, *peers = await asyncio.gather(meerkats(3, OPEN), Prosody().start(), Ejabberd(modules="").start())
    users, guests = [await client(node) for node in nodes], [await client(peer) for peer in peers]
    while len(set((owners := await owner_nodes(nodes[0])).values())) < 3:
        await join(users[0], f"hall{len(owners)}@conference.{nodes[0].domain}")
    rooms = list({node: room for room, node in owners.items()}.values())
    for party, room in itertools.product(users + guests, rooms):
        await join(party, room)
    route, = await nodes[0].streams(direction="out", domain=peers[0].domain)
    struck, = (user for user in users if route["node"] == f"meerkat@{user.server.address}")
    spared = [user for user in users if user is not struck]
    for number in range(600):
        say(spared[number % 2], rooms[number % 3], number)
        if number == 100:
            struck.server.process.send_signal(how)
        await asyncio.sleep(0.02)
    await lab.until(lambda: all(len(bodies(user, "")) >= 600 for user in spared), lambda: [user.find("<error")[:1] for user in spared])
    for room in rooms:
        await spared[0].expect("type='unavailable'", f"{room}/{struck.user}")
    struck.server.process.send_signal(signal.SIGCONT)
    staying = users if how == signal.SIGSTOP else spared
    await lab.until(lambda: all({"597", "598", "599"} <= set(bodies(party, "")) for party in staying + guests), "the last messages", 120)
    for number, room in enumerate(rooms):
        say(spared[0], room, 600 + number)
        await lab.until(lambda: all(party.find(f"<body>{600 + number}") for party in staying + guests), "a message for all")
        order = bodies(spared[0], room)
        assert sorted(map(int, order)) == list(range(number, 603, 3)) and all(bodies(user, room) == order for user in staying), order
    assert not any(party.find("type='unavailable'", "code='110'") for party in staying + guests)
    assert not any(user.find(f"/{user.user}'", "urn:xmpp:delay") for user in spared)
    heard = [bodies(guest, "") for guest in guests]
    missed, twice = [603 - len(set(one)) for one in heard], [len(one) - len(set(one)) for one in heard]
    # What a killed node had taken for its route, and not written yet, is in the archive alone.
    assert max(missed) <= (10 if how == signal.SIGKILL else 0), missed
    return f"603 messages in one order; the guests missed {missed} and had {twice} twice"


@long
async def the_owner_node_is_killed():
    return await without_the_owner_node(signal.SIGKILL)


@long
async def the_owner_node_stops():
    return await without_the_owner_node(signal.SIGTERM)


@long
async def the_owner_node_stands_still():
    return await without_the_owner_node(signal.SIGSTOP)
