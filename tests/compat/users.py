"""The users of a recorded server, and the steps that several recordings take."""
import asyncio
import base64
import contextlib
import ssl
import urllib.request
from xml.sax.saxutils import escape

from meerkat_tests.stream import ANSWER_SECONDS, Stream, name, text
from meerkat_tests.waiting import eventually

PASSWORD = "secret"


class User(Stream):
    local_part: str

    async def wait_for(self, fragment):
        """Returns the next element whose XML contains `fragment`. Attributes are in double quotes."""
        while fragment not in text(element := await asyncio.wait_for(self.read(), ANSWER_SECONDS)):
            pass
        return element

    async def say(self, other, body):
        self.send(f"<message to='{other.local_part}@localhost' type='chat' id='m'><body>{escape(body)}</body></message>")
        await other.wait_for(escape(body))

    async def appear(self):
        await self.ask("get", "<query xmlns='jabber:iq:roster'/>")
        self.send("<presence/>")
        await self.wait_for("presence ")

    async def leave(self, status):
        self.send(f"<presence type='unavailable'><status>{status}</status></presence></stream:stream>")
        with contextlib.suppress(ConnectionError):
            while True:
                await asyncio.wait_for(self.read(), ANSWER_SECONDS)
        self.abort()


async def log_in(server, local_part, resource):
    user = await User.open(*server.address("clients"), "localhost")
    user.local_part = local_part
    await user.authenticate(local_part, PASSWORD)
    await user.bind(resource)
    return user


async def log_in_device(server, local_part, resource):
    """Logs in with SASL2 on the listener for direct TLS, and requests a FAST token."""
    context = ssl.create_default_context()
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    user = await User.open(*server.address("clients", 1), "localhost", tls=context)
    login = base64.b64encode(f"\0{local_part}\0{PASSWORD}".encode()).decode()
    answer = await user.exchange(
        f"<authenticate xmlns='urn:xmpp:sasl:2' mechanism='PLAIN'><initial-response>{login}</initial-response>"
        "<user-agent id='d4565fa7-4d72-4749-b3d3-740edbf87770'><software>App</software><device>Phone</device></user-agent>"
        "<request-token xmlns='urn:xmpp:fast:0' mechanism='HT-SHA-256-NONE'/>"
        f"<bind xmlns='urn:xmpp:bind:0'><tag>{resource}</tag></bind></authenticate>")
    assert "token" in map(name, answer), text(answer)
    return user


def register(server, local_part, password=PASSWORD):
    server.call("account", "registerUser", "--domain", "localhost", "--username", local_part, "--password", password)


def export(server, local_part):
    return server.call("account", "exportData", "--user", f"{local_part}@localhost")


def wait_for_sessions(server, count):
    eventually(lambda: server.call("session", "countSessions") == count, f"{count} sessions")


def slot_request(file, purpose=""):
    return (f"<request xmlns='urn:xmpp:http:upload:0' filename='{file}' size='{len(file)}' content-type='text/plain'>"
            f"{purpose}</request>")


async def upload(server, user, file, purpose=""):
    slot = await user.ask("get", slot_request(file, purpose), "upload.localhost")
    put(server, slot.find("*/{*}put").get("url"), file)


def put(server, url, file):
    """Uploads a file whose content is its name."""
    url = url.replace("https://files.example.com", server.url("http"))
    request = urllib.request.Request(url, file.encode(), method="PUT", headers={"Content-Type": "text/plain"})
    assert urllib.request.urlopen(request).status == 201
