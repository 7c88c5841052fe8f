#!/usr/bin/env python3
"""Runs the installation guides as written, on a clean Debian in a network with its own DNS and ACME CA.

The pages are docs/getting-started/family.md, docs/install/debian.md and docs/install/network.md.

    tests/deploy/guides/install.py [SCENARIO...]
    tests/deploy/guides/install.py --prepare       only downloads what the scenarios need

Needs root, the tools of `tests/deploy/packaging/run all`, and unbound, prosody, nginx, iptables, go-sendxmpp and zbar-tools.

    MEERKAT_BIN       the server, with meerkatctl beside it (default: target/debug/meerkat)
    MEERKAT_RELEASE   a directory with the Debian package and the archive (default: packaging/release makes them from MEERKAT_BIN)
"""
import os
import subprocess
import sys
from pathlib import Path

TESTS = Path(__file__).resolve().parents[2]


def installed(name):
    return subprocess.check_output([TESTS / "install", name], text=True).strip()


def main():
    """Downloads what the scenarios need, and then leaves this machine's network."""
    os.environ["MEERKAT_TESTS_PEBBLE"] = installed("pebble")
    folders = ("deploy/guides", "support/python", "interop/network")
    os.environ["PYTHONPATH"] = os.pathsep.join(str(TESTS / name) for name in folders)
    python = f"{installed('python')}/bin/python"
    os.execv(python, [python, "-B", "-m", "installation", *sys.argv[1:]])


if __name__ == "__main__":
    main()
