"""An XMPP client of the barest kind, with TLS and stream management."""
import asyncio
import base64
import ssl
from xml.etree.ElementTree import XMLPullParser

PASSWORD = "secret"
HEADER = "<stream:stream xmlns='jabber:client' xmlns:stream='http://etherx.jabber.org/streams' to='{}' version='1.0'>"
CLIENT, SM = "{jabber:client}", "{urn:xmpp:sm:3}"
TLS, SASL, BIND = "urn:ietf:params:xml:ns:xmpp-tls", "urn:ietf:params:xml:ns:xmpp-sasl", "urn:ietf:params:xml:ns:xmpp-bind"

# Servers of the rehearsal have signed their certificates themselves.
TRUSTING = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
TRUSTING.check_hostname, TRUSTING.verify_mode = False, ssl.CERT_NONE


class Ended(Exception):
    """The server has closed the stream, or refused something."""


class Client:
    @classmethod
    async def login(cls, address, name, domain="localhost", port=5222):
        """A stream of an account's, without a session."""
        client = cls()
        client._domain = domain
        client._reader, client._writer = await asyncio.open_connection(address, port)
        try:
            await client._open()
            await client.ask(f"<starttls xmlns='{TLS}'/>", f"{{{TLS}}}proceed")
            await client._writer.start_tls(TRUSTING)
            await client._open()
            plain = base64.b64encode(f"\0{name}\0{PASSWORD}".encode()).decode()
            await client.ask(f"<auth xmlns='{SASL}' mechanism='PLAIN'>{plain}</auth>", f"{{{SASL}}}success")
            await client._open()
        except BaseException:
            client.close()
            raise
        return client

    async def bind(self, resource):
        """A session that may be resumed; gives the id for it."""
        await self.ask(f"<iq type='set' id='b'><bind xmlns='{BIND}'><resource>{resource}</resource></bind></iq>", CLIENT + "iq")
        enabled = await self.ask("<enable xmlns='urn:xmpp:sm:3' resume='true'/>", SM + "enabled")
        return enabled.get("id")

    async def resume(self, session, handled):
        """Whether the session is there again; else another one may be bound."""
        request = f"<resume xmlns='urn:xmpp:sm:3' previd='{session}' h='{handled}'/>"
        answer = await self.ask(request, SM + "resumed", SM + "failed")
        return answer.tag == SM + "resumed"

    async def ask(self, text, *wanted):
        self.send(text)
        while (element := await self.next()).tag not in wanted:
            if element.tag.endswith(("}failure", "}error")):
                raise Ended(element.tag)
        if element.get("type") == "error":
            raise Ended(element.tag)
        return element

    def send(self, text):
        self._writer.write(text.encode())

    async def next(self):
        """The next element of the stream."""
        while True:
            for event, element in self._parser.read_events():
                self._depth += 1 if event == "start" else -1
                if event == "start" and self._depth == 1:
                    self._root = element
                elif event == "end" and self._depth == 1:
                    self._root.clear()
                    return element
                elif event == "end" and self._depth == 0:
                    raise Ended("the stream is closed")
            data = await self._reader.read(65536)
            if not data:
                raise Ended("the connection is closed")
            self._parser.feed(data)

    def close(self):
        self._writer.close()

    async def _open(self):
        self._parser, self._depth = XMLPullParser(("start", "end")), 0
        self.send(HEADER.format(self._domain))
        await self.next()
