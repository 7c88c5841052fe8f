"""Measures an early and a final pass of `meerkatctl import`, and prints a row for each source and store."""
import argparse
import json
import os
import subprocess
import sys
import tempfile
import time
from collections import Counter
from contextlib import ExitStack, contextmanager
from pathlib import Path
from typing import NamedTuple

from ejabberd import EjabberdDump, EjabberdSql
from installation import CONTACTS, Installation
from meerkat_tests.databases import PostgresServer
from mongooseim import MongooseIm
from moving.target import Target
from prosody import ProsodyFiles

SOURCES = {"mongooseim": MongooseIm, "ejabberd-sql": EjabberdSql, "ejabberd-dump": EjabberdDump, "prosody": ProsodyFiles}
STORES = ["sqlite", "postgres"]
COLUMNS = ["Source", "Store", "Messages", "First pass", "Final pass", "Whole import", "CPU time", "Peak memory"]


class Usage(NamedTuple):
    """The CPU time and the memory are those of meerkatctl, without the database servers."""
    seconds: float
    cpu_seconds: float
    megabytes: float


def parse_options():
    parser = argparse.ArgumentParser(prog="tests/perf/import/run", description=__doc__)
    parser.add_argument("--accounts", type=int, default=10_000, help="default: %(default)s")
    parser.add_argument("--rooms", type=int, default=500, help="default: %(default)s")
    parser.add_argument("--messages", type=int, default=1_000_000, help="rows in all archives; default: %(default)s")
    parser.add_argument("--added", type=int, default=1_000, help="messages between the passes; default: %(default)s")
    parser.add_argument("--source", nargs="+", choices=SOURCES, default=list(SOURCES), help="default: all")
    parser.add_argument("--store", nargs="+", choices=STORES, default=STORES, help="default: both")
    parser.add_argument("--keep", type=Path, metavar="DIRECTORY", help="keep the generated sources here, and reuse them")
    options = parser.parse_args()
    if not (CONTACTS < options.accounts <= 10**6 and 0 <= options.rooms <= 10**6):
        parser.error(f"--accounts must exceed {CONTACTS}, and --accounts and --rooms must not exceed one million")
    return options


@contextmanager
def new_target(store):
    with ExitStack() as stack:
        url = None
        if store == "postgres":
            server = stack.enter_context(PostgresServer())
            server.execute("ALTER SYSTEM SET fsync = on")
            server.stop()
            server.start()
            url = server.create_database().url
        yield Target(Path(stack.enter_context(tempfile.TemporaryDirectory())), postgres_url=url)


def run_pass(target, arguments, expected):
    """Runs one pass, which must report no loss and the expected counts. The final pass compares those with the store."""
    # Otherwise the pass would wait for the generator's writes.
    os.sync()
    # A direct child would inherit the peak memory of this process.
    usage = target.folder / "usage"
    command = ["time", "--format=%e %U %S %M", f"--output={usage}", *target.import_command(*arguments, "--json")]
    done = subprocess.run(command, stdout=subprocess.PIPE, text=True)
    if done.returncode != 0:
        sys.exit(f"the import exited with status {done.returncode}:\n{done.stdout}")
    counts = sum(map(Counter, json.loads(done.stdout)["data"]["server"]["import"]["counts"].values()), Counter())
    if any(counts[kind] != count for kind, count in expected.items()):
        sys.exit(f"expected {expected}, but imported {dict(counts)}")
    seconds, user, system, kibibytes = map(float, usage.read_text().split())
    return Usage(seconds, user + system, kibibytes * 1024 / 10**6)


def measure(source, store, added):
    """Returns the cells of the measured columns."""
    installation, began = source.installation, time.monotonic()
    source.prepare()
    with source.open() as arguments, new_target(store) as target:
        print(f"prepared {source.folder.name} in {time.monotonic() - began:.0f} s", file=sys.stderr)
        first = run_pass(target, [source.kind, *arguments], {"archivedMessages": installation.message_count})
        source.add(installation.recent_messages(added))
        final = run_pass(target, [source.kind, *arguments, "--finish"], installation.expected_counts(added))
    times = first.seconds, final.seconds, first.seconds + final.seconds, first.cpu_seconds + final.cpu_seconds
    return *(f"{seconds:.1f} s" for seconds in times), f"{max(first.megabytes, final.megabytes):.0f} MB"


def print_row(cells):
    print("| " + " | ".join(f"{cell:13}" for cell in cells) + " |", flush=True)


def main():
    options = parse_options()
    installation = Installation(options.accounts, options.rooms, options.messages)
    print_row(COLUMNS)
    print_row("---" for _ in COLUMNS)
    for name in options.source:
        with tempfile.TemporaryDirectory() as temporary:
            folder = Path(options.keep or temporary) / f"{name}-{options.accounts}-{options.rooms}-{options.messages}"
            source = SOURCES[name](installation, folder)
            for store in options.store:
                print_row([name, store, f"{options.messages:,}", *measure(source, store, options.added)])


if __name__ == "__main__":
    main()
