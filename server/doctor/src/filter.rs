//! Checks that the message filter's service responds.

use std::time::Duration;

use axum::body::Bytes;
use axum::http::{Method, Request};
use meerkat_base::finding::Finding;
use meerkat_config::{Filter, FilterCheck, FilterFallback};
use meerkat_net::http_client::{HttpClient, HttpError};

const CHECK: &str = "message filter";
const TIMEOUT: Duration = Duration::from_secs(5);

/// Returns no finding if no filter is configured. The URL may hold a secret, so it is not shown.
pub(super) async fn diagnose(settings: &Filter) -> Option<Finding> {
    let url = settings.url.as_ref()?;
    let Err(error) = probe(url.reveal(), settings).await else {
        return Some(Finding::ok(
            CHECK,
            "the service at modules.filter.url responds",
        ));
    };
    let has_other_checks = settings.checks != [FilterCheck::Message];
    let effect = match settings.on_failure {
        FilterFallback::Allow if has_other_checks => {
            "all actions in modules.filter.checks are allowed"
        }
        FilterFallback::Reject if has_other_checks => {
            "all actions in modules.filter.checks are rejected"
        }
        FilterFallback::Allow => "messages are delivered unchecked",
        FilterFallback::Reject => "all messages are rejected",
    };
    Some(Finding::failed(
        CHECK,
        format!("the service is unavailable, so {effect}: {error}"),
        "start the service, or correct modules.filter.url or modules.filter.ca",
    ))
}

/// Sends `OPTIONS`, because the service might record or bill an invented message. It need not
/// support that method, so only the errors of a gateway in front of it count.
async fn probe(url: &str, settings: &Filter) -> Result<(), HttpError> {
    let client = HttpClient::new(settings.ca.as_deref(), TIMEOUT)?;
    let head = Request::builder().method(Method::OPTIONS).uri(url);
    let (status, _) = client.exchange(head, Bytes::new(), 0).await?;
    match status.as_u16() {
        502..=504 => Err(HttpError::Status(status)),
        _ => Ok(()),
    }
}
