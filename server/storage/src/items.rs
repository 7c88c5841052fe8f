//! Key-value items, per account and shared.

use bytes::Bytes;
use xmpp_core::BareJid;

use crate::wrapper::store_trait;
use crate::{AccountNumber, StoreFut};

/// An item of an account, together with the other data needed for a token login.
#[derive(Debug, PartialEq, Eq)]
pub struct LoginItem {
    /// The internal id of the account.
    pub owner: AccountNumber,
    /// True if an operator has banned the account.
    pub banned: bool,
    /// The salts of the account's SCRAM credentials. They change with the password.
    pub salts: Vec<Vec<u8>>,
    /// The value of the item.
    pub value: Bytes,
}

store_trait! {
    /// Read access to key-value items, which are grouped into named collections.
    #[wrapper(WrapItems)]
    pub trait Items {
        /// Returns one value from a collection of an account, such as `private` or `vcard`.
        #[forward(Tables)]
        fn item<'a>(
            &'a self,
            owner: AccountNumber,
            collection: &'a str,
            key: &'a str,
        ) -> StoreFut<'a, Option<Bytes>>;
        /// Returns all keys and values in a collection of an account.
        #[forward(Tables)]
        fn items<'a>(
            &'a self,
            owner: AccountNumber,
            collection: &'a str,
        ) -> StoreFut<'a, Vec<(String, Bytes)>>;
        /// Like [`Items::items`], but returns only the items with these keys.
        #[forward(Tables)]
        fn items_with_keys<'a>(
            &'a self,
            owner: AccountNumber,
            collection: &'a str,
            keys: &'a [String],
        ) -> StoreFut<'a, Vec<(String, Bytes)>>;
        /// Returns the values in a collection of many accounts in a single read, in any order. `owners`
        /// must have no duplicates.
        #[forward(Tables)]
        fn values_of<'a>(
            &'a self,
            owners: &'a [AccountNumber],
            collection: &'a str,
        ) -> StoreFut<'a, Vec<(AccountNumber, Bytes)>>;
        /// Like [`Items::values_of`], but returns only the values with this key.
        #[forward(Tables)]
        fn item_of_each<'a>(
            &'a self,
            owners: &'a [AccountNumber],
            collection: &'a str,
            key: &'a str,
        ) -> StoreFut<'a, Vec<(AccountNumber, Bytes)>>;
        /// Like [`Items::values_of`], but returns the number of items in each non-empty collection.
        #[forward(Tables)]
        fn collection_lengths<'a>(
            &'a self,
            owners: &'a [AccountNumber],
            collection: &'a str,
        ) -> StoreFut<'a, Vec<(AccountNumber, u64)>>;
        /// Returns the names of the account's non-empty collections.
        #[forward(Tables)]
        fn collections<'a>(&'a self, owner: AccountNumber) -> StoreFut<'a, Vec<String>>;
        /// Returns an item and the account's login data in a single read, or `None` if the account or
        /// the item does not exist.
        #[forward(Tables)]
        fn login_item<'a>(
            &'a self,
            jid: &'a BareJid,
            collection: &'a str,
            key: &'a str,
        ) -> StoreFut<'a, Option<LoginItem>>;

        /// Returns the accounts that have an item in `collection`, ordered by account number.
        #[forward(Tables)]
        fn owners<'a>(
            &'a self,
            collection: &'a str,
            after: AccountNumber,
            limit: usize,
        ) -> StoreFut<'a, Vec<(AccountNumber, BareJid)>>;

        /// Returns a value that belongs to no account, such as verified entity capabilities, keyed by
        /// hash and `ver`.
        #[forward(Tables)]
        fn shared_item<'a>(&'a self, collection: &'a str, key: &'a str) -> StoreFut<'a, Option<Bytes>>;
    }
}
