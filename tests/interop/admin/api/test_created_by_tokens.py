"""The links and tokens that a caller of the HTTP API creates end with its credential."""
import pytest
from meerkat_tests import http
from meerkat_tests.server import BACKEND, DOMAIN, OTHER_DOMAIN, unique
from support.links import is_open


def create(server, parent=None, role="admin", **arguments):
    """Returns a new token, which the operator or the token `parent` creates."""
    name = unique("token")
    if parent:
        return server.post("token/create", {"name": name, "role": role, **arguments}, parent["token"]).json
    options = [f"--{key}={value}" for key, value in arguments.items()]
    return {"name": name, "token": server.ctl("token", "create", "--name", name, "--role", role, *options)}


def links_of(server, token):
    """Returns a new invitation, a reset link, and another caller's invitation with a new link."""
    calls = {"invite/create": {"domain": OTHER_DOMAIN}, "invite/resetPassword": {"user": server.account().jid},
             "invite/replace": {"id": server.call("invite/create", domain=OTHER_DOMAIN)["id"]}}
    return [server.post(command, arguments, token["token"]).json for command, arguments in calls.items()]


def works(server, token):
    return server.post("server/version", {}, token["token"]).status == 200


def test_revocation_ends_a_tokens_links(server):
    token, other = create(server, role="manage"), server.call("invite/create", domain=DOMAIN)
    links = links_of(server, token)
    assert all(is_open(server, link) for link in links)
    assert "with 3 links and 0 tokens" in server.ctl("token", "revoke", "--name", token["name"])
    assert not any(is_open(server, link) for link in links) and is_open(server, other)


def test_revocation_ends_the_tokens_that_derive_from_it(server):
    parent = create(server)
    child = create(server, parent)
    grandchild = create(server, child)
    links = links_of(server, grandchild)
    assert f"createdBy token:{child['name']}" in server.ctl("token", "list")
    revoked = server.call("token/revoke", name=parent["name"])
    assert (revoked["links"], revoked["derived"]) == (3, [child["name"], grandchild["name"]])
    assert not works(server, child) and not works(server, grandchild) and not any(is_open(server, link) for link in links)


@pytest.mark.parametrize("by_its_child", [True, False])
def test_a_revoked_token_in_between_hides_nothing(server, by_its_child):
    leaked = create(server)
    between = create(server, leaked)
    hidden, links = create(server, between), links_of(server, between)
    arguments = {"name": between["name"], "keepCreated": not by_its_child}
    assert server.post("token/revoke", arguments, (hidden if by_its_child else leaked)["token"]).status == 200
    assert works(server, hidden)
    assert server.call("token/revoke", name=leaked["name"])["derived"] == [hidden["name"]]
    assert not works(server, hidden) and not any(is_open(server, link) for link in links)


def test_nothing_outlasts_the_expiry_of_its_token(server):
    token = create(server, hours=1)
    [expires] = [entry["expires"] for entry in server.call("token/list") if entry["name"] == token["name"]]
    created = [*links_of(server, token), create(server, token), create(server, token, days=1)]
    assert {one["expires"] for one in created} == {expires}


def test_rotation_keeps_what_a_token_has_created(server):
    first = create(server)
    second, links = create(server, first), links_of(server, first)
    server.ctl("token", "revoke", "--name", first["name"], "--keep-created")
    assert works(server, second) and all(is_open(server, link) for link in links)
    third = create(server, second)
    assert server.post("token/revoke", {"name": second["name"]}, third["token"]).json["derived"] == []
    assert works(server, third) and not works(server, second)
    # The name still leads to what was kept.
    kept = server.call("token/revoke", name=first["name"])
    assert (kept["links"], kept["derived"]) == (3, [third["name"]])
    assert server.post("token/revoke", {"name": first["name"]}).status == 404


@pytest.mark.parametrize("signs_out", [True, False])
def test_console_links_work_outlasts_only_its_own_end(server, signs_out):
    console = {"token": server.ctl("console").partition("#token=")[2]}
    caller = http.request(server.ports["api"], "GET", "/v1/caller", headers=http.bearer(console["token"])).json
    links, token = links_of(server, console), create(server, console)
    assert token["expires"] is None
    name = caller["name"].removeprefix("token:")
    assert server.post("token/revoke", {"name": name}, console["token"] if signs_out else None).status == 200
    assert not works(server, console)
    assert {works(server, token), *(is_open(server, link) for link in links)} == {signs_out}


@pytest.mark.long
def test_links_end_with_the_password_of_their_user(start_server):
    server = start_server()
    link = http.request(server.ports["api"], "POST", "/v1/invite/resetPassword", {"user": server.account().jid},
                        http.basic(*BACKEND)).json
    user = {"name": BACKEND[0], "password": BACKEND[1], "role": "manage"}
    for users, stays in [([user], True), ([user | {"password": "another long password"}], False),
                         ([user | {"role": "monitor"}], False), ([user | {"domains": ["other.example"]}], False), ([], False)]:
        server.configure({"admin": {"users": users}})
        server.ctl("server", "reload")
        assert is_open(server, link) == stays, users
