"""The sign-in of /admin/, and the events that end it (docs/SECURITY.md)."""
import subprocess

import pytest
from meerkat_tests import http
from meerkat_tests.server import ADMIN, DOMAIN, merge
from meerkat_tests.waiting import eventually
from support.admin_site import ENABLED, NAVIGATION, Administrator
from support.client_ca import ClientCa
from support.clusters import start_cluster
from support.openid import Provider
from support.pending import post_after


def reload(server, settings):
    server.configure(merge(ENABLED, settings))
    server.call("server/reload")


def sign_out(server, administrator):
    cookies = dict(administrator.cookies)
    assert administrator.post("logout").status == 200
    administrator.cookies = cookies


def revoke(server, _):
    [browser] = server.call("device/list", user=ADMIN)
    server.call("device/revoke", user=ADMIN, id=browser["id"])


def ban_and_lift(server, _):
    server.call("account/banUser", user=ADMIN, reason="Compromised")
    server.call("account/unbanUser", user=ADMIN)


def change_password(server, _):
    server.call("account/changeUserPassword", user=ADMIN, newPassword="another password")


def recover(server, _):
    server.call("account/recover", user=ADMIN, resetLink=True)


def register_again(server, _):
    server.call("account/removeUser", user=ADMIN)
    server.account("admin", is_exact=True)


ACCOUNT_EVENTS = [sign_out, revoke, ban_and_lift, change_password, recover, register_again]


def test_only_an_administrators_navigation_gets_the_token(site, administrator):
    stranger, user = Administrator(site), Administrator.signed_in(site.account())
    assert stranger.open().headers["Location"] == "../account/?next=admin"
    refusal = user.open(NAVIGATION | {"Accept-Language": "de"})
    assert refusal.status == 403 and "keine Administratorrechte" in refusal.body.decode()
    preload = NAVIGATION | {"Service-Worker-Navigation-Preload": "true"}
    for headers in {}, NAVIGATION | {"Sec-Fetch-Dest": "iframe"}, NAVIGATION | {"Sec-Fetch-Mode": "cors"}, preload:
        page = administrator.open(headers)
        assert page.status == 403 and administrator.token.encode() not in page.body
    page = administrator.open(NAVIGATION | {"Accept-Language": "fr"})
    assert b'<html lang="fr"' in page.body and f'name="meerkat-domain" content="{DOMAIN}"'.encode() in page.body
    assert (page.headers["Cache-Control"], page.headers["Cross-Origin-Opener-Policy"]) == ("no-store", "same-origin")
    assert "Access-Control-Allow-Origin" not in page.headers
    for path in "/", "/chat/", "/account/", "/invite/", "/admin/logo.svg":
        assert "Cross-Origin-Opener-Policy" not in http.request(site.http_port, "GET", path).headers
    assert http.request(site.http_port, "GET", "/admin/index.html").status == 404


def test_api_needs_the_cookie_its_token_and_the_own_origin(site, administrator):
    other_session, user = Administrator.signed_in(site.admin), Administrator.signed_in(site.account())
    refusals = [
        (401, {"Authorization": None}),
        (401, {"Cookie": None}),
        (401, {"Cookie": user.headers()["Cookie"]}),
        (401, http.bearer(other_session.token)),
        (401, http.bearer(site.token)),
        (401, http.basic(ADMIN, site.admin.password)),
        (403, {"Origin": f"http://127.0.0.1:{site.metrics_port}"}),
        (403, {"Origin": "null"}),
        (403, {"Sec-Fetch-Site": "same-site"}),
    ]
    for status, changes in refusals:
        assert administrator.request("server/status", {}, **changes).status == status, changes
        assert administrator.request("caller", **changes).status == status, changes
    assert administrator.request("server/status", {}, Origin=None).status == 403
    assert administrator.request("server/status").status == 405
    assert http.request(site.ports["api"], "GET", "/v1/caller", None, administrator.headers()).status == 401
    assert administrator.has_access()


@pytest.mark.long
def test_site_access_ends_at_once_and_also_for_a_pending_request(start_server):
    server = start_server(ENABLED)
    juliet = server.account()
    reloads = [lambda *_: reload(server, {"general": {"admins": []}}), lambda *_: reload(server, {"admin": {"site": False}})]
    for event in ACCOUNT_EVENTS + reloads:
        reload(server, {})
        administrator = Administrator.signed_in(server.account("admin", is_exact=True))
        assert administrator.has_access()
        status = post_after(lambda event=event, own=administrator: event(server, own), server.http_port,
                            "/admin/v1/account/removeUser", administrator.headers(), {"user": juliet.jid})
        assert status == 403 and not administrator.has_access(), event.__name__
        server.call("account/removeUser", user=ADMIN)
    assert server.call("account/checkUser", user=juliet.jid)["exist"]


@pytest.mark.long
def test_site_is_off_until_it_is_enabled_by_a_reload(start_server):
    server = start_server()
    administrator = Administrator.signed_in(server.account("admin", is_exact=True))
    for path in "/admin", "/admin/", "/admin/main.js", "/admin/v1/caller":
        assert http.request(server.http_port, "GET", path, None, administrator.headers() | NAVIGATION).status == 404
    reload(server, {})
    assert administrator.open().status == 200 and administrator.has_access()


@pytest.mark.long
@pytest.mark.parametrize("modules", [{"devices": {"account_page": False}}, {"bosh": {"extra_paths": ["/admin"]}}])
def test_site_yields_to_the_configuration_with_a_warning(start_server, modules):
    server = start_server(ENABLED | {"modules": modules})
    assert http.request(server.http_port, "GET", "/admin/main.js").status == 404
    command = [server.program, "--check", "--config", server.config, "--data", server.data]
    checked = subprocess.run(command, capture_output=True, text=True, check=True)
    assert "admin.site: it has no effect" in checked.stdout + checked.stderr


@pytest.mark.long
@pytest.mark.parametrize("obstacle", ["denied", "certificates"])
def test_password_that_opens_no_xmpp_session_gives_no_site_access(start_server, tmp_path, obstacle):
    settings = {"c2s": {"denied_accounts": [ADMIN]}}
    if obstacle == "certificates":
        settings = {
            "listen": {"c2s": [{"ip": "127.0.0.1", "port": 0, "client_certificates": "required"}]},
            "auth": {"certificates": {"ca": str(ClientCa(tmp_path / "ca").pem)}},
            "modules": {"websocket": {"enabled": False}, "bosh": {"enabled": False}},
        }
    server = start_server(ENABLED | settings)
    assert Administrator.signed_in(server.account("admin", is_exact=True)).open().status == 403


@pytest.mark.long
def test_site_access_ends_on_every_node(start_server):
    first, second, third = start_cluster(start_server, lambda _: ENABLED)
    for event in ACCOUNT_EVENTS:
        account, administrator = first.account("admin", is_exact=True), Administrator(first)
        # Browser sessions need the cluster version, which a new cluster raises after its start.
        eventually(lambda own=administrator, it=account: own.post("login", user=ADMIN, password=it.password).status == 200)
        administrator.open()
        administrator.server = second
        assert administrator.has_access()
        event(third, administrator)
        for administrator.server in first, second, third:
            assert not administrator.has_access(), event.__name__
        first.call("account/removeUser", user=ADMIN)


@pytest.mark.long
def test_administrator_signs_in_at_the_provider_but_not_with_an_app_password(start_server, tmp_path):
    provider = Provider(tmp_path / "provider")
    server = start_server(ENABLED | {"auth": provider.settings()})
    with provider.serving(server):
        administrator = Administrator(server)
        assert administrator.sign_in("admin") == 403
        server.call("account/approveSignIn", user=ADMIN)
        assert administrator.sign_in("admin") == 303
        assert administrator.open().status == 200 and administrator.has_access()
        for password in administrator.create_password()[1].password, administrator.get("credentials").json["password"]:
            assert Administrator(server).post("login", user=ADMIN, password=password).status == 403
        server.call("account/recover", user=ADMIN, external=True)
        assert not administrator.has_access()
