"""Addresses on which servers disagree: stringprep against PRECIS, and A-labels against U-labels."""
import asyncio
import hashlib
import re

import lab
from checks import long, short
from checks.components import GATE
from checks.peers import join
from checks.rooms import OPEN, say
from clients import client
from devices import has
from servers import Ejabberd, Meerkat, Prosody, meerkats
from wire import JOIN, Scripted, Wire, chat, header

# `ㅋㅋ` is in the form that stringprep gives it.
NICKS = ["Anna · work", "\u110f\u110f", "Tom・Lee", "ـعليـ"]
SUCCESS = "<iq(?=[^>]*id='set')(?=[^>]*type='result')"
PING = "<ping xmlns='urn:xmpp:ping'/>"


async def user(server, name, domain=None):
    """A client without a library, which would apply its own rules to addresses."""
    wire = await Wire.to_server(server, domain)
    await wire.log_in(name)
    await wire.ask("<presence/>", "<presence")
    wire.jid = f"{name}@{domain or server.domain}"
    return wire


async def handshake(server, domain):
    """A component without a library."""
    wire = await Wire.open(server.address, 5347)
    id = re.search(" id='(.*?)'", await wire.ask(header("component:accept", to=domain), "<stream:stream[^>]*>"))[1]
    await wire.ask(f"<handshake>{hashlib.sha1(f'{id}secret'.encode()).hexdigest()}</handshake>", "<handshake")
    return wire


async def message(wire, body):
    """The opening tag of the next message with this body, with apostrophes."""
    text = await wire.expect(f"<body>{body}</body>")
    return re.findall("<message[^>]*>", text)[-1].replace('"', "'")


async def foreign_names(server, peer):
    name = type(peer).__name__.lower()
    ours, anna, room = await user(server, name), await user(peer, "anna♥"), f"hall@conference.{peer.domain}"
    anna.send(chat(ours.jid, "hello"))
    assert f"from='{anna.jid}/r'" in await message(ours, "hello")
    ours.send(chat(anna.jid, "answer"))
    await message(anna, "answer")

    await anna.ask(f"<presence to='{room}/anna'>{JOIN}</presence>", "code=.110")
    await ours.ask(f"<presence to='{room}/ours'>{JOIN}</presence>", "code=.110")
    for number, nick in enumerate(NICKS):
        speaker = await user(peer, f"speaker{number}")
        await speaker.ask(f"<presence to='{room}/{nick}'>{JOIN}</presence>", "code=.110")
        say(speaker, room, f"public{number}")
        assert f"from='{room}/{nick}'" in await message(ours, f"public{number}")
        ours.send(chat(f"{room}/{nick}", "private"))
        await message(speaker, "private")

    # Our rooms assign a nick that is valid by both sets of rules.
    room = f"{name}@conference.{server.domain}"
    await ours.ask(f"<presence to='{room}/ours'>{JOIN}</presence>", "code=.110")
    await anna.ask(f"<presence to='{room}/{NICKS[0]}'>{JOIN}</presence>", "code=.210")
    say(anna, room, "thanks")
    assert f"from='{room}/Anna work'" in await message(ours, "thanks")


@long
async def names_that_only_stringprep_allows():
    server, *peers = await asyncio.gather(Meerkat(OPEN).start(), Prosody().start(), Ejabberd().start())
    await asyncio.gather(*(foreign_names(server, peer) for peer in peers))
    assert await server.metric('meerkat_s2s_stanzas_dropped_total{stream="incoming"}') == 0


@long
async def ejabberd_rejects_an_address_and_the_stream_stays_open():
    server, peer = await asyncio.gather(Meerkat(OPEN).start(), Ejabberd().start())
    ours, theirs = await user(server, "juliet"), await client(peer)
    ours.send("".join(chat(f"{theirs.jid}/Bob 😀" if n == 1 else theirs.jid, f"n{n}") for n in range(200)))
    error = await ours.expect("<bad-request")
    assert "id='n1'" in error and "type='error'" in error, error
    await theirs.expect("<body>n199<")

    room, host = f"hall@conference.{server.domain}", await client(server)
    for party in (host, theirs):
        await join(party, room)
    await ours.ask(f"<presence to='{room}/Bob 😀'>{JOIN}</presence>", "code=.110")
    say(ours, room, "unreadable")
    await host.expect("<body>unreadable")
    # ejabberd's errors precede its answer to this ping.
    await host.ask(f"{room}/{theirs.user}", PING, "type='result'")
    say(host, room, "readable")
    await theirs.expect("<body>readable")
    assert not host.find("type='unavailable'", f"{room}/{theirs.user}")
    assert sorted(int(n) for n in re.findall("<body>n(\\d+)<", "".join(theirs.stanzas))) == [0, *range(2, 199)]
    assert "s2s stream closed" not in server.log()


@short
async def a_one_way_stream_accepts_only_errors_of_its_own_domains():
    server, peer = await Meerkat().start(), await Scripted(offers="").start()
    juliet = await client(server)
    juliet.send(chat(peer.jid, "hello"))
    stream = await peer.stream()
    for sender, id in (("romeo@third.example", "third"), ("a b@" + peer.domain, "malformed"), (peer.jid, "own")):
        stream.send(f"<message type='error' id='{id}' from='{sender}' to='{juliet.full}'><error type='modify'>"
                    "<bad-request xmlns='urn:ietf:params:xml:ns:xmpp-stanzas'/></error></message>")
    await juliet.expect("id='own'")
    assert not juliet.find("bad-request")
    assert await server.metric('meerkat_s2s_stanzas_dropped_total{stream="outgoing"}') == 2
    await stream.ask(chat(juliet.jid, "no error", peer.jid), "not-authorized")


async def gateway_names(count):
    nodes = await meerkats(count, OPEN + GATE)
    server, domain = nodes[-1], f"gate.{nodes[0].domain}"
    gate, juliet = await handshake(nodes[0], domain), await user(server, "juliet")
    sender = f"Anna♥@{domain}/\u2764\ufe0f 🦊"
    gate.send(chat(juliet.jid, "hello", sender))
    assert f"from='{sender}'" in await message(juliet, "hello")
    juliet.send(chat(sender, "answer"))
    assert f"to='{sender}'" in await message(gate, "answer")

    room = f"hall@conference.{server.domain}"
    await juliet.ask(f"<presence to='{room}/juliet'>{JOIN}</presence>", "code='110'")
    await gate.ask(f"<presence from='{sender}' to='{room}/anna'>{JOIN}</presence>", "code='110'")
    await server.ctl(f"muc setUserAffiliation --room {room} --user anna♥@{domain} --affiliation outcast")
    await gate.expect("code='301'")
    for request in (f"<query xmlns='jabber:iq:roster'><item jid='Anna♥@{domain}'/></query>",
                    f"<block xmlns='urn:xmpp:blocking'><item jid='bob♥@{domain}'/></block>"):
        await juliet.ask(f"<iq type='set' id='set'>{request}</iq>", SUCCESS)

    # Everything is read from the database again.
    await server.stop()
    await server.start()
    gate, juliet = await handshake(server, domain), await user(server, "juliet")
    await juliet.ask("<iq type='get' id='roster'><query xmlns='jabber:iq:roster'/></iq>", f"Anna♥@{domain}")
    await juliet.ask("<iq type='set' id='mam'><query xmlns='urn:xmpp:mam:2'/></iq>", f"<forwarded.*from='{sender}'.*<fin")
    await gate.ask(chat(juliet.jid, "blocked", f"BOB♥@{domain}"), "service-unavailable")
    await gate.ask(f"<presence from='ANNA♥@{domain}/r' to='{room}/anna'>{JOIN}</presence>", "forbidden")
    refusal = await server.ctl(f"account registerUser --domain {server.domain} --username anna♥ --password secret", 1)
    assert "anna♥" in refusal, refusal

    service, pubsub = f"pubsub.{server.domain}", "pubsub xmlns='http://jabber.org/protocol/pubsub"
    ban = f"<affiliations node='news'><affiliation jid='anna♥@{domain}' affiliation='outcast'/></affiliations>"
    for request in (f"<{pubsub}'><create node='news'/></pubsub>", f"<{pubsub}#owner'>{ban}</pubsub>"):
        await juliet.ask(f"<iq type='set' id='set' to='{service}'>{request}</iq>", SUCCESS)
    for name, answer in (("carol♥", SUCCESS), ("ANNA♥", "forbidden")):
        items = f"<{pubsub}'><items node='news'/></pubsub>"
        await gate.ask(f"<iq type='get' id='set' from='{name}@{domain}' to='{service}'>{items}</iq>", answer)


@long
async def names_of_a_gateway_are_kept_and_stored():
    await gateway_names(1)


@long
async def names_of_a_gateway_pass_between_nodes():
    await gateway_names(3)


@long
async def a_component_learns_what_is_wrong_with_a_stanza():
    server = await Meerkat(GATE).start()
    host, room = server.domain, f"hall@conference.{server.domain}"
    gate = await handshake(server, f"gate.{host}")
    for stanza, sender, *parts in (
        (f"<message to='a b@{host}'/>", host, "jid-malformed", "is not a valid JID"),
        (f"<iq type='get' id='1' to='juliet@{host}/'>{PING}</iq>", f"juliet@{host}", "jid-malformed", "the resource"),
        (f"<presence to='{room}/'>{JOIN}</presence>", room, "protocol/muc'", "the nick is empty"),
        (f"<message from='a b@gate.{host}' to='juliet@{host}'/>", f"juliet@{host}", "jid-malformed", "is not a valid JID"),
        ("<message/>", host, "bad-request", "is missing"),
    ):
        has(await gate.ask(stanza, "</error>.*</(message|iq|presence)>"), f"from='{sender}'", f"to='gate.{host}'", *parts)


async def with_a_labels(name, settings, is_first, **prosody):
    peer = Prosody(domain=name.encode("idna").decode(), **prosody)
    server, _ = await asyncio.gather(Meerkat(settings).start(), peer.start())
    ours, theirs = await user(server, "juliet"), await user(peer, "romeo")
    turns = [(ours, theirs, f"romeo@{name}"), (theirs, ours, ours.jid)]
    for sender, recipient, to in turns if is_first else reversed(turns):
        sender.send(chat(to, "hello"))
        await message(recipient, "hello")
    await ours.ask(f"<iq type='get' id='ping' to='{name}'>{PING}</iq>", "<iq[^>]*type='result'")
    await lab.until(lambda: server.streams(domain=name, direction="out", waiting=0), "confirmations")


@long
async def a_server_that_knows_only_its_a_labels():
    dialback = 's2s.policy = "dialback"'
    await asyncio.gather(with_a_labels("bücher.example", "", True), with_a_labels("küche.example", "", False),
                         with_a_labels("müll.example", dialback, False, strict=False, modules='"mam"'))
