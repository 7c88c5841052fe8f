"""A cluster on SQLite whose nodes have the data of an `Installation`. It is kept between runs too."""

import shutil
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from clusters import Cluster, Node

from . import memory
from .installation import Installation, progress

# The time in which the other nodes must have fetched their copies.
JOIN_SECONDS = 3600


class Replica(Node):
    def configured(self) -> tuple[list[str], dict[str, str]]:
        command, environment = super().configured()
        return memory.command_in(self.cluster.cgroup, command), environment

    def wait_until_listening(self) -> None:
        """A node listens only when it has its copy."""
        deadline = time.monotonic() + JOIN_SECONDS
        while True:
            try:
                return super().wait_until_listening()
            except RuntimeError:
                if self.process.poll() is not None or time.monotonic() > deadline:
                    raise


class Replicas(Cluster):
    node_type = Replica

    def __init__(self, source: Installation) -> None:
        options = source.options
        super().__init__("meerkat", options.nodes, Path(f"{source.folder}-on-{options.nodes}"), options.port,
                         [options.server_core], options.tool_core, options.binaries, "always", options.load, "sqlite", True)
        self.source, self.options, self.accounts = source, options, source.accounts
        self.cgroup: Path | None = None
        self.start_seconds = 0.0
        self.nodes = [Replica(number + 1, self) for number in range(self.count)]

    def prepare(self) -> None:
        """Turns a copy of the server into the first node, and lets the others join."""
        complete = self.folder / "prepared"
        if complete.exists():
            return
        self.source.prepare()
        self.source.migrate()
        for node in self.nodes:
            shutil.rmtree(node.folder, ignore_errors=True)
        with progress(f"{self.count} copies"):
            shutil.copytree(self.source.file.parent, self.nodes[0].folder / "data")
            try:
                self.start_nodes()
            finally:
                self.stop_nodes()
        complete.touch()

    @contextmanager
    def restarted(self) -> Iterator[None]:
        """Runs the nodes with a cold page cache, under the sum of their memory limits."""
        self.prepare()
        for node in self.nodes:
            memory.drop_cache(node.folder / "data/meerkat.db")
        with memory.limited_cgroup(self.count * self.options.memory_mib << 20, self.options.cgroup) as self.cgroup:
            try:
                began = time.monotonic()
                self.start_nodes()
                self.start_seconds = time.monotonic() - began
                yield
            finally:
                self.stop_nodes()
                self.cgroup = None
