"""The fixtures of the console's tests."""
import pytest
from meerkat_tests.server import Server


@pytest.fixture(scope="session")
def site(tmp_path_factory, name_server):
    """The shared server of these tests. The overview runs `doctor`, so it needs a name server of its own."""
    with Server(tmp_path_factory.mktemp("console"), {"general": {"name_servers": [name_server.address]}}) as shared:
        yield shared
        shared.assert_no_secrets_in_log()


@pytest.fixture
def console(site, browser):
    browser.sign_in(site)
    return browser
