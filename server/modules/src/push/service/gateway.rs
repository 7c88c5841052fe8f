//! The `push.DOMAIN` service. Apps register with it through the same ad-hoc commands as with other
//! push gateways.

use std::sync::Arc;

use meerkat_base::future::Fut;
use meerkat_base::random::random_id;
use meerkat_router::hooks::ad_hoc::{self, CommandInfo, CommandResult, Commands};
use meerkat_router::hooks::registry::{Identity, Service, info};
use meerkat_router::hooks::{AnswerIq, Iq, IqResult, MaybeReady};
use meerkat_router::{Router, stanza_error};
use meerkat_storage::push::{Endpoint, GatewayNode, PushRecord};
use sha1::{Digest, Sha1};
use xmpp_core::forms::{self, Submitted};
use xmpp_core::{Element, StanzaError, ns};

use super::{PushModule, check_size};

const WEB: &str = "register-push-web";
const APNS: &str = "register-push-apns";
const FCM: &str = "register-push-fcm";
const FORM_TYPE: &str = "urn:meerkat:push";

struct GatewayService(PushModule);

pub fn service(module: PushModule) -> Service {
    let service: Arc<dyn AnswerIq> = Arc::new(GatewayService(module));
    let iq = [ns::DISCO_INFO, ns::DISCO_ITEMS, ns::COMMANDS, ns::PUBSUB]
        .map(|namespace| (namespace, service.clone()))
        .into();
    Service {
        iq,
        ..Service::default()
    }
}

impl AnswerIq for GatewayService {
    fn answer<'a>(&'a self, iq: &'a Iq<'a>, router: &'a Arc<Router>) -> MaybeReady<'a, IqResult> {
        MaybeReady::Now(match (iq.query.ns(), iq.query.attribute("node")) {
            (ns::COMMANDS, _) => {
                return MaybeReady::later(
                    async move { ad_hoc::execute(&[self], iq, router).await },
                );
            }
            // Publishing is not supported, even to existing nodes: only this server may notify its
            // devices.
            (ns::PUBSUB, _) => Err(StanzaError::item_not_found()),
            (_, Some(_)) => ad_hoc::disco(&[self], iq)
                .map(Some)
                .ok_or_else(StanzaError::item_not_found),
            (ns::DISCO_INFO, None) => {
                let key = forms::form("result", FORM_TYPE).child(forms::text_field(
                    "vapid",
                    "",
                    &self.0.push.gateway.web.public_key,
                ));
                let name = router.service_name(meerkat_config::HostedService::Push);
                let identity = Identity {
                    category: "pubsub",
                    type_: "push",
                    name: Some(&name),
                };
                iq.require_get().map(|()| {
                    Some(
                        info(
                            &[identity],
                            &[ns::COMMANDS, ns::DISCO_INFO, ns::DISCO_ITEMS, ns::PUSH],
                        )
                        .child(key),
                    )
                })
            }
            _ => iq
                .require_get()
                .map(|()| Some(Element::new("query", ns::DISCO_ITEMS))),
        })
    }
}

impl Commands for GatewayService {
    fn offered(&self, iq: &Iq<'_>) -> Vec<CommandInfo> {
        let gateway = &self.0.push.gateway;
        let all = [
            Some((WEB, "Register for WebPush")),
            gateway.apns.as_ref().map(|_| (APNS, "Register for APNs")),
            gateway.fcm.as_ref().map(|_| (FCM, "Register for FCM")),
        ];
        all.into_iter()
            .flatten()
            .map(|(node, name)| CommandInfo {
                node,
                name,
                is_allowed: iq.account().is_some(),
                is_common: false,
            })
            .collect()
    }

    fn form(&self, node: &str) -> Option<Element> {
        let vars: &[&str] = if node == WEB {
            &["endpoint", "p256dh", "auth"]
        } else {
            &["token", "device-id"]
        };
        Some(
            forms::form("form", FORM_TYPE).children(
                vars.iter()
                    .map(|var| forms::field("text-single", var, "").child(forms::required())),
            ),
        )
    }

    fn execute<'a>(
        &'a self,
        command: &'a str,
        form: Submitted<'a>,
        iq: &'a Iq<'a>,
        router: &'a Arc<Router>,
    ) -> Fut<'a, CommandResult> {
        Box::pin(async move {
            check_size(iq)?;
            let account = iq.account().ok_or_else(StanzaError::forbidden)?;
            let text = |var| form.require(var, |text| Some(text.to_owned()));
            let device = if command == WEB {
                text("endpoint")?
            } else {
                text("android-id").or_else(|_| text("device-id"))?
            };
            let endpoint = match command {
                APNS => Endpoint::Apns {
                    token: text("token")?,
                },
                FCM => Endpoint::Fcm {
                    token: text("token")?,
                },
                _ => {
                    let p256dh = text("p256dh")?;
                    let auth = text("auth")?;
                    self.0
                        .push
                        .gateway
                        .web
                        .check(&device, &p256dh, &auth)
                        .await
                        .map_err(|error| {
                            StanzaError::not_acceptable().with_text(error.to_string())
                        })?;
                    Endpoint::Web {
                        url: device.clone(),
                        p256dh,
                        auth,
                    }
                }
            };
            // An app with several accounts computes the same hash to identify the account that a
            // notification is for.
            let node = hex::encode(Sha1::digest(format!("{}\0{device}", account.jid)));
            let register = |record: &mut PushRecord| {
                self.0.replace(
                    &mut record.endpoints,
                    |known| known.node == node,
                    GatewayNode {
                        node: node.clone(),
                        endpoint: endpoint.clone(),
                    },
                )
            };
            PushRecord::update(router.store(), account.number, &register)
                .await
                .map_err(|error| stanza_error(&error))?;
            // Apps expect a secret. It is never checked, because a node is looked up only within
            // its own account.
            let fields = [
                ("jid", iq.to().to_owned()),
                ("node", node),
                ("secret", random_id()),
            ];
            Ok(vec![forms::form("result", FORM_TYPE).children(
                fields.map(|(var, value)| forms::text_field(var, "", value)),
            )])
        })
    }
}
