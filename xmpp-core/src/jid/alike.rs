//! The comparison that bans and block lists use. A part that PRECIS rejects was not normalised, so
//! it matches all its spellings.
//!
//! The comparison runs for each entry of a list and each stanza, and case folding is slow. A long
//! JID is therefore folded once, when it is created: its allocation holds the fingerprints of its
//! parts after the text of the JID.

use std::borrow::Cow;

use sha2::{Digest, Sha256};

use super::precis;
use super::{Jid, foreign, prepare};
use crate::hex;

/// Parts of up to this length are folded at each comparison.
const SHORT_BYTES: usize = 96;
/// A fingerprint is the digest of the folded part in hexadecimal, followed by `VALID` or
/// `NON_PRECIS`.
const DIGEST_BYTES: usize = 16;
const FINGERPRINT_BYTES: usize = 2 * DIGEST_BYTES + 1;
const VALID: char = '+';
const NON_PRECIS: char = '-';
/// The character before the fingerprints. No JID contains it.
const SEPARATOR: char = '\0';

/// The parts of a JID that have fingerprints, in storage order.
#[derive(Clone, Copy)]
enum Part {
    Local,
    Resource,
}

impl Jid {
    /// Returns whether a ban or block of one JID covers the other. It does if they are equal, or if
    /// they differ only in a part that PRECIS rejects and whose case-folded forms are equal: such a
    /// part was not normalised.
    #[inline]
    pub fn is_alike(&self, other: &Jid) -> bool {
        self == other
            || (!(self.as_str().is_ascii() && other.as_str().is_ascii()) && self.folds_to(other))
    }

    /// Like [`Jid::is_alike`], but compares the bare JIDs.
    #[inline]
    pub fn is_alike_bare(&self, other: &Jid) -> bool {
        let one = self.bare_str();
        let two = other.bare_str();
        one == two
            || (!(one.is_ascii() && two.is_ascii()) && self.to_bare().folds_to(&other.to_bare()))
    }

    /// Stores the fingerprints of a new JID, if it is long and not ASCII.
    #[inline]
    pub(super) fn with_fingerprints(self) -> Jid {
        if self.as_str().len() <= SHORT_BYTES || self.as_str().is_ascii() {
            return self;
        }
        let [local, resource] = [Part::Local, Part::Resource].map(|part| part.fingerprint(&self));
        Jid {
            text: format!("{}{SEPARATOR}{local}{resource}", self.as_str()).into(),
            ..self
        }
    }

    #[cold]
    fn folds_to(&self, other: &Jid) -> bool {
        self.domain() == other.domain()
            && Part::Local.is_alike(self, other)
            && Part::Resource.is_alike(self, other)
    }
}

impl Part {
    fn is_alike(self, one: &Jid, other: &Jid) -> bool {
        match (self.of(one), self.of(other)) {
            (Some(first), Some(second)) if first != second => {
                if first.len().max(second.len()) <= SHORT_BYTES {
                    return foreign::folded(first).eq(foreign::folded(second))
                        && !(self.is_valid(first) && self.is_valid(second));
                }
                let [first, second] = [one, other].map(|jid| {
                    self.stored_fingerprint(jid)
                        .map_or_else(|| self.fingerprint(jid).into(), Cow::Borrowed)
                });
                first.get(..2 * DIGEST_BYTES) == second.get(..2 * DIGEST_BYTES)
                    && (first.ends_with(NON_PRECIS) || second.ends_with(NON_PRECIS))
            }
            (first, second) => first == second,
        }
    }

    fn of(self, jid: &Jid) -> Option<&str> {
        match self {
            Part::Local => jid.local(),
            Part::Resource => jid.resource(),
        }
    }

    fn is_valid(self, text: &str) -> bool {
        text.is_ascii()
            || match self {
                Part::Local => prepare::username(text).is_ok(),
                Part::Resource => precis::opaque_string(text).is_some(),
            }
    }

    fn fingerprint(self, jid: &Jid) -> String {
        let text = self.of(jid).unwrap_or_default();
        let folded: String = if text.is_ascii() {
            text.to_ascii_lowercase()
        } else {
            foreign::folded(text).collect()
        };
        let mut fingerprint = hex(&Sha256::digest(folded)[..DIGEST_BYTES]);
        fingerprint.push(if self.is_valid(text) {
            VALID
        } else {
            NON_PRECIS
        });
        fingerprint
    }

    fn stored_fingerprint(self, jid: &Jid) -> Option<&str> {
        let start = jid
            .text
            .len()
            .checked_sub(2 * FINGERPRINT_BYTES + SEPARATOR.len_utf8())?;
        let both = jid.text.get(start..)?.strip_prefix(SEPARATOR)?;
        both.get(self as usize * FINGERPRINT_BYTES..)?
            .get(..FINGERPRINT_BYTES)
    }
}
