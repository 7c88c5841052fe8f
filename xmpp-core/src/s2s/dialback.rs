//! Server dialback (XEP-0220), with keys that need no memory (XEP-0185).

use hmac::{Hmac, KeyInit, Mac};
use sha2::{Digest, Sha256};
use subtle::ConstantTimeEq;

use super::{Pair, error};
use crate::stream_error::printable;
use crate::xml::escape;
use crate::{Condition, Element, StanzaError, StreamCondition, StreamError, hex, ns};

/// Keys in use have 40 or 64 characters. A received one is sent on to a third party.
const KEY_MAX_BYTES: usize = 1024;

/// The secret behind all keys. Every node that has it can verify the keys of every other.
#[derive(Clone)]
pub struct Secret(String);

/// An element of dialback. `pair` is as this server sees it, whoever sends it.
#[derive(Debug, Clone, PartialEq)]
pub enum Dialback {
    /// `<db:result/>`: the initiating server claims its domain.
    Claim {
        pair: Pair,
        key: String,
    },
    ClaimAnswer {
        pair: Pair,
        verdict: Verdict,
    },
    /// `<db:verify/>`: the receiving server asks the authoritative one about the key of a stream.
    Verify {
        pair: Pair,
        id: String,
        key: String,
    },
    VerifyAnswer {
        pair: Pair,
        id: String,
        verdict: Verdict,
    },
}

#[derive(Debug, Clone, PartialEq)]
pub enum Verdict {
    Valid,
    Invalid,
    /// The key could not be checked (section 2.4), and why in words.
    Error(Condition, String),
}

impl Secret {
    pub fn new(secret: &[u8]) -> Secret {
        Secret(hex(&Sha256::digest(secret)))
    }

    /// The key with which `pair.ours` claims its domain on the stream of this id.
    pub fn key(&self, pair: &Pair, id: &str) -> String {
        let mut mac = Hmac::<Sha256>::new_from_slice(self.0.as_bytes())
            .expect("HMAC takes keys of any length");
        mac.update(format!("{} {} {id}", pair.theirs, pair.ours).as_bytes());
        hex(&mac.finalize().into_bytes())
    }

    pub fn verify(&self, pair: &Pair, id: &str, key: &str) -> Verdict {
        match bool::from(self.key(pair, id).as_bytes().ct_eq(key.as_bytes())) {
            true => Verdict::Valid,
            false => Verdict::Invalid,
        }
    }
}

impl Dialback {
    /// Reads a received element of the namespace.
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

    /// For a server that knows its own domain only in A-labels.
    pub fn use_a_labels(&mut self) {
        let (Dialback::Claim { pair, .. }
        | Dialback::ClaimAnswer { pair, .. }
        | Dialback::Verify { pair, .. }
        | Dialback::VerifyAnswer { pair, .. }) = self;
        *pair = pair.with_a_labels();
    }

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

/// The error for an answer to nothing (section 3.1): taking it would let anybody vouch for any domain.
pub fn unsolicited() -> StreamError {
    error(
        StreamCondition::NotAuthorized,
        "a dialback answer that nobody asked for",
    )
}
