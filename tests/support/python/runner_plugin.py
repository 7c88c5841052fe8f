"""A pytest plugin for the parts of tests/run: the option `--long`, the release of ports, and the lines that the runner reads."""
import pytest
from ports import release_ports, reserved_ports


@pytest.fixture(autouse=True)
def ports_of_test(request):
    """Releases the ports that a test has reserved.

    That includes those of a shared server which the test is the first to start. `free_port` skips them while it listens.
    """
    earlier = reserved_ports()
    yield
    # The shared browser's page keeps polling its port.
    if "browser" not in request.fixturenames:
        release_ports(reserved_ports() - earlier)


def pytest_addoption(parser):
    parser.addoption("--long", action="store_true", help="also run the tests that are marked `long`")


@pytest.hookimpl(trylast=True)
def pytest_configure(config):
    config.pluginmanager.register(Failures(config.pluginmanager.get_plugin("terminalreporter")))


class Failures:
    """Prints each failure at once, because a suite that is killed at its time limit prints no summary."""

    def __init__(self, terminal):
        self._terminal = terminal

    @pytest.hookimpl(trylast=True)
    def pytest_runtest_logreport(self, report):
        if report.failed:
            kind = "FAILED" if report.when == "call" else "ERROR"
            captured = "".join(f"--- {name}\n{text}\n" for name, text in report.sections)
            self._terminal.write(f"\n{kind} {report.nodeid}\n{report.longreprtext}\n{captured}", flush=True)


def pytest_collection_modifyitems(config, items):
    if not config.getoption("--long"):
        items[:] = [item for item in items if not item.get_closest_marker("long")]


def pytest_terminal_summary(terminalreporter, config):
    """Prints the totals in the form that tests/run reads."""
    for reason in {report.longrepr[2] for report in terminalreporter.stats.get("skipped", [])}:
        terminalreporter.write_line(f"skipped: {reason.removeprefix('Skipped: ')}")
    passed, failed, errors = (len(terminalreporter.stats.get(kind, [])) for kind in ("passed", "failed", "error"))
    terminalreporter.write_line(f"{config.rootpath.name}: {passed} passed, {failed + errors} failed")
