//! HTTP File Upload (XEP-0363): the service at `upload.DOMAIN`, which grants the domain's accounts
//! slots with a PUT URL and a GET URL. The HTTP listener serves these URLs.

mod request;

use std::sync::Arc;

use arc_swap::ArcSwap;
use meerkat_config::{Config, HostedService};
use meerkat_router::hooks::registry::{Identity, Module, RegistryBuilder, Service, info};
use meerkat_router::hooks::{AnswerIq, Iq, IqResult, MaybeReady, Target};
use meerkat_router::{Router, stanza_error};
use meerkat_services::uploads::{Slot, SlotError, SlotLimits, SlotRequest, Uploads};
use meerkat_storage::AccountNumber;
use meerkat_telemetry::limit::LimitKind;
use xmpp_core::date::format_utc;
use xmpp_core::{BareJid, Condition, Element, ErrorType, StanzaError, ns};

const PURPOSES: [&str; 3] = [
    "urn:xmpp:http:upload:purpose:0#message",
    "urn:xmpp:http:upload:purpose:0#profile",
    "urn:xmpp:http:upload:purpose:0#ephemeral",
];

pub struct Upload {
    pub live: Arc<ArcSwap<Config>>,
    pub uploads: Arc<Uploads>,
}

impl Module for Upload {
    fn name(&self) -> &'static str {
        "upload"
    }

    fn install(self: Arc<Self>, registry: &mut RegistryBuilder) {
        let answered = [ns::DISCO_INFO, ns::DISCO_ITEMS, ns::UPLOAD];
        let iq = answered
            .map(|ns| (ns, self.clone() as Arc<dyn AnswerIq>))
            .into();
        registry.service(
            HostedService::Upload,
            Service {
                iq,
                ..Service::default()
            },
        );
    }
}

impl AnswerIq for Upload {
    fn answer<'a>(&'a self, iq: &'a Iq<'a>, router: &'a Arc<Router>) -> MaybeReady<'a, IqResult> {
        let Target::Service(domain) = &iq.target else {
            return MaybeReady::Now(Err(StanzaError::service_unavailable()));
        };
        if let Err(error) = iq.require_get() {
            return MaybeReady::Now(Err(error));
        }
        match iq.query.ns() {
            ns::UPLOAD => MaybeReady::later(self.slot(iq, domain, router)),
            _ if iq.query.attribute("node").is_some() => {
                MaybeReady::Now(Err(StanzaError::item_not_found()))
            }
            ns::DISCO_INFO => MaybeReady::Now(Ok(Some(self.info()))),
            _ => MaybeReady::Now(Ok(Some(Element::new("query", ns::DISCO_ITEMS)))),
        }
    }
}

impl Upload {
    /// Builds the service's disco#info result (section 3).
    fn info(&self) -> Element {
        let config = self.live.load();
        let identity = Identity {
            category: "store",
            type_: "file",
            name: Some(&config.modules.upload.name),
        };
        let features = [ns::DISCO_INFO, ns::DISCO_ITEMS, ns::UPLOAD]
            .into_iter()
            .chain(PURPOSES);
        let max = config.modules.upload.max_file_bytes.to_string();
        let field = |var: &str, value: &str| {
            let value = Element::new("value", ns::DATA_FORMS).text(value);
            Element::new("field", ns::DATA_FORMS)
                .attr("var", var)
                .child(value)
        };
        let form = Element::new("x", ns::DATA_FORMS)
            .attr("type", "result")
            .child(field("FORM_TYPE", ns::UPLOAD).attr("type", "hidden"))
            .child(field("max-file-size", &max));
        info(&[identity], &features.collect::<Vec<_>>()).child(form)
    }

    /// Handles a slot request (section 4).
    async fn slot(&self, iq: &Iq<'_>, domain: &str, router: &Router) -> IqResult {
        let (owner, terms) = self.owner(&iq.from.bare(), domain, router).await?;
        let request = request::read(&iq.query)?;
        let slot = if request::is_for_profile(&iq.query) {
            self.uploads
                .grant_profile(owner, domain, request, terms)
                .await
        } else {
            self.uploads.grant(owner, domain, request, terms).await
        };
        let slot = slot.map_err(|error| refusal(&error, router))?;
        let slot = match iq
            .session
            .and_then(|session| session.client.lock().local_origin)
        {
            Some(origin) => self.uploads.for_local_page(slot, domain, origin),
            None => slot,
        };
        Ok(Some(element(&slot)))
    }

    /// Returns the account that will own the requester's file, and the limits that apply to it.
    async fn owner(
        &self,
        requester: &BareJid,
        domain: &str,
        router: &Router,
    ) -> Result<(AccountNumber, SlotLimits), StanzaError> {
        let config = self.live.load_full();
        let terms = SlotLimits::of(&config.modules.upload);
        let forbidden = |text: &str| StanzaError::forbidden().with_text(text);
        // Only the component's own JID may upload: a gateway's other JIDs represent untrusted
        // users.
        let component = config
            .components_of(domain)
            .find(|component| component.name.as_str() == requester.as_str());
        if let Some(component) = component {
            let owner = component_owner(requester).filter(|_| component.privileges.upload);
            let owner = owner
                .ok_or_else(|| forbidden("privileges.upload is not granted for this domain"))?;
            let owner = router
                .reserved_account(&owner)
                .await
                .map_err(|error| stanza_error(&error))?;
            let files_per_day = component.upload_files_per_day;
            let bytes_per_day = component.upload_bytes_per_day;
            return Ok((
                owner,
                SlotLimits {
                    files_per_day,
                    bytes_per_day,
                    ..terms
                },
            ));
        }
        let account = if requester.domain() == domain {
            router
                .accounts()
                .find(requester)
                .get()
                .await
                .map_err(|error| stanza_error(&error))?
        } else {
            None
        };
        let account =
            account.ok_or_else(|| forbidden("Only accounts of this domain may upload files"))?;
        Ok((account.number, terms))
    }
}

/// Returns the internal account that owns a component's files. The account of its route is
/// unsuitable, because it is deleted when the component has been unused for a month.
fn component_owner(component: &BareJid) -> Option<BareJid> {
    let name = idna::domain_to_ascii(component.domain()).ok()?;
    BareJid::new(Some(&format!("uploads,{name}")), cluster::RESERVED_DOMAIN).ok()
}

fn element(slot: &Slot) -> Element {
    Element::new("slot", ns::UPLOAD)
        .child(Element::new("put", ns::UPLOAD).attr("url", &slot.put))
        .child(Element::new("get", ns::UPLOAD).attr("url", &slot.get))
}

/// Converts a slot error into a stanza error (section 5).
fn refusal(error: &SlotError, router: &Router) -> StanzaError {
    let bad = |text: &str| StanzaError::bad_request().with_text(text);
    match error {
        SlotError::TooLarge { max_bytes: max } => {
            router.metrics().limit_reached(LimitKind::MaxFileBytes);
            let max = max.to_string();
            let size = Element::new("max-file-size", ns::UPLOAD).text(&max);
            StanzaError::not_acceptable()
                .with_type(ErrorType::Modify)
                .with_text(format!(
                    "File too large. The maximum file size is {max} bytes"
                ))
                .with_extra(Element::new("file-too-large", ns::UPLOAD).child(size))
        }
        SlotError::BadFileName => {
            bad("Invalid filename: use at most 255 bytes, no path and no invisible characters")
        }
        SlotError::BadMediaType => bad("Invalid content-type"),
        SlotError::Quota { by_count, retry } => {
            router.metrics().limit_reached(if *by_count {
                LimitKind::FilesPerDay
            } else {
                LimitKind::BytesPerDay
            });
            let error = StanzaError::new(Condition::ResourceConstraint)
                .with_type(ErrorType::Wait)
                .with_text("Quota reached. This account has reached its daily upload limit");
            match retry {
                None => error,
                Some(time) => error
                    .with_extra(Element::new("retry", ns::UPLOAD).attr("stamp", format_utc(*time))),
            }
        }
        SlotError::Total => {
            router.metrics().limit_reached(LimitKind::TotalBytes);
            StanzaError::resource_constraint_wait()
                .with_text("Quota reached. The server has no space for further uploads")
        }
        SlotError::Store(error) => stanza_error(error),
    }
}

#[cfg(test)]
mod tests;
