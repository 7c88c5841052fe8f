//! Suppresses notifications for muted conversations. A message must pass the inbox's mute setting,
//! the notification settings in bookmarks (XEP-0492), and Tigase's filters.

use meerkat_router::Router;
use meerkat_router::account_cache::AccountInfo;
use meerkat_storage::StoreError;
use meerkat_storage::inbox::{CONVERSATION_SETTINGS, ConversationSettings};
use meerkat_storage::pubsub::{ItemFilter, NodeFilter};
use meerkat_storage::push::{Extensions, Notify, RoomRule};
use meerkat_storage::records::Collection;
use xmpp_core::{BareJid, Element, ns};

use super::summary::{Excerpt, Notification, Topic};
use crate::muc::record::{Member, rooms_of};

/// Apps write both versions.
const NOTIFICATION_SETTINGS: [&str; 2] = [
    "urn:xmpp:notification-settings:1",
    "urn:xmpp:notification-settings:0",
];

/// The filters of one registration.
pub struct Filter<'a> {
    pub account: &'a AccountInfo,
    pub extensions: &'a Extensions,
    pub router: &'a Router,
}

/// An account's own settings for a conversation, which apply to all of its devices.
pub enum ConversationMute {
    /// The inbox has muted the conversation.
    Inbox,
    /// The room's bookmark restricts notifications.
    Bookmark(Element),
}

impl ConversationMute {
    /// Returns `None` if the account wants every notification of the conversation.
    pub async fn load(
        account: &AccountInfo,
        peer: &BareJid,
        is_groupchat: bool,
        router: &Router,
    ) -> Result<Option<ConversationMute>, StoreError> {
        let extensions = &Extensions::default();
        let filter = Filter {
            account,
            extensions,
            router,
        };
        if filter.is_muted_in_inbox(peer).await? {
            return Ok(Some(ConversationMute::Inbox));
        }
        if !is_groupchat {
            return Ok(None);
        }
        let restricts =
            |bookmark: &Element| setting_in(bookmark).is_some_and(|it| it != Notify::Always);
        let bookmark = filter.bookmark(peer).await?;
        Ok(bookmark.filter(restricts).map(ConversationMute::Bookmark))
    }

    pub fn silences(
        &self,
        notification: &Notification,
        account: &AccountInfo,
        router: &Router,
    ) -> bool {
        let ConversationMute::Bookmark(bookmark) = self else {
            return true;
        };
        let extensions = &Extensions::default();
        let filter = Filter {
            account,
            extensions,
            router,
        };
        filter
            .apply_bookmark(notification, Notify::Always, Some(bookmark))
            .is_none()
    }
}

impl Filter<'_> {
    /// Returns the part of the news that the user wants to be notified of.
    pub async fn apply(
        &self,
        notification: &Notification,
    ) -> Result<Option<Notification>, StoreError> {
        if notification.is_mixed || notification.topic == Topic::KeepAlive {
            return Ok(Some(notification.clone()));
        }
        let peer = notification.from.bare();
        let is_muted = |jid: &BareJid| self.extensions.muted.contains(jid);
        // The sender may have been blocked while the notification was delayed.
        if notification.is_denied_by(self.account)
            || is_muted(&peer)
            || notification.inviter.as_ref().is_some_and(is_muted)
            || self.is_muted_in_inbox(&peer).await?
        {
            return Ok(None);
        }
        if notification.is_groupchat() {
            return self.apply_to_groupchat(notification, &peer).await;
        }
        Ok(
            (!self.extensions.ignores_unknown || self.is_known(notification, &peer))
                .then(|| notification.clone()),
        )
    }

    async fn apply_to_groupchat(
        &self,
        notification: &Notification,
        room: &BareJid,
    ) -> Result<Option<Notification>, StoreError> {
        let by_rule = self.setting_of_device(notification, room).await?;
        if by_rule == Notify::Never {
            return Ok(None);
        }
        let bookmark = self.bookmark(room).await?;
        Ok(self.apply_bookmark(notification, by_rule, bookmark.as_ref()))
    }

    /// Applies the stricter of `by_rule` and the bookmark's setting.
    fn apply_bookmark(
        &self,
        notification: &Notification,
        by_rule: Notify,
        bookmark: Option<&Element>,
    ) -> Option<Notification> {
        let rule = self.rule_for(&notification.from.bare());
        match by_rule.min(bookmark.and_then(setting_in).unwrap_or(Notify::Always)) {
            Notify::Never => None,
            Notify::OnMention if notification.topic == Topic::Groupchat => {
                let bookmarked = bookmark
                    .and_then(|bookmark| Some(bookmark.find("nick", ns::BOOKMARKS)?.content()));
                let nicks = [
                    notification.nick.as_deref(),
                    rule.and_then(|rule| rule.nick.as_deref()),
                    bookmarked.as_deref(),
                ];
                let nicks: Vec<&str> = nicks
                    .into_iter()
                    .flatten()
                    .filter(|nick| !nick.is_empty())
                    .collect();
                let mentions: Vec<_> = notification
                    .excerpts
                    .iter()
                    .filter(|excerpt| self.is_mentioned(excerpt, notification, &nicks))
                    .collect();
                mentions.last().map(|newest| Notification {
                    from: newest.from.clone(),
                    body: newest.body.clone(),
                    messages: mentions.len() as u64,
                    ..notification.clone()
                })
            }
            Notify::OnMention | Notify::Always => Some(notification.clone()),
        }
    }

    /// Returns the setting that results from Tigase's filters and the member's push switch in the
    /// room.
    async fn setting_of_device(
        &self,
        notification: &Notification,
        room: &BareJid,
    ) -> Result<Notify, StoreError> {
        let has_list = self.extensions.rooms.is_some();
        if !has_list && !self.extensions.ignores_unknown {
            return Ok(Notify::Always);
        }
        let member = self.membership(room).await?;
        let switch = member.as_ref().and_then(|member| member.offline);
        let is_from_stranger = notification
            .author
            .as_ref()
            .is_some_and(|author| self.account.contact(&author.bare()).is_none());
        Ok(match (self.rule_for(room), switch) {
            // The room itself skips an absent member who has turned the switch off, but not a
            // hibernating occupant.
            (_, Some(false)) if has_list => Notify::Never,
            (Some(rule), Some(true)) if rule.until_switched_on => Notify::Always,
            (Some(rule), _) => rule.notify,
            // Anyone can make the user a member of a room.
            (None, None) if self.extensions.ignores_unknown && is_from_stranger => Notify::Never,
            // An unlisted room is muted, unless the account has become its member since the list
            // was sent.
            (None, _) if has_list && member.is_none() => Notify::Never,
            (None, _) => Notify::Always,
        })
    }

    fn rule_for(&self, room: &BareJid) -> Option<&RoomRule> {
        self.extensions
            .rooms
            .iter()
            .flatten()
            .find(|rule| rule.room == *room)
    }

    /// Returns whether the sender is known. An occupant of one of the user's rooms counts as known,
    /// although it is not in the roster.
    fn is_known(&self, notification: &Notification, peer: &BareJid) -> bool {
        match &notification.inviter {
            Some(inviter) => self.account.contact(inviter).is_some(),
            None => {
                self.account.contact(peer).is_some()
                    || self.rule_for(peer).is_some()
                    || self.router.has_rooms_at(peer.domain())
            }
        }
    }

    fn is_mentioned(&self, excerpt: &Excerpt, notification: &Notification, nicks: &[&str]) -> bool {
        let is_own = |name: &String| {
            let nick = name
                .strip_prefix(notification.from.bare_str())
                .and_then(|rest| rest.strip_prefix('/'));
            name == self.account.jid.as_str()
                || Some(name) == notification.occupant_id.as_ref()
                || nick.is_some_and(|nick| {
                    nicks
                        .iter()
                        .any(|own| own.to_lowercase() == nick.to_lowercase())
                })
        };
        excerpt.may_mention_all
            || excerpt.mentioned.iter().any(is_own)
            || excerpt
                .body
                .as_ref()
                .is_some_and(|body| nicks.iter().any(|nick| has_word(body, nick)))
    }

    async fn is_muted_in_inbox(&self, peer: &BareJid) -> Result<bool, StoreError> {
        let all = Collection::new(
            self.router.store(),
            self.account.number,
            CONVERSATION_SETTINGS,
        );
        let own: ConversationSettings = all.read(peer.as_str()).await?.unwrap_or_default();
        Ok(own.muted_until > self.router.now())
    }

    /// Returns the account's membership in a local room. Always `None` for a remote room.
    async fn membership(&self, room: &BareJid) -> Result<Option<Member>, StoreError> {
        if !self.router.has_rooms_at(room.domain()) {
            return Ok(None);
        }
        let rooms = rooms_of(self.router.store(), &self.account.jid).await?;
        Ok(rooms
            .into_iter()
            .find(|(_, jid, _)| jid == room)
            .map(|(_, _, member)| member))
    }

    /// Returns the room's bookmark, a `<conference/>` element (XEP-0402).
    async fn bookmark(&self, room: &BareJid) -> Result<Option<Element>, StoreError> {
        let store = self.router.store().pubsub();
        let nodes = store
            .find_nodes(NodeFilter::Named(&self.account.jid, ns::BOOKMARKS), None, 1)
            .await?;
        let Some(node) = nodes.first() else {
            return Ok(None);
        };
        let ids = [room.as_str().to_owned()];
        let filter = ItemFilter {
            node: node.at.number,
            ids: Some(&ids),
            after: 0,
            before: node.counters.sequence + 1,
            since: 0,
            newest: true,
            limit: 1,
            with_payloads: true,
        };
        Ok(store
            .find_items(filter)
            .await?
            .first()
            .and_then(|item| Element::parse_trusted(&item.payload).ok()))
    }
}

/// Returns the most specific setting in a bookmark (XEP-0492 section 3). A device with push
/// notifications is assumed to be a phone.
fn setting_in(bookmark: &Element) -> Option<Notify> {
    let extensions = bookmark.find("extensions", ns::BOOKMARKS)?;
    let settings = NOTIFICATION_SETTINGS
        .iter()
        .find_map(|version| extensions.find("notify", version))?;
    let ranked = settings.elements().filter_map(|setting| {
        let type_ = setting
            .attribute("identity-type")
            .or(setting.attribute("client-type"));
        let rank = match (setting.attribute("identity-category"), type_) {
            (None | Some("client"), Some("phone")) => 2,
            (Some("client"), None) => 1,
            (None, None) => 0,
            _ => return None,
        };
        let notify = match setting.name() {
            "never" => Notify::Never,
            "on-mention" => Notify::OnMention,
            "always" => Notify::Always,
            _ => return None,
        };
        Some((rank, notify))
    });
    ranked.max().map(|(_, notify)| notify)
}

/// Returns whether `text` contains `word`, ignoring case. `Ann` does not match `planned`, but
/// scripts without spaces need no word boundary.
fn has_word(text: &str, word: &str) -> bool {
    let text = text.to_lowercase();
    let word = word.to_lowercase();
    let continues = |letter: char| letter.is_alphanumeric() && letter < '\u{E00}';
    text.match_indices(&word).any(|(at, _)| {
        let before = text.get(..at).unwrap_or_default();
        let after = text.get(at + word.len()..).unwrap_or_default();
        !before.ends_with(continues) && !after.starts_with(continues)
    })
}
