"""Domains, domain admins and the lists of nodes in a cluster."""
import pytest
from meerkat_tests import http
from meerkat_tests.waiting import eventually
from support.clusters import running_cluster
from support.graphql import GraphQL

pytestmark = pytest.mark.long
NAMES = [f"node{number}@127.0.0.1" for number in range(3)]


@pytest.fixture(scope="module")
def nodes(tmp_path_factory):
    with running_cluster(tmp_path_factory, NAMES) as servers:
        yield servers


def test_a_domain_and_its_admin_work_on_every_node(nodes):
    apis, shop = [GraphQL(node) for node in nodes], {"domain": "shop.example", "hostType": "default"}
    admins = [GraphQL(node, http.basic("admin@shop.example", "first"), "graphql-domain") for node in nodes]
    assert apis[0].mutate("domain.addDomain", "status", **shop).value
    assert apis[1].mutate("domain.setDomainPassword", domain="shop.example", password="first").value
    for number, admin in enumerate(admins):
        assert admin.mutate("account.registerUser", "jid", domain="shop.example", password="x").value
        assert admin.query("account.countUsers", domain="shop.example").value == number + 1
    assert admins[0].mutate("domain.setDomainPassword", domain="shop.example", password="second").value
    for admin in admins:
        assert admin.query("account.countUsers", domain="shop.example").rejection == (401, "wrong_credentials")
    # One node carries out a removal, so two of these wait for another node.
    for api in apis:
        assert api.mutate("domain.removeDomain", "status", **shop).value == {"status": "DELETED"}
        assert api.mutate("domain.addDomain", "status", **shop).value


def test_a_node_that_is_down_is_listed_and_removed(nodes):
    api = GraphQL(nodes[0])

    def listed(field):
        return sorted(api.query("cets.systemInfo", field).value[field])

    eventually(lambda: listed("joinedNodes") == NAMES, "all nodes to join")
    assert api.mutate("server.removeNode", node=NAMES[2]).code == "bad_request"
    nodes[2].process.kill()
    eventually(lambda: listed("unavailableNodes") == NAMES[2:], "the node to be down")
    values = api.query("mnesia.systemInfo", "... on MnesiaListResponse { key result }").value
    assert {value["key"]: sorted(value["result"]) for value in values} == {"db_nodes": NAMES, "running_db_nodes": NAMES[:2]}
    eventually(lambda: api.mutate("server.removeNode", node=NAMES[2]).data, "a leader to remove the node")
    eventually(lambda: listed("discoveredNodes") == NAMES[:2], "the node to be removed")
