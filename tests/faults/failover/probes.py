"""Checks that identifiers and versions keep their meaning when the database goes back in time.

Each probe writes while the replica lags (`during_lag`), and checks after the failover (`after_failover`).
"""
import asyncio
import contextlib

import stanzas
from load import STATUS
from meerkat_tests.stream import Refused
from nodes import DOMAIN
from timing import happens_in_time

ROSTER = "jabber:iq:roster"


class AccountProbe:
    """Sessions of lost accounts must end, and must share no data with accounts that are created later."""

    # PostgreSQL logs sequences 32 values ahead. With fewer lost accounts, a sequence would never repeat a number.
    LOST_ACCOUNTS = 40

    def __init__(self, lab):
        self._lab, self._sessions = lab, {}

    async def during_lag(self):
        async def create(node, users):
            for user in users:
                self._sessions[user] = await node.log_in(user, register=True)

        users = [f"early{number}" for number in range(self.LOST_ACCOUNTS)]
        await asyncio.gather(*(create(node, users[number::3]) for number, node in enumerate(self._lab.nodes)))

    async def after_failover(self, report):
        kept = await self._lab.database.new.query("SELECT jid FROM account", "meerkat")
        late = {}
        for node in self._lab.nodes:
            user = f"late-{node.name}"
            late[user] = await node.log_in(user, register=True)
            await self._write(user, late[user])
        intruders = []
        for user, stream in self._sessions.items():
            with contextlib.suppress(ConnectionError, Refused):
                if await self._read(stream) - {user}:
                    intruders.append(user)
                await self._write(user, stream)
        intruders += [user for user, stream in late.items() if await self._read(stream) != {user}]
        report.check(not intruders, f"sessions saw another account's archive or private XML: {intruders}")
        lost = [stream for user, stream in self._sessions.items() if f"{user}@{DOMAIN}" not in kept]
        have_ended = not lost or await happens_in_time(lambda: asyncio.gather(*map(self._read_to_end, lost)),
                                                       "ending the sessions of lost accounts", 5, report)
        report.check(have_ended, "sessions of lost accounts are still open")

    async def _write(self, user, stream):
        stream.send(stanzas.message("chat", f"{user}@{DOMAIN}", user))
        await stream.ask("set", f"<query xmlns='jabber:iq:private'><owner xmlns='urn:example:failover'>{user}</owner></query>")

    async def _read(self, stream):
        """Returns the users whose data the session can see."""
        answer = await stream.ask("get", "<query xmlns='jabber:iq:private'><owner xmlns='urn:example:failover'/></query>")
        return {answer.findtext(".//{*}owner"), *await stanzas.read_archive(stream)} - {None, ""}

    async def _read_to_end(self, stream):
        with contextlib.suppress(ConnectionError):
            while True:
                await stream.read()


class RosterProbe:
    """A client that presents a roster version from the lost time must end up with the server's roster."""

    def __init__(self, lab):
        self._nodes, self._user = lab.nodes, lab.load.pinned[0].user

    async def during_lag(self):
        stream = await self._nodes[0].log_in(self._user)
        await self._add_contacts(stream, "early")
        roster = await stream.ask("get", f"<query xmlns='{ROSTER}' ver=''/>")
        self._version, self._contacts = roster[0].get("ver"), self._contacts_in(roster)

    async def after_failover(self, report):
        # The same number of changes brings a counter that went back to the same value again.
        await self._add_contacts(await self._nodes[1].log_in(self._user), "late")
        for node in self._nodes:
            stream = await node.log_in(self._user)
            answer = await stream.ask("get", f"<query xmlns='{ROSTER}' ver='{self._version}'/>")
            actual = self._contacts_in(await stream.ask("get", f"<query xmlns='{ROSTER}'/>"))
            # An empty result means that the cached roster is valid, apart from the pushes that follow it.
            believed = self._contacts_in(answer) if len(answer) else self._contacts.union(*map(self._contacts_in, stream.others))
            report.check(believed == actual, f"{node.name} accepted a roster version from the lost time")

    async def _add_contacts(self, stream, prefix):
        for number in range(3):
            await stream.ask("set", f"<query xmlns='{ROSTER}'><item jid='{prefix}{number}@{DOMAIN}'/></query>")

    def _contacts_in(self, stanza):
        return {item.get("jid") for item in stanza.iter(f"{{{ROSTER}}}item")}


class PubSubProbe:
    """New states of an item must reach all subscribers, even if they saw later sequence numbers before the failover."""

    def __init__(self, lab):
        self._nodes, self._load = lab.nodes, lab.load

    async def during_lag(self):
        await self._publish(self._nodes[0], [f"early-status{number}" for number in range(8)])

    async def after_failover(self, report):
        tokens = [f"late-status-{node.name}" for node in self._nodes]
        subscribers = {client.jid for client in self._load.roaming}
        missed = []
        # Events are not stored. On a busy machine, an impatient client would reconnect, and miss one.
        await self._load.pause()
        await self._load.until_online()
        for node, token in zip(self._nodes, tokens, strict=True):
            await self._publish(node, [token])
            if not await happens_in_time(lambda token=token: self._load.ledger.recipients(token) == subscribers,
                                         f"delivering {token}", 3, report):
                missed.append(token)
        self._load.is_paused = False
        report.check(not missed, f"{len(missed)} of {len(tokens)} publishes after the failover did not reach all subscribers")

    async def _publish(self, node, tokens):
        stream = await node.log_in(self._load.roaming[0].user)
        for token in tokens:
            await stream.ask("set", stanzas.publish(STATUS, "current", token), stanzas.PUBSUB)
