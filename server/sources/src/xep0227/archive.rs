//! Message archives (section 4.11).

use meerkat_base::time::Millis;
use xmpp_core::date::parse_utc;
use xmpp_core::{BareJid, Element};

use super::document::Document;
use super::index::{SectionKind, User};
use super::{child, required};
use crate::record::ArchivedMessage;
use crate::{ArchivePosition, ArchiveRead, ArchiveSink, Loss, RowError, SourceError};

pub fn read(
    user: &User,
    after: Option<&ArchivePosition>,
    sink: &mut ArchiveSink<'_>,
) -> Result<ArchiveRead, SourceError> {
    let mut rows = 0;
    for section in user.sections(SectionKind::Archive) {
        let (mut document, archive) = Document::open(&section.bookmark)?;
        while let Some(tag) = document.next_child(&archive)? {
            rows += 1;
            if let Some(position) = after.filter(|position| rows <= position.rows) {
                if rows == position.rows && tag.head.attribute("id") != Some(&position.id) {
                    return Ok(ArchiveRead::Changed);
                }
                document.skip()?;
                continue;
            }
            let location = tag.bookmark.location();
            let result = document.element(&tag)?;
            sink(
                match result.and_then(|result| message(&user.jid, &result)) {
                    Ok(message) => Ok((message, location)),
                    Err(error) => Err(Loss::new("archived messages", error, location)),
                },
            )?;
        }
    }
    if after.is_some_and(|position| rows < position.rows) {
        return Ok(ArchiveRead::Changed);
    }
    Ok(ArchiveRead::Complete)
}

/// Returns the time of an element's last `<delay/>`. An earlier one may be the sender's own.
pub fn delay_of(element: &Element) -> Result<Millis, RowError> {
    let delay = element
        .elements()
        .filter(|child| child.name() == "delay")
        .last();
    let stamp = required(delay.ok_or_else(|| RowError::missing("delay"))?, "stamp")?;
    parse_utc(stamp).ok_or_else(|| RowError::unexpected("stamp", "a time after 1970"))
}

/// Fills in an absent `from` or `to`, which stands for the account (RFC 6120 section 8.1).
pub fn addressed(mut stanza: Element, owner: &BareJid) -> Element {
    for name in ["from", "to"] {
        if stanza.attribute(name).is_none() {
            stanza.set_attribute(name, owner.as_str());
        }
    }
    stanza
}

fn message(owner: &BareJid, result: &Element) -> Result<ArchivedMessage, RowError> {
    let forwarded = child(result, "forwarded")?;
    Ok(ArchivedMessage {
        id: required(result, "id")?.to_owned(),
        time: delay_of(forwarded)?,
        stanza: addressed(child(forwarded, "message")?.clone(), owner),
        real_sender: None,
    })
}
