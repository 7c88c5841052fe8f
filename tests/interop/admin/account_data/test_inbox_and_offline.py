"""The categories `inbox` and `offline`. Shapes and codes are from MongooseIM's graphql_inbox_SUITE.erl,
graphql_offline_SUITE.erl, mod_inbox_api.erl and mod_offline_api.erl."""
import sqlite3
from contextlib import closing

import pytest
from meerkat_tests.server import DOMAIN, OTHER_DOMAIN, SUBDOMAIN
from meerkat_tests.waiting import eventually
from support.graphql import GraphQL

INBOX = "erlang-solutions.com:xmpp:inbox:0"


def send(server, sender, recipient, body, extra=""):
    stanza = f"<message type='chat' from='{sender.jid}' to='{recipient.jid}'><body>{body}</body>{extra}</message>"
    server.call("stanza/sendStanza", stanza=stanza)


def start_conversation(server, session, box):
    peer = server.account("peer")
    send(server, peer, session.account, "Hello")
    assert session.ask("set", f"<query xmlns='{INBOX}#conversation' jid='{peer.jid}'><box>{box}</box></query>").type == "result"
    return peer


def box_of(session, peer):
    return session.ask("get", f"<query xmlns='{INBOX}#conversation' jid='{peer.jid}'/>").xml.findtext(".//{*}box")


def test_bins_of_an_account_a_domain_and_a_host_type(server, log_in):
    api = GraphQL(server)
    juliet, romeo = log_in(server.account("juliet", SUBDOMAIN)), log_in(server.account("romeo", OTHER_DOMAIN))
    binned, archived = start_conversation(server, juliet, "bin"), start_conversation(server, juliet, "archive")
    of_romeo = start_conversation(server, romeo, "bin")
    assert api.mutate("inbox.flushUserBin", user=juliet.account.jid, days=1).value == 0
    assert box_of(juliet, binned) == "bin"
    assert api.mutate("inbox.flushUserBin", user=f"{juliet.account.jid}/desk").value == 1
    assert (box_of(juliet, binned), box_of(juliet, archived)) == (None, "archive")

    binned = start_conversation(server, juliet, "bin")
    assert server.ctl("inbox", "flushDomainBin", "--domain", SUBDOMAIN) == "1"
    assert (box_of(juliet, binned), box_of(romeo, of_romeo)) == (None, "bin")
    assert api.mutate("inbox.flushGlobalBin", hostType=SUBDOMAIN).value == 0
    assert api.mutate("inbox.flushGlobalBin", hostType=OTHER_DOMAIN).value == 1
    assert box_of(romeo, of_romeo) is None


@pytest.mark.long
def test_a_host_type_selects_the_domains_with_that_label(start_server, log_in):
    server = start_server()
    server.call("domain/addDomain", domain="b.example.com", hostType="customers")
    labeled, other = server.account("juliet", "b.example.com"), server.account("romeo")
    sessions = [log_in(labeled), log_in(other)]
    peers = [start_conversation(server, session, "bin") for session in sessions]
    assert GraphQL(server).mutate("inbox.flushGlobalBin", hostType="customers").value == 1
    assert list(map(box_of, sessions, peers, strict=True)) == [None, "bin"]
    assert server.call("inbox/flushGlobalBin") == 1


@pytest.mark.long
def test_errors(server):
    api = GraphQL(server)
    assert api.mutate("inbox.flushUserBin", user=f"missing@{DOMAIN}").code == "user_does_not_exist"
    assert api.mutate("inbox.flushUserBin", user="juliet@unknown.example").code == "domain_not_found"
    assert api.mutate("inbox.flushDomainBin", domain="unknown.example").code == "domain_not_found"
    assert api.mutate("inbox.flushGlobalBin", hostType="none").extensions == {"code": "host_type_not_found", "host_type": "none"}
    assert api.mutate("offline.deleteExpiredMessages", domain="unknown.example").code == "domain_not_found"
    assert api.mutate("offline.deleteOldMessages", domain="unknown.example", days=2).code == "domain_not_found"
    assert api.mutate("offline.deleteOldMessages", domain=DOMAIN, days=0).rejection == (400, "input_coercion")


@pytest.mark.long
def test_expired_messages_are_not_delivered(server, log_in):
    api, sender = GraphQL(server), server.account("sender")
    juliet, romeo = server.account("juliet", SUBDOMAIN), server.account("romeo", OTHER_DOMAIN)
    send(server, sender, romeo, "other domain", "<x xmlns='jabber:x:expire' seconds='1'/>")
    send(server, sender, juliet, "plain")
    send(server, sender, juliet, "expired", "<x xmlns='jabber:x:expire' seconds='1'/>")
    send(server, sender, juliet, "later", "<x xmlns='jabber:x:expire' seconds='3600'/>")
    eventually(lambda: api.mutate("offline.deleteExpiredMessages", domain=SUBDOMAIN).value == "Removed 1 messages")
    assert api.mutate("offline.deleteExpiredMessages", domain=SUBDOMAIN).value == "Removed 0 messages"
    assert api.mutate("offline.deleteOldMessages", domain=SUBDOMAIN, days=1).value == "Removed 0 messages"
    session = log_in(juliet)
    session.hears("later")
    assert session.bodies() == ["plain", "later"]
    log_in(romeo).hears("other domain")


@pytest.mark.long
def test_days_and_the_retention_period_select_by_age(start_server, log_in):
    server = start_server()
    api, juliet, peer = GraphQL(server), server.account("juliet"), server.account("peer")
    ages = (30, 10, 4)
    for days in ages:
        send(server, peer, juliet, f"{days} days old")
    server.stop()
    # No command can backdate a message.
    with closing(sqlite3.connect(server.data / "meerkat.db")) as database, database:
        for days in ages:
            stamp = "strftime('%Y-%m-%dT%H:%M:%fZ', 'now', ?)"
            database.execute(f"UPDATE message SET time = {stamp} WHERE instr(stanza, ?)", (f"-{days} days", b">%d days" % days))
    server.start()
    assert api.mutate("offline.deleteOldMessages", domain=DOMAIN, days=31).value == "Removed 0 messages"
    assert api.mutate("offline.deleteOldMessages", domain=DOMAIN, days=29).value == "Removed 1 messages"
    server.configure({"modules": {"offline": {"retention_days": 7}}})
    server.call("server/reload")
    assert api.mutate("offline.deleteExpiredMessages", domain=DOMAIN).value == "Removed 1 messages"
    session = log_in(juliet)
    session.hears("4 days old")
    assert session.bodies() == ["4 days old"]
    session.ask("set", f"<query xmlns='{INBOX}#conversation' jid='{peer.jid}'><box>bin</box></query>")
    assert [api.mutate("inbox.flushDomainBin", domain=DOMAIN, days=days).value for days in (5, 3)] == [0, 1]
