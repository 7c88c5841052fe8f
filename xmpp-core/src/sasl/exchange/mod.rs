//! The exchange of a password-based mechanism, from `<auth/>` to success or failure.
//!
//! ```text
//!              respond            answer             respond
//! ExpectFirst ---------> Asked -----------> ExpectProof -----> Over      SCRAM
//!                          |  answer, or take_password
//!                          '--------------> Checking --------> Over      PLAIN
//!                                                     checked
//! ```

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD as BASE64_URL;

use crate::sasl::plain::PlainMessage;
use crate::sasl::{AuthError, Mechanism, Offer, Password, ScramSecret, scram};

/// Number of random bytes that the server adds to the client's nonce.
const NONCE_BYTES: usize = 24;

/// Maximum size of a SCRAM message: two fully escaped names of 1023 bytes, plus room for a nonce.
pub(crate) const MAX_MESSAGE_BYTES: usize = 8_192;
/// Maximum size of a PLAIN message. The password may be a JWT: one from Microsoft Entra with 200
/// groups has about 11 kB.
pub(crate) const MAX_PLAIN_BYTES: usize = 32_768;

/// The caller's next action in an exchange.
#[derive(Debug)]
pub enum Step {
    /// Look up the account's secret and pass it to `answer`. Pass a fake secret if there is none.
    Ask {
        /// The username as the client sent it, not normalised.
        username: String,
        /// The authorization identity as the client sent it, neither normalised nor checked.
        authzid: Option<String>,
    },
    /// Send this challenge and pass the client's reply to `respond`.
    Challenge(Vec<u8>),
    /// Run this check on a thread that may block for milliseconds, and pass the result to
    /// `checked`.
    Check(PasswordCheck),
    /// The client is authenticated. Send this data with `<success/>`.
    Done(Vec<u8>),
    /// The exchange failed.
    Failed(AuthError),
}

/// A deferred comparison of a password with a secret. It has no side effects; its cost depends on
/// the PBKDF2 iterations.
#[derive(Debug)]
pub struct PasswordCheck {
    secret: ScramSecret,
    password: Password,
}

impl PasswordCheck {
    /// Returns whether the password is correct. Blocks while it derives the keys.
    pub fn run(&self) -> bool {
        self.secret.verify_password(self.password.as_str())
    }

    /// Returns the password that the client sent.
    pub fn into_password(self) -> Password {
        self.password
    }
}

/// The server's state machine for one SCRAM or PLAIN exchange.
#[derive(Debug)]
pub struct Exchange {
    mechanism: Mechanism,
    state: State,
    /// The position of the secret that the client has proved.
    pub(crate) proved_secret: usize,
}

#[derive(Debug)]
enum State {
    ExpectFirst,
    ExpectScramSecret(scram::ExpectSecret),
    ExpectProof(scram::ExpectProof),
    ExpectPlainSecret(Password),
    Checking,
    Finished,
}

impl Exchange {
    /// Starts an exchange that expects the client's initial response.
    pub fn new(mechanism: Mechanism) -> Exchange {
        Exchange {
            mechanism,
            state: State::ExpectFirst,
            proved_secret: 0,
        }
    }

    /// Returns the mechanism that the client selected.
    pub fn mechanism(&self) -> Mechanism {
        self.mechanism
    }

    /// Processes the client's initial response or its response to a challenge. `offer` is the offer
    /// advertised on this stream.
    pub fn respond(&mut self, message: &[u8], offer: &Offer) -> Step {
        let limit = if self.mechanism == Mechanism::Plain {
            MAX_PLAIN_BYTES
        } else {
            MAX_MESSAGE_BYTES
        };
        if message.len() > limit {
            self.state = State::Finished;
            return Step::Failed(AuthError::Malformed);
        }
        match std::mem::replace(&mut self.state, State::Finished) {
            State::ExpectFirst => self.first(message, offer).unwrap_or_else(Step::Failed),
            State::ExpectProof(expect_proof) => match expect_proof.finish(message) {
                Ok((server_final, position)) => {
                    self.proved_secret = position;
                    Step::Done(server_final.into_bytes())
                }
                Err(error) => Step::Failed(error),
            },
            _ => Step::Failed(AuthError::Malformed),
        }
    }

    /// Supplies the secret requested by [`Step::Ask`]. `chance` fills its argument with random
    /// bytes.
    pub fn answer(
        &mut self,
        secret: ScramSecret,
        offer: &Offer,
        chance: &mut dyn FnMut(&mut [u8]),
    ) -> Step {
        let mut bytes = [0; NONCE_BYTES];
        chance(&mut bytes);
        let hash = self.mechanism.hash().filter(|_| offer.is_protected());
        let protection = hash.map(|hash| offer.downgrade_protection(hash));
        self.answer_with(secret, &BASE64_URL.encode(bytes), protection.as_deref())
    }

    /// Lets a SCRAM client prove one of these secrets instead of the one passed to `answer`.
    pub(crate) fn accept_also(&mut self, others: Vec<ScramSecret>) {
        if let State::ExpectProof(expect_proof) = &mut self.state {
            expect_proof.others = others;
        }
    }

    /// Takes the password, for a backend that verifies passwords but provides no secrets. Returns
    /// `None` if the client has not sent one.
    pub fn take_password(&mut self) -> Option<Password> {
        match std::mem::replace(&mut self.state, State::Finished) {
            State::ExpectPlainSecret(password) => {
                self.state = State::Checking;
                Some(password)
            }
            other => {
                self.state = other;
                None
            }
        }
    }

    /// Supplies the result of the password check.
    pub fn checked(&mut self, right: bool) -> Step {
        match std::mem::replace(&mut self.state, State::Finished) {
            State::Checking if right => Step::Done(Vec::new()),
            State::Checking => Step::Failed(AuthError::WrongPassword),
            _ => Step::Failed(AuthError::Malformed),
        }
    }

    fn first(&mut self, message: &[u8], offer: &Offer) -> Result<Step, AuthError> {
        let (username, authzid);
        match self.mechanism {
            Mechanism::Scram { hash, plus } => {
                let request = scram::ExpectSecret::parse(hash, plus, offer, message)?;
                username = request.username.clone();
                authzid = request.authzid.clone();
                self.state = State::ExpectScramSecret(request);
            }
            Mechanism::Plain => {
                let message = PlainMessage::parse(message)?;
                username = message.username;
                authzid = message.authzid;
                self.state = State::ExpectPlainSecret(message.password);
            }
            // These mechanisms have a single message, which the stream handles itself.
            Mechanism::Token(_) | Mechanism::OAuthBearer | Mechanism::Anonymous => {
                return Err(AuthError::InvalidMechanism);
            }
        }
        Ok(Step::Ask { username, authzid })
    }

    fn answer_with(&mut self, secret: ScramSecret, nonce: &str, protection: Option<&str>) -> Step {
        match std::mem::replace(&mut self.state, State::Finished) {
            State::ExpectScramSecret(request) => {
                let (expect_proof, server_first) = request.challenge(secret, nonce, protection);
                self.state = State::ExpectProof(expect_proof);
                Step::Challenge(server_first.into_bytes())
            }
            State::ExpectPlainSecret(password) => {
                self.state = State::Checking;
                Step::Check(PasswordCheck { secret, password })
            }
            _ => Step::Failed(AuthError::Malformed),
        }
    }
}

#[cfg(test)]
mod tests;
#[cfg(test)]
mod vectors;
