"""Deep, wide and oversized requests are refused before any operation runs."""
import http.client

import pytest
from meerkat_tests.server import DOMAIN, unique
from support.graphql import PATH, GraphQL


def repeated(template, count):
    return " ".join(template.replace("#", str(number)) for number in range(count))


def doubling_fragments(type_name, nest, leaf, levels):
    """Returns fragments of which each uses the next one twice."""
    each = [f"fragment F{n} on {type_name} {{ {nest.replace('#', f'...F{n + 1}')} }}" for n in range(levels)]
    return " ".join([*each, f"fragment F{levels} on {type_name} {{ {leaf} }}"])


COUNT = f'c#: countUsers(domain: "{DOMAIN}")'
TOO_COMPLEX = {
    "tokens": "{" + "__typename " * 20_000 + "}",
    "levels of nesting": "{ a " * 1_000 + "}" * 1_000,
    "levels of fields": '{ __type(name: "JID") { ' + "ofType { " * 25 + "name" + " }" * 27,
    "operations": f"{{ account {{ {repeated(COUNT, 101)} }} }}",
    "fields and fragments": f"{{ {repeated('a#: checkAuth { ...F }', 100)} }} "
                            f"fragment F on AdminAuthInfo {{ {repeated('b#: domain', 100)} }}",
    "bytes in an alias": "{ " + "a" * 200 + ": __typename }",
    "introspection aliases": f"{{ __schema {{ {repeated('t#: types { name }', 11)} }} }}",
    "introspection fields": f"{{ {repeated('s#: __schema { ...F }', 200)} }} fragment F on __Schema {{ types {{ kind name }} }}",
    "nested lists": "{ __schema { types { " + "fields { type { " * 3 + "name" + " }" * 9,
}


def assert_refused(response, reason=""):
    [error] = response.json["errors"]
    assert (response.status, error["extensions"]["code"]) == (400, "limit") and reason in error["message"], error


@pytest.mark.parametrize("reason", TOO_COMPLEX)
def test_a_limit_is_named(server, reason):
    assert_refused(GraphQL(server).post(TOO_COMPLEX[reason]), reason)


@pytest.mark.long
def test_a_hundred_operations_run(server):
    response = GraphQL(server).post(f"{{ account {{ {repeated(COUNT, 100)} }} }}")
    assert len(response.json["data"]["account"]) == 100 and "errors" not in response.json


@pytest.mark.long
def test_operations_are_counted_after_fragments_are_expanded(server):
    name, api = unique("wide"), GraphQL(server)
    register = f'r#: registerUser(domain: "{DOMAIN}", username: "{name}", password: "x") {{ jid }}'
    fragment = f"fragment F on AccountAdminMutation {{ {repeated(register, 11)} }}"
    assert_refused(api.post(f"mutation {{ {repeated('a#: account { ...F }', 10)} }} {fragment}"), "operations")
    assert not api.query("account.checkUser", "exist", user=f"{name}@{DOMAIN}").value["exist"]


@pytest.mark.long
def test_exponential_fragments_end_quickly(server):
    api = GraphQL(server, {})
    nested = doubling_fragments("__Type", "a: ofType { # } b: ofType { # }", "name", 40)
    assert_refused(api.post(f'{{ __type(name: "JID") {{ ...F0 }} }} {nested}'))
    flat = doubling_fragments("AdminQuery", "# #", "__typename", 40)
    assert api.post(f"{{ ...F0 }} {flat}").json == {"data": {"__typename": "AdminQuery"}}


@pytest.mark.long
def test_a_long_chain_of_fragments_is_refused(server):
    chain = doubling_fragments("AdminQuery", "#", "__typename", 800)
    assert_refused(GraphQL(server).post(f"{{ ...F0 }} {chain}"))


@pytest.mark.long
def test_deep_values_are_refused(server):
    api = GraphQL(server)
    assert_refused(api.post("{ mnesia { systemInfo(keys: " + "[" * 5_000 + "]" * 5_000 + ") { __typename } } }"))
    assert api.post("{ __typename }", "[" * 100_000).json["errors"][0]["extensions"]["code"] == "variables_invalid_json"
    assert api.mutate("stanza.sendStanza", "id", stanza="<a>" * 20_000 + "</a>" * 20_000).rejection == (400, "input_coercion")


@pytest.mark.long
def test_a_variable_cannot_be_multiplied(server):
    query = "query($k: String!) { mnesia { systemInfo(keys: [" + "$k," * 1_000 + "]) { __typename } } }"
    assert_refused(GraphQL(server).post(query, {"k": "k" * 200_000}), "expanded variables")


def test_a_large_document_needs_credentials(server):
    query = "{ __typename } #" + "x" * 10_000
    assert GraphQL(server, {}).post(query).status == 401
    assert GraphQL(server).post(query).status == 200


@pytest.mark.long
def test_an_oversized_body_is_refused_before_it_is_sent(server):
    api = GraphQL(server)
    connection = http.client.HTTPConnection("127.0.0.1", api.port, timeout=30)
    connection.request("POST", PATH, headers={**api.headers, "Content-Length": str(2 << 20)})
    assert connection.getresponse().status == 413
    connection.close()


@pytest.mark.long
def test_aliases_cannot_inflate_a_response(server):
    fields = repeated("k#" + "x" * 120 + ": key", 500)
    query = "query($k: [String!]) { mnesia { systemInfo(keys: $k) { ... on MnesiaListResponse {" + fields + "} } } __typename }"
    response = GraphQL(server).post(query, {"k": ["db_nodes"] * 5_000}).json
    assert response["data"] == {"mnesia": {"systemInfo": None}, "__typename": "AdminQuery"}
    assert [(error["path"], error["extensions"]["code"]) for error in response["errors"]] == [(["mnesia", "systemInfo"], "limit")]
