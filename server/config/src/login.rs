//! `[auth.fast]`, `[modules.devices]`, and the directories of `[auth]`.

use std::path::PathBuf;

use crate::error::Fault;
use crate::read::Reader;
use crate::scalar::Scalar;
use crate::schema::Key;
use crate::source::{Content, Node};
use crate::{Config, Domain, DomainPattern, Limit, Secret, Uri, words};

words! {
    /// The place where a domain's passwords are checked.
    pub enum DirectoryKind {
        Internal = "internal",
        Http = "http",
        Ldap = "ldap",
        Jwt = "jwt",
        Anonymous = "anonymous",
    }
}

impl Config {
    pub fn directory(&self, domain: &str) -> DirectoryKind {
        let own = self.domain.iter().find(|own| own.name.as_str() == domain);
        own.and_then(|own| own.auth.directory)
            .unwrap_or(self.auth.directory)
    }

    pub fn uses_directory(&self, kind: DirectoryKind) -> bool {
        self.auth.directory == kind
            || self
                .domain
                .iter()
                .any(|own| own.auth.directory == Some(kind))
    }

    pub fn host(&self, name: &str) -> Option<&Domain> {
        self.general.hosts.iter().find(|host| host.as_str() == name)
    }

    pub fn has_guests(&self, domain: &str) -> bool {
        self.directory(domain) == DirectoryKind::Anonymous && self.host(domain).is_some()
    }
}

settings! {
    /// Tokens by which devices log in without the password (XEP-0484).
    pub struct Fast {
        /// Whether tokens are given and taken.
        new enabled: bool = true;
        /// A token ends after so many days.
        now days: u32 = 30, in 1..=3_650;
        /// A device that logs in with an older token is given a new one.
        now rotate_hours: u32 = 24, in 0..=87_600;
        /// With the "ldap" and "http" backends, a device's tokens expire this many days after it last logged in with the
        /// password, however often they were rotated; or "none".
        now reauthenticate_days: Limit = Limit::AtMost(7), in 1..=3_650;
        /// Tokens are made of this and of the database, so that a stolen dump logs nobody in; the same on all nodes.
        /// Absent: the cluster's cookie, else the file fast.key in the data folder. Another key ends all tokens.
        restart key: Option<Secret> = None, like "\"a long random text\"";
    }
}

settings! {
    /// The devices of accounts (XEP-0494).
    pub struct Devices {
        /// Devices that are remembered of one account. Those without a token in use go first, then the oldest.
        now per_account: u32 = 32, in 1..=1_000;
        /// A device that has not logged in for so many days is forgotten.
        now forget_days: u32 = 90, in 1..=3_650;
        /// Whether the names of a device and of its software are kept, by which its owner knows it.
        now keep_names: bool = true;
    }
}

settings! {
    /// The directory "http": a web service checks passwords.
    pub struct HttpDirectory {
        /// The base URL of the endpoints check_password and user_exists, which receive `user`, `server` and `pass`.
        restart url: Option<Uri> = None, like "\"https://accounts.example.com/xmpp\"";
        /// "post" sends the fields as a form. "get" sends them in the query string, as MongooseIM does; passwords may then
        /// appear in the service's access log.
        restart method: HttpAuthMethod = HttpAuthMethod::Post;
        /// The header Authorization of those requests.
        restart authorization: Option<Secret> = None, like "\"Bearer a-long-random-text\"";
        /// The authorities of its certificate, PEM. Absent: the system's.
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
    fn take(node: &Node, key: &Key, path: &str, reader: &mut Reader) -> Option<Self> {
        let is_list = match &node.content {
            Content::Array(_) => true,
            // An environment variable is not split at commas, because an LDAP URL may contain them.
            Content::Text(text) => text.trim_start().starts_with('['),
            _ => false,
        };
        if !is_list {
            return Uri::take(node, key, path, reader).map(|url| Uris(vec![url]));
        }
        let urls = Vec::<Uri>::take(node, key, path, reader)?;
        if urls.is_empty() {
            reader.fault(node, path, Fault::Empty);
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
    /// The directory "ldap": a user is searched for, and bound as.
    pub struct LdapDirectory {
        /// The server, with "ldaps://" or "ldap://"; or a list of replicas in order of preference.
        restart url: Option<Uris> = None, like "\"ldaps://ldap.example.com\"";
        /// Whether "ldap://" goes on with StartTLS. Without it passwords cross in the clear.
        restart starttls: bool = true;
        /// The authorities of its certificate, PEM. Absent: the system's.
        restart ca: Option<PathBuf> = None, like "\"/etc/meerkat/ca.pem\"";
        /// The entry below which users are.
        restart base: Option<String> = None, like "\"ou=people,dc=example,dc=com\"";
        /// The attribute that identifies a user.
        restart attribute: String = "uid".to_owned();
        /// The value of that attribute. {user} stands for the JID's localpart and {domain} for the served domain: use
        /// "{user}@{domain}" for `mail` or `userPrincipalName`.
        restart attribute_value: String = "{user}".to_owned();
        /// Refuse logins, also by token, of entries that userAccountControl, accountExpires, pwdAccountLockedTime or
        /// nsAccountLock mark as disabled.
        restart refuse_disabled: bool = true;
        /// A condition that a user meets besides; {domain} stands for the served domain.
        restart filter: String = "(objectClass=*)".to_owned();
        /// The entry as which the server searches. Empty: it searches anonymously.
        restart bind_dn: String = String::new();
        /// The password of that entry.
        restart password: Option<Secret> = None, like "\"...\"";
    }
}

settings! {
    /// The directory "jwt": the password is a token that another service has signed.
    pub struct JwtDirectory {
        /// The public keys of that service.
        restart jwks_url: Option<Uri> = None, like "\"https://login.example.com/.well-known/jwks.json\"";
        /// Or the secret with which it signs by HS256, HS384 or HS512.
        restart secret: Option<Secret> = None, like "\"a long random text\"";
        /// The authorities of the certificate at `jwks_url`, PEM. Absent: the system's.
        restart ca: Option<PathBuf> = None, like "\"/etc/meerkat/ca.pem\"";
        /// The `iss` that a token must have; needed with `jwks_url`.
        restart issuer: Option<String> = None, like "\"https://login.example.com\"";
        /// The `aud` that a token must have; needed with `jwks_url`.
        restart audience: Option<String> = None, like "\"chat\"";
        /// The claim that has the account's address, or the name in front of its @.
        /// It must be a claim that users cannot change.
        restart claim: String = "sub".to_owned();
        /// With `claim = "email"`: "required" accepts only tokens whose `email_verified` is true, "if-present" also those
        /// without that claim, and "ignored" all of them.
        restart email_verification: EmailVerification = EmailVerification::Required;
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
    /// The directory "anonymous": anybody comes as a guest, under a random name (XEP-0175).
    pub struct Guests {
        /// The domains that guests may write to. Absent: their own, and its rooms.
        now may_reach: Option<Vec<DomainPattern>> = None, like "[\"conference.example.com\"]";
    }
}
