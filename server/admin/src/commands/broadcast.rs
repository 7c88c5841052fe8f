//! `meerkatctl broadcast ...`: sends one message to all accounts of a domain. The job itself is in
//! `node/broadcasts`.

use std::fmt;
use std::ops::RangeInclusive;

use meerkat_node::broadcasts::{Broadcast, BroadcastMessage, BroadcastState, BroadcastStore};
use serde::{Deserialize, Serialize};
use xmpp_core::date::format_utc;

use super::account::DomainArgs;
use super::shared::account_data::{check_xml_text, provision_account};
use super::shared::args;
use super::shared::json_arg::Json;
use super::shared::text::{counted, display_fields, one_line};
use super::stanza;
use crate::rule::Effect::{Change, ReadPrivate};
use crate::rule::Rule;
use crate::rule::Target::{Account, Scope};
use crate::{Admin, Code, Dispatcher, ItemSender, Refusal, Subject};

/// The limits of MongooseIM, in messages per second and in characters.
const RATES: RangeInclusive<u32> = 1..=1_000;
const NAME_CHARS: RangeInclusive<usize> = 1..=250;
const SUBJECT_CHARS: RangeInclusive<usize> = 0..=1_024;
const BODY_CHARS: RangeInclusive<usize> = 1..=16_000;

/// The commands of `meerkatctl broadcast`.
#[derive(Serialize, Deserialize, clap::Subcommand)]
#[serde(rename_all = "camelCase")]
#[command(rename_all = "camelCase")]
pub enum BroadcastCommand {
    /// Start sending a message to all accounts of a domain, including those that are offline
    ///
    /// The name can have 250 characters, the subject 1,024 and the body 16,000. A domain can have
    /// one running broadcast. A node sends 16 at once, and further ones wait.
    StartBroadcast(StartBroadcast),
    /// Show a broadcast and its progress
    ///
    /// `executionState` is RUNNING, FINISHED, ABORT_ADMIN after `abortBroadcast`, or ABORT_ERROR if
    /// the sender was deleted or no message could be saved for ten minutes. A running broadcast
    /// pauses while its domain is disabled or the database is unavailable.
    ///
    /// Accounts that are deleted before their turn are skipped, so `recipientsProcessed` can end
    /// below `recipientCount`.
    GetBroadcast(BroadcastId),
    /// List the broadcasts of a domain, newest first
    GetBroadcasts(GetBroadcasts),
    /// Stop a running broadcast
    ///
    /// The current batch, which has the messages of one second, is still sent.
    AbortBroadcast(BroadcastId),
    /// Delete the records of some broadcasts; running and unknown ones are skipped
    DeleteInactiveBroadcastsByIds(BroadcastIds),
    /// Delete the records of all broadcasts of a domain that are not running
    DeleteInactiveBroadcastsByDomain(DomainArgs),
}

pub(super) const RULES: &[Rule] = &[
    Rule::manage(
        "broadcast/startBroadcast",
        Change,
        &[Scope("domain"), Account("senderJid")],
    ),
    Rule::manage("broadcast/getBroadcast", ReadPrivate, &[Scope("domain")]),
    Rule::manage("broadcast/getBroadcasts", ReadPrivate, &[Scope("domain")]),
    Rule::manage("broadcast/abortBroadcast", Change, &[Scope("domain")]),
    Rule::manage(
        "broadcast/deleteInactiveBroadcastsByIds",
        Change,
        &[Scope("domain")],
    ),
    Rule::manage(
        "broadcast/deleteInactiveBroadcastsByDomain",
        Change,
        &[Scope("domain")],
    ),
];

/// Arguments of `startBroadcast`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[command(rename_all = "camelCase")]
pub struct StartBroadcast {
    /// A name for the list of broadcasts; recipients do not see it
    #[arg(long)]
    pub name: String,
    /// A domain that this server hosts [default: the only domain]
    #[arg(long, default_value = args::ONLY_DOMAIN, hide_default_value = true)]
    pub domain: String,
    /// The message subject
    #[arg(long, value_name = "TEXT")]
    pub message_subject: Option<String>,
    /// The message body
    #[arg(long, value_name = "TEXT")]
    pub message_body: String,
    /// The sender, an account of the domain
    #[arg(long, value_name = "JID")]
    pub sender_jid: String,
    /// The number of messages per second, from 1 to 1000
    #[arg(long, value_name = "NUMBER")]
    pub message_rate: u32,
    /// The recipients
    #[arg(long, value_name = "GROUP", default_value = "ALL_USERS_IN_DOMAIN")]
    pub recipient_group: RecipientGroup,
}

/// The recipients of a broadcast.
#[derive(Clone, Copy, Serialize, Deserialize, clap::ValueEnum)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(rename_all = "SCREAMING_SNAKE_CASE")]
#[value(rename_all = "SCREAMING_SNAKE_CASE")]
pub enum RecipientGroup {
    /// The accounts that the domain has when the broadcast starts
    AllUsersInDomain,
}

/// Arguments of `getBroadcast` and `abortBroadcast`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct BroadcastId {
    /// A domain that this server hosts [default: the only domain]
    #[arg(long, default_value = args::ONLY_DOMAIN, hide_default_value = true)]
    pub domain: String,
    /// The broadcast's ID
    #[arg(long)]
    pub id: i64,
}

/// Arguments of `getBroadcasts`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct GetBroadcasts {
    /// A domain that this server hosts [default: the only domain]
    #[arg(long, default_value = args::ONLY_DOMAIN, hide_default_value = true)]
    pub domain: String,
    /// The maximum number of broadcasts
    #[arg(long, default_value_t = 50, value_parser = clap::value_parser!(u32).range(1..))]
    pub limit: u32,
    /// The number of broadcasts to skip
    #[arg(long, default_value_t = 0)]
    pub index: u32,
}

/// Arguments of `deleteInactiveBroadcastsByIds`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct BroadcastIds {
    /// A domain that this server hosts [default: the only domain]
    #[arg(long, default_value = args::ONLY_DOMAIN, hide_default_value = true)]
    pub domain: String,
    /// The IDs, as a JSON list of numbers
    #[arg(long, value_name = "JSON")]
    pub ids: Json<Vec<i64>>,
}

/// A broadcast and its progress.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
struct BroadcastEntry {
    id: i64,
    name: String,
    domain: String,
    message_subject: String,
    message_body: String,
    sender_jid: String,
    /// In messages per second.
    message_rate: u32,
    /// The node that sends the messages, or that sent the last ones.
    owner_node: String,
    create_timestamp: String,
    start_timestamp: Option<String>,
    stop_timestamp: Option<String>,
    execution_state: BroadcastState,
    abortion_reason: Option<String>,
    recipient_group: RecipientGroup,
    /// The number of accounts when the broadcast was created.
    recipient_count: u64,
    /// The number of messages that were delivered, stored or rejected.
    recipients_processed: u64,
    /// The number of messages that were rejected, for example by a full offline queue.
    recipients_rejected: u64,
}

impl fmt::Display for BroadcastEntry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let state = match self.execution_state {
            BroadcastState::Running => "running",
            BroadcastState::Finished => "finished",
            BroadcastState::AbortError => "failed",
            BroadcastState::AbortAdmin => "aborted",
        };
        write!(f, "{}  {}, {state}", self.id, one_line(&self.name))?;
        let (processed, count) = (self.recipients_processed, self.recipient_count);
        write!(f, ", {processed} of {count} recipients")?;
        if self.recipients_rejected > 0 {
            write!(f, ", {} rejected", self.recipients_rejected)?;
        }
        write!(f, ", created {}", self.create_timestamp)?;
        match &self.abortion_reason {
            Some(reason) => write!(f, ": {reason}"),
            None => Ok(()),
        }
    }
}

/// The result of a change to broadcasts.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
struct BroadcastChange {
    /// The broadcasts that were started, aborted or deleted.
    ids: Vec<i64>,
    message: String,
}

display_fields!(BroadcastChange: message);

impl BroadcastCommand {
    pub(super) fn dispatch<'a, D: Dispatcher>(self, to: D) -> D::Return<'a> {
        match self {
            Self::StartBroadcast(arguments) => to.single(|admin| start(admin, arguments)),
            Self::GetBroadcast(arguments) => to.single(|admin| get(admin, arguments)),
            Self::GetBroadcasts(arguments) => to.list(|admin, items| list(admin, arguments, items)),
            Self::AbortBroadcast(arguments) => to.single(|admin| abort(admin, arguments)),
            Self::DeleteInactiveBroadcastsByIds(BroadcastIds { domain, ids }) => {
                to.single(|admin| delete(admin, domain, Some(ids.0)))
            }
            Self::DeleteInactiveBroadcastsByDomain(DomainArgs { domain }) => {
                to.single(|admin| delete(admin, domain, None))
            }
        }
    }
}

async fn start(admin: &Admin, arguments: StartBroadcast) -> Result<BroadcastChange, Refusal> {
    let node = &admin.node;
    let domain = args::served_domain(admin, &arguments.domain)?;
    let rate = arguments.message_rate;
    if !RATES.contains(&rate) {
        let why = format!("messageRate must be from 1 to {}", RATES.end());
        return Err(Refusal::new(Code::BadRequest, why));
    }
    let subject = arguments.message_subject.unwrap_or_default();
    check_text("name", &arguments.name, NAME_CHARS)?;
    check_text("messageSubject", &subject, SUBJECT_CHARS)?;
    check_text("messageBody", &arguments.message_body, BODY_CHARS)?;
    let sender = args::account(&arguments.sender_jid)?;
    if sender.domain() != domain {
        let why = format!("the sender {sender} is not an account of {domain}");
        return Err(Refusal::new(Code::NotFound, why).about(Subject::Account));
    }
    let message = BroadcastMessage {
        sender: provision_account(admin, sender.as_str()).await?.jid,
        subject,
        body: arguments.message_body,
    };
    stanza::validated(&message.to_stanza(&sender, ""), admin)?;
    let recipients = node.directory.count(&domain).await?;
    let store = BroadcastStore(&node.router);
    if admin.was_interrupted()
        && let Some(newest) = store.list(&domain).await?.first()
        && admin.follows_interrupted_attempt(newest.created)
        && (&newest.name, &newest.message.body) == (&arguments.name, &message.body)
    {
        return Ok(started(newest));
    }
    let broadcast = Broadcast {
        id: store.allocate_id().await?,
        name: arguments.name,
        message,
        rate,
        created: node.router.now(),
        recipients,
        progress: node.new_broadcast_progress(),
    };
    if !store.start(&broadcast).await? {
        let why = format!("{domain} already has a running broadcast; wait for it or abort it");
        return Err(Refusal::new(Code::Exists, why));
    }
    node.broadcasts.wake();
    Ok(started(&broadcast))
}

fn started(broadcast: &Broadcast) -> BroadcastChange {
    let (id, recipients) = (broadcast.id, counted(broadcast.recipients, "account"));
    BroadcastChange {
        ids: vec![id],
        message: format!("The broadcast {id} to {recipients} was started"),
    }
}

async fn get(admin: &Admin, named: BroadcastId) -> Result<BroadcastEntry, Refusal> {
    let domain = args::served_domain(admin, &named.domain)?;
    Ok(describe(find(admin, &domain, named.id).await?))
}

async fn list(
    admin: &Admin,
    arguments: GetBroadcasts,
    mut items: ItemSender<'_, BroadcastEntry>,
) -> Result<(), Refusal> {
    let domain = args::served_domain(admin, &arguments.domain)?;
    let store = BroadcastStore(&admin.node.router);
    let all = store.list(&domain).await?.into_iter();
    let page = all.skip(arguments.index as usize);
    for broadcast in page.take(arguments.limit as usize) {
        items.send(describe(broadcast)).await?;
    }
    Ok(())
}

async fn abort(admin: &Admin, named: BroadcastId) -> Result<BroadcastChange, Refusal> {
    let domain = args::served_domain(admin, &named.domain)?;
    let id = named.id;
    find(admin, &domain, id).await?;
    let store = BroadcastStore(&admin.node.router);
    if !store.abort(&domain, id, admin.node.router.now()).await? {
        let why = format!("the broadcast {id} is not running");
        return Err(Refusal::new(Code::BadRequest, why));
    }
    Ok(BroadcastChange {
        ids: vec![id],
        message: format!("The broadcast {id} was aborted"),
    })
}

async fn delete(
    admin: &Admin,
    domain: String,
    only: Option<Vec<i64>>,
) -> Result<BroadcastChange, Refusal> {
    let domain = args::served_domain(admin, &domain)?;
    let store = BroadcastStore(&admin.node.router);
    let ids = store.delete_ended(&domain, only.as_deref()).await?;
    let message = format!("Deleted {}", counted(ids.len() as u64, "broadcast"));
    Ok(BroadcastChange { ids, message })
}

async fn find(admin: &Admin, domain: &str, id: i64) -> Result<Broadcast, Refusal> {
    let found = BroadcastStore(&admin.node.router).find(domain, id).await?;
    found.ok_or_else(|| Refusal::new(Code::NotFound, format!("{domain} has no broadcast {id}")))
}

fn check_text(name: &str, text: &str, range: RangeInclusive<usize>) -> Result<(), Refusal> {
    if range.contains(&text.chars().count()) {
        return check_xml_text(name, text);
    }
    let (min, max) = range.into_inner();
    let why = format!("{name} must have {min} to {max} characters");
    Err(Refusal::new(Code::BadRequest, why))
}

fn describe(broadcast: Broadcast) -> BroadcastEntry {
    let domain = broadcast.domain().to_owned();
    let progress = broadcast.progress;
    BroadcastEntry {
        id: broadcast.id,
        name: broadcast.name,
        domain,
        message_subject: broadcast.message.subject,
        message_body: broadcast.message.body,
        sender_jid: broadcast.message.sender.to_string(),
        message_rate: broadcast.rate,
        owner_node: progress.node,
        create_timestamp: format_utc(broadcast.created),
        start_timestamp: progress.started.map(format_utc),
        stop_timestamp: progress.stopped.map(format_utc),
        execution_state: progress.state,
        abortion_reason: progress.reason,
        recipient_group: RecipientGroup::AllUsersInDomain,
        recipient_count: broadcast.recipients,
        recipients_processed: progress.processed,
        recipients_rejected: progress.rejected,
    }
}
