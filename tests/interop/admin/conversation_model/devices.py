"""Client connections whose Stream Management (XEP-0198) the test controls."""
import asyncio
import itertools

from meerkat_tests.stream import ANSWER_SECONDS, Stream, name, text

SM = "urn:xmpp:sm:3"


async def authenticated(node, account):
    stream = await Stream.open(node.address, node.starttls, account.domain)
    await stream.start_tls(node.certificates.ca)
    await stream.authenticate(account.user, account.password)
    return stream


class Device:
    """Has carbons, and acknowledges only on demand. When it hibernates, it forgets the stanzas that it has not acknowledged."""

    def __init__(self, account, resource):
        self.account, self.resource = account, resource
        self.node = self._stream = self._resumption_id = None
        # The messages that the test has not taken yet.
        self.messages = []
        self._sent, self._acknowledged, self._unacknowledged = 0, 0, []
        self._ids = itertools.count()

    async def log_in(self, node):
        self.node, self._stream = node, await authenticated(node, self.account)
        await self._stream.bind(self.resource)
        await self._stream.ask("set", "<enable xmlns='urn:xmpp:carbons:2'/>")
        self._resumption_id = (await self._stream.exchange(f"<enable xmlns='{SM}' resume='true'/>")).attrib["id"]
        await self.send("<presence/>")

    async def read_until(self, is_wanted):
        async with asyncio.timeout(ANSWER_SECONDS):
            while not is_wanted(element := await self.read()):
                pass
        return element

    async def read(self):
        element = await self._stream.read()
        if name(element) in ("message", "presence", "iq"):
            self._unacknowledged.append(element)
        if name(element) == "message":
            self.messages.append(element)
        return element

    async def send(self, xml, is_answer=None):
        """Sends a stanza, and returns its answer once the server has counted it."""
        self._stream.send(xml)
        self._sent += 1
        answer = is_answer and await self.read_until(is_answer)
        await self.synchronize()
        return answer

    async def ask(self, payload, to=None):
        id, address = f"iq{next(self._ids)}", f" to='{to}'" if to else ""
        answer = await self.send(f"<iq type='set' id='{id}'{address}>{payload}</iq>",
                                 lambda element: name(element) == "iq" and element.get("id") == id)
        assert answer.get("type") == "result", text(answer)

    async def synchronize(self):
        """Waits until the server has counted exactly the stanzas that were sent."""
        self._stream.send(f"<r xmlns='{SM}'/>")
        answer = await self.read_until(lambda element: name(element) == "a" and int(element.get("h")) >= self._sent)
        assert int(answer.get("h")) == self._sent

    async def acknowledge(self):
        self._acknowledged += len(self._unacknowledged)
        self._unacknowledged = []
        self._stream.send(f"<a xmlns='{SM}' h='{self._acknowledged}'/>")
        await self.synchronize()

    def disconnect(self):
        if self._stream:
            self._stream.abort()

    async def resume(self, node):
        """The server must repeat each unacknowledged stanza, or its tombstone, under the same number."""
        self.node, self._stream = node, await authenticated(node, self.account)
        answer = await self._stream.exchange(f"<resume xmlns='{SM}' previd='{self._resumption_id}' h='{self._acknowledged}'/>")
        assert (name(answer), answer.get("h")) == ("resumed", str(self._sent)), text(answer)
        forgotten, self._unacknowledged = self._unacknowledged, []
        for before in forgotten:
            again = await self.read_until(lambda element: name(element) not in ("r", "a"))
            assert identity(again) == identity(before), f"{text(again)} has the number of {text(before)}"


def identity(stanza):
    return name(stanza), stanza.get("id"), stanza.get("from")
