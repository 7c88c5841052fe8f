"""Debian's PgBouncer between a server and its database."""
import subprocess
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager

import pytest
from meerkat_tests import messages
from meerkat_tests.databases import PgBouncer
from meerkat_tests.programs import MEERKAT
from meerkat_tests.waiting import TIMEOUT, eventually
from meerkat_tests.xmpp import Sessions

pytestmark = pytest.mark.long
REFUSAL = "it is a connection pooler in transaction or statement mode, which is not supported: use session mode"
# This finds the writer's connection only while its last statement is a save.
TERMINATE_WRITER = """SELECT pg_terminate_backend(pid) FROM pg_stat_activity
                      WHERE datname = current_database() AND query ~ 'meerkat_(try_save|save_batch)'"""


def query_archives_at_once(node, count=30):
    """Returns an account, after all of `count` concurrent archive queries have succeeded."""
    accounts = [node.account() for _ in range(count)]
    with Sessions() as sessions:
        clients = [sessions.log_in(account) for account in accounts]
        for client, account in zip(clients, accounts, strict=True):
            messages.received(client, messages.send(client, account.jid, "<body>note</body>"))
        for id in "first", "second", "third":
            for client in clients:
                client.send(f"<iq xmlns='jabber:client' type='set' id='{id}'><query xmlns='urn:xmpp:mam:2'/></iq>")
            replies = [client.sees(lambda stanza, id=id: stanza.xml.get("id") == id, "the reply") for client in clients]
            assert [str(reply) for reply in replies if reply.type != "result"] == []
    return accounts[0]


@contextmanager
def occupied(postgres, pooler, count):
    """Holds that many of the pooler's database connections."""
    psql = [postgres.programs / "psql", "-XqAt", pooler.url]
    with ExitStack() as holders:
        for _ in range(count):
            holder = subprocess.Popen(psql, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, bufsize=1)
            holders.enter_context(holder)
            holder.stdin.write("SELECT 1;\n")
            assert holder.stdout.readline() == "1\n"
        yield


def test_small_session_pool_fails_no_query_and_has_room_for_the_writer(postgres, new_node):
    database = postgres.create_owned_database()
    with PgBouncer(database, default_pool_size=4) as pooler:
        node = new_node(pooler.url).start()
        account = query_archives_at_once(node)
        with Sessions() as sessions, ThreadPoolExecutor() as threads:
            client = sessions.log_in(account)

            def disconnect_writer():
                messages.received(client, messages.send(client, account.jid, "<body>before</body>"))
                return database.execute(TERMINATE_WRITER) == "t"

            eventually(disconnect_writer, "the writer's connection to end")
            reads = [threads.submit(node.call, "account/countUsers", domain=account.domain) for _ in range(50)]
            messages.received(client, messages.send(client, account.jid, "<body>after</body>"))
            assert {read.result() for read in reads} == {30}
        node.stop()


def test_full_pool_is_reported_and_does_not_fill_the_client_queue(postgres, new_node):
    database = postgres.create_owned_database()
    with PgBouncer(database, default_pool_size=4, admin_users=database.user) as pooler, ThreadPoolExecutor(20) as threads:
        node = new_node(pooler.url, connect_seconds=1).start()
        domain = node.account().domain

        def read_for_a_while():
            assert set(threads.map(lambda _: node.call("account/countUsers", domain=domain), range(400))) == {1}

        eventually(lambda: read_for_a_while() or "has no place for another" in node.log_text(), node.log_text)
        for _ in range(5):
            read_for_a_while()
        console = pooler.url.removesuffix(database.name) + "pgbouncer"
        clients = subprocess.check_output([postgres.programs / "psql", "-XAtc", "SHOW CLIENTS", console], text=True)
        assert clients.count("|waiting|") <= 4, clients
        node.stop()


def test_client_limit_of_the_pooler_fails_no_query(postgres, new_node):
    with PgBouncer(postgres.create_owned_database(), max_client_conn=4) as pooler:
        node = new_node(pooler.url).start()
        query_archives_at_once(node)
        node.stop()


def test_idle_connections_are_left_to_another_node(postgres, new_node):
    database = postgres.create_owned_database()
    with PgBouncer(database, default_pool_size=7) as pooler:
        first, second = new_node(pooler.url).start(), new_node(pooler.url)
        query_archives_at_once(first)
        second.start_timeout = 3 * TIMEOUT
        second.start().account()
        first.account()
        for node in first, second:
            node.stop()


@pytest.mark.parametrize("free", [0, 1, 2])
def test_start_waits_while_the_pooler_has_too_few_free_connections(postgres, new_node, free):
    with PgBouncer(postgres.create_owned_database(), default_pool_size=4) as pooler, ThreadPoolExecutor() as threads:
        node = new_node(pooler.url, connect_seconds=1)
        with occupied(postgres, pooler, 4 - free):
            starting = threads.submit(node.start)
            eventually(lambda: starting.done() or "waiting for the database" in node.log_text(), node.log_text, ignore=OSError)
        starting.result().account()
        assert "waiting for the database" in node.log_text()
        node.stop()


def test_doctor_recognises_a_full_pool(postgres, new_node):
    with PgBouncer(postgres.create_owned_database(), default_pool_size=1) as pooler, occupied(postgres, pooler, 1):
        assert "its pool is full: raise the pooler's pool size" in new_node(pooler.url, connect_seconds=2).doctor()


@pytest.mark.parametrize("settings", [{"pool_mode": "transaction"}, {"pool_mode": "transaction", "default_pool_size": 1},
                                      {"pool_mode": "transaction", "server_round_robin": 1}, {"pool_mode": "statement"}], ids=str)
def test_transaction_mode_is_refused_before_any_setting_leaks(postgres, new_node, settings):
    with PgBouncer(postgres.create_owned_database(), **settings) as pooler:
        node = new_node(pooler.url)
        command = [MEERKAT, "--config", node.config, "--data", node.data]
        done = subprocess.run(command, capture_output=True, text=True, timeout=TIMEOUT)
        assert (done.returncode, REFUSAL in done.stderr) == (1, True), done.stderr
        assert REFUSAL in node.doctor()
        assert subprocess.check_output([postgres.programs / "psql", "-XAtc", "SHOW enable_seqscan", pooler.url]) == b"on\n"


def test_running_node_notices_a_change_to_transaction_mode_and_back(postgres, new_node):
    with PgBouncer(postgres.create_owned_database()) as pooler:
        node = new_node(pooler.url).start()
        pooler.reload(pool_mode="transaction")

        def has_noticed():
            # Another client takes the backend that the node's statements would otherwise always get.
            subprocess.run([postgres.programs / "psql", "-Xqc", "SELECT pg_sleep(1.5)", pooler.url], check=True)
            return not node.is_ready() and "session mode" in node.log_text()

        eventually(has_noticed, node.log_text)
        pooler.restart()
        eventually(node.is_ready, node.log_text)
        node.account()
        node.stop()
