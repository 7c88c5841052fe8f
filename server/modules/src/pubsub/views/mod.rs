//! Nodes as older protocols show them. The node is the one truth, whichever way a client writes it.
//!
//! Bookmarks in private XML and photos in vCards, as earlier releases store them, are converted whenever they are met. Until
//! an upgrade is finished they also stay in their old place, for the release that one may go back to. A value there that ends
//! with a newline has been converted: no earlier release writes one, and all read it.

mod avatar;
mod bookmarks;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;

use meerkat_storage::{AccountNumber, StoreError, Write};
use serde::{Deserialize, Serialize};
use xmpp_core::{Element, ErrorType, StanzaError, ns};

use super::Request;
use super::request::{away, no_node};

/// A collection and a key of an account's items.
type OldPlace = (&'static str, &'static str);

/// The state that a session knows. It writes whole lists and cards, and takes away only what it was shown.
#[derive(Clone, Default, Serialize, Deserialize)]
pub struct Shown {
    /// Hashes of rooms, and of their bookmarks.
    bookmarks: BTreeMap<u64, u64>,
    photo: Option<Box<str>>,
}

impl Request {
    /// `None`: the request is for a real node.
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

    /// Brings what the node of this name has in its old place. If the quota has no room for it, it stays there.
    pub(super) async fn convert(&self, name: &str) -> Result<(), StanzaError> {
        let place = match name {
            ns::BOOKMARKS | ns::BOOKMARKS_LEGACY => bookmarks::OLD_PLACE,
            ns::AVATAR_DATA | ns::AVATAR_METADATA => avatar::OLD_PLACE,
            _ => return Ok(()),
        };
        let Some((old, false)) = self.read_old(place).await.map_err(away)? else {
            return Ok(());
        };
        let mut own = Request::new(
            &self.pubsub,
            self.service.clone(),
            self.owner.clone(),
            &self.router,
        );
        let converted = match place {
            bookmarks::OLD_PLACE if bookmarks::has_rooms(&old) => own.write_bookmarks(&old).await,
            avatar::OLD_PLACE if avatar::has_photo(&old) => own.write_card(&old).await,
            _ => Ok(()),
        };
        own.tell().await;
        converted.or_else(|error| {
            if error.type_ == ErrorType::Wait {
                Err(error)
            } else {
                Ok(())
            }
        })
    }

    /// True: it has been converted. Private XML may have several lists under one key, which become one.
    async fn read_old(
        &self,
        (collection, key): OldPlace,
    ) -> Result<Option<(Element, bool)>, StoreError> {
        let Some(value) = self
            .router
            .store
            .item(self.account(), collection, key)
            .await?
        else {
            return Ok(None);
        };
        let all = Element::parse(&[b"<all>", &*value, b"</all>"].concat());
        let all = all.map_err(|_| {
            StoreError::Damaged(format!("{key} of {} cannot be read", self.service))
        })?;
        Ok(all
            .elements()
            .cloned()
            .reduce(|one, other| one.children(other.elements().cloned()))
            .map(|old| (old, value.ends_with(b"\n"))))
    }

    /// `rest` is what no node has of it. `None`: that cannot be told without the whole.
    async fn write_old(
        &self,
        (collection, key): OldPlace,
        whole: &Element,
        rest: Option<Element>,
    ) -> Result<(), StanzaError> {
        let store = &self.router.store;
        let value = match rest {
            Some(rest) if *whole == rest || store.schema().await.map_err(away)?.is_finished() => {
                rest.to_xml()
            }
            _ => whole.to_xml() + "\n",
        };
        let write = Write::SetItem {
            owner: self.account(),
            collection: collection.into(),
            key: key.into(),
            value: value.into(),
            limit_bytes: u32::MAX.into(),
        };
        store.write(write).await.map(drop).map_err(away)
    }

    async fn own_node(&mut self, name: &str) -> Result<super::node::Node, StanzaError> {
        self.found_or_new(name, no_node).await
    }

    fn account(&self) -> AccountNumber {
        self.owner
            .as_ref()
            .map_or(AccountNumber(0), |owner| owner.number)
    }

    /// Of the account's own session.
    fn with_shown<T>(&self, act: impl FnOnce(&mut Shown) -> T) -> T {
        match self
            .session
            .as_ref()
            .filter(|session| session.jid.bare() == self.service)
        {
            Some(session) => act(&mut self.pubsub.listeners.of(session).state.lock().shown),
            None => act(&mut Shown::default()),
        }
    }
}
