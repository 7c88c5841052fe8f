"""Debian's Dino on a virtual display, with a home directory and a session bus of its own."""
import asyncio
import contextlib
import os
import sqlite3
import tempfile
from pathlib import Path

import lab

WINDOW = ("xdotool", "search", "--onlyvisible", "--name", "^Dino$")


class Dino:
    def __init__(self, jid, display=7):
        self.jid, self.home = jid, Path(tempfile.mkdtemp(prefix="dino", dir=lab.FOLDER))
        self.environment = {"PATH": os.environ["PATH"], "HOME": str(self.home), "DISPLAY": f":{display}", "GSK_RENDERER": "cairo",
                            "GTK_A11Y": "none", "DBUS_SESSION_BUS_ADDRESS": f"unix:path={self.home}/bus", "LANG": "C.UTF-8"}
        # The lab has no default route, so Dino would go offline whenever another check adds an address.
        self.environment["GIO_USE_NETWORK_MONITOR"] = "base"

    async def start(self):
        # Only the abstract socket, which belongs to the lab's network namespace. Without -noreset, the display
        # refuses connections for a moment whenever its last client has left.
        self._spawn("Xvfb", self.environment["DISPLAY"], "-screen", "0", "1000x700x24", "-nolock", "-noreset",
                    "-nolisten", "unix")
        self._spawn("dbus-daemon", "--session", "--address", self.environment["DBUS_SESSION_BUS_ADDRESS"])
        await lab.until(lambda: self._run("xdotool", "getdisplaygeometry"), "the display")
        # The first run creates the database, to which the account is then added.
        first = self._launch()
        await lab.until(self._has_window, "Dino's window", 120)
        first.kill()
        await asyncio.to_thread(first.wait)
        self.query("INSERT INTO account (bare_jid, resourcepart, password, enabled) VALUES (?, 'dino', 'secret', 1)", self.jid)
        self._launch()
        await lab.until(self._has_window, "Dino's window", 120)
        return self

    def query(self, sql, *values):
        """The first column of each row in Dino's database."""
        with contextlib.closing(sqlite3.connect(self.home / ".local/share/dino/dino.db", timeout=10)) as database, database:
            return [row[0] for row in database.execute(sql, values)]

    async def write(self, jid, text):
        """Opens the conversation, types the text and presses Enter."""
        sql = "SELECT conversation.id FROM conversation JOIN jid ON jid.id = jid_id WHERE bare_jid = ?"
        conversation, = await lab.until(lambda: self.query(sql, jid), f"a conversation with {jid}")
        assert await self._run("gdbus", "call", "--session", "--dest", "im.dino.Dino", "--object-path", "/im/dino/Dino",
                               "--method", "org.gtk.Actions.Activate", "open-conversation", f"[<{conversation}>]", "{}")
        assert await self._run(*WINDOW, "windowfocus", "--sync", "type", f"{text}\r")

    def _has_window(self):
        return self._run(*WINDOW)

    def _launch(self):
        # GnuTLS reads its CAs from this file alone.
        trust = f"mount --bind {lab.CA} /etc/ssl/certs/ca-certificates.crt"
        return self._spawn("unshare", "--mount", "sh", "-c", f"{trust} && exec dino-im")

    def _spawn(self, *command):
        return lab.spawn(command, self.home / "log", env=self.environment)

    async def _run(self, *command):
        quiet = asyncio.subprocess.DEVNULL
        process = await asyncio.create_subprocess_exec(*command, env=self.environment, stdout=quiet, stderr=quiet)
        return await process.wait() == 0
