//! Client Access Management (XEP-0494): an account can list its devices and revoke their access.

use std::sync::Arc;

use meerkat_router::account_cache::AccountInfo;
use meerkat_router::hooks::registry::{Module, RegistryBuilder, Scope};
use meerkat_router::hooks::{AnswerIq, Iq, IqResult, MaybeReady};
use meerkat_router::{Router, stanza_error};
use meerkat_services::access::Access;
use meerkat_services::devices::push::{self, PushSummary};
use meerkat_services::devices::{Device, Devices, Grant};
use meerkat_storage::push::PushRecord;
use xmpp_core::{Element, StanzaError, date};

const CAM: &str = "urn:xmpp:cam:0";
/// Id prefix for a session whose client has not identified a device. The resource follows it.
const SESSION: &str = "session/";

pub struct ClientAccess {
    pub devices: Arc<Devices>,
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
                (true, "revoke", Some(id)) => self.revoke(account, id, router).await,
                _ => Err(StanzaError::bad_request()),
            }
        })
    }
}

impl ClientAccess {
    async fn list(&self, account: &AccountInfo, router: &Router) -> IqResult {
        let devices = self
            .devices
            .list(&account.jid, account.number)
            .await
            .map_err(|error| stanza_error(&error))?;
        let known = devices.iter().map(|(mark, device)| {
            client(
                mark,
                device,
                device.is_connected(router, &account.jid, mark),
            )
        });
        let sessions = router.cluster().find(&account.jid);
        let mut nameless = Device::default();
        nameless.last_seen = router.now();
        nameless.password = Some(Grant::default());
        let resources = sessions.iter().filter_map(|entry| entry.jid.resource());
        let has_device = |resource: &str| {
            let mut devices = devices.iter();
            devices.any(|(mark, device)| device.owns(mark, resource))
        };
        let others = resources.filter(|resource| !has_device(resource));
        let others =
            others.map(|resource| client(&format!("{SESSION}{resource}"), &nameless, true));
        let mut registrations = push::list(router, account.number)
            .await
            .map_err(|error| stanza_error(&error))?;
        registrations.retain(|registration| !has_device(&registration.resource));
        let clients = known
            .chain(others)
            .chain(registrations.iter().map(push_client));
        Ok(Some(Element::new("clients", CAM).children(clients)))
    }

    async fn revoke(&self, account: &AccountInfo, id: &str, router: &Arc<Router>) -> IqResult {
        let (jid, owner) = (&account.jid, account.number);
        let failed = |error| stanza_error(&error);
        let sessions = router.cluster().find(jid);
        let resource = id.strip_prefix(SESSION);
        if let Some(entry) = sessions
            .iter()
            .find(|entry| entry.jid.resource() == resource)
        {
            let unregister = |record: &mut PushRecord| {
                record.remove(|known| Some(known.device.resource.as_str()) == resource)
            };
            push::change(router, jid, owner, &unregister)
                .await
                .map_err(failed)?;
            let reason = "this session was closed by another client of the account";
            router.peers().kick(entry.session, Some(reason)).await;
        } else if push::revoke(router, jid, owner, id).await.map_err(failed)? {
            return Ok(None);
        } else {
            let revoked = self.access.revoke_device(jid, owner, id).await;
            let device = revoked
                .map_err(failed)?
                .ok_or_else(StanzaError::item_not_found)?;
            if device.password.is_none() {
                return Ok(None);
            }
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
