//! The addresses from which accounts have recently logged in.
//!
//! Only these may have credentials looked up in the store's cache. The faster answer would reveal
//! to a stranger that the account exists (delivery: no-account-probing).

use std::net::IpAddr;

use ahash::{HashSet, RandomState};
use parking_lot::Mutex;
use xmpp_core::BareJid;

/// All logins are forgotten when there are this many.
const MAX_LOGINS: usize = 16_384;

#[derive(Default)]
pub struct KnownClients {
    hasher: RandomState,
    /// Keyed hashes of an address and an account.
    logins: Mutex<HashSet<u64>>,
}

impl KnownClients {
    pub fn record_login(&self, address: IpAddr, account: &BareJid) {
        let mut logins = self.logins.lock();
        if logins.len() >= MAX_LOGINS {
            logins.clear();
        }
        logins.insert(self.hasher.hash_one((address, account)));
    }

    pub fn has_logged_in(&self, address: IpAddr, account: &BareJid) -> bool {
        let hash = self.hasher.hash_one((address, account));
        self.logins.lock().contains(&hash)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_login_is_known_only_for_its_address_and_account() {
        let jid = |text| BareJid::parse(text).expect("a JID");
        let (home, elsewhere) = (IpAddr::from([192, 0, 2, 1]), IpAddr::from([192, 0, 2, 2]));
        let known = KnownClients::default();
        known.record_login(home, &jid("romeo@example.com"));
        assert!(known.has_logged_in(home, &jid("romeo@example.com")));
        assert!(!known.has_logged_in(elsewhere, &jid("romeo@example.com")));
        assert!(!known.has_logged_in(home, &jid("juliet@example.com")));
    }
}
