"""The parts of ejabberd's HTTP API that Debian's ejabberd cannot confirm. The answers were read from ejabberd 26.07."""
import ejabberdapi
import pytest
from meerkat_tests import http
from meerkat_tests.server import ADMIN, BACKEND, DOMAIN, unique
from ports import free_port
from support.rooms import light_room, muc_room

pytestmark = pytest.mark.long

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


def test_room_queries_and_invitations_in_version_3(server, log_in):
    """mod_muc_admin.erl, get_room_affiliations_v3 and version 1 of send_direct_invitation."""
    juliet = server.account()
    jid = muc_room(server, juliet)
    room = {"room": jid.partition("@")[0], "service": ROOMS}
    assert post(server, "get_room_affiliations", **room) == (200, [{"jid": juliet.jid, "affiliation": "owner", "reason": ""}])
    assert post(server, "get_room_affiliation", **room, jid=juliet.jid) == (200, "owner")
    assert light_room(server, juliet) not in post(server, "muc_online_rooms", service="global")[1]
    copy, options = room | {"room": unique("copy")}, post(server, "get_room_options", **room)[1]
    assert post(server, "create_room_with_opts", **copy, host=DOMAIN, options=options) == (200, 0)
    assert post(server, "get_room_options", **copy) == (200, options)

    def invite(users):
        return post(server, "send_direct_invitation", **room, password="sesame", reason="", users=users)

    assert invite([juliet.jid] * 1001) == (400, "the argument users must have at most 1000 JIDs")
    assert invite([juliet.jid, "@"]) == (400, '"@" in users is not a valid JID')
    assert invite([DOMAIN, juliet.jid]) == (400, f"failed to invite {DOMAIN}: the recipient {DOMAIN} is not a user")
    assert post(server, "get_offline_count", user=juliet.user, host=DOMAIN)[1] >= 1
    log_in(juliet).sees(lambda stanza: stanza.sender == jid and "sesame" in str(stanza), "the invitation")


def test_errors_name_their_cause(server):
    user, room = {"user": server.account().user, "host": DOMAIN}, {"room": muc_room(server).partition("@")[0], "service": ROOMS}
    for command, arguments, cause in [
        ("change_room_option", room | {"option": "allow_subscription", "value": "true"}, "allow_subscription"),
        ("change_room_option", room | {"option": "subject", "value": "x"}, "subject"),
        ("change_room_option", room | {"option": "public", "value": "perhaps"}, "public"),
        ("change_room_option", room | {"room": "missing", "option": "moderated", "value": "true"}, "Room not found"),
        ("set_vcard", user | {"name": "FN/><X", "content": "x"}, "name must be"),
        ("stats", {"name": "memory"}, "must be one of"),
    ]:
        status, message = post(server, command, **arguments)
        assert status == 400 and cause in message, (command, message)
    status, error = post(server, "subscribe_room", user="a@b", nick="a", room="c@d", nodes="urn:xmpp:mucsub:nodes:messages")
    assert (status, error["code"]) == (404, 40) and "MUC/Sub" in error["message"]


def test_argument_names_that_only_clients_use(server):
    """ejabberd rejects these requests of ProcessOne's Go client and of laravel-ejabberd."""
    assert post(server, "user_resources/", user="nobody", server=DOMAIN) == (200, [])
    user = {"user": server.account().user, "host": DOMAIN, "password": "another password"}
    assert post(server, "change_password", **user) == post(server, "check_password", **user) == (200, 0)


def test_the_python_client_ejabberdapi(start_server, log_in, tmp_path, monkeypatch):
    server = start_server({"admin": {"ejabberd_api_version": 0}})
    admin = server.account("admin", is_exact=True)
    settings = {"api_base_url": f"http://127.0.0.1:{server.ports['ejabberd']}", "local_vhost": DOMAIN,
                "admin_account": BACKEND[0], "admin_pass": BACKEND[1]}
    (tmp_path / "secrets").mkdir()
    (tmp_path / "secrets/ejabberd_secrets.txt").write_text("".join(f"{key}: {value}\n" for key, value in settings.items()))
    monkeypatch.chdir(tmp_path)
    client = ejabberdapi.Ejabberd()
    assert client.register("juliet", DOMAIN, "balcony") == (True, f"User juliet@{DOMAIN} successfully registered")
    log_in(admin)
    stats, session = client.stats(), client.user_sessions_info("admin", DOMAIN)
    assert (stats.registeredusers, stats.onlineusers, stats.onlineusersnode) == (2, 1, 1) and stats.processes > 1
    assert (session.resource, session.status) == ("desk", "available")
    assert "is started" in client.status()
    assert client.unregister("juliet", DOMAIN) == (True, False)
    assert not client.check_account("juliet", DOMAIN)


def test_user_of_the_configuration(server):
    assert post(server, "check_account", http.basic(*BACKEND), user="nobody", host=DOMAIN) == (200, 1)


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


def test_get_without_credentials_changes_nothing(start_server):
    """An image on a web page can make a browser in the trusted network send such a request."""
    port = free_port()
    trusted = {"port": port, "serves": ["ejabberd"], "without_password_from": ["127.0.0.0/8"]}
    start_server({"listen": {"admin": [trusted]}})
    query = f"?user=juliet&host={DOMAIN}"
    assert http.request(port, "GET", f"/api/register{query}&password=x").status == 400
    assert http.request(port, "GET", f"/api/check_account{query}").json == 1
    assert http.request(port, "POST", "/api/register", {"user": "juliet", "host": DOMAIN, "password": "x"}).status == 200
