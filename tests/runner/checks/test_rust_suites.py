"""Tests the division of the Rust tests into jobs."""
import sys
import unittest
from pathlib import Path
from unittest import mock

sys.path.append(str(Path(__file__).resolve().parents[1] / "suite"))
import rust_suites  # noqa: E402
from build import Program  # noqa: E402


class SuitesTest(unittest.TestCase):
    def setUp(self):
        with mock.patch("rust_suites.listing", return_value=["cold::one", "cold::two", "ctl::cold::one"]):
            self.suites = rust_suites.find([Program("integration", "program", Path("tests"), True)])

    def test_a_module_runs_only_its_own_tests(self):
        self.assertEqual(self.suites["tests/cold"].command(), ["program", "--exact", "cold::one", "cold::two"])

    def test_slow_tests_are_left_out_unless_they_are_kept(self):
        short = rust_suites.without(self.suites, {"tests/cold": ["cold::"], "tests/ctl": ["one"]}, {"tests/cold": ["two"]})
        self.assertEqual([suite.tests for suite in short.values()], [["cold::two"]])

    def test_an_entry_without_a_test_fails(self):
        for entry in ({"tests/ctl": ["two"]}, {"tests/gone": ["one"]}):
            self.assertRaises(rust_suites.UnknownTests, rust_suites.without, self.suites, entry, {})
            self.assertRaises(rust_suites.UnknownTests, rust_suites.without, self.suites, {}, entry)
