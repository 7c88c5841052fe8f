//! The records that every reader yields. They use the protocol's own terms, and have the old
//! server's defaults filled in. Stanzas are in the namespace `jabber:client`.

mod account;
mod archive;
mod pubsub;
mod room;

use std::collections::BTreeMap;
use std::path::PathBuf;

use meerkat_base::time::Millis;
use xmpp_core::BareJid;

pub use account::{
    Account, AccountData, ArchiveMode, Contact, Credential, InboxEntry, PushRegistration,
};
pub use archive::{ArchiveKind, ArchiveSummary, ArchivedMessage};
pub use pubsub::{Node, NodeItem};
pub use room::{Room, RoomMember, RoomProtocol, RoomSubject};

/// The values of a data form, by the full name of each field. Booleans are `0` or `1`.
pub type FormFields = BTreeMap<String, Vec<String>>;

/// One piece of an installation, other than an archived message.
#[derive(Debug, Clone)]
pub enum Record {
    /// A domain that was added at run time.
    Domain(Domain),
    /// An account, with all of its credentials.
    Account(Account),
    /// A MUC or MUC Light room.
    Room(Box<Room>),
    /// Data of an account. With external authentication, the account has no record of its own.
    Data(BareJid, AccountData),
    /// A PEP or PubSub node. Its items follow it directly, oldest first.
    Node(Node),
    /// An item of the preceding node.
    NodeItem(NodeItem),
    /// A group whose members are mutual contacts.
    SharedGroup(SharedGroup),
    /// An uploaded file.
    Upload(Upload),
}

/// A domain that was added at run time.
#[derive(Debug, Clone)]
pub struct Domain {
    /// The domain name.
    pub name: String,
    /// MongooseIM's host type.
    pub host_type: String,
    /// False if the domain is disabled.
    pub is_enabled: bool,
    /// The credential of the domain's administrator.
    pub admin: Option<Credential>,
}

/// A shared roster group.
#[derive(Debug, Clone)]
pub struct SharedGroup {
    /// The identifier, which is unique within the domain.
    pub id: String,
    /// The domain that has the group.
    pub domain: String,
    /// The name that clients display.
    pub name: String,
    /// The listed members.
    pub members: Vec<BareJid>,
    /// A domain whose accounts are all members.
    pub all_of: Option<String>,
    /// Another group, whose members have this group's members as contacts. If it is `None`, the
    /// members of this group have each other.
    pub viewers: Option<Box<SharedGroup>>,
}

/// A file that was shared with HTTP upload (XEP-0363).
#[derive(Debug, Clone)]
pub struct Upload {
    /// The account that uploaded the file.
    pub uploader: Uploader,
    /// The path of its URL below the service's prefix, percent-decoded and without a leading slash.
    pub url_path: String,
    /// The file with the contents.
    pub file: PathBuf,
    /// The media type, if the source records it.
    pub media_type: Option<String>,
    /// The time of the upload.
    pub time: Millis,
}

/// The ways in which a source names the account that uploaded a file.
#[derive(Debug, Clone)]
pub enum Uploader {
    /// The JID.
    Jid(BareJid),
    /// The SHA-1 of the bare JID, in lower-case hexadecimal.
    Sha1(String),
    /// The localpart.
    Localpart(String),
    /// The source does not record the account.
    Unknown,
}
