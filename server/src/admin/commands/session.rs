//! `meerkatctl session ...`: the sessions of all nodes.

use std::sync::Arc;

use cluster::{NodeId, SessionId};
use futures_util::future::join_all;
use meerkat_router::peers::{
    DESCRIBE_BATCH_SIZE, DetailsLookup, KickResult, RemoteDetails, SessionDetails,
};
use meerkat_router::session::Session;
use meerkat_services::accounts::AccountError;
use serde::{Deserialize, Serialize};
use xmpp_core::Jid;

use super::account::domain_name;
use crate::admin::socket::connection::Output;
use crate::admin::socket::protocol::{Code, Refusal};
use crate::admin::{Admin, CommandResult, done, listed, refusals};

/// Maximum length of the reason for a kick.
const MAX_REASON_BYTES: usize = 1024;

#[derive(Serialize, Deserialize, clap::Subcommand)]
#[serde(rename_all = "camelCase")]
#[command(rename_all = "camelCase")]
pub enum SessionCommand {
    /// List the sessions, sorted by JID
    ListSessions(DomainFilter),
    /// Count the sessions
    CountSessions(DomainFilter),
    /// Close all sessions of an account
    KickUser(Kick),
    /// Close one session
    KickUserSession(KickSession),
}

#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct DomainFilter {
    /// Only sessions of accounts in this domain
    #[arg(long)]
    pub domain: Option<String>,
}

#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Kick {
    /// The account's JID
    #[arg(long, value_name = "JID")]
    pub user: String,
    /// The reason, which is sent to the client and logged
    #[arg(long)]
    pub reason: Option<String>,
}

#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct KickSession {
    /// The session's full JID, user@domain/resource
    #[arg(long, value_name = "JID")]
    pub user: String,
    /// The reason, which is sent to the client and logged
    #[arg(long)]
    pub reason: Option<String>,
}

/// An entry of `listSessions`.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct SessionEntry {
    pub user: String,
    pub node: String,
    /// Whether the session is on the node that ran the command.
    pub own: bool,
    /// Details from the session's node; `None` if that node did not respond.
    #[serde(flatten)]
    pub details: Option<Details>,
}

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Details {
    /// `c2s`, or `c2s_tls` for an encrypted connection.
    pub connection: String,
    pub ip: String,
    pub port: u16,
    /// The presence priority; `None` before initial presence and after unavailable presence.
    pub priority: Option<i8>,
    /// Seconds since resource binding.
    pub uptime: u64,
    /// Seconds since the client last sent data.
    pub idle: u64,
    pub mechanism: String,
    /// Whether the session is hibernating: disconnected, but resumable (XEP-0198).
    pub sleeping: bool,
    /// Number of stanzas queued for the client.
    pub queued: u64,
}

#[derive(Serialize)]
struct Kicked {
    jid: String,
    kicked: bool,
    message: String,
}

impl SessionCommand {
    pub(crate) async fn run(self, admin: &Arc<Admin>, output: &mut Output) -> CommandResult {
        match self {
            SessionCommand::ListSessions(DomainFilter { domain }) => {
                list(admin, domain, output).await
            }
            SessionCommand::CountSessions(DomainFilter { domain }) => {
                done(sessions(admin, domain)?.len())
            }
            SessionCommand::KickUser(Kick { user, reason }) => {
                kick_user(admin, &user, reason).await
            }
            SessionCommand::KickUserSession(KickSession { user, reason }) => {
                kick_session(admin, &user, reason).await
            }
        }
    }
}

/// A local session, or a remote one from the session table.
struct SessionRef {
    jid: Jid,
    id: SessionId,
    here: Option<Arc<Session>>,
}

fn sessions(admin: &Admin, domain: Option<String>) -> Result<Vec<SessionRef>, Refusal> {
    let router = &admin.node.router;
    let domain = domain.map(|domain| domain_name(&domain)).transpose()?;
    if let Some(domain) = domain.as_deref().filter(|domain| !router.is_served(domain)) {
        return Err(AccountError::NotServed(domain.to_owned()).into());
    }
    let here = router.sessions.all().into_iter();
    let here = here.map(|session| SessionRef {
        jid: session.jid.clone(),
        id: session.id,
        here: Some(session),
    });
    let elsewhere = router.sessions_elsewhere().into_iter();
    let elsewhere = elsewhere.map(|entry| SessionRef {
        jid: entry.jid,
        id: entry.session,
        here: None,
    });
    let mut found: Vec<SessionRef> = here.chain(elsewhere).collect();
    found.retain(|found| {
        domain
            .as_deref()
            .is_none_or(|domain| found.jid.domain() == domain)
    });
    found.sort_by(|one, other| one.jid.cmp(&other.jid));
    Ok(found)
}

/// Lists the sessions. Details of remote sessions are fetched from their nodes in batches. If a
/// node does not respond, only the data from the session table is shown.
async fn list(admin: &Admin, domain: Option<String>, output: &mut Output) -> CommandResult {
    let router = &admin.node.router;
    let names = admin.node.membership.names();
    let mut describing = RemoteDetails::default();
    for slice in sessions(admin, domain)?.chunks(DESCRIBE_BATCH_SIZE) {
        let elsewhere = slice.iter().filter(|found| found.here.is_none());
        let elsewhere: Vec<SessionId> = elsewhere.map(|found| found.id).collect();
        router.describe_elsewhere(&elsewhere, &mut describing).await;
        for found in slice {
            let known = match &found.here {
                Some(session) => Some(router.describe(session)),
                None => match describing.of(found.id) {
                    DetailsLookup::Known(known) => Some(known.clone()),
                    DetailsLookup::Gone => continue,
                    DetailsLookup::NoReply => None,
                },
            };
            let listed = SessionEntry {
                user: found.jid.to_string(),
                node: name(&names, found.id.node),
                own: found.here.is_some(),
                details: known.map(details),
            };
            output.item(listed).await?;
        }
    }
    listed()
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

fn name(names: &[(NodeId, String)], node: NodeId) -> String {
    let known = names.iter().find(|(id, _)| *id == node);
    known.map_or_else(|| format!("node {}", node.0), |(_, name)| name.clone())
}

async fn kick_user(admin: &Admin, user: &str, reason: Option<String>) -> CommandResult {
    let jid = refusals::account(user)?;
    let reason = validate_reason(reason)?;
    let entries = admin.node.router.cluster.find(&jid);
    if entries.is_empty() {
        if admin.node.directory.find(&jid).await?.is_none() {
            return Err(AccountError::Missing(jid).into());
        }
        return Err(Refusal::new(
            Code::NotFound,
            format!("{jid} has no session"),
        ));
    }
    let kicks = entries
        .iter()
        .map(|entry| kick(admin, entry, reason.as_deref()));
    done(join_all(kicks).await)
}

async fn kick_session(admin: &Admin, user: &str, reason: Option<String>) -> CommandResult {
    let jid = refusals::session(user)?;
    let reason = validate_reason(reason)?;
    let entries = admin.node.router.cluster.find(&jid.bare());
    let Some(entry) = entries.iter().find(|entry| entry.jid == jid) else {
        return Err(Refusal::new(
            Code::NotFound,
            format!("there is no session {jid}"),
        ));
    };
    done(kick(admin, entry, reason.as_deref()).await)
}

/// Checks that a reason is short enough for the final stream error.
fn validate_reason(reason: Option<String>) -> Result<Option<String>, Refusal> {
    match reason {
        Some(text) if text.len() > MAX_REASON_BYTES => Err(Refusal::new(
            Code::Limit,
            format!("the reason must be at most {MAX_REASON_BYTES} bytes"),
        )),
        reason => Ok(reason.filter(|text| !text.is_empty())),
    }
}

/// Closes a session on any node, and waits until it is gone.
async fn kick(admin: &Admin, entry: &cluster::Entry, reason: Option<&str>) -> Kicked {
    let jid = &entry.jid;
    tracing::info!(%jid, node = entry.session.node.0, reason, "closing a session at an operator's request");
    let ended = admin.node.router.kick(entry.session, reason).await;
    let message = match ended {
        KickResult::Ended => format!("The session {jid} was closed"),
        KickResult::StillEnding => format!("The session {jid} is still closing"),
        KickResult::Unknown => {
            let node = name(&admin.node.membership.names(), entry.session.node);
            format!("{node} did not respond, so the session {jid} may still be open")
        }
    };
    Kicked {
        jid: jid.to_string(),
        kicked: ended != KickResult::Unknown,
        message,
    }
}
