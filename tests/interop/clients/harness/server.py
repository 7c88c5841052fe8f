"""The real server: its configuration, its process, its log, its metrics, its accounts."""
import asyncio
import os
import re
import signal
import socket
import subprocess
import time
import urllib.request
from dataclasses import dataclass
from pathlib import Path

from ports import free_port

from . import processes
from .certificates import Certificates

DOMAIN = "localhost"
PATIENCE = 20

CONFIGURATION = """\
[general]
hosts = ["{domain}"]

[[tls.certificates]]
certificate = "{certificate}"
key = "{key}"

# Within the open-file limit of any machine, so that the server has nothing to warn about.
[limits]
connections = 500

[listen]
s2s = []
component = []
admin = []

[[listen.c2s]]
ip = "{address}"
port = {starttls}
tls = "starttls"

[[listen.c2s]]
ip = "{address}"
port = {direct}
tls = "direct"

[[listen.http]]
ip = "{address}"
port = {https}
tls = "direct"

[[listen.metrics]]
ip = "{address}"
port = {metrics}

[modules.upload]
base_url = "https://{address}:{https}"

[modules.register]
enabled = true
registrations_per_address = "none"
"""


@dataclass(frozen=True)
class Account:
    jid: str
    password: str

    @property
    def user(self):
        return self.jid.partition("@")[0]


class Server:
    def __init__(self, folder: Path, variables=None):
        self.folder, self.data = folder, folder / "data"
        self._variables = variables or {}
        self.log, self.configuration = folder / "log", folder / "meerkat.toml"
        self.passwords = []
        self._process = None
        self.address, self.standard_ports = _address()
        self.starttls, self.direct = (5222, 5223) if self.standard_ports else (free_port(), free_port())
        self.metrics_port, self.https = free_port(), free_port()
        self.certificates = Certificates(self.folder / "tls", DOMAIN, self.address)
        self.configuration.write_text(CONFIGURATION.format(
            domain=DOMAIN, certificate=self.certificates.certificate, key=self.certificates.key,
            address=self.address, starttls=self.starttls, direct=self.direct, https=self.https,
            metrics=self.metrics_port))

    def start(self):
        binary, before = os.environ["MEERKAT_BIN"], len(self.log_text())
        with open(self.log, "ab") as log:
            self._process = processes.start(
                [binary, "--config", self.configuration, "--data", self.data],
                stdin=subprocess.DEVNULL, stdout=log, stderr=log, env={**os.environ, **self._variables})
        until = time.monotonic() + PATIENCE
        while not self.is_ready():
            if self._process.poll() is not None or time.monotonic() > until:
                raise RuntimeError(f"the server did not start:\n{self.log_text()[before:]}")
            time.sleep(0.05)

    def stop(self, how=signal.SIGTERM):
        """Ends it, and gives its exit code."""
        self._process.send_signal(how)
        return self._process.wait(PATIENCE)

    def is_ready(self):
        try:
            # The control socket opens shortly after the server reports that it is ready.
            with socket.socket(socket.AF_UNIX) as control:
                control.connect(str(self.data / "ctl.sock"))
            return self._get("/readyz") is not None
        except OSError:
            return False

    def metric(self, name, **labels):
        """The value of one sample, as `metric("meerkat_logins_total", mechanism="PLAIN")`; summed over the
        labels that are not named."""
        found = 0.0
        for line in self._get("/metrics").splitlines():
            sample = re.fullmatch(rf"{name}(?:\{{(.*)\}})? (\S+)", line)
            if sample and all(f'{label}="{value}"' in (sample[1] or "") for label, value in labels.items()):
                found += float(sample[2])
        return found

    def _get(self, path):
        with urllib.request.urlopen(f"http://{self.address}:{self.metrics_port}{path}", timeout=PATIENCE) as answer:
            return answer.read().decode()

    def log_text(self):
        return self.log.read_text(errors="replace") if self.log.exists() else ""

    def no_account_yet(self, user) -> Account:
        account = Account(f"{user}@{DOMAIN}", f"secret of {user} ✓")
        self.passwords.append(account.password)
        return account

    async def account(self, user) -> Account:
        """Makes an account with the server's own tool."""
        account = self.no_account_yet(user)
        await self.control("account", "registerUser", "--domain", DOMAIN, "--username", user,
                           "--password", account.password)
        return account

    async def control(self, *words):
        """Runs meerkatctl, and gives what it printed."""
        tool = Path(os.environ["MEERKAT_BIN"]).with_name("meerkatctl")
        run = await asyncio.create_subprocess_exec(
            tool, "--socket", self.data / "ctl.sock", *words, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        printed, _ = await asyncio.wait_for(run.communicate(), PATIENCE)
        if run.returncode:
            raise AssertionError(f"meerkatctl {' '.join(words[:2])}: {printed.decode()}")
        return printed.decode()


def _address():
    """An address of the loopback network where the standard ports are free: some programs insist on them.
    Where they are not to be had, 127.0.0.1 and any free ports."""
    # The address is unique because it is derived from a reserved port.
    address = "127.{}.{}.1".format(*divmod(free_port(), 256))
    try:
        for port in (5222, 5223):
            socket.create_server((address, port)).close()
    except OSError:
        return "127.0.0.1", False
    return address, True
