//! `[limits]`: resource limits that do not belong to a single module.

use crate::Limit;

/// The value of `limits.memory_bytes`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum MemoryBudget {
    /// The memory limit of the process's cgroup, if it has one.
    Auto,
    /// No budget.
    None,
    /// A limit on the resident set size.
    Bytes(u64),
}

settings! {
    /// Resource limits.
    pub struct Limits {
        /// The memory budget of the process, near which the server sheds load. "auto" uses the
        /// memory limit of its cgroup (a container's limit, or systemd's MemoryMax or MemoryHigh),
        /// and no budget if there is none. The lowest of nested limits applies, less what other
        /// processes and tmpfs use of it. Kernel memory counts against it, and with version 2 of
        /// cgroups so do socket buffers; the page cache does not. A number limits the resident set
        /// size, and "none" disables the budget. See docs/operate/overload.md.
        now memory_bytes: MemoryBudget = MemoryBudget::Auto, in 1 << 20..=1 << 50;
        /// The maximum number of concurrent connections.
        now connections: u32 = 100_000, in 1..=100_000_000;
        /// The maximum number of concurrent connections from one IP address, or "none".
        now connections_per_address: Limit = Limit::AtMost(1_000), in 1..=100_000_000;
        /// The time that a connection has to complete the TLS handshake, authenticate and bind a
        /// resource.
        new unauthenticated_seconds: u32 = 60, in 1..=3_600;
        /// The maximum amount of data that a connection may send before it has authenticated and
        /// bound a resource.
        new unauthenticated_bytes: u32 = 65_536, in 10_000..=16_777_216;
        /// The maximum size of a stanza. RFC 6120 section 13.12 requires at least 10,000 bytes.
        new stanza_bytes: u32 = 262_144, in 10_000..=16_777_216;
        /// The maximum number of elements in a stanza, including the stanza element.
        new stanza_elements: u32 = 10_000, in 16..=1_000_000;
        /// The maximum nesting depth of elements in a stanza.
        new stanza_depth: u32 = 100, in 8..=1_000;
        /// The maximum number of attributes of an element.
        new stanza_attributes: u32 = 100, in 16..=1_024;
        /// The rate limit for data from one session, or "none". A session that exceeds it is
        /// throttled.
        new bytes_per_second: Limit = Limit::AtMost(1 << 20), in 1_000..=1 << 40;
        /// The burst size for `bytes_per_second`: the amount that a session may send at once after
        /// being idle.
        new burst_bytes: u64 = 4 << 20, in 10_000..=1 << 40;
        /// The maximum number of sessions per account. At the limit, a new session replaces the
        /// oldest session that is awaiting resumption.
        new sessions_per_account: u32 = 10, in 1..=10_000;
        /// The maximum number of stanzas in a session's mailbox, its queue of stanzas to write. A
        /// session that exceeds it is closed.
        new mailbox_stanzas: u32 = 4_096, in 64..=1_000_000;
        /// The maximum total size of the stanzas in a session's mailbox.
        new mailbox_bytes: u32 = 1 << 20, in 65_536..=1 << 30;
        /// The maximum number of unacknowledged stanzas per session with Stream Management
        /// (XEP-0198), including those held for a disconnected client. Further stanzas stay in the
        /// mailbox.
        new unacknowledged_stanzas: u32 = 4_096, in 64..=1_000_000;
        /// The maximum total size of a session's unacknowledged stanzas.
        new unacknowledged_bytes: u32 = 1 << 20, in 65_536..=1 << 30;
        /// The maximum number of stanzas from one session that await a database commit. At the
        /// limit, the server pauses reading from the session.
        new pending_commit_stanzas: u32 = 64, in 1..=65_536;
        /// The maximum total size of the stanzas from one session that await a database commit.
        new pending_commit_bytes: u32 = 256 << 10, in 1..=1 << 30;
        /// The maximum number of JIDs to which a session may have sent directed presence.
        now directed_presences: u32 = 1_000, in 1..=1_000_000;
        /// The maximum number of items in a roster.
        now roster_items: u32 = 5_000, in 1..=1_000_000;
        /// The maximum number of groups of a roster item.
        now roster_item_groups: u32 = 64, in 1..=10_000;
        /// The maximum length of the name of a roster item or group.
        now roster_name_bytes: u32 = 1_023, in 1..=65_536;
        /// The maximum number of pending incoming subscription requests per account.
        now subscription_requests: u32 = 1_000, in 1..=1_000_000;
        /// The maximum number of items in a block list.
        now block_list_items: u32 = 1_000, in 1..=1_000_000;
        /// The maximum number of offline messages per account. Receipts, markers and reactions
        /// have a second quota of this size. Senders of further messages get an error.
        now offline_messages: u32 = 1_000, in 1..=10_000_000;
        /// The maximum size of an account's vCard.
        now vcard_bytes: u32 = 256 << 10, in 1_024..=16 << 20;
        /// The maximum size of one element in private XML storage.
        now private_bytes: u32 = 64 << 10, in 1_024..=16 << 20;
        /// The maximum number of elements in an account's private XML storage.
        now private_elements: u32 = 128, in 1..=100_000;
    }
}

impl Limits {
    /// Returns the limits for XML from a client or from the caller of a command.
    pub fn xml(&self) -> xmpp_core::Limits {
        xmpp_core::Limits {
            stanza_bytes: self.stanza_bytes as usize,
            elements: self.stanza_elements as usize,
            depth: self.stanza_depth as usize,
            attributes: self.stanza_attributes as usize,
            ..xmpp_core::Limits::default()
        }
    }
}
