"""Broken installations, for which `doctor` must not say `ok`."""

import shutil
import sqlite3
from contextlib import closing

import pytest
from meerkat_tests.databases import PostgresServer
from meerkat_tests.server import Server
from support.client_ca import ClientCa
from support.findings import findings, has, local

pytestmark = pytest.mark.long


@pytest.fixture
def stopped(name_server, tmp_path):
    """Returns the findings of one check without a running server."""
    server = Server(tmp_path / "stopped")

    def diagnose(check, settings):
        server.configure(local(name_server, settings))
        return findings(server, check, is_running=False)

    return diagnose


@pytest.fixture
def junk(tmp_path):
    (tmp_path / "junk").write_text("junk\n")
    return tmp_path / "junk"


def test_file_that_fails_the_start_is_reported(stopped, junk):
    assert has(stopped("configuration", {"s2s": {"ca": str(junk)}}), "failed", "s2s.ca")


def test_directory_that_cannot_be_created_is_reported(stopped, junk):
    found = stopped("disk", {"storage": {"sqlite": {"path": f"{junk}/database/meerkat.db"}, "disk": {"path": str(junk)}}})
    assert has(found, "failed", f"{junk}/database cannot be created") and has(found, "failed", f"{junk} cannot be created")


def test_database_of_another_program_is_reported(stopped, tmp_path):
    with closing(sqlite3.connect(tmp_path / "other.db")) as database:
        database.execute("CREATE TABLE users (name)")
    assert has(stopped("sqlite", {"storage": {"sqlite": {"path": str(tmp_path / "other.db")}}}), "failed", "another program")


def test_expired_intermediate_certificate_is_reported(stopped, tmp_path, monkeypatch):
    root = ClientCa(tmp_path / "root")
    middle = ClientCa(tmp_path / "middle", root)
    monkeypatch.setenv("SSL_CERT_FILE", str(root.pem))
    own = middle.issue("DNS:localhost", usage="extendedKeyUsage=serverAuth")
    settings = {"tls": {"certificates": [{"certificate": str(own), "key": str(own)}]}}
    assert not has(stopped("certificate localhost", settings), "warning", "")
    middle.openssl("x509", "-x509toreq", "-copy_extensions", "copy", "-in", "ca.pem", "-signkey", "ca.key", "-out", "again")
    past = ["-startdate", "20200101000000Z", "-enddate", "20200201000000Z"]
    expired = root.openssl("ca", "-config", "ca.cnf", "-batch", "-notext", "-in", middle.folder / "again", *past)
    own.write_bytes(own.read_bytes().replace(middle.chain, expired))
    assert has(stopped("certificate localhost", settings), "warning", "expired")


def test_running_server_reports_what_has_changed_under_it(start_server, name_server, tmp_path):
    ca, spam = ClientCa(tmp_path / "partners"), tmp_path / "spam.txt"
    spam.write_text("".join(f"spam{number}.example\n" for number in range(30)))
    modules = {"push": {"ca": str(ca.pem)}, "spam": {"list": [{"file": str(spam)}]}}
    server = start_server(local(name_server, {"general": {"admins": ["admin@localhost"]}, "modules": modules}))
    server.ctl("account", "banUser", "--user", server.account("admin", "localhost", is_exact=True).jid, "--reason", "left")
    assert findings(server, "administrator") == ["warning: admin@localhost is banned"]

    spam.write_text("spam1.example\n<html> <body>\n")
    assert has(findings(server, f"spam list {spam}"), "warning", "in line 2")
    spam.write_text("<html> <body>\n")
    assert has(findings(server, f"spam list {spam}"), "warning", "in line 1")

    ca.pem.write_text("truncated")
    assert has(findings(server, "configuration"), "warning", "modules.push.ca")

    (server.data / "meerkat.db").rename(tmp_path / "moved.db")
    [finding] = findings(server, "sqlite")
    assert finding.startswith("failed") and "deleted or moved" in finding
    shutil.copy(tmp_path / "moved.db", server.data / "meerkat.db")
    [finding] = findings(server, "sqlite")
    assert finding.startswith("failed") and "was replaced" in finding
    (tmp_path / "moved.db").rename(server.data / "meerkat.db")
    assert not has(findings(server, "sqlite"), "failed", "")

    server.stop()
    with closing(sqlite3.connect(server.data / "meerkat.db")) as database:
        database.execute("CREATE TABLE meerkat_import (one)")
    assert has(findings(server, "sqlite", is_running=False), "failed", "import")


def test_postgres_that_a_server_cannot_use_is_reported(stopped, start_server, name_server):
    def storage(url):
        return {"storage": {"main": "postgres", "postgres": {"url": url}}}

    with PostgresServer() as postgres:
        database = postgres.create_owned_database()
        database.execute("CREATE TABLE prosody (one integer)")
        assert has(stopped("postgres", storage(database.url)), "failed", "another XMPP server")
        database.execute("DROP TABLE prosody")

        start_server(local(name_server, storage(database.url))).stop()
        assert all(one.startswith("ok") or "fsync" in one for one in stopped("postgres", storage(database.url)))
        database.execute(f"REVOKE INSERT ON roster FROM {database.user}")
        assert has(stopped("postgres", storage(database.url)), "warning", "the tables roster")
        for table, text in (("meerkat_import", "import"), ("meerkat_copy", "unfinished copy")):
            database.execute(f"CREATE TABLE {table} (one integer)")
            assert has(stopped("postgres", storage(database.url)), "failed", text)
