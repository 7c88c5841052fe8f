//! OpenID Connect Discovery.

use std::sync::Arc;
use std::time::Duration;

use serde::Deserialize;
use tokio::time::Instant;

use super::Oidc;
use super::error::Outage;

const LIFETIME: Duration = Duration::from_mins(10);

/// Section 3.
#[derive(Deserialize)]
pub struct Metadata {
    pub issuer: String,
    pub authorization_endpoint: String,
    pub token_endpoint: String,
    pub jwks_uri: String,
    pub userinfo_endpoint: Option<String>,
    pub scopes_supported: Option<Vec<String>>,
    #[serde(default)]
    pub token_endpoint_auth_methods_supported: Vec<String>,
}

impl Oidc {
    /// Returns the provider's metadata. The last one stays in use during an outage.
    pub(super) async fn metadata(&self) -> Result<Arc<Metadata>, Outage> {
        let mut cached = self.metadata.lock().await;
        let metadata = match &*cached {
            Some((known, time)) if time.elapsed() < LIFETIME => return Ok(known.clone()),
            Some((known, _)) => self.refresh().await.unwrap_or_else(|_| known.clone()),
            None => self.refresh().await?,
        };
        *cached = Some((metadata.clone(), Instant::now()));
        Ok(metadata)
    }

    async fn refresh(&self) -> Result<Arc<Metadata>, Outage> {
        let outcome = self.discover().await;
        if self.discoveries.record(outcome.is_err()) {
            match &outcome {
                Err(error) => tracing::warn!(%error, "failed to refresh the provider's metadata"),
                Ok(_) => tracing::info!("refreshed the provider's metadata"),
            }
        }
        outcome.map(Arc::new)
    }

    /// Fetches the metadata. Nextcloud's documented setup serves it through a redirect.
    pub(super) async fn discover(&self) -> Result<Metadata, Outage> {
        let url = self.settings.discovery_url().unwrap_or_default();
        let document = self.client.document(&url).await;
        let document = document.map_err(|error| Outage::Discovery(url.clone(), error))?;
        let metadata: Metadata =
            serde_json::from_slice(&document.body).map_err(|error| Outage::Metadata(url, error))?;
        // Section 4.3.
        if !self.settings.is_issuer(&metadata.issuer) {
            return Err(Outage::Issuer(metadata.issuer));
        }
        Ok(metadata)
    }
}
