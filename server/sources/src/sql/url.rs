//! Checks database URLs. No error quotes a part of one that could belong to the password.

use std::fs::File;

use percent_encoding::percent_decode_str;

use super::error::SqlError;

/// The TLS settings that a driver reads from a URL, in addition to the common ones.
struct TlsSyntax {
    /// The parameters that an error recommends.
    usual_parameters: &'static str,
    modes: &'static str,
    ca_parameters: &'static [&'static str],
}

const POSTGRES: TlsSyntax = TlsSyntax {
    usual_parameters: "sslmode, sslrootcert, sslcert and sslkey",
    modes: "disable, allow, prefer, require, verify-ca, verify-full",
    ca_parameters: &["sslrootcert", "ssl-root-cert"],
};
const MYSQL: TlsSyntax = TlsSyntax {
    usual_parameters: "ssl-mode, ssl-ca, ssl-cert and ssl-key",
    modes: "disabled, preferred, required, verify_ca, verify_identity",
    ca_parameters: &["sslca"],
};
const MODE_PARAMETERS: [&str; 2] = ["ssl-mode", "sslmode"];
const FILE_PARAMETERS: [&str; 5] = ["ssl-ca", "ssl-cert", "ssl-key", "sslcert", "sslkey"];

/// A URL without its credentials.
pub struct CheckedUrl {
    /// The Cargo feature of the driver.
    pub feature: &'static str,
    /// The scheme, host, port and database.
    pub address: String,
}

pub fn check(url: &str) -> Result<CheckedUrl, SqlError> {
    let (scheme, rest) = url.split_once("://").ok_or(SqlError::Scheme)?;
    let (feature, syntax) = match scheme {
        "postgres" | "postgresql" => ("postgres", POSTGRES),
        "mysql" | "mariadb" => ("mysql", MYSQL),
        _ => return Err(SqlError::Scheme),
    };
    let (user, rest) = rest.rsplit_once('@').unwrap_or(("", rest));
    // With one of these, a part of the password would be taken for the host or the database.
    if user.contains(['/', '?', '#']) {
        return Err(SqlError::Url);
    }
    let rest = rest.split('#').next().unwrap_or_default();
    let (address, query) = rest.split_once('?').unwrap_or((rest, ""));
    for parameter in query.split('&') {
        let (name, value) = parameter.split_once('=').unwrap_or((parameter, ""));
        syntax.check(name, &percent_decode_str(value).decode_utf8_lossy())?;
    }
    let address = format!("{scheme}://{address}");
    Ok(CheckedUrl { feature, address })
}

/// Returns whether a text is like `user:password@host`, or like libpq's `host=... password=...`.
pub fn has_password(text: &str) -> bool {
    let user = text.rsplit_once('@').map_or("", |(user, _)| user);
    user.contains(':') || text.to_ascii_lowercase().contains("password=")
}

impl TlsSyntax {
    fn check(&self, name: &str, value: &str) -> Result<(), SqlError> {
        let lower_case = name.to_ascii_lowercase();
        if MODE_PARAMETERS.contains(&name) {
            let mut modes = self.modes.split(", ");
            if !modes.any(|mode| mode.eq_ignore_ascii_case(value)) {
                return Err(SqlError::TlsMode(self.modes));
            }
        } else if FILE_PARAMETERS.contains(&name) || self.ca_parameters.contains(&name) {
            let parameter = name.to_owned();
            File::open(value).map_err(|cause| SqlError::TlsFile { parameter, cause })?;
        } else if lower_case.contains("ssl") || lower_case.contains("tls") {
            // The drivers ignore it, and would send the password to an unverified server.
            return Err(SqlError::TlsParameter(self.usual_parameters));
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn address_has_no_credentials() {
        for url in ["mysql://u:p@ss@host/db", "mysql://host/db?password=pass"] {
            assert_eq!(check(url).unwrap().address, "mysql://host/db");
        }
        assert!(check("mysql://u:1/pass@host/db").is_err());
    }

    #[test]
    fn ineffective_tls_parameters_are_errors() {
        let error = |query| check(&format!("mysql://host/db?{query}")).err();
        assert!(error("ssl-mode=VERIFY_CA&charset=utf8mb4").is_none());
        assert!(matches!(
            error("sslmode=require"),
            Some(SqlError::TlsMode(_))
        ));
        assert!(matches!(error("ssl-ca="), Some(SqlError::TlsFile { .. })));
        for query in ["ssl_mode=required", "useSSL=true", "sslrootcert=ca.pem"] {
            assert!(matches!(error(query), Some(SqlError::TlsParameter(_))));
        }
    }
}
