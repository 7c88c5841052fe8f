//! `[tls.acme]`.

use std::path::PathBuf;

use crate::{Secret, Uri};

const LETS_ENCRYPT: &str = "https://acme-v02.api.letsencrypt.org/directory";

settings! {
    /// Automatic certificates (ACME, RFC 8555) for the domains that no entry of `tls.certificates` covers (docs/configure/tls.md).
    pub struct Acme {
        /// Order and renew certificates. Enabling it means that you accept the CA's terms of service.
        now enabled: bool = false;
        /// The directory URL of the CA.
        now directory: Uri = LETS_ENCRYPT.parse().expect("a constant URL");
        /// The email address that the CA may write to.
        now contact: Option<String> = None, like "\"admin@example.com\"";
        /// The CA certificates that verify the directory and `dns_hook`, PEM. Default: the system's.
        now ca: Option<PathBuf> = None, like "\"/etc/meerkat/tls/acme-ca.pem\"";
        /// The certificate profile to request. Default: the CA chooses.
        now profile: Option<String> = None, like "\"shortlived\"";
        /// The web service that creates TXT records for DNS-01, with the protocol of lego's `httpreq` provider. A user and a
        /// password in the URL are sent by basic authentication. Default: HTTP-01, for which port 80 must reach `listen.http`.
        now dns_hook: Option<Secret> = None, like "\"http://127.0.0.1:8053\"";
    }
}
