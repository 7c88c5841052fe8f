//! The messages of a room that share one notification per device.

use std::collections::VecDeque;
use std::sync::Arc;

use ahash::HashMap;
use cluster::SessionId;
use meerkat_router::hooks::RoomMembers;
use meerkat_router::session::{Delivery, Session};
use xmpp_core::{BareJid, Jid};

use crate::push::read::ReadProgress;
use crate::push::summary::{EXCERPTS, Notification, least_important};

/// The messages of one room since its last round began, and their recipients.
#[derive(Default)]
pub struct Round {
    /// The newest messages with their numbers, which count from 0.
    messages: VecDeque<(u64, Notification)>,
    pub count: u64,
    pub members: Option<Snapshot>,
    /// The number of the first unread message, for each member that has sent or read a message in
    /// this round.
    pub read: HashMap<BareJid, u64>,
    pub mentioned: HashMap<BareJid, Notification>,
    pub occupants: HashMap<SessionId, Occupant>,
}

pub struct Snapshot {
    pub version: u64,
    pub members: RoomMembers,
    /// Whether messages have arrived since the snapshot. A session that was in the room then may
    /// have ended before receiving them.
    pub is_stale: bool,
}

pub struct Occupant {
    pub session: Arc<Session>,
    pub address: Jid,
    pub id: String,
    pub sees_real_jids: bool,
    pub unread: std::ops::Range<u64>,
    /// The session's own copy of the newest message, if it was connected when that message arrived.
    pub last_delivery: Option<Arc<Delivery>>,
}

impl Round {
    pub fn push(&mut self, notification: Notification) {
        self.messages.push_back((self.count, notification));
        self.count += 1;
        if self.messages.len() > EXCERPTS {
            let has_mention = |(_, notification): &(u64, Notification)| {
                notification
                    .excerpts
                    .iter()
                    .any(|one| !one.mentioned.is_empty())
            };
            self.messages
                .remove(least_important(self.messages.iter().map(has_mention)));
        }
    }

    pub fn mark_read(&mut self, account: BareJid, read: ReadProgress) {
        if self
            .mentioned
            .get(&account)
            .is_some_and(|mention| read.covers(mention))
        {
            self.mentioned.remove(&account);
        }
        if let Some(first_unread) = self.first_unread(read) {
            let known = self.read.entry(account).or_default();
            *known = first_unread.max(*known);
        }
    }

    /// `None` if all messages of the round are unread.
    pub fn first_unread(&self, read: ReadProgress) -> Option<u64> {
        self.messages
            .iter()
            .rfind(|(_, notification)| read.covers(notification))
            .map(|(number, _)| number + 1)
    }

    /// Merges the unread messages into one, excluding those from blocked senders.
    pub fn notifications(
        &self,
        unread: &std::ops::Range<u64>,
        is_blocked: impl Fn(&Notification) -> bool,
    ) -> Option<Notification> {
        let kept = self
            .messages
            .iter()
            .filter(|(number, _)| unread.contains(number))
            .map(|(_, notification)| notification);
        let (blocked, allowed): (Vec<&Notification>, Vec<&Notification>) =
            kept.partition(|notification| is_blocked(notification));
        let oldest = *allowed.first()?;
        let newest = *allowed.last()?;
        Some(Notification {
            excerpts: allowed
                .iter()
                .flat_map(|notification| notification.excerpts.iter().cloned())
                .collect(),
            messages: unread.end - unread.start - blocked.len() as u64,
            time: oldest.time,
            ..newest.clone()
        })
    }
}
