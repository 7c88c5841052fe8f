//! JIDs (RFC 7622). They are normalised when parsed, so equal JIDs have equal bytes.
//!
//! `parse` accepts JIDs of other servers, and keeps a localpart or resource that PRECIS rejects.
//! `new`, `with_resource` and the `prepare_*` functions create names, and are strict.

mod alike;
mod escaping;
mod foreign;
mod precis;
mod prepare;
mod serialize;

use std::borrow::Borrow;
use std::cmp::Ordering;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::str::FromStr;
use std::sync::Arc;

use memchr::memchr;
use smallvec::SmallVec;

pub use escaping::{escape_localpart, unescape_localpart};
pub use foreign::conform_resource;
pub use prepare::{prepare_domain, prepare_local, prepare_password, prepare_resource};

use prepare::Rules;

/// Maximum length of each part, in bytes after preparation (RFC 7622 sections 3.2 to 3.4).
pub const PART_MAX_BYTES: usize = 1023;

/// A normalised JID, bare or full. Cloning only increments a reference count.
#[derive(Clone)]
pub struct Jid {
    /// The JID's text. A long JID may be followed by fingerprints (`alike.rs`).
    text: Arc<str>,
    /// Byte offset of the domain; 0 if there is no localpart.
    domain_at: u16,
    /// Length of the bare JID.
    bare_len: u16,
    /// Length of this JID. Less than the length of `text` if it was derived from a full JID.
    len: u16,
}

/// A JID without a resource. It may share its allocation with the full JID it was derived from.
#[derive(Clone)]
pub struct BareJid(Jid);

/// The reason why a JID is invalid.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum JidError {
    /// The domain is missing.
    #[error("the domain is missing")]
    NoDomain,
    /// The part before `@` or after `/` is empty.
    #[error("a part before '@' or after '/' is empty")]
    EmptyPart,
    /// A part is longer than 1023 bytes (RFC 7622 section 3).
    #[error("a part is longer than 1023 bytes")]
    TooLong,
    /// The local part has a character that UsernameCaseMapped or RFC 7622 section 3.3.1 excludes.
    #[error("the part before '@' has a character that is not allowed there")]
    BadLocal,
    /// The domain is neither an IDNA name nor an IP address.
    #[error("the domain is neither a host name nor an IP address")]
    BadDomain,
    /// The resource (or password) has a character that OpaqueString excludes.
    #[error("the part after '/' has a character that is not allowed there")]
    BadResource,
}

impl Jid {
    /// Parses a JID and prepares each part. Input that is already normalised costs one allocation.
    ///
    /// The first `/` starts the resource, and the first `@` before it ends the localpart (RFC 7622
    /// section 3.2).
    ///
    /// A localpart or resource that PRECIS rejects is kept as it is, unless it has control or
    /// separating characters.
    pub fn parse(text: &str) -> Result<Jid, JidError> {
        let (bare, resource) = match memchr(b'/', text.as_bytes()) {
            Some(at) => (&text[..at], Some(&text[at + 1..])),
            None => (text, None),
        };
        let (local, domain) = match memchr(b'@', bare.as_bytes()) {
            Some(at) => (Some(&bare[..at]), &bare[at + 1..]),
            None => (None, bare),
        };
        if prepare::is_prepared(local, domain, resource)? {
            let domain_at = local.map_or(0, |local| local.len() + 1);
            return Ok(Jid::from_parts(Arc::from(text), domain_at, bare.len()));
        }
        Jid::prepare(local, domain, resource, Rules::Received)
    }

    /// Creates a JID from its parts, preparing each. Fails if PRECIS rejects a part.
    pub fn new(local: Option<&str>, domain: &str, resource: Option<&str>) -> Result<Jid, JidError> {
        Jid::prepare(local, domain, resource, Rules::New)
    }

    fn prepare(
        local: Option<&str>,
        domain: &str,
        resource: Option<&str>,
        rules: Rules,
    ) -> Result<Jid, JidError> {
        let mut text: SmallVec<u8, 256> = SmallVec::new();
        if let Some(local) = local {
            text.extend_from_slice_copy(prepare::local(local, rules)?.as_bytes());
            text.push(b'@');
        }
        let domain_at = text.len();
        text.extend_from_slice_copy(prepare::domain(domain)?.as_bytes());
        let bare_len = text.len();
        if let Some(resource) = resource {
            text.push(b'/');
            text.extend_from_slice_copy(prepare::resource(resource, rules)?.as_bytes());
        }
        let text = std::str::from_utf8(&text).map_err(|_| JidError::BadDomain)?;
        Ok(Jid::from_parts(Arc::from(text), domain_at, bare_len).with_fingerprints())
    }

    /// Three parts of at most 1023 bytes and two separators fit in sixteen bits.
    fn from_parts(text: Arc<str>, domain_at: usize, bare_len: usize) -> Jid {
        let len = text.len() as u16;
        Jid {
            text,
            domain_at: domain_at as u16,
            bare_len: bare_len as u16,
            len,
        }
    }

    /// Returns the normalised text.
    #[cfg_attr(not(debug_assertions), inline)]
    pub fn as_str(&self) -> &str {
        &self.text[..usize::from(self.len)]
    }

    /// Returns the localpart, which precedes `@`.
    pub fn local(&self) -> Option<&str> {
        usize::from(self.domain_at)
            .checked_sub(1)
            .map(|end| &self.text[..end])
    }

    /// Returns the domainpart, in Unicode if it is internationalized.
    #[cfg_attr(not(debug_assertions), inline)]
    pub fn domain(&self) -> &str {
        &self.text[usize::from(self.domain_at)..usize::from(self.bare_len)]
    }

    /// Returns the resourcepart, or `None` for a bare JID.
    #[cfg_attr(not(debug_assertions), inline)]
    pub fn resource(&self) -> Option<&str> {
        self.is_full()
            .then(|| &self.text[usize::from(self.bare_len) + 1..usize::from(self.len)])
    }

    /// Returns whether the JID has no resource.
    pub fn is_bare(&self) -> bool {
        self.len == self.bare_len
    }

    /// Returns whether the JID has a resource.
    pub fn is_full(&self) -> bool {
        self.len > self.bare_len
    }

    /// Returns whether the JID has neither a localpart nor a resource.
    pub fn is_domain(&self) -> bool {
        self.domain_at == 0 && self.is_bare()
    }

    /// Returns the bare JID, without allocating.
    pub fn bare(&self) -> BareJid {
        BareJid(self.to_bare())
    }

    /// Like [`Jid::bare`], but returns a `Jid`.
    pub fn to_bare(&self) -> Jid {
        Jid {
            len: self.bare_len,
            ..self.clone()
        }
    }

    /// Returns the text of the bare JID, without touching the reference count.
    #[cfg_attr(not(debug_assertions), inline)]
    pub fn bare_str(&self) -> &str {
        &self.text[..usize::from(self.bare_len)]
    }

    /// Returns the JID with its resource set to `resource`, which is prepared first.
    pub fn with_resource(&self, resource: &str) -> Result<Jid, JidError> {
        let resource = prepare::resource(resource, Rules::New)?;
        let mut text = String::with_capacity(usize::from(self.bare_len) + 1 + resource.len());
        text.push_str(self.bare_str());
        text.push('/');
        text.push_str(&resource);
        let jid = Jid::from_parts(
            Arc::from(text),
            usize::from(self.domain_at),
            usize::from(self.bare_len),
        );
        Ok(jid.with_fingerprints())
    }

    /// Returns the JID with its domain in A-labels (`xn--`), for a server that recognises its
    /// domain only in that form. Use the result for output only: it is not normalised, so it does
    /// not equal `self`.
    pub fn with_a_labels(&self) -> Jid {
        if self.domain().is_ascii() {
            return self.clone();
        }
        let Ok(domain) = idna::domain_to_ascii(self.domain()) else {
            return self.clone();
        };
        let text = self.as_str();
        let domain_at = usize::from(self.domain_at);
        let text = [
            &text[..domain_at],
            domain.as_str(),
            &text[usize::from(self.bare_len)..],
        ]
        .concat();
        Jid::from_parts(Arc::from(text), domain_at, domain_at + domain.len())
    }
}

impl BareJid {
    /// Parses a bare JID. A full JID fails with [`JidError::BadResource`].
    pub fn parse(text: &str) -> Result<BareJid, JidError> {
        BareJid::without_resource(Jid::parse(text)?)
    }

    fn without_resource(jid: Jid) -> Result<BareJid, JidError> {
        if jid.is_full() {
            Err(JidError::BadResource)
        } else {
            Ok(BareJid(jid))
        }
    }

    /// Creates a bare JID from its parts. See [`Jid::new`].
    pub fn new(local: Option<&str>, domain: &str) -> Result<BareJid, JidError> {
        Jid::new(local, domain, None).map(BareJid)
    }

    /// Returns the localpart, which precedes `@`.
    pub fn local(&self) -> Option<&str> {
        self.0.local()
    }

    /// Returns the domainpart, in Unicode if it is internationalized.
    #[cfg_attr(not(debug_assertions), inline)]
    pub fn domain(&self) -> &str {
        self.0.domain()
    }

    /// Returns the normalised text.
    #[cfg_attr(not(debug_assertions), inline)]
    pub fn as_str(&self) -> &str {
        self.0.as_str()
    }

    /// Returns whether the JID has no localpart.
    pub fn is_domain(&self) -> bool {
        self.0.is_domain()
    }

    /// Returns whether the localpart is valid under PRECIS, as required to create an account or
    /// room.
    pub fn is_strict(&self) -> bool {
        self.local()
            .is_none_or(|local| prepare::username(local).is_ok())
    }

    /// See [`Jid::is_alike`].
    pub fn is_alike(&self, other: &BareJid) -> bool {
        self.0.is_alike(&other.0)
    }

    /// Converts to a [`Jid`], without allocating.
    pub fn jid(&self) -> Jid {
        self.0.clone()
    }

    /// Returns the full JID with `resource`, which is prepared first.
    pub fn with_resource(&self, resource: &str) -> Result<Jid, JidError> {
        self.0.with_resource(resource)
    }
}

macro_rules! address_by_text {
    ($type:ty) => {
        impl PartialEq for $type {
            fn eq(&self, other: &Self) -> bool {
                self.as_str() == other.as_str()
            }
        }
        impl Eq for $type {}
        impl PartialOrd for $type {
            fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
                Some(self.cmp(other))
            }
        }
        impl Ord for $type {
            fn cmp(&self, other: &Self) -> Ordering {
                self.as_str().cmp(other.as_str())
            }
        }
        impl Hash for $type {
            fn hash<H: Hasher>(&self, state: &mut H) {
                self.as_str().hash(state);
            }
        }
        impl fmt::Display for $type {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.pad(self.as_str())
            }
        }
        impl fmt::Debug for $type {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str(self.as_str())
            }
        }
        impl FromStr for $type {
            type Err = JidError;
            fn from_str(text: &str) -> Result<Self, JidError> {
                Self::parse(text)
            }
        }
        impl AsRef<str> for $type {
            fn as_ref(&self) -> &str {
                self.as_str()
            }
        }
        impl Borrow<str> for $type {
            fn borrow(&self) -> &str {
                self.as_str()
            }
        }
    };
}

address_by_text!(Jid);
address_by_text!(BareJid);

/// A full JID never equals a bare JID.
impl PartialEq<BareJid> for Jid {
    fn eq(&self, other: &BareJid) -> bool {
        self.as_str() == other.as_str()
    }
}

impl From<BareJid> for Jid {
    fn from(bare: BareJid) -> Jid {
        bare.0
    }
}

#[cfg(test)]
mod tests;
