"""A client that behaves like a mobile app: stream management (XEP-0198), resumption, and retries on another node."""
import asyncio
import collections
import itertools
import logging

import stanzas
from ledger import Delivery
from meerkat_tests.stream import Refused, name, text
from nodes import DOMAIN, PASSWORD
from timing import now

SM = "xmlns='urn:xmpp:sm:3'"
RETRY_SECONDS = 0.25
log = logging.getLogger(__name__)


class Client:
    """Connects to `nodes` in turn.

    With `patience`, it drops a connection that acknowledges nothing for that many seconds. Without `resumes`, it always
    binds a new session, like an app that was restarted.
    """

    def __init__(self, user, nodes, ledger, room=None, patience=None, resumes=True):
        self.user, self.jid, self.room = user, f"{user}@{DOMAIN}", room
        self.node, self.joins, self.is_joined = nodes[0], 0, False
        self._nodes, self._ledger, self._patience, self._resumes = nodes, ledger, patience, resumes
        self._stream, self._session, self._resume_id, self._join_at = None, 0, None, None
        # The two counters of XEP-0198.
        self._received, self._acknowledged = 0, 0
        # Stanzas that `h` has not counted, as (XML, ledger entry or None), and since when `h` has been expected to rise.
        self._unacknowledged, self._waiting_since = collections.deque(), 0
        # Entries that this session has yet to send, and all entries without an answer, by token.
        self._outbox, self._pending = [], {}

    @property
    def is_online(self):
        return self._stream is not None and (self.is_joined or not self.room)

    def submit(self, kind, target):
        entry = self._ledger.add(kind, self.jid, target)
        self._pending[entry.token] = entry
        self._outbox.append(entry)
        self._flush()
        return entry

    async def stay_connected(self):
        for node in itertools.cycle(self._nodes):
            self.node, stream = node, None
            try:
                stream = await node.connect()
                await stream.authenticate(self.user, PASSWORD)
                if not await self._resume(stream):
                    await self._bind(stream)
                while True:
                    self._handle(await stream.read())
            except (OSError, Refused) as error:
                log.debug("%s on %s: %r", self.user, self.node.name, error)
            self._stream = None
            if stream:
                stream.abort()
            await asyncio.sleep(RETRY_SECONDS)

    async def run_timers(self):
        while True:
            await asyncio.sleep(RETRY_SECONDS)
            if not self._stream:
                continue
            if self._join_at and now() >= self._join_at:
                self._join()
            if self._patience and self._unacknowledged and now() - self._waiting_since > self._patience:
                self._stream.abort()

    async def _resume(self, stream):
        if not (self._resumes and self._resume_id):
            return False
        answer = await stream.exchange(f"<resume {SM} previd='{self._resume_id}' h='{self._received}'/>")
        log.debug("%s on %s: %s", self.user, self.node.name, text(answer))
        if answer.get("h"):
            self._handle_acknowledgement(int(answer.get("h")))
        if name(answer) != "resumed":
            self._resume_id = None
            return False
        self._stream, again, self._unacknowledged = stream, self._unacknowledged, collections.deque()
        for xml, entry in again:
            if not (entry and entry.is_answered):
                self._send(xml, entry)
        self._flush()
        return True

    async def _bind(self, stream):
        await stream.bind("phone")
        answer = await stream.exchange(f"<enable {SM} resume='true'/>")
        if name(answer) != "enabled":
            raise Refused(text(answer))
        log.debug("%s on %s: new session", self.user, self.node.name)
        self._stream, self._resume_id, self.is_joined = stream, answer.get("id"), False
        self._session, self._received, self._acknowledged = self._session + 1, 0, 0
        self._unacknowledged.clear()
        self._outbox = [entry for entry in self._pending.values() if not entry.is_answered]
        self._send("<presence/>")
        if self.room:
            self._join()
        self._flush()

    def _join(self):
        self._join_at = None
        self._send(f"<presence to='{self.room}/{self.user}'><x xmlns='http://jabber.org/protocol/muc'>"
                   "<history maxstanzas='0'/></x></presence>")

    def _flush(self):
        """Sends the outbox. Room messages stay in it until the client is in the room."""
        outbox, self._outbox = self._outbox, []
        for entry in outbox:
            if not self._stream or (entry.kind == "room" and not self.is_joined):
                self._outbox.append(entry)
            elif entry.kind == "item":
                payload = stanzas.publish(entry.target, entry.token, entry.token)
                self._send(f"<iq type='set' id='{entry.token}' to='{stanzas.PUBSUB}'>{payload}</iq>", entry)
            else:
                self._send(stanzas.message("chat" if entry.kind == "chat" else "groupchat", entry.target, entry.token), entry)

    def _send(self, xml, entry=None):
        if not self._unacknowledged:
            self._waiting_since = now()
        if entry:
            entry.attempts += 1
        self._unacknowledged.append((xml, entry))
        self._stream.send(f"{xml}<r {SM}/>")

    def _handle(self, element):
        kind = name(element)
        if kind == "a":
            self._handle_acknowledgement(int(element.get("h")))
        elif kind == "r":
            self._stream.send(f"<a {SM} h='{self._received}'/>")
        else:
            self._received += 1
            if kind == "presence":
                self._handle_presence(element)
            elif element.get("type") in ("error", "result"):
                self._handle_answer(element)
            elif kind == "message":
                self._handle_message(element)

    def _handle_acknowledgement(self, count):
        assert 0 <= count - self._acknowledged <= len(self._unacknowledged), f"{self.user} got the impossible h={count}"
        for _ in range(count - self._acknowledged):
            _, entry = self._unacknowledged.popleft()
            self._waiting_since = now()
            if entry and entry.kind != "item":
                entry.confirm(self.node)
        self._acknowledged = count

    def _handle_answer(self, stanza):
        if not (entry := self._ledger.entries.get(stanza.get("id"))):
            return
        if stanza.get("type") == "result":
            entry.confirm(self.node)
        else:
            entry.refusal = name(stanza.find("{*}error")[0])

    def _handle_presence(self, presence):
        if presence.get("from") != f"{self.room}/{self.user}":
            return
        if presence.get("type") in ("error", "unavailable"):
            log.debug("%s is not in its room: %s", self.user, text(presence))
            self.is_joined, self._join_at = False, now() + RETRY_SECONDS
        elif not self.is_joined:
            self.is_joined, self.joins = True, self.joins + 1
            self._flush()

    def _handle_message(self, message):
        if token := message.findtext("{*}body") or message.findtext("{*}event//{*}token"):
            archive = self.room if message.get("type") == "groupchat" else self.jid
            stanza_id = message.find(f"{{*}}stanza-id[@by='{archive}']")
            delivery = Delivery(self.jid, self._session, None if stanza_id is None else stanza_id.get("id"))
            self._ledger.deliveries[token].append(delivery)
