//! `meerkatctl offline ...`: deletes messages from the offline queues. Archives keep them, and their
//! senders are not notified.

mod queue;

use meerkat_base::time::{DAY, Millis};
use meerkat_storage::{AccountNumber, EntryKind, MessageId, Store, StoreError, StoredMessage};
use serde::{Deserialize, Serialize};
use xmpp_core::{Stanza, ns};

use super::account::{DomainArgs, User};
use super::shared::account_data::require_feature;
use super::shared::args;
use super::shared::page::AccountPage;
use crate::rule::Effect::{Change, Read, ReadPrivate};
use crate::rule::Rule;
use crate::rule::Target::{Account, Scope};
use crate::{Admin, Dispatcher, Refusal};

/// The namespace of Message Expiration (XEP-0023).
const EXPIRE: &str = "jabber:x:expire";
/// Number of accounts that are checked together.
const ACCOUNT_PAGE: usize = 1_000;
/// Number of messages read per query.
pub(super) const MESSAGE_PAGE: usize = 64;
/// Number of removals after which the command waits until they are written. The store's buffer of
/// acknowledgements is bounded, and must keep room for those of clients.
const FLUSH_EVERY: u64 = 1_024;

/// The commands of `meerkatctl offline`.
#[derive(Serialize, Deserialize, clap::Subcommand)]
#[serde(rename_all = "camelCase")]
#[command(rename_all = "camelCase")]
#[allow(clippy::enum_variant_names, reason = "they are the command names")]
pub enum OfflineCommand {
    /// Count the messages that no client of an account has acknowledged
    CountMessages(User),
    /// List an account's offline messages, oldest first, without delivering them
    ListMessages(AccountPage),
    /// Delete an account's offline messages; its MAM archive keeps them
    DeleteMessages(User),
    /// Delete the offline messages of a domain that are past their expiry time or retention period
    ///
    /// The retention period is modules.offline.retention_days, and a sender sets an expiry time
    /// with Message Expiration (XEP-0023). Only this command evaluates that time, so an expired
    /// message that is still queued is delivered. The MAM archive keeps the messages, and their
    /// senders are not notified.
    DeleteExpiredMessages(DomainArgs),
    /// Delete the offline messages of a domain that are older than a number of days
    ///
    /// The MAM archive keeps the messages, and their senders are not notified.
    DeleteOldMessages(DeleteOldMessages),
}

pub(super) const RULES: &[Rule] = &[
    Rule::manage("offline/countMessages", Read, &[Account("user")]),
    Rule::manage("offline/listMessages", ReadPrivate, &[Account("user")]),
    Rule::manage("offline/deleteMessages", Change, &[Account("user")]),
    Rule::manage("offline/deleteExpiredMessages", Change, &[Scope("domain")]),
    Rule::manage("offline/deleteOldMessages", Change, &[Scope("domain")]),
];

/// Arguments of `deleteOldMessages`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct DeleteOldMessages {
    /// A domain that this server hosts [default: the only domain]
    #[arg(long, default_value = args::ONLY_DOMAIN, hide_default_value = true)]
    pub domain: String,
    /// Keep the messages of the last so many days
    #[arg(long, value_parser = clap::value_parser!(u32).range(1..))]
    pub days: u32,
}

impl OfflineCommand {
    pub(super) fn dispatch<'a, D: Dispatcher>(self, to: D) -> D::Return<'a> {
        match self {
            Self::CountMessages(User { user }) => to.single(|admin| queue::count(admin, user)),
            Self::ListMessages(arguments) => {
                to.list(|admin, items| queue::list(admin, arguments, items))
            }
            Self::DeleteMessages(User { user }) => to.single(|admin| queue::delete(admin, user)),
            Self::DeleteExpiredMessages(DomainArgs { domain }) => {
                to.single(|admin| delete_expired(admin, domain))
            }
            Self::DeleteOldMessages(arguments) => to.single(|admin| delete_old(admin, arguments)),
        }
    }
}

async fn delete_expired(admin: &Admin, domain: String) -> Result<String, Refusal> {
    let now = admin.node.router.now();
    let retention = admin.node.config().modules.offline.retention_days.at_most();
    let oldest = retention.map_or(0, |days| now.saturating_sub(days.saturating_mul(DAY)));
    let has_expired = |message: &StoredMessage| {
        message.time < oldest || expiry(message).is_some_and(|time| time < now)
    };
    delete(admin, &domain, now, has_expired).await
}

async fn delete_old(admin: &Admin, arguments: DeleteOldMessages) -> Result<String, Refusal> {
    let age = u64::from(arguments.days) * DAY;
    let before = admin.node.router.now().saturating_sub(age);
    delete(admin, &arguments.domain, before, |_| true).await
}

/// Returns the time at which a message expires (XEP-0023 section 2).
fn expiry(message: &StoredMessage) -> Option<Millis> {
    let stanza = Stanza::read_trusted(&message.stanza).ok()?;
    let element = stanza.payload.get("x", EXPIRE)?;
    let seconds: u64 = element.attribute("seconds")?.parse().ok()?;
    (seconds > 0).then(|| message.time.saturating_add(seconds.saturating_mul(1000)))
}

/// Deletes the selected messages among those that were received before a time.
async fn delete(
    admin: &Admin,
    domain: &str,
    before: Millis,
    is_selected: impl Fn(&StoredMessage) -> bool + Send + Sync,
) -> Result<String, Refusal> {
    require_feature(admin, ns::OFFLINE, "modules.offline.enabled")?;
    let domain = args::served_domain(admin, domain)?;
    let store = admin.node.router.store();
    let mut after = None;
    let mut deleted = 0;
    loop {
        let page = store
            .accounts(&domain, after.as_ref(), ACCOUNT_PAGE)
            .await?;
        let Some(last) = page.last() else { break };
        after = Some(last.jid.clone());
        let accounts = page
            .iter()
            .filter(|account| !admin.is_protected(&account.jid));
        let owners: Vec<AccountNumber> = accounts.map(|account| account.number).collect();
        let owners = store.expired_owners(EntryKind::Queued, &owners, before);
        for owner in owners.await? {
            delete_from_queue(store, owner, before, &is_selected, &mut deleted).await?;
        }
    }
    store.flush().await?;
    // Backends parse this text, which is all that MongooseIM returns.
    Ok(format!("Removed {deleted} messages"))
}

pub(super) async fn delete_from_queue(
    store: &dyn Store,
    owner: AccountNumber,
    before: Millis,
    is_selected: &(impl Fn(&StoredMessage) -> bool + Sync),
    deleted: &mut u64,
) -> Result<(), StoreError> {
    let mut after = MessageId(0);
    loop {
        let page = store.waiting(owner, after, MESSAGE_PAGE).await?;
        if page.is_empty() {
            return Ok(());
        }
        for message in page {
            if message.time >= before {
                return Ok(());
            }
            after = message.id;
            if is_selected(&message) {
                store.acknowledged(owner, message.id);
                *deleted += 1;
                if deleted.is_multiple_of(FLUSH_EVERY) {
                    store.flush().await?;
                }
            }
        }
    }
}
