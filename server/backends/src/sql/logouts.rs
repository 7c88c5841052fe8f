//! The accounts' last logout times, which both databases write in batches.

use std::collections::BTreeMap;

use meerkat_base::time::Millis;
use meerkat_storage::AccountNumber;

/// The number of logouts in a full batch.
pub const BATCH_SIZE: usize = 512;

/// The content of a `Write::SetLastLogout`.
pub struct Logout {
    /// The account.
    pub owner: AccountNumber,
    /// The time at which its last session ended.
    pub time: Millis,
    /// The status text of that session's last presence.
    pub status: String,
}

/// Returns the last logout of each account, ordered by account number.
pub fn latest(logouts: &[Logout]) -> Vec<&Logout> {
    let by_owner: BTreeMap<_, _> = logouts
        .iter()
        .map(|logout| (logout.owner, logout))
        .collect();
    by_owner.into_values().collect()
}
