//! Views of PEP nodes for older protocols. The node is the source of truth, regardless of the
//! protocol that a client writes with.
//!
//! Earlier releases store bookmarks in private XML and photos in vCards. These are converted on
//! access. A legacy value that ends with a newline has been converted, but is still stored whole.

mod avatar;
mod bookmarks;
mod profile;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;

use meerkat_storage::{AccountNumber, StoreError, Write};
use serde::{Deserialize, Serialize};
use xmpp_core::{Element, ErrorType, StanzaError, ns};

use super::Request;
use super::request::{node_not_found, store_error};
pub use avatar::AVATAR_IMPORT_TIME;
pub use bookmarks::room_of as bookmarked_room;

/// A legacy location: a collection and key among an account's items.
type LegacyLocation = (&'static str, &'static str);

/// The bookmarks and photo that a session has seen. A client writes whole lists and vCards, and an
/// omission deletes only what its session has seen.
#[derive(Clone, Default, Serialize, Deserialize)]
pub struct SeenBySession {
    /// The hash of each bookmark, by the hash of its room JID.
    bookmarks: BTreeMap<u64, u64>,
    photo: Option<Box<str>>,
}

/// Returns where earlier releases store the data of the node with this name.
pub(super) fn legacy_location(name: &str) -> Option<LegacyLocation> {
    match name {
        ns::BOOKMARKS | ns::BOOKMARKS_LEGACY => Some(bookmarks::LEGACY_BOOKMARKS),
        ns::AVATAR_DATA | ns::AVATAR_METADATA => Some(avatar::LEGACY_LOCATION),
        _ => None,
    }
}

impl Request {
    /// Handles a request to a view. Returns `None` if the request is for a real node.
    pub(super) async fn answer_for_view(
        &mut self,
        action: &Element,
        is_set: bool,
    ) -> Result<Option<Option<Element>>, StanzaError> {
        match (
            action.attribute("node").unwrap_or_default(),
            self.from.bare() == self.service,
        ) {
            (ns::BOOKMARKS_LEGACY, true) => {
                self.answer_for_bookmarks(action, is_set).await.map(Some)
            }
            (ns::BOOKMARKS_LEGACY, false) => Err(StanzaError::forbidden()),
            (name, _) => self.convert(name).await.map(|()| None),
        }
    }

    /// Converts the legacy data for the node with this name. If the data exceeds the quota, it
    /// stays in its legacy location.
    pub(super) async fn convert(&self, name: &str) -> Result<(), StanzaError> {
        let Some(location) = legacy_location(name) else {
            return Ok(());
        };
        let Some((old, false)) = self.read_legacy(location).await.map_err(store_error)? else {
            return Ok(());
        };
        let mut own = Request::new(
            &self.pubsub,
            self.service.clone(),
            self.owner.clone(),
            &self.router,
        );
        let converted = match location {
            bookmarks::LEGACY_BOOKMARKS if bookmarks::has_rooms(&old) => {
                own.write_bookmarks(&old).await
            }
            avatar::LEGACY_LOCATION if avatar::has_photo(&old) => own.convert_vcard(&old).await,
            _ => Ok(()),
        };
        own.send_notifications().await;
        converted.or_else(|error| {
            if error.type_ == ErrorType::Wait {
                Err(error)
            } else {
                Ok(())
            }
        })
    }

    /// Returns the legacy value, and whether it has been converted. Private XML may hold several
    /// lists under one key, which are merged.
    async fn read_legacy(
        &self,
        (collection, key): LegacyLocation,
    ) -> Result<Option<(Element, bool)>, StoreError> {
        let Some(value) = self
            .router
            .store()
            .item(self.account(), collection, key)
            .await?
        else {
            return Ok(None);
        };
        self.parse_legacy(key, &value)
    }

    /// Returns whether `convert` has nothing to do for this legacy value.
    pub(super) fn is_converted(&self, location: LegacyLocation, value: &[u8]) -> bool {
        match (self.parse_legacy(location.1, value), location) {
            (Ok(Some((old, false))), bookmarks::LEGACY_BOOKMARKS) => !bookmarks::has_rooms(&old),
            (Ok(Some((old, false))), _) => !avatar::has_photo(&old),
            (parsed, _) => parsed.is_ok(),
        }
    }

    fn parse_legacy(&self, key: &str, value: &[u8]) -> Result<Option<(Element, bool)>, StoreError> {
        let all = Element::parse_trusted(&[b"<all>", value, b"</all>"].concat());
        let all = all.map_err(|_| {
            StoreError::Corrupt(format!("failed to parse {key} of {}", self.service))
        })?;
        Ok(all
            .elements()
            .cloned()
            .reduce(|one, other| one.children(other.elements().cloned()))
            .map(|old| (old, value.ends_with(b"\n"))))
    }

    /// Writes the legacy value. `rest` is the part of `whole` that no node holds, or `None` if that
    /// part cannot be separated from the whole.
    async fn write_legacy(
        &self,
        (collection, key): LegacyLocation,
        whole: &Element,
        rest: Option<Element>,
    ) -> Result<(), StanzaError> {
        let value = rest.map_or_else(|| whole.to_xml() + "\n", |rest| rest.to_xml());
        let write = Write::SetItem {
            owner: self.account(),
            collection: collection.into(),
            key: key.into(),
            value: value.into(),
            limit_bytes: u32::MAX.into(),
        };
        let written = self.router.store().write(write).await;
        written.map(drop).map_err(store_error)
    }

    async fn own_node(&mut self, name: &str) -> Result<super::node::Node, StanzaError> {
        self.find_or_new(name, node_not_found).await
    }

    fn account(&self) -> AccountNumber {
        self.owner
            .as_ref()
            .map_or(AccountNumber(0), |owner| owner.number)
    }

    /// Calls `act` with the state of the requesting session if it belongs to the account, otherwise
    /// with an empty state.
    fn with_seen<T>(&self, act: impl FnOnce(&mut SeenBySession) -> T) -> T {
        match self
            .session
            .as_ref()
            .filter(|session| session.jid.bare() == self.service)
        {
            Some(session) => act(&mut self.pubsub.listeners.of(session).state.lock().seen),
            None => act(&mut SeenBySession::default()),
        }
    }
}
