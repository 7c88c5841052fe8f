//! The model of a conversation: what people see in the stanzas that an archive holds.
//!
//! | File | Question |
//! |---|---|
//! | `reference`, `kind`, `entry` | What does one stanza mean? |
//! | `content` | What does a message show? |
//! | `timeline` | Which messages, versions, reactions and read positions do stanzas add up to? |
//! | `source` | How are stored stanzas read? |
//! | `versions`, `tombstone` | Which stored stanzas does a removal replace, and with what? |
//! | `page`, `references` | What does a page of a conversation show? |

pub mod content;
mod entry;
mod kind;
mod page;
pub mod reference;
mod references;
mod source;
mod timeline;
mod tombstone;
mod versions;

pub use content::{Attachment, Mention, MessageContent, Reply};
pub use entry::{Author, Entry, EntryKind, is_only_confirmation, sender_in_room};
pub use kind::MessageKind;
pub use page::{ConversationPages, MessagePage, PageRequest, ShownMessage};
pub use source::{
    MessageSource, Scan, ScanBudget, ScanError, SourceKind, StoredEntry, may_contain,
};
pub use timeline::{Message, Reading, Timeline};
pub use tombstone::{erase, removed_error, tombstone_payload};
pub use versions::{MessageHistory, VersionSearch};
