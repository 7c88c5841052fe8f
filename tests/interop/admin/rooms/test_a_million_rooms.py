"""A page of rooms takes constant time and memory. Run it with `-s` to see the measurements."""
import os
import statistics
from pathlib import Path

import pytest
import speed
from support.large_database import add_copies, copy_jid, resident_megabytes, timed_call
from support.rooms import LIGHT_SERVICE, MUC_SERVICE, light_room, muc_room

ROOMS = int(os.environ.get("MEERKAT_ROOMS", 1_000_000))
PAGE = 100
SAMPLES = 20
LIMIT_MS = 50


def cpu_milliseconds(server):
    fields = Path(f"/proc/{server.process.pid}/stat").read_text().rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) * 1000 / os.sysconf("SC_CLK_TCK")


def page_milliseconds(server, command, arguments, start):
    service = arguments["mucDomain"]
    milliseconds, page = timed_call(server, command, {**arguments, "limit": PAGE, "after": copy_jid(start, service)})
    assert (len(page["items"]), page["next"]) == (PAGE, copy_jid(start + PAGE, service))
    return milliseconds


@pytest.mark.long
def test_a_page_is_listed_in_time(start_server):
    server = start_server()
    owner = server.account()
    rooms = [muc_room(server, owner), light_room(server, owner, id="template")]
    server.stop()
    for room in rooms:
        add_copies(server, room, ROOMS)
    server.start()
    before = resident_megabytes(server)
    for command, arguments in [
        ("muc/listRooms", {"mucDomain": MUC_SERVICE}),
        ("muc/listRooms", {"mucDomain": MUC_SERVICE, "from": owner.jid}),
        ("muc_light/listRooms", {"mucDomain": LIGHT_SERVICE}),
    ]:
        # A scan would be fast at one end of the list, so each part must meet the limit.
        for first in (0, ROOMS // 2, ROOMS - (SAMPLES + 1) * PAGE):
            cpu_before = cpu_milliseconds(server)
            durations = [page_milliseconds(server, command, arguments, first + page * PAGE) for page in range(SAMPLES)]
            cpu = (cpu_milliseconds(server) - cpu_before) / SAMPLES
            print(f"{command} {arguments} at {first}: CPU {cpu:.1f} ms, median {statistics.median(durations):.1f} ms")
            assert cpu <= LIMIT_MS
            # The fastest request is the one that other processes delayed least.
            speed.assert_under("the fastest request", min(durations) / 1000, LIMIT_MS / 1000)
    growth = resident_megabytes(server) - before
    print(f"memory growth: {growth:.1f} MB")
    assert growth < 64
    server.stop()
    (server.data / "meerkat.db").unlink()
