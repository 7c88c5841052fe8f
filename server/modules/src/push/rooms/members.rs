//! Notifies the devices of members that have no session in the room. Runs on the room's owner node.

use std::sync::Arc;

use ahash::{HashMap, HashSet};
use meerkat_router::Router;
use meerkat_router::account_cache::privacy::Traffic;
use meerkat_router::hooks::RoomMessage;
use meerkat_router::storable::forbids_storing;
use xmpp_core::{BareJid, Jid};

use super::Side;
use super::pace::Pace;
use super::round::{Round, Snapshot};
use crate::push::read::ReadProgress;
use crate::push::summary::{Notification, Topic};
use crate::push::{Push, session_of};

impl Push {
    /// Records a message in the room's next round for members. Called on the room's task.
    pub fn handle_room_message(self: &Arc<Self>, message: &RoomMessage<'_>, router: &Arc<Router>) {
        self.retractions.record(message.stanza, router.now());
        let Some(read) = ReadProgress::of(message.stanza) else {
            return;
        };
        let sender = message.sender.bare();
        self.pending.mark_read(&sender, message.room, true, read);
        // An absent member would not find a `<no-store/>` message in the archive.
        let notification = Notification::of(message.stanza, None, router.now())
            .filter(|_| !forbids_storing(message.stanza));
        let mut rounds = self.rooms.members.lock();
        let Some(mut notification) = notification else {
            if let Some(round) = rounds.get_mut(message.room) {
                round.mark_read(sender, read);
            }
            return;
        };
        notification.author = Some(message.sender.clone());
        let round = self.round(&mut rounds, Side::Members, message.room, router);
        match round
            .members
            .as_mut()
            .filter(|snapshot| snapshot.version == message.version)
        {
            Some(snapshot) => snapshot.is_stale = true,
            None => {
                round.members = Some(Snapshot {
                    version: message.version,
                    members: (message.members)(),
                    is_stale: false,
                })
            }
        }
        for account in message.mentioned {
            let earlier = round.mentioned.remove(account);
            let mention = Notification {
                topic: Topic::Mention,
                ..notification.clone()
            };
            round.mentioned.insert(
                account.clone(),
                earlier.into_iter().fold(mention, |new, old| old.merge(new)),
            );
        }
        round.push(notification);
        round.mark_read(sender, read);
    }

    pub(super) async fn notify_members(
        self: &Arc<Self>,
        round: &Round,
        pace: &mut Pace,
        router: &Arc<Router>,
    ) {
        let Some(Snapshot {
            members, is_stale, ..
        }) = &round.members
        else {
            return;
        };
        let mut joined: HashMap<&str, Vec<&Jid>> = HashMap::default();
        members
            .joined
            .iter()
            .for_each(|session| joined.entry(session.bare_str()).or_default().push(session));
        let all: HashSet<&BareJid> = members.notified.iter().map(|(jid, _)| jid).collect();
        let all_members = members
            .notified
            .iter()
            .map(|(jid, nick)| (jid, nick.as_ref(), None));
        let mentions = round
            .mentioned
            .iter()
            .filter(|(jid, _)| !all.contains(jid))
            .map(|(jid, notification)| (jid, None, Some(notification)));
        let recipients: Vec<(&BareJid, Option<&String>, Option<&Notification>)> =
            all_members.chain(mentions).collect();
        for (jid, nick, mention) in recipients {
            let Some(account) = pace.find(jid, router).await else {
                continue;
            };
            let unread = round.read.get(jid).copied().unwrap_or(0)..round.count;
            let is_anonymous = members.without_real_jids.contains(jid);
            let is_denied = |one: &Notification| {
                if is_anonymous {
                    account.denies(None, Traffic::Message, &one.from)
                } else {
                    one.is_denied_by(&account)
                }
            };
            let Some(mut notification) = mention
                .cloned()
                .or_else(|| round.notifications(&unread, is_denied))
                .filter(|notification| router.reaches(&notification.from, &jid.jid(), None))
            else {
                continue;
            };
            notification.nick = nick.cloned();
            notification.author.take_if(|_| is_anonymous);
            let in_room = joined.get(jid.as_str()).map_or(&[][..], Vec::as_slice);
            let room = notification.from.bare();
            if in_room.is_empty() && router.check_room_reader(&room, jid).get().await.is_err() {
                continue;
            }
            for device in &account.push {
                let is_occupant = in_room.iter().any(|session| device.has_session(session))
                    && (!is_stale || session_of(device, &router.cluster().find(jid)).is_some());
                if !is_occupant
                    && pace
                        .wait_for_capacity(self, jid, device.registration, router)
                        .await
                    && self.add_unless_connected(&account, device, &notification, router)
                {
                    pace.notified().await;
                }
            }
        }
    }
}
