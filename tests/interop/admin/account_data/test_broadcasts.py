"""The category `broadcast`. Shapes and codes are from MongooseIM's graphql_broadcast_SUITE.erl and mod_broadcast_api.erl."""
from datetime import datetime

import pytest
import speed
from meerkat_tests.server import DOMAIN, OTHER_DOMAIN, SUBDOMAIN, Server
from meerkat_tests.waiting import eventually
from support.clusters import running_cluster
from support.graphql import Enum, GraphQL

FIELDS = """id name domain messageSubject messageBody senderJid messageRate recipientGroup executionState abortionReason
            recipientCount recipientsProcessed ownerNode createTimestamp startTimestamp stopTimestamp"""
BODY = "Maintenance at <22:00>"


def specification(sender, **changes):
    return {"name": "notice", "domain": sender.domain, "messageSubject": "Notice", "messageBody": BODY, "senderJid": sender.jid,
            "messageRate": 1000, "recipientGroup": Enum("ALL_USERS_IN_DOMAIN"), **changes}


def start(server, sender, **changes):
    server.secrets.add(BODY)
    (number,) = GraphQL(server).mutate("broadcast.startBroadcast", "ids", **specification(sender, **changes)).value["ids"]
    return number


def wait_for(server, sender, number, condition, timeout=30):
    def current():
        broadcast = server.call("broadcast/getBroadcast", domain=sender.domain, id=number)
        return condition(broadcast) and broadcast

    return eventually(current, "the broadcast's progress", timeout)


def has_ended(broadcast):
    return broadcast["executionState"] != "RUNNING"


def archived(server, accounts):
    return [server.call("mam/count", user=account.jid)[0]["messages"] for account in accounts]


@pytest.fixture(scope="module")
def server(tmp_path_factory):
    with Server(tmp_path_factory.mktemp("broadcasts")) as own:
        yield own
        own.assert_no_secrets_in_log()


def test_online_and_offline_accounts_of_the_domain_get_the_message(server, log_in):
    sender, online, offline = (server.account(name) for name in ("sender", "online", "offline"))
    stranger, session = server.account("stranger", SUBDOMAIN), log_in(online)
    number = start(server, sender)
    message = session.hears(BODY)
    assert (message.type, message.sender, message.text("subject")) == ("chat", sender.jid, "Notice")
    assert message.xml.find("{urn:xmpp:sid:0}origin-id").get("id") == message.xml.get("id")
    wait_for(server, sender, number, has_ended)
    assert log_in(offline).hears(BODY).xml.get("id") != message.xml.get("id")
    assert archived(server, [sender, online, offline, stranger]) == [1, 1, 1, 0]

    broadcast = GraphQL(server).query("broadcast.getBroadcast", FIELDS, domain=DOMAIN, id=number).value
    assert broadcast in GraphQL(server).query("broadcast.getBroadcasts", FIELDS, domain=DOMAIN).value
    times = [datetime.strptime(broadcast.pop(f"{step}Timestamp"), "%Y-%m-%dT%H:%M:%S%z") for step in ("create", "start", "stop")]
    assert times == sorted(times)
    assert broadcast == {**specification(sender), "id": number, "executionState": "FINISHED", "abortionReason": None,
                         "recipientCount": 3, "recipientsProcessed": 3, "ownerNode": server.call("server/status")["node"]}


@pytest.mark.long
def test_abort_list_and_delete(server):
    api, own = GraphQL(server), {"domain": OTHER_DOMAIN}
    sender, *_ = (server.account("user", OTHER_DOMAIN) for _ in range(8))
    first = start(server, sender, messageRate=1)
    assert api.mutate("broadcast.startBroadcast", "ids", **specification(sender)).code == "running_job_limit_exceeded"
    assert api.mutate("broadcast.abortBroadcast", "ids", domain=DOMAIN, id=first).code == "broadcast_not_found"
    assert api.mutate("broadcast.abortBroadcast", "ids", id=first, **own).value == {"ids": [first]}
    again = api.mutate("broadcast.abortBroadcast", "ids", id=first, **own)
    assert again.extensions == {"code": "not_running", "id": first, **own}
    second = start(server, sender, messageRate=1)
    both = [{"id": second, "executionState": "RUNNING"}, {"id": first, "executionState": "ABORT_ADMIN"}]
    for page, expected in (({}, both), ({"limit": 1}, both[:1]), ({"limit": 1, "index": 1}, both[1:])):
        assert api.query("broadcast.getBroadcasts", "id executionState", **own, **page).value == expected

    by_ids = "broadcast.deleteInactiveBroadcastsByIds"
    assert api.mutate(by_ids, "ids", domain=DOMAIN, ids=[first]).value == {"ids": []}
    assert api.mutate(by_ids, "ids", ids=[first, second, -1], **own).value == {"ids": [first]}
    assert api.query("broadcast.getBroadcast", "id", id=first, **own).code == "broadcast_not_found"
    server.ctl("broadcast", "abortBroadcast", "--domain", OTHER_DOMAIN, "--id", str(second))
    assert api.mutate("broadcast.deleteInactiveBroadcastsByDomain", "ids", **own).value == {"ids": [second]}
    assert api.query("broadcast.getBroadcasts", "id", **own).value == []


@pytest.mark.long
def test_invalid_broadcasts_do_not_start(server):
    api, sender = GraphQL(server), server.account("sender", SUBDOMAIN)
    cases = {
        "bad_parameter": [{"messageRate": 1001}, {"name": ""}, {"messageBody": ""}, {"messageBody": "x" * 16_001},
                          {"messageSubject": "x" * 1025}, {"messageBody": "\x01"}],
        "sender_not_found": [{"senderJid": f"missing@{SUBDOMAIN}"}, {"domain": DOMAIN}],
        "domain_not_found": [{"domain": "unknown.example"}],
    }
    for code, changes in cases.items():
        for change in changes:
            assert api.mutate("broadcast.startBroadcast", "ids", **specification(sender, **change)).code == code, change
    assert api.query("broadcast.getBroadcasts", "id", domain=SUBDOMAIN).value == []


@pytest.mark.long
def test_a_broadcast_keeps_its_rate_skips_later_accounts_and_ends_in_time(start_server):
    server = start_server({"limits": {"offline_messages": 1}})
    accounts = [server.account() for _ in range(16)]
    server.call("stanza/sendMessage", to=accounts[1].jid, body="This fills the queue", **{"from": DOMAIN})
    number = start(server, accounts[0], messageRate=5)
    later = server.account("zeta")
    broadcast = wait_for(server, accounts[0], number, has_ended)
    took = datetime.fromisoformat(broadcast["stopTimestamp"]) - datetime.fromisoformat(broadcast["startTimestamp"])
    assert took.total_seconds() >= 2.99
    speed.assert_under("the broadcast", took.total_seconds(), 15)
    assert (broadcast["recipientsProcessed"], broadcast["recipientsRejected"]) == (16, 1)
    assert archived(server, [*accounts[2:], later]) == [1] * 14 + [0]


@pytest.mark.long
def test_sending_stops_after_an_abort_or_the_removal_of_the_sender(start_server):
    server = start_server()
    aborted, orphaned = ([server.account(domain=domain) for _ in range(10)] for domain in (DOMAIN, OTHER_DOMAIN))
    numbers = [start(server, accounts[0], messageRate=1) for accounts in (aborted, orphaned)]
    server.call("broadcast/abortBroadcast", domain=DOMAIN, id=numbers[0])
    # The other broadcast serves as a clock.
    wait_for(server, orphaned[0], numbers[1], lambda broadcast: broadcast["recipientsProcessed"] >= 5)
    assert sum(archived(server, aborted)) <= 2
    server.call("account/removeUser", user=orphaned[0].jid)
    broadcast = wait_for(server, orphaned[0], numbers[1], has_ended)
    assert (broadcast["executionState"], broadcast["abortionReason"]) == ("ABORT_ERROR", "the sender was removed")


@pytest.mark.long
@pytest.mark.parametrize("is_crash", [False, True])
def test_a_broadcast_resumes_after_a_restart(start_server, is_crash):
    server = start_server()
    accounts = [server.account() for _ in range(20)]
    number = start(server, accounts[0], messageRate=4)
    # Interrupt the second batch.
    eventually(lambda: sum(archived(server, accounts)) >= 6, "the second batch")
    if is_crash:
        server.kill()
    server.stop()
    assert "a broadcast has ended" not in server.log_text()
    server.start()
    assert wait_for(server, accounts[0], number, has_ended)["recipientsProcessed"] == 20
    counts = archived(server, accounts)
    assert min(counts) == 1 and sum(counts) <= (24 if is_crash else 20)


@pytest.fixture
def nodes(tmp_path_factory):
    with running_cluster(tmp_path_factory) as servers:
        yield servers


@pytest.mark.long
def test_another_node_takes_over_from_a_dead_one(nodes, log_in):
    survivor, _, doomed = nodes
    accounts = sorted((survivor.account() for _ in range(20)), key=lambda account: account.jid)
    last = log_in(accounts[-1], server=nodes[1])
    number = start(doomed, accounts[0], messageRate=3)
    running = wait_for(survivor, accounts[0], number, lambda broadcast: broadcast["recipientsProcessed"] > 0)
    assert running["ownerNode"] == "node2@127.0.0.1"
    doomed.process.kill()
    last.hears(BODY, patience=90)
    broadcast = wait_for(survivor, accounts[0], number, has_ended)
    assert broadcast["recipientsProcessed"] == 20 and broadcast["ownerNode"] != running["ownerNode"]
    counts = archived(survivor, accounts)
    assert min(counts) == 1 and sum(counts) <= 23


@pytest.mark.long
def test_other_commands_see_the_sessions_and_data_of_all_nodes(nodes, log_in):
    juliet, romeo = nodes[0].account("juliet"), nodes[0].account("romeo")
    session = log_in(juliet, server=nodes[1])
    eventually(lambda: nodes[0].call("stat/domainStats", domain=DOMAIN) == {"registeredUsers": 2, "onlineUsers": 1})
    assert [node.call("stat/globalStats")["onlineUsersNode"] for node in nodes] == [0, 1, 0]
    nodes[2].call("vcard/setVcard", user=juliet.jid, vcard={"formattedName": "Juliet"})
    assert session.ask("get", "<vCard xmlns='vcard-temp'/>").xml.findtext(".//{*}FN") == "Juliet"
    assert [user["jid"] for user in nodes[0].call("last/removeOldUsers", timestamp="2999-01-01")] == [romeo.jid]
    session.sync()
