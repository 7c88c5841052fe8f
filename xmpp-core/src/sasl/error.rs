//! Authentication errors: the conditions sent to the client, and the more detailed internal causes.

use std::fmt;

/// The conditions of RFC 6120 section 6.5.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum SaslFailure {
    /// The client aborted the exchange.
    Aborted,
    /// The account is disabled.
    AccountDisabled,
    /// The credentials have expired.
    CredentialsExpired,
    /// The mechanism requires TLS.
    EncryptionRequired,
    /// The data is not valid base64.
    IncorrectEncoding,
    /// The authorization identity is malformed or not permitted.
    InvalidAuthzid,
    /// The mechanism is missing or unsupported.
    InvalidMechanism,
    /// The request violates the mechanism's syntax.
    MalformedRequest,
    /// The mechanism is weaker than the server's policy permits.
    MechanismTooWeak,
    /// The credentials are wrong.
    NotAuthorized,
    /// A temporary server error; the client may retry later.
    TemporaryAuthFailure,
}

impl SaslFailure {
    /// Returns the name of the element inside `<failure/>`.
    pub fn as_str(self) -> &'static str {
        match self {
            SaslFailure::Aborted => "aborted",
            SaslFailure::AccountDisabled => "account-disabled",
            SaslFailure::CredentialsExpired => "credentials-expired",
            SaslFailure::EncryptionRequired => "encryption-required",
            SaslFailure::IncorrectEncoding => "incorrect-encoding",
            SaslFailure::InvalidAuthzid => "invalid-authzid",
            SaslFailure::InvalidMechanism => "invalid-mechanism",
            SaslFailure::MalformedRequest => "malformed-request",
            SaslFailure::MechanismTooWeak => "mechanism-too-weak",
            SaslFailure::NotAuthorized => "not-authorized",
            SaslFailure::TemporaryAuthFailure => "temporary-auth-failure",
        }
    }
}

/// The cause of a failed exchange. It is more detailed than [`SaslFailure`]: several causes are
/// deliberately indistinguishable to the client.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum AuthError {
    /// The client sent `<abort/>`, or another `<auth/>` before the exchange finished.
    Aborted,
    /// `<auth/>` names no mechanism, or one that this stream does not offer.
    InvalidMechanism,
    /// The mechanism is enabled, but requires TLS.
    EncryptionRequired,
    /// The content of the element is not base64 (RFC 6120 section 6.3.5).
    BadEncoding,
    /// The message violates the mechanism's syntax, is too long, or is out of sequence.
    Malformed,
    /// SCRAM's `m=`, or another unknown mandatory extension (RFC 5802 section 5.1).
    UnknownExtension,
    /// The stream does not support the channel binding type. Clients without XEP-0440 cause this,
    /// so it does not count as a failed login.
    UnsupportedBinding,
    /// The client sent `y` (it saw no `-PLUS`) although `-PLUS` was offered, so the offer was
    /// tampered with (RFC 5802 section 6).
    Downgrade,
    /// `c=` does not match the GS2 header and the channel binding data (RFC 5802 section 6).
    BindingMismatch,
    /// The nonce does not belong to this exchange, which indicates a replay.
    NonceMismatch,
    /// The username is not a valid localpart (RFC 7622 section 3.3).
    BadUsername,
    /// The authorization identity is malformed or names another user (RFC 6120 section 6.3.8).
    InvalidAuthzid,
    /// There is no such account, or it has no secret for this mechanism.
    UnknownAccount,
    /// The password or the proof made from it is wrong.
    WrongPassword,
    /// The credentials are correct, but the account is disabled.
    AccountDisabled,
    /// The credentials are correct, but have expired.
    CredentialsExpired,
    /// The authentication backend could not check the credentials.
    Unavailable,
}

impl AuthError {
    /// Returns the condition that is sent to the client.
    pub fn failure(self) -> SaslFailure {
        match self {
            AuthError::Aborted => SaslFailure::Aborted,
            AuthError::InvalidMechanism => SaslFailure::InvalidMechanism,
            AuthError::EncryptionRequired => SaslFailure::EncryptionRequired,
            AuthError::BadEncoding => SaslFailure::IncorrectEncoding,
            AuthError::Malformed | AuthError::UnknownExtension | AuthError::UnsupportedBinding => {
                SaslFailure::MalformedRequest
            }
            AuthError::InvalidAuthzid => SaslFailure::InvalidAuthzid,
            AuthError::Downgrade
            | AuthError::BindingMismatch
            | AuthError::NonceMismatch
            | AuthError::BadUsername
            | AuthError::UnknownAccount
            | AuthError::WrongPassword => SaslFailure::NotAuthorized,
            AuthError::AccountDisabled => SaslFailure::AccountDisabled,
            AuthError::CredentialsExpired => SaslFailure::CredentialsExpired,
            AuthError::Unavailable => SaslFailure::TemporaryAuthFailure,
        }
    }

    /// Returns whether the error counts towards the limits on failed logins per IP address and
    /// account. Protocol errors and server outages do not.
    pub fn is_failed_login(self) -> bool {
        match self {
            AuthError::Downgrade
            | AuthError::BindingMismatch
            | AuthError::NonceMismatch
            | AuthError::BadUsername
            | AuthError::InvalidAuthzid
            | AuthError::UnknownAccount
            | AuthError::WrongPassword => true,
            AuthError::Aborted
            | AuthError::InvalidMechanism
            | AuthError::EncryptionRequired
            | AuthError::BadEncoding
            | AuthError::Malformed
            | AuthError::UnknownExtension
            | AuthError::UnsupportedBinding
            | AuthError::AccountDisabled
            | AuthError::CredentialsExpired
            | AuthError::Unavailable => false,
        }
    }
}

/// A short description for logs and metric labels.
impl fmt::Display for AuthError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            AuthError::Aborted => "aborted",
            AuthError::InvalidMechanism => "invalid mechanism",
            AuthError::EncryptionRequired => "encryption required",
            AuthError::BadEncoding => "bad encoding",
            AuthError::Malformed => "malformed",
            AuthError::UnknownExtension => "unknown mandatory extension",
            AuthError::UnsupportedBinding => "unsupported channel binding",
            AuthError::Downgrade => "channel binding was removed from the offer",
            AuthError::BindingMismatch => "channel binding does not match",
            AuthError::NonceMismatch => "nonce does not match",
            AuthError::BadUsername => "bad username",
            AuthError::InvalidAuthzid => "invalid authorization identity",
            AuthError::UnknownAccount => "unknown account",
            AuthError::WrongPassword => "wrong password",
            AuthError::AccountDisabled => "account disabled",
            AuthError::CredentialsExpired => "credentials expired",
            AuthError::Unavailable => "credentials unavailable",
        })
    }
}
