"""The operator's machine: a booted Debian, on which an unprivileged user with sudo types commands at a terminal."""
import asyncio
import os
import re
import shutil
import signal
import subprocess
import tempfile
from pathlib import Path

import lab

from . import internet
from .paths import CHECKOUT

ADDRESS = "203.0.113.7"
GATEWAY = "203.0.113.1"
USER = "alice"
BOOT = CHECKOUT / "tests/deploy/packaging/boot"
COMMAND_SECONDS = 240
ESCAPE = re.compile(r"\x1b(\[[0-9;?]*[A-Za-z]|[78])")


class Terminal:
    """One command on a pseudo-terminal."""

    def __init__(self, command, arguments):
        self.command, self._output = command, b""
        self._terminal, other_end = os.openpty()
        environment = {"PATH": "/usr/sbin:/usr/bin:/sbin:/bin", "TERM": "xterm", "LANG": "C.UTF-8"}
        self._process = subprocess.Popen(["setsid", "--ctty", *arguments], stdin=other_end, stdout=other_end, stderr=other_end,
                                         env=environment)
        os.close(other_end)
        self._is_closed = False
        asyncio.get_running_loop().add_reader(self._terminal, self._read)

    @property
    def raw(self):
        return self._output.decode(errors="replace").replace("\r\n", "\n")

    @property
    def text(self):
        """The output as the screen shows it in the end: without colours, and without lines that were overwritten."""
        lines = ESCAPE.sub("", self.raw).split("\n")
        return "\n".join(line.rstrip("\r").rpartition("\r")[2].rstrip() for line in lines)

    async def expect(self, pattern):
        await lab.until(lambda: re.search(pattern, self.text) or self._is_closed, lambda: f"{pattern} in\n{self.text}",
                        COMMAND_SECONDS)
        assert re.search(pattern, self.text), f"`{self.command}` ended without {pattern}:\n{self.text}"

    def type(self, line):
        os.write(self._terminal, f"{line}\n".encode())

    async def finish(self, code=0):
        await lab.until(lambda: self._is_closed and self._process.poll() is not None,
                        lambda: f"the end of `{self.command}`:\n{self.text}", COMMAND_SECONDS)
        assert self._process.returncode == code, f"`{self.command}` exited with {self._process.returncode}:\n{self.text}"
        return self.text

    def _read(self):
        try:
            self._output += os.read(self._terminal, 65536)
        except OSError:
            asyncio.get_running_loop().remove_reader(self._terminal)
            os.close(self._terminal)
            self._is_closed = True


class Machine:
    def __init__(self, template, release, hostname):
        self.root = Path(tempfile.mkdtemp(prefix="machine-", dir=lab.FOLDER)) / "root"
        lab.CLEANUP.get().callback(shutil.rmtree, self.root)
        lab.shell(f"cp -a {template} {self.root}")
        self.terminals, self._release = [], release
        self.write("/etc/resolv.conf", f"nameserver {internet.RESOLVER}\n")
        # As Debian's installer writes it.
        self.write("/etc/hosts", f"127.0.0.1 localhost\n127.0.1.1 {hostname}\n")
        self.write("/etc/hostname", f"{hostname}\n")
        # The only differences from a real machine: Pebble stands in for Let's Encrypt, and its root is trusted.
        self.write("/etc/acme-environment", f"MEERKAT__TLS__ACME__DIRECTORY={internet.DIRECTORY}\n")
        self.write("/etc/sudoers.d/operator",
                   "Defaults!/usr/bin/meerkatctl,/usr/local/bin/meerkatctl env_file=/etc/acme-environment\n"
                   f"{USER} ALL=(ALL) NOPASSWD: ALL\n")
        with open(self.root / "etc/letsencrypt/cli.ini", "a") as settings:
            settings.write(f"\nserver = {internet.DIRECTORY}\n")
        internet.write_authorities(self.root / "usr/local/share/ca-certificates")

    async def boot(self):
        with open(self.root.with_name("boot.log"), "w") as log:
            boot = subprocess.Popen([BOOT, self.root], stdout=log, stderr=log)
        lab.CLEANUP.get().callback(boot.wait)
        lab.CLEANUP.get().callback(boot.send_signal, signal.SIGTERM)
        self._systemd = lab.shell(f"{BOOT} --wait {boot.pid}")
        lab.shell(f"ip link add uplink type veth peer name eth0 netns {self._systemd}")
        lab.CLEANUP.get().callback(lab.shell, "ip link delete uplink")
        lab.shell(f"ip address add {GATEWAY}/24 dev uplink && ip link set uplink up")
        self._network(f"ip address add {ADDRESS}/24 dev eth0 && ip link set eth0 up && ip route add default via {GATEWAY}")
        self.as_root(f"update-ca-certificates 2>&1 && useradd --create-home --shell /bin/bash {USER} && chmod 755 /home/{USER}")
        for package in [*self._release.glob("*.deb"), *self._release.glob("*-linux.tar.gz")]:
            shutil.copy(package, self.root / "home" / USER)
        return self

    def open_only(self, ports):
        """A firewall that admits nothing but these ports. Each is a pair such as ("udp", "50000:50099")."""
        rules = ["-i lo", "-m conntrack --ctstate ESTABLISHED,RELATED", *(f"-p {kind} --dport {port}" for kind, port in ports)]
        self._network(" && ".join([*(f"iptables -A INPUT {rule} -j ACCEPT" for rule in rules), "iptables -A INPUT -j DROP"]))

    def start(self, script):
        login = ["runuser", "--login", USER, "--session-command", f"set -e; export LANG=C.UTF-8; ulimit -Sn 1024; {script}"]
        self.terminals.append(Terminal(script.strip(), [*self._enter(), *login]))
        return self.terminals[-1]

    async def run(self, script, code=0):
        return await self.start(script).finish(code)

    def as_root(self, script):
        """For the test's own preparations and observations, which are not part of the transcript."""
        return subprocess.run([*self._enter(), "sh", "-c", script], env={"PATH": "/usr/sbin:/usr/bin:/sbin:/bin"}, check=True,
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True).stdout

    def write(self, path, text):
        file = self.root / path.lstrip("/")
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(text)
        return file

    def journal(self):
        return self.as_root("journalctl --no-pager --all")

    def transcript(self):
        return "".join(f"$ {terminal.command}\n{terminal.text.rstrip()}\n" for terminal in self.terminals)

    def _enter(self):
        return ["nsenter", "--target", self._systemd, "--all", "--root", "--wd"]

    def _network(self, script):
        lab.shell(f"nsenter --target {self._systemd} --net sh -e", script)
