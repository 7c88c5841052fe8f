"""One run of the suite: which jobs still have to run, their results, and the time of the builds and of the tests."""
import contextlib
import signal
import time
from collections.abc import Iterable, Iterator
from dataclasses import replace

from results import Records, Result
from schedule import Job, Schedule


class Progress:
    def __init__(self, records: Records, commit: str, continues: bool = False):
        self.records, self.commit, self._continues = records, commit, continues
        self.started = time.strftime("%Y-%m-%d %H:%M:%S")
        self.results: list[Result] = []
        # The results that an earlier run has stored, and that count instead of their jobs.
        self.earlier: list[Result] = []
        # The reason for each job or part that did not run.
        self.skipped: dict[str, str] = {}
        # The parts, and later their jobs, that would be skipped if the run stopped now.
        self.pending: list[str] = []
        self.test_seconds = 0.0
        self._began = time.monotonic()

    @property
    def build_seconds(self) -> float:
        """All time outside the tests: installing, compiling, and starting and stopping the shared services."""
        return time.monotonic() - self._began - self.test_seconds

    @property
    def has_failed(self) -> bool:
        return any(result.failed for result in self.results)

    def run(self, jobs: list[Job], alone: Iterable[Job] = ()) -> None:
        """Runs the builds that the jobs need, then `jobs` in parallel, and then the jobs `alone` one at a time."""
        jobs, alone = self._select(jobs), self._select(alone)
        self.pending += [job.name for job in jobs + alone]
        self._build(jobs + alone)
        schedule = Schedule(self.records.directory, on_done=self._record)
        with self._testing():
            schedule.run([job for job in jobs if job.name in self.pending])
            schedule.run_alone([job for job in alone if job.name in self.pending])

    def stop(self, reason: str) -> None:
        self._skip(list(self.pending), reason)

    def _select(self, jobs: Iterable[Job]) -> list[Job]:
        selected = []
        for job in jobs:
            earlier = self.records.load(job.name) if self._continues else None
            if earlier and not earlier.failed and earlier.fingerprint == job.fingerprint:
                self.earlier.append(earlier)
                continue
            # The old result must not count if this run is killed before the job ends.
            self.records.forget(job.name)
            if reason := next(filter(None, (need() for need in job.needs)), None):
                self.skipped[job.name] = reason
            else:
                selected.append(job)
        return selected

    def _build(self, jobs: list[Job]) -> None:
        def skip_users(result: Result) -> None:
            if result.failed:
                self.results.append(result)
                self._skip([job.name for job in jobs if result.name in (build.name for build in job.builds)],
                           f"{result.name} failed")

        builds = {build.name: build for job in jobs for build in job.builds}
        if builds:
            print(f"tests/run: runs {', '.join(builds)}; the output is in {self.records.directory}", flush=True)
            Schedule(self.records.directory, on_done=skip_users).run(list(builds.values()))

    def _skip(self, names: list[str], reason: str) -> None:
        for name in names:
            if name in self.pending:
                self.pending.remove(name)
                self.skipped[name] = reason

    def _record(self, result: Result) -> None:
        self.pending.remove(result.name)
        self.results.append(result)
        self.records.store(replace(result, commit=self.commit, run=self.started))

    @contextlib.contextmanager
    def _testing(self) -> Iterator[None]:
        began = time.monotonic()
        try:
            yield
        finally:
            self.test_seconds += time.monotonic() - began


def interrupt_on_signals() -> None:
    """Treats SIGTERM and SIGHUP like Ctrl-C. Further signals are ignored, so that the run can end its jobs."""
    numbers = [number for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP) if signal.getsignal(number) != signal.SIG_IGN]

    def interrupt(_number, _frame):
        for number in numbers:
            # Child processes would inherit SIG_IGN.
            signal.signal(number, lambda *_: None)
        raise KeyboardInterrupt

    for number in numbers:
        signal.signal(number, interrupt)
