//! External Service Discovery (XEP-0215): STUN and TURN servers for calls, with temporary
//! credentials. It lists the built-in server, and those that verify them with a shared secret.

use std::sync::Arc;

use arc_swap::ArcSwap;
use aws_lc_rs::hmac;
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use meerkat_base::random::random_id;
use meerkat_base::time::Millis;
use meerkat_config::{Config, ExternalService, ServiceKind, Transport};
use meerkat_router::Router;
use meerkat_router::hooks::registry::{Module, RegistryBuilder, Scope};
use meerkat_router::hooks::{AnswerIq, Iq, IqResult, MaybeReady};
use meerkat_services::turn::{Credentials, Holder, RelayReport, Stamp, Turn};
use xmpp_core::{Element, StanzaError, date};

/// The attributes by which a request selects services.
const ENDPOINT: [&str; 3] = ["type", "host", "port"];

pub struct ExternalServices {
    pub live: Arc<ArcSwap<Config>>,
    pub turn: Option<Arc<Turn>>,
}

/// The input of a list of services.
pub struct ServiceList<'a> {
    /// The configuration, with the external servers.
    pub config: &'a Config,
    /// The built-in server, if it is enabled.
    pub turn: Option<&'a Turn>,
    /// The receiver of the credentials. `None` lists only the services that need none.
    pub holder: Option<Holder>,
    /// The namespace of the elements.
    pub namespace: &'a str,
    /// The current time.
    pub now: Millis,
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
        let config = self.live.load();
        let name = iq.query.name();
        let namespace = iq.query.ns();
        let list = ServiceList {
            config: &config,
            turn: self.turn.as_deref(),
            holder: self.holder(iq, &config, router)?,
            namespace,
            now: router.now(),
        };
        let (wanted, all) = match (name, iq.query.find("service", namespace)) {
            ("services", _) => (&iq.query, list.elements()),
            ("credentials", Some(service)) => {
                (service, list.elements_for(service.attribute("host")))
            }
            _ => return Err(StanzaError::bad_request()),
        };
        let fits = |service: &Element| {
            ENDPOINT.iter().all(|key| {
                wanted
                    .attribute(key)
                    .is_none_or(|value| service.attribute(key) == Some(value))
            })
        };
        let mut services = Vec::from_iter(all.into_iter().filter(fits));
        if name == "credentials" {
            services.splice(..0, for_any_transport(&services));
        }
        let answer = Element::new(name, namespace)
            .attr_opt("type", iq.query.attribute("type"))
            .children(services);
        if name == "credentials" && answer.nodes().is_empty() {
            Err(StanzaError::item_not_found())
        } else {
            Ok(Some(answer))
        }
    }

    fn holder(
        &self,
        iq: &Iq<'_>,
        config: &Config,
        router: &Router,
    ) -> Result<Option<Holder>, StanzaError> {
        match (iq.account(), iq.session) {
            (Some(account), session) => {
                let requested = Stamp::now(router, session.map(Arc::as_ref));
                Ok(Some(Holder::account(&account, requested)))
            }
            (None, Some(_)) if config.modules.external_services.anonymous => {
                Ok(Some(Holder::anonymous(iq.from.bare())))
            }
            (None, Some(_)) if self.turn.is_some() => Ok(None),
            (None, _) => Err(StanzaError::forbidden()
                .with_text("this service is available only to local accounts")),
        }
    }
}

impl ServiceList<'_> {
    /// Returns a `<service/>` element for each service, with new credentials.
    pub fn elements(&self) -> Vec<Element> {
        self.elements_for(None)
    }

    /// If `host` is another node, lists its server instead of this node's: a client may keep the
    /// list while its session moves.
    fn elements_for(&self, host: Option<&str>) -> Vec<Element> {
        let settings = &self.config.modules.external_services;
        let expires_seconds = self.now / 1000 + u64::from(settings.hours) * 3_600;
        let mut elements = Vec::new();
        if let Some(turn) = self.turn {
            let (own, others) = (turn.report(), turn.other_nodes.load());
            let mut nodes = std::iter::once(&own).chain(others.values());
            let node = nodes
                .find(|node| Some(&*node.host) == host && !node.host.is_empty())
                .unwrap_or(&own);
            let holder = self.holder.as_ref();
            let credentials = holder.and_then(|holder| turn.key.issue(holder, expires_seconds));
            elements = self.built_in(node, credentials.as_ref());
        }
        let external = settings.services.iter();
        let external = external.filter(|it| self.holder.is_some() || it.secret.is_none());
        elements.extend(external.map(|service| self.external(service, expires_seconds)));
        elements
    }

    fn built_in(&self, node: &RelayReport, credentials: Option<&Credentials>) -> Vec<Element> {
        let element = |kind, endpoint| self.element(kind, &node.host, endpoint);
        let mut elements = vec![element(ServiceKind::Stun, (node.port, Transport::Udp))];
        if let Some(credentials) = credentials {
            let plain = [Transport::Udp, Transport::Tcp];
            let plain = plain.map(|transport| element(ServiceKind::Turn, (node.port, transport)));
            let tls =
                (node.tls_port).map(|port| element(ServiceKind::Turns, (port, Transport::Tcp)));
            let relays = plain.into_iter().chain(tls);
            elements.extend(relays.map(|relay| restricted(relay, credentials)));
        }
        elements
    }

    /// The username is random, because TURN sends it in cleartext.
    fn external(&self, service: &ExternalService, expires_seconds: u64) -> Element {
        let element = self.element(service.kind, &service.host, service.endpoint());
        let Some(secret) = &service.secret else {
            return element;
        };
        let username = format!("{expires_seconds}:{}", random_id());
        let key = hmac::Key::new(
            hmac::HMAC_SHA1_FOR_LEGACY_USE_ONLY,
            secret.reveal().as_bytes(),
        );
        let credentials = Credentials {
            password: STANDARD.encode(hmac::sign(&key, username.as_bytes())),
            username,
            expires_seconds,
        };
        restricted(element, &credentials)
    }

    fn element(
        &self,
        kind: ServiceKind,
        host: &str,
        (port, transport): (u16, Transport),
    ) -> Element {
        Element::new("service", self.namespace)
            .attr("type", kind.as_str())
            .attr("host", host)
            .attr("port", port.to_string())
            .attr("transport", transport.as_str())
    }
}

/// Returns the first service without its transport, if its port has several. Monal requests
/// credentials for each listed service, and overwrites its attributes with those of the first
/// result. It would otherwise never use TCP.
fn for_any_transport(services: &[Element]) -> Option<Element> {
    let (first, others) = services.split_first()?;
    let shares_port = |other: &Element| {
        ENDPOINT
            .iter()
            .all(|key| other.attribute(key) == first.attribute(key))
    };
    others.iter().any(shares_port).then(|| {
        let mut service = first.clone();
        service.remove_attribute("transport");
        service
    })
}

fn restricted(service: Element, credentials: &Credentials) -> Element {
    service
        .attr("restricted", "true")
        .attr("username", &credentials.username)
        .attr("password", &credentials.password)
        .attr(
            "expires",
            date::format_utc(credentials.expires_seconds * 1000),
        )
}
