"""A token must not apply to a later domain with the same name."""
import pytest
from meerkat_tests.server import DOMAIN, unique
from meerkat_tests.waiting import eventually


def status(server, token, domain):
    return server.post("account/countUsers", {"domain": domain}, token).status


@pytest.mark.parametrize("command", ["remove", "removeDomain", "requestRemoveDomain"])
def test_removal_takes_the_domain_out_of_tokens(server, command):
    domain = f"{unique('tenant')}.example"
    server.call("domain/add", domain=domain)
    limits = {unique("only"): [domain, domain], unique("both"): [domain, DOMAIN], unique("all"): None}
    only, both, everywhere = (server.call("token/create", name=name, role="manage", domain=limits[name]) for name in limits)
    server.call("domain/disable", domain=domain)
    server.call("domain/enable", domain=domain)
    assert status(server, only["token"], domain) == 200

    server.call(f"domain/{command}", domain=domain, **({} if command == "remove" else {"hostType": domain}))
    eventually(lambda: server.post("domain/details", {"domain": domain}).status == 404, "the removal")
    left = {token["name"]: token["domains"] for token in server.call("token/list") if token["name"] in limits}
    assert left == {both["name"]: [DOMAIN], everywhere["name"]: None}

    server.call("domain/add", domain=domain)
    assert [status(server, token["token"], domain) for token in (only, both, everywhere)] == [401, 403, 200]
    assert status(server, both["token"], DOMAIN) == 200
    server.call("domain/remove", domain=domain)


@pytest.mark.long
def test_token_of_a_formerly_configured_domain_does_not_get_the_added_one(start_server):
    server = start_server({"general": {"hosts": [DOMAIN, "former.example"]}})
    token = server.create_token("manage", "former.example")
    assert status(server, token, "former.example") == 200
    server.stop()
    server.configure({"general": {"hosts": [DOMAIN]}})
    server.start()
    server.call("domain/add", domain="former.example")
    assert status(server, token, "former.example") == 401
