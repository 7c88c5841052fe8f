"""Tests a whole run with stand-in jobs: builds, skips, continuing, time limits and interruptions."""
import contextlib
import io
import os
import signal
import subprocess
import sys
import tempfile
import unittest
from dataclasses import replace
from pathlib import Path
from unittest import mock

TESTS = Path(__file__).resolve().parents[2]
PATHS = [str(TESTS / "support/python"), str(TESTS / "runner/suite")]
sys.path += PATHS
import summary  # noqa: E402
from meerkat_tests.waiting import eventually  # noqa: E402
from progress import Progress  # noqa: E402
from results import Records  # noqa: E402
from schedule import Job  # noqa: E402

# A daemon in its own session whose parent has exited, and a child without the job's environment that ignores SIGTERM.
HANGS = """
(setsid sh -c 'echo $$ >daemon.new; mv daemon.new daemon; exec sleep 600' &)
env -i setsid sh -c 'trap "" TERM; echo $$ >child.new; mv child.new child; exec sleep 600' &
until [ -e daemon ] && [ -e child ]; do sleep 0.01; done
echo "FAILED early: the reason"
touch started
wait
"""
INTERRUPTED_RUN = f"""
import pathlib, sys
sys.path += {PATHS}
import processes, progress, results, schedule, summary
processes.GRACE_SECONDS = 0.2
run = progress.Progress(results.Records(pathlib.Path("logs")), "one")
progress.interrupt_on_signals()
scripts = {{"first": "echo first >>trace", "hangs": {HANGS!r}, "last": "echo last >>trace"}}
try:
    run.run([], [schedule.Job(name, ["sh", "-c", script]) for name, script in scripts.items()])
except KeyboardInterrupt:
    run.stop("interrupted")
sys.exit(summary.report(run, {{}}, []))
"""


class ProgressTest(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.trace = self.folder / "trace"

    def job(self, name, script="", **more):
        return Job(name, ["sh", "-c", f"echo {name} >>trace" + f"; {script}" * bool(script)], folder=self.folder, **more)

    def run_jobs(self, jobs, alone=(), commit="one", continues=False):
        """Returns the names of the jobs that have run, and keeps the exit code and the output."""
        self.trace.write_text("")
        self.progress = Progress(Records(self.folder / "logs"), commit, continues)
        with contextlib.redirect_stdout(io.StringIO()) as output:
            self.progress.run(jobs, alone)
            self.code = summary.report(self.progress, {}, [])
        self.output, self.last_line = output.getvalue(), output.getvalue().splitlines()[-1]
        return self.trace.read_text().split()

    def assert_ended(self):
        for name in ("daemon", "child"):
            status = Path(f"/proc/{(self.folder / name).read_text().strip()}/stat")
            with contextlib.suppress(FileNotFoundError, ProcessLookupError):
                self.assertIn(") Z ", status.read_text(), name)

    def test_a_continued_run_repeats_only_the_jobs_that_failed_or_changed(self):
        passes, fails = self.job("passes", "echo 7 passed, 0 failed"), self.job("fails", "[ -e fixed ]")
        changes = self.job("changes", environment={"SEEDS": "1"})
        self.run_jobs([passes, fails, changes])
        self.assertEqual((self.code, self.last_line), (1, "8 passed, 1 failed, 0 parts skipped"))
        (self.folder / "fixed").touch()
        jobs = [passes, fails, replace(changes, environment={"SEEDS": "2"})]
        self.assertCountEqual(self.run_jobs(jobs, commit="two", continues=True), ["fails", "changes"])
        self.assertEqual((self.code, self.last_line), (0, "9 passed, 0 failed, 0 parts skipped"))
        self.assertRegex(self.output, r"\npasses .* earlier run, one\n")
        self.assertIn("on ANOTHER COMMIT, one: 1", self.output)
        self.assertEqual(self.run_jobs(jobs, commit="two", continues=True), [])
        self.assertIn("on the same commit: 2", self.output)
        self.assertEqual(len(self.run_jobs(jobs)), 3)

    def test_a_damaged_record_does_not_count(self):
        self.run_jobs([self.job("job")])
        (self.folder / "logs/job.json").write_text('{"name": "job", "fai')
        self.assertEqual(self.run_jobs([self.job("job")], continues=True), ["job"])

    def test_builds_run_once_before_all_tests_and_only_if_needed(self):
        builds = (self.job("build", "sleep 0.3; echo built >>trace"),)
        jobs, alone = [self.job("plain"), self.job("user", builds=builds)], [self.job("timed", builds=builds)]
        order = self.run_jobs(jobs, alone)
        self.assertEqual((order[:2], sorted(order[2:4]), order[4:]), (["build", "built"], ["plain", "user"], ["timed"]))
        self.assertGreaterEqual(self.progress.build_seconds, 0.3)
        self.assertEqual(self.last_line, "3 passed, 0 failed, 0 parts skipped")
        self.assertEqual(self.run_jobs(jobs, alone, continues=True), [])

    def test_a_failed_build_fails_the_run_and_skips_its_users(self):
        order = self.run_jobs([self.job("plain"), self.job("user", builds=(self.job("build", "false"),))])
        self.assertEqual(order, ["build", "plain"])
        self.assertEqual((self.code, self.last_line), (1, "1 passed, 1 failed, 1 part skipped (build failed: user)"))

    def test_the_last_line_names_skipped_parts_with_their_reasons(self):
        needs = (lambda: None, lambda: "no root")
        jobs = [self.job("a", needs=needs), self.job("b", needs=needs), self.job("c", "yes skipped: no disk | head -2")]
        for continues in (False, True):
            self.assertEqual(self.run_jobs(jobs, continues=continues), [] if continues else ["c"])
            self.assertEqual(self.last_line, "1 passed, 0 failed, 3 parts skipped (no root: a, b; no disk: some of c)")

    def test_a_job_that_cannot_start_fails(self):
        self.run_jobs([Job("missing", [self.folder / "missing"])])
        self.assertEqual(self.last_line, "0 passed, 1 failed, 0 parts skipped")

    def test_a_time_limit_ends_all_processes_and_keeps_the_failures(self):
        def wait_for_start(_pid, _limit, _interrupted):
            eventually((self.folder / "started").exists, "the job")
            return "did not end within 1 s"

        with mock.patch("processes.GRACE_SECONDS", 0.2), mock.patch("schedule._wait", wait_for_start):
            self.run_jobs([Job("hangs", ["sh", "-c", HANGS], folder=self.folder)])
        self.assert_ended()
        self.assertIn("FAILED hangs: early: the reason\nFAILED hangs: did not end within 1 s\n0 passed, 2 failed", self.output)

    def test_a_job_that_exits_with_0_at_its_time_limit_fails(self):
        self.run_jobs([self.job("slow", "trap 'exit 0' TERM; sleep 600 & wait", limit=0)])
        self.assertIn("FAILED slow: did not end within 0 s", self.output)
        self.assertEqual(self.code, 1)

    def test_an_interruption_ends_all_processes_and_keeps_the_results(self):
        command = [sys.executable, "-B", "-c", INTERRUPTED_RUN]
        with subprocess.Popen(command, cwd=self.folder, stdout=subprocess.PIPE, text=True) as run:
            eventually((self.folder / "started").exists, "the job")
            self.assertTrue((self.folder / "logs/first.json").exists(), "a result is stored when its job ends")
            os.kill(run.pid, signal.SIGTERM)
            output = run.communicate(timeout=60)[0]
        self.assert_ended()
        self.assertEqual(output.splitlines()[-2:],
                         ["FAILED hangs: was interrupted", "1 passed, 2 failed, 1 part skipped (interrupted: last)"])
        jobs = [self.job(name) for name in ("first", "hangs", "last")]
        self.assertEqual(self.run_jobs([], jobs, continues=True), ["hangs", "last"])
