"""The daily backups, and the check `backup` of `doctor` (docs/operate/backup.md)."""
import fcntl
import os
import re
import shutil
import sqlite3
import subprocess
import time
from contextlib import closing
from datetime import UTC, datetime, timedelta

import pytest
from meerkat_tests import http
from meerkat_tests.server import DOMAIN, Server, merge
from meerkat_tests.waiting import TIMEOUT, eventually
from support.clusters import start_cluster
from support.findings import findings, has
from support.upkeep import as_seen_by, await_runs, needs_root, upload, with_small_disk

pytestmark = pytest.mark.usefixtures("short_minutes")


@pytest.fixture
def daily(tmp_path):
    return tmp_path / "backups/daily"


@pytest.fixture
def offline(name_server):
    return {"general": {"name_servers": [name_server.address]}}


@pytest.fixture
def scheduled(daily, offline):
    return merge(offline, {"storage": {"backup": {"path": str(daily), "keep": 3}}})


def name(days=0):
    return f"meerkat-{datetime.now(UTC) + timedelta(days):%F}"


def names(directory):
    return sorted(path.name for path in directory.glob("[!.]*"))


def todays(daily):
    """Waits for today's backup, and for the end of its run, which releases the lock."""
    eventually((daily / name()).exists, "today's backup")
    with open(daily / ".lock") as lock:
        eventually(lambda: fcntl.flock(lock, fcntl.LOCK_SH | fcntl.LOCK_NB) is None, "the lock", ignore=BlockingIOError)
    return daily / name()


def redate(backup, days):
    """Gives a backup another date. The server sees it either with its old date or with the new one."""
    marker = backup / "created.txt"
    moved = shutil.copytree(backup, backup.with_name(".moving"), copy_function=os.link)
    (moved / marker.name).unlink()
    (moved / marker.name).write_text(f"{datetime.now(UTC) + timedelta(days):%FT%T}Z\n")
    moved = moved.rename(backup.with_name(name(days)))
    shutil.rmtree(backup.rename(backup.with_name(".moved")))
    return moved


def uploads(backup):
    return [path for path in (backup / "uploads").rglob("*") if path.is_file() and not path.name.startswith(".")]


def gauge(server, series):
    page = http.request(server.metrics_port, "GET", "/metrics").body.decode()
    return int(re.search(rf"(?m)^meerkat_backup_{re.escape(series)} (\d+)$", page)[1])


def test_backups_share_uploads_and_each_restores_alone(start_server, scheduled, daily, tmp_path):
    server = start_server(scheduled)
    todays(daily)
    account, link = server.account(), upload(server, b"a photo")
    redate(todays(daily), -2)
    older = redate(todays(daily), -1)
    newer = todays(daily)
    [shared], [same], [live] = uploads(older), uploads(newer), uploads(server.data)
    assert shared.samefile(same) and not shared.samefile(live)
    assert [path for path in [daily, *daily.rglob("*")] if path.stat().st_mode & 0o077 and path.name != "created.txt"] == []
    assert not (newer / "meerkat.toml").exists(), "this configuration has a password"
    assert has(findings(server, "backup"), "ok", f"the last of 3 in {daily}")
    eventually(lambda: abs(gauge(server, 'timestamp_seconds{kind="daily"}') - time.time()) < 120, "the metric")

    archive = subprocess.run(["tar", "-C", newer, "-c", "."], capture_output=True, check=True).stdout
    restored = Server(tmp_path / "restored")
    subprocess.run(restored.offline_command("db", "restore", "-"), input=archive, check=True, timeout=TIMEOUT)
    with restored:
        assert restored.call("account/checkPassword", user=account.jid, password=account.password)["correct"]
        assert http.request(restored.http_port, "GET", link).body == b"a photo"


@pytest.mark.long
def test_retention_deletes_only_the_oldest_daily_backups(start_server, scheduled, daily):
    foreign = ["2020-01-01", "meerkat-2020-01-02", "meerkat-2020-01-03.unfinished"]
    for entry in [*foreign, ".unfinished/new"]:
        (daily / entry).mkdir(parents=True)
        (daily / entry / "meerkat.db").touch()
    server = start_server(scheduled)
    redate(todays(daily), -900).rename(daily / "meerkat-kept")
    # The clock was wrong once, and the machine was off for a year.
    for days in (-400, 3650, -2, -1):
        redate(todays(daily), days)
    kept = sorted([*foreign, "meerkat-kept", name(-2), name(-1), name()])
    eventually(lambda: names(daily) == kept, lambda: f"{kept} instead of {names(daily)}")

    before = (daily / name() / "created.txt").read_text()
    server.stop()
    server.configure(merge(scheduled, {"storage": {"backup": {"keep": 1}}, "admin": {"users": []}}))
    await_runs(server.start(), "backup", 1)
    assert names(daily) == sorted([*foreign, "meerkat-kept", name()])
    assert (daily / name() / "created.txt").read_text() == before, "a restart takes no second backup"
    redate(todays(daily), -1)
    assert (todays(daily) / "meerkat.toml").read_text() == server.config.read_text()


@pytest.mark.long
def test_empty_database_displaces_no_backup(start_server, scheduled, offline, daily):
    server = start_server(offline)
    server.account()
    server.configure(merge(scheduled, {"storage": {"backup": {"keep": 1}}}))
    server.ctl("server", "reload")
    good = todays(daily)
    server.stop()
    good = redate(good, -1)
    for file in server.data.glob("meerkat.db*"):
        file.unlink()
    server.start()
    eventually(lambda: gauge(server, "failures") > 0, "the failure")
    assert has(findings(server, "backup"), "warning", f"no accounts, unlike the backup {good}")
    assert names(daily) == [good.name]


@pytest.mark.long
@needs_root
def test_backup_that_does_not_fit_keeps_the_old_ones(scheduled, daily, tmp_path):
    settings = merge(scheduled, {"storage": {"backup": {"keep": 1}}})
    with Server(tmp_path / "server", settings, with_small_disk(daily.parent, 8)) as server:
        inside = as_seen_by(server, daily)
        todays(inside)
        upload(server, os.urandom(4 << 20))
        redate(todays(inside), -2)
        todays(inside)
        # The second upload does not fit, and the first needs no space again.
        redate(todays(inside), -1)
        todays(inside)
        upload(server, os.urandom(4 << 20))
        redate(todays(inside), -1)
        eventually(lambda: gauge(server, "failures") > 0, "the failure")
        assert has(findings(server, "backup"), "warning", "the backup needs")
        assert has(findings(server, "disk"), "warning", str(daily))
        assert names(inside) == [name(-1)] and "failed to take the daily backup" in server.log_text()
        shutil.rmtree(inside / name(-1))
        server.configure(merge(settings, {"storage": {"backup": {"path": str(tmp_path / "larger")}}}))
        server.ctl("server", "reload")
        assert len(uploads(todays(tmp_path / "larger"))) == 2
        eventually(lambda: gauge(server, "failures") == 0, "the recovery")


@pytest.mark.long
@pytest.mark.parametrize("end", ["stop", "kill"])
def test_interrupted_backup_leaves_no_partial_one(start_server, offline, scheduled, daily, log_in, end):
    server = start_server(offline)
    account = server.account()
    server.stop()
    with closing(sqlite3.connect(server.data / "meerkat.db")) as database, database:
        database.execute("CREATE TABLE ballast AS WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT 300) "
                         "SELECT zeroblob(1000000) FROM n")
    session = log_in(account, server=server.start())
    server.configure(scheduled)
    server.ctl("server", "reload")
    copy = daily / ".unfinished/new/meerkat.db"
    eventually(lambda: copy.stat().st_size, "the copy to begin", interval=0.002, ignore=FileNotFoundError)
    session.say(account.jid, "meanwhile")
    session.hears("meanwhile")
    getattr(server, end)()
    assert names(daily) == []
    if end == "stop":
        assert server.process.returncode == 0 and not copy.parent.exists()
        assert "WARN" not in server.log_text().split("the server is stopping")[-1]
    server.start()
    todays(daily)
    assert names(daily) == [name()]


@pytest.mark.long
def test_doctor_recognizes_manual_backups(start_server, offline):
    server = start_server(offline)
    assert has(findings(server, "backup"), "warning", "no backup is scheduled")
    subprocess.run(server.ctl_command("db", "backup", "-"), capture_output=True, check=True, timeout=TIMEOUT)
    assert has(findings(server, "backup"), "ok", "within the last two hours")
    eventually(lambda: gauge(server, 'timestamp_seconds{kind="manual"}'), "the metric")
    os.utime(server.data / "last-backup", (0, time.time() - 9 * 86_400))
    assert has(findings(server, "backup"), "warning", "9 days ago")


@pytest.mark.long
def test_postgres_is_referred_to_pg_dump(start_server, offline, scheduled, daily, postgres_url):
    postgres = {"storage": {"main": "postgres", "postgres": {"url": postgres_url}}}
    server = start_server(merge(scheduled, postgres))
    await_runs(server, "backup", 2)
    assert has(findings(server, "backup"), "warning", "pg_dump") and not daily.exists()
    assert server.log_text().count("storage.backup.path has no effect") == 1
    server.configure(merge(offline, postgres))
    server.ctl("server", "reload")
    assert has(findings(server, "backup"), "ok", "not checked")
    (server.data / "last-backup").touch()
    os.utime(server.data / "last-backup", (0, time.time() - 9 * 86_400))
    assert has(findings(server, "backup"), "warning", "9 days ago")


@pytest.mark.long
def test_backup_of_one_node_counts_for_its_cluster(start_server, offline, daily, tmp_path):
    nodes = start_cluster(start_server, lambda _: offline)
    account = nodes[0].account()
    assert has(findings(nodes[0], "backup"), "warning", "no backup is scheduled")
    with nodes[2].config.open("a") as config:
        config.write(f'\n[storage.backup]\npath = "{daily}"\n')
    nodes[2].ctl("server", "reload")
    restored = Server(tmp_path / "restored", offline)
    subprocess.run(restored.offline_command("db", "restore", todays(daily)), check=True, timeout=TIMEOUT)
    with restored:
        assert restored.call("account/listUsers", domain=DOMAIN) == [account.jid]
    eventually(lambda: has(findings(nodes[0], "backup"), "ok", "the last backup was taken"), "the other node")
