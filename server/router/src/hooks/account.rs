//! The hooks for the creation and removal of an account.

use std::sync::Arc;

use meerkat_storage::StoreFut;
use xmpp_core::BareJid;

use crate::Router;

/// Learns of new accounts, however they are created.
pub trait OnAccountCreation: Send + Sync {
    /// Called on the node that has created the account.
    fn on_account_created(&self, account: &BareJid);
}

/// Deletes data held outside an account's own rows, so that a new account with the same name does
/// not inherit it.
pub trait OnAccountRemoval: Send + Sync {
    /// Called before the account is removed, and before a user registers a name, which has no
    /// account then. An error aborts the removal or the registration.
    fn on_account_removal<'a>(
        &'a self,
        account: &'a BareJid,
        router: &'a Arc<Router>,
    ) -> StoreFut<'a, ()>;

    /// Called after the account has been removed.
    fn on_account_removed(&self, _account: &BareJid, _router: &Arc<Router>) {}
}
