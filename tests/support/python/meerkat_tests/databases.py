"""Temporary PostgreSQL and MariaDB servers. Both offer TLS."""
import getpass
import shutil
import subprocess
import tempfile
from dataclasses import dataclass, replace
from pathlib import Path

import trustme
from ports import free_port

from .postgres import Postgres
from .server import unique
from .waiting import TIMEOUT, eventually


@dataclass(frozen=True)
class Database:
    server: "DatabaseServer"
    name: str
    port: int
    user: str
    password: str
    host = "127.0.0.1"

    @property
    def url(self):
        return f"{self.server.scheme}://{self.user}:{self.password}@{self.host}:{self.port}/{self.name}"

    def execute(self, sql):
        """Runs statements, and returns their rows as lines with tabs."""
        return self.server.execute(sql, self.name)

    def load(self, path):
        self.execute(Path(path).read_text())

    def read_only_url(self):
        """Creates a user that may only read the existing tables."""
        reader = replace(self, user=unique("reader"), password="password-of-the-reader")
        self.execute(self.server.create_reader.format(reader))
        return reader.url


class DatabaseServer:
    def create_database(self):
        name = unique("test")
        self.execute(f"CREATE DATABASE {name}")
        return Database(self, name, self.port, self.user, self.password)

    def execute(self, sql, database=None):
        done = subprocess.run(self.client(database), input=sql, capture_output=True, text=True, timeout=4 * TIMEOUT)
        assert done.returncode == 0, done.stderr
        return done.stdout.strip()


class PostgresServer(Postgres, DatabaseServer):
    scheme = "postgres"
    create_reader = "CREATE USER {0.user} PASSWORD '{0.password}'; GRANT SELECT ON ALL TABLES IN SCHEMA public TO {0.user}"

    def client(self, database):
        url = Database(self, database or "postgres", self.port, self.user, self.password).url
        return [self.programs / "psql", "-XqAt", "-F", "\t", "-v", "ON_ERROR_STOP=1", url]


class MariaDbServer(DatabaseServer):
    scheme, user, password = "mysql", "meerkat", "secret"
    create_reader = "CREATE USER {0.user} IDENTIFIED BY '{0.password}'; GRANT SELECT ON {0.name}.* TO {0.user}"

    def __enter__(self):
        self.folder, self.port = Path(tempfile.mkdtemp(prefix="mariadb-")), free_port()
        trustme.CA().issue_cert("localhost").private_key_and_cert_chain_pem.write_to_path(self.folder / "tls.pem")
        self._options = ["--no-defaults", f"--datadir={self.folder}/data", "--skip-name-resolve", "--debug-no-sync",
                         "--innodb-log-file-size=8M", "--innodb-flush-log-at-trx-commit=0", "--innodb-flush-method=nosync"]
        install = ["mariadb-install-db", *self._options, "--skip-test-db", "--auth-root-authentication-method=normal"]
        subprocess.run(install, check=True, capture_output=True)
        self.start()
        self.execute(f"CREATE USER {self.user} IDENTIFIED BY '{self.password}'; GRANT ALL ON *.* TO {self.user}")
        return self

    def __exit__(self, *_):
        self.stop()
        shutil.rmtree(self.folder)

    def start(self):
        # `setpriv` ends the server even if the tests are killed.
        command = ["setpriv", "--pdeathsig=KILL", "/usr/sbin/mariadbd", *self._options, f"--user={getpass.getuser()}",
                   f"--bind-address={Database.host}", f"--port={self.port}", f"--socket={self.folder}/socket",
                   f"--ssl-cert={self.folder}/tls.pem", f"--ssl-key={self.folder}/tls.pem", "--character-set-server=utf8mb4"]
        with open(self.folder / "log", "wb") as log:
            self.process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        eventually(self._is_ready, "MariaDB to start")

    def stop(self):
        self.process.terminate()
        self.process.wait(TIMEOUT)

    def client(self, database):
        return ["mariadb", "--no-defaults", f"--socket={self.folder}/socket", "--user=root", "--skip-ssl", "--batch",
                "--skip-column-names", "--default-character-set=utf8mb4", database or "mysql"]

    def _is_ready(self):
        log = (self.folder / "log").read_text()
        assert self.process.poll() is None, log
        return "ready for connections" in log
