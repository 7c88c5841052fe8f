//! Validation of the settings for authentication backends, push services and web clients.

use super::Check;
use crate::{AuthBackend, ClientCertificates, Config, ConfigErrorKind, TlsMode, Uri};

/// The schemes that a URL setting accepts.
struct Schemes {
    prefixes: &'static [&'static str],
    /// The description of a valid value, for the error message.
    wanted: &'static str,
}

const WEB: Schemes = Schemes {
    prefixes: &["https://", "http://"],
    wanted: "a URL that begins with https:// or http://",
};
const LDAP: Schemes = Schemes {
    prefixes: &["ldaps://", "ldap://"],
    wanted: "a URL that begins with ldaps:// or ldap://",
};

impl Check<'_> {
    pub(super) fn clients(&mut self, config: &Config) {
        let auth = &config.auth;
        let push = &config.modules.push;
        let uses = |kind| config.uses_auth_backend(kind);
        let has_jwks = auth.jwt.jwks_url.is_some();
        let has_apns = push.apns.key.is_some();
        for (key, is_missing, by) in [
            (
                "auth.http.url",
                uses(AuthBackend::Http) && auth.http.url.is_none(),
                "the \"http\" authentication backend",
            ),
            (
                "auth.ldap.url",
                uses(AuthBackend::Ldap) && auth.ldap.url.is_none(),
                "the \"ldap\" authentication backend",
            ),
            (
                "auth.ldap.base",
                uses(AuthBackend::Ldap) && auth.ldap.base.is_none(),
                "the \"ldap\" authentication backend",
            ),
            (
                "auth.ldap.password",
                !auth.ldap.bind_dn.is_empty() && auth.ldap.password.is_none(),
                "bind_dn",
            ),
            (
                "auth.ldap.group_base",
                auth.ldap.group_filter.is_some() && auth.ldap.group_base.is_none(),
                "group_filter",
            ),
            (
                "auth.jwt.jwks_url",
                needs_general_jwt_key(config) && !has_jwks && auth.jwt.secret.is_none(),
                "the \"jwt\" authentication backend without a secret",
            ),
            (
                "auth.jwt.issuer",
                has_jwks && auth.jwt.issuer.is_none(),
                "jwks_url",
            ),
            (
                "auth.jwt.audience",
                has_jwks && auth.jwt.audience.is_none(),
                "jwks_url",
            ),
            (
                "modules.push.apns.key_id",
                has_apns && push.apns.key_id.is_none(),
                "APNs",
            ),
            (
                "modules.push.apns.development_key_id",
                push.apns.development_key.is_some() && push.apns.development_key_id.is_none(),
                "modules.push.apns.development_key",
            ),
            (
                "modules.push.apns.key",
                push.apns.development_key.is_some() && !has_apns,
                "modules.push.apns.development_key",
            ),
            // Otherwise the sandbox's key would be sent to `url`, which refuses it.
            (
                "modules.push.apns.development_url",
                push.apns.development_key.is_some()
                    && push.apns.url.is_some()
                    && push.apns.development_url.is_none(),
                "modules.push.apns.development_key with modules.push.apns.url",
            ),
            (
                "modules.push.apns.team_id",
                has_apns && push.apns.team_id.is_none(),
                "APNs",
            ),
            (
                "modules.push.apns.topic",
                has_apns && push.apns.topic.is_none(),
                "APNs",
            ),
        ] {
            if is_missing {
                self.report(key.into(), ConfigErrorKind::RequiredBy { by });
            }
        }
        for (key, secret) in [
            ("auth.jwt.secret", &auth.jwt.secret),
            ("auth.fast.key", &auth.fast.key),
        ] {
            if secret
                .as_ref()
                .is_some_and(|secret| secret.reveal().is_empty())
            {
                self.report(key.into(), ConfigErrorKind::Empty);
            }
        }
        let reserved = config.modules.register.reserved_jids("localhost");
        for (index, jid) in reserved.enumerate() {
            if jid.is_none() {
                let key = format!("modules.register.reserved_names[{index}]");
                let wanted = "a username, or a JID such as support@example.com";
                self.report(key, ConfigErrorKind::Malformed { wanted });
            }
        }
        for (index, account) in config.c2s.denied_accounts.iter().enumerate() {
            if account.is_domain() {
                let wanted = "a JID such as root@example.com";
                self.malformed(&format!("c2s.denied_accounts[{index}]"), wanted);
            }
        }
        for (index, account) in auth.local_accounts.iter().enumerate() {
            if account.is_domain() || config.account_backend(account) != AuthBackend::Internal {
                let wanted = "a JID such as bot@example.com, in a domain that is not anonymous";
                self.malformed(&format!("auth.local_accounts[{index}]"), wanted);
            }
        }
        if uses(AuthBackend::Oidc) {
            self.single_sign_on(config);
        }
        self.client_certificates(config);
        self.domain_jwts(config);
        self.url("general.http_url", &config.general.http_url, WEB);
        self.url("auth.http.url", &auth.http.url, WEB);
        self.url("auth.jwt.jwks_url", &auth.jwt.jwks_url, WEB);
        for url in auth.ldap.url.iter().flat_map(|urls| &urls.0) {
            self.url("auth.ldap.url", &Some(url.clone()), LDAP);
        }
        if auth.ldap.attribute_value.matches("{user}").count() != 1 {
            let wanted = "a pattern that contains {user} once, such as \"{user}@{domain}\"";
            self.report(
                "auth.ldap.attribute_value".into(),
                ConfigErrorKind::Malformed { wanted },
            );
        }
        self.url("modules.push.apns.url", &push.apns.url, WEB);
        self.url(
            "modules.push.apns.development_url",
            &push.apns.development_url,
            WEB,
        );
        self.url("modules.push.fcm.url", &push.fcm.url, WEB);
        for (at, origin) in config.modules.websocket.origins.iter().enumerate() {
            if origin != "*"
                && origin
                    .trim_end_matches('/')
                    .split_once("://")
                    .is_none_or(|(_, host)| host.contains(['/', '*']))
            {
                let wanted = "\"*\", or an origin such as \"https://chat.example.com\"";
                self.report(
                    format!("modules.websocket.origins[{at}]"),
                    ConfigErrorKind::Malformed { wanted },
                );
            }
        }
    }

    fn domain_jwts(&mut self, config: &Config) {
        for (index, domain) in config.domain.iter().enumerate() {
            let (own, effective) = (&domain.auth.jwt, config.jwt(&domain.name));
            let key = |name| format!("domain[{index}].auth.jwt.{name}");
            self.url(&key("jwks_url"), &own.jwks_url, WEB);
            if own.secret.as_ref().is_some_and(|it| it.reveal().is_empty()) {
                self.report(key("secret"), ConfigErrorKind::Empty);
            }
            for (name, value) in [
                ("issuer", effective.issuer),
                ("audience", effective.audience),
            ] {
                if own.jwks_url.is_some() && value.is_none() {
                    self.report(key(name), ConfigErrorKind::RequiredBy { by: "jwks_url" });
                }
            }
        }
    }

    fn single_sign_on(&mut self, config: &Config) {
        let oidc = &config.auth.oidc;
        let is_set = |text: &Option<String>| text.as_ref().is_some_and(|text| !text.is_empty());
        for (key, is_present) in [
            ("auth.oidc.issuer", oidc.issuer.is_some()),
            ("auth.oidc.client_id", is_set(&oidc.client_id)),
            ("auth.oidc.claim", is_set(&oidc.claim)),
            ("modules.devices.account_page", config.has_account_page()),
        ] {
            if !is_present {
                let by = "the \"oidc\" authentication backend";
                self.report(key.into(), ConfigErrorKind::RequiredBy { by });
            }
        }
        self.url("auth.oidc.issuer", &oidc.issuer, WEB);
        if (oidc.issuer.as_ref()).is_some_and(|url| url.as_str().contains("/.well-known/")) {
            self.malformed(
                "auth.oidc.issuer",
                "the part of the URL before /.well-known/",
            );
        }
    }

    fn client_certificates(&mut self, config: &Config) {
        let settings = &config.auth.certificates;
        let mut is_used = settings.crl.is_some();
        for (index, listener) in config.listen.c2s.iter().enumerate() {
            is_used |= listener.client_certificates != ClientCertificates::Off;
            if let (ClientCertificates::Optional, TlsMode::None)
            | (ClientCertificates::Required, TlsMode::None | TlsMode::StarttlsOptional) =
                (listener.client_certificates, listener.tls)
            {
                let wanted = "\"starttls\" or \"direct\", because of client_certificates";
                self.malformed(&format!("listen.c2s[{index}].tls"), wanted);
            }
        }
        if is_used && settings.ca.is_none() {
            let by = "client certificates";
            self.report(
                "auth.certificates.ca".into(),
                ConfigErrorKind::RequiredBy { by },
            );
        }
        if settings.identity.is_empty() {
            self.report("auth.certificates.identity".into(), ConfigErrorKind::Empty);
        }
    }

    fn url(&mut self, key: &str, url: &Option<Uri>, schemes: Schemes) {
        let Schemes { prefixes, wanted } = schemes;
        if url.as_ref().is_some_and(|url| {
            !prefixes
                .iter()
                .any(|prefix| url.as_str().starts_with(prefix))
        }) {
            self.report(key.into(), ConfigErrorKind::Malformed { wanted });
        }
    }
}

/// Whether the "jwt" backend is used, and not only by domains that have their own keys.
fn needs_general_jwt_key(config: &Config) -> bool {
    let hosts = config.general.hosts.iter();
    let mut with_jwt = hosts.filter(|host| config.auth_backend(host) == AuthBackend::Jwt);
    config.uses_auth_backend(AuthBackend::Jwt)
        && (config.domain.iter().all(|own| !own.auth.jwt.has_key())
            || with_jwt.any(|host| !config.domain(host).auth.jwt.has_key()))
}
