"""Tests that the Python harness reports failures, which a passing suite never exercises."""
import asyncio
import contextlib
import io
import sys
import tempfile
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2] / "support/python"))
from meerkat_tests.daemon import Daemon, spawn  # noqa: E402
from meerkat_tests.runner import Runner  # noqa: E402
from meerkat_tests.waiting import eventually, retry, until  # noqa: E402


class NeverReady(Daemon):
    script = "exec sleep 60"

    def launch(self):
        return spawn(["sh", "-c", self.script], self.log)

    def is_ready(self):
        raise ConnectionRefusedError


class HarnessTest(unittest.TestCase):
    def setUp(self):
        self.daemon = NeverReady(Path(self.enterContext(tempfile.TemporaryDirectory())))

    def test_only_retry_ignores_errors(self):
        self.assertRaises(OSError, eventually, self.daemon.is_ready)
        self.assertRaisesRegex(AssertionError, "waiting for a reply", retry, self.daemon.is_ready, "a reply", 0)

    def test_until_cancels_a_condition_that_hangs(self):
        self.assertRaisesRegex(AssertionError, "waiting for a reply", asyncio.run, until(asyncio.Event().wait, "a reply", 0))

    def test_a_daemon_that_exits_fails_with_its_log(self):
        self.daemon.script = "echo invalid option >&2"
        self.assertRaisesRegex(AssertionError, "exited:\ninvalid option", self.daemon.start)

    def test_a_daemon_that_does_not_start_is_killed(self):
        self.daemon.start_timeout = 0
        self.assertRaisesRegex(AssertionError, "timed out", self.daemon.start)
        self.assertIsNotNone(self.daemon.process.poll())

    def test_the_runner_continues_after_a_failure_and_counts_it(self):
        runner = Runner()
        with contextlib.redirect_stdout(io.StringIO()) as output:
            for text in ("one", "2"):
                with runner.case(text, lambda: "the log"):
                    int(text)
            self.assertEqual(runner.finish(), 1)
        self.assertRegex(output.getvalue(), r"(?s)FAILED one.*ValueError.*the log\nok +2.*\n1 passed, 1 failed")
