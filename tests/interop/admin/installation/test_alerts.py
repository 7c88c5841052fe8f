"""Chat messages to the administrators when a check begins to fail (docs/operate/doctor.md, "Alerts")."""
import contextlib
import os

import pytest
from meerkat_tests.server import ADMIN, DOMAIN, Server, merge
from meerkat_tests.waiting import TIMEOUT
from support.clusters import start_cluster, storage
from support.upkeep import as_seen_by, await_runs, needs_root, upload, with_small_disk

ALERTS = {"admin": {"alerts": True}, "modules": {"upload": {"total_bytes": 1000}}}
# More than a problem or a recovery needs to count.
ROUNDS = 7

pytestmark = pytest.mark.usefixtures("short_minutes")


def about(session, check):
    session.sync()
    return [body for body in session.bodies() if f'check "{check}"' in body]


def hears(session, check, text):
    def is_it(stanza):
        return f'check "{check}" {text}' in (stanza.body or "")

    return session.sees(is_it, f"{check} {text}", patience=TIMEOUT)


def archived(session, check):
    return [body.partition(".")[0] for body in session.mam().bodies if f'check "{check}"' in body]


def test_administrator_who_is_created_later_gets_the_problem_and_its_end(start_server, log_in):
    server = start_server(ALERTS)
    await_runs(server, "alerts", 5)
    session = log_in(server.account("admin", is_exact=True))
    alert = hears(session, "backup", "has a warning")
    assert (alert.sender, alert.type) == (DOMAIN, "chat") and "Advice: set storage.backup.path" in alert.body
    server.ctl("db", "backup", server.folder / "backup")
    hears(session, "backup", "passes again")
    assert len(about(session, "backup")) == 2


@pytest.mark.long
def test_offline_administrator_gets_each_change_once_despite_restarts(start_server, log_in):
    server = start_server(merge(ALERTS, {"general": {"admins": [ADMIN, "admin@remote.invalid"]}}))
    admin, user = server.account("admin", is_exact=True), server.account()
    upload(server, bytes(900))
    await_runs(server, "alerts", ROUNDS)
    server.stop()
    await_runs(server.start(), "alerts", ROUNDS)
    upload(server, bytes(100))
    await_runs(server, "alerts", ROUNDS)
    for _ in range(3):
        assert server.post("httpUpload/getUrl", {"domain": DOMAIN, "filename": "a", "size": 1, "timeout": 60}).status != 200
    assert server.log_text().count("modules.upload.total_bytes is reached") == 1
    server.stop()
    server.configure({"admin": {"alerts": True}})
    await_runs(server.start(), "alerts", ROUNDS)
    session = log_in(admin)
    hears(session, "upload total", "passes again")
    warning, failure, _ = about(session, "upload total")
    assert "has a warning" in warning and "90%" in warning and "has failed" in failure
    assert about(log_in(user), "upload total") == []


@pytest.mark.long
def test_nothing_is_sent_without_the_setting(start_server, log_in):
    server = start_server()
    session = log_in(server.account("admin", is_exact=True))
    await_runs(server, "backup", ROUNDS)
    assert about(session, "backup") == []
    server.configure(ALERTS)
    server.ctl("server", "reload")
    hears(session, "backup", "has a warning")


@pytest.mark.long
@needs_root
def test_connected_administrator_is_notified_of_a_full_disk(tmp_path, log_in):
    disk = tmp_path / "disk"
    settings = merge(ALERTS, {"storage": {"sqlite": {"path": str(disk / "meerkat.db")}}})
    with Server(tmp_path / "server", settings, with_small_disk(disk, 32)) as server:
        session = log_in(server.account("admin", is_exact=True))
        hears(session, "disk", "has failed")
        ballast = as_seen_by(server, disk / "ballast")
        with contextlib.suppress(OSError):
            ballast.write_bytes(bytes(32 << 20))
        for _ in range(20):
            session.say(ADMIN, os.urandom(10_000).hex())
        hears(session, "store", "has failed")
        await_runs(server, "alerts", ROUNDS)
        ballast.unlink()
        hears(session, "store", "passes again")
        assert len(about(session, "store")) == 2 and len(about(session, "disk")) == 1


@pytest.mark.long
@pytest.mark.parametrize("store", ["sqlite", "postgres"])
def test_cluster_reports_a_shared_problem_once(request, start_server, log_in, tmp_path, store):
    shared = {"path": str(tmp_path / "uploads")}
    settings = merge(ALERTS, {"storage": storage(request, store) | ({"disk": shared} if store == "postgres" else {})})
    nodes = start_cluster(start_server, lambda _: settings)
    session = log_in(nodes[0].account("admin", is_exact=True))
    upload(nodes[1], bytes(900))
    assert "Reported by meerkat@node-" in hears(session, "upload total", "has a warning").body
    nodes[2].stop()
    down = "cluster meerkat@node-2"
    hears(session, down, "has a warning")
    nodes[2].start()
    hears(session, down, "passes again")
    for node in nodes:
        await_runs(node, "alerts", ROUNDS)
    assert (len(archived(session, "upload total")), len(archived(session, down))) == (1, 2)
