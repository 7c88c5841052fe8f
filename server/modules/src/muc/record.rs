//! The values of a room's items in the store (`storage/rooms.rs`), as JSON.

use std::collections::BTreeMap;

use meerkat_base::time::Millis;
use meerkat_storage::records::{decode, encode};
use meerkat_storage::rooms::{LISTING, ROOM};
use meerkat_storage::{AccountNumber, ItemChange, MessageId, Store, StoreError};
use serde::{Deserialize, Serialize};
use xmpp_core::{BareJid, Jid, Stanza};

use super::affiliation::{Affiliation, Role};
use super::config::RoomConfig;

/// Rooms of one account that are listed, in its inbox too.
pub const ROOMS_PER_ACCOUNT: usize = 5_000;

#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct Record {
    pub config: RoomConfig,
    /// Counts changes of the configuration, the avatar and the hats.
    pub configured: u64,
    /// Counts changes of affiliations; in MUC Light, of the configuration too.
    pub version: u64,
    /// The version of the last removal, before which no changes can be told (XEP-0463).
    pub forgotten: u64,
    pub locked_until: Millis,
    /// With its `<delay/>`.
    pub subject: Option<Stanza>,
    pub avatar_hashes: Vec<String>,
    /// By URI.
    pub hats: BTreeMap<String, Hat>,
    /// The configuration of a room of MUC Light.
    pub fields: BTreeMap<String, String>,
    pub destroyed: Option<Destroyed>,
}

#[derive(Clone, Serialize, Deserialize)]
pub struct Hat {
    pub title: String,
    pub hue: Option<String>,
}

/// Stands in the place of a destroyed room, so that bookmarks do not bring it back.
#[derive(Clone, Serialize, Deserialize)]
pub struct Destroyed {
    pub until: Millis,
    /// They may make it anew.
    pub owners: Vec<BareJid>,
    pub alternate: Option<Jid>,
    pub reason: Option<String>,
}

/// An address with an affiliation, or with hats.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub struct Member {
    pub affiliation: Affiliation,
    /// Reserved.
    pub nick: Option<String>,
    pub reason: Option<String>,
    pub hats: Vec<String>,
    /// The room's version at the last change.
    pub changed: u64,
    /// The room's newest message when this began: none up to there is unread.
    pub since: MessageId,
    /// The member's choice of push notifications while not in the room. Default: on in members-only rooms.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub offline: Option<bool>,
}

/// A session of another server in a room.
#[derive(Serialize, Deserialize)]
pub(super) struct Guest {
    pub address: Jid,
    pub role: Role,
    pub presence: Stanza,
}

/// A public room as lists and searches show it.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Listing {
    pub name: String,
    pub description: String,
    pub language: String,
    pub is_open: bool,
    pub is_non_anonymous: bool,
}

impl Record {
    pub(super) fn items(&self) -> Vec<ItemChange> {
        let config = &self.config;
        let listing = (config.public && self.locked_until == 0).then(|| Listing {
            name: config.name.clone(),
            description: config.description.clone(),
            language: config.language.clone(),
            is_open: !config.members_only && config.password.is_empty(),
            is_non_anonymous: config.non_anonymous,
        });
        vec![
            ItemChange::new(ROOM, "", Some(encode(self))),
            ItemChange::new(LISTING, "", listing.as_ref().map(encode)),
        ]
    }

    /// As clients get it. No other room of the same name has had it.
    pub(super) fn version_text(&self, room: AccountNumber) -> String {
        version_text(room, self.version)
    }
}

pub(super) fn version_text(room: AccountNumber, version: u64) -> String {
    format!("{}-{version}", room.0)
}

/// The rooms of which an account is a member, an admin or an owner.
pub async fn rooms_of(
    store: &dyn Store,
    account: &BareJid,
) -> Result<Vec<(AccountNumber, BareJid, Member)>, StoreError> {
    let mut rooms = Vec::new();
    for (number, room, value) in store
        .affiliations_of(account, AccountNumber(0), ROOMS_PER_ACCOUNT)
        .await?
    {
        let member: Member = decode(&value)?;
        rooms.extend((member.affiliation >= Affiliation::Member).then_some((number, room, member)));
    }
    Ok(rooms)
}

/// The rooms of a domain, one after the other.
pub struct Records<'a> {
    store: &'a dyn Store,
    domain: &'a str,
    page: std::vec::IntoIter<meerkat_storage::RoomItem>,
    last: String,
}

impl<'a> Records<'a> {
    pub fn of(store: &'a dyn Store, domain: &'a str) -> Records<'a> {
        Records {
            store,
            domain,
            page: Vec::new().into_iter(),
            last: String::new(),
        }
    }

    pub async fn next(&mut self) -> Result<Option<(AccountNumber, BareJid, Record)>, StoreError> {
        if self.page.len() == 0 {
            self.page = self
                .store
                .rooms(self.domain, ROOM, &self.last, 200)
                .await?
                .into_iter();
        }
        let Some((number, room, value)) = self.page.next() else {
            return Ok(None);
        };
        self.last = room.to_string();
        Ok(Some((number, room, decode(&value)?)))
    }
}
