//! Keeps a restored backup from reviving the access that has ended since it was taken.
//!
//! The records that decide about access are copied whole from the replaced database, so only their
//! stored names are needed here, which no release may change.

mod restrictions;

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use futures_util::future::try_join_all;
use meerkat_base::time::{Clock, Millis};
use meerkat_storage::records::{decode, encode};
use meerkat_storage::{Account, AccountNumber, Items, Store, StoreError, Users, Write};
use parking_lot::Mutex;
use serde_json::Value;
use xmpp_core::BareJid;
use xmpp_core::date::parse_utc;

use super::executor::SqlReads;
use super::users::{account, select_accounts};
use super::value::{SqlRow, SqlValue, list, text};
use crate::maintenance::status::AccessChanges;

/// The collections of an account that are carried over, each with its name in the report.
const OF_ACCOUNTS: [(&str, &str); 6] = [
    ("device", "devices and login tokens"),
    ("sign-in", "app passwords and sign-ins"),
    ("access", "recoveries and TURN revocations"),
    ("binding", "bindings"),
    ("push", "push registrations"),
    ("push-extensions", "push registrations"),
];
/// A shared table: its owner, its collection or `""` for all, and its name in the report, which
/// omits the tables whose keys are hashes.
type SharedTable = (&'static str, &'static str, &'static str);
const TOKENS: SharedTable = ("admin-tokens", "admin tokens", "API tokens");
const LINKS: SharedTable = ("invites", "invite", "invitations and reset links");
const DOMAINS: SharedTable = ("domains", "domain", "domains");
const TIMED_BANS: SharedTable = ("bans", "timed ban", "ends of bans");
const TABLES: [SharedTable; 8] = [
    TOKENS,
    LINKS,
    DOMAINS,
    TIMED_BANS,
    ("bans", "kept ban", "bans of deleted accounts"),
    ("domains", "domain admin", "passwords of domain admins"),
    ("names", "", ""),
    ("registrations", "", ""),
];
/// The shared item with the time up to which a restored database has the changes of access.
const CARRIED_UNTIL: (&str, &str) = ("restore", "carried until");
const LOCKED: &str = "deleted accounts, now banned";
const IS_ROOM: &str = "EXISTS (SELECT 1 FROM item WHERE owner = number AND collection = 'room')";
/// An account that is newer than the backup needs a row if an external backend could revive it.
const IS_RESTRICTED: &str = "AND (banned IS NOT NULL
    OR NOT EXISTS (SELECT 1 FROM secret WHERE owner = number)
    AND EXISTS (SELECT 1 FROM item WHERE owner = number AND collection = 'access'))";

/// Values by collection and key.
type ItemValues = BTreeMap<(String, String), Bytes>;

/// Changes the restored database, which `restored` reads and `store` writes. If the replaced one is
/// missing or unusable, it suspends the API tokens and deletes the reset links instead.
pub async fn carry_over(
    replaced: Result<&SqlReads, StoreError>,
    restored: &SqlReads,
    store: &dyn Store,
) -> Result<AccessChanges, StoreError> {
    let target = RestoredDatabase {
        reads: restored,
        store,
        changes: Mutex::default(),
    };
    let copied = match replaced {
        Ok(replaced) => target.copy_from(replaced).await,
        Err(error) => Err(error),
    };
    if copied.is_err() {
        target.suspend().await?;
    }
    Ok(AccessChanges {
        changes: target.changes.into_inner(),
        not_carried_over: copied.err().map(|error| error.reason()),
    })
}

struct RestoredDatabase<'a> {
    reads: &'a SqlReads,
    store: &'a dyn Store,
    changes: Mutex<BTreeMap<String, BTreeSet<String>>>,
}

impl RestoredDatabase<'_> {
    async fn copy_from(&self, replaced: &SqlReads) -> Result<(), StoreError> {
        let (own, other) = (secrets(self.reads).await?, secrets(replaced).await?);
        if !own.iter().any(|secret| other.contains(secret)) {
            return Err(unusable("it belongs to another installation"));
        }
        let time = last_activity(replaced).await?;
        if time < last_activity(self.reads).await? {
            return Err(unusable("it is older than the backup"));
        }
        let (mut after, mut newer) = (AccountNumber(0), BTreeSet::new());
        while let Some(page) = next_page(
            replaced,
            &format!("AND NOT {IS_ROOM} {IS_RESTRICTED}"),
            &mut after,
        )
        .await?
        {
            for account in page {
                if self.reads.account(&account.jid).await?.is_none() {
                    newer.insert(self.find_or_create(&account.jid, account.created).await?);
                }
            }
        }
        after = AccountNumber(0);
        while let Some(page) =
            next_page(self.reads, &format!("AND NOT {IS_ROOM}"), &mut after).await?
        {
            // Concurrent writes share a commit.
            let copies = Vec::from_iter(
                page.into_iter()
                    .map(|it| self.copy_account(replaced, it, &newer)),
            );
            try_join_all(copies).await?;
        }
        after = AccountNumber(0);
        while let Some(page) = next_page(self.reads, &format!("AND {IS_ROOM}"), &mut after).await? {
            let copies =
                Vec::from_iter(page.into_iter().map(|it| self.copy_room_bans(replaced, it)));
            try_join_all(copies).await?;
        }
        self.copy_reach_levels(replaced).await?;
        for table in TABLES {
            self.copy_table(replaced, table).await?;
        }
        let mark = Write::SetSharedItem {
            collection: CARRIED_UNTIL.0.to_owned(),
            key: CARRIED_UNTIL.1.to_owned(),
            value: encode(&time),
            limit: 1,
        };
        self.store.write(mark).await.map(drop)
    }

    /// The accounts that are `newer` than the backup get no password, because they lack their limits.
    async fn copy_account(
        &self,
        replaced: &SqlReads,
        own: Account,
        newer: &BTreeSet<AccountNumber>,
    ) -> Result<(), StoreError> {
        let jid = &own.jid;
        // A later holder of the name must not get this account's data.
        let later = replaced.account(jid).await?;
        let later = later.filter(|later| later.created == own.created);
        let (reason, kind) = match &later {
            Some(later) if later.banned.is_some() => (later.banned.clone(), "bans"),
            Some(_) => (None, "lifted bans"),
            None => (Some("Deleted after the backup".to_owned()), LOCKED),
        };
        if reason != own.banned || later.is_none() {
            let jid = jid.clone();
            self.store.write(Write::SetBan { jid, reason }).await?;
            self.note(kind.to_owned(), own.jid.as_str());
        }
        let Some(current) = replaced.secrets(jid).await?.filter(|_| later.is_some()) else {
            return Ok(());
        };
        if !newer.contains(&own.number) && self.reads.secrets(jid).await?.as_ref() != Some(&current)
        {
            let (jid, secrets) = (jid.clone(), current.by_hash);
            self.store.write(Write::SetSecrets { jid, secrets }).await?;
            self.note("passwords".to_owned(), own.jid.as_str());
        }
        let collections = OF_ACCOUNTS.map(|(collection, _)| collection);
        let old = items(self.reads, jid, &collections).await?;
        let new = items(replaced, jid, &collections).await?;
        for (verb, (collection, _)) in self.replace_items(jid, &old, &new).await? {
            let name = OF_ACCOUNTS.iter().find(|it| it.0 == collection);
            let name = name.map_or("", |it| it.1);
            self.note(format!("{verb} {name}"), jid.as_str());
        }
        Ok(())
    }

    async fn copy_table(&self, replaced: &SqlReads, table: SharedTable) -> Result<(), StoreError> {
        let owner = owner_of(table);
        let old = items(self.reads, &owner, &[table.1]).await?;
        let mut new = items(replaced, &owner, &[table.1]).await?;
        match table {
            // Those that are newer than the backup are lost with the data that they refer to.
            TOKENS | LINKS => new.retain(|key, _| old.contains_key(key)),
            // The end of an earlier ban must not open a deleted account.
            TIMED_BANS => {
                let locked = self.changes.lock().get(LOCKED).cloned().unwrap_or_default();
                new.retain(|(_, jid), _| !locked.contains(jid));
            }
            DOMAINS => {
                let later = std::mem::replace(&mut new, old.clone());
                for (key, domain) in &mut new {
                    let later = later.get(key).map(|it| decode::<Value>(it)).transpose()?;
                    if later.is_none_or(|it| it["state"] != "enabled")
                        && decode::<Value>(domain)?["state"] == "enabled"
                    {
                        set_field(domain, "state", "disabled".into())?;
                    }
                }
            }
            _ => {}
        }
        let changed = self.replace_items(&owner, &old, &new).await?;
        for (verb, (_, key)) in changed.into_iter().filter(|_| !table.2.is_empty()) {
            let verb = if table == DOMAINS { "disabled" } else { verb };
            self.note(format!("{verb} {}", table.2), &key);
        }
        Ok(())
    }

    async fn suspend(&self) -> Result<(), StoreError> {
        for (table, kind) in [
            (TOKENS, "suspended API tokens"),
            (LINKS, "removed reset links"),
        ] {
            let owner = owner_of(table);
            let old = items(self.reads, &owner, &[table.1]).await?;
            let mut new = ItemValues::new();
            for (key, mut value) in old.clone() {
                if table == TOKENS {
                    set_field(&mut value, "suspended", true.into())?;
                }
                if decode::<Value>(&value)?["resets"].is_null() {
                    new.insert(key, value);
                }
            }
            for (_, (_, key)) in self.replace_items(&owner, &old, &new).await? {
                self.note(kind.to_owned(), &key);
            }
        }
        Ok(())
    }

    /// Returns the items that have changed, each with a verb for the report.
    async fn replace_items(
        &self,
        jid: &BareJid,
        old: &ItemValues,
        new: &ItemValues,
    ) -> Result<Vec<(&'static str, (String, String))>, StoreError> {
        let mut changed = Vec::new();
        if old == new {
            return Ok(changed);
        }
        let owner = self.find_or_create(jid, Clock::System.now()).await?;
        let mut keys = BTreeSet::from_iter(old.keys().chain(new.keys()));
        keys.retain(|key| old.get(*key) != new.get(*key));
        for key in keys {
            let value = new.get(key).cloned();
            let verb = if value.is_some() {
                "updated"
            } else {
                "removed"
            };
            let swap = Write::SwapItem {
                owner,
                collection: key.0.clone(),
                key: key.1.clone(),
                expected: old.get(key).cloned(),
                value,
                limit_bytes: u64::MAX,
            };
            self.store.write(swap).await?;
            changed.push((verb, key.clone()));
        }
        Ok(changed)
    }

    async fn find_or_create(
        &self,
        jid: &BareJid,
        time: Millis,
    ) -> Result<AccountNumber, StoreError> {
        loop {
            if let Some(account) = self.reads.account(jid).await? {
                return Ok(account.number);
            }
            let create = Write::CreateAccount {
                jid: jid.clone(),
                secrets: Vec::new(),
                time,
                roster_epoch: rand::random(),
            };
            self.store.write(create).await?;
        }
    }

    fn note(&self, kind: String, name: &str) {
        let mut changes = self.changes.lock();
        changes.entry(kind).or_default().insert(name.to_owned());
    }
}

/// Returns the next accounts of users and rooms that meet a condition.
async fn next_page(
    reads: &SqlReads,
    condition: &str,
    after: &mut AccountNumber,
) -> Result<Option<Vec<Account>>, StoreError> {
    let condition = format!(
        "number > $1 AND domain <> 'meerkat.invalid' AND jid <> domain {condition}
        ORDER BY number LIMIT 64"
    );
    let sql = select_accounts(reads.dialect(), &condition);
    let page = reads.all(sql, [SqlValue::Number(after.0)], account).await?;
    *after = page.last().map_or(*after, |last| last.number);
    Ok((!page.is_empty()).then_some(page))
}

async fn items(
    reads: &SqlReads,
    owner: &BareJid,
    collections: &[&str],
) -> Result<ItemValues, StoreError> {
    let sql = format!(
        "SELECT collection, key, value FROM item
        WHERE owner = (SELECT number FROM account WHERE jid = $1)
        AND (collection {one_of} OR '' {one_of})",
        one_of = (reads.dialect().one_of)("$2")
    );
    let rows = reads.all(sql, [text(owner), list(collections)], |row| {
        Ok(((row.text()?, row.text()?), row.blob()?))
    });
    Ok(ItemValues::from_iter(rows.await?))
}

/// Returns the random keys that an installation creates at its first start.
async fn secrets(reads: &SqlReads) -> Result<Vec<Bytes>, StoreError> {
    let sql = "SELECT value FROM shared_secret";
    reads.all(sql, Vec::<SqlValue>::new(), SqlRow::blob).await
}

/// Returns the latest time that the expiry clock, the audit log or a restore has recorded.
async fn last_activity(reads: &SqlReads) -> Result<Millis, StoreError> {
    let mut latest = 0;
    for (collection, key) in [("clock", "expiry"), ("audit head", "head"), CARRIED_UNTIL] {
        let item = reads.shared_item(collection, key).await?;
        let item: Value = item.as_deref().map_or(Ok(Value::Null), decode)?;
        let records = item["records"].as_array().into_iter().flatten();
        let times = records.filter_map(|record| parse_utc(record["time"].as_str()?));
        latest = times.chain(item.as_u64()).fold(latest, Millis::max);
    }
    Ok(latest)
}

fn set_field(item: &mut Bytes, name: &str, value: Value) -> Result<(), StoreError> {
    let mut fields: serde_json::Map<String, Value> = decode(item)?;
    fields.insert(name.to_owned(), value);
    *item = encode(&fields);
    Ok(())
}

fn owner_of(table: SharedTable) -> BareJid {
    BareJid::new(Some(table.0), cluster::RESERVED_DOMAIN).expect("the constant JID is valid")
}

/// Returns the error for a replaced database from which nothing can be carried over.
pub fn unusable(reason: &str) -> StoreError {
    StoreError::Unavailable(reason.to_owned())
}
