//! The credentials that a stream has proved, and the reasons why they stop being valid.

use std::num::NonZeroU32;
use std::sync::Arc;

use meerkat_base::time::Millis;
use meerkat_net::tls::ClientCertificate;
use meerkat_storage::AccountNumber;
use serde::{Deserialize, Serialize};

use crate::session::End;

/// The prefix of a browser session's ID.
pub const BROWSER_SESSION: &str = "browser/";
/// The prefix of the web client's resources.
pub const WEB_RESOURCE: &str = "converse.js-";

/// The state of an account at a login. It contains no secret. A session without a client, and that
/// of an anonymous user, has the default. Its JSON is part of a session's snapshot.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct Credentials {
    /// The account that an external backend has authenticated. For a local password, the salt
    /// identifies the account.
    pub account: Option<AccountNumber>,
    /// The salt of the local password, which each new password replaces.
    pub salt: Option<SaltDigest>,
    /// The value that changes with the password in an external backend, if that has one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub password_stamp: Option<u32>,
    /// The number of times that the account had been recovered. It is read only if a new password
    /// would not end the session.
    pub recoveries: Option<u32>,
    /// The device, if the client has identified one.
    pub device: Option<Box<DeviceLogin>>,
    /// The ID of the app password or browser session on which the login is based.
    pub issued: Option<Box<str>>,
    /// The certificate with which the client has logged in.
    #[serde(with = "certificate")]
    pub certificate: Option<Arc<ClientCertificate>>,
}

impl Credentials {
    /// Returns whether the login is based on a browser session. Any script on the site's origin can
    /// obtain such a login, so it has no administrator's rights.
    pub fn is_from_browser(&self) -> bool {
        (self.issued.as_deref()).is_some_and(|id| id.starts_with(BROWSER_SESSION))
    }
}

/// The hash of a salt, which is smaller than the salt. It can be short, because the server
/// chooses salts at random.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct SaltDigest(NonZeroU32);

impl SaltDigest {
    /// Hashes a salt with FNV-1a. Nodes of different releases compare the results.
    pub fn of(salt: &[u8]) -> SaltDigest {
        let mix = |hash: u32, byte: &u8| (hash ^ u32::from(*byte)).wrapping_mul(0x0100_0193);
        let hash = salt.iter().fold(0x811c_9dc5, mix);
        SaltDigest(NonZeroU32::new(hash).unwrap_or(NonZeroU32::MIN))
    }
}

/// The state of a device's record at a login.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct DeviceLogin {
    /// The device's ID.
    pub mark: String,
    /// The time of its first login, which distinguishes a record from an earlier, removed one.
    pub first_seen: Millis,
    /// The number of times that it had been revoked.
    pub revocations: u32,
    /// Whether the device has logged in with the password. Revoking any other removes its record.
    pub has_password: bool,
    /// Whether the login used a token, and did not invalidate it.
    pub needs_token: bool,
}

/// The point in a stream's life at which its credentials are checked.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Stage {
    /// The stream binds a resource, or resumes a session.
    Login,
    /// The stream has a session, whose node may have missed an event.
    Established,
}

/// The reason why credentials are no longer valid.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Denial {
    /// The account's domain is disabled or removed.
    DomainGone,
    /// The account was deleted. Its name may belong to a new one.
    AccountDeleted,
    /// The account is banned.
    Banned,
    /// The password was changed.
    PasswordChanged,
    /// An operator has recovered the account.
    Recovered,
    /// The device was revoked.
    DeviceRevoked,
    /// The app password or browser session was revoked, or has expired.
    CredentialEnded,
    /// The client certificate was revoked, has expired, or is no longer trusted.
    CertificateEnded,
}

impl Denial {
    /// Returns the cause with which a session ends.
    pub fn end(self) -> End {
        match self {
            Denial::DomainGone => End::HostGone,
            Denial::AccountDeleted => End::Removed,
            Denial::Banned
            | Denial::PasswordChanged
            | Denial::Recovered
            | Denial::DeviceRevoked
            | Denial::CredentialEnded
            | Denial::CertificateEnded => End::Kicked,
        }
    }

    /// Returns the text of the error that the client gets.
    pub fn text(self) -> &'static str {
        match self {
            Denial::DomainGone => "the domain is no longer served",
            Denial::AccountDeleted => "the account was removed",
            Denial::Banned => "the session was ended by an operator",
            Denial::PasswordChanged => "the account's password was changed",
            Denial::Recovered => "the account's credentials were reset",
            Denial::DeviceRevoked => "this device's access was revoked",
            Denial::CredentialEnded => "this app's password was revoked or has expired",
            Denial::CertificateEnded => "the client certificate is no longer valid",
        }
    }

    /// Returns whether this is the reason of a kick for which the stream error is `reset` (RFC 6120
    /// section 4.9.3.16). Only the text passes between nodes, so that every release can decode it.
    pub fn is_reset(reason: &str) -> bool {
        reason == Denial::PasswordChanged.text() || reason == Denial::Recovered.text()
    }
}

mod certificate {
    use std::sync::Arc;

    use meerkat_net::tls::ClientCertificate;
    use serde::de::Error;
    use serde::{Deserialize, Deserializer, Serialize, Serializer};

    type Chain = Option<Arc<ClientCertificate>>;

    pub fn serialize<S: Serializer>(chain: &Chain, serializer: S) -> Result<S::Ok, S::Error> {
        let text = chain.as_ref().map(|chain| chain.encode());
        text.serialize(serializer)
    }

    pub fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Chain, D::Error> {
        let Some(text) = Option::<String>::deserialize(deserializer)? else {
            return Ok(None);
        };
        let chain = ClientCertificate::decode(&text);
        let chain = chain.ok_or_else(|| D::Error::custom("invalid certificate"))?;
        Ok(Some(Arc::new(chain)))
    }
}
