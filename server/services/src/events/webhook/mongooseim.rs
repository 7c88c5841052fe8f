//! The format of MongooseIM's `mod_event_pusher_http_defaults`: one form for each chat message with
//! a body that a local account sent.

use meerkat_net::http_client::form;
use meerkat_storage::events::Event;
use serde::Deserialize;
use xmpp_core::{Stanza, Type, ns};

use super::Webhook;
use super::endpoint::WebhookRequest;

/// The fields of a `message.accepted` event that a form is made from.
#[derive(Deserialize)]
struct AcceptedMessage {
    id: String,
    stanza: String,
}

impl Webhook {
    /// Returns `None` for a message that MongooseIM would not report.
    pub(super) fn form_of(&self, event: &Event) -> Option<WebhookRequest> {
        let AcceptedMessage { id, stanza } = serde_json::from_slice(&event.payload).ok()?;
        let stanza = Stanza::read_trusted(stanza.as_bytes()).ok()?;
        let from = stanza.from.as_ref()?;
        let body = stanza.payload.text_of("body", ns::CLIENT)?;
        let domain = from.domain();
        let is_local = self.router.is_served(domain) || self.router.domains().is_disabled(domain);
        if stanza.type_ != Type::Chat || body.is_empty() || !is_local {
            return None;
        }
        let to = stanza.to.as_ref().unwrap_or(from);
        let body = form(&[
            ("author", from.local()?),
            ("server", domain),
            ("receiver", to.local().unwrap_or_default()),
            ("message", &body),
        ]);
        Some(WebhookRequest { id, body })
    }
}
