"""Every operation of the schema, for every role: allowed in the caller's domain, and refused in another."""
import re
from pathlib import Path

import graphql
import pytest
from meerkat_tests import http
from meerkat_tests.server import ADMIN, DOMAIN, OTHER_DOMAIN, SUBDOMAIN, Server
from support import graphql_shapes
from support.graphql import Enum, GraphQL, Result, document

pytestmark = pytest.mark.long

LINES = Path(__file__).with_name("mongooseim_domain_rights.txt").read_text().splitlines()
# For each operation, the arguments that MongooseIM checks for a domain admin.
PROTECTED = {line.split()[0]: line.split()[1:] for line in LINES if not line.startswith("#")}
MANUAL = (Path(__file__).parents[4] / "docs/integrate/mongooseim-graphql.md").read_text()
UNSUPPORTED_TABLE = MANUAL.split("## Unsupported operations")[1].split("\n## ")[0]
UNSUPPORTED = {name for row in re.findall(r"^\|(.*?)\|", UNSUPPORTED_TABLE, re.M) for name in re.findall(r"`(.*?)`", row)}
SUPPORTED = [operation for operation in PROTECTED if operation not in UNSUPPORTED]

ROLES = ["monitor", "manage", "admin"]
# These lists repeat the rules on purpose, so that a rule cannot get weaker unnoticed.
MONITOR_OPERATIONS = """
    account.countUsers blocklist.userCount cets.systemInfo domain.allDomains domain.domainDetails domain.domainsByHostType
    last.countActiveUsers mnesia.systemInfo server.getLoglevel server.globalInfo server.hostTypes server.status
    session.countSessions session.countUsersWithStatus stat.domainStats stat.globalStats
""".split()
ADMIN_CATEGORIES = {"domain", "server"}
# Other tests run these with sufficient rights. Here, they would disturb the operations that follow.
DISRUPTIVE = """
    domain.deleteDomainPassword domain.setDomainPassword server.joinCluster server.leaveCluster server.restart
    server.setLoglevel server.stop
""".split()
# Only global admins may send a stanza in MongooseIM. Here, its sender must be in the caller's domain.
PROTECTED["stanza.sendStanza"] = ["stanza"]
FORBIDDEN = (401, "no_permissions")


@pytest.fixture(scope="module")
def server(tmp_path_factory):
    modules = {name: {"enabled": True} for name in ("muc_light", "inbox")}
    with Server(tmp_path_factory.mktemp("graphql-rights"), {"modules": modules}) as own:
        own.account("admin", is_exact=True)
        own.call("domain/setDomainPassword", domain=DOMAIN, password="domain admin")
        own.domain_admin = GraphQL(own, http.basic(ADMIN, "domain admin"), "graphql-domain")
        own.roles = {role: GraphQL(own, http.bearer(own.create_token(role))) for role in ROLES}
        own.schema = graphql.build_client_schema(GraphQL(own).post(graphql.get_introspection_query()).json["data"])
        yield own
        own.assert_no_secrets_in_log()


def sample(operation, path, type_, foreign):
    """Returns a value for an argument. Its address is in the caller's domain, unless `foreign` has its path."""
    type_, name = graphql.get_nullable_type(type_), path.rpartition(".")[2]
    if graphql.is_list_type(type_):
        return [sample(operation, path, type_.of_type, foreign) for _ in range(2)]
    if graphql.is_input_object_type(type_):
        required = [key for key, field in type_.fields.items() if graphql.is_non_null_type(field.type)]
        return {key: sample(operation, f"{path}.{key}", type_.fields[key].type, foreign) for key in required}
    if graphql.is_enum_type(type_):
        return Enum(next(iter(type_.values)))
    domain = foreign.get(path, DOMAIN)
    jid, service = f"missing@{domain}", f"{'muclight' if operation.startswith('muc_light') else 'conference'}.{domain}"
    by_name = {"mucDomain": service, "room": f"hall@{service}", "stanza": f"<message from='{jid}' to='{jid}'/>"}
    by_type = {
        "JID": jid, "BareJID": jid, "FullJID": f"{jid}/desk", "DomainName": domain, "DateTime": "2020-01-01T00:00:00Z",
        "XmlElement": "<a xmlns='urn:example'/>", "Boolean": False, "Int": 1, "PosInt": 1, "NonNegInt": 1,
    }
    return by_name.get(name) or by_type.get(type_.name, "text")


def run(server, client, operation, foreign=None, is_named=False):
    """Runs an operation with its required and its protected arguments."""
    category, name = operation.split(".")
    roots = graphql_shapes.roots(server.schema)
    [(kind, field)] = [(kind, root.fields[category].type.fields[name]) for kind, root in roots.items()
                       if category in root.fields and name in root.fields[category].type.fields]
    arguments = {key: sample(operation, key, argument.type, foreign or {}) for key, argument in field.args.items()
                 if graphql.is_non_null_type(argument.type) or key in PROTECTED[operation]}
    fields = "" if graphql.is_leaf_type(graphql.get_named_type(field.type)) else "__typename"
    if kind == "subscription":
        with client.subscribe(operation, fields, **arguments) as events:
            return events.failure
    if is_named:
        return Result(client.post(document(f"{kind} Named", operation, fields, arguments), operationName="Named"), operation)
    return Result(client.post(document(kind, operation, fields, arguments)), operation)


def assert_allowed(result):
    codes = {error["extensions"]["code"] for error in result.errors}
    assert result.status == 200 and not codes & {"no_permissions", "not_supported", "internal_server_error"}, result.json
    # The row must pass arguments that its command knows.
    assert not any(re.match("(unknown|missing|the) argument|there is no command", error["message"]) for error in result.errors)


def least_role(operation):
    if operation in MONITOR_OPERATIONS:
        return "monitor"
    return "admin" if operation.split(".")[0] in ADMIN_CATEGORIES else "manage"


@pytest.mark.parametrize("operation", sorted(UNSUPPORTED))
def test_an_unsupported_operation_says_so(server, operation):
    [error] = run(server, server.roles["admin"], operation).errors
    assert (error["extensions"], error["path"]) == ({"code": "not_supported"}, operation.split("."))


@pytest.mark.parametrize("operation", SUPPORTED)
def test_an_operation_checks_role_and_domain(server, operation):
    """The requests have no `operationName`, which once bypassed MongooseIM's checks."""
    assert run(server, GraphQL(server, {}), operation).rejection == FORBIDDEN
    for role in ROLES:
        if ROLES.index(role) < ROLES.index(least_role(operation)):
            assert run(server, server.roles[role], operation).rejection == FORBIDDEN, role
        elif operation not in DISRUPTIVE:
            assert_allowed(run(server, server.roles[role], operation))
    if PROTECTED[operation] == ["never"]:
        assert run(server, server.domain_admin, operation).rejection == FORBIDDEN
        return
    if operation not in DISRUPTIVE:
        assert_allowed(run(server, server.domain_admin, operation))
    for path in PROTECTED[operation]:
        for other, is_named in ((OTHER_DOMAIN, False), (SUBDOMAIN, True)):
            assert run(server, server.domain_admin, operation, {path: other}, is_named).rejection == FORBIDDEN, (path, other)


def test_a_missing_domain_means_all_domains(server):
    assert server.domain_admin.query("session.countSessions").rejection == FORBIDDEN


def test_a_domain_admin_cannot_take_over_an_administrator(server):
    for operation, arguments in (("changeUserPassword", {"newPassword": "x"}), ("banUser", {"reason": "x"})):
        assert server.domain_admin.mutate(f"account.{operation}", "jid", user=f"{ADMIN}/a", **arguments).rejection == FORBIDDEN


def test_one_forbidden_operation_refuses_the_whole_request(server):
    """mongoose_graphql_directive_protected.erl"""
    register = '{}: registerUser(domain: "{}", username: "first", password: "x") {{ jid }}'.format
    response = server.domain_admin.post(f"mutation {{ account {{ {register('a', DOMAIN)} {register('b', OTHER_DOMAIN)} }} }}")
    assert (response.status, response.json["errors"][0]["path"]) == (401, ["account", "b"])
    assert not server.call("account/checkUser", user=f"first@{DOMAIN}")["exist"]
    record = server.call("audit/list", limit=1)[0]
    assert (record["targets"], record["outcome"]) == ([f"first@{OTHER_DOMAIN}"], "forbidden")
