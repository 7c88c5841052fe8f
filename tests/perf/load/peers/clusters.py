"""Starts and stops a cluster of nodes on this machine, each with a folder and an address of its own, all under one
process."""

import json
import os
import re
import shutil
import subprocess
import sys
import time

from servers import HERE, START_SECONDS, STOP_SECONDS, Postgres, Server, Unavailable, certificate

COOKIE = "the cookie of the comparison"
TRIES = 5
# What Meerkat's configuration has besides: the shared database, unless the nodes replicate SQLite, and the other nodes.
POSTGRES = """
[storage]
main = "postgres"
[storage.postgres]
url = "@URL@"
"""
CLUSTER = """
[cluster]
node = "@NODE@"
listen = "@ADDRESS@:@LINKS@"
seeds = [@SEEDS@]
cookie = "@COOKIE@"
"""


class Node(Server):
    """One of several; `Cluster` runs it."""

    def __init__(self, number, cluster):
        kind, save, port = cluster.kind, cluster.save, cluster.port
        cores = (cluster.cores[(number - 1) % len(cluster.cores)], cluster.tool_core)
        # This enables the archive in the main database, which `fill` selects.
        archive = "sqlite" if cluster.store == "sqlite" or cluster.phones else None
        if kind == "ejabberd":
            archive = "mnesia" if cluster.phones else None
        super().__init__(kind, cluster.folder, port, cores, cluster.binaries, save, archive, pep=cluster.phones)
        self.folder = cluster.folder / f"{kind}{number}"
        self.address = f"127.10.0.{number}"
        # One register of Erlang nodes for all of them has the part before the @ only once.
        self.name = f"{kind}{number}@{self.address}"
        self.cluster, self.tool, self.database, self.process = cluster, cluster.tool, cluster.database, cluster.process

    @property
    def links(self):
        return self.port + 3

    def to_start(self):
        """What `together.py` is told."""
        (self.folder / "data").mkdir(parents=True, exist_ok=True)
        command, environment = self.configured()
        return {"command": ["taskset", "-c", str(self.core), *command], "folder": str(self.folder),
                "environment": environment}

    def fill(self, text):
        if self.kind == "meerkat":
            text += (POSTGRES if self.database else "") + CLUSTER
        others = [node for node in self.cluster.nodes if node is not self]
        seeds = ", ".join(f'"{node.name}:{node.links}"' for node in others)
        for name, value in {"NODE": self.name, "LINKS": self.links, "SEEDS": seeds, "COOKIE": COOKIE}.items():
            text = text.replace(f"@{name}@", str(value))
        return super().fill(text)

    def ejabberd(self, configuration):
        command, environment = super().ejabberd(configuration)
        command[1:1] = ["-name", self.name, *self.erlang_flags()]
        return command, environment | self.erlang_environment()

    def erlang_flags(self):
        interface = "{" + self.address.replace(".", ",") + "}"
        return ["-setcookie", COOKIE.replace(" ", "-"), "-start_epmd", "false", "-kernel", "inet_dist_use_interface",
                interface]

    def erlang_environment(self):
        return {"ERL_EPMD_PORT": str(self.cluster.epmd_port), "HOME": str(self.folder)}

    def control(self, *words):
        """Runs a command of `meerkatctl`, or what `ejabberdctl` runs: itself it would become the packaged user."""
        if self.kind == "meerkat":
            command, environment = [self.binaries / "meerkatctl", "--socket", self.folder / "data/ctl.sock"], {}
        else:
            _, environment = self.ejabberd(self.folder / "ejabberd.yml")
            command = ["erl", "-name", f"control-{time.monotonic_ns()}@{self.address}", *self.erlang_flags(), "-hidden",
                       "-noinput", "-s", "ejabberd_ctl", "-extra", self.name]
        done = subprocess.run([*map(str, command), *words], env={**os.environ, **environment}, text=True,
                              capture_output=True, timeout=START_SECONDS, cwd=self.folder)
        if done.returncode:
            raise RuntimeError(f"{' '.join(words)} at {self.name}: {done.stdout}{done.stderr}")
        return done.stdout

    def members(self):
        """The nodes that this one sees running."""
        if self.kind == "meerkat":
            return set(re.findall(r"[\w.-]+@[\w.-]+", self.control("mnesia", "running_db_nodes")))
        return set(self.control("list_cluster").split())


class Cluster:
    """`count` running nodes with no accounts. The cores are dealt out to the nodes; the tool's is Postgres's, too."""

    node_type = Node

    def __init__(self, kind, count, folder, port, cores, tool_core, binaries, save, tool, store="postgres", phones=False):
        self.store, self.phones = store, phones
        self.kind, self.count, self.folder, self.port = kind, count, folder / "cluster", port
        self.cores, self.tool_core, self.binaries, self.save, self.tool = cores, tool_core, binaries, save, tool
        self.epmd_port = port + 4
        self.database, self.epmd, self.process = None, None, None
        self.certificate = certificate(folder / "certificate")

    def __enter__(self):
        shutil.rmtree(self.folder, ignore_errors=True)
        self.folder.mkdir(parents=True)
        try:
            self.start()
        except BaseException:
            self.__exit__()
            raise
        return self

    def start(self):
        if self.kind != "meerkat":
            self.epmd = self.start_epmd()
        elif self.store == "postgres":
            self.database = Postgres(self.folder / "postgres", self.port + 2, self.tool_core, self.phones)
        self.nodes = [self.node_type(number + 1, self) for number in range(self.count)]
        self.start_nodes()

    def start_nodes(self):
        wanted = json.dumps([node.to_start() for node in self.nodes])
        with open(self.folder / "output", "wb") as output:
            self.process = subprocess.Popen([sys.executable, HERE / "together.py", wanted], stdin=subprocess.PIPE,
                                            stdout=output, stderr=output)
        for node in self.nodes:
            node.process = self.process
            node.wait_until_listening()
        if self.kind == "ejabberd":
            # Those that join take over the first one's tables.
            for node in self.nodes[1:]:
                node.control("join_cluster", self.nodes[0].name)
                node.wait_until_listening()
        self.wait_until_joined()

    def start_epmd(self):
        """Erlang's register of nodes, on a port of its own; it listens on 127.0.0.1 as well."""
        if not shutil.which("epmd"):
            raise Unavailable("Erlang is not installed (apt-get install ejabberd)")
        addresses = ",".join(f"127.10.0.{number + 1}" for number in range(self.count))
        return subprocess.Popen(["epmd", "-port", str(self.epmd_port), "-address", addresses],
                                stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)

    def wait_until_joined(self):
        deadline, seen = time.monotonic() + START_SECONDS, ""
        while time.monotonic() < deadline:
            try:
                members = [node.members() for node in self.nodes]
                seen = str(members)
                if all(len(found) == self.count for found in members):
                    return
            except (RuntimeError, subprocess.TimeoutExpired) as error:
                seen = str(error)
            time.sleep(0.5)
        raise RuntimeError(f"the nodes did not find each other: {seen}; see {self.folder}")

    def restart(self):
        """Restarts all nodes with their data, which empties their caches."""
        self.stop_nodes()
        self.start_nodes()

    def stop_nodes(self):
        if self.process:
            self.process.terminate()
            try:
                self.process.wait(2 * STOP_SECONDS)
            except subprocess.TimeoutExpired:
                self.process.kill()
            self.process.stdin.close()

    def __exit__(self, *_):
        self.stop_nodes()
        if self.epmd:
            self.epmd.terminate()
            self.epmd.wait()
        if self.database:
            self.database.stop()

    @property
    def pid(self):
        return self.process.pid

    def make_accounts(self, count):
        for again in reversed(range(TRIES)):
            try:
                return self.nodes[0].register(count)
            except subprocess.CalledProcessError:
                # On a busy machine a database may be late, and clients are told to wait. Those that exist are left.
                if not again:
                    raise
                time.sleep(5)
