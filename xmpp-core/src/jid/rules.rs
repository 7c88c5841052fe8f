//! The rules for localparts and resources that are not ASCII.

use std::sync::atomic::{AtomicUsize, Ordering};

use super::precis::Unicode;

/// The number of [`LegacyAddresses`] that exist.
static LEGACY: AtomicUsize = AtomicUsize::new(0);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Rules {
    /// For a name that is created here: PRECIS.
    New,
    /// For an address that may be another server's: PRECIS, and a part that it rejects is kept as it is.
    Received,
    /// As `Received`, whether or not [`LegacyAddresses`] exists.
    Stored,
}

/// While a value of this type exists, this process accepts only addresses that are valid by PRECIS with Unicode 6.3.
///
/// Earlier releases cannot read any other address, so none may reach their database or their cluster during an upgrade.
/// The switch is global because addresses are parsed from input in every module, and one that was missed would leave a
/// record that those releases cannot load. [`Jid::parse_stored`](super::Jid::parse_stored) is exempt: nodes do not learn of
/// the end of an upgrade at the same instant.
#[derive(Debug)]
pub struct LegacyAddresses(());

impl LegacyAddresses {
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
        match self == Rules::Stored || LEGACY.load(Ordering::Relaxed) == 0 {
            true => Unicode::Current,
            false => Unicode::V6_3,
        }
    }

    pub fn keeps_foreign_parts(self) -> bool {
        self != Rules::New && self.unicode() == Unicode::Current
    }
}
