"""An account belongs to a person's stable ID, with a real OpenLDAP, with JWTs and with an OpenID provider."""

import sqlite3
import time
from contextlib import closing

import pytest
from meerkat_tests.server import ADMIN, DOMAIN, Account
from support.clusters import start_cluster, storage
from support.directories import PASSWORD, Slapd, dn_of, group, person
from support.logins import device_token, finding, logged, logs_in, signed_jwt, token_logs_in
from support.openid import Provider, Visitor

STAFF = ["jsmith", "juliet", "romeo", "nurse", "admin"]
CONFLICT = "belongs to another person"
CHECK = f"directory {DOMAIN}"


def directory(folder, *names):
    return Slapd(folder, *map(person, names), group("Staff", *map(dn_of, names)))


@pytest.fixture
def slapd(tmp_path):
    with directory(tmp_path / "ldap", *STAFF) as running:
        yield running


@pytest.fixture
def settings(name_server):
    return lambda auth, **more: {"general": {"hosts": [DOMAIN], "name_servers": [name_server.address]}, "auth": auth, **more}


def user(server, username):
    return Account(server, f"{username}@{DOMAIN}", PASSWORD)


def replace_person(slapd, username):
    slapd.delete(dn_of(username))
    slapd.change(person(username))


def restart(server, settings):
    server.stop()
    server.configure(settings)
    server.start()


def test_a_reused_username_gets_no_account_until_it_is_released(slapd, start_server, settings, log_in):
    server = start_server(settings(slapd.settings() | {"recheck_seconds": 1}))
    jsmith, browser = user(server, "jsmith"), Visitor(server)
    server.call("group/sync")
    token, session = device_token(jsmith), log_in(jsmith)
    assert token_logs_in(jsmith, token) and browser.post("login", user="jsmith", password=PASSWORD).status == 200

    with logged(server, CONFLICT):
        replace_person(slapd, "jsmith")
        assert not logs_in(jsmith)
    session.experiences("disconnected")
    assert not token_logs_in(jsmith, token) and browser.get("details").status == 401
    assert Visitor(server).post("login", user="jsmith", password=PASSWORD).json == {"error": "needsApproval"}
    assert "releaseSignIn" in server.run_ctl("account", "checkPassword", "--user", jsmith.jid, "--password", PASSWORD).stderr
    assert f"{jsmith.jid}: the account belongs to another entry" in server.ctl("group", "sync", "--dry-run")
    assert jsmith.jid in server.ctl("group", "sync")
    assert jsmith.jid not in server.call("group/details", domain=DOMAIN, name="Staff")["members"]
    assert "another person" in finding(server, CHECK)

    server.call("account/releaseSignIn", user=jsmith.jid)
    assert not token_logs_in(jsmith, token) and logs_in(jsmith)
    server.call("group/sync")
    assert finding(server, CHECK).startswith("ok")

    replace_person(slapd, "jsmith")
    assert not logs_in(jsmith)
    server.call("account/removeUser", user=jsmith.jid)
    assert logs_in(jsmith)


@pytest.mark.long
def test_an_account_is_bound_at_its_first_use_and_follows_its_entry(slapd, start_server, settings, log_in):
    server = start_server(settings(slapd.settings()))
    juliet = log_in(user(server, "juliet"))
    juliet.say(f"romeo@{DOMAIN}", "before his first login")
    juliet.sync()
    server.call("account/provisionUser", user=f"nurse@{DOMAIN}")
    slapd.change(f"dn: {dn_of('juliet')}\nchangetype: modrdn\nnewrdn: cn=Juliet\ndeleteoldrdn: 0\n")
    assert logs_in(user(server, "juliet"))
    for username in ("romeo", "nurse"):
        replace_person(slapd, username)
        assert not logs_in(user(server, username))


@pytest.mark.long
@pytest.mark.parametrize("leavers", [1, pytest.param(3, marks=pytest.mark.long)])
def test_the_accounts_of_an_earlier_release_are_bound(slapd, start_server, settings, leavers):
    server = start_server(settings({}))
    server.account("newcomer", is_exact=True)
    restart(server, settings(slapd.settings()))
    assert all(logs_in(user(server, username)) for username in STAFF)
    server.call("group/create", domain=DOMAIN, name="Alone")
    server.call("group/addMember", domain=DOMAIN, name="Alone", user=[f"jsmith@{DOMAIN}"])
    server.stop()
    with closing(sqlite3.connect(server.data / "meerkat.db", isolation_level=None)) as database:
        assert database.execute("DELETE FROM item WHERE collection = 'binding'").rowcount == len(STAFF)
    slapd.delete(*map(dn_of, STAFF[:leavers]))
    server.start()
    if leavers > 1:
        server.call("group/removeMember", domain=DOMAIN, name="Alone", user=[f"jsmith@{DOMAIN}"])
        assert "without an entry: 3 accounts" in server.ctl("group", "sync") and "no binding" in finding(server, CHECK)
    server.call("group/sync", force=leavers > 1)
    replace_person(slapd, "nurse")
    slapd.change(person("jsmith") + person("newcomer"))
    outcomes = [logs_in(user(server, username)) for username in ("jsmith", "nurse", "admin", "newcomer")]
    assert outcomes == [False, False, True, True]


@pytest.mark.long
@pytest.mark.parametrize("is_prepared", [True, False])
def test_a_new_directory_keeps_everyone_but_those_who_have_left(tmp_path, slapd, start_server, settings, is_prepared):
    server = start_server(settings(slapd.settings()))
    juliet = user(server, "juliet")
    server.call("group/sync")
    token = device_token(juliet)
    slapd.delete(dn_of("jsmith"))
    if is_prepared:
        limited = server.post("account/rebindUsers", {"domain": DOMAIN}, server.create_token("manage")).json
        assert limited["leftOutUsers"] == [ADMIN, f"jsmith@{DOMAIN}"]
        assert "Unchanged: 4 accounts" in server.ctl("account", "rebindUsers", "--domain", DOMAIN)
    else:
        server.call("group/sync")
    with directory(tmp_path / "new", *STAFF) as new:
        restart(server, settings(new.settings()))
        if is_prepared:
            assert token_logs_in(juliet, token)
        else:
            assert not logs_in(juliet) and "rebindUsers" in server.run_ctl("group", "sync").stderr
        result = server.call("account/rebindUsers", domain=DOMAIN, days=0 if is_prepared else 30)
        assert (result["rebound"], result["pending"], result["leftOutUsers"]) == (4, 0, [f"jsmith@{DOMAIN}"])
        assert token_logs_in(juliet, token) and not logs_in(user(server, "jsmith"))
        assert server.call("group/sync")["users"] == 4
        replace_person(new, "romeo")
        assert not logs_in(user(server, "romeo"))

    # A rollback needs no command.
    restart(server, settings(slapd.settings()))
    assert logs_in(juliet) and server.call("group/sync")["users"] == 4


@pytest.mark.long
def test_an_account_that_is_left_out_of_a_move_keeps_its_id(slapd, start_server, settings):
    server = start_server(settings(slapd.settings()))
    server.call("group/sync")
    server.call("account/rebindUsers", domain=DOMAIN)
    slapd.delete(dn_of("jsmith"))
    assert server.call("account/rebindUsers", domain=DOMAIN)["leftOutUsers"] == [f"jsmith@{DOMAIN}"]
    slapd.change(person("jsmith"))
    assert not logs_in(user(server, "jsmith"))


def test_a_jwt_account_belongs_to_its_subject(start_server):
    def accepts(**claims):
        claims = {"name": "ann", "exp": int(time.time()) + 600, "iat": time.time(), **claims}
        return logs_in(Account(server, f"ann@{DOMAIN}", signed_jwt("a secret", claims)))

    server = start_server({"auth": {"directory": "jwt", "jwt": {"secret": "a secret", "claim": "name"}}})
    before = time.time()
    assert accepts(sub="1") and not accepts(sub="2") and not accepts(sub="samlp|other@example.com")
    assert accepts() and accepts(sub="2", iss="another issuer")
    server.call("account/releaseSignIn", user=f"ann@{DOMAIN}")
    assert not accepts(sub="1", iat=before) and accepts(sub="2") and not accepts(sub="1")
    assert server.call("account/rebindUsers", domain=DOMAIN)["pending"] == 1
    assert accepts(sub="3") and accepts(sub="2") and not accepts(sub="4")


@pytest.mark.long
def test_a_new_provider_keeps_the_app_passwords(tmp_path, start_server):
    old, new = Provider(tmp_path / "old"), Provider(tmp_path / "new")
    server = start_server({"auth": old.settings()})
    with old.serving(server):
        visitor = Visitor(server)
        assert Visitor(server).sign_in("tybalt") == Visitor(server).sign_in("romeo") == visitor.sign_in("juliet") == 303
        _, juliet = visitor.create_password()
    server.call("account/banUser", user=f"tybalt@{DOMAIN}", reason="has left")
    result = server.call("account/rebindUsers", domain=DOMAIN)
    assert (result["pending"], result["leftOutUsers"]) == (2, [f"tybalt@{DOMAIN}"])
    server.call("account/unbanUser", user=f"tybalt@{DOMAIN}")
    restart(server, {"auth": new.settings()})
    with new.serving(server):
        assert Visitor(server).sign_in("juliet", sub="new") == 303 and logs_in(juliet)
        assert Visitor(server).sign_in("juliet", sub="third") == Visitor(server).sign_in("tybalt") == 403
        assert server.call("account/rebindUsers", domain=DOMAIN, days=0)["rebound"] == 1
        assert Visitor(server).sign_in("romeo") == 403


@pytest.mark.long
def test_a_backend_without_ids_has_no_bindings(server):
    account = server.account()
    for command, arguments in (("releaseSignIn", {"user": account.jid}), ("rebindUsers", {"domain": DOMAIN})):
        assert "bind accounts to IDs" in str(server.post(f"account/{command}", arguments).body)
    assert logs_in(account) and server.post("account/rebindUsers", {"domain": DOMAIN, "days": 366}).status == 400


@pytest.mark.long
@pytest.mark.parametrize("store", ["sqlite", "postgres"])
def test_every_node_applies_a_binding_while_the_directory_is_replaced(request, tmp_path, slapd, start_server, settings, store):
    with directory(tmp_path / "new", *STAFF) as new:
        common = {"storage": storage(request, store)}
        nodes = start_cluster(start_server, lambda number: settings((slapd, slapd, new)[number].settings(), **common))

        def admitting(username):
            return [logs_in(user(node, username)) for node in nodes]

        nodes[0].call("group/sync")
        assert admitting("juliet") == [True, True, False]
        nodes[1].call("account/rebindUsers", domain=DOMAIN)
        assert admitting("juliet") == admitting("juliet") == [True] * 3
        nodes[2].call("account/rebindUsers", domain=DOMAIN, days=0)
        assert admitting("romeo") == [True] * 3
        replace_person(slapd, "jsmith")
        assert admitting("jsmith") == [False, False, True]
        nodes[2].call("account/releaseSignIn", user=f"jsmith@{DOMAIN}")
        assert admitting("jsmith") == [True, True, False]
