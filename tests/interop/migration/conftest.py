"""The fixtures that all tests share."""
from collections.abc import Iterator

import pytest
from meerkat_tests.databases import Database, MariaDbServer, PostgresServer

pytest.register_assert_rewrite("moving")

from moving.client import Clients  # noqa: E402
from moving.target import Target  # noqa: E402


DATABASES: list[Database] = []


class RecordingPostgres(PostgresServer):
    def create_database(self) -> Database:
        DATABASES.append(super().create_database())
        return DATABASES[-1]


@pytest.fixture(autouse=True)
def drop_databases() -> Iterator[None]:
    """Drops a test's PostgreSQL databases. Each has 500 files, and deleting all at the end can take minutes."""
    # Fixtures of a wider scope have already created theirs.
    kept = len(DATABASES)
    yield
    while len(DATABASES) > kept:
        database = DATABASES.pop()
        database.server.execute(f"DROP DATABASE {database.name} WITH (FORCE)")


@pytest.fixture(scope="session")
def postgres():
    """A PostgreSQL server that all tests share. Each test creates its own databases."""
    with RecordingPostgres() as server:
        yield server


@pytest.fixture(scope="session")
def mariadb():
    """A MariaDB server that all tests share. Each test creates its own databases."""
    with MariaDbServer() as server:
        yield server


@pytest.fixture
def new_target(request, tmp_path):
    """Configures a Meerkat with an empty store, "sqlite" or "postgres", and does not start it. It stops with the test."""
    targets = []

    def create(settings=None, store="sqlite"):
        url = request.getfixturevalue("postgres").create_database().url if store == "postgres" else None
        targets.append(Target(tmp_path / f"target-{len(targets)}", settings, url))
        return targets[-1]

    yield create
    for target in targets:
        target.stop()
    for target in targets:
        target.assert_no_secrets_in_log()


@pytest.fixture
def log_in():
    """Logs an account in with slixmpp: `log_in(server, jid, password)`. The sessions end with the test."""
    with Clients() as clients:
        yield clients.log_in
