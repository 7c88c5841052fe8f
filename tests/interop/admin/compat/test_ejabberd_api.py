"""ejabberd's HTTP API in version 0. Each test runs against Meerkat and, with --long, against Debian's ejabberd 23.01."""
import re
from datetime import datetime

import pytest
from meerkat_tests import http
from meerkat_tests.server import DOMAIN, unique
from meerkat_tests.waiting import eventually
from support.ejabberd_api import BAD_REQUEST, NO, YES, Text, error, named

ROOMS = f"conference.{DOMAIN}"
NOWHERE = "nowhere.invalid"
MICROSECONDS = r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{6}Z"
MUC_OWNER = "http://jabber.org/protocol/muc#owner"


def test_life_of_an_account(api):
    juliet = api.account()
    user = named(juliet)
    assert api("register", **user, password="another") == error(409, 10090)
    assert api("check_account", **user) == YES
    assert api("check_password", **user, password=juliet.password) == YES
    assert api("change_password", **user, newpass="new ✓") == YES
    assert api("change_password", **user, newpass="") == (400, "invalid_password")
    assert [api("check_password", **user, password=tried) for tried in ("new ✓", juliet.password, "")] == [YES, NO, NO]
    status, names = api("registered_users", host=DOMAIN)
    assert (status, juliet.user in names, names) == (200, True, sorted(names))
    assert api("unregister", **user) == (200, "")
    assert api("check_account", **user) == NO


@pytest.mark.long
@pytest.mark.parametrize("user, host", [("nobody", DOMAIN), ("not valid", DOMAIN), ("a@b", DOMAIN), ("nobody", NOWHERE)])
def test_account_that_does_not_exist(api, user, host):
    name = {"user": user, "host": host}
    assert api("check_account", **name) == NO
    assert api("check_password", **name, password="x") == NO
    assert api("change_password", **name, newpass="x") == (404, "unknown_user")
    assert api("user_resources", **name) == (200, [])
    assert api("kick_user", **name) == (200, {"num_resources": 0})
    assert api("unregister", **name) == ((200, "") if host == DOMAIN else BAD_REQUEST)
    assert api("get_roster", **name) == ((200, []) if user == "nobody" else BAD_REQUEST)
    if host == DOMAIN:
        assert api("get_last", **name) == (200, {"timestamp": Text(), "status": "NOT FOUND"})
        assert re.fullmatch(MICROSECONDS, api("get_last", **name)[1]["timestamp"])


@pytest.mark.long
@pytest.mark.parametrize("change", [{"user": "not valid"}, {"host": NOWHERE}, {"password": ""}])
def test_registration_that_fails(api, change):
    assert api("register", **{"user": unique("peer"), "host": DOMAIN, "password": "x"} | change) == error(500, 10001)


@pytest.mark.long
def test_bad_requests(api):
    user = {"user": "nobody", "host": DOMAIN}
    assert api("registered_users", host=NOWHERE) == BAD_REQUEST
    assert api("check_account", user="nobody") == BAD_REQUEST
    assert api("check_account", **user, nick="unknown argument") == BAD_REQUEST
    assert [api("check_password", **user, password=wrong) for wrong in (1, None, True)] == [BAD_REQUEST] * 3
    assert [api.send("POST", "check_account", body) for body in (b"{", b"[]", b"7")] == [BAD_REQUEST] * 3
    assert api("no_such_command_anywhere") == error(404, 40)
    assert api("") == error(400, 40)
    assert api.send("PUT", "check_account", user) == error(400, 40)


@pytest.mark.long
def test_tolerated_requests(api):
    juliet = api.account()
    assert api.send("GET", f"check_password?user={juliet.user}&host={DOMAIN}&password=secret+of%20{juliet.user}") == YES
    assert api("get_roster", user=juliet.user, server=DOMAIN) == (200, [])
    assert [api.send("POST", "connected_users", body)[0] for body in (b"\n", b"[]")] == [200, 200]


def test_callers_without_rights(api):
    juliet = api.account()
    for headers, expected in [
        ({}, error(403, 32)),
        (http.basic(juliet.jid, juliet.password), error(403, 32)),
        (http.basic(juliet.jid, "wrong"), error(401, 10)),
        (http.bearer("wrong"), error(401, 10)),
    ]:
        assert api.send("POST", "check_account", named(juliet), headers) == expected


def test_sessions(api, log_in):
    juliet = api.account()
    user = named(juliet)
    sessions = [log_in(juliet, resource) for resource in ("phone", "desk")]
    assert api("user_resources", **user) == (200, ["desk", "phone"])
    connected = [jid for jid in api("connected_users")[1] if jid.startswith(juliet.jid)]
    assert connected == [f"{juliet.jid}/desk", f"{juliet.jid}/phone"]
    status, count = api("connected_users_number")
    assert (status, list(count), count["num_sessions"] >= 2) == (200, ["num_sessions"], True)
    assert api("get_last", **user) == (200, {"timestamp": Text(), "status": "ONLINE"})
    assert re.fullmatch(MICROSECONDS, api("get_last", **user)[1]["timestamp"])
    assert api("kick_user", **user) == (200, {"num_resources": 2})
    for session in sessions:
        session.experiences("disconnected")
    eventually(lambda: api("get_last", **user)[1]["status"] not in ("ONLINE", "NOT FOUND"))
    logout = datetime.strptime(api("get_last", **user)[1]["timestamp"], "%Y-%m-%dT%H:%M:%S%z")
    assert abs(logout.timestamp() - datetime.now().timestamp()) < 120


@pytest.mark.long
def test_ban_replaces_the_password(api, log_in):
    juliet = api.account()
    session = log_in(juliet)
    assert api("ban_account", **named(juliet), reason="spam") == YES
    session.experiences("disconnected")
    assert api("check_password", **named(juliet), password=juliet.password) == NO
    assert api("change_password", **named(juliet), newpass=juliet.password) == YES
    log_in(juliet)


def test_roster(api):
    juliet = api.account()
    pair = {"localuser": juliet.user, "localhost": DOMAIN, "user": "romeo", "host": NOWHERE}
    item = {"jid": f"romeo@{NOWHERE}", "nick": "Romeo", "subscription": "both", "ask": "undefined"}
    for group, listed in [("", [""]), ("[work]", ["[work]"]), ("Family;Friends", ["Family", "Friends"])]:
        assert api("add_rosteritem", **pair, nick="Romeo", group=group, subs="both") == YES
        assert api("get_roster", **named(juliet)) == (200, [item | {"group": name} for name in listed])
    assert api("add_rosteritem", **pair | {"user": "not valid"}, nick="", group="", subs="none") == BAD_REQUEST
    assert api("delete_rosteritem", **pair | {"user": "not valid"}) == BAD_REQUEST
    assert [api("delete_rosteritem", **pair) for _ in range(2)] == [YES, YES]
    assert api("get_roster", **named(juliet)) == (200, [])
    former_names = {"localuser": juliet.user, "localserver": DOMAIN, "user": "", "server": NOWHERE}
    assert api("add_rosteritem", **former_names, nick="", group="", subs="to") == YES
    assert api("get_roster", **named(juliet))[1][0]["jid"] == NOWHERE


@pytest.mark.long
def test_pending_subscription(api, log_in):
    juliet, romeo = api.account(), api.account()
    session = log_in(juliet)
    session.appear(to=romeo.jid, type="subscribe")
    session.sync()
    assert [item["ask"] for item in api("get_roster", **named(juliet))[1]] == ["subscribe"]
    assert api("get_roster", **named(romeo)) == (200, [])


def test_sending(api, log_in):
    juliet, romeo = api.account(), api.account()
    session = log_in(juliet)
    message = {"type": "chat", "from": romeo.jid, "to": juliet.jid, "subject": ""}
    for change, expected in [
        ({}, ("chat", romeo.jid, None)),
        ({"type": "headline", "subject": "News", "from": DOMAIN}, ("headline", DOMAIN, "News")),
        ({"type": "", "from": f"no-account@{DOMAIN}"}, ("normal", f"no-account@{DOMAIN}", None)),
    ]:
        body = unique("<b>&amp; ✓ ")
        assert api("send_message", **message | change, body=body) == YES
        received = session.hears(body)
        assert (received.type, received.sender, received.text("subject")) == expected
    assert api("send_message", **message | {"to": f"nobody@{DOMAIN}"}, body="lost") == YES
    assert [api("send_message", **message | {name: "@"}, body="x") for name in ("from", "to")] == [BAD_REQUEST] * 2

    addresses = {"from": romeo.jid, "to": juliet.jid}
    stanza = f"<message from='x@{NOWHERE}' to='y@{NOWHERE}'><body>raw</body><extra xmlns='urn:test'/></message>"
    assert api("send_stanza", **addresses, stanza=stanza) == YES
    received = session.hears("raw")
    assert (received.sender, received.xml.find("{urn:test}extra") is not None) == (romeo.jid, True)
    assert api("send_stanza", **addresses, stanza="<message") == BAD_REQUEST
    assert api("send_stanza", **addresses | {"to": "@"}, stanza="<message/>") == BAD_REQUEST


@pytest.mark.parametrize("form", ["pairs", "objects", "object"])
def test_room_gets_its_options(api, log_in, form):
    owner, name = api.account(), unique("room")
    options = {"title": "A = B", "members_only": "true", "public": "false", "anonymous": "false", "max_users": "20"}
    options = {
        "pairs": [{"name": key, "value": value} for key, value in options.items()],
        "objects": [{key: value} for key, value in options.items()],
        "object": options,
    }[form]
    assert api("create_room_with_opts", name=name, service=ROOMS, host=DOMAIN, options=options) == YES
    assert api("set_room_affiliation", name=name, service=ROOMS, jid=owner.jid, affiliation="owner") == YES
    answer = log_in(owner, is_available=False).ask("get", f"<query xmlns='{MUC_OWNER}'/>", f"{name}@{ROOMS}")
    fields = answer.xml.iter("{jabber:x:data}field")
    values = {re.sub(".*roomconfig_", "", field.get("var", "")): field.findtext("{jabber:x:data}value") for field in fields}
    expected = {"roomname": "A = B", "membersonly": "1", "publicroom": "0", "whois": "anyone", "maxusers": "20"}
    assert {key: values[key] for key in expected} == expected


@pytest.mark.long
def test_room_errors(api):
    room = {"name": unique("room"), "service": ROOMS}
    member = {"jid": f"romeo@{NOWHERE}", "affiliation": "member"}
    assert api("set_room_affiliation", **room, **member) == BAD_REQUEST
    assert api("create_room_with_opts", **room, host=DOMAIN, options={"public": False}) == BAD_REQUEST
    assert api("create_room_with_opts", **room, host=DOMAIN, options=[]) == YES
    assert api("create_room_with_opts", **room, host=DOMAIN, options=[]) == (400, "Room already exists")
    assert api("set_room_affiliation", **room, **member | {"affiliation": "king"}) == BAD_REQUEST
    for change in ({"name": "not valid"}, {"service": NOWHERE}):
        assert api("create_room_with_opts", **room | change, host=DOMAIN, options=[]) == BAD_REQUEST
        assert api("set_room_affiliation", **room | change, **member) == BAD_REQUEST
        assert api("destroy_room", **room | change) == BAD_REQUEST
    assert api("destroy_room", **room) == YES
    eventually(lambda: api("destroy_room", **room) == BAD_REQUEST)
