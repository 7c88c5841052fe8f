//! Authentication to the brokers: a client certificate, SASL, or both.

use std::path::{Path, PathBuf};

use meerkat_config::{KafkaSasl, Secret};
use meerkat_net::tls::pem::{self, PemContent};
use rdkafka::ClientConfig;

use super::SetupError;
use super::token::TokenSource;

#[derive(Debug, Clone)]
pub enum Sasl {
    /// PLAIN or SCRAM.
    Password {
        mechanism: &'static str,
        username: String,
        password: Secret,
    },
    /// OAUTHBEARER (RFC 7628).
    Token(TokenSource),
}

/// The files of a client certificate.
#[derive(Debug, Clone)]
pub struct ClientCertificate {
    pub certificate: PathBuf,
    pub key: PathBuf,
}

impl Sasl {
    /// Returns the configured mechanism, if any. Configuration validation ensures that no setting
    /// is missing.
    pub fn configured(settings: &meerkat_config::Kafka) -> Option<Sasl> {
        Some(match settings.sasl? {
            KafkaSasl::OauthBearer => Sasl::Token(match &settings.oauth.token_path {
                Some(file) => TokenSource::File(file.clone()),
                None => TokenSource::Endpoint(Box::new(settings.oauth.clone())),
            }),
            KafkaSasl::AwsMskIam => Sasl::Token(TokenSource::Msk {
                region: settings.msk_region(),
            }),
            mechanism => Sasl::Password {
                mechanism: mechanism.as_str(),
                username: settings.username.clone(),
                password: settings.password.clone().unwrap_or_else(|| Secret::new("")),
            },
        })
    }

    pub fn apply(&self, settings: &mut ClientConfig) {
        match self {
            Sasl::Password {
                mechanism,
                username,
                password,
            } => {
                settings
                    .set("sasl.mechanism", *mechanism)
                    .set("sasl.username", username);
                settings.set("sasl.password", password.reveal());
            }
            Sasl::Token(_) => _ = settings.set("sasl.mechanism", "OAUTHBEARER"),
        }
    }

    /// Returns the configuration keys to check when authentication fails.
    pub fn keys(sasl: Option<&Sasl>) -> &'static str {
        match sasl {
            None | Some(Sasl::Password { .. }) => {
                "storage.kafka.sasl, storage.kafka.username, storage.kafka.password"
            }
            Some(Sasl::Token(TokenSource::Msk { .. })) => {
                "storage.kafka.sasl, storage.kafka.aws_region"
            }
            Some(Sasl::Token(_)) => "storage.kafka.sasl, storage.kafka.oauth",
        }
    }
}

impl ClientCertificate {
    pub fn configured(settings: &meerkat_config::Kafka) -> Option<ClientCertificate> {
        Some(ClientCertificate {
            certificate: settings.certificate.clone()?,
            key: settings.key.clone()?,
        })
    }

    /// Reads both files into the settings.
    pub fn apply(&self, settings: &mut ClientConfig) -> Result<(), SetupError> {
        let read = |file: &Path, content: PemContent, key: &'static str| {
            pem::read_clean(file, content).map_err(|cause| SetupError::File {
                file: file.to_owned(),
                key,
                cause,
            })
        };
        settings.set(
            "ssl.certificate.pem",
            read(&self.certificate, PemContent::Certificates, "certificate")?,
        );
        settings.set(
            "ssl.key.pem",
            read(&self.key, PemContent::PrivateKey, "key")?,
        );
        Ok(())
    }
}
