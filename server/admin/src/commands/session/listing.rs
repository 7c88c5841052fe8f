//! The commands that list and count sessions.

use std::fmt;

use cluster::SessionId;
use meerkat_router::peers::{DESCRIBE_BATCH_SIZE, DetailsLookup, RemoteDetails, SessionDetails};
use serde::{Deserialize, Serialize};

use super::lookup::{SessionRef, all, by_jid, node_name, of_user};
use crate::commands::shared::args;
use crate::commands::shared::page::PageArgs;
use crate::commands::shared::text::{counted, duration};
use crate::{Admin, Code, ItemSender, Refusal, Subject};

/// Arguments of `listSessions`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ListSessions {
    /// Only sessions of accounts in this domain
    #[arg(long)]
    pub domain: Option<String>,
    #[command(flatten)]
    #[serde(flatten)]
    pub page: PageArgs,
}

/// Arguments of `countSessions`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct DomainFilter {
    /// Only sessions of accounts in this domain
    #[arg(long)]
    pub domain: Option<String>,
}

/// Arguments of `listUserSessions` and `countUserResources`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct SessionOwner {
    /// The account's JID
    #[arg(long, value_name = "JID")]
    pub user: String,
}

/// Arguments of `getUserResource`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct GetUserResource {
    /// The account's JID
    #[arg(long, value_name = "JID")]
    pub user: String,
    /// The session's position in the order of listUserSessions, starting at 1
    #[arg(long, value_parser = clap::value_parser!(u32).range(1..))]
    pub number: u32,
}

/// An entry of `listSessions` and `listUserSessions`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub(super) struct SessionEntry {
    user: String,
    node: String,
    /// Whether the session is on the node that ran the command.
    own: bool,
    /// Details from the session's node; `None` if that node did not respond.
    #[serde(flatten)]
    details: Option<Details>,
}

/// The fields of an entry that only the session's own node knows.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
struct Details {
    /// `c2s`, or `c2s_tls` for an encrypted connection.
    connection: String,
    ip: String,
    port: u16,
    /// The presence priority; `None` before initial presence and after unavailable presence.
    priority: Option<i8>,
    /// Seconds since resource binding.
    uptime: u64,
    /// Seconds since the client last sent data.
    idle: u64,
    mechanism: String,
    /// Whether the session is hibernating: disconnected, but resumable (XEP-0198).
    sleeping: bool,
    /// Number of stanzas queued for the client.
    queued: u64,
}

impl fmt::Display for SessionEntry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let SessionEntry { user, node, .. } = self;
        match &self.details {
            None => write!(f, "{user}  on {node}, which did not respond"),
            Some(details) if self.own => write!(f, "{user}  {details}"),
            Some(details) => write!(f, "{user}  {details}, on {node}"),
        }
    }
}

impl fmt::Display for Details {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.ip.contains(':') {
            write!(f, "[{}]:{}", self.ip, self.port)?;
        } else {
            write!(f, "{}:{}", self.ip, self.port)?;
        }
        if self.connection == "c2s_tls" {
            f.write_str(", TLS")?;
        }
        write!(f, ", {}", self.mechanism)?;
        match self.priority {
            Some(priority) => write!(f, ", priority {priority}")?,
            None => f.write_str(", no presence")?,
        }
        write!(f, ", for {}", duration(self.uptime))?;
        if self.sleeping {
            f.write_str(", hibernating")?;
        }
        write!(f, ", idle for {}", duration(self.idle))?;
        if self.queued > 0 {
            write!(f, ", {} stanzas queued", self.queued)?;
        }
        Ok(())
    }
}

pub(super) async fn list(
    admin: &Admin,
    ListSessions { domain, page }: ListSessions,
    mut items: ItemSender<'_, SessionEntry>,
) -> Result<(), Refusal> {
    let after = page.after.as_deref().map(args::address).transpose()?;
    let mut sessions = all(admin, domain.as_deref())?;
    sessions.retain(|session| Some(&session.jid) > after.as_ref());
    let limit = page.limit.map_or(usize::MAX, |limit| limit as usize);
    if (1..sessions.len()).contains(&limit) {
        // Only the page needs sorting.
        let (_, last, _) = sessions.select_nth_unstable_by(limit - 1, by_jid);
        items.set_next_page(last.jid.to_string());
        sessions.truncate(limit);
    }
    sessions.sort_unstable_by(by_jid);
    describe(admin, &sessions, items).await
}

pub(super) async fn list_of_user(
    admin: &Admin,
    user: String,
    items: ItemSender<'_, SessionEntry>,
) -> Result<(), Refusal> {
    describe(admin, &of_user(admin, &user).await?, items).await
}

/// Lists the sessions. Details of remote sessions are fetched from their nodes in batches. If a
/// node does not respond, only the data from the session table is shown.
async fn describe(
    admin: &Admin,
    sessions: &[SessionRef],
    mut items: ItemSender<'_, SessionEntry>,
) -> Result<(), Refusal> {
    let router = &admin.node.router;
    let names = admin.node.membership.names();
    let mut describing = RemoteDetails::default();
    for slice in sessions.chunks(DESCRIBE_BATCH_SIZE) {
        let elsewhere = slice.iter().filter(|found| found.here.is_none());
        let elsewhere: Vec<SessionId> = elsewhere.map(|found| found.id).collect();
        router
            .peers()
            .describe_elsewhere(&elsewhere, &mut describing)
            .await;
        for found in slice {
            let known = match &found.here {
                Some(session) => Some(router.peers().describe(session)),
                None => match describing.of(found.id) {
                    DetailsLookup::Known(known) => Some(known.clone()),
                    DetailsLookup::Gone => continue,
                    DetailsLookup::NoReply => None,
                },
            };
            let listed = SessionEntry {
                user: found.jid.to_string(),
                node: node_name(&names, found.id.node),
                own: found.here.is_some(),
                details: known.map(details),
            };
            items.send(listed).await?;
        }
    }
    Ok(())
}

pub(super) async fn count(admin: &Admin, domain: Option<String>) -> Result<usize, Refusal> {
    Ok(all(admin, domain.as_deref())?.len())
}

pub(super) async fn count_of_user(admin: &Admin, user: String) -> Result<usize, Refusal> {
    Ok(of_user(admin, &user).await?.len())
}

pub(super) async fn resource(admin: &Admin, arguments: GetUserResource) -> Result<String, Refusal> {
    let GetUserResource { user, number } = arguments;
    let sessions = of_user(admin, &user).await?;
    let index = (number as usize).checked_sub(1);
    let Some(session) = index.and_then(|index| sessions.get(index)) else {
        let count = counted(sessions.len() as u64, "session");
        let why = format!("there is no session number {number}: {user} has {count}");
        return Err(Refusal::new(Code::NotFound, why).about(Subject::Session));
    };
    Ok(session.jid.resource().unwrap_or_default().to_owned())
}

fn details(known: SessionDetails) -> Details {
    Details {
        connection: if known.encrypted { "c2s_tls" } else { "c2s" }.to_owned(),
        ip: known.address.ip().to_canonical().to_string(),
        port: known.address.port(),
        priority: known.priority,
        uptime: known.bound_for / 1000,
        idle: known.silent_for / 1000,
        mechanism: known.mechanism,
        sleeping: known.is_hibernating,
        queued: known.queued,
    }
}
