"""Damaged, unknown and unreachable MongooseIM sources."""
import subprocess
from contextlib import contextmanager
from dataclasses import replace

import pytest
from meerkat_tests.certificates import Certificates
from meerkat_tests.server import DOMAIN
from meerkat_tests.waiting import TIMEOUT, eventually
from moving.mongooseim import content as c
from moving.mongooseim import erlang, mnesia, sql
from ports import free_port

pytestmark = pytest.mark.long


@pytest.fixture(params=["postgres", "mariadb"])
def database(request):
    return sql.create(request.getfixturevalue(request.param), sql.tables())


def failure(target, source):
    done = target.run_import("mongooseim", source, "--finish")
    assert done.returncode == 1
    return done.stdout + done.stderr


def test_each_corrupt_row_is_reported_with_its_place(database, new_target, log_in):
    corrupt = [b"", b"\x83\x50\0\0\1\0confidential", b"<message><body>confidential \xff</body></message>"]
    sql.insert(database, {
        "mam_message": [sql.MAM_COLUMNS, *(sql.from_romeo(10 + n, data) for n, data in enumerate(corrupt)),
                        (c.row_id(1), 99, "I", "", "", "", b"<message/>", False)],
        "users": ["username server password", ("two words", DOMAIN, "confidential")],
        "vcard": ["server username vcard", (DOMAIN, "romeo", "<vCard")],
        "muc_room_aff": ["room_id luser lserver resource aff", (1, "ghost", DOMAIN, "", 9)],
        "pubsub_items": ["nidx itemid payload", (99, "orphan", "<item/>")],
    })
    database.execute("UPDATE pubsub_item SET payload = '<entry'")
    database.execute("CREATE TABLE custom (n INT); CREATE TABLE unused (n INT); INSERT INTO custom VALUES (1)")
    target = new_target(c.SETTINGS)
    report = target.import_from("mongooseim", database.url, "--dry-run", status=1)
    places = ["table custom", "user_id=99", "two words", "table vcard", "luser=ghost", "table pubsub_items",
              "table pubsub_item,", *(f"id={c.row_id(10 + n)}" for n in range(len(corrupt)))]
    assert [place for place in places if place not in str(report["losses"])] == []
    assert sum(loss["count"] for loss in report["losses"]) == len(places)
    assert "confidential" not in str(report)

    target.import_from("mongooseim", database.url, "--finish", "--accept-losses")
    juliet = log_in(target.start(), c.JULIET, c.PASSWORD)
    assert juliet.mam(max=6).bodies[-1] == "last"
    juliet.join(c.BALL, "Jule", "mask")


def test_archiving_preferences_of_a_room(postgres, new_target):
    tables = sql.tables()
    tables["mam_config"].append((4, "", "N"))
    report = new_target(c.SETTINGS).import_from("mongooseim", sql.create(postgres, tables).url, "--dry-run", status=1)
    [loss] = report["losses"]
    assert "rooms have no archiving preferences" in loss["reason"]
    assert "general.hosts" not in str(report["advice"])


def test_unknown_schema(database, new_target):
    target = new_target(c.SETTINGS)
    assert "not a MongooseIM" in failure(target, database.server.create_database().url)
    database.execute("ALTER TABLE domain_settings RENAME COLUMN status TO state")
    assert "the table domain_settings has no column status" in failure(target, database.url)
    database.execute("ALTER TABLE mam_message RENAME COLUMN message TO stanza")
    assert "the table mam_message has no column message" in failure(target, database.url)
    database.execute("DROP TABLE rosterusers")
    assert "the table rosterusers is missing" in failure(target, database.url)


@pytest.mark.parametrize(("password", "cause"), [("confidential", "failed to connect"), ("1/confidential", "percent-encode")])
def test_errors_omit_the_password(database, new_target, password, cause):
    output = failure(new_target(), replace(database, password=password).url)
    assert cause in output
    assert "confidential" not in output


@pytest.mark.parametrize(("source", "cause"), [("reader:confidential@127.0.0.1/old", "must begin with postgres://"),
                                               ("host=127.0.0.1 port={} password=confidential", "failed to connect")])
def test_url_without_a_scheme_is_not_quoted(new_target, source, cause):
    output = failure(new_target(), source.format(free_port()))
    assert cause in output
    assert "confidential" not in output


def test_password_from_the_environment(database, new_target, monkeypatch):
    target, url = new_target(c.SETTINGS), database.url.replace(f":{database.password}@", "@")
    assert "failed to connect" in failure(target, url)
    monkeypatch.setenv({"postgres": "PGPASSWORD", "mysql": "MYSQL_PWD"}[database.server.scheme], database.password)
    target.import_from("mongooseim", url, "--dry-run")


def test_table_that_the_user_may_not_read(postgres, new_target):
    database = sql.create(postgres, sql.accounts())
    url = database.read_only_url()
    database.execute("CREATE TABLE vcard (username TEXT, server TEXT, vcard TEXT)")
    assert "permission denied for table vcard" in failure(new_target(), url)


def test_rows_that_postgres_hides(postgres, new_target):
    database, target = sql.create(postgres, sql.accounts()), new_target()
    database.execute("ALTER TABLE rosterusers ENABLE ROW LEVEL SECURITY")
    assert "may hide rows of the table rosterusers" in failure(target, database.read_only_url())
    target.import_from("mongooseim", database.url, "--dry-run")


def test_tables_that_mysql_hides(mariadb, new_target):
    database = replace(sql.create(mariadb, sql.accounts()), user="restricted")
    database.execute(f"GRANT SELECT ON users TO restricted IDENTIFIED BY '{database.password}'")
    assert "grant SELECT on the whole database" in failure(new_target(), database.url)


def test_certificates_of_mysql(mariadb, new_target, tmp_path):
    database, target = replace(sql.create(mariadb, sql.tables()), user="certified"), new_target(c.SETTINGS)
    database.execute(f"GRANT SELECT ON * TO certified IDENTIFIED BY '{database.password}' REQUIRE X509")
    own, other = mariadb.certificates, Certificates(tmp_path, ["localhost"])
    url = f"{database.url}?ssl-cert={own.pem}&ssl-key={own.pem}"
    target.import_from("mongooseim", f"{url}&ssl-mode=verify_ca&ssl-ca={own.ca}", "--dry-run")
    verifying_name = f"{url}&ssl-mode=verify_identity&ssl-ca={own.ca}"
    target.import_from("mongooseim", verifying_name.replace(database.host, "localhost"), "--dry-run")
    socket = f"socket={mariadb.folder}/socket"
    for refused in verifying_name, f"{url}&ssl-ca={other.ca}", f"{url}&ssl-ca={other.ca}&{socket}", f"{url}&ssl-mode=verify_ca":
        assert "the peer's certificate" in failure(target, refused)
    for mode in "preferred", "required":
        assert "the peer's certificate" in failure(target, f"{url}&ssl-mode={mode}&ssl-ca={other.ca}")

    verifying = f"{database.url}?ssl-ca={own.ca}"
    assert "Access denied" in failure(target, verifying)
    assert "UnknownCA" in failure(target, f"{verifying}&ssl-cert={other.pem}&ssl-key={other.pem}")
    for key in "", f"&ssl-key={other.pem}":
        assert "certificate and its key" in failure(target, f"{verifying}&ssl-cert={own.pem}{key}")
    saved = tmp_path / "with+bom.pem"
    saved.write_text(own.pem.read_text(), encoding="utf-8-sig", newline="\r\n")
    target.import_from("mongooseim", f"{verifying}&ssl-cert={saved}&ssl-key={saved}", "--dry-run")


@contextmanager
def blocked_import(database, target):
    """Starts a final pass, and yields its process once it waits for a locked table."""
    server = database.server
    lock, sessions = {
        "postgres": ("BEGIN; LOCK offline_message; SELECT pg_sleep(60)", "SELECT query FROM pg_stat_activity"),
        "mysql": ("LOCK TABLES offline_message WRITE; SELECT sleep(60)", "SHOW FULL PROCESSLIST"),
    }[server.scheme]
    with subprocess.Popen(server.client(database.name), stdin=subprocess.PIPE, text=True) as locker:
        locker.stdin.write(lock)
        locker.stdin.close()
        eventually(lambda: "sleep(60)" in server.execute(sessions), "the lock")
        command = target.import_command("mongooseim", database.url, "--finish")
        with subprocess.Popen(command, stderr=subprocess.PIPE, text=True) as importer:
            eventually(lambda: "offline_message" in server.execute(sessions), "the import to wait for the lock")
            yield importer


def test_closed_session_is_replaced(postgres, new_target):
    database = sql.create(postgres, sql.tables())
    with blocked_import(database, new_target(c.SETTINGS)) as importer:
        for event in "relation", "PgSleep":
            postgres.execute(f"SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE wait_event = '{event}'")
        _, errors = importer.communicate(timeout=TIMEOUT)
    assert importer.returncode == 0, errors


def test_source_stops_midway(database, new_target, log_in):
    target = new_target(c.SETTINGS)
    with blocked_import(database, target) as importer:
        database.server.stop()
        _, errors = importer.communicate(timeout=TIMEOUT)
    database.server.start()
    assert importer.returncode == 1
    assert f"{database.name}, table " in errors

    target.import_from("mongooseim", database.url, "--finish")
    assert log_in(target.start(), c.ROMEO, c.PASSWORD).mam().ids == [c.archive_id(2)]


def test_damaged_dump(tmp_path, new_target):
    tables = mnesia.tables() | {"custom": ["key value", (1, 2)]}
    tables["passwd"] += [((b"\xff", DOMAIN), "confidential"), (("odd", DOMAIN), 17)]
    dump, target = erlang.dump(tmp_path / "dump", tables), new_target(c.SETTINGS)
    losses = target.import_from("mongooseim", dump, "--dry-run", status=1)["losses"]
    assert sum(loss["count"] for loss in losses) == 3
    assert all(str(dump) in location for loss in losses for location in loss["locations"])

    dump.write_bytes(dump.read_bytes()[:-20])
    assert f"{dump}:" in failure(target, dump)
