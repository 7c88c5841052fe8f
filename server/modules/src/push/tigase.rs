//! Tigase's extensions of XEP-0357, which Siskin and Snikket for iOS use: reads them from
//! `<enable/>`, and adds their elements to a notification. `filter.rs` applies the filters.
//!
//! With `encrypt`, a notification has the sender and the text, whatever `modules.push.content` is.
//! With `jingle`, a call is marked as VoIP, and a missed call is an ordinary notification.
//!
//! The filter `ignore-unknown` silences senders and inviters outside the roster, and `muted` the
//! listed JIDs. With `groupchat`, listed rooms notify always or on a mention. Other rooms are
//! silent, except local ones of which the user has become a member, or whose switch the user has
//! turned on, since the app sent its list.

use aws_lc_rs::aead::{AES_128_GCM, Aad, LessSafeKey, Nonce, UnboundKey};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use meerkat_storage::push::{Encryption, Extensions, Notify, RoomRule};
use serde_json::{Value, json};
use xmpp_core::{BareJid, Condition, Element, ErrorType, Jid, StanzaError};

use super::summary::{Notification, Priority, Topic, truncated};

const ENCRYPT: &str = "tigase:push:encrypt:0";
const JINGLE: &str = "tigase:push:jingle:0";
const PRIORITY: &str = "tigase:push:priority:0";
const IGNORE_UNKNOWN: &str = "tigase:push:filter:ignore-unknown:0";
const GROUPCHAT: &str = "tigase:push:filter:groupchat:0";
const MUTED: &str = "tigase:push:filter:muted:0";
pub const FEATURES: [&str; 7] = [
    ENCRYPT,
    "tigase:push:encrypt:aes-128-gcm",
    JINGLE,
    PRIORITY,
    IGNORE_UNKNOWN,
    GROUPCHAT,
    MUTED,
];

/// Default size limit of the base64-encoded encrypted payload. APNs accepts 4,096 bytes in total.
const PAYLOAD_BYTES: usize = 3_000;
const TAG_BYTES: usize = 16;

pub fn read_extensions(enable: &Element) -> Result<Extensions, StanzaError> {
    let rooms = enable.find("groupchat", GROUPCHAT).map(|list| {
        list.elements()
            .filter(|room| room.is("room", GROUPCHAT))
            .map(read_rule)
            .collect::<Result<Vec<_>, _>>()
    });
    let muted = enable
        .find("muted", MUTED)
        .into_iter()
        .flat_map(Element::elements);
    Ok(Extensions {
        encryption: enable
            .find("encrypt", ENCRYPT)
            .map(read_encryption)
            .transpose()?,
        has_calls: enable.find("jingle", JINGLE).is_some(),
        has_priority: enable.find("priority", PRIORITY).is_some(),
        ignores_unknown: enable.find("ignore-unknown", IGNORE_UNKNOWN).is_some(),
        muted: muted
            .filter(|item| item.is("item", MUTED))
            .map(read_jid)
            .collect::<Result<_, _>>()?,
        rooms: rooms.transpose()?,
    })
}

/// Returns the children of `<notification/>`. An encrypted payload replaces `summary`.
pub fn elements(
    extensions: &Extensions,
    notification: &Notification,
    unread: u64,
    summary: Element,
) -> Vec<Element> {
    if notification.priority() == Priority::Silent {
        return vec![summary];
    }
    let call = notification
        .call
        .as_ref()
        .filter(|_| extensions.has_calls && notification.topic == Topic::Call);
    let mut elements = Vec::new();
    if let Some(encryption) = &extensions.encryption {
        // Siskin crashes on any `type` other than these three, and shows nothing useful without a
        // `message`.
        let mut payload =
            json!({ "unread": unread, "sender": notification.from.bare_str(), "type": "chat" });
        if let Some(call) = call {
            payload = json!({
                "unread": unread, "sender": notification.from.as_str(), "type": "call", "sid": call.id, "media": call.media,
            });
        } else if notification.is_groupchat() {
            payload["type"] = "groupchat".into();
            payload["nickname"] = notification.from.resource().into();
        }
        let text = call.is_none().then(|| {
            notification
                .body
                .as_deref()
                .unwrap_or(describe(notification.topic))
        });
        let encrypted = encrypt(encryption, payload, text)
            .map(|sealed| sealed.attr_opt("type", call.map(|_| "voip")));
        elements.push(encrypted.unwrap_or(summary));
    } else {
        elements.push(summary);
        elements.extend(call.map(|call| {
            let media = call
                .media
                .iter()
                .map(|media| Element::new("media", JINGLE).text(media));
            Element::new("jingle", JINGLE)
                .attr("action", "propose")
                .attr("sid", &call.id)
                .children(media)
        }));
    }
    elements.extend(
        extensions
            .has_priority
            .then(|| Element::new("priority", PRIORITY).text("high")),
    );
    elements
}

fn read_encryption(encrypt: &Element) -> Result<Encryption, StanzaError> {
    if encrypt.attribute("alg") != Some("aes-128-gcm") {
        return Err(StanzaError::new(Condition::FeatureNotImplemented)
            .with_type(ErrorType::Modify)
            .with_text("the only supported algorithm is aes-128-gcm"));
    }
    let key = encrypt.content().trim().to_owned();
    if cipher(&key).is_none() {
        return Err(StanzaError::bad_request().with_text("the key must be 16 bytes in base64"));
    }
    let max_bytes = encrypt.attribute("max-size").map(str::parse).transpose();
    let max_bytes =
        max_bytes.map_err(|_| StanzaError::bad_request().with_text("max-size must be a number"))?;
    Ok(Encryption { key, max_bytes })
}

fn read_rule(room: &Element) -> Result<RoomRule, StanzaError> {
    let notify = match room.attribute("allow") {
        Some("always") => Notify::Always,
        Some("mentioned") => Notify::OnMention,
        Some("never") => Notify::Never,
        _ => {
            return Err(
                StanzaError::bad_request().with_text("allow must be always, mentioned or never")
            );
        }
    };
    let nick = room.attribute("nick").map(str::to_owned);
    Ok(RoomRule {
        room: read_jid(room)?,
        notify,
        nick,
        until_switched_on: false,
    })
}

fn read_jid(item: &Element) -> Result<BareJid, StanzaError> {
    let jid = Jid::parse(item.attribute("jid").unwrap_or_default());
    jid.map(|jid| jid.bare()).map_err(|error| {
        StanzaError::jid_malformed().with_text(format!("invalid JID in a filter: {error}"))
    })
}

/// Returns the text for a stanza without a readable body.
fn describe(topic: Topic) -> &'static str {
    match topic {
        Topic::Call => "Incoming call",
        Topic::MissedCall => "Missed call",
        Topic::Invitation => "Group chat invitation",
        Topic::Subscription => "Contact request",
        _ => "New message",
    }
}

/// Encrypts the payload, shortening `text` until the result fits. The authentication tag follows
/// the ciphertext.
fn encrypt(encryption: &Encryption, mut payload: Value, text: Option<&str>) -> Option<Element> {
    let limit = (encryption.max_bytes.unwrap_or(PAYLOAD_BYTES) / 4 * 3).saturating_sub(TAG_BYTES);
    let mut characters = text.map_or(0, |text| text.chars().count());
    let mut bytes = loop {
        if let Some(text) = text {
            payload["message"] = truncated(text, characters).into();
        }
        let bytes = payload.to_string().into_bytes();
        if bytes.len() <= limit || characters == 0 {
            break bytes;
        }
        // A character takes at most six bytes in JSON.
        characters = characters.saturating_sub((bytes.len() - limit).div_ceil(6));
    };
    let iv: [u8; 12] = rand::random();
    let nonce = Nonce::assume_unique_for_key(iv);
    cipher(&encryption.key)?
        .seal_in_place_append_tag(nonce, Aad::empty(), &mut bytes)
        .ok()?;
    Some(
        Element::new("encrypted", ENCRYPT)
            .attr("iv", STANDARD.encode(iv))
            .text(&STANDARD.encode(bytes)),
    )
}

fn cipher(key: &str) -> Option<LessSafeKey> {
    Some(LessSafeKey::new(
        UnboundKey::new(&AES_128_GCM, &STANDARD.decode(key).ok()?).ok()?,
    ))
}
