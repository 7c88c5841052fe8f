//! Members who are mentioned while they are not in the room are sent the message (XEP-0452), and their devices
//! are woken.

use std::collections::BTreeSet;

use xmpp_core::{BareJid, ChildRef, Element, Jid, Type};

use super::Room;
use crate::muc::affiliation::Affiliation;
use crate::muc::log::Message;
use crate::muc::{is_light, nick};
use crate::router::forwarded;

pub const MENTIONS: &str = "urn:xmpp:mmn:0";
/// Of one message.
const MENTIONED: usize = 16;

impl Room {
    pub(super) fn notify_concerned(&self, message: &Message) {
        let is_mention = |child: &ChildRef| {
            child.is("reference", "urn:xmpp:reference:0") || child.is("mention", "urn:xmpp:mentions:0")
        };
        let mentions = message.stanza.payload.children().filter(is_mention).take(MENTIONED);
        let mentioned: BTreeSet<BareJid> =
            mentions.filter_map(|mention| self.mentioned(&mention.element())).collect();
        let belongs = |account: &&BareJid| {
            self.affiliation_of(account) >= Affiliation::Member || self.has_seat(account)
        };
        let mut concerned: Vec<BareJid> = if is_light(&self.jid) {
            self.members.keys().cloned().collect()
        } else {
            mentioned.iter().filter(belongs).cloned().collect()
        };
        concerned.retain(|account| account.as_str() != message.sender.bare_str());
        if !concerned.is_empty() {
            self.router
                .modules()
                .delivered
                .iter()
                .for_each(|(_, hook)| hook.on_unattended(&message.stanza, None, &concerned, &self.router));
        }
        if self.record.config.forwards_mentions {
            self.forward_mentions(message, mentioned);
        }
    }

    fn has_seat(&self, account: &BareJid) -> bool {
        self.seats.keys().any(|session| session.bare_str() == account.as_str())
    }

    fn forward_mentions(&self, message: &Message, mut absent: BTreeSet<BareJid>) {
        absent.retain(|account| {
            self.members.get(account).is_some_and(|member| member.affiliation >= Affiliation::Member)
        });
        absent.retain(|account| !self.has_seat(account));
        let Some(permit) = self.rooms.relays.clone().try_acquire_owned().ok().filter(|_| !absent.is_empty())
        else {
            return;
        };
        let mentions = Element::new("mentions", MENTIONS)
            .child(forwarded::with_delay(&message.stanza.clone().with_to(self.jid.jid()), message.time));
        let notice = self.own_message(Type::None).with_child(&mentions);
        let router = self.router.clone();
        tokio::spawn(async move {
            for account in absent {
                Box::pin(router.send(notice.clone().with_to(account.jid()))).await;
            }
            drop(permit);
        });
    }

    /// By a reference (XEP-0372) to an account or a nick, or as XEP-0513 names an account.
    fn mentioned(&self, mention: &Element) -> Option<BareJid> {
        let uri = mention.attribute("uri").filter(|_| mention.attribute("type") == Some("mention"));
        let jid =
            Jid::parse(uri.and_then(|uri| uri.strip_prefix("xmpp:")).or(mention.attribute("jid"))?).ok()?;
        if jid.bare() == self.jid {
            let key = nick::key_of(&jid);
            self.reserved.get(&key).cloned().or_else(|| Some(self.occupants.get(&key)?.account()))
        } else {
            Some(jid.bare())
        }
    }
}
