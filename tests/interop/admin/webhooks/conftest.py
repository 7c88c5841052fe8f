"""Receivers and a PostgreSQL server for the tests of webhooks."""
import pytest
from meerkat_tests.databases import PostgresServer
from support.webhook_receiver import Receiver


@pytest.fixture
def start_receiver():
    started = []

    def start(*arguments, **options):
        started.append(Receiver(*arguments, **options))
        return started[-1]

    yield start
    for receiver in started:
        receiver.close()


@pytest.fixture
def postgres_url():
    with PostgresServer() as server:
        yield f"postgres://{server.user}:{server.password}@127.0.0.1:{server.port}/postgres?sslmode=disable"
