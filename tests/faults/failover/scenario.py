"""One cell of the matrix: load, replica lag, the fault, recovery and the audit."""
import asyncio
import logging

import availability
import faults
from audit import audit
from history import Boundary, received_tokens, stored_tokens
from probes import AccountProbe, PubSubProbe, RosterProbe
from returning import return_old_primary
from timing import happens_in_time

log = logging.getLogger(__name__)


async def run_scenario(lab, fault, report):
    database, load = lab.database, lab.load
    await load.start(lab.tasks)
    assert await load.progress(3), "the load made no progress before the fault"
    await database.until_replicated()
    probes = await make_replica_lag(lab) if database.mode == "asynchronous" else []
    loses_history = database.mode == "asynchronous" and fault != "switchover"

    ready_times = {node.name: [] for node in lab.nodes}
    for node in lab.nodes:
        lab.tasks.start(availability.watch_readiness(node, ready_times[node.name]))
    failed_at = await faults.FAULTS[fault](lab)
    log.info("the old primary is out of service")
    received = await received_tokens(database.new) if loses_history else None
    if database.mode == "strict":
        await faults.rejoin(database)
    promoted_at = await database.new.first_commit()
    log.info("the new primary accepted a commit")
    reachable_at = await faults.release_straggler(lab) if fault == "straggler" else promoted_at

    report.check(await load.progress(3), "clients made no progress after the promotion")
    await asyncio.gather(*(node.until_ready() for node in lab.nodes))
    availability.check_unready_in_time(ready_times, failed_at, promoted_at, report)
    availability.check_saves_in_time(load, failed_at, reachable_at, report)
    rollbacks = sum([await node.counter("meerkat_database_rollbacks_total") for node in lab.nodes])
    report.check(bool(rollbacks) == loses_history, f"meerkat_database_rollbacks_total is {rollbacks:.0f} over all nodes")
    await load.until_online()
    for probe in probes:
        await probe.after_failover(report)
    if fault == "returning":
        await return_old_primary(lab, report)

    log.info("auditing")
    load.is_paused = True
    await happens_in_time(load.is_answered, "answering the last stanzas", 15, report)
    await audit(load, lab.nodes[0], report, Boundary(received, failed_at, promoted_at))
    if loses_history:
        report.check(received and report.counts["lost"], "the test is void: the replica had nothing, or nothing was lost")


async def make_replica_lag(lab):
    """Cuts replication, and makes changes that only the old primary has. Returns the probes that made them."""
    lab.database.new.drop_postgres_from(lab.database.old)
    log.info("replication is cut")
    probes = [AccountProbe(lab), RosterProbe(lab), PubSubProbe(lab)]
    progressed, *_ = await asyncio.gather(lab.load.progress(3), *(probe.during_lag() for probe in probes))
    assert progressed, "the load made no progress while the replica lagged"
    acknowledged = {entry.token for entry in lab.load.ledger.acknowledged()}
    assert acknowledged - await stored_tokens(lab.database.new), "the replica does not lag"
    return probes
