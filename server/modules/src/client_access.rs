//! Client Access Management (XEP-0494): an account can list its devices and revoke their access.

use std::sync::Arc;

use meerkat_router::account_cache::AccountInfo;
use meerkat_router::hooks::registry::{Module, RegistryBuilder, Scope};
use meerkat_router::hooks::{AnswerIq, Iq, IqResult, MaybeReady};
use meerkat_router::{Router, stanza_error};
use meerkat_services::access::{Access, Revocation};
use meerkat_services::devices::push::PushSummary;
use meerkat_services::devices::{Device, Grant};
use xmpp_core::{Element, StanzaError, date};

const CAM: &str = "urn:xmpp:cam:0";

pub struct ClientAccess {
    pub access: Arc<Access>,
}

impl Module for ClientAccess {
    fn name(&self) -> &'static str {
        "client access"
    }

    fn install(self: Arc<Self>, registry: &mut RegistryBuilder) {
        registry.feature(CAM, Scope::Account);
        registry.answer_iq(CAM, Scope::Account, self);
    }
}

impl AnswerIq for ClientAccess {
    fn answer<'a>(&'a self, iq: &'a Iq<'a>, router: &'a Arc<Router>) -> MaybeReady<'a, IqResult> {
        MaybeReady::later(async move {
            let account = iq.own(StanzaError::forbidden())?;
            match (iq.is_set, iq.query.name(), iq.query.attribute("id")) {
                (false, "list", _) => self.list(account, router).await,
                (true, "revoke", Some(id)) => self.revoke(account, id).await,
                _ => Err(StanzaError::bad_request()),
            }
        })
    }
}

impl ClientAccess {
    async fn list(&self, account: &AccountInfo, router: &Router) -> IqResult {
        let all = self.access.clients(&account.jid, account.number).await;
        let all = all.map_err(|error| stanza_error(&error))?;
        let mut nameless = Device::default();
        nameless.last_seen = router.now();
        nameless.password = Some(Grant::default());
        let clients = (all.devices.iter())
            .map(|(id, device, is_connected)| client(id, device, *is_connected))
            .chain(
                all.sessions
                    .iter()
                    .map(|(id, _)| client(id, &nameless, true)),
            )
            .chain(all.push.iter().map(push_client));
        Ok(Some(Element::new("clients", CAM).children(clients)))
    }

    async fn revoke(&self, account: &AccountInfo, id: &str) -> IqResult {
        let revoked = self.access.revoke_client(&account.jid, account.number, id);
        match revoked.await.map_err(|error| stanza_error(&error))? {
            Revocation::LockedOut => return Ok(None),
            Revocation::NotFound => return Err(StanzaError::item_not_found()),
            Revocation::KnowsPassword => {}
        }
        Err(StanzaError::service_unavailable()
            .with_text(
                "the client was logged out, but can log in again until the password is changed",
            )
            .with_extra(Element::new("password-reset-required", CAM)))
    }
}

fn client(id: &str, device: &Device, is_connected: bool) -> Element {
    let text = |name, text: &str| (!text.is_empty()).then(|| Element::new(name, CAM).text(text));
    let time = |name, time| text(name, &date::format_utc(time)).filter(|_| time > 0);
    let flag = |name, is_set: bool| is_set.then(|| Element::new(name, CAM));
    Element::new("client", CAM)
        .attr("connected", is_connected.to_string())
        .attr("id", id)
        .attr("type", "session")
        .children(time("first-seen", device.first_seen))
        .children(time("last-seen", device.last_seen))
        .child(
            Element::new("auth", CAM)
                .children(flag("password", device.password.is_some()))
                .children(flag("fast", device.has_token())),
        )
        .child(Element::new("permission", CAM).attr("status", "unrestricted"))
        .child(
            Element::new("user-agent", CAM)
                .children(text("software", &device.software))
                .children(text("device", &device.name)),
        )
}

/// Describes a push registration of no known device. It has access without being a session.
fn push_client(registration: &PushSummary) -> Element {
    let software = format!("Push notifications through {}", registration.service);
    let agent = Element::new("user-agent", CAM)
        .child(Element::new("software", CAM).text(&software))
        .child(Element::new("device", CAM).text(&registration.resource));
    Element::new("client", CAM)
        .attr("connected", "false")
        .attr("id", &registration.id)
        .attr("type", "access")
        .child(Element::new("auth", CAM))
        .child(Element::new("permission", CAM).attr("status", "restricted"))
        .child(agent)
}
