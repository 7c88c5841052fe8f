//! Resource binding (RFC 6120 section 7): chooses the session's JID, resolves conflicts, and
//! enforces the limit on sessions per account.

use std::sync::Arc;
use std::time::Duration;

use cluster::{AccountSessions, ClusterError};
use meerkat_base::random::random_id;
use meerkat_base::task::Task;
use meerkat_config::{Config, Conflict};
use meerkat_router::access::{Credentials, Denial, Stage, WEB_RESOURCE};
use meerkat_router::account_cache::AccountInfo;
use meerkat_router::observer::is_observer;
use meerkat_router::session::{ClientConnection, End, MailboxBounds, Session};
use meerkat_router::{Router, retry_later_error};
use meerkat_storage::{StoreError, request_time};
use meerkat_telemetry::limit::LimitKind;
use tokio::runtime::Handle;
use tokio::time::Instant;
use xmpp_core::{Condition, ErrorType, Jid, StanzaError};

/// How long a bind waits for the session it replaces (delivery: session-end).
pub const REPLACE_TIMEOUT: Duration = Duration::from_millis(300);

/// Binds a resource. It runs in a separate task, so that the session table update completes even if
/// the connection is closed.
pub async fn bind(
    router: Arc<Router>,
    config: Arc<Config>,
    wanted: Jid,
    by_server: bool,
    peer: ClientConnection,
    credentials: Credentials,
) -> Result<BoundSession, StanzaError> {
    let binding = async move {
        match router.accounts().find(&wanted.bare()).get().await {
            Ok(Some(account)) => {
                open(
                    &router,
                    &config,
                    &account,
                    wanted,
                    by_server,
                    peer,
                    credentials,
                )
                .await
            }
            // The account was deleted after authentication.
            Ok(None) => Err(StanzaError::new(Condition::NotAllowed)),
            Err(_) => Err(retry_later_error()),
        }
    };
    let binding = Task::isolated("bind").spawn(request_time::scope(Some(Instant::now()), binding));
    binding.await.unwrap_or_else(|_| Err(retry_later_error()))
}

/// A session that is in the session table but has no task yet. Dropping this value ends the
/// session, unless a task has taken it over.
pub struct BoundSession {
    pub session: Arc<Session>,
    router: Arc<Router>,
    has_task: bool,
}

impl BoundSession {
    /// Hands the session over to its task, which becomes responsible for ending it.
    pub fn into_session(mut self) -> Arc<Session> {
        self.has_task = true;
        self.session.clone()
    }
}

impl Drop for BoundSession {
    fn drop(&mut self) {
        if self.has_task {
            return;
        }
        // Without a runtime the process is exiting, and there is nothing to notify.
        if let Ok(runtime) = Handle::try_current() {
            let router = self.router.clone();
            let session = self.session.clone();
            Task::isolated("session cleanup").spawn_on(&runtime, async move {
                end_without_task(&router, &session, End::Lost).await
            });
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
    credentials: Credentials,
) -> Result<BoundSession, StanzaError> {
    if config.c2s.denied_accounts.contains(&account.jid) {
        return Err(StanzaError::not_allowed().with_text("this account may not log in"));
    }
    let entries = router.cluster().find(&account.jid);
    let mut jid = resolve_conflict(wanted, by_server, config.c2s.conflict, &entries)?;
    // A room on another node knows only the resource, and must not take this session for an
    // administrator's. The server may override a resource (RFC 6120 section 7.7.1).
    if credentials.is_from_browser()
        && config.general.admins.contains(&account.jid)
        && !jid
            .resource()
            .is_some_and(|it| it.starts_with(WEB_RESOURCE))
    {
        jid = (jid.with_resource(&format!("{WEB_RESOURCE}{}", random_id())))
            .map_err(|_| StanzaError::new(Condition::BadRequest))?;
    }
    enforce_session_limit(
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
    let id = router.cluster().next_session();
    let session = Session::new(jid, id, account.number, router.now(), peer, bounds);
    session.set_credentials(credentials);
    // Register locally first, so that every session in the session table can be found here.
    router.local_sessions().insert(session.clone());
    let opened = match router.cluster().open(&session.jid, id).await {
        Ok(opened) => opened,
        Err(error) => {
            router.local_sessions().remove(id);
            session.control.finished();
            return Err(refused(error));
        }
    };
    if let Some(old) = opened.replaced {
        router
            .end_session(old, End::Replaced, REPLACE_TIMEOUT)
            .await;
    }
    for (_, hook) in &router.modules().session {
        hook.on_bound(&session, router).get().await;
    }
    // An event that ends access closes only the sessions that are in the table by then.
    if let Some(error) = refusal(router.verify_access(&session, Stage::Login).await) {
        end_without_task(router, &session, End::Removed).await;
        return Err(error);
    }
    Ok(BoundSession {
        session,
        router: router.clone(),
        has_task: false,
    })
}

/// Ends a session that has no task, with the cleanup that its task would do.
async fn end_without_task(router: &Arc<Router>, session: &Arc<Session>, end: End) {
    session.end(end);
    let left = std::iter::from_fn(|| session.take()).collect();
    router.close_session(session, end, left).await;
    session.control.finished();
}

/// Returns the error for a stream whose credentials are no longer valid, or cannot be checked.
pub fn refusal(checked: Result<Option<Denial>, StoreError>) -> Option<StanzaError> {
    match checked {
        Ok(None) => None,
        Ok(Some(Denial::Banned)) => Some(StanzaError::not_allowed()),
        Ok(Some(denial)) => Some(StanzaError::not_allowed().with_text(denial.text())),
        Err(_) => Some(retry_later_error()),
    }
}

/// Chooses the session's JID, applying the conflict policy if the resource is in use (RFC 6120
/// section 7.7.2.2).
fn resolve_conflict(
    wanted: Jid,
    by_server: bool,
    policy: Conflict,
    entries: &AccountSessions,
) -> Result<Jid, StanzaError> {
    // The server assigns a device the same JID each time, in order to replace its previous session.
    let taken = !by_server && entries.iter().any(|e| e.jid == wanted);
    match policy {
        Conflict::Refuse if taken => Err(StanzaError::new(Condition::Conflict)),
        Conflict::Rename if taken => wanted
            .with_resource(&random_id())
            .map_err(|_| StanzaError::new(Condition::BadRequest)),
        _ => Ok(wanted),
    }
}

/// Enforces the session limit by ending the oldest hibernating session. Connected sessions are
/// never ended (delivery: oldest-hibernating-first).
async fn enforce_session_limit(
    router: &Arc<Router>,
    limit: usize,
    jid: &Jid,
    entries: &AccountSessions,
) -> Result<(), StanzaError> {
    // An operator's observers must not keep the account's clients from logging in.
    let others = entries.iter().filter(|e| e.jid != *jid && !is_observer(e));
    if others.count() < limit {
        return Ok(());
    }
    router
        .metrics()
        .limit_reached(LimitKind::SessionsPerAccount);
    let account = jid.bare();
    // Try this node's sessions first: finding the oldest in the cluster needs a query to all nodes.
    let has_room = router
        .end_oldest_hibernating(&account, Some(jid), REPLACE_TIMEOUT)
        .await
        || router
            .peers()
            .end_oldest_hibernating_elsewhere(&account, REPLACE_TIMEOUT)
            .await;
    if has_room {
        Ok(())
    } else {
        Err(StanzaError::new(Condition::ResourceConstraint)
            .with_type(ErrorType::Wait)
            .with_text("this account has too many sessions"))
    }
}

fn refused(error: ClusterError) -> StanzaError {
    match error {
        ClusterError::NoQuorum | ClusterError::Stopped | ClusterError::Unknown => {
            retry_later_error()
        }
    }
}
