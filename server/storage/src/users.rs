//! Accounts and their credentials.

use meerkat_base::time::Millis;
use xmpp_core::BareJid;
use xmpp_core::sasl::ScramSecret;

use crate::routing::{RoutingRecord, WithRoster};
use crate::wrapper::store_trait;
use crate::{AccountNumber, StoreFut};

/// A stored account.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Account {
    /// The internal id.
    pub number: AccountNumber,
    /// The account's JID.
    pub jid: BareJid,
    /// The creation time.
    pub created: Millis,
    /// The reason for the ban, if an operator has banned the account.
    pub banned: Option<String>,
}

/// The data needed to authenticate a password login.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Secrets {
    /// The SCRAM credentials, one per hash function.
    pub by_hash: Vec<ScramSecret>,
    /// True if an operator has banned the account.
    pub banned: bool,
}

store_trait! {
    /// Read access to accounts and their credentials.
    #[wrapper(WrapUsers)]
    pub trait Users {
        /// Returns the account, or `None` if it does not exist.
        #[forward(Tables)]
        fn account<'a>(&'a self, jid: &'a BareJid) -> StoreFut<'a, Option<Account>>;
        /// Returns the account data that routing needs, or `None` if the account does not exist.
        #[forward(Tables)]
        fn routing_record<'a>(
            &'a self,
            jid: &'a BareJid,
            with_roster: WithRoster,
        ) -> StoreFut<'a, Option<RoutingRecord>>;
        /// Returns the account's credentials, or `None` if it does not exist. Both cases take equally
        /// long, so that login timing does not reveal which accounts exist (RFC 5802 section 9).
        #[forward(Tables)]
        fn secrets<'a>(&'a self, jid: &'a BareJid) -> StoreFut<'a, Option<Secrets>>;
        /// Returns the same as [`Users::secrets`], but may answer from memory. Its timing therefore
        /// reveals whether the account exists.
        #[forward(Tables)]
        fn cached_secrets<'a>(&'a self, jid: &'a BareJid) -> StoreFut<'a, Option<Secrets>> {
            self.secrets(jid)
        };
        /// Returns the accounts of a domain ordered by JID, starting after `after`.
        #[forward(Tables)]
        fn accounts<'a>(
            &'a self,
            domain: &'a str,
            after: Option<&'a BareJid>,
            limit: usize,
        ) -> StoreFut<'a, Vec<Account>>;
        /// Returns the number of accounts in a domain.
        #[forward(Tables)]
        fn count_accounts<'a>(&'a self, domain: &'a str) -> StoreFut<'a, u64>;
        /// Returns the time at which the account's last session ended, and its last status text
        /// (XEP-0012).
        #[forward(Tables)]
        fn last_logout<'a>(&'a self, owner: AccountNumber) -> StoreFut<'a, Option<(Millis, String)>>;
        /// Returns the times of [`Users::last_logout`] for many accounts in a single read, in any
        /// order. Accounts without a logout are omitted. `owners` must have no duplicates.
        #[forward(Tables)]
        fn logout_times<'a>(
            &'a self,
            owners: &'a [AccountNumber],
        ) -> StoreFut<'a, Vec<(AccountNumber, Millis)>>;
    }
}
