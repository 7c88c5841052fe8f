"""Wake-ups (XEP-0357): by the gateway, and by the push service of another server."""
import json
import statistics
import subprocess
import time

import lab
from checks import long, short
from clients import client
from devices import attribute, command, device, encode, field, form, has, text_of
from servers import Meerkat, meerkats
from wire import JOIN, SM, Scripted, chat

PUSH = "xmlns='urn:xmpp:push:0'"


class Services:
    async def start(self):
        self.host, address = lab.new_host("push")
        apple, sandbox, google, account = (lab.FOLDER / f"{self.host}.{ending}" for ending in ("p8", "dev.p8", "key", "json"))
        for key in apple, sandbox:
            lab.shell(f"openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out {key}")
        lab.shell(f"openssl genpkey -algorithm RSA -out {google}")
        account.write_text(json.dumps({"project_id": "app", "client_email": "push@app.example", "private_key": google.read_text(),
                                       "token_uri": f"https://{self.host}/token"}))
        self.script = lab.Script("push_services", address=address, host=self.host, pem=lab.certificate(self.host), apple=apple,
                                 sandbox=sandbox, google=google)
        self.keys = await self.script.expect()
        self.settings = f"""modules.push.ca = "{lab.CA}"
modules.push.apns.key = "{apple}"
modules.push.apns.key_id = "KEY"
modules.push.apns.team_id = "TEAM"
modules.push.apns.topic = "example.app"
modules.push.apns.url = "https://{self.host}"
modules.push.apns.development_url = "https://{self.host}/sandbox"
modules.push.apns.development_key = "{sandbox}"
modules.push.apns.development_key_id = "SANDBOX"
modules.push.fcm = {{ service_account = "{account}", url = "https://{self.host}" }}
"""
        return self

    async def phone(self, server, name, kind="web"):
        phone, gateway = await device(server, name), f"push.{server.domain}"
        fields = {"endpoint": f"https://{self.host}/{name}", **self.keys} if kind == "web" else {"token": name, "device-id": "1"}
        node = field("node", has(await phone.ask(command(f"register-push-{kind}", fields), gateway), "completed"))
        has(await phone.ask(f"<enable {PUSH} jid='{gateway}' node='{node}'/>"), "type='result'")
        return phone


@short
async def the_gateway_wakes_devices_that_are_away():
    services = await Services().start()
    server = await Meerkat(services.settings).start()
    friend = await client(server)
    for name, kind in (("busy", "web"), ("page", "web"), ("iphone", "apns"), ("android", "fcm"), ("gone", "web")):
        phone = await services.phone(server, name, kind)
        await phone.leave()
        friend.send(chat(phone.jid, "private"))
        told = await services.script.expect(device=name, body="New message")
        assert friend.user not in str(told), told
    await lab.until(lambda: "no longer accepts the device" in server.log(), "the end of a registration")
    friend.send(chat(f"gone@{server.domain}", "again"))
    friend.send(f"<message to='iphone@{server.domain}' type='chat'><composing xmlns='http://jabber.org/protocol/chatstates'/></message>")
    await services.script.expect(device="busy", status=200)
    friend.send(chat(f"page@{server.domain}", "again"))
    await services.script.expect(device="page", count=2)
    assert not services.script.told()

    lab.publish(f"inner.{services.host}. A 127.0.0.1")
    for place in ("https://127.0.0.1", "https://[::1]", "https://[::ffff:127.0.0.1]", "https://2130706433", f"https://inner.{services.host}",
                  f"http://{services.host}", f"https://{services.host}:25"):
        await friend.ask(f"push.{server.domain}", command("register-push-web", {"endpoint": place, **services.keys}), "not-acceptable", type="set")


@long
async def silence_and_mentions_wake_and_acknowledgements_do_not():
    services = await Services().start()
    server = await Meerkat(f'{services.settings}modules.push.content = "body"\nmodules.push.unacknowledged_seconds = 10').start()
    friend, room, light = await client(server), f"ball@conference.{server.domain}", f"ball@muclight.{server.domain}"
    awake, silent, cut, member = [await services.phone(server, name) for name in ("awake", "silent", "cut", "member")]
    await awake.wire.ask(f"<r {SM}/>", "<a ")
    friend.send(chat(awake.jid, "hello"))
    await awake.wire.expect("hello")
    awake.wire.send(f"<a {SM} h='4'/>")
    cut.wire.abort()
    for phone in (cut, silent):
        friend.send(chat(phone.jid, "hello"))
        await services.script.expect(device=phone.user, body="hello", sender=friend.jid)

    await member.leave()
    friend.send(f"<presence to='{room}/friend'>{JOIN}</presence>")
    await friend.ask(room, f"<query xmlns='http://jabber.org/protocol/muc#owner'>{form({})}</query>", "result", type="set")
    item = f"<item affiliation='member' jid='{member.jid}' nick='member'/>"
    await friend.ask(room, f"<query xmlns='http://jabber.org/protocol/muc#admin'>{item}</query>", "result", type="set")
    mention = f"<reference xmlns='urn:xmpp:reference:0' type='mention' uri='xmpp:{member.jid}'/>"
    for body, more in (("talk", ""), ("you there", mention)):
        friend.send(chat(room, body, more=more).replace("'chat'", "'groupchat'"))
    await services.script.expect(device="member", body="you there", sender=room)
    occupants = f"<occupants><user affiliation='member'>{member.jid}</user></occupants>"
    await friend.ask(light, f"<query xmlns='urn:xmpp:muclight:0#create'>{occupants}</query>", "result", type="set")
    friend.send(chat(light, "all of it").replace("'chat'", "'groupchat'"))
    await services.script.expect(device="member", body="all of it")
    assert not services.script.told(device="awake") and not services.script.told(body="talk")


@short
async def another_server_is_told_of_no_account():
    server, service = await Meerkat().start(), await Scripted().start()
    phone, friend = await device(server), await client(server)
    has(await phone.ask(f"<enable {PUSH} jid='{server.domain}' node='n'/>"), "not-acceptable")
    await phone.ask(f"<enable {PUSH} jid='{service.domain}' node='n'>{form({'secret': 'of the app'})}</enable>")
    await phone.leave()
    friend.send(chat(phone.jid, "private"))
    publish = has(await (await service.stream()).expect("</iq>"), "<publish node='n'", "of the app", f"from='{server.domain}'")
    assert field("message-count", publish) == "1" and not any(word in publish for word in ("private", phone.user, friend.user)), publish


@long
async def a_burst_of_notifications_shares_one_connection():
    services = await Services().start()
    server = await Meerkat(services.settings).start()
    friend, phones = await client(server), [await services.phone(server, f"iphone{number}", "apns") for number in range(20)]
    for phone in phones:
        await phone.leave()
    friend.send("".join(chat(phone.jid, "hello") for phone in phones))
    assert {(await services.script.expect(device=phone.user))["connections"] for phone in phones} == {1}


@long
async def retries_follow_the_push_services_answer():
    services = await Services().start()
    server = await Meerkat(services.settings).start()
    friend = await client(server)
    for name in ("revoked", "throttled"):
        phone = await services.phone(server, name, "fcm")
        await phone.leave()
        friend.send(chat(phone.jid, "hello"))
        first = await services.script.expect(device=name)
        if name == "throttled":
            friend.send(chat(phone.jid, "a new message does not shorten the pause"))
        pause = (await services.script.expect(device=name, status=200))["at"] - first["at"]
        assert pause >= 16 if name == "throttled" else first["status"] == 401, (name, pause)


@long
async def apns_gets_a_new_connection_when_it_refuses_the_provider_token():
    for name, status in ("expired", 403), ("renewed", 429):
        services = await Services().start()
        server = await Meerkat(services.settings).start()
        phone = await services.phone(server, name, "apns")
        await phone.leave()
        (await client(server)).send(chat(phone.jid, "hello"))
        await services.script.expect(device=name, status=status, connections=1)
        await services.script.expect(device=name, status=200, connections=2)
        assert await server.metric('meerkat_push_wake_ups_total{result="failed"}') == 0


@long
async def only_a_final_answer_of_apns_or_fcm_deletes_a_registration():
    services = await Services().start()
    server = await Meerkat(services.settings).start()
    friend = await client(server)
    kept = {"proxied": "apns", "large": "apns", "moved": "fcm", "foreign": "fcm", "malformed": "fcm"}
    deleted = {"gone-iphone": "apns", "gone-android": "fcm"}
    for name, kind in (kept | deleted).items():
        await (await services.phone(server, name, kind)).leave()
        friend.send(chat(f"{name}@{server.domain}", "hello"))
        await services.script.expect(device=name)

    def has_logged_all():
        return (server.log().count("removing a push registration"), server.log().count("the push service refused")) == (2, 5)

    await lab.until(has_logged_all, server.log)
    for name in deleted | kept:
        friend.send(chat(f"{name}@{server.domain}", "again"))
    assert {(await services.script.expect(device=name))["tokenRequests"] for name in kept} == {1}
    assert not services.script.told()


@long
async def a_remote_room_notifies_a_hibernating_occupant_once():
    services = await Services().start()
    server = await Meerkat(f'{services.settings}modules.push.content = "body"\nmodules.push.grace_seconds = 0').start()
    other = await Meerkat("modules.muc.lock_new_rooms = false").start()
    friend, phone, room = await client(other), await services.phone(server, "juliet"), f"ball@conference.{other.domain}"
    desk = await client(server, "juliet")
    for party, nick in ((friend, "friend"), (desk, "juliet")):
        party.send(f"<presence to='{room}/{nick}'>{JOIN}</presence>")
        await party.expect("<subject")
    friend.send(f"<message to='{room}' type='groupchat'><body>before the phone joins</body></message>")
    await desk.expect("before the phone joins")
    without_history = JOIN.replace("/>", "><history maxstanzas='0'/></x>")
    await phone.wire.ask(f"<presence to='{room}/juliet'>{without_history}</presence>", "<subject")
    phone.wire.abort()
    desk.send(f"<message to='{room}' type='groupchat'><body>her own</body></message>")
    await friend.expect("her own")
    for body in ("one", "two"):
        friend.send(f"<message to='{room}' type='groupchat'><body>{body}</body></message>")
        await services.script.expect(device="juliet", body=body, count=1)
    assert not services.script.told()


@long
async def siskin_can_decrypt_its_notifications():
    server = await Meerkat("modules.muc.lock_new_rooms = false").start()
    phone, service, friend = await device(server), await device(server), await client(server)
    key, room = encode(bytes(range(16))), f"ball@conference.{server.domain}"
    extensions = (f"<encrypt xmlns='tigase:push:encrypt:0' alg='aes-128-gcm' max-size='400'>{key}</encrypt>"
                  "<priority xmlns='tigase:push:priority:0'/><jingle xmlns='tigase:push:jingle:0'/>")
    has(await phone.ask(f"<enable {PUSH} jid='{service.full}' node='n'>{extensions}</enable>"), "type='result'")
    friend.send(f"<presence to='{room}/Romeo'>{JOIN}</presence>")
    await friend.expect("<subject")
    switch = form({"muc#register_roomnick": "Juliet", "{http://tigase.org/protocol/muc}offline": "true"})
    has(await phone.ask(f"<query xmlns='jabber:iq:register'>{switch}</query>", room), "type='result'")
    await phone.leave()

    async def payload(stanza):
        friend.send(stanza)
        publish = await service.wire.expect("</pubsub></iq>")
        service.wire.send(f"<iq type='result' id='{attribute('id', publish[publish.rindex('<iq'):])}' to='{server.domain}'/>")
        assert len(data := text_of("encrypted", publish)) <= 400 and friend.user not in publish, publish
        return await lab.Script("aes_gcm", key=key, iv=attribute("iv", publish), data=data).expect()

    def call(action, inner=""):
        element = f"<{action} xmlns='urn:xmpp:jingle-message:0' id='c1'>{inner}</{action}>"
        return f"<message type='chat' to='{phone.jid}'>{element}</message>"

    assert await payload(chat(phone.jid, "hello")) == {"type": "chat", "sender": friend.jid, "message": "hello", "unread": 1}
    assert (await payload(chat(phone.jid, "ü" * 900, id="long")))["message"].startswith("ü" * 50)
    said = await payload(f"<message to='{room}' type='groupchat'><body>dance</body></message>")
    assert (said["type"], said["sender"], said["nickname"], said["message"]) == ("groupchat", room, "Romeo", "dance"), said
    ring = await payload(call("propose", "<description xmlns='urn:xmpp:jingle:apps:rtp:1' media='audio'/>"))
    assert (ring["type"], ring["sid"], ring["media"]) == ("call", "c1", ["audio"]), ring
    assert ring["sender"].startswith(f"{friend.jid}/"), ring
    assert (await payload(call("retract")))["message"] == "Missed call"


@long
async def a_wake_up_outlives_its_node():
    services = await Services().start()
    one, two, three = await meerkats(3, f"{services.settings}modules.push.unacknowledged_seconds = 300")
    friend, times = await client(one), []
    for number in range(10):
        phone = await services.phone(two, f"phone{number}")
        phone.wire.abort() if number % 2 else await phone.leave()
        sent = time.time()
        friend.send(chat(phone.jid, "hello"))
        times.append((await services.script.expect(device=phone.user))["at"] - sent)
    phone = await services.phone(three, "silent")
    friend.send(chat(phone.jid, "hello"))
    await phone.wire.expect("hello")
    await three.stop()
    await services.script.expect(device="silent", seconds=120)
    assert not services.script.told(), "nobody is woken twice"
    return f"from the sender to the push service {statistics.median(times) * 1000:.0f} ms, at most {max(times) * 1000:.0f}"


@long
async def a_room_notifies_members_on_all_nodes_once():
    services = await Services().start()
    nodes = await meerkats(3, f'{services.settings}modules.push.content = "body"\nmodules.push.unacknowledged_seconds = 2')
    friend, room, names = await client(nodes[0]), f"ball@conference.{nodes[0].domain}", []
    friend.send(f"<presence to='{room}/friend'>{JOIN}</presence>")
    owner, admin = (f"<query xmlns='http://jabber.org/protocol/muc#{role}'>{{}}</query>" for role in ("owner", "admin"))
    await friend.ask(room, owner.format(form({})), "result", type="set")
    phones = {}
    for number, node in enumerate(nodes):
        for state in ("offline", "hibernating", "silent"):
            names.append(f"{state}{number}")
            phone = phones[names[-1]] = await services.phone(node, names[-1])
            await friend.ask(room, admin.format(f"<item affiliation='member' jid='{phone.jid}'/>"), "result", type="set")
            await phone.wire.ask(f"<presence to='{room}/{phone.user}'>{JOIN}</presence>", "<subject")
    await friend.ask(room, owner.format(form({"muc#roomconfig_membersonly": 1})), "result", type="set")
    for number in range(3):
        phones[f"hibernating{number}"].wire.abort()
        await phones[f"offline{number}"].leave()
        await friend.expect(f"{room}/offline{number}", "unavailable")
    for body in ("one", "two"):
        friend.send(f"<message to='{room}' type='groupchat'><body>{body}</body></message>")
        for name in names:
            await services.script.expect(device=name, body=body)
    assert not services.script.told()


async def notify_until_rejections_expire(services, server, name):
    """Has a device refused for longer than `rejected_seconds = 1`."""
    friend, first = await client(server), None
    while True:
        friend.send(chat(f"{name}@{server.domain}", "hello"))
        refused = await services.script.expect(device=name, status=400)
        first = first or refused
        if refused["at"] - first["at"] > 1.5 or "removing a push registration" in server.log():
            return


@long
async def a_wrong_apns_environment_deletes_no_registration():
    services = await Services().start()
    wrong = services.settings.replace(f'apns.url = "https://{services.host}"', f'apns.url = "https://{services.host}/sandbox"')
    server = await Meerkat(wrong.replace(".p8", ".dev.p8", 1).replace('"KEY"', '"SANDBOX"') + "modules.push.rejected_seconds = 1").start()
    for name in "store", "store2":
        await (await services.phone(server, name, "apns")).leave()
        await notify_until_rejections_expire(services, server, name)
    (finding,) = await server.findings("push")
    assert finding.startswith("warning: APNs: the last") and "BadDeviceToken" in finding and "other environment" in finding
    assert await server.metric("meerkat_push_failing_vendors") == 1

    server.configure(services.settings)
    await server.ctl("restart")
    (await client(server)).send(chat(f"store@{server.domain}", "hello"))
    await services.script.expect(device="store", status=200)
    assert "removing a push registration" not in server.log()


@long
async def a_sandbox_key_is_never_sent_to_the_production_url():
    services, server = await Services().start(), Meerkat()
    server.configure(services.settings.replace("modules.push.apns.development_url", "#"))
    checked = subprocess.run([*server.command, "--check"], capture_output=True, text=True)
    assert checked.returncode == 1 and "modules.push.apns.development_url" in checked.stderr, checked


@long
async def a_bad_token_expires_while_apns_accepts_others():
    services = await Services().start()
    server = await Meerkat(services.settings + "modules.push.rejected_seconds = 1").start()
    for name in "good", "bad":
        await (await services.phone(server, name, "apns")).leave()
    friend = await client(server)
    friend.send(chat(f"good@{server.domain}", "hello"))
    await services.script.expect(device="good", status=200)

    def has_expired():
        friend.send(chat(f"bad@{server.domain}", "hello"))
        return "removing a push registration" in server.log()

    await lab.until(has_expired, server.log)
    assert len(services.script.told(device="bad")) > 1 and not await server.findings("push")


@long
async def an_unreachable_push_service_is_reported_once():
    services = await Services().start()
    server = await Meerkat(services.settings.replace(f'modules.push.ca = "{lab.CA}"', "")).start()
    friend = await client(server)
    for name in "first", "second":
        await (await services.phone(server, name, "apns")).leave()
        friend.send(chat(f"{name}@{server.domain}", "hello"))

    async def has_failed_twice():
        return [line for line in await server.findings("push") if "the last 1 " not in line]

    (finding,) = await lab.until(has_failed_twice, server.log)
    assert "modules.push.ca" in finding and server.log().count("failed to reach a push service") == 1
