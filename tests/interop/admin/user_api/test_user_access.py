"""The schema, the authentication and the limits of MongooseIM's GraphQL API for users."""
from dataclasses import replace
from pathlib import Path

import graphql
import pytest
from meerkat_tests import http
from meerkat_tests.filter_service import FilterService
from meerkat_tests.server import BACKEND, DOMAIN, unique
from meerkat_tests.waiting import eventually
from support import graphql_shapes
from support.graphql import Enum, GraphQL, as_user
from support.logins import on_stream
from support.rooms import MUC_SERVICE, light_room

CHECK_AUTH = "{ checkAuth { username authStatus } }"
# The categories with operations that MongooseIM lacks.
EXTENDED = {"inbox", "message"}
WRONG = (401, "wrong_credentials")


def contacts(api):
    return api.query("roster.listContacts", "jid")


def test_the_schema_has_mongooseims_shapes(server):
    anonymous = GraphQL(server, {}, "graphql-user")
    schema = graphql.build_client_schema(anonymous.post(graphql.get_introspection_query()).json["data"])
    shapes = graphql_shapes.shapes(schema)
    expected = graphql_shapes.read(Path(__file__).with_name("mongooseim_user_shapes.txt"))
    for category in shapes.keys() | expected.keys():
        ours, theirs = shapes[category], expected.get(category, set())
        assert ours >= theirs if category in EXTENDED else ours == theirs, category


def test_check_auth(server):
    """src/graphql/user/mongoose_graphql_user_auth_info.erl"""
    juliet, anonymous = server.account(), GraphQL(server, {}, "graphql-user")
    assert as_user(juliet).post(CHECK_AUTH).json["data"]["checkAuth"] == {"username": juliet.jid, "authStatus": "AUTHORIZED"}
    with_resource = GraphQL(server, http.basic(f"{juliet.jid}/desk", juliet.password), "graphql-user")
    assert with_resource.post(CHECK_AUTH).json["data"]["checkAuth"]["username"] == f"{juliet.jid}/desk"
    assert anonymous.post(CHECK_AUTH).json["data"]["checkAuth"] == {"username": None, "authStatus": "UNAUTHORIZED"}
    assert contacts(anonymous).rejection == (401, "no_permissions")


@pytest.mark.long
def test_the_credentials_of_users_and_operators_are_not_interchangeable(start_server):
    server = start_server()
    admin = server.account("admin", is_exact=True)
    for headers in (http.basic(*BACKEND), http.bearer(server.token), http.basic(admin.jid, "wrong")):
        assert contacts(GraphQL(server, headers, "graphql-user")).rejection == WRONG
    assert GraphQL(server, as_user(admin).headers).query("account.countUsers", domain=DOMAIN).rejection == WRONG
    # An account in general.admins is an ordinary user here.
    assert as_user(admin).mutate("roster.addContact", contact=f"romeo@{DOMAIN}").value
    room = light_room(server, server.account())
    assert as_user(admin).mutate("muc_light.deleteRoom", room=room).code == "not_room_member"


@pytest.mark.long
def test_access_ends_at_once(start_server):
    server = start_server()
    changed, banned, removed = accounts = [server.account() for _ in range(3)]
    assert [contacts(as_user(account)).value for account in accounts] == [[], [], []]
    with as_user(changed).subscribe("stanza.subscribeForMessages", "stanza") as events:
        server.call("account/changeUserPassword", user=changed.jid, newPassword="another password")
        server.call("account/banUser", user=banned.jid, reason="spam")
        server.call("account/removeUser", user=removed.jid)
        assert [contacts(as_user(account)).rejection for account in accounts] == [WRONG] * 3
        assert events.next().code == "not_allowed"
        assert events.next() is None


def test_change_password_and_unregister(server):
    """user_change_password and user_unregister in big_tests/tests/graphql_account_SUITE.erl."""
    old = server.account()
    new = replace(old, password=" a new <password> ")
    server.secrets.add(new.password)
    assert as_user(old).mutate("account.changePassword", newPassword="").code == "empty_password"
    assert as_user(old).mutate("account.changePassword", newPassword=new.password).value
    assert contacts(as_user(old)).rejection == WRONG
    room = f"{unique('late')}@{MUC_SERVICE}"
    both = f'mutation {{ account {{ unregister }} muc {{ createInstantRoom(room: "{room}", nick: "x") {{ jid }} }} }}'
    response = as_user(new).post(both).json
    assert response["data"]["account"]["unregister"]
    assert [error["extensions"]["code"] for error in response["errors"]] == ["no_permissions"]
    assert not server.call("account/checkUser", user=old.jid)["exist"]


def test_users_are_not_audited(server):
    juliet = server.account()
    api = as_user(juliet)
    assert api.mutate("roster.addContact", contact=f"romeo@{DOMAIN}").value
    assert api.mutate("stanza.sendMessage", "id", from_=f"romeo@{DOMAIN}", to=juliet.jid, body="x").code == "invalid_sender"
    with api.subscribe("stanza.subscribeForMessages", "stanza") as events:
        assert events.is_open
    records = server.call("audit/list", limit=20)
    assert [record["command"] for record in records if juliet.jid in (record["caller"], *record["targets"])] == [
        "account/registerUser"]


@pytest.mark.long
def test_name_patterns_apply_to_the_names_that_a_user_chooses(start_server):
    api = as_user(start_server({"modules": {"muc": {"name_patterns": ["^team-"]}}}).account())
    light = {"mucDomain": f"muclight.{DOMAIN}"}
    for refused in (api.mutate("muc.createInstantRoom", "jid", room=f"hall@{MUC_SERVICE}", nick="x"),
                    api.mutate("muc_light.createRoom", "jid", id="hall", **light)):
        assert "does not allow that name" in str(refused.errors)
    assert api.mutate("muc.createInstantRoom", "jid", room=f"team-hall@{MUC_SERVICE}", nick="x").value
    assert api.mutate("muc_light.createRoom", "jid", **light).value


@pytest.mark.long
def test_the_settings_for_clients_apply(start_server):
    modules = {"register": {"self_service": False}, "muc": {"rooms_per_day": 0}, "upload": {"files_per_day": 1},
               "vcard": {"enabled": False}}
    server = start_server({"modules": modules})
    api = as_user(server.account())
    assert api.mutate("account.changePassword", newPassword="another").code == "not_allowed"
    assert api.mutate("account.unregister").code == "not_allowed"
    assert api.mutate("muc.createInstantRoom", "jid", room=f"hall@{MUC_SERVICE}", nick="x").code == "could_not_create_room"
    assert api.mutate("muc_light.createRoom", "jid", mucDomain=f"muclight.{DOMAIN}").code == "not_allowed"
    assert api.query("vcard.getVcard", "formattedName").code == "vcard_not_configured_error"
    slot = {"filename": "a.txt", "size": 1, "timeout": 60}
    assert api.mutate("httpUpload.getUrl", "putUrl", **slot).value
    assert api.mutate("httpUpload.getUrl", "putUrl", **slot).code == "busy"
    assert as_user(server.account()).mutate("httpUpload.getUrl", "putUrl", **slot).value


@pytest.mark.long
def test_each_account_has_a_rate_limit(start_server):
    server = start_server({"limits": {"bytes_per_second": 10_000, "burst_bytes": 10_000}})
    juliet, romeo = server.account(), server.account()
    assert as_user(juliet).mutate("stanza.sendMessage", "id", to=romeo.jid, body="x" * 50_000).value
    assert as_user(juliet).mutate("stanza.sendMessage", "id", to=romeo.jid, body="x").code == "busy"
    assert contacts(as_user(romeo)).value == []
    eventually(lambda: not contacts(as_user(juliet)).errors, "the pause to end")


@pytest.mark.long
def test_the_message_filter_sees_users_but_not_operators(start_server, log_in):
    with FilterService() as service:
        server = start_server(service.settings())
        service.responses = {"spam": {"action": "reject"}, "rude": {"action": "replace", "body": "polite"}}
        juliet, romeo = server.account(), server.account()
        room, api, session = light_room(server, juliet, romeo), as_user(juliet), log_in(romeo)
        stanza = f"<message to='{romeo.jid}' type='chat'><body>spam</body></message>"
        assert api.mutate("stanza.sendMessage", "id", to=romeo.jid, body="spam").code == "policy_violation"
        assert api.mutate("stanza.sendStanza", "id", stanza=stanza).code == "policy_violation"
        assert api.mutate("muc_light.sendMessageToRoom", room=room, body="spam").code == "bad_request"
        assert api.mutate("stanza.sendMessage", "id", to=romeo.jid, body="rude").value
        session.hears("polite")
        assert "spam" not in session.bodies()
        assert GraphQL(server).mutate("stanza.sendMessage", "id", from_=juliet.jid, to=romeo.jid, body="spam").value
        session.hears("spam")


@pytest.mark.long
def test_a_new_account_is_limited_but_not_its_operator(start_server):
    server = start_server({"modules": {"register": {"enabled": True}, "spam": {"new_account_contacts_per_day": 1}}})
    first, other = server.account(), server.account()
    paris = replace(first, jid=f"paris@{DOMAIN}")
    on_stream(server, lambda stream: stream.register(paris.user, paris.password))
    api = as_user(paris)
    room = api.mutate("muc_light.createRoom", "jid", mucDomain=f"muclight.{DOMAIN}").value["jid"]
    assert api.mutate("stanza.sendMessage", "id", to=first.jid, body="hello").value
    for reply in (api.mutate("stanza.sendMessage", "id", to=other.jid, body="hello"),
                  api.mutate("roster.subscription", contact=other.jid, action=Enum("INVITE")),
                  api.mutate("muc_light.inviteUser", room=room, recipient=other.jid)):
        assert "daily limit of first contacts" in str(reply.errors)
    assert GraphQL(server).mutate("stanza.sendMessage", "id", from_=paris.jid, to=other.jid, body="hello").value
