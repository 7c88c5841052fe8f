"""Finds the tests that have speed thresholds, for the part `speed`."""
import re

from speed import SUFFIX

# The parts that have thresholds in every case, by directory. `speed` runs their jobs that the form names as `timed`.
WHOLE_PARTS = {"tests/faults/chaos": "chaos", "tests/faults/failover": "failover"}
# The Python suites in which `speed` runs single tests, and their parts.
PYTHON_SUITES = {"tests/interop/admin": "admin", "tests/deploy/docker": "docker"}


def rust_tests(suite):
    return [test for test in suite.tests if test.endswith(SUFFIX)]


def python_tests(directory):
    return [name for file in sorted(directory.rglob("*.py"))
            for name in re.findall(rf"^(?:async )?def (\w+{SUFFIX})\(", file.read_text(), re.M)]
