"""Waits for a condition that sends no notification."""
import time


def until(what, query, seconds=180):
    """Repeats the query until it has a result, and returns that. An I/O or parse error counts as no result."""
    deadline, error = time.monotonic() + seconds, None
    while time.monotonic() < deadline:
        try:
            if result := query():
                return result
        except (OSError, ValueError) as failure:
            error = failure
        time.sleep(0.5)
    raise TimeoutError(f"waited {seconds} s for {what}") from error
