//! Logins to a domain with OpenID Connect: app passwords, and the provider's access tokens.

use meerkat_base::random::random_bytes;
use meerkat_services::access::sign_in::SignInError;
use meerkat_services::accounts::AccountError;
use meerkat_services::devices::{Grant, Proof};
use meerkat_storage::authenticator::BackendLogin;
use xmpp_core::BareJid;
use xmpp_core::sasl::{AuthError, Mechanism, Password, ScramHash};
use xmpp_core::stream::{Lookup, Verdict};

use super::Negotiator;

impl Negotiator {
    /// Answers `Action::Secret` with all app passwords of the account.
    pub(super) async fn look_up_app_passwords(&mut self, account: &BareJid, mechanism: Mechanism) {
        let hash = mechanism.hash().unwrap_or(ScramHash::Sha256);
        let mut read = None;
        if self.may_log_in(account).await {
            read = self.c2s.access.app_passwords(account, hash).await.ok();
        }
        let lookup = match read.as_ref().map(|all| (all.secrets.first(), all.refusal)) {
            None => Lookup::Unavailable,
            Some((None, _)) => Lookup::Missing,
            Some((Some(first), None)) => Lookup::Found(first.clone()),
            Some((Some(first), Some(error))) => Lookup::Refused {
                secret: first.clone(),
                error,
            },
        };
        // A client must not add credentials of its own (XEP-0480).
        self.login.hashes = ScramHash::ALL.into();
        self.login.app_passwords = read.filter(|all| !all.ids.is_empty()).map(Box::new);
        let all = self.login.app_passwords.iter().flat_map(|all| &all.secrets);
        let others = all.skip(1).cloned().collect();
        (self.negotiation).answer_secrets(lookup, others, &mut random_bytes);
    }

    /// Checks the password of a PLAIN login against all app passwords.
    pub(super) async fn check_app_password(&mut self, password: Password) {
        let all = self.login.app_passwords.clone();
        let verdict = match self.hash(move || all?.position(password.as_str())).await {
            Some(Some(position)) => {
                self.accept_app_password(position);
                Verdict::Right
            }
            Some(None) => Verdict::Wrong,
            None => Verdict::Unavailable,
        };
        self.negotiation.answer_checked(verdict);
    }

    /// Records which of the account's app passwords the client has proved, if it has any.
    pub(super) fn accept_app_password(&mut self, position: usize) {
        if let Some(all) = self.login.app_passwords.take() {
            self.login.proof = Some(Proof::Secret(Grant {
                issued: Some(all.ids.get(position).cloned().unwrap_or_default()),
                login: BackendLogin {
                    has_domain: all.has_domain,
                    password_stamp: None,
                },
                ..Grant::default()
            }));
        }
    }

    pub(super) async fn verify_access_token(
        &mut self,
        domain: &BareJid,
        token: &Password,
    ) -> Result<BareJid, AuthError> {
        if !self.may_log_in(domain).await {
            return Err(AuthError::Unavailable);
        }
        let verified = (self.c2s.access).verify_access_token(token.as_str(), domain.domain());
        let user = verified.await.map_err(|error| match error {
            SignInError::Banned => AuthError::AccountDisabled,
            SignInError::Recovered | SignInError::Account(AccountError::Expired) => {
                AuthError::CredentialsExpired
            }
            SignInError::Account(AccountError::BareName(_)) => AuthError::WrongPassword,
            SignInError::Account(_) => AuthError::Unavailable,
            _ => AuthError::WrongPassword,
        })?;
        self.login.proof = Some(Proof::Secret(Grant {
            until: user.expires,
            login: BackendLogin {
                has_domain: user.has_domain,
                password_stamp: None,
            },
            ..Grant::default()
        }));
        Ok(user.account)
    }
}
