"""Divides the Rust tests into suites, each of which runs as one job."""
import functools
import re
import subprocess
from dataclasses import dataclass

from build import Program


class UnknownTests(Exception):
    pass


@dataclass
class Suite:
    """A top-level module of a program named `integration`, or any other test program."""
    name: str
    program: Program
    tests: list

    @property
    def short_tests(self):
        """A test in a module named `long` runs only in the long form."""
        return [test for test in self.tests if "long" not in test.split("::")[:-1]]

    def matching(self, patterns):
        """Returns the tests whose names contain one of the patterns. Each pattern must match."""
        if stale := [pattern for pattern in patterns if not any(pattern in test for test in self.tests)]:
            raise UnknownTests(f"no test of {self.name} matches {stale}")
        return [test for test in self.tests if any(pattern in test for pattern in patterns)]

    def command(self, *options, tests=None):
        # A filter such as `uploads::` would also select `meerkatctl::uploads::`.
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


@functools.cache
def listing(path, *options):
    return re.findall(r"^(.*): test$", subprocess.check_output([path, *options, "--list"], text=True), re.M)
