"""What a PostgreSQL server holds, read directly from its tables."""
import dataclasses

from ledger import TOKEN
from timing import until


@dataclasses.dataclass
class Boundary:
    """Separates the history that an asynchronous failover may lose from the rest."""

    # The tokens in the replica's tables at the time of the fault; None if nothing may be lost.
    received: set | None
    failed_at: float
    promoted_at: float

    def may_repeat(self, entry):
        """If the first copy was lost with the old primary, a retry necessarily gets a second stanza ID."""
        return self.received is not None and entry.sent_at < self.failed_at and entry.token not in self.received

    def may_lose(self, entry):
        """An acknowledgement after the promotion vouches for the new primary, whenever the entry was first sent."""
        return self.may_repeat(entry) and entry.confirmed_at < self.promoted_at


async def stored_tokens(server):
    rows = await server.query("SELECT encode(stanza, 'escape') FROM message UNION ALL SELECT id FROM pubsub_item", "meerkat")
    return {token for row in rows for token in TOKEN.findall(row)}


async def received_tokens(replica):
    """Returns all that a replica received before it was cut off from its primary."""
    # The received WAL may end inside a record, so the replay position need not reach the receive position.
    replayed = ("EXISTS (SELECT FROM pg_stat_activity WHERE backend_type = 'startup' "
                "AND wait_event IN ('RecoveryWalStream', 'RecoveryRetrieveRetryInterval'))")
    await until(lambda: replica.holds(replayed), "the replica to replay what it received")
    return await stored_tokens(replica)
