//! The offline queues.

use crate::wrapper::store_trait;
use crate::{AccountNumber, MessageId, StoreFut, StoredMessage};

store_trait! {
    /// The per-account queues of stored messages that no session has acknowledged yet.
    #[wrapper(WrapOfflineQueue)]
    pub trait OfflineQueue {
        /// Returns up to `limit` unacknowledged messages of the owner after `after`, ordered by id.
        /// This includes messages already handed to a session, because only the node tracks those.
        #[forward(Messages)]
        fn waiting<'a>(
            &'a self,
            owner: AccountNumber,
            after: MessageId,
            limit: usize,
        ) -> StoreFut<'a, Vec<StoredMessage>>;
        /// Returns the ids of the first `limit` messages in each of these queues, omitting the empty
        /// ones. It may include messages that were just acknowledged. A shared store first waits for
        /// the saves in progress on all nodes, and reads many queues per statement.
        #[forward(SettledQueues)]
        fn queued_ids<'a>(
            &'a self,
            owners: &'a [AccountNumber],
            limit: usize,
        ) -> StoreFut<'a, Vec<(AccountNumber, Vec<MessageId>)>> {
            Box::pin(async move {
                let mut queues = Vec::new();
                for owner in owners {
                    let page = self.waiting(*owner, MessageId(0), limit).await?;
                    if !page.is_empty() {
                        queues.push((*owner, page.iter().map(|message| message.id).collect()));
                    }
                }
                Ok(queues)
            })
        };
        /// Returns the length of the owner's queue. After the first call for an owner, the count comes
        /// from memory.
        #[forward(QueueLength(owner))]
        fn count_queued<'a>(&'a self, owner: AccountNumber) -> StoreFut<'a, u64>;
        /// Like `count_queued`, but may miss the latest writes of other nodes. It is cheap enough to
        /// call for every message to an offline account.
        #[forward(QueueEstimate(owner))]
        fn estimate_queued<'a>(&'a self, owner: AccountNumber) -> StoreFut<'a, u64> {
            self.count_queued(owner)
        };
        /// Removes a message from the owner's queue, because a session has acknowledged it. Unknown
        /// messages are ignored.
        ///
        /// The call does not block. Reads reflect it immediately, but it is written to disk slightly
        /// later, so a crash may duplicate a message but never loses one
        /// (delivery: waits-until-acknowledged).
        fn acknowledged(&self, owner: AccountNumber, id: MessageId);
        /// Returns the messages that were acknowledged on this node but that other nodes still see as
        /// queued. Empty if the store is not shared.
        fn unwritten_acks(&self, owner: AccountNumber) -> Vec<MessageId>;
    }
}
