#!/usr/bin/env python3
"""Runs several servers as children of this one process, so that its descendants are the whole cluster.

    together.py '[{"command": [...], "folder": "...", "environment": {...}}, ...]'

Ends them all on SIGTERM, when standard input ends (whoever started this is gone), or when one of them ends by itself.
"""

import json
import os
import signal
import subprocess
import sys
import threading

STOP_SECONDS = 25


def main():
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(0))
    threading.Thread(target=end_with_input, daemon=True).start()
    servers = []
    try:
        for wanted in json.loads(sys.argv[1]):
            servers.append(start(**wanted))
        pid, _ = os.wait()
        print(f"process {pid} ended by itself", file=sys.stderr, flush=True)
        return 1
    finally:
        signal.signal(signal.SIGTERM, signal.SIG_IGN)
        stop(servers)


def start(command, folder, environment):
    with open(f"{folder}/output", "wb") as output:
        return subprocess.Popen(command, cwd=folder, env={**os.environ, **environment}, stdin=subprocess.DEVNULL,
                                stdout=output, stderr=output)


def stop(servers):
    for server in servers:
        server.terminate()
    for server in servers:
        try:
            server.wait(STOP_SECONDS)
        except subprocess.TimeoutExpired:
            server.kill()
            server.wait()


def end_with_input():
    sys.stdin.read()
    os.kill(os.getpid(), signal.SIGTERM)


if __name__ == "__main__":
    sys.exit(main())
