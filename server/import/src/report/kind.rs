//! The kinds of data that a report counts.

use meerkat_sources::record::{AccountData, Record};
use serde::Serialize;

/// The variants' names are keys of the JSON report.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(rename_all = "camelCase")]
pub enum DataKind {
    Domains,
    Accounts,
    Bans,
    Contacts,
    SubscriptionRequests,
    SharedGroupMembers,
    BlockedJids,
    PrivacyLists,
    Vcards,
    PrivateElements,
    LastLogouts,
    Nodes,
    NodeItems,
    Rooms,
    LightBlocks,
    ArchivePreferences,
    ArchivedMessages,
    OfflineMessages,
    InboxEntries,
    PushRegistrations,
    Uploads,
}

impl DataKind {
    pub fn label(self) -> &'static str {
        match self {
            DataKind::Domains => "run-time domains",
            DataKind::Accounts => "accounts",
            DataKind::Bans => "bans",
            DataKind::Contacts => "contacts",
            DataKind::SubscriptionRequests => "subscription requests",
            DataKind::SharedGroupMembers => "members of shared groups",
            DataKind::BlockedJids => "blocked JIDs",
            DataKind::PrivacyLists => "privacy lists",
            DataKind::Vcards => "vCards",
            DataKind::PrivateElements => "private XML elements",
            DataKind::LastLogouts => "last logouts",
            DataKind::Nodes => "PubSub nodes",
            DataKind::NodeItems => "PubSub items",
            DataKind::Rooms => "rooms",
            DataKind::LightBlocks => "MUC Light blocks",
            DataKind::ArchivePreferences => "archiving preferences",
            DataKind::ArchivedMessages => "archived messages",
            DataKind::OfflineMessages => "offline messages",
            DataKind::InboxEntries => "inbox entries",
            DataKind::PushRegistrations => "push registrations",
            DataKind::Uploads => "uploads",
        }
    }

    pub fn of(record: &Record) -> DataKind {
        match record {
            Record::Data(_, data) => DataKind::of_data(data),
            Record::Domain(_) => DataKind::Domains,
            Record::Account(_) => DataKind::Accounts,
            Record::Room(_) => DataKind::Rooms,
            Record::Node(_) => DataKind::Nodes,
            Record::NodeItem(_) => DataKind::NodeItems,
            Record::Upload(_) => DataKind::Uploads,
            Record::SharedGroup(_) => DataKind::SharedGroupMembers,
        }
    }

    pub fn of_data(data: &AccountData) -> DataKind {
        match data {
            AccountData::Ban(_) => DataKind::Bans,
            AccountData::Contact(_) => DataKind::Contacts,
            AccountData::SubscriptionRequest(_) => DataKind::SubscriptionRequests,
            AccountData::Blocked(_) => DataKind::BlockedJids,
            AccountData::PrivacyList { .. } => DataKind::PrivacyLists,
            AccountData::VCard(_) => DataKind::Vcards,
            AccountData::PrivateXml(_) => DataKind::PrivateElements,
            AccountData::LastLogout(..) => DataKind::LastLogouts,
            AccountData::ArchivePreferences { .. } => DataKind::ArchivePreferences,
            AccountData::OfflineMessage(..) => DataKind::OfflineMessages,
            AccountData::Push(_) => DataKind::PushRegistrations,
            AccountData::Inbox(_) => DataKind::InboxEntries,
            AccountData::BlockedLightRoom(_) | AccountData::BlockedLightUser(_) => {
                DataKind::LightBlocks
            }
        }
    }
}
