"""The clock and the time limits of the failover tests."""
import functools
import time

import speed
from meerkat_tests import waiting

PATIENCE_SECONDS = 40
now = time.monotonic
until = functools.partial(waiting.until, timeout=PATIENCE_SECONDS)


async def happens_in_time(condition, event, threshold, report):
    """Like `waiting.poll` with the usual patience, but also reports an `event` that misses its speed threshold."""
    began = now()
    result = await waiting.poll(condition, PATIENCE_SECONDS)
    if speed.is_checked():
        seconds = now() - began
        report.check(seconds < threshold, f"{event} took {seconds:.1f} s; the threshold is {threshold} s")
    return result
