//! Calls the *delivered* hooks for the messages that hibernating followers missed while they or the
//! room moved, so that these cause push notifications too (delivery: invisible-restart).

use std::sync::Arc;

use meerkat_base::task::Task;
use meerkat_router::hooks::{OwnCopies, RoomBatch};
use xmpp_core::Jid;

use super::follower::Follower;
use super::{Replica, catch_up};
use crate::muc::log::{Mark, Message};

impl Replica {
    /// Covers the messages after `notified`, for one session or for all.
    pub(super) fn notify_since(&self, notified: Mark, session: Option<&Jid>) {
        let state = self.view.state.as_ref();
        let Some(state) = state.filter(|_| !self.hibernating(session).is_empty()) else {
            return;
        };
        let logged = self.view.log.after(notified).map(|message| &**message);
        self.notify(&logged.collect::<Vec<_>>(), session);
        // The log of a room's new owner node starts after the archive.
        let (number, last) = (state.fence.room, self.view.log.floor.saved);
        if notified.saved >= last {
            return;
        }
        let (rooms, router) = (self.rooms.clone(), self.router.clone());
        let (room, session) = (self.view.room.clone(), session.cloned());
        let max = rooms.config.load().modules.muc.catch_up.into();
        Task::isolated("room catch-up").spawn(async move {
            // One page is enough to wake the devices.
            let page = catch_up::read(number, notified.saved, last, max, &router).await;
            let messages = page.ok().and_then(|page| page.messages).unwrap_or_default();
            let messages: Vec<_> = messages.iter().collect();
            rooms.each_replica_of([room], |replica| {
                replica.notify(&messages, session.as_ref())
            });
        });
    }

    fn notify(&self, messages: &[&Message], session: Option<&Jid>) {
        if messages.is_empty() {
            return;
        }
        let deliveries: Vec<_> = messages
            .iter()
            .map(|message| Arc::new(self.view.delivery(message.stanza.clone(), message.time)))
            .collect();
        let senders: Vec<&Jid> = messages.iter().map(|message| &message.sender).collect();
        let batch = RoomBatch {
            room: &self.view.room,
            deliveries: &deliveries,
            senders: &senders,
            is_non_anonymous: self.view.is_non_anonymous(),
        };
        for (_, hook) in &self.router.modules().delivered {
            let followers = self.hibernating(session).into_iter();
            let mut readers = followers.filter_map(Follower::reader);
            hook.on_room_delivery(
                &batch,
                &mut readers,
                &mut OwnCopies::default(),
                &self.router,
            );
        }
    }

    fn hibernating(&self, session: Option<&Jid>) -> Vec<&Follower> {
        let mut followers: Vec<_> = match session {
            Some(session) => self.followers.get(session).into_iter().collect(),
            None => self.followers.values().collect(),
        };
        followers.retain(|follower| follower.is_hibernating());
        followers
    }
}
