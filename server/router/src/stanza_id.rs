//! The stanza IDs that clients see (XEP-0359): a keyed permutation of the account number and the
//! message ID. An ID is opaque, is the same wherever the message appears, and does not reveal the
//! number of messages.
//!
//! A message that was imported from another server keeps its *former ID* instead. Its stored stanza
//! contains that ID as a `<stanza-id/>` by the owner.

use aes::Aes128;
use aes::cipher::{Block, BlockCipherDecrypt, BlockCipherEncrypt, KeyInit};
use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use meerkat_storage::{AccountNumber, MessageId, StoredMessage};
use xmpp_core::{BareJid, ChildRef, Element, Jid, Stanza, ns};

/// Encodes and decodes stanza IDs with AES-128.
pub struct StanzaIds {
    cipher: Aes128,
    /// The highest ID that an imported message can have, or 0 without an import.
    import_border: MessageId,
}

impl StanzaIds {
    /// Creates the codec. The key must be persistent and shared by all nodes, so that issued IDs
    /// stay valid.
    pub fn new(key: &[u8; 16]) -> StanzaIds {
        StanzaIds {
            cipher: Aes128::new(key.into()),
            import_border: MessageId(0),
        }
    }

    /// Sets the import border, if the store was filled by an import.
    pub fn with_import_border(self, border: Option<MessageId>) -> StanzaIds {
        StanzaIds {
            import_border: border.unwrap_or_default(),
            ..self
        }
    }

    /// Returns true if the store was filled by an import.
    pub fn has_former_ids(&self) -> bool {
        self.import_border > MessageId(0)
    }

    /// Returns true if the message was imported.
    pub fn is_imported(&self, id: MessageId) -> bool {
        id <= self.import_border
    }

    /// Returns the ID by which clients know a stored message.
    pub fn of(&self, by: &BareJid, owner: AccountNumber, message: &StoredMessage) -> String {
        self.former_id(by, message)
            .unwrap_or_else(|| self.encode(owner, message.id))
    }

    /// Returns the former ID of an imported message. Other messages are not parsed.
    pub fn former_id(&self, by: &BareJid, message: &StoredMessage) -> Option<String> {
        if !self.is_imported(message.id) {
            return None;
        }
        StanzaIds::find(&Stanza::read_trusted(&message.stanza).ok()?, by)
    }

    /// Returns the ID in the stanza's last `<stanza-id/>` by this account or room.
    pub fn find(stanza: &Stanza, by: &BareJid) -> Option<String> {
        let children = stanza.payload.children();
        let element = children.filter(|child| is_by(child, by)).last()?.element();
        element.attribute("id").map(str::to_owned)
    }

    /// Removes every `<stanza-id/>` by this account or room, and adds one with `id`, if given.
    pub fn replace(stanza: &mut Stanza, by: &BareJid, id: Option<&str>) {
        stanza.payload.retain(|child| !is_by(child, by));
        if let Some(id) = id {
            let element = Element::new("stanza-id", ns::STANZA_ID).attr("by", by.as_str());
            stanza.payload.push(&element.attr("id", id));
        }
    }

    /// Encrypts both numbers as one AES block, and returns it as 22 characters of URL-safe base64.
    /// For a message that may be imported, use [`StanzaIds::of`].
    pub fn encode(&self, owner: AccountNumber, id: MessageId) -> String {
        URL_SAFE_NO_PAD.encode(self.block(owner, id))
    }

    /// Returns the message that an ID denotes in this account's archive, or `None` for any other
    /// text, including a former ID.
    pub fn decode(&self, owner: AccountNumber, text: &str) -> Option<MessageId> {
        let (of, id) = self.decrypt(text)?;
        (of == owner).then_some(id)
    }

    /// Returns the message that an ID denotes in any archive, or `None` for a foreign or former ID.
    pub fn message_of(&self, text: &str) -> Option<MessageId> {
        // Other text decrypts to a random account number, and real ones are small.
        let (of, id) = self.decrypt(text)?;
        (of.0 >> 40 == 0).then_some(id)
    }

    /// Returns the archive and the message that an ID denotes. Both are arbitrary numbers for a text
    /// that only has the form of an ID.
    pub fn decrypt(&self, text: &str) -> Option<(AccountNumber, MessageId)> {
        let bytes: [u8; 16] = URL_SAFE_NO_PAD.decode(text).ok()?.try_into().ok()?;
        let mut block = Block::<Aes128>::from(bytes);
        self.cipher.decrypt_block(&mut block);
        Some((
            AccountNumber(u64_at(&block, 0)),
            MessageId(u64_at(&block, 8)),
        ))
    }

    /// Serializes the account's `<stanza-id/>` element as canonical bytes.
    pub fn element(&self, by: &BareJid, owner: AccountNumber, id: MessageId) -> Vec<u8> {
        let mut out = Vec::with_capacity(120);
        let mut encoded = [0; 22];
        let written = URL_SAFE_NO_PAD.encode_slice(self.block(owner, id), &mut encoded);
        debug_assert_eq!(written, Ok(22));
        out.extend_from_slice(b"<stanza-id xmlns='");
        out.extend_from_slice(ns::STANZA_ID.as_bytes());
        out.extend_from_slice(b"' by='");
        // A bare JID needs no escaping (RFC 7622 section 3.3.1).
        out.extend_from_slice(by.as_str().as_bytes());
        out.extend_from_slice(b"' id='");
        out.extend_from_slice(&encoded);
        out.extend_from_slice(b"'/>");
        out
    }

    fn block(&self, owner: AccountNumber, id: MessageId) -> [u8; 16] {
        let mut bytes = [0; 16];
        bytes[..8].copy_from_slice(&owner.0.to_be_bytes());
        bytes[8..].copy_from_slice(&id.0.to_be_bytes());
        let mut block = Block::<Aes128>::from(bytes);
        self.cipher.encrypt_block(&mut block);
        block.into()
    }
}

fn is_by(child: &ChildRef, owner: &BareJid) -> bool {
    let is_owner = |by: &str| Jid::parse(by).is_ok_and(|by| by == *owner);
    child.is("stanza-id", ns::STANZA_ID) && child.element().attribute("by").is_some_and(is_owner)
}

fn u64_at(bytes: &[u8], at: usize) -> u64 {
    bytes[at..at + 8]
        .iter()
        .fold(0, |n, byte| n << 8 | u64::from(*byte))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn id_decodes_only_for_its_own_account() {
        let ids = StanzaIds::new(&[7; 16]);
        let text = ids.encode(AccountNumber(3), MessageId(42));
        assert_eq!(text.len(), 22);
        assert_eq!(ids.decode(AccountNumber(3), &text), Some(MessageId(42)));
        assert_eq!(ids.decode(AccountNumber(4), &text), None);
        assert_eq!(ids.decode(AccountNumber(3), "nonsense"), None);
        assert_ne!(ids.encode(AccountNumber(3), MessageId(43)), text);
        let element = ids.element(
            &BareJid::parse("a@b").unwrap(),
            AccountNumber(3),
            MessageId(42),
        );
        let element = String::from_utf8(element).unwrap();
        assert_eq!(
            element,
            format!("<stanza-id xmlns='urn:xmpp:sid:0' by='a@b' id='{text}'/>")
        );
    }
}
