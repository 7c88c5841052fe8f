//! The SOCKS5 Bytestreams service at `proxy.DOMAIN` (XEP-0065). It advertises this node's port, and
//! activates streams on any node.

use std::sync::Arc;

use meerkat_config::HostedService;
use meerkat_router::hooks::registry::{Identity, Module, RegistryBuilder, Service, info};
use meerkat_router::hooks::{AnswerIq, Iq, IqResult, MaybeReady};
use meerkat_router::peers::PEER_REQUEST_TIMEOUT;
use meerkat_router::{Router, retry_later_error};
use meerkat_services::bytestreams::{ACTIVATE, Activation, ActivationRequest, Proxy};
use sha1::{Digest, Sha1};
use xmpp_core::{Element, Jid, StanzaError, ns};

const BYTESTREAMS: &str = "http://jabber.org/protocol/bytestreams";

pub struct Bytestreams(pub Arc<Proxy>);

impl Module for Bytestreams {
    fn name(&self) -> &'static str {
        "bytestreams"
    }

    fn install(self: Arc<Self>, registry: &mut RegistryBuilder) {
        let iq = [ns::DISCO_INFO, ns::DISCO_ITEMS, BYTESTREAMS]
            .map(|namespace| (namespace, self.clone() as _))
            .into();
        registry.service(
            HostedService::Proxy,
            Service {
                iq,
                ..Service::default()
            },
        );
    }
}

impl AnswerIq for Bytestreams {
    fn answer<'a>(&'a self, iq: &'a Iq<'a>, router: &'a Arc<Router>) -> MaybeReady<'a, IqResult> {
        let name = router.service_name(HostedService::Proxy);
        let identity = Identity {
            category: "proxy",
            type_: "bytestreams",
            name: Some(&name),
        };
        MaybeReady::Now(match (iq.query.ns(), iq.is_set) {
            (BYTESTREAMS, _) if iq.account().is_none() => Err(StanzaError::forbidden()
                .with_text("this service is available only to local accounts")),
            (BYTESTREAMS, true) => return MaybeReady::later(activate(iq, router)),
            (BYTESTREAMS, false) => self
                .0
                .public_address(iq.from.domain())
                .ok_or_else(StanzaError::not_allowed)
                .map(|(host, port)| {
                    let streamhost = Element::new("streamhost", BYTESTREAMS)
                        .attr("jid", iq.to())
                        .attr("host", host)
                        .attr("port", port.to_string());
                    Some(
                        Element::new("query", BYTESTREAMS)
                            .attr_opt("sid", iq.query.attribute("sid"))
                            .child(streamhost),
                    )
                }),
            (_, true) => Err(StanzaError::not_allowed()),
            _ if iq.query.attribute("node").is_some() => Err(StanzaError::item_not_found()),
            (ns::DISCO_INFO, _) => Ok(Some(info(
                &[identity],
                &[BYTESTREAMS, ns::DISCO_INFO, ns::DISCO_ITEMS],
            ))),
            _ => Ok(Some(Element::new("query", ns::DISCO_ITEMS))),
        })
    }
}

/// Activates a stream on the node that has its connections (section 6.3.5). The requester may have
/// obtained the port in a session on another node.
async fn activate(iq: &Iq<'_>, router: &Arc<Router>) -> IqResult {
    let named = iq
        .query
        .attribute("sid")
        .zip(iq.query.find("activate", BYTESTREAMS));
    let (sid, target) = named
        .ok_or_else(|| StanzaError::bad_request().with_text("sid or <activate/> is missing"))?;
    let target = Jid::parse(target.content().trim()).map_err(|_| StanzaError::jid_malformed())?;
    let request = ActivationRequest {
        hash: hex::encode(Sha1::digest(format!("{sid}{}{target}", iq.from))),
        requester: iq.from.bare(),
    };
    let results = ACTIVATE.run_on_all(router, &request, PEER_REQUEST_TIMEOUT);
    match results.await.into_iter().filter_map(|it| it.1).max() {
        Some(Activation::Done) => Ok(None),
        Some(Activation::TooMany) => {
            Err(retry_later_error().with_text("this account has too many streams"))
        }
        Some(Activation::OneSide) => {
            Err(StanzaError::not_allowed().with_text("only one side is connected"))
        }
        Some(Activation::Unknown) | None => Err(StanzaError::item_not_found()),
    }
}
