//! The JSON values of a room's items in the store (`server/storage/src/rooms.rs`).

use std::collections::BTreeMap;
use std::sync::Arc;

use futures_util::future::join_all;
use meerkat_base::time::Millis;
use meerkat_config::HostedService;
use meerkat_router::Router;
use meerkat_storage::records::{decode, encode};
use meerkat_storage::rooms::{AFFILIATION, LISTING, ROOM};
use meerkat_storage::{AccountNumber, ItemChange, MessageId, Store, StoreError};
use serde::{Deserialize, Serialize};
use xmpp_core::{BareJid, ErrorType, Jid, Stanza};

use super::affiliation::{Affiliation, Role};
use super::config::RoomConfig;
use super::management::Restrictions;

/// Maximum number of rooms listed for one account, including in its inbox.
pub const ROOMS_PER_ACCOUNT: usize = 5_000;

/// The stored state of a room, apart from its members, remote occupants, vCard and archive.
#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct RoomRecord {
    /// The XEP-0045 configuration.
    pub config: RoomConfig,
    /// Incremented on each change to the configuration, the avatar or the hats.
    #[serde(rename = "configured")]
    pub config_version: u64,
    /// The `config_version` at which the password last changed.
    pub password_version: u64,
    /// Whether members need the password to read the room. Unset if the password was imported or
    /// set by an earlier release, which did not record who has it.
    pub members_need_password: bool,
    /// Incremented on each affiliation change and, in MUC Light, on each configuration change.
    pub version: u64,
    /// The version of the last removal from the affiliation lists. Changes since an earlier version
    /// cannot be sent as a delta (XEP-0463).
    #[serde(rename = "forgotten")]
    pub last_removal_version: u64,
    /// The time at which a new room is unlocked automatically. 0 if the room is not locked.
    pub locked_until: Millis,
    /// The subject message, including its `<delay/>`.
    pub subject: Option<Stanza>,
    /// The hex SHA-1 hashes of the photos in the room's vCard (XEP-0486).
    pub avatar_hashes: Vec<String>,
    /// The hats that the room defines, by URI.
    pub hats: BTreeMap<String, Hat>,
    /// The configuration of a MUC Light room.
    pub fields: BTreeMap<String, String>,
    /// Whether only admins and owners may post.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub frozen: bool,
    /// The users who may not post.
    #[serde(skip_serializing_if = "Restrictions::is_empty")]
    pub muted: Restrictions,
    /// The users who cannot be added to a MUC Light room. A MUC room has outcasts instead.
    #[serde(skip_serializing_if = "Restrictions::is_empty")]
    pub banned: Restrictions,
    /// Set if the room was destroyed and this record is only its tombstone.
    pub destroyed: Option<RoomTombstone>,
}

/// A title that admins can assign to users (XEP-0317).
#[derive(Clone, Serialize, Deserialize)]
pub struct Hat {
    /// The text that clients display.
    pub title: String,
    /// The hue of the hat's color, as a decimal number.
    pub hue: Option<String>,
}

/// The tombstone of a destroyed room, which keeps clients with a bookmark from re-creating it.
#[derive(Clone, Serialize, Deserialize)]
pub struct RoomTombstone {
    /// The time at which the tombstone expires.
    pub until: Millis,
    /// The former owners, who may re-create the room.
    pub owners: Vec<BareJid>,
    /// The alternate venue (XEP-0045 section 10.9).
    pub alternate: Option<Jid>,
    /// The reason that the owner gave.
    pub reason: Option<String>,
}

/// The room's entry for a JID that has an affiliation, hats or a reserved nick.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub struct Member {
    /// `Affiliation::None` if the entry exists only for its hats or its nick.
    pub affiliation: Affiliation,
    /// The reserved nick.
    pub nick: Option<String>,
    /// The reason given for the affiliation, such as for a ban.
    pub reason: Option<String>,
    /// The URIs of the assigned hats.
    pub hats: Vec<String>,
    /// The room's version at the last change to this entry.
    pub changed: u64,
    /// The room's newest message when the membership began. No message up to this one counts as
    /// unread.
    pub since: MessageId,
    /// The member's choice of push notifications while not in the room. Default: on in members-only
    /// rooms.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub offline: Option<bool>,
    /// The room's `password_version` when the user last joined with the password or was sent it.
    #[serde(
        default,
        rename = "passwordVersion",
        skip_serializing_if = "Option::is_none"
    )]
    pub password_version: Option<u64>,
    /// The time at which an outcast's ban ends.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub until: Option<Millis>,
}

/// A stored remote occupant: a session of another server that is in the room.
#[derive(Serialize, Deserialize)]
pub(super) struct RemoteOccupant {
    pub address: Jid,
    pub role: Role,
    pub presence: Stanza,
}

/// A public room's entry in room lists and search results.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Listing {
    pub name: String,
    pub description: String,
    pub language: String,
    pub is_open: bool,
    pub is_non_anonymous: bool,
}

impl Member {
    /// Returns whether the user has reserved a nick without having an affiliation.
    pub(super) fn is_registered(&self) -> bool {
        self.affiliation == Affiliation::None && self.nick.is_some()
    }

    /// Returns whether the room is one of the user's own, for the inbox and notifications.
    pub(super) fn is_subscribed(&self) -> bool {
        self.affiliation >= Affiliation::Member || self.is_registered()
    }
}

impl RoomRecord {
    /// Returns whether a user's block of a real JID hides that JID's messages from the inbox and
    /// from notifications. Anyone can make a user a member, so it does for members. But anyone can
    /// also register, and could then identify an anonymous occupant by blocking guesses.
    pub(super) fn applies_blocks_of(&self, entry: &Member) -> bool {
        self.config.non_anonymous || entry.affiliation >= Affiliation::Member
    }

    /// Returns the lowest affiliation that may enter the room.
    pub(super) fn min_affiliation(&self) -> Affiliation {
        if self.config.members_only {
            Affiliation::Member
        } else {
            Affiliation::None
        }
    }

    /// Returns whether a user with this effective affiliation and entry is known to be able to
    /// enter the room. An owner can read the password in the configuration form.
    pub(super) fn admits(&self, affiliation: Affiliation, entry: Option<&Member>) -> bool {
        affiliation >= self.min_affiliation()
            && (self.config.password.is_empty()
                || affiliation == Affiliation::Owner
                || (affiliation >= Affiliation::Member && !self.members_need_password)
                || entry.is_some_and(|entry| entry.password_version == Some(self.password_version)))
    }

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

    /// Returns the version as sent to clients. It is never reused by another room of the same name.
    pub(super) fn version_text(&self, room: AccountNumber) -> String {
        version_text(room, self.version)
    }
}

pub(super) fn version_text(room: AccountNumber, version: u64) -> String {
    format!("{}-{version}", room.0)
}

/// Returns the rooms in which an account is a member, admin or owner, or has registered. To show
/// their content, use [`readable_rooms`].
pub async fn rooms_of(
    store: &dyn Store,
    account: &BareJid,
) -> Result<Vec<(AccountNumber, BareJid, Member)>, StoreError> {
    let items = store.affiliations_of(account, AccountNumber(0), ROOMS_PER_ACCOUNT);
    subscribed(items.await?)
}

/// Returns whether the account is a member, an admin or an owner of the room.
pub(super) async fn is_member_of(
    store: &dyn Store,
    account: &BareJid,
    room: &BareJid,
) -> Result<bool, StoreError> {
    let Some(room) = store.account(room).await? else {
        return Ok(false);
    };
    let items = store.affiliations_in(account, &[room.number]).await?;
    let entries = subscribed(items)?;
    Ok(entries.iter().any(|(.., member)| !member.is_registered()))
}

fn subscribed(
    affiliations: Vec<meerkat_storage::RoomItem>,
) -> Result<Vec<(AccountNumber, BareJid, Member)>, StoreError> {
    let mut rooms = Vec::new();
    for (number, room, value) in affiliations {
        let member: Member = decode(&value)?;
        rooms.extend(member.is_subscribed().then_some((number, room, member)));
    }
    Ok(rooms)
}

/// A room whose content an account may read.
pub struct ReadableRoom {
    /// The number of the room's archive.
    pub number: AccountNumber,
    /// The room's JID.
    pub jid: BareJid,
    /// The newest message before the account became a member.
    pub since: MessageId,
    /// Whether the account's blocks of real JIDs hide messages of this room.
    pub applies_blocks: bool,
    /// Whether all occupants see real JIDs.
    pub is_non_anonymous: bool,
}

/// Returns those of a local account's rooms that it may currently enter (XEP-0313 section 5.1.2).
/// Only the rooms in `among` are considered.
pub async fn readable_rooms(
    router: &Arc<Router>,
    account: &BareJid,
    among: &[AccountNumber],
) -> Result<Vec<ReadableRoom>, StoreError> {
    /// The number of room records that are in memory at a time.
    const RECORDS_PER_READ: usize = 200;
    if among.is_empty() {
        return Ok(Vec::new());
    }
    let store = router.store();
    let mut rooms = subscribed(store.affiliations_in(account, among).await?)?;
    rooms.retain(|(_, room, _)| router.has_rooms_at(room.domain()));
    rooms.retain(|(_, room, _)| router.reaches(&room.jid(), &account.jid(), None));
    rooms.retain(|(_, room, member)| {
        !member.is_registered() || !router.needs_affiliation(&account.jid(), &room.jid())
    });
    // Every MUC Light room admits its members and shows their JIDs, so its record is not needed.
    let light = rooms.extract_if(.., |(_, room, member)| {
        member.affiliation >= Affiliation::Member
            && router.has_service_at(room.domain(), HostedService::MucLight)
    });
    let mut readable = Vec::from_iter(light.map(|(number, jid, member)| ReadableRoom {
        number,
        jid,
        since: member.since,
        applies_blocks: true,
        is_non_anonymous: true,
    }));
    for page in rooms.chunks(RECORDS_PER_READ) {
        let numbers: Vec<_> = page.iter().map(|(number, ..)| *number).collect();
        let records = store.item_of_each(&numbers, ROOM, "").await?;
        let records: BTreeMap<_, _> = records.into_iter().collect();
        let mut domain_entries = BTreeMap::new();
        if page.iter().any(|(.., member)| member.is_registered()) {
            let entries = store.item_of_each(&numbers, AFFILIATION, account.domain());
            domain_entries.extend(entries.await?);
        }
        for (number, room, member) in page {
            let Some(record) = records.get(number) else {
                continue;
            };
            let affiliation = match domain_entries.get(number) {
                Some(entry) if member.is_registered() => Some(decode::<Member>(entry)?.affiliation)
                    .filter(|of_domain| *of_domain <= Affiliation::Member)
                    .unwrap_or(Affiliation::None),
                _ => member.affiliation,
            };
            let record = decode::<RoomRecord>(record)?;
            if record.admits(affiliation, Some(member)) {
                readable.push(ReadableRoom {
                    number: *number,
                    jid: room.clone(),
                    since: member.since,
                    applies_blocks: record.applies_blocks_of(member),
                    is_non_anonymous: record.config.non_anonymous,
                });
            }
        }
    }
    without_rejected(readable, account, router).await
}

/// Removes the rooms for which the message filter rejects the account.
async fn without_rejected(
    mut rooms: Vec<ReadableRoom>,
    account: &BareJid,
    router: &Router,
) -> Result<Vec<ReadableRoom>, StoreError> {
    const CONCURRENT_CHECKS: usize = 16;
    let mut rejected = Vec::new();
    for chunk in rooms.chunks(CONCURRENT_CHECKS) {
        let mut checks = Vec::new();
        for room in chunk {
            checks.push(router.check_room_reader(&room.jid, account).get());
        }
        for (outcome, room) in join_all(checks).await.into_iter().zip(chunk) {
            match outcome {
                Ok(()) => {}
                Err(error) if error.type_ == ErrorType::Wait => {
                    let reason = "the message filter has not decided on a room";
                    return Err(StoreError::Unavailable(reason.to_owned()));
                }
                Err(_) => rejected.push(room.number),
            }
        }
    }
    rooms.retain(|room| !rejected.contains(&room.number));
    Ok(rooms)
}

/// A cursor over the rooms of a domain, which reads them in pages.
pub struct RoomCursor<'a> {
    store: &'a dyn Store,
    domain: &'a str,
    page: std::vec::IntoIter<meerkat_storage::RoomItem>,
    last: String,
}

impl<'a> RoomCursor<'a> {
    /// Creates a cursor before the first room of `domain`.
    pub fn of(store: &'a dyn Store, domain: &'a str) -> RoomCursor<'a> {
        RoomCursor {
            store,
            domain,
            page: Vec::new().into_iter(),
            last: String::new(),
        }
    }

    /// Moves the cursor behind a JID, which need not exist.
    pub fn after(self, room: &BareJid) -> RoomCursor<'a> {
        RoomCursor {
            last: room.to_string(),
            ..self
        }
    }

    /// Returns the account number, JID and record of the next room, or `None` after the last.
    pub async fn next(
        &mut self,
    ) -> Result<Option<(AccountNumber, BareJid, RoomRecord)>, StoreError> {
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
