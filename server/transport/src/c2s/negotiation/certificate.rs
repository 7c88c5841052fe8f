//! Logins with a client certificate: SASL EXTERNAL (XEP-0178 section 2).

use std::sync::Arc;

use meerkat_config::ClientCertificates;
use meerkat_net::tls::{ClientCertificate, ClientRejection, TrustError};
use meerkat_services::accounts::AccountError;
use meerkat_services::devices::{Grant, Proof};
use xmpp_core::sasl::AuthError;
use xmpp_core::stream::{ExternalLogin, ExternalOffer};
use xmpp_core::{BareJid, StreamCondition, StreamError};

use super::Negotiator;
use super::login::LoginState;

/// A client's answer to the request for its certificate.
pub type Presented = Result<ClientCertificate, ClientRejection>;

/// The client certificate of a connection.
pub(super) enum CertificateState {
    /// The listener requests none, the handshake is still to come, or another login must be used.
    Absent,
    Valid(Arc<ClientCertificate>),
    /// The listener requires one, so the next stream header gets this error.
    Refused(Box<StreamError>),
}

impl Negotiator {
    /// Sets the listener's policy. `presented` comes from the handshake of direct TLS.
    pub fn with_certificates(
        mut self,
        policy: ClientCertificates,
        presented: Option<Presented>,
    ) -> Negotiator {
        self.certificate_policy = policy;
        if let Some(presented) = presented {
            self.inspect_certificate(presented);
        }
        self
    }

    /// Offers SASL EXTERNAL if the certificate is valid.
    pub(super) fn inspect_certificate(&mut self, presented: Presented) {
        let offer = match self.certificate_policy {
            ClientCertificates::Required => ExternalOffer::Only,
            _ => ExternalOffer::First,
        };
        let trust = &self.c2s.access.certificates.trust;
        let (reason, certificate) = match presented.map(|it| (trust.check_login(&it), it)) {
            Ok((Ok(()), valid)) => {
                self.certificate = CertificateState::Valid(Arc::new(valid));
                return self.negotiation.offer_external(offer);
            }
            Ok((Err(reason), invalid)) => (reason, Some(invalid.describe())),
            Err(reason) => (reason, None),
        };
        if offer == ExternalOffer::Only || reason != TrustError::Missing.into() {
            tracing::info!(peer = %self.peer, certificate, %reason, "client certificate rejected");
        }
        if offer == ExternalOffer::Only {
            let condition = if reason.is_temporary() {
                StreamCondition::ResourceConstraint
            } else {
                StreamCondition::NotAuthorized
            };
            let error =
                StreamError::new(condition).with_text(format!("the client certificate {reason}"));
            self.certificate = CertificateState::Refused(Box::new(error));
        }
    }

    pub(super) async fn log_in_with_certificate(&mut self, login: ExternalLogin) {
        self.login = LoginState::default();
        let verified = self.verify_certificate(&login).await;
        (self.negotiation).answer_verified(verified.map(|account| (account, Vec::new())));
    }

    /// The chain is checked again when the stream gets its session.
    async fn verify_certificate(&mut self, login: &ExternalLogin) -> Result<BareJid, AuthError> {
        let CertificateState::Valid(certificate) = &self.certificate else {
            return Err(AuthError::InvalidMechanism);
        };
        let reject = |error, reason: &str| {
            let certificate = certificate.describe();
            tracing::info!(peer = %self.peer, certificate, reason, "client certificate rejected");
            error
        };
        let fields = self.settings.config.auth.certificates.identity.iter();
        let named = fields.map(|field| certificate.accounts(*field, &login.domain));
        let named = Vec::from_iter(named.filter(|accounts| !accounts.is_empty()));
        // The XEP forbids an authorization identity for a single address, but Conversations and
        // Gajim always send one.
        let account = match (&login.requested, named.first().map(Vec::as_slice)) {
            (_, None) => Err(reject(
                AuthError::UnknownAccount,
                "names no account of this domain in the fields of auth.certificates.identity",
            )),
            (Some(wanted), _) if named.iter().any(|all| all.contains(wanted)) => Ok(wanted),
            (Some(_), _) => Err(reject(AuthError::InvalidAuthzid, "names another account")),
            (None, Some([only])) => Ok(only),
            (None, _) => Err(reject(
                AuthError::InvalidAuthzid,
                "names several accounts, and the client has selected none",
            )),
        }?;
        let allowed = (self.c2s.access.certificates.trust).check_account(certificate, account);
        allowed.map_err(|reason| reject(AuthError::UnknownAccount, &reason.to_string()))?;
        let credentials = (self.c2s.access).certificate_credentials(account, certificate.clone());
        self.login.credentials = credentials.await.map_err(|error| match error {
            AccountError::Missing(_) => reject(
                AuthError::UnknownAccount,
                "names a missing or disabled account",
            ),
            AccountError::Expired => reject(
                AuthError::CredentialsExpired,
                "is dated before the account's recovery or its name's deletion; issue one with a later notBefore",
            ),
            AccountError::BareName(_) => reject(AuthError::UnknownAccount, &error.to_string()),
            AccountError::Banned(_) => AuthError::AccountDisabled,
            _ => AuthError::Unavailable,
        })?;
        self.login.proof = Some(Proof::Secret(Grant {
            until: Some(certificate.expires.saturating_mul(1000)),
            ..Grant::default()
        }));
        Ok(account.clone())
    }
}
