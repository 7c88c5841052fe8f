//! SASL EXTERNAL for clients with a certificate (XEP-0178 section 2).
//!
//! `Action` and `Mechanism` are exhaustive, and a new variant would break their users. A driver
//! therefore opts in with these methods.

use crate::jid::BareJid;
use crate::stream::{Negotiation, State};

/// The role of SASL EXTERNAL on a stream whose client has presented a valid certificate.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ExternalOffer {
    /// It is offered before the other mechanisms.
    First,
    /// No other mechanism, no token and no registration is offered.
    Only,
}

/// A login with SASL EXTERNAL that waits for [`Negotiation::answer_verified`].
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct ExternalLogin {
    /// The domain of the stream.
    pub domain: String,
    /// The authorization identity, or else the `from` of the stream header. The driver must check
    /// that the certificate names it.
    pub requested: Option<BareJid>,
}

impl Negotiation {
    /// Offers SASL EXTERNAL from the next stream header on. The driver must then call
    /// [`Negotiation::pending_external_login`] whenever there is no action.
    pub fn offer_external(&mut self, offer: ExternalOffer) {
        self.core.external_offer = Some(offer);
    }

    /// Returns the login for which the driver must find the certificate's account.
    pub fn pending_external_login(&self) -> Option<ExternalLogin> {
        match &self.state {
            State::WaitCheck(attempt) if self.core.is_external => Some(attempt.external_login()),
            _ => None,
        }
    }

    /// Returns whether the latest exchange uses SASL EXTERNAL. Its actions name `Mechanism::Plain`.
    pub fn is_external(&self) -> bool {
        self.core.is_external
    }
}
