//! `meerkatctl spam ...`

use std::fmt;

use meerkat_services::spam::Standing;
use meerkat_services::spam::entries::MAX_ENTRIES;
use meerkat_services::spam::stored::{OwnEntry, StoredLists};
use serde::{Deserialize, Serialize};
use xmpp_core::Jid;
use xmpp_core::date::format_utc;

use super::shared::args;
use super::shared::text::display_fields;
use crate::rule::Effect::{Change, Read};
use crate::rule::Rule;
use crate::rule::Target::Peer;
use crate::{Admin, Code, Dispatcher, ItemSender, Refusal};

/// The commands of `meerkatctl spam`.
#[derive(Serialize, Deserialize, clap::Subcommand)]
#[serde(rename_all = "camelCase")]
pub enum SpamCommand {
    /// Block a user or a domain of another server, except for the users and rooms that know it
    Block(SpamBlock),
    /// Remove a block or an exception
    Unblock(SpamSender),
    /// Exempt a user or a domain from all block lists and from the rules for strangers
    Allow(SpamSender),
    /// List the blocks and exceptions that these commands have added
    List {},
    /// Show whether a sender is blocked, how, and by which list
    Check(SpamSender),
    /// Show the size and the age of each configured block list
    Status {},
}

pub(super) const RULES: &[Rule] = &[
    Rule::manage("spam/block", Change, &[Peer("jid")]).on_site(),
    Rule::manage("spam/unblock", Change, &[Peer("jid")]).on_site(),
    Rule::manage("spam/allow", Change, &[Peer("jid")]).on_site(),
    Rule::manage("spam/list", Read, &[]).on_site(),
    Rule::manage("spam/check", Read, &[Peer("jid")]),
    Rule::manage("spam/status", Read, &[]).on_site(),
];

/// The argument that names a sender.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(deny_unknown_fields)]
pub struct SpamSender {
    /// A bare JID or a domain
    #[arg(value_name = "JID")]
    jid: String,
}

/// The arguments of `spam block`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(deny_unknown_fields)]
pub struct SpamBlock {
    /// A bare JID or a domain
    #[arg(value_name = "JID")]
    jid: String,
    /// Also block it for its contacts, for users who have written to it, and in its rooms
    #[arg(long)]
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    hard: bool,
}

/// A change to the operator's list.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Edit {
    Block { hard: bool },
    Allow,
    Remove,
}

/// The result of a change to the operator's list.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
struct SpamChange {
    /// Whether the block also holds for the users and rooms that know the sender.
    hard: bool,
    message: String,
}

display_fields!(SpamChange: message);

/// An entry of `spam list`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
struct SpamEntry {
    jid: String,
    /// True for an exception, false for a block.
    allowed: bool,
    /// Whether the block also holds for the users and rooms that know the sender.
    hard: bool,
    added: String,
}

/// The result of `spam check`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
struct SpamStanding {
    blocked: bool,
    /// Whether the block also holds for the users and rooms that know the sender.
    hard: bool,
    /// The list that blocks the sender: `operator`, a file, or `SERVICE/NODE`.
    list: Option<String>,
    message: String,
    /// The message, followed by the kind of block.
    summary: String,
}

display_fields!(SpamStanding: summary);

/// An entry of `spam status`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
struct SpamListStatus {
    name: String,
    entries: usize,
    /// The time of the last complete read.
    read: Option<String>,
    /// The error of the last attempt.
    error: Option<String>,
}

impl fmt::Display for SpamEntry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let action = match (self.allowed, self.hard) {
            (true, _) => "allowed",
            (false, true) => "blocked for everyone",
            (false, false) => "blocked",
        };
        write!(f, "{}  {action}, added {}", self.jid, self.added)
    }
}

display_fields!(SpamListStatus: name, entries, read.as_deref().unwrap_or("never"), error as "");

impl SpamCommand {
    pub(super) fn dispatch<'a, D: Dispatcher>(self, to: D) -> D::Return<'a> {
        match self {
            Self::Block(SpamBlock { jid, hard }) => {
                to.single(move |admin| change(admin, jid, Edit::Block { hard }))
            }
            Self::Unblock(sender) => to.single(|admin| change(admin, sender.jid, Edit::Remove)),
            Self::Allow(sender) => to.single(|admin| change(admin, sender.jid, Edit::Allow)),
            Self::List {} => to.list(list),
            Self::Check(sender) => to.single(|admin| check(admin, sender)),
            Self::Status {} => to.list(status),
        }
    }
}

async fn change(admin: &Admin, jid: String, edit: Edit) -> Result<SpamChange, Refusal> {
    let (spam, router) = (&admin.node.spam, &admin.node.router);
    let address = args::address(&jid)?;
    let jid = address.bare();
    if edit != Edit::Remove {
        check_entry(&address)?;
        if router.is_ours(jid.domain()) {
            let why =
                format!("{jid} belongs to this server; ban an account with `account banUser`");
            return Err(Refusal::new(Code::BadAddress, why));
        }
        let own = &spam.lists.snapshot().own;
        if own.len() >= MAX_ENTRIES && !own.contains_key(&jid) {
            let why = format!("the list may have at most {MAX_ENTRIES} entries");
            return Err(Refusal::new(Code::Limit, why));
        }
    }
    let stored = StoredLists(router);
    let hard = match edit {
        Edit::Block { hard: true } => true,
        // A script that repeats its blocks must not weaken one.
        Edit::Block { hard: false } => stored.own_entry(&jid).await?.is_some_and(|it| it.hard),
        Edit::Allow | Edit::Remove => false,
    };
    let (allow, time) = (edit == Edit::Allow, router.now());
    let entry = (edit != Edit::Remove).then_some(OwnEntry { allow, hard, time });
    let earlier = stored.set_own(&jid, entry).await?;
    spam.lists.mirror.announce().await;
    let standing = describe(admin, &jid.jid());
    if edit == Edit::Remove && earlier.is_none() {
        let why = format!(
            "the operator's list has no entry {jid}; {}",
            standing.message
        );
        return Err(Refusal::new(Code::NotFound, why));
    }
    let SpamStanding {
        hard,
        summary: mut message,
        ..
    } = standing;
    if !hard && earlier.is_some_and(|entry| entry.hard) {
        message += "; its hard block has ended";
    }
    Ok(SpamChange { hard, message })
}

/// Refuses an entry that would not match the senders that the operator means.
fn check_entry(address: &Jid) -> Result<(), Refusal> {
    let why = if address.is_full() {
        let bare = address.bare_str();
        format!("{address} has a resource or a nick; name {bare} for the whole account or room")
    } else if address.local() == Some("*") || address.domain().contains('*') {
        format!("{address} has a wildcard; name a domain for all of its senders")
    } else {
        return Ok(());
    };
    Err(Refusal::new(Code::BadAddress, why))
}

async fn list(admin: &Admin, mut items: ItemSender<'_, SpamEntry>) -> Result<(), Refusal> {
    let spam = &admin.node.spam;
    spam.lists.mirror.load().await?;
    for (jid, entry) in spam.lists.snapshot().own.iter() {
        let entry = SpamEntry {
            jid: jid.to_string(),
            allowed: entry.allow,
            hard: entry.hard,
            added: format_utc(entry.time),
        };
        items.send(entry).await?;
    }
    Ok(())
}

async fn check(admin: &Admin, sender: SpamSender) -> Result<SpamStanding, Refusal> {
    let jid = args::address(&sender.jid)?.to_bare();
    admin.node.spam.lists.mirror.load().await?;
    Ok(describe(admin, &jid))
}

fn describe(admin: &Admin, jid: &Jid) -> SpamStanding {
    let standing = admin.node.spam.lists.standing(jid, &admin.node.router);
    let hard = standing.is_hard();
    let (list, message) = match standing {
        Standing::Unlisted => (None, format!("{jid} is on no block list")),
        Standing::Allowed => (None, format!("{jid} is exempt from the spam defense")),
        Standing::Listed {
            list, is_domain, ..
        } => {
            let entry = if is_domain && !jid.is_domain() {
                " with its domain"
            } else {
                ""
            };
            let by = list.as_deref().unwrap_or("the operator's list");
            let message = format!("{jid} is blocked{entry} by {by}");
            (Some(list.unwrap_or_else(|| "operator".to_owned())), message)
        }
    };
    let kind = match (&list, hard) {
        (None, _) => "",
        (Some(_), true) => ", for everyone (a hard block)",
        (Some(_), false) => {
            ", as a stranger: it still reaches its contacts, users who have written to it, and rooms \
             of which it is a member; `spam block --hard` stops that too"
        }
    };
    SpamStanding {
        summary: format!("{message}{kind}"),
        blocked: list.is_some(),
        hard,
        list,
        message,
    }
}

async fn status(admin: &Admin, mut items: ItemSender<'_, SpamListStatus>) -> Result<(), Refusal> {
    let spam = &admin.node.spam;
    spam.lists.mirror.load().await?;
    for list in &spam.lists.snapshot().lists {
        let status = SpamListStatus {
            name: list.name.clone(),
            entries: list.entries.len(),
            read: list.head.fetched.map(format_utc),
            error: list.head.error.clone(),
        };
        items.send(status).await?;
    }
    Ok(())
}
