//! Gives one account the affiliations and bookmarks (XEP-0402) for the rooms of its groups.
//!
//! Both are written once, so a user who leaves the room or is removed from it stays out. A member
//! who can no longer enter loses the bookmark. `group addMember` restores both, but lifts no ban. A
//! member who has become an admin or an owner stays one after leaving the group.

use std::sync::Arc;

use meerkat_router::Router;
use meerkat_services::groups::grants::{Grants, RoomGrant};
use meerkat_storage::{AccountNumber, StoreError};
use xmpp_core::{BareJid, Element, ErrorType, Stanza, StanzaError, Type, ns};

use super::plan::WantedRooms;
use crate::muc::Rooms;
use crate::muc::affiliation::Affiliation;
use crate::muc::operator::StoredRoom;
use crate::pubsub::{Pubsub, Request};

pub struct GroupRooms {
    pub rooms: Arc<Rooms>,
    pub pep: Option<Arc<Pubsub>>,
}

impl GroupRooms {
    /// Adds to `grants` what [`GroupRooms::write`] will add.
    pub async fn announce(
        &self,
        account: &BareJid,
        wanted: &WantedRooms<'_>,
        grants: &mut Grants,
        router: &Arc<Router>,
    ) -> Result<(), StoreError> {
        for (&room, &(number, _)) in wanted {
            let earlier = grants.rooms.get(room);
            let in_same_room = earlier.filter(|grant| grant.room == number);
            if in_same_room.is_some_and(|grant| grant.done) {
                continue;
            }
            let had_affiliation = in_same_room.is_some_and(|grant| grant.affiliation);
            let had_bookmark = earlier.is_some_and(|grant| grant.bookmark);
            let Some(current) = affiliation(room, number, account, router).await? else {
                continue;
            };
            let mut bookmark = had_bookmark && in_same_room.is_some();
            if current != Affiliation::Outcast
                && let Some(mut request) = self.request(account, router).await?
            {
                let has_bookmark = settled(request.has_bookmark(room).await, account, room)?;
                bookmark = had_bookmark || has_bookmark == Some(false);
            }
            let grant = RoomGrant {
                room: number,
                affiliation: had_affiliation || current == Affiliation::None,
                bookmark,
                done: false,
            };
            grants.rooms.insert(room.clone(), grant);
        }
        Ok(())
    }

    /// Completes the announced grants, and takes back those for rooms that are no longer wanted.
    pub async fn write(
        &self,
        account: &BareJid,
        wanted: &WantedRooms<'_>,
        grants: &mut Grants,
        router: &Arc<Router>,
    ) -> Result<(), StoreError> {
        for (room, grant) in &mut grants.rooms {
            let name = wanted.get(room).map(|(_, name)| *name);
            let (from, to) = match name {
                Some(_) if grant.done => {
                    // With the bookmark, each login would try to join, and show an error.
                    if grant.bookmark && is_shut_out(room, grant.room, account, router).await? {
                        self.set_bookmark(account, room, None, router).await?;
                        grant.bookmark = false;
                    }
                    continue;
                }
                Some(_) => (Affiliation::None, Affiliation::Member),
                None => (Affiliation::Member, Affiliation::None),
            };
            // A ban or a promotion by the room's admins stays.
            if grant.affiliation
                && affiliation(room, grant.room, account, router).await? == Some(from)
            {
                let item = Element::new("item", ns::MUC_ADMIN)
                    .attr("jid", account.as_str())
                    .attr("affiliation", to.as_str());
                let query = Element::new("query", ns::MUC_ADMIN).child(item);
                let iq = Stanza::iq(Type::Set, "group").with_child(&query);
                let changed = self.rooms.command(room, room.jid(), iq, router).await;
                settled(changed, account, room)?;
            }
            if grant.bookmark {
                self.set_bookmark(account, room, name, router).await?;
            }
            grant.done = true;
        }
        grants.rooms.retain(|room, _| wanted.contains_key(room));
        Ok(())
    }

    /// Adds a bookmark with this name, or removes it.
    async fn set_bookmark(
        &self,
        account: &BareJid,
        room: &BareJid,
        name: Option<&str>,
        router: &Arc<Router>,
    ) -> Result<(), StoreError> {
        let Some(mut request) = self.request(account, router).await? else {
            return Ok(());
        };
        let changed = match name {
            Some(name) => request.add_bookmark(room, name).await,
            None => request.remove_bookmark(room).await,
        };
        request.send_notifications().await;
        settled(changed, account, room).map(drop)
    }

    /// Returns a request to the account's own PEP service, if it has one.
    async fn request(
        &self,
        account: &BareJid,
        router: &Arc<Router>,
    ) -> Result<Option<Request>, StoreError> {
        let info = router.accounts().find(account).get().await?;
        let request = |(pep, info)| Request::new(pep, account.clone(), Some(info), router);
        Ok(self.pep.as_ref().zip(info).map(request))
    }
}

/// Returns an account's affiliation, or `None` if the room with this number no longer exists.
async fn affiliation(
    room: &BareJid,
    number: AccountNumber,
    account: &BareJid,
    router: &Router,
) -> Result<Option<Affiliation>, StoreError> {
    let stored = StoredRoom::read(router.store(), room).await?;
    match stored.filter(|stored| stored.number == number) {
        Some(room) => room.affiliation_of(router.store(), account).await.map(Some),
        None => Ok(None),
    }
}

/// Returns whether an account's affiliation no longer lets it enter the room with this number.
async fn is_shut_out(
    room: &BareJid,
    number: AccountNumber,
    account: &BareJid,
    router: &Router,
) -> Result<bool, StoreError> {
    let Some(room) = StoredRoom::read_numbered(router.store(), room, number).await? else {
        return Ok(false);
    };
    Ok(match room.affiliation_of(router.store(), account).await? {
        Affiliation::Outcast => true,
        Affiliation::None => room.record.config.members_only,
        _ => false,
    })
}

/// Fails if a retry can succeed. Another error, such as a full room, is logged and gives `None`.
fn settled<T>(
    outcome: Result<T, StanzaError>,
    account: &BareJid,
    room: &BareJid,
) -> Result<Option<T>, StoreError> {
    let error = match outcome {
        Ok(value) => return Ok(Some(value)),
        Err(error) => error,
    };
    let reason = error.text.as_deref().unwrap_or(error.condition.as_str());
    if error.type_ == ErrorType::Wait {
        let reason = format!("failed to change {room} for {account}: {reason}");
        return Err(StoreError::Unavailable(reason));
    }
    tracing::warn!(%account, %room, reason, "failed to apply the room of a group");
    Ok(None)
}
