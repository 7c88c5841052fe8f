//! The model of a conversation: what people see in the stanzas that an archive holds.

pub mod content;
mod entry;
mod kind;
pub mod reference;
mod timeline;

pub use content::{Attachment, Mention, MessageContent, Reply};
pub use entry::{Author, Entry, EntryKind, is_only_confirmation, sender_in_room};
pub use kind::MessageKind;
pub use timeline::{Message, Reading, Timeline};
