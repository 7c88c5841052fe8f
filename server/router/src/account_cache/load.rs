//! Reads an account from the store, normally with one statement.

use std::sync::Arc;

use meerkat_storage::push::PushRecord;
use meerkat_storage::records::decode;
use meerkat_storage::routing::{RoutingRecord, WithRoster};
use meerkat_storage::{RosterChange, StoreError};
use xmpp_core::BareJid;

use super::preferences::Preferences;
use super::privacy::Privacy;
use super::{AccountInfo, Accounts, Contacts};

/// After a change, a roster with fewer contacts is reloaded in full, which takes one statement
/// instead of three.
const LONG_ROSTER_CONTACTS: usize = 50;

impl Accounts {
    pub(super) async fn read(
        &self,
        jid: &BareJid,
        with_roster: WithRoster,
    ) -> Result<Option<Arc<AccountInfo>>, StoreError> {
        if let Some(known) = self.changed_long_roster(jid)
            && let Some(info) = Box::pin(self.read_changes(&known)).await?
        {
            return Ok(Some(Arc::new(info)));
        }
        match self.store.routing_record(jid, with_roster).await? {
            Some(record) => Ok(Some(Arc::new(self.info_of(jid, record).await?))),
            None => Ok(None),
        }
    }

    /// Returns the cached account if it has a long roster, and a change is the reason to read it.
    fn changed_long_roster(&self, jid: &BareJid) -> Option<Arc<AccountInfo>> {
        let shard = self.shard(jid).lock();
        let entry = shard.peek(jid)?;
        let is_changed = entry.is_stale || entry.stamp.is_some();
        let known = entry.info.as_ref().filter(|_| is_changed)?;
        (known.contacts.count() >= LONG_ROSTER_CONTACTS).then(|| known.clone())
    }

    /// Reads the account with only the changes of its roster. Returns `None` if they are unknown.
    async fn read_changes(&self, known: &AccountInfo) -> Result<Option<AccountInfo>, StoreError> {
        let owner = known.number;
        let record = self
            .store
            .routing_record(&known.jid, WithRoster::Never)
            .await?;
        let Some(record) = record.filter(|record| record.number == owner) else {
            return Ok(None);
        };
        let Some(changes) = self.store.roster_since(owner, known.roster).await? else {
            return Ok(None);
        };
        let mut info = AccountInfo {
            requests: self.store.subscription_requests(owner).await?.len() as u32,
            roster: known.roster,
            contacts: known.contacts.clone(),
            has_roster: true,
            ..self.info_of(&known.jid, record).await?
        };
        for change in changes {
            let (contact, now, version) = match change {
                RosterChange::Put(item, version) => {
                    (item.contact.clone(), Some(item.into()), version)
                }
                RosterChange::Removed(contact, version) => (contact, None, version),
            };
            info.contacts = info.contacts.with(&contact, now);
            info.roster = version;
        }
        Ok(Some(info))
    }

    async fn info_of(
        &self,
        jid: &BareJid,
        record: RoutingRecord,
    ) -> Result<AccountInfo, StoreError> {
        let privacy = match &record.privacy {
            Some(item) => {
                let privacy = Privacy::read(item, &*self.store, record.number, &record.blocked);
                Some(Arc::new(privacy.await?))
            }
            None => None,
        };
        let push = record
            .push
            .as_deref()
            .map(decode::<PushRecord>)
            .transpose()?;
        let mut info = AccountInfo {
            banned: record.banned,
            privacy,
            archive: record.archive.as_deref().map_or_default(Preferences::read),
            push: push.unwrap_or_default().devices(),
            roster: record.roster_version,
            has_roster: record.roster.is_some(),
            ..AccountInfo::without_contacts(record.number, jid.clone())
        };
        // The empty defaults have no allocation of their own.
        if !record.blocked.is_empty() {
            info.blocked = record.blocked.into();
        }
        if let Some(roster) = record.roster {
            info.requests = roster.requests;
            if !roster.contacts.is_empty() {
                info.contacts = Contacts::new(roster.contacts);
            }
        }
        Ok(info)
    }
}
