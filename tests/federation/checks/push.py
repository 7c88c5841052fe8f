"""Wake-ups (XEP-0357): by the gateway, and by the push service of another server."""
import json
import statistics
import time

import lab
from checks import long, short
from clients import client
from devices import command, device, field, form, has
from servers import Meerkat, meerkats
from wire import JOIN, SM, Scripted, chat

PUSH = "xmlns='urn:xmpp:push:0'"


class Services:
    async def start(self):
        self.host, address = lab.new_host("push")
        apple, google, account = (lab.FOLDER / f"{self.host}.{ending}" for ending in ("p8", "key", "json"))
        lab.shell(f"openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out {apple}; openssl genpkey -algorithm RSA -out {google}")
        account.write_text(json.dumps({"project_id": "app", "client_email": "push@app.example", "private_key": google.read_text(),
                                       "token_uri": f"https://{self.host}/token"}))
        self.script = lab.Script("push_services", address=address, host=self.host, pem=lab.certificate(self.host), apple=apple, google=google)
        self.keys = await self.script.expect()
        self.settings = f"""modules.push.ca = "{lab.CA}"
modules.push.apns = {{ key = "{apple}", key_id = "KEY", team_id = "TEAM", topic = "example.app", url = "https://{self.host}" }}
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
    await lab.until(lambda: "knows a device no more" in server.log(), "the end of a registration")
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


@short
async def silence_and_mentions_wake_and_acknowledgements_do_not():
    services = await Services().start()
    server = await Meerkat(f'{services.settings}modules.push.content = "body"\nmodules.push.unacknowledged_seconds = 3').start()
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
