"""A cluster on SQLite whose three nodes are killed, two of them with log entries that they have not applied."""
import contextlib
import sqlite3

from live import register, until

NODES = (1, 2, 3)
# tests/compat/killed_cluster.rs expects their sum.
APPLIED, UNAPPLIED = 5, 20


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


def live(servers):
    """Leaves the servers killed. Juliet has offline messages, which only the first node has all applied."""
    first, *others = servers
    for server in servers:
        server.start()
    until(lambda: [node["state"] for node in first.says("cluster", "list")] == ["up"] * len(servers))
    for name in ("juliet", "romeo"):
        register(first, name)
    romeo = first.login("romeo", "orchard")

    def send(numbers):
        for number in numbers:
            romeo.send(f"<message to='juliet@localhost' type='chat'><body>Letter {number}.</body></message>")
            until(lambda count=number: letters(first) == count)

    send(range(1, APPLIED + 1))
    until(lambda: all(letters(server) == APPLIED for server in others))
    with contextlib.ExitStack() as locks:
        # A node still appends to its log while it cannot write to its database.
        for server in others:
            database = sqlite3.connect(server.data / "meerkat.db", isolation_level=None)
            locks.enter_context(contextlib.closing(database)).execute("BEGIN IMMEDIATE")
            # Closing would otherwise move the WAL into the database, which no killed node does.
            database.setconfig(sqlite3.SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE)
        send(range(APPLIED + 1, APPLIED + UNAPPLIED + 1))
        for server in servers:
            server.kill()


def letters(server):
    return len(server.says("account", "exportData", "--user", "juliet@localhost")["waiting"])
