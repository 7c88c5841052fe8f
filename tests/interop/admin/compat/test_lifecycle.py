"""The commands of mongooseimctl that start and stop the server (MongooseIM 6.8, rel/files/mongooseimctl and mongooseim)."""
import json
import os
import signal
import socket
import subprocess
from contextlib import suppress
from pathlib import Path

import pytest
from meerkat_tests.server import Server
from meerkat_tests.waiting import TIMEOUT
from ports import free_port


class Installation(Server):
    """A configured server, which only meerkatctl starts."""

    def run(self, *words):
        return subprocess.run(self.offline_command(*words), capture_output=True, text=True, timeout=3 * TIMEOUT)

    def pid(self):
        return json.loads(self.run("status", "--json").stdout)["data"]["server"]["status"]["pid"]


@pytest.fixture
def installation(tmp_path):
    installed = Installation(tmp_path)
    yield installed
    with suppress(subprocess.TimeoutExpired):
        installed.run("stop")


def test_script_starts_restarts_and_stops_the_server(installation):
    run = installation.run
    assert (run("stopped").returncode, run("restart").returncode) == (0, 3)
    started = run("start")
    assert started.returncode == 0, started.stderr
    pid, log = installation.pid(), installation.data / "meerkat.log"
    assert f"process {pid}" in started.stdout and str(log) in started.stdout
    assert run("started").returncode == 0
    assert os.getpgid(pid) != os.getpgid(0)

    for second in ("start", "live"):
        refused = run(second)
        assert (refused.returncode, "already running" in refused.stderr) == (1, True)
    assert run("stopped", "--timeout", "0").returncode == 1

    installation.configure({"general": {"hosts": ["example.com"]}})
    assert run("restart").returncode == 0
    assert json.loads(run("status", "--json").stdout)["data"]["server"]["status"]["hosts"] == ["example.com"]

    assert run("stop", "--no-wait").returncode == 0
    assert json.loads(run("stopped", "--json").stdout) == {"data": {"server": {"stopped": "The server has stopped"}}}
    assert run("status").returncode == 3
    assert log.read_text().count("the main store is") == 2


@pytest.mark.long
def test_invalid_configuration_is_reported_before_the_start(installation):
    installation.configure({"general": {"hots": []}})
    failed = installation.run("start", "--json")
    assert (failed.returncode, "general.hots" in failed.stderr) == (1, True)
    assert json.loads(failed.stdout)["errors"][0]["extensions"]["code"] == "badConfiguration"


@pytest.mark.long
def test_socket_of_another_data_directory_is_refused(installation):
    failed = installation.run("start", "--socket", installation.folder / "elsewhere.sock")
    assert (failed.returncode, "--data" in failed.stderr) == (2, True)


@pytest.mark.long
def test_failed_start_prints_the_new_end_of_the_log(installation):
    log = installation.folder / "own.log"
    log.write_text("an earlier run\n")
    with socket.create_server((installation.address, installation.starttls)):
        failed = installation.run("start", "--log", log)
    assert failed.returncode == 1
    assert str(installation.starttls) in failed.stderr and "an earlier run" not in failed.stderr
    assert log.read_text().startswith("an earlier run\n")


@pytest.mark.long
def test_failed_restart_is_reported(installation):
    assert installation.run("start").returncode == 0
    installation.configure({"general": {"hots": []}})
    assert (installation.run("restart").returncode, installation.run("status").returncode) == (1, 0)
    installation.starttls = free_port()
    installation.configure()
    with socket.create_server((installation.address, installation.starttls)):
        assert (installation.run("restart").returncode, installation.run("status").returncode) == (1, 0)
    # Only a start opens the database.
    damaged = installation.folder / "damaged.db"
    damaged.write_text("not a database\n" * 100)
    installation.configure({"storage": {"sqlite": {"path": str(damaged)}}})
    failed = installation.run("restart")
    assert (failed.returncode, "failed to start again" in failed.stderr) == (1, True)


@pytest.mark.long
def test_restart_is_refused_if_a_file_has_invalid_contents(installation):
    broken, url = str(installation.folder / "broken.pem"), f"https://127.0.0.1:{free_port()}/"
    Path(broken).write_text("not PEM\n")
    webhook = {"name": "crm", "url": url, "secret": "whsec_" + "QUJD" * 11, "events": ["account"], "ca": broken}
    cases = {
        "tls.certificates": {"tls": {"certificates": [{"certificate": broken, "key": broken}]}},
        "s2s.ca": {"s2s": {"ca": broken}},
        "cluster.ca": {"cluster": {"node": "node@127.0.0.1", "ca": broken, "certificate": broken, "key": broken}},
        "tracing.ca": {"tracing": {"endpoint": url, "ca": broken}},
        "webhook crm": {"webhook": [webhook]},
        "modules.push.ca": {"modules": {"push": {"ca": broken}}},
        "modules.push.fcm.service_account": {"modules": {"push": {"fcm": {"service_account": broken}}}},
        "modules.filter.ca": {"modules": {"filter": {"url": url, "ca": broken}}},
    }
    assert installation.run("start").returncode == 0
    for key, settings in cases.items():
        installation.configure(settings)
        refused = installation.run("restart")
        assert refused.returncode == 1 and key in refused.stderr and broken in refused.stderr, refused.stderr
        assert installation.run("status").returncode == 0, key
    installation.configure()
    assert installation.run("restart").returncode == 0


@pytest.mark.long
def test_start_follows_a_crash_or_a_stop_at_once(installation):
    assert installation.run("start").returncode == 0
    os.kill(installation.pid(), signal.SIGKILL)
    assert [installation.run(word).returncode for word in ("stopped", "start", "stop", "start")] == [0, 0, 0, 0]


@pytest.mark.long
@pytest.mark.parametrize("word", ["live", "foreground"])
def test_live_becomes_the_server(installation, word):
    command = installation.offline_command(word)
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) as live:
        try:
            assert installation.run("started").returncode == 0
            assert installation.pid() == live.pid
        finally:
            live.send_signal(signal.SIGINT)
        assert "the main store is" in live.communicate(timeout=TIMEOUT)[0]
    assert live.returncode == 0


@pytest.mark.long
def test_start_does_not_wait_for_the_nodes_that_follow(tmp_path):
    addresses = sorted(f"127.0.0.1:{free_port()}" for _ in range(2))
    seeds = [f"node{number}@{address}" for number, address in enumerate(addresses)]
    common = {"advertise": "127.0.0.1", "seeds": seeds, "cookie": "a long secret of this test's cluster"}
    first, second = (
        Installation(tmp_path / str(number), {"cluster": common | {"node": f"node{number}@127.0.0.1", "listen": address}})
        for number, address in enumerate(addresses)
    )
    try:
        waiting = second.run("start")
        assert (waiting.returncode, "the server is starting" in waiting.stdout) == (0, True), waiting.stderr
        assert second.run("started", "--timeout", "0").returncode == 1
        assert first.run("start").returncode == 0
        assert [node.run("started").returncode for node in (first, second)] == [0, 0]
    finally:
        for node in (second, first):
            node.run("stop")
