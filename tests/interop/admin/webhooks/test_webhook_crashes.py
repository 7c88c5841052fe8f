"""Servers are killed under load while one webhook is dead. No acknowledged message is lost or out of order."""
import itertools
import threading
from concurrent.futures import ThreadPoolExecutor
from http.client import HTTPException

import pytest
from meerkat_tests.waiting import eventually
from support.clusters import start_cluster, storage
from support.webhook_receiver import body_of, sink, wait_until_drained

pytestmark = pytest.mark.long
CONVERSATIONS = 6
# It covers the lease of a killed relay, and the retry delay that the dead webhook has reached.
PATIENCE = 150


class Load:
    """Sends numbered messages in several conversations, each message through the next node."""

    def __init__(self, nodes):
        self.nodes, self.acknowledged, self._stop = nodes, {}, threading.Event()

    def __enter__(self):
        pairs = [(self.nodes[0].account("romeo"), self.nodes[0].account("juliet")) for _ in range(CONVERSATIONS)]
        self.acknowledged = {juliet.jid: [] for _, juliet in pairs}
        self._pool = ThreadPoolExecutor(CONVERSATIONS)
        self._senders = [self._pool.submit(self._send, *pair) for pair in pairs]
        return self

    def __exit__(self, *_):
        self._stop.set()
        self._pool.shutdown()
        for sender in self._senders:
            sender.result()

    def wait_for_more(self, count=200):
        target = self._count() + count
        eventually(lambda: self._count() >= target, "acknowledged messages", PATIENCE)

    def assert_received(self, receiver):
        first = {}
        for event in receiver.events():
            assert first.setdefault(event["id"], event) == event
        for recipient, numbers in self.acknowledged.items():
            received, acknowledged = [int(body_of(event)) for event in first.values() if event["to"] == recipient], set(numbers)
            assert [number for number in received if number in acknowledged] == numbers

    def _count(self):
        return sum(map(len, self.acknowledged.values()))

    def _send(self, romeo, juliet):
        for number, node in enumerate(itertools.cycle(self.nodes)):
            if self._stop.wait(0.02):
                return
            try:
                response = node.post("stanza/sendMessage", {"from": romeo.jid, "to": juliet.jid, "body": str(number)})
            except (OSError, HTTPException):
                continue
            if response.status == 200:
                self.acknowledged[juliet.jid].append(number)


def relay(nodes):
    def relays(node):
        response = node.post("events/status")
        return response.status == 200 and response.json["relays"]

    return eventually(lambda: next(filter(relays, nodes), None), "a relay", PATIENCE)


@pytest.mark.parametrize(("store", "is_cluster"), [("sqlite", False), ("sqlite", True), ("postgres", True)])
def test_killed_relay_loses_and_reorders_nothing(request, start_server, start_receiver, store, is_cluster):
    dead, healthy = start_receiver("dead", lambda _: 503), start_receiver("healthy")
    settings = {"webhook": [dead.settings(), healthy.settings()], "storage": storage(request, store),
                "limits": {"offline_messages": 100_000}}
    nodes = start_cluster(start_server, lambda _: settings) if is_cluster else [start_server(settings)]
    with Load(nodes) as load:
        for _ in range(3):
            victim, delivered = relay(nodes), len(healthy.requests)
            load.wait_for_more()
            eventually(lambda delivered=delivered: len(healthy.requests) > delivered, "deliveries", PATIENCE)
            victim.kill()
            if is_cluster:
                load.wait_for_more()
            victim.start()
        load.wait_for_more()
    relay(nodes)
    eventually(lambda: sink(nodes[0], "healthy")["rows"] == 0, "the healthy webhook to catch up", PATIENCE)
    load.assert_received(healthy)
    for node in nodes:
        assert "503" in sink(node, "dead")["trouble"] and sink(node, "healthy")["lastSuccess"]

    dead.respond = lambda _: 200
    wait_until_drained(nodes[0], PATIENCE)
    load.assert_received(dead)


def test_relay_keeps_the_events_of_a_webhook_that_only_other_nodes_have(start_server, start_receiver):
    """The state in the middle of a rolling restart that adds a webhook."""
    old, new = start_receiver("old"), start_receiver("new")
    both = {"webhook": [old.settings(), new.settings()]}
    nodes = start_cluster(start_server, lambda number: both if number else {"webhook": [old.settings()]})
    assert relay(nodes) is nodes[0]
    with Load(nodes) as load:
        load.wait_for_more()
    eventually(lambda: sink(nodes[0], "old")["rows"] == 0, "the old webhook to catch up")
    assert new.requests == []
    nodes[0].stop()
    wait_until_drained(nodes[1], PATIENCE)
    load.assert_received(new)
    assert len(old.events()) == len(new.events())
