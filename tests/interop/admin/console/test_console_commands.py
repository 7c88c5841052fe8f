"""The server's side of the console: its files, its link, and the commands that were added for its pages."""
import json
from datetime import UTC, datetime

import pytest
from meerkat_tests import http
from meerkat_tests.server import DOMAIN, OTHER_DOMAIN, SUBDOMAIN, unique
from support.console import SOURCE, report, upload


def test_every_file_is_served_under_the_policy(server):
    names = {str(file.relative_to(SOURCE)) for file in SOURCE.rglob("*.*")} - {"lib/types.js"}
    for name in names:
        response = http.request(server.ports["api"], "GET", "/console/" + name.removesuffix("index.html"))
        assert response.status == 200, f"add {name} to server/admin-http/src/console.rs"
        assert "default-src 'self'; frame-ancestors 'none'" in response.headers["Content-Security-Policy"]
    for port in (server.http_port, server.ports["ejabberd"]):
        assert http.request(port, "GET", "/console/main.js").status == 404


def test_link_has_an_admin_token_for_eight_hours(server):
    link = json.loads(server.ctl("--json", "console"))["data"]["server"]["console"]
    page, _, token = link["url"].partition("#token=")
    server.secrets.add(token)
    assert page == f"http://127.0.0.1:{server.ports['api']}/console/"
    assert http.request(server.ports["api"], "GET", "/v1/caller", headers=http.bearer(token)).json["role"] == "admin"
    assert 7.9 < (datetime.fromisoformat(link["expires"]) - datetime.now(UTC)).total_seconds() / 3600 <= 8


@pytest.mark.long
def test_link_needs_a_listener(start_server):
    refused = start_server({"listen": {"admin": [{"port": 0, "serves": ["api"]}]}}).run_ctl("console")
    assert refused.returncode == 1 and "[[listen.admin]]" in refused.stderr


@pytest.mark.long
def test_counters_count_logins_and_messages(server, log_in):
    [before] = server.call("server/counters")
    romeo = log_in(server.account("romeo"))
    romeo.say(romeo.account.jid, "counted")
    romeo.hears("counted")
    [after] = server.call("server/counters")
    increase = {name: after["counters"][name] - before["counters"][name] for name in ("logins", "messagesReceived")}
    assert increase == {"logins": 1, "messagesReceived": 1}
    assert server.ctl("server", "counters").startswith(after["node"] + "\n  ")


@pytest.mark.long
def test_search_finds_exactly_the_names_with_a_prefix(server):
    stem = unique("s") + "x"
    # Digits and some punctuation sort before the `@` that ends a name.
    inside = [stem, f"{stem}!", f"{stem}!!a", f"{stem}.b", f"{stem}1", f"{stem}z", f"{stem}é"]
    for name in [*inside, stem[:-1], stem[:-1] + "w~", stem[:-1] + "y", "שלום", "שלומי"]:
        server.account(name, SUBDOMAIN, is_exact=True)
    expected = sorted(f"{name}@{SUBDOMAIN}" for name in inside)
    assert server.call("account/listUsers", domain=SUBDOMAIN, prefix=stem.upper()) == expected
    first = server.post("account/listUsers", {"domain": SUBDOMAIN, "prefix": stem, "limit": 4}).json
    rest = server.post("account/listUsers", {"domain": SUBDOMAIN, "prefix": stem, "limit": 3, "after": first["next"]}).json
    assert (first["items"] + rest["items"], rest["next"]) == (expected, None)
    assert len(server.call("account/listUsers", domain=SUBDOMAIN, prefix="של")) == 2
    assert server.post("account/listUsers", {"domain": SUBDOMAIN, "prefix": "a/b"}).json["code"] == "badAddress"


@pytest.mark.long
def test_details_have_the_sessions_and_the_ban(server, log_in):
    juliet = server.account("juliet")
    log_in(juliet)
    details = server.call("account/getUserDetails", user=juliet.jid)
    assert (details["sessions"], details["banned"], details["banReason"]) == (1, False, None)
    assert server.call("account/listOnlineUsers", domain=DOMAIN, prefix=juliet.user) == [juliet.jid]
    server.call("account/banUser", user=juliet.jid, reason="exiled")
    listed = server.call("account/listUserDetails", domain=DOMAIN, prefix=juliet.user)
    assert [(entry["banned"], entry["banReason"]) for entry in listed if entry["jid"] == juliet.jid] == [(True, "exiled")]


def test_qr_code_is_returned_on_request(server):
    assert "qr" not in server.call("invite/create", domain=DOMAIN)
    rows = server.call("invite/create", domain=DOMAIN, qr=True)["qr"]
    assert {len(row) for row in rows} == {len(rows)}
    assert rows[0].startswith("11111110") and rows[0].endswith("01111111") and rows[-1].startswith("11111110")


def test_domain_token_cannot_reach_what_another_domain_owns(server, log_in):
    token = server.create_token("manage", OTHER_DOMAIN)
    juliet, own = server.account("juliet"), server.account(domain=OTHER_DOMAIN)
    guest, spammer = unique("guest"), f"{unique('spammer')}@example.org"
    server.call("invite/create", domain=DOMAIN, username=guest)
    [invitation] = [entry for entry in server.call("invite/list", domain=DOMAIN) if entry["username"] == guest]
    session = log_in(juliet)
    report(session, spammer, "spam")
    upload(session, "letter.txt")
    [file] = server.call("upload/list", user=juliet.jid)
    assert invitation not in server.post("invite/list", {"domain": OTHER_DOMAIN}, token).json["items"]
    assert server.post("report/list", {"domain": OTHER_DOMAIN, "jid": spammer}, token).json["items"] == []
    for command, arguments, scope in [("invite/revoke", {"id": invitation["id"]}, {"domain": OTHER_DOMAIN}),
                                      ("report/delete", {"jid": spammer}, {"domain": OTHER_DOMAIN}),
                                      ("upload/remove", {"name": file["name"]}, {"user": own.jid})]:
        assert server.post(command, arguments, token).status == 403
        assert server.post(command, arguments | scope, token).status == 404
        assert server.post(command, arguments).status == 200
