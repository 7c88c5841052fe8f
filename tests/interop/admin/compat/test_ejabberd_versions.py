"""The parts of ejabberd's HTTP API that Debian's ejabberd cannot confirm. The answers were read from ejabberd 26.07."""
import pytest
from meerkat_tests import http
from meerkat_tests.server import ADMIN, BACKEND, DOMAIN, unique
from ports import free_port

ROOMS = f"conference.{DOMAIN}"


def post(server, path, headers=None, /, **arguments):
    response = http.request(server.ports["ejabberd"], "POST", f"/api/{path}", arguments, headers or http.bearer(server.token))
    return response.status, response.json


def test_numbers_are_bare_from_version_1(server):
    """mod_http_api.erl, format_command_result and get_api_version; ejabberd_sm.erl, kick_user_restuple."""
    nobody = {"user": "nobody", "host": DOMAIN}
    paths = ["v0/kick_user", "kick_user/v0", "v1/kick_user", "v2/kick_user", "kick_user", "v99/kick_user"]
    assert [post(server, path, **nobody)[1] for path in paths] == [{"num_resources": 0}] * 2 + [0] + ["Kicked sessions: 0"] * 3
    assert isinstance(post(server, "connected_users_number")[1], int)


def test_roster_has_a_list_of_groups(server):
    """mod_admin_extra.erl, get_roster and version 1 of add_rosteritem."""
    juliet = server.account()
    pair = {"localuser": juliet.user, "localhost": DOMAIN, "user": "romeo", "host": DOMAIN}
    assert post(server, "add_rosteritem", **pair, nick="R", groups=["a;b", "c"], subs="from") == (200, 0)
    item = {"jid": f"romeo@{DOMAIN}", "nick": "R", "subscription": "from", "pending": "undefined", "groups": ["a;b", "c"]}
    assert post(server, "get_roster", user=juliet.user, host=DOMAIN) == (200, [item])
    assert post(server, "add_rosteritem", **pair, nick="R", groups=[], group="", subs="from")[0] == 400
    assert post(server, "add_rosteritem", **pair, nick="R", subs="everything")[0] == 400


def test_ban_keeps_the_password_from_version_2(server, log_in):
    """mod_admin_extra.erl, ban_account_v2."""
    juliet = server.account()
    user, session = {"user": juliet.user, "host": DOMAIN}, log_in(juliet)
    assert post(server, "ban_account", **user, reason="spam") == (200, 0)
    session.experiences("disconnected")
    assert "banned: spam" in server.call("account/checkUser", user=juliet.jid)["message"]
    assert post(server, "unban_account", **user) == (200, 0)
    log_in(juliet)
    assert post(server, "ban_account", user="nobody", host=DOMAIN, reason="spam") == (200, 1)


def test_room_options_and_affiliations(server):
    """mod_muc_admin.erl, format_room_option and version 3 of set_room_affiliation."""
    name = unique("room")
    room, jid = {"room": name, "service": ROOMS}, f"{name}@{ROOMS}"
    options = {
        "affiliations": f"owner=a@{DOMAIN};admin:b@{DOMAIN}",
        "members_by_default": "false",
        "password_protected": "true",
        "password": "sesame",
        "allowpm": "moderators",
        "presence_broadcast": "moderator;participant",
        "allow_subscription": "false",
    }
    for unsupported in ({"allow_subscription": "true"}, {"max_users": "many"}, {"affiliations": "king=a@b"}):
        assert post(server, "create_room_with_opts", **room, host=DOMAIN, options=options | unsupported)[0] == 400
    assert post(server, "create_room_with_opts", **room, host=DOMAIN, options=options) == (200, 0)
    config = server.call("muc/getRoomConfig", room=jid)["config"]
    expected = {"moderatedroom": "1", "roomsecret": "sesame", "allowpm": "moderators"}
    assert config["presencebroadcast"] == "moderator,participant"
    assert {key: config[key] for key in expected} == expected
    assert post(server, "set_room_affiliation", **room, user="c", host=DOMAIN, affiliation="outcast") == (200, 0)
    listed = {item["jid"][0]: item["affiliation"].lower() for item in server.call("muc/listRoomAffiliations", room=jid)}
    assert listed == {"a": "owner", "b": "admin", "c": "outcast"}


def test_user_of_the_configuration(server):
    assert post(server, "check_account", http.basic(*BACKEND), user="nobody", host=DOMAIN) == (200, 1)


@pytest.mark.long
def test_administrator_and_default_version(start_server):
    server = start_server({"admin": {"ejabberd_api_version": 0}})
    admin = server.account("admin", is_exact=True)
    credentials = http.basic(ADMIN, admin.password)
    assert post(server, "connected_users_number", credentials) == (200, {"num_sessions": 0})
    assert post(server, "v1/connected_users_number", credentials) == (200, 0)
    assert post(server, "register", credentials, user="juliet", host=DOMAIN, password="secret")[0] == 200
    assert any(ADMIN in record.values() and "ejabberd" in record.values() for record in server.call("audit/list"))
    server.call("account/banUser", user=ADMIN, reason="left the company")
    assert post(server, "connected_users_number", credentials)[0] == 401


@pytest.mark.long
def test_get_without_credentials_changes_nothing(start_server):
    """An image on a web page can make a browser in the trusted network send such a request."""
    port = free_port()
    trusted = {"port": port, "serves": ["ejabberd"], "without_password_from": ["127.0.0.0/8"]}
    start_server({"listen": {"admin": [trusted]}})
    query = f"?user=juliet&host={DOMAIN}"
    assert http.request(port, "GET", f"/api/register{query}&password=x").status == 400
    assert http.request(port, "GET", f"/api/check_account{query}").json == 1
    assert http.request(port, "POST", "/api/register", {"user": "juliet", "host": DOMAIN, "password": "x"}).status == 200
