"""Tests the conversion of the output of Rust's test runner."""
import sys
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "suite"))
import libtest  # noqa: E402
from results import Result  # noqa: E402

UNFINISHED = r"""{ "type": "suite", "event": "started", "test_count": 3 }
{ "type": "test", "event": "started", "name": "a::passes" }
{ "type": "test", "event": "started", "name": "a::fails" }
a child's output{ "type": "test", "name": "a::passes", "event": "ok", "exec_time": 1.5 }
{ "type": "other" }
{ "type": "test", "event": "started", "name": "a::hangs" }
{ "type": "test", "name": "a::fails", "event": "failed", "exec_time": 0.25, "stdout": "panicked:\n1 is not 2\n" }
{ "type": "test", "event": "timeout", "name": "a::hangs" }
"""
END = """{ "type": "test", "name": "a::hangs", "event": "ok", "exec_time": 70 }
{ "type": "suite", "event": "failed", "passed": 2, "failed": 1, "ignored": 0, "measured": 0, "filtered_out": 0, "exec_time": 70 }
"""


class LibtestTest(unittest.TestCase):
    def test_a_killed_program_keeps_the_output_of_its_failed_tests(self):
        text, result = libtest.to_text(UNFINISHED), Result("job")
        for part in ("a child's output\n", '{ "type": "other" }', "1 is not 2", "test a::hangs did not finish"):
            self.assertIn(part, text)
        result.read(text, -15, "did not end")
        self.assertEqual(result.failures, ["a::fails", "did not end"])

    def test_a_finished_program_has_its_counts_and_times(self):
        text, result = libtest.to_text(UNFINISHED + END), Result("job")
        result.read(text, 101)
        self.assertNotIn("did not finish", text)
        self.assertEqual((result.passed, result.failed, result.failures), (2, 1, ["a::fails"]))
        self.assertEqual(result.slowest, [(70, "a::hangs"), (1.5, "a::passes"), (0.25, "a::fails")])

    def test_other_output_is_unchanged(self):
        text = 'one\n\n{"json": 1}\n{ "type": "cut\n7\nno line break'
        self.assertEqual(libtest.to_text(text), text)
