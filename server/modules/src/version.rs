//! Software Version (XEP-0092): the server's name and version, and the operating system if the
//! operator allows it.

use std::sync::Arc;

use arc_swap::ArcSwap;
use meerkat_config::Config;
use meerkat_router::Router;
use meerkat_router::hooks::registry::{Module, RegistryBuilder, Scope};
use meerkat_router::hooks::{AnswerIq, Iq, IqResult, MaybeReady};
use xmpp_core::{Element, ns};

pub struct Version {
    pub live: Arc<ArcSwap<Config>>,
}

impl Module for Version {
    fn name(&self) -> &'static str {
        "version"
    }

    fn install(self: Arc<Self>, registry: &mut RegistryBuilder) {
        registry.feature(ns::VERSION, Scope::Server);
        registry.answer_iq(ns::VERSION, Scope::Server, self);
    }
}

impl AnswerIq for Version {
    fn answer<'a>(&'a self, iq: &'a Iq<'a>, _: &'a Arc<Router>) -> MaybeReady<'a, IqResult> {
        MaybeReady::Now(iq.require_get().map(|()| Some(self.version())))
    }
}

impl Version {
    fn version(&self) -> Element {
        let part = |name: &str, text: &str| Element::new(name, ns::VERSION).text(text);
        let query = Element::new("query", ns::VERSION)
            .child(part("name", "Meerkat"))
            .child(part("version", env!("CARGO_PKG_VERSION")));
        // Section 5: the administrator decides whether the operating system is disclosed.
        if self.live.load().modules.version.os_info {
            query.child(part("os", std::env::consts::OS))
        } else {
            query
        }
    }
}

#[cfg(test)]
mod tests {
    use crate::testing::TestServer;

    const QUERY: &str = "<query xmlns='jabber:iq:version'/>";

    /// Section 4: the operating system is included only if configured, and a reload takes effect
    /// immediately.
    #[tokio::test(start_paused = true)]
    async fn os_is_reported_only_if_enabled() {
        let server = TestServer::new().await;
        server.account("juliet@example.com").await;
        let mut juliet = server.bind("juliet@example.com/balcony").await;
        let plain = juliet.send_iq("get", Some("example.com"), QUERY).await;
        assert!(plain.contains("<name>Meerkat</name><version>"), "{plain}");
        assert!(!plain.contains("<os>"), "{plain}");

        let mut config = (*server.live.load_full()).clone();
        config.modules.version.os_info = true;
        server.live.store(std::sync::Arc::new(config));
        let response = juliet.send_iq("get", Some("example.com"), QUERY).await;
        assert!(
            response.contains(&format!("<os>{}</os>", std::env::consts::OS)),
            "{response}"
        );
    }

    #[tokio::test(start_paused = true)]
    async fn disabled_module_is_unavailable_and_not_advertised() {
        let server = TestServer::configured(|config| config.modules.version.enabled = false).await;
        server.account("juliet@example.com").await;
        let mut juliet = server.bind("juliet@example.com/balcony").await;
        let answer = juliet.send_iq("get", Some("example.com"), QUERY).await;
        assert_eq!(answer, "cancel service-unavailable");
        assert!(
            !server
                .router
                .modules()
                .server_features
                .contains(&"jabber:iq:version")
        );
    }
}
