//! Names that a user cannot choose: those of administrators, reserved ones, those of
//! deleted accounts, and those that the configured patterns exclude. An operator can still assign
//! them.
//!
//! A deleted name leaves a *tombstone*: an item with a hash of the JID as its key, and the time of
//! the deletion as its value.

use meerkat_base::time::{DAY, Millis};
use meerkat_config::{AuthBackend, Config};
use meerkat_router::Router;
use meerkat_router::shared::Table;
use meerkat_storage::StoreError;
use sha2::{Digest, Sha256};
use xmpp_core::{BareJid, StanzaError};

static TOMBSTONES: Table<Millis> = Table::new("names", "deleted name");
/// The deleted names that other servers may know. These cannot tell the next holder from the former
/// one, so the names never expire. See [`shard`].
static FEDERATED: Table<()> = Table::new("names", "federated name");
/// Like tombstones, for client certificates and JWTs. They never expire, because those need not.
static DELETIONS: Table<Millis> = Table::new("names", "credential cutoff");
/// The time in a tombstone that never expires. A provider's user keeps the name after the account
/// is deleted, and the provider can give it to another user at any time.
const PERMANENT: Millis = Millis::MAX;

/// Returns true if only an operator may assign this name.
pub(crate) async fn is_withheld(
    router: &Router,
    config: &Config,
    jid: &BareJid,
) -> Result<bool, StoreError> {
    let settings = &config.modules.register;
    let is_listed = (settings.reserved_jids(jid.domain()).flatten()).any(|it| it == *jid);
    let has_provider = config.uses_single_sign_on(jid);
    if config.general.admins.contains(jid) || is_listed {
        return Ok(true);
    }
    let (table, key) = shard(&FEDERATED, jid);
    if table.read(router.store(), &key).await?.is_some() {
        return Ok(true);
    }
    let federates = config.federates(jid.domain());
    if settings.keep_deleted_days == 0 && !has_provider && !federates {
        return Ok(false);
    }
    let deleted = TOMBSTONES.read(router.store(), &key).await?;
    Ok(deleted.is_some_and(|deleted| federates || is_kept(deleted, config, router.now())))
}

/// Checks a name that a user has chosen against `modules.register.name_patterns`. Unlike a withheld
/// name, it reveals no account, so the error can give the reason.
pub fn check_patterns(config: &Config, jid: &BareJid) -> Result<(), StanzaError> {
    let patterns = &config.modules.register.name_patterns;
    if patterns.allows(jid.local().unwrap_or_default()) {
        return Ok(());
    }
    let why = "this server does not allow that username; choose another one";
    Err(StanzaError::not_acceptable().with_text(why))
}

/// Stores the tombstone of an account that is about to be deleted, if the configuration keeps them.
pub(super) async fn keep_deleted(
    router: &Router,
    config: &Config,
    jid: &BareJid,
) -> Result<(), StoreError> {
    let store = router.store();
    let is_permanent = config.uses_single_sign_on(jid);
    let is_wanted = is_permanent || config.modules.register.keep_deleted_days > 0;
    let federates = config.federates(jid.domain());
    if !(is_wanted || federates) || store.account(jid).await?.is_none() {
        return Ok(());
    }
    if federates {
        let (table, key) = shard(&FEDERATED, jid);
        table.replace(router, &key, Some(&())).await?;
    }
    if !is_wanted {
        return Ok(());
    }
    let time = if is_permanent {
        PERMANENT
    } else {
        router.now()
    };
    match TOMBSTONES.replace(router, &key_of(jid), Some(&time)).await {
        // A user's data must be erasable, however many others have left before.
        Err(error @ StoreError::Full(_)) => {
            tracing::warn!(%jid, %error, "failed to reserve a deleted name");
            Ok(())
        }
        stored => stored.map(drop),
    }
}

/// Records the deletion of an account that may have client certificates or JWTs, which would
/// otherwise log in to the name's next account.
pub(super) async fn end_signed_credentials(
    router: &Router,
    config: &Config,
    jid: &BareJid,
) -> Result<(), StoreError> {
    let may_have_any = config.account_backend(jid) == AuthBackend::Jwt
        || (config.auth.certificates.ca.is_some() && !config.allows_anonymous(jid.domain()));
    if may_have_any && router.store().account(jid).await?.is_some() {
        let ((table, key), now) = (shard(&DELETIONS, jid), router.now());
        table.replace(router, &key, Some(&now)).await?;
    }
    Ok(())
}

/// Returns the time at which the name's previous account was deleted, if it is known.
pub(crate) async fn last_deletion(
    router: &Router,
    jid: &BareJid,
) -> Result<Option<Millis>, StoreError> {
    let (store, (table, key)) = (router.store(), shard(&DELETIONS, jid));
    let tombstone = TOMBSTONES.read(store, &key).await?;
    let recorded = table.read(store, &key).await?;
    Ok(recorded.max(tombstone.filter(|time| *time != PERMANENT)))
}

/// Deletes the tombstones that are older than `modules.register.keep_deleted_days`.
pub async fn remove_expired_tombstones(
    router: &Router,
    config: &Config,
    now: Millis,
) -> Result<(), StoreError> {
    // A hash does not show its domain, and may be all that reserves a federated name.
    if (config.general.hosts.iter()).any(|host| config.federates(host.as_str())) {
        return Ok(());
    }
    for (key, deleted) in TOMBSTONES.read_all(router.store()).await? {
        if !is_kept(deleted, config, now) {
            // The name may have been deleted again since the read.
            let remove = |stored: &mut Option<Millis>| stored.take_if(|time| *time == deleted);
            TOMBSTONES.update(router, &key, remove).await?;
        }
    }
    Ok(())
}

fn is_kept(deleted: Millis, config: &Config, now: Millis) -> bool {
    let days = Millis::from(config.modules.register.keep_deleted_days);
    deleted == PERMANENT || now.saturating_sub(deleted) < days * DAY
}

/// Returns the partition and the key for a name. A write measures its whole partition, so one for
/// all names would become slow, and then full.
pub(super) fn shard<T>(table: &Table<T>, jid: &BareJid) -> (Table<T>, String) {
    let key = key_of(jid);
    (table.partition(&key[..2]), key)
}

fn key_of(jid: &BareJid) -> String {
    hex::encode(&Sha256::digest(jid.as_str())[..16])
}
