"""The load: chat, room messages and PubSub items on all nodes, about 45 stanzas per second."""
import asyncio
import itertools

import stanzas
from client import Client
from ledger import Ledger
from meerkat_tests.waiting import poll
from nodes import DOMAIN
from timing import PATIENCE_SECONDS, now, until

ROOMS = [f"hall{number}@conference.{DOMAIN}" for number in range(2)]
# The load publishes a new item each time. Only `PubSubProbe` publishes to `STATUS`.
NEWS, STATUS = "news", "status"
INTERVAL_SECONDS = 0.2
IMPATIENT_SECONDS = 4


class Load:
    def __init__(self, nodes):
        self.ledger, self.is_paused = Ledger(), False
        # Two users start on each node, and each room has an occupant on each node. Half of the users are impatient.
        self.roaming = [
            Client(f"user{number}", nodes[number % 3:] + nodes[:number % 3], self.ledger, ROOMS[number // 3],
                   patience=IMPATIENT_SECONDS if number % 2 else None, resumes=number not in (3, 5))
            for number in range(6)
        ]
        # These never change their node, so they show when each node saves.
        self.pinned = [Client(f"pinned{number}", [node], self.ledger) for number, node in enumerate(nodes)]
        self.clients = self.roaming + self.pinned

    async def start(self, tasks):
        await self._create_accounts()
        for client in self.clients:
            tasks.start(client.stay_connected())
            tasks.start(client.run_timers())
        await self.until_online()
        for number, client in enumerate(self.roaming):
            peer = self.roaming[(number + 1) % len(self.roaming)]
            script = [("chat", peer.jid), ("room", client.room), ("item", NEWS)]
            tasks.start(self._send(client, script[number % 3:] + script[:number % 3]))
        for number, client in enumerate(self.pinned):
            tasks.start(self._send(client, [("chat", self.pinned[number - 1].jid)]))

    async def until_online(self):
        await until(lambda: all(client.is_online for client in self.clients), "all clients to be online")

    async def progress(self, count, seconds=PATIENCE_SECONDS):
        """Waits until every client has `count` acknowledgements for stanzas sent from now on. False on a timeout."""
        began = now()

        def has_progressed():
            senders = [entry.sender for entry in self.ledger.acknowledged(sent_after=began)]
            return all(senders.count(client.jid) >= count for client in self.clients)

        return await poll(has_progressed, seconds)

    async def pause(self):
        """Stops sending, and gives outstanding answers time to arrive."""
        self.is_paused = True
        await poll(self.is_answered, PATIENCE_SECONDS)

    def is_answered(self):
        return all(entry.is_answered for entry in self.ledger.entries.values())

    async def _create_accounts(self):
        for client in self.clients:
            stream = await client.node.log_in(client.user, register=True)
            for topic in (NEWS, STATUS) if client.room else ():
                if client is self.roaming[0]:
                    await stream.ask("set", stanzas.create_topic(topic), stanzas.PUBSUB)
                await stream.ask("set", stanzas.pubsub(f"<subscribe node='{topic}' jid='{client.jid}'/>"), stanzas.PUBSUB)
            stream.abort()

    async def _send(self, client, script):
        for kind, target in itertools.cycle(script):
            if client.is_online and not self.is_paused:
                client.submit(kind, target)
            await asyncio.sleep(INTERVAL_SECONDS)
