"""A blocking session on `stream.Stream`, for the suites that run without slixmpp."""
import asyncio
import ssl

from .stream import ANSWER_SECONDS, Stream, name, text

# For servers with a self-signed certificate.
TRUSTING = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
TRUSTING.check_hostname, TRUSTING.verify_mode = False, ssl.CERT_NONE


class Client:
    """Logs in, and sends initial presence. With the token of an invitation, it creates the account first."""

    def __init__(self, address, user, password, domain="localhost", port=5222, invitation=None):
        self._loop = asyncio.new_event_loop()
        self._stream = self._run(Stream.open(address, port, domain))
        self._run(self._stream.start_tls(TRUSTING))
        if invitation:
            self.ask("set", f"<preauth xmlns='urn:xmpp:pars:0' token='{invitation}'/>")
            self._run(self._stream.register(user, password))
        self._run(self._stream.authenticate(user, password))
        self.ask("set", "<bind xmlns='urn:ietf:params:xml:ns:xmpp-bind'/>")
        self.send("<presence/>")
        self._read_until(lambda element: name(element) == "presence")

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.close()

    def close(self):
        self.send("</stream:stream>")
        self._stream.abort()
        # The transport closes its socket in the next iteration of the loop.
        self._run(asyncio.sleep(0))
        self._loop.close()

    def send(self, xml):
        self._stream.send(xml)

    def ask(self, kind, payload, to=None):
        """Sends an IQ request, and returns its result and the stanzas that arrived before it."""
        return self._run(self._stream.ask(kind, payload, to)), self._stream.others

    def wait_for(self, part):
        """Reads until a stanza contains this text. Raises `OSError` if the stream ends first."""
        self._read_until(lambda element: part in text(element))

    def read_to_end(self):
        """Returns the description of the stream's next end: its error, its closing tag, or the closed connection."""
        try:
            self._read_until(lambda _: False)
        except ConnectionError as end:
            return str(end)

    def _read_until(self, is_wanted):
        async def read():
            while not is_wanted(await self._stream.read()):
                pass

        self._run(asyncio.wait_for(read(), ANSWER_SECONDS))

    def _run(self, coroutine):
        return self._loop.run_until_complete(coroutine)
