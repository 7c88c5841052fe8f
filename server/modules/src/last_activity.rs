//! Last Activity (XEP-0012): the server's uptime, and how long an account has been offline. Only
//! entities that may see the account's presence get the latter. The module records the time and
//! status text when an account's last session ends.

use std::sync::Arc;

use ahash::HashMap;
use cluster::{Entry, SessionId};
use meerkat_base::time::Millis;
use meerkat_router::account_cache::AccountInfo;
use meerkat_router::account_cache::privacy::Traffic;
use meerkat_router::deferred_writes::Deferral;
use meerkat_router::hooks::registry::{Module, RegistryBuilder, Scope};
use meerkat_router::hooks::{
    AnswerIq, Iq, IqResult, MaybeReady, OnReceived, OnSent, OnSession, RoutedStanza, Target,
    Verdict,
};
use meerkat_router::observer::{is_observer, is_observer_jid};
use meerkat_router::session::Session;
use meerkat_router::{Router, stanza_error};
use meerkat_services::last_logout;
use meerkat_storage::{AccountNumber, Write};
use parking_lot::Mutex;
use tokio::sync::watch;
use tokio::time::Instant;
use xmpp_core::{Element, Jid, Kind, Stanza, StanzaError, Type, ns};

/// Longer status texts are truncated.
const STATUS_MAX_BYTES: usize = 1024;

pub struct LastActivity {
    started: Instant,
    /// The sessions whose last presence was unavailable. A synchronous lock: nothing is awaited
    /// under it.
    unavailable: Mutex<HashMap<SessionId, UnavailablePresence>>,
    /// The logouts that this node is writing. Each channel closes when its write has ended.
    logouts: Mutex<HashMap<AccountNumber, watch::Receiver<()>>>,
}

#[derive(Default)]
struct UnavailablePresence {
    status: String,
    /// The time at which contacts saw the session go offline, until it is stored.
    seen: Option<Millis>,
}

impl Default for LastActivity {
    fn default() -> LastActivity {
        LastActivity {
            started: Instant::now(),
            unavailable: Mutex::default(),
            logouts: Mutex::default(),
        }
    }
}

impl Module for LastActivity {
    fn name(&self) -> &'static str {
        "last activity"
    }

    fn install(self: Arc<Self>, registry: &mut RegistryBuilder) {
        registry.feature(ns::LAST, Scope::Both);
        registry.on_sent(self.clone());
        registry.on_received(self.clone());
        registry.on_session(self.clone());
        registry.answer_iq(ns::LAST, Scope::Both, self);
    }
}

impl AnswerIq for LastActivity {
    fn answer<'a>(&'a self, iq: &'a Iq<'a>, router: &'a Arc<Router>) -> MaybeReady<'a, IqResult> {
        if let Err(error) = iq.require_get() {
            return MaybeReady::Now(Err(error));
        }
        match &iq.target {
            // Section 5.
            Target::Server(_) => {
                MaybeReady::Now(Ok(Some(last(self.started.elapsed().as_secs(), ""))))
            }
            // The requester is online.
            Target::Own(_) => MaybeReady::Now(Ok(Some(last(0, "")))),
            Target::Other {
                account,
                subscribed: true,
            } => MaybeReady::later(async move {
                self.until_logout_written(account.number, router).await;
                account_activity(account, iq.from, router).await
            }),
            // Section 3.
            Target::Other { .. } => MaybeReady::Now(Err(StanzaError::forbidden())),
            Target::NoAccount(_) | Target::Service(_) => {
                MaybeReady::Now(Err(StanzaError::service_unavailable()))
            }
        }
    }
}

async fn account_activity(account: &AccountInfo, viewer: &Jid, router: &Router) -> IqResult {
    // Section 3: the account is connected.
    if !router.resources_shown_to(viewer, account).is_empty() {
        return Ok(Some(last(0, "")));
    }
    match last_logout::shown_to(viewer, account, router.store()).await {
        Ok(Some((time, status))) => Ok(Some(last(
            router.now().saturating_sub(time) / 1000,
            &status,
        ))),
        // The account has no recorded logout.
        Ok(None) => Err(StanzaError::item_not_found()),
        Err(error) => Err(stanza_error(&error)),
    }
}

fn last(seconds: u64, status: &str) -> Element {
    Element::new("query", ns::LAST)
        .attr("seconds", seconds.to_string())
        .text(status)
}

/// Rejects queries to a full JID from entities that may not see its presence (section 4). The
/// client answers the others.
impl OnReceived for LastActivity {
    fn on_received<'a>(
        &'a self,
        routed: &'a mut RoutedStanza,
        router: &'a Arc<Router>,
    ) -> MaybeReady<'a, Verdict> {
        let routed: &'a RoutedStanza = routed;
        let stanza = &routed.stanza;
        let is_query =
            stanza.kind == Kind::Iq && stanza.type_ == Type::Get && stanza.payload.has_ns(ns::LAST);
        let (Some(from), Some(to), Some(account)) = (&stanza.from, &stanza.to, &routed.recipient)
        else {
            return MaybeReady::Now(Verdict::Pass);
        };
        if !is_query || !to.is_full() {
            return MaybeReady::Now(Verdict::Pass);
        }
        if account.shows_presence_to(&from.bare()) {
            // An invisible resource causes the same error as one that is not connected.
            return MaybeReady::Now(
                if account.denies(to.resource(), Traffic::PresenceOut, from) {
                    Verdict::Refuse(StanzaError::service_unavailable())
                } else {
                    Verdict::Pass
                },
            );
        }
        // Only the session's own node knows the recipients of its directed presence.
        MaybeReady::later(async move {
            if router.presences(to, from, false).await.is_empty() {
                Verdict::Refuse(StanzaError::forbidden())
            } else {
                Verdict::Pass
            }
        })
    }

    fn ignores_messages(&self) -> bool {
        true
    }
}

impl OnSent for LastActivity {
    fn on_sent<'a>(
        &'a self,
        routed: &'a mut RoutedStanza,
        router: &'a Arc<Router>,
    ) -> MaybeReady<'a, Verdict> {
        let stanza = &routed.stanza;
        let Some(session) = routed.session() else {
            return MaybeReady::Now(Verdict::Pass);
        };
        match (stanza.kind, stanza.type_) {
            (Kind::Presence, Type::Unavailable) if stanza.to.is_none() => {
                self.record_unavailable(session, stanza, router.now())
            }
            (Kind::Presence, Type::None) if stanza.to.is_none() => {
                drop(self.unavailable.lock().remove(&session.id))
            }
            // The request may make the session invisible, which hides the logout at its end.
            // XEP-0126 section 3.1 has the client send unavailable presence first.
            (Kind::Iq, Type::Set) if stanza.payload.has_ns(ns::PRIVACY) => {
                if let Some(write) = self.take_seen_logout(session) {
                    return MaybeReady::later(async move {
                        if let Err(error) = router.store().write(write).await {
                            tracing::debug!(%error, "failed to store the last logout time");
                        }
                        Verdict::Pass
                    });
                }
            }
            _ => {}
        }
        MaybeReady::Now(Verdict::Pass)
    }

    fn ignores_messages(&self) -> bool {
        true
    }
}

impl LastActivity {
    async fn until_logout_written(&self, account: AccountNumber, router: &Router) {
        let logout = self.logouts.lock().get(&account).cloned();
        if let Some(mut logout) = logout {
            router.deferred_writes().release();
            let _ = logout.changed().await;
        }
    }

    fn record_unavailable(&self, session: &Session, stanza: &Stanza, now: Millis) {
        let mut status = stanza
            .payload
            .text_of("status", ns::CLIENT)
            .unwrap_or_default();
        while status.len() > STATUS_MAX_BYTES {
            status.pop();
        }
        let is_visible = |account: Arc<AccountInfo>| !account.is_invisible(session.jid.resource());
        let is_seen = session.is_available() && session.info.load_full().is_some_and(is_visible);
        let mut unavailable = self.unavailable.lock();
        let presence = unavailable.entry(session.id).or_default();
        presence.status = status;
        if is_seen {
            presence.seen = Some(now);
        }
    }

    /// Returns the write for a logout that contacts saw while the session stayed connected.
    fn take_seen_logout(&self, session: &Session) -> Option<Write> {
        let mut unavailable = self.unavailable.lock();
        let presence = unavailable.get_mut(&session.id)?;
        Some(Write::SetLastLogout {
            owner: session.account,
            time: presence.seen.take()?,
            status: presence.status.clone(),
        })
    }
}

impl OnSession for LastActivity {
    fn on_transfer_out(&self, session: &Session) -> Option<String> {
        let status = self.unavailable.lock().get(&session.id)?.status.clone();
        (!status.is_empty()).then_some(status)
    }

    fn on_transfer_in(&self, session: &Arc<Session>, status: Option<&str>, _: &Arc<Router>) {
        if let Some(status) = status {
            let mut unavailable = self.unavailable.lock();
            unavailable.entry(session.id).or_default().status = status.to_owned();
        }
    }

    fn after_end<'a>(
        &'a self,
        session: &'a Arc<Session>,
        deferral: Option<Deferral>,
        router: &'a Arc<Router>,
    ) -> MaybeReady<'a, ()> {
        let presence = self.unavailable.lock().remove(&session.id);
        let status = presence.unwrap_or_default().status;
        let account = session.info.load_full();
        let is_invisible = |jid: &Jid| {
            account
                .as_ref()
                .is_some_and(|account| account.is_invisible(jid.resource()))
        };
        // An observer is the operator's session, and no activity of the user.
        let is_unseen = |entry: &Entry| is_observer(entry) || is_invisible(&entry.jid);
        let others = router.cluster().find(&session.jid.bare());
        if is_observer_jid(&session.jid) || !others.iter().all(is_unseen) {
            return MaybeReady::Now(());
        }
        let is_hidden = is_invisible(&session.jid);
        let owner = session.account;
        let time = router.now();
        let write = async move {
            if is_hidden {
                last_logout::hide(owner, time, router).await?;
            }
            router.deferred_writes().until_due(deferral).await;
            router
                .store()
                .write(Write::SetLastLogout {
                    owner,
                    time,
                    status,
                })
                .await
        };
        let (writing, logout) = watch::channel(());
        self.logouts.lock().insert(owner, logout);
        MaybeReady::later(async move {
            // The account may have been deleted, and there is no client to report the error to.
            if let Err(error) = write.await {
                tracing::debug!(jid = %session.jid, %error, "failed to store the last logout time");
            }
            let mut logouts = self.logouts.lock();
            // A later logout of the account may have replaced this one.
            if (logouts.get(&owner)).is_some_and(|it| it.same_channel(&writing.subscribe())) {
                logouts.remove(&owner);
            }
        })
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use meerkat_storage::Subscription;

    use crate::testing::TestServer;

    const QUERY: &str = "<query xmlns='jabber:iq:last'/>";

    fn seconds(seconds: u64) -> String {
        format!("<query xmlns='jabber:iq:last' seconds='{seconds}'/>")
    }

    #[tokio::test(start_paused = true)]
    async fn server_reports_its_uptime() {
        let server = TestServer::new().await;
        server.account("juliet@example.com").await;
        let mut juliet = server.bind("juliet@example.com/balcony").await;
        tokio::time::advance(Duration::from_secs(90)).await;
        assert_eq!(
            juliet.send_iq("get", Some("example.com"), QUERY).await,
            seconds(90)
        );
        assert_eq!(juliet.send_iq("get", None, QUERY).await, seconds(0));
        assert_eq!(
            juliet.send_iq("set", Some("example.com"), QUERY).await,
            "cancel not-allowed"
        );
    }

    /// Section 3 (delivery: no-account-probing).
    #[tokio::test(start_paused = true)]
    async fn account_reports_time_since_logout() {
        let server = TestServer::new().await;
        server.account("juliet@example.com").await;
        server.account("romeo@example.com").await;
        let mut juliet = server.bind("juliet@example.com/balcony").await;
        assert_eq!(
            juliet
                .send_iq("get", Some("nobody@example.com"), QUERY)
                .await,
            "cancel service-unavailable"
        );
        assert_eq!(
            juliet
                .send_iq("get", Some("romeo@example.com"), QUERY)
                .await,
            "auth forbidden"
        );
        server
            .put_item(
                "romeo@example.com",
                "juliet@example.com",
                Subscription::From,
            )
            .await;
        assert_eq!(
            juliet
                .send_iq("get", Some("romeo@example.com"), QUERY)
                .await,
            "cancel item-not-found"
        );

        let romeo = server.bind("romeo@example.com/orchard").await;
        romeo.send("<presence/>").await;
        assert_eq!(
            juliet
                .send_iq("get", Some("romeo@example.com"), QUERY)
                .await,
            seconds(0)
        );
        romeo
            .send("<presence type='unavailable'><status>Heading Home</status></presence>")
            .await;
        romeo.end().await;
        tokio::time::advance(Duration::from_secs(903)).await;
        assert_eq!(
            juliet
                .send_iq("get", Some("romeo@example.com"), QUERY)
                .await,
            "<query xmlns='jabber:iq:last' seconds='903'>Heading Home</query>"
        );
    }

    #[tokio::test(start_paused = true)]
    async fn only_last_session_records_logout() {
        let server = TestServer::new().await;
        let number = server.account("romeo@example.com").await;
        let orchard = server.bind("romeo@example.com/orchard").await;
        let street = server.bind("romeo@example.com/street").await;
        orchard.end().await;
        assert_eq!(server.router.store().last_logout(number).await, Ok(None));
        let now = server.router.now();
        street.end().await;
        assert_eq!(
            server.router.store().last_logout(number).await,
            Ok(Some((now, String::new())))
        );
    }

    /// Section 4.
    #[tokio::test(start_paused = true)]
    async fn query_to_client_requires_presence_access() {
        let server = TestServer::new().await;
        server.account("juliet@example.com").await;
        server.account("romeo@example.com").await;
        let mut juliet = server.bind("juliet@example.com/balcony").await;
        let mut romeo = server.bind("romeo@example.com/orchard").await;
        let to = Some("romeo@example.com/orchard");
        assert_eq!(juliet.send_iq("get", to, QUERY).await, "auth forbidden");
        assert_eq!(romeo.received().await.len(), 0);

        let stanza = format!("<iq id='2' type='get' to='romeo@example.com/orchard'>{QUERY}</iq>");
        romeo.session.set_directed(&juliet.session.jid, true, 10);
        juliet.send(&stanza).await;
        assert!(
            romeo
                .received()
                .await
                .iter()
                .any(|iq| iq.contains("id='2'"))
        );
        romeo.session.set_directed(&juliet.session.jid, false, 10);
        server
            .put_item(
                "romeo@example.com",
                "juliet@example.com",
                Subscription::From,
            )
            .await;
        juliet.send(&stanza).await;
        assert!(
            romeo
                .received()
                .await
                .iter()
                .any(|iq| iq.contains("id='2'"))
        );
    }
}
