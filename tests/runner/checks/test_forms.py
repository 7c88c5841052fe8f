"""Tests the jobs of each form, with stand-ins for the compiled programs."""
import os
import sys
import unittest
from collections import Counter
from pathlib import Path
from unittest import mock

TESTS = Path(__file__).resolve().parents[2]
sys.path += [str(TESTS / "support/python"), str(TESTS / "runner/suite")]
import budgets  # noqa: E402
import forms  # noqa: E402
import parts  # noqa: E402
from build import Program  # noqa: E402
from rust_suites import Suite  # noqa: E402

BINARIES = ["meerkat", "kill", "operators", "chaos", "route", "counted-server"]
SCENARIOS = [f"{number} on {place}" for number in range(12) for place in ("one replica", "three replicas")]


def suites():
    """Returns a test for each pattern of the runner, and two more for each suite."""
    tests = {}
    for table in (parts.SLOW_TESTS, parts.GATE_TESTS, parts.STORM_TESTS):
        for name, patterns in table.items():
            usual = ["plain"] if name == "cluster/simulation" else ["plain", "ends_in_time"]
            tests.setdefault(name, usual).extend(patterns)
    return {name: Suite(name, Program(name, Path(name), TESTS, True), names) for name, names in tests.items()}


def plan(form, *chosen, root=None):
    """Returns the parallel jobs, and those that run alone, by name."""
    programs = [Program(name, Path("debug") / name, TESTS, False) for name in BINARIES]
    with (mock.patch("rust_suites.find", return_value=suites()), mock.patch("rust_suites.listing", return_value=SCENARIOS),
          mock.patch("parts.released", str), mock.patch("parts.root", lambda: root), mock.patch("parts.namespaces", lambda: root),
          mock.patch.dict(os.environ, CARGO_TARGET_DIR="target")):
        lists = parts.Plan(form, parts.wanted_parts(chosen, form), TESTS.parent, programs).jobs()
    names = [job.name for jobs in lists for job in jobs]
    assert len(names) == len(set(names)), f"two jobs would share a log: {names}"
    return [{job.name: job for job in jobs} for jobs in lists]


def all_jobs(form, *chosen):
    parallel, alone = plan(form, *chosen)
    return parallel | alone


def rust_tests(jobs):
    selections = [job.command for job in jobs.values() if "--exact" in job.command]
    return Counter((str(command[0]), test) for command in selections for test in command[command.index("--exact") + 1:])


class FormsTest(unittest.TestCase):
    def test_soak_runs_every_rust_test_once(self):
        expected = [(name, test) for name, suite in suites().items() for test in suite.tests]
        expected += [("tests/scenarios", case) for case in SCENARIOS]
        self.assertEqual(rust_tests(all_jobs(forms.soak())), Counter(expected))

    def test_the_long_form_leaves_only_scenarios_on_three_replicas_to_soak(self):
        long, soak = all_jobs(forms.LONG), all_jobs(forms.soak())
        self.assertEqual(set(rust_tests(long).values()), {1})
        self.assertTrue(all(test.endswith("three replicas") for _, test in rust_tests(soak) - rust_tests(long)))
        kinds = [{name.removeprefix("speed/").rstrip("0123456789") for name in jobs} for jobs in (long, soak)]
        self.assertEqual(*kinds)

    def test_a_part_keeps_its_tests_if_speed_and_storms_do_not_run(self):
        self.assertEqual(rust_tests(all_jobs(forms.LONG, "unit")), rust_tests(all_jobs(forms.LONG)))
        self.assertNotIn("-k", all_jobs(forms.LONG, "admin")["admin"].command)

    def test_python_tests_with_thresholds_run_only_in_speed(self):
        jobs = all_jobs(forms.LONG)
        for name in ("admin", *parts.ADMIN_JOBS):
            self.assertEqual(jobs[name].command[-1], f"not ({jobs['speed/admin'].command[-1]})")
        self.assertEqual(jobs["docker"].command[1:], [f"--except={name}" for name in jobs["speed/docker"].command[1:]])

    def test_only_jobs_that_run_alone_check_thresholds(self):
        for form in (forms.LONG, forms.soak()):
            parallel, alone = plan(form)
            checking = [name for name, job in (parallel | alone).items() if "MEERKAT_SPEED" in job.environment]
            self.assertEqual(checking, list(alone))
            self.assertFalse([name for name, job in alone.items() if "--send-interval-ms" in job.command])

    def test_the_short_form_needs_no_further_build(self):
        parallel, alone = plan(forms.SHORT)
        self.assertEqual((alone, [name for name, job in parallel.items() if job.builds]), ({}, []))
        self.assertEqual(parallel["chaos"].command, ["tests/faults/chaos/run", "kill-leader", "minority"])

    def test_the_image_gets_the_programs_that_ship(self):
        image = all_jobs(forms.LONG)["docker"]
        self.assertEqual(image.environment["MEERKAT_BIN"], "target/dist/meerkat")
        self.assertIn("build/dist", [build.name for build in image.builds])

    def test_soak_keeps_the_debug_assertions_outside_the_deployments(self):
        for form, expected in ((forms.LONG, forms.LONG.shipped), (forms.soak(), forms.DEPLOYMENTS)):
            parallel, _ = plan(form)
            self.assertCountEqual([name for name, job in parallel.items() if "MEERKAT_BIN" in job.environment], expected)

    def test_the_seed_of_soak_is_new_and_repeatable(self):
        def fingerprints(seed):
            return {name: job.fingerprint for name, job in all_jobs(forms.soak(seed)).items()}

        self.assertGreater(len({forms.soak().seed for _ in range(3)}), 1)
        self.assertEqual(fingerprints(7), fingerprints(7))
        changed = {name.partition("/")[0] for name, _ in fingerprints(7).items() - fingerprints(8).items()}
        self.assertEqual(changed, {"kill", "operators", "storms", "fuzz"})

    def test_the_operators_share_their_seeds_without_a_gap(self):
        ranges = [job.command[1:] for job in all_jobs(forms.soak(7), "operators").values()]
        self.assertCountEqual([seed for first, count in ranges for seed in range(first, first + count)], range(7, 507))

    def test_parts_that_need_root_are_planned_without_it_so_that_they_count_as_skipped(self):
        parallel, _ = plan(forms.LONG, "upgrade", "packaging", root="no root")
        reasons = {name: [need() for need in job.needs] for name, job in parallel.items()}
        self.assertEqual(reasons, {"upgrade": ["no root"], "packaging": [], "packaging/release": ["no root"]})

    def test_the_budgets_fit_and_name_real_jobs(self):
        self.assertLessEqual(budgets.total_seconds(), budgets.LIMIT_SECONDS)
        for table, jobs in zip((budgets.PARALLEL, budgets.ALONE), plan(forms.LONG), strict=True):
            # The stand-ins lack most Rust suites.
            unknown = {name for name in table.keys() - jobs.keys() if not {"tests", "cluster"} & set(name.split("/"))}
            self.assertEqual(unknown, set())
