"""Credentials that end between the headers of a request and its body (docs/SECURITY.md, "When access ends")."""
import pytest
from meerkat_tests import http
from meerkat_tests.server import ADMIN, BACKEND, DOMAIN, unique
from support.graphql import PATH
from support.pending import post_after


def has_password(server, jid, password):
    return server.call("account/checkPassword", user=jid, password=password)["correct"]


def recover(server, account):
    server.call("account/recover", user=account.jid, password="the owner's")


def reset(server, account):
    server.call("account/changeUserPassword", user=account.jid, newPassword="the owner's")


def replace_account(server, account):
    server.call("account/removeUser", user=account.jid)
    server.call("account/registerUser", domain=DOMAIN, username=account.user, password="the owner's")


@pytest.mark.parametrize("event", [recover, reset, replace_account])
def test_a_pending_request_of_a_user_changes_nothing(server, event):
    juliet = server.account()
    query = {"query": 'mutation { account { changePassword(newPassword: "stolen") } }'}
    headers = http.basic(juliet.jid, juliet.password)
    assert post_after(lambda: event(server, juliet), server.ports["graphql-user"], PATH, headers, query) == 401
    assert has_password(server, juliet.jid, "the owner's")


def test_a_request_goes_on_after_its_own_password_change(server):
    juliet = server.account()
    query = {"query": 'mutation { a: account { changePassword(newPassword: "first") } '
                      'b: account { changePassword(newPassword: "second") } }'}
    assert post_after(lambda: None, server.ports["graphql-user"], PATH, http.basic(juliet.jid, juliet.password), query) == 200
    assert has_password(server, juliet.jid, "second")


def test_a_pending_request_with_a_revoked_token_changes_nothing(server):
    juliet, name = server.account(), unique("stolen")
    headers = http.bearer(server.ctl("token", "create", "--name", name, "--role", "admin"))
    status = post_after(lambda: server.ctl("token", "revoke", "--name", name), server.ports["api"],
                        "/v1/account/changeUserPassword", headers, {"user": juliet.jid, "newPassword": "stolen"})
    assert status == 403
    assert has_password(server, juliet.jid, juliet.password)


def test_a_pending_request_of_a_former_domain_admin_changes_nothing(server):
    domain = f"{unique('added')}.example"
    server.call("domain/add", domain=domain)
    server.call("domain/setDomainPassword", domain=domain, password="the first password")
    juliet = server.account(domain=domain)
    query = {"query": f'mutation {{ account {{ changeUserPassword(user: "{juliet.jid}", newPassword: "stolen") {{ jid }} }} }}'}
    status = post_after(lambda: server.call("domain/setDomainPassword", domain=domain, password="the second password"),
                        server.ports["graphql-domain"], PATH, http.basic(f"admin@{domain}", "the first password"), query)
    assert status == 401
    assert has_password(server, juliet.jid, juliet.password)
    server.call("domain/remove", domain=domain)


def test_a_pending_request_of_a_former_administrator_changes_nothing(start_server):
    server = start_server()
    admin, juliet = server.account("admin", is_exact=True), server.account()
    arguments = {"user": juliet.user, "host": DOMAIN, "newpass": "stolen"}

    def change_password(event, credentials):
        return post_after(event, server.ports["ejabberd"], "/api/change_password", http.basic(*credentials), arguments)

    def reload(settings):
        server.configure(settings)
        server.call("server/reload")

    assert change_password(lambda: recover(server, admin), (ADMIN, admin.password)) == 403
    assert change_password(lambda: reload({"general": {"admins": []}}), (ADMIN, "the owner's")) == 403
    backend = {"name": BACKEND[0], "password": BACKEND[1], "role": "manage"}
    for users in [], [{**backend, "role": "monitor"}], [{**backend, "domains": ["other.example"]}]:
        reload({"admin": {"users": [backend]}})
        assert change_password(lambda users=users: reload({"admin": {"users": users}}), BACKEND) == 403
    assert has_password(server, juliet.jid, juliet.password)
