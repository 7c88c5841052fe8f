//! The commands of `meerkatctl account` for the accounts that have a session.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use xmpp_core::{Element, Jid, Stanza, StanzaError, Type, ns};

use super::{ListUsers, listing};
use crate::commands::shared::outgoing::{self, SendAs};
use crate::commands::shared::page::PageSender;
use crate::commands::shared::text::{counted, display_fields};
use crate::commands::shared::{args, message_id};
use crate::commands::{session, stanza};
use crate::{Admin, ItemSender, Refusal};

/// Arguments of `announce`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Announce {
    /// A domain that this server hosts, which is also the sender [default: the only domain]
    #[arg(long, default_value = args::ONLY_DOMAIN, hide_default_value = true)]
    pub domain: String,
    /// The message body
    #[arg(long)]
    pub body: String,
}

/// The result of `announce`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
pub(super) struct Announcement {
    /// The `id` of every recipient's copy.
    id: String,
    recipients: u64,
    message: String,
}

display_fields!(Announcement: message);

pub(super) async fn count(admin: &Admin, domain: String) -> Result<u64, Refusal> {
    Ok(accounts(admin, &domain)?.len() as u64)
}

pub(super) async fn list(
    admin: &Admin,
    ListUsers {
        domain,
        prefix,
        filter,
        status,
        page,
        index,
    }: ListUsers,
    items: ItemSender<'_, String>,
) -> Result<(), Refusal> {
    let accounts = accounts(admin, &domain)?;
    let after = page.after.as_deref().map(args::address).transpose()?;
    let prefix = listing::prefix(prefix.as_deref())?;
    let substring = listing::substring(filter.as_deref());
    let is_wanted = |jid: &&Jid| {
        Some(*jid) > after.as_ref()
            && jid.as_str().starts_with(&prefix)
            && jid.local().unwrap_or_default().contains(&substring)
            && status.is_none_or(|status| status == listing::AccountStatus::Online)
    };
    let mut items = PageSender::new(&page, items).skipping(index);
    for account in accounts.iter().filter(is_wanted) {
        if !items.send(account.to_string(), account.to_string()).await? {
            break;
        }
    }
    Ok(())
}

pub(super) async fn announce(admin: &Admin, arguments: Announce) -> Result<Announcement, Refusal> {
    let domain = args::served_domain(admin, &arguments.domain)?;
    let id = message_id::generate(admin);
    let headline = Stanza::message(Type::Headline)
        .with_id(&id)
        .with_from(args::address(&domain)?)
        .with_child(&Element::new("body", ns::CLIENT).text(&arguments.body));
    let headline = stanza::validated(&headline, admin)?;
    let accounts = accounts(admin, &domain)?;
    let recipients = accounts.len() as u64;
    for account in accounts {
        let sent = outgoing::send(admin, headline.clone().with_to(account), SendAs::Server).await;
        sent.map_err(StanzaError::from)?;
    }
    Ok(Announcement {
        id,
        recipients,
        message: format!("Sent to {}", counted(recipients, "account")),
    })
}

/// Returns the accounts of a domain that have a session on any node.
fn accounts(admin: &Admin, domain: &str) -> Result<BTreeSet<Jid>, Refusal> {
    let sessions = session::all(admin, Some(domain))?;
    Ok(sessions.iter().map(|found| found.jid.to_bare()).collect())
}
