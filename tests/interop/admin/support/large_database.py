"""Fills a server's database with many accounts, rooms or conversations, and measures the requests that list them."""
import json
import re
import sqlite3
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from http.client import HTTPConnection
from pathlib import Path

from meerkat_tests import http
from meerkat_tests.server import DOMAIN

from support.rooms import light_room

CONNECTIONS = 16


def copy_jid(number, domain):
    """Returns the JID of one of the copies that `add_copies` creates. Their numbers start at 1."""
    return f"c{number:07}@{domain}"


def add_copies(server, jid, count):
    """Copies an account or a room of a stopped server, because creating them one by one would take too long."""
    with closing(sqlite3.connect(server.data / "meerkat.db")) as database, database:
        database.execute("PRAGMA journal_mode = OFF")
        [number] = database.execute("SELECT number FROM account WHERE jid = ?", [jid]).fetchone()
        [newest] = database.execute("SELECT max(number) FROM account").fetchone()
        database.execute(
            """WITH RECURSIVE counter(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM counter WHERE n < ?)
               INSERT INTO account (jid, domain, created, roster_epoch)
               SELECT printf('c%07d@%s', n, domain), domain, created, roster_epoch FROM counter, account WHERE number = ?""",
            [count, number],
        )
        database.execute(
            """INSERT INTO item (owner, collection, key, value)
               SELECT number, collection, key, value FROM account CROSS JOIN item
               WHERE number > ? AND owner = ? AND collection IN ('room', 'affiliation')""",
            [newest, number],
        )


def fill_inbox(server, reader, kind, conversations, length):
    """Gives an account "chats" or "groups" with interleaved messages. Returns their JIDs, and the arguments of a send to each."""
    if kind == "chats":
        peers = [f"peer{number}@{DOMAIN}" for number in range(conversations)]
        headers = [{"from": peer, "to": reader.jid, "allowUnknownSender": True} for peer in peers]
    else:
        owners = [server.account("owner") for _ in range(20)] * (conversations // 20)
        peers = [light_room(server, owner, reader) for owner in owners]
        headers = [{"from": owner.jid, "to": room, "type": "groupchat"} for owner, room in zip(owners, peers, strict=True)]
    messages = [{**header, "body": "x" * 100} for header in headers]
    call_all(server, "stanza/sendMessage", messages * length)
    return peers, messages


def call_all(server, command, requests):
    headers = {**http.bearer(server.token), "Content-Type": "application/json"}

    def call_share(first):
        with closing(HTTPConnection(server.address, server.ports["api"], timeout=60)) as connection:
            for arguments in requests[first::CONNECTIONS]:
                connection.request("POST", f"/v1/{command}", json.dumps(arguments).encode(), headers)
                response = connection.getresponse()
                body = response.read()
                assert response.status == 200, body

    with ThreadPoolExecutor(CONNECTIONS) as pool:
        list(pool.map(call_share, range(CONNECTIONS)))


def timed_call(server, command, arguments):
    """Returns a command's duration in milliseconds, and its result. `Server.post` would add the schema validation."""
    began = time.perf_counter()
    response = http.request(server.ports["api"], "POST", f"/v1/{command}", arguments, http.bearer(server.token))
    milliseconds = (time.perf_counter() - began) * 1000
    assert response.status == 200, response.body
    return milliseconds, response.json


def resident_megabytes(server):
    status = Path(f"/proc/{server.process.pid}/status").read_text()
    return int(re.search(r"RssAnon:\s*(\d+)", status)[1]) / 1024
