//! Notifies members who are not in the room: by push notification, and by forwarding a message that
//! mentions them (XEP-0452).

use std::collections::BTreeSet;

use meerkat_base::task::Task;
use meerkat_router::forwarded;
use meerkat_router::hooks::{RoomMembers, RoomMessage};
use meerkat_router::removal::queued_events;
use meerkat_router::storable::FORWARDED_MENTIONS;
use meerkat_services::conversation::reference::may_be_retraction;
use meerkat_services::xmpp_uri;
use meerkat_storage::{StoreError, StoredMessage};
use xmpp_core::{BareJid, ChildRef, Element, Jid, Stanza, Type, ns};

use super::Room;
use crate::muc::affiliation::Affiliation;
use crate::muc::blocked::BlockedAuthors;
use crate::muc::log::Message;
use crate::muc::nick;
use crate::muc::record::Member;

/// Maximum number of mentions processed per message.
const MAX_MENTIONS: usize = 16;
/// Limits the search of an offline queue. If the room has an archive, the copy is on the first
/// page.
const QUEUE_PAGE: usize = 128;
const QUEUE_PAGES: usize = 8;

impl Room {
    pub(super) fn notify_absent_members(&self, message: &Message) {
        let mentioned = self.mentioned_in(message);
        let wants_mentions = |account: &&BareJid| {
            (self.is_subscriber(account) || self.is_joined(account))
                && self
                    .members
                    .get(*account)
                    .is_none_or(|member| member.offline != Some(false))
        };
        let concerned: Vec<BareJid> = mentioned.iter().filter(wants_mentions).cloned().collect();
        if !concerned.is_empty()
            || may_be_retraction(&message.stanza)
            || self
                .members
                .iter()
                .any(|(jid, member)| self.is_notified(jid, member))
        {
            let members = || self.members_to_notify();
            let version =
                self.record.version + self.record.config_version + self.unannounced_changes;
            let message = RoomMessage {
                room: &self.jid,
                stanza: &message.stanza,
                sender: &message.sender,
                mentioned: &concerned,
                version,
                members: &members,
            };
            for (_, hook) in &self.router.modules().delivered {
                hook.on_room_message(&message, &self.router);
            }
        }
        if self.record.config.forwards_mentions {
            self.forward_mentions(message, mentioned);
        }
    }

    /// Notifies the devices of new MUC Light members. MUC Light adds members without their consent,
    /// so the push notification presents this as an invitation.
    pub(super) fn notify_added(&self, added: &[BareJid], by: &BareJid) {
        let added: Vec<BareJid> = added.iter().filter(|jid| *jid != by).cloned().collect();
        if added.is_empty() {
            return;
        }
        let invite = Element::new("invite", ns::MUC_USER).attr("from", by);
        let invitation = self
            .own_message(Type::None)
            .with_child(&Element::new("x", ns::MUC_USER).child(invite));
        for (_, hook) in &self.router.modules().delivered {
            hook.on_unattended(&invitation, None, &added, &self.router);
        }
    }

    /// Returns whether the member gets a push notification for every message while not in the room.
    fn is_notified(&self, jid: &BareJid, member: &Member) -> bool {
        let is_on = member
            .offline
            .unwrap_or(self.record.config.members_only || self.is_light);
        is_on
            && match member.affiliation {
                Affiliation::None => member.is_registered() && self.is_subscriber(jid),
                listed => self.record.admits(listed, Some(member)),
            }
    }

    fn members_to_notify(&self) -> RoomMembers {
        let notified = self
            .members
            .iter()
            .filter(|(jid, member)| !jid.is_domain() && self.is_notified(jid, member));
        RoomMembers {
            notified: notified
                .map(|(jid, member)| (jid.clone(), member.nick.clone()))
                .collect(),
            joined: self.occupant_sessions.keys().cloned().collect(),
            without_real_jids: self.without_real_jids(self.members.keys()),
        }
    }

    /// Returns those of the users whose blocks of real JIDs must have no effect in this room.
    fn without_real_jids<'a>(&self, users: impl Iterator<Item = &'a BareJid>) -> BTreeSet<BareJid> {
        let applies = |member: &Member| self.record.applies_blocks_of(member);
        let selected = users.filter(|jid| !self.members.get(*jid).is_some_and(applies));
        selected.cloned().collect()
    }

    fn is_joined(&self, account: &BareJid) -> bool {
        self.occupant_sessions
            .keys()
            .any(|session| session.bare_str() == account.as_str())
    }

    fn forward_mentions(&self, message: &Message, mut absent: BTreeSet<BareJid>) {
        absent.retain(|account| self.members.get(account).is_some_and(Member::is_subscribed));
        absent.retain(|account| self.is_subscriber(account) && !self.is_joined(account));
        let Some(permit) = self
            .rooms
            .relays
            .clone()
            .try_acquire_owned()
            .ok()
            .filter(|_| !absent.is_empty())
        else {
            return;
        };
        let mut copy = message.stanza.clone().with_to(self.jid.jid());
        // The real JID, as in the archive, lets a later block discard the queued copy.
        if self.record.config.non_anonymous {
            let sender = Element::new("item", ns::MUC_USER).attr("jid", message.sender.as_str());
            copy = copy.with_child(&Element::new("x", ns::MUC_USER).child(sender));
        }
        let mentions = Element::new("mentions", FORWARDED_MENTIONS)
            .child(forwarded::with_delay(&copy, message.time));
        let notice = self.own_message(Type::None).with_child(&mentions);
        let router = self.router.clone();
        let (room, message) = (self.jid.clone(), message.clone());
        let without_real_jids = self.without_real_jids(absent.iter());
        Task::isolated("mentions").spawn(async move {
            for account in absent {
                if (router.expire_outdated([Some(&account.jid())]).await).is_err() {
                    break;
                }
                if router.is_served(account.domain())
                    && let Ok(info) = router.accounts().find(&account).get().await
                    && BlockedAuthors::of(
                        info,
                        &account.jid(),
                        !without_real_jids.contains(&account),
                    )
                    .is_some_and(|blocked| blocked.hides(&message))
                {
                    continue;
                }
                if router
                    .check_room_reader(&room, &account)
                    .get()
                    .await
                    .is_ok()
                {
                    Box::pin(router.send(notice.clone().with_to(account.jid()))).await;
                }
            }
            drop(permit);
        });
    }

    /// Removes the forwarded copies of a retracted message from the offline queues of local
    /// accounts.
    pub(super) async fn withdraw_mentions(&self, message: &Message) -> Result<(), StoreError> {
        for jid in self
            .mentioned_in(message)
            .iter()
            .filter(|jid| self.router.is_served(jid.domain()))
        {
            let Some(account) = self.router.accounts().find(jid).get().await? else {
                continue;
            };
            let mut after = message.mark.saved;
            for _ in 0..QUEUE_PAGES {
                let page = self
                    .router
                    .store()
                    .waiting(account.number, after, QUEUE_PAGE)
                    .await?;
                if let Some(copy) = page
                    .iter()
                    .find(|saved| self.is_forwarded_copy(saved, message))
                {
                    self.router.store().acknowledged(account.number, copy.id);
                    queued_events::mark_removed(&self.router, &[copy.id]).await?;
                    break;
                }
                let Some(last) = page.last().filter(|_| page.len() == QUEUE_PAGE) else {
                    break;
                };
                after = last.id;
            }
        }
        Ok(())
    }

    fn is_forwarded_copy(&self, saved: &StoredMessage, message: &Message) -> bool {
        let notice = Stanza::read_trusted(&saved.stanza)
            .ok()
            .filter(|notice| notice.from == Some(self.jid.jid()));
        let copy =
            notice.and_then(|notice| forwarded::unwrap("mentions", FORWARDED_MENTIONS, &notice));
        let is_mention = |id: Element| {
            id.attribute("id")
                .and_then(|id| self.router.stanza_ids().decode(self.number(), id))
                == Some(message.mark.id())
        };
        copy.is_some_and(|copy| {
            copy.payload
                .children()
                .any(|child| child.is("stanza-id", ns::STANZA_ID) && is_mention(child.element()))
        })
    }

    fn mentioned_in(&self, message: &Message) -> BTreeSet<BareJid> {
        let is_mention = |child: &ChildRef| {
            child.is("reference", "urn:xmpp:reference:0")
                || child.is("mention", "urn:xmpp:mentions:0")
        };
        let mentions = message
            .stanza
            .payload
            .children()
            .filter(is_mention)
            .take(MAX_MENTIONS);
        mentions
            .filter_map(|mention| self.mentioned(&mention.element()))
            .collect()
    }

    /// Resolves a mention to an account. It is either a reference (XEP-0372) to an account or nick,
    /// or an explicit mention of an account (XEP-0513).
    fn mentioned(&self, mention: &Element) -> Option<BareJid> {
        let uri = mention
            .attribute("uri")
            .filter(|_| mention.attribute("type") == Some("mention"));
        let named = mention
            .attribute("jid")
            .and_then(|jid| Jid::parse(jid).ok());
        uri.into_iter()
            .flat_map(xmpp_uri::candidate_jids)
            .chain(named)
            .find_map(|jid| self.account_at(&jid))
    }

    fn account_at(&self, jid: &Jid) -> Option<BareJid> {
        if jid.bare() == self.jid {
            let key = nick::key_of(jid);
            self.reserved
                .get(&key)
                .cloned()
                .or_else(|| Some(self.occupants.get(&key)?.account()))
        } else {
            Some(jid.bare())
        }
    }
}
