//! The HTTP client of the AWS SDK. HTTPS requests use the certificate verifier and the proxy of the
//! other clients: the SDK's own would take each certificate of a CA file for an unrestricted CA.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};
use std::sync::Arc;
use std::time::Duration;

use aws_sdk_s3::primitives::SdkBody;
use aws_smithy_http_client::Builder;
use aws_smithy_http_client::tls::Provider;
use aws_smithy_http_client::tls::rustls_provider::CryptoMode;
use aws_smithy_runtime_api::client::dns::{DnsFuture, ResolveDns, ResolveDnsError};
use aws_smithy_runtime_api::client::http::{
    HttpClient, HttpConnector, HttpConnectorFuture, SharedHttpClient, SharedHttpConnector,
    http_client_fn,
};
use aws_smithy_runtime_api::client::orchestrator::{HttpRequest, HttpResponse};
use aws_smithy_runtime_api::client::result::ConnectorError;
use meerkat_config::is_localhost_name;
use meerkat_net::http_client::streaming::StreamingClient;
use meerkat_net::tls::{ServerVerifier, TrustedCas};

/// Idle connections are closed before S3 closes them, so that no request uses one that is being
/// closed.
const IDLE: Duration = Duration::from_secs(4);

/// Builds a client that trusts `cas` beside the system's CAs. `limit` applies to connecting.
pub fn http_client(
    cas: Option<TrustedCas>,
    limit: Duration,
) -> Result<SharedHttpClient, rustls::Error> {
    let tls = ServerVerifier::new(cas).with_system().into_config()?;
    let https = Arc::new(StreamingClient::new(tls, limit, IDLE));
    let plain = Builder::new()
        .pool_idle_timeout(IDLE)
        .tls_provider(Provider::rustls(CryptoMode::AwsLc))
        .build_with_resolver(Resolver);
    Ok(http_client_fn(move |settings, components| {
        SharedHttpConnector::new(ByScheme {
            https: https.clone(),
            plain: plain.http_connector(settings, components),
        })
    }))
}

struct ByScheme {
    https: Arc<StreamingClient<SdkBody>>,
    /// Keeps the short timeouts of the credential endpoints of instances and containers.
    plain: SharedHttpConnector,
}

impl HttpConnector for ByScheme {
    fn call(&self, request: HttpRequest) -> HttpConnectorFuture {
        if request.uri().starts_with("http://") {
            return self.plain.call(request);
        }
        let sending = request.try_into_http1x().map(|it| self.https.send(it));
        HttpConnectorFuture::new(async move {
            let sending = sending.map_err(|error| ConnectorError::user(error.into()))?;
            let response = sending.await.map_err(ConnectorError::io)?;
            HttpResponse::try_from(response.map(SdkBody::from_body_1_x))
                .map_err(|error| ConnectorError::other(error.into(), None))
        })
    }
}

impl std::fmt::Debug for ByScheme {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("ByScheme")
    }
}

/// The system resolver, except that names under `localhost` resolve to loopback (RFC 6761
/// section 6.3). Not every system does that, and the bucket host names of a local server need it.
#[derive(Debug, Clone)]
struct Resolver;

impl ResolveDns for Resolver {
    fn resolve_dns<'a>(&'a self, name: &'a str) -> DnsFuture<'a> {
        let bare = name.trim_end_matches('.').to_ascii_lowercase();
        if is_localhost_name(&bare) {
            return DnsFuture::ready(Ok(vec![
                Ipv4Addr::LOCALHOST.into(),
                Ipv6Addr::LOCALHOST.into(),
            ]));
        }
        DnsFuture::new(async move {
            let found = tokio::net::lookup_host((name, 0))
                .await
                .map_err(ResolveDnsError::new)?;
            Ok(found.map(|address| address.ip()).collect::<Vec<IpAddr>>())
        })
    }
}
