//! Messages between the routers of cluster nodes. [`Peers`] sends them, and [`PeerReceiver`]
//! receives them.
//!
//! A stanza for sessions on several nodes is sent to each node once, in one peer message. A node's
//! peer messages arrive in the order in which they were sent (`cluster::MessageSender`), so the
//! stanzas that a session receives from another node also stay in order.

mod answer;
mod backlog_check;
mod codec;
mod commands;
mod directed_presence;
mod invalidation_audit;
mod missed_pushes;
mod node_down;
mod node_return;
mod orderly_stop;
mod presence_checks;
mod protocol;
mod readiness;
mod receive;
mod remote_iqs;
mod remote_presence;
mod request_codec;
mod requests;
mod resync_queue;
mod retry_queue;
mod send;
mod send_fence;
mod server_runtime;
mod session_details;
mod session_presence;
mod session_transfer;
mod snapshot_codec;
mod state;
mod table_barrier;
mod table_events;
#[cfg(test)]
mod tests;
mod transfer_presence;
mod undelivered;

use std::sync::Arc;
use std::time::Duration;

use meerkat_base::task::Task;

use crate::Router;
pub use commands::{CommandHandler, GeneratedKey, NodeCommand};
pub use orderly_stop::Departure;
pub use protocol::{
    Audience, PeerMessage, PeerReply, PeerRequest, PushTransition, RemoteDelivery, SessionNumber,
};
pub use readiness::{Drain, Readiness};
pub use receive::PeerReceiver;
pub(crate) use requests::PeerInvalidation;
pub(crate) use send::RemoteSessions;
pub use server_runtime::on_server_runtime;
pub use session_details::{
    DESCRIBE_BATCH_SIZE, DetailsLookup, KickResult, RemoteDetails, SessionDetails,
};
pub use session_presence::{PresenceChange, PresenceOutcome, SessionStatus};
pub use session_transfer::ReceivedSession;
pub(crate) use state::PeerState;

/// Timeout for another node to carry out a request and reply.
pub const PEER_REQUEST_TIMEOUT: Duration = Duration::from_secs(5);

/// The part of a router that deals with the other nodes of its cluster: messages, requests, session
/// transfers, and recovery from node failures.
///
/// It only borrows the router, so it costs nothing to create or to copy.
#[derive(Clone, Copy)]
pub struct Peers<'a> {
    router: &'a Arc<Router>,
}

impl<'a> Peers<'a> {
    #[inline]
    pub(crate) fn of(router: &'a Arc<Router>) -> Peers<'a> {
        Peers { router }
    }

    /// Spawns the background tasks, which end when the router is dropped.
    pub(crate) fn spawn_tasks(self) {
        let router = || Arc::downgrade(self.router);
        Task::job("peer retry queue").spawn(retry_queue::run(router()));
        Task::job("presence checks").spawn(presence_checks::run(router()));
        Task::job("invalidation audit").spawn(invalidation_audit::run(router()));
        Task::job("missed pushes").spawn(missed_pushes::run(router()));
    }

    fn state(self) -> &'a PeerState {
        &self.router.peers
    }
}
