"""The checks, one file per subject. `ALL` is every one of them, in the order in which they run."""
from dataclasses import dataclass
from typing import Callable


@dataclass
class Check:
    name: str
    run: Callable
    seconds: int
    is_short: bool

    @property
    def about(self):
        return " ".join(self.run.__doc__.split())


ALL: list[Check] = []


def check(function=None, *, seconds=240, is_short=False):
    """A check is a function with a sentence about it; it gets a `Lab` and raises what is wrong. What it returns, if
    anything, is printed after its name. The short form of the tests has those that are short."""
    def add(function):
        ALL.append(Check(function.__name__.replace("_", "-"), function, seconds, is_short))
        return function
    return add(function) if function else add
