#!/usr/bin/env python3
"""Runs the procedures of docs/operate/disaster-recovery.md as written, on three nodes with SQLite. Prints a transcript."""
import re
import shutil
import subprocess
from pathlib import Path

import sandbox
from sandbox import eventually, shell

LISTENERS = ["C2S__0", "C2S__1", "HTTP__0", "HTTP__1", "S2S__0", "S2S__1", "METRICS__0", "COMPONENT__0", "ADMIN__0"]


class Machine:
    def __init__(self, number):
        self.host = f"meerkat-{number}"
        self.data = Path(self.host).resolve()
        self.log = Path(f"{self.host}.log")
        self.process = None
        address = f"127.0.1.{number}"
        shell(f"echo {address} {self.host} >>/etc/hosts")
        ports = {f"MEERKAT__LISTEN__{name}__IP": address for name in LISTENERS}
        self.environment = sandbox.ENVIRONMENT | ports | {
            "MEERKAT_DATA": str(self.data), "NODE_HOST": self.host, "CLUSTER_COOKIE": "a secret of this test",
            "MEERKAT__CLUSTER__LISTEN": f"{address}:4369"}

    def start(self):
        with self.log.open("w") as log:
            self.process = subprocess.Popen(["meerkat"], env=self.environment, stdout=log, stderr=log)

    def kill(self):
        self.process.kill()
        self.process.wait()

    def snapshot(self, label):
        shutil.copytree(self.data, f"{self.host}.{label}", ignore=shutil.ignore_patterns("*.sock"))

    def revert(self, label):
        shutil.rmtree(self.data)
        shutil.copytree(f"{self.host}.{label}", self.data)

    def shell(self, script, stdin=""):
        return shell(script, stdin, env=self.environment)

    def follow(self, block, code=0):
        output = self.shell(f"bash -e 2>&1 && found=0 || found=$?; test $found = {code}", block.script)
        print("".join(f"{self.host}$ {line}\n" for line in block.script.splitlines()) + output, flush=True)
        return output

    def until_symptom(self, text):
        def symptom():
            return re.search(f".*{text}.*", self.shell("meerkatctl cluster status 2>/dev/null || true"))
        eventually(symptom, lambda: f"{text!r} on {self.host}:\n{self.log.read_text()}", sandbox.TIMEOUT_SECONDS)
        print(f"{self.host}$ meerkatctl cluster status\n{symptom()[0]}", flush=True)

    def register(self, name):
        self.shell("meerkatctl started")
        self.shell(f"meerkatctl account registerUser --domain localhost --username {name}", "secret\n")

    def accounts(self):
        listed = self.shell("meerkatctl started && meerkatctl account listUsers --domain localhost")
        return sorted(re.findall(r"(\w+)@localhost", listed))


def main():
    sandbox.enter()
    sandbox.install_binaries("/usr/bin")
    guide = sandbox.read_guide("docs/operate/disaster-recovery.md")
    machines = [Machine(number) for number in (1, 2, 3)]
    each(Machine.start, machines)
    machines[0].register("juliet")
    expect(machines, "juliet")
    for check in [all_are_reverted, quorum_wins, diverged_node_wins, two_clusters]:
        print(f"# {check.__name__}", flush=True)
        check(guide, machines)
    guide.assert_covered()


def each(action, machines, *arguments):
    for machine in machines:
        action(machine, *arguments)


def expect(machines, *accounts):
    for machine in machines:
        assert machine.accounts() == sorted(accounts), machine.host
        eventually(lambda machine=machine: re.search(r"voters +3", machine.shell("meerkatctl cluster status")), "three voters")


def snapshot_then_register(machines, name):
    """Leaves the machines stopped, with snapshots that lack the account."""
    each(Machine.kill, machines)
    each(Machine.snapshot, machines, name)
    each(Machine.start, machines)
    for number, machine in enumerate(machines):
        machine.register(f"{name}{number}")
    # Each node records its position as it stops, and the last has all these records.
    for machine in machines:
        machine.shell("meerkatctl stop")
        machine.process.wait()


def all_are_reverted(guide, machines):
    """The third machine's snapshot is later than those of the others."""
    snapshot_then_register(machines, "early")
    snapshot_then_register(machines, "late")
    each(Machine.revert, machines[:2], "early")
    machines[2].revert("late")
    machines[2].start()
    machines[2].until_symptom("no quorum yet")
    each(Machine.start, machines[:2])
    each(Machine.until_symptom, machines[:2], "its Raft log is missing or outdated")
    listing, confirmation = guide.take("Most disks are lost")
    assert "meerkat@meerkat-3 has the newest data\n" in machines[0].follow(listing, 1)
    machines[2].follow(confirmation)
    expect(machines, "juliet", "early0", "early1", "early2")


def diverge(machines, lost, added):
    snapshot_then_register(machines, lost)
    each(Machine.revert, machines[:2], lost)
    each(Machine.start, machines[:2])
    machines[0].register(added)
    machines[2].start()
    machines[2].until_symptom("has diverged")


def quorum_wins(guide, machines):
    before = machines[0].accounts()
    diverge(machines, "alice", "bob")
    machines[2].follow(*guide.take("A node has diverged"))
    expect(machines, *before, "bob")
    assert any(b"alice0@" in file.read_bytes() for file in machines[2].data.glob("meerkat.db.discarded-*"))


def diverged_node_wins(guide, machines):
    before = machines[0].accounts()
    diverge(machines, "carol", "dave")
    listing, confirmation = guide.take("Most disks are lost")
    assert "stop all nodes of that quorum" in machines[2].follow(confirmation, 1)
    each(Machine.kill, machines[:2])
    machines[2].follow(listing, 1)
    machines[2].follow(confirmation)
    running, stopped = guide.take("Rejoin a removed node")
    machines[0].start()
    machines[0].until_symptom("was removed from the cluster")
    machines[0].follow(running)
    machines[1].follow(stopped)
    machines[1].start()
    expect(machines, *before, "carol0", "carol1", "carol2")


def two_clusters(guide, machines):
    before = machines[0].accounts()
    each(Machine.kill, machines)
    shutil.rmtree(machines[0].data)
    machines[0].start()
    machines[0].register("tybalt")
    each(Machine.start, machines[1:])
    machines[0].until_symptom("belongs to another cluster")
    # One node causes the symptom, but the command needs the other, and their quorum.
    each(Machine.shell, machines[1:], "meerkatctl started")
    machines[0].follow(*guide.take("Two clusters"))
    expect(machines, *before)


if __name__ == "__main__":
    main()
