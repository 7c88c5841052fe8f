//! The cause of a rejection, for API callers that need more than the stanza error's condition.

use std::sync::{Arc, OnceLock};

use tokio::sync::mpsc;
use xmpp_core::{Element, StanzaError, ns};

use crate::hooks::RoutedStanza;
use crate::in_doubt;
use crate::message::{Targets, targets, unavailable};

/// The application-specific condition for a size limit (XEP-0205).
const TOO_BIG: &str = "stanza-too-big";
/// The equivalent condition for a PubSub item (XEP-0060 section 7.1.3.4).
const PAYLOAD_TOO_BIG: &str = "payload-too-big";

/// The reason why a stanza was rejected. It converts to the error that an XMPP entity may see.
#[derive(Debug)]
pub enum Rejection {
    /// The recipient's offline queue is full.
    OfflineQueueFull,
    /// A part of the stanza exceeds a size limit of its recipient.
    TooLarge(StanzaError),
    /// The caller of an admin command cannot reach the recipient, or a user that the stanza names.
    OutOfReach(StanzaError),
    /// Any other cause.
    Other(StanzaError),
}

/// Reports the rejection of an operator's stanza. Dropping it reports success.
pub struct RejectionSender(
    pub(crate) mpsc::Sender<Rejection>,
    pub(crate) Option<StanzaIdSlot>,
);

/// Receives the stanza ID of a message for the API call that has sent it.
pub type StanzaIdSlot = Arc<OnceLock<String>>;

impl Drop for RejectionSender {
    /// A stanza that a panic drops may not be saved (delivery: unanswered-commit).
    fn drop(&mut self) {
        if std::thread::panicking() {
            let _ = self.0.try_send(in_doubt().into());
        }
    }
}

/// Returns the error for a part of a stanza that exceeds a size limit. The cause is a condition
/// inside the error, so it is preserved when a room on another node returns it.
pub fn too_large_error(part: &str, max_bytes: u64) -> StanzaError {
    StanzaError::not_acceptable()
        .with_text(format!("{part} must not exceed {max_bytes} bytes"))
        .with_extra(Element::new(TOO_BIG, ns::ERRORS))
}

/// Returns the error for a message that does not fit into its recipient's offline queue (XEP-0160
/// section 2).
pub fn offline_queue_full_error() -> StanzaError {
    unavailable().with_text("the recipient's offline queue is full")
}

impl Rejection {
    pub(crate) fn of(routed: &RoutedStanza, error: &StanzaError) -> Rejection {
        // The queue is not the cause if saving the sender's copy failed afterwards, or if the
        // message is for one session only.
        if routed.is_offline_queue_full
            && *error == offline_queue_full_error()
            && let Some(to) = &routed.stanza.to
            && matches!(targets(&routed.stanza, to, &[]), Targets::NoSession)
        {
            return Rejection::OfflineQueueFull;
        }
        Rejection::from(error.clone())
    }
}

impl From<StanzaError> for Rejection {
    fn from(error: StanzaError) -> Rejection {
        match error.extra.as_deref().map(Element::name) {
            Some(TOO_BIG | PAYLOAD_TOO_BIG) => Rejection::TooLarge(error),
            _ => Rejection::Other(error),
        }
    }
}

impl From<Rejection> for StanzaError {
    fn from(rejection: Rejection) -> StanzaError {
        match rejection {
            Rejection::OfflineQueueFull => offline_queue_full_error(),
            Rejection::TooLarge(error) | Rejection::OutOfReach(error) | Rejection::Other(error) => {
                error
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use std::assert_matches;

    use super::*;

    /// Nodes exchange a stanza error as its element.
    #[test]
    fn size_limit_is_recognized_after_serialization() {
        let element = too_large_error("a subject", 10).to_element();
        let error = StanzaError::from_element(&element).unwrap();
        assert_matches!(Rejection::from(error), Rejection::TooLarge(_));
    }
}
