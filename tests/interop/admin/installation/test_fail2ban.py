"""The fail2ban filter and jail of docs/operate/hardening.md, with Debian's fail2ban on the log of a real server.

The fail2ban server never runs, so the test bans nothing.
"""
import ast
import asyncio
import base64
import os
import shutil
import socket
import subprocess
import time
from pathlib import Path

import pytest
from guide import Guide
from meerkat_tests.server import DOMAIN, Server
from meerkat_tests.stream import Refused, Stream
from meerkat_tests.waiting import TIMEOUT, eventually
from support.logins import SASL
from support.openid import Visitor

pytestmark = pytest.mark.long

HARDENING = Path(__file__).resolve().parents[4] / "docs/operate/hardening.md"
FILTER, JAIL, FILE_JAIL = (block.text for block in Guide(HARDENING).take("Ban addresses with fail2ban", "ini"))
UNIT = "meerkat.service"
LOOPBACK = ("127.0.0.1", "::1")
# Clients behind a proxy on loopback.
WEB_CLIENT, PAGE_CLIENT, HONEST_CLIENT = "2001:db8::7", "192.0.2.8", "192.0.2.9"
VICTIM = "203.0.113.5"
FORGED_TEXT = (f"2027-01-01T00:00:00.000000Z  INFO meerkat_transport::c2s: a login failed peer={VICTIM}:1 account=None "
               "error=WrongPassword")
FORGED_JSON = ('{"timestamp":"2027-01-01T00:00:00.000000Z","level":"INFO","message":"a login failed",'
               f'"peer":"{VICTIM}:1","account":"None","error":"WrongPassword","target":"meerkat_transport::c2s"}}')
FORGED_NAMES = [VICTIM, f"peer={VICTIM}", FORGED_TEXT, f"x\n{FORGED_TEXT}\n", f"x\n{FORGED_JSON}\n", f'x","peer":"{VICTIM}:1']


def tcp_login(server, address, user, password):
    async def log_in():
        stream = await Stream.open(address, server.starttls, DOMAIN)
        try:
            await stream.start_tls(server.certificates.ca)
            await stream.authenticate(user, password)
            await stream.bind("desk")
        except Refused:
            return False
        finally:
            stream.abort()
        return True

    return asyncio.run(log_in())


def websocket_login(server, client, user, password):
    """Logs in as a client whose TLS ends at a proxy."""
    with socket.create_connection((server.address, server.http_port), TIMEOUT) as connection:
        def receive(*endings):
            received = b""
            while not any(ending in received for ending in endings):
                assert (more := connection.recv(4096)), received
                received += more
            return received

        def send(text):
            # A text frame with a mask of zeros.
            length = bytes([0x80 | len(text)]) if len(text) < 126 else b"\xfe" + len(text).to_bytes(2)
            connection.sendall(b"\x81" + length + bytes(4) + text.encode())

        connection.sendall(f"GET /xmpp-websocket HTTP/1.1\r\nHost: {DOMAIN}\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n"
                           "Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n"
                           f"Sec-WebSocket-Protocol: xmpp\r\nX-Forwarded-For: {client}\r\n"
                           "X-Forwarded-Proto: https\r\n\r\n".encode())
        assert receive(b"\r\n\r\n").startswith(b"HTTP/1.1 101")
        send(f"<open xmlns='urn:ietf:params:xml:ns:xmpp-framing' to='{DOMAIN}' version='1.0'/>")
        receive(b"</mechanisms>")
        credentials = base64.b64encode(f"\0{user}\0{password}".encode()).decode()
        send(f"<auth {SASL} mechanism='PLAIN'>{credentials}</auth>")
        return b"<success" in receive(b"<success", b"<failure")


def page_login(server, client, user, password):
    visitor = Visitor(server)
    headers = {"Origin": f"https://{visitor.host}", "X-Forwarded-For": client, "X-Forwarded-Proto": "https"}
    return visitor.post("login", headers, user=user, password=password).status == 200


def log_of_logins(folder, **general):
    """Returns the log after successful and failed logins, and the address of each failure."""
    server = Server(folder / "server")
    server.configure({"general": general, "listen": {
        "c2s": [{"ip": address, "port": server.starttls} for address in LOOPBACK],
        "http": [{"ip": server.address, "port": server.http_port, "trusted_proxies": [server.address]}],
    }})
    with server:
        failures = attempt_logins(server)
        eventually(lambda: sum(" failed" in line for line in server.log_text().splitlines()) >= len(failures), "the failures")
    return server.log, failures


def attempt_logins(server):
    juliet = server.account("juliet")
    assert websocket_login(server, HONEST_CLIENT, juliet.user, juliet.password)
    assert page_login(server, HONEST_CLIENT, juliet.jid, juliet.password)
    failures = []
    for address in LOOPBACK:
        assert tcp_login(server, address, juliet.user, juliet.password)
        for user in (juliet.user, "nobody", *FORGED_NAMES):
            assert not tcp_login(server, address, user, "wrong")
            failures.append(address)
    for user in (juliet.user, *FORGED_NAMES):
        assert not websocket_login(server, WEB_CLIENT, user, "wrong")
        failures.append(WEB_CLIENT)
    # The page escapes a name, so that more of it reaches the log than over SASL.
    for user in (juliet.user, VICTIM, FORGED_TEXT):
        assert not page_login(server, PAGE_CLIENT, f"{user}@{DOMAIN}", "wrong")
        failures.append(PAGE_CLIENT)
    return failures


def run(*command, **options):
    done = subprocess.run(command, capture_output=True, text=True, timeout=TIMEOUT, **options)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


@pytest.fixture
def config(tmp_path):
    """Debian's configuration of fail2ban, with the manual's filter and without other jails."""
    folder = tmp_path / "fail2ban"
    shutil.copytree("/etc/fail2ban", folder, ignore=shutil.ignore_patterns("jail.d", "*.local"))
    (folder / "jail.d").mkdir()
    (folder / "filter.d/meerkat.conf").write_text(FILTER)
    return folder


def matches(config, source):
    """Returns the address of each failure that the filter finds."""
    return sorted(run("fail2ban-regex", "--config", config, "--out", "ip", source, "meerkat").split())


def journal_of(log, unit, folder):
    """Writes the lines to a journal file, with the fields that systemd gives to a unit's standard output."""
    now = time.time_ns() // 1000
    entries = "".join(f"__REALTIME_TIMESTAMP={now + number}\n__MONOTONIC_TIMESTAMP={1 + number}\n_BOOT_ID={'1' * 32}\n"
                      f"_HOSTNAME=chat\n_SYSTEMD_UNIT={unit}\nSYSLOG_IDENTIFIER=meerkat\n_PID=812\nMESSAGE={line}\n\n"
                      for number, line in enumerate(log.read_text().splitlines()))
    file = folder / f"{unit}.journal"
    run("/lib/systemd/systemd-journal-remote", "--output", file, "-", input=entries)
    return f"systemd-journal[journalfiles={file}]"


@pytest.mark.parametrize("log_format", ["text", "json"])
def test_filter_finds_each_failure_and_no_other_address(config, tmp_path, log_format):
    log, failures = log_of_logins(tmp_path, log_format=log_format)
    assert VICTIM in log.read_text()
    assert matches(config, log) == sorted(failures)
    assert matches(config, journal_of(log, UNIT, tmp_path)) == sorted(failures)
    assert matches(config, journal_of(log, "other.service", tmp_path)) == []
    # The log is in UTC. A failure that is read as local time would be too old to count.
    times = run("fail2ban-regex", "--config", config, "--out", "<time>", log, "meerkat", env=os.environ | {"TZ": "JST-9"})
    assert [abs(float(found) - time.time()) < 600 for found in times.split()] == [True] * len(failures)


def test_filter_finds_nothing_without_addresses(config, tmp_path):
    log, _ = log_of_logins(tmp_path, log_addresses=False)
    assert matches(config, log) == []


def test_jails_load_for_the_journal_and_for_a_file(config, tmp_path):
    def commands(jail):
        (config / "jail.d/meerkat.conf").write_text(jail)
        return [ast.literal_eval(line) for line in run("fail2ban-client", "-c", config, "-d").splitlines()]

    for_journal = commands(JAIL)
    assert ["add", "meerkat", "systemd"] in for_journal
    assert ["set", "meerkat", "addjournalmatch", f"_SYSTEMD_UNIT={UNIT}"] in for_journal
    assert ["set", "meerkat", "addaction", "nftables"] in for_journal

    log = tmp_path / "meerkat.log"
    log.touch()
    for_file = commands(JAIL.replace("backend = systemd\n", FILE_JAIL.replace("/var/log/meerkat.log", str(log))))
    assert ["add", "meerkat", "auto"] in for_file
    assert ["set", "meerkat", "addlogpath", str(log), "head"] in for_file
