"""The account page for users with a password."""

import pytest
from meerkat_tests import http
from support.browser import PHONE
from support.openid import Visitor


def test_user_sees_and_revokes_only_own_devices(server, log_in):
    juliet, visitor = server.account(), Visitor(server)
    phone, other = log_in(juliet, "phone"), log_in(server.account(), "other")
    assert visitor.get("details").status == 401
    refusals = [visitor.post("login", user=name, password="wrong") for name in (juliet.jid, "missing", "a@unserved.example")]
    assert {(one.status, one.body) for one in refusals} == {(403, b'{"error":"signInRefused"}')}
    assert visitor.post("login", user=juliet.user.upper(), password=juliet.password).status == 200
    [device] = visitor.get("details").json["devices"]
    assert visitor.post("revoke", id="session/other").status == 404 and visitor.get("credentials").status == 403
    assert visitor.post("revoke", id=device["id"]).json == {"knowsPassword": True}
    phone.experiences("disconnected")
    other.sync()


def test_request_for_another_account_is_refused(server):
    shown, juliet, visitor = server.account(), server.account(), Visitor(server)
    visitor.post("login", user=juliet.jid, password=juliet.password)
    fields = {"name": "Paris", "id": "session/desk", "password": juliet.password, "new": "another password"}
    for path in ("name", "password", "passwords", "revoke", "export", "delete"):
        assert visitor.post(f"{path}?account={shown.jid}", **fields).status == 401
    assert [visitor.get(f"{path}?account={shown.jid}").status for path in ("details", "credentials")] == [401, 401]
    assert visitor.post(f"logout?account={shown.jid}").status == 200
    assert visitor.get(f"details?account={juliet.jid}").json["name"] == ""


@pytest.mark.long
def test_password_needs_https_and_is_rate_limited(start_server):
    server = start_server({"auth": {"failed_logins_per_account": 2}})
    juliet, remote = server.account(), Visitor(server)
    remote.host = f"example.com:{server.http_port}"
    assert remote.post("login", user=juliet.jid, password=juliet.password).json == {"error": "needsHttps"}
    attempts = [Visitor(server).post("login", user=juliet.jid, password=password) for password in ("a", "b", juliet.password)]
    assert [attempt.status for attempt in attempts] == [403, 403, 429]


@pytest.mark.long
@pytest.mark.parametrize("modules", [{"devices": {"account_page": False}}, {"bosh": {"extra_paths": ["/account"]}}])
def test_page_yields_to_the_configuration(start_server, modules):
    assert http.request(start_server({"modules": modules}).http_port, "GET", "/account/details").status == 404


@pytest.mark.long
def test_page_shows_a_devices_name_as_text(server, browser, log_in):
    juliet, name = server.account(), "<img src=x onerror=alert(1)>" + "w" * 60
    device = log_in(juliet, name)
    browser.open(f"http://127.0.0.1:{server.http_port}/account", size=PHONE, language="de")
    browser.fill({"Benutzername": juliet.user, "Passwort": "wrong"})
    browser.click("Anmelden")
    browser.sees("ist falsch", within="#password-error")
    browser.problems()
    browser.fill({"Passwort": juliet.password})
    browser.click("Anmelden")
    browser.sees(name, within="#devices")
    assert browser.evaluate("document.documentElement.scrollWidth") <= PHONE[0]
    browser.evaluate("document.querySelector('#devices button').click()")
    browser.sees(name, within="dialog[open]")
    browser.click("Widerrufen")
    browser.sees("kennt aber vielleicht dein Passwort")
    device.experiences("disconnected")
    browser.click("Abmelden")
    browser.sees("Du bist abgemeldet")
    assert browser.problems() == []
