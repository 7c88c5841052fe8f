"""The spam defense, with Prosody as the list service, as the spammer's server, and as a second judge."""
import asyncio
import hashlib
import re

import lab
from checks import long, short
from checks.push import Services
from clients import befriend, client
from devices import has
from servers import Meerkat, Prosody, meerkats
from wire import JOIN, Scripted, Wire, chat, header

NODE = "muc_bans_sha256"


def pubsub(request):
    return f"<pubsub xmlns='http://jabber.org/protocol/pubsub'>{request}</pubsub>"


def item(entry):
    return f"<item id='{hashlib.sha256(entry.encode()).hexdigest()}'><report xmlns='urn:xmpp:reporting:1'/></item>"


def extend(prosody, text):
    prosody.command[2].write_text(prosody.command[2].read_text() + text)
    return prosody


async def list_service():
    """Returns a Prosody, its PubSub service, and a client that may change the lists there."""
    source = Prosody()
    service = f"pubsub.{source.domain}"
    await extend(source, f'Component "{service}" "pubsub"\nadmins = {{ "curator@{source.domain}" }}\n').start()
    await (await Wire.to_server(source)).register("curator")
    return source, service, await client(source, "curator")


async def join(party, room):
    """Returns whether the room has admitted it."""
    party.send(f"<presence to='{room}/{party.user}'>{JOIN}</presence>")
    return "forbidden" not in await party.expect("<presence", f"from='{room}/{party.user}'")


@short
async def spam_lists_of_prosody(on_postgres=True):
    source, service, curator = await list_service()
    spammer, member, honest = [await client(source) for _ in range(3)]

    async def change(request):
        await curator.ask(service, pubsub(request), "type='result'", type="set")
    await change(f"<create node='{NODE}'/>")
    for party in (spammer, member):
        await change(f"<publish node='{NODE}'>{item(party.jid)}</publish>")

    settings = f'modules.spam.list = [{{ service = "{service}" }}]\nmodules.muc.lock_new_rooms = false'
    nodes = await meerkats(2, settings, on_postgres)
    judge = await extend(Prosody(), f'modules_enabled = {{ "muc_rtbl" }}\nmuc_rtbl_jid = "{service}"\n').start()

    async def until_listed(jid, is_listed=True):
        async def agree():
            return [(await node.data(f"spam check {jid}"))["blocked"] for node in nodes] == [is_listed] * len(nodes)
        await lab.until(agree, f"the standing of {jid}", 90)
    await until_listed(spammer.jid)
    await lab.until(lambda: "RTBL entries received" in judge.log(), "Prosody's copy of the list")

    juliet = await client(nodes[1])
    rooms = {f"hall@conference.{owner.server.domain}": owner for owner in (juliet, await client(judge))}
    for room, owner in rooms.items():
        assert await join(owner, room)
        entry = f"<item affiliation='member' jid='{member.jid}'/>"
        membership = f"<query xmlns='http://jabber.org/protocol/muc#admin'>{entry}</query>"
        await owner.ask(room, membership, "type='result'", type="set")
        assert [await join(party, room) for party in (spammer, member, honest)] == [False, True, True], room

    spammer.send(chat(juliet.jid, "offer"))
    await spammer.expect("id='offer'", "service-unavailable")
    await change(f"<publish node='{NODE}'>{item(honest.jid)}</publish>")
    await honest.expect(f"from='{next(iter(rooms))}/{honest.user}'", "type='unavailable'")
    await change(f"<retract node='{NODE}' notify='true'>{item(spammer.jid)}</retract>")
    await until_listed(spammer.jid, False)
    spammer.send(chat(juliet.jid, "apology"))
    await juliet.expect("apology")
    assert not juliet.find("offer")

    # Only the service can change the list, and the stored copy outlasts it.
    purge = f"<event xmlns='http://jabber.org/protocol/pubsub#event'><purge node='{NODE}'/></event>"
    spammer.send(f"<message to='{nodes[0].domain}'>{purge}</message>{chat(juliet.jid, 'after')}")
    await juliet.expect("after")
    await source.stop()
    await nodes[1].stop()
    await nodes[1].start()
    await until_listed(honest.jid)
    assert await nodes[1].metric("meerkat_spam_list_entries") == 2


@long
async def spam_lists_of_prosody_on_a_sqlite_cluster():
    await spam_lists_of_prosody(on_postgres=False)


@long
async def a_list_outlasts_changes_to_its_node_and_settings():
    source, service, curator = await list_service()
    server = await Meerkat().start()

    async def as_owner(request, type):
        return await curator.ask(service, pubsub(request).replace("pubsub'", "pubsub#owner'"), "type='result'", type=type)

    async def create_with(entry):
        for request in (f"<create node='{NODE}'/>", f"<publish node='{NODE}'>{item(entry)}</publish>"):
            await curator.ask(service, pubsub(request), "type='result'", type="set")

    async def reload(lists):
        server.configure(f"modules.spam.list = [{lists}]")
        await server.ctl("server reload")

    async def is_listed(entry):
        return (await server.data(f"spam check {entry}"))["blocked"]

    async def is_unsubscribed():
        return server.domain not in await as_owner(f"<subscriptions node='{NODE}'/>", "get")

    await create_with("old.example")
    await reload(f'{{ service = "{service}" }}')
    await lab.until(lambda: is_listed("old.example"), "the list")
    await as_owner(f"<delete node='{NODE}'/>", "set")
    await create_with("new.example")
    await lab.until(lambda: is_listed("new.example"), "the list of the new PubSub node", 90)
    assert not await is_listed("old.example") and not await is_unsubscribed()
    await reload("")
    await lab.until(is_unsubscribed, "the end of the subscription")
    await reload(f'{{ service = "{service}" }}')
    await lab.until(lambda: is_listed("new.example"), "the list")
    await source.stop()
    await reload(f'{{ service = "{service}", format = "sha256" }}')
    assert await is_listed("new.example")


@short
async def a_block_withholds_stored_requests():
    server, remote = await Meerkat().start(), await Scripted().start()
    juliet, wire = await client(server), await remote.call(server)
    for name in ("bot", "romeo"):
        wire.send(f"<presence type='subscribe' from='{name}@{remote.domain}' to='{juliet.jid}'/>")
        await juliet.expect(f"{name}@{remote.domain}")
    has(await server.ctl(f"spam block *@{remote.domain}", code=1), "wildcard")
    has(await server.ctl(f"spam block hall@{remote.domain}/bot", code=1), "whole account or room")
    await server.ctl(f"spam block bot@{remote.domain}")
    again = await client(server, juliet.user)
    await again.expect(f"romeo@{remote.domain}")
    assert not again.find(f"bot@{remote.domain}")


@short
async def strangers_are_refused_until_they_are_known():
    server, remote = await asyncio.gather(Meerkat('modules.spam.strangers = "refuse"').start(), Prosody().start())
    juliet, nurse, romeo, paris = await client(server), await client(server), await client(remote), await client(remote)
    errors = []
    for recipient in (juliet.jid, f"nobody@{server.domain}"):
        romeo.send(chat(recipient, "first"))
        errors.append(re.search("<error.*</error>", await romeo.expect("id='first'"))[0])
    assert errors[0] == errors[1], errors
    paris.send(f"<presence type='subscribe' to='{juliet.jid}'><status>offer</status></presence>{chat(juliet.jid, 'pending')}")
    assert "offer" not in await juliet.expect("type='subscribe'", paris.jid)
    await paris.expect("id='pending'", "service-unavailable")

    juliet.send(chat(romeo.jid, "who is there"))
    await romeo.expect("who is there")
    await befriend(nurse, paris)
    for sender, recipient in ((romeo, juliet), (paris, nurse), (nurse, juliet)):
        sender.send(chat(recipient.jid, "known"))
        await recipient.expect("known", sender.jid)
    room = f"hall@conference.{remote.domain}"
    assert await join(paris, room) and await join(juliet, room)
    for to, kind in ((room, "groupchat"), (f"{room}/{juliet.user}", "chat")):
        paris.send(chat(to, f"by {kind}").replace("'chat'", f"'{kind}'"))
        await juliet.expect(f"by {kind}")
    assert not juliet.find("first") and not juliet.find("pending")


@short
async def a_stranger_cannot_pass_for_a_known_sender():
    server, remote = await Meerkat('modules.spam.strangers = "refuse"').start(), await Scripted().start()
    juliet, nurse = await client(server), await client(server)
    await befriend(juliet, nurse)
    juliet.send(f"<message to='{remote.jid}' type='chat'><received xmlns='urn:xmpp:receipts' id='1'/></message>")
    answers = await remote.stream()
    await answers.expect("received")
    invitation = f"<x xmlns='http://jabber.org/protocol/muc#user'><invite from='{nurse.jid}'/></x>"
    event = "<event xmlns='http://jabber.org/protocol/pubsub#event'/>"
    attempts = [("chat", "<body>offer</body>"), ("groupchat", "<body>offer</body>"), ("normal", invitation),
                ("normal", f"{event}<x xmlns='jabber:x:conference' jid='offer@b.example'/>")]
    wire = await remote.call(server)
    for number, (kind, payload) in enumerate(attempts):
        wire.send(f"<message type='{kind}' id='try{number}' from='{remote.jid}' to='{juliet.full}'>{payload}</message>")
        has(await answers.expect("</error>"), f"try{number}", "service-unavailable")

    # The reply to a message passes although no archive has that message.
    await juliet.ask(None, "<prefs xmlns='urn:xmpp:mam:2' default='never'/>", "type='result'", type="set")
    juliet.send(chat(remote.jid, "question"))
    await answers.expect("question")
    wire.send(chat(juliet.jid, "answer", remote.jid))
    await juliet.expect("answer")
    assert not juliet.find("id='try")


@short
async def first_contacts_are_limited():
    server, remote = await Meerkat("modules.spam.first_contacts_per_hour = 2").start(), await Scripted().start()
    users, wire = [await client(server) for _ in range(3)], await remote.call(server)
    for user in users[:2]:
        wire.send(chat(user.jid, "m1", remote.jid))
        await user.expect("m1")
    wire.send(chat(users[2].jid, "m2", remote.jid) + chat(users[0].jid, "m3", remote.jid))
    has(await (await remote.stream()).expect("</message>"), "id='m2'", "policy-violation")
    await users[0].expect("m3")
    await server.ctl(f"spam allow {remote.domain}")
    wire.send(chat(users[2].jid, "allowed", remote.jid))
    await users[2].expect("allowed")


@long
async def a_flood_from_a_listed_domain_leaves_no_trace():
    services, flooder = await Services().start(), await Scripted().start()
    server = await Meerkat(f'{services.settings}modules.push.content = "body"').start()
    phone, friend, room = await services.phone(server, "phone"), await client(server), f"hall@conference.{server.domain}"
    await phone.leave()
    await server.ctl(f"muc createInstantRoom --room {room} --owner {friend.jid}")
    await server.ctl(f"spam block {flooder.domain}")

    def stanzas(sender):
        return (chat(phone.jid, "offer", sender) + chat(f"nobody@{server.domain}", "offer", sender)
                + f"<presence type='subscribe' from='{sender}' to='{phone.jid}'/>"
                + f"<message from='{sender}' to='{phone.jid}'><x xmlns='jabber:x:conference' jid='a@b.example'/>"
                + "<event xmlns='http://jabber.org/protocol/pubsub#event'/></message>"
                + f"<iq type='get' id='v' from='{sender}' to='{phone.jid}'><vCard xmlns='vcard-temp'/></iq>")
    (await flooder.call(server)).send("".join(stanzas(f"bot{number}@{flooder.domain}/r") for number in range(2000)))
    head = header("server", to=f"conference.{server.domain}", from_=flooder.domain)
    rooms = await Wire.secured(server.address, 5269, head, server.domain, flooder.pem)
    await rooms.authenticate("EXTERNAL")
    rooms.send("".join(f"<presence from='bot{number}@{flooder.domain}/r' to='{room}/n{number}'>{JOIN}</presence>"
                       for number in range(500)))

    async def has_refused_all():
        return await server.metric('meerkat_spam_refused_total{reason="listed"}') >= 10_500
    await lab.until(has_refused_all, "the end of the flood", 120)
    friend.send(chat(phone.jid, "real"))
    await services.script.expect(device="phone", body="real", count=1)
    assert flooder.calls == 0 and await server.data(f"muc listRoomUsers --room {room}") == []
    back = await client(server, "phone")
    await back.expect("real")
    has(await back.ask(None, "<query xmlns='urn:xmpp:mam:2'/>", type="set"), "<count>1</count>")
    assert not back.find(flooder.domain)
