"""The latency of a page, and the server's memory, with a million each of accounts, MUC rooms and MUC Light rooms."""
import statistics

from meerkat_tests.server import DOMAIN, Server
from support.large_database import add_copies, copy_jid, resident_megabytes, timed_call
from support.rooms import LIGHT_SERVICE, MUC_SERVICE, light_room, muc_room

COPIES, PAGE, SAMPLES = 1_000_000, 100, 50


def measure(folder, options):
    server = Server(folder, prefix=["taskset", "-c", str(options.server_core)])
    with server:
        owner = server.account()
        templates = [owner.jid, muc_room(server, owner), light_room(server, owner, id="template")]
    for jid in templates:
        add_copies(server, jid, COPIES)
    with server:
        before = resident_megabytes(server)
        print("| Request | Median | Maximum |\n|---|---|---|")
        for name, command, arguments in [
            ("A page of accounts", "account/listUsers", accounts_after),
            ("A page of accounts with details", "account/listUserDetails", accounts_after),
            ("A search by prefix", "account/listUserDetails", accounts_with_prefix),
            ("A page of MUC rooms", "muc/listRooms", rooms_after),
            ("A page of MUC rooms for a user", "muc/listRooms", lambda start: {**rooms_after(start), "from": owner.jid}),
            ("A page of MUC Light rooms", "muc_light/listRooms", lambda start: rooms_after(start, LIGHT_SERVICE)),
        ]:
            starts = range(0, COPIES, COPIES // SAMPLES)
            durations = [timed(server, command, {**arguments(start), "limit": PAGE}, PAGE) for start in starts]
            print(f"| {name} | {statistics.median(durations):.1f} ms | {max(durations):.1f} ms |")
        print(f"| All accounts | {timed(server, 'account/listUsers', {'domain': DOMAIN}, COPIES + 1):.0f} ms | |")
        print(f"\nThe server's memory grew from {before:.0f} to {resident_megabytes(server):.0f} MB.")


def accounts_after(start):
    return {"domain": DOMAIN, "after": copy_jid(start, DOMAIN)}


def accounts_with_prefix(start):
    return {"domain": DOMAIN, "prefix": copy_jid(start, DOMAIN)[:5]}


def rooms_after(start, service=MUC_SERVICE):
    return {"mucDomain": service, "after": copy_jid(start, service)}


def timed(server, command, arguments, expected_items):
    milliseconds, result = timed_call(server, command, arguments)
    assert len(result["items"]) == expected_items
    return milliseconds
