"""What users do with the finished server. Every client finds it through DNS and verifies its certificate."""
import asyncio
import os
import re
import subprocess
from urllib.parse import urljoin
from xml.etree import ElementTree

import aiohttp
import lab
from clients import Party, client
from slixmpp import ClientXMPP
from slixmpp.exceptions import IqError

DOMAIN = "example.org"
PASSWORD = "wherefore-art-thou"
MUC = "http://jabber.org/protocol/muc"
# slixmpp complains if a client is garbage-collected while the event loop runs.
_clients = []


def new_client(name):
    xmpp = ClientXMPP(f"{name}@{DOMAIN}", PASSWORD)
    _clients.append(xmpp)
    return xmpp


async def redeem(token, name):
    """Registers with an invitation (XEP-0445). Returns the error condition, or None."""
    xmpp, outcome = new_client(name), asyncio.get_running_loop().create_future()
    # slixmpp otherwise holds back stanzas until the login.
    xmpp._always_send_everything = True

    async def register(_features):
        try:
            for payload in (f"<preauth xmlns='urn:xmpp:pars:0' token='{token}'/>",
                            f"<query xmlns='jabber:iq:register'><username>{name}</username>"
                            f"<password>{PASSWORD}</password></query>"):
                await xmpp.make_iq_set(ElementTree.fromstring(payload)).send()
            outcome.set_result(None)
        except IqError as error:
            outcome.set_result(error.condition)
        return True

    xmpp.register_feature("mechanisms", register, restart=True, order=100)
    xmpp.connect()
    try:
        return await asyncio.wait_for(outcome, lab.PATIENCE)
    finally:
        xmpp.abort()


async def log_in(name):
    xmpp = new_client(name)
    for plugin in ("xep_0030", "xep_0363"):
        xmpp.register_plugin(plugin)
    party = await Party(xmpp).connect(None, None)
    xmpp.send_presence()
    await party.expect("<presence", f"from='{party.full}'")
    return party


async def sendxmpp(name, *arguments, text=""):
    process = await asyncio.create_subprocess_exec("go-sendxmpp", "-u", f"{name}@{DOMAIN}", "-p", PASSWORD, *arguments,
                                                   stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    output, _ = await asyncio.wait_for(process.communicate(text.encode()), lab.PATIENCE)
    assert process.returncode == 0, output.decode()


async def fetch(url, data=None):
    async with aiohttp.ClientSession() as session:
        async with session.request("POST" if data else "GET", url, data=data) as response:
            assert response.status == 200, f"{url}: {response.status}"
            return await response.read()


async def first_message(party):
    """From a second client of the same account. Returns the stanza."""
    await sendxmpp(party.xmpp.boundjid.user, party.jid, text="Hello, example.org")
    return await party.expect("<body>Hello, example.org")


async def chat_as_contacts(one, other):
    """Each must have the other in the roster already, without a subscription request."""
    for sender, recipient in ((one, other), (other, one)):
        await sender.xmpp.get_roster()
        assert sender.xmpp.client_roster[recipient.jid]["subscription"] == "both", sender.xmpp.client_roster
        sender.send(f"<message to='{recipient.jid}' type='chat'><body>From {sender.jid}</body></message>")
        await recipient.expect(f"<body>From {sender.jid}")


async def join(party, room, nick):
    party.send(f"<presence to='{room}/{nick}'><x xmlns='{MUC}'/></presence>")
    await party.expect(f"from='{room}/{nick}'", "code='110'")


async def say(speaker, room, text, *listeners):
    speaker.send(f"<message to='{room}' type='groupchat'><body>{text}</body></message>")
    for party in (speaker, *listeners):
        await party.expect(f"from='{room}/", f"<body>{text}")


async def uses_room_and_uploads(party, base_url):
    name, room = party.xmpp.boundjid.user, f"lobby@conference.{DOMAIN}"
    await join(party, room, "host")
    await say(party, room, "Welcome")
    await sendxmpp(name, "--chatroom", room, text="From the command line")
    await party.expect(f"from='{room}/", "<body>From the command line")
    file = lab.FOLDER / "photo.bin"
    file.write_bytes(os.urandom(200_000))
    urls = [await party.xmpp["xep_0363"].upload_file(file, timeout=lab.PATIENCE)]
    await sendxmpp(name, "--http-upload", str(file), party.jid)
    urls.append(re.search("<body>(.+?)</body>", await party.expect("<body>https://", "photo.bin"))[1])
    for url in urls:
        assert url.startswith(f"{base_url}/upload/"), url
        assert await fetch(url) == file.read_bytes()
    return room


async def loads_web_client(base_url):
    for url, expected in ((f"{base_url}/", 'href="chat/" >'), (f"{base_url}/chat/", "converse.min.js")):
        page = (await fetch(url)).decode()
        assert expected in page, page
        for link in re.findall(r'(?:src|href)="([^"]+\.(?:js|css))"', page):
            assert await fetch(urljoin(url, link))
    async with aiohttp.ClientSession() as session:
        async with session.ws_connect(f"{base_url}/ws-xmpp", protocols=["xmpp"], origin=base_url) as socket:
            await socket.send_str(f"<open xmlns='urn:ietf:params:xml:ns:xmpp-framing' to='{DOMAIN}' version='1.0'/>")
            frames = [await socket.receive_str(timeout=lab.PATIENCE) for _ in range(2)]
            assert "SCRAM-SHA" in frames[1], frames


async def federates(party, room, prosody):
    """Prosody requires a valid certificate for every name."""
    remote = await client(prosody)
    _clients.append(remote)
    for sender, recipient in ((remote, party), (party, remote)):
        sender.send(f"<message to='{recipient.jid}' type='chat'><body>From {sender.jid}</body></message>")
        await recipient.expect(f"<body>From {sender.jid}")
    await join(remote, room, "visitor")
    await say(remote, room, "From another server", party)
    await say(party, room, "To another server", remote)
    await join(party, f"lobby@conference.{prosody.domain}", "visitor")
    await remote.ask(f"pubsub.{DOMAIN}", "<query xmlns='http://jabber.org/protocol/disco#info'/>", "type='result'")


def decode_qr_code(text):
    """Reads a QR code of half blocks from a terminal's output. Light blocks on dark and dark on light are both tried."""
    lines = [line for line in text.splitlines() if re.fullmatch("[ ▀▄█]{21,}", line)]
    assert lines, f"there is no QR code in\n{text}"
    scale, margin, width = 4, 4, max(map(len, lines))
    rows = [[character in half for character in line.ljust(width)] for line in lines for half in ("▀█", "▄█")]
    for is_inverted in (False, True):
        blank = [[False] * (width + 2 * margin)] * margin
        modules = [*blank, *([False] * margin + [cell != is_inverted for cell in row] + [False] * margin for row in rows), *blank]
        pixels = b"".join(bytes(0 if cell else 255 for cell in row for _ in range(scale)) * scale for row in modules)
        image = lab.FOLDER / "invitation.pgm"
        image.write_bytes(f"P5 {len(modules[0]) * scale} {len(modules) * scale} 255\n".encode() + pixels)
        decoded = subprocess.run(["zbarimg", "--quiet", "--raw", "--nodbus", image], capture_output=True, text=True)
        if decoded.returncode == 0:
            return decoded.stdout.strip()
    raise AssertionError(f"zbarimg cannot read the QR code in\n{text}")
