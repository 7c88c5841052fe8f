"""The callers of the GraphQL API."""
import pytest
from support import http
from support.graphql import GraphQL
from support.server import DOMAIN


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
