"""The fixtures of the tests of /admin/."""
import pytest
from meerkat_tests.server import Server
from support.admin_site import ENABLED, Administrator


@pytest.fixture(scope="session")
def site(tmp_path_factory):
    with Server(tmp_path_factory.mktemp("admin-site"), ENABLED) as shared:
        shared.admin = shared.account("admin", is_exact=True)
        yield shared
        shared.assert_no_secrets_in_log()


@pytest.fixture
def administrator(site):
    return Administrator.signed_in(site.admin)
