"""Components (XEP-0114, XEP-0355, XEP-0356)."""
import asyncio
import collections
import re

import lab
from checks import long, short
from checks.peers import INFO, join
from checks.web import http, slot_request, upload
from clients import Correspondent, client, component
from servers import Meerkat, meerkats
from wire import Wire, chat, header

GATE = '[[component]]\nname = "gate.DOMAIN"\nsecret = "secret"\n'


def forwarded(name, stanza):
    stanza = stanza.replace(" ", " xmlns='jabber:client' ", 1)
    return f"<{name} xmlns='urn:xmpp:{name}:2'><forwarded xmlns='urn:xmpp:forward:0'>{stanza}</forwarded></{name}>"


@short
async def a_component_serves_its_own_domain():
    server, other = await Meerkat(GATE + 'several = "replace"').start(), await Meerkat().start()
    juliet, romeo, bot = await client(server), await client(other), f"bot@gate.{server.domain}"
    for name, error in (("gate", "not-authorized"), ("other", "host-unknown")):
        wire = await Wire.open(server.address, 5347)
        await wire.ask(header("component:accept", to=f"{name}.{server.domain}") + "<handshake>00</handshake>", error)
    juliet.send(chat(bot, "early"))
    await juliet.expect("id='early'", "service-unavailable")
    await juliet.ask(server.domain, INFO.replace("info", "items"), f"gate.{server.domain}")
    first, gate = await component(server), await component(server)
    await first.expect("<conflict")
    for user in (juliet, romeo):
        user.send(chat(bot, "ping"))
        await gate.expect("<body>ping", user.full)
        gate.send(chat(user.full, "pong", bot))
        await user.expect("<body>pong")
    await gate.ask(juliet.jid, "<query xmlns='jabber:iq:roster'/>", "forbidden")
    gate.send(f"<message to='{server.domain}'>{forwarded('privilege', chat(romeo.jid, 'forged', juliet.jid))}</message>")
    await gate.expect("<message", "forbidden")
    gate.send(chat(romeo.jid, "forged", juliet.jid))
    await gate.expect("invalid-from")


async def restarts_under_load(nodes):
    senders = [await Correspondent(nodes[n % len(nodes)]).start() for n in range(20)]
    instances = [await component(nodes[0]), await component(nodes[-1])]
    writers = asyncio.gather(*(sender.write(f"bot@{instances[0].jid}", 5) for sender in senders))
    lab.CLEANUP.get().callback(writers.cancel)

    async def both_are_used():
        await lab.until(lambda: all(len(instance.find("<body>")) > 20 for instance in instances[-2:]), "a share for each")

    await both_are_used()
    instances[0].xmpp.abort()
    instances.append(await component(nodes[0]))
    await both_are_used()
    for instance in instances:
        instance.xmpp.abort()
    before = len(senders[0].acknowledged)
    await lab.until(lambda: len(senders[0].acknowledged) > before + 5, "messages that wait")
    instances.append(await component(nodes[-1]))
    writers.cancel()

    def received():
        return collections.Counter(re.findall("<body>(.*?)<", "".join(text for one in instances for text in one.stanzas)))

    await lab.until(lambda: set().union(*(sender.acknowledged for sender in senders)) <= set(received()), "all messages")
    return f"{len(received())} arrived, none lost, {received().total() - len(received())} twice"


@long
async def instances_share_and_take_over():
    return await restarts_under_load(await meerkats(1, GATE + "wait_seconds = 120"))


@long
async def instances_share_and_take_over_across_nodes():
    return await restarts_under_load(await meerkats(3, GATE + "wait_seconds = 120"))


@short
async def delegation_and_privileges():
    server = await Meerkat(GATE + 'delegate = ["urn:example:moods"]\nprivileges = { roster = "both", message = "outgoing", '
                           'presence = "roster", iq = [{ namespace = "vcard-temp", access = "get" }] }').start()
    juliet, mood = await client(server), "<mood xmlns='urn:example:moods'/>"
    await juliet.ask(None, mood, "service-unavailable")
    gate = await component(server)
    await gate.expect("<delegated", "urn:example:moods")
    await gate.expect("<perm", "type='outgoing'", "ns='vcard-temp'")
    await gate.expect("<presence", juliet.full)

    async def answer(part, payload):
        id = re.search(" id='(.*?)'", await gate.expect("<iq", part))[1]
        gate.send(f"<iq type='result' id='{id}' to='{server.domain}'>{payload}</iq>")

    for id, outcome in (("mood", "type='result'"), ("another", "service-unavailable")):
        juliet.send(f"<iq type='get' id='mood'>{mood}</iq>")
        await answer("<mood", forwarded("delegation", f"<iq type='result' id='{id}' to='{juliet.full}'/>"))
        await juliet.expect("id='mood'", outcome)
    nested = INFO.replace("/>", "><feature var='urn:example:moods#deep'/></query>")
    await asyncio.gather(answer("delegation:2:bare:urn:example:moods", nested), juliet.ask(juliet.jid, INFO, "urn:xmpp:mam:2"))
    await juliet.ask(juliet.jid, INFO, "moods#deep")

    nurse = await client(server)
    await gate.expect("<presence", nurse.full)
    await gate.ask(juliet.jid, f"<query xmlns='jabber:iq:roster'><item jid='{nurse.jid}'/></query>", "result", type="set")
    for told in (juliet, gate):
        await told.expect("type='set'", nurse.jid)
    for sender, told, part in ((juliet.jid, nurse, "<body>proxy"), (juliet.full, gate, "forbidden"), ("a@far.example", gate, "forbidden")):
        gate.send(f"<message to='{server.domain}'>{forwarded('privilege', chat(nurse.jid, 'proxy', sender))}</message>")
        await told.expect(part)
    for type, outcome in (("get", "id='inner'"), ("set", "forbidden")):
        inner = f"<iq xmlns='jabber:client' type='{type}' id='inner'><vCard xmlns='vcard-temp'/></iq>"
        await gate.ask(juliet.jid, f"<privileged_iq xmlns='urn:xmpp:privilege:2'>{inner}</privileged_iq>", outcome, type=type)
    await nurse.xmpp.disconnect()
    await gate.expect("type='unavailable'", nurse.full)


@long
async def a_component_discovers_the_features_that_it_provides():
    # Its request needs its own reply, which follows on the same stream (delivery: no-self-wait).
    server = await Meerkat(GATE + 'delegate = ["urn:example:moods"]').start()
    gate = await component(server)
    await gate.expect("<delegated")
    gate.send(f"<iq type='get' id='own' to='{server.domain}'>{INFO}</iq>")
    id = re.search(" id='(.*?)'", await gate.expect("<iq", "delegation:2::urn:example:moods"))[1]
    nested = INFO.replace("/>", "><feature var='urn:example:moods#deep'/></query>")
    gate.send(f"<iq type='result' id='{id}' to='{server.domain}'>{nested}</iq>")
    await gate.expect("id='own'", "moods#deep")


@long
async def a_filter_delegates_only_requests_with_its_attribute():
    server = await Meerkat(GATE + 'delegate = ["urn:xmpp:mam:2 node"]').start()
    juliet, gate = await client(server), await component(server)
    await gate.expect("<delegated", "<attribute name='node'")
    await juliet.ask(None, "<query xmlns='urn:xmpp:mam:2'/>", "<fin", type="set")
    juliet.send("<iq type='set' id='news'><query xmlns='urn:xmpp:mam:2' node='news'/></iq>")
    await gate.expect("<forwarded", "node='news'")


@long
async def a_gateway_sets_the_subscriptions_of_its_own_contacts():
    server = await Meerkat(GATE + 'privileges = { roster = "both" }').start()
    juliet, gate = await client(server), await component(server)
    contact = f"123@{gate.jid}"

    async def put(jid, subscription, outcome="type='result'"):
        item = f"<item jid='{jid}' name='Paris' subscription='{subscription}'><group>Slidge</group></item>"
        await gate.ask(juliet.jid, f"<query xmlns='jabber:iq:roster'>{item}</query>", outcome, type="set")

    for jid in (gate.jid, contact):
        await put(jid, "both")
        await juliet.expect("type='set'", f"jid='{jid}'", "subscription='both'", "Slidge")
        await gate.expect("<presence", f"from='{juliet.full}'", f"to='{jid}'")
    juliet.send("<presence><status>later</status></presence>")
    await gate.expect("<presence", "later", f"to='{contact}'")
    await put(contact, "none")
    await juliet.expect("type='set'", contact, "subscription='none'")
    await gate.expect("type='unavailable'", f"to='{contact}'")
    await put(contact, "sometimes", "bad-request")
    for stranger in (f"tybalt@{server.domain}", "tybalt@far.example"):
        await put(stranger, "both")
        await juliet.expect("type='set'", stranger, "subscription='none'")
    own = f"<item jid='456@{gate.jid}' subscription='both'/>"
    await juliet.ask(None, f"<query xmlns='jabber:iq:roster'>{own}</query>", type="set")
    await juliet.expect("type='set'", "456@", "subscription='none'")


@long
async def subscriptions_and_retractions_of_a_component_arrive_whole():
    server = await Meerkat(GATE).start()
    juliet, gate = await client(server), await component(server)
    contact = f"123@{gate.jid}"
    for asker, asked, from_, to in ((juliet, gate, juliet.jid, contact), (gate, juliet, contact, juliet.jid)):
        asker.send(f"<presence type='subscribe' from='{from_}' to='{to}'/>")
        await asked.expect("type='subscribe'")
        asked.send(f"<presence type='subscribed' id='s1' from='{to}' to='{from_}'><status>welcome</status></presence>")
        await asker.expect("type='subscribed'", "id='s1'", "welcome")
    retract = "<message type='chat' from='{}' to='{}'><retract xmlns='urn:xmpp:message-retract:1' id='{}'/></message>".format
    gate.send(chat(juliet.jid, "villain", contact, "m1") + retract(contact, juliet.jid, "m1")
              + chat(juliet.jid, "stays", contact, "m2"))
    # Stanzas of different senders may overtake each other.
    await juliet.expect("stays")
    gate.send(retract(f"456@{gate.jid}", juliet.jid, "m2"))
    await juliet.expect("<retract", "456@")
    await juliet.ask(None, "<query xmlns='urn:xmpp:mam:2'/>", "<fin", type="set")
    assert juliet.find("<result", "<retracted") and juliet.find("<result", "stays") and not juliet.find("<result", "villain")


@long
async def a_component_uploads_within_its_quota():
    server = await Meerkat(GATE + "upload_files_per_day = 2\nupload_bytes_per_day = 10\nprivileges = { upload = true }").start()
    gate, service = await component(server), f"upload.{server.domain}"
    async with http() as session:
        url = await upload(session, await gate.ask(service, slot_request(2), "<slot"))
        assert await (await session.get(url)).read() == b"QR"
    await gate.ask(service, slot_request(9), "resource-constraint")
    await gate.ask(service, slot_request(1), "<slot")
    await gate.ask(service, slot_request(1), "resource-constraint")
    gate.send(f"<iq type='get' id='stranger' from='123@{gate.jid}' to='{service}'>{slot_request(1)}</iq>")
    await gate.expect("id='stranger'", "forbidden")
    other = await Meerkat(GATE).start()
    await (await component(other)).ask(f"upload.{other.domain}", slot_request(1), "forbidden", "privileges.upload")


@long
async def biboumi_leads_to_irc():
    server, (irc, address) = await Meerkat(GATE).start(), lab.new_host("irc")
    folder = server.folder
    (folder / "ngircd.conf").write_text(f"[Global]\nName={irc}\nInfo=lab\nListen={address}\n[Options]\nPAM=no\nIdent=no\nDNS=no\n")
    (folder / "biboumi.cfg").write_text(f"hostname=gate.{server.domain}\npassword=secret\nxmpp_server_ip={server.address}\n"
                                        f"db_name={folder}/biboumi.sqlite\nidentd_port=0\n")
    lab.spawn(["ngircd", "-n", "-f", folder / "ngircd.conf"], folder / "ngircd.log")
    lab.spawn(["biboumi", folder / "biboumi.cfg"], folder / "biboumi.log")
    await lab.listens(address, 6667)
    await lab.until(lambda: server.streams(direction="component", state="open"), "biboumi")
    romeo, juliet, room = await Wire.open(address, 6667), await client(server), f"#verona%{irc}@gate.{server.domain}"
    await romeo.ask("NICK romeo\r\nUSER romeo 0 * :Romeo\r\n", " 001 ")
    await romeo.ask("JOIN #verona\r\n", " 366 ")
    await join(juliet, room)
    juliet.send(f"<message type='groupchat' to='{room}'><body>Wherefore</body></message>")
    heard = await romeo.expect("PRIVMSG #verona :?Wherefore")
    romeo.send("PRIVMSG #verona :But soft\r\n")
    await juliet.expect("<body>But soft", f"{room}/romeo")
    await juliet.xmpp.disconnect()
    await romeo.expect("PART|QUIT")
    return heard.splitlines()[-1]
