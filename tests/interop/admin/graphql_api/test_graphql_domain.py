"""The category `domain`, and the listener for domain admins.

The expected answers are from MongooseIM's big_tests/tests/graphql_domain_SUITE.erl, and the codes from
src/domain/mongoose_domain_api.erl.
"""
import json

import pytest
from meerkat_tests import http
from meerkat_tests.server import BACKEND, DOMAIN, OTHER_DOMAIN, unique
from meerkat_tests.waiting import eventually
from support.graphql import GraphQL

FIELDS = "domain hostType status"
PASSWORD = "password of the domain ✓"


@pytest.fixture
def api(server):
    server.secrets.add(PASSWORD)
    return GraphQL(server)


@pytest.fixture
def added(server, api):
    """The arguments of a domain that was just added."""
    arguments = {"domain": f"{unique('added')}.example", "hostType": unique("host type ")}
    assert api.mutate("domain.addDomain", FIELDS, **arguments).value == {**arguments, "status": "ENABLED"}
    yield arguments
    server.post("domain/remove", {"domain": arguments["domain"]})


def as_domain_admin(server, domain, password=PASSWORD, user="admin"):
    return GraphQL(server, http.basic(f"{user}@{domain}", password), "graphql-domain")


def auth_type(client):
    response = client.post("{ checkAuth { authType } }").json
    return response["data"]["checkAuth"]["authType"] if "data" in response else response["errors"][0]["extensions"]["code"]


def test_a_domain_keeps_its_host_type(api, added):
    domain, host_type = added.values()
    assert api.query("domain.domainsByHostType", hostType=host_type).value == [domain]
    assert api.mutate("domain.disableDomain", FIELDS, domain=domain).value == {**added, "status": "DISABLED"}
    assert api.query("domain.domainsByHostType", hostType=host_type).value == []
    assert api.mutate("domain.enableDomain", FIELDS, domain=domain).value == {**added, "status": "ENABLED"}
    details = {**added, "status": "ENABLED", "type": "DYNAMIC"}
    assert api.query("domain.domainDetails", f"{FIELDS} type", domain=domain.upper()).value == details
    everything = api.query("domain.allDomains", f"{FIELDS} type").value
    assert details in everything and everything == sorted(everything, key=lambda entry: entry["domain"])
    assert {"domain": DOMAIN, "hostType": DOMAIN, "status": "ENABLED", "type": "STATIC"} in everything
    assert {host_type, DOMAIN} <= {entry["name"] for entry in api.query("server.hostTypes", "name").value}


@pytest.mark.long
def test_removal_needs_the_host_type_and_completes(server, api, added):
    juliet = server.account(domain=added["domain"])
    wrong = {**added, "hostType": "other"}
    assert api.mutate("domain.addDomain", FIELDS, **wrong).extensions == {"code": "duplicate", **wrong}
    assert api.mutate("domain.removeDomain", FIELDS, **wrong).extensions == {"code": "wrong_host_type", **wrong}
    assert api.mutate("domain.removeDomain", FIELDS, **added).value == {**added, "status": "DELETED"}
    assert api.mutate("domain.addDomain", "status", **added).value
    assert not server.call("account/checkUser", user=juliet.jid)["exist"]
    assert api.mutate("domain.requestRemoveDomain", FIELDS, **added).value == {**added, "status": "DELETING"}
    eventually(lambda: api.query("domain.domainDetails", "status", domain=added["domain"]).data is None, "the removal")


@pytest.mark.long
@pytest.mark.parametrize("domain, code", [(DOMAIN, "static"), ("unknown.example", "not_found")])
def test_only_an_added_domain_is_changed(api, domain, code):
    for operation in ("enableDomain", "disableDomain"):
        assert api.mutate(f"domain.{operation}", "status", domain=domain).extensions == {"code": code, "domain": domain}
    for operation in ("removeDomain", "requestRemoveDomain", *(["addDomain"] if code == "static" else [])):
        assert api.mutate(f"domain.{operation}", "status", domain=domain, hostType=domain).code == code


def test_a_domain_admin_manages_only_its_domain(server, api, added):
    domain = added["domain"]
    client = as_domain_admin(server, domain)
    assert auth_type(client) == "wrong_credentials"
    assert api.mutate("domain.setDomainPassword", domain=domain, password=PASSWORD).value
    assert client.post("{ checkAuth { domain authType authStatus } }").json["data"]["checkAuth"] == {
        "domain": domain, "authType": "DOMAIN_ADMIN", "authStatus": "AUTHORIZED"
    }
    assert client.mutate("account.registerUser", "jid", domain=domain, username="a", password="x").value
    assert client.query("account.countUsers", domain=OTHER_DOMAIN).rejection == (401, "no_permissions")
    assert client.mutate("domain.disableDomain", "status", domain=domain).rejection == (401, "no_permissions")
    records = [record for record in server.call("audit/list") if record["caller"] == f"domain:{domain}"]
    assert sorted((record["command"], record["interface"], record["outcome"]) for record in records) == [
        ("account/countUsers", "graphql", "forbidden"),
        ("account/registerUser", "graphql", "ok"),
        ("domain/disableDomain", "graphql", "forbidden"),
    ]
    assert auth_type(as_domain_admin(server, domain, user="root")) == "wrong_credentials"
    assert auth_type(GraphQL(server, client.headers)) == "wrong_credentials"


def test_the_role_manage_cannot_set_a_password(server, added):
    domain = added["domain"]
    token = server.create_token("manage", domain)
    assert server.post("domain/setDomainPassword", {"domain": domain, "password": PASSWORD}, token).status == 403
    client = GraphQL(server, http.bearer(token), "graphql-domain")
    assert client.mutate("domain.setDomainPassword", domain=domain, password=PASSWORD).rejection == (401, "no_permissions")
    assert auth_type(as_domain_admin(server, domain)) == "wrong_credentials"


def test_a_password_ends_at_once(server, api, added):
    domain = added["domain"]
    first, second = as_domain_admin(server, domain), as_domain_admin(server, domain, "second")
    server.run_ctl("domain", "setDomainPassword", "--domain", domain, input=PASSWORD, check=True)
    assert first.mutate("domain.setDomainPassword", domain=domain, password="second").value
    assert (auth_type(first), auth_type(second)) == ("wrong_credentials", "DOMAIN_ADMIN")
    api.mutate("domain.disableDomain", "status", domain=domain)
    assert auth_type(second) == "wrong_credentials"
    api.mutate("domain.enableDomain", "status", domain=domain)
    assert auth_type(second) == "DOMAIN_ADMIN"
    assert api.mutate("domain.deleteDomainPassword", domain=domain).value
    assert auth_type(second) == "wrong_credentials"
    assert api.mutate("domain.deleteDomainPassword", domain=domain).extensions == {"code": "not_found", "domain": domain}


@pytest.mark.long
def test_a_password_is_removed_with_its_domain(server, api, added):
    arguments = {"domain": added["domain"], "password": PASSWORD}
    assert api.mutate("domain.setDomainPassword", **arguments).value
    assert api.mutate("domain.removeDomain", "status", **added).value
    assert api.mutate("domain.setDomainPassword", **arguments).extensions == {"code": "not_found", "domain": added["domain"]}
    assert api.mutate("domain.addDomain", "status", **added).value
    assert auth_type(as_domain_admin(server, added["domain"])) == "wrong_credentials"


def test_the_domain_listener_accepts_no_global_credentials(server):
    for headers, expected in [
        ({}, None),
        (http.bearer(server.create_token("manage", DOMAIN)), "DOMAIN_ADMIN"),
        (http.bearer(server.token), "wrong_credentials"),
        (http.basic(*BACKEND), "wrong_credentials"),
    ]:
        assert auth_type(GraphQL(server, headers, "graphql-domain")) == expected


@pytest.mark.long
def test_mongooseimctl_scripts_work(server, added):
    printed = json.loads(server.ctl("--json", "domain", "domainsByHostType", "--hostType", added["hostType"]))
    assert printed == {"data": {"domain": {"domainsByHostType": [added["domain"]]}}}
    assert server.ctl("domain", "removeDomain", "--domain", added["domain"], "--hostType", added["hostType"]) == (
        f"{added['domain']}  removed, host type {added['hostType']}"
    )


@pytest.mark.long
def test_labels_and_passwords_survive_a_restart_and_guessing_is_limited(start_server):
    server = start_server({"auth": {"failed_logins_per_address": 20}})
    server.call("domain/addDomain", domain="kept.example", hostType="default")
    server.call("domain/setDomainPassword", domain=DOMAIN, password=PASSWORD)
    server.stop()
    server.start()
    assert GraphQL(server).query("domain.domainsByHostType", hostType="default").value == ["kept.example"]
    assert auth_type(as_domain_admin(server, DOMAIN)) == "DOMAIN_ADMIN"
    answers = [auth_type(as_domain_admin(server, DOMAIN, f"guess {number}")) for number in range(25)]
    assert (answers[0], answers[-1]) == ("wrong_credentials", "limit")
