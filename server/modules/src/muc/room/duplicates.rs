//! Detects duplicate requests. They come from a replica that reattaches, or from a client that
//! resends its unacknowledged messages on a new session (delivery: room-survives, client-retry).

use std::sync::LazyLock;

use ahash::{HashMap, HashSet};
use meerkat_base::time::Millis;
use meerkat_router::removal::tombstone::without_content;
use meerkat_router::{RETRY_MAX_AGE, retry_fingerprint};
use meerkat_services::conversation::reference::is_tombstone;
use meerkat_storage::archive::{ArchiveFilter, PageEnd};
use meerkat_storage::{RemoteJidHash, StoreError};
use xmpp_core::{BareJid, Stanza, StanzaError};

use super::{Room, Tenure};
use crate::muc::affiliation::Affiliation;
use crate::muc::log::{Message, RequestId};
use crate::muc::store_unavailable;
use crate::muc::wire::{Action, Request};

/// Messages searched for a client's retry: twice as many as one session can have unacknowledged by
/// default.
const CLIENT_RETRY_MESSAGES: usize = 128;
/// Messages searched for a replica's retry: more than one sender can have in flight.
const REPLICA_RETRY_MESSAGES: usize = 2_048;
/// Allows for the sender's other sessions, on nodes whose clocks differ.
const MARGIN: Millis = 15_000;
/// How long a sender's latest messages are cached. Every message in the first minute of a session
/// may be a retry, and would otherwise need a read.
const CACHED_FOR: Millis = 60_000;
/// Maximum number of messages that a room caches, for all senders. A sender counts as one more.
const CACHED_MESSAGES: usize = 8 * REPLICA_RETRY_MESSAGES;

/// The latest archived messages of the senders that may be retrying. It stays complete because only
/// the room's task adds to the archive: once another has claimed the room, this one cannot save.
#[derive(Default)]
pub struct RecentMessagesBySender {
    senders: HashMap<BareJid, RecentMessages>,
    /// Counts towards `CACHED_MESSAGES`. Replaced entries stay counted until the next expiry.
    size: usize,
}

#[derive(Default)]
struct RecentMessages {
    /// The time of the request for which the archive was read. An earlier request may need older
    /// messages.
    time: Millis,
    requests: HashSet<RequestId>,
    fingerprints: HashSet<u64>,
    /// The fingerprints of tombstones, by `identity_of`.
    removed: HashSet<u64>,
}

impl RecentMessagesBySender {
    /// Records a message that the room has saved.
    pub fn record(&mut self, message: &Message) {
        if let Some(latest) = self.senders.get_mut(&message.sender.bare()) {
            latest.add(message);
            self.size += 1;
        }
        if self.size > CACHED_MESSAGES {
            self.clear();
        }
    }

    pub fn expire(&mut self, now: Millis) {
        self.senders
            .retain(|_, latest| latest.time.abs_diff(now) < CACHED_FOR);
        self.senders.shrink_to_fit();
        self.size = self.senders.values().map(RecentMessages::size).sum();
    }

    pub fn clear(&mut self) {
        *self = RecentMessagesBySender::default();
    }

    fn find(&self, sender: &BareJid, time: Millis) -> Option<&RecentMessages> {
        self.senders
            .get(sender)
            .filter(|latest| latest.time <= time)
    }

    fn insert(&mut self, sender: BareJid, latest: RecentMessages) {
        if self.size + latest.size() > CACHED_MESSAGES {
            self.clear();
        }
        self.size += latest.size();
        self.senders.insert(sender, latest);
    }
}

impl RecentMessages {
    fn add(&mut self, message: &Message) {
        self.requests.insert(message.request);
        if is_tombstone(&message.stanza) {
            self.removed.extend(identity_of(&message.stanza));
        } else {
            self.fingerprints.extend(retry_fingerprint(&message.stanza));
        }
    }

    fn size(&self) -> usize {
        self.requests
            .len()
            .max(self.fingerprints.len() + self.removed.len())
            + 1
    }
}

impl Room {
    /// Returns whether a retried request was already executed, here or on the room's previous owner
    /// node. If the archive cannot be read, the request must not be rejected: the task exits, and
    /// its successor receives the request again.
    pub(super) async fn is_duplicate(&mut self, request: &Request) -> Result<bool, StanzaError> {
        let (Action::Stanza(stanza) | Action::Command(stanza)) = &request.action else {
            return Ok(false);
        };
        if !request.is_retry {
            return Ok(false);
        }
        let sender = request.from.jid.bare();
        let stanza = self.without_forged(stanza);
        let fingerprint = retry_fingerprint(&stanza);
        let identity = LazyLock::new(|| identity_of(&stanza));
        let is_same = |earlier: &Stanza| {
            if is_tombstone(earlier) {
                identity_of(earlier) == *identity
            } else {
                retry_fingerprint(earlier) == fingerprint
            }
        };
        let is_original = |message: &Message| {
            message.request == request.id
                || (fingerprint.is_some()
                    && message.sender.bare_str() == sender.as_str()
                    && is_same(&message.stanza))
        };
        if self.log.messages.iter().any(|message| is_original(message)) {
            return Ok(true);
        }
        if self.is_archived()
            && self.tenure != Tenure::Ended
            && self.recent.find(&sender, request.time).is_none()
        {
            match self.read_latest(&sender, request.time).await {
                Ok(latest) => self.recent.insert(sender.clone(), latest),
                Err(_) => self.tenure = Tenure::Ended,
            }
        }
        if self.tenure == Tenure::Ended {
            return Err(store_unavailable(()));
        }
        Ok(self
            .recent
            .find(&sender, request.time)
            .is_some_and(|latest| {
                latest.requests.contains(&request.id)
                    || fingerprint.is_some_and(|own| latest.fingerprints.contains(&own))
                    || (latest.removed.iter()).any(|removed| Some(*removed) == *identity)
            }))
    }

    /// Decides a request to create a room that exists. It succeeds if it is a retry, and the room's
    /// previous owner node has evidently executed it: the room is as new, and has this owner.
    pub(super) async fn repeat_creation(
        &mut self,
        owner: &BareJid,
        request: &Request,
    ) -> Result<(), StanzaError> {
        let is_owner = *owner == self.jid || self.affiliation_of(owner) == Affiliation::Owner;
        if request.is_retry && is_owner {
            let Ok(room) = self.router.store().account(&self.jid).await else {
                return Err(store_unavailable(()));
            };
            if room.is_some_and(|room| room.created + MARGIN >= request.time) {
                return Ok(());
            }
        }
        Err(StanzaError::conflict().with_text(format!("the room {} already exists", self.jid)))
    }

    async fn read_latest(
        &self,
        sender: &BareJid,
        time: Millis,
    ) -> Result<RecentMessages, StoreError> {
        let read = async |age: Millis, limit: usize| {
            let with = Some(RemoteJidHash::of(sender));
            let start = Some(time.saturating_sub(age));
            let filter = ArchiveFilter {
                with,
                start,
                ..ArchiveFilter::default()
            };
            self.router
                .store()
                .archived(self.number(), &filter, PageEnd::Newest, limit)
                .await
        };
        let mut saved = read(RETRY_MAX_AGE, CLIENT_RETRY_MESSAGES).await?;
        if saved.len() == CLIENT_RETRY_MESSAGES && saved[0].time + MARGIN >= time {
            saved = read(MARGIN, REPLICA_RETRY_MESSAGES).await?;
        }
        let mut latest = RecentMessages {
            time,
            ..RecentMessages::default()
        };
        for message in saved
            .iter()
            .filter_map(|saved| Message::read(saved, self.number(), &self.router))
        {
            latest.add(&message);
        }
        Ok(latest)
    }
}

/// Returns a fingerprint that a message shares with its tombstone, so that a retry does not bring a
/// removed message back.
fn identity_of(stanza: &Stanza) -> Option<u64> {
    retry_fingerprint(&without_content(stanza))
}
