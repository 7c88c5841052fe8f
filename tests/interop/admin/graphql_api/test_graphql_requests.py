"""The HTTP behavior of /api/graphql.

The statuses and codes are from MongooseIM's src/graphql/mongoose_graphql_{handler,errors,scalar}.erl, and from
src/graphql_err.erl of its library graphql-erlang.
"""
import json
import sqlite3
from contextlib import closing
from pathlib import Path
from urllib.parse import urlencode

import graphql
import pytest
from meerkat_tests import http
from meerkat_tests.server import BACKEND, DOMAIN, Server, unique
from support import graphql_shapes
from support.graphql import PATH, GraphQL
from support.rooms import MUC_SERVICE, light_room, muc_room

CHECK_AUTH = "{ checkAuth { domain authType authStatus } }"
CHECK_USER = "query Check($user: JID!) { account { checkUser(user: $user) { exist } } }"
NO_SUCH_USER = {"data": {"account": {"checkUser": {"exist": False}}}}
NOBODY = f"nobody@{DOMAIN}"


@pytest.fixture
def api(server):
    return GraphQL(server)


def rejection(response):
    assert "data" not in response.json, response.json
    [error] = response.json["errors"]
    return response.status, error["extensions"]["code"]


def get(api, **parameters):
    return http.request(api.port, "GET", f"{PATH}?{urlencode(parameters)}", headers=api.headers)


def register(name, alias="registerUser"):
    return f'{alias}: registerUser(domain: "{DOMAIN}", username: "{name}", password: "x") {{ jid }}'


def exists(api, name):
    return api.query("account.checkUser", "exist", user=f"{name}@{DOMAIN}").value["exist"]


def test_check_auth_describes_the_credentials(server):
    """big_tests/tests/graphql_SUITE.erl"""
    def describe(headers):
        return list(GraphQL(server, headers).post(CHECK_AUTH).json["data"]["checkAuth"].values())

    assert describe({}) == [None, None, "UNAUTHORIZED"]
    assert describe(http.basic(*BACKEND)) == [None, "ADMIN", "AUTHORIZED"]
    assert describe(http.bearer(server.token)) == [None, "ADMIN", "AUTHORIZED"]
    assert describe(http.bearer(server.create_token("manage", DOMAIN))) == [DOMAIN, "DOMAIN_ADMIN", "AUTHORIZED"]
    assert rejection(GraphQL(server, http.basic("graphql", "wrong")).post(CHECK_AUTH)) == (401, "wrong_credentials")


@pytest.mark.parametrize("query", [
    '{ checkAuth { authStatus } account { countUsers(domain: "example.com") } }',
    "{ ...F } fragment F on AdminQuery { checkAuth: server { getCookie } }",
    "mutation { __typename }",
])
def test_everything_else_needs_credentials(server, query):
    assert rejection(GraphQL(server, {}).post(query)) == (401, "no_permissions")


@pytest.mark.long
def test_a_client_is_built_from_introspection_without_credentials(server):
    response = GraphQL(server, {}).post(graphql.get_introspection_query())
    schema = graphql.build_client_schema(response.json["data"])
    assert graphql.validate_schema(schema) == []
    assert graphql_shapes.shapes(schema) == graphql_shapes.read(Path(__file__).with_name("mongooseim_admin_shapes.txt"))


def test_introspection_mixes_with_operations(api):
    query = 'query($n: String!) { __typename t: __type(name: $n) { kind } account { __typename } }'
    assert api.post(query, {"n": "JID"}).json == {
        "data": {"__typename": "AdminQuery", "t": {"kind": "SCALAR"}, "account": {"__typename": "AccountAdminQuery"}}
    }


def test_variables_are_an_object_or_a_string(api):
    variables = {"user": NOBODY}
    assert api.post(CHECK_USER, variables).json == NO_SUCH_USER
    assert api.post(CHECK_USER, json.dumps(variables)).json == NO_SUCH_USER
    assert get(api, query=CHECK_USER, variables=json.dumps(variables), operationName="Check").json == NO_SUCH_USER
    assert api.post(CHECK_AUTH, "null").status == 200
    # The document is cached by now, but its variables are not.
    assert rejection(api.post(CHECK_USER, {"user": None})) == (400, "missing_non_null_param")


def test_a_null_variable_is_an_absent_argument(server, api):
    server.account()
    query = 'query($limit: PosInt = 1, $index: NonNegInt) { account { listUsers(domain: "%s", limit: $limit, index: $index) } }'
    assert len(api.post(query % DOMAIN, {"limit": None, "index": None}).json["data"]["account"]["listUsers"]) == 1


def test_operation_name_selects_the_operation(api):
    """test/mongoose_graphql_SUITE.erl"""
    query = "query A { a: __typename } query B { b: __typename }"
    assert api.post(query, operationName="B").json == {"data": {"b": "AdminQuery"}}
    assert rejection(api.post(query, operationName="C")) == (400, "operation_not_found")
    assert rejection(api.post(query, operationName=None)) == (200, "more_than_one_operation")


def test_aliases_fragments_and_directives_keep_their_order(api):
    query = """
        query($user: JID!, $yes: Boolean!, $unused: Int) {
          account { z: checkUser(user: $user) { ...Found } skipped: checkUser(user: $user) @skip(if: $yes) { exist } }
          ... on AdminQuery { account { a: checkUser(user: $user) { exist @include(if: $yes) message @include(if: false) } } }
          account { z: checkUser(user: $user) { __typename } }
        }
        fragment Found on CheckUserPayload { found: exist }
        fragment Unused on CheckUserPayload { message }
    """
    assert api.post(query, {"user": NOBODY, "yes": True}).body == (
        b'{"data":{"account":{"z":{"found":false,"__typename":"CheckUserPayload"},"a":{"exist":false}}}}'
    )


def test_mutations_run_in_order_and_fail_separately(api):
    name = unique("ordered")
    remove = f'removeUser(user: "{name}@{DOMAIN}") {{ jid }}'
    response = api.post(f"mutation {{ all: account {{ {register(name, 'a')} {register(name, 'b')} {remove} }} }}")
    jid = {"jid": f"{name}@{DOMAIN}"}
    assert (response.status, response.json["data"]) == (200, {"all": {"a": jid, "b": None, "removeUser": jid}})
    assert [(error["path"], error["extensions"]) for error in response.json["errors"]] == [
        (["all", "b"], {"code": "exists", **jid})
    ]


def test_an_invalid_argument_prevents_earlier_mutations(api):
    name = unique("never")
    response = api.post(f"mutation {{ account {{ {register(name, 'a')} {register('@', 'b')} }} }}")
    assert rejection(response) == (400, "input_coercion")
    assert not exists(api, name)


@pytest.mark.long
def test_a_failed_non_null_field_nulls_its_category(start_server):
    """`hostTypes` is non-null, and fails if the record of a domain is corrupt."""
    server = start_server()
    server.call("domain/add", domain="corrupt.example")
    with closing(sqlite3.connect(server.data / "meerkat.db")) as database, database:
        assert database.execute("UPDATE item SET value = ? WHERE collection = 'domain'", [b"{"]).rowcount == 1
    response = GraphQL(server).post("{ server { getLoglevel hostTypes { name } } checkAuth { authStatus } }").json
    assert response["data"] == {"server": None, "checkAuth": {"authStatus": "AUTHORIZED"}}
    assert [error["path"] for error in response["errors"]] == [["server", "hostTypes"]]


@pytest.mark.parametrize("call", [
    'account { registerUser(domain: "example.com", username, password: "x") { jid } }',
    'last { removeOldUsers(domain, timestamp: "1971-01-01T00:00:00Z") { jid } }',
    'roster { addContacts(user: "a@example.com", contacts: [{jid: "b@example.com", groups}]) }',
    "__typename @skip(if: false, other)",
])
def test_an_argument_or_field_without_a_value_is_a_syntax_error(api, call):
    """src/graphql_parser.yrl"""
    response = api.post(f"mutation($domain: DomainName) {{\n{call} }}", {"domain": DOMAIN})
    assert rejection(response) == (400, "parser_error")
    assert [place["line"] for place in response.json["errors"][0]["locations"]] == [2]


def test_members_of_a_union_may_have_different_types_under_one_name(api):
    """src/graphql_validate.erl has no rule for merging fields."""
    members = " ".join(f"... on Mnesia{kind}Response {{ result key }}" for kind in ("String", "List", "Int"))
    response = api.post(f'{{ mnesia {{ systemInfo(keys: ["db_nodes"]) {{ {members} }} }} }}').json
    [entry] = response["data"]["mnesia"]["systemInfo"]
    assert (entry["key"], len(entry["result"])) == ("db_nodes", 1)
    assert rejection(api.post("{ server { a: getLoglevel a: getCookie } }")) == (400, "validation_error")


def test_a_variable_of_the_item_type_is_a_list_with_one_item(api):
    """`sub_input_` in src/graphql_check.erl"""
    query = "query($key: %s) { mnesia { systemInfo(keys: $key) { ... on MnesiaListResponse { key } } } }"
    assert api.post(query % "String!", {"key": "db_nodes"}).json == {"data": {"mnesia": {"systemInfo": [{"key": "db_nodes"}]}}}
    assert rejection(api.post(query % "Int!", {"key": 1})) == (400, "type_mismatch")


def test_a_nested_variable_needs_only_the_right_named_type(api):
    query = "query($key: %s) { mnesia { systemInfo(keys: [$key]) { ... on MnesiaListResponse { key } } } }"
    assert api.post(query % "String", {"key": "db_nodes"}).json == {"data": {"mnesia": {"systemInfo": [{"key": "db_nodes"}]}}}
    assert "errors" in api.post(query % "String", {"key": None}).json
    assert rejection(api.post(query % "Int", {"key": 1})) == (400, "type_mismatch")


@pytest.mark.parametrize("boolean", ["Bool", "bool", "boolean"])
def test_variables_may_have_mongooseims_names_for_scalars(server: Server, api: GraphQL, boolean: str) -> None:
    """`g_ty` in src/graphql_parser.yrl"""
    query = f"""mutation($room: BareJID!, $public: {boolean}!, $roles: [string!], $unused: int) {{ muc {{
        changeRoomConfiguration(room: $room, config: {{public: $public, mayGetMemberList: $roles}}) {{ public }}
    }} }}"""
    variables = {"room": muc_room(server, server.account()), "public": False, "roles": ["moderator"]}
    assert api.post(query, variables).json == {"data": {"muc": {"changeRoomConfiguration": {"public": False}}}}
    assert rejection(api.post(query, variables | {"public": "no"})) == (400, "input_coercion")


def test_paging_arguments_may_exceed_32_bits(server: Server, api: GraphQL) -> None:
    juliet, huge = server.account(), 2**53 - 1
    room = muc_room(server, juliet)
    assert juliet.jid in api.query("account.listUsers", domain=DOMAIN, limit=huge).value
    rooms = {"mucDomain": MUC_SERVICE, "from": juliet.jid, "limit": huge}
    assert {"jid": room} in api.query("muc.listRooms", "rooms { jid }", **rooms).value["rooms"]
    assert api.query("muc.listRooms", "rooms { jid }", index=huge, **rooms).value["rooms"] == []
    assert api.query("stanza.getLastMessages", "limit", caller=juliet.jid, limit=huge).value == {"limit": 250}
    for category, jid in (("muc", room), ("muc_light", light_room(server, juliet))):
        assert api.query(f"{category}.getRoomMessages", "limit", room=jid, pageSize=huge).value == {"limit": 50}
    lists = {"account.listUsers": "", "blocklist.listBlockedUsers": "jid", "broadcast.getBroadcasts": "id"}
    for operation, fields in lists.items():
        assert api.query(operation, fields, domain=DOMAIN, limit=huge, index=huge).value == []


def test_global_info_is_empty(api):
    """The example in doc/graphql-api/Admin-GraphQL.md"""
    response = api.post("{ server { hostTypes { name } globalInfo { services { name } internalDatabases } } }").json
    assert "errors" not in response and {"name": DOMAIN} in response["data"]["server"]["hostTypes"]
    assert response["data"]["server"]["globalInfo"] == {"services": [], "internalDatabases": []}


@pytest.mark.parametrize("body, code", [
    (b"", "invalid_json_body"),
    (b'{"query": ', "invalid_json_body"),
    ([{"query": CHECK_AUTH}], "invalid_json_body"),
    ({"query": 1}, "invalid_json_body"),
    ({}, "no_query_supplied"),
    ({"query": CHECK_AUTH, "variables": "{"}, "variables_invalid_json"),
    ({"query": CHECK_AUTH, "variables": "[]"}, "variables_invalid_json"),
    ({"query": "{ checkAuth { "}, "parser_error"),
    ({"query": "{ account { nothing } }"}, "unknown_field"),
    ({"query": "{ account }"}, "fieldless_object"),
    ({"query": "{ server { getLoglevel(a: 1) } }"}, "excess_args"),
    ({"query": '{ account { countUsers(domain: "a", domain: "a") } }'}, "not_unique"),
    ({"query": "query($d: Nothing) { account { countUsers(domain: $d) } }"}, "not_found"),
    ({"query": "{ checkAuth { ... on Nothing { domain } } }"}, "not_found"),
    ({"query": "{ checkAuth { ... on Domain { domain } } }"}, "fragment_spread"),
    ({"query": "mutation { server { setLoglevel(level: loud) } }"}, "unknown_enum"),
    ({"query": "{ account { countUsers } }"}, "missing_non_null_param"),
    ({"query": "{ account { countUsers(domain: $d) } }"}, "unbound_variable"),
    ({"query": "query($d: String!) { account { countUsers(domain: $d) } }"}, "type_mismatch"),
    ({"query": "{ ...A } fragment A on AdminQuery { ...A }"}, "cycles_in_fragments"),
    ({"query": "query A { __typename } query A { __typename }"}, "not_unique"),
    ({"query": "mutation($l: LogLevel!) { server { setLoglevel(level: $l) } }", "variables": {"l": "loud"}}, "unknown_enum"),
    ({"query": 'subscription { stanza { subscribeForMessages(caller: "a@b") { stanza } } }'}, "unsupported_operation"),
])
def test_a_bad_request_has_mongooseims_code(api, body, code):
    assert rejection(http.request(api.port, "POST", PATH, body, api.headers)) == (400, code)


def test_errors_name_the_place(api):
    [error] = api.post("{\n  account { nothing } }").json["errors"]
    assert "nothing" in error["message"] and error["locations"] == [{"line": 2, "column": 13}]
    query = "mutation($c: [ContactInput!]!) { roster { subscribeAllToAll(contacts: $c) } }"
    [error] = api.post(query, {"c": [{"jid": NOBODY, "name": ""}, {"jid": "@", "name": ""}]}).json["errors"]
    assert error["message"].startswith("subscribeAllToAll.contacts[1].jid is not a valid JID")


@pytest.mark.parametrize("operation, arguments, reason", [
    ("account.countUsers", {"domain": ""}, "empty_domain_name"),
    ("account.countUsers", {"domain": "a@b"}, "failed_to_parse_domain_name"),
    ("account.countUsers", {"domain": 1}, "must be a string"),
    ("account.listUsers", {"domain": DOMAIN, "limit": 0}, "positive integer"),
    ("account.listUsers", {"domain": DOMAIN, "limit": "1"}, "positive integer"),
    ("account.listUsers", {"domain": DOMAIN, "index": -1}, "non-negative integer"),
    ("session.countUserResources", {"user": f"@{DOMAIN}"}, "jid_without_local_part"),
    ("session.countUserResources", {"user": DOMAIN}, "jid_without_local_part"),
    ("session.countUserResources", {"user": "a@b@c"}, "failed_to_parse_jid"),
    ("session.countUsersWithStatus", {"status": ""}, "empty"),
    ("last.countActiveUsers", {"domain": DOMAIN, "timestamp": "yesterday"}, "failed_to_parse_datetime"),
])
def test_scalars_are_validated(api, operation, arguments, reason):
    result = api.query(operation, **arguments)
    assert result.rejection == (400, "input_coercion") and reason in result.errors[0]["message"]


def test_an_error_does_not_quote_a_variable(api):
    query = f'query($p: String!) {{ account {{ checkPassword(user: "{NOBODY}", password: $p) {{ correct }} }} }}'
    response = api.post(query, {"p": 987654321})
    assert rejection(response) == (400, "input_coercion") and b"987654321" not in response.body


def test_get_runs_only_queries(api):
    name = unique("get")
    assert rejection(get(api, query=f"mutation {{ account {{ {register(name)} }} }}")) == (400, "unsupported_operation")
    assert not exists(api, name)
    assert rejection(get(api)) == (400, "no_query_supplied")
    assert rejection(http.request(api.port, "GET", f"{PATH}?query=%zz")) == (400, "invalid_query_parameters")
    response = http.request(api.port, "PUT", PATH, {"query": CHECK_AUTH})
    assert (response.status, response.headers["Allow"]) == (405, "GET, POST")
