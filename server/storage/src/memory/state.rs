//! The state of the memory store, and the function that applies a write to it.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use bytes::Bytes;
use meerkat_base::time::Millis;
use tokio::time::Instant;
use xmpp_core::BareJid;
use xmpp_core::sasl::ScramSecret;

use super::outbox::Rows;
use super::pubsub::PubsubNodes;
use super::roster::MemoryRoster;
use super::small_tables::SmallTableRows;
use crate::archive::{ArchiveFilter, search_terms};
use crate::leases::LocalLeases;
use crate::refusal::check_key;
use crate::subscription::PartyJid;
use crate::*;

#[derive(Default)]
pub struct State {
    pub accounts: BTreeMap<BareJid, Record>,
    numbers: HashMap<AccountNumber, BareJid>,
    last_number: u64,
    pub messages: BTreeMap<MessageId, MessageRow>,
    last_message: u64,
    pub shared_secrets: HashMap<String, Vec<u8>>,
    /// Each collection's keys and values, the oldest first.
    pub shared_items: HashMap<String, Vec<(String, Bytes)>>,
    pub files: BTreeMap<String, UploadedFile>,
    pub outbox: Rows,
    pub pubsub: PubsubNodes,
    pub small_tables: SmallTableRows,
    pub write_counts: WriteCounts,
    /// The number of health checks through each handle.
    pub health_checks: BTreeMap<WriterId, u64>,
    /// The id of the newest handle on this state.
    pub last_writer: WriterId,
    /// The start of a simulated upgrade that is prepared but not finished.
    pub prepared: Option<Instant>,
}

/// An account and everything it owns.
pub struct Record {
    pub account: Account,
    pub secrets: Vec<ScramSecret>,
    pub last_logout: Option<(Millis, String)>,
    pub roster: MemoryRoster,
    pub items: BTreeMap<String, BTreeMap<String, Bytes>>,
    pub waiting: BTreeSet<MessageId>,
    /// The fencing epoch, if the account is a room.
    pub epoch: u64,
}

/// A message row. It exists as long as an owner has it queued or archived.
pub struct MessageRow {
    pub time: Millis,
    owners: Vec<Owner>,
    pub stanza: Bytes,
}

impl MessageRow {
    /// Returns true if the message's bodies contain all words of `text`.
    fn body_matches(&self, text: &str) -> bool {
        let Ok(stanza) = xmpp_core::Stanza::read_trusted(&self.stanza) else {
            return false;
        };
        let bodies = stanza
            .payload
            .children()
            .filter(|child| child.name == "body");
        let said: Vec<String> = bodies
            .flat_map(|body| search_terms(&body.element().content()).collect::<Vec<_>>())
            .collect();
        search_terms(text).next().is_some() && search_terms(text).all(|word| said.contains(&word))
    }

    pub fn saved(&self, id: MessageId, owner: AccountNumber) -> StoredMessage {
        let archived = self
            .owners
            .iter()
            .any(|of| of.account == owner && of.role.archived);
        StoredMessage {
            id,
            time: self.time,
            archived,
            stanza: self.stanza.clone(),
        }
    }
}

impl State {
    pub fn owned(&self, owner: AccountNumber) -> Option<&Record> {
        self.accounts.get(self.numbers.get(&owner)?)
    }

    pub fn apply(&mut self, leases: &LocalLeases, write: Write) -> Result<WriteResult, StoreError> {
        match write {
            Write::CreateAccount {
                jid,
                secrets,
                time,
                roster_epoch,
            } => self.create_account(jid, secrets, time, roster_epoch),
            Write::SetSecrets { jid, secrets } => {
                self.existing(&jid)?.secrets = secrets;
                Ok(WriteResult::Done)
            }
            Write::SwapSecrets {
                jid,
                expected,
                secrets,
            } => {
                let record = self.existing(&jid)?;
                if record
                    .secrets
                    .iter()
                    .all(|secret| secret.stored_key != expected)
                {
                    return Err(StoreError::password_changed(&jid));
                }
                record.secrets = secrets;
                Ok(WriteResult::Done)
            }
            Write::SetBan { jid, reason } => {
                self.existing(&jid)?.account.banned = reason;
                Ok(WriteResult::Done)
            }
            Write::RemoveAccount { jid } => self.remove_account(&jid),
            Write::SetLastLogout {
                owner,
                time,
                status,
            } => {
                self.owner(owner)?.last_logout = Some((time, status));
                Ok(WriteResult::Done)
            }
            Write::SetRosterItem {
                owner,
                contact,
                name,
                groups,
                limit,
            } => self.owner(owner)?.roster.set(contact, name, groups, limit),
            Write::PutRosterItem { owner, item, limit } => {
                self.owner(owner)?.roster.put(item, limit)
            }
            Write::RemoveRosterItem {
                owner,
                contact,
                contact_is_local,
            } => self.remove_roster_item(owner, contact, contact_is_local),
            Write::Subscribe {
                from,
                to,
                verb,
                from_is_local,
                to_is_local,
                stanza,
                limits,
            } => {
                let from = PartyJid::new(from, from_is_local);
                let to = PartyJid::new(to, to_is_local);
                let mut pair = self.pair(from, to, limits);
                let effects = pair.send(verb, &stanza)?;
                let written = pair.written(effects);
                self.write_back(pair);
                Ok(written)
            }
            Write::SmallTable(write) => self.write_small_table(write),
            Write::SetItem {
                owner,
                collection,
                key,
                value,
                limit_bytes,
            } => set_item(self.owner(owner)?, collection, key, value, limit_bytes),
            Write::SwapItem {
                owner,
                collection,
                key,
                expected,
                value,
                limit_bytes,
            }
            | Write::SwapItemWithEvents {
                owner,
                collection,
                key,
                expected,
                value,
                limit_bytes,
                ..
            } => {
                if self
                    .owner(owner)?
                    .items
                    .get(&collection)
                    .and_then(|items| items.get(&key))
                    != expected.as_ref()
                {
                    return Err(StoreError::value_changed(&collection, &key));
                }
                match value {
                    Some(value) => {
                        set_item(self.owner(owner)?, collection, key, value, limit_bytes)
                    }
                    None => self.apply(
                        leases,
                        Write::RemoveItem {
                            owner,
                            collection,
                            key,
                        },
                    ),
                }
            }
            Write::RemoveItem {
                owner,
                collection,
                key,
            } => {
                let items = &mut self.owner(owner)?.items;
                items
                    .get_mut(&collection)
                    .and_then(|items| items.remove(&key));
                Ok(WriteResult::Done)
            }
            Write::SetSharedItem {
                collection,
                key,
                value,
                limit,
            } => {
                check_key(&key)?;
                let items = self.shared_items.entry(collection).or_default();
                items.retain(|item| item.0 != key);
                items.push((key, value));
                items.drain(..items.len().saturating_sub(limit as usize));
                Ok(WriteResult::Done)
            }
            Write::SwapSharedItem {
                collection,
                key,
                expected,
                value,
            } => {
                check_key(&key)?;
                let items = self.shared_items.entry(collection.clone()).or_default();
                match (items.iter_mut().find(|item| item.0 == key), expected) {
                    (None, None) => items.push((key, value)),
                    (Some(item), Some(expected)) if item.1 == expected => item.1 = value,
                    _ => return Err(StoreError::value_changed(&collection, &key)),
                }
                Ok(WriteResult::Done)
            }
            Write::PurgeArchive {
                owner,
                before,
                limit,
            } => Ok(self.purge(owner, before, limit)),
            Write::GrantFile { file, quota } => self.grant_file(file, quota),
            Write::StoreFile {
                name,
                blob,
                media_type,
            } => self.store_file(&name, blob, media_type),
            Write::RemoveFile { name } => {
                self.files.remove(&name);
                Ok(WriteResult::Done)
            }
            Write::ConfirmEvents { places } => {
                Ok(WriteResult::Deleted(self.outbox.confirm(&places)))
            }
            Write::DiscardEvents {
                bytes,
                before,
                limit,
            } => Ok(WriteResult::Deleted(
                self.outbox.discard(bytes, before, limit),
            )),
            Write::Retract { id, tombstone, .. } => {
                self.messages
                    .entry(id)
                    .and_modify(|kept| kept.stanza = tombstone);
                Ok(WriteResult::Done)
            }
            Write::Room(write) | Write::RoomWithEvents { write, .. } => self.write_room(write),
            Write::Pubsub(write) => self.write_pubsub(write),
            Write::Cold(_) => Err(StoreError::no_catalogue()),
            Write::WithLease { lease, write } => {
                leases.check(&lease)?;
                self.apply(leases, *write)
            }
        }
    }

    pub fn save(&mut self, draft: NewMessage) -> MessageId {
        self.last_message += 1;
        let id = MessageId(self.last_message);
        let mut owners = Vec::with_capacity(draft.owners.len());
        for owner in draft.owners {
            // Skip accounts that were deleted in the meantime.
            let Ok(record) = self.owner(owner.account) else {
                continue;
            };
            if owner.role.waits {
                record.waiting.insert(id);
            }
            if owner.role.waits || owner.role.archived {
                owners.push(owner);
            }
        }
        if !owners.is_empty() {
            self.messages.insert(
                id,
                MessageRow {
                    time: draft.time,
                    owners,
                    stanza: draft.stanza,
                },
            );
        }
        id
    }

    pub fn waiting(
        &self,
        owner: AccountNumber,
        after: MessageId,
        limit: usize,
    ) -> Vec<StoredMessage> {
        let Some(record) = self.owned(owner) else {
            return Vec::new();
        };
        let behind = record
            .waiting
            .range(MessageId(after.0.saturating_add(1))..)
            .take(limit);
        behind
            .filter_map(|id| Some(self.messages.get(id)?.saved(*id, owner)))
            .collect()
    }

    /// Returns the matching messages of the owner's archive, ordered by id.
    pub fn archived(
        &self,
        owner: AccountNumber,
        filter: &ArchiveFilter,
    ) -> impl DoubleEndedIterator<Item = (MessageId, &MessageRow)> {
        let behind = filter.after.map_or(0, |after| after.0.saturating_add(1));
        let rows = self
            .messages
            .range(MessageId(behind)..)
            .map(|(id, kept)| (*id, kept));
        rows.filter(move |(id, kept)| {
            filter.before.is_none_or(|before| *id < before)
                && filter.ids.as_ref().is_none_or(|ids| ids.contains(id))
                && filter.start.is_none_or(|start| kept.time >= start)
                && filter.end.is_none_or(|end| kept.time <= end)
                && filter
                    .text
                    .as_ref()
                    .is_none_or(|text| kept.body_matches(text))
                && kept.owners.iter().any(|of| {
                    of.account == owner
                        && of.role.archived
                        && (of.role.sent || !filter.sent)
                        && filter.admits(of.peer)
                })
        })
    }

    fn purge(&mut self, owner: AccountNumber, before: Millis, limit: u32) -> WriteResult {
        let all = ArchiveFilter::default();
        let oldest = self
            .archived(owner, &all)
            .take_while(|(_, kept)| kept.time < before);
        let oldest: Vec<MessageId> = oldest.map(|(id, _)| id).take(limit as usize).collect();
        for id in &oldest {
            let waits = self
                .owned(owner)
                .is_some_and(|record| record.waiting.contains(id));
            self.remove_entries(*id, |of| of.account == owner && !waits);
            let owners = self
                .messages
                .get_mut(id)
                .into_iter()
                .flat_map(|kept| &mut kept.owners);
            for own in owners.filter(|of| of.account == owner) {
                own.role.archived = false;
            }
        }
        WriteResult::Dropped(oldest.len() as u64)
    }

    /// Checks consistency. This store keeps archive entries inside their message, so only the
    /// queues can be inconsistent.
    pub fn verify(&self) -> ArchiveCheckReport {
        let owners = || self.messages.values().flat_map(|kept| &kept.owners);
        let waiting = || self.accounts.values().flat_map(|record| &record.waiting);
        let readable = |kept: &&MessageRow| xmpp_core::Stanza::read_trusted(&kept.stanza).is_ok();
        ArchiveCheckReport {
            messages: self.messages.len() as u64,
            archived: owners().filter(|owner| owner.role.archived).count() as u64,
            waiting: waiting().count() as u64,
            without_message: waiting()
                .filter(|id| !self.messages.contains_key(id))
                .count() as u64,
            without_entry: self
                .messages
                .values()
                .filter(|kept| kept.owners.is_empty())
                .count() as u64,
            unreadable: (self.messages.len() - self.messages.values().filter(readable).count())
                as u64,
            ..ArchiveCheckReport::default()
        }
    }

    pub fn acknowledge(&mut self, owner: AccountNumber, id: MessageId) {
        if self
            .owner(owner)
            .is_ok_and(|record| record.waiting.remove(&id))
        {
            self.remove_entries(id, |of| of.account == owner && !of.role.archived);
        }
    }

    /// Removes the selected entries of a message, and deletes the message if none remain.
    fn remove_entries(&mut self, id: MessageId, drop: impl Fn(&Owner) -> bool) {
        if let Some(kept) = self.messages.get_mut(&id) {
            kept.owners.retain(|owner| !drop(owner));
            if kept.owners.is_empty() {
                self.messages.remove(&id);
            }
        }
    }

    pub(super) fn existing(&mut self, jid: &BareJid) -> Result<&mut Record, StoreError> {
        self.accounts
            .get_mut(jid)
            .ok_or_else(|| StoreError::no_account(jid))
    }

    pub(super) fn owner(&mut self, owner: AccountNumber) -> Result<&mut Record, StoreError> {
        let jid = self.numbers.get(&owner);
        jid.and_then(|jid| self.accounts.get_mut(jid))
            .ok_or_else(|| StoreError::no_owner(owner))
    }

    pub(super) fn create_account(
        &mut self,
        jid: BareJid,
        secrets: Vec<ScramSecret>,
        created: Millis,
        roster_epoch: u64,
    ) -> Result<WriteResult, StoreError> {
        if self.accounts.contains_key(&jid) {
            return Err(StoreError::account_exists(&jid));
        }
        self.last_number += 1;
        let number = AccountNumber(self.last_number);
        let record = Record {
            account: Account {
                number,
                jid: jid.clone(),
                created,
                banned: None,
            },
            secrets,
            last_logout: None,
            roster: MemoryRoster::new(roster_epoch),
            items: BTreeMap::new(),
            waiting: BTreeSet::new(),
            epoch: 0,
        };
        self.numbers.insert(number, jid.clone());
        self.accounts.insert(jid, record);
        Ok(WriteResult::Account(number))
    }

    pub(super) fn remove_account(&mut self, jid: &BareJid) -> Result<WriteResult, StoreError> {
        let number = self.existing(jid)?.account.number;
        let effects = self.leave_rosters(jid);
        self.accounts.remove(jid);
        self.numbers.remove(&number);
        self.disown_files(number);
        self.pubsub.remove_all_of(number);
        self.small_tables.remove_all_of(number);
        let mine: Vec<MessageId> = self.messages.keys().copied().collect();
        for id in mine {
            self.remove_entries(id, |owner| owner.account == number);
        }
        Ok(WriteResult::Effects(effects, Vec::new()))
    }
}

fn set_item(
    record: &mut Record,
    collection: String,
    key: String,
    value: Bytes,
    limit_bytes: u64,
) -> Result<WriteResult, StoreError> {
    let items = record.items.entry(collection).or_default();
    let others = items
        .iter()
        .filter(|item| *item.0 != key)
        .map(|item| item.0.len() + item.1.len());
    let bytes = others.sum::<usize>() + key.len() + value.len();
    if bytes as u64 > limit_bytes {
        return Err(StoreError::collection_full(limit_bytes));
    }
    if !items.contains_key(&key) {
        check_key(&key)?;
    }
    items.insert(key, value);
    Ok(WriteResult::Done)
}
