//! Data that belongs to no user, such as domains, groups and invitations
//! (docs/development/adding-a-table.md).
//!
//! A [`Table`] stores it. A [`Mirror`] is a node's copy in memory, for features that cannot wait
//! for the store. The router knows none of the tables.

mod mirror;
mod refresh;
mod table;

pub use mirror::{Mirror, MirrorSource};
pub(crate) use refresh::Refreshers;
pub use table::Table;
