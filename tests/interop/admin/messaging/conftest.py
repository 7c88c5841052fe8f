"""The callers of the GraphQL API."""
import pytest
from meerkat_tests import http
from meerkat_tests.server import DOMAIN
from support.graphql import GraphQL


@pytest.fixture(scope="session")
def admin(server):
    return GraphQL(server)


@pytest.fixture(scope="session")
def domain_admin(server):
    """Has the rights that the listener for domain admins gives: the role `manage` for one domain."""
    return GraphQL(server, http.bearer(server.create_token("manage", DOMAIN)))


@pytest.fixture(params=["admin", pytest.param("domain_admin", marks=pytest.mark.long)])
def api(request):
    """MongooseIM's suites run most cases for both."""
    return request.getfixturevalue(request.param)
