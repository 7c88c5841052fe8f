"""Tests that the part `speed` runs alone, and that it misses no threshold."""
import contextlib
import io
import os
import re
import sys
import tempfile
import unittest
from pathlib import Path
from unittest import mock

TESTS = Path(__file__).resolve().parents[2]
sys.path += [str(TESTS / "support/python"), str(TESTS / "runner/suite")]
import scripts  # noqa: E402
import speed  # noqa: E402
import thresholds  # noqa: E402
from schedule import Job, Schedule  # noqa: E402

# The runner reads these, and Rust's test programs list their own tests.
OTHER_PLACES = ("tests/runner/", "tests/support/", "tests/integration/", "tests/compat/")


def answers_in_time(seconds):
    speed.assert_under("the answer", seconds, 1)
    return speed.is_checked()


class SpeedTest(unittest.TestCase):
    def test_a_threshold_is_checked_only_on_request(self):
        with mock.patch.dict(os.environ, clear=True):
            self.assertFalse(answers_in_time(2))
        with mock.patch.dict(os.environ, MEERKAT_SPEED="1"):
            self.assertTrue(answers_in_time(0.5))
            self.assertRaisesRegex(AssertionError, "the answer took 2.0 s", answers_in_time, 2)

    def test_a_threshold_under_another_name_fails(self):
        self.assertRaisesRegex(AssertionError, "must end in _in_time", speed.assert_under, "the answer", 0, 1)

    def test_every_threshold_is_in_a_suite_that_the_part_runs(self):
        known = (*(f"{directory}/" for directory in (*thresholds.WHOLE_PARTS, *thresholds.PYTHON_SUITES)), *OTHER_PLACES)
        sources = [name for name in scripts.list_files(TESTS.parent) if name.startswith("tests/") and not name.startswith(known)
                   and not name.endswith(".md")]
        use = re.compile(rb"\bspeed(\.|::| import )(assert_under|is_checked)")
        forgotten = [name for name in sources if use.search((TESTS.parent / name).read_bytes())]
        self.assertEqual(forgotten, [], "add their suites to tests/runner/suite/thresholds.py and to `speed` in parts.py")

    def test_jobs_run_alone_however_many_cores_are_free(self):
        with tempfile.TemporaryDirectory() as logs, contextlib.redirect_stdout(io.StringIO()):
            # `mkdir` fails while another job has the directory.
            command = ["sh", "-ec", "mkdir busy; sleep 0.1; rmdir busy"]
            schedule = Schedule(Path(logs), cores=64)
            schedule.run_alone([Job(name, command, folder=logs) for name in "abc"])
        self.assertEqual([done.failed for done in schedule.done], [0, 0, 0])
