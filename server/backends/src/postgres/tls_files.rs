//! The PEM files that a PostgreSQL URL names.
//!
//! sqlx reads them again for every connection, so a renewed certificate needs no restart. A file
//! that its parser would misread is passed to it as clean text instead.

use std::path::PathBuf;

use meerkat_net::tls::pem::{self, PemContent};
use meerkat_storage::StoreError;
use rustls_pki_types::pem::PemObject;
use rustls_pki_types::{CertificateDer, PrivateKeyDer};
use sqlx::postgres::{PgConnectOptions, PgSslMode};
use sqlx_core::Url;

pub fn repair(mut options: PgConnectOptions, url: &str) -> Result<PgConnectOptions, StoreError> {
    let Ok(url) = url.parse::<Url>() else {
        return Ok(options);
    };
    // A file that is not used is not an error.
    let verifies = match options.get_ssl_mode() {
        PgSslMode::Disable => return Ok(options),
        mode => matches!(mode, PgSslMode::VerifyCa | PgSslMode::VerifyFull),
    };
    let names = ["sslrootcert", "ssl-root-cert", "ssl-ca"];
    if verifies
        && let Some(text) = repaired(&url, &names, "PGSSLROOTCERT", PemContent::Certificates)?
    {
        options = options.ssl_root_cert_from_pem(text.into_bytes());
    }
    if let Some(text) = repaired(
        &url,
        &["sslcert", "ssl-cert"],
        "PGSSLCERT",
        PemContent::Certificates,
    )? {
        options = options.ssl_client_cert_from_pem(text);
    }
    if let Some(text) = repaired(
        &url,
        &["sslkey", "ssl-key"],
        "PGSSLKEY",
        PemContent::PrivateKey,
    )? {
        options = options.ssl_client_key_from_pem(text);
    }
    Ok(options)
}

/// Returns the cleaned text of a file, or `None` if the file is missing or empty, or sqlx reads it
/// correctly.
fn repaired(
    url: &Url,
    names: &[&str],
    variable: &str,
    content: PemContent,
) -> Result<Option<String>, StoreError> {
    let named = url
        .query_pairs()
        .filter(|(name, _)| names.contains(&&**name))
        .last();
    let file = named
        .map(|(_, file)| PathBuf::from(&*file))
        .or_else(|| std::env::var_os(variable).map(PathBuf::from));
    let Some(file) = file.filter(|file| {
        file.metadata()
            .is_ok_and(|file| file.is_file() && file.len() > 0)
    }) else {
        return Ok(None);
    };
    let clean = pem::read_clean(&file, content).map_err(|fault| {
        StoreError::Unavailable(format!(
            "{} ({} of storage.postgres.url) {fault}",
            file.display(),
            names[0]
        ))
    })?;
    let is_read_alike = std::fs::read(&file).is_ok_and(|bytes| match content {
        PemContent::Certificates => {
            let parse = |text| {
                CertificateDer::pem_slice_iter(text)
                    .collect::<Result<Vec<_>, _>>()
                    .ok()
            };
            parse(bytes.as_slice()) == parse(clean.as_bytes())
        }
        PemContent::PrivateKey => {
            PrivateKeyDer::from_pem_slice(&bytes).ok()
                == PrivateKeyDer::from_pem_slice(clean.as_bytes()).ok()
        }
    });
    Ok((!is_read_alike).then_some(clean))
}
