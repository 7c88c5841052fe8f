"""What a panic ends. A debug build panics in the task after which a file in MEERKAT_TESTS_PANICS is named."""
import pytest
from meerkat_tests.databases import PostgresServer
from meerkat_tests.server import DOMAIN, Server
from meerkat_tests.waiting import TIMEOUT, eventually
from ports import free_port
from support.rooms import await_text, muc_room


class PanickingServer(Server):
    def __init__(self, folder, settings=None):
        self.requests = folder / "panics"
        super().__init__(folder, settings, prefix=["env", f"MEERKAT_TESTS_PANICS={self.requests}"])
        self.requests.mkdir()

    def panic_at_next_wake_up(self, task):
        (self.requests / task).touch()

    def await_panic(self, task):
        def is_logged():
            return any("ERROR" in line and "panicked" in line and f'task="{task}"' in line
                       for line in self.log_text().splitlines())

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


def post(session, room, body):
    session.send(f"<message xmlns='jabber:client' to='{room}' type='groupchat' id='{body}'><body>{body}</body></message>")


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
