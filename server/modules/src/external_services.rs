//! External Service Discovery (XEP-0215): STUN and TURN servers for calls, with temporary passwords
//! that coturn verifies with a shared secret.

use std::sync::Arc;

use arc_swap::ArcSwap;
use aws_lc_rs::hmac;
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use meerkat_base::random::random_id;
use meerkat_base::time::Millis;
use meerkat_config::{Config, ExternalService};
use meerkat_router::Router;
use meerkat_router::hooks::registry::{Module, RegistryBuilder, Scope};
use meerkat_router::hooks::{AnswerIq, Iq, IqResult, MaybeReady};
use xmpp_core::{Element, StanzaError, date};

pub struct ExternalServices {
    pub live: Arc<ArcSwap<Config>>,
}

impl Module for ExternalServices {
    fn name(&self) -> &'static str {
        "external services"
    }

    fn install(self: Arc<Self>, registry: &mut RegistryBuilder) {
        for namespace in ["urn:xmpp:extdisco:2", "urn:xmpp:extdisco:1"] {
            registry.feature(namespace, Scope::Server);
            registry.answer_iq(namespace, Scope::Server, self.clone());
        }
    }
}

impl AnswerIq for ExternalServices {
    fn answer<'a>(&'a self, iq: &'a Iq<'a>, router: &'a Arc<Router>) -> MaybeReady<'a, IqResult> {
        MaybeReady::Now(self.list(iq, router))
    }
}

impl ExternalServices {
    fn list(&self, iq: &Iq<'_>, router: &Router) -> IqResult {
        iq.require_get()?;
        iq.account().ok_or_else(|| {
            StanzaError::forbidden().with_text("this service is available only to local accounts")
        })?;
        let config = self.live.load();
        let name = iq.query.name();
        let namespace = iq.query.ns();
        let wanted = match (name, iq.query.find("service", namespace)) {
            ("services", _) => &iq.query,
            ("credentials", Some(service)) => service,
            _ => return Err(StanzaError::bad_request()),
        };
        let all = service_elements(&config, namespace, router.now());
        let fits = |service: &Element| {
            ["type", "host", "port"].iter().all(|key| {
                wanted
                    .attribute(key)
                    .is_none_or(|value| service.attribute(key) == Some(value))
            })
        };
        let answer = Element::new(name, namespace)
            .attr_opt("type", iq.query.attribute("type"))
            .children(all.filter(fits));
        if name == "credentials" && answer.nodes().is_empty() {
            Err(StanzaError::item_not_found())
        } else {
            Ok(Some(answer))
        }
    }
}

/// Returns a `<service/>` element for each configured service, with new credentials.
pub fn service_elements(
    config: &Config,
    namespace: &str,
    now: Millis,
) -> impl Iterator<Item = Element> {
    let settings = &config.modules.external_services;
    let expires_seconds = now / 1000 + u64::from(settings.hours) * 3_600;
    let services = settings.services.iter();
    services.map(move |service| element(service, namespace, expires_seconds))
}

/// Builds a `<service/>` element. The username is random, because TURN sends it in cleartext.
fn element(service: &ExternalService, namespace: &str, expires_seconds: u64) -> Element {
    let (port, transport) = service.endpoint();
    let element = Element::new("service", namespace)
        .attr("type", service.kind.as_str())
        .attr("host", &service.host)
        .attr("port", port.to_string())
        .attr("transport", transport.as_str());
    let Some(secret) = &service.secret else {
        return element;
    };
    let user = format!("{expires_seconds}:{}", random_id());
    let password = hmac::sign(
        &hmac::Key::new(
            hmac::HMAC_SHA1_FOR_LEGACY_USE_ONLY,
            secret.reveal().as_bytes(),
        ),
        user.as_bytes(),
    );
    element
        .attr("restricted", "true")
        .attr("username", user)
        .attr("password", STANDARD.encode(password))
        .attr("expires", date::format_utc(expires_seconds * 1000))
}
