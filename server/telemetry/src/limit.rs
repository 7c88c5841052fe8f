//! The limits whose violations are counted, named after their configuration keys.

use meerkat_config::words;
use xmpp_core::Exceeded;

use crate::labels::label;

words! {
    /// A limit. Its name is the last part of its configuration key.
    pub enum LimitKind {
        // limits
        MemoryBytes = "memory_bytes",
        Connections = "connections",
        ConnectionsPerAddress = "connections_per_address",
        UnauthenticatedSeconds = "unauthenticated_seconds",
        UnauthenticatedBytes = "unauthenticated_bytes",
        StanzaBytes = "stanza_bytes",
        StanzaElements = "stanza_elements",
        StanzaDepth = "stanza_depth",
        StanzaAttributes = "stanza_attributes",
        /// Throttles the session instead of rejecting anything.
        BytesPerSecond = "bytes_per_second",
        SessionsPerAccount = "sessions_per_account",
        MailboxStanzas = "mailbox_stanzas",
        MailboxBytes = "mailbox_bytes",
        UnacknowledgedStanzas = "unacknowledged_stanzas",
        UnacknowledgedBytes = "unacknowledged_bytes",
        /// Pauses reading until the next commit instead of rejecting anything.
        PendingCommitStanzas = "pending_commit_stanzas",
        PendingCommitBytes = "pending_commit_bytes",
        DirectedPresences = "directed_presences",
        RosterItems = "roster_items",
        RosterItemGroups = "roster_item_groups",
        RosterNameBytes = "roster_name_bytes",
        SubscriptionRequests = "subscription_requests",
        BlockListItems = "block_list_items",
        OfflineMessages = "offline_messages",
        VcardBytes = "vcard_bytes",
        PrivateBytes = "private_bytes",
        PrivateElements = "private_elements",
        /// The open-file limit of the process, which has no key.
        OpenFiles = "open_files",
        // listen.c2s, listen.http
        MaxConnections = "max_connections",
        /// Delays the connection instead of rejecting it.
        ConnectionsPerSecond = "connections_per_second",
        // auth
        AttemptsPerStream = "attempts_per_stream",
        FailedLoginsPerAddress = "failed_logins_per_address",
        FailedLoginsPerAccount = "failed_logins_per_account",
        HashingQueue = "hashing_queue",
        // c2s
        WriteTimeoutSeconds = "write_timeout_seconds",
        PingTimeoutSeconds = "ping_timeout_seconds",
        // s2s
        WaitingMessages = "waiting_messages",
        UnsavedStanzas = "unsaved_stanzas",
        UnsavedBytes = "unsaved_bytes",
        NewDomainsPerHour = "new_domains_per_hour",
        Pairs = "pairs",
        Streams = "streams",
        Connecting = "connecting",
        // storage
        WaitingWrites = "waiting_writes",
        WaitingBytes = "waiting_bytes",
        // outbox
        MaxBytes = "max_bytes",
        // modules
        RegistrationsPerAddress = "registrations_per_address",
        Contacts = "contacts",
        FirstContactsPerHour = "first_contacts_per_hour",
        NewAccountContactsPerDay = "new_account_contacts_per_day",
        PendingQueries = "pending_queries",
        QueriesPerMinute = "queries_per_minute",
        SearchesPerMinute = "searches_per_minute",
        MaxFileBytes = "max_file_bytes",
        FilesPerDay = "files_per_day",
        BytesPerDay = "bytes_per_day",
        TotalBytes = "total_bytes",
        RoomsPerDay = "rooms_per_day",
        RoomsPerSession = "rooms_per_session",
        Occupants = "occupants",
        Affiliations = "affiliations",
        CatchUp = "catch_up",
        MessageBytes = "message_bytes",
        MessagesPerSecond = "messages_per_second",
        InvitationsPerMinute = "invitations_per_minute",
        NodesPerAccount = "nodes_per_account",
        BytesPerAccount = "bytes_per_account",
        ItemBytes = "item_bytes",
        Subscribers = "subscribers",
        PublishesPerSecond = "publishes_per_second",
        Due = "due",
        Sessions = "sessions",
        StreamsPerAccount = "streams_per_account",
    }
}

label!(LimitKind, "bound", LimitKind::ALL, LimitKind::as_str);

impl From<Exceeded> for LimitKind {
    fn from(exceeded: Exceeded) -> LimitKind {
        match exceeded {
            Exceeded::Bytes => LimitKind::StanzaBytes,
            Exceeded::Elements => LimitKind::StanzaElements,
            Exceeded::Depth => LimitKind::StanzaDepth,
            Exceeded::Attributes => LimitKind::StanzaAttributes,
            Exceeded::Logins => LimitKind::AttemptsPerStream,
        }
    }
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use meerkat_config::reference_toml;

    use super::*;

    fn keys(section: &str) -> Vec<String> {
        let reference = reference_toml();
        let lines = reference
            .lines()
            .skip_while(|line| *line != format!("[{section}]"))
            .skip(1);
        let lines = lines.take_while(|line| !line.starts_with('['));
        lines
            .filter(|line| !line.starts_with('#'))
            .filter_map(|line| line.split_once(" = "))
            .map(|pair| pair.0.to_owned())
            .collect()
    }

    #[test]
    fn every_configured_limit_has_a_label() {
        let limits = keys("limits");
        assert!(limits.len() > 20);
        for key in limits {
            // The burst size is part of the rate limit.
            assert!(
                key == "burst_bytes" || key.parse::<LimitKind>().is_ok(),
                "no limit label is named {key}"
            );
        }
    }

    /// Appends the source code below a directory to `text`, without its tests.
    fn code(folder: &Path, text: &mut String) {
        for entry in std::fs::read_dir(folder).expect("a directory").flatten() {
            let path = entry.path();
            if path.file_stem().is_some_and(|name| name == "tests") {
                continue;
            }
            if path.is_dir() {
                code(&path, text);
            } else {
                let file = std::fs::read_to_string(&path).expect("a source file");
                let mut parts = file.split("#[cfg(test)]\nmod tests {");
                text.push_str(parts.next().unwrap_or_default());
            }
        }
    }

    /// A limit that is never counted is probably not enforced.
    #[test]
    fn every_limit_is_counted_somewhere() {
        let mut text = String::new();
        code(
            &meerkat_base::testing::workspace().join("server"),
            &mut text,
        );
        for limit in LimitKind::ALL {
            assert!(
                text.contains(&format!("::{limit:?}")),
                "{limit} is not counted"
            );
        }
    }

    #[test]
    fn every_limit_label_is_a_configuration_key() {
        let reference = reference_toml();
        for limit in LimitKind::ALL
            .iter()
            .filter(|limit| **limit != LimitKind::OpenFiles)
        {
            // A key without a fixed default is a comment in the file.
            let is_key = |line: &str| {
                line.trim_start_matches('#').split(" = ").next() == Some(limit.as_str())
            };
            assert!(reference.lines().any(is_key), "no key is named {limit}");
        }
    }
}
