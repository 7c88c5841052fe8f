"""A device that logs in by SASL2, written out from the XEPs; and data forms."""
import base64
import hashlib
import hmac
import re
import uuid

from wire import FEATURES, SM, Wire

SASL2, FAST = "xmlns='urn:xmpp:sasl:2'", "xmlns='urn:xmpp:fast:0'"
BIND = f"<bind xmlns='urn:xmpp:bind:0'><tag>app</tag><enable {SM} resume='true'/><enable xmlns='urn:xmpp:carbons:2'/></bind>"
ANSWERED = f"{FEATURES}|</failure>|</stream:error>|</challenge>|</continue>|</task-data>|<resumed.*?</success>"


def encode(data):
    return base64.b64encode(data if isinstance(data, bytes) else data.encode()).decode()


def text_of(name, xml):
    return re.search(f"<{name}(?: [^>]*)?>([^<]*)", xml)[1]


def attribute(name, xml):
    return re.search(f" {name}='([^']*)", xml)[1]


def form(fields):
    return "<x xmlns='jabber:x:data' type='submit'>" + "".join(
        f"<field var='{var}'><value>{value}</value></field>" for var, value in fields.items()) + "</x>"


def field(var, xml):
    return re.search(f"var='{var}'[^>]*><value>([^<]*)", xml)[1]


def command(node, fields=None):
    return f"<command xmlns='http://jabber.org/protocol/commands' node='{node}'>{'' if fields is None else form(fields)}</command>"


class Device:
    def __init__(self, server, user, binding="NONE"):
        self.server, self.user, self.id, self.token = server, user, uuid.uuid4(), None
        self.jid, self.mechanism = f"{user}@{server.domain}", f"HT-SHA-256-{binding}"

    async def connect(self, node=None):
        self.wire = await Wire.to_server(node or self.server)
        self.end_point = hashlib.sha256(self.wire.writer.get_extra_info("ssl_object").getpeercert(True)).digest()

    def request(self, mechanism, response, inline=BIND):
        return (f"<authenticate {SASL2} mechanism='{mechanism}'><initial-response>{encode(response)}</initial-response>"
                f"<user-agent id='{self.id}'><software>App</software><device>Phone</device></user-agent>{inline}</authenticate>")

    async def say(self, request):
        answer = await self.wire.ask(request, ANSWERED)
        if "<token" in answer:
            self.token = attribute("token", answer)
        if "<enabled" in answer:
            self.full, self.previd = text_of("authorization-identifier", answer), re.search("<enabled[^>]* id='([^']*)", answer)[1]
        return answer

    async def by(self, mechanism, response, inline=BIND):
        await self.connect()
        return await self.say(self.request(mechanism, response, f"{inline}<request-token {FAST} mechanism='{self.mechanism}'/>"))

    async def by_password(self, password="secret", inline=BIND):
        return await self.by("PLAIN", f"\0{self.user}\0{password}", inline)

    async def by_token(self, token=None, inline=BIND, node=None, mechanism=None, channel=None, fast=""):
        await self.connect(node)
        key, mechanism = (token or self.token).encode(), mechanism or self.mechanism
        channel = channel or self.end_point * mechanism.endswith("ENDP")
        proof = self.user.encode() + b"\0" + hmac.digest(key, b"Initiator" + channel, "sha256")
        answer = await self.say(self.request(mechanism, proof, f"{inline}<fast {FAST} {fast}/>"))
        is_refused = "<failure" in answer or "<stream:error" in answer
        assert is_refused or encode(hmac.digest(key, b"Responder" + channel, "sha256")) in answer, answer
        return answer

    async def by_scram(self, bits, flag="n", inline=BIND):
        """`challenge` has the attributes of the server's first message afterwards."""
        await self.connect()
        is_bound, hash, first = flag.startswith("p="), f"sha{bits}", f"n={self.user},r=nonce"
        answer = await self.say(self.request(f"SCRAM-SHA-{bits}{'-PLUS' * is_bound}", f"{flag},,{first}", inline))
        if "<challenge" not in answer:
            return answer
        theirs = base64.b64decode(text_of("challenge", answer)).decode()
        self.challenge = dict(part.split("=", 1) for part in theirs.split(","))
        salted = hashlib.pbkdf2_hmac(hash, b"secret", base64.b64decode(self.challenge["s"]), int(self.challenge["i"]))
        key = hmac.digest(salted, b"Client Key", hash)
        last = f"c={encode(f'{flag},,'.encode() + self.end_point * is_bound)},r={self.challenge['r']}"
        signature = hmac.digest(hashlib.new(hash, key).digest(), f"{first},{theirs},{last}".encode(), hash)
        proof = encode(bytes(one ^ other for one, other in zip(key, signature)))
        return await self.say(f"<response {SASL2}>{encode(f'{last},p={proof}')}</response>")

    async def ask(self, query, to=None, type="set"):
        id = f"id='{uuid.uuid4()}'"
        return await self.wire.ask(f"<iq type='{type}' {id} to='{to or self.jid}'>{query}</iq>", f"{id}[^>]*(/>|>.*?</iq>)")

    async def leave(self):
        await self.wire.ask("</stream:stream>", "</stream:stream>")


async def device(server, user=None, **more):
    """Logged in and available, with a new account unless one is named."""
    made = Device(server, user or f"user{uuid.uuid4().hex[:6]}", **more)
    await made.connect()
    await made.wire.register(made.user)
    has(await made.by_password(), "<bound")
    await made.wire.ask("<presence/>", "<presence")
    return made


def has(text, *parts):
    assert all(part in text for part in parts), f"{parts} in {text}"
    return text
