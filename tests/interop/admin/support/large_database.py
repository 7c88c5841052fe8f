"""Fills a server's SQLite database with many accounts or rooms, and measures the requests that list them."""
import re
import sqlite3
import time
from contextlib import closing
from pathlib import Path

from meerkat_tests import http


def copy_jid(number, domain):
    """Returns the JID of one of the copies that `add_copies` creates. Their numbers start at 1."""
    return f"c{number:07}@{domain}"


def add_copies(server, jid, count):
    """Copies an account or a room of a stopped server, because creating them one by one would take too long."""
    with closing(sqlite3.connect(server.data / "meerkat.db")) as database, database:
        database.execute("PRAGMA journal_mode = OFF")
        [number] = database.execute("SELECT number FROM account WHERE jid = ?", [jid]).fetchone()
        [newest] = database.execute("SELECT max(number) FROM account").fetchone()
        database.execute(
            """WITH RECURSIVE counter(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM counter WHERE n < ?)
               INSERT INTO account (jid, domain, created, roster_epoch)
               SELECT printf('c%07d@%s', n, domain), domain, created, roster_epoch FROM counter, account WHERE number = ?""",
            [count, number],
        )
        database.execute(
            """INSERT INTO item (owner, collection, key, value)
               SELECT number, collection, key, value FROM account CROSS JOIN item
               WHERE number > ? AND owner = ? AND collection IN ('room', 'affiliation')""",
            [newest, number],
        )


def timed_call(server, command, arguments):
    """Returns a command's duration in milliseconds, and its result. `Server.post` would add the schema validation."""
    began = time.perf_counter()
    response = http.request(server.ports["api"], "POST", f"/v1/{command}", arguments, http.bearer(server.token))
    milliseconds = (time.perf_counter() - began) * 1000
    assert response.status == 200, response.body
    return milliseconds, response.json


def resident_megabytes(server):
    status = Path(f"/proc/{server.process.pid}/status").read_text()
    return int(re.search(r"RssAnon:\s*(\d+)", status)[1]) / 1024
