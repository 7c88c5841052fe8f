//! The format of MongooseIM's `mod_event_pusher_http_defaults`: one form for each chat message with
//! a body that a local account sent.

use std::collections::HashMap;

use futures_util::future::join_all;
use meerkat_net::http_client::form;
use meerkat_storage::events::Event;
use serde::Deserialize;
use xmpp_core::{Stanza, Type, ns};

use super::Webhook;
use super::endpoint::WebhookRequest;

/// The maximum number of concurrent requests.
const LANES: usize = 16;

/// The fields of a `message.accepted` event that a form is made from.
#[derive(Deserialize)]
struct AcceptedMessage {
    id: String,
    stanza: String,
}

impl Webhook {
    /// Delivers the forms for `message.accepted` events, in order within each conversation.
    pub(super) async fn deliver_forms(&self, events: &[Event]) {
        let mut lanes: [Vec<WebhookRequest>; LANES] = Default::default();
        let mut conversations: HashMap<&str, usize> = HashMap::new();
        for event in events {
            if let Some(request) = self.form_of(event) {
                let next = conversations.len() % LANES;
                lanes[*conversations.entry(&event.key).or_insert(next)].push(request);
            }
        }
        let deliveries = lanes.map(|lane| self.deliver_in_order(lane));
        join_all(deliveries).await;
    }

    async fn deliver_in_order(&self, requests: Vec<WebhookRequest>) {
        for request in requests {
            let outcome = self.post_with_retries(&request, &self.durable).await;
            self.record(&outcome, 1, &self.durable);
        }
    }

    /// Returns `None` for a message that MongooseIM would not report.
    fn form_of(&self, event: &Event) -> Option<WebhookRequest> {
        let AcceptedMessage { id, stanza } = serde_json::from_slice(&event.payload).ok()?;
        let stanza = Stanza::read(stanza.as_bytes()).ok()?;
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
