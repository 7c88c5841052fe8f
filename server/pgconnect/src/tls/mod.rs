//! libpq's TLS parameters, and the configurations of sqlx and of the relay that follow from them.

mod encrypted_key;
mod files;
mod verifier;

use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use meerkat_net::tls::{CertificateErrorKind, RevocationList, TrustedCas, pem};
use rustls::client::ResolvesClientCert;
use rustls::sign::CertifiedKey;
use rustls::version::{TLS12, TLS13};
use rustls::{ClientConfig, SignatureScheme, SupportedProtocolVersion};
use sqlx::postgres::{PgConnectOptions, PgSslMode};

use crate::UrlError;
use crate::url::Environment;
use crate::url::parameters::Parameters;
pub use files::TlsFiles;
use files::{FileSources, PemSource};
use verifier::LibpqVerifier;

/// The values of `sslmode`, from the weakest to the strongest.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum TlsMode {
    Disable,
    Allow,
    Prefer,
    Require,
    VerifyCa,
    VerifyFull,
}

pub struct TlsSettings {
    pub mode: TlsMode,
    /// The handshake begins without an SSLRequest (`sslnegotiation=direct`).
    pub is_direct: bool,
    /// The server must ask for the client certificate (`sslcertmode=require`).
    pub requires_client_certificate: bool,
    sends_name: bool,
    versions: Vec<&'static SupportedProtocolVersion>,
    sources: FileSources,
}

/// The reason why TLS could not be set up.
#[derive(Debug, thiserror::Error)]
pub enum TlsError {
    #[error("the server does not support TLS")]
    NotOffered,
    #[error("{} ({parameter}) {source}", file.display())]
    File {
        parameter: &'static str,
        file: PathBuf,
        source: CertificateErrorKind,
    },
    #[error("sslcrl or sslcrldir has a damaged revocation list")]
    DamagedList,
    #[error("sslcert needs its private key in sslkey")]
    MissingKey,
    #[error("sslnegotiation=direct needs PostgreSQL 17 or newer")]
    DirectNotAccepted,
    #[error("{0}")]
    Setup(#[from] rustls::Error),
}

/// Presents the client certificate, and records that the server asked for it.
#[derive(Debug)]
pub struct ClientIdentity {
    key: Option<Arc<CertifiedKey>>,
    was_sent: AtomicBool,
}

impl TlsSettings {
    pub fn new(
        parameters: &mut Parameters,
        environment: &Environment,
    ) -> Result<TlsSettings, UrlError> {
        let mode = mode(parameters)?;
        let negotiations = [("postgres", false), ("direct", true)];
        let is_direct = parameters.choice("sslnegotiation", &negotiations)? == Some(true);
        if is_direct && mode < TlsMode::Require {
            return Err(UrlError::Conflict(
                "sslnegotiation=direct needs sslmode=require or stronger",
            ));
        }
        let certificate_modes = [
            ("disable", None),
            ("allow", Some(false)),
            ("require", Some(true)),
        ];
        let requires_certificate = parameters.choice("sslcertmode", &certificate_modes)?;
        let requires_certificate = requires_certificate.unwrap_or(Some(false));
        let sources = match mode {
            TlsMode::Disable => FileSources::default(),
            _ => FileSources::new(parameters, environment, requires_certificate.is_some()),
        };
        // A CA protects nothing if an impostor can decline TLS.
        let mode = match mode {
            TlsMode::Prefer if sources.has_roots() => TlsMode::Require,
            mode => mode,
        };
        Ok(TlsSettings {
            mode,
            is_direct,
            requires_client_certificate: requires_certificate == Some(true),
            sends_name: parameters
                .get("sslsni")
                .is_none_or(|value| value.starts_with('1')),
            versions: versions(parameters)?,
            sources,
        })
    }

    /// Adds TLS to sqlx's options. Returns `None` if sqlx lacks a feature that the URL asks for.
    pub fn for_driver(
        &self,
        files: &TlsFiles,
        options: PgConnectOptions,
    ) -> Option<PgConnectOptions> {
        // sqlx takes each certificate of `sslrootcert` for an unrestricted CA that never expires.
        if !files.roots.is_empty()
            || self.is_direct
            || !self.sends_name
            || self.versions.len() < 2
            || !files.revocation_lists.is_empty()
        {
            return None;
        }
        // sqlx reads these variables itself, and its options cannot be unset.
        let is_set = |variable| std::env::var_os(variable).is_some();
        if files.identity.is_none() && ["PGSSLCERT", "PGSSLKEY"].into_iter().any(is_set) {
            return None;
        }
        // sqlx always trusts the system's CAs too, from which anyone can get a certificate for
        // another name. Its `verify-ca` is therefore never safe.
        let mode = match self.mode {
            _ if self.verifies(files) => PgSslMode::VerifyFull,
            TlsMode::Prefer => PgSslMode::Prefer,
            _ => PgSslMode::Require,
        };
        // This replaces the file that sqlx would take from PGSSLROOTCERT.
        let options = options.ssl_mode(mode).ssl_root_cert_from_pem(Vec::new());
        Some(match &files.identity {
            Some((chain, key)) => options
                .ssl_client_cert_from_pem(pem::encode_certificates(chain))
                .ssl_client_key_from_pem(pem::encode_key(key)),
            None => options,
        })
    }

    pub fn for_relay(
        &self,
        files: TlsFiles,
    ) -> Result<(ClientConfig, Arc<ClientIdentity>), TlsError> {
        let provider = Arc::new(rustls::crypto::aws_lc_rs::default_provider());
        let lists = &files.revocation_lists;
        let parsed = lists.iter().map(|der| Some(RevocationList::parse(der)?.0));
        let parsed: Vec<_> = parsed.collect::<Option<_>>().ok_or(TlsError::DamagedList)?;
        let verifier = LibpqVerifier {
            verifies: self.verifies(&files),
            checks_name: self.mode == TlsMode::VerifyFull,
            roots: (!files.roots.is_empty()).then(|| TrustedCas::new(files.roots)),
            revocation_lists: (!parsed.is_empty()).then_some(parsed),
            signatures: meerkat_net::tls::AnyCertificate(provider.clone()),
        };
        // rustls's own constructor rejects a certificate of X.509 version 1.
        let certified = |(chain, key)| -> Result<_, TlsError> {
            let key = provider.key_provider.load_private_key(key)?;
            Ok(Arc::new(CertifiedKey::new(chain, key)))
        };
        let identity = Arc::new(ClientIdentity {
            key: files.identity.map(certified).transpose()?,
            was_sent: AtomicBool::new(false),
        });
        let mut config = ClientConfig::builder_with_provider(provider.clone())
            .with_protocol_versions(&self.versions)?
            .dangerous()
            .with_custom_certificate_verifier(Arc::new(verifier))
            .with_client_cert_resolver(identity.clone());
        config.enable_sni = self.sends_name;
        if self.is_direct {
            config.alpn_protocols = vec![b"postgresql".to_vec()];
        }
        Ok((config, identity))
    }

    /// libpq verifies the certificate in every mode if a root certificate file exists.
    fn verifies(&self, files: &TlsFiles) -> bool {
        self.mode >= TlsMode::VerifyCa || !files.roots.is_empty()
    }
}

impl TlsError {
    pub fn is_not_offered(error: &sqlx::Error) -> bool {
        matches!(error, sqlx::Error::Tls(error) if matches!(error.downcast_ref(), Some(TlsError::NotOffered)))
    }

    fn of_file(source: &PemSource, error: CertificateErrorKind) -> TlsError {
        TlsError::File {
            parameter: source.parameter,
            file: source.name(),
            source: error,
        }
    }
}

impl From<TlsError> for sqlx::Error {
    fn from(error: TlsError) -> sqlx::Error {
        sqlx::Error::Tls(Box::new(error))
    }
}

impl ClientIdentity {
    pub fn was_sent(&self) -> bool {
        self.was_sent.load(Ordering::Relaxed)
    }
}

impl ResolvesClientCert for ClientIdentity {
    fn resolve(&self, _: &[&[u8]], _: &[SignatureScheme]) -> Option<Arc<CertifiedKey>> {
        self.was_sent.store(self.key.is_some(), Ordering::Relaxed);
        self.key.clone()
    }

    fn has_certs(&self) -> bool {
        self.key.is_some()
    }
}

fn mode(parameters: &Parameters) -> Result<TlsMode, UrlError> {
    let modes = [
        ("disable", TlsMode::Disable),
        ("allow", TlsMode::Allow),
        ("prefer", TlsMode::Prefer),
        ("require", TlsMode::Require),
        ("verify-ca", TlsMode::VerifyCa),
        ("verify-full", TlsMode::VerifyFull),
    ];
    let is_required = parameters
        .get("requiressl")
        .is_some_and(|value| value.starts_with('1'));
    let mode = parameters.choice("sslmode", &modes)?;
    let mode = mode.or(is_required.then_some(TlsMode::Require));
    match (parameters.get("sslrootcert"), mode) {
        (Some(files::SYSTEM), None | Some(TlsMode::VerifyFull)) => Ok(TlsMode::VerifyFull),
        (Some(files::SYSTEM), Some(_)) => Err(UrlError::Conflict(
            "sslrootcert=system needs sslmode=verify-full",
        )),
        (Some(_), None) => Ok(TlsMode::VerifyFull),
        (_, mode) => Ok(mode.unwrap_or(TlsMode::Prefer)),
    }
}

fn versions(parameters: &Parameters) -> Result<Vec<&'static SupportedProtocolVersion>, UrlError> {
    let minor = |parameter| match parameters.get(parameter) {
        Some(_) => parameters.choice(
            parameter,
            &[("TLSv1", 0), ("TLSv1.1", 1), ("TLSv1.2", 2), ("TLSv1.3", 3)],
        ),
        None => Ok(None),
    };
    let lowest = minor("ssl_min_protocol_version")?.unwrap_or(2);
    let highest = minor("ssl_max_protocol_version")?.unwrap_or(3);
    let mut versions = vec![(3, &TLS13), (2, &TLS12)];
    versions.retain(|(minor, _)| (lowest..=highest).contains(minor));
    if versions.is_empty() {
        return Err(UrlError::Conflict(
            "ssl_min_protocol_version and ssl_max_protocol_version allow neither TLS 1.2 nor 1.3",
        ));
    }
    Ok(versions.into_iter().map(|(_, version)| version).collect())
}
