//! The rules for localparts and resources that are not ASCII.

use std::sync::atomic::{AtomicUsize, Ordering};

use super::precis::Unicode;

/// The number of [`LegacyAddresses`] that exist.
static LEGACY: AtomicUsize = AtomicUsize::new(0);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Rules {
    /// For a name that is created here: PRECIS.
    New,
    /// For a JID that may belong to another server: PRECIS, but a rejected part is kept unchanged.
    Received,
    /// As `Received`, whether or not [`LegacyAddresses`] exists.
    Stored,
}

/// A guard that, while it exists, restricts this process to JIDs that are valid under PRECIS with
/// Unicode 6.3.
///
/// Earlier releases cannot read any other JID, so none may reach their database or their cluster
/// during an upgrade. The switch is global because every module parses JIDs from input, and missing
/// one would leave a record that those releases cannot load.
/// [`Jid::parse_stored`](super::Jid::parse_stored) is exempt, because nodes do not all observe the
/// end of an upgrade at the same instant.
#[derive(Debug)]
pub struct LegacyAddresses(());

impl LegacyAddresses {
    /// Enforces the restriction until the returned guard is dropped.
    #[must_use]
    pub fn enforce() -> LegacyAddresses {
        LEGACY.fetch_add(1, Ordering::Relaxed);
        LegacyAddresses(())
    }
}

impl Drop for LegacyAddresses {
    fn drop(&mut self) {
        LEGACY.fetch_sub(1, Ordering::Relaxed);
    }
}

impl Rules {
    pub fn unicode(self) -> Unicode {
        if self == Rules::Stored || LEGACY.load(Ordering::Relaxed) == 0 {
            Unicode::Current
        } else {
            Unicode::V6_3
        }
    }

    pub fn keeps_foreign_parts(self) -> bool {
        self != Rules::New && self.unicode() == Unicode::Current
    }
}
