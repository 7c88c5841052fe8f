"""Waits for a condition that no event announces."""
import asyncio
import inspect
import time

TIMEOUT = 30


def eventually(condition, description="the condition", timeout=TIMEOUT, interval=0.02, ignore=()):
    """Returns the first true value of `condition()`. An exception of a type in `ignore` counts as false.

    `description` may be a function, which is called after the timeout.
    """
    deadline, error = time.monotonic() + timeout, None
    while True:
        try:
            if value := condition():
                return value
        except ignore as failure:
            error = failure
        if time.monotonic() >= deadline:
            raise _timed_out(description, timeout) from error
        time.sleep(interval)


def retry(query, description, timeout=180):
    """Like `eventually`, for an expensive query to a service that may be down. Ignores I/O and parse errors."""
    return eventually(query, description, timeout, interval=0.5, ignore=(OSError, ValueError))


async def until(condition, description, timeout=TIMEOUT):
    """Like `eventually`, for asyncio. `condition` may be asynchronous."""
    if value := await poll(condition, timeout):
        return value
    raise _timed_out(description, timeout)


async def poll(condition, timeout, interval=0.05):
    """Like `until`, but returns None after the timeout."""
    limit = asyncio.timeout(timeout)
    try:
        async with limit:
            while True:
                value = condition()
                if value := await value if inspect.isawaitable(value) else value:
                    return value
                await asyncio.sleep(interval)
    except TimeoutError:
        if not limit.expired():
            raise
        return None


def _timed_out(description, timeout):
    return AssertionError(f"timed out after {timeout} s waiting for {description() if callable(description) else description}")
