"""Passes that run while ejabberd serves clients."""
import sqlite3
import subprocess
from contextlib import closing, suppress

import pytest
from meerkat_tests.server import DOMAIN
from moving.client import Clients
from moving.ejabberd import Ejabberd

pytestmark = pytest.mark.long

PASSWORD = "wherefore art thou"
ROMEO, JULIET = f"romeo@{DOMAIN}", f"juliet@{DOMAIN}"
MESSAGE_INTERVAL = 0.05
OLD_MESSAGES = f"""
    WITH RECURSIVE numbers (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM numbers LIMIT 20000)
    INSERT INTO archive (username, timestamp, peer, bare_peer, kind, nick, xml)
    SELECT 'juliet', 1700000000000000 + n, '{ROMEO}', '{ROMEO}', 'chat', '',
        '<message xmlns="jabber:client" from="{ROMEO}" to="{JULIET}"><body>old</body></message>' FROM numbers"""


def test_no_pass_blocks_writes_to_sqlite(new_target, tmp_path):
    old = Ejabberd(tmp_path / "old", "sqlite")
    with old, Clients() as clients, closing(sqlite3.connect(old.sqlite)) as database:
        for user in ("romeo", "juliet"):
            old.register(user, PASSWORD)
        database.executescript(OLD_MESSAGES)
        romeo = clients.log_in(old, ROMEO, PASSWORD)
        sent = 0
        # The final pass fails, because it requires a stopped server.
        for options, status in ((["--dry-run"], 0), ([], 0), (["--finish"], 1)):
            command = new_target().import_command("ejabberd", old.sqlite, "--domain", DOMAIN, *options)
            with subprocess.Popen(command) as process:
                while process.returncode is None:
                    romeo.say(JULIET, "new")
                    romeo.sync()
                    sent += 1
                    with suppress(subprocess.TimeoutExpired):
                        process.wait(MESSAGE_INTERVAL)
            assert process.returncode == status
        old.stop()
        assert database.execute("SELECT count(*) FROM archive WHERE txt = 'new'").fetchone() == (2 * sent,)


def test_deleted_archives_of_temporary_rooms_are_no_truncation(new_target, tmp_path):
    settings = {"modules": {"mod_muc": {"default_room_options": {"mam": True, "persistent": False}}}}
    old = Ejabberd(tmp_path / "old", settings=settings)
    target, room = new_target({"modules": {"muc": {"domain": old.muc}}}), f"street@{old.muc}"
    with old, Clients() as clients:
        old.register("romeo", PASSWORD)
        romeo = clients.log_in(old, ROMEO, PASSWORD)
        romeo.join(room, "Romeo")
        for number in range(15):
            romeo.send(f"<message xmlns='jabber:client' to='{room}' type='groupchat'><body>{number}</body></message>")
        assert len(romeo.mam(room).ids) == 15
        old.dump()
        target.import_from("ejabberd", *old.sources(), status=1)
        # A stop deletes the archive too, but not every time.
        old.call("delete_old_mam_messages", type="groupchat", days=0)
        old.stop()
    report = target.import_from("ejabberd", *old.sources(), "--finish")
    assert report["finished"] and "15 fewer" in str(report["advice"])
