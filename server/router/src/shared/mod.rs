//! Data that belongs to no user, such as domains, groups and invitations
//! (docs/development/adding-a-table.md).

mod table;

pub use table::Table;
