"""The daily job applies `modules.muc.retention_days` to rooms, and `modules.mam.retention_days` to accounts."""
import sqlite3
from contextlib import closing

import pytest
from meerkat_tests.server import DOMAIN, OTHER_DOMAIN
from meerkat_tests.waiting import eventually

AGES = (40, 20, 5)


@pytest.mark.long
def test_rooms_keep_messages_for_their_own_period(start_server, log_in):
    server = start_server({
        "modules": {"mam": {"retention_days": 30}, "muc": {"retention_days": 10}},
        "domain": [{"name": OTHER_DOMAIN, "modules": {"muc": {"retention_days": "none"}}}],
    })
    romeo, juliet = server.account("romeo"), server.account("juliet")
    hall, vault = (f"hall@conference.{domain}" for domain in (DOMAIN, OTHER_DOMAIN))
    for room in (hall, vault):
        server.call("muc/createInstantRoom", room=room, owner=romeo.jid)
    light = server.call("muc_light/createRoom", mucDomain=f"muclight.{DOMAIN}", owner=romeo.jid)["jid"]
    for days in AGES:
        body = f"{days} days"
        server.call("stanza/sendMessage", **{"from": juliet.jid}, to=romeo.jid, body=body)
        server.call("muc_light/sendMessageToRoom", **{"from": romeo.jid}, room=light, body=body)
        for room in (hall, vault):
            server.call("muc/sendMessageToRoom", room=room, body=body)
    server.stop()
    # No command can backdate a message.
    with closing(sqlite3.connect(server.data / "meerkat.db")) as database, database:
        stamp = "strftime('%Y-%m-%dT%H:%M:%fZ', 'now', ?)"
        database.execute(f"UPDATE message SET time = {stamp}", ("-40 days",))
        for days in AGES:
            database.execute(f"UPDATE message SET time = {stamp} WHERE instr(stanza, ?)", (f"-{days} days", b">%d days" % days))
    server.start()
    session = log_in(romeo)
    eventually(lambda: "deleted expired messages from archives" in server.log_text(), timeout=120)
    assert session.mam(fields={"with": juliet.jid}).bodies == ["20 days", "5 days"]
    assert session.mam(hall).bodies == session.mam(light).bodies == ["5 days"]
    assert session.mam(vault).bodies == ["40 days", "20 days", "5 days"]
    assert [stanza.body for stanza in session.join(hall, "Romeo") if stanza.body] == ["5 days"]
