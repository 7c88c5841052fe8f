"""The categories `account` and `blocklist`.

The expected answers are from MongooseIM's big_tests/tests/graphql_{account,blocklist}_SUITE.erl, and the codes from
src/mongoose_account_api.erl and mod_blocklist_api.erl.
"""
import pytest
from meerkat_tests.server import DOMAIN, unique
from meerkat_tests.waiting import eventually
from support.graphql import GraphQL

NOBODY, FOREIGNER = f"nobody@{DOMAIN}", "nobody@unknown.example"


@pytest.fixture
def api(server):
    return GraphQL(server)


@pytest.fixture(scope="module")
def crowd(server):
    """The three accounts of a domain that has no others."""
    domain = f"{unique('crowd')}.example"
    server.call("domain/add", domain=domain)
    yield [server.account(name, domain, is_exact=True) for name in "abc"]
    server.call("domain/remove", domain=domain)


def is_password(api, account, password):
    return api.query("account.checkPassword", "correct", user=account.jid, password=password).value["correct"]


def has_session(server, account):
    return any(session["user"].startswith(f"{account.jid}/") for session in server.call("session/listSessions"))


def test_an_account_is_registered_checked_and_removed(api):
    name = unique("juliet")
    jid = f"{name}@{DOMAIN}"
    registered = api.mutate("account.registerUser", "jid message", domain=DOMAIN.upper(), username=name.upper(), password="x")
    assert registered.value["jid"] == jid and jid in registered.value["message"]
    again = api.mutate("account.registerUser", "jid", domain=DOMAIN, username=name, password="x")
    assert again.extensions == {"code": "exists", "jid": jid}
    assert api.query("account.checkUser", "exist", user=f"{jid}/desk").value == {"exist": True}
    assert api.mutate("account.changeUserPassword", "jid", user=f"{jid}/desk", newPassword="x").value == {"jid": f"{jid}/desk"}
    assert api.mutate("account.removeUser", "jid", user=f"{jid}/desk").value == {"jid": f"{jid}/desk"}
    for user in (jid, FOREIGNER):
        assert api.query("account.checkUser", "exist", user=user).value == {"exist": False}


@pytest.mark.long
def test_registration_without_a_name_generates_one(api):
    jid = api.mutate("account.registerUser", "jid", domain=DOMAIN, username=None, password="x").value["jid"]
    assert jid.endswith(f"@{DOMAIN}") and api.query("account.checkUser", "exist", user=jid).value["exist"]


@pytest.mark.long
def test_registration_fails(api):
    def register(**changes):
        return api.mutate("account.registerUser", "jid", **{"domain": DOMAIN, "username": "nobody", "password": "x", **changes})

    assert register(domain="unknown.example").extensions == {"code": "cannot_register", "jid": FOREIGNER}
    assert register(password="").code == "cannot_register"
    for username, reason in (("", "empty_user_name"), ("@invalid", "failed_to_parse_user_name")):
        result = register(username=username)
        assert result.rejection == (400, "input_coercion") and reason in result.errors[0]["message"]


@pytest.mark.long
@pytest.mark.parametrize("user", [NOBODY, FOREIGNER])
def test_a_missing_account_has_a_code_for_each_operation(api, user):
    for result, code in [
        (api.query("account.checkPassword", "correct", user=user, password="x"), "user_does_not_exist"),
        (api.mutate("account.banUser", "jid", user=user, reason="spam"), "user_does_not_exist"),
        (api.mutate("account.removeUser", "jid", user=user), "not_allowed"),
        (api.mutate("account.changeUserPassword", "jid", user=user, newPassword="x"), "not_allowed"),
    ]:
        assert result.extensions == {"code": code, "jid": user}, result.path


def test_accounts_are_listed_in_pages(api, crowd):
    domain, jids = crowd[0].domain, [account.jid for account in crowd]
    assert api.query("account.countUsers", domain=domain.upper()).value == 3
    for page, expected in [({}, jids), ({"limit": 1, "index": 1}, jids[1:2]), ({"index": 1}, jids[1:]), ({"index": 9}, [])]:
        assert api.query("account.listUsers", domain=domain, **page).value == expected


@pytest.mark.long
@pytest.mark.parametrize("operation, fields", [
    ("account.listUsers", ""), ("account.countUsers", ""), ("blocklist.userCount", ""), ("blocklist.listBlockedUsers", "jid"),
])
def test_an_unknown_domain_is_not_found(api, operation, fields):
    result = api.query(operation, fields, domain="unknown.example")
    assert result.extensions == {"code": "domain_not_found", "domain": "unknown.example"}


def test_a_ban_lasts_until_the_password_is_changed(server, api, log_in):
    juliet = server.account()
    log_in(juliet)
    assert has_session(server, juliet) and is_password(api, juliet, juliet.password)
    assert api.mutate("account.banUser", "jid", user=f"{juliet.jid}/desk", reason="spam").value == {"jid": f"{juliet.jid}/desk"}
    assert not is_password(api, juliet, juliet.password)
    eventually(lambda: not has_session(server, juliet), "the session to end")
    assert api.mutate("account.changeUserPassword", "jid", user=juliet.jid, newPassword="").code == "empty_password"
    assert api.mutate("account.changeUserPassword", "jid", user=juliet.jid, newPassword=juliet.password).value
    log_in(juliet)


@pytest.mark.long
def test_a_ban_with_a_long_reason_closes_the_sessions(server, api, log_in):
    juliet = server.account()
    log_in(juliet)
    assert api.mutate("account.banUser", "jid", user=juliet.jid, reason="€" * 400).value == {"jid": juliet.jid}
    eventually(lambda: not has_session(server, juliet), "the session to end")


@pytest.mark.long
def test_an_offline_user_can_be_banned(server, api):
    juliet = server.account()
    assert api.mutate("account.banUser", "jid", user=juliet.jid, reason="spam").value == {"jid": juliet.jid}
    assert not is_password(api, juliet, juliet.password)


@pytest.mark.long
def test_blocked_accounts_are_listed_with_their_reason(server, api, crowd):
    a, b, c = (account.jid for account in crowd)
    domain = crowd[0].domain
    assert api.mutate("blocklist.addUser", user=f"{a}/desk", reason="Spam").value is True
    assert api.mutate("blocklist.addUser", user=c).value is True
    blocked = [{"jid": a, "reason": "Spam"}, {"jid": c, "reason": None}]
    assert api.query("blocklist.userCount", domain=domain).value == 2
    for page, expected in [({}, blocked), ({"limit": 1}, blocked[:1]), ({"limit": 1, "index": 1}, blocked[1:])]:
        assert api.query("blocklist.listBlockedUsers", "jid reason", domain=domain, **page).value == expected
    assert server.ctl("blocklist", "listBlockedUsers", "--domain", domain).splitlines() == [f"{a}  Spam", c]
    assert [api.mutate("blocklist.removeUser", user=user).value for user in (a, a, b, NOBODY)] == [True, False, False, False]
    assert api.query("blocklist.userCount", domain=domain).value == 1


@pytest.mark.long
def test_blocking_closes_sessions_and_keeps_the_password(server, api, log_in):
    juliet = server.account()
    log_in(juliet)
    assert api.mutate("blocklist.addUser", user=juliet.jid, reason="Spam").value
    eventually(lambda: not has_session(server, juliet), "the session to end")
    assert "banned" in server.call("account/checkUser", user=juliet.jid)["message"]
    assert api.mutate("blocklist.removeUser", user=juliet.jid).value
    log_in(juliet)


@pytest.mark.long
def test_blocking_fails(api):
    assert api.mutate("blocklist.addUser", user=NOBODY).extensions == {"code": "user_not_found", "user": NOBODY}
    assert api.mutate("blocklist.addUser", user=NOBODY, reason="").rejection == (400, "input_coercion")
    for operation in ("blocklist.addUser", "blocklist.removeUser"):
        assert api.mutate(operation, user=FOREIGNER).code == "domain_not_found"
