//! Finds the users of an export and the sections of their data, following its includes (section 5).

use std::collections::HashSet;
use std::path::{Path, PathBuf};

use meerkat_base::path_status::{may_be_file, may_exist};
use percent_encoding::percent_decode_str;
use xmpp_core::{BareJid, Element, ns};

use super::document::{Bookmark, Document, Tag};
use super::{
    ARCHIVE_NAMESPACE, PLAIN_NAMESPACE, SCRAM_NAMESPACE, XINCLUDE, attributes, required,
    unknown_element,
};
use crate::{FileWatch, Location, Loss, RowError, SourceError, value};

/// The maximum nesting of includes and of the elements that contain them.
const MAX_NESTING: usize = 16;

#[derive(Debug, thiserror::Error)]
enum LayoutError {
    #[error("this is not an XEP-0227 export: no <server-data/> or <host/> was found")]
    NotAnExport,
    #[error("the include {0:?} is outside the export's directory")]
    OutsideDirectory(String),
    #[error("the included file {0:?} does not exist")]
    MissingInclude(String),
    #[error("an include needs `href`, and must have no `parse` or `xpointer`")]
    UnsupportedInclude,
    #[error("includes are nested more than {MAX_NESTING} levels deep")]
    TooDeep,
}

#[derive(Default)]
pub struct ExportIndex {
    pub users: Vec<User>,
    pub losses: Vec<Loss>,
}

pub struct User {
    pub jid: BareJid,
    /// The `<user/>` without its children.
    pub head: Element,
    pub location: Location,
    pub sections: Vec<Section>,
}

/// A child of a `<user/>`.
pub struct Section {
    pub kind: SectionKind,
    pub bookmark: Bookmark,
    pub children: u64,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum SectionKind {
    Credentials,
    Archive,
    NodeSettings,
    NodeItems,
    Other,
}

impl User {
    pub fn sections(&self, kind: SectionKind) -> impl Iterator<Item = &Section> {
        let sections = self.sections.iter();
        sections.filter(move |section| section.kind == kind)
    }
}

/// Scans a file, or the XML files of a directory. A truncated file fails here, before any record.
pub fn scan(path: &Path, watch: &FileWatch) -> Result<ExportIndex, SourceError> {
    let path = canonical(path)?;
    let (directory, files) = match path.parent() {
        Some(parent) if !path.is_dir() => (parent.to_owned(), vec![path.clone()]),
        _ => (path.clone(), xml_files(&path)?),
    };
    let mut scan = Scan {
        directory,
        watch: watch.clone(),
        visited: HashSet::new(),
        index: ExportIndex::default(),
    };
    for file in &files {
        let (_, root) = Document::open(&Bookmark::start_of(file))?;
        if root.head.is("server-data", ns::CLIENT) || root.head.is("host", ns::CLIENT) {
            scan.file(file, &mut Parent::Server, 0)?;
        }
    }
    if scan.visited.is_empty() {
        let location = Location::file(&path);
        return Err(SourceError::at(location, LayoutError::NotAnExport));
    }
    for file in files.iter().filter(|file| !scan.visited.contains(*file)) {
        let loss = Loss::new(
            "files",
            "no file of the export includes it",
            Location::file(file),
        );
        scan.index.losses.push(loss);
    }
    Ok(scan.index)
}

enum Parent<'a> {
    Server,
    Host(&'a Element),
    User(&'a mut Vec<Section>),
}

struct Scan {
    directory: PathBuf,
    watch: FileWatch,
    visited: HashSet<PathBuf>,
    index: ExportIndex,
}

impl Scan {
    fn file(&mut self, path: &Path, parent: &mut Parent, depth: usize) -> Result<(), SourceError> {
        // Several users may include the same section.
        if self.visited.insert(path.to_owned()) {
            self.watch.add_export(path);
        } else if !matches!(parent, Parent::User(_)) {
            return Ok(());
        }
        let (mut document, root) = Document::open(&Bookmark::start_of(path))?;
        self.element(&mut document, root, parent, depth)?;
        // Tigase writes both `<pubsub/>` sections of a user to one file.
        while matches!(parent, Parent::User(_))
            && let Some(root) = document.next_root()?
        {
            self.element(&mut document, root, parent, depth)?;
        }
        document.finish()
    }

    fn element(
        &mut self,
        document: &mut Document,
        tag: Tag,
        parent: &mut Parent,
        depth: usize,
    ) -> Result<(), SourceError> {
        let location = tag.bookmark.location();
        if depth > MAX_NESTING {
            return Err(SourceError::at(location, LayoutError::TooDeep));
        }
        match (parent, tag.head.name(), tag.head.ns()) {
            (parent, "include", XINCLUDE) => {
                document.skip()?;
                self.file(&self.included_file(&tag)?, parent, depth + 1)?;
            }
            (Parent::Server, "server-data", ns::CLIENT) => {
                self.children(document, &tag, Parent::Server, depth)?;
            }
            (Parent::Server, "host", ns::CLIENT) => {
                self.children(document, &tag, Parent::Host(&tag.head), depth)?;
            }
            (Parent::Host(host), "user", ns::CLIENT) => {
                let mut sections = Vec::new();
                self.children(document, &tag, Parent::User(&mut sections), depth)?;
                match user_jid(host, &tag.head) {
                    Ok(jid) => self.index.users.push(User {
                        jid,
                        head: tag.head,
                        location,
                        sections,
                    }),
                    Err(error) => self
                        .index
                        .losses
                        .push(Loss::new("accounts", error, location)),
                }
            }
            (Parent::User(sections), ..) => sections.push(Section {
                kind: section_kind(&tag.head),
                bookmark: tag.bookmark,
                children: document.skip()?,
            }),
            _ => {
                document.skip()?;
                self.index.losses.push(unknown_element(&tag));
            }
        }
        Ok(())
    }

    fn children(
        &mut self,
        document: &mut Document,
        tag: &Tag,
        mut parent: Parent,
        depth: usize,
    ) -> Result<(), SourceError> {
        self.index.losses.extend(attributes::unknown(tag));
        while let Some(child) = document.next_child(tag)? {
            self.element(document, child, &mut parent, depth + 1)?;
        }
        Ok(())
    }

    fn included_file(&self, tag: &Tag) -> Result<PathBuf, SourceError> {
        let error = |cause| SourceError::at(tag.bookmark.location(), cause);
        let [Some(href), None | Some("xml"), None] =
            ["href", "parse", "xpointer"].map(|name| tag.head.attribute(name))
        else {
            return Err(error(LayoutError::UnsupportedInclude));
        };
        // `href` is a URI, but ejabberd writes and reads it as a file name.
        let decoded = percent_decode_str(href).decode_utf8_lossy();
        let candidates = [
            tag.bookmark.path.with_file_name(href),
            tag.bookmark.path.with_file_name(&*decoded),
            // Tigase writes file names relative to the top of the export.
            self.directory.join(href),
        ];
        let Some(path) = candidates.iter().find(|path| may_exist(path)) else {
            return Err(error(LayoutError::MissingInclude(href.to_owned())));
        };
        let path = canonical(path)?;
        if !path.starts_with(&self.directory) {
            return Err(error(LayoutError::OutsideDirectory(href.to_owned())));
        }
        Ok(path)
    }
}

fn user_jid(host: &Element, user: &Element) -> Result<BareJid, RowError> {
    let (name, domain) = (required(user, "name")?, required(host, "jid")?);
    value::bare_jid(&format!("{name}@{domain}"))
}

fn section_kind(head: &Element) -> SectionKind {
    match (head.name(), head.ns()) {
        ("scram-credentials", SCRAM_NAMESPACE) | ("plain-credentials", PLAIN_NAMESPACE) => {
            SectionKind::Credentials
        }
        ("archive", ARCHIVE_NAMESPACE) => SectionKind::Archive,
        ("pubsub", ns::PUBSUB_OWNER) => SectionKind::NodeSettings,
        ("pubsub", ns::PUBSUB) => SectionKind::NodeItems,
        _ => SectionKind::Other,
    }
}

fn xml_files(directory: &Path) -> Result<Vec<PathBuf>, SourceError> {
    let unreadable = |error| SourceError::file(directory, error);
    let mut files = Vec::new();
    for entry in directory.read_dir().map_err(unreadable)? {
        let path = entry.map_err(unreadable)?.path();
        let extension = path.extension().unwrap_or_default();
        if extension.eq_ignore_ascii_case("xml") && may_be_file(&path) {
            files.push(canonical(&path)?);
        }
    }
    files.sort();
    Ok(files)
}

fn canonical(path: &Path) -> Result<PathBuf, SourceError> {
    path.canonicalize()
        .map_err(|error| SourceError::file(path, error))
}
