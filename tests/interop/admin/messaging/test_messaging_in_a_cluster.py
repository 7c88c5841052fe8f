"""The session, roster and stanza commands work on a node that has none of the account's sessions."""
import signal

import pytest
from meerkat_tests.messages import send
from meerkat_tests.server import DOMAIN
from meerkat_tests.waiting import eventually
from support.clusters import running_cluster
from support.rooms import light_room
from support.streams import MessageStream, observers

pytestmark = pytest.mark.long


@pytest.fixture(scope="module")
def nodes(tmp_path_factory):
    with running_cluster(tmp_path_factory) as servers:
        yield servers


def test_sessions_presence_and_subscriptions(nodes, log_in):
    api = nodes[0]
    juliet = log_in(api.account("juliet"), server=nodes[1])
    romeo = log_in(api.account("romeo"), is_available=False, server=nodes[2])
    eventually(lambda: api.call("session/countSessions") == 2, "the session table")
    [listed] = api.call("session/listUserSessions", user=juliet.account.jid)
    assert (listed["user"], listed["node"], listed["own"], listed["priority"]) == (juliet.jid, "node1@127.0.0.1", False, 0)
    api.call("roster/setMutualSubscription", userA=juliet.account.jid, userB=romeo.account.jid, action="connect")
    api.call("stanza/sendMessage", **{"from": DOMAIN, "to": romeo.account.jid, "body": "Queued"})
    api.call("session/setPresence", user=romeo.jid, type="available", show="dnd", status="Busy", priority=5)
    juliet.sees_presence(romeo.jid, show="dnd")
    romeo.sees_presence(juliet.jid)
    romeo.hears("Queued")
    assert api.call("session/listUsersWithStatus", status="dnd") == [{"user": romeo.jid, "priority": 5, "text": "Busy"}]
    assert api.call("session/countUsersWithStatus", status="available") == 1
    ping = f"<iq type='get' from='{DOMAIN}' to='{juliet.jid}'><ping xmlns='urn:xmpp:ping'/></iq>"
    assert "type='result'" in api.call("stanza/sendStanza", stanza=ping)["answer"]


def test_subscription_sees_each_message_once(nodes, log_in):
    juliet, romeo = nodes[0].account("juliet"), log_in(nodes[0].account("romeo"), server=nodes[1])
    with MessageStream(nodes[0], juliet.jid) as stream:
        for node in nodes:
            eventually(lambda node=node: observers(node, juliet.jid), "the session table")
        # The notice is delivered after the command returns, so a later subscription might or might not see it.
        room = light_room(nodes[1], romeo.account, juliet)
        assert "#affiliations" in stream.next()["item"]["stanza"]
        for to, type in ((juliet.jid, "chat"), (juliet.jid, "headline"), (room, "groupchat")):
            send(romeo, to, f"<body>{type}</body>", type)
            item = stream.next()["item"]
            assert item["body"] == type, item["stanza"]
        session = log_in(juliet, server=nodes[2])
        session.hears("chat")
        for body in ("Online", "Last"):
            romeo.say(juliet.jid, body)
            assert stream.body() == body
            session.hears(body)
        nodes[2].call("session/kickUserSession", user=observers(nodes[2], juliet.jid)[0])
        assert stream.end() == "notAllowed"


def test_subscription_consumes_messages_from_all_nodes(nodes, log_in):
    bot = nodes[0].account("bot")

    def say(node, body):
        node.call("stanza/sendMessage", **{"from": DOMAIN, "to": bot.jid, "body": body})

    with MessageStream(nodes[0], bot.jid, consume=True) as stream:
        for node in nodes:
            eventually(lambda node=node: observers(node, bot.jid), "the session table")
            say(node, "Consumed")
            assert stream.body() == "Consumed"
    eventually(lambda: not observers(nodes[0], bot.jid), "the subscription to end")
    say(nodes[0], "Queued")
    session = log_in(bot)
    session.hears("Queued")
    assert session.bodies() == ["Queued"]


@pytest.mark.parametrize(("command", "arguments"), [("banUser", {"reason": "theft"}), ("recover", {"password": "a new one"})])
def test_a_stopped_node_routes_nothing_for_a_session_whose_access_has_ended(nodes, log_in, command, arguments):
    api, stopped = nodes[0], nodes[2]
    romeo = log_in(api.account("romeo"))
    thief, nurse = (log_in(api.account(name), server=stopped) for name in ("juliet", "nurse"))
    stopped.process.send_signal(signal.SIGSTOP)
    try:
        eventually(lambda: api.call("session/countUserResources", user=thief.account.jid) == 0, "the node to be declared down")
        eventually(lambda: api.post(f"account/{command}", {"user": thief.account.jid, **arguments}).status == 200, "a leader")
        if command == "recover":
            report = api.call("account/recover", user=thief.account.jid, **arguments)
            assert any("node2@127.0.0.1, which is down" in line for line in report["notEnded"])
        # This input is in the socket when the process continues, before it learns anything from its peers.
        thief.say(romeo.account.jid, "stolen")
        romeo.say(thief.jid, "secret")
    finally:
        stopped.process.send_signal(signal.SIGCONT)
    eventually(lambda: not thief.is_connected, "the session to end")
    eventually(lambda: api.call("session/countUserResources", user=nurse.account.jid) == 1, "the node to return")
    nurse.say(romeo.account.jid, "still here")
    romeo.hears("still here")
    assert "stolen" not in romeo.bodies() and thief.bodies() == []


def test_sessions_exchange_iqs_without_a_quorum(nodes, log_in):
    juliet, romeo = (log_in(nodes[0].account(name)) for name in ("juliet", "romeo"))
    for node in nodes[1:]:
        node.process.send_signal(signal.SIGSTOP)
    try:
        # Each of these waits for the database, so the node has noticed the partition afterwards.
        for _ in range(2):
            assert juliet.ask("get", "<inbox xmlns='urn:xmpp:inbox:1'/>").type == "error"
        send(juliet, romeo.jid, "<body>typing</body><no-store xmlns='urn:xmpp:hints'/>")
        romeo.hears("typing")
        assert juliet.ask("get", "<query xmlns='http://jabber.org/protocol/disco#info'/>", romeo.jid).type == "result"
    finally:
        for node in nodes[1:]:
            node.process.send_signal(signal.SIGCONT)


def test_unread_counts_agree_on_all_nodes(nodes):
    juliet, romeo = nodes[0].account("juliet"), nodes[0].account("romeo")
    room = light_room(nodes[0], juliet, romeo)

    def totals():
        return {node.call("inbox/countUnread", user=juliet.jid)["unread"] for node in nodes}

    nodes[1].call("inbox/markAsRead", user=juliet.jid, **{"with": room})
    for to, type, peer in ((juliet.jid, "chat", romeo.jid), (room, "groupchat", room)):
        assert totals() == {0}
        nodes[1].call("stanza/sendMessage", **{"from": romeo.jid}, to=to, type=type, body="News")
        assert totals() == {1}
        nodes[2].call("inbox/markAsRead", user=juliet.jid, **{"with": peer})
    nodes[1].call("muc_light/deleteRoom", room=room)
    assert [(one["with"], one["unread"]) for one in nodes[2].call("inbox/listConversations", user=juliet.jid)] == [(romeo.jid, 0)]
    nodes[1].call("account/removeUser", user=juliet.jid)
    nodes[2].account(juliet.user, is_exact=True)
    assert nodes[0].call("inbox/listConversations", user=juliet.jid) == []
