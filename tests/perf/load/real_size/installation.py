"""A Meerkat server on SQLite whose data is prepared once, and kept between runs."""

import shutil
import subprocess
import sys
import time
from argparse import Namespace
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Self

import phones
from runs import faults
from servers import Server

from . import history, memory


class Installation(Server):
    def __init__(self, options: Namespace, accounts: int, messages: int) -> None:
        super().__init__("meerkat", options.directory / f"{accounts}-{messages}", options.port,
                         (options.server_core, options.tool_core), options.binaries, archive="sqlite", pep=True)
        self.tool, self.options, self.accounts, self.messages = options.load, options, accounts, messages
        self.file = self.folder / "data/meerkat.db"
        self.cgroup: Path | None = None
        self.start_seconds = 0.0

    def __enter__(self) -> Self:
        began = time.monotonic()
        self.start()
        self.start_seconds = time.monotonic() - began
        return self

    def configured(self) -> tuple[list[str], dict[str, str]]:
        command, environment = super().configured()
        return memory.command_in(self.cgroup, command), environment

    @property
    def nodes(self) -> list[Server]:
        return [self]

    def prepare(self) -> None:
        """Creates the data, unless an earlier preparation was completed."""
        complete = self.folder / "prepared"
        if complete.exists():
            return
        shutil.rmtree(self.folder, ignore_errors=True)
        self.file.parent.mkdir(parents=True)
        with progress(f"{self.accounts:,} accounts with contacts"):
            with self:
                self.make_accounts(self.accounts)
            history.write_contacts(self.file, self.accounts)
        with progress("rooms and PEP nodes"), self:
            report = phones.run(["phones", "setup", "--no-history", "--accounts", str(self.accounts), "--time-limit", "3600",
                                 "--setup-concurrency", "128"], [self])
            if faults(report):
                raise RuntimeError(f"the setup failed: {report.get('error') or report['faults']}")
        with progress(f"{self.messages:,} archived messages"):
            history.write_archives(self.file, self.accounts, self.messages)
            memory.drop_cache(self.file)
        complete.touch()

    def migrate(self) -> None:
        self.configured()
        self.control("db", "migrate", "--finish", "--config", str(self.folder / "meerkat.toml"))

    @contextmanager
    def restarted(self) -> Iterator[None]:
        """Runs the server with the newest schema and a cold page cache, under the memory limit."""
        self.prepare()
        self.migrate()
        memory.drop_cache(self.file)
        with memory.limited_cgroup(self.options.memory_mib << 20, self.options.cgroup) as self.cgroup:
            try:
                with self:
                    yield
            finally:
                self.cgroup = None

    def control(self, *words: str) -> str:
        done = subprocess.run([self.binaries / "meerkatctl", "--socket", self.folder / "data/ctl.sock", *words],
                              capture_output=True, text=True)
        if done.returncode:
            raise RuntimeError(f"meerkatctl {' '.join(words)} failed: {done.stdout}{done.stderr}")
        return done.stdout


@contextmanager
def progress(step: str) -> Iterator[None]:
    began = time.monotonic()
    yield
    print(f"  {step}: {time.monotonic() - began:.1f} s", file=sys.stderr)
