"""Waiting for events, always with a limit."""
import asyncio
import inspect
import time

import speed

PATIENCE_SECONDS = 40
now = time.monotonic


async def eventually(condition, seconds):
    """Polls `condition`, which may be asynchronous. Returns its first true value, or None after `seconds`."""
    limit = asyncio.timeout(seconds)
    try:
        async with limit:
            while True:
                result = condition()
                if result := await result if inspect.isawaitable(result) else result:
                    return result
                await asyncio.sleep(0.05)
    except TimeoutError:
        if not limit.expired():
            raise
        return None


async def happens_in_time(condition, event, threshold, report):
    """Like `eventually` with the usual patience, but also reports an `event` that misses its speed threshold."""
    began = now()
    result = await eventually(condition, PATIENCE_SECONDS)
    if speed.is_checked():
        seconds = now() - began
        report.check(seconds < threshold, f"{event} took {seconds:.1f} s; the threshold is {threshold} s")
    return result


async def until(condition, event, seconds=PATIENCE_SECONDS):
    """Like `eventually`, but raises an error that names the `event` if the time runs out."""
    result = await eventually(condition, seconds)
    assert result, f"timed out after {seconds} s waiting for {event}"
    return result
