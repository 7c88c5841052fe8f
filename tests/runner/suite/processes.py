"""Ends all processes of a job, including the daemons that have left its session."""
import contextlib
import os
import signal
import time
from pathlib import Path
from typing import NamedTuple

# Each job has its own value. A daemon whose parent has exited keeps no other link to the job.
MARK = "TESTS_RUN_JOB"
# The time to clean up after SIGTERM. A Docker daemon first stops its containers.
GRACE_SECONDS = 30
_KILL_SECONDS = 10


class Process(NamedTuple):
    pid: int
    # With the PID, it identifies a process although PIDs are reused.
    start_time: int


class _Status(NamedTuple):
    is_zombie: bool
    parent: int
    session: int


def end(leader: int, mark: str) -> None:
    """Sends SIGTERM to the processes of a job, and SIGKILL to those that remain. The caller must not have reaped `leader`."""
    job = _Job(leader, mark)
    # A fault test may have paused a process.
    job.signal(signal.SIGTERM, signal.SIGCONT)
    deadline = time.monotonic() + GRACE_SECONDS
    while job.find() and time.monotonic() < deadline + _KILL_SECONDS:
        if time.monotonic() >= deadline:
            job.signal(signal.SIGKILL)
        time.sleep(0.1)


class _Job:
    def __init__(self, leader: int, mark: str):
        self._leader = next(process for process in _all() if process.pid == leader)
        self._mark = f"{MARK}={mark}".encode()
        # A child stays known after its parent has exited.
        self._known = {self._leader}

    def signal(self, *numbers: int) -> None:
        for process in self.find():
            for number in numbers:
                with contextlib.suppress(ProcessLookupError, PermissionError):
                    os.kill(process.pid, number)

    def find(self) -> list[Process]:
        """Returns the job's running processes."""
        later = {process: status for process, status in _all().items() if process.start_time >= self._leader.start_time}
        found = {process for process, status in later.items()
                 if process in self._known or status.session == self._leader.pid or self._is_marked(process)}
        while True:
            parents = {process.pid for process in found}
            children = {process for process, status in later.items() if status.parent in parents} - found
            if not children:
                break
            found |= children
        self._known = found
        return [process for process in found if not later[process].is_zombie]

    def _is_marked(self, process: Process) -> bool:
        try:
            return self._mark in Path(f"/proc/{process.pid}/environ").read_bytes().split(b"\0")
        except OSError:
            return False


def _all() -> dict[Process, _Status]:
    processes = {}
    for pid in filter(str.isdigit, os.listdir("/proc")):
        with contextlib.suppress(OSError, IndexError):
            # The fields after the program's name, which can contain anything; see proc(5).
            fields = Path(f"/proc/{pid}/stat").read_bytes().rpartition(b")")[2].split()
            processes[Process(int(pid), int(fields[19]))] = _Status(fields[0] == b"Z", int(fields[1]), int(fields[3]))
    return processes
