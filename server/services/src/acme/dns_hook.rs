//! TXT records for DNS-01, created by a web service that speaks the protocol of lego's `httpreq`
//! provider.
//!
//! ```text
//! POST HOOK/present   {"fqdn": "_acme-challenge.example.org.", "value": "..."}
//! POST HOOK/cleanup   the same
//! ```

use std::time::Duration;

use hyper::Request;
use hyper::header::{AUTHORIZATION, CONTENT_TYPE};
use meerkat_base::percent;
use meerkat_config::Secret;
use meerkat_net::dns::Zone;
use meerkat_net::http_client::{HttpClient, HttpError, basic_authorization};
use serde_json::json;
use tokio::time::{Instant, sleep};

const PROPAGATION_TIMEOUT: Duration = Duration::from_mins(2);
/// The fixed propagation delay that applies if this server cannot query DNS.
const BLIND_WAIT: Duration = Duration::from_secs(20);
const POLL_INTERVAL: Duration = Duration::from_secs(1);

pub struct DnsHook<'a> {
    pub url: &'a Secret,
    pub http: &'a HttpClient,
    pub zone: Zone,
}

pub struct TextRecord {
    name: String,
    value: String,
}

impl DnsHook<'_> {
    /// Follows CNAME records as the CA does, so that the challenge can be delegated to another
    /// zone.
    pub async fn record(&self, domain: &str, value: String) -> TextRecord {
        TextRecord {
            name: self
                .zone
                .canonical_name(&format!("_acme-challenge.{domain}"))
                .await,
            value,
        }
    }

    pub async fn present(&self, record: &TextRecord) -> Result<(), HttpError> {
        self.post("present", record).await
    }

    pub async fn clean_up(&self, record: &TextRecord) {
        if let Err(error) = self.post("cleanup", record).await {
            tracing::warn!(%error, name = record.name, "failed to delete an ACME TXT record");
        }
    }

    /// Waits until the records are visible. A timeout is not an error, because the CA may see
    /// records that this server does not.
    pub async fn await_propagation(&self, records: &[TextRecord]) {
        let started = Instant::now();
        for record in records {
            loop {
                let limit = match self.zone.has_text(&record.name, &record.value).await {
                    Ok(true) => break,
                    Ok(false) => PROPAGATION_TIMEOUT,
                    Err(_) => BLIND_WAIT,
                };
                if started.elapsed() >= limit {
                    return tracing::warn!(
                        name = record.name,
                        "an ACME TXT record is not visible yet; validating anyway"
                    );
                }
                sleep(POLL_INTERVAL).await;
            }
        }
    }

    async fn post(&self, action: &str, record: &TextRecord) -> Result<(), HttpError> {
        let (base, authorization) = split_credentials(self.url.reveal());
        let mut request =
            Request::post(format!("{base}/{action}")).header(CONTENT_TYPE, "application/json");
        if let Some(authorization) = authorization {
            request = request.header(AUTHORIZATION, authorization);
        }
        let body = json!({ "fqdn": format!("{}.", record.name), "value": record.value });
        self.http
            .send(request, body.to_string().into())
            .await
            .map(drop)
    }
}

/// Returns the URL without user and password, and their Authorization header (RFC 7617).
fn split_credentials(url: &str) -> (String, Option<String>) {
    let url = url.trim_end_matches('/');
    let parts = url
        .split_once("://")
        .and_then(|(scheme, rest)| Some((scheme, rest.rsplit_once('@')?)));
    let Some((scheme, (credentials, host_part))) = parts else {
        return (url.to_owned(), None);
    };
    let credentials = percent::decode(credentials).unwrap_or_else(|| credentials.to_owned());
    (
        format!("{scheme}://{host_part}"),
        Some(basic_authorization(&credentials)),
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn credentials_move_from_the_url_to_a_header() {
        assert_eq!(
            split_credentials("http://hook.test/acme/"),
            ("http://hook.test/acme".to_owned(), None)
        );
        let basic = Some("Basic QWxhZGRpbjpvcGVuIHNlc2FtZQ==".to_owned());
        assert_eq!(
            split_credentials("https://Aladdin:open%20sesame@hook.test"),
            ("https://hook.test".to_owned(), basic)
        );
    }
}
