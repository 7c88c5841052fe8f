"""Waits for a condition that no event announces."""
import time

TIMEOUT = 30


def eventually(condition, description="the condition", timeout=TIMEOUT):
    """Returns the first true value of `condition()`."""
    deadline = time.monotonic() + timeout
    while not (value := condition()):
        assert time.monotonic() < deadline, f"timed out after {timeout} s waiting for {description}"
        time.sleep(0.02)
    return value
