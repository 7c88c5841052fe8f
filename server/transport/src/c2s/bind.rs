//! Binding a resource (RFC 6120 section 7): the session's address, whom it replaces, how many there
//! may be.

use std::sync::Arc;
use std::time::Duration;

use cluster::{AccountSessions, ClusterError};
use meerkat_base::random::random_id;
use meerkat_config::{Config, Conflict};
use meerkat_router::account_cache::AccountInfo;
use meerkat_router::session::{ClientConnection, End, MailboxBounds, Session};
use meerkat_router::{Router, wait};
use meerkat_telemetry::limit::Bound as Limit;
use tokio::runtime::Handle;
use xmpp_core::{Condition, ErrorType, Jid, StanzaError};

/// How long a bind waits for the session it replaces (delivery: session-end).
pub const PREDECESSOR: Duration = Duration::from_millis(300);

/// In a task of its own: what the table is asked for comes to its end, whatever becomes of the connection.
pub async fn bind(
    router: Arc<Router>,
    config: Arc<Config>,
    wanted: Jid,
    by_server: bool,
    peer: ClientConnection,
) -> Result<Bound, StanzaError> {
    let binding = tokio::spawn(async move {
        match router.accounts.find(&wanted.bare()).get().await {
            Ok(Some(account)) => open(&router, &config, &account, wanted, by_server, peer).await,
            // Removed since it logged in.
            Ok(None) => Err(StanzaError::new(Condition::NotAllowed)),
            Err(_) => Err(wait()),
        }
    });
    binding.await.unwrap_or_else(|_| Err(wait()))
}

/// A session that is in the table and has no task yet. It ends with who has it, unless it is given one.
pub struct Bound {
    pub session: Arc<Session>,
    router: Arc<Router>,
    has_task: bool,
}

impl Bound {
    /// For its task, which ends it from now on.
    pub fn for_its_task(mut self) -> Arc<Session> {
        self.has_task = true;
        self.session.clone()
    }
}

impl Drop for Bound {
    fn drop(&mut self) {
        if self.has_task {
            return;
        }
        // Where there is no runtime any more, there is nobody left to tell.
        if let Ok(runtime) = Handle::try_current() {
            let (router, session) = (self.router.clone(), self.session.clone());
            runtime.spawn(async move { end_alone(&router, &session, End::Lost).await });
        }
    }
}

async fn open(
    router: &Arc<Router>,
    config: &Config,
    account: &AccountInfo,
    wanted: Jid,
    by_server: bool,
    peer: ClientConnection,
) -> Result<Bound, StanzaError> {
    let entries = router.cluster.find(&account.jid);
    let jid = address(wanted, by_server, config.c2s.conflict, &entries)?;
    make_room(
        router,
        config.limits.sessions_per_account as usize,
        &jid,
        &entries,
    )
    .await?;
    let bounds = MailboxBounds::new(
        config.limits.mailbox_stanzas as usize,
        config.limits.mailbox_bytes as usize,
    );
    let id = router.cluster.next_session();
    let session = Session::new(jid, id, account.number, router.now(), peer, bounds);
    // Whoever finds it in the table finds it here too.
    router.sessions.insert(session.clone());
    let opened = match router.cluster.open(&session.jid, id).await {
        Ok(opened) => opened,
        Err(error) => {
            router.sessions.remove(id);
            session.control.finished();
            return Err(refused(error));
        }
    };
    if let Some(old) = opened.replaced {
        router.end_session(old, End::Replaced, PREDECESSOR).await;
    }
    for (_, hook) in &router.modules().session {
        hook.on_bound(&session, router).get().await;
    }
    if let Err(error) = still_welcome(router, account).await {
        end_alone(router, &session, End::Removed).await;
        return Err(error);
    }
    Ok(Bound {
        session,
        router: router.clone(),
        has_task: false,
    })
}

/// What a session's task does at its end, for one that has none.
async fn end_alone(router: &Arc<Router>, session: &Arc<Session>, end: End) {
    session.end(end);
    let left = std::iter::from_fn(|| session.take()).collect();
    router.close_session(session, end, left).await;
    session.control.finished();
}

/// Was the account removed or banned since it logged in? Who did that ended the sessions that were in
/// the table by then; this one is in the table by now.
async fn still_welcome(router: &Router, account: &AccountInfo) -> Result<(), StanzaError> {
    match router.accounts.find(&account.jid).get().await {
        Ok(Some(now))
            if now.number == account.number
                && !now.banned
                && router.is_served(now.jid.domain()) =>
        {
            Ok(())
        }
        Ok(_) => Err(StanzaError::new(Condition::NotAllowed)),
        Err(_) => Err(wait()),
    }
}

/// RFC 6120 section 7.7.2.2: what a new session does that wants the resource of another.
fn address(
    wanted: Jid,
    by_server: bool,
    policy: Conflict,
    entries: &AccountSessions,
) -> Result<Jid, StanzaError> {
    // The server gives a device the same address each time, and means to replace its former session.
    let taken = !by_server && entries.iter().any(|e| e.jid == wanted);
    match policy {
        Conflict::Refuse if taken => Err(StanzaError::new(Condition::Conflict)),
        Conflict::Rename if taken => wanted
            .with_resource(&random_id())
            .map_err(|_| StanzaError::new(Condition::BadRequest)),
        _ => Ok(wanted),
    }
}

/// At the bound the oldest session that only waits to be resumed ends; live ones are left alone
/// (delivery: oldest-hibernating-first).
async fn make_room(
    router: &Arc<Router>,
    limit: usize,
    jid: &Jid,
    entries: &AccountSessions,
) -> Result<(), StanzaError> {
    if entries.iter().filter(|e| e.jid != *jid).count() < limit {
        return Ok(());
    }
    router.metrics.refused(Limit::SessionsPerAccount);
    let account = jid.bare();
    // This node's own first: which of all slept longest only all could tell.
    let has_room = router
        .end_oldest_hibernating(&account, Some(jid), PREDECESSOR)
        .await
        || router
            .end_oldest_hibernating_elsewhere(&account, PREDECESSOR)
            .await;
    match has_room {
        true => Ok(()),
        false => Err(StanzaError::new(Condition::ResourceConstraint)
            .with_type(ErrorType::Wait)
            .with_text("this account has too many sessions")),
    }
}

fn refused(error: ClusterError) -> StanzaError {
    match error {
        ClusterError::NoQuorum | ClusterError::Stopped | ClusterError::Unknown => wait(),
    }
}
