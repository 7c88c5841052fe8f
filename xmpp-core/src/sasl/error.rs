//! Authentication errors: the conditions sent to the client, and the more detailed internal causes.

/// The conditions of RFC 6120 section 6.5.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, strum::IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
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
        self.into()
    }
}

/// The cause of a failed exchange. It is more detailed than [`SaslFailure`]: several causes are
/// deliberately indistinguishable to the client. Its message is short, for logs and metric labels.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, thiserror::Error)]
pub enum AuthError {
    /// The client sent `<abort/>`, or another `<auth/>` before the exchange finished.
    #[error("aborted")]
    Aborted,
    /// `<auth/>` names no mechanism, or one that this stream does not offer.
    #[error("invalid mechanism")]
    InvalidMechanism,
    /// The mechanism is enabled, but requires TLS.
    #[error("encryption required")]
    EncryptionRequired,
    /// The content of the element is not base64 (RFC 6120 section 6.3.5).
    #[error("bad encoding")]
    BadEncoding,
    /// The message violates the mechanism's syntax, is too long, or is out of sequence.
    #[error("malformed")]
    Malformed,
    /// SCRAM's `m=`, or another unknown mandatory extension (RFC 5802 section 5.1).
    #[error("unknown mandatory extension")]
    UnknownExtension,
    /// The stream does not support the channel binding type. Clients without XEP-0440 cause this,
    /// so it does not count as a failed login.
    #[error("unsupported channel binding")]
    UnsupportedBinding,
    /// The client sent `y` (it saw no `-PLUS`) although `-PLUS` was offered, so the offer was
    /// tampered with (RFC 5802 section 6).
    #[error("channel binding was removed from the offer")]
    Downgrade,
    /// `c=` does not match the GS2 header and the channel binding data (RFC 5802 section 6).
    #[error("channel binding does not match")]
    BindingMismatch,
    /// The nonce does not belong to this exchange, which indicates a replay.
    #[error("nonce does not match")]
    NonceMismatch,
    /// The username is not a valid localpart (RFC 7622 section 3.3).
    #[error("bad username")]
    BadUsername,
    /// The authorization identity is malformed or names another user (RFC 6120 section 6.3.8).
    #[error("invalid authorization identity")]
    InvalidAuthzid,
    /// There is no such account, or it has no secret for this mechanism.
    #[error("unknown account")]
    UnknownAccount,
    /// The password or the proof made from it is wrong.
    #[error("wrong password")]
    WrongPassword,
    /// The credentials are correct, but the account is disabled.
    #[error("account disabled")]
    AccountDisabled,
    /// The credentials are correct, but have expired.
    #[error("credentials expired")]
    CredentialsExpired,
    /// The authentication backend could not check the credentials.
    #[error("credentials unavailable")]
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
