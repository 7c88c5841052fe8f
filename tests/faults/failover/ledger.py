"""The record of everything that the clients sent and received."""
import collections
import dataclasses
import re

from timing import now

# Each message and item carries a unique token, which is also recognizable in the database.
TOKEN = re.compile(r"(?:chat|room|item)-\d{6}")


@dataclasses.dataclass
class Entry:
    """One chat message, room message or PubSub item."""

    token: str
    kind: str
    sender: str
    # The JID of the recipient or the room, or the name of the PubSub node.
    target: str
    sent_at: float
    # For a message, when `h` counted it; for an item, when the IQ result arrived.
    confirmed_at: float | None = None
    confirmed_by: str | None = None
    # The condition of the error, if one came back.
    refusal: str | None = None
    # A client sends it again if its stream ends before the answer.
    attempts: int = 0

    @property
    def is_acknowledged(self):
        """`h` also counts a message that was answered with an error. That one is refused, not acknowledged."""
        return self.confirmed_at is not None and not self.refusal

    @property
    def must_be_absent(self):
        """An error concerns one attempt: that for a repeated IQ says nothing about the unanswered one before it (delivery:
        unanswered-commit), and a message's stored error may be that of the first (delivery: never-looks-delivered)."""
        return self.refusal is not None and self.attempts == 1

    @property
    def is_answered(self):
        return self.confirmed_at is not None or self.refusal is not None

    def confirm(self, node):
        if self.confirmed_at is None:
            self.confirmed_at, self.confirmed_by = now(), node.name


@dataclasses.dataclass
class Delivery:
    recipient: str
    # A resumed session keeps its number.
    session: int
    stanza_id: str | None


class Ledger:
    def __init__(self):
        self.entries = {}
        self.deliveries = collections.defaultdict(list)

    def add(self, kind, sender, target):
        token = f"{kind}-{len(self.entries):06}"
        self.entries[token] = Entry(token, kind, sender, target, now())
        return self.entries[token]

    def acknowledged(self, sent_after=0):
        return [entry for entry in self.entries.values() if entry.is_acknowledged and entry.sent_at > sent_after]

    def recipients(self, token):
        return {delivery.recipient for delivery in self.deliveries.get(token, ())}

    def write(self, path):
        """Writes one line per entry, for debugging."""
        path.write_text("".join(f"{entry} {self.deliveries.get(token, [])}\n" for token, entry in self.entries.items()))
