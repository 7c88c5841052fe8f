//! XMPP Ping (XEP-0199): answers pings to the server and to accounts. `c2s` sends the server's own
//! pings to idle clients.

use std::sync::Arc;

use meerkat_router::Router;
use meerkat_router::hooks::registry::{Module, RegistryBuilder, Scope};
use meerkat_router::hooks::{AnswerIq, Iq, IqResult, MaybeReady, Target};
use xmpp_core::{StanzaError, ns};

pub struct Ping;

impl Module for Ping {
    fn name(&self) -> &'static str {
        "ping"
    }

    fn install(self: Arc<Self>, registry: &mut RegistryBuilder) {
        registry.feature(ns::PING, Scope::Both);
        registry.answer_iq(ns::PING, Scope::Both, self);
    }
}

impl AnswerIq for Ping {
    fn answer<'a>(&'a self, iq: &'a Iq<'a>, _: &'a Arc<Router>) -> MaybeReady<'a, IqResult> {
        MaybeReady::Now(iq.require_get().and_then(|()| match &iq.target {
            Target::Server(_)
            | Target::Own(_)
            | Target::Other {
                subscribed: true, ..
            } => Ok(None),
            // Only presence subscribers may learn that an account exists
            // (delivery: no-account-probing).
            Target::Other { .. } | Target::NoAccount(_) | Target::Service(_) => {
                Err(StanzaError::service_unavailable())
            }
        }))
    }
}

#[cfg(test)]
mod tests {
    use meerkat_storage::Subscription;

    use crate::testing::TestServer;

    const PING: &str = "<ping xmlns='urn:xmpp:ping'/>";

    /// Section 4.2 (delivery: no-account-probing, login-always-answered).
    #[tokio::test(start_paused = true)]
    async fn account_ping_requires_presence_subscription() {
        let server = TestServer::new().await;
        server.account("juliet@example.com").await;
        server.account("romeo@example.com").await;
        let mut juliet = server.bind("juliet@example.com/balcony").await;
        for to in [None, Some("example.com"), Some("juliet@example.com")] {
            assert_eq!(juliet.send_iq("get", to, PING).await, "");
        }
        for to in ["romeo@example.com", "nobody@example.com"] {
            assert_eq!(
                juliet.send_iq("get", Some(to), PING).await,
                "cancel service-unavailable"
            );
        }
        server
            .put_item(
                "romeo@example.com",
                "juliet@example.com",
                Subscription::From,
            )
            .await;
        assert_eq!(
            juliet.send_iq("get", Some("romeo@example.com"), PING).await,
            ""
        );
        assert_eq!(
            juliet.send_iq("set", Some("example.com"), PING).await,
            "cancel not-allowed"
        );
    }
}
