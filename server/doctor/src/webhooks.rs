//! Checks that the receiver of each webhook responds, and that deliveries to it succeed.

use std::time::Duration;

use futures_util::future::join_all;
use meerkat_base::finding::Finding;
use meerkat_config::{Config, Webhook, WebhookFormat};
use meerkat_node::Node;
use meerkat_services::events::{Events, WebhookEndpoint};

const CHECK: &str = "webhook";
const TIMEOUT: Duration = Duration::from_secs(5);

pub(super) async fn diagnose(config: &Config, node: Option<&Node>) -> Vec<Finding> {
    let events = node.and_then(|node| node.events.as_deref());
    let mut checks = Vec::new();
    for webhook in &config.webhook {
        checks.push(check(webhook, events));
    }
    let mut findings = join_all(checks).await;
    if let Some(node) = node {
        findings.extend(
            config
                .webhook
                .iter()
                .flat_map(|webhook| unknown_domains(webhook, node)),
        );
    }
    findings
}

/// The configuration cannot reject a misspelled domain, because it may be added at run time.
fn unknown_domains(webhook: &Webhook, node: &Node) -> Vec<Finding> {
    let listed = webhook.domains.iter().flatten();
    listed
        .filter(|domain| !node.router.is_ours(domain.as_str()))
        .map(|domain| {
            let seen = format!("{} lists {domain}, which is not served", webhook.name);
            Finding::warning(
                CHECK,
                seen,
                "add the domain, or correct the webhook's domains",
            )
        })
        .collect()
}

async fn check(webhook: &Webhook, events: Option<&Events>) -> Finding {
    let subject = format!("{} at {}", webhook.name, webhook.url);
    let probe = match WebhookEndpoint::new(webhook, TIMEOUT) {
        Ok(endpoint) => endpoint.probe().await,
        Err(error) => Err(error),
    };
    if let Err(error) = probe {
        let advice = "start the receiver, or correct the webhook's url, secret or ca; \
                      durable events remain in the outbox";
        return Finding::failed(CHECK, format!("{subject}: {error}"), advice);
    }
    if let Some(trouble) = events.and_then(|events| events.webhook_trouble(&webhook.name)) {
        let seen = format!("{subject} responds, but the last delivery failed: {trouble}");
        let advice = "check the receiver's log; a retry can take up to five minutes";
        return Finding::warning(CHECK, seen, advice);
    }
    if webhook.url.is_unprotected() {
        let seen = format!("{subject} receives events without TLS");
        return Finding::warning(CHECK, seen, "use https, unless the network is trusted");
    }
    let result = match webhook.format {
        WebhookFormat::Meerkat => "accepts a signed request",
        WebhookFormat::Mongooseim => "responds",
    };
    Finding::ok(CHECK, format!("{subject} {result}"))
}
