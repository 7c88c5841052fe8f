//! A session: one resource of an account, from its bind to its end, over as many connections as it
//! takes.
//!
//! The session's task (`transport/c2s/task.rs`) takes out of its mailbox. Everybody else puts stanzas into it and
//! never waits on it. Every idle session carries all that is here: what few need is behind a pointer.

pub mod control;
mod delivery;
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
use std::sync::atomic::{AtomicU8, AtomicU16, AtomicU64, Ordering};
use std::sync::{Arc, OnceLock};

use arc_swap::ArcSwapOption;
use cluster::SessionId;
use meerkat_base::time::Millis;
use meerkat_net::local_origin::LocalOrigin;
use meerkat_storage::{AccountNumber, MessageId};
use parking_lot::Mutex;
use tokio::sync::Notify;
use xmpp_core::sm::SmId;
use xmpp_core::{Jid, Stanza, Type};

use crate::account_cache::AccountInfo;
use control::SessionControl;
pub use delivery::{Addressing, Delivery};
use ids::Ids;
pub use inbound::Inbound;
pub use lists::Pushed;
use live_buffer::LiveBuffer;
pub use mailbox::{MailboxBounds, Put};
pub use registry::Sessions;
use transfer::Transfer;

/// Flags beside the bits of `Wants` and its lists: it has come here from another node; its client changes its
/// presence, and the table is about to be told.
const TRANSFERRED_IN: u16 = 256;
const CHANGES_PRESENCE: u16 = 512;
/// Its client retrieves offline messages itself (XEP-0013). A transfer to another node drops this flag.
const RETRIEVES_OFFLINE: u16 = 1024;
/// Its account has privacy lists (`privacy.rs`).
const HAS_PRIVACY_LISTS: u16 = 1 << 15;

/// So many sessions a session remembers that directed presence to it.
const DIRECTED_FROM: usize = 1024;
/// So many saved ids a session remembers as given (delivery: never-twice).
const REMEMBERED_IDS: usize = 1024;

pub struct Session {
    pub jid: Jid,
    pub id: SessionId,
    pub account: AccountNumber,
    pub opened: Millis,
    /// Its account, replaced whenever that changes (`set_info`): whom it blocks and who sees its presence is asked
    /// for each presence that comes or goes. None: it cannot be told now, and nothing is shown.
    pub info: ArcSwapOption<AccountInfo>,
    /// Held while this session's presence is read or changed and told to others, so that nobody is told
    /// of an older one behind a newer one.
    pub presence_lock: Mutex<()>,
    /// The last connection's peer and whether it is encrypted, for the operator.
    pub client: Mutex<ClientConnection>,
    /// Milliseconds (the clock's) at which the client last sent anything.
    last_heard: AtomicU64,
    /// Between the connection's reader and the session's task.
    pub control: SessionControl,
    /// The stanzas on their way from the client.
    pub inbound: Inbound,
    /// `Wants`, and what is known of their lists (`lists.rs`); two more.
    flags: AtomicU16,
    /// Pages of an archive that wait for room in the mailbox.
    pages: AtomicU8,
    /// The id by which it can be resumed, once stream management was enabled with resumption.
    pub sm_id: OnceLock<Box<SmId>>,
    bounds: MailboxBounds,
    state: Mutex<State>,
    /// Wakes the session's task: there is mail, an end, an acknowledgement that is due, a new connection.
    pub wake: Notify,
}

#[derive(Debug, Clone)]
pub struct ClientConnection {
    pub address: SocketAddr,
    pub encrypted: bool,
    /// Set for WebSocket and BOSH over plain HTTP at localhost.
    pub local_origin: Option<LocalOrigin>,
    /// `SCRAM-SHA-1-PLUS` and the like.
    pub mechanism: &'static str,
}

/// What a session has asked for. Bits, because every idle session carries them.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[repr(u8)]
pub enum Wants {
    /// It fetched the roster: pushes come to it (RFC 6121 section 2.2).
    Roster = 1,
    /// It fetched the block list (XEP-0191 section 3.3).
    Blocklist = 2,
    /// Carbon copies (XEP-0280).
    Carbons = 4,
    /// It has sent its first presence.
    Presence = 8,
}

/// Why a session ends.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum End {
    /// The client closed the stream.
    Closed,
    /// The connection broke and nothing could resume it (in time).
    Lost,
    /// Another session took its full address.
    Replaced,
    /// An operator ended it.
    Kicked,
    /// Its account was removed.
    Removed,
    /// Its mailbox was full.
    Slow(Full),
    /// The client broke the protocol; the stream was told.
    Failed,
    /// Its domain is no longer served.
    HostGone,
    /// The server stops.
    Shutdown,
    /// The outcome of one of its stanzas is unknown (delivery: unanswered-commit).
    InDoubt,
    /// The database has lost changes of the roster that its client knows (delivery: unique-identifiers).
    RolledBack,
}

/// What became of the senders that a session remembers to have directed presence to it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DirectedChange {
    Added,
    Removed,
    None,
}

/// Which bound of a mailbox is reached.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Full {
    Stanzas,
    Bytes,
}

/// A page of an archive that waits for room in its session's mailbox.
pub struct WaitingPage(Arc<Session>);

impl Drop for WaitingPage {
    fn drop(&mut self) {
        self.0.pages.fetch_sub(1, Ordering::Relaxed);
    }
}

#[derive(Default)]
struct State {
    /// The mailbox.
    queue: VecDeque<Arc<Delivery>>,
    /// Places in it that are kept for what is being read.
    kept_places: usize,
    presence: Option<OwnPresence>,
    /// The counter of the roster's version up to which the client has been told of each change.
    pushed_roster: u64,
    /// Its account with the block list that its client has been told of.
    pushed_blocks: Option<Arc<AccountInfo>>,
    /// Its account before a change of privacy lists to which its presence has not been adjusted yet.
    before_privacy_change: Option<Arc<AccountInfo>>,
    /// Who was sent directed presence, to be told of the end (RFC 6121 section 4.6).
    #[allow(
        clippy::box_collection,
        reason = "a pointer in every session that directs none"
    )]
    directed: Option<Box<HashSet<Jid>>>,
    /// Sessions that directed presence to this one, which is told when their node dies.
    #[allow(
        clippy::box_collection,
        reason = "a pointer in every session that is sent none"
    )]
    directed_from: Option<Box<HashSet<Jid>>>,
    /// Saved ids that were given to this session, and those of them that it has not taken.
    delivered_ids: Ids,
    unacknowledged_ids: Ids,
    backlog: Backlog,
    /// It is on its way to another node, or from one.
    transfer: Option<Box<Transfer>>,
    end: Option<End>,
    /// Why, in an operator's words.
    #[allow(clippy::box_collection, reason = "a thin pointer in every session")]
    end_reason: Option<Box<String>>,
}

/// The presence a session broadcast last.
#[derive(Clone)]
pub struct OwnPresence {
    pub stanza: Arc<Stanza>,
    pub priority: i8,
}

/// Where a session is with its account's backlog. Messages that come meanwhile are not to overtake it.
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
    /// It is to be read, and nobody does so yet. Saved messages wait in the buffer, others pass.
    Expected { live: LiveBuffer, again: bool },
    /// Messages wait in the buffer. `again`: some had no room there, so that the store is to be read once more.
    Reading { live: LiveBuffer, again: bool },
    /// The store will be asked once more. Saved messages wait there, others pass.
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

/// Messages that may stand behind a backlog, if they weigh no more than half a mailbox. More only wait in the store.
const BEHIND_BACKLOG: usize = 1024;

impl Session {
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
            last_heard: AtomicU64::new(opened),
            control: SessionControl::default(),
            inbound: Inbound::default(),
            flags: AtomicU16::new(0),
            pages: AtomicU8::new(0),
            sm_id: OnceLock::new(),
            bounds,
            state: Mutex::default(),
            wake: Notify::new(),
        })
    }

    pub fn wants(&self, what: Wants) -> bool {
        self.flags.load(Ordering::Relaxed) & what as u16 != 0
    }

    pub fn set_wants(&self, what: Wants, wanted: bool) {
        match wanted {
            true => self.flags.fetch_or(what as u16, Ordering::Relaxed),
            false => self.flags.fetch_and(!(what as u16), Ordering::Relaxed),
        };
    }

    /// Until that is over nobody else tells the table of its presence.
    pub fn set_changes_presence(&self, changes: bool) {
        match changes {
            true => self.flags.fetch_or(CHANGES_PRESENCE, Ordering::SeqCst),
            false => self.flags.fetch_and(!CHANGES_PRESENCE, Ordering::SeqCst),
        };
    }

    pub fn changes_presence(&self) -> bool {
        self.flags.load(Ordering::SeqCst) & CHANGES_PRESENCE != 0
    }

    pub fn set_retrieves_offline(&self) {
        self.flags.fetch_or(RETRIEVES_OFFLINE, Ordering::Relaxed);
    }

    pub fn retrieves_offline(&self) -> bool {
        self.flags.load(Ordering::Relaxed) & RETRIEVES_OFFLINE != 0
    }

    /// All that it has asked for, as bits.
    pub fn all_wants(&self) -> u8 {
        const ALL: u8 = Wants::Roster as u8
            | Wants::Blocklist as u8
            | Wants::Carbons as u8
            | Wants::Presence as u8;
        self.flags.load(Ordering::Relaxed) as u8 & ALL
    }

    /// A page is about to wait for room in the mailbox; not where `limit` of them do.
    pub fn begin_page(self: &Arc<Self>, limit: u8) -> Option<WaitingPage> {
        let more = |pages: u8| (pages < limit).then_some(pages + 1);
        let begun = self
            .pages
            .fetch_update(Ordering::Relaxed, Ordering::Relaxed, more);
        begun.is_ok().then(|| WaitingPage(self.clone()))
    }

    /// Its account as it is now; none where that cannot be read.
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

    /// The presence it broadcast last; `None` before its first and behind an unavailable one.
    pub fn presence(&self) -> Option<OwnPresence> {
        self.state.lock().presence.clone()
    }

    pub fn set_presence(&self, presence: Option<OwnPresence>) {
        self.state.lock().presence = presence;
    }

    pub fn is_available(&self) -> bool {
        self.state.lock().presence.is_some()
    }

    /// Remembers (or forgets) that `to` was sent directed presence. False when `limit` are remembered.
    pub fn set_directed(&self, to: &Jid, available: bool, limit: usize) -> bool {
        let mut state = self.state.lock();
        if !available {
            state.directed.as_mut().map(|d| d.remove(to));
            return true;
        }
        let directed = state.directed.get_or_insert_default();
        directed.contains(to) || (directed.len() < limit && directed.insert(to.clone()))
    }

    /// Whom it sent directed presence.
    pub fn directed(&self) -> Vec<Jid> {
        self.state
            .lock()
            .directed
            .as_ref()
            .map(|d| d.iter().cloned().collect())
            .unwrap_or_default()
    }

    pub fn has_directed(&self, to: &Jid) -> bool {
        self.state
            .lock()
            .directed
            .as_ref()
            .is_some_and(|d| d.contains(to))
    }

    /// Forgets those of them that `which` names, and says which these are.
    pub fn forget_directed(&self, which: impl Fn(&Jid) -> bool) -> Vec<Jid> {
        let mut state = self.state.lock();
        let Some(directed) = state.directed.as_mut() else {
            return Vec::new();
        };
        directed.extract_if(|jid| which(jid)).collect()
    }

    /// Presence that a session of another node directed to this one: its sender is remembered, or forgotten.
    pub fn record_directed_from(&self, stanza: &Stanza) -> DirectedChange {
        let Some(from) = stanza.from.as_ref().filter(|from| from.is_full()) else {
            return DirectedChange::None;
        };
        let mut state = self.state.lock();
        match stanza.type_ {
            Type::None => {
                let directed = state.directed_from.get_or_insert_default();
                match directed.len() < DIRECTED_FROM && directed.insert(from.clone()) {
                    true => DirectedChange::Added,
                    false => DirectedChange::None,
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

    /// Who directed presence to it.
    pub fn directed_from(&self) -> Vec<Jid> {
        self.state
            .lock()
            .directed_from
            .as_ref()
            .map(|d| d.iter().cloned().collect())
            .unwrap_or_default()
    }

    /// Forgets those of them that `which` names, and says which these are.
    pub fn forget_directed_from(&self, which: impl Fn(&Jid) -> bool) -> Vec<Jid> {
        let mut state = self.state.lock();
        let Some(directed) = state.directed_from.as_mut() else {
            return Vec::new();
        };
        directed.extract_if(|jid| which(jid)).collect()
    }

    /// Whom it sent directed presence, forgotten by this.
    pub fn take_directed(&self) -> Vec<Jid> {
        self.state
            .lock()
            .directed
            .take()
            .map(|d| d.into_iter().collect())
            .unwrap_or_default()
    }

    /// Ends the session: nothing is put into it any more, its task disposes of what is in it.
    /// The first reason stands. True when this call ended it.
    pub fn end(&self, end: End) -> bool {
        let ended = {
            let mut state = self.state.lock();
            let first = state.end.is_none();
            state.end.get_or_insert(end);
            first
        };
        self.wake_for_end();
        ended
    }

    /// Ends it for an operator, whose reason the client is told.
    pub fn kick(&self, reason: Option<&str>) -> bool {
        {
            let mut state = self.state.lock();
            if state.end.is_none() {
                state.end_reason = reason.map(|reason| Box::new(reason.to_owned()));
            }
        }
        self.end(End::Kicked)
    }

    /// Ends it for this reason, with an operator's words if there are any.
    pub fn end_with(&self, end: End, reason: Option<&str>) -> bool {
        match end {
            End::Kicked => self.kick(reason),
            end => self.end(end),
        }
    }

    /// The reason that `kick` was given.
    pub fn end_reason(&self) -> Option<String> {
        self.state.lock().end_reason.as_deref().cloned()
    }

    pub fn ended(&self) -> Option<End> {
        self.state.lock().end
    }

    pub fn is_connected(&self) -> bool {
        !self.control.is_hibernating() && self.ended().is_none()
    }

    pub fn last_heard(&self) -> Millis {
        self.last_heard.load(Ordering::Relaxed)
    }

    pub fn heard(&self, now: Millis) {
        self.last_heard.store(now, Ordering::Relaxed);
    }

    /// The saved messages that it was given and has not taken yet.
    pub fn unacknowledged(&self) -> Vec<MessageId> {
        self.state.lock().unacknowledged_ids.all()
    }

    /// Does it hold this saved message, given and not yet taken?
    pub fn has_unacknowledged(&self, id: MessageId) -> bool {
        self.state.lock().unacknowledged_ids.contains(id)
    }
}
