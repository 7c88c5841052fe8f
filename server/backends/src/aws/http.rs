//! The HTTP client of the AWS SDK: rustls on aws-lc.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};
use std::time::Duration;

use aws_smithy_http_client::tls::rustls_provider::CryptoMode;
use aws_smithy_http_client::tls::{Provider, TlsContext, TrustStore};
use aws_smithy_http_client::{Builder, HttpClientError};
use aws_smithy_runtime_api::client::dns::{DnsFuture, ResolveDns, ResolveDnsError};
use aws_smithy_runtime_api::client::http::SharedHttpClient;

/// Idle connections are closed before S3 closes them, so that no request uses one that is being
/// closed.
const IDLE: Duration = Duration::from_secs(4);

/// The failure to build the client.
#[derive(Debug, thiserror::Error)]
#[error("failed to set up TLS for the AWS SDK: {0}")]
pub struct TlsSetupError(#[from] HttpClientError);

/// Builds the client. `authorities` holds valid PEM CA certificates to trust in addition to the
/// system's.
pub fn http_client(authorities: Option<Vec<u8>>) -> Result<SharedHttpClient, TlsSetupError> {
    let mut trusted = TrustStore::default();
    if let Some(authorities) = authorities {
        trusted = trusted.with_pem_certificate(authorities);
    }
    let tls = TlsContext::builder().with_trust_store(trusted).build()?;
    let builder = Builder::new()
        .pool_idle_timeout(IDLE)
        .tls_provider(Provider::rustls(CryptoMode::AwsLc));
    Ok(builder.tls_context(tls).build_with_resolver(Resolver))
}

/// The system resolver, except that names under `localhost` resolve to loopback (RFC 6761
/// section 6.3). Not every system does that, and the bucket host names of a local server need it.
#[derive(Debug, Clone)]
struct Resolver;

impl ResolveDns for Resolver {
    fn resolve_dns<'a>(&'a self, name: &'a str) -> DnsFuture<'a> {
        let bare = name.trim_end_matches('.').to_ascii_lowercase();
        if bare == "localhost" || bare.ends_with(".localhost") {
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
