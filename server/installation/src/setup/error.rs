//! The errors of `meerkatctl setup`.

use std::path::PathBuf;
use std::{fmt, io};

use meerkat_config::ConfigErrors;
use meerkat_net::http_client::HttpError;
use meerkat_services::acme::AcmeError;

const RUN_AGAIN: &str = "The server keeps running, and orders its certificate automatically. Run \
                         this command again to continue.";

/// The reason why setup stopped. The message tells the operator how to continue.
#[derive(Debug, thiserror::Error)]
pub enum SetupError {
    /// An argument is not a name for which a CA issues certificates.
    #[error("{0:?} is not a public domain name, such as example.org")]
    NotPublic(String),
    #[error("--admin: {0:?} is not a user name of this domain, such as juliet")]
    BadAdmin(String),
    /// The generated or the existing configuration has errors.
    #[error(transparent)]
    Configuration(ConfigErrors),
    /// An environment variable overrides this key.
    #[error(
        "the environment variable MEERKAT__{} overrides what setup writes: remove it, or \
         configure the server by hand (docs/configure/tls.md)",
        .0.to_uppercase().replace('.', "__")
    )]
    Overridden(&'static str),
    /// The file was customized, and is not replaced. `settings` is what setup would have written.
    #[error(
        "{file} was edited, or serves a domain that may be in use, so nothing was changed. To add a domain \
         to it, see docs/configure/virtual-hosts.md. Otherwise, delete it to start over, \
         or merge these settings into it; then run this command again:\n\n{}",
        .settings.trim_end()
    )]
    OwnFile { file: PathBuf, settings: String },
    /// The file is already set up for the domain, with a value that differs from this option.
    #[error(
        "{file} is already set up for this domain, with a value that differs from {option}. Edit \
         it, or delete it to start over; then run this command again"
    )]
    Differs { file: PathBuf, option: &'static str },
    #[error("{file}: {error}{}", sudo_hint(.error))]
    File { file: PathBuf, error: io::Error },
    #[error(fmt = fmt_port_error)]
    Port { port: u16, error: io::Error },
    #[error("--https-port: cannot listen on port {port}: {error}. Nothing was changed")]
    HttpsPort { port: u16, error: io::Error },
    #[error("--acme-ca: {0}")]
    Trust(HttpError),
    #[error("{0}. Nothing was changed")]
    Directory(AcmeError),
    /// There is no terminal for the prompt. Holds the URL of the terms.
    #[error(
        "the CA's terms of service must be accepted: read {0}, and run this command again with \
         --accept-terms"
    )]
    NeedsTerms(String),
    #[error("the terms of service were not accepted. Nothing was changed")]
    TermsDeclined,
    #[error(
        "the question was not answered, so nothing was changed. Use --for family or --for public"
    )]
    NoAudience,
    #[error("the configuration was written, but the server did not start: {0}")]
    Start(String),
    /// The running server could not start with the new file, for this reason.
    #[error("the server refuses the new configuration, so nothing was changed:\n{0}")]
    Refused(String),
    #[error(
        "the CA requires external account binding: run this command again with --eab-key-id and --eab-hmac-key"
    )]
    NeedsBinding,
    /// The server started, but does not serve the domain configured in this file.
    #[error(
        "the server has started, but does not serve the domain: check that it can read {0}, and \
         that its environment does not set MEERKAT__GENERAL__HOSTS"
    )]
    NotServed(PathBuf),
    /// The records that are missing or wrong, one line each.
    #[error("timed out waiting for DNS:\n  {}\n{RUN_AGAIN}", .0.join("\n  "))]
    DnsTimeout(Vec<String>),
    #[error("timed out waiting for the certificate: {0}\n{RUN_AGAIN}")]
    CertificateTimeout(String),
    #[error("failed to start the runtime: {0}")]
    Runtime(io::Error),
}

fn sudo_hint(error: &io::Error) -> &'static str {
    match error.kind() {
        io::ErrorKind::PermissionDenied => "; run this command with sudo",
        _ => "",
    }
}

fn fmt_port_error(port: &u16, error: &io::Error, f: &mut fmt::Formatter<'_>) -> fmt::Result {
    match error.kind() {
        io::ErrorKind::PermissionDenied => write!(
            f,
            "the server is not permitted to listen on port {port}. Nothing was changed. Give it \
             CAP_NET_BIND_SERVICE, as the systemd unit does; or forward port 80 to another port, \
             and specify that with --http-port; or use --dns-hook"
        ),
        _ => write!(
            f,
            "cannot listen on port {port}: {error}. Nothing was changed. Free the port; or forward \
             /.well-known/acme-challenge/ from port 80 to another port, and specify that with \
             --http-port; or use --dns-hook"
        ),
    }
}
