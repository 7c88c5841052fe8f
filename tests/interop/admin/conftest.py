"""The fixtures that all tests share."""
import pytest
from meerkat_tests.databases import PostgresServer
from meerkat_tests.dns import EmptyNameServer
from meerkat_tests.programs import TEST_BUILD
from meerkat_tests.server import Server
from meerkat_tests.xmpp import Sessions
from support.browser import Browser
from support.generated_client import generate


@pytest.fixture(scope="session")
def server(tmp_path_factory):
    """A server that all tests share, so each test must use its own accounts and rooms."""
    with Server(tmp_path_factory.mktemp("shared")) as shared:
        yield shared
        shared.assert_no_secrets_in_log()


@pytest.fixture
def start_server(tmp_path):
    """Starts further servers, with changes to the default configuration. They stop at the end of the test."""
    started = []

    def start(settings=None):
        started.append(Server(tmp_path / f"server-{len(started)}", settings))
        return started[-1].start()

    yield start
    for own in started:
        own.stop()
        own.assert_no_secrets_in_log()


@pytest.fixture
def short_minutes(monkeypatch):
    """Shortens the minutes of the servers that the test starts. Only a debug build can do this."""
    monkeypatch.setenv("MEERKAT_TESTS_SHORT_MINUTES", "1")
    monkeypatch.setattr(Server, "program", TEST_BUILD / "meerkat")


@pytest.fixture(scope="session")
def name_server():
    with EmptyNameServer() as running:
        yield running


@pytest.fixture(scope="session")
def browser():
    with Browser() as running:
        yield running


@pytest.fixture
def postgres_url():
    with PostgresServer() as server:
        yield f"postgres://{server.user}:{server.password}@127.0.0.1:{server.port}/postgres?sslmode=disable"


@pytest.fixture
def log_in():
    """Logs an account in with slixmpp: `log_in(account)`. The sessions end with the test."""
    with Sessions() as sessions:
        yield sessions.log_in


@pytest.fixture(scope="session")
def generated_client(tmp_path_factory):
    """The directory with the generated package `meerkat_admin_api_client`, which tests can then import."""
    folder = tmp_path_factory.mktemp("client")
    generate(folder)
    with pytest.MonkeyPatch.context() as patch:
        patch.syspath_prepend(folder)
        yield folder
