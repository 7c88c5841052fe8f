"""Requests and responses of the HTTP API."""
import socket

import pytest
from meerkat_tests import http
from meerkat_tests.server import DOMAIN, OTHER_DOMAIN, unique


def test_backend_registers_an_account_and_sends_it_a_message(server, log_in):
    juliet, romeo = server.account("juliet"), server.account("romeo")
    body = unique("Wherefore <art> thou & ")
    server.secrets.add(body)
    response = server.post("stanza/sendMessage", {"from": romeo.jid, "to": juliet.jid, "body": body})
    assert (response.status, response.headers["Content-Type"]) == (200, "application/json")
    assert response.headers["Meerkat-Node"]
    assert log_in(juliet).hears(body).xml.get("id") == response.json["id"]


def test_acknowledged_message_survives_a_kill(start_server, log_in):
    server = start_server()
    juliet = server.account("juliet")
    server.call("stanza/sendMessage", **{"from": DOMAIN, "to": juliet.jid, "body": "saved first"})
    server.kill()
    server.start()
    log_in(juliet).hears("saved first")


@pytest.mark.long
def test_lists_come_in_pages(start_server):
    server = start_server()
    jids = sorted(server.account(domain=OTHER_DOMAIN).jid for _ in range(4))
    first = server.post("account/listUsers", {"domain": OTHER_DOMAIN, "limit": 2}).json
    assert first == {"items": jids[:2], "next": jids[1]}
    second = server.post("account/listUsers", {"domain": OTHER_DOMAIN, "limit": 2, "after": first["next"]}).json
    assert second == {"items": jids[2:], "next": None}


@pytest.mark.long
def test_long_list_is_streamed(server):
    juliet = server.account("juliet")
    for number in range(80):
        server.call("roster/addContact", user=juliet.jid, contact=f"{number}{'x' * 900}@{DOMAIN}")
    response = server.post("roster/listContacts", {"user": juliet.jid})
    assert response.headers["Transfer-Encoding"] == "chunked"
    assert len(response.json["items"]) == 80


@pytest.mark.parametrize(("command", "body", "status", "code", "message"), [
    ("account/checkUser", b"{", 400, "badRequest", "not valid JSON: EOF while parsing an object at line 1 column 1"),
    ("account/checkUser", b"[" * 100_000, 400, "badRequest", "recursion limit"),
    ("account/checkUser", {}, 400, "badRequest", "missing argument: user"),
    ("account/checkUser", {"usr": "a@b"}, 400, "badRequest", 'unknown argument "usr"'),
    ("account/checkUser", {"user": "a@b@c"}, 400, "badAddress", "not a valid JID"),
    ("account/removeUser", {"user": f"missing@{DOMAIN}"}, 404, "notFound", f"missing@{DOMAIN}"),
    ("account/countUsers", {"domain": "missing.example"}, 404, "notServed", "missing.example"),
    ("account/importUsers", {}, 404, "notFound", "there is no command"),
    ("account/checkUser?user=a@b", {}, 400, "badRequest", "not in the URL"),
], ids=lambda value: str(value)[:20])
def test_bad_request_names_its_cause(server, command, body, status, code, message):
    response = server.post(command, body)
    assert (response.status, response.json["code"]) == (status, code)
    assert message in response.json["message"]


def test_second_registration_is_a_conflict(server):
    response = server.post("account/registerUser", {"domain": DOMAIN, "username": server.account().user, "password": "x"})
    assert (response.status, response.json["code"]) == (409, "exists")


def test_body_may_be_empty_or_start_with_a_byte_order_mark(server):
    assert server.post("server/version").status == 200
    assert server.post("account/countUsers", f'\ufeff{{"domain": "{DOMAIN}"}}\r\n'.encode()).status == 200


def test_get_changes_nothing(server):
    response = http.request(server.ports["api"], "GET", "/v1/server/stop", headers=http.bearer(server.token))
    assert (response.status, response.headers["Allow"]) == (405, "POST")


def test_oversized_body_is_refused_before_it_is_sent(server):
    with socket.create_connection(("127.0.0.1", server.ports["api"]), http.TIMEOUT) as connection:
        head = f"POST /v1/server/version HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer {server.token}\r\n"
        connection.sendall(f"{head}Content-Length: 2000000\r\n\r\n".encode())
        assert connection.recv(100).startswith(b"HTTP/1.1 413 ")


@pytest.mark.long
def test_stop_is_answered(start_server):
    server = start_server()
    assert server.post("server/stop").status == 200
    assert server.process.wait(http.TIMEOUT) == 0
