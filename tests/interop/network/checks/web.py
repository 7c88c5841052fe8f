"""WebSocket and BOSH as aiohttp speaks them. Whatever comes must be XML that stands alone."""
import asyncio
import itertools
import re
from xml.etree.ElementTree import fromstring

import aiohttp

import lab
from checks import long, short
from clients import client
from devices import Device, attribute, device, encode, has
from servers import Meerkat, meerkats
from wire import SASL, SM, chat

FRAMING = "xmlns='urn:ietf:params:xml:ns:xmpp-framing'"


def http(source="192.0.2.1"):
    return aiohttp.ClientSession(connector=aiohttp.TCPConnector(ssl=False, local_addr=(source, 0)))


def alone(stanza):
    return stanza.replace(" ", " xmlns='jabber:client' ", 1)


async def ask(socket, text, wanted):
    if text:
        await socket.send_str(text)
    while True:
        assert fromstring(frame := await socket.receive_str(timeout=lab.PATIENCE)).tag.startswith("{"), frame
        if wanted in frame:
            return frame


async def websocket(session, server, place="wss://{}:5443", **options):
    socket = await session.ws_connect(f"{place.format(server.address)}/ws-xmpp", protocols=["xmpp"], **options)
    return socket, await ask(socket, f"<open {FRAMING} to='{server.domain}' version='1.0'/>", "features")


@short
async def websocket_carries_a_session():
    server = await Meerkat().start()
    phone, friend = await device(server), await client(server)
    async with http() as session:
        links = await (await session.get(f"https://{server.domain}:5443/.well-known/host-meta.json")).text()
        has(links, f"wss://{server.domain}:5443/ws-xmpp", "/http-bind")
        socket, features = await websocket(session, server)
        assert "starttls" not in features
        await ask(socket, phone.request("PLAIN", f"\0{phone.user}\0secret", f"<resume {SM} h='0' previd='{phone.previd}'/>"), "<resumed")
        for body in ("ä>", "é" * 100, "😀" * 30_000):
            await socket.ping()
            await ask(socket, alone(chat(phone.full, body, id="echo")), body[:-1])
        for number in range(200):
            friend.send(chat(phone.full, f"n{number}"))
        for number in range(200):
            has(await ask(socket, None, "<body>"), f">n{number}<")
        has(await ask(socket, alone(chat(phone.full, "reloaded", f"{phone.jid}/new")), "reloaded"), f"from='{phone.full}'")
        await ask(socket, f"<close {FRAMING}/>", "<close")
        assert (await socket.receive(lab.PATIENCE)).data == 1000

        for frame in ("no XML", "<iq xmlns='jabber:client'>", "<a></b>", "<!DOCTYPE a>", f"<a>{'x' * 20_000}</a>"):
            socket, _ = await websocket(session, server)
            await ask(socket, frame, "<stream:error")
            await ask(socket, None, "<close")


@short
async def only_listed_pages_and_trusted_proxies_are_believed():
    server = await Meerkat('modules.websocket.origins = ["https://friend.example"]').start()
    user, forwarded = (await device(server)).user, {"X-Forwarded-For": "192.0.2.251, 192.0.2.252", "X-Forwarded-Proto": "https"}
    async with http() as session, http(lab.PROXY) as proxy:
        await websocket(session, server, origin="https://friend.example")
        refusal, = await asyncio.gather(websocket(session, server, origin="https://foe.example"), return_exceptions=True)
        posted = await session.post(f"https://{server.address}:5443/http-bind", headers={"Origin": "https://foe.example"})
        assert refusal.status == posted.status == 403
        assert (await session.post(f"http://{server.address}:5280/http-bind", headers=forwarded)).status == 403
        socket, features = await websocket(proxy, server, "ws://{}:5280", headers=forwarded)
        assert "-PLUS" not in features
        await ask(socket, Device(server, user).request("PLAIN", f"\0{user}\0secret"), "<bound")
        has(await server.ctl("--json session listSessions"), "192.0.2.252")
        await ask(socket, alone(chat(server.domain, "forged", f"other@{server.domain}/r")), "<invalid-from")


@long
async def transports_that_are_off_are_not_linked():
    server = await Meerkat("modules.websocket.enabled = false\nmodules.bosh.enabled = false").start()
    async with http() as session:
        assert await (await session.get(f"http://{server.domain}:5280/.well-known/host-meta.json")).json() == {"links": []}
        for path in ("ws-xmpp", "http-bind"):
            assert (await session.get(f"http://{server.domain}:5280/{path}")).status == 404


def slot_request(size, purpose=""):
    return f"<request xmlns='urn:xmpp:http:upload:0' filename='a.png' size='{size}'>{purpose}</request>"


async def upload(session, slot):
    """Fills a slot of two bytes, and returns the URL that serves the file."""
    put, get = (attribute("url", re.search(f"<{name} .*?>", slot)[0]).replace("&amp;", "&") for name in ("put", "get"))
    assert (await session.put(put, data=b"QR")).status == 201
    return get


@long
async def an_account_keeps_its_newest_profile_files():
    server = await Meerkat().start()
    juliet, service = await client(server), f"upload.{server.domain}"
    profile = slot_request(2, "<profile xmlns='urn:xmpp:http:upload:purpose:0'/>")
    async with http() as session:
        ordinary = await upload(session, await juliet.ask(service, slot_request(2), "<slot"))
        avatars = [await upload(session, await juliet.ask(service, profile, "<slot")) for _ in range(11)]
        for _ in range(20):
            await juliet.ask(service, profile, "<slot")
        assert [(await session.get(url)).status for url in (ordinary, *avatars)] == [200] + 2 * [404] + 9 * [200]
    files = await server.data(f"upload list --user {juliet.jid}")
    assert len(files) == 1 + 9 + 9 and [file["url"] for file in files if file.get("expires")] == [ordinary], files


class Bosh:
    """Each request goes to the next node."""

    def __init__(self, session, nodes, place="https://{}:5443"):
        self.session, self.nodes, self.rid, self.sid = session, itertools.cycle(nodes), 100, ""
        self.place = place

    async def post(self, content="", more="", rid=None):
        self.rid += rid is None
        body = (f"<body xmlns='http://jabber.org/protocol/httpbind' xmlns:xmpp='urn:xmpp:xbosh' rid='{rid or self.rid}' "
                f"{self.sid} {more}>{content}</body>")
        response = await self.session.post(f"{self.place.format(next(self.nodes).address)}/http-bind", data=body)
        fromstring(answer := await response.text())
        assert response.status == (503 if "httpbind' type='error'" in answer else 200), (response.status, answer)
        return answer

    async def ask(self, content, wanted, more=""):
        answer = await self.post(content, more)
        self.sid = self.sid or f"sid='{attribute('sid', answer)}'"
        while wanted not in answer:
            assert "terminate" not in answer, answer
            answer = await self.post()
        return answer

    async def authenticate(self, friend, wait=2):
        plain = encode(f"\0{friend.user}\0secret")
        await self.ask("", "mechanisms", f"to='{friend.server.domain}' hold='1' wait='{wait}' ver='1.11' xmpp:version='1.0'")
        await self.ask(f"<auth {SASL} mechanism='PLAIN'>{plain}</auth>", "<success")
        await self.ask("", "xmpp-bind", "xmpp:restart='true'")
        return self

    async def log_in(self, friend, wait=2):
        """As the resource `page` of the friend's account."""
        await self.authenticate(friend, wait)
        bind = "<iq type='set' id='b'><bind xmlns='urn:ietf:params:xml:ns:xmpp-bind'><resource>page</resource></bind></iq>"
        await self.ask(alone(bind), "</jid>")
        return self


async def by_bosh(nodes):
    friend = await client(nodes[0])
    async with http() as session, asyncio.timeout(lab.PATIENCE):
        page = await Bosh(session, nodes).log_in(friend)
        friend.send(chat(f"{friend.jid}/page", "held"))
        assert await page.ask("", "held") == await page.post(rid=page.rid), "an answer that was lost is given again"
        page.rid += 2
        await asyncio.gather(page.post(alone(chat(friend.full, "second")), rid=page.rid),
                             page.post(alone(chat(friend.full, "first")), rid=page.rid - 1))
        has(await friend.expect("<body>"), "first")
        has(await page.post(alone(chat(friend.full, "last")), "type='terminate'"), "terminate")
        await friend.expect(">last<")
        has(await page.post(), "terminate")
        has(await page.post("<broken"), "terminate")
        page.sid = "sid='none'"
        has(await page.post(), "item-not-found")


@short
async def bosh_keeps_the_order_and_repeats_answers():
    await by_bosh(await meerkats(1))


@long
async def bosh_is_served_by_any_node():
    await by_bosh(await meerkats(3))


@long
async def a_bosh_session_outlasts_large_cdata_and_a_refused_namespace():
    server = await Meerkat().start()
    friend = await client(server)
    async with http() as session, asyncio.timeout(lab.PATIENCE):
        page = await Bosh(session, [server]).log_in(friend)
        content = (f"<message to='{friend.full}'><body><![CDATA[{'<td>1</td>' * 15_000}last]]></body></message>"
                   f"<message to='{friend.full}'><x xmlns='a b'/></message>")
        await page.ask(content, "a namespace name is not a valid URI")
        await friend.expect("last</body>")


@long
async def a_bosh_request_to_repeat_gets_status_503():
    """strophe.js repeats a request only after a 5xx status, which `Bosh.post` checks."""
    server = await Meerkat().start()
    async with http() as session:
        page = await Bosh(session, [server]).log_in(await client(server))
        answers = await asyncio.gather(*(page.post(rid=page.rid + 1) for _ in range(2)))
        assert sorted("type='error'" in answer for answer in answers) == [False, True], answers


@long
async def a_replaced_bosh_session_is_told_why():
    """The session is replaced between two requests, while its last answer is unconfirmed."""
    server = await Meerkat().start()
    friend = await client(server)
    async with http() as session:
        first = await Bosh(session, [server]).log_in(friend)
        await first.ask(alone("<presence />"), "<presence")
        second = await Bosh(session, [server]).log_in(friend)
        has(await first.post(), "remote-stream-error", "<conflict")
        id = attribute("id", await second.ask(f"<enable {SM} resume='true'/>", "<enabled"))
        third = await Bosh(session, [server]).authenticate(friend)
        await third.ask(f"<resume {SM} previd='{id}' h='0'/>", "<resumed")
        has(await second.post(), "remote-stream-error", "<conflict")


@long
async def empty_bosh_requests_are_keepalives():
    server = await Meerkat("c2s.ping_after_seconds = 10").start()
    async with http() as session:
        page = await Bosh(session, [server]).log_in(await client(server), wait=1)
        for _ in range(13):
            assert "<iq" not in (answer := await page.post()) and "terminate" not in answer, answer


@long
async def a_hidden_tab_keeps_its_bosh_session():
    """Chrome runs the timers of a hidden tab once a minute."""
    server = await Meerkat().start()
    friend = await client(server)
    async with http() as session:
        page = await Bosh(session, [server]).log_in(friend)
        await page.ask(alone("<presence />"), "<presence")
        await asyncio.sleep(65)
        friend.send(chat(f"{friend.jid}/page", "still here"))
        await page.ask("", "still here")


async def read_pipelined_pages(friend, send, receive):
    """Requests 2.4 MB of archive pages and a ping ahead of all acknowledgements (delivery: no-self-wait)."""
    for number in range(5):
        friend.send(chat(friend.full, "a" * 20_000, id=f"long{number}"))
    await friend.expect("id='long4'")
    queries = [alone(f"<iq type='set' id='q{number}'><query xmlns='urn:xmpp:mam:2'/></iq>") for number in range(24)]
    await send([f"<enable {SM}/>", *queries, alone("<iq type='get' id='ping'><ping xmlns='urn:xmpp:ping'/></iq>")])
    stanzas = []
    while len(stanzas) < 24 * 6 + 1:
        for element in await receive():
            if element.tag.startswith("{jabber:client}"):
                stanzas.append(element)
            elif element.tag == "{urn:xmpp:sm:3}r":
                await send([f"<a {SM} h='{len(stanzas)}'/>"])
    answers = [stanza.get("id") for stanza in stanzas if stanza.get("type") == "result"]
    assert answers == [*(f"q{number}" for number in range(24)), "ping"], answers


@long
async def pipelined_requests_are_answered_over_websocket():
    server = await Meerkat().start()
    friend = await client(server)
    async with http() as session, asyncio.timeout(lab.PATIENCE):
        socket, _ = await websocket(session, server)
        bind = "<bind xmlns='urn:xmpp:bind:0'/>"
        await ask(socket, Device(server, friend.user).request("PLAIN", f"\0{friend.user}\0secret", bind), "<bound")

        async def send(elements):
            for element in elements:
                await socket.send_str(element)

        async def receive():
            return [fromstring(await socket.receive_str())]

        await read_pipelined_pages(friend, send, receive)


@long
async def pipelined_requests_are_answered_over_bosh():
    server = await Meerkat().start()
    friend, unsent = await client(server), []
    async with http() as session, asyncio.timeout(lab.PATIENCE):
        page = await Bosh(session, [server]).log_in(friend)

        async def send(elements):
            unsent.extend(elements)

        async def receive():
            content = "".join(unsent)
            unsent.clear()
            return fromstring(await page.post(content))

        await read_pipelined_pages(friend, send, receive)
