//! Archive retention. Once a day, messages older than `modules.mam.retention_days`, or in rooms
//! `modules.muc.retention_days`, are deleted in batches. One node does this for all nodes that share
//! a store.

use meerkat_base::time::{DAY, Millis};
use meerkat_config::{Config, Limit};
use meerkat_storage::archive::{MaintenanceReport, RetentionPolicy};
use meerkat_storage::jobs::expired_owners::ExpiredOwners;
use meerkat_storage::jobs::lease::JobLease;
use meerkat_storage::{AccountNumber, EntryKind, Store, StoreError, Write, WriteResult};

/// The number of entries deleted per write. A batch takes a few milliseconds, and other writes run
/// between batches.
const BATCH_SIZE: u32 = 256;

/// The name of this step in the job's cursor, whose position is the last account that is done.
pub const STEP: &str = "archives";

/// Expires the archives of all domains from the job's cursor on, while this node has the lease.
/// Returns the number of deleted entries.
pub async fn expire_archives(
    job_lease: &mut JobLease,
    config: &Config,
    now: Millis,
) -> Result<u64, StoreError> {
    let store = job_lease.store.clone();
    let partition_days = store.oldest_partition_days().await?;
    let domains = domains(config);
    let longest = longest(&domains);
    let cutoff = |(domain, retention): (String, Limit)| {
        let days = retention.at_most()?;
        let delay = partition_days
            .filter(|_| Some(days) == longest)
            .map_or(0, |length| days_left_to_partitions(days, length));
        Some((
            domain,
            now.saturating_sub((days + delay).saturating_mul(DAY)),
        ))
    };
    let domains = domains.into_iter().filter_map(cutoff).collect();
    let mut owners = ExpiredOwners::resume(job_lease, STEP, EntryKind::Archived, domains);
    let mut dropped = 0;
    while let Some((owner, before)) = owners.next(job_lease).await? {
        let mut count = u64::from(BATCH_SIZE);
        while count >= u64::from(BATCH_SIZE) {
            let Some(lease) = job_lease.acquire().await? else {
                return Ok(dropped);
            };
            let write = Box::new(purge_batch(owner, before));
            count = match store.write(Write::WithLease { lease, write }).await? {
                WriteResult::Dropped(count) => count,
                _ => 0,
            };
            dropped += count;
        }
    }
    Ok(dropped)
}

/// Returns the number of days for which expired messages of the domain with the longest retention
/// are left to the drop of their partition, before they are deleted in batches.
///
/// A partition is dropped only when all of it has expired, so its messages are kept longer by up to
/// its length. That is accepted if the retention is at least four times as long.
fn days_left_to_partitions(retention_days: u64, partition_days: u64) -> u64 {
    let (min_retention, delay) = match partition_days {
        28.. => (120, 62),
        days => (4 * days, 2 * days + 1),
    };
    if retention_days >= min_retention {
        delay
    } else {
        0
    }
}

/// Creates future partitions and drops those that have expired in every domain, if the
/// store has partitions.
pub async fn maintain_partitions(
    job_lease: &mut JobLease,
    config: &Config,
    now: Millis,
) -> Result<MaintenanceReport, StoreError> {
    let Some(lease) = job_lease.acquire().await? else {
        return Ok(MaintenanceReport::default());
    };
    let domains = domains(config);
    let before = longest(&domains).map(|days| now.saturating_sub(days.saturating_mul(DAY)));
    // The internal accounts of routes have no archive, so they must not prevent dropping a
    // partition.
    let domains = domains
        .into_iter()
        .map(|(domain, _)| domain)
        .chain([cluster::RESERVED_DOMAIN.to_owned()])
        .collect();
    job_lease
        .store
        .maintain_archives(&lease, &RetentionPolicy { domains, before })
        .await
}

/// Returns the account and room domains, each with its retention in days.
fn domains(config: &Config) -> Vec<(String, Limit)> {
    let mut domains = Vec::new();
    for host in config.general.hosts.iter().map(|host| host.as_str()) {
        domains.push((host.to_owned(), config.retention_days(host)));
        let of_rooms = |domain| (domain, config.room_retention_days(host));
        domains.extend(config.room_domains(host).into_iter().map(of_rooms));
    }
    domains
}

/// Returns the longest retention of any domain in days, or `None` if one keeps messages
/// indefinitely. Partitions and cold files mix accounts and rooms, so only this one can drop them.
fn longest(domains: &[(String, Limit)]) -> Option<u64> {
    let days = domains.iter().map(|(_, retention)| retention.at_most());
    days.collect::<Option<Vec<u64>>>()?.into_iter().max()
}

/// Deletes an account's archive entries older than `before`, at an operator's request. Returns the
/// number deleted.
pub async fn purge(
    store: &dyn Store,
    owner: AccountNumber,
    before: Millis,
) -> Result<u64, StoreError> {
    let mut dropped = 0;
    loop {
        match store.write(purge_batch(owner, before)).await? {
            WriteResult::Dropped(count) if count > 0 => dropped += count,
            _ => return Ok(dropped),
        }
    }
}

fn purge_batch(owner: AccountNumber, before: Millis) -> Write {
    Write::PurgeArchive {
        owner,
        before,
        limit: BATCH_SIZE,
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use meerkat_storage::archive::{ArchiveFilter, PageEnd};
    use meerkat_storage::memory::MemoryStore;
    use meerkat_storage::{
        Archive, Job, MessageId, NewMessage, OfflineQueue, Owner, RemoteJidHash, Role,
    };

    use xmpp_core::BareJid;

    use super::*;

    const NOW: Millis = 1_795_261_800_000;

    async fn account(store: &MemoryStore, jid: &str) -> AccountNumber {
        let jid = BareJid::parse(jid).expect("valid JID");
        match store
            .write(Write::CreateAccount {
                jid,
                secrets: vec![],
                time: 1,
                roster_epoch: 7,
            })
            .await
        {
            Ok(WriteResult::Account(number)) => number,
            other => panic!("{other:?}"),
        }
    }

    /// Saves one message per day, ending today. Both accounts archive each message, and the second
    /// also has it queued.
    async fn days(store: &MemoryStore, romeo: AccountNumber, juliet: AccountNumber, days: u64) {
        for age in (0..days).rev() {
            let owner = |account, waits| {
                let role = Role {
                    waits,
                    archived: true,
                    sent: !waits,
                };
                Owner {
                    account,
                    role,
                    peer: RemoteJidHash(1),
                }
            };
            let owners = [owner(romeo, false), owner(juliet, true)]
                .into_iter()
                .collect();
            let draft = NewMessage {
                time: NOW - age * DAY,
                owners,
                stanza: "<message/>".into(),
            };
            store.save(vec![draft]).await.expect("saves");
        }
    }

    async fn left(store: &MemoryStore, owner: AccountNumber) -> usize {
        store
            .archived(owner, &ArchiveFilter::default(), PageEnd::Oldest, 9_999)
            .await
            .expect("reads")
            .len()
    }

    #[test]
    fn partitions_follow_the_longest_retention() {
        let text = "general.hosts = ['a.example', 'b.example']
            modules.mam.retention_days = 400
            [[domain]]\nname = 'b.example'";
        for module in ["mam", "muc"] {
            for (days, expected) in [("10", Some(400)), ("500", Some(500)), ("'none'", None)] {
                let text = format!("{text}\nmodules.{module}.retention_days = {days}");
                let config = meerkat_config::parse(&text, std::path::Path::new("test"), &[]);
                let domains = domains(&config.expect("a configuration"));
                assert_eq!(longest(&domains), expected, "{module}");
            }
        }
    }

    #[test]
    fn expiry_is_left_to_partitions_that_are_short_relative_to_the_retention() {
        for (retention, partition, delay) in [
            (119, 28, 0),
            (120, 31, 62),
            (120, 20_000, 62),
            (3, 1, 0),
            (4, 1, 3),
            (30, 7, 15),
        ] {
            assert_eq!(days_left_to_partitions(retention, partition), delay);
        }
    }

    #[tokio::test]
    async fn each_domain_applies_its_own_retention() {
        let text = "general.hosts = ['a.example', 'b.example', 'c.example']
            modules.mam.retention_days = 400
            [[domain]]\nname = 'b.example'\nmodules.mam.retention_days = 10
            [[domain]]\nname = 'c.example'\nmodules.mam.retention_days = 'none'";
        let config = meerkat_config::parse(text, std::path::Path::new("test"), &[])
            .expect("a configuration");
        let store = Arc::new(MemoryStore::new());
        let mut accounts = Vec::new();
        for host in ["a.example", "b.example", "c.example"] {
            let romeo = account(&store, &format!("romeo@{host}")).await;
            let juliet = account(&store, &format!("juliet@{host}")).await;
            days(&store, romeo, juliet, 1_000).await;
            accounts.push((romeo, juliet));
        }
        // A message that is exactly as old as the retention period is kept.
        let dropped = 2 * (1_000 - 401) + 2 * (1_000 - 11);
        let job_lease = |holder: &str| JobLease::new(store.clone(), Job::Retention, holder.into());
        let mut another = job_lease("another");
        let mut job_lease = job_lease("one");
        assert_eq!(
            expire_archives(&mut job_lease, &config, NOW).await,
            Ok(dropped)
        );
        for ((romeo, juliet), kept) in accounts.into_iter().zip([401, 11, 1_000]) {
            assert_eq!(
                (left(&store, romeo).await, left(&store, juliet).await),
                (kept, kept)
            );
            let waiting = store
                .waiting(juliet, MessageId(0), 9_999)
                .await
                .expect("reads");
            assert_eq!(waiting.len(), 1_000);
        }
        assert_eq!(expire_archives(&mut job_lease, &config, NOW).await, Ok(0));
        // Another node does nothing until it gets the lease.
        let later = NOW + DAY;
        assert_eq!(expire_archives(&mut another, &config, later).await, Ok(0));
        job_lease.release().await;
        assert_eq!(expire_archives(&mut another, &config, later).await, Ok(4));
    }
}
