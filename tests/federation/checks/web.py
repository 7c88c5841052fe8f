"""WebSocket and BOSH as aiohttp speaks them. Whatever comes must be XML that stands alone."""
import asyncio
import itertools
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
        posted = await session.post(f"http://{server.address}:5280/http-bind", headers={"Origin": "https://foe.example"})
        assert refusal.status == posted.status == 403
        assert ">PLAIN<" not in (await websocket(session, server, "ws://{}:5280", headers=forwarded))[1]
        socket, features = await websocket(proxy, server, "ws://{}:5280", headers=forwarded)
        assert "-PLUS" not in features
        await ask(socket, Device(server, user).request("PLAIN", f"\0{user}\0secret"), "<bound")
        has(await server.ctl("--json session listSessions"), "192.0.2.252")
        await ask(socket, alone(chat(server.domain, "forged", f"other@{server.domain}/r")), "<invalid-from")


@short
async def transports_that_are_off_are_not_linked():
    server = await Meerkat("modules.websocket.enabled = false\nmodules.bosh.enabled = false").start()
    async with http() as session:
        assert await (await session.get(f"http://{server.domain}:5280/.well-known/host-meta.json")).json() == {"links": []}
        for path in ("ws-xmpp", "http-bind"):
            assert (await session.get(f"http://{server.domain}:5280/{path}")).status == 404


class Bosh:
    """Each request goes to the next node."""

    def __init__(self, session, nodes):
        self.session, self.nodes, self.rid, self.sid = session, itertools.cycle(nodes), 100, ""

    async def post(self, content="", more="", rid=None):
        self.rid += rid is None
        body = (f"<body xmlns='http://jabber.org/protocol/httpbind' xmlns:xmpp='urn:xmpp:xbosh' rid='{rid or self.rid}' "
                f"{self.sid} {more}>{content}</body>")
        fromstring(answer := await (await self.session.post(f"https://{next(self.nodes).address}:5443/http-bind", data=body)).text())
        return answer

    async def ask(self, content, wanted, more=""):
        answer = await self.post(content, more)
        self.sid = self.sid or f"sid='{attribute('sid', answer)}'"
        while wanted not in answer:
            assert "terminate" not in answer, answer
            answer = await self.post()
        return answer


async def by_bosh(nodes):
    friend = await client(nodes[0])
    async with http() as session, asyncio.timeout(lab.PATIENCE):
        page, plain = Bosh(session, nodes), encode(f"\0{friend.user}\0secret")
        await page.ask("", "mechanisms", f"to='{nodes[0].domain}' hold='1' wait='2' ver='1.11' xmpp:version='1.0'")
        await page.ask(f"<auth {SASL} mechanism='PLAIN'>{plain}</auth>", "<success")
        await page.ask("", "xmpp-bind", "xmpp:restart='true'")
        bind = "<iq type='set' id='b'><bind xmlns='urn:ietf:params:xml:ns:xmpp-bind'><resource>page</resource></bind></iq>"
        await page.ask(alone(bind), "</jid>")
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
