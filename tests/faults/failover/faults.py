"""The faults. Each takes the old primary out of service and returns the time at which it stopped serving."""
from history import stored_tokens
from meerkat_tests.waiting import poll
from timing import now, until

# The time until the leader key expires. It exceeds the 5 s after which a node gives up on a commit in doubt.
OUTAGE_SECONDS = 6


async def switchover(lab):
    database = lab.database
    lab.tasks.start(database.switch_over())

    async def has_stopped():
        return not await database.old.holds("NOT pg_is_in_recovery()")

    await until(has_stopped, "the old primary to shut down")
    stopped_at = now()
    # A clean shutdown waits until a lagging replica has received everything.
    database.new.heal()
    return stopped_at


async def killed(lab):
    await _hold_commits(lab.database)
    return await _fail(lab.database, lab.database.old.kill)


async def silent(lab):
    await _hold_commits(lab.database)
    return await _fail(lab.database, lab.database.old.silence)


async def straggler(lab):
    """Kills the primary while a chat message is in doubt, and keeps the sender's node away from the new primary."""
    database, load = lab.database, lab.load
    sender, recipient = load.roaming[3], load.roaming[4]
    # Saves are serialized, so another client's message must not get in first.
    await load.pause()
    database.old.drop_postgres_from(database.new)
    entry = sender.submit("chat", recipient.jid)

    async def is_replicated():
        return entry.token in await stored_tokens(database.new)

    await until(is_replicated, "the replica to receive the message")
    sender.node.refuse_postgres_to(database.new)
    load.is_paused = False
    return await _fail(database, database.old.kill)


async def release_straggler(lab):
    """Lets all nodes reach the new primary once the sender has retried on another node. Returns that time."""
    sender = lab.load.roaming[3]
    sent = [entry for entry in lab.load.ledger.entries.values() if entry.sender == sender.jid and entry.kind == "chat"]
    await until(lambda: all(entry.is_answered for entry in sent), "the retry on another node")
    for node in lab.nodes:
        node.heal()
    return now()


async def _fail(database, action):
    action()
    failed_at = now()
    await database.expire_leader(OUTAGE_SECONDS)
    return failed_at


async def _hold_commits(database):
    """Drops the replica's confirmations, so that the fault hits commits that are replicated but not yet answered."""
    if database.mode == "asynchronous":
        return
    database.old.drop_postgres_from(database.new)
    waiting = "(SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'SyncRep')"
    await until(lambda: database.old.holds(f"{waiting} > 0"), "a commit that waits for the replica")
    # A second one makes it likely that both a message and a PubSub item are in doubt.
    await poll(lambda: database.old.holds(f"{waiting} > 1"), 0.5)


async def rejoin(database):
    """Restarts Patroni on the killed primary after the promotion. In strict mode nothing commits before that."""
    await until(lambda: database.new.holds("NOT pg_is_in_recovery()"), "the promotion")
    database.old.heal()
    database.old.start()


# `returning` begins like `killed`; returning.py has the rest.
FAULTS = {"switchover": switchover, "killed": killed, "silent": silent, "returning": killed, "straggler": straggler}
