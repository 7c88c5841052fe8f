//! The code that commands of several categories use.

pub(super) mod account_data;
pub(super) mod account_lookup;
pub mod args;
pub(super) mod as_user;
pub(super) mod content;
pub mod history;
pub mod json_arg;
pub(super) mod message_id;
pub(super) mod outgoing;
pub(super) mod page;
pub(super) mod room_management;
pub(super) mod text;
