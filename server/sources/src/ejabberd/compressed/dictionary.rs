//! The meaning of the codes of `compress_xml`, which is the same in all releases.

use ValuePart::{Fixed, Owner, Peer, Stored};
use xmpp_core::ns;

/// The fallback body that the app Conversations sends, which has a code of its own.
pub const OMEMO_NOTICE: &str = "I sent you an OMEMO encrypted message but your client doesn’t seem \
    to support that. Find more information on https://conversations.im/omemo";

const ADDRESS: &str = "http://jabber.org/protocol/address";
const CHAT_STATES: &str = "http://jabber.org/protocol/chatstates";
const EVENT: &str = "http://jabber.org/protocol/pubsub#event";
const MARKERS: &str = "urn:xmpp:chat-markers:0";
const OMEMO: &str = "eu.siacs.conversations.axolotl";
const RECEIPTS: &str = "urn:xmpp:receipts";
const STANZA_IDS: &str = "urn:xmpp:sid:0";

/// An attribute's name, and the parts that are joined to form its value.
pub type AttributeCode = (&'static str, &'static [ValuePart]);

pub enum ValuePart {
    Fixed(&'static str),
    /// The bare JID of the archive.
    Owner,
    /// The column `peer`.
    Peer,
    /// The string that follows the code.
    Stored,
}

/// Returns an element's namespace, its name, and its attribute codes in ascending order.
pub fn element(code: u8) -> Option<(&'static str, &'static str, &'static [AttributeCode])> {
    let entry: (_, _, &[AttributeCode]) = match code {
        5 => (OMEMO, "key", KEY),
        6 => (ns::CLIENT, "message", MESSAGE),
        7 => ("urn:xmpp:hints", "store", &[]),
        8 => (ns::CLIENT, "body", &[]),
        10 => (STANZA_IDS, "origin-id", &[ID]),
        11 => (MARKERS, "markable", &[]),
        12 => (OMEMO, "encrypted", &[]),
        13 => (OMEMO, "header", &[("sid", &[Stored])]),
        14 => (OMEMO, "iv", &[]),
        15 => (OMEMO, "payload", &[]),
        16 => ("urn:xmpp:eme:0", "encryption", ENCRYPTION),
        17 => (ns::DELAY, "delay", DELAY),
        18 => (ADDRESS, "address", RECIPIENT),
        19 => (ADDRESS, "addresses", &[]),
        20 => (MARKERS, "displayed", DISPLAYED),
        21 => ("urn:xmpp:mam:tmp", "archived", &[BY, ID]),
        22 => (STANZA_IDS, "stanza-id", &[BY, ID]),
        23 => (RECEIPTS, "request", &[]),
        24 => (MARKERS, "received", &[ID]),
        25 => (RECEIPTS, "received", &[ID]),
        26 => (CHAT_STATES, "active", &[]),
        27 => (ns::MUC_USER, "invite", &[FROM_OWNER, FROM]),
        28 => (ns::MUC_USER, "reason", &[]),
        29 => (ns::MUC_USER, "x", &[]),
        30 => ("jabber:x:conference", "x", &[("jid", &[Peer]), JID]),
        31 => (ns::CLIENT, "subject", &[]),
        32 => (ns::CLIENT, "thread", &[]),
        33 => (EVENT, "event", &[]),
        34 => (EVENT, "item", &[ID]),
        35 => (EVENT, "items", ITEMS),
        36 => ("p1:push:custom", "x", CUSTOM_PUSH),
        37 => ("p1:pushed", "x", &[]),
        38 => ("urn:xmpp:message-correct:0", "replace", &[ID]),
        39 => (CHAT_STATES, "composing", &[]),
        _ => return None,
    };
    Some(entry)
}

const BY: AttributeCode = ("by", &[Stored]);
const FROM: AttributeCode = ("from", &[Stored]);
const FROM_OWNER: AttributeCode = ("from", &[Owner, Stored]);
const ID: AttributeCode = ("id", &[Stored]);
const JID: AttributeCode = ("jid", &[Stored]);
const TYPE: AttributeCode = ("type", &[Stored]);

const CUSTOM_PUSH: &[AttributeCode] = &[("key", &[Stored]), ("value", &[Stored])];
const DELAY: &[AttributeCode] = &[("from", &[Owner]), FROM, ("stamp", &[Stored])];
const DISPLAYED: &[AttributeCode] = &[
    ID,
    ("sender", &[Owner, Stored]),
    ("sender", &[Peer, Stored]),
    ("sender", &[Stored]),
];
const ENCRYPTION: &[AttributeCode] = &[
    ("name", &[Fixed("OMEMO")]),
    ("name", &[Stored]),
    ("namespace", &[Fixed(OMEMO)]),
    ("namespace", &[Stored]),
];
const ITEMS: &[AttributeCode] = &[
    ("node", &[Fixed("urn:xmpp:mucsub:nodes:messages")]),
    ("node", &[Stored]),
];
const KEY: &[AttributeCode] = &[
    ("prekey", &[Fixed("true")]),
    ("prekey", &[Stored]),
    ("rid", &[Stored]),
];
const MESSAGE: &[AttributeCode] = &[
    ("from", &[Peer]),
    FROM_OWNER,
    FROM,
    ID,
    ("to", &[Owner]),
    ("to", &[Peer]),
    ("to", &[Owner, Stored]),
    ("to", &[Stored]),
    ("type", &[Fixed("chat")]),
    ("type", &[Fixed("groupchat")]),
    ("type", &[Fixed("normal")]),
    TYPE,
    ("xml:lang", &[Fixed("en")]),
    ("xml:lang", &[Stored]),
];
const RECIPIENT: &[AttributeCode] = &[
    ("jid", &[Owner, Stored]),
    JID,
    ("type", &[Fixed("ofrom")]),
    TYPE,
];
