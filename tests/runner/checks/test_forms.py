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
SCENARIOS = [f"{file.parent.name}/{file.stem}" for file in TESTS.glob("scenarios/push/*.scenario")]


def suites():
    """Returns a test for each pattern of the runner, and three more for each suite."""
    tests = {name: ["plain", "long::plain", "ends_in_time"] for name in parts.integration_suites()}
    tests |= {"cluster/simulation": ["plain"], parts.SCENARIOS: []}
    for name, patterns in parts.STORM_TESTS.items():
        tests.setdefault(name, []).extend(patterns)
    return {name: Suite(name, Program(name, Path(name), TESTS, True), names) for name, names in tests.items()}


def plan(form, *chosen, root=None):
    """Returns the parallel jobs, and those that run alone, by name."""
    programs = [Program(name, Path("debug") / name, TESTS, False) for name in BINARIES]
    with (mock.patch("rust_suites.find", return_value=suites()), mock.patch("rust_suites.listing", return_value=SCENARIOS),
          mock.patch("parts.released", str), mock.patch("parts.root", lambda: root), mock.patch("parts.namespaces", lambda: root),
          mock.patch.dict(os.environ, CARGO_TARGET_DIR="target")):
        lists = parts.Plan(form, chosen, TESTS.parent, programs).jobs()
    names = [job.name for jobs in lists for job in jobs]
    assert len(names) == len(set(names)), f"two jobs would share a log: {names}"
    return [{job.name: job for job in jobs} for jobs in lists]


def all_jobs(form, *chosen):
    parallel, alone = plan(form, *chosen)
    return parallel | alone


def rust_tests(jobs):
    selections = [job.command for job in jobs.values() if "--exact" in job.command]
    return Counter((command[command.index("--on") + 1] if "--on" in command else str(command[0]), test)
                   for command in selections for test in command[command.index("--exact") + 1:])


class FormsTest(unittest.TestCase):
    def test_soak_runs_every_rust_test_once(self):
        expected = [(name, test) for name, suite in suites().items() for test in suite.tests]
        expected += [(setup, case) for setup in forms.SOAK.scenario_strides for case in SCENARIOS]
        self.assertEqual(rust_tests(all_jobs(forms.soak())), Counter(expected))

    def test_the_long_form_leaves_only_scenarios_on_three_replicas_to_soak(self):
        long, soak = all_jobs(forms.LONG), all_jobs(forms.soak())
        self.assertEqual(set(rust_tests(long).values()), {1})
        self.assertEqual({setup for setup, _ in rust_tests(soak) - rust_tests(long)}, {"three-replicas"})
        kinds = [{name.removeprefix("speed/").rstrip("0123456789") for name in jobs} for jobs in (long, soak)]
        self.assertEqual(*kinds)

    def test_a_part_keeps_its_tests_if_speed_and_storms_do_not_run(self):
        self.assertEqual(rust_tests(all_jobs(forms.LONG, "unit", "scenarios")), rust_tests(all_jobs(forms.LONG)))
        self.assertNotIn("-k", all_jobs(forms.LONG, "admin")["admin"].command)

    def test_a_suite_is_selected_by_the_name_of_its_job(self):
        self.assertCountEqual(all_jobs(forms.LONG, "tests/kafka", "chart"), ["tests/kafka", "chart"])
        self.assertCountEqual(all_jobs(forms.LONG, "tests/kafka", "unit"), all_jobs(forms.LONG, "unit"))

    def test_the_short_form_has_no_long_test_and_no_long_scenario_on_a_cluster(self):
        tests = rust_tests(all_jobs(forms.SHORT))
        self.assertFalse([test for _, test in tests if test.startswith("long::")])
        self.assertEqual([setup for setup, test in tests if test == "push/long_hibernation"], ["one-node"])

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
        for form in (forms.SHORT, forms.LONG):
            self.assertLessEqual(budgets.total_seconds(form), budgets.LIMIT_SECONDS[form.name])
            # The stand-ins lack the crates' own suites.
            unknown = {name for name in budgets.seconds(form).keys() - all_jobs(form).keys() if "cluster" not in name.split("/")}
            self.assertEqual(unknown, set())
