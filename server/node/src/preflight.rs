//! Parses the files of a configuration before a restart, while the server can still refuse it.
//!
//! The checks call the constructors that startup calls, so that both accept the same files. If you
//! add a component that parses a file at startup, add it here too.

use std::path::Path;
use std::sync::Arc;

use arc_swap::ArcSwap;
use meerkat_base::time::Clock;
use meerkat_config::Config;
use meerkat_modules::filter::MessageFilter;
use meerkat_modules::push::gateway::{Gateway, webpush};
use meerkat_net::http_client;
use meerkat_net::tls::{Tls, TrustStore};
use meerkat_services::accounts::external;
use meerkat_telemetry::metrics::Metrics;
use meerkat_telemetry::otlp::Collector;

use super::{StartError, wiring};

/// Returns the error with which a configured file would fail the next start. Performs blocking I/O.
pub fn check_file_contents(mut config: Config, data_dir: &Path) -> Result<(), StartError> {
    meerkat_backends::resolve_paths(&mut config, data_dir.to_owned());
    check_certificates(&config, data_dir)?;
    check_backends(&config, data_dir)?;
    check_http_clients(config)
}

fn check_certificates(config: &Config, data_dir: &Path) -> Result<(), StartError> {
    // Without configured certificates, `Tls::start` would write a self-signed one.
    if !config.tls.certificates.is_empty() {
        Tls::start(&config.tls, &config.general.hosts, data_dir, [0; 32])
            .map_err(StartError::Certificates)?;
    }
    TrustStore::new(config.s2s.ca.as_deref()).map_err(StartError::Authorities)?;
    if let Some(cluster) = wiring::plan(config, data_dir)?.cluster {
        meerkat_membership::check_credentials(&cluster, config.cluster.listen)
            .map_err(StartError::Cluster)?;
    }
    Ok(())
}

fn check_backends(config: &Config, data_dir: &Path) -> Result<(), StartError> {
    // These clients are dropped at once, and must not report to the node's metrics.
    let metrics = Arc::new(Metrics::default());
    meerkat_backends::backend(config, data_dir).check_settings()?;
    meerkat_backends::check_cache_settings(config, metrics.clone())?;
    meerkat_backends::open_blobs(config, data_dir, metrics.clone())?;
    meerkat_backends::open_events(config, metrics).map_err(StartError::Events)?;
    meerkat_backends::open_authenticators(config, external::REQUEST_TIMEOUT)
        .map_err(StartError::Authenticator)?;
    Ok(())
}

fn check_http_clients(config: Config) -> Result<(), StartError> {
    Collector::of(&config.tracing).map_err(StartError::Tracing)?;
    for webhook in &config.webhook {
        let name = webhook.name.clone();
        http_client::tls_config(webhook.ca.as_deref())
            .map_err(|source| StartError::Webhook { name, source })?;
    }
    Gateway::new(&config.modules.push, &webpush::new_key(), Clock::System)
        .map_err(StartError::PushGateway)?;
    MessageFilter::new(&Arc::new(ArcSwap::from_pointee(config))).map_err(StartError::Filter)?;
    Ok(())
}
