//! What a message shows: its text, attachments, reply, mentions and custom data.
//!
//! `read` understands the forms that apps send. `write` produces the form that most apps display,
//! and reading that form returns the same content.

mod check;
mod read;
mod write;

use serde::{Deserialize, Serialize};

pub use check::{ContentError, check_reactions};
pub use read::reactions_of;
pub use write::with_reactions;

/// Out of Band Data (XEP-0066).
const OOB: &str = "jabber:x:oob";
/// Stateless File Sharing (XEP-0447).
const FILE_SHARING: &str = "urn:xmpp:sfs:0";
/// File Metadata Element (XEP-0446).
const FILE_METADATA: &str = "urn:xmpp:file:metadata:0";
/// URL Address Information (XEP-0103).
const URL_DATA: &str = "http://jabber.org/protocol/url-data";
/// Stateless Inline Media Sharing (XEP-0385).
const MEDIA_SHARING: &str = "urn:xmpp:sims:1";
/// Jingle File Transfer (XEP-0234), whose `<file/>` XEP-0385 uses.
const JINGLE_FILE: &str = "urn:xmpp:jingle:apps:file-transfer:5";
/// References (XEP-0372).
const REFERENCE: &str = "urn:xmpp:reference:0";
/// Explicit Mentions (XEP-0513).
const MENTIONS: &str = "urn:xmpp:mentions:0";
/// JSON Containers (XEP-0335).
const JSON: &str = "urn:xmpp:json:0";
/// Simple JSON Messaging (XEP-0432), which wraps a JSON container.
const JSON_MESSAGE: &str = "urn:xmpp:json-msg:0";

const MAX_ATTACHMENTS: usize = 16;
/// Rooms and push notifications process this many mentions of a message.
const MAX_MENTIONS: usize = 16;
/// A signed URL of an object store can have more than 2,000 bytes.
const MAX_URL_BYTES: usize = 4096;
/// The limit of a file's name, media type and description.
const MAX_LABEL_BYTES: usize = 1024;
const MAX_DATA_BYTES: usize = 32 * 1024;
const MAX_REACTIONS: usize = 32;
/// The longest emoji sequence has 35 bytes.
const MAX_REACTION_BYTES: usize = 64;

/// What a message shows.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(default, rename_all = "camelCase")]
pub struct MessageContent {
    /// The text, without the quotation of a reply and the URLs that stand in for attachments.
    pub body: Option<String>,
    /// The files, at most 16.
    pub attachments: Vec<Attachment>,
    /// The message that this one answers.
    pub reply_to: Option<Reply>,
    /// The mentioned users, at most 16.
    pub mentions: Vec<Mention>,
    /// The application's own JSON value.
    pub data: Option<serde_json::Value>,
    /// Whether the message is end-to-end encrypted, so that the server cannot read its text.
    pub encrypted: bool,
}

/// A file that a message links to. The sender states its properties, and the server does not check
/// them against the file.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct Attachment {
    /// An http or https URL.
    pub url: String,
    /// The file name.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// For example, image/png.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub media_type: Option<String>,
    /// The size in bytes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub size: Option<u64>,
    /// The width of an image or a video, in pixels.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub width: Option<u32>,
    /// The height of an image or a video, in pixels.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub height: Option<u32>,
    /// A description of the file, for those who cannot see it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub description: Option<String>,
}

/// The message that another one answers (XEP-0461).
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
pub struct Reply {
    /// The message's `id` in a chat, and its stanza ID in a room.
    pub id: String,
    /// The message's author, as the reply names it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub author: Option<String>,
}

/// A user whom a message mentions (XEP-0372).
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
pub struct Mention {
    /// An account, or an occupant as room/nick.
    pub jid: String,
    /// The position of the name in `body`, in Unicode code points from 0.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub begin: Option<usize>,
    /// The position after the name.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub end: Option<usize>,
}

/// Returns whether a page can link to this URL. Another scheme, such as `javascript:`, could run
/// in the page of a backend that shows the attachment.
fn is_web_url(url: &str) -> bool {
    let is_forbidden = |letter: char| letter.is_whitespace() || letter.is_control();
    url.len() <= MAX_URL_BYTES
        && !url.contains(is_forbidden)
        && url.split_once("://").is_some_and(|(scheme, rest)| {
            (scheme.eq_ignore_ascii_case("https") || scheme.eq_ignore_ascii_case("http"))
                && !rest.is_empty()
                && !rest.starts_with(['/', '?', '#'])
        })
}
