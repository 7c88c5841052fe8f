"""ejabberd's commands for presence, counts, vCards and the state of rooms, against both servers. The arguments have the
names that laravel-ejabberd and ProcessOne's Go client send."""
from unittest.mock import ANY

import pytest
from meerkat_tests.server import DOMAIN, unique
from meerkat_tests.waiting import eventually
from support.ejabberd_api import BAD_REQUEST, YES, named
from support.rooms import MUC, MUC_SERVICE

pytestmark = pytest.mark.long

CONFERENCE = "{jabber:x:conference}x"


@pytest.fixture
def room(api):
    room = {"name": unique("room"), "service": MUC_SERVICE}
    assert api("create_room", **room, host=DOMAIN) == YES
    return room


def jid_of(room):
    return f"{room['name']}@{room['service']}"


def test_presence_and_sessions(api, log_in):
    juliet = api.account()
    user, jid = {"user": juliet.user, "server": DOMAIN}, f"{juliet.jid}/desk"
    assert api("get_presence", **user) == (200, {"jid": juliet.jid, "show": "unavailable", "status": ""})
    assert api("user_sessions_info", **named(juliet)) == api("user_sessions_info", user="nobody", host=DOMAIN) == (200, [])
    session = log_in(juliet, is_available=False)
    info = {"connection": "c2s_tls", "ip": "127.0.0.1", "port": ANY, "node": ANY, "uptime": ANY, "resource": "desk"}
    for children, status, text, priority in [
        (None, "unavailable", "", -1),
        ("", "available", "", 0),
        ("<show>dnd</show><status>At the ball</status><priority>5</priority>", "dnd", "At the ball", 5),
    ]:
        if children is not None:
            session.send(f"<presence xmlns='jabber:client'>{children}</presence>")
        session.sync()
        info |= {"status": status, "statustext": text, "priority": priority}
        assert api("get_presence", **user) == (200, {"jid": jid, "show": status, "status": text})
        assert api("user_sessions_info", **named(juliet)) == (200, [info])
        assert info | {"jid": jid} in api("connected_users_info")[1]


def test_counts(api):
    def counts():
        return [api("stats", name="registeredusers")[1]["stat"],
                api("stats_host", name="registeredusers", host=DOMAIN)[1]["stat"]]

    before, juliet = counts(), api.account()
    assert counts() == [count + 1 for count in before]
    user = {"user": juliet.user, "server": DOMAIN}
    assert api("get_offline_count", **user) == api("get_offline_count", user="nobody", server=DOMAIN) == (200, {"value": 0})
    assert api("send_message", type="chat", to=juliet.jid, subject="", body="Hello", **{"from": DOMAIN}) == YES
    eventually(lambda: api("get_offline_count", **user) == (200, {"value": 1}), "the offline message")
    assert "is running in that node" in api("status")[1]


def test_vcard_fields(api, log_in):
    juliet = api.account()
    user = named(juliet)
    assert api("get_vcard", **user, name="FN") == (400, "error_no_vcard_found")
    assert api("set_nickname", **user, nickname="Jule") == YES
    assert api("get_vcard", **user, name="FN") == (400, "error_no_value_found_in_vcard")
    for content in ("replaced", "Juliet <&> Capulet"):
        assert api("set_vcard", **user, name="FN", content=content) == YES
    assert api("get_vcard", **user, name="FN") == (200, {"content": "Juliet <&> Capulet"})
    for name, subname, content in [("N", "GIVEN", "Juliet"), ("N", "FAMILY", "Capulet"), ("TEL", "CELL", "1"),
                                   ("TEL", "HOME", "2"), ("PHOTO", "TYPE", "image/png"), ("PHOTO", "BINVAL", "AAAA"),
                                   ("TEL", "CELL", "3")]:
        assert api("set_vcard2", **user, name=name, subname=subname, content=content) == YES
    assert api("get_vcard2", **user, name="N", subname="GIVEN") == (200, {"content": "Juliet"})
    card = log_in(juliet).get("<vCard xmlns='vcard-temp'/>")
    expected = {"NICKNAME": "Jule", "FN": "Juliet <&> Capulet", "N/FAMILY": "Capulet", "TEL[CELL]/NUMBER": "3",
                "TEL[HOME]/NUMBER": "2", "PHOTO/TYPE": "image/png", "PHOTO/BINVAL": "AAAA"}
    assert {path: card.findtext(path, namespaces={"": "vcard-temp"}) for path in expected} == expected


def test_room_options(api, room):
    assert api("create_room", **room, host=DOMAIN) == (400, "Room already exists")
    assert jid_of(room) in api("muc_online_rooms", service="global")[1]
    assert jid_of(room) in api("muc_online_rooms", host=MUC_SERVICE)[1]
    changes = {"title": "A = B, C", "members_only": "true", "public": "false", "anonymous": "false", "max_users": "7",
               "password": "sesame", "password_protected": "true", "moderated": "true", "members_by_default": "false",
               "allow_private_messages": "false", "allow_subscription": "false"}
    for option, value in changes.items():
        assert api("change_room_option", **room, option=option, value=value) == YES, option
    expected = changes | {"description": "", "presence_broadcast": "[moderator,participant,visitor]"}
    options = api("get_room_options", **room)[1]
    assert {option: options[option] for option in expected} == expected


def test_occupants_and_affiliations(api, room, log_in):
    juliet, jid, tybalt = api.account(), jid_of(room), f"tybalt@{DOMAIN}"
    assert api("set_room_affiliation", **room, jid=juliet.jid, affiliation="owner") == YES
    assert api("get_user_rooms", **named(juliet)) == (200, [])
    session = log_in(juliet)
    session.join(jid, "Jule")
    assert api("get_room_occupants", **room) == (200, [{"jid": f"{juliet.jid}/desk", "nick": "Jule", "role": "moderator"}])
    assert api("get_room_occupants_number", **room) == (200, {"occupants": 1})
    assert api("get_user_rooms", **named(juliet)) == (200, [jid])
    for outcast in (tybalt, "spam.example"):
        item = f"<item jid='{outcast}' affiliation='outcast'><reason>Rude</reason></item>"
        session.set(f"<query xmlns='{MUC}#admin'>{item}</query>", jid)
    assert sorted(api("get_room_affiliations", **room)[1], key=lambda entry: entry["username"]) == [
        {"username": "", "domain": "spam.example", "affiliation": "outcast", "reason": "Rude"},
        {"username": juliet.user, "domain": DOMAIN, "affiliation": "owner", "reason": ""},
        {"username": "tybalt", "domain": DOMAIN, "affiliation": "outcast", "reason": "Rude"},
    ]
    for user, affiliation in {f"{juliet.jid.upper()}/x": "owner", "any@spam.example": "outcast", "a@b.example": "none"}.items():
        assert api("get_room_affiliation", **room, jid=user) == (200, {"affiliation": affiliation})
    session.send(f"<presence xmlns='jabber:client' to='{jid}/Jule' type='unavailable'/>")
    eventually(lambda: api("get_user_rooms", **named(juliet)) == (200, []), "the exit")


def test_direct_invitations_skip_occupants(api, room, log_in):
    occupant, invitee, jid = log_in(api.account()), log_in(api.account()), jid_of(room)
    occupant.join(jid, "Jule")
    users = f"{occupant.account.jid}:nobody@{DOMAIN}:{invitee.account.jid}"
    assert api("send_direct_invitation", **room, password="none", reason="Come <now>", users=users) == YES
    invitation = invitee.sees(lambda stanza: stanza.sender == jid, "the invitation")
    assert invitation.xml.find(CONFERENCE).attrib == {"jid": jid, "reason": "Come <now>"}
    occupant.sync()
    assert not any(stanza.xml.findall(CONFERENCE) for stanza in occupant.stanzas)


def test_missing_room(api):
    room = {"name": "missing", "service": MUC_SERVICE}
    assert api("get_room_options", **room) == (200, {})
    assert api("get_room_occupants", **room) == (400, "room_not_found")
    assert api("send_direct_invitation", **room, password="", reason="", users=f"a@{DOMAIN}") == (400, "room_not_found")
    assert api("get_room_affiliations", **room) == (400, "The room does not exist.")
    assert api("get_room_affiliation", **room, jid=f"a@{DOMAIN}") == BAD_REQUEST
