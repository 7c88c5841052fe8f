//! Prosody's storage model. Each host has named stores, and a store has one document or one list
//! for each user. The empty user is the host itself. Each store can be in files or in SQL.

mod database;
mod directory;
mod document;
mod files;
mod installation;
mod list_file;

use std::collections::BTreeMap;
use std::path::PathBuf;

use meerkat_base::time::Millis;
use xmpp_core::Element;

pub use directory::{encode_name, entries};
pub use document::Document;
pub use installation::Installation;

use super::field::Field;
use crate::record::ArchivedMessage;
use crate::sql::Database;
use crate::{
    ArchivePosition, ArchiveRead, ArchiveSink, Location, Loss, RecordSink, RowError, SourceError,
    value,
};

/// A virtual host or a component.
pub struct Host<'a> {
    pub name: &'a str,
    pub stores: &'a Stores,
    databases: &'a [Database],
}

type Stores = BTreeMap<(Shape, String), Store>;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Shape {
    /// A table for each user: a `.dat` file, or rows of the table `prosody`.
    Documents,
    /// A sequence for each user: a `.list` file, or rows of the table `prosodyarchive`.
    Lists,
}

pub struct Store {
    pub host: String,
    pub name: String,
    pub shape: Shape,
    /// The users with data. Each has its number of SQL rows, or 1 for a file.
    pub users: BTreeMap<String, u64>,
    backend: Backend,
}

enum Backend {
    /// The store's directory. The host's own file is beside it.
    Files(PathBuf),
    /// The index among the installation's databases.
    Sql(usize),
}

/// An item of a list.
pub struct ListItem {
    /// The ID. Offline messages from before Prosody 0.11 have none.
    pub key: Option<String>,
    pub time: Millis,
    /// The peer, publisher or uploader.
    pub with: Option<String>,
    pub element: Element,
}

/// Receives a user, and a stored value or the reason why it is unreadable.
type Visitor<'a> =
    dyn FnMut(&str, Location, Result<Field, RowError>) -> Result<(), SourceError> + 'a;
/// Receives the name of a store, and one of its items.
type ItemVisitor<'a> =
    dyn FnMut(&str, Location, Result<ListItem, RowError>) -> Result<(), SourceError> + 'a;

impl Host<'_> {
    pub fn store(&self, shape: Shape, name: &str) -> Option<&Store> {
        self.stores.get(&(shape, name.to_owned()))
    }

    pub fn has_document(&self, store: &str, user: &str) -> bool {
        let store = self.store(Shape::Documents, store);
        store.is_some_and(|store| store.users.contains_key(user))
    }

    /// Reads all documents of a store. Unreadable ones are losses of `subject`.
    pub fn read_documents(
        &self,
        store: &str,
        subject: &str,
        sink: &mut dyn RecordSink,
        mut read: impl FnMut(&mut Document) -> Result<(), SourceError>,
    ) -> Result<(), SourceError> {
        self.visit(Shape::Documents, store, &mut |user, location, root| {
            let root = root.and_then(|root| root.table().map(|_| root));
            // The "users" of this store are the names of the host's nodes.
            let local = if store == "pubsub_nodes" { "" } else { user };
            match root.and_then(|root| Ok((root, value::jid_of(local, self.name)?))) {
                Ok((root, owner)) => read(&mut Document {
                    user,
                    owner,
                    root,
                    location,
                    sink: &mut *sink,
                    subject,
                }),
                Err(error) => sink.loss(Loss::new(subject, error, location)),
            }
        })
    }

    /// Visits the readable documents of a store whose losses `read_documents` reports elsewhere.
    pub fn inspect(
        &self,
        store: &str,
        mut look: impl FnMut(&str, Field),
    ) -> Result<(), SourceError> {
        self.visit(Shape::Documents, store, &mut |user, _, root| {
            root.into_iter().for_each(|root| look(user, root));
            Ok(())
        })
    }

    /// Visits the Lua values of a store, each with its user. SQL has these only for documents.
    pub fn visit(&self, shape: Shape, store: &str, visit: &mut Visitor) -> Result<(), SourceError> {
        let Some(store) = self.store(shape, store) else {
            return Ok(());
        };
        match &store.backend {
            Backend::Sql(index) => database::read_documents(&self.databases[*index], store, visit),
            Backend::Files(directory) => store.users.keys().try_for_each(|user| {
                files::read(
                    &files::path(directory, user, shape),
                    shape,
                    |location, value| visit(user, location, value),
                )
            }),
        }
    }

    /// Implements [`crate::Source::read_archive`].
    pub fn read_archive(
        &self,
        store: &Store,
        user: &str,
        after: Option<&ArchivePosition>,
        sink: &mut ArchiveSink<'_>,
        convert: impl Fn(ListItem) -> Result<ArchivedMessage, RowError>,
    ) -> Result<ArchiveRead, SourceError> {
        match &store.backend {
            Backend::Files(directory) => files::read_archive(
                &files::path(directory, user, store.shape),
                after,
                sink,
                convert,
            ),
            Backend::Sql(index) => {
                database::read_archive(&self.databases[*index], store, user, after, sink, convert)
            }
        }
    }

    /// Reads a user's lists, one after another. The stores must have the same host and backend.
    pub fn read_lists(
        &self,
        stores: &[&Store],
        user: &str,
        visit: &mut ItemVisitor,
    ) -> Result<(), SourceError> {
        for store in stores {
            let path = match &store.backend {
                Backend::Sql(index) => {
                    return database::read_lists(&self.databases[*index], stores, user, visit);
                }
                Backend::Files(directory) => files::path(directory, user, Shape::Lists),
            };
            files::read(&path, Shape::Lists, |location, value| {
                visit(&store.name, location, value.and_then(files::list_item))
            })?;
        }
        Ok(())
    }
}

impl Store {
    fn new(host: &str, name: &str, shape: Shape, backend: Backend) -> Store {
        Store {
            host: host.to_owned(),
            name: name.to_owned(),
            shape,
            users: BTreeMap::new(),
            backend,
        }
    }

    /// Returns the number of SQL rows or files.
    pub fn size(&self) -> u64 {
        self.users.values().sum()
    }

    pub fn location(&self) -> Location {
        match &self.backend {
            Backend::Files(_) if self.users.contains_key("") => self.location_of(""),
            Backend::Files(directory) => Location::file(directory),
            Backend::Sql(_) => database::location(self, None),
        }
    }

    pub fn location_of(&self, user: &str) -> Location {
        match &self.backend {
            Backend::Files(directory) => Location::file(&files::path(directory, user, self.shape)),
            Backend::Sql(_) => database::location(self, Some(user)),
        }
    }

    /// Returns the approximate number of items in a user's list, or of keys in a document.
    pub fn estimate(&self, user: &str) -> Result<u64, SourceError> {
        match &self.backend {
            Backend::Files(directory) => {
                files::estimate(&files::path(directory, user, self.shape), self.shape)
            }
            Backend::Sql(_) => Ok(self.users.get(user).copied().unwrap_or(0)),
        }
    }
}
