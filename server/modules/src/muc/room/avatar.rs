//! A room's avatar, in its vCard (XEP-0486), and the avatar hashes in its occupants' presence
//! (XEP-0153, XEP-0398).

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use meerkat_storage::ItemChange;
use sha1::{Digest, Sha1};
use xmpp_core::{Element, Stanza, StanzaError, Type, ns};

use super::presence::PRESENCE_BURST;
use super::{Actor, Room, child_named};
use crate::muc::affiliation::Affiliation;
use crate::muc::config::check_length;
use crate::muc::occupant::{Occupant, avatar_hash, avatar_update, replace_avatar};
use crate::muc::record::RoomRecord;
use crate::muc::store_unavailable;

const COLLECTION: &str = "vcard";
const KEY: &str = "vCard";
const PHOTOS: usize = 8;

impl Room {
    pub(super) async fn vcard(&self) -> Result<Element, StanzaError> {
        let stored = self
            .router
            .store()
            .item(self.number(), COLLECTION, KEY)
            .await
            .map_err(store_unavailable)?;
        Ok(stored
            .and_then(|card| Element::parse_trusted(&card).ok())
            .unwrap_or_else(|| Element::new(KEY, ns::VCARD)))
    }

    pub(super) async fn set_vcard(
        &mut self,
        actor: &Actor,
        card: &Element,
    ) -> Result<(), StanzaError> {
        actor.require(Affiliation::Owner)?;
        let xml = check_length(
            "a vCard",
            card.to_xml(),
            self.config().limits.vcard_bytes as usize,
        )?;
        let avatar_hashes = photo_hashes(card)
            .map_err(|_| StanzaError::bad_request().with_text("BINVAL is not base64"))?;
        let before = self.state();
        let is_new_avatar = avatar_hashes.first() != self.record.avatar_hashes.first();
        let record = RoomRecord {
            avatar_hashes,
            config_version: self.record.config_version + 1,
            ..self.record.clone()
        };
        self.commit(record, &[], Some(vcard_item(xml))).await?;
        self.announce_change(before.as_deref(), self.is_logged());
        if is_new_avatar {
            self.send_to_all(&self.avatar_presence());
        }
        Ok(())
    }

    /// Returns the presence that announces the room's avatar. XEP-0486 discourages presence from
    /// the room's bare JID, but Monal, Dino and Siskin detect an avatar in no other way, and
    /// Prosody and ejabberd send it.
    pub(super) fn avatar_presence(&self) -> Stanza {
        let hash = self.record.avatar_hashes.first().map_or("", String::as_str);
        Stanza::presence(Type::None)
            .with_from(self.jid.jid())
            .with_child(&avatar_update(hash))
    }

    /// Applies an account's new avatar to its occupant. All sessions of the nick are updated at
    /// once and keep their order, so that other occupants receive one presence in which only the
    /// hash differs.
    pub(super) fn change_occupant_avatar(&mut self, actor: &Actor, update: &Stanza) {
        let (Some(own), Some(hash)) = (&actor.occupant, avatar_hash(update)) else {
            return;
        };
        let mut occupant = Occupant::clone(own);
        let mut has_changed = false;
        for (occupant_session, own_presence) in &mut occupant.sessions {
            let presence = self
                .postponed
                .get_mut(&occupant_session.jid)
                .unwrap_or(own_presence);
            if !replace_avatar(
                presence,
                &hash,
                self.cleared_avatars.contains(&occupant_session.jid),
            ) {
                continue;
            }
            if hash.is_empty() {
                self.cleared_avatars.insert(occupant_session.jid.clone());
            }
            has_changed = true;
        }
        if !has_changed {
            return;
        }
        let (occupant_session, presence) = occupant.newest();
        if self
            .presence_rate
            .take(&occupant_session.jid, PRESENCE_BURST)
        {
            self.put_occupant(occupant, None, None);
        } else {
            self.postponed
                .entry(occupant_session.jid.clone())
                .or_insert_with(|| presence.clone());
        }
    }
}

/// Returns the hex SHA-1 hashes of the photos in a vCard.
pub fn photo_hashes(card: &Element) -> Result<Vec<String>, base64::DecodeError> {
    card.elements()
        .filter(|photo| photo.name() == "PHOTO")
        .filter_map(|photo| child_named(photo, "BINVAL"))
        .map(|data| data.content().split_whitespace().collect::<String>())
        .filter(|data| !data.is_empty())
        .take(PHOTOS)
        .map(|data| Ok(hex::encode(Sha1::digest(STANDARD.decode(data)?))))
        .collect()
}

pub fn vcard_item(xml: String) -> ItemChange {
    ItemChange::new(COLLECTION, KEY, Some(xml.into()))
}
