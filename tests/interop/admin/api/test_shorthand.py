"""A caller with one domain can omit it, and can name an account by its username."""
import json

import pytest
from meerkat_tests.openapi import OPERATIONS, arguments_of
from meerkat_tests.server import DOMAIN, OTHER_DOMAIN, SUBDOMAIN, Server
from meerkat_tests.waiting import eventually
from meerkat_tests.xmpp import StanzaError, form

COMMANDS = "http://jabber.org/protocol/commands"
XEP_0133 = "http://jabber.org/protocol/admin"
GUESTS = {"general": {"hosts": [OTHER_DOMAIN, DOMAIN]}, "domain": [{"name": OTHER_DOMAIN, "auth": {"directory": "anonymous"}}]}


@pytest.fixture(scope="module")
def small(tmp_path_factory):
    """A server with one real domain, which follows a domain for anonymous users."""
    with Server(tmp_path_factory.mktemp("small"), GUESTS) as own:
        yield own
        own.assert_no_secrets_in_log()


def refusal(server, command, arguments, token=None):
    error = server.post(command, arguments, token).json
    return error["code"], error["message"]


def test_meerkatctl_needs_no_domain(small, log_in, tmp_path):
    assert f"j.doe@{DOMAIN}" in small.ctl("account", "registerUser", "--username", "j.doe", "--password", "pilgrim")
    assert f"j.doe@{DOMAIN}" in small.ctl("account", "listUsers")
    small.ctl("group", "create", "--name", "Family")
    juliet = small.account("juliet")
    small.ctl("group", "addMember", "--name", "Family", "--user", "J.Doe", "--user", juliet.jid)
    assert f"j.doe@{DOMAIN}" in small.ctl("group", "details", "--name", "Family")
    log_in(juliet, "balcony")
    small.ctl("session", "kickUserSession", "--user", f"{juliet.user}/balcony")
    assert small.ctl("mam", "count", "--user", "j.doe") == small.ctl("mam", "count", "--user", f"j.doe@{DOMAIN}")
    exported = json.loads(small.ctl("export", "--for", "ejabberd", tmp_path / "export", "--json"))
    assert exported["data"]["server"]["export"]["index"].endswith(f"/{DOMAIN}.xml")


@pytest.mark.long
def test_audit_log_and_idempotency_keys_see_the_long_form(small):
    juliet = small.account("juliet")
    first = small.post("account/removeUser", {"user": juliet.user}, key="remove")
    again = small.post("account/removeUser", {"user": juliet.jid}, key="remove")
    assert (first.status, again.status, again.json) == (200, 200, first.json)
    eventually(lambda: any(
        (record["command"], record["targets"]) == ("account/removeUser", [juliet.jid]) for record in small.call("audit/list")))


def test_shorthand_does_not_bypass_the_rights_check(small):
    token = small.create_token("manage")
    assert refusal(small, "account/changeUserPassword", {"user": "admin", "newPassword": "x"}, token)[0] == "forbidden"
    assert refusal(small, "account/registerUser", {"username": "admin", "password": "x"}, token)[0] == "forbidden"


@pytest.mark.long
def test_other_words_keep_their_meaning(small):
    juliet = small.account("juliet")
    assert refusal(small, "account/countUsers", {"domain": ""})[0] == "badAddress"
    assert "no local part" in refusal(small, "account/checkUser", {"user": DOMAIN})[1]
    assert refusal(small, "stanza/sendMessage", {"from": juliet.user, "to": juliet.jid, "body": "Hello"})[0] == "notServed"
    small.call("roster/addContact", user=juliet.user, contact="gateway")
    assert [contact["jid"] for contact in small.call("roster/listContacts", user=juliet.user)] == ["gateway"]
    assert refusal(small, "domain/disable", {"domain": "@HOST@"})[0] == "badAddress"


@pytest.mark.long
def test_username_is_not_taken_for_a_domain(small):
    juliet, tybalt = small.account("juliet"), small.account("tybalt")
    for command, arguments in {
        "message/removeByAuthor": {"author": tybalt.user, "domain": DOMAIN},
        "roster/addContact": {"user": juliet.user, "contact": tybalt.user},
        "muc/banMember": {"room": f"hall@conference.{DOMAIN}", "user": tybalt.user},
        "spam/block": {"jid": tybalt.user},
    }.items():
        code, message = refusal(small, command, arguments)
        assert code == "badAddress" and f"write {tybalt.jid} for the account" in message, command
    small.call("roster/addContact", user=juliet.user, contact=f"{tybalt.user}.")
    assert [contact["jid"] for contact in small.call("roster/listContacts", user=juliet.user)] == [tybalt.user]


@pytest.mark.long
def test_only_dangerous_and_remote_domains_are_required():
    required = {command for command in OPERATIONS if "domain" in arguments_of(command)["required"]}
    assert {command for command in required if not command.startswith(("domain/", "s2s/"))} == {"account/rebindUsers"}


@pytest.mark.long
def test_error_names_the_callers_domains(server):
    choices = f"choose one of {SUBDOMAIN}, "
    assert refusal(server, "account/countUsers", {})[1].startswith(f"missing argument: domain; {choices}")
    assert choices in server.run_ctl("account", "checkUser", "--user", "juliet").stderr
    assert server.run_ctl("account", "countUsers").returncode == 2
    both = server.create_token("manage", DOMAIN, OTHER_DOMAIN)
    expected = f"juliet is not an account JID: it has no domain; choose one of {DOMAIN}, {OTHER_DOMAIN}"
    assert refusal(server, "account/checkUser", {"user": "juliet"}, both) == ("badAddress", expected)
    assert refusal(server, "account/listUsers", {}, server.create_token("monitor"))[0] == "forbidden"


def test_tenant_has_its_own_domain_and_learns_of_no_other(server):
    tenant, romeo = server.create_token("manage", OTHER_DOMAIN), server.account("romeo", OTHER_DOMAIN)
    assert server.post("account/listUsers", {"prefix": romeo.user}, tenant).json["items"][0] == romeo.jid
    for name in (DOMAIN, "unserved.example"):
        code, message = refusal(server, "account/getUserDetails", {"user": name}, tenant)
        assert code == "notFound" and f"{name}@{OTHER_DOMAIN}" in message


@pytest.mark.long
def test_added_domain_counts_until_it_is_removed(small):
    small.call("domain/add", domain="new.example")
    ambiguous = ("badRequest", f"missing argument: domain; choose one of {DOMAIN}, new.example")
    assert refusal(small, "account/countUsers", {}) == ambiguous
    small.call("domain/disable", domain="new.example")
    assert refusal(small, "account/countUsers", {}) == ambiguous
    small.call("domain/remove", domain="new.example")
    eventually(lambda: small.post("account/countUsers", {}).status == 200)


@pytest.mark.long
def test_ad_hoc_commands_begin_with_the_common_ones_and_need_no_domain(small, log_in):
    admin = log_in(small.account("admin", is_exact=True))
    listed = admin.get(f"<query xmlns='http://jabber.org/protocol/disco#items' node='{COMMANDS}'/>", DOMAIN)
    assert [item.get("name") for item in listed][:12] == [
        "Invite a new user", "Reset a password", "Add user", "Ban user", "Lift a ban", "Delete user", "List registered users",
        "List spam reports", "Announce to online users", "Show the server's status",
        "Invite a contact", "Invite to create an account",
    ]

    def run(node, **fields):
        return admin.set(f"<command xmlns='{COMMANDS}' node='{node}'>{form(XEP_0133, fields)}</command>", DOMAIN)

    run(f"{XEP_0133}#add-user", accountjid="old_nurse", password="pilgrim")
    run("account#banUser", user="old_nurse", reason="Gossip")
    assert "Gossip" in small.ctl("account", "getBan", "--user", f"old_nurse@{DOMAIN}")
    assert f"xmpp:{DOMAIN}?register" in "".join(run("invite#create").itertext())
    with pytest.raises(StanzaError, match="bad-request"):
        run(f"{XEP_0133}#delete-user", accountjids="old_nurse\nno such name")
    assert small.run_ctl("account", "checkUser", "--user", "old_nurse").returncode == 0


@pytest.mark.long
def test_size_accepts_a_unit(small):
    def slot(size):
        return small.post("httpUpload/getUrl", {"filename": "a.txt", "size": size})

    assert (slot("2 KiB").status, slot(2048).status, slot("2 TB").json["code"]) == (200, 200, slot(2 * 10**12).json["code"])
    assert '"10 GiB"' in slot("2 parsecs").json["message"]
    assert small.ctl("httpUpload", "getUrl", "--filename", "a.txt", "--size", "2MiB")
