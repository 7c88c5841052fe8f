//! Checks the content that a caller wants to send.

use serde_json::Value;
use xmpp_core::Jid;

use super::write::json_text;
use super::{
    MAX_ATTACHMENTS, MAX_DATA_BYTES, MAX_LABEL_BYTES, MAX_MENTIONS, MAX_REACTION_BYTES,
    MAX_REACTIONS, MAX_URL_BYTES, MessageContent, is_web_url,
};

/// JSON parsers limit nesting, often to 64 levels, and results and events nest the data further.
/// One message must not make a page of messages or a batch of events unreadable.
const MAX_DATA_DEPTH: usize = 32;

/// Content that cannot be sent. Positions in a list count from 0.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
#[expect(missing_docs, reason = "each variant has its message")]
pub enum ContentError {
    #[error("a message needs a body, an attachment or data")]
    Empty,
    #[error("a message can have at most {limit} {what}")]
    TooMany { what: &'static str, limit: usize },
    #[error(
        "attachments[{0}].url must be an http or https URL without spaces, of at most \
         {MAX_URL_BYTES} bytes"
    )]
    Url(usize),
    #[error("attachments[{0}].url repeats an earlier attachment")]
    RepeatedUrl(usize),
    #[error("attachments[{0}].{1} is longer than {MAX_LABEL_BYTES} bytes")]
    Label(usize, &'static str),
    #[error("mentions[{0}].jid is not a valid JID")]
    MentionedJid(usize),
    #[error("mentions[{0}] must have neither begin nor end, or both as a range within the body")]
    MentionRange(usize),
    #[error("data is larger than {MAX_DATA_BYTES} bytes")]
    DataSize,
    #[error("data is nested more than {MAX_DATA_DEPTH} levels deep")]
    DataDepth,
    #[error("a user can have at most {MAX_REACTIONS} reactions to a message")]
    TooManyReactions,
    #[error("reactions[{0}] must be one emoji, and differ from the others")]
    Reaction(usize),
}

impl MessageContent {
    /// Checks that the content is not empty, and that none of it would be left out when read.
    pub fn check(&self) -> Result<(), ContentError> {
        if self.body.is_none() && self.attachments.is_empty() && self.data.is_none() {
            return Err(ContentError::Empty);
        }
        for (what, count, limit) in [
            ("attachments", self.attachments.len(), MAX_ATTACHMENTS),
            ("mentions", self.mentions.len(), MAX_MENTIONS),
        ] {
            if count > limit {
                return Err(ContentError::TooMany { what, limit });
            }
        }
        self.check_attachments()?;
        self.check_mentions()?;
        match &self.data {
            Some(data) if !is_shallow(data) => Err(ContentError::DataDepth),
            Some(data) if json_text(data).len() > MAX_DATA_BYTES => Err(ContentError::DataSize),
            _ => Ok(()),
        }
    }

    fn check_attachments(&self) -> Result<(), ContentError> {
        for (index, file) in self.attachments.iter().enumerate() {
            if !is_web_url(&file.url) {
                return Err(ContentError::Url(index));
            }
            let earlier = &self.attachments[..index];
            if earlier.iter().any(|other| other.url == file.url) {
                return Err(ContentError::RepeatedUrl(index));
            }
            for (field, text) in [
                ("name", &file.name),
                ("mediaType", &file.media_type),
                ("description", &file.description),
            ] {
                if text.as_deref().map_or(0, str::len) > MAX_LABEL_BYTES {
                    return Err(ContentError::Label(index, field));
                }
            }
        }
        Ok(())
    }

    fn check_mentions(&self) -> Result<(), ContentError> {
        let length = || self.body.as_deref().map_or(0, |body| body.chars().count());
        for (index, mention) in self.mentions.iter().enumerate() {
            Jid::parse(&mention.jid).map_err(|_| ContentError::MentionedJid(index))?;
            match (mention.begin, mention.end) {
                (None, None) => {}
                (Some(begin), Some(end)) if begin < end && end <= length() => {}
                _ => return Err(ContentError::MentionRange(index)),
            }
        }
        Ok(())
    }
}

/// Checks one user's set of reactions. Unicode adds emoji every year, so only what cannot be one
/// is refused: ASCII text, spaces and long strings.
pub fn check_reactions(reactions: &[String]) -> Result<(), ContentError> {
    if reactions.len() > MAX_REACTIONS {
        return Err(ContentError::TooManyReactions);
    }
    let is_text = |letter: char| {
        letter.is_whitespace() || letter.is_control() || letter.is_ascii_alphabetic()
    };
    let is_invalid = |index: &usize| {
        let emoji = &reactions[*index];
        emoji.is_ascii()
            || emoji.len() > MAX_REACTION_BYTES
            || emoji.contains(is_text)
            || reactions[..*index].contains(emoji)
    };
    let invalid = (0..reactions.len()).find(is_invalid);
    invalid.map_or(Ok(()), |index| Err(ContentError::Reaction(index)))
}

pub(super) fn is_shallow(data: &Value) -> bool {
    fits(data, MAX_DATA_DEPTH)
}

fn fits(value: &Value, levels: usize) -> bool {
    match value {
        Value::Array(items) => levels > 0 && items.iter().all(|item| fits(item, levels - 1)),
        Value::Object(fields) => levels > 0 && fields.values().all(|item| fits(item, levels - 1)),
        _ => true,
    }
}
