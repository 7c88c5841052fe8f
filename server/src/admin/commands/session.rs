//! `meerkatctl session ...`: the sessions of all nodes.

use std::sync::Arc;

use cluster::{NodeId, SessionId};
use futures_util::future::join_all;
use meerkat_router::peers::{Described, Ended, RemoteDetails, SLICE, SessionDetails};
use meerkat_router::session::Session;
use meerkat_services::accounts::DirectoryError;
use serde::{Deserialize, Serialize};
use xmpp_core::Jid;

use super::account::domain_name;
use crate::admin::socket::connection::Output;
use crate::admin::socket::protocol::{Code, Refusal};
use crate::admin::{Admin, Answer, done, listed, refusals};

/// The longest reason for it.
const MAX_REASON_BYTES: usize = 1024;

#[derive(Serialize, Deserialize, clap::Subcommand)]
#[serde(rename_all = "camelCase")]
#[command(rename_all = "camelCase")]
pub enum SessionCommand {
    /// List the sessions, in the order of their addresses
    ListSessions(OfDomain),
    /// Count the sessions
    CountSessions(OfDomain),
    /// End all sessions of an account
    KickUser(Kick),
    /// End one session
    KickUserSession(KickSession),
}

#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct OfDomain {
    /// Only those of accounts of this domain
    #[arg(long)]
    pub domain: Option<String>,
}

#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Kick {
    /// The account's address
    #[arg(long, value_name = "JID")]
    pub user: String,
    /// Why; the client is told, and the log
    #[arg(long)]
    pub reason: Option<String>,
}

#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct KickSession {
    /// The session's address, user@domain/resource
    #[arg(long, value_name = "JID")]
    pub user: String,
    /// Why; the client is told, and the log
    #[arg(long)]
    pub reason: Option<String>,
}

/// A session as it is listed.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Listed {
    pub user: String,
    pub node: String,
    /// That is the node that was asked.
    pub own: bool,
    /// What its node knows of it; nothing where that node did not answer.
    #[serde(flatten)]
    pub details: Option<Details>,
}

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Details {
    /// `c2s`, or `c2s_tls` when it is encrypted.
    pub connection: String,
    pub ip: String,
    pub port: u16,
    /// Of its presence; none before its first and behind an unavailable one.
    pub priority: Option<i8>,
    /// Seconds since it was bound.
    pub uptime: u64,
    /// Seconds since its client sent anything.
    pub idle: u64,
    pub mechanism: String,
    /// Nobody is connected: it waits to be resumed (XEP-0198).
    pub sleeping: bool,
    /// Stanzas that wait to be written to it.
    pub queued: u64,
}

#[derive(Serialize)]
struct Kicked {
    jid: String,
    kicked: bool,
    message: String,
}

impl SessionCommand {
    pub(crate) async fn run(self, admin: &Arc<Admin>, output: &mut Output) -> Answer {
        match self {
            SessionCommand::ListSessions(OfDomain { domain }) => list(admin, domain, output).await,
            SessionCommand::CountSessions(OfDomain { domain }) => {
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

/// A session that was found, here or in the table.
struct Found {
    jid: Jid,
    id: SessionId,
    here: Option<Arc<Session>>,
}

fn sessions(admin: &Admin, domain: Option<String>) -> Result<Vec<Found>, Refusal> {
    let router = &admin.node.router;
    let domain = domain.map(|domain| domain_name(&domain)).transpose()?;
    if let Some(domain) = domain.as_deref().filter(|domain| !router.is_served(domain)) {
        return Err(DirectoryError::NotServed(domain.to_owned()).into());
    }
    let here = router.sessions.all().into_iter();
    let here = here.map(|session| Found {
        jid: session.jid.clone(),
        id: session.id,
        here: Some(session),
    });
    let elsewhere = router.sessions_elsewhere().into_iter();
    let elsewhere = elsewhere.map(|entry| Found {
        jid: entry.jid,
        id: entry.session,
        here: None,
    });
    let mut found: Vec<Found> = here.chain(elsewhere).collect();
    found.retain(|found| {
        domain
            .as_deref()
            .is_none_or(|domain| found.jid.domain() == domain)
    });
    found.sort_by(|one, other| one.jid.cmp(&other.jid));
    Ok(found)
}

/// Those of other nodes are described by these, a slice at a time; of a node that does not answer only the table's
/// part is shown.
async fn list(admin: &Admin, domain: Option<String>, output: &mut Output) -> Answer {
    let router = &admin.node.router;
    let names = admin.node.membership.names();
    let mut describing = RemoteDetails::default();
    for slice in sessions(admin, domain)?.chunks(SLICE) {
        let elsewhere = slice.iter().filter(|found| found.here.is_none());
        let elsewhere: Vec<SessionId> = elsewhere.map(|found| found.id).collect();
        router.describe_elsewhere(&elsewhere, &mut describing).await;
        for found in slice {
            let known = match &found.here {
                Some(session) => Some(router.describe(session)),
                None => match describing.of(found.id) {
                    Described::Known(known) => Some(known.clone()),
                    Described::Gone => continue,
                    Described::Silent => None,
                },
            };
            let listed = Listed {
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

async fn kick_user(admin: &Admin, user: &str, reason: Option<String>) -> Answer {
    let jid = refusals::account(user)?;
    let reason = said(reason)?;
    let entries = admin.node.router.cluster.find(&jid);
    if entries.is_empty() {
        if admin.node.directory.find(&jid).await?.is_none() {
            return Err(DirectoryError::Missing(jid).into());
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

async fn kick_session(admin: &Admin, user: &str, reason: Option<String>) -> Answer {
    let jid = refusals::session(user)?;
    let reason = said(reason)?;
    let entries = admin.node.router.cluster.find(&jid.bare());
    let Some(entry) = entries.iter().find(|entry| entry.jid == jid) else {
        return Err(Refusal::new(
            Code::NotFound,
            format!("there is no session {jid}"),
        ));
    };
    done(kick(admin, entry, reason.as_deref()).await)
}

/// A reason that is short enough for the stream's last words.
fn said(reason: Option<String>) -> Result<Option<String>, Refusal> {
    match reason {
        Some(text) if text.len() > MAX_REASON_BYTES => Err(Refusal::new(
            Code::Limit,
            format!("a reason has at most {MAX_REASON_BYTES} bytes"),
        )),
        reason => Ok(reason.filter(|text| !text.is_empty())),
    }
}

/// Ends it, and waits until it is gone, on whatever node.
async fn kick(admin: &Admin, entry: &cluster::Entry, reason: Option<&str>) -> Kicked {
    let jid = &entry.jid;
    tracing::info!(%jid, node = entry.session.node.0, reason, "an operator ends a session");
    let ended = admin.node.router.kick(entry.session, reason).await;
    let message = match ended {
        Ended::Ended => format!("The session {jid} was ended"),
        Ended::Ends => format!("The session {jid} was told to end, and takes its time"),
        Ended::Unknown => {
            let node = name(&admin.node.membership.names(), entry.session.node);
            format!("{node} did not answer: whether the session {jid} has ended is not known")
        }
    };
    Kicked {
        jid: jid.to_string(),
        kicked: ended != Ended::Unknown,
        message,
    }
}
