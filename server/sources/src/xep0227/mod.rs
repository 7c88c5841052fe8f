//! Reads the Portable Import/Export Format (XEP-0227), as Prosody, ejabberd, Tigase, Openfire and
//! Meerkat write it.

mod account;
mod archive;
mod attributes;
mod document;
mod index;
mod pep;
mod state;

use std::path::Path;

use xmpp_core::Element;

use self::document::Tag;
use self::index::{ExportIndex, SectionKind};
use crate::record::{ArchiveKind, ArchiveSummary};
use crate::{
    ArchivePosition, ArchiveRead, ArchiveSink, Loss, RecordSink, RowError, Source, SourceError,
    SourceOptions, SourcePart,
};

/// The namespace of the format.
pub const NAMESPACE: &str = "urn:xmpp:pie:0";
/// The namespace of `<scram-credentials/>`.
pub const SCRAM_NAMESPACE: &str = "urn:xmpp:pie:0#scram";
/// The namespace of `<archive/>`.
pub const ARCHIVE_NAMESPACE: &str = "urn:xmpp:pie:0#mam";
/// The namespace of the attributes in which Prosody exports further properties of an account.
pub const PROSODY_NAMESPACE: &str = "http://prosody.im/protocol/extended-xep0227";
/// The namespace of `<include/>`.
pub const XINCLUDE: &str = "http://www.w3.org/2001/XInclude";
/// The namespace of the XEP's first versions, which ejabberd still accepts.
const LEGACY_NAMESPACE: &str = "http://www.xmpp.org/extensions/xep-0227.html#ns";
/// The namespace of Tigase's `<plain-credentials/>`.
const PLAIN_NAMESPACE: &str = "tigase:xep-0227:sasl:0#plain";

/// Opens a file with its includes, or a directory of such files.
pub fn open(location: &str, options: &SourceOptions) -> Result<Box<dyn Source>, SourceError> {
    Ok(Box::new(Export {
        path: location.to_owned(),
        index: index::scan(Path::new(location), &options.watch)?,
    }))
}

struct Export {
    path: String,
    index: ExportIndex,
}

impl Source for Export {
    fn description(&self) -> String {
        format!("XEP-0227 export in {}", self.path)
    }

    fn estimate(&mut self, part: SourcePart) -> Result<u64, SourceError> {
        let sections = self.index.users.iter().flat_map(|user| &user.sections);
        Ok(match part {
            SourcePart::Owners => self.index.users.len() as u64,
            SourcePart::Uploads => 0,
            SourcePart::State => sections
                .filter(|section| section.kind != SectionKind::Archive)
                .map(|section| section.children)
                .sum(),
        })
    }

    fn read(&mut self, part: SourcePart, sink: &mut dyn RecordSink) -> Result<(), SourceError> {
        match part {
            SourcePart::Owners => {
                for loss in &self.index.losses {
                    sink.loss(loss.clone())?;
                }
                for user in &self.index.users {
                    account::read(user, sink)?;
                }
            }
            SourcePart::Uploads => {}
            SourcePart::State => {
                for user in &self.index.users {
                    state::read(user, sink)?;
                    pep::read(user, sink)?;
                }
            }
        }
        Ok(())
    }

    fn archives(&mut self, _sink: &mut dyn RecordSink) -> Result<Vec<ArchiveSummary>, SourceError> {
        let archives = self.index.users.iter().zip(0..).map(|(user, handle)| {
            let sections = user.sections(SectionKind::Archive);
            ArchiveSummary {
                owner: user.jid.clone(),
                kind: ArchiveKind::Account,
                messages: sections.map(|section| section.children).sum(),
                location: user.location.clone(),
                handle,
            }
        });
        Ok(archives.filter(|archive| archive.messages > 0).collect())
    }

    fn read_archive(
        &mut self,
        archive: &ArchiveSummary,
        after: Option<&ArchivePosition>,
        sink: &mut ArchiveSink<'_>,
    ) -> Result<ArchiveRead, SourceError> {
        archive::read(&self.index.users[archive.handle as usize], after, sink)
    }
}

fn required<'a>(element: &'a Element, attribute: &str) -> Result<&'a str, RowError> {
    let value = element.attribute(attribute);
    value.ok_or_else(|| RowError::missing(attribute))
}

fn child<'a>(parent: &'a Element, name: &str) -> Result<&'a Element, RowError> {
    let child = parent.elements().find(|child| child.name() == name);
    child.ok_or_else(|| RowError::missing(name))
}

/// Reports an extension, as section 4 recommends.
fn unknown_element(tag: &Tag) -> Loss {
    let (name, namespace) = (tag.head.name(), tag.head.ns());
    let reason = format!("<{name}/> in the namespace {namespace} is not supported here");
    Loss::new("unknown elements", reason, tag.bookmark.location())
}
