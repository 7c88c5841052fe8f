"""The rights of callers, for each command of the ejabberd API and each route of the MongooseIM REST API."""
import re
from dataclasses import dataclass
from pathlib import Path
from types import SimpleNamespace

import pytest
from meerkat_tests import http
from meerkat_tests.server import ADMIN, DOMAIN, OTHER_DOMAIN, SUBDOMAIN, unique

SOURCES = Path(__file__).parents[4] / "server/admin-http/src"
ROLES = ["monitor", "manage", "admin"]


@dataclass
class Row:
    """A request. `{user}` is the account that it concerns, in `{domain}`, and `{friend}` is another one there."""

    request: str
    body: dict | None = None
    role: str = "manage"
    # Whether it changes or impersonates `{user}`.
    is_protected: bool = True
    # Whether it applies to all domains.
    is_global: bool = False


USER = {"user": "{user}", "host": "{domain}"}
CONTACT = {"localuser": "{user}", "localhost": "{domain}", "user": "{friend}", "host": "{domain}"}
ROOM = {"room": "{new}", "service": "conference.{domain}"}
JID, FRIEND = "{user}@{domain}", "{friend}@{domain}"
LIGHT = "muc-lights/muclight.{domain}"
LIGHT_ROOM = {"name": "Team", "owner": JID, "subject": ""}

# Each list is in an order in which all its requests succeed.
EJABBERD = [
    Row("register", USER | {"password": "x"}),
    Row("change_password", USER | {"newpass": "y"}),
    Row("check_account", USER, is_protected=False),
    Row("check_password", USER | {"password": "y"}),
    Row("registered_users", {"host": "{domain}"}, is_protected=False),
    Row("connected_users", {}, is_protected=False, is_global=True),
    Row("connected_users_number", {}, "monitor", is_protected=False, is_global=True),
    Row("user_resources", USER, is_protected=False),
    Row("kick_user", USER),
    Row("get_last", USER, is_protected=False),
    Row("add_rosteritem", CONTACT | {"nick": "", "groups": [], "subs": "both"}),
    Row("get_roster", USER, is_protected=False),
    Row("delete_rosteritem", CONTACT),
    Row("send_message", {"type": "chat", "from": JID, "to": FRIEND, "subject": "", "body": "x"}),
    Row("send_stanza", {"from": JID, "to": FRIEND, "stanza": "<message/>"}),
    Row("send_stanza", {"from": JID, "to": FRIEND, "stanza": f"<message from='someone@{DOMAIN}'/>"}),
    Row("create_room_with_opts", ROOM | {"host": DOMAIN, "options": []}, is_protected=False),
    Row("set_room_affiliation", ROOM | USER | {"affiliation": "member"}, is_protected=False),
    Row("destroy_room", ROOM, is_protected=False),
    Row("create_room", ROOM | {"host": DOMAIN}, is_protected=False),
    Row("change_room_option", ROOM | {"option": "title", "value": "x"}, is_protected=False),
    Row("send_direct_invitation", ROOM | {"password": "", "reason": "", "users": FRIEND}, is_protected=False),
    Row("get_room_options", ROOM, is_protected=False),
    Row("get_room_occupants", ROOM, is_protected=False),
    Row("get_room_occupants_number", ROOM, is_protected=False),
    Row("get_room_affiliation", ROOM | {"jid": JID}, is_protected=False),
    Row("get_room_affiliations", ROOM, is_protected=False),
    Row("muc_online_rooms", {"service": "conference.{domain}"}, is_protected=False),
    Row("muc_online_rooms", {"service": "global"}, is_protected=False, is_global=True),
    Row("get_user_rooms", USER, is_protected=False),
    Row("get_presence", USER, is_protected=False),
    Row("user_sessions_info", USER, is_protected=False),
    Row("connected_users_info", {}, is_protected=False, is_global=True),
    Row("status", {}, "monitor", is_protected=False, is_global=True),
    Row("stats", {"name": "processes"}, "monitor", is_protected=False, is_global=True),
    Row("stats_host", {"name": "onlineusers", "host": "{domain}"}, "monitor", is_protected=False),
    Row("get_offline_count", USER, is_protected=False),
    Row("set_nickname", USER | {"nickname": "x"}),
    Row("set_vcard", USER | {"name": "FN", "content": "x"}),
    Row("set_vcard2", USER | {"name": "N", "subname": "GIVEN", "content": "x"}),
    Row("get_vcard", USER | {"name": "FN"}, is_protected=False),
    Row("get_vcard2", USER | {"name": "N", "subname": "GIVEN"}, is_protected=False),
    Row("ban_account", USER | {"reason": "x"}),
    Row("unban_account", USER),
    Row("v0/ban_account", USER | {"reason": "x"}),
    Row("unregister", USER),
]
REST = [
    Row("POST users/{domain}", {"username": "{user}", "password": "x"}),
    Row("GET users/{domain}", is_protected=False),
    Row("PUT users/{domain}/{user}", {"newpass": "y"}),
    Row("GET sessions/{domain}", is_protected=False),
    Row("DELETE sessions/{domain}/{user}/desk"),
    Row(f"POST contacts/{JID}", {"jid": FRIEND}),
    Row(f"GET contacts/{JID}", is_protected=False),
    Row(f"PUT contacts/{JID}/{FRIEND}", {"action": "subscribe"}),
    Row(f"PUT contacts/{JID}/{FRIEND}/manage", {"action": "connect"}),
    Row(f"PUT contacts/{FRIEND}/{JID}/manage", {"action": "connect"}),
    Row(f"DELETE contacts/{JID}/{FRIEND}"),
    Row("POST messages", {"caller": JID, "to": FRIEND, "body": "x"}),
    Row("POST stanzas", {"stanza": f"<message from='{JID}' to='{FRIEND}'/>"}),
    Row(f"GET messages/{JID}"),
    Row(f"GET messages/{JID}/{FRIEND}"),
    Row("POST mucs/{domain}", {"name": "{new}", "owner": JID, "nick": "x"}),
    Row("POST mucs/{domain}/{new}/participants", {"sender": JID, "recipient": FRIEND, "reason": ""}),
    Row("POST mucs/{domain}/{new}/messages", {"from": JID, "body": "x"}),
    Row("DELETE mucs/{domain}/{new}/nick", is_protected=False),
    Row(f"POST {LIGHT}", LIGHT_ROOM),
    Row(f"PUT {LIGHT}", LIGHT_ROOM | {"id": "{new}"}),
    Row(f"POST {LIGHT}/{{new}}/participants", {"sender": JID, "recipient": FRIEND}),
    Row(f"POST {LIGHT}/{{new}}/messages", {"from": JID, "body": "x"}),
    Row(f"DELETE {LIGHT}/{{new}}/management", is_protected=False),
    Row("DELETE inbox/{domain}/{user}/0/bin"),
    Row("DELETE inbox/{domain}/9999/bin", is_protected=False, is_global=True),
    Row("DELETE users/{domain}/{user}"),
]
DOMAIN_ROUTES = [
    Row("PUT domains/{domain}", {"host_type": "x"}, "admin", is_protected=False, is_global=True),
    Row("GET domains/{domain}", None, "monitor", is_protected=False),
    Row("PATCH domains/{domain}", {"enabled": False}, "admin", is_protected=False),
    Row("DELETE domains/{domain}", {"host_type": "x", "request": True}, "admin", is_protected=False),
]


def send(server, row, token, names):
    body = row.body and {key: value.format(**names) if isinstance(value, str) else value for key, value in row.body.items()}
    method, _, path = row.request.format(**names).rpartition(" ")
    port = server.ports["mongooseim-rest" if method else "ejabberd"]
    return http.request(port, method or "POST", f"/api/{path}", body, http.bearer(token))


def assert_refused(response, row, reason):
    """MongooseIM's API has the status 403 for other errors too, so this checks the reason."""
    message = response.json["message"] if isinstance(response.json, dict) else response.json
    assert (response.status, reason in str(message)) == (403, True), (row.request, response.body)


def check_rows(server, rows, names, tokens, log_in=None):
    for row in rows:
        for role in ROLES[: ROLES.index(row.role)]:
            assert_refused(send(server, row, tokens.everywhere[role], names), row, f"requires the role {row.role}")
        if row.is_global:
            assert_refused(send(server, row, tokens.own["admin"], names), row, "applies to all domains")
        else:
            for domain in (OTHER_DOMAIN, SUBDOMAIN):
                assert_refused(send(server, row, tokens.own["admin"], names | {"domain": domain}), row, "no rights for")
        if row.is_protected:
            for token in (tokens.own["admin"], tokens.everywhere["manage"]):
                assert_refused(send(server, row, token, names | {"user": ADMIN.partition("@")[0]}), row, "general.admins")
        if row.request.startswith("DELETE sessions"):
            log_in(SimpleNamespace(server=server, jid=JID.format(**names), user=names["user"], domain=DOMAIN, password="y"))
        allowed = send(server, row, (tokens.everywhere if row.is_global else tokens.own)[row.role], names)
        assert allowed.status < 300, (row.request, allowed.body)


def create_tokens(server, domain):
    def create(role, **limits):
        return server.call("token/create", name=unique(role), role=role, **limits)["token"]

    return SimpleNamespace(
        everywhere={role: create(role) for role in ROLES}, own={role: create(role, domain=[domain]) for role in ROLES}
    )


@pytest.mark.parametrize("rows", [EJABBERD, REST], ids=["ejabberd", "mongooseim-rest"])
def test_rights_in_a_domain(server, log_in, rows):
    names = {"domain": DOMAIN, "user": unique("subject"), "friend": server.account().user, "new": unique("room")}
    check_rows(server, rows, names, create_tokens(server, DOMAIN), log_in)


def test_rights_for_domains(server):
    """A token can be limited only to a domain that exists."""
    names, (add, *others) = {"domain": f"{unique('tenant')}.example"}, DOMAIN_ROUTES
    check_rows(server, [add], names, create_tokens(server, DOMAIN))
    check_rows(server, others, names, create_tokens(server, names["domain"]))


def test_every_row_is_covered():
    commands = re.findall(r"row!\(\w+::(\w+)", (SOURCES / "ejabberd/rows.rs").read_text())
    assert set(commands) == {row.request.removeprefix("v0/") for row in EJABBERD}
    routes = re.findall(r'route!\((\w+), "(.*)", (.*)\)', (SOURCES / "mongooseim_rest/routes.rs").read_text())
    covered = {
        handler
        for method, path, handler in routes
        if any(re.fullmatch(f"{method} {re.sub(':[a-z_]+', '[^/]+', path)}", row.request) for row in REST + DOMAIN_ROUTES)
    }
    assert covered == {handler for _, _, handler in routes} != set()
