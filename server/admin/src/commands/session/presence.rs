//! The commands of `meerkatctl session` that read or set the presence of sessions.

use std::collections::{BTreeMap, HashMap};

use clap::ValueEnum;
use cluster::{NodeId, SessionId};
use futures_util::future::try_join_all;
use meerkat_node::commands::{FIND_STATUS, SET_PRESENCE, StatusQuery};
use meerkat_router::observer::is_observer;
use meerkat_router::peers::{DESCRIBE_BATCH_SIZE, PresenceChange, PresenceOutcome, SessionStatus};
use serde::{Deserialize, Serialize};

use super::SessionRef;
use crate::commands::shared::args;
use crate::commands::shared::text::display_fields;
use crate::commands::{session, stanza};
use crate::{Admin, Code, ItemSender, Refusal};

/// Maximum length of `--status`, which is far more than any value of `<show/>` needs.
const MAX_STATUS_BYTES: usize = 64;

/// Arguments of `listUsersWithStatus` and `countUsersWithStatus`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct StatusFilter {
    /// Only sessions of accounts in this domain
    #[arg(long)]
    pub domain: Option<String>,
    /// One of available, away, chat, dnd, xa and unavailable
    #[arg(long)]
    pub status: String,
}

/// Arguments of `setPresence`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct SetPresence {
    /// The session's full JID, user@domain/resource
    #[arg(long, value_name = "JID")]
    pub user: String,
    /// The presence type
    #[arg(long = "type", value_name = "TYPE", ignore_case = true)]
    #[serde(rename = "type")]
    pub type_: PresenceType,
    /// The availability
    #[arg(long, ignore_case = true)]
    pub show: Option<PresenceShow>,
    /// The status text
    #[arg(long)]
    pub status: Option<String>,
    /// The priority, from -128 to 127; 0 if omitted
    #[arg(long)]
    pub priority: Option<i8>,
}

/// The types of broadcast presence.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ValueEnum)]
#[serde(rename_all = "SCREAMING_SNAKE_CASE")]
pub enum PresenceType {
    /// The session is available for communication
    Available,
    /// The session appears offline, but stays connected
    Unavailable,
}

/// The availability of a session (RFC 6121 section 4.7.2.1).
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ValueEnum)]
#[serde(rename_all = "SCREAMING_SNAKE_CASE")]
pub enum PresenceShow {
    /// Available, which is the default
    Online,
    /// Temporarily away
    Away,
    /// Interested in chatting
    Chat,
    /// Do not disturb
    Dnd,
    /// Away for an extended period
    Xa,
}

/// An entry of `listUsersWithStatus`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
pub(super) struct UserStatus {
    /// The session's full JID.
    user: String,
    /// The presence priority; null for an unavailable session.
    priority: Option<i8>,
    /// The first 1,024 characters of the status text.
    text: String,
}

display_fields!(UserStatus: user, priority, priority.is_none() as "no presence", text as "status");

/// The result of `setPresence`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
pub(super) struct ChangedPresence {
    jid: String,
    message: String,
}

display_fields!(ChangedPresence: message);

pub(super) async fn list(
    admin: &Admin,
    filter: StatusFilter,
    mut items: ItemSender<'_, UserStatus>,
) -> Result<(), Refusal> {
    let mut sessions = candidates(admin, &filter)?;
    sessions.sort_unstable_by(|one, other| one.jid.cmp(&other.jid));
    for batch in sessions.chunks(DESCRIBE_BATCH_SIZE) {
        let mut matches = find_status(admin, batch, &filter.status).await?;
        for session in batch {
            if let Some(SessionStatus { priority, text, .. }) = matches.remove(&session.id) {
                let user = session.jid.to_string();
                let entry = UserStatus {
                    user,
                    priority,
                    text,
                };
                items.send(entry).await?;
            }
        }
    }
    Ok(())
}

pub(super) async fn count(admin: &Admin, filter: StatusFilter) -> Result<usize, Refusal> {
    let mut count = 0;
    for batch in candidates(admin, &filter)?.chunks(DESCRIBE_BATCH_SIZE) {
        count += find_status(admin, batch, &filter.status).await?.len();
    }
    Ok(count)
}

pub(super) async fn set(admin: &Admin, arguments: SetPresence) -> Result<ChangedPresence, Refusal> {
    let jid = args::session(&arguments.user)?;
    let change = PresenceChange {
        is_available: arguments.type_ == PresenceType::Available,
        show: arguments.show.and_then(PresenceShow::value),
        status: arguments.status.filter(|text| !text.is_empty()),
        priority: arguments.priority,
    };
    stanza::validated(&change.stanza(), admin)?;
    let entry = session::find(admin, &jid).await?;
    if is_observer(&entry) {
        let why = format!("{jid} is a subscription to messages, which cannot have presence");
        return Err(Refusal::new(Code::NotAllowed, why));
    }
    let SessionId { node, number } = entry.session;
    let arguments = (number, change);
    match admin.node.command_on(node, SET_PRESENCE, &arguments).await {
        Some(PresenceOutcome::Set) => Ok(ChangedPresence {
            jid: jid.to_string(),
            message: format!("The presence of {jid} was set"),
        }),
        Some(PresenceOutcome::Gone) => Err(session::missing(&jid)),
        Some(PresenceOutcome::Failed) => Err(Refusal::new(
            Code::Unavailable,
            "failed to set the presence: the store is unavailable, or the cluster has no quorum",
        )),
        None => Err(no_response(admin, node)),
    }
}

impl PresenceShow {
    /// Returns the text of `<show/>`. The default availability has no such element.
    fn value(self) -> Option<String> {
        let name = self.to_possible_value()?.get_name().to_owned();
        (self != PresenceShow::Online).then_some(name)
    }
}

fn candidates(admin: &Admin, filter: &StatusFilter) -> Result<Vec<SessionRef>, Refusal> {
    if !(1..=MAX_STATUS_BYTES).contains(&filter.status.len()) {
        let why = format!("the status must have 1 to {MAX_STATUS_BYTES} bytes");
        return Err(Refusal::new(Code::BadRequest, why));
    }
    session::all(admin, filter.domain.as_deref())
}

/// Returns those sessions of a batch that have the status. Fails if a node does not respond,
/// because a partial result would look like a complete one.
pub(super) async fn find_status(
    admin: &Admin,
    batch: &[SessionRef],
    status: &str,
) -> Result<HashMap<SessionId, SessionStatus>, Refusal> {
    let mut by_node: BTreeMap<NodeId, Vec<u64>> = BTreeMap::new();
    for SessionRef { id, .. } in batch {
        by_node.entry(id.node).or_default().push(id.number);
    }
    let queries = by_node.into_iter().map(|(node, sessions)| async move {
        let status = status.to_owned();
        let query = StatusQuery { sessions, status };
        let found = admin.node.command_on(node, FIND_STATUS, &query).await;
        found
            .map(|found| (node, found))
            .ok_or_else(|| no_response(admin, node))
    });
    let mut matches = HashMap::new();
    for (node, found) in try_join_all(queries).await? {
        for status in found {
            let number = status.number;
            matches.insert(SessionId { node, number }, status);
        }
    }
    // A standalone server answers without waiting, and a long list must not hold up its thread.
    tokio::task::yield_now().await;
    Ok(matches)
}

pub(super) fn no_response(admin: &Admin, node: NodeId) -> Refusal {
    let name = session::node_name(&admin.node.membership.names(), node);
    let why = format!("{name} did not respond");
    Refusal::new(Code::Unavailable, why)
}
