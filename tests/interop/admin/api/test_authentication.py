"""Tokens, passwords and trusted networks."""
import pytest
from meerkat_tests import http
from meerkat_tests.server import BACKEND, DOMAIN, unique
from ports import free_port


def status(port, headers=None):
    return http.request(port, "POST", "/v1/server/version", headers=headers).status


def test_there_is_no_default_password(start_server):
    server = start_server({"admin": {"users": []}})
    for headers in ({}, http.basic("admin", "secret"), http.basic("", ""), http.bearer(""), {"Authorization": "Digest x"}):
        assert status(server.ports["api"], headers) == 401


def test_revoked_token_is_refused_at_once(server):
    name = unique("billing")
    token = server.call("token/create", name=name, role="monitor", days=1)["token"]
    server.secrets.add(token)
    assert status(server.ports["api"], http.bearer(token)) == 200
    assert server.post("token/create", {"name": name, "role": "admin"}).status == 409
    assert token not in str(server.call("token/list"))
    server.ctl("token", "revoke", "--name", name)
    assert status(server.ports["api"], http.bearer(token)) == 401


def test_store_has_only_the_hash_of_a_token(start_server):
    server = start_server()
    server.stop()
    assert [file for file in server.data.rglob("*") if file.is_file() and server.token.encode() in file.read_bytes()] == []


def test_caller_learns_its_rights(server):
    token = server.create_token("monitor", DOMAIN)
    caller = http.request(server.ports["api"], "GET", "/v1/caller", headers=http.bearer(token)).json
    assert (caller["role"], caller["domains"]) == ("monitor", [DOMAIN])
    assert "account/countUsers" in caller["commands"]
    assert not {"account/listUsers", "server/status"} & set(caller["commands"])


@pytest.mark.long
def test_flood_of_wrong_tokens_locks_out_neither_valid_tokens_nor_clients(start_server, log_in):
    server = start_server()
    juliet = server.account("juliet")
    statuses = [status(server.ports["api"], http.bearer(f"wrong{number}")) for number in range(100)]
    assert (statuses[0], statuses[-1]) == (401, 429)
    assert status(server.ports["api"], http.bearer(server.create_token("monitor"))) == 200
    assert status(server.ports["api"], http.basic(*BACKEND)) == 200
    log_in(juliet)


def test_password_guessing_is_limited(start_server):
    server = start_server()
    statuses = [status(server.ports["api"], http.basic(BACKEND[0], f"guess{number}")) for number in range(100)]
    assert (statuses[0], statuses[-1]) == (401, 429)
    assert status(server.ports["api"], http.basic(*BACKEND)) == 429


@pytest.mark.long
@pytest.mark.parametrize("network", ["127.0.0.0/8", "192.0.2.0/24"])
def test_trusted_network_needs_no_password_except_from_a_browser(start_server, network):
    port = free_port()
    start_server({"listen": {"admin": [{"port": port, "without_password_from": [network]}]}})
    assert status(port) == (200 if network.startswith("127.") else 401)
    assert status(port, {"X-Forwarded-For": "192.0.2.1", "Origin": "https://evil.example"}) == 401
    assert status(port, {"Sec-Fetch-Site": "same-origin"}) == 401
    assert status(port, http.bearer("wrong")) == 401


@pytest.mark.long
def test_a_proxy_does_not_lend_its_address_to_its_clients(start_server):
    listed, unlisted = free_port(), free_port()
    networks = {"without_password_from": ["127.0.0.1", "192.0.2.1"]}
    start_server({"listen": {"admin": [
        {"port": listed, "trusted_proxies": ["127.0.0.1"], **networks}, {"port": unlisted, **networks},
    ]}})
    assert status(listed, {"X-Forwarded-For": "192.0.2.1"}) == status(unlisted) == 200
    for headers in (
        {}, {"X-Forwarded-For": "192.0.2.9"}, {"X-Forwarded-For": "unknown"}, {"X-Forwarded-For": "127.0.0.1"},
        {"X-Forwarded-For": "192.0.2.9", "Forwarded": "for=192.0.2.1"},
    ):
        assert status(listed, headers) == 401, headers
    for headers in ({"X-Forwarded-For": "192.0.2.1"}, {"Forwarded": "for=192.0.2.1"}, {"X-Real-IP": "192.0.2.1"}):
        assert status(unlisted, headers) == 401, headers
        assert status(unlisted, headers | http.basic(*BACKEND)) == 200


def test_an_empty_list_of_domains_does_not_mean_all_domains(server):
    name = unique("empty")
    response = server.post("token/create", {"name": name, "role": "manage", "domain": []})
    assert (response.status, response.json["message"]) == (400, "the argument domain is empty; omit it for all domains")
    assert name not in [token["name"] for token in server.call("token/list")]
