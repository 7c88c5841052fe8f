"""Speed thresholds. Only the part `speed` of tests/run checks them, because it runs alone (tests/README.md)."""
import inspect
import os

# The part `speed` selects tests by this end of their names.
SUFFIX = "_in_time"


def is_checked():
    """Returns whether this run checks thresholds. Fails in a test that the part `speed` would not select."""
    callers = [frame.function for frame in inspect.stack(context=0)]
    assert any(name.endswith(SUFFIX) for name in callers), f"the name of a test with a speed threshold must end in {SUFFIX}"
    return "MEERKAT_SPEED" in os.environ


def assert_under(what, seconds, limit):
    """Asserts that `what` took less than `limit` seconds, if thresholds are checked."""
    assert not is_checked() or seconds < limit, f"{what} took {seconds:.1f} s; the threshold is {limit} s"
