//! `[auth.fast]`, `[modules.devices]`, and the authentication backends of `[auth]`.

use std::path::PathBuf;

use xmpp_core::BareJid;

use crate::error::ConfigErrorKind;
use crate::read::ConfigReader;
use crate::scalar::Scalar;
use crate::schema::Key;
use crate::source::{Content, Node};
use crate::{Config, Domain, DomainPattern, Limit, Secret, Uri, words};

words! {
    /// The authentication backend of a domain.
    pub enum AuthBackend {
        Internal = "internal",
        Http = "http",
        Ldap = "ldap",
        Jwt = "jwt",
        Oidc = "oidc",
        Anonymous = "anonymous",
    }
}

impl Config {
    /// Returns the authentication backend of a domain.
    pub fn auth_backend(&self, domain: &str) -> AuthBackend {
        let own = self.domain.iter().find(|own| own.name.as_str() == domain);
        own.and_then(|own| own.auth.directory)
            .unwrap_or(self.auth.directory)
    }

    /// Returns the authentication backend of an account.
    pub fn account_backend(&self, account: &BareJid) -> AuthBackend {
        match self.auth_backend(account.domain()) {
            AuthBackend::Anonymous => AuthBackend::Anonymous,
            _ if self.auth.local_accounts.contains(account) => AuthBackend::Internal,
            backend => backend,
        }
    }

    /// Whether an account signs in at the OpenID provider, and has app passwords.
    pub fn uses_single_sign_on(&self, account: &BareJid) -> bool {
        self.account_backend(account) == AuthBackend::Oidc
    }

    /// Whether the account page is served.
    pub fn has_account_page(&self) -> bool {
        self.modules.devices.account_page && self.is_page_path_free("account")
    }

    /// Whether `admin.site` can take effect: it needs its path, and the account page's sign-in.
    pub fn supports_admin_site(&self) -> bool {
        let mut former_uploads = self.modules.upload.former_paths.iter();
        self.has_account_page()
            && self.is_page_path_free("admin")
            && former_uploads.all(|path| !path.begins_with("admin"))
    }

    /// Whether the account may use `/admin/`.
    pub fn may_use_admin_site(&self, account: &BareJid) -> bool {
        self.admin.site
            && self.supports_admin_site()
            && self.general.admins.contains(account)
            && self.may_act_on_site(account)
    }

    /// Whether the credentials of the account's sign-in would also suffice for an XMPP session. The
    /// site must not give it more than XMPP does.
    pub fn may_act_on_site(&self, account: &BareJid) -> bool {
        let mut listeners = self.listen.c2s.iter();
        let needs_certificate = !self.modules.websocket.enabled
            && !self.modules.bosh.enabled
            && listeners.all(|it| it.client_certificates == crate::ClientCertificates::Required);
        !self.c2s.denied_accounts.contains(account) && !needs_certificate
    }

    /// An endpoint that was configured at a page's path keeps that.
    fn is_page_path_free(&self, page: &str) -> bool {
        let on = &self.modules;
        let mut paths = on.websocket.extra_paths.iter().chain(&on.bosh.extra_paths);
        paths.all(|path| !path.begins_with(page))
    }

    /// Whether this backend is the default or is configured for any domain.
    pub fn uses_auth_backend(&self, kind: AuthBackend) -> bool {
        self.auth.directory == kind
            || self
                .domain
                .iter()
                .any(|own| own.auth.directory == Some(kind))
    }

    /// Returns the rules for the JWTs of a domain. A key of its own replaces both general keys.
    pub fn jwt(&self, domain: &str) -> JwtSettings {
        let mut settings = self.auth.jwt.clone();
        let own = self.domain(domain).auth.jwt;
        if own.has_key() {
            (settings.jwks_url, settings.secret) = (own.jwks_url, own.secret);
        }
        settings.issuer = own.issuer.or(settings.issuer);
        settings.audience = own.audience.or(settings.audience);
        settings
    }

    /// Returns the entry of `general.hosts` with this name.
    pub fn host(&self, name: &str) -> Option<&Domain> {
        self.general.hosts.iter().find(|host| host.as_str() == name)
    }

    /// Whether this is a served domain with anonymous login.
    pub fn allows_anonymous(&self, domain: &str) -> bool {
        self.auth_backend(domain) == AuthBackend::Anonymous && self.host(domain).is_some()
    }
}

settings! {
    /// FAST (XEP-0484): tokens with which devices log in without the password.
    pub struct Fast {
        /// Issue and accept tokens.
        new enabled: bool = true;
        /// The lifetime of a token.
        now days: u32 = 30, in 1..=3_650;
        /// The token age after which a login with it gets a new token.
        now rotate_hours: u32 = 24, in 0..=87_600;
        /// With the "ldap" and "http" backends, a device's tokens expire this many days after its
        /// last password login, regardless of rotation. So do app passwords after a sign-in without
        /// offline access. "none" disables this limit.
        now reauthenticate_days: Limit = Limit::AtMost(7), in 1..=3_650;
        /// The secret from which tokens are derived, together with data in the database, so that a
        /// stolen database dump does not allow logins. It must be the same on all nodes. Changing
        /// it invalidates all tokens. Default: the cluster cookie unless it is well-known, or else
        /// the file `fast.key` in the data directory.
        restart key: Option<Secret> = None, like "\"a long random text\"";
    }
}

settings! {
    /// Client Access Management (XEP-0494): the devices that have logged in to each account.
    pub struct Devices {
        /// The maximum number of devices stored per account. Devices without a token in use are
        /// evicted first, then offline ones, then the oldest. A connected device that logged in
        /// with a certificate or a JWT is kept.
        now per_account: u32 = 32, in 1..=1_000;
        /// The time without a login after which an offline device is removed.
        now forget_days: u32 = 90, in 1..=3_650;
        /// Store the names of each device and its client software, so that users can identify their
        /// devices.
        now keep_names: bool = true;
        /// Serve /account/ on the HTTP listeners, where users manage their account and devices.
        restart account_page: bool = true;
    }
}

settings! {
    /// The "http" authentication backend: a web service checks passwords.
    pub struct HttpAuthSettings {
        /// The base URL of the endpoints check_password and user_exists, which receive `user`,
        /// `server` and `pass`.
        restart url: Option<Uri> = None, like "\"https://accounts.example.com/xmpp\"";
        /// "post" sends the fields as a form. "get" sends them in the query string, as MongooseIM
        /// does; passwords may then appear in the service's access log.
        restart method: HttpAuthMethod = HttpAuthMethod::Post;
        /// The value of the Authorization header in requests to the service.
        restart authorization: Option<Secret> = None, like "\"Bearer a-long-random-text\"";
        /// The PEM file with the CA certificates to trust for the service. Default: the system's
        /// CAs.
        restart ca: Option<PathBuf> = None, like "\"/etc/meerkat/ca.pem\"";
    }
}

words! {
    /// The HTTP method of requests to an authentication service.
    pub enum HttpAuthMethod {
        Post = "post",
        Get = "get",
    }
}

/// One URL, or a non-empty list of them.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Uris(pub Vec<Uri>);

impl Scalar for Uris {
    fn type_name() -> String {
        "a URI, or a list of URIs".to_owned()
    }

    fn from_node(node: &Node, key: &Key, path: &str, reader: &mut ConfigReader) -> Option<Self> {
        let is_list = match &node.content {
            Content::Array(_) => true,
            // An environment variable is not split at commas, because an LDAP URL may contain them.
            Content::Text(text) => text.trim_start().starts_with('['),
            _ => false,
        };
        if !is_list {
            return Uri::from_node(node, key, path, reader).map(|url| Uris(vec![url]));
        }
        let urls = Vec::<Uri>::from_node(node, key, path, reader)?;
        if urls.is_empty() {
            reader.report(node, path, ConfigErrorKind::Empty);
            return None;
        }
        Some(Uris(urls))
    }

    fn to_toml(&self) -> Option<String> {
        match self.0.as_slice() {
            [url] => url.to_toml(),
            _ => self.0.to_toml(),
        }
    }
}

settings! {
    /// The "ldap" authentication backend: the server searches for the user's entry and binds as it.
    pub struct LdapSettings {
        /// The "ldaps://" or "ldap://" URL of the LDAP server, or a list of replicas in order of
        /// preference.
        restart url: Option<Uris> = None, like "\"ldaps://ldap.example.com\"";
        /// Use StartTLS on "ldap://" connections. If false, passwords are sent unencrypted.
        restart starttls: bool = true;
        /// The PEM file with the CA certificates to trust for the LDAP server. Default: the
        /// system's CAs.
        restart ca: Option<PathBuf> = None, like "\"/etc/meerkat/ca.pem\"";
        /// The base DN of the user search.
        restart base: Option<String> = None, like "\"ou=people,dc=example,dc=com\"";
        /// The attribute that identifies a user.
        restart attribute: String = "uid".to_owned();
        /// The value of `attribute` to search for. {user} is replaced with the JID's localpart and
        /// {domain} with the served domain. Use "{user}@{domain}" for `mail` or
        /// `userPrincipalName`.
        restart attribute_value: String = "{user}".to_owned();
        /// An additional LDAP filter that a user's entry must match. {domain} is replaced with the
        /// served domain.
        restart filter: String = "(objectClass=*)".to_owned();
        /// The DN to bind as for searches. If empty, searches are anonymous.
        restart bind_dn: String = String::new();
        /// The password for `bind_dn`.
        restart password: Option<Secret> = None, like "\"...\"";
        /// The interval at which users, names and groups are copied from the directory, or "none".
        /// `meerkatctl group sync` does that at once.
        now sync_minutes: Limit = Limit::None, in 1..=10_080;
        /// The attribute with a user's name for contact lists and the vCard. An entry without it
        /// gets its `cn`.
        restart name_attribute: String = "displayName".to_owned();
        /// The base DN of the group search. Default: no groups are copied.
        restart group_base: Option<String> = None, like "\"ou=groups,dc=example,dc=com\"";
        /// The LDAP filter that selects groups. {domain} is replaced with the served domain.
        /// Default: all groups below `group_base`.
        restart group_filter: Option<String> = None, like "\"(cn=chat-*)\"";
    }
}

settings! {
    /// The "jwt" authentication backend: the password is a JSON Web Token signed by another
    /// service.
    pub struct JwtSettings {
        /// The URL of the issuer's public keys (JWKS).
        restart jwks_url: Option<Uri> = None, like "\"https://login.example.com/.well-known/jwks.json\"";
        /// The shared secret for HS256, HS384 or HS512 signatures, as an alternative to `jwks_url`.
        restart secret: Option<Secret> = None, like "\"a long random text\"";
        /// The PEM file with the CA certificates to trust for `jwks_url`. Default: the system's
        /// CAs.
        restart ca: Option<PathBuf> = None, like "\"/etc/meerkat/ca.pem\"";
        /// The expected `iss` claim. Required with `jwks_url`.
        restart issuer: Option<String> = None, like "\"https://login.example.com\"";
        /// The expected `aud` claim. Required with `jwks_url`.
        restart audience: Option<String> = None, like "\"chat\"";
        /// The claim that contains the account's JID or its localpart. Users must not be able to
        /// change this claim.
        restart claim: String = "sub".to_owned();
        /// With `claim = "email"`: "required" accepts only tokens whose `email_verified` is true,
        /// "if-present" also those without that claim, and "ignored" all of them.
        restart email_verification: EmailVerification = EmailVerification::Required;
    }
}

settings! {
    /// The JWTs of one domain.
    pub struct DomainJwt {
        /// The URL of this domain's public keys. With this or `secret`, the domain accepts no key
        /// of `[auth.jwt]`.
        restart jwks_url: Option<Uri> = None, like "\"https://login.example.com/.well-known/jwks.json\"";
        /// The shared secret of this domain.
        restart secret: Option<Secret> = None, like "\"a long random text\"";
        /// Overrides `auth.jwt.issuer`.
        restart issuer: Option<String> = None, like "\"https://login.example.com\"";
        /// Overrides `auth.jwt.audience`.
        restart audience: Option<String> = None, like "\"chat\"";
    }
}

impl DomainJwt {
    /// Whether the domain has a key of its own.
    pub fn has_key(&self) -> bool {
        self.jwks_url.is_some() || self.secret.is_some()
    }
}

words! {
    /// The treatment of a JWT's `email_verified` claim.
    pub enum EmailVerification {
        Required = "required",
        IfPresent = "if-present",
        Ignored = "ignored",
    }
}

settings! {
    /// The "oidc" authentication backend: users sign in at an OpenID provider, and create passwords
    /// for their apps.
    pub struct OidcSettings {
        /// The provider's URL, without /.well-known/openid-configuration.
        restart issuer: Option<Uri> = None, like "\"https://login.example.com/realms/example\"";
        /// The ID of the client that you have registered at the provider.
        restart client_id: Option<String> = None, like "\"meerkat\"";
        /// The secret of that client. Leave it unset for a public client.
        restart client_secret: Option<Secret> = None, like "\"a long random text\"";
        /// The claim that contains the account's JID or its localpart. With "email", the address
        /// must be verified.
        restart claim: Option<String> = None, like "\"preferred_username\"";
        /// The domain of the addresses in that claim, if it is not the served domain. Their
        /// localpart then names the account.
        restart claim_domain: Option<Domain> = None, like "\"example.com\"";
        /// The scopes to request besides "openid". Default: "email" for that claim, and otherwise
        /// "profile".
        restart scopes: Option<Vec<String>> = None, like "[\"profile\"]";
        /// The PEM file with the CA certificates to trust for the provider. Default: the system's
        /// CAs.
        restart ca: Option<PathBuf> = None, like "\"/etc/meerkat/ca.pem\"";
        /// The expected `aud` claim of the access tokens for OAUTHBEARER. Default: `client_id`, and
        /// tokens that were issued to other clients are refused.
        restart audience: Option<String> = None, like "\"chat\"";
        /// App passwords expire this many days after their user's last sign-in. If the provider
        /// grants no offline access, `auth.fast.reauthenticate_days` applies too.
        now app_password_days: u32 = 90, in 1..=3_650;
    }
}

impl OidcSettings {
    /// Returns the URL of the provider's metadata (OpenID Connect Discovery section 4).
    pub fn discovery_url(&self) -> Option<String> {
        let issuer = self.issuer.as_ref()?.base();
        Some(format!("{issuer}/.well-known/openid-configuration"))
    }

    /// Whether this is the configured issuer. A final slash is ignored, as in the discovery URL.
    pub fn is_issuer(&self, issuer: &str) -> bool {
        (self.issuer.as_ref()).is_some_and(|own| own.base() == issuer.trim_end_matches('/'))
    }
}

settings! {
    /// Client certificates (SASL EXTERNAL, XEP-0178), for the listeners with `client_certificates`.
    pub struct ClientCertificateSettings {
        /// The PEM file with the CAs that issue client certificates. The system's CAs are never used.
        restart ca: Option<PathBuf> = None, like "\"/etc/meerkat/client-ca.pem\"";
        /// The file with the revocation list of each CA, in PEM or DER. Both files are reloaded
        /// when they change. Logins fail while a list is missing or expired.
        restart crl: Option<PathBuf> = None, like "\"/etc/meerkat/client-crl.pem\"";
        /// The fields that may name the account: "xmpp_addr", "email", "common_name" and "upn"
        /// (Microsoft's user principal name).
        new identity: Vec<CertificateField> = vec![CertificateField::XmppAddr];
    }
}

words! {
    /// A field of a client certificate that can name an account.
    pub enum CertificateField {
        XmppAddr = "xmpp_addr",
        Email = "email",
        CommonName = "common_name",
        PrincipalName = "upn",
    }
}

settings! {
    /// The "anonymous" authentication backend: anyone can log in under a random name (SASL
    /// ANONYMOUS, XEP-0175).
    pub struct AnonymousSettings {
        /// The domains to which anonymous users may send stanzas. Default: their own domain and its
        /// MUC service.
        now may_reach: Option<Vec<DomainPattern>> = None, like "[\"conference.example.com\"]";
    }
}
