"""The GraphQL category `session`.

The cases follow MongooseIM's big_tests/tests/graphql_session_SUITE.erl. The codes are from src/mongoose_session_api.erl,
and the other extensions from src/graphql/admin/mongoose_graphql_session_admin_{query,mutation}.erl.
"""
import pytest
from meerkat_tests.server import DOMAIN, OTHER_DOMAIN
from support.graphql import Enum, GraphQL

MISSING = f"missing@{DOMAIN}"
AVAILABLE = Enum("AVAILABLE")


def users(result):
    return [session["user"] for session in result.value]


def test_sessions_of_a_user(server, api, log_in):
    juliet = server.account("juliet")
    second, first = log_in(juliet, "res2", is_available=False), log_in(juliet, "res1")
    listed = api.query("session.listUserSessions", "user connection ip port priority node uptime", user=second.jid).value
    assert [(one["user"], one["connection"], one["ip"], one["priority"]) for one in listed] == [
        (first.jid, "c2s_tls", "127.0.0.1", 0), (second.jid, "c2s_tls", "127.0.0.1", None)]
    assert listed[0]["port"] > 0 and listed[0]["uptime"] >= 0 and "@" in listed[0]["node"]
    assert api.query("session.countUserResources", user=first.jid).value == 2
    assert api.query("session.getUserResource", user=juliet.jid, number=2).value == "res2"
    assert api.query("session.getUserResource", user=juliet.jid, number=3).extensions == {
        "code": "wrong_res_number", "user": juliet.jid, "number": 3}

    kicked = api.mutate("session.kickUserSession", "jid kicked code", user=first.jid, reason="Test kick").value
    assert kicked == {"jid": first.jid, "kicked": True, "code": None}
    first.experiences("disconnected")
    assert api.mutate("session.kickUserSession", "jid", user=first.jid).extensions == {
        "code": "no_session", "jid": first.jid, "reason": None}
    assert api.mutate("session.kickUserSession", "jid", user=juliet.jid).status == 400
    assert api.mutate("session.kickUser", "jid kicked", user=juliet.jid).value == [{"jid": second.jid, "kicked": True}]
    assert api.mutate("session.kickUser", "jid", user=juliet.jid).value == []
    assert api.query("session.listUserSessions", "user", user=juliet.jid).value == []


@pytest.mark.long
@pytest.mark.parametrize("operation", ["session.kickUser", "session.kickUserSession", "account.banUser"])
def test_kicked_client_gets_conflict(server, admin, log_in, operation):
    """From handle_cast/3 in src/c2s/mongoose_c2s.erl."""
    session, errors = log_in(server.account()), []
    session.xmpp.add_event_handler("stream_error", lambda error: errors.append((error["condition"], error["text"])))
    user = session.jid if operation == "session.kickUserSession" else session.account.jid
    assert admin.mutate(operation, "jid", user=user, reason="Logged out").value
    session.experiences("disconnected")
    assert errors == [("conflict", "Logged out")]


@pytest.mark.long
def test_missing_user(api):
    assert api.query("session.listUserSessions", "user", user=MISSING).extensions == {"code": "user_not_found", "user": MISSING}
    assert api.query("session.countUserResources", user=MISSING).extensions == {"code": "user_not_found", "jid": MISSING}
    assert api.query("session.getUserResource", user=MISSING, number=1).code == "user_not_found"
    assert api.mutate("session.kickUser", "jid", user=MISSING).code == "user_not_found"
    assert api.mutate("session.kickUserSession", "jid", user=f"{MISSING}/a").code == "user_not_found"
    assert api.mutate("session.setPresence", "jid", user=f"{MISSING}/a", type=AVAILABLE).code == "user_not_found"
    assert api.mutate("session.setPresence", "jid", user=MISSING, type=AVAILABLE).code == "empty_resource"


@pytest.mark.long
def test_missing_domain(admin):
    expected = {"code": "domain_not_found", "domain": "missing"}
    assert admin.query("session.listSessions", "user", domain="missing").extensions == expected
    assert admin.query("session.countSessions", domain="missing").extensions == expected
    expected["status"] = "dnd"
    assert admin.query("session.listUsersWithStatus", "user", domain="missing", status="dnd").extensions == expected
    assert admin.query("session.countUsersWithStatus", domain="missing", status="dnd").extensions == expected
    assert admin.query("session.countUserResources", user="a@missing").code == "user_not_found"


@pytest.mark.long
def test_sessions_of_the_server_and_their_status(start_server, log_in):
    server = start_server()
    api = GraphQL(server)
    juliet, romeo = log_in(server.account("juliet")), log_in(server.account("romeo", OTHER_DOMAIN))
    nurse = log_in(server.account("nurse"), is_available=False)
    assert users(api.query("session.listSessions", "user")) == [juliet.jid, nurse.jid, romeo.jid]
    assert users(api.query("session.listSessions", "user", domain=OTHER_DOMAIN.upper())) == [romeo.jid]
    assert (api.query("session.countSessions").value, api.query("session.countSessions", domain=DOMAIN).value) == (3, 2)
    first = server.post("session/listSessions", {"limit": 2}).json
    assert ([one["user"] for one in first["items"]], first["next"]) == ([juliet.jid, nurse.jid], nurse.jid)
    last = server.post("session/listSessions", {"limit": 1, "after": first["next"]}).json
    assert ([one["user"] for one in last["items"]], last["next"]) == ([romeo.jid], None)

    def with_status(status, **domain):
        listed = api.query("session.listUsersWithStatus", "user priority text", status=status, **domain).value
        assert api.query("session.countUsersWithStatus", status=status, **domain).value == len(listed)
        return [tuple(one.values()) for one in listed]

    # The statuses without <show/> are from get_showtag in src/mod_presence.erl.
    assert with_status("available") == [(juliet.jid, 0, ""), (romeo.jid, 0, "")]
    assert with_status("unavailable") == [(nurse.jid, None, "")]
    for session in (juliet, romeo):
        session.send("<presence xmlns='jabber:client'><show>away</show><status>Out</status><priority>3</priority></presence>")
        session.sync()
    assert with_status("away") == [(juliet.jid, 3, "Out"), (romeo.jid, 3, "Out")]
    assert with_status("away", domain=DOMAIN) == [(juliet.jid, 3, "Out")]
    assert with_status("dnd") == with_status("available") == []


@pytest.mark.long
def test_set_presence(server, api, log_in):
    account = server.account("juliet")
    juliet, other = log_in(account), log_in(account, "phone")
    juliet.send("<presence xmlns='jabber:client'><show>xa</show><mood xmlns='urn:example:mood'/></presence>")
    other.sees_presence(juliet.jid, show="xa")

    def set_presence(**arguments):
        since = len(other.stanzas)
        assert api.mutate("session.setPresence", "jid", user=juliet.jid, **arguments).value == {"jid": juliet.jid}
        return other.sees(lambda stanza: stanza.name == "presence" and stanza.sender == juliet.jid, "presence", since=since)

    seen = set_presence(type=AVAILABLE, show=Enum("ONLINE"), status="Be <right> back", priority=1)
    assert (seen.type, *map(seen.text, ("show", "status", "priority"))) == ("available", None, "Be <right> back", "1")
    assert seen.xml.find("{urn:example:mood}mood") is not None
    assert set_presence(type=AVAILABLE, show=Enum("AWAY")).text("show") == "away"
    juliet.sees_presence(juliet.jid, show="away")
    seen = set_presence(type=Enum("UNAVAILABLE"), status="Asleep")
    assert (seen.type, seen.text("status")) == ("unavailable", "Asleep")
    assert api.mutate("session.setPresence", "jid", user=f"{account.jid}/gone", type=AVAILABLE).code == "no_session"
    for bad in ({"type": Enum("PROBE")}, {"type": AVAILABLE, "priority": 128}):
        assert api.mutate("session.setPresence", "jid", user=juliet.jid, **bad).code == "bad_request"


def test_domain_admin_is_refused_outside_its_domain(domain_admin):
    user = f"romeo@{OTHER_DOMAIN}"
    results = [
        domain_admin.query("session.listUserSessions", "user", user=user),
        domain_admin.query("session.countUserResources", user=user),
        domain_admin.query("session.getUserResource", user=user, number=1),
        domain_admin.mutate("session.kickUser", "jid", user=user),
        domain_admin.mutate("session.kickUserSession", "jid", user=f"{user}/a"),
        domain_admin.mutate("session.setPresence", "jid", user=f"{user}/a", type=AVAILABLE),
    ]
    for operation, fields, arguments in [
        ("listSessions", "user", {}), ("countSessions", "", {}),
        ("listUsersWithStatus", "user", {"status": "away"}), ("countUsersWithStatus", "", {"status": "away"}),
    ]:
        assert domain_admin.query(f"session.{operation}", fields, domain=DOMAIN, **arguments).errors == []
        for domain in (None, OTHER_DOMAIN):
            results.append(domain_admin.query(f"session.{operation}", fields, domain=domain, **arguments))
    assert {result.rejection for result in results} == {(401, "no_permissions")}
