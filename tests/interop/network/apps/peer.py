"""An authenticated stream whose stanzas are parsed, so that a check can search them by path as an app does."""
import asyncio
import uuid
from xml.etree import ElementTree

import lab

PREFIXES = {
    "": "jabber:client",
    "data": "jabber:x:data",
    "delay": "urn:xmpp:delay",
    "forward": "urn:xmpp:forward:0",
    "info": "http://jabber.org/protocol/disco#info",
    "items": "http://jabber.org/protocol/disco#items",
    "mam": "urn:xmpp:mam:2",
    "muc": "http://jabber.org/protocol/muc#user",
    "photo": "vcard-temp:x:update",
    "pubsub": "http://jabber.org/protocol/pubsub",
    "roster": "jabber:iq:roster",
    "rsm": "http://jabber.org/protocol/rsm",
    "sid": "urn:xmpp:sid:0",
}


def find(element, path):
    return element.find(path, PREFIXES)


def find_all(element, path):
    return element.findall(path, PREFIXES)


def text(element):
    return ElementTree.tostring(element, encoding="unicode")


def fields(element):
    """The first data form below the element, as a dictionary of value lists."""
    found = find_all(find(element, ".//data:x"), "data:field")
    return {field.get("var"): [value.text or "" for value in find_all(field, "data:value")] for field in found}


def submit(values):
    def field(var, value):
        listed = value if isinstance(value, list) else [value]
        return f"<field var='{var}'>{''.join(f'<value>{one}</value>' for one in listed)}</field>"
    return f"<x xmlns='jabber:x:data' type='submit'>{''.join(field(*item) for item in values.items())}</x>"


class Peer:
    """`inbox` has the stanzas that no check has taken yet."""

    def __init__(self):
        self.inbox, self.wire = ElementTree.Element("inbox"), None

    def listen(self, wire):
        self.wire, self._reader = wire, asyncio.create_task(self._read(wire))
        lab.CLEANUP.get().callback(self._reader.cancel)

    def disconnect(self):
        self._reader.cancel()
        self.wire.abort()

    def send(self, xml):
        self.wire.send(xml)

    def handle(self, element):
        self.inbox.append(element)

    def matching(self, path):
        """The stanzas in which the path, which starts at the stanza, finds something."""
        def matches(stanza):
            (alone := ElementTree.Element("inbox")).append(stanza)
            return find(alone, path) is not None
        return [stanza for stanza in self.inbox if matches(stanza)]

    async def expect(self, path):
        found, *_ = await lab.until(lambda: self.matching(path),
                                    lambda: f"{path} in {[text(one)[:500] for one in self.inbox[-4:]]}")
        self.inbox.remove(found)
        return found

    async def request(self, type, to, query):
        """Returns the result or the error."""
        id, to = uuid.uuid4(), f" to='{to}'" if to else ""
        self.send(f"<iq type='{type}' id='{id}'{to}>{query}</iq>")
        return await self.expect(f"iq[@id='{id}']")

    async def get(self, to, query):
        return _result(await self.request("get", to, query))

    async def set(self, to, query):
        return _result(await self.request("set", to, query))

    async def _read(self, wire):
        parser, depth = ElementTree.XMLPullParser(("start", "end")), 0
        parser.feed("<stream:stream xmlns='jabber:client' xmlns:stream='http://etherx.jabber.org/streams'>")
        data, wire.text = wire.text.encode(), ""
        while True:
            parser.feed(data)
            for event, element in parser.read_events():
                depth += 1 if event == "start" else -1
                if event == "end" and depth == 1:
                    self.handle(element)
            if not (data := await wire.reader.read(1 << 16)):
                return


def _result(answer):
    assert answer.get("type") == "result", text(answer)
    return answer
