//! Finds sessions on any node.

use std::sync::Arc;

use cluster::{AccountSessions, Entry, NodeId, SessionId};
use meerkat_router::observer::is_observer;
use meerkat_router::session::Session;
use meerkat_services::accounts::AccountError;
use xmpp_core::{BareJid, Jid};

use crate::commands::shared::{account_lookup, args};
use crate::{Admin, Code, Refusal, Subject};

/// A local session, or a remote one from the session table.
pub(in crate::commands) struct SessionRef {
    pub jid: Jid,
    pub id: SessionId,
    pub(super) here: Option<Arc<Session>>,
}

/// Returns the sessions of all nodes, in no particular order.
pub(in crate::commands) fn all(
    admin: &Admin,
    domain: Option<&str>,
) -> Result<Vec<SessionRef>, Refusal> {
    let router = &admin.node.router;
    let domain = domain.map(|domain| args::served_domain(admin, domain));
    let domain = domain.transpose()?;
    let here = router.local_sessions().all().into_iter();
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
pub(in crate::commands) async fn find(admin: &Admin, jid: &Jid) -> Result<Entry, Refusal> {
    let entries = of_account(admin, &jid.bare()).await?;
    let entry = entries.iter().find(|entry| entry.jid == *jid);
    entry.cloned().ok_or_else(|| missing(jid))
}

pub(in crate::commands) fn missing(jid: &Jid) -> Refusal {
    Refusal::new(Code::NotFound, format!("there is no session {jid}")).about(Subject::Session)
}

/// Returns the sessions of an account that exists. An anonymous user exists while it has a session.
pub(super) async fn of_account(admin: &Admin, jid: &BareJid) -> Result<AccountSessions, Refusal> {
    let entries = admin.node.router.cluster().find(jid);
    if entries.is_empty() && account_lookup::find(admin, jid).await?.is_none() {
        return Err(AccountError::Missing(jid.clone()).into());
    }
    Ok(entries)
}

/// Returns the sessions of an account, sorted by JID.
pub(super) async fn of_user(admin: &Admin, user: &str) -> Result<Vec<SessionRef>, Refusal> {
    let entries = of_account(admin, &args::owner(user)?).await?;
    // An observer may be an operator's, which the account's clients cannot see either.
    let is_visible = |entry: &&Entry| admin.user.is_none() || !is_observer(entry);
    let sessions = entries.iter().filter(is_visible).map(|entry| SessionRef {
        jid: entry.jid.clone(),
        id: entry.session,
        here: admin.node.router.local_sessions().find(entry.session),
    });
    let mut sessions: Vec<SessionRef> = sessions.collect();
    sessions.sort_unstable_by(by_jid);
    Ok(sessions)
}

pub(super) fn by_jid(one: &SessionRef, other: &SessionRef) -> std::cmp::Ordering {
    one.jid.cmp(&other.jid)
}

pub(in crate::commands) fn node_name(names: &[(NodeId, String)], node: NodeId) -> String {
    let known = names.iter().find(|(id, _)| *id == node);
    known.map_or_else(|| format!("node {}", node.0), |(_, name)| name.clone())
}
