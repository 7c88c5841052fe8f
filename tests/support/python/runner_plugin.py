"""A pytest plugin for the parts of tests/run: the option `--long`, and the closing line."""


def pytest_addoption(parser):
    parser.addoption("--long", action="store_true", help="also run the tests that are marked `long`")


def pytest_collection_modifyitems(config, items):
    if not config.getoption("--long"):
        items[:] = [item for item in items if not item.get_closest_marker("long")]


def pytest_terminal_summary(terminalreporter, config):
    """Prints the totals in the form that tests/run reads."""
    passed, failed, errors = (len(terminalreporter.stats.get(kind, [])) for kind in ("passed", "failed", "error"))
    terminalreporter.write_line(f"{config.rootpath.name}: {passed} passed, {failed + errors} failed")
