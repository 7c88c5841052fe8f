"""A connection URL has the same outcome in Meerkat as in psql. The rows are in urls.txt."""
import os
import re
import shutil
import subprocess
from dataclasses import dataclass
from pathlib import Path
from urllib.parse import quote

import pytest
import tls_files
from meerkat_tests.databases import PostgresServer
from meerkat_tests.programs import MEERKATCTL
from meerkat_tests.waiting import TIMEOUT
from ports import free_port

ROW = re.compile(r"(?P<short>\* )?(?P<psql>\w+) +(?:(?P<meerkat>tls|plain|refused) +)?(?:(?P<version>\d+)\+ +)?"
                 r"(?P<variables>(?:[A-Z]+=\S+ )*)(?P<url>.+)")
RULES = """
host all meerkat all scram-sha-256
hostssl all hostssl all scram-sha-256
hostnossl all hostnossl all scram-sha-256
host all "md5" all md5
host all "password" all password
host all "trust" all trust
hostssl all certified all cert
host all app,"odd@azure","a,b" all scram-sha-256
local all app scram-sha-256
"""
ROLES = """
CREATE DATABASE chat;
CREATE USER app PASSWORD 'DB-SECRET'; CREATE USER hostssl PASSWORD 'DB-SECRET'; CREATE USER hostnossl PASSWORD 'DB-SECRET';
CREATE USER password PASSWORD 'DB-SECRET'; CREATE USER "odd@azure" PASSWORD 'DB?SECRET+#1'; CREATE USER trust;
CREATE USER "a,b" PASSWORD 'DB-SECRET-\N{OTTER}'; CREATE USER certified;
SET password_encryption = md5; CREATE USER md5 PASSWORD 'DB-SECRET';
"""


@dataclass
class Row:
    certificate: str
    psql: str
    meerkat: str
    version: int
    variables: str
    url: str


def rows():
    certificate = None
    for line in Path(__file__).with_name("urls.txt").read_text().splitlines():
        if line.startswith("["):
            certificate = line.strip("[]")
        elif line and not line.startswith("#"):
            row = ROW.fullmatch(line)
            outcomes = row["psql"], row["meerkat"] or row["psql"]
            marks = [] if row["short"] else pytest.mark.long
            row = Row(certificate, *outcomes, int(row["version"] or 0), row["variables"], row["url"])
            yield pytest.param(row, id=f"{certificate} {row.variables}{row.url}", marks=marks)


class Table:
    """The server, and the directory in which the clients run."""

    def __init__(self, postgres, folder):
        self.postgres, self.folder, self.certificate = postgres, folder, None
        self.words = {"ENCODED_SOCKETS": quote(str(postgres.folder), safe=""), "SOCKETS": postgres.folder, "PORT": postgres.port,
                      "CLOSED": free_port(), "OWNER": postgres.folder.owner()}
        tls_files.create(folder)
        for name in "ca", "other":
            (folder / f"with-{name}/.postgresql").mkdir(parents=True)
            shutil.copy(folder / f"{name}.crt", folder / f"with-{name}/.postgresql/root.crt")
        (folder / "passwords").write_text("malformed-SECRET\nlocalhost:*:chat:app:DB-SECRET\n")
        (folder / "passwords").chmod(0o600)
        service = f"[chat]\nhost=localhost\nport={postgres.port}\nuser=app\npassword=DB-SECRET\ndbname=chat\n"
        (folder / "services").write_text(service)
        (folder / "meerkat.toml").write_text('storage.main = "postgres"')
        shutil.copy(folder / "ca.crt", postgres.folder)
        postgres.execute(f"{ROLES} ALTER SYSTEM SET ssl_ca_file = '{postgres.folder}/ca.crt'")
        (postgres.folder / "data/pg_hba.conf").write_text(RULES)

    def serve(self, certificate):
        if certificate == self.certificate:
            return
        self.certificate = certificate
        self.postgres.execute(f"ALTER SYSTEM SET ssl = {certificate != 'none'}")
        if certificate != "none":
            for name, suffix in ("certificate", "crt"), ("key", "key"):
                (self.postgres.folder / f"{name}.pem").write_text((self.folder / f"{certificate}.{suffix}").read_text())
        self.postgres.stop()
        self.postgres.start()

    def expand(self, text):
        text = text.replace("~", "postgres://app:DB-SECRET@localhost:PORT/chat")
        return re.sub(rf"\b({'|'.join(self.words)})\b", lambda word: str(self.words[word[0]]), text)

    def run(self, row, command):
        """Returns how the server's log says that the command connected, and the command's output."""
        self.serve(row.certificate)
        environment = {"PATH": os.environ["PATH"], "HOME": str(self.folder), "SSL_CERT_FILE": "system.crt",
                       **dict(pair.split("=") for pair in self.expand(row.variables).split())}
        if command[0] == MEERKATCTL:
            environment |= {"MEERKAT_CONFIG": "meerkat.toml", "MEERKAT_DATA": "data"}
            environment["MEERKAT__STORAGE__POSTGRES__URL"] = "postgres://" if "import" in command else self.expand(row.url)
        log = self.postgres.folder / "log"
        start = log.stat().st_size
        done = subprocess.run(command, cwd=self.folder, env=environment, capture_output=True, text=True, timeout=TIMEOUT)
        output = done.stdout + done.stderr
        # The database is empty, which an import finds out once it is connected.
        if done.returncode and "unknown schema" not in output:
            return "refused", output
        login = re.findall(r"connection authorized: .*", log.read_bytes()[start:].decode())[-1]
        return "tls" if "SSL enabled" in login else "plain", output


@pytest.fixture(scope="module")
def table(programs, tmp_path_factory):
    with PostgresServer(programs, "log_connections = on") as postgres:
        yield Table(postgres, tmp_path_factory.mktemp("urls"))


@pytest.mark.parametrize("row", list(rows()))
def test_store_has_the_outcome_of_psql(table, row):
    postgres = table.postgres
    if row.version <= postgres.version:
        outcome, output = table.run(row, [postgres.programs / "psql", "-Xwc", "SELECT", table.expand(row.url)])
        assert outcome == row.psql, output
    # Only direct TLS needs a newer server too.
    expected = "refused" if "sslnegotiation" in row.url and row.version > postgres.version else row.meerkat
    outcome, output = table.run(row, [MEERKATCTL, "db", "status"])
    assert outcome == expected, output
    assert "SECRET" not in output
    assert outcome != "refused" or "storage.postgres.url" in output


@pytest.mark.long
@pytest.mark.parametrize("row", list(rows()))
def test_import_has_the_outcome_of_psql(table, row):
    # An import also reads from a standby, so it honours target_session_attrs.
    is_refused = "=standby" in row.url or ("sslnegotiation" in row.url and row.version > table.postgres.version)
    outcome, output = table.run(row, [MEERKATCTL, "import", "ejabberd", "--dry-run", table.expand(row.url)])
    assert outcome == ("refused" if is_refused else row.meerkat), output
    assert "SECRET" not in output
