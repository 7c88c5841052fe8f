"""Rooms (XEP-0045) with libraries and programs of several families."""
import asyncio
import os
import shutil
import subprocess
import tempfile
from pathlib import Path

from harness.driven import XmppJs
from harness.screens import Poezio, Profanity
from harness.server import DOMAIN

from . import check

# The one that finds Debian's modules.
PYTHON = "/usr/bin/python3"


async def last_line_of(*arguments):
    done = await asyncio.to_thread(subprocess.run, [PYTHON, "-B", *map(str, arguments)], capture_output=True, text=True, timeout=150)
    assert done.returncode == 0, done.stdout[-6000:] + done.stderr[-2000:]
    return done.stdout.splitlines()[-1]


@check(seconds=120, is_long=True)
async def three_programs_in_a_room(fixture):
    """profanity makes a room, and poezio and @xmpp/client join it. All see what each says, the history, the subject and a kick."""
    (romeo, juliet, tybalt), server = await fixture.accounts("romeo", "juliet", "tybalt"), fixture.server
    room = f"feast@conference.{DOMAIN}"
    profanity, poezio = (kind(Path(tempfile.mkdtemp(prefix="meerkat-screen-"))) for kind in (Profanity, Poezio))
    try:
        await asyncio.gather(profanity.log_in(server, romeo), poezio.log_in(server, juliet))
        for line, shown in ((f"/join {room} nick Romeo", "Room locked"), ("/room accept", "Room unlocked"),
                            ("What lady is that?", "What lady"), ("/subject set Masks", "subject: Masks")):
            profanity.type(line)
            await profanity.shows(shown)
        # It asks the archive for what was said before the second of its joining.
        await asyncio.sleep(1)
        await poezio.enter(f"/join {room}/Juliet")
        await asyncio.gather(poezio.shows("What lady is that?"), poezio.shows("Masks"))
        async with XmppJs(server, tybalt, "street") as street:
            await street.send(f"<presence to='{room}/Tybalt'><x xmlns='http://jabber.org/protocol/muc'/></presence>")
            await street.hears("What lady is that?")
            await poezio.enter("Good pilgrim")
            await asyncio.gather(street.hears("Good pilgrim"), profanity.shows("Juliet: Good pilgrim"))
            await street.send(f"<message to='{room}' type='groupchat'><body>A Montague!</body></message>")
            await asyncio.gather(profanity.shows("Tybalt: A Montague!"), poezio.shows("Tybalt> A Montague!"))
            profanity.type("/kick Tybalt Peace")
            await asyncio.gather(street.sees_presence(f"{room}/Tybalt", "unavailable"), poezio.shows("has been kicked"))
    finally:
        for screen in (profanity, poezio):
            screen.end()
            shutil.rmtree(screen.folder, ignore_errors=True)


@check
async def the_library_of_gajim_in_a_room(fixture):
    """nbxmpp makes, configures, describes, moderates and destroys a room, and reads its members and its archive."""
    romeo, server = await fixture.account("romeo"), fixture.server
    return await last_line_of(Path(__file__).parent.parent / "nbxmpp_room.py", f"{server.address}:{server.starttls}",
                               romeo.user, DOMAIN, romeo.password, server.certificates.certificate)


async def the_room_tests_of_aioxmpp(fixture):
    """aioxmpp's own tests of rooms pass, and none is skipped."""
    server, settings = fixture.server, fixture.server.folder / "aioxmpp.ini"
    accounts = [(account.user, account.password) for account in await fixture.accounts("first", "second", "third")]
    provisioner = "aioxmpp.e2etest.provision.StaticPasswordProvisioner"
    settings.write_text(f"[global]\nprovisioner={provisioner}\ntimeout=30\n[{provisioner}]\nhost={server.address}\n"
                        f"port={server.starttls}\ndomain={DOMAIN}\nno_verify=true\naccounts={accounts!r}\n".replace("%", "%%"))
    said = await last_line_of("-m", "pytest", "-p", "aioxmpp.e2etest", "-p", "no:cacheprovider", f"--e2etest-config={settings}",
                               "-q", "--tb=short", "--show-capture=no", "-W", "ignore", Path(os.environ["AIOXMPP_SOURCE"], "tests/muc/test_e2e.py"))
    assert "skipped" not in said, said
    return said


# No package has these tests: they are in its repository alone.
if "AIOXMPP_SOURCE" in os.environ:
    check(the_room_tests_of_aioxmpp, seconds=180)
