//! The certificates, the key and the revocation lists that a URL names, or that libpq finds in
//! `~/.postgresql`.

use std::io;
use std::path::PathBuf;

use meerkat_net::tls::{CertificateErrorKind, pem};
use rustls::pki_types::{CertificateDer, PrivateKeyDer};

use super::{TlsError, TlsSettings, encrypted_key};
use crate::UrlWarning;
use crate::url::parameters::Parameters;
use crate::url::{Environment, default_file};

/// The value of `sslrootcert` that selects the system's CAs.
pub const SYSTEM: &str = "system";

#[derive(Default)]
pub struct FileSources {
    roots: Option<PemSource>,
    certificate: Option<PemSource>,
    key: Option<PemSource>,
    key_password: Option<String>,
    revocation_list: Option<PemSource>,
    revocation_directory: Option<PemSource>,
}

/// The value of a parameter that names a file.
pub struct PemSource {
    pub parameter: &'static str,
    /// A path, or the PEM text itself, which sqlx accepts in environment variables.
    value: String,
    /// The connection continues without the file if it does not exist.
    is_optional: bool,
}

/// The contents of the files at one moment.
pub struct TlsFiles {
    pub roots: Vec<CertificateDer<'static>>,
    pub identity: Option<(Vec<CertificateDer<'static>>, PrivateKeyDer<'static>)>,
    /// In DER.
    pub revocation_lists: Vec<Vec<u8>>,
}

impl FileSources {
    pub fn new(
        parameters: &mut Parameters,
        environment: &Environment,
        sends_certificate: bool,
    ) -> FileSources {
        let key_password = parameters.get("sslpassword").map(str::to_owned);
        let has_directory = parameters.get("sslcrldir").is_some();
        let mut source = |parameter, default: Option<&str>, is_optional| {
            let default = || default_file(&format!(".postgresql/{}", default?), environment);
            let value = match parameters.get(parameter) {
                Some(SYSTEM) if parameter == "sslrootcert" => return None,
                Some(value) => value.to_owned(),
                None => default()?.to_str()?.to_owned(),
            };
            let source = PemSource {
                parameter,
                value,
                is_optional,
            };
            if source.is_skipped() {
                let file = source.name();
                parameters
                    .warnings
                    .push(UrlWarning::MissingFile { parameter, file });
            }
            Some(source)
        };
        FileSources {
            roots: source("sslrootcert", Some("root.crt"), false),
            certificate: sends_certificate
                .then(|| source("sslcert", Some("postgresql.crt"), true))
                .flatten(),
            key: source("sslkey", Some("postgresql.key"), false),
            key_password,
            revocation_list: source("sslcrl", (!has_directory).then_some("root.crl"), false),
            revocation_directory: source("sslcrldir", None, false),
        }
    }

    pub fn has_roots(&self) -> bool {
        used(&self.roots).is_some()
    }

    fn identity(
        &self,
    ) -> Result<Option<(Vec<CertificateDer<'static>>, PrivateKeyDer<'static>)>, TlsError> {
        let Some(certificate) = used(&self.certificate) else {
            return Ok(None);
        };
        let chain = certificate.parse(pem::certificates)?;
        let key = self.key.as_ref().ok_or(TlsError::MissingKey)?;
        let key = key.parse(
            |bytes| match (pem::private_key(bytes), &self.key_password) {
                (Err(CertificateErrorKind::EncryptedKey), Some(password)) => {
                    encrypted_key::decrypt(bytes, password)
                }
                // libpq also reads DER, the format of the JDBC driver's keys.
                (Err(CertificateErrorKind::Binary), _) => PrivateKeyDer::try_from(bytes.to_vec())
                    .map_err(|_| CertificateErrorKind::Binary),
                (key, _) => key,
            },
        )?;
        Ok(Some((chain, key)))
    }

    fn revocation_lists(&self) -> Result<Vec<Vec<u8>>, TlsError> {
        let parse = |bytes: &[u8]| pem::decode_all(bytes, "X509 CRL");
        let mut lists = Vec::new();
        if let Some(file) = used(&self.revocation_list) {
            lists = file.parse(|bytes| match parse(bytes)? {
                lists if lists.is_empty() => Err(CertificateErrorKind::NotPem(
                    "it has no X509 CRL section".into(),
                )),
                lists => Ok(lists),
            })?;
        }
        if let Some(directory) = used(&self.revocation_directory) {
            let failed = |error| TlsError::of_file(directory, error);
            let entries = std::fs::read_dir(&directory.value)
                .and_then(Iterator::collect::<io::Result<Vec<_>>>);
            for entry in entries.map_err(|error| failed(CertificateErrorKind::Unreadable(error)))? {
                if !entry.path().is_dir() {
                    let bytes = pem::read_bundle(&entry.path()).map_err(failed)?;
                    lists.extend(parse(&bytes).map_err(failed)?);
                }
            }
        }
        Ok(lists)
    }
}

impl TlsFiles {
    /// Reads the files that verify the server. Unlike the client's key, any user may read them.
    pub fn check_trust(settings: &TlsSettings) -> Result<(), TlsError> {
        if let Some(roots) = &settings.sources.roots {
            roots.parse(pem::certificates)?;
        }
        settings.sources.revocation_lists().map(drop)
    }

    pub fn read(settings: &TlsSettings) -> Result<TlsFiles, TlsError> {
        let sources = &settings.sources;
        let roots = used(&sources.roots).map(|roots| roots.parse(pem::certificates));
        Ok(TlsFiles {
            roots: roots.transpose()?.unwrap_or_default(),
            identity: sources.identity()?,
            revocation_lists: sources.revocation_lists()?,
        })
    }
}

impl PemSource {
    /// Returns the path for a message, which must not contain a key.
    pub fn name(&self) -> PathBuf {
        PathBuf::from(if self.is_text() {
            "the PEM text"
        } else {
            &self.value
        })
    }

    fn is_text(&self) -> bool {
        self.value.contains("-----BEGIN")
    }

    /// A file that may exist but cannot be examined is not skipped, so reading it fails.
    fn is_skipped(&self) -> bool {
        self.is_optional && !self.is_text() && matches!(self.name().try_exists(), Ok(false))
    }

    fn parse<T>(
        &self,
        parse: impl FnOnce(&[u8]) -> Result<T, CertificateErrorKind>,
    ) -> Result<T, TlsError> {
        let parsed = if self.is_text() {
            parse(self.value.as_bytes())
        } else {
            pem::read_bundle(&self.name()).and_then(|bytes| parse(&bytes))
        };
        parsed.map_err(|error| TlsError::of_file(self, error))
    }
}

fn used(source: &Option<PemSource>) -> Option<&PemSource> {
    source.as_ref().filter(|source| !source.is_skipped())
}
