"""The user API's categories `muc` and `muc_light`. The cases are the `user_*` ones of MongooseIM 6.8.0's
big_tests/tests/graphql_muc_SUITE.erl and graphql_muc_light_SUITE.erl. The codes are those of mod_muc_api.erl and
mod_muc_light_api.erl."""
import pytest
from meerkat_tests.server import DOMAIN, SUBDOMAIN, unique
from support.graphql import Enum, as_user
from support.rooms import LIGHT_SERVICE, MUC, MUC_SERVICE, await_subject, await_text, full_jid, join, light_room, muc_room

MESSAGES = "stanzas { stanza }"
PASSWORD = "open sesame"


@pytest.fixture(scope="module")
def people(server):
    return server.account("alice"), server.account("bob"), server.account("eve")


def test_create_configure_list_and_delete_without_a_session(server):
    alice = server.account("alice", SUBDOMAIN)
    api, service, name = as_user(alice), f"conference.{SUBDOMAIN}", unique("hall")
    room = f"{name}@{service}"

    def listed():
        page = api.query("muc.listRooms", "count rooms { jid title private usersNumber }", mucDomain=service).value
        assert page["count"] == len(page["rooms"])
        return [one for one in page["rooms"] if one["jid"] == room]

    assert api.mutate("muc.createInstantRoom", "jid title usersNumber", room=room, nick="ali").value == {
        "jid": room, "title": name, "usersNumber": 0}
    assert api.query("muc.listRoomAffiliations", "jid affiliation", room=room).value == [
        {"jid": alice.jid, "affiliation": "OWNER"}]
    assert api.query("muc.listRoomUsers", "nick", room=room).value == []
    changes = {"title": "Hall", "public": True}
    assert api.mutate("muc.changeRoomConfiguration", "title public", room=room, config=changes).value == changes
    assert api.query("muc.getRoomConfig", "title persistent", room=room).value == {"title": "Hall", "persistent": True}
    assert listed() == [{"jid": room, "title": "Hall", "private": False, "usersNumber": 0}]
    assert api.mutate("muc.changeRoomConfiguration", "title", room=room, config={"public": False}).value
    assert listed() == []
    assert api.mutate("muc.sendMessageToRoom", room=room, body="x").code == "no_session"
    assert api.mutate("muc.deleteRoom", room=room).value
    assert api.mutate("muc.deleteRoom", room=room).code == "room_not_found"
    assert api.query("muc.getRoomMessages", MESSAGES, room=room).code == "room_not_found"
    assert api.query("muc.listRooms", "count", mucDomain="conference.unknown.example").code == "muc_server_not_found"


@pytest.mark.long
def test_occupants_have_the_rights_of_their_roles(server, people, log_in):
    alice, bob, eve = people
    room, owner, api = muc_room(server, alice), as_user(alice), as_user(bob)
    log_in(bob, "another")
    desk, phone, tablet = log_in(alice, "desk"), log_in(bob, "phone"), log_in(eve, "tablet")
    join(desk, room, "ali")
    join(tablet, room, "eve")
    assert api.query("muc.listRoomUsers", "nick", room=room).code == "not_allowed"
    assert api.mutate("muc.enterRoom", room=room, nick="bobby", resource="phone").value
    await_subject(phone, room)
    assert api.mutate("muc.sendMessageToRoom", room=room, body="to all").value
    assert api.mutate("muc.sendPrivateMessage", room=room, toNick="ali", body="to one", resource="phone").value
    assert desk.hears("to all").sender == desk.hears("to one").sender == f"{room}/bobby"
    assert owner.mutate("muc.sendMessageToRoom", room=room, body="from the owner").value

    def real_jids():
        occupants = api.query("muc.listRoomUsers", "nick jid", room=room).value
        archive = str(api.query("muc.getRoomMessages", MESSAGES, room=room).value)
        assert "from the owner" in archive and "to one" not in archive
        return {one["nick"]: one["jid"] for one in occupants}["ali"], alice.jid in archive

    assert real_jids() == (None, False)
    assert api.mutate("muc.kickUser", room=room, nick="eve").code == "moderator_not_found"
    assert api.mutate("muc.setUserRole", room=room, nick="bobby", role=Enum("MODERATOR")).code == "not_allowed"
    assert owner.mutate("muc.setUserRole", room=room, nick="bobby", role=Enum("MODERATOR")).value
    assert real_jids() == (full_jid(desk), True)
    assert api.mutate("muc.kickUser", room=room, nick="eve", reason="be quiet").value
    await_text(tablet, room, "be quiet")
    assert api.mutate("muc.exitRoom", room=room, nick="bobby", resource="phone").value
    assert owner.query("muc.listRoomUsers", "nick role", room=room).value == [{"nick": "ali", "role": "MODERATOR"}]


def test_only_an_owners_invitation_has_the_password(server, people, log_in):
    alice, bob, eve = people
    room, session = muc_room(server, alice, set=["passwordprotectedroom=1", f"roomsecret={PASSWORD}"]), log_in(eve)
    assert as_user(alice).mutate("muc.setUserAffiliation", room=room, user=bob.jid, affiliation=Enum("MEMBER")).value
    for sender, has_password in ((alice, True), (bob, False)):
        assert as_user(sender).mutate("muc.inviteUser", room=room, recipient=eve.jid).value
        invitation = session.sees(lambda s, jid=sender.jid: s.sender == jid and room in str(s), "an invitation")
        assert (PASSWORD in str(invitation)) == has_password


def test_an_outsider_is_refused_by_a_muc_room(server, people, log_in):
    alice, _, eve = people
    room = muc_room(server, alice, set=["membersonly=1", "publicroom=0"])
    desk, api = log_in(alice), as_user(eve)
    log_in(eve, "tablet")
    join(desk, room, "ali")
    queries = {"getRoomConfig": "title", "listRoomUsers": "nick", "listRoomAffiliations": "jid", "getRoomMessages": MESSAGES}
    for name, fields in queries.items():
        assert api.query(f"muc.{name}", fields, room=room).code == "not_allowed", name
    assert room not in str(api.query("muc.listRooms", "rooms { jid } first last", mucDomain=MUC_SERVICE).value)
    for name, fields, arguments, code in [
        ("deleteRoom", "", {}, "not_allowed"),
        ("changeRoomConfiguration", "title", {"config": {"membersOnly": False}}, "not_allowed"),
        ("inviteUser", "", {"recipient": eve.jid}, "internal"),
        ("kickUser", "", {"nick": "ali"}, "moderator_not_found"),
        ("setUserRole", "", {"nick": "ali", "role": Enum("VISITOR")}, "not_allowed"),
        ("setUserAffiliation", "", {"user": eve.jid, "affiliation": Enum("OWNER")}, "not_allowed"),
        ("sendMessageToRoom", "", {"body": "intruding"}, "bad_request"),
        ("sendPrivateMessage", "", {"toNick": "ali", "body": "intruding"}, "bad_request"),
    ]:
        assert api.mutate(f"muc.{name}", fields, room=room, **arguments).code == code, name
    grant = f"<query xmlns='{MUC}#admin'><item jid='{eve.jid}' affiliation='owner'/></query>"
    assert api.mutate("stanza.sendStanza", "id", stanza=f"<iq type='set' id='1' to='{room}'>{grant}</iq>").value
    # MongooseIM reports success for these three, whatever the room does.
    assert api.mutate("muc.enterRoom", room=room, nick="eve", resource="tablet").value.startswith("No effect")
    assert api.mutate("muc.exitRoom", room=room, nick="ali", resource="tablet").value
    assert api.mutate("muc.createInstantRoom", "jid", room=room, nick="eve").value == {"jid": room}
    desk.sync()
    assert desk.bodies() == []
    assert [one["nick"] for one in server.call("muc/listRoomUsers", room=room)] == ["ali"]
    assert [one["jid"] for one in server.call("muc/listRoomAffiliations", room=room)] == [alice.jid]


def test_muc_light(server):
    alice, bob = server.account("alice"), server.account("bob")
    owner, member, name = as_user(alice), as_user(bob), unique("team")
    room = owner.mutate("muc_light.createRoom", "jid", mucDomain=LIGHT_SERVICE, id=name, name="Team").value["jid"]
    assert member.mutate("muc_light.createRoom", "jid", mucDomain=LIGHT_SERVICE, id=name).code == "already_exists"
    assert owner.mutate("muc_light.inviteUser", room=room, recipient=bob.jid).value
    assert member.query("muc_light.listRooms").value == [room]
    assert owner.mutate("muc_light.changeRoomConfiguration", "name", room=room, name="New").value == {"name": "New"}
    assert member.query("muc_light.getRoomConfig", "name", room=room).value == {"name": "New"}
    assert member.query("muc_light.listRoomUsers", "jid affiliation", room=room).value == [
        {"jid": alice.jid, "affiliation": "OWNER"}, {"jid": bob.jid, "affiliation": "MEMBER"}]
    assert member.mutate("muc_light.sendMessageToRoom", room=room, body="hello").value
    assert "hello" in owner.query("muc_light.getRoomMessages", MESSAGES, room=room).value["stanzas"][-1]["stanza"]
    assert member.mutate("muc_light.kickUser", room=room, user=alice.jid).code == "not_allowed"
    assert member.mutate("muc_light.deleteRoom", room=room).code == "not_allowed"
    assert member.mutate("muc_light.kickUser", room=room).value
    assert member.mutate("muc_light.kickUser", room=room).code == "not_room_member"
    assert owner.mutate("muc_light.kickUser", room=room, user=bob.jid).value.startswith("No effect")

    item = {"entityType": Enum("USER"), "entity": alice.jid, "action": Enum("DENY")}
    assert member.mutate("muc_light.setBlockingList", items=[item]).value
    assert member.query("muc_light.getBlockingList", "entityType entity action").value == [item]
    assert owner.mutate("muc_light.inviteUser", room=room, recipient=bob.jid).value.startswith("No effect")
    assert member.query("muc_light.listRooms").value == []
    assert owner.mutate("muc_light.deleteRoom", room=room).value
    assert owner.query("muc_light.getRoomConfig", "name", room=room).code == "room_not_found"


def test_an_outsider_is_refused_by_a_muc_light_room(server, people):
    alice, bob, eve = people
    room, api = light_room(server, alice, bob), as_user(eve)
    before = server.call("muc_light/getRoomConfig", room=room)
    for name, fields in {"getRoomConfig": "name", "listRoomUsers": "jid", "getRoomMessages": MESSAGES}.items():
        assert api.query(f"muc_light.{name}", fields, room=room).code == "not_room_member", name
        # The category `muc` is no way around that.
        assert api.query(f"muc.{name}", "__typename", room=room).data is None, name
    for name, fields, arguments in [
        ("changeRoomConfiguration", "name", {}),
        ("changeRoomConfiguration", "name", {"subject": "taken"}),
        ("inviteUser", "", {"recipient": eve.jid}),
        ("inviteUser", "", {"recipient": bob.jid}),
        ("kickUser", "", {"user": bob.jid}),
        ("kickUser", "", {"user": f"nobody@{DOMAIN}"}),
        ("sendMessageToRoom", "", {"body": "intruding"}),
        ("deleteRoom", "", {}),
    ]:
        assert api.mutate(f"muc_light.{name}", fields, room=room, **arguments).code == "not_room_member", name
    assert api.mutate("muc.deleteRoom", room=room).data is None
    assert server.call("muc_light/getRoomConfig", room=room) == before


def test_a_rooms_messages_omit_a_blocked_author(server, people, log_in):
    alice, bob, _ = people
    room = light_room(server, alice, bob)
    for author, body in ((alice, "wanted"), (bob, "pestering"), (bob, "more pestering")):
        server.call("muc_light/sendMessageToRoom", room=room, body=body, **{"from": author.jid})
    assert log_in(alice).ask("set", f"<block xmlns='urn:xmpp:blocking'><item jid='{bob.jid}'/></block>").type == "result"
    [shown] = as_user(alice).query("muc_light.getRoomMessages", MESSAGES, room=room, pageSize=1).value["stanzas"]
    assert "wanted" in shown["stanza"]
    assert "pestering" in str(server.call("muc_light/getRoomMessages", room=room))
