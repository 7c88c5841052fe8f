"""Streams as text, for what no library would send, and a server that is played by a check."""
import asyncio
import base64
import contextlib
import re
import ssl

import lab

TLS, SASL = "xmlns='urn:ietf:params:xml:ns:xmpp-tls'", "xmlns='urn:ietf:params:xml:ns:xmpp-sasl'"
SM, FEATURES = "xmlns='urn:xmpp:sm:3'", "</stream:features>"
JOIN = "<x xmlns='http://jabber.org/protocol/muc'/>"


def header(content, **attributes):
    named = " ".join(f"{name.rstrip('_')}='{value}'" for name, value in attributes.items())
    return (f"<stream:stream xmlns='jabber:{content}' xmlns:stream='http://etherx.jabber.org/streams' "
            f"xmlns:db='jabber:server:dialback' version='1.0' {named}>")


def context(side, pem=None):
    made = ssl.SSLContext(side)
    made.check_hostname, made.verify_mode = False, ssl.CERT_NONE
    if pem:
        made.load_cert_chain(pem)
    return made


def chat(to, body, sender=None, id=None, more=""):
    sender = f" from='{sender}'" if sender else ""
    return f"<message type='chat' to='{to}' id='{id or body}'{sender}><body>{body}</body>{more}</message>"


class Wire:
    def __init__(self, reader, writer):
        self.reader, self.writer, self.text = reader, writer, ""

    @classmethod
    async def open(cls, address, port):
        return cls(*await asyncio.open_connection(address, port))

    @classmethod
    async def secured(cls, address, port, head, domain, pem=None):
        wire = await cls.open(address, port)
        await wire.ask(head, FEATURES)
        await wire.ask(f"<starttls {TLS}/>", "<proceed[^>]*>")
        await wire.writer.start_tls(context(ssl.PROTOCOL_TLS_CLIENT, pem), server_hostname=domain)
        wire.head, wire.features = head, await wire.ask(head, FEATURES)
        return wire

    @classmethod
    async def to_server(cls, server, domain=None):
        domain = domain or server.domain
        return await cls.secured(server.address, 5222, header("client", to=domain), domain)

    async def register(self, user):
        await self.ask(f"<iq type='set' id='register'><query xmlns='jabber:iq:register'><username>{user}</username>"
                       "<password>secret</password></query></iq>", "id=.register.")

    async def authenticate(self, mechanism, response=""):
        await self.ask(f"<auth {SASL} mechanism='{mechanism}'>{base64.b64encode(response.encode()).decode() or '='}</auth>", "<success")
        await self.ask(self.head, FEATURES)

    async def log_in(self, user):
        await self.register(user)
        await self.authenticate("PLAIN", f"\0{user}\0secret")
        await self.ask("<iq type='set' id='b'><bind xmlns='urn:ietf:params:xml:ns:xmpp-bind'><resource>r</resource></bind></iq>", "</jid>")

    def send(self, text):
        self.writer.write(text.encode())

    async def read(self):
        """False at the end of the connection."""
        with contextlib.suppress(OSError):
            more = await self.reader.read(1 << 16)
            self.text += more.decode(errors="replace")
            return bool(more)

    async def expect(self, pattern, seconds=lab.PATIENCE):
        """Gives all that came up to the end of the pattern."""
        with contextlib.suppress(TimeoutError):
            async with asyncio.timeout(seconds):
                while not re.search(pattern, self.text) and await self.read():
                    pass
        found = re.search(pattern, self.text)
        assert found, f"no {pattern} in {self.text[-700:]!r}"
        taken, self.text = self.text[:found.end()], self.text[found.end():]
        return taken

    async def ask(self, text, pattern):
        self.send(text)
        return await self.expect(pattern)

    def abort(self):
        self.writer.transport.abort()


class Scripted:
    """Takes every stream and confirms the dialback key `good`. The rest is up to its check."""

    def __init__(self, offers=f"<sm {SM}/>", external="success", **certificate):
        self.domain, self.address = lab.new_host("scripted")
        self.pem = lab.certificate(self.domain, usage="serverAuth", **certificate)
        self.offers, self.external, self.streams, self.calls = offers, external, asyncio.Queue(), 0
        self.jid, self._context = f"romeo@{self.domain}", context(ssl.PROTOCOL_TLS_SERVER, self.pem)

    async def start(self):
        self.server = await asyncio.start_server(self._take, self.address, 5269, backlog=1024)
        return self

    async def stream(self):
        return await asyncio.wait_for(self.streams.get(), lab.PATIENCE)

    async def call(self, server, authenticates=True, domain=None):
        head = header("server", to=server.domain, from_=domain or self.domain)
        wire = await Wire.secured(server.address, 5269, head, server.domain, self.pem)
        if authenticates:
            await wire.authenticate("EXTERNAL")
        return wire

    async def _take(self, reader, writer):
        self.calls += 1
        wire = Wire(reader, writer)

        async def offer(features):
            await wire.expect("<stream:stream[^>]*>")
            wire.send(f"{header('server', id='1')}<stream:features>{features}{FEATURES}")

        await offer(f"<starttls {TLS}/>")
        await wire.expect("<starttls[^>]*>")
        wire.send(f"<proceed {TLS}/>")
        await writer.start_tls(self._context)
        await offer(f"<mechanisms {SASL}><mechanism>EXTERNAL</mechanism></mechanisms>{self.offers}")
        proof = await wire.expect("</auth>|</db:\\w+>")
        if dialback := re.search("<db:(\\w+) from=(\\S+) to=('.*?')(.*?)>(.*?)<", proof):
            name, theirs, ours, rest, key = dialback.groups()
            wire.send(f"<db:{name} from={ours} to={theirs}{rest} type='{'valid' if name == 'result' or key == 'good' else 'invalid'}'/>")
            if name == "verify":
                return
        else:
            wire.send(f"<{self.external} {SASL}/>")
            await offer(self.offers)
        if SM in self.offers:
            await wire.expect("<enable[^>]*>")
            wire.send(f"<enabled {SM}/>")
        self.streams.put_nowait(wire)
