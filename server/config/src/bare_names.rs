//! The domains that would accept the same *bare name*: a username without a domain.

use crate::words::string_enum;
use crate::{AuthBackend, CertificateField, Config, Domain};

string_enum! {
    /// A kind of credential that can have a bare name, by its section of `[auth]`.
    pub enum NameSource {
        Jwt = "jwt",
        Ldap = "ldap",
        Oidc = "oidc",
        Certificates = "certificates",
    }
}

impl Config {
    /// Returns the source of a domain's bare names, or `None` if its backend has none.
    pub fn name_source(&self, domain: &str) -> Option<NameSource> {
        let (ldap, oidc) = (&self.auth.ldap, &self.auth.oidc);
        let has_domain = |pattern: &str| pattern.contains("{domain}");
        match self.auth_backend(domain) {
            AuthBackend::Jwt => Some(NameSource::Jwt),
            AuthBackend::Ldap
                if !has_domain(&ldap.filter) && !has_domain(&ldap.attribute_value) =>
            {
                Some(NameSource::Ldap)
            }
            AuthBackend::Oidc
                if oidc.claim_domain.is_some() || oidc.claim.as_deref() != Some("email") =>
            {
                Some(NameSource::Oidc)
            }
            _ => None,
        }
    }

    /// Returns the served domains that have bare names from a source.
    pub fn domains_with(&self, source: NameSource) -> impl Iterator<Item = &str> {
        let certificates = &self.auth.certificates;
        let has_common_names = certificates.ca.is_some()
            && certificates
                .identity
                .contains(&CertificateField::CommonName);
        let hosts = self.general.hosts.iter().map(Domain::as_str);
        hosts.filter(move |host| match source {
            NameSource::Certificates => {
                has_common_names && self.auth_backend(host) != AuthBackend::Anonymous
            }
            _ => self.name_source(host) == Some(source),
        })
    }

    /// Returns whether one credential of a source can fit both domains. They need not be served.
    pub fn share_names(&self, source: NameSource, one: &str, other: &str) -> bool {
        if source != NameSource::Jwt || one == other {
            return true;
        }
        let (one, other) = (self.jwt(one), self.jwt(other));
        let shares_key = (one.secret.is_some() && one.secret == other.secret)
            || (one.jwks_url.is_some() && one.jwks_url == other.jwks_url);
        // Without `issuer`, any is accepted. Without `audience`, only a token that has none is.
        shares_key
            && one.audience == other.audience
            && (one.issuer.is_none() || other.issuer.is_none() || one.issuer == other.issuer)
    }

    /// Returns each set of several served domains that share bare names.
    pub fn shared_names(&self) -> Vec<(NameSource, Vec<&str>)> {
        let mut sets = Vec::new();
        for &source in NameSource::ALL {
            let mut rest = Vec::from_iter(self.domains_with(source));
            while let Some(&first) = rest.first() {
                let set =
                    Vec::from_iter(rest.extract_if(.., |it| self.share_names(source, first, it)));
                sets.extend((set.len() > 1).then_some((source, set)));
            }
        }
        sets
    }
}
