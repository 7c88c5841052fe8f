//! The message filter: an HTTP service allows, rejects or rewrites a client's message before any
//! other module stores or copies it (docs/integrate/message-filter.md).
//!
//! The request is awaited in the *sent* hook, on the reader of the sender's session. That keeps the
//! session's stanzas in order (delivery: sender-order), and delays no other session.

mod breaker;
mod client;
mod content;
mod protocol;

use std::sync::Arc;

use arc_swap::ArcSwap;
use meerkat_config::{Config, FilterFallback, FilterFormat};
use meerkat_net::http_client::HttpError;
use meerkat_router::hooks::registry::{Module, RegistryBuilder};
use meerkat_router::hooks::{MaybeReady, OnSent, RoutedStanza, Verdict};
use meerkat_router::{Router, retry_later_error};
use meerkat_telemetry::filter::FilterAction;
use xmpp_core::{Kind, Stanza, StanzaError};

use client::FilterClient;
use content::{MessageText, Replacement};
use protocol::Decision;

const REJECTED: &str = "the message was rejected by the server's message filter";
const UNAVAILABLE: &str = "the server's message filter is unavailable; try again later";

/// The module that submits messages to the filter service.
pub struct MessageFilter {
    live: Arc<ArcSwap<Config>>,
    client: FilterClient,
}

impl MessageFilter {
    /// Creates the module, or returns `None` if no filter is configured. Fails if the CA file
    /// cannot be used.
    pub fn new(live: &Arc<ArcSwap<Config>>) -> Result<Option<Arc<MessageFilter>>, HttpError> {
        let config = live.load();
        let settings = &config.modules.filter;
        let Some(url) = &settings.url else {
            return Ok(None);
        };
        Ok(Some(Arc::new(MessageFilter {
            live: live.clone(),
            client: FilterClient::new(url.clone(), settings)?,
        })))
    }

    async fn check(
        &self,
        routed: &mut RoutedStanza,
        text: MessageText,
        router: &Router,
    ) -> Verdict {
        let config = self.live.load_full();
        let settings = &config.modules.filter;
        let decision = self
            .client
            .decide(&routed.stanza, &text, settings, router)
            .await;
        // Archives are ordered by ID, and other messages have been saved in the meantime.
        routed.time = router.now();
        let (action, verdict) = match decision {
            Some(Decision::Allow) => (FilterAction::Allow, Verdict::Pass),
            Some(Decision::Reject(reason)) => (FilterAction::Reject, rejection(reason)),
            Some(Decision::Replace(replacement)) => {
                replace(&mut routed.stanza, &replacement, config.limits.stanza_bytes)
            }
            None => return fallback(settings.on_failure),
        };
        router.metrics().filter.decisions.of(action).add(1);
        verdict
    }
}

impl Module for MessageFilter {
    fn name(&self) -> &'static str {
        "filter"
    }

    fn install(self: Arc<Self>, registry: &mut RegistryBuilder) {
        registry.on_sent(self);
    }
}

impl OnSent for MessageFilter {
    fn on_sent<'a>(
        &'a self,
        routed: &'a mut RoutedStanza,
        router: &'a Arc<Router>,
    ) -> MaybeReady<'a, Verdict> {
        // The operator's messages are exempt, or a backend would call itself.
        let is_from_user = routed.session().is_some() || routed.is_from_user_api;
        if routed.stanza.kind != Kind::Message || !is_from_user {
            return MaybeReady::Now(Verdict::Pass);
        }
        let text = MessageText::of(&routed.stanza);
        let is_checked = match self.live.load().modules.filter.format {
            FilterFormat::Meerkat => text.body.is_some() || text.subject.is_some(),
            FilterFormat::Mongooseim => text.body.is_some(),
        };
        if is_checked {
            MaybeReady::later(self.check(routed, text, router))
        } else {
            MaybeReady::Now(Verdict::Pass)
        }
    }
}

/// Applies a replacement. An unusable one rejects the message regardless of `on_failure`, because
/// the service has objected to the original.
fn replace(
    message: &mut Stanza,
    replacement: &Replacement,
    max_bytes: u32,
) -> (FilterAction, Verdict) {
    match replacement.apply(&message.payload, max_bytes as usize) {
        Ok(payload) => {
            message.payload = payload;
            (FilterAction::Replace, Verdict::Pass)
        }
        Err(error) => {
            tracing::warn!(%error, "rejected a message: failed to apply the filter's replacement");
            (FilterAction::Reject, rejection(None))
        }
    }
}

fn rejection(reason: Option<String>) -> Verdict {
    let reason = reason.unwrap_or_else(|| REJECTED.to_owned());
    Verdict::Refuse(StanzaError::policy_violation().with_text(reason))
}

fn fallback(on_failure: FilterFallback) -> Verdict {
    match on_failure {
        FilterFallback::Allow => Verdict::Pass,
        FilterFallback::Reject => Verdict::Refuse(retry_later_error().with_text(UNAVAILABLE)),
    }
}
