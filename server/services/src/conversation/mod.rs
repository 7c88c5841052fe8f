//! The model of a conversation: what people see in the stanzas that an archive holds.

mod kind;
pub mod reference;

pub use kind::MessageKind;
