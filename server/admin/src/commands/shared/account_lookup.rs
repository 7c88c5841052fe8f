//! Finds the account that a command names. An account of an external authentication backend has no
//! row before its first use, so a missing row does not mean a missing account.

use meerkat_services::accounts::external::IfUnverifiable;
use meerkat_storage::Account;
use xmpp_core::{BareJid, Jid, Kind};

use crate::{Admin, Refusal};

/// Reads an account, and queries the authentication backend if it has no row. An outage of the
/// backend is an error. An account that is out of the caller's reach does not exist.
pub(crate) async fn find(admin: &Admin, jid: &BareJid) -> Result<Option<Account>, Refusal> {
    if !admin.may_see(&jid.jid()) {
        return Ok(None);
    }
    let directory = &admin.node.directory;
    match directory.find(jid).await? {
        None if query_backend(admin, jid, IfUnverifiable::Skip).await? => {
            Ok(directory.find(jid).await?)
        }
        found => Ok(found),
    }
}

/// Creates the missing row of an external account, before a command stores or sends something for
/// it. Any other JID is ignored. Commands that read or delete must not call this, because with JWT
/// it accepts every name.
pub(crate) async fn provision(admin: &Admin, jid: &Jid) -> Result<(), Refusal> {
    if !may_query_backend(admin, jid) {
        return Ok(());
    }
    let (router, bare) = (&admin.node.router, jid.bare());
    let cached = router.accounts().find_recipient(&bare, Kind::Message);
    if cached.get().await?.is_none() {
        query_backend(admin, &bare, IfUnverifiable::Create).await?;
    }
    Ok(())
}

/// Returns whether an account without a row exists in its backend, and then creates the row.
///
/// The row has no credentials, so it gives the caller no control of an account in `general.admins`.
pub(crate) async fn query_backend(
    admin: &Admin,
    jid: &BareJid,
    unverifiable: IfUnverifiable,
) -> Result<bool, Refusal> {
    if !may_query_backend(admin, &jid.jid()) {
        return Ok(false);
    }
    // A recipient may be in any domain, but a caller must not invent accounts of another customer.
    let unverifiable = match &admin.caller_domains {
        Some(domains) if !domains.iter().any(|own| own == jid.domain()) => IfUnverifiable::Skip,
        _ => unverifiable,
    };
    // The box keeps this rare path out of the future of `sendMessage`.
    Ok(Box::pin(admin.node.directory.provision(jid, unverifiable)).await?)
}

/// A user's stanzas get only the router's lookup, as those of its client do.
fn may_query_backend(admin: &Admin, jid: &Jid) -> bool {
    let directory = &admin.node.directory;
    directory.has_external()
        && directory.is_external(&jid.bare())
        && admin.user.is_none()
        && jid.local().is_some()
        && admin.node.router.is_served(jid.domain())
        && admin.may_see(jid)
}
