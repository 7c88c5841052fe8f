"""Every entrance has the limits of a client's stream, and no request takes much memory."""
import base64
import re
import socket
import subprocess
from contextlib import contextmanager
from pathlib import Path

import pytest
from meerkat_tests import http
from meerkat_tests.component import NAME, Component
from meerkat_tests.messages import error_of
from meerkat_tests.server import ADMIN, DOMAIN, Server
from meerkat_tests.waiting import TIMEOUT, eventually
from meerkat_tests.xmpp import StanzaError, form
from ports import free_port
from support.admin_site import Administrator
from support.graphql import GraphQL, as_user
from support.openid import Visitor

CAP = ["prlimit", f"--data={700 << 20}"]
MAX_GROWTH_BYTES = 100 << 20
BURST_BYTES = 2 << 20
FROM_PROXY = {"X-Forwarded-For": "192.0.2.1", "X-Forwarded-Proto": "https"}
HTTPBIND = "http://jabber.org/protocol/httpbind"
EMPTY_FRAGMENT, PONG = b"\x00\x80" + bytes(4), b"\x8a\x80" + bytes(4)

# Each is 630 MB once the namespace is declared wherever it is used.
EXPANDING = f"<x xmlns='urn:x' xmlns:p='urn:{'n' * 70_000}'>{'<p:a/>' * 9_000}</x>"
EXPANDING_ATTRIBUTES = f"<x xmlns='urn:x' xmlns:p='urn:{'n' * 70_000}'>{"<a p:b=''/>" * 9_000}</x>"
# The child, and the reason for which it is refused.
CHILDREN = {
    "prefixes": (EXPANDING, "too big"),
    "elements": (f"<x xmlns='urn:x'>{'<a/>' * 12_000}</x>", "too many elements"),
    "depth": (f"<x xmlns='urn:x'>{'<a>' * 150}{'</a>' * 150}</x>", "too deep"),
    "attributes": (f"<x xmlns='urn:x' {' '.join(f"a{n}=''" for n in range(150))}/>", "too many attributes"),
}


@pytest.fixture(scope="module")
def component():
    return Component()


@pytest.fixture(scope="module")
def capped(tmp_path_factory, component):
    server = Server(tmp_path_factory.mktemp("capped"), prefix=CAP)
    server.s2s_port = free_port()
    server.configure(component.settings | {
        "admin": {"site": True},
        "limits": {"connections": 500, "burst_bytes": BURST_BYTES},
        "listen": component.settings["listen"] | {
            "s2s": [{"ip": server.address, "port": server.s2s_port}],
            "http": [{"ip": server.address, "port": server.http_port, "trusted_proxies": [server.address]}],
        },
    })
    with server:
        server.administrator = server.account(ADMIN.partition("@")[0], is_exact=True)
        yield server
        server.assert_no_secrets_in_log()


@pytest.fixture
def server(capped):
    def peak():
        return int(re.search(r"VmHWM:\s+(\d+)", Path(f"/proc/{capped.process.pid}/status").read_text())[1]) << 10

    before = peak()
    yield capped
    assert capped.is_ready() and peak() - before < MAX_GROWTH_BYTES


def message(jid, child):
    return f"<message from='{jid}' to='{jid}' id='large'>{child}</message>"


def receive(connection, ending):
    received = b""
    while ending not in received:
        assert (more := connection.recv(65_536)), received
        received += more
    return received


class WebSocket:
    def __init__(self, connection):
        self.connection = connection

    def send(self, text):
        """Sends a text frame with a mask of zeros."""
        self.connection.sendall(b"\x81\xff" + len(text.encode()).to_bytes(8) + bytes(4) + text.encode())

    def ask(self, text, ending):
        self.send(text)
        return receive(self.connection, ending)

    def open(self):
        self.ask(f"<open xmlns='urn:ietf:params:xml:ns:xmpp-framing' to='{DOMAIN}' version='1.0'/>", b"features>")

    def log_in(self, account):
        credentials = base64.b64encode(f"\0{account.user}\0{account.password}".encode()).decode()
        self.ask(f"<auth xmlns='urn:ietf:params:xml:ns:xmpp-sasl' mechanism='PLAIN'>{credentials}</auth>", b"<success")
        self.open()
        self.ask("<iq xmlns='jabber:client' type='set' id='b'><bind xmlns='urn:ietf:params:xml:ns:xmpp-bind'/></iq>", b"</iq>")


@contextmanager
def websocket(server):
    with socket.create_connection((server.address, server.http_port), TIMEOUT) as connection:
        forwarded = "".join(f"{name}: {value}\r\n" for name, value in FROM_PROXY.items())
        connection.sendall(f"GET /xmpp-websocket HTTP/1.1\r\nHost: {DOMAIN}\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n"
                           "Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n"
                           f"Sec-WebSocket-Protocol: xmpp\r\n{forwarded}\r\n".encode())
        assert receive(connection, b"\r\n\r\n").startswith(b"HTTP/1.1 101")
        client = WebSocket(connection)
        client.open()
        yield client


def bosh_answer(server, content):
    """Returns the response to the second request of a session, which has not logged in."""
    def post(attributes, content=""):
        body = f"<body xmlns='{HTTPBIND}' {attributes}>{content}</body>"
        return http.request(server.http_port, "POST", "/http-bind", body.encode(), FROM_PROXY).body.decode()

    sid = re.search("sid='(.+?)'", post(f"rid='1' to='{DOMAIN}' wait='10' hold='1'"))[1]
    return post(f"rid='2' sid='{sid}'", content)


def throttled(server):
    metrics = http.request(server.metrics_port, "GET", "/metrics").body.decode()
    return sum(map(float, re.findall(r'meerkat_refusals_total\{.*"bytes_per_second".*\} (\S+)', metrics)))


def by_api(server, jid, child):
    return server.post("stanza/sendStanza", {"stanza": message(jid, child)}).body


def by_tenant(server, jid, child):
    return server.post("stanza/sendStanza", {"stanza": message(jid, child)}, server.create_token("admin", DOMAIN)).body


def by_api_to_private_storage(server, jid, child):
    return server.post("private/setPrivate", {"user": jid, "elementString": child}).body


def by_graphql(server, jid, child):
    return GraphQL(server).mutate("stanza.sendStanza", "id", stanza=message(jid, child)).errors


def by_user_api(server, _, child):
    user = server.account()
    return as_user(user).mutate("stanza.sendStanza", "id", stanza=message(user.jid, child)).errors


def by_user_api_to_private_storage(server, _, child):
    return as_user(server.account()).mutate("private.setPrivate", elementString=child).errors


def by_mongooseim_rest(server, jid, child):
    arguments = {"stanza": message(jid, child)}
    return http.request(server.ports["mongooseim-rest"], "POST", "/api/stanzas", arguments, http.bearer(server.token)).body


def by_ejabberd_api(server, jid, child):
    arguments = {"from": jid, "to": jid, "stanza": message(jid, child)}
    return http.request(server.ports["ejabberd"], "POST", "/api/send_stanza", arguments, http.bearer(server.token)).body


def by_control_socket(server, jid, child):
    return server.run_ctl("stanza", "sendStanza", "--stanza", message(jid, child)).stderr


@pytest.mark.parametrize("send", [
    by_api, by_tenant, by_api_to_private_storage, by_graphql, by_user_api, by_user_api_to_private_storage,
    by_mongooseim_rest, by_ejabberd_api, by_control_socket,
])
def test_commands_have_the_limits_of_a_stream(server, send):
    jid = server.account().jid
    for child, reason in CHILDREN.values():
        assert reason in str(send(server, jid, child))


@pytest.mark.long
def test_ad_hoc_commands(server, log_in):
    session, jid = log_in(server.administrator), server.account().jid
    for node, fields, reason in [
        ("stanza#sendStanza", {"stanza": message(jid, EXPANDING)}, "too big"),
        ("account#banUser", {"user": jid, "reason": "x" * 100_000}, "too long"),
    ]:
        submitted = re.sub("<field var='FORM_TYPE'.*?</field>", "", form("", fields))
        with pytest.raises(StanzaError, match=reason):
            session.set(f"<command xmlns='http://jabber.org/protocol/commands' node='{node}'>{submitted}</command>", DOMAIN)


def test_client_stream(server, log_in):
    session = log_in(server.account())
    session.xmpp.loop.call_soon_threadsafe(session.xmpp.send_raw, message(session.account.jid, EXPANDING))
    assert error_of(session, "large")[1] == "policy-violation"


@pytest.mark.long
@pytest.mark.parametrize("name", CHILDREN)
def test_websocket(server, name):
    account, (child, reason) = server.account(), CHILDREN[name]
    with websocket(server) as client:
        client.log_in(account)
        client.ask(message(account.jid, child), reason.encode())


@pytest.mark.parametrize("child", [EXPANDING, EXPANDING_ATTRIBUTES], ids=["elements", "attributes"])
def test_bosh_without_a_login(server, child):
    assert "condition='policy-violation'" in bosh_answer(server, f"<message>{child}</message>")


def test_server_stream_without_a_login(server):
    with socket.create_connection((server.address, server.s2s_port), TIMEOUT) as connection:
        header = ("<stream:stream xmlns='jabber:server' xmlns:stream='http://etherx.jabber.org/streams' "
                  f"to='{DOMAIN}' version='1.0'>")
        connection.sendall((header + EXPANDING).encode())
        receive(connection, b"policy-violation")


@pytest.mark.long
@pytest.mark.parametrize("namespace", ["jabber:component:accept", "jabber:client"])
@pytest.mark.parametrize("child", [EXPANDING, f"<body><![CDATA[{'&' * 400_000}]]></body>"], ids=["prefixes", "escaping"])
def test_component(server, component, namespace, child):
    with component:
        component.send(f"<message xmlns='{namespace}' from='{NAME}' to='{server.administrator.jid}'>{child}</message>")
        component.wait_for("policy-violation")


@pytest.mark.long
def test_site(server):
    assert Visitor(server).post("login", user="juliet", password="x" * 50_000).status == 413
    arguments = {"user": server.account().jid, "reason": "x" * 100_000}
    assert b"too long" in Administrator.signed_in(server.administrator).request("account/banUser", arguments).body


@pytest.mark.long
def test_import(tmp_path):
    private = f"<query xmlns='jabber:iq:private'>{EXPANDING}</query>"
    host = f"<host jid='{DOMAIN}'><user name='juliet' password='a long password'>{private}</user></host>"
    (tmp_path / "export.xml").write_text(f"<server-data xmlns='urn:xmpp:pie:0'>{host}</server-data>")
    command = Server(tmp_path).offline_command("import", "xep-0227", tmp_path / "export.xml", "--finish")
    done = subprocess.run([*CAP, *command], capture_output=True, text=True, timeout=TIMEOUT)
    assert done.returncode == 1 and "too big" in done.stdout, done


def test_texts_have_a_limit(server):
    account, long = server.account(), "é" * 140_000
    for command, arguments, name in [
        ("account/banUser", {"user": account.jid, "reason": long}, "reason"),
        ("account/changeUserPassword", {"user": account.jid, "newPassword": long}, "newPassword"),
        ("account/registerUser", {"domain": DOMAIN, "username": "long", "password": "x" * 4_093}, "password"),
        ("roster/addContact", {"user": account.jid, "contact": ADMIN, "groups": ["friends", long]}, "groups"),
        ("domain/add", {"domain": "long.example", "certificate": long, "key": "x"}, "certificate"),
    ]:
        response = server.post(command, arguments)
        assert response.status == 400 and f"argument {name} is too long" in response.json["message"], response.body
    for length in (5_000, 280_000):
        assert as_user(account).mutate("account.changePassword", newPassword="x" * length).code == "bad_request"
    server.call("account/banUser", user=account.jid, reason="x" * 8_192)


@pytest.mark.long
def test_a_client_cannot_set_a_longer_password(server, log_in):
    session = log_in(server.account())
    fields = f"<username>{session.account.user}</username><password>{'x' * 4_093}</password>"
    with pytest.raises(StanzaError, match="1 to 4092 bytes"):
        session.set(f"<query xmlns='jabber:iq:register'>{fields}</query>", DOMAIN)


@pytest.mark.long
@pytest.mark.parametrize("count, reason", [(8, b"expanded variables and fragments"), (1_000, b"expanded fragments")])
def test_a_fragment_cannot_multiply_a_literal(server, count, reason):
    uses = " ".join(f"a{number}:stanza{{...F}}" for number in range(count))
    fragment = f'fragment F on StanzaUserMutation {{ sendMessage(to: "{ADMIN}", body: "{"x" * 900_000}") {{ id }} }}'
    response = as_user(server.account()).post(f"mutation {{ {uses} }} {fragment}")
    assert response.status == 400 and reason in response.body


@pytest.mark.long
def test_small_json_objects_are_counted(server):
    objects = b"[" + b'{"":0},' * 60_000 + b"0]"
    assert server.post("account/checkUser", objects).status == 413
    anonymous = GraphQL(server, {}, "graphql-user")
    assert anonymous.post("{ __typename }", objects.decode()).status == 413
    assert anonymous.post("{ __typename }", {"text": '"[]{}' * 100_000}).status == 200


@pytest.mark.long
def test_aliases_cannot_inflate_the_response_to_a_user(server):
    account = server.account()
    server.call("vcard/setVcard", user=account.jid, vcard={"formattedName": "x" * 200_000})

    def read(count):
        aliases = " ".join(f"a{number}: formattedName" for number in range(count))
        return as_user(account).query("vcard.getVcard", aliases)

    assert read(300).code == "limit"
    assert len(read(40).value) == 40
    assert read(1).code == "busy"


@pytest.mark.long
@pytest.mark.parametrize("frame", [EMPTY_FRAGMENT, PONG], ids=["fragments", "pongs"])
def test_frames_without_data_count(server, frame):
    first_fragment = b"\x01\x80" + bytes(4)
    with websocket(server) as client:
        client.connection.sendall(first_fragment + frame * 12_000)
        receive(client.connection, b"too much data before authentication")
    with websocket(server) as client:
        client.log_in(server.account())
        before = throttled(server)
        client.connection.sendall(first_fragment)

        def is_throttled():
            client.connection.sendall(frame * (BURST_BYTES // len(frame)))
            return throttled(server) > before

        eventually(is_throttled, "the rate limit")


@pytest.mark.long
def test_padding_of_a_bosh_request_counts(server):
    assert "too much data before authentication" in bosh_answer(server, " " * 100_000)
