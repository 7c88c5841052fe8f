"""Every command of the HTTP API, for every role: allowed in the caller's domain, and refused in another."""
import pytest
from meerkat_tests.openapi import OPERATIONS, arguments_of
from meerkat_tests.server import ADMIN, DOMAIN, OTHER_DOMAIN, SUBDOMAIN, Server

ROLES = ["monitor", "manage", "admin"]
# These lists repeat the rules on purpose, so that a rule cannot get weaker unnoticed.
MONITOR_COMMANDS = """
    account/countOnlineUsers account/countUsers blocklist/userCount certificate/list cets/systemInfo cluster/list
    cluster/status domain/allDomains domain/details domain/domainDetails domain/domainsByHostType domain/list
    events/status last/countActiveUsers mnesia/running_db_nodes mnesia/systemInfo s2s/list s2s/status server/counters
    server/jobs server/getLoglevel server/hostTypes server/status server/version session/countSessions
    session/countUsersWithStatus stat/domainStats stat/globalStats stat/usage
""".split()
ADMIN_CATEGORIES = {"audit", "certificate", "cluster", "domain", "server", "token"}
MANAGE_EXCEPTIONS = {"cluster/sessions"}
# Other tests run these with sufficient rights. Here, they would disturb the commands that follow.
DISRUPTIVE = """
    cluster/drain cluster/join cluster/leave domain/disable domain/disableDomain domain/remove domain/removeDomain
    domain/requestRemoveDomain server/doctor server/joinCluster server/leaveCluster server/restart server/setLoglevel
    server/stop stanza/subscribeForMessages
""".split()
# Arguments that a command needs, although its schema cannot say so.
ALTERNATIVES = {
    "mam/purge": {"olderThanDays": 1},
    **{command: {"body": "Hello"} for command in OPERATIONS if "attachments" in arguments_of(command)["properties"]},
    "muc/changeRoomConfiguration": {"set": ["title=Hall"]},
    "muc/listRooms": {"mucDomain": f"conference.{DOMAIN}"},
}


@pytest.fixture(scope="module")
def server(tmp_path_factory):
    with Server(tmp_path_factory.mktemp("rights")) as own:
        own.account("admin", is_exact=True)
        own.tokens = {(role, domain): own.create_token(role, *filter(None, [domain]))
                      for role in ROLES for domain in (None, DOMAIN)}
        yield own
        own.assert_no_secrets_in_log()


def scopes(command):
    properties = arguments_of(command)["properties"]
    return {name: schema["x-meerkat-scope"] for name, schema in properties.items() if "x-meerkat-scope" in schema}


def value(command, name, schema, domain, account):
    """Returns a value that the argument accepts. An address is in `domain`."""
    jid = f"{account}@{domain}"
    by_name = {
        "domain": domain, "mucDomain": f"conference.{domain}", "room": f"hall@conference.{domain}", "level": "info",
        "stanza": f"<message from='{jid}' to='{jid}'/>", "username": account, "timestamp": "2000-01-01T00:00:00Z",
    }
    if schema.get("type", "object") == "object":
        return {key: value(command, key, schema["properties"][key], domain, account) for key in schema.get("required", [])}
    if schema["type"] == "array":
        return [value(command, name, schema["items"], domain, account)]
    if "enum" in schema:
        return schema["enum"][0]
    return by_name.get(name) or {"string": jid, "integer": 1, "boolean": False}[schema["type"]]


def arguments(command, subject=None, domain=DOMAIN, account="missing"):
    """Returns arguments in the caller's domain, except for `subject`, which is in `domain` and names `account`."""
    schema = arguments_of(command)
    names = {*schema["required"], *filter(None, [subject])}
    # This server has several domains.
    names.update(name for name, it in schema["properties"].items() if "the only domain" in it["description"])
    if not names & scopes(command).keys():
        names.update(list(scopes(command))[:1])
    places = {name: (domain, account) if name == subject else (DOMAIN, "missing") for name in names}
    chosen = {name: value(command, name, schema["properties"][name], *place) for name, place in places.items()}
    return {**ALTERNATIVES.get(command, {}), **chosen}


def is_forbidden(server, command, arguments, role, domain):
    response = server.post(command, arguments, server.tokens[role, domain])
    # The parser runs before the rights check, so its errors would prove nothing.
    parser_errors = ("missing argument", "the argument ", "invalid value for")
    assert response.status == 200 or not response.json["message"].startswith(parser_errors), response.body
    return response.status != 200 and response.json["code"] == "forbidden"


def test_roles_are_as_documented():
    roles = {command: operation["x-meerkat-role"] for command, operation in OPERATIONS.items()}
    assert sorted(command for command in roles if roles[command] == "monitor") == sorted(MONITOR_COMMANDS)
    assert {command for command in roles if roles[command] == "manage" and command.split("/")[0] in ADMIN_CATEGORIES} \
        == MANAGE_EXCEPTIONS


@pytest.mark.parametrize("command", OPERATIONS)
def test_command_checks_role_and_domain(server, command):
    needed = ROLES.index(OPERATIONS[command]["x-meerkat-role"])
    for rank, role in enumerate(ROLES):
        for domain in (None, DOMAIN):
            is_allowed = rank >= needed and (domain is None or bool(scopes(command)))
            if not (is_allowed and command in DISRUPTIVE):
                assert is_forbidden(server, command, arguments(command), role, domain) != is_allowed, (role, domain)
    for name, scope in scopes(command).items():
        for other in (OTHER_DOMAIN, SUBDOMAIN):
            assert is_forbidden(server, command, arguments(command, name, other), "admin", DOMAIN), (name, other)
        if scope == "account" and OPERATIONS[command]["x-meerkat-effect"] != "read":
            for role, domain in (("manage", None), ("admin", DOMAIN)):
                assert is_forbidden(server, command, arguments(command, name, account="Admin"), role, domain), (name, role)


def test_missing_domain_means_all_domains(server):
    assert is_forbidden(server, "session/listSessions", {}, "manage", DOMAIN)
    assert is_forbidden(server, "upload/remove", {"name": "any"}, "manage", DOMAIN)


def test_only_the_role_admin_controls_an_administrator(server):
    change = {"user": ADMIN, "newPassword": "taken over"}
    assert is_forbidden(server, "account/changeUserPassword", change, "manage", None)
    assert server.post("account/changeUserPassword", change, server.tokens["admin", None]).status == 200


def test_missing_administrator_cannot_be_registered_by_a_lower_role(start_server):
    server = start_server()
    token = server.create_token("manage")
    for command, arguments in [
        ("account/registerUser", {"domain": DOMAIN.upper(), "username": "ADMIN", "password": "x"}),
        ("invite/create", {"domain": DOMAIN, "username": "ａdmin"}),
        ("invite/create", {"domain": DOMAIN}),
    ]:
        assert server.post(command, arguments, token).status == 403, command
    server.account("admin", is_exact=True)
    assert server.post("invite/create", {"domain": DOMAIN}, token).status == 200
