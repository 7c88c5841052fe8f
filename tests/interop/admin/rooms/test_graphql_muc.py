"""The GraphQL category `muc`.

Each test names its cases in MongooseIM 6.8.0's big_tests/tests/graphql_muc_SUITE.erl. The error codes are those of
mod_muc_api.erl, and the other extensions those of src/graphql/admin/mongoose_graphql_muc_admin_*.erl.
"""
import xml.etree.ElementTree as ET

import pytest
from meerkat_tests import http
from meerkat_tests.server import DOMAIN, OTHER_DOMAIN, SUBDOMAIN, unique
from support.graphql import Enum, GraphQL
from support.rooms import MUC_SERVICE, await_subject, await_text, full_jid, join, muc_room

DESCRIPTION = "jid title private usersNumber"
# A value for each setting that differs from the default.
CHANGES = {
    "title": "aloes", "description": "a, b=c", "allowChangeSubject": True, "allowPrivateMessages": False, "public": False,
    "publicList": False, "moderated": True, "membersByDefault": False, "membersOnly": True, "allowUserInvites": True,
    "passwordProtected": True, "password": "aloe vera", "anonymous": False, "mayGetMemberList": ["participant"], "maxUsers": 7,
}
FIXED = {"allowQueryUsers": True, "allowVisitorStatus": True, "allowVisitorNickchange": True, "allowMultipleSession": True}
CONFIG = " ".join([*CHANGES, *FIXED, "persistent"])


@pytest.fixture(scope="module")
def domain_admin(server):
    return GraphQL(server, http.bearer(server.create_token("manage", DOMAIN)), "graphql-domain")


@pytest.fixture(params=["admin", pytest.param("domain admin", marks=pytest.mark.long)])
def api(request, server):
    """The suite runs the same cases for both callers."""
    return GraphQL(server) if request.param == "admin" else request.getfixturevalue("domain_admin")


@pytest.fixture(scope="module")
def people(server):
    return server.account("alice"), server.account("bob")


@pytest.fixture
def alice(people, log_in):
    return log_in(people[0], unique("desk"))


@pytest.fixture
def bob(people, log_in):
    return log_in(people[1], unique("desk"))


def run_all(api, room, user):
    """Runs each operation, and returns the results by name."""
    operations = [
        ("query", "listRooms", "count", {"mucDomain": room.partition("@")[2], "from": user}),
        ("query", "getRoomConfig", "title", {}),
        ("query", "listRoomUsers", "nick", {}),
        ("query", "listRoomAffiliations", "jid", {}),
        ("query", "getRoomMessages", "limit stanzas { sender }", {}),
        ("mutate", "deleteRoom", "", {}),
        ("mutate", "changeRoomConfiguration", "title", {"config": {"title": "x"}}),
        ("mutate", "inviteUser", "", {"sender": user, "recipient": user}),
        ("mutate", "kickUser", "", {"nick": "x"}),
        ("mutate", "setUserRole", "", {"nick": "x", "role": Enum("VISITOR")}),
        ("mutate", "setUserAffiliation", "", {"user": user, "affiliation": Enum("ADMIN")}),
        ("mutate", "sendMessageToRoom", "", {"from": user, "body": "x"}),
        ("mutate", "sendPrivateMessage", "", {"from": user, "toNick": "x", "body": "x"}),
        ("mutate", "exitRoom", "", {"user": user, "nick": "x"}),
        ("mutate", "enterRoom", "", {"user": user, "nick": "x"}),
        ("mutate", "createInstantRoom", "jid", {"owner": user, "nick": "x"}),
    ]
    return {
        name: getattr(api, kind)(f"muc.{name}", fields, **arguments, **({} if name == "listRooms" else {"room": room}))
        for kind, name, fields, arguments in operations
    }


def test_create_and_delete_room(api, people):
    """admin_create_and_delete_room, admin_create_room_with_unprepped_name, admin_try_create_instant_room_with_*"""
    name = unique("hall")
    room, owner = f"{name}@{MUC_SERVICE}", people[0].jid
    # mod_muc_api:create_instant_room/3 also succeeds for an existing room.
    for _ in range(2):
        assert api.mutate("muc.createInstantRoom", DESCRIPTION, room=room.upper(), owner=owner, nick="Ali").value == {
            "jid": room, "title": name, "private": False, "usersNumber": 0,
        }
    assert "destroyed" in api.mutate("muc.deleteRoom", room=room, reason=None).value
    assert api.mutate("muc.deleteRoom", room=room).extensions == {"code": "room_not_found", "room": room}
    assert api.mutate("muc.createInstantRoom", "jid", room=room, owner=f"missing@{DOMAIN}", nick="Ali").extensions == {
        "code": "user_not_found", "room": room, "owner": f"missing@{DOMAIN}",
    }
    assert api.mutate("muc.createInstantRoom", "jid", room=f"{room}/a", owner=owner, nick="Ali").rejection[0] == 400


@pytest.mark.long
def test_a_session_joins_the_room_that_it_creates(api, alice):
    """mod_muc_api:create_room/2 sends the owner's presence."""
    room = f"{unique('hall')}@{MUC_SERVICE}"
    created = api.mutate("muc.createInstantRoom", "jid usersNumber", room=room, owner=full_jid(alice), nick="Ali")
    assert created.value == {"jid": room, "usersNumber": 0}
    await_subject(alice, room)
    assert api.query("muc.listRoomUsers", "nick role", room=room).value == [{"nick": "Ali", "role": "MODERATOR"}]


@pytest.mark.long
def test_any_user_can_recreate_a_deleted_room(api, server, people, bob):
    """mod_muc_api:delete_room/2 leaves no tombstone."""
    room = muc_room(server, people[0])
    assert api.mutate("muc.deleteRoom", room=room).value
    join(bob, room, "Bob")


@pytest.mark.long
def test_room_config(api, server):
    """admin_get_room_config, admin_change_room_config"""
    room = muc_room(server)

    def change(**config):
        return api.mutate("muc.changeRoomConfiguration", CONFIG, room=room, config=config).value

    default = api.query("muc.getRoomConfig", CONFIG, room=room).value
    assert [key for key, value in CHANGES.items() if default[key] == value] == []
    assert change(**CHANGES) == api.query("muc.getRoomConfig", CONFIG, room=room).value == CHANGES | FIXED | {"persistent": True}
    assert change(title=None, passwordProtected=False) == CHANGES | FIXED | {
        "persistent": True, "passwordProtected": False, "password": "",
    }
    assert change(**default | {"maxUsers": 7}) == default | {"maxUsers": 7}
    # MongooseIM's defaults admit participants, so they must not turn newcomers into visitors.
    assert change(moderated=True, membersByDefault=True)["membersByDefault"] is True


@pytest.mark.long
def test_inviting_a_missing_user_succeeds(api, server, people):
    """mod_muc_api:invite_to_room/4 only routes the invitation."""
    room = muc_room(server, people[0])
    assert api.mutate("muc.inviteUser", room=room, sender=people[0].jid, recipient=f"missing@{DOMAIN}").value


def test_a_stranger_cannot_pass_on_the_password(api, server, people):
    """mod_muc_api:verify_room/2"""
    room = muc_room(server, people[0], set=["roomsecret=secret"])
    assert api.mutate("muc.inviteUser", room=room, sender=people[1].jid, recipient=people[1].jid).code == "internal"


@pytest.mark.long
def test_invite_user(api, server, people, bob):
    """admin_invite_user, admin_invite_user_with_password"""
    for password in (None, "secret & more"):
        room = muc_room(server, people[0], set=[f"roomsecret={password or ''}"])
        assert "invited" in api.mutate("muc.inviteUser", room=room, sender=people[0].jid, recipient=full_jid(bob)).value
        invitation = bob.sees(lambda stanza, room=room: room in str(stanza), "an invitation")
        x = invitation.xml.find("{jabber:x:conference}x")
        assert (invitation.sender, x.get("jid"), x.get("password")) == (people[0].jid, room, password)


@pytest.mark.long
def test_enter_and_exit(api, server, alice, bob):
    """admin_make_user_enter_room, _with_password and _bare_jid, admin_make_user_exit_room, admin_list_room_users"""
    room = muc_room(server, alice.account, set=["roomsecret=pa5sw0rd"])

    def occupants():
        return {tuple(user.values()) for user in api.query("muc.listRoomUsers", "jid nick role", room=room).value}

    assert "entered" in api.mutate("muc.enterRoom", room=room, user=full_jid(alice), nick="ali", password="pa5sw0rd").value
    assert api.mutate("muc.enterRoom", room=room, user=full_jid(bob), nick="Bobek").value.startswith("No effect")
    assert occupants() == {(full_jid(alice), "ali", "MODERATOR")}
    assert "entered" in api.mutate("muc.enterRoom", room=room, user=full_jid(bob), nick="Bobek", password="pa5sw0rd").value
    assert "no longer" in api.mutate("muc.exitRoom", room=room, user=full_jid(alice), nick="ali").value
    assert occupants() == {(full_jid(bob), "Bobek", "PARTICIPANT")}
    for operation in ("muc.enterRoom", "muc.exitRoom"):
        assert api.mutate(operation, room=room, user=bob.account.jid, nick="Bobek").rejection[0] == 400


def test_messages(api, server, alice, bob):
    """admin_send_message_to_room, admin_send_private_message, admin_get_room_messages"""
    room = muc_room(server, alice.account)
    join(bob, room, "Bobek")
    # In MongooseIM, too, the room does not publish the message of a user who is not in it.
    assert api.mutate("muc.sendMessageToRoom", room=room, from_=full_jid(alice), body="Outside").code == "bad_request"
    join(alice, room, "Ali")
    assert "sent" in api.mutate("muc.sendMessageToRoom", room=room, from_=full_jid(alice), body="Hello All!").value
    private = api.mutate("muc.sendPrivateMessage", room=room, from_=full_jid(alice), toNick="Bobek", body="Hello Bob!")
    assert "sent" in private.value
    for body, type in (("Hello All!", "groupchat"), ("Hello Bob!", "chat")):
        assert (bob.hears(body).sender, bob.hears(body).type) == (f"{room}/Ali", type)
    page = api.query("muc.getRoomMessages", "limit stanzas { sender stanza_id stanza }", room=room, pageSize=50).value
    [message] = page["stanzas"]
    assert (page["limit"], message["sender"]) == (50, f"{room}/Ali")
    assert ET.fromstring(message["stanza"]).findtext("{*}body") == "Hello All!"
    assert message["stanza_id"] == bob.hears("Hello All!").xml.find("{urn:xmpp:sid:0}stanza-id").get("id")


@pytest.mark.long
def test_roles_affiliations_and_kick(api, server, people, bob):
    """admin_set_user_role, admin_kick_user, admin_set_user_affiliation, admin_list_room_affiliations"""
    room = muc_room(server, people[0])
    join(bob, room, "Bobek")
    for role in ("VISITOR", "PARTICIPANT", "MODERATOR"):
        assert role.lower() in api.mutate("muc.setUserRole", room=room, nick="Bobek", role=Enum(role)).value
        assert api.query("muc.listRoomUsers", "role", room=room).value == [{"role": role}]
    assert api.mutate("muc.setUserRole", room=room, nick="kik", role=Enum("VISITOR")).code == "cannot_modify"
    assert "kicked" in api.mutate("muc.kickUser", room=room, nick="Bobek", reason="Too loud").value
    assert await_text(bob, room, "Too loud").type == "unavailable"
    assert api.mutate("muc.kickUser", room=room, nick="Bobek").value.startswith("No effect")
    owner = {"jid": people[0].jid, "affiliation": "OWNER"}
    for affiliation in ("MEMBER", "ADMIN", "OWNER", "NONE", "OUTCAST"):
        assert api.mutate("muc.setUserAffiliation", room=room, user=full_jid(bob), affiliation=Enum(affiliation)).value
        own = [] if affiliation == "NONE" else [{"jid": bob.account.jid, "affiliation": affiliation}]
        assert api.query("muc.listRoomAffiliations", "jid affiliation", room=room, affiliation=None).value == [owner, *own]
    assert api.query("muc.listRoomAffiliations", "jid affiliation", room=room, affiliation=Enum("OWNER")).value == [owner]


@pytest.mark.long
def test_list_rooms(start_server, log_in):
    """admin_list_rooms, with the visibility of mod_muc_room:get_roomdesc_reply/3 and the paging of mod_muc:get_vh_rooms/2"""
    server = start_server()
    api, alice, bob = GraphQL(server), server.account("alice"), server.account("bob")

    def page(user, **arguments):
        fields = f"count index first last rooms {{ {DESCRIPTION} }}"
        return api.query("muc.listRooms", fields, mucDomain=MUC_SERVICE.upper(), from_=user.jid, **arguments).value

    assert page(alice) == {"rooms": [], "count": 0, "index": None, "first": None, "last": None}
    for name, settings in (("a", []), ("b", ["publicroom=0"]), ("c", ["roomname=Feast"])):
        server.call("muc/createInstantRoom", room=f"{name}@{MUC_SERVICE}", owner=bob.jid, set=settings)
    assert [room["title"] for room in page(bob)["rooms"]] == ["a", "b", "Feast"]
    assert [room["title"] for room in page(alice)["rooms"]] == ["a", "Feast"]
    assert [[room["title"] for room in page(alice, limit=2, index=index)["rooms"]] for index in (0, 2)] == [["a"], ["Feast"]]
    join(log_in(alice), f"b@{MUC_SERVICE}", "Ali")
    assert page(alice, limit=1, index=1) == {
        "rooms": [{"jid": f"b@{MUC_SERVICE}", "title": "b", "private": True, "usersNumber": 1}],
        "count": 3, "index": 1, "first": "b", "last": "b",
    }


@pytest.mark.long
def test_missing_room_or_service(server, alice):
    """admin_try_*_nonexistent_room*, admin_try_*_nonexistent_domain"""
    api = GraphQL(server)
    codes = {name: result.code for name, result in run_all(api, "room@room", full_jid(alice)).items()}
    assert codes == dict.fromkeys(codes, "room_not_found") | {
        "listRooms": "muc_server_not_found", "getRoomMessages": "muc_server_not_found",
        "createInstantRoom": "could_not_create_room",
    }
    results = run_all(api, f"{unique('missing')}@{MUC_SERVICE}", full_jid(alice))
    assert results.pop("getRoomMessages").value == {"limit": 50, "stanzas": []}
    assert results.pop("exitRoom").value.startswith("No effect")
    # Entering creates the room.
    assert all(results.pop(name).value for name in ("listRooms", "enterRoom", "createInstantRoom"))
    assert {result.code for result in results.values()} == {"room_not_found"}


@pytest.mark.parametrize("domain", [OTHER_DOMAIN, SUBDOMAIN])
def test_domain_admin_has_no_rights_in_another_domain(server, domain_admin, domain):
    """domain_admin_*_no_permission"""
    stranger = server.account(domain=domain)
    room = muc_room(server, stranger, f"conference.{domain}")
    for jid in (room, "room@room"):
        results = run_all(domain_admin, jid, f"{stranger.jid}/desk")
        assert len(results) == 16 and {result.rejection for result in results.values()} == {(401, "no_permissions")}
    assert server.call("muc/getRoomConfig", room=room)["title"] == ""


@pytest.mark.long
def test_disabled_module(start_server):
    """admin_*_muc_not_configured"""
    server = start_server({"modules": {"muc": {"enabled": False}}})
    for result in run_all(GraphQL(server), f"a@{DOMAIN}", f"{server.account().jid}/desk").values():
        assert result.extensions == {"code": "deps_not_loaded", "not_loaded_modules": ["mod_muc"]}
