//! The state of each domain's groups, for `doctor`.

use meerkat_modules::muc::operator::StoredRoom;
use meerkat_storage::StoreError;
use xmpp_core::BareJid;

use super::Node;

/// A summary of one domain's groups.
pub struct GroupStatus {
    /// The domain.
    pub domain: String,
    /// The number of groups.
    pub groups: usize,
    /// The largest number of contacts that they give to one account.
    pub most_contacts: u64,
    /// Whether some account gets all accounts as contacts.
    pub links_everyone: bool,
    /// Whether a group of everyone has a room.
    pub admits_everyone: bool,
    /// Whether a change is still being applied.
    pub is_pending: bool,
    /// The groups whose room was destroyed, each with the room's JID.
    pub missing_rooms: Vec<(String, BareJid)>,
}

impl Node {
    /// Returns the status of each served domain that has groups.
    pub async fn group_status(&self) -> Result<Vec<GroupStatus>, StoreError> {
        let (store, applied) = (self.router.store(), self.groups.applied().await?);
        let mut statuses = Vec::new();
        for (domain, all) in self.groups.load().await?.iter() {
            if all.groups.is_empty() || !self.router.is_served(domain) {
                continue;
            }
            let mut missing_rooms = Vec::new();
            for (name, group) in &all.groups {
                let Some(room) = &group.room else { continue };
                let stored = StoredRoom::read(store, &room.jid).await?;
                if stored.is_none_or(|stored| stored.number != room.number) {
                    missing_rooms.push((name.clone(), room.jid.clone()));
                }
            }
            statuses.push(GroupStatus {
                domain: domain.clone(),
                groups: all.groups.len(),
                most_contacts: all.most_contacts(store.count_accounts(domain).await?),
                links_everyone: all.links_everyone(),
                admits_everyone: all
                    .groups
                    .values()
                    .any(|it| it.everyone && it.room.is_some()),
                is_pending: applied.get(domain) != Some(&self.groups.target(all)),
                missing_rooms,
            });
        }
        Ok(statuses)
    }
}
