"""What a panic ends. A debug build panics in the task after which a file in MEERKAT_TESTS_PANICS is named."""
import xml.etree.ElementTree as ET

import pytest
from meerkat_tests import component, http
from meerkat_tests.databases import PostgresServer
from meerkat_tests.dns import EmptyNameServer
from meerkat_tests.programs import TEST_BUILD
from meerkat_tests.server import DOMAIN, OTHER_DOMAIN, Server
from meerkat_tests.waiting import TIMEOUT, eventually
from meerkat_tests.xmpp import PUBSUB
from ports import free_port
from support.rooms import await_text, light_room, muc_room


class PanickingServer(Server):
    program = TEST_BUILD / "meerkat"

    def __init__(self, folder, settings=None):
        self.requests = folder / "panics"
        super().__init__(folder, settings, prefix=["env", f"MEERKAT_TESTS_PANICS={self.requests}"])
        self.requests.mkdir()

    def panic_at_next_wake_up(self, task):
        (self.requests / task).touch()

    def await_panic(self, *tasks):
        """Waits for a panic in any of these tasks."""
        def is_logged():
            return any("ERROR" in line and "panicked" in line and f'task="{task}"' in line
                       for line in self.log_text().splitlines() for task in tasks)

        eventually(is_logged, self.log_text)

    def assert_exit_after_panic(self, task):
        self.await_panic(task)
        assert self.process.wait(TIMEOUT) == 1
        assert f'the background task "{task}" panicked' in self.log_text()

    def send(self, account, body):
        return self.run_ctl("stanza", "sendMessage", "--from", account.jid, "--to", account.jid, "--body", body)


def cluster_of_one():
    address = f"127.0.0.1:{free_port()}"
    return {"cluster": {"listen": address, "advertise": address, "seeds": [address], "cookie": "the cookie of one node"}}


def assert_death_stops_the_server(server, task, log_in):
    juliet = server.account("juliet")
    assert server.send(juliet, "before").returncode == 0
    server.panic_at_next_wake_up(task)
    assert server.send(juliet, "during").returncode != 0
    server.assert_exit_after_panic(task)
    server.start()
    log_in(juliet).hears("before")


@pytest.mark.parametrize(("task", "settings"), [("SQLite writer", dict), ("commit queue", dict), ("replication", cluster_of_one)])
def test_dead_writer_or_applier_stops_the_server(tmp_path, log_in, task, settings):
    with PanickingServer(tmp_path, settings()) as server:
        assert_death_stops_the_server(server, task, log_in)


@pytest.mark.long
def test_dead_postgres_writer_stops_the_server(tmp_path, log_in):
    with PostgresServer() as postgres:
        settings = {"storage": {"main": "postgres", "postgres": {"url": postgres.create_database().url}}}
        with PanickingServer(tmp_path, settings) as server:
            assert_death_stops_the_server(server, "PostgreSQL writer", log_in)


@pytest.mark.long
def test_any_panic_on_the_raft_thread_stops_the_server(tmp_path):
    with PanickingServer(tmp_path, cluster_of_one()) as server:
        server.panic_at_next_wake_up("Raft call")
        server.run_ctl("cluster", "snapshot")
        server.assert_exit_after_panic("raft")


@pytest.fixture(scope="module")
def survivor(tmp_path_factory):
    with PanickingServer(tmp_path_factory.mktemp("panics")) as server:
        yield server
    assert server.process.returncode == 0


@pytest.mark.parametrize("task", ["session input", "session output"])
def test_panic_in_a_session_ends_only_that_session(survivor, log_in, task):
    account = survivor.account("juliet")
    romeo, juliet = log_in(survivor.account("romeo")), log_in(account)
    survivor.panic_at_next_wake_up(task)
    juliet.say(account.jid, "unacknowledged")
    survivor.await_panic(task)
    juliet.experiences("disconnected")
    eventually(lambda: account.jid not in survivor.ctl("session", "listSessions", "--domain", DOMAIN), "the session to end")
    romeo.say(account.jid, "afterwards")
    romeo.sync()
    juliet = log_in(account)
    juliet.hears("afterwards")
    if task == "session output":
        juliet.hears("unacknowledged")


def post(session, room, body, extra=""):
    session.send(f"<message xmlns='jabber:client' to='{room}' type='groupchat' id='{body}'><body>{body}</body>{extra}</message>")


@pytest.mark.long
@pytest.mark.parametrize("task", ["room requests", "room delivery"])
def test_room_keeps_its_occupants_and_messages_after_a_panic(survivor, log_in, task):
    romeo, juliet = log_in(survivor.account("romeo")), log_in(survivor.account("juliet"))
    room = muc_room(survivor)
    romeo.join(room, "romeo")
    juliet.join(room, "juliet")
    survivor.panic_at_next_wake_up(task)
    for body in ("during", "afterwards"):
        post(romeo, room, body)
        survivor.await_panic(task)
        await_text(juliet, room, body)
    assert juliet.bodies() == ["during", "afterwards"]


@pytest.mark.parametrize("place", ["room queue", "room decision"])
def test_message_that_causes_a_panic_in_a_room_is_neither_confirmed_nor_replayed(survivor, log_in, place):
    romeo, juliet = log_in(survivor.account("romeo")), log_in(survivor.account("juliet"))
    room = muc_room(survivor)
    romeo.join(room, "romeo")
    juliet.join(room, "juliet")
    survivor.panic_at_next_wake_up(place)
    post(romeo, room, "poison")
    romeo.experiences("disconnected")
    post(juliet, room, "afterwards")
    await_text(juliet, room, "afterwards")
    assert juliet.bodies() == ["afterwards"]


@pytest.mark.long
def test_resumed_occupant_catches_up_after_a_panic_in_the_archive_read(survivor, log_in):
    romeo, juliet = log_in(survivor.account("romeo")), log_in(survivor.account("juliet"), resumes=True)
    room = muc_room(survivor)
    romeo.join(room, "romeo")
    juliet.join(room, "juliet")
    juliet.xmpp.loop.call_soon_threadsafe(juliet.xmpp.abort)
    juliet.experiences("disconnected")
    survivor.panic_at_next_wake_up("room history")
    # Twice the 1 MiB that a room keeps in memory.
    bodies = [f"verse {number}" for number in range(35)]
    for body in bodies:
        post(romeo, room, body, f"<padding xmlns='urn:example'>{'x' * 60_000}</padding>")
        romeo.hears(body)
    juliet.xmpp.loop.call_soon_threadsafe(juliet.connect)
    survivor.await_panic("room history")
    juliet.hears(bodies[-1])
    assert juliet.bodies() == bodies


@pytest.mark.long
@pytest.mark.parametrize("task", ["push notification", "room push"])
def test_device_is_notified_again_after_a_panic(survivor, log_in, task):
    romeo, juliet, service = (log_in(survivor.account(name)) for name in ("romeo", "juliet", "push"))
    room = light_room(survivor, romeo.account, juliet.account)
    await_text(juliet, room, "affiliations")
    juliet.set(f"<enable xmlns='urn:xmpp:push:0' jid='{service.jid}' node='juliet'/>")
    juliet.stop()
    survivor.panic_at_next_wake_up(task)
    post(romeo, room, "during")
    survivor.await_panic(task)
    since = len(service.stanzas)
    post(romeo, room, "afterwards")
    service.sees(lambda stanza: "urn:xmpp:push:0" in str(stanza), "a notification", since=since)
    assert log_in(juliet.account).mam(room).bodies[-2:] == ["during", "afterwards"]


@pytest.mark.long
def test_subscriber_receives_events_after_a_panic_in_its_backlog(survivor, log_in):
    juliet = log_in(survivor.account("juliet"))

    def publish(item):
        juliet.set(f"<pubsub xmlns='{PUBSUB}'><publish node='diary'>"
                   f"<item id='{item}'><entry xmlns='urn:example'/></item></publish></pubsub>")

    publish("before")
    survivor.panic_at_next_wake_up("PubSub backlog")
    juliet.set(f"<pubsub xmlns='{PUBSUB}'><subscribe node='diary' jid='{juliet.jid}'/></pubsub>")
    survivor.await_panic("PubSub backlog")
    publish("afterwards")
    juliet.sees(lambda stanza: stanza.name == "message" and "afterwards" in str(stanza), "the event")


@pytest.mark.long
def test_component_receives_its_unconfirmed_messages_after_a_panic(tmp_path, log_in):
    gateway, contact = component.Component(wait_seconds=600), f"romeo@{component.NAME}"
    with PanickingServer(tmp_path, gateway.settings) as server:
        juliet = log_in(server.account("juliet"))
        with gateway:
            juliet.say(contact, "before")
            gateway.wait_for(">before<")
            server.panic_at_next_wake_up("component exchange")
            juliet.say(contact, "during")
            gateway.wait_for("<stream:error><internal-server-error")
        with gateway:
            gateway.wait_for(">before<.*>during<")
            gateway.send(f"<message from='{contact}' to='{juliet.jid}' type='chat'><body>afterwards</body></message>")
            juliet.hears("afterwards")


@pytest.fixture
def federation(tmp_path):
    """The servers of DOMAIN and OTHER_DOMAIN, which can reach only each other."""
    ports = {DOMAIN: free_port(), OTHER_DOMAIN: free_port()}
    with EmptyNameServer() as dns:
        def create(domain, peer):
            return PanickingServer(tmp_path / domain, {
                "general": {"hosts": [domain], "admins": [], "name_servers": [dns.address]},
                "listen": {"s2s": [{"ip": Server.address, "port": ports[domain]}]},
                "s2s": {"ca": str(tmp_path / peer / "ca.pem"),
                        "remote": [{"domain": peer, "addresses": [f"{Server.address}:{ports[peer]}"]}]},
            })

        verona, mantua = create(DOMAIN, OTHER_DOMAIN), create(OTHER_DOMAIN, DOMAIN)
        with verona, mantua:
            yield verona, mantua
    assert verona.process.returncode == mantua.process.returncode == 0


@pytest.mark.long
@pytest.mark.parametrize(("side", "task"), [
    ("sender", "s2s exchange"), ("recipient", "s2s exchange"), ("recipient", "recipient lookup"),
])
def test_federated_messages_arrive_once_after_a_panic(federation, log_in, side, task):
    verona, mantua = federation
    juliet, romeo = log_in(verona.account("juliet")), log_in(mantua.account("romeo", OTHER_DOMAIN))
    juliet.say(romeo.jid, "before")
    romeo.hears("before")
    # An account that is not cached makes the routing of its message wait for the database.
    friar = mantua.account("friar", OTHER_DOMAIN)
    server = verona if side == "sender" else mantua
    server.panic_at_next_wake_up(task)
    juliet.say(friar.jid, "during")
    # The stanza gets its own task only if it has to wait. On a busy machine, the database's thread can answer before that.
    server.await_panic("s2s exchange", *["inbound stanza"] * (task == "recipient lookup"))
    juliet.say(friar.jid, "afterwards")
    friar = log_in(friar)
    friar.hears("afterwards")
    assert friar.bodies() == ["during", "afterwards"]
    romeo.say(juliet.jid, "reply")
    juliet.hears("reply")
    romeo.sync()
    assert romeo.bodies() == ["before"]


@pytest.mark.long
def test_queued_message_is_sent_after_a_panic_in_its_route(federation, log_in):
    verona, mantua = federation
    juliet, romeo = log_in(verona.account("juliet")), log_in(mantua.account("romeo", OTHER_DOMAIN))
    verona.panic_at_next_wake_up("route output")
    juliet.say(romeo.jid, "during")
    verona.await_panic("route output")
    romeo.hears("during")
    juliet.say(romeo.jid, "afterwards")
    romeo.hears("afterwards")
    assert romeo.bodies() == ["during", "afterwards"]


@pytest.mark.long
def test_panic_in_a_bosh_session_frees_its_slot(tmp_path):
    with PanickingServer(tmp_path, {"modules": {"bosh": {"sessions": 1}}}) as server:
        def request(attributes):
            body = f"<body xmlns='http://jabber.org/protocol/httpbind' xmlns:xmpp='urn:xmpp:xbosh' {attributes}/>"
            return ET.fromstring(http.request(server.http_port, "POST", "/http-bind", body.encode()).body)

        def create_session():
            return request(f"rid='1' to='{DOMAIN}' hold='1' wait='60' ver='1.6' xmpp:version='1.0'").get("sid")

        sid = create_session()
        assert sid and not create_session()
        server.panic_at_next_wake_up("BOSH requests")
        assert request(f"rid='2' sid='{sid}'").get("type") == "terminate"
        server.await_panic("BOSH requests")
        eventually(create_session, "a new session")
        assert request(f"rid='3' sid='{sid}'").get("condition") == "item-not-found"
