//! SASL upgrade tasks (XEP-0480): a client that has authenticated with its password supplies the
//! SCRAM credentials that the server lacks.

use crate::ns;
use crate::sasl::{AuthError, Offer, SALT_BYTES, ScramHash, ScramSecret};
use crate::stream::core::Core;
use crate::stream::login::{decode, failure, with_data};
use crate::stream::sasl2::AuthenticatedLogin;
use crate::stream::{Chance, State, Transition};
use crate::stream_error::StreamCondition;
use crate::xml::Frame;
use crate::xml::element::Element;

const UPGRADE: &str = "urn:xmpp:sasl:upgrade:0";
const SCRAM_UPGRADE: &str = "urn:xmpp:scram-upgrade:0";

/// The state that expects `<next/>` and then, after sending the salt, the salted password.
#[derive(Debug)]
pub(super) struct ExpectTask {
    proved: AuthenticatedLogin,
    hash: ScramHash,
    salt: Option<[u8; SALT_BYTES]>,
}

impl AuthenticatedLogin {
    pub(super) fn next_task(mut self, core: &mut Core) -> State {
        let Some(hash) = self.inline.upgrades.pop() else {
            return self.request_session(core);
        };
        let tasks = Element::new("tasks", ns::SASL2)
            .child(Element::new("task", ns::SASL2).text(&task(hash)));
        core.send_element(
            &Element::new("continue", ns::SASL2)
                .children(self.take_data())
                .child(tasks),
        );
        State::ExpectTask(ExpectTask {
            proved: self,
            hash,
            salt: None,
        })
    }
}

impl ExpectTask {
    pub(super) fn frame(mut self, frame: Frame, core: &mut Core, chance: Chance<'_>) -> Transition {
        let Frame::Element(element) = frame else {
            return Err(StreamCondition::NotAuthorized.into());
        };
        let iterations = core.settings.fakes.iterations;
        let error = match (element.ns(), element.name(), self.salt) {
            (ns::SASL2, "next", None) if element.attribute("task") == Some(&task(self.hash)) => {
                let salt = self.salt.insert([0; SALT_BYTES]);
                chance(salt);
                let salt = with_data("salt", SCRAM_UPGRADE, salt)
                    .attr("iterations", iterations.to_string());
                core.send_element(&Element::new("task-data", ns::SASL2).child(salt));
                return Ok(State::ExpectTask(self));
            }
            (ns::SASL2, "task-data", Some(salt)) => {
                match element.find("hash", SCRAM_UPGRADE).map(decode) {
                    Some(Ok(Some(salted))) if salted.len() == self.hash.output_bytes() => {
                        self.proved
                            .inline
                            .secrets
                            .push(ScramSecret::from_salted_password(
                                self.hash, &salted, &salt, iterations,
                            ));
                        return Ok(self.proved.next_task(core));
                    }
                    _ => AuthError::Malformed,
                }
            }
            (ns::SASL2, "next" | "task-data", _) => AuthError::Malformed,
            (ns::SASL2, "abort", _) => AuthError::Aborted,
            _ => return Err(StreamCondition::UnsupportedStanzaType.into()),
        };
        // XEP-0388 allows no further `<authenticate/>` after `<continue/>`.
        core.send_element(&failure(ns::SASL2, error));
        Ok(core.end())
    }
}

pub(super) fn features(offer: &Offer) -> impl Iterator<Item = Element> {
    offered(offer).map(|hash| Element::new("upgrade", UPGRADE).text(&task(hash)))
}

pub(super) fn requested(authenticate: &Element, offer: &Offer) -> Vec<ScramHash> {
    let named = || {
        authenticate
            .elements()
            .filter(|element| element.is("upgrade", UPGRADE))
    };
    offered(offer)
        .filter(|hash| named().any(|name| name.content().trim() == task(*hash)))
        .collect()
}

fn offered(offer: &Offer) -> impl Iterator<Item = ScramHash> {
    ScramHash::ALL.into_iter().filter(|hash| {
        offer
            .mechanisms()
            .iter()
            .any(|mechanism| mechanism.hash() == Some(*hash))
    })
}

fn task(hash: ScramHash) -> String {
    format!("UPGR-SCRAM-{}", hash.name())
}
