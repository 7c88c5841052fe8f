"""Runs programs side by side, as far as the machine has something to do, and says how long each took."""
import hashlib
import os
import re
import subprocess
import threading
import time
import uuid
from dataclasses import dataclass, field
from pathlib import Path

import libtest
import processes
from ports import split_range
from results import Result, file_stem

PASSED_TEST = re.compile(r"(?:PASS|ok) |test .* \.\.\. ok")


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
    # Functions of prerequisites.py. The job is skipped if one returns a reason.
    needs: tuple = ()
    # The jobs that compile or download what this one uses. They run before all tests.
    builds: tuple = ()

    @property
    def fingerprint(self):
        """Changes with the job's tests and parameters, so that a continued run repeats the job."""
        parts = [*self.command, *sorted(self.environment.items())]
        return hashlib.sha256("\0".join(map(str, parts)).encode()).hexdigest()[:16]


class Schedule:
    """Begins jobs in their order, each as soon as there is room for it. Each job gets its own port range.

    `on_done` gets each result as its job ends. After an interruption, the running jobs are ended and count as failed.
    """

    def __init__(self, logs, cores=os.cpu_count(), on_done=lambda result: None):
        self._logs, self._free, self._all, self._on_done = logs, cores, cores, on_done
        self._standard_ports_in_use = False
        self._changed, self._interrupted = threading.Condition(), threading.Event()
        self.done = []

    def run(self, jobs):
        threads = []
        waiting = list(zip(jobs, split_range([job.port_shares for job in jobs])))
        try:
            with self._changed:
                while waiting or self._free < self._all:
                    if not (fits := next((entry for entry in waiting if self._has_room(entry[0])), None)):
                        self._changed.wait()
                        continue
                    waiting.remove(fits)
                    self._occupy(fits[0])
                    thread = threading.Thread(target=self._run, args=fits)
                    thread.start()
                    threads.append(thread)
        except BaseException:
            self._interrupted.set()
            raise
        finally:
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
        self._free = round(self._free - job.cores, 3)
        self._standard_ports_in_use |= job.uses_standard_ports

    def _release(self, job):
        self._free = round(self._free + job.cores, 3)
        self._standard_ports_in_use &= not job.uses_standard_ports

    def _run(self, job, ports):
        try:
            result, text = run(job, ports, self._logs / f"{file_stem(job.name)}.log", self._interrupted)
        except Exception as error:
            text = f"failed to run the job: {error!r}"
            result = Result(job.name, failed=1, failures=[text])
        with self._changed:
            self._release(job)
            self.done.append(result)
            self._changed.notify_all()
            self._on_done(result)
            _say(result, text)


def run(job, ports, log, interrupted):
    """Returns the job's result and output."""
    began, mark = time.monotonic(), uuid.uuid4().hex
    # A killed Python program would lose its buffered output.
    environment = {**os.environ, **job.environment, "MEERKAT_PORTS": ports, "PYTHONUNBUFFERED": "1", processes.MARK: mark}
    with open(log, "wb") as output:
        process = subprocess.Popen(
            [str(word) for word in job.command], cwd=job.folder, env=environment,
            stdin=subprocess.DEVNULL, stdout=output, stderr=subprocess.STDOUT, start_new_session=True)
    if stop := _wait(process.pid, job.limit, interrupted):
        processes.end(process.pid, mark)
    _, status, usage = os.wait4(process.pid, 0)
    process.returncode = os.waitstatus_to_exitcode(status)
    text = libtest.to_text(log.read_text(errors="replace")) + f"\ntests/run: {job.name} {stop}\n" * bool(stop)
    log.write_text(text)
    result = Result(job.name, job.fingerprint, time.monotonic() - began, usage.ru_utime + usage.ru_stime)
    result.read(text, process.returncode, stop)
    result.told = re.findall(job.tells, text, re.M) if job.tells else []
    return result, text


def _wait(pid, limit, interrupted):
    """Waits for the process to exit, and does not reap it. Returns the reason if it must be ended instead."""
    deadline = time.monotonic() + limit
    while not os.waitid(os.P_PID, pid, os.WEXITED | os.WNOHANG | os.WNOWAIT):
        if interrupted.wait(0.1):
            return "was interrupted"
        if time.monotonic() > deadline:
            return f"did not end within {limit} s"
    return ""


def _say(result, text):
    print(f"{'FAILED' if result.failed else 'ok':6} {result.name:24} {result.seconds:6.1f} s  {result.passed:5} passed", flush=True)
    if result.failed:
        print("\n".join(_reason(text)), flush=True)


def _reason(text):
    """Of a failed program what it says of its failures; else its end."""
    _, marked, failures = text.partition("\nfailures:\n")
    lines = [line for line in (failures if marked else text).splitlines() if not PASSED_TEST.match(line)]
    return ["    " + line for line in (lines[:150] if marked else lines[-100:])]
