"""The categories `httpUpload`, `externalServices` and `stat`. Shapes and codes are from MongooseIM's
graphql_http_upload_SUITE.erl, graphql_external_services_SUITE.erl, graphql_stats_SUITE.erl and their *_api.erl."""
import base64
import hmac
import time
from urllib.parse import parse_qs, urlsplit

import pytest
from meerkat_tests import http
from meerkat_tests.server import DOMAIN, OTHER_DOMAIN, Server
from meerkat_tests.waiting import eventually
from support.graphql import GraphQL, as_user

TURN_SECRET = "the secret of the TURN server"
SERVICES = [{"kind": "stun", "host": "stun.example.com"},
            {"kind": "turn", "host": "turn.example.com", "port": 3479, "transport": "tcp", "secret": TURN_SECRET}]
FILE = {"domain": DOMAIN, "filename": "note 1.txt", "size": 5, "timeout": 7200}


@pytest.fixture(scope="module")
def server(tmp_path_factory):
    with Server(tmp_path_factory.mktemp("services"), {"modules": {"external_services": {"services": SERVICES}}}) as own:
        own.secrets.add(TURN_SECRET)
        yield own
        own.assert_no_secrets_in_log()


def transfer(server, method, url, body=None, headers=None):
    parts = urlsplit(url)
    return http.request(server.http_port, method, f"{parts.path}?{parts.query}", body, headers)


def test_a_slot_takes_one_file(server):
    fields = "putUrl getUrl headers { name value }"
    slot = GraphQL(server).mutate("httpUpload.getUrl", fields, contentType="text/plain", **FILE).value
    assert abs(int(parse_qs(urlsplit(slot["putUrl"]).query)["until"][0]) - time.time() - 7200) < 60
    headers = {header["name"]: header["value"] for header in slot["headers"]}
    assert transfer(server, "PUT", slot["putUrl"], b"Hello", headers).status == 201
    assert transfer(server, "GET", slot["getUrl"]).body == b"Hello"
    assert [(file["user"], file["url"]) for file in server.call("upload/list")] == [(DOMAIN, slot["getUrl"])]


@pytest.mark.long
@pytest.mark.parametrize("content_type", ["Test", "text/html\r\nSet-Cookie: a=b"])
def test_graphql_ignores_an_invalid_content_type(server, content_type):
    """The first is that of admin_get_url_test."""
    file, juliet = FILE | {"contentType": content_type}, server.account()
    own = {name: value for name, value in file.items() if name != "domain"}
    for api, arguments in ((GraphQL(server), file), (as_user(juliet), own)):
        slot = api.mutate("httpUpload.getUrl", "putUrl getUrl headers { name }", **arguments).value
        assert slot["headers"] == []
        assert transfer(server, "PUT", slot["putUrl"], b"<svg>", {"Content-Type": "Test"}).status == 201
        headers = transfer(server, "GET", slot["getUrl"]).headers
        assert headers["Content-Type"] == "application/octet-stream" and headers["Content-Disposition"].startswith("attachment")
    assert server.post("httpUpload/getUrl", file).status == 400
    server.call("account/removeUser", user=juliet.jid)


@pytest.mark.long
def test_graphql_shortens_a_timeout_to_a_week(server: Server) -> None:
    slot = GraphQL(server).mutate("httpUpload.getUrl", "putUrl", **FILE | {"timeout": 30 * 86400}).value
    assert abs(int(parse_qs(urlsplit(slot["putUrl"]).query)["until"][0]) - time.time() - 7 * 86400) < 60


@pytest.mark.long
def test_an_omitted_argument_is_null_in_an_error(server: Server) -> None:
    api, unknown = GraphQL(server), {"domain": "unknown.example"}
    assert api.mutate("httpUpload.getUrl", "putUrl", **FILE | unknown).extensions["contentType"] is None
    assert api.mutate("externalServices.getServices", "host", **unknown).extensions["type"] is None


@pytest.mark.long
def test_slot_errors(server):
    api = GraphQL(server)
    assert api.mutate("httpUpload.getUrl", "headers { name }", contentType="", **FILE).value == {"headers": []}
    for change, code in (({"size": 10**12}, "file_too_large_error"), ({"domain": "unknown.example"}, "domain_not_found"),
                         ({"filename": "../x"}, "bad_request")):
        assert api.mutate("httpUpload.getUrl", "putUrl", **FILE | change).code == code
    for change in ({"size": 0}, {"timeout": 0}, {"filename": ""}):
        assert api.mutate("httpUpload.getUrl", "putUrl", **FILE | change).rejection == (400, "input_coercion")


@pytest.mark.long
def test_a_removed_domain_leaves_no_files_or_broadcasts(server):
    domain = "customer.example"
    server.call("domain/add", domain=domain)
    slot = server.call("httpUpload/getUrl", **FILE | {"domain": domain})
    assert transfer(server, "PUT", slot["putUrl"], b"Hello").status == 201
    sender = server.account("sender", domain)
    server.call("broadcast/startBroadcast", domain=domain, name="old", senderJid=sender.jid, messageBody="Hi", messageRate=1)
    server.call("domain/remove", domain=domain)
    eventually(lambda: server.post("domain/add", {"domain": domain}).status == 200, "the removal")
    assert transfer(server, "GET", slot["getUrl"]).status == 404
    assert server.call("broadcast/getBroadcasts", domain=domain) == []


def test_turn_credentials_are_those_that_coturn_accepts(server):
    api, fields = GraphQL(server), "host type port transport username password expires"
    stun, turn = api.mutate("externalServices.getServices", fields, domain=DOMAIN).value
    assert stun == {"host": "stun.example.com", "type": "stun", "port": 3478, "transport": "udp",
                    "username": None, "password": None, "expires": None}
    assert (turn["host"], turn["port"], turn["transport"]) == ("turn.example.com", 3479, "tcp")
    assert turn["username"].startswith(f"{turn['expires']}:") and turn["expires"] > time.time()
    assert base64.b64decode(turn["password"]) == hmac.digest(TURN_SECRET.encode(), turn["username"].encode(), "sha1")
    server.secrets.add(turn["password"])
    for wanted, expected in (("turn", [{"type": "turn"}]), ("ftp", [])):
        assert api.mutate("externalServices.getServices", "type", domain=DOMAIN, type=wanted).value == expected
    assert api.mutate("externalServices.getServices", "type", domain="unknown.example").code == "domain_not_found"


def test_stats_count_accounts_and_sessions(server, log_in):
    api, counts = GraphQL(server), "registeredUsers onlineUsers"
    juliet, _ = server.account("juliet"), server.account("romeo", OTHER_DOMAIN)
    log_in(juliet)
    log_in(juliet, "phone")
    stats = api.query("stat.globalStats", f"{counts} uptimeSeconds onlineUsersNode incomingS2S outgoingS2S").value
    assert 0 <= stats.pop("uptimeSeconds") < 600
    assert stats == {"registeredUsers": 2, "onlineUsers": 2, "onlineUsersNode": 2, "incomingS2S": 0, "outgoingS2S": 0}
    for domain, accounts, sessions in ((DOMAIN.upper(), 1, 2), (OTHER_DOMAIN, 1, 0), ("unknown.example", 0, 0)):
        stats = api.query("stat.domainStats", counts, domain=domain).value
        assert stats == {"registeredUsers": accounts, "onlineUsers": sessions}
