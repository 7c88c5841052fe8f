"""The GraphQL category `muc_light`.

Each test names its cases in MongooseIM 6.8.0's big_tests/tests/graphql_muc_light_SUITE.erl. The error codes are those of
src/muc_light/mod_muc_light_api.erl, and the other extensions those of src/graphql/admin/mongoose_graphql_muc_light_admin_*.erl.
"""
import re
import xml.etree.ElementTree as ET

import pytest
from meerkat_tests import http
from meerkat_tests.server import DOMAIN, OTHER_DOMAIN, SUBDOMAIN, unique
from support.graphql import Enum, GraphQL
from support.rooms import LIGHT_SERVICE, light_room

ROOM = "jid name subject participants { jid affiliation } options { key value }"
MESSAGES = "limit stanzas { sender timestamp stanza_id stanza }"
ROOMS = "count nextPage rooms { jid name subject usersNumber }"
MISSING_ROOM, MISSING_USER = f"missing@{LIGHT_SERVICE}", f"missing@{DOMAIN}"


@pytest.fixture(scope="module")
def domain_admin(server):
    return GraphQL(server, http.bearer(server.create_token("manage", DOMAIN)), "graphql-domain")


@pytest.fixture(params=["admin", pytest.param("domain admin", marks=pytest.mark.long)])
def api(request, server):
    """The suite runs the same cases for both callers."""
    return GraphQL(server) if request.param == "admin" else request.getfixturevalue("domain_admin")


@pytest.fixture(scope="module")
def people(server):
    """Accounts for the tests that do not depend on an account's other rooms."""
    return [server.account(name) for name in ("alice", "bob", "kate")]


def operations(room, user):
    """Returns each operation's kind, name, selection and arguments."""
    service = room.partition("@")[2]
    return [
        ("query", "listRooms", "count", {"mucDomain": service}),
        ("query", "getRoomConfig", "jid", {"room": room}),
        ("query", "listRoomUsers", "jid", {"room": room}),
        ("query", "getRoomMessages", "limit", {"room": room}),
        ("query", "listUserRooms", "", {"user": user}),
        ("query", "getBlockingList", "entity", {"user": user}),
        ("mutate", "setBlockingList", "", {"user": user, "items": []}),
        ("mutate", "createRoom", "jid", {"mucDomain": service, "owner": user}),
        ("mutate", "changeRoomConfiguration", "jid", {"room": room, "owner": user, "name": "x"}),
        ("mutate", "inviteUser", "", {"room": room, "sender": user, "recipient": MISSING_USER}),
        ("mutate", "sendMessageToRoom", "", {"room": room, "from": user, "body": "x"}),
        ("mutate", "kickUser", "", {"room": room, "user": user}),
        ("mutate", "deleteRoom", "", {"room": room}),
    ]


def run_all(api, room, user, is_wanted=lambda arguments: True):
    return {
        name: getattr(api, kind)(f"muc_light.{name}", fields, **arguments)
        for kind, name, fields, arguments in operations(room, user) if is_wanted(arguments)
    }


@pytest.mark.long
def test_create_room(api, people):
    """admin_create_room, admin_create_identified_room, admin_create_room_with_unprepped_id"""
    alice, name = people[0], unique("room")
    arguments = {"mucDomain": LIGHT_SERVICE.upper(), "owner": f"{alice.jid}/phone", "name": "first room", "subject": "testing"}
    assert api.mutate("muc_light.createRoom", "jid", id=None, **arguments).value["jid"].endswith(f"@{LIGHT_SERVICE}")
    expected = {
        "jid": f"{name}@{LIGHT_SERVICE}",
        "name": "first room",
        "subject": "testing",
        "participants": [{"jid": alice.jid, "affiliation": "OWNER"}],
        "options": [{"key": "roomname", "value": "first room"}, {"key": "subject", "value": "testing"}],
    }
    assert api.mutate("muc_light.createRoom", ROOM, id=name.upper(), **arguments).value == expected
    assert api.query("muc_light.getRoomConfig", ROOM, room=expected["jid"]).value == expected
    assert api.mutate("muc_light.createRoom", "jid", id=name, **arguments).extensions == {
        "code": "already_exists", "mucDomain": LIGHT_SERVICE, "id": name, "creator": arguments["owner"],
    }
    assert api.mutate("muc_light.createRoom", "jid", options=[{"key": "x", "value": ""}], **arguments).code == "validation_error"


@pytest.mark.long
def test_change_room_config(api, server, people):
    """admin_change_room_config, admin_change_room_config_errors"""
    alice, bob, kate = people
    room = light_room(server, alice, bob)

    def change(user):
        return api.mutate("muc_light.changeRoomConfiguration", "name subject", room=room, owner=user.jid, name="a", subject="b")

    assert change(alice).value == {"name": "a", "subject": "b"}
    assert change(bob).extensions == {"code": "not_allowed", "room": room, "owner": bob.jid}
    assert change(kate).code == "not_room_member"


def test_invite_send_kick_and_delete(api, server, people, log_in):
    """admin_invite_user, admin_send_message_to_room, admin_kick_user, admin_delete_room, and their _errors"""
    alice, bob = people[0], server.account("bob")
    room, session = light_room(server, alice), log_in(bob)
    assert api.mutate("muc_light.inviteUser", room=room, sender=bob.jid, recipient=alice.jid).code == "not_room_member"
    assert api.mutate("muc_light.sendMessageToRoom", room=room, from_=bob.jid, body="x").code == "not_room_member"
    assert "added" in api.mutate("muc_light.inviteUser", room=room, sender=alice.jid, recipient=bob.jid).value
    assert api.query("muc_light.listRoomUsers", "jid affiliation", room=room).value == [
        {"jid": alice.jid, "affiliation": "OWNER"}, {"jid": bob.jid, "affiliation": "MEMBER"},
    ]
    assert api.query("muc_light.listUserRooms", user=bob.jid).value == [room]
    assert "sent" in api.mutate("muc_light.sendMessageToRoom", room=room, from_=alice.jid, body="Hello there!").value
    assert session.hears("Hello there!").sender == f"{room}/{alice.jid}"
    assert "removed" in api.mutate("muc_light.kickUser", room=room, user=bob.jid).value
    assert api.mutate("muc_light.kickUser", room=room, user=bob.jid).extensions == {"code": "not_room_member", "user": bob.jid}
    assert "deleted" in api.mutate("muc_light.deleteRoom", room=room).value
    assert api.mutate("muc_light.deleteRoom", room=room).extensions == {"code": "room_not_found", "room": room}


@pytest.mark.long
def test_get_room_messages(api, server, people):
    """admin_get_room_messages"""
    alice = people[0]
    room = light_room(server, alice)
    for body in ("one", "two", "three"):
        server.call("muc_light/sendMessageToRoom", room=room, body=body, **{"from": alice.jid})
    page = api.query("muc_light.getRoomMessages", MESSAGES, room=room, pageSize=2).value
    assert page["limit"] == 2
    assert [ET.fromstring(message["stanza"]).findtext("{*}body") for message in page["stanzas"]] == ["two", "three"]
    for message in page["stanzas"]:
        assert message["sender"] == f"{room}/{alice.jid}" and "urn:meerkat" not in message["stanza"]
        assert re.fullmatch(r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{6}Z", message["timestamp"])
    for size in (None, 51):
        early = api.query("muc_light.getRoomMessages", MESSAGES, room=room, pageSize=size, before="2022-02-17T04:54:13+00:00")
        assert early.value == {"stanzas": [], "limit": 50}


@pytest.mark.long
def test_blocking_list(api, server, people):
    """admin_blocking_list, admin_blocking_list_null"""
    alice, bob = server.account("alice"), people[1]
    item = {"entityType": Enum("USER"), "entity": f"{bob.jid}/phone"}

    def change_and_read(**action):
        assert "updated" in api.mutate("muc_light.setBlockingList", user=f"{alice.jid}/phone", items=[item | action]).value
        return api.query("muc_light.getBlockingList", "entityType action entity", user=f"{alice.jid}/phone").value

    assert change_and_read() == [{"entityType": "USER", "action": "DENY", "entity": bob.jid}]
    # mod_muc_light_api:do_invite_to_room/1 reports success without waiting for the room.
    invited = api.mutate("muc_light.inviteUser", room=light_room(server, bob), sender=bob.jid, recipient=alice.jid)
    assert invited.value.startswith("No effect")
    assert change_and_read(action=Enum("ALLOW")) == []


@pytest.mark.long
def test_list_rooms(api, server, people):
    """admin_list_rooms, admin_list_rooms_pagination, admin_list_rooms_filter"""
    alice, bob, _ = people
    tag = unique("tag") + "-"
    apple = light_room(server, alice, bob, id=f"{tag}apple", name=f"{tag}Fruit HQ", subject="s")
    banana = light_room(server, alice, id=f"{tag}banana", name="Yellow")
    cherry = light_room(server, alice, id=f"{tag}cherry", name=f"{tag}fruit annex")

    def page(text=tag, **arguments):
        value = api.query("muc_light.listRooms", ROOMS, mucDomain=LIGHT_SERVICE, filter=text, **arguments).value
        return [room["jid"] for room in value["rooms"]], value["count"], value["nextPage"]

    assert api.query("muc_light.listRooms", ROOMS, mucDomain=LIGHT_SERVICE, filter=f"{tag}app").value == {
        "rooms": [{"jid": apple, "name": f"{tag}Fruit HQ", "subject": "s", "usersNumber": 2}], "count": 1, "nextPage": False,
    }
    assert page(limit=None) == page(limit=3) == ([apple, banana, cherry], 3, False)
    assert page(limit=2) == ([apple, banana], 3, True)
    assert page(limit=2, after=banana) == ([cherry], 3, False)
    assert page(after=cherry) == ([], 3, False)
    assert page(f"{tag}FRUIT") == ([apple, cherry], 2, False)
    assert page(f"{tag}none") == ([], 0, False)
    assert page("")[1] == len(server.call("muc_light/listRooms", mucDomain=LIGHT_SERVICE))


@pytest.mark.long
def test_missing_room_service_or_user(server, people):
    """admin_*_non_existent_domain, admin_*_errors"""
    api, alice = GraphQL(server), people[0]

    def codes(room, user, is_wanted):
        return {result.code for result in run_all(api, room, user, is_wanted).values()}

    assert codes(MISSING_ROOM, alice.jid, lambda a: "room" in a) == {"room_not_found"}
    for service in ("unknown.example", DOMAIN, f"conference.{DOMAIN}"):
        assert codes(f"a@{service}", alice.jid, lambda a: "room" in a or "mucDomain" in a) == {"muc_server_not_found"}
    room = light_room(server, alice)
    assert codes(room, MISSING_USER, lambda a: a.keys() & {"user", "owner", "sender", "from"}) == {"user_not_found"}
    assert codes(room, "a@unknown.example", lambda a: a.keys() & {"owner", "sender", "from"}) == {"user_not_found"}


@pytest.mark.parametrize("domain", [OTHER_DOMAIN, SUBDOMAIN])
def test_domain_admin_has_no_rights_in_another_domain(server, domain_admin, people, domain):
    """domain_admin_*_no_permission"""
    stranger = server.account(domain=domain)
    room = light_room(server, stranger)
    results = run_all(domain_admin, room, stranger.jid)
    assert len(results) == 13 and {result.rejection for result in results.values()} == {(401, "no_permissions")}
    for service, owner in ((LIGHT_SERVICE, stranger), (f"muclight.{domain}", people[0])):
        assert domain_admin.mutate("muc_light.createRoom", "jid", mucDomain=service, owner=owner.jid).rejection[0] == 401
    assert server.call("muc_light/listUserRooms", user=stranger.jid) == [room]


@pytest.mark.long
def test_custom_fields_and_disabled_archive(start_server):
    """admin_create_room_with_custom_fields, admin_change_room_config_with_custom_fields, and the group without MAM"""
    modules = {"muc_light": {"config_fields": ["background", "music"]}, "mam": {"enabled": False}, "inbox": {"enabled": False}}
    server = start_server({"modules": modules})
    api, owner = GraphQL(server), server.account().jid
    room = api.mutate("muc_light.createRoom", "jid", mucDomain=LIGHT_SERVICE, owner=owner, name="n",
                      options=[{"key": "background", "value": "red"}, {"key": "roomname", "value": "overridden"}]).value["jid"]
    changed = api.mutate("muc_light.changeRoomConfiguration", ROOM, room=room, owner=owner,
                         options=[{"key": "music", "value": "sad"}]).value
    assert [tuple(option.values()) for option in changed["options"]] == [
        ("background", "red"), ("music", "sad"), ("roomname", "n"), ("subject", ""),
    ]
    for category, jid in (("muc_light", room), ("muc", f"a@conference.{DOMAIN}")):
        assert api.query(f"{category}.getRoomMessages", "limit", room=jid).extensions == {
            "code": "deps_not_loaded", "not_loaded_modules": ["mod_mam_muc"],
        }


@pytest.mark.long
def test_disabled_module(start_server):
    """admin_*_muc_light_not_configured"""
    server = start_server({"modules": {"muc_light": {"enabled": False}}})
    for result in run_all(GraphQL(server), f"a@{DOMAIN}", server.account().jid).values():
        assert result.extensions == {"code": "deps_not_loaded", "not_loaded_modules": ["mod_muc_light"]}
