"""Hosts as network namespaces on one bridge, their processes, and packet filters between them."""
import contextlib
import os
import signal
import subprocess
from pathlib import Path

from meerkat_tests import daemon

# The address of the test process itself: clients, probes and etcd.
DRIVER = "192.0.2.254"
# Data directories live in the private tmpfs that `isolate` mounts, so a busy disk cannot distort the timings.
SCRATCH = Path("/run/failover")


def run(command):
    done = subprocess.run(command.split(), capture_output=True, text=True, timeout=30, check=False)
    assert done.returncode == 0, f"{command}: {done.stderr}"
    return done.stdout


def create_bridge():
    assert os.getppid() == 1, "a case must be started through tests/faults/failover/isolate"
    SCRATCH.mkdir(mode=0o755)
    run("ip link add hosts type bridge")
    run(f"ip address add {DRIVER}/24 dev hosts")
    run("ip link set hosts up")


def spawn(command, log):
    return daemon.spawn(command, log, cwd=SCRATCH, env={"PATH": os.environ["PATH"], "LANG": "C.UTF-8", "NO_COLOR": "1"})


class Host:
    def __init__(self, name, number, logs):
        self.name, self.address = name, f"192.0.2.{number}"
        self.log, self.folder = logs / f"{name}.log", SCRATCH / name
        self.folder.mkdir()
        run(f"ip netns add {name}")
        run(f"ip link add to-{name} type veth peer name eth0 netns {name}")
        run(f"ip link set to-{name} master hosts up")
        run(f"ip -n {name} address add {self.address}/24 dev eth0")
        run(f"ip -n {name} link set eth0 up")
        run(f"ip -n {name} link set lo up")

    def spawn(self, *command):
        return spawn(["ip", "netns", "exec", self.name, *command], self.log)

    def processes(self):
        return [int(pid) for pid in run(f"ip netns pids {self.name}").split()]

    def kill(self):
        """Kills every process of the host. All are stopped first, so that none reacts to the death of another."""
        for number in (signal.SIGSTOP, signal.SIGKILL):
            for pid in self.processes():
                with contextlib.suppress(ProcessLookupError):
                    os.kill(pid, number)

    def drop_postgres_from(self, other):
        """Discards the PostgreSQL packets that `other` sends to this host."""
        self._filter(f"-A INPUT -s {other.address} -p tcp -m multiport --ports 5432 -j DROP")

    def refuse_postgres_to(self, other):
        """Makes this host's connections to PostgreSQL on `other` fail at once."""
        self._filter(f"-A OUTPUT -d {other.address} -p tcp --dport 5432 -j REJECT --reject-with tcp-reset")

    def silence(self):
        """Discards all packets in both directions. Peers get neither a reset nor an ICMP error."""
        self._filter("-A OUTPUT -o eth0 -j DROP")
        self._filter("-A INPUT -i eth0 -j DROP")

    def heal(self):
        self._filter("-F")

    def _filter(self, rule):
        run(f"ip netns exec {self.name} iptables {rule}")
