"""The targets and their workloads."""

from dataclasses import dataclass
from enum import Enum

import phones

# Columns of `compare`.
DEFAULT, POSTGRES = "meerkat-archive", "meerkat-archive-postgres"
PEERS = ("prosody", "ejabberd")
ARCHIVING_EJABBERD, ARCHIVING_PROSODY = "ejabberd-archive", "prosody-archive-sqlite"


class Quantity(Enum):
    """A figure of a report. The value is its name and its unit."""

    CPU = "CPU time", "µs"
    DATABASE_CPU = "database CPU time", "µs"
    P50 = "p50", "ms"
    P99 = "p99", "ms"
    MEMORY = "memory", "KB"
    DISK = "disk writes", "KB"
    STATEMENTS = "statements", "statements"

    def __init__(self, label: str, unit: str) -> None:
        self.label, self.unit = label, unit


class Basis(Enum):
    """The figure that a target is relative to. The value follows the limit in the table."""

    PEER = "of the peer"
    EJABBERD = "of ejabberd"


@dataclass(frozen=True)
class Workload:
    """A command of the load tool, with the attributes that `compare` needs to run it."""

    name: str
    accounts: int
    command: tuple[str, ...]
    # The number of the table's operations in one operation of the load tool.
    operations: int = 1

    @property
    def about_memory(self):
        return self.command[0] == "idle"


@dataclass(frozen=True)
class Target:
    """An upper limit for a figure of Meerkat. Without a basis, the limit is in the unit of the quantity."""

    workload: Workload
    quantity: Quantity
    limit: float
    basis: Basis | None = None
    meerkat: str = DEFAULT

    @property
    def peers(self):
        if self.quantity in (Quantity.MEMORY, Quantity.STATEMENTS):
            return ()
        return (ARCHIVING_EJABBERD, ARCHIVING_PROSODY) if self.workload.name in phones.ROWS else PEERS


def rows(options):
    """Returns the targets of each row of the table, by its title."""
    period = f"--warmup {options.warmup} --duration {options.duration}"
    pairs = f"chat --pairs 100 --size 300 {period}"
    held = f"idle --sessions {options.idle_sessions} --settle {options.settle} --duration 1"

    def workload(name, accounts, command, operations=1):
        return Workload(name, accounts, tuple(command.split()), operations)

    chat = workload("chat", 200, f"{pairs} --window 10")
    fast = workload("chat-rate", 200, f"{pairs} --rate 2000 --arrivals {options.arrivals}")
    slow = workload("chat-rate-500", 200, f"{pairs} --rate 500 --arrivals {options.arrivals}")
    login = workload("login", 200,
                     f"login --accounts 200 --concurrency 8 --mechanism scram-sha-1 --presence --await-echo {period}")
    # The load tool counts a pair of contacts, which is two subscriptions.
    # The rosters stay small, because large ones slow the peers down far more than Meerkat.
    subscribe = workload("subscribe", 200, "roster --groups 20 --users 5 --contacts 5", operations=2)
    room = workload("room", 100, f"room --occupants 100 --senders 1 --window 10 --size 300 {period}")
    idle = workload("idle", options.idle_sessions, held)
    idle_tls = workload("idle-tls", options.idle_sessions, f"{held} --tls starttls --insecure")
    start, message, group = (Workload(name, phones.ACCOUNTS, tuple(phones.command(options))) for name in phones.ROWS)
    return {
        "phones: app start": [Target(start, Quantity.CPU, 0.03, Basis.EJABBERD)],
        "phones: chat": [Target(message, Quantity.CPU, 0.15, Basis.EJABBERD)],
        "phones: group": [Target(group, Quantity.CPU, 0.13, Basis.EJABBERD)],
        "phones: chat, disk writes": [Target(message, Quantity.DISK, 25)],
        "phones: group, disk writes": [Target(group, Quantity.DISK, 60)],
        "phones: app start on PostgreSQL": [Target(start, Quantity.STATEMENTS, 8, meerkat=POSTGRES)],
        "phones: chat on PostgreSQL": [Target(message, Quantity.STATEMENTS, 5, meerkat=POSTGRES)],
        "phones: group on PostgreSQL": [Target(group, Quantity.STATEMENTS, 12, meerkat=POSTGRES)],
        "chat, 100 pairs, 10 in flight each": [Target(chat, Quantity.CPU, 0.12, Basis.PEER)],
        "chat at 2,000/s; p99": [Target(fast, Quantity.CPU, 0.33, Basis.PEER), Target(fast, Quantity.P99, 5)],
        "chat at 500/s, p99": [Target(slow, Quantity.P99, 4)],
        "login: connect, SCRAM-SHA-1, bind, initial presence, close; 200 accounts in turn, 8 at a time":
            [Target(login, Quantity.CPU, 0.125, Basis.PEER)],
        "a subscription": [Target(subscribe, Quantity.CPU, 0.08, Basis.PEER)],
        "room of 100, per delivery": [Target(room, Quantity.CPU, 0.04, Basis.PEER)],
        "idle session, plain; TLS": [Target(idle, Quantity.MEMORY, 3), Target(idle_tls, Quantity.MEMORY, 10)],
    }
