"""Tests the division of the Rust tests into jobs."""
import sys
import unittest
from pathlib import Path
from unittest import mock

sys.path.append(str(Path(__file__).resolve().parents[1] / "suite"))
import rust_suites  # noqa: E402
from build import Program  # noqa: E402

TESTS = ["cold::one", "cold::two", "ctl::cold::one", "ctl::long::one", "ctl::cold::long::one", "ctl::cold::long",
         "ctl::too_long::one"]


class SuitesTest(unittest.TestCase):
    def setUp(self):
        with mock.patch("rust_suites.listing", return_value=TESTS):
            self.suites = rust_suites.find([Program("integration", "program", Path("tests"), True)])

    def test_a_module_runs_only_its_own_tests(self):
        self.assertEqual(self.suites["tests/cold"].command(), ["program", "--exact", "cold::one", "cold::two"])

    def test_the_short_form_leaves_out_the_modules_named_long(self):
        self.assertEqual(self.suites["tests/ctl"].short_tests, ["ctl::cold::one", "ctl::cold::long", "ctl::too_long::one"])

    def test_a_pattern_without_a_test_fails(self):
        self.assertRaises(rust_suites.UnknownTests, self.suites["tests/ctl"].matching, ["two"])
