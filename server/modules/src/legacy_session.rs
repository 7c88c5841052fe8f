//! Session establishment (RFC 3921), which RFC 6121 dropped. Older clients still send the request
//! after resource binding, and it has no effect. The stream feature is marked as optional.

use std::sync::Arc;

use meerkat_router::Router;
use meerkat_router::hooks::registry::{Module, RegistryBuilder, Scope};
use meerkat_router::hooks::{AnswerIq, Iq, IqResult, MaybeReady, Target};
use xmpp_core::{StanzaError, ns};

pub struct LegacySession;

impl Module for LegacySession {
    fn name(&self) -> &'static str {
        "legacy session"
    }

    fn install(self: Arc<Self>, registry: &mut RegistryBuilder) {
        registry.answer_iq(ns::SESSION, Scope::Both, self);
    }
}

impl AnswerIq for LegacySession {
    fn answer<'a>(&'a self, iq: &'a Iq<'a>, _: &'a Arc<Router>) -> MaybeReady<'a, IqResult> {
        MaybeReady::Now(match &iq.target {
            Target::Server(_) | Target::Own(_) if iq.is_set => Ok(None),
            _ => Err(StanzaError::service_unavailable()),
        })
    }
}

#[cfg(test)]
mod tests {
    use crate::testing::TestServer;

    #[tokio::test(start_paused = true)]
    async fn session_request_succeeds_without_effect() {
        let server = TestServer::new().await;
        server.account("juliet@example.com").await;
        let mut juliet = server.bind("juliet@example.com/balcony").await;
        let session = "<session xmlns='urn:ietf:params:xml:ns:xmpp-session'/>";
        assert_eq!(juliet.send_iq("set", None, session).await, "");
        assert_eq!(
            juliet.send_iq("set", Some("example.com"), session).await,
            ""
        );
        let to_another = juliet
            .send_iq("set", Some("romeo@example.com"), session)
            .await;
        assert_eq!(to_another, "cancel service-unavailable");
    }
}
