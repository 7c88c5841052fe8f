"""When saves stop and resume, and what `/readyz` reports meanwhile."""
import asyncio
import itertools

import speed
from timing import now

RESUME_SECONDS = 3
# The time that a node may take to notice that it cannot save.
DETECTION_SECONDS = 5


async def watch_readiness(node, ready_times):
    """Appends the start time of each request that `/readyz` answers with 200."""
    while True:
        asked_at = now()
        if await node.is_ready():
            ready_times.append(asked_at)
        await asyncio.sleep(0.2)


def check_unready_in_time(ready_times, failed_at, promoted_at, report):
    for node, times in ready_times.items():
        # The probe sees the promotion up to one poll later than a node can.
        wrong = [time for time in times if failed_at + DETECTION_SECONDS < time < promoted_at - 0.5]
        if speed.is_checked() and wrong:
            report.check(False, f"{node} was ready {wrong[-1] - failed_at:.1f} s after the fault, without a primary")


def check_saves_in_time(load, failed_at, promoted_at, report):
    """Measures each node by its pinned client, and rooms and PubSub by all clients. Reports the worst of them."""
    acknowledged = load.ledger.acknowledged()
    groups = {client.node.name: [entry for entry in acknowledged if entry.sender == client.jid] for client in load.pinned}
    for label, kind in (("rooms", "room"), ("PubSub", "item")):
        groups[label] = [entry for entry in acknowledged if entry.kind == kind]
    gaps, delays = [], {}
    for label, entries in groups.items():
        # An earlier stanza may be acknowledged without a write, because the old primary had saved it.
        resumed_at = min((entry.confirmed_at for entry in entries if entry.sent_at > failed_at), default=now())
        times = sorted({resumed_at, *(entry.confirmed_at for entry in entries if entry.confirmed_at < resumed_at)})
        gaps.append(max(later - earlier for earlier, later in itertools.pairwise(times)))
        delays[label] = max(resumed_at - promoted_at, 0)
    report.counts.update(without_saves=f"{max(gaps):.1f}", to_first_save=f"{max(delays.values()):.1f}")
    late = ", ".join(f"{label} {delay:.1f} s" for label, delay in delays.items() if delay > RESUME_SECONDS)
    if speed.is_checked():
        report.check(not late, f"saves resumed more than {RESUME_SECONDS} s after the promotion: {late}")
