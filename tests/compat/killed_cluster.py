"""A cluster whose three nodes are killed with unapplied log entries. `killed_cluster.rs` continues it.

On SQLite, the second and third node have most writes only in their Raft logs. Releases without replicated SQLite run on
PostgreSQL, and their logs have the sessions that were opened after the last snapshot.
"""
import contextlib
import sqlite3

import live
from meerkat_tests.waiting import eventually
from users import export, register, wait_for_sessions

NODES = (1, 2, 3)
# As in killed_cluster.rs.
LETTERS = 25


def configuration(number):
    seeds = ", ".join(f'"127.9.98.{other}:4369"' for other in NODES)
    return f"""\
[cluster]
node = "meerkat@chat{number}"
listen = "127.9.98.{number}:4369"
advertise = "127.9.98.{number}:4369"
seeds = [{seeds}]
cookie = "the cookie of these tests"
"""


async def record(servers):
    """Leaves the servers killed, and returns the first node's transcript of the data."""
    first, *others = servers
    for server in servers:
        server.start()
    eventually(lambda: [node["state"] for node in first.call("cluster", "list")] == ["up"] * len(servers), "three nodes")
    for local_part in ("juliet", "romeo"):
        register(first, local_part)
    for server in servers:
        eventually(lambda node=server: node.call("account", "countUsers", "--domain", "localhost") == 2, "the accounts")
        server.call("cluster", "snapshot")
    with contextlib.ExitStack() as locks:
        for server in others if first.has("0.3") else ():
            # A node still appends to its log while it cannot write to its database.
            database = sqlite3.connect(server.data / "meerkat.db", isolation_level=None)
            locks.enter_context(contextlib.closing(database)).execute("BEGIN IMMEDIATE")
            # Closing would otherwise move the WAL into the database, which no killed node does.
            database.setconfig(sqlite3.SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE)
        romeo = await write_all_kinds(first)
        # The end of Romeo's session changes his export.
        transcript = first.transcript([
            ["account", "listUsers", "--domain", "localhost"],
            ["account", "checkPassword", "--user", "paris@localhost", "--password", "wealth"],
            *(["account", "exportData", "--user", f"{user}@localhost"] for user in ("juliet", "mercutio", "tybalt")),
            ["roster", "listContacts", "--user", "romeo@localhost"], ["mam", "count"],
        ])
        for server in servers:
            server.kill()
    romeo.abort()
    return transcript


async def write_all_kinds(server):
    """Ends with Juliet's offline messages. Returns Romeo, who stays logged in."""
    live.create_accounts(server)
    register(server, "sampson")
    server.call("account", "removeUser", "--user", "sampson@localhost")
    juliet, romeo = await live.meet(server)
    await juliet.leave("in the chapel")
    wait_for_sessions(server, 1)
    for number in range(1, LETTERS + 1):
        romeo.send(f"<message to='juliet@localhost' type='chat'><body>Letter {number}.</body></message>")
    eventually(lambda: len(export(server, "juliet")["waiting"]) == LETTERS, "the offline messages")
    return romeo
