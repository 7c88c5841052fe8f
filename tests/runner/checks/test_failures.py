"""Tests that tests/run names the tests that have failed."""
import contextlib
import io
import sys
import tempfile
import unittest
from pathlib import Path

TESTS = Path(__file__).resolve().parents[2]
sys.path += [str(TESTS / "support/python"), str(TESTS / "runner/suite")]
from schedule import Job, Schedule  # noqa: E402


class FailuresTest(unittest.TestCase):
    def run_job(self, text, code=1):
        """Returns the failed tests of a job that prints `text`, and the output about that job."""
        schedule = Schedule(Path(self.enterContext(tempfile.TemporaryDirectory())))
        with contextlib.redirect_stdout(io.StringIO()) as output:
            schedule.run([Job("job", ["sh", "-c", f'printf %s "$0"; exit {code}', text])])
        return schedule.done[0].failed_tests(), output.getvalue()

    def test_each_runner_is_understood(self):
        for text, name in {
            "test a::b on two nodes ... FAILED <0.1s>\ntest result: FAILED. 0 passed; 1 failed": "a::b on two nodes",
            "FAILED test_a.py::test_b - assert 1\n1 failed": "test_a.py::test_b - assert 1",
            "ERROR in a server's log\nERROR test_a.py::test_b\n1 error": "test_a.py::test_b",
            "FAIL: test_b (test_a.A)\nFAILED (failures=1)": "test_b (test_a.A)",
            "starting\nout of memory\n": "out of memory",
        }.items():
            self.assertEqual(self.run_job(text)[0], [f"job: {name}"])

    def test_passed_tests_do_not_hide_a_failure(self):
        names, output = self.run_job("FAIL early: timeout\n  the traceback\n" + "PASS later\nok     later\n" * 200)
        self.assertEqual(names, ["job: early: timeout"])
        self.assertIn("the traceback", output)

    def test_a_passed_job_has_no_failed_tests(self):
        self.assertEqual(self.run_job("FAILED is the expected output", code=0)[0], [])
