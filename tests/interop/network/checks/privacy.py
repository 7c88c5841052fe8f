"""Privacy lists (XEP-0016) and block lists (XEP-0191) apply to contacts on other servers."""
import asyncio

from checks import short
from clients import befriend, client
from servers import Prosody, meerkats
from wire import chat


@short
async def privacy_lists_apply_to_remote_contacts():
    async def change(request):
        await ours.ask(None, f"<query xmlns='jabber:iq:privacy'>{request}</query>", "type='result'", type="set")

    async def sees(viewer, contact, *parts):
        return await viewer.expect("<presence", f"from='{contact}'", *parts)

    nodes, peer = await asyncio.gather(meerkats(1), Prosody().start())
    ours, theirs = await client(nodes[0]), await client(peer)
    await befriend(ours, theirs)
    ours.send("<presence><status>ours</status></presence>")
    theirs.send("<presence><status>theirs</status></presence>")
    await sees(theirs, ours.full, "<status>ours")
    await sees(ours, theirs.full, "<status>theirs")

    rule = "<item type='subscription' value='both' action='deny' order='1'><message/><presence-in/><presence-out/></item>"
    await change(f"<list name='quiet'>{rule}</list>")
    await change("<active name='quiet'/>")
    await sees(theirs, ours.full, "type='unavailable'")
    await sees(ours, theirs.jid, "type='unavailable'")
    theirs.send(chat(ours.jid, "denied"))
    await theirs.expect("id='denied'", "service-unavailable")

    await change("<active/>")
    await sees(theirs, ours.full, "<status>ours")
    await sees(ours, theirs.full, "<status>theirs")

    # Without privacy lists, the block list alone decides.
    await change("<list name='quiet'/>")
    for command, presence in (("block", "type='unavailable'"), ("unblock", "<status>ours")):
        request = f"<{command} xmlns='urn:xmpp:blocking'><item jid='{theirs.jid}'/></{command}>"
        await ours.ask(None, request, "type='result'", type="set")
        await sees(theirs, ours.full, presence)


@short
async def a_block_does_not_keep_a_remote_relationship():
    nodes, peer = await asyncio.gather(meerkats(1), Prosody().start())
    ours, theirs = await client(nodes[0]), await client(peer)
    await befriend(ours, theirs)
    for party in (ours, theirs):
        await party.ask(None, "<query xmlns='jabber:iq:roster'/>", "subscription='both'")
    await ours.ask(None, f"<block xmlns='urn:xmpp:blocking'><item jid='{theirs.jid}'/></block>", "type='result'", type="set")

    ours.send(f"<presence to='{theirs.jid}' type='unsubscribed'/>")
    await theirs.expect("<presence", "type='unsubscribed'")
    theirs.send(f"<presence to='{ours.jid}' type='unsubscribed'/>")
    await ours.expect("jabber:iq:roster", "type='set'", "subscription='none'")

    # The contact's server answers, although the block drops its other stanzas.
    unsubscribe = f"<pubsub xmlns='http://jabber.org/protocol/pubsub'><unsubscribe node='news' jid='{ours.jid}'/></pubsub>"
    answer = await ours.ask(theirs.jid, unsubscribe, type="set")
    assert "urn:xmpp:blocking:errors" not in answer and "remote-server-timeout" not in answer, answer
