//! The errors of `meerkatctl setup`.

use std::path::PathBuf;
use std::{fmt, io};

use meerkat_config::ConfigErrors;
use meerkat_net::http_client::HttpError;
use meerkat_services::acme::AcmeError;

#[derive(Debug)]
pub enum SetupError {
    /// An argument is not a name for which a CA issues certificates.
    NotPublic(String),
    BadAdmin(String),
    /// The generated or the existing configuration has errors.
    Configuration(ConfigErrors),
    /// An environment variable overrides this key.
    Overridden(&'static str),
    /// The file was customized, and is not replaced. `settings` is what setup would have written.
    OwnFile {
        file: PathBuf,
        settings: String,
    },
    /// The file is already set up for the domain, with a value that differs from this option.
    Differs {
        file: PathBuf,
        option: &'static str,
    },
    File {
        file: PathBuf,
        error: io::Error,
    },
    Port {
        port: u16,
        error: io::Error,
    },
    Trust(HttpError),
    Directory(AcmeError),
    /// There is no terminal for the prompt. Holds the URL of the terms.
    NeedsTerms(String),
    TermsDeclined,
    Start(String),
    /// The server started, but does not serve the domain configured in this file.
    NotServed(PathBuf),
    /// The records that are missing or wrong, one line each.
    DnsTimeout(Vec<String>),
    CertificateTimeout(String),
    Runtime(io::Error),
}

impl fmt::Display for SetupError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        const AGAIN: &str = "The server keeps running, and orders its certificate automatically. Run this command again to continue.";
        match self {
            SetupError::NotPublic(name) => {
                write!(
                    f,
                    "{name:?} is not a public domain name, such as example.org"
                )
            }
            SetupError::BadAdmin(name) => {
                write!(
                    f,
                    "--admin: {name:?} is not a user name of this domain, such as juliet"
                )
            }
            SetupError::Configuration(problems) => problems.fmt(f),
            SetupError::Overridden(key) => write!(
                f,
                "the environment variable MEERKAT__{} overrides what setup writes: remove it, or configure the server by hand \
                 (docs/configure/tls.md)",
                key.to_uppercase().replace('.', "__")
            ),
            SetupError::OwnFile { file, settings } => write!(
                f,
                "{} is not the package's unmodified file, so nothing was changed. Delete it to start over, or merge these \
                 settings into it; then run this command again:\n\n{}",
                file.display(),
                settings.trim_end()
            ),
            SetupError::Differs { file, option } => write!(
                f,
                "{} is already set up for this domain, with a value that differs from {option}. Edit it, or delete it to start over; then run \
                 this command again",
                file.display()
            ),
            SetupError::File { file, error } if error.kind() == io::ErrorKind::PermissionDenied => {
                write!(f, "{}: {error}; run this command with sudo", file.display())
            }
            SetupError::File { file, error } => write!(f, "{}: {error}", file.display()),
            SetupError::NotServed(file) => write!(
                f,
                "the server has started, but does not serve the domain: check that it can read {}, and that its environment \
                 does not set MEERKAT__GENERAL__HOSTS",
                file.display()
            ),
            SetupError::Port { port, error } if error.kind() == io::ErrorKind::PermissionDenied => {
                write!(
                    f,
                    "the server is not permitted to listen on port {port}. Nothing was changed. Give it CAP_NET_BIND_SERVICE, as \
                 the systemd unit does; or forward port 80 to another port, and specify that with --http-port; or use --dns-hook"
                )
            }
            SetupError::Port { port, error } => write!(
                f,
                "cannot listen on port {port}: {error}. Nothing was changed. Free the port; or forward \
                 /.well-known/acme-challenge/ from port 80 to another port, and specify that with --http-port; or use --dns-hook"
            ),
            SetupError::Trust(error) => write!(f, "--acme-ca: {error}"),
            SetupError::Directory(error) => write!(f, "{error}. Nothing was changed"),
            SetupError::NeedsTerms(terms) => write!(
                f,
                "the CA's terms of service must be accepted: read {terms}, and run this command again with --accept-terms"
            ),
            SetupError::TermsDeclined => {
                f.write_str("the terms of service were not accepted. Nothing was changed")
            }
            SetupError::Start(why) => {
                write!(
                    f,
                    "the configuration was written, but the server did not start: {why}"
                )
            }
            SetupError::DnsTimeout(missing) => {
                write!(
                    f,
                    "timed out waiting for DNS:\n  {}\n{AGAIN}",
                    missing.join("\n  ")
                )
            }
            SetupError::CertificateTimeout(state) => {
                write!(f, "timed out waiting for the certificate: {state}\n{AGAIN}")
            }
            SetupError::Runtime(error) => write!(f, "failed to start the runtime: {error}"),
        }
    }
}

impl std::error::Error for SetupError {}
