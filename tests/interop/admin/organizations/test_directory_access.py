"""Changes in an LDAP directory end the access that earlier logins have obtained."""

import pytest
from meerkat_tests.server import DOMAIN, OTHER_DOMAIN, SUBDOMAIN, Account
from meerkat_tests.waiting import eventually
from support.directories import PASSWORD, SUFFIX, Slapd, dn_of, person
from support.logins import device_token, logs_in, on_stream, token_logs_in
from support.openid import Visitor

NEXT_PASSWORD = "Secret-in-LDAP-2"
HIDDEN_PASSWORDS = "access to attrs=userPassword by * auth\naccess to * by * read\n"


def directory(folder, lines=""):
    slapd = Slapd(folder / "ldap", person("juliet"), person("romeo"))
    slapd.configure(SUFFIX, "moduleload ppolicy\n", f"rootdn {slapd.admin}\nrootpw {PASSWORD}\n{lines}")
    return slapd


def enable_push(account):
    async def enable(stream):
        await stream.authenticate(account.user, account.password)
        await stream.ask("set", "<bind xmlns='urn:ietf:params:xml:ns:xmpp-bind'/>")
        await stream.ask("set", "<enable xmlns='urn:xmpp:push:0' jid='push.example' node='phone'/>")

    on_stream(account.server, enable)
    eventually(lambda: not account.server.call("session/countUserResources", user=account.jid), "the end of the session")
    assert has_push(account)


def has_push(account):
    return "push.example" in account.server.ctl("device", "list", "--user", account.jid)


def test_disabled_user_without_a_session_loses_push(tmp_path, start_server):
    with directory(tmp_path, "overlay ppolicy\n") as slapd:
        server = start_server({"auth": slapd.settings() | {"recheck_seconds": 1}})
        juliet, romeo = users = [Account(server, f"{name}@{DOMAIN}", PASSWORD) for name in ("juliet", "romeo")]
        for user in users:
            enable_push(user)
        slapd.replace(dn_of("romeo"), "pwdAccountLockedTime", "000001010000Z")
        eventually(lambda: not has_push(romeo), "the end of the push registration")
        assert has_push(juliet)


@pytest.mark.parametrize("lines", ["overlay ppolicy\n", "", HIDDEN_PASSWORDS], ids=["time", "hash", "neither"])
def test_new_password_ends_what_the_old_one_has_obtained(tmp_path, start_server, log_in, lines):
    with directory(tmp_path, lines) as slapd:
        server = start_server({"auth": slapd.settings() | {"recheck_seconds": 1}})
        juliet, browser = Account(server, f"juliet@{DOMAIN}", PASSWORD), Visitor(server)
        enable_push(juliet)
        token, session = device_token(juliet), log_in(juliet)
        assert browser.post("login", user="juliet", password=PASSWORD).status == 200
        if lines != HIDDEN_PASSWORDS:
            slapd.replace(dn_of("juliet"), "sn", "Montague")
        assert token_logs_in(juliet, token) and browser.get("details").status == 200

        slapd.replace(dn_of("juliet"), "userPassword", NEXT_PASSWORD)
        assert not token_logs_in(juliet, token) and browser.get("details").status == 401
        if "ppolicy" in lines:
            session.experiences("disconnected")
            assert not has_push(juliet)
        juliet = Account(server, juliet.jid, NEXT_PASSWORD)
        assert token_logs_in(juliet, device_token(juliet))


def test_isolated_domain_shares_no_ldap_users(tmp_path, start_server, log_in):
    with directory(tmp_path) as slapd:
        server = start_server({"auth": slapd.settings() | {"recheck_seconds": 1}})
        users = [Account(server, f"juliet@{domain}", PASSWORD) for domain in (DOMAIN, SUBDOMAIN, OTHER_DOMAIN)]
        assert all(logs_in(user) for user in users)
        token, session = device_token(users[2]), log_in(users[2])
        server.ctl("group", "create", "--name", "All", "--everyone", "--reach", "domain", "--domain", OTHER_DOMAIN)
        assert [logs_in(user) for user in users] == [True, True, False] and not token_logs_in(users[2], token)
        session.experiences("disconnected")
        assert "domain setHome" in str(server.post("group/sync", {"domain": OTHER_DOMAIN}).body)

        server.stop()
        slapd.replace(dn_of("juliet"), "mail", users[2].jid)
        server.configure({"auth": slapd.settings(filter="(mail=*@{domain})")})
        server.start()
        assert [logs_in(user) for user in users] == [False, False, True]
