"""Nodes of accounts and of the service, for contacts and subscribers on other servers; and the operator's view of them."""
import asyncio
import json

import lab
from checks import long
from clients import befriend, client
from servers import Ejabberd, Meerkat, Prosody, meerkats

NICK = "http://jabber.org/protocol/nick"


async def ask(party, to, request, *parts, type="set"):
    await party.ask(to, f"<pubsub xmlns='http://jabber.org/protocol/pubsub'>{request}</pubsub>", *(parts or ["type='result'"]), type=type)


async def publish(party, nick, to=None, node=NICK):
    await ask(party, to, f"<publish node='{node}'><item><nick xmlns='{NICK}'>{nick}</nick></item></publish>")


async def friends(server, peer):
    """Each has been given the other's last item."""
    ours, theirs = await client(server), await client(peer)
    await befriend(ours, theirs)
    for one, other in ((ours, theirs), (theirs, ours)):
        await publish(one, "before")
        other.send("<presence type='unavailable'/>")
        await other.xmpp["xep_0030"].add_feature(f"{NICK}+notify")
        await other.xmpp["xep_0115"].update_caps(broadcast=False)
        other.xmpp.send_presence()
        await other.expect("<event", ">before<", f"from='{one.jid}'")
    return ours, theirs


async def exchange(server, peer):
    ours, theirs = await friends(server, peer)
    for one, other in ((ours, theirs), (theirs, ours)):
        await publish(one, "live")
        await other.expect("<event", ">live<", f"from='{one.jid}'")
        await ask(other, one.jid, f"<items node='{NICK}'/>", ">live<", type="get")
    await ask(await client(peer), ours.jid, f"<items node='{NICK}'/>", "service-unavailable", type="get")

    service, feed = f"pubsub.{server.domain}", ours.user
    await ask(theirs, service, "<create node='theirs'/>", "<forbidden")
    await publish(ours, "first", service, feed)
    await ask(theirs, service, f"<subscribe node='{feed}' jid='{theirs.jid}'/>")
    await theirs.expect("<event", ">first<", "urn:xmpp:delay")
    await publish(ours, "second", service, feed)
    await theirs.expect("<event", ">second<")

    assert f"{feed}  open, items 2, subscribers 1" in await server.ctl(f"pubsub nodes {service}")
    assert ">live<" in await server.ctl(f"pubsub items {ours.jid} {NICK}")
    exported = json.loads(await server.ctl(f"account exportData --user {ours.jid}"))
    assert [node["node"] for node in exported["pubsubNodes"]] == [NICK, feed] and len(exported["pubsubItems"]) == 3, exported
    for command, event in ((f"pubsub purge {service} {feed}", "<purge"), (f"pubsub delete {ours.jid} {NICK}", "<delete"),
                           (f"account removeUser --user {ours.jid}", "<delete")):
        await server.ctl(command)
        await theirs.expect("<event", event)
    assert "has no node" in await server.ctl(f"pubsub items {service} {feed}", code=1)


@long
async def events_of_contacts_on_each_peer():
    kinds = Meerkat(), Meerkat(), Prosody(modules='"pep"'), Ejabberd(modules="mod_pubsub: {plugins: [flat, pep]}")
    server, *peers = await asyncio.gather(*(one.start() for one in kinds))
    await asyncio.gather(*(exchange(server, peer) for peer in peers))


@long
async def events_go_on_without_the_node_that_knew_a_contact():
    nodes, peer = await asyncio.gather(meerkats(3, "s2s.retry_seconds = 4"), Prosody(modules='"pep"').start())
    await exchange(nodes[0], peer)
    ours, theirs = await friends(nodes[0], peer)
    stream = next(stream for stream in await nodes[0].streams(direction="in", domain=peer.domain) if "pubsub." not in str(stream))
    struck, = (node for node in nodes if stream["node"] == f"meerkat@{node.address}")
    ours = await client(nodes[nodes.index(struck) - 1], ours.user)
    await struck.stop()
    await publish(ours, "after")
    await theirs.expect("<event", ">after<", seconds=2 * lab.PATIENCE)
