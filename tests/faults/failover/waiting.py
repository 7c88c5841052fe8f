"""Waiting for events, always with a limit."""
import asyncio
import inspect
import time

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


async def until(condition, event, seconds=PATIENCE_SECONDS):
    """Like `eventually`, but raises an error that names the `event` if the time runs out."""
    result = await eventually(condition, seconds)
    assert result, f"timed out after {seconds} s waiting for {event}"
    return result
