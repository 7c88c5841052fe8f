"""The commands of `muc_light`."""
import json

import pytest
from meerkat_tests.server import unique
from support.rooms import LIGHT, LIGHT_SERVICE, await_text, light_room, refusal, transcript


def test_members_receive_the_same_stanzas_as_for_a_clients_requests(server, log_in):
    juliet, romeo, nurse = accounts = [server.account(name) for name in ("juliet", "romeo", "nurse")]
    sessions = [log_in(account) for account in accounts]
    owner, by_client = sessions[0], f"{unique('team')}@{LIGHT_SERVICE}"

    def request(kind, children=""):
        assert owner.ask("set", f"<query xmlns='{LIGHT}#{kind}'>{children}</query>", by_client).type == "result"

    request("create", "<configuration><roomname>Feast</roomname></configuration>")
    for member in (romeo, nurse):
        request("affiliations", f"<user affiliation='member'>{member.jid}</user>")
    request("configuration", "<subject>Masks &amp; torches</subject>")
    owner.send(f"<message xmlns='jabber:client' to='{by_client}' type='groupchat' id='1'><body>&lt;Welcome></body></message>")
    owner.hears("<Welcome>")
    request("affiliations", f"<user affiliation='none'>{nurse.jid}</user>")
    request("destroy")

    room = light_room(server, juliet, romeo, nurse, name="Feast")
    server.call("muc_light/changeRoomConfiguration", room=room, owner=juliet.jid, subject="Masks & torches")
    server.call("muc_light/sendMessageToRoom", room=room, body="<Welcome>", **{"from": juliet.jid})
    server.call("muc_light/kickUser", room=room, user=nurse.jid)
    server.call("muc_light/deleteRoom", room=room)

    for session, count in zip(sessions, (7, 6, 4), strict=True):
        for each in (by_client, room):
            await_text(session, each, f'"none">{session.account.jid}<')
        assert transcript(session, room) == transcript(session, by_client)
        assert len(transcript(session, room)) == count


@pytest.mark.long
def test_mongooseimctl_options_and_json(server):
    juliet, romeo, name = server.account("juliet"), server.account("romeo"), unique("team")
    room = f"{name}@{LIGHT_SERVICE}"

    def ctl(command, *words):
        return json.loads(server.ctl("--json", "muc_light", command, *words))["data"]["muc_light"][command]

    options = json.dumps([{"key": "subject", "value": "Masks"}])
    assert ctl("createRoom", "--mucDomain", LIGHT_SERVICE, "--owner", juliet.jid, "--id", name, "--name", "A\nB",
               "--options", options) == {
        "jid": room,
        "name": "A\nB",
        "subject": "Masks",
        "participants": [{"jid": juliet.jid, "affiliation": "OWNER"}],
        "options": [{"key": "roomname", "value": "A\nB"}, {"key": "subject", "value": "Masks"}],
    }
    assert server.ctl("muc_light", "listRooms", "--mucDomain", LIGHT_SERVICE, "--filter", name + "x") == ""
    assert server.ctl("muc_light", "getRoomConfig", "--room", room).splitlines() == [
        room, "  option    roomname=A B", "  option    subject=Masks", f"  member    {juliet.jid}  affiliation owner",
    ]
    ctl("setBlockingList", "--user", romeo.jid, "--items", json.dumps([{"entityType": "ROOM", "entity": room}]))
    assert ctl("getBlockingList", "--user", romeo.jid) == [{"entityType": "ROOM", "entity": room, "action": "DENY"}]


@pytest.mark.long
def test_inviting_a_member_again_changes_nothing(server):
    juliet, romeo = server.account("juliet"), server.account("romeo")
    room = light_room(server, juliet, romeo, romeo, juliet)
    assert server.call("muc_light/listRoomUsers", room=room) == [
        {"jid": juliet.jid, "affiliation": "OWNER"}, {"jid": romeo.jid, "affiliation": "MEMBER"},
    ]


@pytest.mark.long
def test_an_invitation_that_has_no_effect_is_an_error(server):
    juliet, romeo, tybalt = (server.account(name) for name in ("juliet", "romeo", "tybalt"))
    room = light_room(server, juliet, romeo)
    assert refusal(server, "muc_light/inviteUser", room=room, sender=romeo.jid, recipient=tybalt.jid)[:2] == (403, "notAllowed")
    server.call("muc_light/setBlockingList", user=tybalt.jid, items=[{"entityType": "USER", "entity": juliet.jid}])
    _, code, message = refusal(server, "muc_light/inviteUser", room=room, sender=juliet.jid, recipient=tybalt.jid)
    assert code == "notAllowed" and "has blocked" in message
    assert server.call("muc_light/listUserRooms", user=tybalt.jid) == []


@pytest.mark.long
def test_ownership_passes_on_and_the_last_member_deletes_the_room(server):
    juliet, romeo = server.account("juliet"), server.account("romeo")
    room = light_room(server, juliet, romeo)
    server.call("muc_light/kickUser", room=room, user=juliet.jid)
    assert server.call("muc_light/listRoomUsers", room=room) == [{"jid": romeo.jid, "affiliation": "OWNER"}]
    server.call("muc_light/kickUser", room=room, user=romeo.jid)
    assert refusal(server, "muc_light/getRoomConfig", room=room)[:2] == (404, "notFound")


@pytest.mark.long
@pytest.mark.parametrize(("arguments", "code", "cause"), [
    ({"id": "a b"}, "badAddress", "not a valid room ID"),
    ({"id": ""}, "badAddress", "not a valid room ID"),
    ({"name": "x" * 5000}, "badRequest", "roomname must not exceed"),
    ({"options": [{"key": "a b='c'", "value": ""}]}, "badRequest", "modules.muc_light.config_fields"),
    ({"options": [{"key": "subject"}]}, "badRequest", "missing field `value`"),
    ({"mucDomain": "conference.example.com"}, "notServed", "no MUC Light service"),
], ids=lambda value: str(value)[:20])
def test_bad_arguments_create_no_room(server, arguments, code, cause):
    juliet = server.account("juliet")
    _, actual, message = refusal(server, "muc_light/createRoom", **{"mucDomain": LIGHT_SERVICE, "owner": juliet.jid, **arguments})
    assert actual == code and cause in message
    assert server.call("muc_light/listUserRooms", user=juliet.jid) == []


@pytest.mark.long
def test_rooms_come_in_pages(server):
    juliet, prefix = server.account("juliet"), unique("paged") + "-"
    rooms = [light_room(server, juliet, id=f"{prefix}{number}") for number in range(3)]
    arguments = {"mucDomain": LIGHT_SERVICE, "filter": prefix.upper(), "limit": 2}
    first = server.post("muc_light/listRooms", arguments).json
    assert first["items"][0] == {"jid": rooms[0], "name": "Untitled", "subject": "", "usersNumber": 1}
    assert ([room["jid"] for room in first["items"]], first["next"]) == (rooms[:2], rooms[1])
    # The next page does not depend on the room at which the previous one ended.
    server.call("muc_light/deleteRoom", room=rooms[1])
    second = server.post("muc_light/listRooms", {**arguments, "after": first["next"]}).json
    assert ([room["jid"] for room in second["items"]], second["next"]) == (rooms[2:], None)
    assert server.call("muc_light/countRooms", mucDomain=LIGHT_SERVICE, filter=prefix) == 2


@pytest.mark.long
def test_the_operator_creates_rooms_where_users_may_not(start_server, log_in):
    server = start_server({"modules": {"muc": {"rooms_per_day": 0}}})
    juliet = server.account("juliet")
    assert log_in(juliet).ask("set", f"<query xmlns='{LIGHT}#create'/>", LIGHT_SERVICE).type == "error"
    room = light_room(server, juliet)
    assert server.call("muc_light/listUserRooms", user=juliet.jid) == [room]
