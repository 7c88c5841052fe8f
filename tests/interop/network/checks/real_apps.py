"""Dino and Slidge themselves, beside a scripted app."""
import asyncio
import os
import tempfile
import urllib.request
from pathlib import Path

import lab
from apps.app import PICTURE_HASH, App
from apps.components import COMPONENT
from apps.dino import Dino
from apps.peer import find, submit
from checks import long
from checks.replays import INVITED_ONLY
from checks.replays.conversations import GROUP
from checks.replays.slidge import PRIVILEGES
from servers import Meerkat

APPS = Path(__file__).resolve().parents[1] / "apps"


async def bookmark(app, room):
    conference = f"<conference xmlns='urn:xmpp:bookmarks:1' autojoin='true'><nick>{app.user} 🙂</nick></conference>"
    await app.set(None, "<pubsub xmlns='http://jabber.org/protocol/pubsub'><publish node='urn:xmpp:bookmarks:1'>"
                        f"<item id='{room}'>{conference}</item></publish></pubsub>")


@long
async def dino_catches_up_and_creates_a_room():
    server = await Meerkat(INVITED_ONLY).start()
    ann, ben = [await App(server, name).sign_up() for name in ("ann", "ben")]
    family, party = (f"{name}@conference.{server.domain}" for name in ("family", "party"))
    await ann.join(family, "Ann 🦊")
    await ann.configure(family, GROUP | {"muc#maxhistoryfetch": "0"})
    await ann.add_member(family, ben.jid)
    await ann.set_picture(family)
    await ann.say(family, "Dinner")
    for room in (family, party):
        await bookmark(ben, room)
    await ben.log_out()

    dino = await Dino(ben.jid).start()
    await ann.expect(f"presence[@from='{family}/ben 🙂']")
    await lab.until(lambda: "Dinner" in dino.query("SELECT body FROM message"), "the archived message in Dino")
    await lab.until(lambda: PICTURE_HASH in dino.query("SELECT hash FROM contact_avatar"), "the room's picture in Dino")

    # Dino has created this room by joining it, and has not configured it.
    await dino.write(party, "Welcome")
    echoed = "SELECT id FROM message WHERE body = 'Welcome' AND server_id IS NOT NULL"
    await lab.until(lambda: dino.query(echoed), "the room's echo in Dino")
    await ann.join(party, "ann")
    assert await ann.bodies(party) == ["Welcome"]


@long
async def slidge_bridges_a_contact():
    server = await Meerkat(INVITED_ONLY + COMPONENT + PRIVILEGES).start()
    ann, gateway = await App(server, "ann").sign_up(), f"gate.{server.domain}"
    home, contact = Path(tempfile.mkdtemp(prefix="slidge", dir=lab.FOLDER)), f"echo@{gateway}"
    lab.spawn([f"{os.environ['MEERKAT_TESTS_SLIDGE']}/bin/slidge", "--legacy-module", "echo_network", "--jid", gateway,
               "--secret", "secret", "--server", server.address, "--home-dir", home, "--user-jid-validator", ".*",
               "--upload-service", f"upload.{server.domain}"],
              home / "log", env={"PYTHONPATH": str(APPS), "PYTHONDONTWRITEBYTECODE": "1"})

    async def offers_registration():
        return (await ann.request("get", gateway, "<query xmlns='jabber:iq:register'/>")).get("type") == "result"

    await lab.until(offers_registration, lambda: (home / "log").read_text(), 120)
    form = submit({"FORM_TYPE": "jabber:iq:register", "username": "ann", "password": "secret"})
    await ann.set(gateway, f"<query xmlns='jabber:iq:register'>{form}</query>")
    for jid in (gateway, contact):
        await ann.expect(f"iq/roster:query/roster:item[@jid='{jid}'][@subscription='both']")
    await ann.expect(f"presence[@from='{contact}/slidge']")
    await ann.expect(f"presence[@from='{gateway}'][status='Connected']")

    ann.send("<presence><status>At home</status></presence>")
    await ann.expect("message[body='Your status: At home']")
    ann.send(f"<message type='chat' to='{contact}' id='1'><body>Hello</body></message>")
    await ann.expect("message[body='Echo: Hello']")
    ann.send(f"<message type='chat' to='{contact}' id='2'><body>file</body></message>")
    url = find(await ann.expect("message/{jabber:x:oob}x"), ".//{jabber:x:oob}url").text
    assert await asyncio.to_thread(lambda: urllib.request.urlopen(url).read()) == b"a letter"
