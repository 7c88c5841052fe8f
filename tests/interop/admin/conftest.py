"""The fixtures that all tests share."""
import pytest
from support.server import Server
from support.xmpp import Sessions


def pytest_addoption(parser):
    parser.addoption("--long", action="store_true", help="also run the tests that are marked `long`")


def pytest_collection_modifyitems(config, items):
    if not config.getoption("--long"):
        items[:] = [item for item in items if not item.get_closest_marker("long")]


def pytest_terminal_summary(terminalreporter):
    """Prints the totals in the form that tests/run reads."""
    passed, failed, errors = (len(terminalreporter.stats.get(kind, [])) for kind in ("passed", "failed", "error"))
    terminalreporter.write_line(f"admin: {passed} passed, {failed + errors} failed")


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
def log_in():
    """Logs an account in with slixmpp: `log_in(account)`. The sessions end with the test."""
    with Sessions() as sessions:
        yield sessions.log_in
