"""Tests the command line of tests/run, with stand-ins for the compiler, the installers and the jobs."""
import contextlib
import importlib.util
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
import parts  # noqa: E402
from build import Program  # noqa: E402
from schedule import Job  # noqa: E402

SPEC = importlib.util.spec_from_file_location("command_line", TESTS / "runner/suite/__main__.py")
command_line = importlib.util.module_from_spec(SPEC)
SPEC.loader.exec_module(command_line)


class CommandLineTest(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.enterContext(mock.patch.dict(os.environ))
        self.enterContext(mock.patch.multiple(command_line, compiler=lambda: "1", interrupt_on_signals=mock.DEFAULT))
        self.enterContext(mock.patch("packages.install"))
        self.enterContext(mock.patch.multiple(
            "cache", folder=lambda: self.folder, **dict.fromkeys(["seed", "mirror", "thin"], mock.DEFAULT)))
        self.enterContext(mock.patch.multiple(
            parts, **dict.fromkeys(["Services", "install", "released"], mock.DEFAULT),
            build=lambda *_: ([Program("meerkat", Path("meerkat"), TESTS, False)], []),
            PARTS=dict.fromkeys(["lint", "kill", "chart"], ""), lint=lambda _: [self.job("lint")],
            kill=lambda plan: [self.job("kill", plan.form.seed)], chart=lambda _: [self.job("chart")]))

    def job(self, name, seed=None):
        script = f"echo {name} >>trace; [ ! -e {name}-fails ]"
        return Job(name, ["sh", "-c", script], folder=self.folder, environment={"SEED": str(seed)})

    def run_with(self, *words, failing=()):
        """Returns the exit code and the jobs that have run."""
        (self.folder / "trace").write_text("")
        for name in failing:
            (self.folder / f"{name}-fails").touch()
        with mock.patch("sys.argv", ["tests/run", *words]), contextlib.redirect_stdout(io.StringIO()) as output:
            code = command_line.main()
        for name in failing:
            (self.folder / f"{name}-fails").unlink()
        self.output = output.getvalue()
        return code, sorted((self.folder / "trace").read_text().split())

    def seed(self):
        return re.search(r"soak --seed (\d+)", self.output)[1]

    def test_other_forms_and_single_parts_leave_the_results_of_the_long_form(self):
        self.assertEqual(self.run_with("all", failing=["kill", "chart"]), (1, ["chart", "kill", "lint"]))
        self.assertRegex(self.output, r"\d+ seconds for the builds, \d+ seconds .* for the tests")
        self.assertEqual(self.run_with(), (0, ["chart", "kill", "lint"]))
        self.assertEqual(self.run_with("all", "chart"), (0, ["chart"]))
        self.assertEqual(self.run_with("all", "--continue"), (0, ["kill"]))
        self.assertTrue(self.output.endswith("\n3 passed, 0 failed, 0 parts skipped\n"), self.output)

    def test_a_whole_run_discards_earlier_results_and_stops_after_a_failed_lint(self):
        self.run_with("all")
        self.assertEqual(self.run_with("all", failing=["lint"]), (1, ["lint"]))
        self.assertTrue(self.output.endswith("\n0 passed, 1 failed, 2 parts skipped (lint failed: kill, chart)\n"), self.output)
        self.assertEqual(self.run_with("--continue", "all"), (0, ["chart", "kill", "lint"]))

    def test_soak_continues_with_its_seed(self):
        self.run_with("soak", failing=["chart"])
        seed = self.seed()
        self.assertEqual((self.run_with("soak", "--continue"), self.seed()), ((0, ["chart"]), seed))
        self.assertEqual((self.run_with("soak", "--continue", "--seed", "5"), self.seed()), ((0, ["kill"]), "5"))
        self.run_with("soak")
        self.assertNotIn(self.seed(), (seed, "5"))

    def test_since_runs_the_parts_that_the_changed_files_touch(self):
        for files, expected in ((["helm/meerkat/values.yaml"], ["chart", "lint"]), (["CHANGELOG.md"], ["lint"]), ([], ["lint"]),
                                (["Cargo.lock"], ["chart", "kill", "lint"])):
            with mock.patch("affected.changed_files", return_value=files):
                self.assertEqual(self.run_with("all", "--since", "main"), (0, expected))
                self.assertEqual(self.run_with("all", "--since", "main", "--list"), (0, []))
                self.assertEqual(sorted(self.output.split()), expected)

    def test_an_interrupted_build_fails_the_run(self):
        with mock.patch("parts.build", side_effect=KeyboardInterrupt):
            self.assertEqual(self.run_with(), (130, ["lint"]))
        self.assertTrue(self.output.endswith("2 parts skipped (interrupted: kill, chart)\n"), self.output)

    def test_cargo_gets_its_own_arguments(self):
        with mock.patch("subprocess.call", return_value=3) as call:
            self.assertEqual(self.run_with("--cargo", "test", "--", "--seed", "all"), (3, []))
        self.assertEqual(call.call_args.args[0], ["cargo", "test", "--", "--seed", "all"])
