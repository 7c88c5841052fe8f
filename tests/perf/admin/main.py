"""The command line of the admin API's benchmarks."""
import argparse
import os
import tempfile
from pathlib import Path

import conversations
import messages
import pages

BENCHMARKS = {"messages": messages.measure, "pages": pages.measure, "conversations": conversations.measure}


def main():
    parser = argparse.ArgumentParser(prog="tests/perf/admin/run")
    parser.add_argument("benchmarks", nargs="*", metavar="|".join(BENCHMARKS))
    parser.add_argument("--seconds", type=int, default=5, help="the duration of one run")
    parser.add_argument("--runs", type=int, default=3)
    parser.add_argument("--messages", type=int, default=100, help="conversations: the number of messages in each")
    parser.add_argument("--postgres", action="store_true", help="messages, conversations: use PostgreSQL instead of SQLite")
    parser.add_argument("--connections", type=int, default=64, help="messages: the number of concurrent requests")
    options = parser.parse_args()
    if unknown := set(options.benchmarks) - BENCHMARKS.keys():
        parser.error(f"unknown benchmark: {', '.join(unknown)}")
    # The server gets the first core, and the load generator and the recipients get the second.
    options.server_core, own_core = sorted(os.sched_getaffinity(0))[:2]
    os.sched_setaffinity(0, {own_core})
    for name in options.benchmarks or BENCHMARKS:
        with tempfile.TemporaryDirectory() as folder:
            BENCHMARKS[name](Path(folder), options)


if __name__ == "__main__":
    main()
