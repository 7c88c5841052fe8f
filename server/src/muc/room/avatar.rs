//! A room's avatar, in its vCard (XEP-0486).

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use sha1::{Digest, Sha1};
use xmpp_core::{Element, StanzaError, ns};

use super::{Actor, Room};
use crate::muc::affiliation::Affiliation;
use crate::muc::config::within;
use crate::muc::record::Record;
use crate::muc::store_away;
use crate::storage::ItemChange;

const COLLECTION: &str = "vcard";
const KEY: &str = "vCard";
const PHOTOS: usize = 8;

impl Room {
    pub(super) async fn vcard(&self) -> Result<Element, StanzaError> {
        let stored = self.router.store.item(self.number(), COLLECTION, KEY).await.map_err(store_away)?;
        Ok(stored.and_then(|card| Element::parse(&card).ok()).unwrap_or_else(|| Element::new(KEY, ns::VCARD)))
    }

    pub(super) async fn set_vcard(&mut self, actor: &Actor, card: &Element) -> Result<(), StanzaError> {
        actor.require(Affiliation::Owner)?;
        let xml = within("a vCard", card.to_xml(), self.config().limits.vcard_bytes as usize)?;
        let photos = card
            .elements()
            .filter(|photo| photo.name() == "PHOTO")
            .filter_map(|photo| photo.find("BINVAL", ns::VCARD));
        let photos = photos
            .map(|data| data.content().split_whitespace().collect::<String>())
            .filter(|data| !data.is_empty());
        let hashes: Result<_, _> = photos
            .take(PHOTOS)
            .map(|data| STANDARD.decode(data).map(|image| hex::encode(Sha1::digest(image))))
            .collect();
        let avatar_hashes =
            hashes.map_err(|_| StanzaError::bad_request().with_text("BINVAL is not base64"))?;
        let before = self.state();
        let record = Record { avatar_hashes, configured: self.record.configured + 1, ..self.record.clone() };
        self.commit(record, &[], Some(ItemChange::new(COLLECTION, KEY, Some(xml.into())))).await?;
        self.announce_change(before.as_deref());
        Ok(())
    }
}
