"""A temporary PostgreSQL server."""
import os
import subprocess
from pathlib import Path

import trustme
from ports import free_port

from .waiting import TIMEOUT

KEEPER = Path(__file__).parents[3] / "runner/services/postgres.sh"


class Postgres:
    """The server stops when its keeper's input is closed, so it never outlives the tests."""

    user, password = "meerkat", "secret"

    def __enter__(self):
        self.programs = max(Path("/usr/lib/postgresql").glob("*/bin"), key=lambda path: int(path.parent.name))
        self.port, leaf = free_port(), trustme.CA().issue_cert("localhost")
        certificate, key = leaf.cert_chain_pems[0].bytes().decode(), leaf.private_key_pem.bytes().decode()
        arguments = [self.programs, str(self.port), "fsync = off", certificate, key, ""]
        self._keeper = subprocess.Popen(
            ["bash", "-c", KEEPER.read_text(), "postgres.sh", *arguments], stdin=subprocess.PIPE, stdout=subprocess.PIPE,
            text=True, bufsize=1, cwd="/", user="postgres" if os.geteuid() == 0 else None, env={"PATH": os.environ["PATH"]})
        self._keeper.stdout.readline()
        self.start()
        return self

    def __exit__(self, *_):
        self._keeper.communicate(timeout=TIMEOUT)

    def start(self):
        self._command("start")

    def stop(self):
        self._command("stop")

    def _command(self, word):
        self._keeper.stdin.write(f"{word}\n")
        assert self._keeper.stdout.readline() == "done\n"
