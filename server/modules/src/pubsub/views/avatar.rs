//! Exposes the User Avatar (XEP-0084) as a vCard photo, and its hash in presence (XEP-0153,
//! XEP-0398).

use std::sync::Arc;
use std::time::Duration;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use meerkat_base::random::random_id;
use meerkat_base::time::Millis;
use meerkat_router::Router;
use meerkat_router::account_cache::AccountInfo;
use meerkat_router::hooks::{MaybeReady, Verdict};
use meerkat_router::session::OwnPresence;
use meerkat_storage::pubsub::{ItemFilter, NodeChange, PubsubItem};
use meerkat_storage::records::Collection;
use sha1::{Digest, Sha1};
use xmpp_core::{BareJid, Element, Stanza, StanzaError, ns};

use super::LegacyLocation;
use crate::pubsub::access::Rights;
use crate::pubsub::cache::LastItems;
use crate::pubsub::config::{Field, NodeConfig};
use crate::pubsub::node::payload_of;
use crate::pubsub::request::store_error;
use crate::pubsub::{Pubsub, Request};

pub const LEGACY_LOCATION: LegacyLocation = ("vcard", "vCard");
/// The collection and key of an item with the time, as JSON, at which an account was imported with
/// both an avatar and a vCard photo. The two may differ in image and audience, so each is served as
/// it was until the account changes one of them.
pub const AVATAR_IMPORT_TIME: (&str, &str) = ("imported", "avatar");
/// How long presence waits for the store before it is sent without a hash.
const STORE_TIMEOUT: Duration = Duration::from_millis(500);

impl Request {
    /// Returns the account's vCard. It includes the photo if the sender may read both avatar nodes.
    pub async fn vcard(&mut self) -> Result<Option<Element>, StanzaError> {
        let card = if let Some((mut stored, is_converted)) = self
            .read_legacy(LEGACY_LOCATION)
            .await
            .map_err(store_error)?
        {
            if is_converted || has_photo(&stored) && self.has_new_avatar_since_import().await? {
                stored.remove("PHOTO", ns::VCARD);
            } else if has_photo(&stored) {
                // Serve the photo from its legacy location, even if the conversion fails.
                let _ = self.convert(ns::AVATAR_DATA).await;
                self.with_seen(|seen| {
                    seen.photo = photo_in(&stored).map(|(_, image)| hash_of(&image).into())
                });
                return Ok(Some(stored));
            }
            Some(stored)
        } else {
            self.derived_vcard().await?
        };
        let Some(info) = self
            .readable(ns::AVATAR_METADATA, None)
            .await?
            .as_ref()
            .and_then(info_in)
        else {
            return Ok(card);
        };
        let Some(data) = self
            .readable(ns::AVATAR_DATA, info.attribute("id"))
            .await?
            .as_ref()
            .and_then(payload_of)
        else {
            return Ok(card);
        };
        self.with_seen(|seen| seen.photo = info.attribute("id").map(Box::from));
        let mut card = card.unwrap_or(Element::new("vCard", ns::VCARD));
        let part = |name, text: &str| Element::new(name, ns::VCARD).text(text);
        card.remove("PHOTO", ns::VCARD);
        Ok(Some(
            card.child(
                part("PHOTO", "")
                    .children(info.attribute("type").map(|type_| part("TYPE", type_)))
                    .child(part("BINVAL", &data.content())),
            ),
        ))
    }

    /// Stores the account's vCard, and publishes its photo as the avatar. Counts against the
    /// publish rate limit.
    pub async fn set_vcard(&mut self, card: &Element) -> Result<(), StanzaError> {
        self.count_publish()?;
        self.convert(ns::AVATAR_DATA).await?;
        self.write_vcard(card).await
    }

    /// Publishes the photo of a stored vCard, unless that would replace an imported avatar.
    pub(super) async fn convert_vcard(&mut self, card: &Element) -> Result<(), StanzaError> {
        match self.avatar_import_time().await? {
            Some(_) => Ok(()),
            None => self.write_vcard(card).await,
        }
    }

    async fn avatar_import_time(&self) -> Result<Option<Millis>, StanzaError> {
        let (name, key) = AVATAR_IMPORT_TIME;
        let (store, owner) = (self.router.store(), self.account());
        let collection = Collection { store, owner, name };
        collection.read(key).await.map_err(store_error)
    }

    /// Returns whether an imported avatar has been replaced or removed.
    async fn has_new_avatar_since_import(&self) -> Result<bool, StanzaError> {
        let Some(imported) = self.avatar_import_time().await? else {
            return Ok(false);
        };
        let Some(node) = self.find(ns::AVATAR_METADATA).await? else {
            return Ok(true);
        };
        let last = node.last_item(self.time, self.router.store()).await;
        let last = last.map_err(store_error)?;
        Ok(last.is_none_or(|item| item.published > imported))
    }

    async fn write_vcard(&mut self, card: &Element) -> Result<(), StanzaError> {
        let photo = photo_in(card);
        let mut rest = card.clone();
        loop {
            let result = self.publish_photo(photo.as_ref()).await;
            if !self.should_retry(&result) {
                break result?;
            }
        }
        if let Some((_, image)) = photo {
            self.with_seen(|seen| seen.photo = Some(hash_of(&image).into()));
            rest.remove("PHOTO", ns::VCARD);
        }
        self.write_legacy(LEGACY_LOCATION, card, Some(rest)).await
    }

    /// Publishes the avatar's data and metadata in one commit. A vCard without a photo removes the
    /// avatar only if its session has seen that avatar.
    async fn publish_photo(
        &mut self,
        photo: Option<&(String, Vec<u8>)>,
    ) -> Result<(), StanzaError> {
        let current = self
            .readable(ns::AVATAR_METADATA, None)
            .await?
            .as_ref()
            .and_then(info_in);
        let current = current.as_ref().and_then(|info| info.attribute("id"));
        let hash = photo.map(|(_, image)| hash_of(image));
        if current == hash.as_deref()
            || hash.is_none() && self.with_seen(|seen| seen.photo.as_deref() != current)
        {
            return Ok(());
        }
        let id = hash.unwrap_or_else(random_id);
        let data = photo
            .map(|(_, image)| Element::new("data", ns::AVATAR_DATA).text(&STANDARD.encode(image)));
        let info = photo.map(|(type_, image)| {
            Element::new("info", ns::AVATAR_METADATA)
                .attr("id", &id)
                .attr("type", type_)
                .attr("bytes", image.len().to_string())
        });
        let mut changes = Vec::new();
        for (name, payload) in [
            (ns::AVATAR_DATA, data),
            (
                ns::AVATAR_METADATA,
                Some(Element::new("metadata", ns::AVATAR_METADATA).children(info)),
            ),
        ] {
            let mut node = self.own_node(name).await?;
            let config = NodeConfig::clone(&node.config);
            let change = match node.max_items() {
                // A vCard is public, so a new node is open.
                _ if !node.exists() => {
                    node.configure(config.with(Field::AccessModel, "open"), &self.limits)
                }
                0 => node.configure(config.with(Field::PersistItems, "1"), &self.limits),
                _ => node.change(&self.limits),
            };
            changes.push(match payload {
                Some(payload) => (
                    node,
                    NodeChange {
                        publish: vec![self.new_item(id.clone(), Some(&payload))],
                        ..change
                    },
                ),
                None => (
                    node,
                    NodeChange {
                        retract: current.map(str::to_owned).into_iter().collect(),
                        ..change
                    },
                ),
            });
        }
        self.commit_all(changes, false).await
    }

    /// Returns the item with this ID, or the last item, if the sender may read the node.
    pub(super) async fn readable(
        &mut self,
        name: &str,
        id: Option<&str>,
    ) -> Result<Option<PubsubItem>, StanzaError> {
        let Some(node) = self.find(name).await? else {
            return Ok(None);
        };
        if !self.rights(&node).await?.may_read() {
            return Ok(None);
        }
        let ids = id.map(|id| vec![id.to_owned()]);
        let filter = ItemFilter {
            ids: ids.as_deref(),
            newest: true,
            limit: 1,
            ..node.items(self.time)
        };
        Ok(self
            .router
            .store()
            .pubsub()
            .find_items(filter)
            .await
            .map_err(store_error)?
            .pop())
    }
}

impl Pubsub {
    /// Preloads the account's last items at bind, so that initial presence does not wait for the
    /// store. Messages would bypass the session during that wait.
    pub fn load_avatar<'a>(
        &'a self,
        account: BareJid,
        router: &'a Arc<Router>,
    ) -> MaybeReady<'a, ()> {
        self.forget_last_items(&account, router);
        match self.cache.last_items(&account, router) {
            Some(_) => MaybeReady::Now(()),
            None => {
                MaybeReady::later(async move { _ = self.own_last_items(&account, router).await })
            }
        }
    }

    /// Adds the avatar hash to an account's available presence.
    pub fn stamp_presence<'a>(
        &'a self,
        presence: &'a mut Stanza,
        account: &'a AccountInfo,
        router: &'a Arc<Router>,
    ) -> MaybeReady<'a, Verdict> {
        let mut stamp = move |items: Option<LastItems>| {
            let sees_presence = presence
                .to
                .as_ref()
                .is_none_or(|to| account.shows_presence_to(&to.bare()));
            items
                .and_then(|items| visible_hash(&items, sees_presence))
                .inspect(|hash| set_hash(presence, hash));
            Verdict::Pass
        };
        match self.cache.last_items(&account.jid, router) {
            Some((items, _)) => MaybeReady::Now(stamp(Some(items))),
            None => {
                MaybeReady::later(
                    async move { stamp(self.own_last_items(&account.jid, router).await) },
                )
            }
        }
    }

    /// Rebroadcasts the presence of the account's sessions on this cluster node with the new hash.
    pub(in crate::pubsub) async fn broadcast_avatar_change(
        self: Arc<Self>,
        account: BareJid,
        router: Arc<Router>,
    ) {
        // Serialize concurrent updates, so that the later one reads the newer avatar.
        let _permit = router.lock_accounts(std::slice::from_ref(&account)).await;
        let Some(items) = self.own_last_items(&account, &router).await else {
            return;
        };
        let hash = visible_hash(&items, true);
        let public_hash = visible_hash(&items, false);
        for session in router.local_sessions_of(&account) {
            // Call the hooks before taking the presence lock, which must not be held while a room's
            // replica is locked.
            router
                .modules()
                .avatar
                .iter()
                .for_each(|hook| hook.on_avatar_change(&session, public_hash.as_deref()));
            let _permit = session.presence_lock.lock();
            let Some(own) = session.presence().filter(|_| session.ended().is_none()) else {
                continue;
            };
            let before = hash_in(&own.stanza);
            if before == hash || before.as_deref() == Some("") {
                continue;
            }
            let mut presence = Stanza {
                id: None,
                ..Stanza::clone(&own.stanza)
            };
            set_hash(&mut presence, hash.as_deref().unwrap_or_default());
            router.broadcast(&presence, &session, session.info.load().as_deref());
            // Do not store the empty photo, which would be mistaken for the client's opt-out.
            presence
                .payload
                .retain(|child| hash.is_some() || child.ns != ns::VCARD_UPDATE);
            session.set_presence(Some(OwnPresence {
                stanza: Arc::new(presence),
                ..own
            }));
        }
    }

    async fn own_last_items(&self, account: &BareJid, router: &Router) -> Option<LastItems> {
        tokio::time::timeout(
            STORE_TIMEOUT,
            self.cache
                .read_last_items(std::slice::from_ref(account), None, |_| true, router),
        )
        .await
        .ok()?
        .ok()?
        .pop()
    }
}

pub fn has_photo(card: &Element) -> bool {
    photo_in(card).is_some()
}

/// Returns the media type and bytes of a vCard's photo. Returns `None` for a link or undecodable
/// data, which stay in the vCard.
fn photo_in(card: &Element) -> Option<(String, Vec<u8>)> {
    let photo = card.find("PHOTO", ns::VCARD)?;
    let encoded: String = photo
        .find("BINVAL", ns::VCARD)?
        .content()
        .split_ascii_whitespace()
        .collect();
    let type_ = photo
        .find("TYPE", ns::VCARD)
        .map_or("application/octet-stream".into(), |type_| {
            type_.content().trim().to_owned()
        });
    Some((
        type_,
        STANDARD
            .decode(encoded)
            .ok()
            .filter(|image| !image.is_empty())?,
    ))
}

fn hash_of(image: &[u8]) -> String {
    hex::encode(Sha1::digest(image))
}

/// Returns the `<info/>` that has no URL (XEP-0398 section 3.1).
fn info_in(metadata: &PubsubItem) -> Option<Element> {
    payload_of(metadata)?
        .elements()
        .find(|info| {
            info.name() == "info"
                && info.attribute("id").is_some()
                && info.attribute("url").is_none()
        })
        .cloned()
}

fn visible_hash(items: &LastItems, sees_presence: bool) -> Option<String> {
    let last = items.get(ns::AVATAR_METADATA).filter(|last| {
        Rights {
            sees_presence,
            ..last.node.default_rights()
        }
        .may_read()
    })?;
    info_in(&last.item)?.attribute("id").map(str::to_owned)
}

fn hash_in(presence: &Stanza) -> Option<String> {
    Some(
        presence
            .payload
            .get("x", ns::VCARD_UPDATE)?
            .find("photo", ns::VCARD_UPDATE)?
            .content(),
    )
}

/// Sets the avatar hash in a presence. A client's empty `<photo/>` is kept (XEP-0398 section 4).
fn set_hash(presence: &mut Stanza, hash: &str) {
    if hash_in(presence).is_none_or(|own| !own.is_empty()) {
        presence
            .payload
            .retain(|child| child.ns != ns::VCARD_UPDATE);
        presence.payload.push(
            &Element::new("x", ns::VCARD_UPDATE)
                .child(Element::new("photo", ns::VCARD_UPDATE).text(hash)),
        );
    }
}
