"""Users who keep writing to each other while nodes stop and fail, and who record what was acknowledged and what arrived."""
import asyncio
import contextlib
import itertools
import threading

import sandbox
from public_services import TRUSTED

# isort: split
from meerkat_tests.stream import Refused, Stream, name
from meerkat_tests.waiting import eventually

DOMAIN, PASSWORD = "example.org", "wherefore-art-thou"
SM = "urn:xmpp:sm:3"
SEND_INTERVAL_SECONDS = 0.1
# A client tries the next address after this time without an answer.
PATIENCE_SECONDS = 10


class User:
    """A client with Stream Management. It sends messages to its recipients in turn, each after the last was acknowledged."""

    def __init__(self, username, recipients=()):
        self.username, self._recipients = username, itertools.cycle(recipients)
        self.is_writing = bool(recipients)
        # The IDs of messages. `acknowledged` has the recipient of each.
        self.acknowledged, self.refused, self.received, self.duplicates = {}, set(), set(), []
        # The address of the node that has the session.
        self.address = None
        self._numbers, self._task = itertools.count(), None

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
        for address in itertools.cycle(addresses):
            try:
                await self._session(address)
            except* (OSError, Refused):
                self.address = None
            await asyncio.sleep(SEND_INTERVAL_SECONDS)

    async def _session(self, address):
        with contextlib.ExitStack() as cleanup:
            async with asyncio.timeout(PATIENCE_SECONDS):
                stream = await Stream.open(address, 5222, DOMAIN)
                cleanup.callback(stream.abort)
                await stream.start_tls(TRUSTED)
                await stream.authenticate(self.username, PASSWORD)
                await stream.bind("phone")
                assert name(await stream.exchange(f"<enable xmlns='{SM}'/>")) == "enabled"
            stream.send("<presence/>")
            self.address = address
            counts = asyncio.Queue()
            async with asyncio.TaskGroup() as tasks:
                tasks.create_task(self._read(stream, counts))
                tasks.create_task(self._write(stream, counts))

    async def _write(self, stream, counts):
        # The presence was the first stanza.
        sent = 1
        while self.is_writing:
            message, recipient = f"{self.username}-{next(self._numbers)}", next(self._recipients)
            stream.send(f"<message to='{recipient}@{DOMAIN}' type='chat' id='{message}'><body>{message}</body></message>"
                        f"<r xmlns='{SM}'/>")
            sent += 1
            async with asyncio.timeout(PATIENCE_SECONDS):
                while await counts.get() < sent:
                    pass
            self.acknowledged[message] = recipient
            await asyncio.sleep(SEND_INTERVAL_SECONDS)

    async def _read(self, stream, counts):
        handled, seen = 0, set()
        while True:
            element = await stream.read()
            handled += name(element) in ("message", "presence", "iq")
            if name(element) == "a":
                counts.put_nowait(int(element.get("h")))
            elif name(element) == "r":
                stream.send(f"<a xmlns='{SM}' h='{handled}'/>")
            elif name(element) == "message" and element.get("type") == "error":
                self.refused.add(element.get("id"))
            elif message := element.findtext("{jabber:client}body"):
                if message in seen:
                    self.duplicates.append(message)
                seen.add(message)
                self.received.add(message)


class Chat:
    """Runs the users in a thread, so that they chat while the test runs commands."""

    def __init__(self, users):
        self.users = users
        self._loop = asyncio.new_event_loop()
        threading.Thread(target=self._loop.run_forever, daemon=True).start()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        for user in self.users:
            self._run(user.disconnect())

    def _run(self, coroutine):
        asyncio.run_coroutine_threadsafe(coroutine, self._loop).result(sandbox.TIMEOUT_SECONDS)

    def connect(self, user, addresses):
        """Returns when the user has a session at the first address."""
        self._run(user.connect(addresses))
        eventually(lambda: user.address == addresses[0], f"{user.username} on {addresses[0]}", sandbox.TIMEOUT_SECONDS)

    def count(self):
        return sum(len(user.acknowledged) for user in self.users)

    def assert_delivered(self, recipients):
        """Waits until each writer has sent further messages, and these users have all that were acknowledged by then."""
        for writer in [user for user in self.users if user.is_writing]:
            before = set(writer.acknowledged.copy())
            eventually(lambda writer=writer, before=before: writer.acknowledged.copy().keys() - before - writer.refused.copy(),
                       f"a further message of {writer.username}", sandbox.TIMEOUT_SECONDS)
        inboxes = {user.username: user.received for user in recipients}
        promised = [(user, message, inboxes[recipient]) for user in self.users
                    for message, recipient in user.acknowledged.copy().items() if recipient in inboxes]
        assert promised

        def missing():
            return [message for sender, message, inbox in promised if message not in inbox and message not in sender.refused]

        eventually(lambda: not missing(), lambda: f"the acknowledged messages {missing()}", sandbox.TIMEOUT_SECONDS)
        duplicates = [message for user in self.users for message in user.duplicates]
        assert not duplicates, f"twice in one session: {duplicates}"
        return len(promised)
