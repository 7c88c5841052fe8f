"""Runs programs side by side, as far as the machine has something to do, and says how long each took."""
import os
import re
import signal
import subprocess
import threading
import time
from dataclasses import dataclass, field, replace
from pathlib import Path

from ports import split_range

# A test as Rust's runner and the scenarios' tell it.
TEST = re.compile(r"^test (.+?) \.\.\. (ok|FAILED)(?: <([0-9.]+)s>)?$", re.M)
# The line with which each of the test runners names a failed test.
FAILED_TEST = re.compile(r"^(?:test (.+?) \.\.\. FAILED|FAIL(?:ED)?:? +(\w.*)|ERROR:? (\S*test_.*))", re.M)
PASSED_TEST = re.compile(r"(?:PASS|ok) ")
CLOSING = re.compile(r"\b(\d+) passed[;,] (\d+) failed")


@dataclass
class Job:
    name: str
    command: list
    # How many processors it keeps busy. One that mostly waits needs little.
    cores: float = 1
    environment: dict = field(default_factory=dict)
    folder: Path = None
    # After so many seconds it hangs.
    limit: int = 900
    # What it is to say besides ending well; it is printed at the end.
    tells: str = ""
    # It listens on 5222 and 5223 in the machine's network namespace. Only one such job runs at a time.
    uses_standard_ports: bool = False
    # Its port range, as a multiple of an ordinary job's. A port stays reserved until the job ends.
    port_shares: int = 1

    @property
    def short_name(self):
        return self.name.rpartition("/")[2]


@dataclass
class Done:
    job: Job
    seconds: float
    # Of processors, by it and what it started.
    busy: float
    passed: int
    failed: int
    tests: list
    told: list
    log: Path

    def failed_tests(self) -> list[str]:
        """Returns a line for each failed test, or the job's last line if it names none."""
        if not self.failed:
            return []
        text = self.log.read_text(errors="replace")
        names = ["".join(groups) for groups in FAILED_TEST.findall(text)] or [text.rstrip().rpartition("\n")[2]]
        return [f"{self.job.name}: {name:.300}" for name in names]


class Schedule:
    """Begins jobs in their order, each as soon as there is room for it. Each job gets its own port range."""

    def __init__(self, logs, cores=os.cpu_count()):
        self._logs, self._free, self._all = logs, cores, cores
        self._standard_ports_in_use = False
        self._changed = threading.Condition()
        self.done = []

    def run(self, jobs):
        threads = []
        waiting = [replace(job, environment={**job.environment, "MEERKAT_PORTS": ports})
                   for job, ports in zip(jobs, split_range([job.port_shares for job in jobs]))]
        while waiting:
            with self._changed:
                while not (fits := next((job for job in waiting if self._has_room(job)), None)):
                    self._changed.wait()
                self._occupy(fits)
            waiting.remove(fits)
            threads.append(threading.Thread(target=self._run, args=[fits]))
            threads[-1].start()
        for thread in threads:
            thread.join()

    def run_alone(self, jobs):
        """Runs one job at a time, however many cores are free."""
        for job in jobs:
            self.run([job])

    def _has_room(self, job):
        if job.uses_standard_ports and self._standard_ports_in_use:
            return False
        return job.cores <= self._free or self._free == self._all

    def _occupy(self, job):
        self._free -= job.cores
        self._standard_ports_in_use |= job.uses_standard_ports

    def _release(self, job):
        self._free += job.cores
        self._standard_ports_in_use &= not job.uses_standard_ports

    def _run(self, job):
        done = run(job, self._logs / f"{job.name.replace('/', '-')}.log")
        with self._changed:
            self._release(job)
            self.done.append(done)
            _say(done)
            self._changed.notify_all()


def run(job, log):
    began = time.monotonic()
    with open(log, "wb") as output:
        process = subprocess.Popen(
            [str(word) for word in job.command], cwd=job.folder, env={**os.environ, **job.environment},
            stdin=subprocess.DEVNULL, stdout=output, stderr=subprocess.STDOUT, start_new_session=True)
        timer = threading.Timer(job.limit, _end, [process.pid, output, f"{job.name} did not end within {job.limit} s"])
        timer.start()
        _, status, usage = os.wait4(process.pid, 0)
        timer.cancel()
    process.returncode = code = os.waitstatus_to_exitcode(status)
    text = log.read_text(errors="replace")
    closing = [(int(passed), int(failed)) for passed, failed in CLOSING.findall(text)]
    passed, failed = (sum(column) for column in zip(*closing)) if closing else (int(code == 0), 0)
    return Done(
        job, time.monotonic() - began, usage.ru_utime + usage.ru_stime, passed, max(failed, int(code != 0)),
        [(float(seconds), f"{job.name}: {name}") for name, _, seconds in TEST.findall(text) if seconds],
        re.findall(job.tells, text, re.M) if job.tells else [], log)


def _end(process, output, why):
    os.killpg(process, signal.SIGKILL)
    output.write(f"\ntests/run: {why}\n".encode())
    output.flush()


def _say(done):
    print(f"{'FAILED' if done.failed else 'ok':6} {done.job.name:24} {done.seconds:6.1f} s  {done.passed:5} passed", flush=True)
    if done.failed:
        print("\n".join(_reason(done.log.read_text(errors="replace"))), flush=True)


def _reason(text):
    """Of a failed program what it says of its failures; else its end."""
    _, marked, failures = text.partition("\nfailures:\n")
    lines = [line for line in (failures if marked else text).splitlines() if not PASSED_TEST.match(line)]
    return ["    " + line for line in (lines[:150] if marked else lines[-100:])]
