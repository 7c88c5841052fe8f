"""Names and passwords on the front ends that scenarios do not reach, and after the removal of a domain."""
import pytest
from meerkat_tests.dns import EmptyNameServer
from meerkat_tests.server import ADMIN, DOMAIN, unique
from meerkat_tests.waiting import eventually
from support.browser import Browser
from support.graphql import as_user

pytestmark = pytest.mark.long

PUBSUB = "http://jabber.org/protocol/pubsub"
SERVICE = f"pubsub.{DOMAIN}"


def test_accounts_of_a_removed_domain_leave_no_rights(server, log_in):
    domain = f"{unique('tenant')}.{DOMAIN}"
    server.call("domain/add", domain=domain)
    romeo, juliet = server.account("romeo", domain, is_exact=True), server.account()
    node, owner = unique("comments"), log_in(juliet)
    is_open = "<field var='pubsub#publish_model'><value>open</value></field>"
    create = f"<create node='{node}'/><configure><x xmlns='jabber:x:data' type='submit'>{is_open}</x></configure>"
    assert owner.ask("set", f"<pubsub xmlns='{PUBSUB}'>{create}</pubsub>", SERVICE).type == "result"
    publish = f"<pubsub xmlns='{PUBSUB}'><publish node='{node}'><item id='1'><p xmlns='test'/></item></publish></pubsub>"
    former = log_in(romeo)
    assert former.ask("set", publish, SERVICE).type == "result"
    message = former.say(juliet.jid, "I love thee")
    owner.hears("I love thee")
    server.call("roster/subscription", user=juliet.jid, contact=romeo.jid, action="ACCEPT")
    server.call("invite/create", domain=domain)

    server.call("domain/remove", domain=domain)
    eventually(lambda: server.post("domain/add", {"domain": domain}).status == 200, "the removal")
    assert server.call("invite/list", domain=domain) == []
    successor = log_in(server.account("romeo", domain, is_exact=True))
    assert successor.ask("set", publish, SERVICE).type == "error"
    retract = f"<retract xmlns='urn:xmpp:message-retract:1' id='{message}'/>"
    successor.send(f"<message xmlns='jabber:client' to='{juliet.jid}' type='chat' id='undo'>{retract}</message>")
    successor.sees(lambda stanza: stanza.xml.get("id") == "undo" and stanza.type == "error", "the refusal")
    server.call("roster/subscription", user=romeo.jid, contact=juliet.jid, action="INVITE")
    contact = server.call("roster/getContact", user=juliet.jid, contact=romeo.jid)
    assert (contact["subscription"], contact["ask"]) == ("NONE", "IN")
    server.call("domain/remove", domain=domain)


def test_the_user_api_applies_the_minimum_password_length(start_server):
    server = start_server({"modules": {"register": {"min_password_length": 8}}})
    response = as_user(server.account()).post('mutation { account { changePassword(newPassword: "1234567") } }').json
    assert "at least 8 characters" in response["errors"][0]["message"]


def test_the_invitation_page_applies_the_settings(start_server):
    server = start_server({"modules": {"register": {"min_password_length": 8}}})
    token = server.call("invite/create", domain=DOMAIN)["uri"].partition("preauth=")[2]
    with Browser() as browser:
        browser.open(f"http://127.0.0.1:{server.http_port}/invite/#{token}")
        browser.sees("You are invited")
        form = "document.querySelector('form')"
        assert browser.evaluate(f"[{form}.password.minLength, {form}.password.placeholder]") == [8, "At least 8 characters"]
        # A browser does not check the length of a value that a script sets, so the server's error is shown.
        for name, password, answer in ((ADMIN.partition("@")[0], "12345678", "That name is taken."),
                                       ("paris", "1234567", "the password must have at least 8 characters"),
                                       ("paris", "12345678", f"Your address is paris@{DOMAIN}")):
            browser.evaluate(f"{form}.username.value = '{name}', {form}.password.value = '{password}'")
            browser.click("Create account")
            browser.sees(answer)


def test_doctor_reports_an_administrator_without_an_account(start_server):
    def finding(server):
        [found] = [one for one in server.call("server/doctor")["findings"] if one["check"] == "administrator"]
        return found["level"], found["seen"]

    with EmptyNameServer() as name_server:
        general = {"name_servers": [name_server.address]}
        server = start_server({"general": general})
        assert finding(server) == ("warning", f"{ADMIN} has no account")
        server.call("invite/create", domain=DOMAIN, username=ADMIN.partition("@")[0])
        assert finding(server) == ("ok", f"{ADMIN} has no account yet, and an open invitation reserves the name")
        server.account(ADMIN.partition("@")[0], is_exact=True)
        assert finding(server) == ("ok", f"{ADMIN} has an account")
