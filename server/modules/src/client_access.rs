//! Client Access Management (XEP-0494): an account can list its devices and revoke their access.

use std::sync::Arc;

use meerkat_router::account_cache::AccountInfo;
use meerkat_router::hooks::registry::{Module, RegistryBuilder, Scope};
use meerkat_router::hooks::{AnswerIq, Iq, IqResult, MaybeReady};
use meerkat_router::{Router, stanza_error};
use meerkat_services::devices::{Device, Devices, Grant, sessions_of};
use meerkat_storage::device_mark::mark_in;
use xmpp_core::{Element, StanzaError, date};

const CAM: &str = "urn:xmpp:cam:0";
/// Id prefix for a session whose client has not identified a device. The resource follows it.
const SESSION: &str = "session/";

pub struct ClientAccess(pub Arc<Devices>);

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
            .0
            .list(&account.jid, account.number)
            .await
            .map_err(|error| stanza_error(&error))?;
        let known = devices.iter().map(|(mark, device)| {
            client(
                mark,
                device,
                !sessions_of(router, &account.jid, mark).is_empty(),
            )
        });
        let sessions = router.cluster().find(&account.jid);
        let mut nameless = Device::default();
        nameless.last_seen = router.now();
        nameless.password = Some(Grant::default());
        let resources = sessions.iter().filter_map(|entry| entry.jid.resource());
        let others = resources.filter(|resource| {
            devices
                .iter()
                .all(|(mark, _)| mark_in(resource) != Some(mark))
        });
        let others =
            others.map(|resource| client(&format!("{SESSION}{resource}"), &nameless, true));
        Ok(Some(
            Element::new("clients", CAM).children(known.chain(others)),
        ))
    }

    async fn revoke(&self, account: &AccountInfo, id: &str, router: &Arc<Router>) -> IqResult {
        let sessions = router.cluster().find(&account.jid);
        if let Some(entry) = sessions
            .iter()
            .find(|entry| entry.jid.resource() == id.strip_prefix(SESSION))
        {
            router
                .peers()
                .kick(
                    entry.session,
                    Some("this session was closed by another client of the account"),
                )
                .await;
        } else {
            let revoked = self
                .0
                .revoke(&account.jid, account.number, id)
                .await
                .map_err(|error| stanza_error(&error))?;
            if revoked
                .ok_or_else(StanzaError::item_not_found)?
                .password
                .is_none()
            {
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
