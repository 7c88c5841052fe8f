"""Files with messages or secrets are private, whatever the umask."""
import json
import os
import shutil
import stat
import subprocess
import tempfile
from pathlib import Path
from urllib.parse import urlsplit

import pytest
from meerkat_tests import http
from meerkat_tests.server import DOMAIN, Server
from meerkat_tests.waiting import TIMEOUT
from support.clusters import cluster_settings, start_cluster

NO_UMASK = ["sh", "-c", 'umask 0; exec "$@"', "sh"]


@pytest.fixture
def open_folder():
    """A directory that all users can enter, unlike pytest's."""
    folder = Path(tempfile.mkdtemp(dir="/tmp"))
    folder.chmod(0o755)
    yield folder
    shutil.rmtree(folder)


def mode(path):
    return stat.S_IMODE(path.lstat().st_mode)


def shared_files(*roots):
    """Returns what a group or other users can access, except certificates."""
    paths = [path for root in roots for path in [root, *root.rglob("*")]]
    return [f"{mode(path):o} {path}" for path in paths if mode(path) & 0o077 and path.suffix != ".crt" and not path.is_symlink()]


def single_node(folder, **options):
    [cluster] = cluster_settings(["meerkat@127.0.0.1"])
    return Server(folder, {"cluster": cluster}, **options)


def run(command):
    subprocess.run([*NO_UMASK, *command], check=True, capture_output=True, timeout=TIMEOUT)


def use(server):
    """Leaves a message, an upload and a Raft snapshot. Returns the account."""
    account = server.account()
    server.call("stanza/sendMessage", **{"from": account.jid, "to": account.jid, "body": "private"})
    url = urlsplit(server.call("httpUpload/getUrl", domain=DOMAIN, filename="a.txt", size=5, timeout=60)["putUrl"])
    assert http.request(server.http_port, "PUT", f"{url.path}?{url.query}", b"Hello").status == 201
    server.ctl("cluster", "snapshot")
    return account


def permission_warnings(server):
    findings = json.loads(server.run_ctl("--json", "doctor").stdout)["data"]["server"]["doctor"]["findings"]
    return "\n".join(finding["seen"] for finding in findings if finding["check"] == "permissions")


def test_new_files_are_private_without_a_umask(tmp_path):
    made = [tmp_path / name for name in ("backup", "export", "account.json", "losses", "imported", "restored")]
    backup, export, account, losses, imported, restored = made
    with single_node(tmp_path / "node", prefix=NO_UMASK) as server:
        run(server.ctl_command("account", "exportData", "--user", use(server).jid, "--filename", account))
        run(server.ctl_command("export", "--domain", DOMAIN, export))
        run(server.offline_command("db", "backup", backup))
        assert list(server.data.rglob("raft.journal")) and shared_files(server.data) == []
    tool, config = server.ctl_command()[0], ["--config", server.config]
    run([tool, "import", "xep-0227", export, "--finish", "--accept-losses", "--loss-file", losses, *config, "--data", imported])
    run([tool, "db", "restore", backup, *config, "--data", restored])
    assert shared_files(server.data, *made) == []


@pytest.mark.long
def test_redirected_backup_that_all_can_read_gets_a_warning(server, open_folder):
    with open(open_folder / "backup.tar", "wb") as archive:
        os.chmod(archive.name, 0o644)
        done = subprocess.run(server.ctl_command("db", "backup", "-"), stdout=archive, stderr=subprocess.PIPE, timeout=TIMEOUT)
    assert done.returncode == 0 and f"all users can read {archive.name}" in done.stderr.decode()


def test_started_server_has_a_private_directory_and_log(tmp_path):
    server = Server(tmp_path)
    run(server.offline_command("start"))
    run(server.offline_command("stop"))
    assert (server.data / "meerkat.log").exists() and shared_files(server.data) == []


@pytest.mark.long
def test_nodes_that_receive_a_copy_have_private_files(start_server):
    umask = os.umask(0)
    try:
        nodes = start_cluster(start_server, lambda _: {})
    finally:
        os.umask(umask)
    use(nodes[0])
    for node in nodes:
        node.stop()
    assert shared_files(*[node.data for node in nodes]) == []


@pytest.mark.long
def test_start_corrects_own_files_and_warns_about_others(open_folder):
    server = single_node(open_folder)
    with server:
        use(server)
    cluster, uploads, outside, password = server.data / "cluster", server.data / "uploads", open_folder / "a", open_folder / "b"
    for path in server.data, *server.data.rglob("*"):
        path.chmod(0o2755 if path.is_dir() else 0o644)
    outside.touch()
    outside.chmod(0o640)
    password.write_text("a long random text for the tokens")
    (cluster / "link").symlink_to(outside)
    operators = [password, server.config, server.certificates.pem]
    for path in operators:
        path.chmod(0o644)
    server.prefix = ["env", f"MEERKAT__TLS__SEAL_KEY_FILE={password}"]
    with server:
        assert shared_files(cluster, server.data / "meerkat.db") == [] and (mode(cluster), mode(outside)) == (0o2700, 0o640)
        assert {mode(path) for path in operators} == {0o644} and mode(server.data) == mode(uploads) == 0o2755
        warnings = permission_warnings(server)
        assert len(warnings.splitlines()) == 4, warnings
        for path in *operators, uploads:
            assert f"all users can read {path}" in warnings and f"all users can read {path}" in server.log_text()
        # A group's access is the operator's choice, and a closed directory protects its files.
        for path in operators:
            path.chmod(0o640)
        uploads.chmod(0o750)
        assert permission_warnings(server) == ""
        server.data.chmod(0o777)
        assert f"all users can write to {server.data} " in permission_warnings(server)


@pytest.mark.long
@pytest.mark.skipif(os.geteuid() != 0, reason="needs another user")
def test_database_of_another_owner_is_used_through_its_group(open_folder):
    """Kubernetes' fsGroup leaves such files after runAsUser has changed."""
    server = Server(open_folder)
    run(server.offline_command("db", "migrate"))
    for path in open_folder, *open_folder.rglob("*"):
        os.chown(path, 0, 65534)
        path.chmod(0o2770 if path.is_dir() else 0o660)
    # The program's directory may be closed to that user.
    script = 'exec 3<"$1"; shift; exec setpriv --reuid 65534 --regid 65534 --clear-groups /proc/self/fd/3 "$@"'
    server.prefix = ["sh", "-c", script, "sh"]
    with server:
        server.account()
        assert "all users can read" not in server.log_text()
