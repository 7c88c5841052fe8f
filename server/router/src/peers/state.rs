//! State about other nodes, and operations in flight between them and this node.

use std::sync::atomic::AtomicBool;

use super::cache_leases::CacheLeases;
use super::commands::CommandHandlers;
use super::early_viewers::EarlyViewers;
use super::missed_pushes::MissedPushes;
use super::node_down::ValidBoots;
use super::orderly_stop::StopNotices;
use super::readiness::DrainState;
use super::recent_accounts::RecentAccounts;
use super::remote_iqs::RemoteIqs;
use super::remote_presence::RemotePresence;
use super::requests::PendingRequests;
use super::resync_queue::ResyncQueue;
use super::retry_queue::RetryQueue;
use super::send_fence::SendFence;
use super::session_handover::Adoptions;
use super::session_transfer::IncomingTransfers;
use super::table_barrier::TableBarrier;
use super::unconfirmed_presence::UnconfirmedPresence;

/// The router's state for communicating with other nodes.
#[derive(Default)]
pub(crate) struct PeerState {
    /// Whether this node accepts clients.
    pub(super) drain: DrainState,
    /// Whether this node cannot serve clients at the moment.
    pub(super) is_out_of_service: AtomicBool,
    /// Whether this process has waited too long for its first join.
    pub(super) is_join_overdue: AtomicBool,
    /// Executes the commands sent to this node.
    pub(super) commands: CommandHandlers,
    /// The leases that this node has granted, and the one that it holds.
    pub(super) leases: CacheLeases,
    /// Requests that await replies.
    pub(super) requests: PendingRequests,
    /// IQ requests sent to other nodes.
    pub(super) iqs: RemoteIqs,
    /// Messages that links did not accept.
    pub(super) retry_queue: RetryQueue,
    /// Accounts whose local sessions may have missed a push.
    pub(super) missed_pushes: MissedPushes,
    /// Accounts to reload because their changes were missed.
    pub(super) resync_queue: ResyncQueue,
    /// The boots with which presence from other nodes is accepted.
    pub(super) valid_boots: ValidBoots,
    /// The nodes that have announced their stop.
    pub(super) stop_notices: StopNotices,
    /// Sessions on other nodes that local clients see as available.
    pub(super) presence: RemotePresence,
    /// Presence of other nodes' sessions that may be outdated.
    pub(super) unconfirmed_presence: UnconfirmedPresence,
    /// Sessions on other nodes that the session table may not list as available yet.
    pub(super) early_viewers: EarlyViewers,
    /// Accounts with a session that has just been transferred to or from this node. They are added
    /// before the session table can record the transfer.
    pub(super) recent_transfers: RecentAccounts,
    /// Accounts that have just lost a session, which may have acknowledged messages before.
    pub(super) recent_ends: RecentAccounts,
    /// Held from a session lookup until the stanza is on a link.
    pub(super) fence: SendFence,
    /// Shows when the session table is current.
    pub(super) table_barrier: TableBarrier,
    /// Sessions being transferred to this node.
    pub(super) transfers: IncomingTransfers,
    /// Sessions being handed over to this node.
    pub(super) adoptions: Adoptions,
}
