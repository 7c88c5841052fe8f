"""A command acts on the installation that the operator named, and says which that is."""
import json
import os
import signal
import subprocess
import time

import pytest
from meerkat_tests.daemon import spawn
from meerkat_tests.programs import MEERKATCTL
from meerkat_tests.server import Server
from meerkat_tests.waiting import TIMEOUT
from support.findings import local

pytestmark = pytest.mark.long


class Shell:
    """Runs meerkatctl where MEERKAT_DATA leads to a database that a first trial has left."""

    def __init__(self, folder):
        self.folder, self.trial = folder, folder / "trial"
        self.prefix = []
        self.result("db", "migrate")

    def run(self, *words, **variables):
        environment = {"PATH": os.environ["PATH"], "MEERKAT_DATA": self.trial, **variables}
        return subprocess.run([*self.prefix, MEERKATCTL, *words], env=environment, cwd=self.folder, capture_output=True,
                              text=True, timeout=TIMEOUT)

    def result(self, *words, **variables):
        done = self.run("--json", *words, **variables)
        assert done.returncode == 0, done.stderr
        [category] = json.loads(done.stdout)["data"].values()
        [result] = category.values()
        return result

    def refusal(self, *words, **variables):
        done = self.run(*words, **variables)
        assert (done.returncode, done.stdout) == (2, ""), done.stderr
        return done.stderr


@pytest.fixture(scope="module")
def shell(tmp_path_factory):
    return Shell(tmp_path_factory.mktemp("shell"))


@pytest.fixture(scope="module")
def moved(tmp_path_factory):
    """A running server whose configuration moves its database out of the data directory."""
    folder = tmp_path_factory.mktemp("moved")
    with Server(folder, {"storage": {"sqlite": {"path": str(folder / "moved.db")}}}) as server:
        server.account()
        yield server


def test_backup_takes_the_database_of_the_named_server(shell, moved, tmp_path):
    database, socket = str(moved.folder / "moved.db"), moved.data / "ctl.sock"
    (tmp_path / "link").symlink_to(socket)
    backup = shell.result("--socket", socket, "db", "backup", tmp_path / "backup")
    assert (backup["accounts"], backup["place"]) == (1, database)
    assert database in shell.run("db", "backup", tmp_path / "second", "--socket", socket).stderr
    check = shell.run("db", "check", "--socket", socket)
    assert (check.stdout, check.stderr.split()) == ("no inconsistencies found\n", ["checked", database])
    for words, variables in [
        (["--socket", tmp_path / "link"], {}),
        (["--data", moved.data], {}),
        (["--data", moved.data], {"MEERKAT_CTL": shell.trial / "ctl.sock"}),
        (["--socket", socket, "--config", moved.config, "--data", moved.data], {}),
        ([], {"MEERKAT_DATA": moved.data}),
        ([], {"MEERKAT_CTL": socket, "MEERKAT_DATA": ""}),
    ]:
        assert shell.result("db", "status", *words, **variables)["place"] == database, (words, variables)


def test_names_that_disagree_are_refused(shell, moved, tmp_path):
    socket, other = moved.data / "ctl.sock", tmp_path / "other.toml"
    for command in (["db", "backup", "backup"], ["db", "forgetCluster"], ["import", "xep-0227", "."], ["doctor"], ["start"],
                    ["stop"], ["cluster", "bootstrap", "--force"]):
        assert "only one installation" in shell.refusal(*command, "--socket", socket, "--data", shell.trial)
    assert "MEERKAT_DATA" in shell.refusal("db", "status", MEERKAT_CTL=socket)
    variables = {"MEERKAT_CTL": socket, "MEERKAT_DATA": "", "MEERKAT__GENERAL__DATA_DIR": shell.trial}
    assert "MEERKAT__GENERAL__DATA_DIR" in shell.refusal("db", "status", **variables)
    other.write_text(f'general.data_dir = "{shell.trial}"')
    assert "general.data_dir" in shell.refusal("db", "status", "--socket", socket, "--config", other, MEERKAT_DATA="")
    other.write_text("")
    assert "moved.db" in shell.refusal("db", "backup", "backup", "--socket", socket, "--config", other)
    assert str(moved.config) in shell.refusal("doctor", "--socket", socket, "--config", other)
    assert shell.run("stop", "--data", shell.trial, MEERKAT_CTL=socket).returncode == 3
    (shell.folder / "meerkat-data").symlink_to(moved.data)
    assert str(shell.trial) in shell.run("status").stderr, "MEERKAT_DATA has no fallback"
    assert moved.process.poll() is None and not (shell.folder / "backup").exists()


def test_store_from_the_servers_own_environment_is_not_guessed(shell, tmp_path):
    variable = {"MEERKAT__STORAGE__SQLITE__PATH": str(tmp_path / "real.db")}
    shell.result("db", "migrate", "--data", tmp_path / "data")
    with Server(tmp_path, prefix=["env", *map("=".join, variable.items())]) as server:
        assert "real.db" in shell.refusal("db", "backup", "backup", "--data", server.data)
        assert shell.result("db", "check", "--data", server.data, **variable)["place"] == str(tmp_path / "real.db")


def test_socket_of_a_stopped_server_names_its_data_directory(shell, tmp_path):
    data = tmp_path / "data"
    named, database = ["--socket", data / "ctl.sock"], str(data / "meerkat.db")
    host = "<host jid='localhost'><user name='juliet' password='a long password'/></host>"
    (tmp_path / "export.xml").write_text(f"<server-data xmlns='urn:xmpp:pie:0'>{host}</server-data>")
    assert shell.result(*named, "import", "xep-0227", tmp_path / "export.xml", "--finish")["target"] == database
    for command in ["migrate"], ["check"], ["backup", tmp_path / "backup"], ["restore", "--replace", tmp_path / "backup"]:
        assert shell.result(*named, "db", *command)["place"] == database
    assert str(data) in shell.result(*named, "db", "forgetCluster")["message"]
    assert "--data" in shell.refusal("--socket", tmp_path / "other.sock", "db", "status")
    other = tmp_path / "other.toml"
    other.write_text(f'general.data_dir = "{shell.trial}"')
    assert "another installation" in shell.refusal(*named, "db", "status", MEERKAT_CONFIG=other)


@pytest.mark.skipif(os.geteuid() != 0, reason="needs a mount namespace")
def test_configured_data_directory_is_not_left_for_a_running_server(moved, tmp_path):
    shell, system = Shell(tmp_path), tmp_path / "lib"
    (system / "meerkat").mkdir(parents=True)
    (tmp_path / "meerkat-data").symlink_to(moved.data)
    shell.prefix = ["unshare", "--mount", "sh", "-ec", f'mount --bind {system} /var/lib; exec "$@"', "sh"]
    default = system / "meerkat" / "meerkat.toml"
    default.write_text(f'general.data_dir = "{shell.trial}"')
    assert shell.result("db", "backup", "backup", MEERKAT_DATA="")["place"] == str(shell.trial / "meerkat.db")
    default.write_text(f'general.data_dri = "{shell.trial}"')
    assert "data_dri" in shell.run("db", "status", MEERKAT_DATA="").stderr


def test_backup_never_takes_the_directories_of_another_configuration(shell, tmp_path):
    other = tmp_path / "other.toml"
    other.write_text("")
    with Server(tmp_path, {"storage": {"disk": {"path": str(tmp_path / "uploads")}}}) as server:
        backup = ["--socket", server.data / "ctl.sock", "db", "backup", tmp_path / "backup"]
        assert str(server.config) in shell.refusal(*backup, "--config", other)
        server.config.write_text("typo = 1\n" + server.config.read_text())
        failed = shell.run(*backup)
        assert failed.returncode == 1 and "typo" in failed.stderr and not (tmp_path / "backup").exists()


@pytest.mark.skipif(os.geteuid() != 0, reason="needs another user")
def test_configuration_of_another_user_must_be_named(shell, moved):
    status = ["--socket", moved.data / "ctl.sock", "db", "status"]
    os.chown(moved.config, 65534, -1)
    try:
        assert "belongs to another user" in shell.refusal(*status)
        shell.result(*status, "--config", moved.config)
        shell.result(*status, MEERKAT_CONFIG=moved.config)
    finally:
        os.chown(moved.config, 0, -1)


def test_postgres_database_of_another_server_is_refused(shell, tmp_path, postgres_url):
    name, other = "MEERKAT__STORAGE__POSTGRES__URL", postgres_url.replace("?", "_other?")
    settings = {"storage": {"main": "postgres", "postgres": {"url": other}}}
    with Server(tmp_path, settings, prefix=["env", f"{name}={postgres_url}"]) as server:
        named = ["--socket", server.data / "ctl.sock"]
        for command in ["db", "migrate"], ["db", "check"], ["db", "status"], ["db", "accept"], ["import", "xep-0227", "."]:
            assert "would use the database" in shell.refusal(*named, *command)
        assert "_other" in shell.refusal(*named, "db", "status", "--config", server.config)
        shell.result(*named, "db", "status", **{name: postgres_url})
        # Another route to the database, such as one that bypasses a pooler.
        direct = {name: postgres_url.replace("127.0.0.1", "localhost")}
        assert "localhost" in shell.result("db", "status", "--data", server.data, **direct)["place"]


def test_doctor_follows_a_responding_socket_and_status_waits_once(shell, name_server, tmp_path):
    with Server(tmp_path, local(name_server)) as server:
        assert str(server.config) in shell.run("doctor", MEERKAT_CTL=server.data / "ctl.sock").stdout
        server.process.send_signal(signal.SIGSTOP)
        try:
            started = time.monotonic()
            shell.result("db", "status", "--data", server.data)
            assert time.monotonic() - started < 7, "the timeouts of the status and of the flush"
        finally:
            server.process.send_signal(signal.SIGCONT)
    assert "MEERKAT_DATA" in shell.refusal("doctor", MEERKAT_CTL=server.data / "ctl.sock")


@pytest.mark.skipif(os.geteuid() != 0, reason="needs a mount namespace")
def test_an_error_in_the_configuration_never_selects_the_default_server(tmp_path):
    shell, system = Shell(tmp_path), tmp_path / "lib"
    system.mkdir()
    shell.prefix = ["unshare", "--mount", "sh", "-ec", f'mount --bind {system} /var/lib; exec "$@"', "sh"]
    missing, invalid = tmp_path / "misspelled.toml", tmp_path / "invalid.toml"
    invalid.write_text('general.data_dri = "/srv/other"')
    with Server(tmp_path / "default") as server:
        (system / "meerkat").symlink_to(server.data)
        for file in (missing, invalid):
            for command in (["stop"], ["restart"], ["stopped"], ["doctor"], ["db", "status"],
                            ["cluster", "bootstrap", "--force"]):
                assert file.name in shell.refusal(*command, "--config", file, MEERKAT_DATA="")
            assert file.name in shell.refusal("stop", "--config", file, MEERKAT_DATA=server.data)
            assert file.name in shell.refusal("server", "stop", MEERKAT_CONFIG=file, MEERKAT_DATA="")
        assert missing.name in shell.refusal("stop", "--config", missing, "--data", server.data)
        own = {"MEERKAT_CONFIG": server.config, "MEERKAT_DATA": ""}
        assert "DATA_DRI" in shell.refusal("stop", MEERKAT__GENERAL__DATA_DRI="/srv/other", **own)
        assert shell.run("completions", "bash", MEERKAT_CONFIG=missing).returncode == 0

        # The server stays reachable while its own file is invalid.
        server.config.write_text("typo = 1\n" + server.config.read_text())
        assert shell.result("status", **own)["pid"] == server.process.pid
        assert shell.result("status", "--config", invalid, "--data", server.data)["pid"] == server.process.pid


def test_defaults_never_replace_a_file_that_has_disappeared(tmp_path):
    class WithoutOption(Server):
        def launch(self):
            return spawn([self.program, "--data", self.data], self.log)

    server = WithoutOption(tmp_path)
    server.data.mkdir()
    file = server.data / "meerkat.toml"
    file.symlink_to(server.config)
    with server:
        for remove in (server.config.unlink, file.unlink):
            remove()
            for command in ("reload", "restart"):
                refused = server.run_ctl("server", command)
                assert refused.returncode == 1 and str(file) in refused.stderr
    file.symlink_to(server.config)
    checked = subprocess.run([server.program, "--check", "--data", server.data], capture_output=True, text=True, timeout=TIMEOUT)
    assert checked.returncode == 1 and str(file) in checked.stderr
