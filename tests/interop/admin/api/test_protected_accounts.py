"""Commands for a whole domain leave the accounts in general.admins alone, unless the caller has all rights."""
import pytest
from meerkat_tests.messages import archive
from meerkat_tests.server import DOMAIN
from meerkat_tests.waiting import eventually

pytestmark = pytest.mark.long
CONVERSATION = "erlang-solutions.com:xmpp:inbox:0#conversation"


@pytest.fixture
def own(start_server):
    server = start_server()
    server.accounts = [server.account("admin", is_exact=True), server.account("juliet")]
    server.sender = server.account("sender", "other.example")
    server.restricted = [server.create_token("manage"), server.create_token("admin", DOMAIN)]
    return server


def send_to_all(server, extra=""):
    for account in server.accounts:
        stanza = f"<message type='chat' from='{server.sender.jid}' to='{account.jid}'><body>Hello</body>{extra}</message>"
        server.call("stanza/sendStanza", stanza=stanza)


def test_a_purge_of_archives(own, log_in):
    sessions = [log_in(account) for account in own.accounts]
    send_to_all(own)
    purge = {"domain": DOMAIN, "before": "2100-01-01T00:00:00Z"}
    assert [own.post("mam/purge", purge, token).json["messages"] for token in own.restricted] == [1, 0]
    assert list(map(archive, sessions)) == [["Hello"], []]
    assert own.call("mam/purge", **purge)["messages"] == 1


def test_a_deletion_of_offline_messages(own):
    # The administrator's message is sent first, so it has expired when the other has.
    send_to_all(own, "<x xmlns='jabber:x:expire' seconds='1'/>")

    def delete(token):
        return own.post("offline/deleteExpiredMessages", {"domain": DOMAIN}, token).json

    eventually(lambda: delete(own.restricted[0]) == "Removed 1 messages")
    assert [delete(token) for token in (*own.restricted, own.token)] == [f"Removed {count} messages" for count in (0, 0, 1)]


def test_a_flush_of_bins(own, log_in):
    sessions = [log_in(account) for account in own.accounts]
    send_to_all(own)
    for session in sessions:
        assert session.ask("set", f"<query xmlns='{CONVERSATION}' jid='{own.sender.jid}'><box>bin</box></query>").type == "result"
    assert own.post("inbox/flushDomainBin", {"domain": DOMAIN}, own.restricted[1]).json == 1
    assert own.post("inbox/flushGlobalBin", {}, own.restricted[0]).json == 0
    assert own.call("inbox/flushGlobalBin") == 1


def test_the_removal_of_a_domain(start_server):
    server = start_server({"general": {"admins": ["root@shop.example"]}})
    for domain in ("shop.example", "plain.example"):
        server.call("domain/addDomain", domain=domain, hostType="default")
    token = server.create_token("admin", "shop.example", "plain.example")
    for command in ("disable", "disableDomain", "remove"):
        assert server.post(f"domain/{command}", {"domain": "shop.example"}, token).status == 403, command
    assert server.post("domain/removeDomain", {"domain": "shop.example", "hostType": "default"}, token).status == 403
    assert server.post("domain/disable", {"domain": "plain.example"}, token).status == 200
    assert server.post("domain/remove", {"domain": "shop.example"}).status == 200
