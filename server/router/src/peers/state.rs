//! What this node knows of the others, and what is under way between them.

use std::sync::{Arc, OnceLock, Weak};

use super::commands::CommandHandler;
use super::node_down::ValidBoots;
use super::readiness::DrainState;
use super::remote_iqs::RemoteIqs;
use super::remote_presence::RemotePresence;
use super::requests::PendingRequests;
use super::resync_queue::ResyncQueue;
use super::retry_queue::RetryQueue;
use super::send_fence::SendFence;
use super::session_transfer::IncomingTransfers;

#[derive(Default)]
pub struct PeerState {
    /// Whether this node takes clients.
    pub drain: DrainState,
    /// Does the commands that are sent to this node.
    pub commands: OnceLock<Weak<dyn CommandHandler>>,
    /// Requests that await replies.
    pub(super) requests: PendingRequests,
    /// IQs that went to other nodes.
    pub(crate) iqs: RemoteIqs,
    /// Messages that links did not take.
    pub(super) retry_queue: Arc<RetryQueue>,
    /// Accounts that are read again, since changes were missed.
    pub(super) resync_queue: ResyncQueue,
    /// The boots under which other nodes may show presence.
    pub(super) valid_boots: ValidBoots,
    /// Sessions of other nodes that clients here see.
    pub presence: Arc<RemotePresence>,
    /// Held from looking for sessions until their links have the stanza.
    pub(crate) fence: SendFence,
    /// Sessions of other nodes on their way here.
    pub(super) transfers: IncomingTransfers,
}
