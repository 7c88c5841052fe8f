//! Server Dialback (XEP-0220), with stateless keys (XEP-0185).

use hmac::{Hmac, KeyInit, Mac};
use sha2::{Digest, Sha256};
use subtle::ConstantTimeEq;

use super::{Pair, error};
use crate::stream_error::printable;
use crate::xml::escape;
use crate::{Condition, Element, StanzaError, StreamCondition, StreamError, hex, ns};

/// Maximum key length, since a received key is forwarded to a third party. Real keys have 40 or 64
/// characters.
const KEY_MAX_BYTES: usize = 1024;

/// The secret from which all keys are derived. Nodes that share it can verify each other's keys.
#[derive(Clone)]
pub struct Secret(String);

/// A dialback element. `pair` is always from this server's point of view, regardless of the sender.
#[derive(Debug, Clone, PartialEq)]
pub enum Dialback {
    /// `<db:result/>`: the initiating server claims its domain.
    Claim {
        /// The local and remote domains.
        pair: Pair,
        /// The dialback key.
        key: String,
    },
    /// `<db:result/>` with a `type`: the receiving server's response to a claim.
    ClaimAnswer {
        /// The local and remote domains.
        pair: Pair,
        /// Whether the claim was accepted.
        verdict: Verdict,
    },
    /// `<db:verify/>`: the receiving server requests verification of a key from the authoritative
    /// server.
    Verify {
        /// The local and remote domains.
        pair: Pair,
        /// ID of the stream on which the key was presented.
        id: String,
        /// The key to verify.
        key: String,
    },
    /// `<db:verify/>` with a `type`: the authoritative server's response.
    VerifyAnswer {
        /// The local and remote domains.
        pair: Pair,
        /// The stream ID from the request.
        id: String,
        /// Whether the key is valid.
        verdict: Verdict,
    },
}

/// The result of verifying a dialback key.
#[derive(Debug, Clone, PartialEq)]
pub enum Verdict {
    /// The authoritative server generated the key.
    Valid,
    /// The key is wrong, or the response has an unknown `type`.
    Invalid,
    /// The key could not be verified (section 2.4). Holds the error condition and its description.
    Error(Condition, String),
}

impl Secret {
    /// Derives the HMAC key from a configured secret (XEP-0185).
    pub fn new(secret: &[u8]) -> Secret {
        Secret(hex(&Sha256::digest(secret)))
    }

    /// Generates the key with which `pair.ours` claims its domain on the stream with this ID.
    pub fn key(&self, pair: &Pair, id: &str) -> String {
        let mut mac = Hmac::<Sha256>::new_from_slice(self.0.as_bytes())
            .expect("HMAC takes keys of any length");
        mac.update(format!("{} {} {id}", pair.theirs, pair.ours).as_bytes());
        hex(&mac.finalize().into_bytes())
    }

    /// Checks in constant time whether this secret generated `key` for the pair and stream ID.
    pub fn verify(&self, pair: &Pair, id: &str, key: &str) -> Verdict {
        if bool::from(self.key(pair, id).as_bytes().ct_eq(key.as_bytes())) {
            Verdict::Valid
        } else {
            Verdict::Invalid
        }
    }
}

impl Dialback {
    /// Parses a received element in the dialback namespace.
    pub fn read(element: &Element) -> Result<Dialback, StreamError> {
        let pair = element.attribute("to").zip(element.attribute("from"));
        let Some(pair) = pair.and_then(|(ours, theirs)| Pair::new(ours, theirs)) else {
            return Err(error(
                StreamCondition::ImproperAddressing,
                "dialback needs domains in 'from' and 'to'",
            ));
        };
        let id = element.attribute("id").unwrap_or_default().to_owned();
        let key = element.content().trim().to_owned();
        if key.len().max(id.len()) > KEY_MAX_BYTES {
            return Err(error(
                StreamCondition::PolicyViolation,
                "the dialback key or its id is too long",
            ));
        }
        match (element.name(), Verdict::read(element)) {
            ("result", None) => Ok(Dialback::Claim { pair, key }),
            ("result", Some(verdict)) => Ok(Dialback::ClaimAnswer { pair, verdict }),
            ("verify", None) => Ok(Dialback::Verify { pair, id, key }),
            ("verify", Some(verdict)) => Ok(Dialback::VerifyAnswer { pair, id, verdict }),
            _ => Err(StreamCondition::UnsupportedStanzaType.into()),
        }
    }

    /// Converts the remote domain to A-labels, for a server that recognises it only in that form.
    pub fn use_a_labels(&mut self) {
        let (Dialback::Claim { pair, .. }
        | Dialback::ClaimAnswer { pair, .. }
        | Dialback::Verify { pair, .. }
        | Dialback::VerifyAnswer { pair, .. }) = self;
        *pair = pair.with_a_labels();
    }

    /// Appends the serialized element to `out`.
    pub fn write(&self, out: &mut Vec<u8>) {
        let (name, pair, id, key, verdict) = match self {
            Dialback::Claim { pair, key } => ("result", pair, None, key.as_str(), None),
            Dialback::ClaimAnswer { pair, verdict } => ("result", pair, None, "", Some(verdict)),
            Dialback::Verify { pair, id, key } => ("verify", pair, Some(id), key.as_str(), None),
            Dialback::VerifyAnswer { pair, id, verdict } => {
                ("verify", pair, Some(id), "", Some(verdict))
            }
        };
        out.extend_from_slice(format!("<db:{name}").as_bytes());
        escape::attribute("from", pair.ours.as_str(), out);
        escape::attribute("to", pair.theirs.as_str(), out);
        id.into_iter()
            .for_each(|id| escape::attribute("id", id, out));
        verdict
            .into_iter()
            .for_each(|verdict| escape::attribute("type", verdict.as_str(), out));
        if let Some(Verdict::Valid | Verdict::Invalid) = verdict {
            return out.extend_from_slice(b"/>");
        }
        out.push(b'>');
        escape::text(key, out);
        if let Some(Verdict::Error(condition, text)) = verdict {
            StanzaError::new(*condition)
                .with_text(text)
                .to_element()
                .write(ns::CLIENT, out);
        }
        out.extend_from_slice(format!("</db:{name}>").as_bytes());
    }
}

impl Verdict {
    fn read(element: &Element) -> Option<Verdict> {
        Some(match element.attribute("type")? {
            "valid" => Verdict::Valid,
            "error" => {
                let parts = || element.elements().flat_map(Element::elements);
                let condition = parts().find_map(|part| Condition::from_name(part.name()));
                let text = parts()
                    .find(|part| part.name() == "text")
                    .map(|text| printable(&text.content()));
                Verdict::Error(
                    condition.unwrap_or(Condition::UndefinedCondition),
                    text.unwrap_or_default(),
                )
            }
            _ => Verdict::Invalid,
        })
    }

    fn as_str(&self) -> &'static str {
        match self {
            Verdict::Valid => "valid",
            Verdict::Invalid => "invalid",
            Verdict::Error(..) => "error",
        }
    }
}

/// Returns the error for an unsolicited response (section 3.1). Accepting one would let any peer
/// vouch for any domain.
pub fn unsolicited() -> StreamError {
    error(
        StreamCondition::NotAuthorized,
        "unsolicited dialback response",
    )
}
