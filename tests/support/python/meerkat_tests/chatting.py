"""Users who keep writing to each other while nodes stop and fail, and who record what was acknowledged and what arrived.

An acknowledged message must arrive, and none twice in one session. Those that are sent during a session must arrive in order
(docs/reference/delivery.md).
"""
import asyncio
import contextlib
import itertools
import ssl
import threading
import time
from dataclasses import dataclass
from pathlib import Path

from .stream import Refused, Stream, name
from .waiting import eventually

SM = "urn:xmpp:sm:3"
SEND_INTERVAL_SECONDS = 0.1
# The number of a user's messages that may be unacknowledged.
WINDOW = 20
# A client tries the next address after this time without an answer or an acknowledgement.
PATIENCE_SECONDS = 10


@dataclass(frozen=True)
class Service:
    domain: str
    # Of all users.
    password: str
    # As for `Stream.start_tls`.
    trust: Path | ssl.SSLContext


class Session:
    """The state of a session, which outlives a connection if it is resumed."""

    def __init__(self, resumption_id):
        self.resumption_id, self.handled, self.seen = resumption_id, 0, set()
        self.began = time.monotonic_ns()
        # For each connection of a sender, the time at which the latest of the received messages was sent.
        self.latest = {}


class User:
    """A client with Stream Management. It writes to its recipients in turn. A user without recipients resumes its session."""

    def __init__(self, service, username, recipients=()):
        self.service, self.username, self._recipients = service, username, itertools.cycle(recipients)
        self.is_writing, self._resumes = bool(recipients), not recipients
        # The IDs of messages. `acknowledged` has the recipient of each.
        self.acknowledged, self.refused, self.received = {}, set(), set()
        # The messages of this connection that await their acknowledgement: stanza count, ID, recipient and time of sending.
        self.in_flight = []
        self.faults, self.sent, self.resumptions, self.longest_offline_seconds = [], 0, 0, 0.0
        # The address to which the session is connected.
        self.address = None
        self._session, self._task, self._offline_since = None, None, None

    async def connect(self, addresses):
        """Drops the connection, and from now on tries the addresses in turn."""
        await self.disconnect()
        self._task = asyncio.create_task(self._stay_online(addresses))

    async def disconnect(self):
        """Raises the exception that has ended the client, if there is one."""
        if self._task:
            self._task.cancel()
            with contextlib.suppress(asyncio.CancelledError):
                await self._task
        self.address = None

    async def _stay_online(self, addresses):
        self._offline_since = time.monotonic()
        for address in itertools.cycle(addresses):
            try:
                await self._use(address)
            except* (OSError, Refused):
                if self.address:
                    self.address, self._offline_since = None, time.monotonic()
            await asyncio.sleep(2 * SEND_INTERVAL_SECONDS)

    async def _use(self, address):
        with contextlib.ExitStack() as cleanup:
            async with asyncio.timeout(PATIENCE_SECONDS):
                stream = await Stream.open(address, 5222, self.service.domain)
                cleanup.callback(stream.abort)
                await stream.start_tls(self.service.trust)
                await stream.authenticate(self.username, self.service.password)
            async with asyncio.timeout(PATIENCE_SECONDS):
                if not await self._resume(stream):
                    await self._begin_session(stream)
            self.address = address
            self.longest_offline_seconds = max(self.longest_offline_seconds, time.monotonic() - self._offline_since)
            cleanup.callback(self.in_flight.clear)
            async with asyncio.TaskGroup() as tasks:
                tasks.create_task(self._read(stream))
                tasks.create_task(self._write(stream))

    async def _resume(self, stream):
        if not (self._resumes and (session := self._session)):
            return False
        answer = await stream.exchange(f"<resume xmlns='{SM}' previd='{session.resumption_id}' h='{session.handled}'/>")
        self.resumptions += name(answer) == "resumed"
        return name(answer) == "resumed"

    async def _begin_session(self, stream):
        await stream.bind("phone")
        enabled = await stream.exchange(f"<enable xmlns='{SM}' resume='true'/>")
        if name(enabled) != "enabled":
            raise Refused(name(enabled))
        self._session = Session(enabled.get("id"))
        stream.send("<presence/>")

    async def _write(self, stream):
        connection = time.monotonic_ns()
        # The presence was the first stanza.
        counts = itertools.count(2)
        while self.is_writing or self.in_flight:
            if self.in_flight and time.monotonic() - self.in_flight[0][3] > PATIENCE_SECONDS:
                raise TimeoutError(f"no acknowledgement of {self.in_flight[0][1]}")
            if self.is_writing and len(self.in_flight) < WINDOW:
                self.sent += 1
                message, recipient = f"{self.username}/{connection}/{time.monotonic_ns()}", next(self._recipients)
                self.in_flight.append((next(counts), message, recipient, time.monotonic()))
                stream.send(f"<message to='{recipient}@{self.service.domain}' type='chat' id='{message}'>"
                            f"<body>{message}</body></message><r xmlns='{SM}'/>")
            await asyncio.sleep(SEND_INTERVAL_SECONDS)

    async def _read(self, stream):
        while True:
            try:
                element = await asyncio.wait_for(stream.read(), PATIENCE_SECONDS / 2)
            except TimeoutError:
                stream.send(f"<r xmlns='{SM}'/>")
                element = await asyncio.wait_for(stream.read(), PATIENCE_SECONDS / 2)
            self._session.handled += name(element) in ("message", "presence", "iq")
            if name(element) == "a":
                while self.in_flight and self.in_flight[0][0] <= int(element.get("h")):
                    _, message, recipient, _ = self.in_flight[0]
                    self.acknowledged[message] = recipient
                    del self.in_flight[0]
            elif name(element) == "r":
                stream.send(f"<a xmlns='{SM}' h='{self._session.handled}'/>")
            elif name(element) == "message" and element.get("type") == "error":
                self.refused.add(element.get("id"))
            elif message := element.findtext("{jabber:client}body"):
                self._receive(message)

    def _receive(self, message):
        session, (origin, _, sent_at) = self._session, message.rpartition("/")
        latest = session.latest.get(origin, 0)
        if message in session.seen:
            self.faults.append(f"{self.username} got {message} twice in one session")
        # What the previous session left unacknowledged may follow newer messages (delivery: first-willing-session).
        elif session.began < int(sent_at) < latest:
            self.faults.append(f"{self.username} got {message} after {origin}/{latest} in one session")
        session.seen.add(message)
        session.latest[origin] = max(int(sent_at), latest)
        self.received.add(message)


class Chat:
    """Runs the users in a thread, so that they chat while the test runs commands. Each wait ends after `timeout` seconds."""

    def __init__(self, users, timeout):
        self.users, self._timeout = users, timeout
        self._loop = asyncio.new_event_loop()
        self._thread = threading.Thread(target=self._loop.run_forever, daemon=True)
        self._thread.start()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        with contextlib.ExitStack() as cleanup:
            cleanup.callback(self._close_loop)
            for user in self.users:
                cleanup.callback(lambda user=user: self._run(user.disconnect()))

    def _close_loop(self):
        self._loop.call_soon_threadsafe(self._loop.stop)
        self._thread.join(self._timeout)
        self._loop.close()

    def _run(self, coroutine):
        asyncio.run_coroutine_threadsafe(coroutine, self._loop).result(self._timeout)

    def connect(self, user, addresses):
        """Returns when the user has a session at the first address."""
        self._run(user.connect(addresses))
        eventually(lambda: user.address == addresses[0], f"{user.username} on {addresses[0]}", self._timeout)

    def count(self):
        return sum(len(user.acknowledged) for user in self.users)

    def stop_writing(self):
        """Returns when no message awaits its acknowledgement."""
        for user in self.users:
            user.is_writing = False
        eventually(lambda: not any(user.in_flight for user in self.users), "the last acknowledgements", self._timeout)

    def assert_delivered(self, recipients):
        """Waits until each writer has sent further messages, and these users have all that were acknowledged by then.

        Returns the number of those messages.
        """
        for writer in [user for user in self.users if user.is_writing]:
            before = set(writer.acknowledged.copy())
            eventually(lambda writer=writer, before=before: writer.acknowledged.copy().keys() - before - writer.refused.copy(),
                       f"a further message of {writer.username}", self._timeout)
        inboxes = {user.username: user.received for user in recipients}
        promised = [(user, message, inboxes[recipient]) for user in self.users
                    for message, recipient in user.acknowledged.copy().items() if recipient in inboxes]
        assert promised

        def missing():
            # An error can follow the acknowledgement of its message.
            return [message for sender, message, inbox in promised if message not in inbox and message not in sender.refused]

        eventually(lambda: not missing(), lambda: f"{len(missing())} acknowledged messages, such as {missing()[:10]}",
                   self._timeout)
        faults = [fault for user in self.users for fault in user.faults]
        assert not faults, "; ".join(faults[:10])
        return len(promised)
