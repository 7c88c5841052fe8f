//! Looks up and verifies SCRAM credentials, passwords and tokens during a login, and records its
//! outcome.

use meerkat_base::time::Millis;
use meerkat_router::access::{Credentials, Denial, Stage};
use meerkat_services::access::sign_in::AppPasswords;
use meerkat_services::accounts::AccountError;
use meerkat_services::accounts::hashing::HashingQueueFull;
use meerkat_services::devices::{Grant, Proof};
use meerkat_storage::StoreError;
use meerkat_telemetry::labels::LoginResult;
use meerkat_telemetry::limit::LimitKind;
use xmpp_core::sasl::{
    AuthError, Mechanism, Password, PasswordCheck, ScramHash, ScramSecret, TokenProof,
};
use xmpp_core::stream::{Lookup, UserAgent, Verdict};
use xmpp_core::{BareJid, StanzaError};

use super::Negotiator;
use crate::c2s::bind::refusal;

const EXTERNAL: &str = "EXTERNAL";

/// The state of the current or completed login.
#[derive(Default)]
pub(super) struct LoginState {
    pub mechanism: Option<Mechanism>,
    /// The SCRAM credentials that verify the login, and all hash functions for which the account
    /// has credentials.
    pub secret: Option<ScramSecret>,
    pub hashes: Vec<ScramHash>,
    /// The mark of a device that logged in with a token. It is part of the session's resource, so
    /// that a revocation can find the session.
    pub revocable: Option<String>,
    /// The state of the account at the login, which must still hold when the stream gets a session.
    pub credentials: Credentials,
    /// The proof from a token or an external authentication backend.
    pub proof: Option<Proof>,
    /// The account's app passwords, until the client has proved one.
    pub app_passwords: Option<Box<AppPasswords>>,
    /// The `iat` of the JWT that has authenticated the login.
    issued: Option<Millis>,
    /// The password of a successful PLAIN login.
    password: Option<Password>,
    /// All credentials of the account, during a PLAIN login.
    stored_secrets: Vec<ScramSecret>,
    /// The login was rejected by the rate limit on failed logins.
    limited: bool,
}

impl LoginState {
    pub fn is_by_token(&self) -> bool {
        self.mechanism.is_some_and(Mechanism::is_token)
    }

    pub fn proof(&mut self) -> Proof {
        self.proof.take().unwrap_or_else(|| {
            Proof::Secret(Grant {
                salt: self.secret.as_ref().map(|secret| hex::encode(&secret.salt)),
                ..Grant::default()
            })
        })
    }
}

impl Negotiator {
    /// Returns whether the rate limits on failed logins allow this attempt.
    pub(super) async fn may_log_in(&mut self, account: &BareJid) -> bool {
        let allowed = self.c2s.admission.may_log_in(self.peer.ip(), account).await;
        self.login.limited = allowed.is_err();
        allowed
            .map_err(|limit| self.c2s.router.metrics().limit_reached(limit))
            .is_ok()
    }

    /// Verifies a secret with the domain's authentication backend. `named` is the domain itself if
    /// only the secret identifies the account.
    pub(super) async fn verify(
        &mut self,
        named: &BareJid,
        secret: &Password,
    ) -> Result<BareJid, AuthError> {
        if !self.may_log_in(named).await {
            return Err(AuthError::Unavailable);
        }
        let verified = self
            .c2s
            .directory
            .verify(named.local(), named.domain(), secret.as_str())
            .await;
        let identified = verified
            .map_err(|error| match error {
                AccountError::Banned(_) | AccountError::OtherPerson(_) => {
                    AuthError::AccountDisabled
                }
                AccountError::BareName(_) => AuthError::WrongPassword,
                AccountError::Expired => AuthError::CredentialsExpired,
                _ => AuthError::Unavailable,
            })?
            .ok_or(AuthError::WrongPassword)?;
        self.login.issued = identified.issued;
        self.login.proof = Some(Proof::Secret(Grant {
            until: identified.expires,
            login: identified.login,
            ..Grant::default()
        }));
        match self
            .c2s
            .router
            .accounts()
            .find(&identified.account)
            .get()
            .await
        {
            Ok(Some(account)) if account.banned => Err(AuthError::AccountDisabled),
            Ok(Some(_)) => Ok(identified.account),
            Ok(None) | Err(_) => Err(AuthError::Unavailable),
        }
    }

    pub(super) async fn verify_token(
        &mut self,
        account: BareJid,
        agent: &UserAgent,
        mechanism: Mechanism,
        proof: &TokenProof,
    ) -> Result<(BareJid, Vec<u8>), AuthError> {
        let mark = self.c2s.devices.mark(&account, agent);
        // Count failures for the device and its IP address, not for the account: a forgotten phone
        // must not lock the user out.
        let device = BareJid::new(Some(&mark), cluster::RESERVED_DOMAIN)
            .map_err(|_| AuthError::Unavailable)?;
        if !self.may_log_in(&device).await {
            return Err(AuthError::Unavailable);
        }
        let verified = self
            .c2s
            .devices
            .verify(&account, &mark, mechanism, proof)
            .await;
        if let Err(AuthError::WrongPassword) = verified {
            self.c2s
                .admission
                .failed_login(self.peer.ip(), Some(&device))
                .await;
            // An unknown token is usually a revoked one, so the client should use its password.
            return Err(AuthError::CredentialsExpired);
        }
        let (proof, answer) = verified?;
        self.login.proof = Some(proof);
        self.login.revocable = Some(mark);
        Ok((account, answer))
    }

    pub(super) async fn secret(&mut self, account: &BareJid, mechanism: Mechanism) -> Lookup {
        if !self.may_log_in(account).await {
            return Lookup::Unavailable;
        }
        // Make only one query: the time of a second one would reveal that the account exists.
        let is_known = self
            .c2s
            .known_clients
            .has_logged_in(self.peer.ip(), account);
        let read = self.c2s.access.secrets_for_login(account, is_known).await;
        let (secrets, banned) = match read {
            Ok(Some(secrets)) => (secrets.by_hash, secrets.banned),
            Ok(None) => return Lookup::Missing,
            Err(_) => return Lookup::Unavailable,
        };
        self.login.hashes = secrets.iter().map(|secret| secret.hash).collect();
        if mechanism == Mechanism::Plain {
            self.login.stored_secrets.clone_from(&secrets);
        }
        self.login.secret = secret_for(mechanism, secrets);
        match (self.login.secret.clone(), banned) {
            (None, _) => {
                tracing::debug!(jid = %account, mechanism = mechanism.name(), "account has no SCRAM credentials for this mechanism");
                Lookup::Missing
            }
            (Some(secret), true) => Lookup::Refused {
                secret,
                error: AuthError::AccountDisabled,
            },
            (Some(secret), false) => Lookup::Found(secret),
        }
    }

    pub(super) async fn check_password(&mut self, check: PasswordCheck) {
        let verdict = match self.hash(move || (check.run(), check)).await {
            Some((true, check)) => {
                self.login.password = Some(check.into_password());
                Verdict::Right
            }
            Some((false, _)) => Verdict::Wrong,
            None => Verdict::Unavailable,
        };
        self.negotiation.answer_checked(verdict);
    }

    /// Checks the password of an account in `auth.local_accounts`, whose domain offers only PLAIN.
    pub(super) async fn check_local_account(
        &mut self,
        account: &BareJid,
        password: Password,
    ) -> Verdict {
        let (secret, if_right) = match self.secret(account, Mechanism::Plain).await {
            Lookup::Found(secret) => (secret, Verdict::Right),
            Lookup::Refused { secret, error } => (secret, Verdict::Refused(error)),
            Lookup::Missing => return Verdict::Wrong,
            Lookup::Unavailable => return Verdict::Unavailable,
        };
        let check = move || secret.verify_password(password.as_str());
        match self.hash(check).await {
            Some(true) => if_right,
            Some(false) => Verdict::Wrong,
            None => Verdict::Unavailable,
        }
    }

    /// Hashing takes milliseconds, so it runs outside the async runtime's threads. Returns `None`
    /// if the queue is full.
    pub(super) async fn hash<T: Send + 'static>(
        &self,
        work: impl FnOnce() -> T + Send + 'static,
    ) -> Option<T> {
        let full = |HashingQueueFull| self.c2s.metrics().limit_reached(LimitKind::HashingQueue);
        self.c2s.passwords.run(work).await.map_err(full).ok()
    }

    pub(super) async fn authenticated(&mut self, account: &BareJid, mechanism: Mechanism) {
        self.login.mechanism = Some(mechanism);
        if self.negotiation.is_external() {
            // The login has its credentials already, and must not reset the count of wrong passwords.
            return self.count(mechanism, LoginResult::Success);
        }
        self.accept_app_password(self.negotiation.proved_secret());
        let proof = self.login.proof();
        let salt = proof.salt();
        let access = &self.c2s.access;
        let mut credentials = Box::pin(access.credentials(account, salt.as_deref())).await;
        if !mechanism.is_token() && credentials.recoveries.is_some() {
            Box::pin(access.recheck_token(account, self.login.issued, &mut credentials)).await;
        }
        let mark = self.login.revocable.as_deref();
        let device = mark.and_then(|mark| proof.device_login(mark)).map(Box::new);
        self.login.credentials = Credentials {
            device,
            password_stamp: proof.grant().and_then(|it| it.login.password_stamp),
            issued: proof
                .grant()
                .and_then(|it| it.issued.as_deref().map(Box::from)),
            ..credentials
        };
        self.login.proof = Some(proof);
        if let Some(password) = self.login.password.take() {
            self.login.hashes = ScramHash::ALL.into();
            let stored = std::mem::take(&mut self.login.stored_secrets);
            let (directory, password) = (&self.c2s.directory, password.as_str());
            // Boxed, so that other logins do not pay for the size of this future.
            if !directory.are_complete(account, &stored, password)
                && let Err(error) = Box::pin(directory.complete_secrets(account, password)).await
            {
                // The account keeps its existing credentials, and the next login retries.
                tracing::debug!(jid = %account, %error, "failed to store missing SCRAM credentials");
            }
        }
        if !mechanism.is_token() {
            self.c2s.known_clients.record_login(self.peer.ip(), account);
            self.c2s.admission.logged_in(self.peer.ip(), account).await;
        }
        self.count(mechanism, LoginResult::Success);
    }

    /// Returns the error for a stream that has lost its access since it authenticated. This check
    /// protects the account's sessions, which a bind can replace.
    pub(super) async fn refusal_beside_sessions(&self, account: &BareJid) -> Option<StanzaError> {
        if self.c2s.router.cluster().find(account).is_empty() {
            return None;
        }
        refusal(self.denial(account).await)
    }

    pub(super) async fn denial(&self, account: &BareJid) -> Result<Option<Denial>, StoreError> {
        let (access, credentials) = (&self.c2s.access, &self.login.credentials);
        Box::pin(access.denial(account, credentials, Stage::Login)).await
    }

    pub(super) async fn failed(
        &mut self,
        account: Option<BareJid>,
        mechanism: Option<Mechanism>,
        error: AuthError,
    ) {
        if self.negotiation.is_external() {
            tracing::info!(peer = %self.peer, ?account, mechanism = EXTERNAL, ?error, "a login failed");
        } else {
            tracing::info!(peer = %self.peer, ?account, ?mechanism, ?error, "a login failed");
        }
        let result = if std::mem::take(&mut self.login).limited {
            LoginResult::Limited
        } else {
            outcome(error)
        };
        if let Some(mechanism) = mechanism {
            self.count(mechanism, result);
        }
        if error.is_failed_login() {
            self.c2s
                .admission
                .failed_login(self.peer.ip(), account.as_ref())
                .await;
        }
    }

    /// Returns the name of the mechanism of the latest exchange.
    pub(super) fn name_of(&self, mechanism: Mechanism) -> &'static str {
        if self.negotiation.is_external() {
            EXTERNAL
        } else {
            mechanism.name()
        }
    }

    fn count(&self, mechanism: Mechanism, result: LoginResult) {
        if let Ok(mechanism) = self.name_of(mechanism).parse() {
            self.c2s.router.metrics().login(mechanism, result);
        }
    }
}

/// Selects the SCRAM credentials for a mechanism. PLAIN can use any, but prefers the hash function
/// of the fake credentials (`settings.rs`), because the timing of others differs.
fn secret_for(mechanism: Mechanism, mut secrets: Vec<ScramSecret>) -> Option<ScramSecret> {
    let hash = mechanism.hash().unwrap_or(ScramHash::Sha256);
    match secrets.iter().position(|secret| secret.hash == hash) {
        Some(at) => Some(secrets.swap_remove(at)),
        None if mechanism == Mechanism::Plain => secrets.pop(),
        None => None,
    }
}

fn outcome(error: AuthError) -> LoginResult {
    match error {
        AuthError::Aborted => LoginResult::Aborted,
        AuthError::AccountDisabled => LoginResult::Disabled,
        AuthError::CredentialsExpired => LoginResult::NotAuthorized,
        AuthError::Unavailable => LoginResult::Temporary,
        error if error.is_failed_login() => LoginResult::NotAuthorized,
        _ => LoginResult::Malformed,
    }
}
