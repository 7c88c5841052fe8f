"""`stanza subscribeForMessages` over the HTTP API and in meerkatctl."""
import json
import subprocess
from contextlib import ExitStack

import pytest
from meerkat_tests.messages import send
from meerkat_tests.server import ADMIN, DOMAIN, unique
from meerkat_tests.waiting import TIMEOUT, eventually
from support.rooms import light_room
from support.streams import MessageStream, observers


def say(server, to, body, **arguments):
    return server.call("stanza/sendMessage", **{"from": DOMAIN, "to": to, "body": body, **arguments})["id"]


def test_observed_messages_still_reach_the_clients(server, log_in):
    juliet = server.account("juliet")
    say(server, juliet.jid, "Before")
    with MessageStream(server, juliet.jid) as stream:
        assert stream.response.headers["Content-Type"] == "application/x-ndjson"
        id = say(server, juliet.jid, "Offline")
        item = stream.next()["item"]
        assert (item["sender"], item["id"], item["body"]) == (DOMAIN, id, "Offline")
        say(server, observers(server, juliet.jid)[0], "To the observer")
        say(server, juliet.jid, "Headline", type="headline")
        session = log_in(juliet)
        say(server, session.jid, "Online")
        assert [stream.body() for _ in range(3)] == ["To the observer", "Headline", "Online"]
        session.hears("Online")
        assert session.bodies() == ["Before", "Offline", "To the observer", "Online"]
        assert {stanza.sender for stanza in session.stanzas if stanza.name == "presence"} == {session.jid}
    eventually(lambda: not observers(server, juliet.jid), "the subscription to end")


@pytest.mark.long
@pytest.mark.parametrize("settings", [{}, {"messages": {"save": "unless-delivered"}, "modules": {"mam": {"enabled": False}}}])
def test_observed_message_survives_a_kill(start_server, log_in, settings):
    server = start_server(settings)
    juliet = server.account("juliet")
    with MessageStream(server, juliet.jid) as stream:
        say(server, juliet.jid, "Kept")
        assert stream.body() == "Kept"
        server.kill()
    server.start()
    log_in(juliet).hears("Kept")


@pytest.mark.long
def test_muc_light_messages_and_chat_states_are_observed(server, log_in):
    juliet, romeo = server.account("juliet"), server.account("romeo")
    room, session = light_room(server, romeo, juliet), log_in(romeo)
    with MessageStream(server, juliet.jid) as stream:
        send(session, room, "<body>To all</body>", "groupchat")
        item = stream.next()["item"]
        assert (item["sender"], item["body"]) == (f"{room}/{romeo.jid}", "To all") and f"to='{juliet.jid}" in item["stanza"]
        send(session, juliet.jid, "<composing xmlns='http://jabber.org/protocol/chatstates'/>")
        assert "<composing" in stream.next()["item"]["stanza"]


@pytest.mark.long
def test_blocked_sender_is_not_observed(server, log_in):
    juliet, romeo = log_in(server.account("juliet")), server.account("romeo")
    juliet.ask("set", f"<block xmlns='urn:xmpp:blocking'><item jid='{romeo.jid}'/></block>")
    with MessageStream(server, juliet.jid) as stream:
        say(server, juliet.account.jid, "Blocked", bounce=True, **{"from": romeo.jid})
        say(server, juliet.account.jid, "Allowed")
        assert stream.body() == "Allowed"


def test_start_and_end_are_audited_without_bodies(server):
    juliet, body = server.account("juliet"), unique("A secret ")
    server.secrets.add(body)

    def outcomes():
        records = [one for one in server.call("audit/list") if one["command"] == "stanza/subscribeForMessages"]
        return [one["outcome"] for one in records if one["targets"] == [juliet.jid]]

    with MessageStream(server, juliet.jid) as stream:
        assert outcomes() == ["started"]
        say(server, juliet.jid, body)
        assert stream.body() == body
    eventually(lambda: sorted(outcomes()) == ["ok", "started"], "the second record")


def test_kick_and_removal_end_the_stream(server):
    juliet = server.account("juliet")
    for command, code in (("session/kickUser", "notAllowed"), ("account/removeUser", "notFound")):
        with MessageStream(server, juliet.jid) as stream:
            server.call(command, user=juliet.jid)
            assert stream.end() == code
    with MessageStream(server, juliet.jid) as stream:
        assert stream.response.status == 404


@pytest.mark.long
def test_revoked_token_ends_the_stream(server):
    name = unique("reader")
    token = server.ctl("token", "create", "--name", name, "--role", "manage")
    with MessageStream(server, server.account().jid, token) as stream:
        server.ctl("token", "revoke", "--name", name)
        assert stream.end() == "forbidden"


@pytest.mark.long
def test_subscriptions_are_limited_and_are_no_activity_of_the_user(server, log_in):
    juliet = server.account("juliet")
    with ExitStack() as streams:
        statuses = [streams.enter_context(MessageStream(server, juliet.jid)).response.status for _ in range(11)]
        assert statuses == [200] * 10 + [429]
        assert server.post("last/getLast", {"user": juliet.jid}).status == 404
        session = log_in(juliet)
        session.send("<presence xmlns='jabber:client' type='unavailable'><status>Good night</status></presence>")
        session.stop()
        eventually(lambda: server.call("session/countUserResources", user=juliet.jid) == 10, "the logout")
        last = eventually(lambda: (found := server.post("last/getLast", {"user": juliet.jid})).status == 200 and found.json)
        assert last["status"] == "Good night"
    eventually(lambda: not observers(server, juliet.jid), "the subscriptions to end")
    assert server.call("last/getLast", user=juliet.jid) == last


@pytest.mark.long
def test_stalled_reader_loses_its_subscription_but_no_message(start_server):
    server = start_server({"limits": {"mailbox_bytes": 1 << 20}})
    juliet, sent = server.account("juliet"), 0
    with MessageStream(server, juliet.jid) as stream:
        while observers(server, juliet.jid):
            say(server, juliet.jid, "x" * 100_000)
            sent += 1
        assert stream.end() == "limit"
    assert server.call("mam/verify")["waiting"] == sent


@pytest.mark.long
@pytest.mark.parametrize("is_json", [False, True])
def test_meerkatctl_prints_each_message_until_the_server_stops(start_server, is_json):
    server = start_server()
    juliet = server.account("juliet")
    command = server.ctl_command("stanza", "subscribeForMessages", "--caller", juliet.jid)

    def subscribe():
        process = subprocess.Popen(command + ["--json"] * is_json, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
        eventually(lambda: observers(server, juliet.jid), "the subscription to start")
        return process

    with subscribe() as process:
        process.kill()
    eventually(lambda: not observers(server, juliet.jid), "the subscription to end")
    with subscribe() as process, MessageStream(server, juliet.jid) as stream:
        say(server, juliet.jid, "Two\nlines")
        line = process.stdout.readline()
        if is_json:
            assert json.loads(line)["data"]["stanza"]["subscribeForMessages"]["body"] == "Two\nlines"
        else:
            assert line.endswith(f"Z  {DOMAIN}  Two lines\n")
        server.process.terminate()
        assert (stream.end(), process.wait(TIMEOUT), server.process.wait(TIMEOUT)) == ("unavailable", 1, 0)
        assert "the node is stopping" in process.stdout.read() + process.stderr.read()


@pytest.mark.long
def test_subscription_is_not_an_ad_hoc_command(start_server, log_in):
    admin = log_in(start_server().account(ADMIN.partition("@")[0], is_exact=True))
    query = "<query xmlns='http://jabber.org/protocol/disco#items' node='http://jabber.org/protocol/commands'/>"
    nodes = {item.get("node") for item in admin.ask("get", query, DOMAIN).xml[0]}
    assert "stanza#getLastMessages" in nodes and "stanza#subscribeForMessages" not in nodes
