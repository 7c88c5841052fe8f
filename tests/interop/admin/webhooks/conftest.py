"""Receivers and a PostgreSQL server for the tests of webhooks."""
import os
import subprocess
from pathlib import Path

import pytest
import trustme
from ports import free_port
from support.waiting import TIMEOUT
from support.webhook_receiver import Receiver

KEEPER = Path(__file__).parents[3] / "runner/services/postgres.sh"


@pytest.fixture
def start_receiver():
    started = []

    def start(*arguments, **options):
        started.append(Receiver(*arguments, **options))
        return started[-1]

    yield start
    for receiver in started:
        receiver.close()


@pytest.fixture
def postgres_url():
    """Starts a PostgreSQL server, which stops when its keeper's input is closed."""
    programs = max(Path("/usr/lib/postgresql").glob("*/bin"), key=lambda path: int(path.parent.name))
    port, leaf = free_port(), trustme.CA().issue_cert("localhost")
    certificate, key = leaf.cert_chain_pems[0].bytes().decode(), leaf.private_key_pem.bytes().decode()
    command = ["bash", "-c", KEEPER.read_text(), "postgres.sh", programs, str(port), "fsync = off", certificate, key, ""]
    user = "postgres" if os.geteuid() == 0 else None
    keeper = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, bufsize=1, cwd="/",
                              user=user, env={"PATH": os.environ["PATH"]})
    with keeper:
        keeper.stdout.readline()
        keeper.stdin.write("start\n")
        assert keeper.stdout.readline() == "done\n"
        yield f"postgres://meerkat:secret@127.0.0.1:{port}/postgres?sslmode=disable"
        keeper.stdin.close()
        keeper.wait(TIMEOUT)
