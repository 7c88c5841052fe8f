//! `meerkatctl inbox ...`: the commands of Inbox (XEP-0430), and the handlers that empty its bins.

mod conversations;

use meerkat_base::time::{DAY, Millis};
use meerkat_storage::AccountNumber;
use meerkat_storage::inbox::CONVERSATION_SETTINGS;
use serde::{Deserialize, Serialize};
use xmpp_core::BareJid;

use self::conversations::{
    CountUnread, ListConversations, MarkAsRead, count_unread, list, mark_as_read,
};
use super::domain::labeled as labeled_domain;
use super::shared::account_data::{hosted_account, hosted_domains, module_error, require_feature};
use super::shared::args;
use crate::rule::Effect::{Change, Read, ReadPrivate};
use crate::rule::Rule;
use crate::rule::Target::{Account, Recorded, Scope};
use crate::{Admin, Code, Dispatcher, Refusal};

/// Number of accounts read from the store per query.
const PAGE: usize = 500;

/// The commands of `meerkatctl inbox`.
#[derive(Serialize, Deserialize, clap::Subcommand)]
#[serde(rename_all = "camelCase")]
#[command(rename_all = "camelCase")]
pub enum InboxCommand {
    /// List an account's chats and groups, newest first, with unread counts and last messages
    ///
    /// The list has the newest 5,000 chats and up to 5,000 rooms. It omits the bin, blocked JIDs,
    /// rooms of other servers and private messages in rooms. A MUC room is listed only for its
    /// owners, admins, members and registered users. A change of the account's own MUC Light
    /// membership is a message from the room with an empty body, which is unread unless the account
    /// made the change.
    ///
    /// A page of up to 200 conversations reads little beyond their unread messages. Other calls
    /// first summarize the account's archive. After a million stanzas, such a call fails with the
    /// status 503, and the next one continues.
    ListConversations(ListConversations),
    /// Count an account's unread messages
    CountUnread(CountUnread),
    /// Mark a conversation as read, also on the account's clients
    ///
    /// An `id` in `upTo` must be among the latest 1,000 messages. An older `upTo` changes nothing,
    /// so a retry is safe. Clients are notified through XEP-0490, unless PEP is disabled, and
    /// through MongooseIM's inbox protocol. The other party gets no read receipt.
    ///
    /// The command counts towards the account's modules.pubsub.publishes_per_second, by default 500
    /// calls in 25 seconds. Beyond that, it stores the mark and fails with the status 503. Repeat
    /// it later to notify the clients.
    MarkAsRead(MarkAsRead),
    /// Delete the conversations in an account's bin, and print their number
    ///
    /// The messages stay in the MAM archive, and a new message brings its conversation back. Bins
    /// are not emptied automatically. Unlike in MongooseIM's asynchronous inbox backend, leaving a
    /// MUC Light room does not move it to the bin.
    FlushUserBin(FlushUserBin),
    /// Delete the conversations in all bins of a domain, and print their number
    FlushDomainBin(FlushDomainBin),
    /// Delete the conversations in all bins of the server or of a host type, and print their number
    FlushGlobalBin(FlushGlobalBin),
}

pub(super) const RULES: &[Rule] = &[
    Rule::manage("inbox/listConversations", ReadPrivate, &[Account("user")]).for_own_account(),
    Rule::manage("inbox/countUnread", Read, &[Account("user")]).for_own_account(),
    Rule::manage(
        "inbox/markAsRead",
        Change,
        &[Account("user"), Recorded("with")],
    )
    .for_own_account(),
    Rule::manage("inbox/flushUserBin", Change, &[Account("user")]).for_own_account(),
    Rule::manage("inbox/flushDomainBin", Change, &[Scope("domain")]),
    Rule::manage("inbox/flushGlobalBin", Change, &[Recorded("hostType")]),
];

/// Arguments of `flushUserBin`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct FlushUserBin {
    /// The account's JID
    #[arg(long, value_name = "JID")]
    pub user: String,
    /// Keep the conversations that have a message from the last so many days
    #[arg(long)]
    pub days: Option<u32>,
}

/// Arguments of `flushDomainBin`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct FlushDomainBin {
    /// A domain that this server hosts [default: the only domain]
    #[arg(long, default_value = args::ONLY_DOMAIN, hide_default_value = true)]
    pub domain: String,
    /// Keep the conversations that have a message from the last so many days
    #[arg(long)]
    pub days: Option<u32>,
}

/// Arguments of `flushGlobalBin`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct FlushGlobalBin {
    /// The host type of the domains; all domains if omitted
    #[arg(long = "hostType", value_name = "NAME")]
    pub host_type: Option<String>,
    /// Keep the conversations that have a message from the last so many days
    #[arg(long)]
    pub days: Option<u32>,
}

impl InboxCommand {
    pub(super) fn dispatch<'a, D: Dispatcher>(self, to: D) -> D::Return<'a> {
        match self {
            Self::ListConversations(arguments) => {
                to.list(|admin, items| list(admin, arguments, items))
            }
            Self::CountUnread(arguments) => to.single(|admin| count_unread(admin, arguments)),
            Self::MarkAsRead(arguments) => to.single(|admin| mark_as_read(admin, arguments)),
            Self::FlushUserBin(arguments) => to.single(|admin| flush_user(admin, arguments)),
            Self::FlushDomainBin(arguments) => to.single(|admin| flush_domain(admin, arguments)),
            Self::FlushGlobalBin(arguments) => to.single(|admin| flush_global(admin, arguments)),
        }
    }
}

async fn flush_user(admin: &Admin, arguments: FlushUserBin) -> Result<u64, Refusal> {
    require_module(admin)?;
    let account = hosted_account(admin, &arguments.user).await?;
    flush_account(admin, &account.jid, cutoff(admin, arguments.days)).await
}

async fn flush_domain(admin: &Admin, arguments: FlushDomainBin) -> Result<u64, Refusal> {
    require_module(admin)?;
    let domain = args::served_domain(admin, &arguments.domain)?;
    flush_domains(admin, &[domain], cutoff(admin, arguments.days)).await
}

async fn flush_global(admin: &Admin, arguments: FlushGlobalBin) -> Result<u64, Refusal> {
    require_module(admin)?;
    let mut domains = hosted_domains(admin);
    if let Some(host_type) = &arguments.host_type {
        let labeled = labeled_domain::all(admin).await?;
        domains.retain(|name| {
            labeled
                .get(name)
                .is_some_and(|domain| domain.host_type == *host_type)
        });
        if domains.is_empty() {
            let why = format!("no domain has the host type {host_type}");
            return Err(Refusal::new(Code::NotFound, why));
        }
    }
    flush_domains(admin, &domains, cutoff(admin, arguments.days)).await
}

/// Visits only the accounts that have changed a conversation, because no other has a bin.
async fn flush_domains(admin: &Admin, domains: &[String], before: Millis) -> Result<u64, Refusal> {
    let store = admin.node.router.store();
    let mut after = AccountNumber(0);
    let mut deleted = 0;
    loop {
        let page = store.owners(CONVERSATION_SETTINGS, after, PAGE).await?;
        if page.is_empty() {
            return Ok(deleted);
        }
        for (number, jid) in page {
            after = number;
            if domains.iter().any(|domain| domain == jid.domain()) && !admin.is_protected(&jid) {
                deleted += flush_account(admin, &jid, before).await?;
            }
        }
    }
}

async fn flush_account(admin: &Admin, jid: &BareJid, before: Millis) -> Result<u64, Refusal> {
    let router = &admin.node.router;
    let Some(account) = router.accounts().find(jid).get().await? else {
        return Ok(0);
    };
    let flushed = meerkat_modules::flush_bin(&account, before, router).await;
    flushed.map_err(|error| module_error(jid.as_str(), error))
}

fn cutoff(admin: &Admin, days: Option<u32>) -> Millis {
    let now = admin.node.router.now();
    match days {
        None | Some(0) => Millis::MAX,
        Some(days) => now.saturating_sub(u64::from(days) * DAY),
    }
}

pub(super) fn require_module(admin: &Admin) -> Result<(), Refusal> {
    let needs = "modules.inbox.enabled and modules.mam.enabled";
    require_feature(admin, "urn:xmpp:inbox:1", needs)
}
