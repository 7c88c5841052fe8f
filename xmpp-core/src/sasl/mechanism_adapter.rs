//! An adapter from `Exchange` to the `sasl` crate's server trait. The trait's `respond` is
//! synchronous, so the caller must be able to look up secrets synchronously.

use sasl::common::Identity;
use sasl::server::{Mechanism, MechanismError, ProviderError, Response, ValidatorError};

use crate::sasl::{AuthError, Exchange, Offer, ScramSecret, Step};

/// An exchange with synchronous secret lookup. `lookup` returns a user's secret, or a fake one.
pub struct MechanismAdapter<L, C> {
    exchange: Exchange,
    offer: Offer,
    username: String,
    lookup: L,
    chance: C,
}

impl<L, C> MechanismAdapter<L, C>
where
    L: FnMut(&str) -> ScramSecret,
    C: FnMut(&mut [u8]),
{
    /// Wraps an exchange. `chance` fills its argument with random bytes.
    pub fn new(exchange: Exchange, offer: Offer, lookup: L, chance: C) -> MechanismAdapter<L, C> {
        MechanismAdapter {
            exchange,
            offer,
            username: String::new(),
            lookup,
            chance,
        }
    }

    fn finish(&mut self, mut step: Step) -> Result<Response, MechanismError> {
        loop {
            step = match step {
                // The trait cannot express an authorization identity.
                Step::Ask {
                    authzid: Some(_), ..
                } => return Err(mechanism_error(AuthError::InvalidAuthzid)),
                Step::Ask {
                    username,
                    authzid: None,
                } => {
                    let secret = (self.lookup)(&username);
                    self.username = username;
                    self.exchange.answer(secret, &self.offer, &mut self.chance)
                }
                Step::Check(check) => self.exchange.checked(check.run()),
                Step::Challenge(data) => return Ok(Response::Proceed(data)),
                Step::Done(data) => {
                    let identity = Identity::Username(std::mem::take(&mut self.username));
                    return Ok(Response::Success(identity, data));
                }
                Step::Failed(error) => return Err(mechanism_error(error)),
            }
        }
    }
}

impl<L, C> Mechanism for MechanismAdapter<L, C>
where
    L: FnMut(&str) -> ScramSecret,
    C: FnMut(&mut [u8]),
{
    fn name(&self) -> &str {
        self.exchange.mechanism().name()
    }

    /// For PLAIN, this blocks as long as `ScramSecret::verify_password`.
    fn respond(&mut self, payload: &[u8]) -> Result<Response, MechanismError> {
        let step = self.exchange.respond(payload, &self.offer);
        self.finish(step)
    }
}

/// Maps an error to the closest error of the `sasl` crate.
fn mechanism_error(error: AuthError) -> MechanismError {
    match error {
        AuthError::BadEncoding | AuthError::Malformed | AuthError::UnknownExtension => {
            MechanismError::FailedToDecodeMessage
        }
        AuthError::UnsupportedBinding => MechanismError::ChannelBindingMechanismIncorrect,
        AuthError::Downgrade => MechanismError::ChannelBindingIsSupported,
        AuthError::UnknownAccount | AuthError::Unavailable => {
            MechanismError::ProviderError(ProviderError::AuthenticationFailed)
        }
        AuthError::InvalidAuthzid | AuthError::BadUsername => {
            MechanismError::ValidatorError(ValidatorError::AuthenticationFailed)
        }
        _ => MechanismError::AuthenticationFailed,
    }
}
