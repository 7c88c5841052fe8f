"""Paging as MongooseIM's callers do, whose bound is inclusive and has microseconds (src/mam/mod_mam_utils.erl)."""
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime, timedelta

import pytest
from meerkat_tests.server import DOMAIN
from support.rooms import muc_room

pytestmark = pytest.mark.long
COUNT = 200


def check_paging(send, read):
    with ThreadPoolExecutor(16) as pool:
        list(pool.map(send, map(str, range(COUNT))))
    for limit in (1, 5, 50):
        ids, before = [], None
        while page := read(limit, before).value["stanzas"]:
            ids += [message["stanza_id"] for message in page]
            # By default, Python leaves out a fraction of zero, which would include the whole millisecond again.
            earlier = datetime.fromisoformat(page[0]["timestamp"]) - timedelta(microseconds=1)
            before = earlier.isoformat(timespec="microseconds")
            assert len(ids) <= COUNT
        assert len(set(ids)) == COUNT, limit


def test_an_accounts_messages_are_each_read_once(server, admin):
    user = server.account().jid
    check_paging(
        lambda body: admin.mutate("stanza.sendMessage", "id", from_=user, to=f"nobody@{DOMAIN}", body=body).value,
        lambda limit, before: admin.query(
            "stanza.getLastMessages", "stanzas { stanza_id timestamp }", caller=user, limit=limit, before=before))


def test_a_rooms_messages_are_each_read_once(server, admin):
    room = muc_room(server, server.account())
    check_paging(
        lambda body: server.call("muc/sendMessageToRoom", room=room, body=body),
        lambda limit, before: admin.query(
            "muc.getRoomMessages", "stanzas { stanza_id timestamp }", room=room, pageSize=limit, before=before))


@pytest.mark.parametrize(("before", "count"), [
    ("0001-01-01T00:00:00Z", 0), ("1970-01-01T00:30:00+01:00", 0), ("9999-12-31T23:59:59Z", 1)])
def test_any_time_limits_a_query(server, admin, before, count):
    user = server.account().jid
    assert admin.mutate("stanza.sendMessage", "id", from_=user, to=f"nobody@{DOMAIN}", body="hello").value
    page = admin.query("stanza.getLastMessages", "stanzas { stanza_id }", caller=user, before=before)
    assert len(page.value["stanzas"]) == count
