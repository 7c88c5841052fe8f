"""The content of an installation, independently of the server that stores it."""
import itertools
import random
import time
from base64 import b64encode
from dataclasses import dataclass
from typing import NamedTuple

from meerkat_tests.server import DOMAIN

MUC_HOST = f"conference.{DOMAIN}"
CONTACTS, CHAT_PARTNERS, ROOM_MEMBERS = 30, 6, 20
SHARE_OF_ROOM_MESSAGES = 0.2
# Times are in microseconds.
SECOND = 10**6
YEAR = 365 * 86_400 * SECOND
# An early pass leaves out the most recent messages.
END = (int(time.time()) - 3_600) * SECOND
OMEMO = "eu.siacs.conversations.axolotl"
# Each placeholder is as long as its values, so that it can also be replaced in a binary format.
SENDER, RECIPIENT, STANZA_ID = "SENDER".ljust(10, "_"), "RECIPIENT".ljust(10, "_"), "STANZA_ID".ljust(32, "_")
WORDS = "the a we you is at on to and meeting tomorrow lunch train late thanks photo call please review weekend café".split()

_random = random.Random(1)


def _base64(size):
    return b64encode(_random.randbytes(size)).decode()


def _content(is_encrypted):
    text = " ".join(_random.choices(WORDS, k=1 + int(_random.expovariate(1 / 10))))
    if not is_encrypted:
        return f"<body>{text}</body>"
    keys = "".join(f"<key rid='{device}'>{_base64(98)}</key>" for device in (31415, 27182))
    return (f"<encrypted xmlns='{OMEMO}'><header sid='16180'>{keys}<iv>{_base64(12)}</iv></header>"
            f"<payload>{_base64(len(text))}</payload></encrypted><body>This message is encrypted.</body>")


def _bundle():
    keys = "".join(f"<preKeyPublic preKeyId='{number}'>{_base64(33)}</preKeyPublic>" for number in range(1, 101))
    return (f"<bundle xmlns='{OMEMO}'><signedPreKeyPublic signedPreKeyId='1'>{_base64(33)}</signedPreKeyPublic>"
            f"<signedPreKeySignature>{_base64(64)}</signedPreKeySignature><identityKey>{_base64(33)}</identityKey>"
            f"<prekeys>{keys}</prekeys></bundle>")


CONTENTS = [_content(is_encrypted=number % 5 == 0) for number in range(250)]
VCARD = ("<vCard xmlns='vcard-temp'><FN>Juliet Capulet</FN><NICKNAME>Jule</NICKNAME><ORG><ORGNAME>Verona</ORGNAME></ORG>"
         "<EMAIL><INTERNET/><USERID>juliet@mail.example</USERID></EMAIL></vCard>")
DEVICE_LIST = f"<list xmlns='{OMEMO}'><device id='31415'/><device id='27182'/></list>"
BUNDLE = _bundle()


def pep_nodes(user):
    """Returns the names of an account's nodes. Each device has its own, for which Prosody creates a directory."""
    return [f"{OMEMO}.devicelist", *(f"{OMEMO}.bundles:{device}{user.removeprefix('user')}" for device in (1, 2))]


def payload(node):
    """Returns the payload of a node's only item."""
    return DEVICE_LIST if node.endswith("devicelist") else BUNDLE


class Message(NamedTuple):
    """One row of an archive. The names are localparts."""
    time: int
    owner: str
    peer: str
    is_outgoing: bool
    is_in_room: bool
    id: int


class Stanzas:
    """Serializes each content once, and then only fills in the addresses and the ID of each message."""

    def __init__(self, serialize, room_sender=f"{SENDER}@{DOMAIN}/phone", room_extension=""):
        """`serialize` converts XML to a string. A binary format is represented in Latin-1."""
        def template(attributes, content):
            text = serialize(f"<message xmlns='jabber:client' xml:lang='en' {attributes} id='{STANZA_ID}'>{content}</message>")
            return text.replace("%", "%%").replace(SENDER, "%(from)s").replace(RECIPIENT, "%(to)s").replace(STANZA_ID, "%(id)s")

        chat = f"type='chat' from='{SENDER}@{DOMAIN}/phone' to='{RECIPIENT}@{DOMAIN}'"
        self._chat = [template(chat, content) for content in CONTENTS]
        self._room = [template(f"type='groupchat' from='{room_sender}'", content + room_extension) for content in CONTENTS]

    def of(self, message):
        _, owner, peer, is_outgoing, is_in_room, id = message
        sender, recipient = (owner, peer) if is_outgoing else (peer, owner)
        template = (self._room if is_in_room else self._chat)[id % len(CONTENTS)]
        return template % {"from": sender, "to": recipient, "id": f"{id:032x}"}


@dataclass
class Installation:
    account_count: int
    room_count: int
    message_count: int

    def __post_init__(self):
        self.users = [f"user{number:06}" for number in range(self.account_count)]
        # The nearest neighbours come first.
        offsets = [sign * distance for distance in range(1, CONTACTS // 2 + 1) for sign in (1, -1)]
        self.rosters = {user: [self.users[(number + offset) % self.account_count] for offset in offsets]
                        for number, user in enumerate(self.users)}
        # The first member is the owner.
        self.rooms = {f"room{n:06}": random.Random(n).sample(self.users, ROOM_MEMBERS) for n in range(self.room_count)}

    def contacts(self):
        return ((user, contact) for user, roster in self.rosters.items() for contact in roster)

    def nodes(self):
        """Returns the number, owner and name of each PEP node."""
        nodes = ((user, name) for user in self.users for name in pep_nodes(user))
        return [(number, *node) for number, node in enumerate(nodes, 1)]

    def history(self):
        """Yields the messages of the past year in batches, oldest first."""
        return self._messages(self.message_count, END - YEAR, YEAR)

    def recent_messages(self, count):
        return self._messages(count, (int(time.time()) - 60) * SECOND, 60 * SECOND)

    def expected_counts(self, added_messages):
        accounts, nodes = self.account_count, len(self.nodes())
        return {"accounts": accounts, "contacts": accounts * CONTACTS, "vcards": accounts, "nodes": nodes, "nodeItems": nodes,
                "rooms": self.room_count, "archivedMessages": self.message_count + added_messages}

    def _messages(self, count, start, duration, batch_size=200_000):
        generator = random.Random(count)
        archives = [(user, roster[:CHAT_PARTNERS], False) for user, roster in self.rosters.items()]
        archives += [(room, members, True) for room, members in self.rooms.items()]
        weights = _zipf(self.account_count, 1 - SHARE_OF_ROOM_MESSAGES) + _zipf(self.room_count, SHARE_OF_ROOM_MESSAGES)

        def message(number, archive):
            (owner, peers, is_in_room), id = archive, generator.getrandbits(128)
            is_outgoing = not is_in_room and id >= 2**127
            return Message(start + duration * number // count, owner, peers[id % len(peers)], is_outgoing, is_in_room, id)

        for first in range(0, count, batch_size):
            yield map(message, itertools.count(first), generator.choices(archives, weights, k=min(batch_size, count - first)))


def _zipf(count, total):
    """Returns weights with which a tenth of 10,000 owners has two thirds of the messages."""
    weights = [1 / (rank + 10) for rank in range(count)]
    unscaled = sum(weights)
    return [weight * total / unscaled for weight in weights]
