"""OpenID Connect and app passwords, against npm's oidc-provider."""

import time
from urllib.parse import parse_qs, urlsplit

import pytest
from meerkat_tests.server import ADMIN, DOMAIN, OTHER_DOMAIN, Account, Server, unique
from meerkat_tests.waiting import eventually
from meerkat_tests.xmpp import StanzaError
from support.clusters import start_cluster, storage
from support.logins import bearer, condition, finding, gajim, logged, logs_in, output_of, tokio_xmpp
from support.openid import CLIENT_SECRET, Provider, Visitor, user

SIGNED_IN = 303
FORGERIES = [
    ({"iss": "https://evil.example"}, "the issuer (iss)"),
    ({"aud": "another-client"}, "the audience"),
    ({"alg": "none"}, "the algorithm"),
    ({"alg": "HS256"}, "the algorithm"),
    ({"otherSigner": True}, "the signature is invalid"),
    ({"exp": 1_000_000}, "has expired"),
    ({"sub": None}, "sub is missing"),
    ({"preferred_username": f"juliet@{OTHER_DOMAIN}"}, "another domain"),
]


@pytest.fixture(scope="module")
def provider(tmp_path_factory):
    return Provider(tmp_path_factory.mktemp("provider"))


@pytest.fixture(scope="module")
def site(tmp_path_factory, provider):
    limits = {"failed_logins_per_account": "none", "failed_logins_per_address": "none"}
    settings = {
        "auth": provider.settings() | limits | {"local_accounts": [f"bot@{DOMAIN}"]},
        "modules": {"register": {"reserved_names": ["support"]}},
    }
    with Server(tmp_path_factory.mktemp("sso"), settings) as server, provider.serving(server):
        # Each JWT begins like this.
        server.secrets |= {CLIENT_SECRET, "eyJ"}
        yield server
        server.assert_no_secrets_in_log()


def signed_in(server, name=None):
    visitor = Visitor(server)
    assert visitor.sign_in(name or unique("user")) == SIGNED_IN
    return visitor


def test_each_app_password_works_with_each_mechanism_until_it_is_revoked(site, log_in):
    visitor = signed_in(site)
    (_, laptop), (phone_id, phone) = visitor.create_password("Laptop"), visitor.create_password("Phone")
    kept = log_in(laptop, "laptop")
    sessions = [log_in(phone, name, mechanism=name) for name in ("SCRAM-SHA-1", "SCRAM-SHA-256", "SCRAM-SHA-512", "PLAIN")]
    library = gajim(phone, f"{laptop.jid}/laptop", "from Gajim")
    kept.say(kept.hears("from Gajim").sender, "to Gajim")
    assert output_of(library) == "to Gajim"
    assert not logs_in(Account(site, phone.jid, signed_in(site).create_password()[1].password))
    change = f"<query xmlns='jabber:iq:register'><username>{laptop.user}</username><password>mine forever</password></query>"
    assert kept.ask("set", change).type == "error"
    assert "SHA-256" not in site.ctl("account", "exportData", "--user", phone.jid)

    assert signed_in(site).post("revoke", id=phone_id).status == 404
    assert visitor.post("revoke", id=phone_id).status == 200
    for session in sessions:
        session.experiences("disconnected")
    kept.sync()
    assert logs_in(laptop) and not logs_in(phone)
    assert "1 app password, 1 browser session" in site.ctl("account", "recover", "--user", phone.jid, "--external")
    assert not logs_in(laptop) and visitor.get("details").status == 401


@pytest.mark.long
def test_app_password_works_with_channel_binding(site):
    def has_session():
        return any(f"jid={second.jid}/" in line and "SCRAM-SHA-256-PLUS" in line for line in site.log_text().splitlines())

    visitor = signed_in(site)
    visitor.create_password("First")
    _, second = visitor.create_password("Second")
    with tokio_xmpp(second):
        eventually(has_session, "a session with channel binding")


def test_web_client_has_no_rights_of_an_administrator(tmp_path, log_in):
    def refusal(session, payload, to):
        try:
            session.set(payload, to)
        except StanzaError as error:
            return str(error)

    provider, room = Provider(tmp_path / "provider"), f"hall@conference.{DOMAIN}"
    settings = {"auth": provider.settings(), "modules": {"muc": {"admins_manage_rooms": True}}}
    with Server(tmp_path / "server", settings) as server, provider.serving(server):
        server.call("account/approveSignIn", user=ADMIN)
        visitor = signed_in(server, ADMIN.partition("@")[0])
        web, app = log_in(Account(server, **visitor.get("credentials").json), "web"), log_in(visitor.create_password()[1])
        status = "<command xmlns='http://jabber.org/protocol/commands' node='server#status' action='execute'/>"
        assert "forbidden" in refusal(web, status, DOMAIN) and not refusal(app, status, DOMAIN)

        server.call("muc/createInstantRoom", room=room, owner=signed_in(server).get("details").json["jid"])
        ban = "<query xmlns='http://jabber.org/protocol/muc#admin'><item jid='tybalt@example.org' affiliation='outcast'/></query>"
        assert refusal(web, ban, room)
        for session in (web, app):
            session.join(room, "Prince")
            assert refusal(web, ban, room)
        assert not refusal(app, ban, room)
        closed = f"vault@conference.{DOMAIN}"
        server.call("muc/createInstantRoom", room=closed, owner=signed_in(server).get("details").json["jid"])
        server.call("muc/changeRoomConfiguration", room=closed, set=["membersonly=1"])
        app.join(closed, "Prince")
        with pytest.raises(StanzaError, match="registration-required"):
            web.join(closed, "Prince")


@pytest.mark.long
def test_passwords_are_limited(site):
    visitor = signed_in(site)
    assert [visitor.post("passwords", name=name).status for name in (" ", "x" * 65, "a\nb", 7)] == [400] * 4
    assert [visitor.post("passwords", name="App").status for _ in range(33)] == [200] * 32 + [409]
    web = [Account(site, **visitor.get("credentials").json) for _ in range(9)]
    assert not logs_in(web[0]) and logs_in(web[1])
    visitor.post("logout")
    assert not logs_in(web[8])


@pytest.mark.parametrize(
    "forged, reason",
    [
        *FORGERIES,
        ({"nonce": "another"}, "the nonce"),
        ({"azp": "other"}, "the audience"),
        ({"sub": "another"}, "differs in the UserInfo"),
    ],
)
def test_forged_id_token_is_refused(site, forged, reason):
    visitor, name = Visitor(site), unique("user")
    with logged(site, reason):
        assert visitor.sign_in(name, forged=forged) == 403
    assert (
        visitor.get("details").status == 401
        and site.run_ctl("account", "checkUser", "--user", f"{name}@{DOMAIN}").returncode == 1
    )


@pytest.mark.parametrize(
    "forged, reason",
    [
        *FORGERIES,
        ({"typ": "ID"}, "is an ID token"),
        *(
            ({"aud": ["wiki", "meerkat"], claim: "wiki"}, "issued to another client")
            for claim in ("azp", "client_id", "appid", "cid")
        ),
    ],
)
def test_forged_access_token_is_refused(site, provider, forged, reason):
    with logged(site, reason):
        assert bearer(site, provider.access_token(unique("user"), **forged))["status"] == "invalid_token"


def test_replayed_code_or_state_is_refused(site):
    visitor, other, claims = Visitor(site), Visitor(site), user(unique("user"))
    url = visitor.get("").headers["Location"]
    response, cookies = visitor.authorize(claims, url), dict(visitor.cookies)
    site.secrets.add(parse_qs(urlsplit(response).query)["code"][0])
    own_state = parse_qs(urlsplit(other.get("").headers["Location"]).query)["state"][0]
    with logged(site, "from another browser"):
        assert other.get(response).status == 400
    with logged(site, "another issuer"):
        assert visitor.get(response.replace("iss=http", "iss=https")).status == 403
    assert visitor.get(response).status == SIGNED_IN
    assert visitor.get(response).status == 400
    # PKCE refuses a stolen code that has not been used.
    with logged(site, "rejects the authorization code"):
        assert other.get(visitor.authorize(claims, url).replace("?", f"?state={own_state}&")).status == 403
    other.cookies = cookies
    with logged(site, "rejects the authorization code"):
        assert other.get(response).status == 403
    with logged(site, "the state was used before"):
        assert other.get(other.authorize(claims, url)).status == 400
    with logged(site, "access_denied"):
        assert other.sign_in("unwilling", error="access_denied") == 403
    assert other.get("details").status == 401


@pytest.mark.long
def test_second_tab_signs_in_and_replaces_the_session(site):
    visitor, claims, passwords = Visitor(site), user(unique("user")), []
    for url in [visitor.get("").headers["Location"] for _ in range(2)]:
        assert visitor.get(visitor.authorize(claims, url)).status == SIGNED_IN
        passwords.append(Account(site, **visitor.get("credentials").json))
    assert [logs_in(one) for one in passwords] == [False, True]
    assert [visitor.get(f"?domain={domain}").status for domain in (DOMAIN, OTHER_DOMAIN)] == [200, 303]


def test_redirect_leads_only_to_fixed_paths(site):
    visitor = Visitor(site)
    for target in ("https://evil.example", "//evil.example", "../x", "chat.evil.example"):
        with logged(site, "not a page of this server"):
            refused = visitor.get(f"login?next={target}")
        assert refused.status == 400 and "Location" not in refused.headers
    for path in ("login", "login?moved", "login?domain=evil.example"):
        assert "evil" not in visitor.get(path, {"Host": "evil.example", "X-Forwarded-Host": "evil.example"}).headers["Location"]
    url = visitor.get(f"login?next=chat&domain={OTHER_DOMAIN}").headers["Location"]
    assert visitor.get(visitor.authorize(user(unique("user")), url)).headers["Location"] == f"../chat/?domain={OTHER_DOMAIN}"


def test_other_sites_cannot_act_or_read(site):
    visitor = signed_in(site)
    password_id, account = visitor.create_password()
    others = [{"Origin": origin} for origin in ("https://evil.example", "null", "http://127.0.0.1:1")]
    others += [{"Sec-Fetch-Site": kind} for kind in ("cross-site", "same-site")]
    for path in ("passwords", "revoke", "logout", "login"):
        assert {visitor.post(path, headers, name="x", id=password_id).status for headers in [{}, *others]} == {403}
    for path in ("credentials", "details"):
        assert {visitor.get(path, headers).status for headers in others} == {403}
        headers = visitor.get(path).headers
        assert headers["Cache-Control"] == "no-store" and "Access-Control-Allow-Origin" not in headers
    assert "frame-ancestors 'none'" in visitor.get("").headers["Content-Security-Policy"]
    assert "HttpOnly; SameSite=Lax" in visitor.get("login").headers["Set-Cookie"]
    assert logs_in(account)


def test_name_alone_does_not_grant_an_account(site):
    name = unique("user")
    _, first = signed_in(site, name).create_password()
    with logged(site, "bound to another user"):
        assert Visitor(site).sign_in(name.upper(), sub="successor") == 403
    assert not site.call("account/approveSignIn", user=first.jid)["approved"]
    site.call("account/releaseSignIn", user=first.jid)
    assert Visitor(site).sign_in(name, sub="successor") == SIGNED_IN
    assert Visitor(site).sign_in(name) == 403 and not logs_in(first)

    site.call("account/removeUser", user=first.jid)
    assert site.post("account/approveSignIn", {"user": ADMIN}, site.create_token("manage")).status == 403
    for withheld in (name, "admin", "support"):
        with logged(site, "approveSignIn"):
            assert Visitor(site).sign_in(withheld) == 403
        site.call("account/approveSignIn", user=f"{withheld}@{DOMAIN}")
        signed_in(site, withheld)

    bot = site.account("bot", is_exact=True)
    assert Visitor(site).sign_in("bot") == 403 and logs_in(bot)
    visitor = Visitor(site)
    assert visitor.post("login", user="bot", password=bot.password).status == 200
    assert visitor.post("passwords", name="x").status == 403


def test_access_token_logs_in_under_the_same_binding(site, provider):
    challenge = {"status": "invalid_token", "openid-configuration": f"{provider.issuer}/.well-known/openid-configuration"}
    token = provider.access_token(name := unique("user"), iat=time.time() - 1)
    assert bearer(site, "") == challenge and bearer(site, token) == "success"
    assert bearer(site, provider.access_token(name, sub="another")) == challenge
    assert Visitor(site).sign_in(name, sub="another") == 403
    site.call("account/recover", user=f"{name}@{DOMAIN}", external=True)
    assert bearer(site, token) == challenge and bearer(site, provider.access_token(name)) == "success"


@pytest.mark.long
def test_domain_moves_to_a_provider_with_email_addresses(tmp_path, start_server, name_server):
    provider, server = Provider(tmp_path / "provider"), start_server()
    juliet, earlier, general = server.account(), Visitor(server), {"general": {"name_servers": [name_server.address]}}
    assert earlier.post("login", user=juliet.jid, password=juliet.password).status == 200
    server.stop()
    server.configure({"auth": provider.settings(claim="email") | {"failed_logins_per_account": 2}} | general)
    server.start()
    assert not logs_in(juliet) and earlier.post("passwords", name="x").status == 401
    assert Visitor(server).get("").status == 503 and "auth.oidc.issuer" in finding(server, "authentication")
    with provider.serving(server):
        visitor = Visitor(server)
        assert visitor.sign_in("j", email=juliet.jid, email_verified=True) == 403
        server.call("account/approveSignIn", user=juliet.jid)
        for unverified in ({}, {"email_verified": False}):
            with logged(server, "email_verified is not true"):
                assert visitor.sign_in("j", email=juliet.jid, **unverified) == 403
        # Failures are limited, but lock out no other user at that address.
        assert [visitor.get("callback?state=x").status for _ in range(3)] == [400, 400, 429]
        assert "accepts the client" in finding(server, "authentication")
        assert visitor.sign_in("j", email=juliet.jid, email_verified=True) == SIGNED_IN
    assert logs_in(visitor.create_password()[1])

    server.call("account/recover", user=juliet.jid, external=True)
    server.stop()
    server.configure({"auth": provider.settings(client_secret="wrong") | {"local_accounts": [juliet.jid]}} | general)
    server.start()
    with provider:
        assert "rejects auth.oidc.client_id or auth.oidc.client_secret" in finding(server, "authentication")
    assert not logs_in(juliet) and "no password" in finding(server, "local accounts")


@pytest.mark.long
def test_settings_admit_another_domain_and_other_clients(tmp_path, start_server):
    provider = Provider(tmp_path / "provider")
    server = start_server({"auth": provider.settings(claim_domain="Verona.example", audience="chat")})
    with provider.serving(server):
        assert signed_in(server, "Juliet@verona.EXAMPLE").get("details").json["jid"] == f"juliet@{DOMAIN}"
        for name in ("romeo@mantua.example", f"romeo@{DOMAIN}"):
            with logged(server, f'"{name}" is in another domain'):
                assert Visitor(server).sign_in(name) == 403
        assert bearer(server, provider.access_token("nurse@verona.example", aud="chat", azp="our-app")) == "success"
        assert bearer(server, provider.access_token("nurse@verona.example", azp="wiki"))["status"] == "invalid_token"


@pytest.mark.long
def test_isolated_domain_shares_no_usernames(tmp_path, start_server):
    def sign_in(name):
        url = visitor.get(f"login?domain={OTHER_DOMAIN}").headers["Location"]
        return visitor.get(visitor.authorize(user(name, sub="juliet"), url)).status

    provider = Provider(tmp_path / "provider")
    server = start_server({"auth": provider.settings()})
    with provider.serving(server):
        visitor, (_, at_home) = Visitor(server), signed_in(server, "juliet").create_password()
        assert sign_in("juliet") == SIGNED_IN
        _, abroad = visitor.create_password()
        server.configure({"auth": provider.settings(), "modules": {"reach": {"level": "domain"}}})
        server.ctl("server", "reload")
        with logged(server, "domain setHome"):
            assert sign_in("juliet") == 403
        assert logs_in(at_home) and not logs_in(abroad) and visitor.get("details").status == 401
        for name, result in (("juliet", "not-authorized"), (abroad.jid, "success")):
            assert condition(Account(server, abroad.jid, provider.access_token(name, sub="juliet")), "OAUTHBEARER") == result
        expired = Account(server, at_home.jid, provider.access_token("juliet", exp=1))
        assert condition(expired, "OAUTHBEARER") == "credentials-expired"
        assert sign_in(abroad.jid) == SIGNED_IN and logs_in(abroad)


@pytest.mark.long
def test_client_id_as_the_audience_admits_no_other_client(tmp_path, start_server):
    provider = Provider(tmp_path / "provider")
    server = start_server({"auth": provider.settings(audience="meerkat")})
    with provider.serving(server):
        assert bearer(server, provider.access_token("nurse", azp="meerkat")) == "success"
        with logged(server, "issued to another client"):
            assert bearer(server, provider.access_token("nurse", azp="wiki"))["status"] == "invalid_token"


@pytest.mark.long
@pytest.mark.parametrize("quirk, seen", [("redirect first", "accepts the client"), ("no keys", "has no public key")])
def test_doctor_understands_authentiks_responses(tmp_path, start_server, name_server, quirk, seen):
    provider, server = Provider(tmp_path / "provider", quirk), start_server()
    general = {"name_servers": [name_server.address], "http_url": f"http://127.0.0.1:{server.http_port}"}
    server.stop()
    server.configure({"auth": provider.settings(), "general": general})
    server.start()
    with provider.serving(server):
        assert seen in finding(server, "authentication")


@pytest.mark.long
@pytest.mark.parametrize("store", ["sqlite", "postgres"])
def test_any_node_completes_a_sign_in_and_applies_a_revocation(request, tmp_path, start_server, log_in, store):
    provider = Provider(tmp_path / "provider")
    nodes = start_cluster(start_server, lambda _: {"auth": provider.settings(), "storage": storage(request, store)})
    with provider.serving(nodes[0]):
        visitor = Visitor(nodes[0])
        response = visitor.authorize(user("juliet"))
        visitor.server = nodes[1]
        assert visitor.get(response).status == SIGNED_IN
    password_id, juliet = visitor.create_password()
    session = log_in(juliet, server=nodes[2])
    nodes[0].call("device/revoke", user=juliet.jid, id=password_id)
    session.experiences("disconnected")
    assert not any(logs_in(juliet, node) for node in nodes)
