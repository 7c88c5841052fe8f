//! Entity Time (XEP-0202). The server always reports UTC.

use std::sync::Arc;

use meerkat_router::Router;
use meerkat_router::hooks::registry::{Module, RegistryBuilder, Scope};
use meerkat_router::hooks::{AnswerIq, Iq, IqResult, MaybeReady};
use xmpp_core::{Element, date, ns};

pub struct Time;

impl Module for Time {
    fn name(&self) -> &'static str {
        "time"
    }

    fn install(self: Arc<Self>, registry: &mut RegistryBuilder) {
        registry.feature(ns::TIME, Scope::Server);
        registry.answer_iq(ns::TIME, Scope::Server, self);
    }
}

impl AnswerIq for Time {
    fn answer<'a>(&'a self, iq: &'a Iq<'a>, router: &'a Arc<Router>) -> MaybeReady<'a, IqResult> {
        MaybeReady::Now(iq.require_get().map(|()| {
            let utc = date::format_utc(router.now());
            let time = Element::new("time", ns::TIME)
                .child(Element::new("tzo", ns::TIME).text("+00:00"))
                .child(Element::new("utc", ns::TIME).text(&utc));
            Some(time)
        }))
    }
}

#[cfg(test)]
mod tests {
    use xmpp_core::{Element, date};

    use crate::testing::TestServer;

    #[tokio::test(start_paused = true)]
    async fn server_reports_current_utc_time() {
        let server = TestServer::new().await;
        server.account("juliet@example.com").await;
        let mut juliet = server.bind("juliet@example.com/balcony").await;
        let answer = juliet
            .send_iq("get", Some("example.com"), "<time xmlns='urn:xmpp:time'/>")
            .await;
        let time = Element::parse_trusted(answer.as_bytes()).expect("well-formed");
        let text = |name| time.find(name, "urn:xmpp:time").map(Element::content);
        assert_eq!(text("tzo").as_deref(), Some("+00:00"));
        let utc = text("utc")
            .and_then(|utc| date::parse_utc(&utc))
            .expect("a time");
        assert!(server.router.now().abs_diff(utc) <= 2, "{answer}");
    }
}
