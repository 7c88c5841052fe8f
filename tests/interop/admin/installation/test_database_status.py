"""`db status`, `doctor`, the log and the metrics report the true state of the database."""
import json
import re
import sqlite3
import subprocess
from contextlib import closing

import pytest
from meerkat_tests import http
from meerkat_tests.waiting import TIMEOUT, eventually
from support.clusters import cluster_settings, storage

pytestmark = pytest.mark.long

MEBIBYTE = 1 << 20


def status(server):
    output = subprocess.check_output(server.offline_command("--json", "db", "status"), timeout=TIMEOUT)
    return json.loads(output)["data"]["db"]["status"]


def counts(server):
    found = status(server)
    return found["messages"], found["waiting"]


def send(server, sender, recipient, body):
    server.call("stanza/sendMessage", **{"from": sender.jid, "to": recipient.jid, "body": body})


@pytest.mark.parametrize("store", ["sqlite", "replicated",
                                   "postgres"])
def test_only_undelivered_messages_count_as_waiting(request, start_server, log_in, store):
    cluster = {"cluster": cluster_settings(["meerkat@127.0.0.1"])[0]} if store == "replicated" else {}
    server = start_server({"storage": storage(request, store), **cluster})
    romeo, juliet, nurse = server.account(), server.account(), server.account()
    for recipient in juliet, juliet, nurse:
        send(server, romeo, recipient, "hello")
    assert counts(server) == (3, 3)
    session = log_in(juliet)
    session.hears("hello")
    session.sync()
    session.stop()
    eventually(lambda: counts(server) == (3, 1), lambda: f"one pending message of three, not {counts(server)}")
    server.call("account/removeUser", user=nurse.jid)
    assert counts(server) == (3, 0)
    server.stop()
    assert counts(server) == (3, 0)


def test_reader_that_blocks_checkpoints_is_reported(start_server):
    server = start_server({"modules": {"offline": {"enabled": False}}})
    account = server.account()

    def backlog():
        page = http.request(server.metrics_port, "GET", "/metrics").body.decode()
        return int(re.search(r"^meerkat_sqlite_wal_backlog_bytes (\d+)", page, re.MULTILINE)[1])

    def finding():
        return next(line for line in server.run_ctl("doctor").stdout.splitlines() if line.split()[1:2] == ["sqlite"])

    with closing(sqlite3.connect(server.data / "meerkat.db", isolation_level=None)) as reader:
        reader.execute("BEGIN")
        reader.execute("SELECT count(*) FROM account").fetchall()
        for _ in range(700):
            send(server, account, account, "x" * 200_000)
        eventually(lambda: "WAL checkpoints are blocked" in server.log_text(), "the warning")
        assert min(backlog(), status(server)["walBytes"], status(server)["walBacklogBytes"]) > 128 * MEBIBYTE
        assert re.match(r"warning .* including 1\d\d MB of WAL", finding())
    # Nothing more is written.
    eventually(lambda: "WAL checkpoints have resumed" in server.log_text() and backlog() < 64 * MEBIBYTE, "the checkpoint")
    assert finding().startswith("ok") and server.log_text().count("WAL checkpoints are blocked") == 1
