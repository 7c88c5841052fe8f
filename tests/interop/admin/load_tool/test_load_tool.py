"""The load tool against the real server. It must report every injected fault and no others."""
import contextlib
import json
import socket
import socketserver
import subprocess
import threading

import pytest
from meerkat_tests.programs import TEST_BUILD
from meerkat_tests.server import DOMAIN, Server

pytestmark = pytest.mark.long

ACCOUNTS = 20
PASSWORD = "password of the load tool"


@pytest.fixture(scope="module")
def port(tmp_path_factory):
    """The client port of a server with the phones' contacts, rooms and archives."""
    server = Server(tmp_path_factory.mktemp("phones"))
    server.configure({"listen": {"c2s": [{"ip": server.address, "port": server.starttls, "tls": "starttls-optional"}]},
                      "limits": {"bytes_per_second": "none"}, "modules": {"pubsub": {"publishes_per_second": "none"}}})
    with server:
        for number in range(ACCOUNTS):
            server.call("account/registerUser", domain=DOMAIN, username=f"load{number}", password=PASSWORD)
        assert (done := run(server.starttls, "setup")).returncode == 0, done.stdout + done.stderr
        yield server.starttls


def run(port, *arguments):
    command = [TEST_BUILD / "meerkat-load", "phones", *arguments, f"--port={port}", f"--domain={DOMAIN}",
               f"--password={PASSWORD}", f"--accounts={ACCOUNTS}", "--warmup=0", "--duration=0.4", "--time-limit=120", "--json"]
    return subprocess.run(command, capture_output=True, text=True, check=False)


def reports(done):
    return [json.loads(line) for line in done.stdout.splitlines()]


@contextlib.contextmanager
def replacing(port, old, new):
    """Yields the port of a proxy that replaces text in the server's output."""
    def copy(source, target, edit):
        with contextlib.suppress(OSError):
            while data := source.recv(1 << 18):
                target.sendall(edit(data))
            target.shutdown(socket.SHUT_WR)

    def relay(client, *_):
        with socket.create_connection(("127.0.0.1", port)) as server:
            threading.Thread(target=copy, args=(client, server, bytes), daemon=True).start()
            copy(server, client, lambda data: data.replace(old, new))

    with socketserver.ThreadingTCPServer(("127.0.0.1", 0), relay) as proxy:
        proxy.socket.listen(ACCOUNTS)
        threading.Thread(target=proxy.serve_forever, args=(0.02,)).start()
        try:
            yield proxy.server_address[1]
        finally:
            proxy.shutdown()


def test_every_operation_is_counted(port):
    expected = {"reconnect": 20, "setup": 20, "start": 4, "chat": 8, "group": 2, "mixed": 14}
    done = run(port, ",".join(expected), "--separate-writes")
    assert done.returncode == 0, done.stdout + done.stderr
    phases = {report["scenario"].removeprefix("phones-"): report["phases"][0] for report in reports(done)}
    assert {name: phase["operations"] for name, phase in phases.items()} == expected
    assert phases["group"]["latency_us"]["count"] == 2 * (ACCOUNTS - 1)


# The third group of an ID is 4002 for a receipt, 4003 for a publish, and from 4004 for markers.
@pytest.mark.parametrize(("operation", "old", "new", "fault"), [
    ("chat", b"-4002-8", b"-none-8", "lost"),
    ("chat", b"-4003-8", b"-none-8", "lost"),
    ("group", b"-4005-8", b"-4004-8", "duplicated"),
    ("chat", b"<a xmlns", b"<b xmlns", "unacknowledged"),
    ("reconnect", b"queryid='page-", b"queryid='", "errors"),
    ("reconnect", b"<presence ", b"<presence type='error' ", "errors"),
])
def test_fault_is_detected(port, operation, old, new, fault):
    with replacing(port, old, new) as proxy:
        done = run(proxy, operation, "--drain=2")
    assert done.returncode == 1, done.stdout + done.stderr
    assert reports(done)[0]["faults"][fault] > 0


def test_hook_runs_around_each_interval(port):
    assert run(port, "reconnect", "--hook=echo").stderr == "begin phones-reconnect\nend phones-reconnect\n"


def test_login_waits_for_the_echo_of_its_presence(port):
    command = [TEST_BUILD / "meerkat-load", "login", f"--port={port}", f"--domain={DOMAIN}", f"--password={PASSWORD}",
               "--accounts=3", "--mechanism=scram-sha-1", "--presence", "--await-echo", "--warmup=0", "--duration=2", "--json"]
    assert json.loads(subprocess.check_output(command))["phases"][0]["operations"] > 0
