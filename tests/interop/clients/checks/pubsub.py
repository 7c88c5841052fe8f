"""Encryption, avatars and bookmarks over the nodes of accounts (XEP-0163)."""
import asyncio
import hashlib
import shutil
import tempfile
from pathlib import Path

from harness.screens import Profanity
from harness.server import DOMAIN
from harness.slix import Slixmpp

from . import check
from .contacts import befriend
from .rooms import last_line_of


@check(seconds=120, is_long=True)
async def an_encrypted_conversation(fixture):
    """Two accounts in profanity publish OMEMO keys, fetch each other's, and read what the other has encrypted."""
    accounts = await fixture.accounts("romeo", "juliet")
    screens = [Profanity(Path(tempfile.mkdtemp(prefix="meerkat-screen-"))) for _ in accounts]
    pairs = list(zip(screens, reversed(accounts)))
    try:
        await asyncio.gather(*(screen.log_in(fixture.server, account) for screen, account in zip(screens, accounts)))
        for line, shown in (("/omemo trustmode blind", "blind"), ("/omemo gen", "generated"), ("/sub request {}", "authorization request from"),
                            ("/sub allow {}", "subscription received"), ("/omemo start {}", "[omemo]")):
            for screen, other in pairs:
                screen.type(line.format(other.jid))
            await asyncio.gather(*(screen.shows(shown, any_case=True) for screen in screens))
        for (one, other), text in zip((screens, screens[::-1]), ("But soft", "Ay me")):
            # It refuses to send until it has the other's keys, and does not say when that is.
            for _ in range(10):
                if f"me: {text}" not in one.screen():
                    one.type(text)
                    await asyncio.sleep(1)
            await one.shows(f"me: {text}")
            await other.shows(text)
        # The tilde marks a line as encrypted.
        lines = [line.strip() for screen in screens for line in screen.screen().splitlines() if " ~ " in line]
        assert len(lines) >= 4, [screen.screen() for screen in screens]
        return "; ".join(lines)
    finally:
        for screen in screens:
            screen.end()
            shutil.rmtree(screen.folder, ignore_errors=True)


@check
async def the_library_of_gajim_with_bookmarks_and_avatars(fixture):
    """nbxmpp writes bookmarks and a photo in the old ways, and reads them in the new ones. slixmpp sees its avatar."""
    (romeo, juliet), server = await fixture.accounts("romeo", "juliet"), fixture.server
    async with Slixmpp(server, romeo, "orchard") as orchard, Slixmpp(server, juliet, "balcony") as balcony:
        await befriend(orchard, balcony)
        said = await last_line_of(Path(__file__).parent.parent / "nbxmpp_pep.py", f"{server.address}:{server.starttls}",
                                  romeo.user, DOMAIN, romeo.password, server.certificates.certificate)
        balcony.xmpp.register_plugin("xep_0084")
        answer = await balcony.xmpp["xep_0084"].retrieve_avatar(romeo.jid, hashlib.sha1(b"a face").hexdigest())
        assert (seen := answer["pubsub"]["items"]["item"]["avatar_data"]["value"]) == b"a face"
    return f"{said}; slixmpp sees {seen}"
