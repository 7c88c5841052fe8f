"""The commands of `muc` that act for a user, set up a new room, or list rooms in pages."""
import json

import pytest
from meerkat_tests.server import DOMAIN, OTHER_DOMAIN, unique
from support.rooms import MUC_SERVICE, await_subject, await_text, full_jid, join, light_room, muc_room, refusal, transcript


def test_occupants_receive_the_same_stanzas_as_for_a_clients_own(server, log_in):
    juliet, romeo = log_in(server.account("juliet")), log_in(server.account("romeo"))
    by_client, room = muc_room(server, juliet.account), muc_room(server, juliet.account)
    for each in (by_client, room):
        join(juliet, each, "Rose")

    join(romeo, by_client, "Pilgrim")
    romeo.send(f"<message xmlns='jabber:client' to='{by_client}' type='groupchat' id='1'><body>To all</body></message>")
    romeo.hears("To all")
    romeo.send(f"<message xmlns='jabber:client' to='{by_client}/Rose' type='chat' id='2'><body>To you</body></message>")
    romeo.send(f"<presence xmlns='jabber:client' to='{by_client}/Pilgrim' type='unavailable'/>")

    user = full_jid(romeo)
    server.call("muc/enterRoom", room=room, user=user, nick="Pilgrim")
    server.call("muc/sendMessageToRoom", room=room, body="To all", **{"from": user})
    server.call("muc/sendPrivateMessage", room=room, toNick="Rose", body="To you", **{"from": user})
    server.call("muc/exitRoom", room=room, user=user, nick="Pilgrim")

    for session, count in ((juliet, 6), (romeo, 5)):
        for each in (by_client, room):
            session.sees_presence(f"{each}/Pilgrim", "unavailable")
        assert transcript(session, room) == transcript(session, by_client)
        assert len(transcript(session, room)) == count


@pytest.mark.long
def test_a_session_that_was_made_to_enter_leaves_when_it_ends(server, log_in):
    juliet, romeo = log_in(server.account("juliet")), log_in(server.account("romeo"))
    room = muc_room(server)
    join(juliet, room, "Rose")
    server.call("muc/enterRoom", room=room, user=full_jid(romeo), nick="Pilgrim")
    await_subject(romeo, room)
    romeo.stop()
    juliet.sees_presence(f"{room}/Pilgrim", "unavailable")


def test_a_user_has_only_its_own_rights(server, log_in):
    juliet, romeo = log_in(server.account("juliet")), log_in(server.account("romeo"))
    password = unique("room password")
    server.secrets.add(password)
    room, user = muc_room(server, set=[f"roomsecret={password}"]), full_jid(romeo)
    server.call("muc/enterRoom", room=room, user=full_jid(juliet), nick="Rose", password=password)
    for command, arguments, code, cause in [
        ("enterRoom", {"user": user, "nick": "Pilgrim"}, "notAllowed", "password is missing or wrong"),
        ("enterRoom", {"user": user, "nick": "Rose", "password": password}, "exists", "belongs to another user"),
        ("enterRoom", {"user": user + "2", "nick": "Pilgrim"}, "notFound", "there is no session"),
        ("enterRoom", {"user": romeo.account.jid, "nick": "Pilgrim"}, "badAddress", "not the full JID"),
        ("sendPrivateMessage", {"from": user, "toNick": "Rose", "body": "x"}, "badRequest", "not in the room"),
        ("sendPrivateMessage", {"from": full_jid(juliet), "toNick": "Paris", "body": "x"}, "notFound", "no occupant"),
        ("sendMessageToRoom", {"body": "x" * 900_000}, "limit", "a stanza must be at most"),
    ]:
        _, actual, message = refusal(server, f"muc/{command}", room=room, **arguments)
        assert actual == code and cause in message
    assert [occupant["nick"] for occupant in server.call("muc/listRoomUsers", room=room)] == ["Rose"]


@pytest.mark.long
def test_room_without_an_owner_is_created_with_options(server, log_in):
    juliet, romeo = server.account("juliet"), server.account("romeo")
    room = f"{unique('hall')}@{MUC_SERVICE}"
    created = server.call("muc/createInstantRoom", room=room, set=["roomname=Feast", "publicroom=0", "membersonly=1"],
                          subject="Masks", affiliations=[{"jid": juliet.jid, "affiliation": "admin"}, {"jid": romeo.jid}])
    assert (created["title"], created["private"]) == ("Feast", True)
    assert server.call("muc/listRoomAffiliations", room=room) == [
        {"jid": juliet.jid, "affiliation": "admin"}, {"jid": romeo.jid, "affiliation": "member"},
    ]
    session = log_in(romeo)
    join(session, room, "Pilgrim")
    assert await_subject(session, room) == "Masks"
    server.call("muc/deleteRoom", room=room)
    await_text(session, room, "destroy")


@pytest.mark.long
@pytest.mark.parametrize(("arguments", "cause"), [
    ({"set": ["torches=1"]}, "torches=1 is not"),
    ({"set": ["maxusers=many"]}, "maxusers"),
    ({"subject": "x" * 5000}, "a subject must not exceed"),
    ({"affiliations": [{"jid": "a@b@c"}]}, "not a valid JID"),
    ({"nick": "Rose"}, "missing argument: owner"),
], ids=lambda value: str(value)[:20])
def test_bad_arguments_create_no_room(server, arguments, cause):
    room = f"{unique('hall')}@{MUC_SERVICE}"
    assert cause in refusal(server, "muc/createInstantRoom", room=room, **arguments)[2]
    assert refusal(server, "muc/getRoomConfig", room=room)[:2] == (404, "notFound")


@pytest.mark.long
def test_unsupported_settings_are_reported(server):
    room = muc_room(server)
    config = json.dumps({"title": "Feast", "allowVisitorStatus": False, "allowQueryUsers": True})
    assert server.ctl("muc", "changeRoomConfiguration", "--room", room, "--config", config) == (
        f"{room}: configured; not supported and ignored: allowVisitorStatus"
    )
    assert "roomname=Feast\n" in server.ctl("muc", "getRoomConfig", "--room", room)
    assert "unknown field `torches`" in refusal(server, "muc/changeRoomConfiguration", room=room, config={"torches": 1})[2]


@pytest.mark.long
def test_pages_of_rooms_continue_across_services(start_server):
    server = start_server()
    rooms = sorted(muc_room(server) for _ in range(4))
    server.call("muc/deleteRoom", room=rooms.pop(1))
    rooms += [light_room(server, server.account()), muc_room(server, service=f"conference.{OTHER_DOMAIN}")]
    for limit in (1, 2, 5):
        listed, page = [], {"next": None}
        while not listed or page["next"]:
            page = server.post("muc/listRooms", {"limit": limit, "after": page["next"]}).json
            assert 1 <= len(page["items"]) <= limit
            listed += [room["jid"] for room in page["items"]]
        assert listed == rooms
    assert server.call("muc/countRooms", mucDomain=MUC_SERVICE) == 3
    assert "not a room of a listed service" in refusal(server, "muc/listRooms", after=f"a@{DOMAIN}")[2]
