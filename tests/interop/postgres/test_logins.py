"""Meerkat connects where psql does: to a name with a dead address, and with any number of SCRAM iterations."""
import base64
import hashlib
import hmac
import os
import socket
import subprocess
from contextlib import contextmanager

import pytest
from meerkat_tests.databases import PostgresServer
from meerkat_tests.server import unique
from meerkat_tests.waiting import TIMEOUT

DEAD, ALIVE = "127.0.0.2", "127.0.0.3"
PASSWORD = "DB-SECRET"


def run(*command):
    return subprocess.run(command, capture_output=True, text=True, timeout=TIMEOUT)


@contextmanager
def dropping_packets(address):
    """Linux ignores connection attempts while a listener's queue is full."""
    with socket.create_server(address, backlog=0), socket.create_connection(address):
        yield


def create_user(postgres, iterations):
    """Stores a verifier directly, because `scram_iterations` needs PostgreSQL 16. Returns the URL."""
    name, salt = unique("scram"), os.urandom(16)
    salted = hashlib.pbkdf2_hmac("sha256", PASSWORD.encode(), salt, iterations)
    client_key, server_key = (hmac.digest(salted, text, "sha256") for text in (b"Client Key", b"Server Key"))
    encoded = [base64.b64encode(part).decode() for part in (salt, hashlib.sha256(client_key).digest(), server_key)]
    verifier = "SCRAM-SHA-256${}:{}${}:{}".format(iterations, *encoded)
    # CREATE USER would compute the iterations, to check for an empty password.
    postgres.execute(f"CREATE USER {name}; UPDATE pg_authid SET rolpassword = '{verifier}' WHERE rolname = '{name}'")
    return f"postgres://{name}:{PASSWORD}@127.0.0.1:{postgres.port}/postgres"


@pytest.mark.long
@pytest.mark.skipif(os.geteuid() != 0, reason="needs a mount namespace")
def test_second_address_is_tried_if_the_first_drops_packets(programs, new_node, tmp_path):
    hosts = tmp_path / "hosts"
    hosts.write_text(f"127.0.0.1 localhost\n{DEAD} database.test\n{ALIVE} database.test\n")
    prefix = ["unshare", "--mount", "sh", "-ec", f'mount --bind {hosts} /etc/hosts; exec "$@"', "sh"]
    with PostgresServer(programs, f"listen_addresses = '127.0.0.1,{ALIVE}'") as postgres, dropping_packets((DEAD, postgres.port)):
        assert run(*prefix, "getent", "ahostsv4", "database.test").stdout.startswith(DEAD)
        url = postgres.create_owned_database().url.replace("127.0.0.1", "database.test") + "?connect_timeout=2"
        assert run(*prefix, postgres.programs / "psql", "-Xwc", "SELECT", url).returncode == 0
        # The second goes through the relay.
        for parameters in "", "&channel_binding=require":
            node = new_node(url + parameters)
            imported = run(*prefix, *node.offline_command("import", "ejabberd", "--dry-run", url + parameters))
            assert "unknown schema" in imported.stderr
            node.prefix = prefix
            with node:
                node.account()
        wrong = new_node(url.replace(":password-of-", ":not-that-of-"))
        assert "password authentication failed" in run(*prefix, *wrong.offline_command("db", "status")).stderr


@pytest.mark.long
@pytest.mark.parametrize(("parameters", "iterations"), [("channel_binding=require", 100_000), ("sslmode=require", 100_001)])
def test_many_scram_iterations_are_accepted(postgres, new_node, parameters, iterations):
    url = f"{create_user(postgres, iterations)}?connect_timeout=25&{parameters}"
    assert run(postgres.programs / "psql", "-Xwc", "SELECT", url).returncode == 0
    done = run(*new_node(url).offline_command("db", "status"))
    assert done.returncode == 0, done.stderr


@pytest.mark.long
def test_error_names_the_limit_of_scram_iterations(postgres, new_node):
    url = f"{create_user(postgres, 100_001)}?channel_binding=require"
    assert "scram_iterations of at most 100,000" in run(*new_node(url).offline_command("db", "status")).stderr
