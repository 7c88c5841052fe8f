"""Tests the selection of the parts that a change touches."""
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path
from unittest import mock

TESTS = Path(__file__).resolve().parents[2]
sys.path += [str(TESTS / "support/python"), str(TESTS / "runner/suite")]
import affected  # noqa: E402
import parts  # noqa: E402


class AffectedTest(unittest.TestCase):
    def test_the_rules_name_real_parts_and_can_select_each(self):
        named = {name for _, names in affected.RULES for name in names.split()}
        self.assertEqual(named - {*parts.PARTS, *parts.integration_suites()}, {affected.EVERYTHING})
        self.assertEqual(parts.PARTS.keys() - named, {"lint", "unit"})

    def test_each_pattern_matches_a_file(self):
        patterns = [one for pattern, _ in affected.RULES for one in affected.expand(pattern)]
        self.assertEqual([one for one in patterns if not any(TESTS.parent.glob(one))], [])

    def test_a_file_selects_its_own_parts(self):
        self.assertEqual(affected.parts(["server/backends/src/kafka/mod.rs"]), {"tests/kafka"})
        self.assertEqual(affected.parts(["tests/integration/cold/long/races.rs", "tests/integration/ports.rs"]),
                         {"tests/cold", "tests/ports"})

    def test_an_unknown_file_selects_everything(self):
        self.assertEqual(affected.parts(["server/new/src/lib.rs"]), {affected.EVERYTHING})

    def test_committed_moved_edited_and_new_files_count_as_changed(self):
        checkout = Path(self.enterContext(tempfile.TemporaryDirectory()))
        script = """git init -q -b main; git config user.name test; git config user.email test@localhost
            echo a >moved; echo b >edited; touch same; git add .; git commit -qm first; git switch -qc work
            git switch -q main; touch upstream; git add .; git commit -qm upstream; git switch -q work
            git mv moved 'new place'; git commit -qm move; echo c >edited; touch new"""
        subprocess.run(["sh", "-ec", script], cwd=checkout, check=True)
        with mock.patch("affected.CHECKOUT", checkout):
            self.assertCountEqual(affected.changed_files("main"), ["moved", "new place", "edited", "new"])
