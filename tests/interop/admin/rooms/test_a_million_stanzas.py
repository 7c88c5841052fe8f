"""Pages, corrections and retractions in a group with a long archive. Run it with `-s` to see the measurements."""
import os
import sqlite3
import statistics
import threading
import time
from contextlib import closing

import pytest
import speed
from support.large_database import timed_call
from support.rooms import light_room

STANZAS = int(os.environ.get("MEERKAT_ROOMS", 1_000_000))
READERS = 30
PAGE = 50
LIMIT_MS = 20


def stanza(sender, room, id, children):
    return {"stanza": f"<message from='{sender.jid}' to='{room}' type='groupchat' id='{id}'>{children}</message>"}


def fill(server, room, author, readers):
    """Archives messages that each reader has marked, by copying the rows of the first. Returns their number."""
    server.call("stanza/sendStanza", **stanza(author, room, "message-NUMBER-", f"<body>{'x' * 100}</body>"))
    for reader in readers:
        marker = "<displayed xmlns='urn:xmpp:chat-markers:0' id='message-NUMBER-'/>"
        server.call("stanza/sendStanza", **stanza(reader, room, "marker-NUMBER-", marker))
    server.stop()
    count = STANZAS // (READERS + 1)
    with closing(sqlite3.connect(server.data / "meerkat.db")) as database, database:
        database.execute("PRAGMA journal_mode = OFF")
        rows = [row for row in database.execute("SELECT time, owners, stanza FROM message ORDER BY id") if b"NUMBER" in row[2]]
        copies = ((at, owners, xml.replace(b"NUMBER", b"%d" % number)) for number in range(count) for at, owners, xml in rows)
        database.executemany("INSERT INTO message (time, owners, stanza) VALUES (?, ?, ?)", copies)
    server.start()
    return count


def longest_pause(server, room, bystander, work):
    """Returns the longest time that a message to the room takes while `work` runs, in milliseconds."""
    worker, durations = threading.Thread(target=work), []
    worker.start()
    while worker.is_alive() or not durations:
        message = stanza(bystander, room, time.time_ns(), "<body>Hello</body>")
        durations.append(timed_call(server, "stanza/sendStanza", message)[0])
    return max(durations)


@pytest.mark.long
def test_a_long_archive_is_paged_and_changed_in_time(start_server):
    server = start_server()
    author, *readers = (server.account() for _ in range(READERS + 1))
    room = light_room(server, author, *readers)
    count = fill(server, room, author, readers)
    view = {"archive": readers[0].jid, "with": room, "limit": PAGE}

    def pages(number, **cursor):
        for _ in range(number):
            milliseconds, page = timed_call(server, "message/list", view | cursor)
            assert len(page["messages"]) == PAGE
            cursor = {"after": page["newer"]} if "after" in cursor else {"before": page["older"]}
            yield milliseconds

    first = server.call("message/get", archive=room, id="message-0-", sender=author.jid)["stanzaId"]
    for name, cursor in (("from the end", {}), ("from the start", {"after": first})):
        durations = list(pages(21, **cursor))
        print(f"pages {name}: first {durations[0]:.1f} ms, median {statistics.median(durations):.1f} ms")
        speed.assert_under("the fastest page", min(durations) / 1000, LIMIT_MS / 1000)

    pauses = []
    for number in (1, 2, 3, count // 2, count - 1):
        def change(target=f"message-{number}-"):
            for children in (f"<body>Edited</body><replace xmlns='urn:xmpp:message-correct:0' id='{target}'/>",
                             f"<retract xmlns='urn:xmpp:message-retract:1' id='{target}'/>"):
                server.call("stanza/sendStanza", **stanza(author, room, time.time_ns(), children))

        pauses.append(longest_pause(server, room, readers[0], change))
    print("longest message during a correction and a retraction:", ", ".join(f"{pause:.1f} ms" for pause in pauses))
    speed.assert_under("the median pause", statistics.median(pauses) / 1000, LIMIT_MS / 1000)
    oldest = server.call("message/list", **view, after=first)["messages"]
    assert [one["removed"] for one in oldest[:4]] == [True, True, True, False]
    assert "Edited" not in str(server.call("muc_light/getRoomMessages", room=room))
    server.stop()
    (server.data / "meerkat.db").unlink()
