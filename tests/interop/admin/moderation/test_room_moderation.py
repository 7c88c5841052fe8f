"""Mutes, frozen rooms, and bans from rooms."""
import pytest
from meerkat_tests.xmpp import StanzaError
from support.moderation import CATEGORIES, Group, await_end
from support.rooms import LIGHT, await_text, full_jid

MARKER = "<displayed xmlns='urn:xmpp:chat-markers:0' id='1'/><store xmlns='urn:xmpp:hints'/>"
CONTENT = [
    "<body>Hello</body>",
    "<subject>Hello</subject>",
    f"{MARKER}<body>Hello</body>",
    "<reactions xmlns='urn:xmpp:reactions:0' id='1'><reaction>x</reaction></reactions>",
    "<retract xmlns='urn:xmpp:message-retract:1' id='1'/><body>Hello</body>",
    "<encrypted xmlns='eu.siacs.conversations.axolotl'/>",
]
MUTED, FROZEN = "you are muted in this room", "the room is frozen"


@pytest.fixture(scope="module")
def juliet(server):
    return server.account("juliet")


@pytest.fixture(scope="module")
def romeo(server):
    return server.account("romeo")


@pytest.fixture(params=CATEGORIES)
def group(request, server, juliet, romeo):
    return Group(server, request.param, juliet, romeo)


def assert_cannot_post(group, session, error):
    assert {group.post(session, payload) for payload in CONTENT} == {error}
    assert group.post(session, MARKER) == "sent"
    sender = {"from": full_jid(session), "asUser": True} if group.category == "muc" else {"from": session.account.jid}
    assert group.refusal("sendMessageToRoom", body="Hello", **sender) == ("notAllowed", error)
    if group.category == "muc_light":
        with pytest.raises(StanzaError, match=error):
            session.set(f"<query xmlns='{LIGHT}#configuration'><subject>Hello</subject></query>", group.jid)


def test_a_mute_outlasts_the_membership(group, romeo, log_in):
    session = group.enter(log_in(romeo))
    group.call("muteMember", user=romeo.jid, reason="<rude>")
    assert_cannot_post(group, session, MUTED)
    assert group.batch("removeMembers", romeo.jid) == group.batch("addMembers", romeo.jid) == [True]
    assert group.post(group.enter(session)) == MUTED
    assert group.call("getRoomModeration")["muted"] == [{"jid": romeo.jid, "until": None, "reason": "<rude>"}]
    group.call("unmuteMember", user=romeo.jid)
    assert group.post(session) == "sent"


@pytest.mark.long
def test_a_muted_occupant_sends_no_private_messages(server, juliet, romeo, log_in):
    group = Group(server, "muc", juliet, romeo)
    sender = {"from": full_jid(group.enter(log_in(romeo)))}
    group.call("muteMember", user=romeo.jid)
    assert group.refusal("sendPrivateMessage", toNick=romeo.user, body="Hello", **sender) == ("notAllowed", MUTED)


def test_only_the_owner_posts_to_a_frozen_room(group, juliet, romeo, log_in):
    owner, member = group.enter(log_in(juliet)), group.enter(log_in(romeo))
    group.call("freezeRoom")
    assert group.call("getRoomModeration") == {"jid": group.jid, "frozen": True, "muted": [], "banned": []}
    assert_cannot_post(group, member, FROZEN)
    assert group.post(owner) == "sent"
    group.call("unfreezeRoom")
    assert group.post(member) == "sent"


@pytest.mark.long
def test_the_operator_moderates_a_muted_member_in_a_frozen_room(server, group, romeo, log_in):
    session = group.enter(log_in(romeo))
    assert group.post(session, "<body>Rude</body>") == "sent"
    message = {"archive": group.jid, "id": await_text(session, group.jid, "Rude").xml.get("id")}
    group.call("muteMember", user=romeo.jid)
    group.call("freezeRoom")
    group.call("sendSystemMessage", body="Closed")
    server.call("message/edit", body="Polite", **message)
    server.call("message/remove", **message)
    for text in ("Closed", "Polite", "message-retract"):
        await_text(session, group.jid, text)


def test_a_ban_removes_a_member_and_keeps_it_out(group, juliet, romeo, log_in):
    session = group.enter(log_in(romeo))
    until = group.call("banMember", user=romeo.jid, seconds=3600, reason="spam")["until"]
    if group.category == "muc":
        await_text(session, group.jid, 'code="301"')
        with pytest.raises(StanzaError, match=f"banned from the room until {until}"):
            group.enter(session)
    else:
        await_text(session, group.jid, f'"none">{romeo.jid}<')
        assert "is banned" in group.refusal("inviteUser", sender=juliet.jid, recipient=romeo.jid)[1]
    assert group.batch("removeMembers", romeo.jid) == [False]
    assert group.batch("addMembers", romeo.jid) == ["notAllowed"]
    assert group.call("getRoomModeration")["banned"] == [{"jid": romeo.jid, "until": until, "reason": "spam"}]
    group.call("unbanMember", user=romeo.jid)
    assert group.batch("addMembers", romeo.jid) == [True]
    group.call("unbanMember", user=romeo.jid)
    assert group.post(group.enter(session)) == "sent"


@pytest.mark.long
def test_mutes_and_bans_end_unless_they_were_replaced(server, group, romeo, log_in):
    session, tybalt, paris = group.enter(log_in(romeo)), server.account().jid, server.account().jid
    group.call("banMember", user=paris, seconds=1)
    group.call("banMember", user=paris)
    group.call("banMember", user=tybalt, seconds=1)
    await_end(group.call("muteMember", user=romeo.jid, seconds=1), lambda: group.post(session) == "sent")
    state = group.call("getRoomModeration")
    assert (state["muted"], [ban["jid"] for ban in state["banned"]]) == ([], [paris])
    assert group.batch("addMembers", tybalt, paris) == [True, "notAllowed"]


@pytest.mark.long
def test_invalid_requests_change_nothing(group, juliet, romeo):
    for command in ("muteMember", "banMember"):
        for invalid in ({"seconds": 0}, {"seconds": -1}, {"seconds": 2**40}, {"reason": "\0"}, {"reason": "x" * 257}):
            code, message = group.refusal(command, user=romeo.jid, **invalid)
            assert code == "badRequest" and next(iter(invalid)) in message
    assert "not a member" in group.refusal("muteMember", user="stranger@example.com")[1]
    assert "owns the room" in group.refusal("banMember", user=juliet.jid)[1]
    assert group.call("getRoomModeration") == {"jid": group.jid, "frozen": False, "muted": [], "banned": []}


def test_a_client_cannot_send_the_operators_request(group, romeo, log_in):
    with pytest.raises(StanzaError):
        log_in(romeo).set("""<manage xmlns='urn:meerkat:room'>{"freeze":true}</manage>""", group.jid)
    assert not group.call("getRoomModeration")["frozen"]


@pytest.mark.long
def test_moderation_ends_with_the_room_but_not_with_the_account(server, group, juliet):
    tybalt = server.account().jid
    group.batch("addMembers", tybalt)
    group.call("muteMember", user=tybalt)
    group.call("banMember", user=tybalt)
    group.call("freezeRoom")
    before = group.call("getRoomModeration")
    server.call("account/removeUser", user=tybalt)
    assert group.call("getRoomModeration") == before
    group.call("deleteRoom")
    assert group.refusal("freezeRoom")[0] == group.refusal("addMembers", users=[tybalt])[0] == "notFound"
    if group.category == "muc":
        group.call("createInstantRoom")
    else:
        name, _, service = group.jid.partition("@")
        server.call("muc_light/createRoom", mucDomain=service, id=name, owner=juliet.jid)
    assert group.call("getRoomModeration") == {"jid": group.jid, "frozen": False, "muted": [], "banned": []}
