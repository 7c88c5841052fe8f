//! Validates text and XML, so that every store accepts it and the server can read it back.

use std::collections::HashSet;
use std::hash::{BuildHasher, Hash, RandomState};

use meerkat_storage::refusal::KEY_BYTES;
use xmpp_core::{Element, Kind, Stanza, ns};

use crate::error::LossReason;

/// Replaces NUL, which neither XML nor PostgreSQL allows, as the XML writer would.
pub fn text(text: &str) -> String {
    text.replace('\0', "\u{fffd}")
}

pub fn check_key(key: &str) -> Result<(), LossReason> {
    if key.len() > KEY_BYTES {
        return Err(LossReason::KeySize);
    }
    Ok(())
}

/// Serializes an element. Readers build elements from Erlang terms and Lua tables, which no XML
/// parser has checked.
pub fn xml(element: &Element) -> Result<String, LossReason> {
    let xml = element.to_xml();
    Element::parse_trusted(xml.as_bytes()).map_err(|error| LossReason::Xml(Box::new(error)))?;
    Ok(xml)
}

pub fn stanza(element: &Element) -> Result<Stanza, LossReason> {
    let mut xml = Vec::with_capacity(1_024);
    element.write(ns::CLIENT, &mut xml);
    Stanza::read_trusted(&xml).map_err(|error| LossReason::Xml(Box::new(error)))
}

pub fn message(element: &Element) -> Result<Stanza, LossReason> {
    let message = Some(stanza(element)?).filter(|stanza| stanza.kind == Kind::Message);
    message.ok_or(LossReason::Expected("a message stanza"))
}

/// A set that keeps only a 64-bit hash of each key, for keys that are too many to keep whole.
#[derive(Default)]
pub struct SeenKeys {
    hasher: RandomState,
    hashes: HashSet<u64>,
}

impl SeenKeys {
    /// Returns whether the key is new.
    pub fn insert(&mut self, key: impl Hash) -> bool {
        self.hashes.insert(self.hasher.hash_one(key))
    }

    pub fn contains(&self, key: impl Hash) -> bool {
        self.hashes.contains(&self.hasher.hash_one(key))
    }
}
