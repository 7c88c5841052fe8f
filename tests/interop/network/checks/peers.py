"""All that works within a server works with Prosody and ejabberd, in both directions."""
import asyncio
import re
import urllib.request

import lab
from checks import long, short
from clients import befriend, client
from servers import Ejabberd, Prosody, meerkats
from wire import chat

INFO = "<query xmlns='http://jabber.org/protocol/disco#info'/>"


async def one_direction(sender, recipient):
    sender.send(chat(recipient.jid, "hello", more="<request xmlns='urn:xmpp:receipts'/>"))
    await recipient.expect("<body>hello", sender.full)
    await sender.expect("<received", "id='hello'")
    for party in (sender, recipient):
        await party.ask(None, "<query xmlns='urn:xmpp:mam:2'/>", "<fin", type="set")
        await party.expect("<result", "<body>hello", f"from='{sender.full}'")
    await sender.ask(recipient.server.domain, INFO, "category='server'")
    await sender.ask(recipient.full, INFO, "urn:xmpp:receipts")
    await sender.ask(f"{recipient.jid}/nobody", INFO, "type='error'")
    await recipient.ask(None, "<vCard xmlns='vcard-temp'><FN>Somebody</FN></vCard>", "result", type="set")
    await sender.ask(recipient.jid, "<vCard xmlns='vcard-temp'/>", "Somebody")
    sender.send(chat(recipient.full, "x" * 500_000, id="large", more="<no-permanent-store xmlns='urn:xmpp:hints'/>"))
    assert "x" * 500_000 in await recipient.expect("id='large'")

    second = await client(sender.server, sender.user)
    await second.expect("<presence", f"from='{recipient.full}'")
    await recipient.expect("<presence", f"from='{second.full}'")
    await second.xmpp.disconnect()
    await recipient.expect("type='unavailable'", second.full)

    stranger = await client(sender.server)
    stranger.send(f"<presence to='{recipient.full}'/>")
    await recipient.expect("<presence", stranger.full)
    await stranger.xmpp.disconnect()
    await recipient.expect("type='unavailable'", stranger.full)
    recipient.send(chat(stranger.jid, "offline"))
    await recipient.ask(sender.server.domain, "<ping xmlns='urn:xmpp:ping'/>", "result")
    await (await client(sender.server, stranger.user)).expect("<body>offline", "<delay")

    item = f"xmlns='urn:xmpp:blocking'><item jid='{sender.jid}'/>"
    await recipient.ask(None, f"<block {item}</block>", "result", type="set")
    sender.send(chat(recipient.jid, "blocked"))
    await sender.expect("id='blocked'", "service-unavailable")
    # ejabberd 23.01 takes no presence back from whom its user blocks (XEP-0191 section 3.3).
    if not isinstance(recipient.server, Ejabberd):
        await sender.expect("type='unavailable'", f"from='{recipient.full}'")
    await recipient.ask(None, f"<unblock {item}</unblock>", "result", type="set")


async def join(party, room):
    party.send(f"<presence to='{room}/{party.user}'><x xmlns='http://jabber.org/protocol/muc'/></presence>")
    await party.expect("code='110'", room)


async def with_peer(nodes, peer, proof, tls):
    ours, theirs = await client(nodes[-1]), await client(peer)
    await befriend(ours, theirs)
    await one_direction(ours, theirs)
    await one_direction(theirs, ours)

    slot = await ours.ask(f"upload.{ours.server.domain}", "<request xmlns='urn:xmpp:http:upload:0' filename='a' size='4'/>")
    put, get = (url.replace("&amp;", "&") for url in re.findall("url='(.*?)'", slot))
    fetch = urllib.request.build_opener(urllib.request.ProxyHandler({})).open
    fetch(urllib.request.Request(put, b"rose", method="PUT"))
    ours.send(chat(theirs.jid, get, id="link"))
    assert fetch(re.search("<body>(.*?)<", await theirs.expect("id='link'"))[1]).read() == b"rose"

    room, guests = f"hall@conference.{peer.domain}", [await client(node) for node in nodes]
    for party in (theirs, *guests):
        await join(party, room)
    guests[0].send(f"<message type='groupchat' to='{room}'><body>all</body></message>")
    for party in (theirs, *guests):
        await party.expect("<body>all")
    for guest in guests:
        await guest.xmpp.disconnect()
        await theirs.expect("type='unavailable'", f"{room}/{guest.user}")

    await ours.ask(None, f"<query xmlns='jabber:iq:roster'><item jid='{theirs.jid}' subscription='remove'/></query>", type="set")
    await theirs.expect("<presence", "type='unsubscribed'")
    route, = await lab.until(lambda: nodes[0].streams(domain=peer.domain, direction="out", waiting=0), "confirmations")
    streams = await nodes[0].streams(domain=peer.domain)
    seen = {(stream["direction"], stream["authentication"], stream["tls"]) for stream in streams}
    assert seen == {("out", proof, tls), ("in", proof, tls)}, streams
    return f"{type(peer).__name__} confirms by {route['confirmedBy']}{', bidi' * route['bidirectional']}"


async def by_external(count):
    nodes, *peers = await asyncio.gather(meerkats(count), Prosody().start(), Ejabberd().start())
    return "; ".join(await asyncio.gather(*(with_peer(nodes, peer, "EXTERNAL", "TLS 1.3") for peer in peers)))


async def by_dialback(count):
    nodes, *peers = await asyncio.gather(meerkats(count, 's2s.policy = "dialback"', self_signed=True),
                                         Prosody(False, "tlsv1_2", '"mam"').start(), Ejabberd(False, '"no_tlsv1_3"').start())
    return "; ".join(await asyncio.gather(*(with_peer(nodes, peer, "dialback", "TLS 1.2") for peer in peers)))


@short
async def one_node_by_external():
    return await by_external(1)


@long
async def one_node_by_dialback():
    return await by_dialback(1)


@long
async def three_nodes_by_external():
    return await by_external(3)


@long
async def three_nodes_by_dialback():
    return await by_dialback(3)
