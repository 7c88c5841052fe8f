//! Iteration over the accounts of a domain, one page at a time.

use xmpp_core::BareJid;

use crate::{Account, Store, StoreError};

/// The number of accounts read from the store per query.
const PAGE_SIZE: usize = 200;

/// An asynchronous iterator over the accounts of a domain, ordered by JID.
pub struct AccountPager<'a> {
    store: &'a dyn Store,
    domain: &'a str,
    page: std::vec::IntoIter<Account>,
    /// The iteration continues after this account.
    pub last: Option<BareJid>,
}

impl<'a> AccountPager<'a> {
    /// Creates a pager that starts at the first account of `domain`.
    pub fn new(store: &'a dyn Store, domain: &'a str) -> AccountPager<'a> {
        AccountPager {
            store,
            domain,
            page: Vec::new().into_iter(),
            last: None,
        }
    }

    /// Returns the next account, or `None` after the last one.
    pub async fn next(&mut self) -> Result<Option<Account>, StoreError> {
        if self.page.len() == 0 {
            let page = self
                .store
                .accounts(self.domain, self.last.as_ref(), PAGE_SIZE)
                .await?;
            self.page = page.into_iter();
        }
        let next = self.page.next();
        if let Some(account) = &next {
            self.last = Some(account.jid.clone());
        }
        Ok(next)
    }
}
