//! The model of a conversation: what people see in the stanzas that an archive holds.

pub mod content;
mod kind;
pub mod reference;

pub use content::{Attachment, Mention, MessageContent, Reply};
pub use kind::MessageKind;
