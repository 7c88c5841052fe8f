"""A client connection that sends nothing by itself, for tests that control acknowledgements and reconnection."""
import asyncio
import base64
import collections
import itertools
import ssl
from xml.etree import ElementTree

ANSWER_SECONDS = 20
_ids = itertools.count()


class Refused(Exception):
    """The server answered a login step or a request with an error."""


def name(element):
    return element.tag.rpartition("}")[2]


def text(element):
    return ElementTree.tostring(element, encoding="unicode")


class Stream:
    """Every method raises `OSError` if the stream ends or the server does not answer in time."""

    def __init__(self, reader, writer, domain):
        self._reader, self._writer, self._domain = reader, writer, domain
        # Stanzas that arrived while `ask` waited for its answer.
        self.others = []

    @classmethod
    async def open(cls, address, port, domain, tls=None):
        """`tls` is an `SSLContext` for direct TLS."""
        stream = cls(*await asyncio.wait_for(asyncio.open_connection(address, port, ssl=tls), ANSWER_SECONDS), domain)
        try:
            await stream._restart()
        except BaseException:
            stream.abort()
            raise
        return stream

    async def start_tls(self, trust, certificate=None):
        """`trust` is a CA file or an `SSLContext`. `certificate` is a file with the client's key and chain."""
        context = trust if isinstance(trust, ssl.SSLContext) else ssl.create_default_context(cafile=trust)
        if certificate:
            context.load_cert_chain(certificate)
        await self.exchange("<starttls xmlns='urn:ietf:params:xml:ns:xmpp-tls'/>")
        await self._writer.start_tls(context, server_hostname=self._domain)
        await self._restart()

    async def register(self, user, password):
        await self.ask("set", f"<query xmlns='jabber:iq:register'><username>{user}</username>"
                              f"<password>{password}</password></query>")

    async def authenticate(self, user, password):
        await self._authenticate("PLAIN", base64.b64encode(f"\0{user}\0{password}".encode()).decode())

    async def authenticate_anonymously(self):
        await self._authenticate("ANONYMOUS", "=")

    async def authenticate_externally(self, authzid=""):
        await self._authenticate("EXTERNAL", base64.b64encode(authzid.encode()).decode() or "=")

    async def _authenticate(self, mechanism, response):
        answer = await self.exchange(f"<auth xmlns='urn:ietf:params:xml:ns:xmpp-sasl' mechanism='{mechanism}'>{response}</auth>")
        if name(answer) != "success":
            raise Refused(text(answer))
        await self._restart()

    async def bind(self, resource):
        await self.ask("set", f"<bind xmlns='urn:ietf:params:xml:ns:xmpp-bind'><resource>{resource}</resource></bind>")

    async def ask(self, kind, payload, to=None):
        """Sends an IQ request and returns its result."""
        request_id, address = f"ask{next(_ids)}", f" to='{to}'" if to else ""
        self.others = []
        self.send(f"<iq type='{kind}' id='{request_id}'{address}>{payload}</iq>")
        async with asyncio.timeout(ANSWER_SECONDS):
            while (answer := await self.read()).get("id") != request_id:
                self.others.append(answer)
        if answer.get("type") != "result":
            raise Refused(text(answer))
        return answer

    async def exchange(self, xml):
        self.send(xml)
        return await asyncio.wait_for(self.read(), ANSWER_SECONDS)

    def send(self, xml):
        if not self._writer.is_closing():
            self._writer.write(xml.encode())

    async def read(self):
        """Returns the next top-level element."""
        while not self._elements:
            data = await self._reader.read(1 << 16)
            if not data:
                raise ConnectionError("the connection was closed")
            self._parse(data)
        element = self._elements.popleft()
        if name(element) in ("error", "stream"):
            raise ConnectionError(f"the stream ended: {[name(child) for child in element]}")
        return element

    def abort(self):
        self._writer.transport.abort()

    async def _restart(self):
        self._parser, self._elements, self._open = ElementTree.XMLPullParser(("start", "end")), collections.deque(), []
        self.features = await self.exchange("<stream:stream xmlns:stream='http://etherx.jabber.org/streams' "
                                            f"xmlns='jabber:client' version='1.0' to='{self._domain}'>")

    def _parse(self, data):
        self._parser.feed(data)
        # Expat 2.6 may hold back complete elements until more data arrives.
        if hasattr(self._parser, "flush"):
            self._parser.flush()
        for event, element in self._parser.read_events():
            if event == "start":
                self._open.append(element)
                continue
            self._open.pop()
            if len(self._open) == 1:
                self._open[0].remove(element)
            if len(self._open) <= 1:
                self._elements.append(element)
