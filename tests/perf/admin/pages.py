"""The latency of a page of accounts, and the server's memory, with a million accounts."""
import re
import sqlite3
import statistics
import time
from contextlib import closing
from pathlib import Path

from support import http
from support.server import DOMAIN, Server

ACCOUNTS, PAGE, SAMPLES = 1_000_000, 100, 50


def measure(folder, options):
    server = Server(folder, prefix=["taskset", "-c", str(options.server_core)])
    with server:
        template = server.account().jid
    with closing(sqlite3.connect(server.data / "meerkat.db")) as database, database:
        database.execute(
            """WITH RECURSIVE counter(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM counter WHERE n < ?)
               INSERT INTO account (jid, domain, created, roster_epoch)
               SELECT printf('a%07d@%s', n, domain), domain, created, roster_epoch FROM counter, account WHERE jid = ?""",
            [ACCOUNTS, template],
        )
    with server:
        before = resident_megabytes(server)
        print("| Request | Median | Maximum |\n|---|---|---|")
        for name, command, arguments in [
            ("A page of accounts", "account/listUsers", lambda start: {"after": f"a{start:07}@{DOMAIN}"}),
            ("A page of accounts with details", "account/listUserDetails", lambda start: {"after": f"a{start:07}@{DOMAIN}"}),
            ("A search by prefix", "account/listUserDetails", lambda start: {"prefix": f"a{start:07}"[:5]}),
        ]:
            starts = range(0, ACCOUNTS, ACCOUNTS // SAMPLES)
            durations = [timed(server, command, {**arguments(start), "limit": PAGE}, PAGE) for start in starts]
            print(f"| {name} | {statistics.median(durations):.1f} ms | {max(durations):.1f} ms |")
        print(f"| The whole list | {timed(server, 'account/listUsers', {}, ACCOUNTS + 1):.0f} ms | |")
        print(f"\nThe server's memory grew from {before:.0f} to {resident_megabytes(server):.0f} MB.")


def timed(server, command, arguments, expected_items):
    arguments = {"domain": DOMAIN, **arguments}
    began = time.perf_counter()
    response = http.request(server.ports["api"], "POST", f"/v1/{command}", arguments, http.bearer(server.token))
    milliseconds = (time.perf_counter() - began) * 1000
    assert len(response.json["items"]) == expected_items
    return milliseconds


def resident_megabytes(server):
    status = Path(f"/proc/{server.process.pid}/status").read_text()
    return int(re.search(r"RssAnon:\s*(\d+)", status)[1]) / 1024
