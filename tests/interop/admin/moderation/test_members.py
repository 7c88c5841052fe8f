"""Batches of members, the transfer of ownership, and custom fields."""
import pytest
from meerkat_tests.server import DOMAIN, unique
from meerkat_tests.xmpp import StanzaError
from support.moderation import CATEGORIES, Group
from support.rooms import LIGHT, LIGHT_SERVICE, await_text, light_room, muc_room, refusal

both = pytest.mark.parametrize("category", CATEGORIES)


def fields(**values):
    return [{"key": key, "value": value} for key, value in values.items()]


def test_a_new_room_reports_each_member(server, log_in):
    juliet, romeo, tybalt, missing = server.account(), server.account(), server.account(), f"{unique('missing')}@{DOMAIN}"
    server.call("muc_light/setBlockingList", user=tybalt.jid, items=[{"entityType": "USER", "entity": juliet.jid}])
    session, arguments = log_in(romeo), {"mucDomain": LIGHT_SERVICE, "owner": juliet.jid}
    assert refusal(server, "muc_light/createRoom", members=[romeo.jid, "a b@c"], **arguments)[1] == "badAddress"
    members = [romeo.jid, romeo.jid.upper(), juliet.jid, tybalt.jid, missing]
    room = server.call("muc_light/createRoom", members=members, **arguments)
    assert [result["code"] or result["changed"] for result in room["results"]] == [True, False, False, "notAllowed", True]
    assert room["missingAccounts"] == [missing]
    await_text(session, room["jid"], f'"member">{romeo.jid}<')
    assert server.call("muc_light/listUserRooms", user=juliet.jid) == [room["jid"]]
    server.call("muc_light/setBlockingList", user=tybalt.jid, items=[{"entityType": "ROOM", "entity": room["jid"]}])
    assert server.call("muc_light/addMembers", room=room["jid"], users=[tybalt.jid])["results"][0]["code"] == "notAllowed"


@pytest.mark.long
@both
def test_a_batch_reports_each_item(server, log_in, category):
    juliet, romeo, nurse = (server.account() for _ in range(3))
    group = Group(server, category, juliet, romeo)
    assert group.batch("addMembers", "a b@c", nurse.jid, nurse.jid, romeo.jid, juliet.jid, DOMAIN, group.jid) == [
        "badAddress", True, False, False, False, "badAddress", "badAddress",
    ]
    session = group.enter(log_in(nurse))
    assert group.post(session) == "sent"
    assert group.batch("removeMembers", juliet.jid, nurse.jid, nurse.jid, "") == ["notAllowed", True, False, "badAddress"]
    await_text(session, group.jid, 'affiliation="none"')
    assert group.affiliations() == {juliet.jid: "owner", romeo.jid: "member"}
    done = server.run_ctl(category, "removeMembers", "--users", juliet.jid, "--users", romeo.jid, "--room", group.jid)
    assert done.returncode == 1 and "owns the room" in done.stderr and f"{romeo.jid}: removed" in done.stdout


def test_an_open_room_is_not_handed_to_a_stranger(server):
    room = muc_room(server, server.account())
    assert "no affiliation" in refusal(server, "muc/transferOwnership", room=room, user=f"typo@{DOMAIN}")[2]


@pytest.mark.long
@both
def test_ownership_passes_to_a_member(server, category):
    juliet, romeo = server.account(), server.account()
    group = Group(server, category, juliet, romeo)
    assert group.refusal("transferOwnership", user=f"stranger@{DOMAIN}")[0] == "notFound"
    for _ in range(2):
        group.call("transferOwnership", user=romeo.jid)
        assert group.affiliations() == {juliet.jid: "member", romeo.jid: "owner"}


@both
@pytest.mark.long
def test_limits_of_batches_and_rooms(start_server, log_in, category):
    server = start_server({"modules": {"muc": {"affiliations": 1000}}})
    owner, users = server.account(), [f"a-member-with-a-long-name-{number}@{DOMAIN}" for number in range(1001)]
    group = Group(server, category, owner)
    session = group.enter(log_in(owner))
    for command in ("addMembers", "removeMembers"):
        assert group.refusal(command, users=users) == ("limit", "users has 1001 JIDs, but one call takes at most 1000")
    assert group.batch("addMembers", *users[:1000]) == [True] * 999 + ["limit"]
    assert len(group.affiliations()) == 1000
    assert group.batch("removeMembers", *users[:1000]) == [True] * 999 + [False]
    assert group.post(session) == "sent"


def test_only_the_operator_sets_custom_fields(server, log_in):
    juliet = server.account()
    room, owner = light_room(server, juliet, customFields=fields(orderId="<42>")), log_in(juliet)
    query = f"<query xmlns='{LIGHT}#configuration'>{{}}</query>".format
    assert owner.get(query(""), room).findtext("{*}orderId") == "<42>"
    owner.set(query("<roomname>Order</roomname><orderId>&lt;42></orderId>"), room)
    with pytest.raises(StanzaError, match="orderId is read-only"):
        owner.set(query("<orderId>43</orderId>"), room)
    for invalid in ({"a b": "x"}, {"version": "x"}, {"": "x"}, {"a": "x" * 5000}, {f"f{number}": "x" for number in range(32)}):
        assert refusal(server, "muc_light/setRoomFields", room=room, fields=fields(**invalid))[1] == "badRequest"
    changed = server.call("muc_light/setRoomFields", room=room, fields=fields(orderId="", state="shipped"))
    assert changed["options"] == fields(roomname="Order", state="shipped", subject="")
    await_text(owner, room, "shipped")
