"""The domains to which a JWT logs in, and its end at a recovery."""
import subprocess
import time

import pytest
from meerkat_tests.server import DOMAIN, OTHER_DOMAIN, SUBDOMAIN, Account, Server
from meerkat_tests.waiting import eventually
from support.clusters import running_cluster
from support.graphql import as_user
from support.logins import bearer, condition, device_token, logged, logs_in, signed_jwt, token_logs_in
from support.openid import Visitor

GENERAL, OWN = "the secret of most domains", "the secret of one domain"
JWT = {"directory": "jwt", "jwt": {"secret": GENERAL}}


def accepts(server, domain, secret, **claims):
    """Returns whether a token logs in as ann, on which XMPP and the user API must agree."""
    account = Account(server, f"ann@{domain}", signed_jwt(secret, {"sub": "ann", "exp": int(time.time()) + 600, **claims}))
    is_accepted = logs_in(account)
    answer = as_user(account).query("session.countResources")
    assert answer.value == 0 if is_accepted else answer.rejection == (401, "wrong_credentials")
    return is_accepted


def predictions(server):
    command = [server.program, "--check", "--config", server.config, "--data", server.data]
    output = subprocess.run(command, capture_output=True, text=True, check=True).stdout
    return [line for line in output.splitlines() if "domain setHome" in line]


def test_a_domain_with_its_own_key_or_audience_shares_no_tokens(start_server):
    domains = [{"name": OTHER_DOMAIN, "auth": {"jwt": {"secret": OWN}}},
               {"name": SUBDOMAIN, "auth": {"jwt": {"audience": "a"}}}]
    server = start_server({"auth": JWT, "domain": domains})
    assert not predictions(server)
    tokens = {DOMAIN: {"secret": GENERAL}, OTHER_DOMAIN: {"secret": OWN}, SUBDOMAIN: {"secret": GENERAL, "aud": "a"}}
    for owner, token in tokens.items():
        assert [domain for domain in tokens if accepts(server, domain, **token)] == [owner]
    assert not accepts(server, DOMAIN, OWN, sub=f"ann@{DOMAIN}")

    # As for the general key, a change needs a restart.
    domains[0]["auth"]["jwt"]["secret"] = "the next secret"
    server.secrets |= {GENERAL, OWN, "the next secret"}
    server.configure({"auth": JWT, "domain": domains})
    assert [change["key"] for change in server.call("server/reload")["needRestart"]] == ["domain[0].auth.jwt.secret"]
    assert accepts(server, OTHER_DOMAIN, OWN, jti="not remembered")


def restart(server, settings):
    server.stop()
    server.configure(settings)
    server.start()


@pytest.mark.long
def test_domains_that_required_full_jids_get_no_home_by_themselves(start_server):
    server = start_server({"auth": {**JWT, "jwt": {"secret": GENERAL, "require_domain": True}}})
    assert not accepts(server, DOMAIN, GENERAL) and accepts(server, DOMAIN, GENERAL, sub=f"ann@{DOMAIN}")
    restart(server, {"auth": JWT})
    assert not any(accepts(server, domain, GENERAL) for domain in (DOMAIN, OTHER_DOMAIN))
    server.ctl("domain", "setHome", OTHER_DOMAIN)
    assert [accepts(server, domain, GENERAL) for domain in (DOMAIN, OTHER_DOMAIN)] == [False, True]


@pytest.mark.long
def test_a_bare_name_logs_in_to_the_home_domain_only(start_server):
    server = start_server({"auth": {**JWT, "jwt": {"secret": GENERAL, "require_domain": False}}})
    server.call("domain/add", domain="added.example")
    [warning] = predictions(server)
    assert warning.startswith("# warning: auth.jwt: ") and OTHER_DOMAIN in warning
    # Neither the first attempt nor the first account decides.
    with logged(server, f"logs in only to {DOMAIN}"):
        assert not accepts(server, OTHER_DOMAIN, GENERAL)
    assert accepts(server, OTHER_DOMAIN, GENERAL, sub=f"ann@{OTHER_DOMAIN}")
    assert not accepts(server, OTHER_DOMAIN, GENERAL, sub=f"ann@{DOMAIN}")
    assert accepts(server, DOMAIN, GENERAL)
    for domain in (OTHER_DOMAIN, "added.example"):
        foreign = holder(server, "bob", domain)
        assert Visitor(server).post("login", user=foreign.jid, password=foreign.password).status == 403
        checked = server.run_ctl("account", "checkPassword", "--user", foreign.jid, "--password", foreign.password)
        assert "setHome" in checked.stderr
        assert server.run_ctl("account", "checkUser", "--user", foreign.jid).returncode == 1
    assert condition(holder(server, domain=OTHER_DOMAIN), "OAUTHBEARER") == "not-authorized"

    # Neither a new order, a new key nor the removal of the home domain passes the names on.
    for hosts in ([OTHER_DOMAIN], [OTHER_DOMAIN, DOMAIN]):
        restart(server, {"general": {"hosts": hosts, "admins": []}, "auth": {**JWT, "jwt": {"secret": OWN}}})
        assert not accepts(server, OTHER_DOMAIN, OWN)
    bare, full, browser = holder(server, secret=OWN), holder(server, "bob", secret=OWN, sub=f"bob@{DOMAIN}"), Visitor(server)
    tokens = [(one, device_token(one)) for one in (bare, full)]
    assert browser.post("login", user=bare.jid, password=bare.password).status == 200
    tenant = server.create_token("admin", OTHER_DOMAIN)
    assert server.post("domain/setHome", {"domain": OTHER_DOMAIN}, tenant).status == 403
    assert all(token_logs_in(*one) for one in tokens) and browser.get("details").status == 200
    server.ctl("domain", "setHome", OTHER_DOMAIN)
    assert accepts(server, OTHER_DOMAIN, OWN) and not logs_in(bare)
    assert [token_logs_in(*one) for one in tokens] == [False, True] and browser.get("details").status == 401


@pytest.mark.long
def test_a_new_domain_does_not_get_the_bare_names_of_an_earlier_one(start_server):
    server = start_server({"general": {"hosts": [DOMAIN]}, "auth": JWT})
    assert accepts(server, DOMAIN, GENERAL) and not predictions(server)
    restart(server, {"general": {"hosts": [OTHER_DOMAIN, DOMAIN]}, "auth": JWT})
    assert not accepts(server, OTHER_DOMAIN, GENERAL) and accepts(server, DOMAIN, GENERAL)


@pytest.mark.long
@pytest.mark.parametrize("hosts, own, error", [
    ([DOMAIN], {"secret": OWN}, None),
    ([DOMAIN, OTHER_DOMAIN], {"secret": OWN}, "auth.jwt.jwks_url"),
    ([DOMAIN], {"secret": ""}, "domain[0].auth.jwt.secret"),
    ([DOMAIN], {"jwks_url": "https://127.0.0.1/keys", "issuer": "us"}, "domain[0].auth.jwt.audience"),
])
def test_each_domain_needs_a_usable_key(tmp_path, hosts, own, error):
    domain = {"name": DOMAIN, "auth": {"jwt": own}}
    server = Server(tmp_path, {"general": {"hosts": hosts}, "auth": {"directory": "jwt"}, "domain": [domain]})
    done = subprocess.run([server.program, "--check", "--config", server.config, "--data", server.data],
                          capture_output=True, text=True)
    assert f" {error}: " in done.stderr if error else done.returncode == 0


def holder(server, name="ann", domain=DOMAIN, secret=GENERAL, **claims):
    return Account(server, f"{name}@{domain}", signed_jwt(secret, {"sub": name, "exp": int(time.time()) + 600, **claims}))


@pytest.mark.long
def test_an_expired_token_is_no_failed_login(start_server):
    server = start_server({"auth": JWT | {"failed_logins_per_address": 2}})
    for name in ("ann", "bob", "eve"):
        expired = holder(server, name, exp=1)
        assert [condition(expired, mechanism) for mechanism in ("PLAIN", "OAUTHBEARER")] == ["credentials-expired"] * 2
        assert as_user(expired).query("session.countResources").rejection == (401, "wrong_credentials")
        assert Visitor(server).post("login", user=name, password=expired.password).status == 403
        assert not server.call("account/checkPassword", user=expired.jid, password=expired.password)["correct"]
    phones = [holder(server, name, exp=time.time() + 2) for name in ("ann", "bob", "eve")]
    for phone, token in [(phone, device_token(phone)) for phone in phones]:
        eventually(lambda phone=phone, token=token: not token_logs_in(phone, token), "the expiry of the login token")
    assert logs_in(holder(server, "zoe"))

    for name in ("ann", "bob"):
        assert condition(holder(server, name, secret="a guess", exp=1)) == "not-authorized"
    assert condition(holder(server, "zoe")) == "temporary-auth-failure"


def check_recovery(server, other):
    """Recovers an account on `server`, and tries its tokens on `other`."""
    stolen = {"iat": int(time.time()), "exp": int(time.time()) + 600}
    assert accepts(other, DOMAIN, GENERAL, **stolen) and accepts(other, DOMAIN, GENERAL)
    token = signed_jwt(GENERAL, {"sub": "ann", **stolen})
    assert bearer(other, token) == "success"
    assert "need the claim `iat`" in server.ctl("account", "recover", "--user", f"ann@{DOMAIN}", "--external")
    assert accepts(other, DOMAIN, GENERAL, iat=int(time.time()))
    with logged(other, "issued before the account's recovery"):
        assert not accepts(other, DOMAIN, GENERAL, **stolen)
    assert bearer(other, token) != "success"
    with logged(other, "iat is missing"):
        assert not accepts(other, DOMAIN, GENERAL)
    assert not accepts(other, DOMAIN, GENERAL, iat=stolen["iat"] * 1000)
    # Other accounts need no iat.
    assert accepts(other, OTHER_DOMAIN, GENERAL, sub=f"ann@{OTHER_DOMAIN}")


def test_a_recovery_ends_the_earlier_jwts(start_server):
    server = start_server({"auth": JWT})
    check_recovery(server, server)


def test_a_deletion_ends_the_earlier_jwts(start_server):
    server = start_server({"auth": JWT})
    former = holder(server, iat=int(time.time()) - 1)
    assert logs_in(former)
    server.call("account/removeUser", user=former.jid)
    with logged(server, "issued before the account's deletion"):
        assert condition(former) == "credentials-expired"
    assert not server.call("account/checkUser", user=former.jid)["exist"]
    assert logs_in(holder(server, iat=int(time.time()))) and not logs_in(former)


@pytest.mark.long
def test_a_recovery_ends_the_earlier_jwts_on_other_nodes(tmp_path_factory):
    with running_cluster(tmp_path_factory, settings={"auth": JWT}) as nodes:
        check_recovery(nodes[0], nodes[1])
