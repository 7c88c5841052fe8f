//! Messages between the routers of cluster nodes. [`Peers`] sends them, and [`PeerReceiver`]
//! receives them.
//!
//! A stanza for sessions on several nodes is sent to each node once, in one peer message. A node's
//! peer messages arrive in the order in which they were sent (`cluster::MessageSender`), so the
//! stanzas that a session receives from another node also stay in order.

mod answer;
mod archive_check;
mod backlog_check;
mod cache_leases;
mod codec;
mod commands;
mod directed_presence;
mod early_viewers;
mod invalidation_audit;
mod missed_pushes;
mod node_down;
mod node_return;
mod orderly_stop;
mod presence_checks;
mod presence_exchange;
mod protocol;
mod readiness;
mod receive;
mod recent_accounts;
mod recent_transfers;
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
mod session_handover;
mod session_presence;
mod session_transfer;
mod snapshot_codec;
mod state;
mod table_barrier;
mod table_events;
#[cfg(test)]
mod tests;
mod transfer_presence;
mod unconfirmed_presence;
mod undelivered;

use std::sync::Arc;
use std::time::Duration;

use meerkat_base::task::NextStep;
use tokio::time::Instant;

use crate::Router;
pub(crate) use cache_leases::LEASE_MARGIN;
pub use commands::NodeCommand;
pub(crate) use commands::encode_command;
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
/// The interval of the jobs that are notified of their work.
const IDLE_INTERVAL: Duration = Duration::from_mins(1);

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

    /// Spawns the background jobs.
    pub(crate) fn spawn_jobs(self) {
        let (router, state) = (self.router, self.state());
        let job = |name| router.jobs().job(name).every(IDLE_INTERVAL).at_start();
        job("peer retry queue")
            .on(&state.retry_queue.begun)
            .spawn(router, retry_queue::drain);
        (router.jobs().job("cache lease"))
            .on(&state.leases.renewal_wanted)
            .spawn(router, cache_leases::renew);
        job("presence checks")
            .on(&state.presence.check_added)
            .spawn(router, presence_checks::run_due);
        job("early viewers")
            .on(&state.early_viewers.added)
            .spawn(router, early_viewers::forget_listed);
        job("presence corrections")
            .on(&state.unconfirmed_presence.added)
            .spawn(router, unconfirmed_presence::correct_outdated);
        job("invalidation audit").spawn_worker(router, invalidation_audit::Audit::default());
        job("missed pushes")
            .on(&state.missed_pushes.begun)
            .spawn(router, missed_pushes::run_due);
        job("recent accounts").spawn(router, |router: Arc<Router>| {
            router.peers.recent_transfers.prune();
            router.peers.recent_ends.prune();
            router.peers.unconfirmed_presence.moves.prune();
            std::future::ready(Ok(NextStep::Regular))
        });
    }

    fn state(self) -> &'a PeerState {
        &self.router.peers
    }
}

/// Pauses slightly beyond the next check, to batch the checks that are due at about the same time.
fn pause_until(next_check: Option<Instant>) -> NextStep {
    next_check.map_or(NextStep::Regular, |at| {
        let end = at + Duration::from_millis(100);
        NextStep::Pause(end.saturating_duration_since(Instant::now()))
    })
}
