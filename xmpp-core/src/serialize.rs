//! Serde support for stanzas, elements and errors, for storage and for messages between nodes.

use bytes::Bytes;
use serde::de::Error;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::{Element, Stanza, StanzaError};

/// Uses XML in human-readable formats, and otherwise the internal codec, which is only for trusted
/// nodes.
impl Serialize for Stanza {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut out = Vec::new();
        if serializer.is_human_readable() {
            self.write(&mut out);
            return serializer.serialize_str(&String::from_utf8_lossy(&out));
        }
        self.encode_internal(&mut out);
        serializer.serialize_bytes(&out)
    }
}

impl<'de> Deserialize<'de> for Stanza {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Stanza, D::Error> {
        let stanza = if deserializer.is_human_readable() {
            Stanza::read_trusted(String::deserialize(deserializer)?.as_bytes()).ok()
        } else {
            Stanza::decode_internal(Bytes::deserialize(deserializer)?)
        };
        stanza.ok_or_else(|| D::Error::custom("not a stanza"))
    }
}

impl Serialize for Element {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(&self.to_xml())
    }
}

impl<'de> Deserialize<'de> for Element {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Element, D::Error> {
        Element::parse_trusted(String::deserialize(deserializer)?.as_bytes())
            .map_err(|_| D::Error::custom("not an element"))
    }
}

impl Serialize for StanzaError {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.to_element().serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for StanzaError {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<StanzaError, D::Error> {
        StanzaError::from_element(&Element::deserialize(deserializer)?)
            .ok_or_else(|| D::Error::custom("not an error"))
    }
}
