"""The accounts, rooms and devices of one run, on real nodes, with their model."""
import asyncio
import collections
import random

from devices import Device, authenticated
from meerkat_tests import http
from meerkat_tests.waiting import until
from model import Model, Session
from support.rooms import LIGHT_SERVICE, muc_room


class World:
    def __init__(self, nodes, seed):
        self.nodes, self.chance = nodes, random.Random(seed)
        # The checks have their own generator, so that the steps do not depend on the server's page sizes.
        self.reading = random.Random(seed)
        self.accounts = {one.jid: one for one in map(nodes[0].account, ("anna", "ben", "cleo"))}
        owner, *members = self.accounts
        muc = muc_room(nodes[0], self.accounts[owner], members=members, set=["whois=anyone"])
        light = nodes[-1].call("muc_light/createRoom", mucDomain=LIGHT_SERVICE, owner=owner, members=members)["jid"]
        sessions = [Session(account, resource) for account in self.accounts for resource in ("desk", "phone")]
        self.model = Model(list(self.accounts), sessions, muc, light)
        self.devices = {session: Device(self.accounts[session.account], session.resource) for session in sessions}
        # A session of each account that only reads archives. It is not available, so it receives no messages.
        self.readers = {}
        self.log, self.occurred = [], collections.Counter()

    async def connect(self):
        for number, (jid, account) in enumerate(self.accounts.items()):
            self.readers[jid] = await authenticated(self.nodes[number % len(self.nodes)], account)
            await self.readers[jid].bind("reader")
        await asyncio.gather(*(device.log_in(self.chance.choice(self.nodes)) for device in self.devices.values()))
        await until(self._is_reachable_from_every_node, "every node to know every session")

    async def _is_reachable_from_every_node(self):
        """A node learns of a session after its login (delivery: one-server)."""
        for reader in self.readers.values():
            for account in self.accounts:
                reader.send(f"<message type='headline' to='{account}'/>")
            await reader.ask("get", "<ping xmlns='urn:xmpp:ping'/>")
        for device in self.devices.values():
            await device.synchronize()
        probes = {f"{account}/reader" for account in self.accounts}
        return all(probes <= {message.get("from") for message in device.messages} for device in self.devices.values())

    def disconnect(self):
        for device in self.devices.values():
            device.disconnect()
        for reader in self.readers.values():
            reader.abort()

    def call(self, command, **arguments):
        """Runs a command on any node. Unlike `Server.call`, it spends no time on the result's schema."""
        node = self.reading.choice(self.nodes)
        response = http.request(node.ports["api"], "POST", f"/v1/{command}", arguments, http.bearer(node.token))
        assert response.status == 200, f"{command} {arguments}: {response.body}"
        return response.json

    def note(self, kind, details):
        self.occurred[kind] += 1
        self.log.append(f"{kind}: {details}")
