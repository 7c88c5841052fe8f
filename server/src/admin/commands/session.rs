//! `meerkatctl session ...`: the sessions of all nodes.

use std::fmt;
use std::sync::Arc;

use cluster::{AccountSessions, Entry, NodeId, SessionId};
use futures_util::future::join_all;
use meerkat_router::observer::is_observer;
use meerkat_router::peers::{
    DESCRIBE_BATCH_SIZE, DetailsLookup, KickResult, RemoteDetails, SessionDetails,
};
use meerkat_router::session::Session;
use meerkat_services::accounts::AccountError;
use serde::{Deserialize, Serialize};
use xmpp_core::{BareJid, Jid};

use super::args;
use super::page::PageArgs;
use super::presence::{self, SetPresence, StatusFilter};
use super::text::{counted, display_message, duration};
use crate::admin::rule::Effect::{Change, Read};
use crate::admin::rule::Rule;
use crate::admin::rule::Target::{Account, Scope};
use crate::admin::{Admin, CheckResult, Code, Dispatcher, ItemSender, Refusal, Subject};

/// Maximum length of the reason for a kick.
const MAX_REASON_BYTES: usize = 1024;

/// The commands of `meerkatctl session`.
#[derive(Serialize, Deserialize, clap::Subcommand)]
#[serde(rename_all = "camelCase")]
#[command(rename_all = "camelCase")]
pub enum SessionCommand {
    /// List the sessions, sorted by JID
    ListSessions(ListSessions),
    /// Count the sessions
    CountSessions(DomainFilter),
    /// List the sessions of an account, sorted by resource
    ListUserSessions(SessionOwner),
    /// Count the sessions of an account
    CountUserResources(SessionOwner),
    /// Print the resource of one of an account's sessions
    GetUserResource(GetUserResource),
    /// List the sessions that have a presence status, sorted by JID
    ListUsersWithStatus(StatusFilter),
    /// Count the sessions that have a presence status
    CountUsersWithStatus(StatusFilter),
    /// Broadcast presence for a session, as if its client had sent it
    SetPresence(SetPresence),
    /// Close all sessions of an account
    KickUser(Kick),
    /// Close one session
    KickUserSession(KickSession),
}

pub(super) const RULES: &[Rule] = &[
    Rule::manage("session/listSessions", Read, &[Scope("domain")]),
    Rule::monitor("session/countSessions", &[Scope("domain")]),
    Rule::manage("session/listUserSessions", Read, &[Account("user")]),
    Rule::manage("session/countUserResources", Read, &[Account("user")]),
    Rule::manage("session/getUserResource", Read, &[Account("user")]),
    Rule::manage("session/listUsersWithStatus", Read, &[Scope("domain")]),
    Rule::monitor("session/countUsersWithStatus", &[Scope("domain")]),
    Rule::manage("session/setPresence", Change, &[Account("user")]),
    Rule::manage("session/kickUser", Change, &[Account("user")]),
    Rule::manage("session/kickUserSession", Change, &[Account("user")]),
];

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

/// Arguments of `kickUser`.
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

/// Arguments of `kickUserSession`.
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

/// An entry of `listSessions` and `listUserSessions`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
struct SessionEntry {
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
#[cfg_attr(test, derive(schemars::JsonSchema))]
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

/// The result of `kickUserSession`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct KickedSession {
    jid: String,
    /// False if the session's node did not respond.
    kicked: bool,
    message: String,
}

display_message!(KickedSession);

impl CheckResult for KickedSession {
    fn failure(&self) -> Option<String> {
        (!self.kicked).then(|| self.message.clone())
    }
}

/// The result of `kickUser`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct KickedSessions(Vec<KickedSession>);

impl fmt::Display for KickedSessions {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let lines: Vec<String> = self.0.iter().map(ToString::to_string).collect();
        f.write_str(&lines.join("\n"))
    }
}

impl CheckResult for KickedSessions {
    const HAS_DETAILS: bool = true;

    fn failure(&self) -> Option<String> {
        let reasons: Vec<String> = self.0.iter().filter_map(KickedSession::failure).collect();
        (!reasons.is_empty()).then(|| reasons.join("\n"))
    }
}

impl SessionCommand {
    pub(super) fn dispatch<'a, D: Dispatcher<'a>>(self, to: D) -> D::Return {
        match self {
            Self::ListSessions(arguments) => to.list(|admin, items| list(admin, arguments, items)),
            Self::CountSessions(DomainFilter { domain }) => to.single(|admin| count(admin, domain)),
            Self::ListUserSessions(SessionOwner { user }) => {
                to.list(|admin, items| list_of_user(admin, user, items))
            }
            Self::CountUserResources(SessionOwner { user }) => {
                to.single(|admin| count_of_user(admin, user))
            }
            Self::GetUserResource(arguments) => to.single(|admin| resource(admin, arguments)),
            Self::ListUsersWithStatus(filter) => {
                to.list(|admin, items| presence::list(admin, filter, items))
            }
            Self::CountUsersWithStatus(filter) => to.single(|admin| presence::count(admin, filter)),
            Self::SetPresence(arguments) => to.single(|admin| presence::set(admin, arguments)),
            Self::KickUser(arguments) => to.check(|admin| kick_user(admin, arguments)),
            Self::KickUserSession(arguments) => to.check(|admin| kick_session(admin, arguments)),
        }
    }
}

/// A local session, or a remote one from the session table.
pub(super) struct SessionRef {
    pub jid: Jid,
    pub id: SessionId,
    here: Option<Arc<Session>>,
}

/// Returns the sessions of all nodes, in no particular order.
pub(super) fn all(admin: &Admin, domain: Option<&str>) -> Result<Vec<SessionRef>, Refusal> {
    let router = &admin.node.router;
    let domain = domain.map(|domain| args::served_domain(admin, domain));
    let domain = domain.transpose()?;
    let here = router.sessions().all().into_iter();
    let here = here.map(|session| SessionRef {
        jid: session.jid.clone(),
        id: session.id,
        here: Some(session),
    });
    let elsewhere = router.peers().sessions_elsewhere().into_iter();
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
    Ok(found)
}

/// Returns the session with a full JID.
pub(super) async fn find(admin: &Admin, jid: &Jid) -> Result<Entry, Refusal> {
    let entries = of_account(admin, &jid.bare()).await?;
    let entry = entries.iter().find(|entry| entry.jid == *jid);
    entry.cloned().ok_or_else(|| missing(jid))
}

pub(super) fn missing(jid: &Jid) -> Refusal {
    Refusal::new(Code::NotFound, format!("there is no session {jid}")).about(Subject::Session)
}

/// Returns the sessions of an account that exists. An anonymous user exists while it has a session.
async fn of_account(admin: &Admin, jid: &BareJid) -> Result<AccountSessions, Refusal> {
    let entries = admin.node.router.cluster().find(jid);
    if entries.is_empty() && admin.node.directory.find(jid).await?.is_none() {
        return Err(AccountError::Missing(jid.clone()).into());
    }
    Ok(entries)
}

/// Returns the sessions of an account, sorted by JID.
async fn of_user(admin: &Admin, user: &str) -> Result<Vec<SessionRef>, Refusal> {
    let entries = of_account(admin, &args::owner(user)?).await?;
    // An observer may be an operator's, which the account's clients cannot see either.
    let is_visible = |entry: &&Entry| admin.user.is_none() || !is_observer(entry);
    let sessions = entries.iter().filter(is_visible).map(|entry| SessionRef {
        jid: entry.jid.clone(),
        id: entry.session,
        here: admin.node.router.sessions().find(entry.session),
    });
    let mut sessions: Vec<SessionRef> = sessions.collect();
    sessions.sort_unstable_by(by_jid);
    Ok(sessions)
}

fn by_jid(one: &SessionRef, other: &SessionRef) -> std::cmp::Ordering {
    one.jid.cmp(&other.jid)
}

async fn list(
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

async fn list_of_user(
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

async fn count(admin: &Admin, domain: Option<String>) -> Result<usize, Refusal> {
    Ok(all(admin, domain.as_deref())?.len())
}

async fn count_of_user(admin: &Admin, user: String) -> Result<usize, Refusal> {
    Ok(of_user(admin, &user).await?.len())
}

async fn resource(admin: &Admin, arguments: GetUserResource) -> Result<String, Refusal> {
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

pub(super) fn node_name(names: &[(NodeId, String)], node: NodeId) -> String {
    let known = names.iter().find(|(id, _)| *id == node);
    known.map_or_else(|| format!("node {}", node.0), |(_, name)| name.clone())
}

async fn kick_user(admin: &Admin, arguments: Kick) -> Result<KickedSessions, Refusal> {
    let jid = args::account(&arguments.user)?;
    let reason = validate_reason(arguments.reason)?;
    let entries = of_account(admin, &jid).await?;
    if entries.is_empty() {
        let why = format!("{jid} has no session");
        return Err(Refusal::new(Code::NotFound, why).about(Subject::Session));
    }
    let kicks = entries
        .iter()
        .map(|entry| kick(admin, entry, reason.as_deref()));
    Ok(KickedSessions(join_all(kicks).await))
}

async fn kick_session(admin: &Admin, arguments: KickSession) -> Result<KickedSession, Refusal> {
    let jid = args::session(&arguments.user)?;
    let reason = validate_reason(arguments.reason)?;
    Ok(kick(admin, &find(admin, &jid).await?, reason.as_deref()).await)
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
async fn kick(admin: &Admin, entry: &Entry, reason: Option<&str>) -> KickedSession {
    let jid = &entry.jid;
    tracing::info!(%jid, node = entry.session.node.0, reason, "closing a session at an operator's request");
    let ended = admin.node.router.peers().kick(entry.session, reason).await;
    let message = match ended {
        KickResult::Ended => format!("The session {jid} was closed"),
        KickResult::StillEnding => format!("The session {jid} is still closing"),
        KickResult::Unknown => {
            let node = node_name(&admin.node.membership.names(), entry.session.node);
            format!("{node} did not respond, so the session {jid} may still be open")
        }
    };
    KickedSession {
        jid: jid.to_string(),
        kicked: ended != KickResult::Unknown,
        message,
    }
}
