//! A session: one resource of an account, from binding until its end, across any number of
//! connections.
//!
//! The session's task (`transport/src/c2s/task.rs`) drains its mailbox. All other tasks put stanzas
//! into it without waiting. Every idle session pays for all of this state, so rarely needed fields
//! are boxed.

mod access;
pub mod control;
mod counts;
mod delivery;
mod held_memory;
mod ids;
mod inbound;
mod lists;
mod live_buffer;
mod mailbox;
mod privacy;
mod registry;
#[cfg(test)]
mod testing;
pub mod transfer;

use std::collections::{HashSet, VecDeque};
use std::net::SocketAddr;
use std::num::NonZero;
use std::sync::atomic::{AtomicU16, AtomicU32, AtomicU64, Ordering};
use std::sync::{Arc, OnceLock};

use arc_swap::ArcSwapOption;
use cluster::SessionId;
use meerkat_base::task::Task;
use meerkat_base::time::Millis;
use meerkat_net::local_origin::LocalOrigin;
use meerkat_storage::{AccountNumber, MessageId};
use parking_lot::Mutex;
use tokio::sync::Notify;
use xmpp_core::sm::SmId;
use xmpp_core::{Jid, Stanza, Type};

use crate::access::SaltDigest;
use crate::account_cache::AccountInfo;
use access::AccessDetails;
use control::SessionControl;
pub use counts::OverlapKind;
pub use delivery::{Addressing, Delivery};
pub use held_memory::HeldMemory;
use ids::Ids;
pub use inbound::Inbound;
pub use lists::PushResult;
use live_buffer::LiveBuffer;
pub(crate) use mailbox::responses::report_wait_for_peer;
use mailbox::responses::{Closing, PendingResponses};
pub use mailbox::{MailboxBounds, PutResult};
pub use registry::Sessions;
use transfer::Transfer;

/// Flags that share a word with the bits of `Wants` and its lists. `TRANSFERRED_IN`: the session
/// came from another node. `CHANGES_PRESENCE`: the client is changing its presence, and the session
/// table is about to be updated.
const TRANSFERRED_IN: u16 = 256;
const CHANGES_PRESENCE: u16 = 512;
/// The client retrieves offline messages itself (XEP-0013).
const RETRIEVES_OFFLINE: u16 = 1024;
/// The session and its contacts may have missed each other's presence (`peers/presence_exchange.rs`).
const PRESENCE_OUTDATED: u16 = 1 << 11;
/// An operator has opened the session, so it does not depend on the account's password.
const OPERATORS: u16 = 1 << 13;
/// Output is held back until the session is verified (`access.rs`).
const WITHHELD: u16 = 1 << 14;
/// The account has privacy lists (`privacy.rs`).
const HAS_PRIVACY_LISTS: u16 = 1 << 15;

/// Maximum senders of directed presence that a session tracks.
const DIRECTED_FROM: usize = 1024;
/// Number of delivered message IDs that a session remembers (delivery: never-twice).
const REMEMBERED_IDS: usize = 1024;

/// A client session on this node.
pub struct Session {
    /// The bound full JID.
    pub jid: Jid,
    /// The session's ID in the session table.
    pub id: SessionId,
    /// The number of the session's account.
    pub account: AccountNumber,
    /// When the session was bound.
    pub opened: Millis,
    /// The account's data, replaced on every change (`set_info`), and checked for each incoming and
    /// outgoing presence. `None` if it could not be loaded, in which case presence is withheld.
    pub info: ArcSwapOption<AccountInfo>,
    /// Held while the session's presence is read or changed and then sent, so that older presence
    /// never follows newer.
    pub presence_lock: Mutex<()>,
    /// The peer address and encryption of the latest connection, for the operator.
    pub client: Mutex<ClientConnection>,
    /// When the client last sent anything, in milliseconds on the router's clock.
    last_activity: AtomicU64,
    /// Signals between the connection's reader and the session's task.
    pub control: SessionControl,
    /// The counters of stanzas from the client.
    pub inbound: Inbound,
    /// The sizes of the buffers outside the mailbox.
    pub held: HeldMemory,
    /// The bits of `Wants`, the state of their lists (`lists.rs`), and the flags defined above.
    flags: AtomicU16,
    /// The generation of the node's contact with its cluster in which the session was verified.
    verified: AtomicU32,
    /// The resumption ID, once stream management has been enabled with resumption.
    pub sm_id: OnceLock<Box<SmId>>,
    bounds: MailboxBounds,
    state: Mutex<State>,
    /// Wakes the session's task for a new stanza, the session's end, a due acknowledgement, or a
    /// new connection.
    pub wake: Notify,
}

/// The properties of a client's connection.
#[derive(Debug, Clone)]
pub struct ClientConnection {
    /// The client's IP address and port.
    pub address: SocketAddr,
    /// Whether the connection is encrypted.
    pub encrypted: bool,
    /// Set for WebSocket and BOSH over plain HTTP at localhost.
    pub local_origin: Option<LocalOrigin>,
    /// The SASL mechanism, such as `SCRAM-SHA-1-PLUS`.
    pub mechanism: &'static str,
}

/// The updates that a session has requested. Stored as bits, to keep idle sessions small.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[repr(u8)]
pub enum Wants {
    /// The client has fetched the roster, and receives roster pushes (RFC 6121 section 2.2).
    Roster = 1,
    /// The client has fetched the block list (XEP-0191 section 3.3).
    Blocklist = 2,
    /// Carbon copies (XEP-0280).
    Carbons = 4,
    /// The client has sent initial presence.
    Presence = 8,
}

/// Why a session ends.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum End {
    /// The client closed the stream.
    Closed,
    /// The connection broke, and the session was not resumed in time.
    Lost,
    /// Another session took the full JID, or an operator requested the same stream error.
    Replaced,
    /// An operator ended the session.
    Kicked,
    /// The account was removed.
    Removed,
    /// The mailbox was full.
    Slow(MailboxLimit),
    /// The client violated the protocol, and was sent a stream error.
    Failed,
    /// The domain is no longer served.
    HostGone,
    /// The server is shutting down.
    Shutdown,
    /// The outcome of one of the session's stanzas is unknown (delivery: unanswered-commit), or an
    /// outage has left its login or its messages incomplete (delivery: served-or-closed).
    InDoubt,
    /// The database has lost roster changes that the client has seen
    /// (delivery: unique-identifiers).
    RolledBack,
    /// The server is close to its memory budget (delivery: shedding-loses-nothing).
    Overloaded,
}

/// The change to a session's set of senders of directed presence.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DirectedChange {
    /// The sender was added.
    Added,
    /// The sender was removed.
    Removed,
    /// The set is unchanged.
    None,
}

/// The mailbox limit that was reached.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum MailboxLimit {
    /// The limit on the number of stanzas.
    Stanzas,
    /// The limit on the total size.
    Bytes,
}

#[derive(Default)]
struct State {
    /// The mailbox.
    queue: VecDeque<Arc<Delivery>>,
    /// Mailbox slots reserved for stanzas that are being read.
    reserved_slots: u16,
    /// The responses that wait for the client, while there are any.
    responses: Option<Box<PendingResponses>>,
    closing: Closing,
    presence: Option<OwnPresence>,
    /// The roster version counter up to which the client has received every change.
    pushed_roster: u64,
    /// The version of the account whose block list the client has.
    pushed_blocks: Option<Arc<AccountInfo>>,
    /// The account before a privacy list change that has not been applied to presence yet.
    before_privacy_change: Option<Arc<AccountInfo>>,
    /// The recipients of directed presence, which get unavailable presence when the session ends
    /// (RFC 6121 section 4.6).
    #[allow(
        clippy::box_collection,
        reason = "costs one pointer while the set is unused"
    )]
    directed: Option<Box<HashSet<Jid>>>,
    /// The sessions that sent directed presence to this one, for unavailable presence if their node
    /// fails.
    #[allow(
        clippy::box_collection,
        reason = "costs one pointer while the set is unused"
    )]
    directed_from: Option<Box<HashSet<Jid>>>,
    /// The saved messages delivered to this session. `unacknowledged_ids` has those not
    /// acknowledged yet.
    delivered_ids: Ids,
    unacknowledged_ids: Ids,
    /// The newest message that was delivered from the backlog.
    backlog_through: MessageId,
    backlog: Backlog,
    /// The time from which the next backlog read compares the session with its archive.
    missed_since: Option<NonZero<Millis>>,
    /// When the session last became willing.
    willing_at: Millis,
    /// Set during a transfer to or from another node.
    transfer: Option<Box<Transfer>>,
    /// The salt of the login's password. Many sessions need no other credentials.
    salt: Option<SaltDigest>,
    access: Option<Box<AccessDetails>>,
    end: Option<End>,
}

/// The presence that a session last broadcast.
#[derive(Clone)]
pub struct OwnPresence {
    /// The presence stanza.
    pub stanza: Arc<Stanza>,
    /// The value of its `<priority/>`, or 0 if it has none.
    pub priority: i8,
}

/// The state of backlog delivery for a session. Messages that arrive meanwhile must not overtake
/// the backlog.
///
/// ```text
///        expect            begin            the store cannot be read
/// Live --------> Expected -------> Reading <------------------------> StoreDown
///   \____________ begin ____________/ \____ end ____> Live
/// ```
#[derive(Default)]
enum Backlog {
    #[default]
    Live,
    /// The backlog is due, but not being read yet. Saved messages are buffered, and other stanzas
    /// pass.
    Expected { live: LiveBuffer, again: bool },
    /// Messages are buffered. `again` means that the store must be read again, as after a buffer
    /// overflow.
    Reading { live: LiveBuffer, again: bool },
    /// A read failed and will be retried. Saved messages stay in the store, and other stanzas pass.
    StoreDown { again: bool },
}

impl Backlog {
    fn reading() -> Backlog {
        Backlog::Reading {
            live: LiveBuffer::default(),
            again: false,
        }
    }

    fn live_buffer(&mut self) -> Option<&mut LiveBuffer> {
        match self {
            Backlog::Expected { live, .. } | Backlog::Reading { live, .. } => Some(live),
            Backlog::Live | Backlog::StoreDown { .. } => None,
        }
    }
}

/// Maximum messages buffered during a backlog, within half of the mailbox's bytes. Further saved
/// messages stay in the store.
const LIVE_BUFFER_STANZAS: usize = 1024;

impl Session {
    /// Creates an unavailable session with an empty mailbox, and no account data yet.
    pub fn new(
        jid: Jid,
        id: SessionId,
        account: AccountNumber,
        opened: Millis,
        peer: ClientConnection,
        bounds: MailboxBounds,
    ) -> Arc<Session> {
        Arc::new(Session {
            jid,
            id,
            account,
            opened,
            info: ArcSwapOption::empty(),
            presence_lock: Mutex::new(()),
            client: Mutex::new(peer),
            last_activity: AtomicU64::new(opened),
            control: SessionControl::default(),
            inbound: Inbound::default(),
            held: HeldMemory::default(),
            flags: AtomicU16::new(0),
            verified: AtomicU32::new(0),
            sm_id: OnceLock::new(),
            bounds,
            state: Mutex::default(),
            wake: Notify::new(),
        })
    }

    /// Returns whether the flag is set.
    pub fn wants(&self, what: Wants) -> bool {
        self.flags.load(Ordering::Relaxed) & what as u16 != 0
    }

    /// Sets or clears the flag.
    pub fn set_wants(&self, what: Wants, wanted: bool) {
        if wanted {
            self.flags.fetch_or(what as u16, Ordering::Relaxed)
        } else {
            self.flags.fetch_and(!(what as u16), Ordering::Relaxed)
        };
    }

    /// Marks the client's presence change as in progress. Meanwhile no other task writes the
    /// session's presence to the session table.
    pub fn set_changes_presence(&self, changes: bool) {
        if changes {
            self.flags.fetch_or(CHANGES_PRESENCE, Ordering::SeqCst)
        } else {
            self.flags.fetch_and(!CHANGES_PRESENCE, Ordering::SeqCst)
        };
    }

    /// Returns whether the client's presence change is in progress.
    pub fn changes_presence(&self) -> bool {
        self.flags.load(Ordering::SeqCst) & CHANGES_PRESENCE != 0
    }

    /// Records that the client retrieves offline messages itself (XEP-0013).
    pub fn set_retrieves_offline(&self) {
        self.flags.fetch_or(RETRIEVES_OFFLINE, Ordering::Relaxed);
    }

    /// Returns whether the client retrieves offline messages itself (XEP-0013).
    pub fn retrieves_offline(&self) -> bool {
        self.flags.load(Ordering::Relaxed) & RETRIEVES_OFFLINE != 0
    }

    /// Records that the session and its contacts may have missed each other's presence.
    pub(crate) fn mark_presence_outdated(&self) {
        self.flags.fetch_or(PRESENCE_OUTDATED, Ordering::SeqCst);
    }

    /// Returns whether they may have, and clears the mark. The caller must repair that.
    pub fn take_presence_outdated(&self) -> bool {
        self.flags.fetch_and(!PRESENCE_OUTDATED, Ordering::SeqCst) & PRESENCE_OUTDATED != 0
    }

    /// Returns all `Wants` flags as bits.
    pub fn all_wants(&self) -> u8 {
        const ALL: u8 = Wants::Roster as u8
            | Wants::Blocklist as u8
            | Wants::Carbons as u8
            | Wants::Presence as u8;
        self.flags.load(Ordering::Relaxed) as u8 & ALL
    }

    /// Replaces the account's data; pass `None` if it could not be loaded. Ends the session if a
    /// database rollback has invalidated it.
    pub fn set_info(&self, now: Option<Arc<AccountInfo>>) {
        if let Some(end) = now.as_deref().and_then(|now| self.end_after_rollback(now)) {
            self.info.store(None);
            self.end(end);
            return;
        }
        let mut state = self.state.lock();
        let is_told = |told: &Arc<AccountInfo>| {
            !self.wants(Wants::Blocklist)
                || now.as_ref().is_some_and(|now| now.blocked == told.blocked)
        };
        if now.is_some() && state.pushed_blocks.as_ref().is_none_or(is_told) {
            state.pushed_blocks = now.clone();
        }
        if let Some(now) = &now {
            self.record_privacy(&mut state, now);
        }
        self.info.store(now);
    }

    /// Returns the presence last broadcast, or `None` while the session is unavailable.
    pub fn presence(&self) -> Option<OwnPresence> {
        self.state.lock().presence.clone()
    }

    /// Stores the session's presence, or `None` for unavailable. Does not broadcast it.
    pub fn set_presence(&self, presence: Option<OwnPresence>) {
        self.state.lock().presence = presence;
    }

    /// Returns whether the session is available, with any priority.
    pub fn is_available(&self) -> bool {
        self.state.lock().presence.is_some()
    }

    /// Returns whether the session is available with a non-negative priority.
    pub fn is_willing(&self) -> bool {
        let state = self.state.lock();
        state.presence.as_ref().is_some_and(|it| it.priority >= 0)
    }

    /// Returns the time since which messages to the bare JID are also for this session.
    pub fn willing_at(&self) -> Millis {
        self.state.lock().willing_at.max(self.opened)
    }

    /// Records that time.
    pub fn set_willing_at(&self, time: Millis) {
        self.state.lock().willing_at = time;
    }

    /// Adds `to` to the recipients of directed presence, or removes it if `available` is false.
    /// Returns `false` if `limit` is reached.
    pub fn set_directed(&self, to: &Jid, available: bool, limit: usize) -> bool {
        let mut state = self.state.lock();
        if !available {
            state.directed.as_mut().map(|d| d.remove(to));
            return true;
        }
        let directed = state.directed.get_or_insert_default();
        directed.contains(to) || (directed.len() < limit && directed.insert(to.clone()))
    }

    /// Returns the recipients of the session's directed presence.
    pub fn directed(&self) -> Vec<Jid> {
        self.state
            .lock()
            .directed
            .as_ref()
            .map_or_default(|d| d.iter().cloned().collect())
    }

    /// Returns whether the session has sent directed presence to exactly this JID.
    pub fn has_directed(&self, to: &Jid) -> bool {
        self.state
            .lock()
            .directed
            .as_ref()
            .is_some_and(|d| d.contains(to))
    }

    /// Removes and returns the recipients of directed presence that `which` selects.
    pub fn forget_directed(&self, which: impl Fn(&Jid) -> bool) -> Vec<Jid> {
        let mut state = self.state.lock();
        let Some(directed) = state.directed.as_mut() else {
            return Vec::new();
        };
        directed.extract_if(|jid| which(jid)).collect()
    }

    /// Adds or removes the sender of directed presence from a session on another node.
    pub fn record_directed_from(&self, stanza: &Stanza) -> DirectedChange {
        let Some(from) = stanza.from.as_ref().filter(|from| from.is_full()) else {
            return DirectedChange::None;
        };
        let mut state = self.state.lock();
        match stanza.type_ {
            Type::None => {
                let directed = state.directed_from.get_or_insert_default();
                if directed.len() < DIRECTED_FROM && directed.insert(from.clone()) {
                    DirectedChange::Added
                } else {
                    DirectedChange::None
                }
            }
            Type::Unavailable => {
                let was_there = state
                    .directed_from
                    .as_mut()
                    .is_some_and(|directed| directed.remove(from));
                state.directed_from.take_if(|directed| directed.is_empty());
                if was_there {
                    DirectedChange::Removed
                } else {
                    DirectedChange::None
                }
            }
            _ => DirectedChange::None,
        }
    }

    /// Returns the sessions that sent directed presence to this one.
    pub fn directed_from(&self) -> Vec<Jid> {
        self.state
            .lock()
            .directed_from
            .as_ref()
            .map_or_default(|d| d.iter().cloned().collect())
    }

    /// Removes and returns the senders of directed presence that `which` selects.
    pub fn forget_directed_from(&self, which: impl Fn(&Jid) -> bool) -> Vec<Jid> {
        let mut state = self.state.lock();
        let Some(directed) = state.directed_from.as_mut() else {
            return Vec::new();
        };
        directed.extract_if(|jid| which(jid)).collect()
    }

    /// Removes and returns all recipients of the session's directed presence.
    pub fn take_directed(&self) -> Vec<Jid> {
        self.state
            .lock()
            .directed
            .take()
            .map_or_default(|d| d.into_iter().collect())
    }

    /// Ends the session: it accepts no more stanzas, and its task processes those that remain. The
    /// first cause is kept. Returns whether this call ended the session.
    pub fn end(&self, end: End) -> bool {
        let ended = {
            let mut state = self.state.lock();
            let first = state.end.is_none();
            state.end.get_or_insert(end);
            first
        };
        if matches!(end, End::Kicked | End::Removed | End::HostGone) {
            self.revoke();
        }
        self.wake_for_end();
        ended
    }

    /// Ends the session for an operator. The client is sent `reason`.
    pub fn kick(&self, reason: Option<&str>) -> bool {
        self.end_with(End::Kicked, reason)
    }

    /// Ends the session with this cause. The client is sent `reason` only for `End::Kicked` and
    /// `End::Replaced`.
    pub fn end_with(&self, end: End, reason: Option<&str>) -> bool {
        {
            let mut state = self.state.lock();
            if let Some(reason) = reason.filter(|_| state.end.is_none()) {
                state.access.get_or_insert_default().end_reason = Some(reason.to_owned());
            }
        }
        self.end(end)
    }

    /// Returns the reason that was passed to `kick` or `end_with`.
    pub fn end_reason(&self) -> Option<String> {
        self.state.lock().access.as_ref()?.end_reason.clone()
    }

    /// Spawns work without which the session would hang, so that a panic in it ends the session.
    pub(crate) fn spawn_part(
        self: &Arc<Self>,
        name: &'static str,
        work: impl Future<Output = ()> + Send + 'static,
    ) {
        let session = self.clone();
        let work = Task::isolated(name).catch(Box::pin(work));
        Task::isolated("session").spawn(async move {
            if work.await.is_err() {
                session.end(End::Lost);
            }
        });
    }

    /// Returns why the session ended, or `None` if it has not.
    pub fn ended(&self) -> Option<End> {
        self.state.lock().end
    }

    /// Returns whether the session is neither hibernating nor ended.
    pub fn is_connected(&self) -> bool {
        !self.control.is_hibernating() && self.ended().is_none()
    }

    /// Returns when the client last sent anything.
    pub fn last_activity(&self) -> Millis {
        self.last_activity.load(Ordering::Relaxed)
    }

    /// Records activity from the client at `now`.
    pub fn record_activity(&self, now: Millis) {
        self.last_activity.store(now, Ordering::Relaxed);
    }

    /// Returns the saved messages that the session has received but not acknowledged.
    pub fn unacknowledged(&self) -> Vec<MessageId> {
        self.state.lock().unacknowledged_ids.all()
    }

    /// Like `unacknowledged`, but only the IDs above `after`, in order.
    pub(crate) fn unacknowledged_after(&self, after: MessageId) -> Vec<MessageId> {
        self.state.lock().unacknowledged_ids.above(after)
    }

    /// Returns whether the session has received this saved message but not acknowledged it.
    pub fn has_unacknowledged(&self, id: MessageId) -> bool {
        self.state.lock().unacknowledged_ids.contains(id)
    }

    /// Returns whether the session can be resumed with this stream management ID.
    pub(crate) fn has_sm_id(&self, id: &SmId) -> bool {
        self.sm_id.get().is_some_and(|known| **known == *id)
    }
}
