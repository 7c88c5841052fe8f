//! The age limit of the offline queue. Once a day, messages older than
//! `modules.offline.retention_days` leave the queue as if they had been acknowledged.
//!
//! Their senders are not notified. XEP-0160 (section 2) has an error only for a message that cannot
//! be stored, and the recipient usually still finds the message in its archive.

use meerkat_base::time::{DAY, Millis};
use meerkat_config::Config;
use meerkat_storage::jobs::expired_owners::ExpiredOwners;
use meerkat_storage::jobs::lease::JobLease;
use meerkat_storage::{EntryKind, MessageId, StoreError};

/// The name of this step in the job's cursor.
pub const STEP: &str = "offline";

/// The number of messages read per query.
const PAGE_SIZE: usize = 64;
/// The number of removals after which the job waits until they are written. The store's buffer of
/// acknowledgements is bounded, and must keep room for those of clients.
const FLUSH_EVERY: u64 = 1_024;

/// Removes expired messages from the offline queues of all accounts, from the job's cursor on.
/// Returns their number. The queues of routes and components have their own time limits.
pub async fn expire_queues(
    job_lease: &mut JobLease,
    config: &Config,
    now: Millis,
) -> Result<u64, StoreError> {
    let Some(days) = config.modules.offline.retention_days.at_most() else {
        return Ok(0);
    };
    let before = now.saturating_sub(days.saturating_mul(DAY));
    let hosts = config.general.hosts.iter();
    let domains = hosts.map(|host| (host.as_str().to_owned(), before));
    let mut owners = ExpiredOwners::resume(job_lease, STEP, EntryKind::Queued, domains.collect());
    let store = job_lease.store.clone();
    let mut expired: u64 = 0;
    while let Some((owner, _)) = owners.next(job_lease).await? {
        let mut after = MessageId(0);
        loop {
            let page = store.waiting(owner, after, PAGE_SIZE).await?;
            for message in page.iter().take_while(|message| message.time < before) {
                store.acknowledged(owner, message.id);
                after = message.id;
                expired += 1;
                if expired.is_multiple_of(FLUSH_EVERY) {
                    store.flush().await?;
                }
            }
            if page.last().is_none_or(|last| last.id != after) {
                break;
            }
        }
    }
    store.flush().await?;
    Ok(expired)
}
