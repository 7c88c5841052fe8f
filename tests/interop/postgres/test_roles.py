"""A server and `doctor` with the unprivileged role that the manual creates."""
import contextlib
import subprocess

import pytest
import trustme
from meerkat_tests import messages
from meerkat_tests.databases import PostgresServer
from meerkat_tests.waiting import eventually
from meerkat_tests.xmpp import Sessions


@contextlib.contextmanager
def running(*command):
    with subprocess.Popen(command, stdin=subprocess.PIPE) as process:
        try:
            yield
        finally:
            process.kill()


def test_chat_with_channel_binding_and_a_warning_for_an_unknown_parameter(postgres, new_node):
    url = postgres.create_owned_database().url
    node = new_node(f"{url}?channel_binding=require&sslpassword=KEY-SECRET&schema=OTHER-SECRET").start()
    node.secrets |= {"KEY-SECRET", "OTHER-SECRET"}
    romeo, juliet = node.account(), node.account()
    body = "x" * 60_000
    with Sessions() as sessions:
        sender, recipient = sessions.log_in(romeo), sessions.log_in(juliet)
        messages.received(recipient, messages.send(sender, juliet.jid, f"<body>{body}</body>"))
        assert recipient.mam().bodies == [body]
    warning = "storage.postgres.url has the unknown parameter schema"
    assert warning in node.log_text()
    findings = node.doctor()
    assert f"warning: {warning}" in findings
    assert "failed" not in findings
    assert "SECRET" not in findings
    node.assert_no_secrets_in_log()


def test_untrusted_certificate_does_not_turn_tls_off(postgres, new_node, tmp_path):
    trustme.CA().cert_pem.write_to_path(tmp_path / "other.pem")
    node = new_node(f"{postgres.create_owned_database().url}?sslrootcert={tmp_path}/other.pem")
    assert "see sslmode and sslrootcert of the URL" in node.doctor()


@pytest.mark.long
def test_doctor_counts_the_connections_of_other_roles_and_finds_the_tightest_limit(postgres, new_node):
    database = postgres.create_owned_database()
    node = new_node(database.url)
    with running(*postgres.client(None)), running(*postgres.client(None)):
        eventually(lambda: "ok: it allows 37 connections, others use 2," in node.doctor(), node.doctor)
        postgres.execute(f"ALTER ROLE {database.user} CONNECTION LIMIT 6")
        assert "6 connections, others use 0, one node needs up to 13: raise the CONNECTION LIMIT of the role" in node.doctor()


@pytest.mark.long
def test_node_waits_for_a_denied_identity_and_continues_after_the_grant(postgres, new_node):
    database = postgres.create_owned_database()
    revoke = "REVOKE EXECUTE ON FUNCTION pg_control_system() FROM PUBLIC"
    grant = "GRANT EXECUTE ON FUNCTION pg_control_system() TO PUBLIC"
    database.execute(revoke)
    node = new_node(database.url).start()
    assert "warning: its user may not execute pg_control_system" in node.doctor()

    def restart_database():
        postgres.stop()
        postgres.start()

    # The identity becomes known, which does not make it another database.
    database.execute(grant)
    restart_database()
    eventually(lambda: node.log_text().count("connected to the database primary") > 1 and node.is_ready(), node.log_text)

    database.execute(revoke)
    restart_database()
    eventually(lambda: "GRANT EXECUTE ON FUNCTION" in node.log_text(), node.log_text)
    eventually(lambda: not node.is_ready(), node.log_text)
    database.execute(grant)
    eventually(node.is_ready, node.log_text)
    node.account()
    assert "a different database" not in node.log_text()


@pytest.mark.long
def test_doctor_does_not_take_a_wal_archiver_for_a_standby(programs, new_node, tmp_path):
    with PostgresServer(programs) as postgres:
        node = new_node(postgres.create_owned_database().url)
        with running(postgres.programs / "pg_receivewal", "--synchronous", "-D", tmp_path, "-d", postgres.client(None)[-1]):
            eventually(lambda: postgres.execute("SELECT 1 FROM pg_stat_replication"))
            assert node.doctor("replication").startswith("ok: none")
            postgres.execute("ALTER SYSTEM SET synchronous_standby_names = '*'; SELECT pg_reload_conf()")
            eventually(lambda: postgres.execute("SELECT 1 FROM pg_stat_replication WHERE sync_state = 'sync'"))
            assert node.doctor("replication").startswith("warning: commits may be confirmed by pg_receivewal,")
