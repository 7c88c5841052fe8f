"""An import notices changes to its source files, and causes none."""
import os
import sqlite3
import subprocess
from contextlib import closing, contextmanager

import pytest
from meerkat_tests.waiting import eventually
from moving.generated import JULIET, user, write_export
from moving.target import IMPORT_TIMEOUT

pytestmark = pytest.mark.long

ARCHIVE = "prosody/example%2ecom/archive/romeo.list"
SHARED_FILE = "upload%2eexample%2ecom/http_file_share/a.bin"
MESSAGE = f'item({{ name = "message"; attr = {{ from = "{JULIET}" }}; key = "KEY"; when = 1700000000 }});\n'
FILES = {
    "prosody/example%2ecom/accounts/romeo.dat": 'return { password = "rose" };',
    ARCHIVE: MESSAGE.replace("KEY", "a") + MESSAGE.replace("KEY", "b"),
    f"prosody/{SHARED_FILE}": "rose",
    "prosody/http_upload/slot/a.txt": "rose",
    f"sql/{SHARED_FILE}": "rose",
    "dump": '{tables,[{passwd,[{attributes,[us,password]}]}]}.\n{passwd,{<<"romeo">>,<<"example.com">>},<<"rose">>}.\n',
    "docroot/romeo/slot/a.txt": "rose",
}
ADD_ACCOUNT = "INSERT INTO prosody VALUES ('example.com', ?, 'accounts', 'password', 'string', 'rose')"
FINISH = ("--finish", "--accept-losses")


@pytest.fixture
def old(tmp_path, monkeypatch):
    """Changes to a directory with a source of each kind. Its name needs escaping in SQLite's URIs."""
    root = tmp_path / "old?%41"
    for name, text in FILES.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text)
    write_export(root / "export.xml", user("romeo"))
    with connect(root / "sql/db") as database:
        database.execute("PRAGMA journal_mode = WAL")
        database.execute("CREATE TABLE prosody (host, user, store, key, type, value)")
        database.execute('CREATE TABLE prosodyarchive (sort_id, host, user, store, key, "when", "with", type, value)')
        database.execute(ADD_ACCOUNT, ["romeo"])
    monkeypatch.chdir(root)
    return root


def connect(path):
    return closing(sqlite3.connect(path, isolation_level=None))


@contextmanager
def paused_import(target, *arguments):
    """Holds a pass after it has opened its sources, by a loss file that is a pipe without a reader."""
    pipe = target.config.with_name("losses")
    os.mkfifo(pipe)
    command = target.import_command(*arguments, "--loss-file", pipe)
    done = subprocess.CompletedProcess(command, None)
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as process:
        try:
            eventually(target.data.exists, "the data directory")
            yield done
            with open(os.open(pipe, os.O_RDONLY | os.O_NONBLOCK)):
                done.stdout, done.stderr = process.communicate(timeout=IMPORT_TIMEOUT)
            done.returncode = process.returncode
        finally:
            process.kill()


def truncate(path):
    os.truncate(path, path.stat().st_size // 2)


def overwrite(path):
    path.write_bytes(path.read_bytes().replace(b"romeo", b"paris"))


@pytest.mark.parametrize("command, name, change", [
    ("prosody prosody", ARCHIVE, truncate),
    ("prosody prosody", ARCHIVE, os.remove),
    ("prosody prosody", f"prosody/{SHARED_FILE}", os.remove),
    ("prosody prosody", "prosody/http_upload/slot/a.txt", truncate),
    ("prosody sql/db", "sql/db", overwrite),
    ("prosody sql/db", f"sql/{SHARED_FILE}", os.remove),
    ("ejabberd dump", "dump", overwrite),
    ("ejabberd dump docroot", "docroot/romeo/slot/a.txt", truncate),
    ("xep-0227 export.xml", "export.xml", overwrite),
])
def test_change_stops_the_final_pass(old, new_target, command, name, change):
    target, arguments, intact = new_target(), command.split(), (old / name).read_bytes()
    with paused_import(target, *arguments, *FINISH) as done:
        change(old / name)
    place = os.path.dirname(name) if change is os.remove else name
    assert done.returncode == 1 and f"{place} changed" in done.stderr, done.stderr
    (old / name).write_bytes(intact)
    assert target.import_from(*arguments, *FINISH)["counts"] == new_target().import_from(*arguments, *FINISH)["counts"]


def test_write_to_sqlites_log_stops_the_final_pass(old, new_target):
    with connect(old / "sql/db") as database:
        database.execute(ADD_ACCOUNT, ["juliet"])
        with paused_import(new_target(), "prosody", "sql/db", *FINISH) as done:
            database.execute(ADD_ACCOUNT, ["nurse"])
    assert "db-wal changed" in done.stderr


def test_early_pass_allows_changes_only_to_the_running_servers_files(old, new_target):
    for name, status in (("docroot/romeo/slot/a.txt", 0), ("dump", 1)):
        with paused_import(new_target(), "ejabberd", "dump", "docroot") as done:
            (old / name).unlink()
        assert done.returncode == status, done.stderr


def test_files_beside_the_data_may_change(old, new_target):
    with paused_import(new_target(), "prosody", "prosody", "sql/db", *FINISH) as done:
        (old / "prosody/prosody.log").touch()
        (old / "sql/report.txt").touch()
    assert done.returncode == 0, done.stderr


def test_archive_that_shrinks_between_passes_is_reported(old, new_target):
    target = new_target()
    target.run_import("prosody", "prosody")
    truncate(old / ARCHIVE)
    assert target.import_from("prosody", "prosody", *FINISH)["removed"] == {"archivedMessages": 1}


def test_sqlite_files_of_a_crashed_server_stay_unchanged(old, new_target):
    def contents():
        return {path: path.read_bytes() for path in old.glob("sql/db*")}

    with connect(old / "sql/db") as database:
        database.execute(ADD_ACCOUNT, ["juliet"])
        crashed = contents()
    for path, data in crashed.items():
        path.write_bytes(data)
    assert new_target().import_from("prosody", "sql/db", *FINISH)["counts"]["example.com"]["accounts"] == 2
    assert contents() == crashed


def test_loss_file_overwrites_only_losses(old, new_target):
    target = new_target()
    assert "would overwrite dump" in target.run_import("ejabberd", "--dry-run", "--loss-file", "dump", "docroot").stderr
    assert (old / "dump").read_text() == FILES["dump"]
    for _ in range(2):
        assert target.import_from("prosody", "prosody", "--dry-run", "--loss-file", "losses", status=1)["losses"]
