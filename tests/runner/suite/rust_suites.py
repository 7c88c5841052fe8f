"""Divides the Rust tests into suites, each of which runs as one job."""
import functools
import re
import subprocess
from dataclasses import dataclass, replace

from build import Program


class UnknownTests(Exception):
    pass


@dataclass
class Suite:
    """A top-level module of a program named `integration`, or any other test program."""
    name: str
    program: Program
    tests: list

    def matching(self, patterns):
        """Returns the tests whose names contain one of the patterns. Each pattern must match."""
        if stale := [pattern for pattern in patterns if not any(pattern in test for test in self.tests)]:
            raise UnknownTests(f"no test of {self.name} matches {stale}")
        return [test for test in self.tests if any(pattern in test for pattern in patterns)]

    def command(self, *options, tests=None):
        # A filter such as `cold::` would also select `meerkatctl::cold::`.
        return [self.program.path, *options, "--exact", *(tests or self.tests)]


def find(programs):
    """Returns the suites that have tests, by name."""
    suites = {}
    for program in (program for program in programs if program.is_test):
        for test in listing(program.path):
            module = test.partition("::")[0] if program.name == "integration" else program.name
            name = f"{program.package.name}/{module}"
            suites.setdefault(name, Suite(name, program, [])).tests.append(test)
    return suites


def without(suites, slow, kept):
    """Leaves out the tests that match `slow` and not `kept`. Both map the names of suites to patterns."""
    if stale := {*slow, *kept} - set(suites):
        raise UnknownTests(f"no suite is named {sorted(stale)}")
    remaining = {}
    for name, suite in suites.items():
        skipped = set(suite.matching(slow.get(name, []))) - set(suite.matching(kept.get(name, [])))
        if tests := [test for test in suite.tests if test not in skipped]:
            remaining[name] = replace(suite, tests=tests)
    return remaining


@functools.cache
def listing(path, *options):
    return re.findall(r"^(.*): test$", subprocess.check_output([path, *options, "--list"], text=True), re.M)
