"""Writes contacts and archives directly into a stopped server's SQLite file. priv/sqlite.sql describes the rows.

Python generates one cycle of traffic, and SQLite repeats it. Every table is written in the order of its key.
"""

import base64
import hashlib
import itertools
import math
import random
import sqlite3
import time
from collections.abc import Iterator
from contextlib import closing
from functools import cache
from pathlib import Path
from typing import NamedTuple

CYCLES = 25
# The server creates the runs of this many messages together.
BULK = 8192
HISTORY_SECONDS = 30 * 86400
# The workload has four. Five fill the pages better, which keeps ten million messages below 10 GB.
CHATS_PER_GROUP_MESSAGE = 5
CONTACT_OFFSETS = [offset for offset in range(-10, 11) if offset]
ARCHIVED, SENT = 2, 4
CIPHERTEXT = base64.b64encode(random.Random(0).randbytes(3000)).decode()
RECEIPT, MARKER = "received xmlns='urn:xmpp:receipts'", "displayed xmlns='urn:xmpp:chat-markers:0'"
STORE = "<store xmlns='urn:xmpp:hints'/>"

TEMPORARY_TABLES = """
PRAGMA journal_mode = OFF; PRAGMA synchronous = OFF; PRAGMA temp_store = MEMORY;
CREATE TEMP TABLE cycle (base INTEGER PRIMARY KEY);
CREATE TEMP TABLE cycle_message (place INTEGER PRIMARY KEY, owners BLOB, stanza BLOB);
CREATE TEMP TABLE cycle_entry (owner INT, place INT, sent INT, peer INT, PRIMARY KEY (owner, place)) WITHOUT ROWID;
CREATE TEMP TABLE cycle_run (owner INT, peer INT, first INT, last INT, PRIMARY KEY (owner, peer, first)) WITHOUT ROWID;
"""
# CROSS JOIN fixes the order of the loops, so the rows need no sorting.
REPEAT = [
    *(f"DELETE FROM {table}" for table in ("message", "waiting", "archive", "run")),
    """INSERT INTO message (id, time, owners, stanza)
       SELECT base + place, strftime('%Y-%m-%dT%H:%M:%fZ', :start + (base + place) * :step, 'unixepoch'), owners, stanza
       FROM cycle CROSS JOIN cycle_message""",
    """INSERT INTO archive (owner, id, sent, peer) SELECT owner, base + place, sent, peer
       FROM (SELECT DISTINCT owner FROM cycle_entry) CROSS JOIN cycle CROSS JOIN cycle_entry USING (owner)""",
    f"INSERT INTO cycle_run SELECT owner, peer, min(place), max(place) FROM cycle_entry GROUP BY owner, peer, place / {BULK}",
    """INSERT INTO run (owner, peer, first, last) SELECT owner, peer, base + first, base + last
       FROM (SELECT DISTINCT owner, peer FROM cycle_run) CROSS JOIN cycle CROSS JOIN cycle_run USING (owner, peer)""",
    "UPDATE progress SET indexed = (SELECT max(id) FROM message), dead = x''",
]


class Entry(NamedTuple):
    owner: str
    sent: bool
    peer: str


Message = tuple[str, list[Entry]]


def jid(account: int) -> str:
    return f"load{account}@localhost"


def write_contacts(file: Path, accounts: int) -> None:
    """Writes the subscriptions that `phones setup` would negotiate."""
    with closing(sqlite3.connect(file)) as database, database:
        database.executemany(
            """INSERT INTO roster (owner, contact, name, groups, subscription, ask, approved, listed, changed)
               SELECT number, ?, '', '[]', 'both', 0, 0, 1, ? FROM account WHERE jid = ?""",
            ((jid((account + offset) % accounts), change, jid(account))
             for account in range(accounts) for change, offset in enumerate(CONTACT_OFFSETS, 1)))
        database.execute("UPDATE account SET roster_counter = ? WHERE domain = 'localhost'", [len(CONTACT_OFFSETS)])


def write_archives(file: Path, accounts: int, messages: int) -> None:
    """Replaces all messages. Their number is rounded up to a multiple of CYCLES."""
    length = math.ceil(messages / CYCLES)
    with closing(sqlite3.connect(file)) as database:
        numbers = dict(database.execute("SELECT jid, number FROM account"))
        rooms: dict[str, list[str]] = {}
        for room, member in database.execute(
                "SELECT jid, key FROM item JOIN account ON number = owner WHERE collection = 'affiliation' ORDER BY 1, 2"):
            rooms.setdefault(room, []).append(member)
        database.executescript(TEMPORARY_TABLES)
        database.executemany("INSERT INTO cycle VALUES (?)", ([cycle * length] for cycle in range(CYCLES)))
        for place, (stanza, entries) in enumerate(itertools.islice(traffic(accounts, rooms), length), 1):
            owners = b"".join(leb128(numbers[owner] << 3 | ARCHIVED | SENT * sent) + digest(peer)
                              for owner, sent, peer in entries)
            database.execute("INSERT INTO cycle_message VALUES (?, ?, ?)", (place, owners, stanza.encode()))
            database.executemany("INSERT INTO cycle_entry VALUES (?, ?, ?, ?)", [
                (numbers[owner], place, sent, int.from_bytes(digest(peer), signed=True)) for owner, sent, peer in entries])
        times = {"start": time.time() - HISTORY_SECONDS, "step": HISTORY_SECONDS / (length * CYCLES)}
        for statement in REPEAT:
            database.execute(statement, times)
        database.commit()
        database.execute("PRAGMA journal_mode = WAL")


def traffic(accounts: int, rooms: dict[str, list[str]]) -> Iterator[Message]:
    """Yields the workload's mix without end. Senders and rooms take turns, so that every archive fills."""
    chance = random.Random(0)
    senders = itertools.cycle(chance.sample(range(accounts), accounts))
    for room in itertools.cycle(chance.sample(list(rooms), len(rooms))):
        for account in itertools.islice(senders, CHATS_PER_GROUP_MESSAGE):
            sender, recipient = jid(account), jid((account + chance.choice(CONTACT_OFFSETS)) % accounts)
            name = chance.randbytes(4).hex()
            yield chat(sender, recipient, name, encrypted(1200))
            yield chat(recipient, sender, f"r{name}", f"<{RECEIPT} id='{name}'/>")
            yield chat(recipient, sender, f"d{name}", f"<{MARKER} id='{name}'/>")
        sender, *readers = chance.sample(rooms[room], 1 + len(rooms[room]) // 5)
        name = chance.randbytes(4).hex()
        yield group(sender, room, name, encrypted(3500))
        for reader in readers:
            yield group(reader, room, f"d{name}", f"<{MARKER} id='{name}'/>")


def chat(sender: str, recipient: str, name: str, content: str) -> Message:
    return (f"<message from='{sender}/phone' to='{recipient}' id='{name}' type='chat'>{content}{STORE}</message>",
            [Entry(sender, True, recipient), Entry(recipient, False, sender)])


def group(sender: str, room: str, name: str, content: str) -> Message:
    return (f"<message from='{room}/{sender.partition('@')[0]}' to='{room}' id='{name}' type='groupchat'>{content}{STORE}"
            f"<occupant-id xmlns='urn:xmpp:occupant-id:0' id='{digest(sender).hex()}'/>"
            "<x xmlns='http://jabber.org/protocol/muc#user'>"
            f"<item affiliation='member' role='participant' jid='{sender}/phone'/></x></message>",
            [Entry(room, False, sender)])


@cache
def encrypted(stanza_bytes: int) -> str:
    """Returns OMEMO content for a stanza of about this size."""
    keys = "".join(f"<key rid='{device}'>{CIPHERTEXT[:128]}</key>" for device in range(stanza_bytes // 150 - 4))
    content = (f"<encrypted xmlns='eu.siacs.conversations.axolotl'><header sid='1'>{keys}</header><payload>{{}}</payload>"
               "</encrypted><body>This message is encrypted with OMEMO.</body>")
    envelope, _ = chat(jid(0), jid(1), "", content)
    return content.format(CIPHERTEXT[:stanza_bytes - len(envelope)])


@cache
def digest(address: str) -> bytes:
    return hashlib.sha256(address.encode()).digest()[:8]


@cache
def leb128(number: int) -> bytes:
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + leb128(number >> 7)
