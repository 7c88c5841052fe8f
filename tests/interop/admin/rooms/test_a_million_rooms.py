"""A page of rooms takes constant time and memory. Run it with `-s` to see the measurements."""
import os
import re
import sqlite3
import statistics
import time
from contextlib import closing
from pathlib import Path

import pytest
from support.rooms import LIGHT_SERVICE, MUC_SERVICE, light_room, muc_room

ROOMS = 1_000_000
PAGE = 100


def copy_room(database, room):
    """Adds copies of a room, named r0000001 and so on, because creating them one by one would take too long."""
    [number] = database.execute("SELECT number FROM account WHERE jid = ?", [room]).fetchone()
    [newest] = database.execute("SELECT max(number) FROM account").fetchone()
    database.execute(
        """WITH RECURSIVE counter(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM counter WHERE n < ?)
           INSERT INTO account (jid, domain, created, roster_epoch)
           SELECT printf('r%07d@%s', n, domain), domain, created, roster_epoch FROM counter, account WHERE number = ?""",
        [ROOMS, number],
    )
    database.execute(
        """INSERT INTO item (owner, collection, key, value)
           SELECT number, collection, key, value FROM account CROSS JOIN item
           WHERE number > ? AND owner = ? AND collection IN ('room', 'affiliation')""",
        [newest, number],
    )


def resident_megabytes(server):
    status = Path(f"/proc/{server.process.pid}/status").read_text()
    return int(re.search(r"RssAnon:\s*(\d+)", status)[1]) / 1024


def cpu_milliseconds(server):
    fields = Path(f"/proc/{server.process.pid}/stat").read_text().rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) * 1000 / os.sysconf("SC_CLK_TCK")


@pytest.mark.long
def test_a_page_takes_at_most_50_ms_of_cpu_time(start_server):
    server = start_server()
    rooms = [muc_room(server), light_room(server, server.account(), id="template")]
    server.stop()
    [file] = server.data.glob("*.db")
    with closing(sqlite3.connect(file)) as database, database:
        database.execute("PRAGMA journal_mode = OFF")
        for room in rooms:
            copy_room(database, room)
    server.start()
    before = resident_megabytes(server)
    for command, service in (("muc/listRooms", MUC_SERVICE), ("muc_light/listRooms", LIGHT_SERVICE)):
        durations, cpu_before = [], cpu_milliseconds(server)
        for start in range(0, ROOMS, ROOMS // 50):
            began = time.perf_counter()
            page = server.post(command, {"mucDomain": service, "limit": PAGE, "after": f"r{start:07}@{service}"})
            durations.append((time.perf_counter() - began) * 1000)
            assert (len(page.json["items"]), page.json["next"]) == (PAGE, f"r{start + PAGE:07}@{service}")
        cpu = (cpu_milliseconds(server) - cpu_before) / len(durations)
        print(f"{command}: CPU {cpu:.1f} ms, median {statistics.median(durations):.1f} ms, maximum {max(durations):.1f} ms")
        # The elapsed time also depends on the machine's load.
        assert cpu <= 50
    growth = resident_megabytes(server) - before
    print(f"memory growth: {growth:.1f} MB")
    assert growth < 64
    server.stop()
    file.unlink()
