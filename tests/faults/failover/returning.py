"""After the failover, the old primary comes back unfenced and writable while Meerkat nodes restart."""
from history import stored_tokens
from meerkat_tests.waiting import poll
from timing import until

# A node that accepts the old primary is ready well within this time after it starts.
OBSERVATION_SECONDS = 5


async def return_old_primary(lab, report):
    old, new = lab.database.old, lab.database.new
    await until(lambda: not old.processes(), "the old primary's processes to end")
    old.start_without_patroni()
    await old.first_commit()
    before = await stored_tokens(old)

    # This node can reach both primaries, and must choose the new one.
    node = lab.nodes[1]
    await node.stop()
    node.start()
    await node.until_ready()
    report.check(await lab.load.progress(3, 20), "clients made no progress after a restart beside the old primary")

    # This node can reach only the old primary.
    node = lab.nodes[2]
    await node.stop()
    node.drop_postgres_from(new)
    node.start()
    await until(node.is_alive, f"{node.name} to start")
    report.check(not await poll(node.is_ready, OBSERVATION_SECONDS), "a node that reached only the old primary was ready")
    node.heal()
    await node.until_ready()
    report.check(await lab.load.progress(3, 20), "clients made no progress after the node reached the new primary again")

    written = await stored_tokens(old) - before
    report.check(not written, f"{len(written)} messages and items were saved in the old primary after its return")
    # The audit must read the new primary, even through a node that made the wrong choice.
    old.kill()
    report.check(await lab.load.progress(1), "clients made no progress after the old primary was fenced")
