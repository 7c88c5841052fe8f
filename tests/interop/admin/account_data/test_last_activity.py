"""The category `last`. Shapes and codes are from MongooseIM's graphql_last_SUITE.erl and mod_last_api.erl."""
import json
from datetime import UTC, datetime, timedelta

import pytest
from meerkat_tests.server import ADMIN, DOMAIN, OTHER_DOMAIN, SUBDOMAIN, unique
from meerkat_tests.waiting import eventually
from support.graphql import GraphQL

LAST = "user timestamp status"
OLD = "2020-02-03T04:05:06.000000Z"


def from_now(**offset):
    return (datetime.now(UTC) + timedelta(**offset)).strftime("%Y-%m-%dT%H:%M:%SZ")


def set_last(server, account, timestamp):
    server.call("last/setLast", user=account.jid, timestamp=timestamp, status="")


def test_contacts_see_the_time_and_status_that_were_set(server, log_in):
    api, juliet, romeo = GraphQL(server), server.account("juliet"), server.account("romeo")
    assert api.query("last.getLast", LAST, user=juliet.jid).extensions == {"code": "last_not_found", "user": juliet.jid}
    expected = {"user": juliet.jid, "timestamp": OLD, "status": "<Asleep>"}
    assert api.mutate("last.setLast", LAST, **{**expected, "timestamp": "2020-02-03T05:05:06.789+01:00"}).value == expected
    assert api.query("last.getLast", LAST, user=juliet.jid.upper()).value == expected
    server.call("roster/addContact", user=juliet.jid, contact=romeo.jid, subscription="from")
    query = log_in(romeo).ask("get", "<query xmlns='jabber:iq:last'/>", juliet.jid).xml[0]
    elapsed = datetime.now(UTC) - datetime.fromisoformat(OLD)
    assert query.text == "<Asleep>" and abs(int(query.get("seconds")) - elapsed.total_seconds()) < 60


def test_a_logout_is_reported(server, log_in):
    juliet = server.account("juliet")
    session, before = log_in(juliet), from_now(seconds=-1)
    session.send("<presence xmlns='jabber:client' type='unavailable'><status>Gone</status></presence>")
    session.sync()
    server.call("session/kickUser", user=juliet.jid)
    eventually(lambda: server.post("last/getLast", {"user": juliet.jid}).status == 200, "the logout")
    last = json.loads(server.ctl("--json", "last", "getLast", "--user", juliet.jid))["data"]["last"]["getLast"]
    assert (last["status"], last["online"]) == ("Gone", False) and before < last["timestamp"] < from_now(seconds=1)


@pytest.mark.long
def test_errors(server):
    api, juliet = GraphQL(server), server.account("juliet")
    for user in (f"missing@{DOMAIN}", "juliet@unknown.example"):
        assert api.query("last.getLast", LAST, user=user).code == "user_does_not_exist"
        assert api.mutate("last.setLast", LAST, user=user, status="").code == "user_does_not_exist"
    unknown = {"domain": "unknown.example", "timestamp": OLD}
    assert api.query("last.countActiveUsers", **unknown).extensions == {"code": "domain_not_found", "domain": "unknown.example"}
    assert api.query("last.listOldUsers", "jid", **unknown).code == "domain_not_found"
    assert api.mutate("last.removeOldUsers", "jid", **unknown).code == "domain_not_found"
    assert api.mutate("last.removeOldUsers", "jid", domain=DOMAIN, timestamp="20222-04-17").rejection == (400, "input_coercion")
    for status, code in (("x" * 1025, "limit"), ("\x01", "badRequest")):
        assert server.post("last/setLast", {"user": juliet.jid, "status": status}).json["code"] == code
    assert api.query("last.getLast", LAST, user=juliet.jid).code == "last_not_found"


@pytest.mark.long
def test_old_users_exclude_admins_and_online_and_new_accounts(start_server, log_in):
    server = start_server()
    api = GraphQL(server)
    admin, online, old, recent = [server.account("admin", is_exact=True), *map(server.account, ("online", "old", "recent"))]
    new, elsewhere = server.account("new"), server.account("old", OTHER_DOMAIN)
    for account in (admin, online, old, elsewhere):
        set_last(server, account, OLD)
    set_last(server, recent, from_now(days=1))
    session = log_in(online, is_available=False)
    past, future = from_now(days=-1), from_now(minutes=5)
    counts = [api.query("last.countActiveUsers", domain=DOMAIN, timestamp=time).value for time in ("2019-01-01T00:00:00Z", OLD)]
    assert counts == [4, 1] and api.query("last.countActiveUsers", domain=DOMAIN).value == 1

    old_users = [{"jid": old.jid, "timestamp": OLD}]
    assert api.query("last.listOldUsers", "jid timestamp", domain=DOMAIN, timestamp=OLD).value == []
    assert api.query("last.listOldUsers", "jid timestamp", domain=DOMAIN, timestamp=past).value == old_users
    pages = [server.post("last/listOldUsers", {"timestamp": future, "limit": 2}).json]
    pages.append(server.post("last/listOldUsers", {"timestamp": future, "limit": 2, "after": pages[0]["next"]}).json)
    assert [[user["jid"] for user in page["items"]] for page in pages] == [[new.jid, old.jid], [elsewhere.jid]]

    assert api.mutate("last.removeOldUsers", "jid timestamp", domain=DOMAIN, timestamp=past).value == old_users
    removed = api.mutate("last.removeOldUsers", "jid timestamp", timestamp=future).value
    assert removed == [{"jid": new.jid, "timestamp": None}, {"jid": elsewhere.jid, "timestamp": OLD}]
    assert server.call("account/listUsers", domain=DOMAIN) == [ADMIN, online.jid, recent.jid]
    session.sync()


@pytest.mark.long
def test_scans_cover_every_page(start_server):
    server = start_server()
    jids = sorted(f"{unique('user')}@{SUBDOMAIN}" for _ in range(1001))
    assert server.run_ctl("account", "importUsers", input="".join(f"{jid},pencil\n" for jid in jids)).returncode == 0
    for jid in (jids[0], jids[500], jids[-1]):
        server.call("last/setLast", user=jid, timestamp=from_now(days=1), status="")
    assert server.call("last/countActiveUsers", domain=SUBDOMAIN) == 3
    old = [user["jid"] for user in server.call("last/listOldUsers", timestamp=from_now(minutes=5))]
    assert old == jids[1:500] + jids[501:-1]
    assert [user["jid"] for user in server.call("last/removeOldUsers", timestamp=from_now(minutes=5))] == old
    assert server.call("account/countUsers", domain=SUBDOMAIN) == 3


@pytest.mark.long
@pytest.mark.parametrize("timestamp", ["2020-02-03 05:05:06+01:00", "2020-02-03t04:05:06z"])
def test_a_time_may_have_any_form_of_rfc_3339(server, timestamp):
    result = GraphQL(server).mutate("last.setLast", "timestamp", user=server.account().jid, timestamp=timestamp, status="")
    assert result.value == {"timestamp": OLD}
