"""The spam defense, with Prosody as the list service, as the spammer's server, and as a second judge."""
import asyncio
import hashlib
import itertools
import re
import signal

import lab
from checks import long, short
from checks.push import Services
from clients import befriend, client
from devices import has
from servers import Meerkat, Prosody, meerkats
from wire import JOIN, Scripted, Wire, chat, header

NODE = "muc_bans_sha256"
REFUSE = 'modules.spam.strangers = "refuse"'
REGISTER = "<query xmlns='jabber:iq:register'>{}</query>"
MUC_USER = "xmlns='http://jabber.org/protocol/muc#user'"
MENTION = "<mentions xmlns='urn:xmpp:mmn:0'/>"
_pings = itertools.count()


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


def event(node="news"):
    return f"<event xmlns='http://jabber.org/protocol/pubsub#event'><items node='{node}'><item id='1'/></items></event>"


async def until_routed(wire, answers, remote, server):
    """A server answers a ping only after it has decided on the earlier stanzas of the stream."""
    id = f"ping{next(_pings)}"
    wire.send(f"<iq type='get' id='{id}' from='{remote.domain}' to='{server.domain}'><ping xmlns='urn:xmpp:ping'/></iq>")
    return await answers.expect(f"id=.{id}.")


async def call_service(remote, server, service):
    head = header("server", to=f"{service}.{server.domain}", from_=remote.domain)
    wire = await Wire.secured(server.address, 5269, head, server.domain, remote.pem)
    await wire.authenticate("EXTERNAL")
    return wire


async def join(party, room):
    """Returns whether the room has admitted it."""
    party.send(f"<presence to='{room}/{party.user}'>{JOIN}</presence>")
    return "forbidden" not in await party.expect("<presence", f"from='{room}/{party.user}'")


@long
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

    # A roster item exempts the sender from all but a hard block.
    await juliet.ask(None, f"<query xmlns='jabber:iq:roster'><item jid='{remote.jid}'/></query>", "type='result'", type="set")
    await server.ctl(f"spam block {remote.jid} --hard")
    await server.ctl(f"spam unblock bot@{remote.domain}")
    again = await client(server, juliet.user)
    await again.expect(f"bot@{remote.domain}")
    assert not again.find("type='subscribe'", remote.jid)


@short
async def strangers_are_refused_until_they_are_known():
    server, remote = await asyncio.gather(Meerkat(REFUSE).start(), Prosody().start())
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
    server, remote = await Meerkat(REFUSE).start(), await Scripted().start()
    juliet, nurse = await client(server), await client(server)
    await befriend(juliet, nurse)
    juliet.send(f"<message to='{remote.jid}' type='chat'><received xmlns='urn:xmpp:receipts' id='1'/></message>")
    answers = await remote.stream()
    await answers.expect("received")
    invitation = f"<x xmlns='http://jabber.org/protocol/muc#user'><invite from='{nurse.jid}'/></x>"
    attempts = [("chat", "<body>offer</body>"), ("groupchat", "<body>offer</body>"), ("normal", invitation),
                ("normal", f"{event()}<x xmlns='jabber:x:conference' jid='offer@b.example'/>"), ("chat", event())]
    wire = await remote.call(server)
    for number, (kind, payload) in enumerate(attempts):
        wire.send(f"<message type='{kind}' id='try{number}' from='{remote.jid}' to='{juliet.full}'>{payload}</message>")
        has(await answers.expect("</error>"), f"try{number}", "service-unavailable")

    # Only the answer to the user's request passes, once. The end of a relationship loses its text.
    addresses, text = f"from='{remote.jid}' to='{juliet.full}'", "<offer xmlns='urn:example'/>"
    juliet.send(f"<iq type='get' id='card' to='{remote.jid}'><vCard xmlns='vcard-temp'/></iq>")
    await answers.expect("vcard-temp")
    wire.send(f"<iq type='result' id='card' {addresses}/>")
    for name, kind, id in (("iq", "result", "card"), ("iq", "set", "call"), ("message", "error", "bounce")):
        wire.send(f"<{name} type='{kind}' id='{id}' {addresses}>{text}</{name}>")
    wire.send(f"<message type='headline' id='offer' {addresses}>{event()}</message><presence {addresses}>{text}</presence>")
    for kind in ("subscribe", "unsubscribe", "unavailable"):
        wire.send(f"<presence type='{kind}' {addresses}><status>offer</status>{text}</presence>")
    await juliet.expect("type='result'", "id='card'")
    await juliet.expect("type='unavailable'", remote.jid)
    assert not juliet.find("offer")

    # The reply to a message passes although no archive has that message.
    await juliet.ask(None, "<prefs xmlns='urn:xmpp:mam:2' default='never'/>", "type='result'", type="set")
    juliet.send(chat(remote.jid, "question"))
    await answers.expect("question")
    wire.send(chat(juliet.jid, "answer", remote.jid))
    await juliet.expect("answer")
    assert not juliet.find("id='try")


@long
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
async def a_hard_block_holds_for_those_who_know_the_sender():
    settings = "modules.muc.lock_new_rooms = false\nmodules.pubsub.enabled = true"
    server, remote = await Meerkat(settings).start(), await Scripted().start()
    juliet, room, romeo = await client(server), f"hall@conference.{server.domain}", f"{remote.jid}/r"
    juliet.send(chat(remote.jid, "stop"))
    answers, wire, rooms = await remote.stream(), await remote.call(server), await call_service(remote, server, "conference")
    assert await join(juliet, room)
    membership = f"<query xmlns='http://jabber.org/protocol/muc#admin'><item affiliation='member' jid='{remote.jid}'/></query>"
    await juliet.ask(room, membership, "type='result'", type="set")

    has(await server.ctl(f"spam block {remote.jid}"), "as a stranger", "--hard")
    wire.send(chat(juliet.jid, "known", romeo))
    await juliet.expect("known")
    rooms.send(f"<presence from='{romeo}' to='{room}/romeo'>{JOIN}</presence>")
    await juliet.expect("<presence", f"{room}/romeo")
    await remote.stream()
    comment = pubsub("<publish node='comments'><item/></publish>")
    service = await call_service(remote, server, "pubsub")
    service.send(f"<iq type='set' id='comment' from='{romeo}' to='pubsub.{server.domain}'>{comment}</iq>")
    has(await (await remote.stream()).expect("</iq>"), "forbidden", "block list")

    # A later block without the option does not weaken it.
    has(await server.ctl(f"spam block {remote.jid} --hard"), "for everyone")
    assert (await server.data(f"spam block {remote.jid}"))["hard"] and (await server.data(f"spam check {remote.jid}"))["hard"]
    has(await server.ctl("spam list"), "blocked for everyone")
    await juliet.expect(f"{room}/romeo", "type='unavailable'")
    invitation = f"<x {MUC_USER}><invite from='{romeo}' to='{juliet.jid}'><reason>insult</reason></invite></x>"
    rooms.send(f"<message from='{romeo}' to='{room}'>{invitation}</message>")
    juliet.send(f"<iq type='get' id='card' to='{romeo}'><vCard xmlns='vcard-temp'/></iq>")
    await answers.expect("vcard-temp")
    wire.send(f"<iq type='result' id='card' from='{romeo}' to='{juliet.full}'><insult xmlns='urn:example'/></iq>"
              + chat(juliet.jid, "insult", romeo)
              + f"<message from='den@{remote.domain}' to='{juliet.jid}'>{invitation}</message>"
              + f"<presence type='unavailable' from='{romeo}' to='{juliet.full}'><status>insult</status></presence>")
    await juliet.expect("id='card'", "type='error'")
    await juliet.expect("type='unavailable'", f"from='{romeo}'")
    await until_routed(wire, answers, remote, server)
    await juliet.ask(server.domain, "<ping xmlns='urn:xmpp:ping'/>")
    assert not juliet.find("insult")
    has(await server.ctl(f"spam unblock {remote.jid}"), "hard block has ended")


@long
async def what_the_user_asked_for_arrives(nodes=1):
    remote = await Scripted().start()
    servers = await meerkats(nodes)
    server, entry = servers[0], servers[-1]
    juliet, gateway = await client(server), await Scripted().start()
    feed, registered, bookmarked, joined = (f"{name}@{remote.domain}" for name in ("feed", "registered", "bookmarked", "joined"))

    async def request(to, query, answers):
        juliet.send(f"<iq type='set' id='request' to='{to}'>{query}</iq>")
        await answers.expect("id=.request.")

    # These requests precede the rules.
    juliet.send(f"<presence to='{remote.jid}' type='unavailable'/><presence to='{gateway.domain}' type='unavailable'/>")
    answers, gateway_answers = await remote.stream(), await gateway.stream()
    await request(feed, pubsub(f"<subscribe node='news' jid='{juliet.jid}'/>"), answers)
    await request(registered, REGISTER.format(""), answers)
    await request(gateway.domain, REGISTER.format("<username>j</username>"), gateway_answers)
    bookmark = f"<item id='{bookmarked}'><conference xmlns='urn:xmpp:bookmarks:1'/></item>"
    await juliet.ask(None, pubsub(f"<publish node='urn:xmpp:bookmarks:1'>{bookmark}</publish>"), "type='result'", type="set")
    for node in servers:
        with (node.folder / "meerkat.toml").open("a") as file:
            file.write(f"{REFUSE}\nmodules.spam.first_contacts_per_hour = 1\n")
        await node.ctl("server reload")
    wire = await remote.call(entry)
    juliet.send(f"<presence to='{joined}/j'>{JOIN}</presence>")
    juliet.send(f"<iq type='get' id='card' to='card@{remote.domain}'><vCard xmlns='vcard-temp'/></iq>")
    await answers.expect("vcard-temp")
    wire.send(f"<presence from='{joined}/j' to='{juliet.full}'><x {MUC_USER}><item affiliation='member' role='participant'/>"
              f"<status code='110'/></x></presence><iq type='result' id='card' from='card@{remote.domain}' to='{juliet.full}'/>")
    await juliet.expect(f"from='{joined}/j'")
    await juliet.expect("id='card'", "type='result'")

    juliet.xmpp.abort()
    for node in servers:
        await node.stop(signal.SIGTERM)
    await asyncio.gather(*(node.start() for node in servers))
    wire, gateway_wire = await remote.call(entry), await gateway.call(entry)

    def send(round):
        news = f"{event()}<body>news</body><store xmlns='urn:xmpp:hints'/>"
        messages = [(feed, news), (registered, MENTION), (bookmarked, MENTION), (joined, MENTION)]
        for number, (sender, payload) in enumerate(messages):
            wire.send(f"<message id='{round}{number}' from='{sender}' to='{juliet.jid}'>{payload}</message>")
        gateway_wire.send(chat(juliet.jid, f"{round}4", f"+123@{gateway.domain}"))
    send("wanted")
    wire.send(f"<message id='other' from='{feed}' to='{juliet.jid}'>{event('offers')}</message>")
    wire.send(chat(juliet.jid, "other", joined))
    juliet = await client(server, juliet.user)
    for number in range(5):
        await juliet.expect(f"id='wanted{number}'")

    answers = await remote.stream()
    await request(feed, pubsub(f"<unsubscribe node='news' jid='{juliet.jid}'/>"), answers)
    for room in (registered, joined):
        await request(room, REGISTER.format("<remove/>"), answers)
    juliet.send(f"<iq type='set' id='request' to='{gateway.domain}'>{REGISTER.format('<remove/>')}</iq>")
    gateway_answers = await gateway.stream()
    await gateway_answers.expect("<remove")
    retraction = f"<retract node='urn:xmpp:bookmarks:1'><item id='{bookmarked}'/></retract>"
    await juliet.ask(None, pubsub(retraction), "type='result'", type="set")
    send("unwanted")
    has(await until_routed(wire, answers, remote, entry), *(f"unwanted{number}" for number in range(4)))
    await gateway_answers.expect("unwanted4")
    assert not juliet.find("id='unwanted") and not juliet.find("id='other'")


@long
async def what_the_user_asked_for_arrives_through_another_node():
    await what_the_user_asked_for_arrives(nodes=2)


@long
async def an_emptied_list_file_is_reported():
    server = Meerkat()
    file = server.folder / "spam.txt"
    file.write_text("".join(f"spam{number}.example\n" for number in range(30)))
    server.configure(f'modules.spam.list = [{{ file = "{file}" }}]')
    await server.start()
    for text, warning in (("spam1.example\n", "shrunk from 30 entries to 1"), ("", "has no entries")):
        file.write_text(text)
        has(await server.ctl("spam status"), warning)
        has(server.log(), warning)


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
