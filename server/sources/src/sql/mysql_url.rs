//! Checks MySQL URLs. No error quotes a part of one that could belong to the password.

use std::fs::File;
use std::path::PathBuf;

use percent_encoding::percent_decode_str;

use super::error::SqlError;

const MODES: &str = "disabled, preferred, required, verify_ca, verify_identity";

/// The TLS parameters of a URL, which sqlx does not report.
#[derive(Default)]
pub struct TlsParameters {
    pub ca: Option<PathBuf>,
    pub certificate: Option<PathBuf>,
    pub key: Option<PathBuf>,
}

/// Returns the scheme, host, port and database, and the TLS parameters.
pub fn check(url: &str) -> Result<(String, TlsParameters), SqlError> {
    let (scheme, rest) = url.split_once("://").ok_or(SqlError::Scheme)?;
    let (user, rest) = rest.rsplit_once('@').unwrap_or(("", rest));
    // With one of these, a part of the password would be taken for the host or the database.
    if user.contains(['/', '?', '#']) {
        return Err(SqlError::Url);
    }
    let rest = rest.split('#').next().unwrap_or_default();
    let (address, query) = rest.split_once('?').unwrap_or((rest, ""));
    let mut tls = TlsParameters::default();
    for parameter in query.split('&') {
        let (name, value) = parameter.split_once('=').unwrap_or((parameter, ""));
        tls.set(name, &percent_decode_str(value).decode_utf8_lossy())?;
    }
    Ok((format!("{scheme}://{address}"), tls))
}

/// Removes the TLS parameters of a URL that [`check`] has accepted.
pub fn without_tls(url: &str) -> String {
    let (base, query) = url.split_once('?').unwrap_or((url, ""));
    let others = query.split('&').filter(|it| !it.starts_with("ssl"));
    format!("{base}?{}", others.collect::<Vec<_>>().join("&"))
}

impl TlsParameters {
    fn set(&mut self, name: &str, value: &str) -> Result<(), SqlError> {
        let lower_case = name.to_ascii_lowercase();
        let file = match name {
            "ssl-mode" | "sslmode" => {
                let is_known = MODES.split(", ").any(|it| it.eq_ignore_ascii_case(value));
                return is_known.then_some(()).ok_or(SqlError::TlsMode(MODES));
            }
            "ssl-ca" | "sslca" => &mut self.ca,
            "ssl-cert" | "sslcert" => &mut self.certificate,
            "ssl-key" | "sslkey" => &mut self.key,
            // The driver ignores it, and would send the password to an unverified server.
            _ if lower_case.contains("ssl") || lower_case.contains("tls") => {
                return Err(SqlError::TlsParameter);
            }
            _ => return Ok(()),
        };
        let parameter = name.to_owned();
        File::open(value).map_err(|cause| SqlError::TlsFile { parameter, cause })?;
        *file = Some(value.into());
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use std::assert_matches;

    use super::*;

    #[test]
    fn address_has_no_credentials() {
        for url in ["mysql://u:p@ss@host/db", "mysql://host/db?password=pass"] {
            assert_eq!(check(url).unwrap().0, "mysql://host/db");
        }
        assert!(check("mysql://u:1/pass@host/db").is_err());
    }

    #[test]
    fn ineffective_tls_parameters_are_errors() {
        let error = |query| check(&format!("mysql://host/db?{query}")).err();
        assert!(error("ssl-mode=VERIFY_CA&charset=utf8mb4").is_none());
        assert_matches!(error("sslmode=require"), Some(SqlError::TlsMode(_)));
        assert_matches!(error("ssl-ca="), Some(SqlError::TlsFile { .. }));
        for query in ["ssl_mode=required", "useSSL=true", "sslrootcert=ca.pem"] {
            assert_matches!(error(query), Some(SqlError::TlsParameter));
        }
    }
}
