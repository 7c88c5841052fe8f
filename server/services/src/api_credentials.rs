//! The links and tokens that a caller of the HTTP API has created, which end with its credential.

use std::collections::BTreeMap;

use meerkat_config::{AdminRole, Config};
use meerkat_router::Router;
use meerkat_storage::invites::{ApiCredential, Invite};
use meerkat_storage::{Store, StoreError};
use parking_lot::Mutex;
use xmpp_core::sasl::{MIN_ITERATIONS, ScramHash, ScramSecret};

use crate::admin_tokens::{self, StoredToken, TOKENS};
use crate::invites::{INVITES, Invites};

/// The results of [`password_digest`]. Only a reload adds passwords.
static DIGESTS: Mutex<BTreeMap<String, String>> = Mutex::new(BTreeMap::new());

/// Identifies the password of a user in `[[admin.users]]`. The result is stored, so it is as hard to
/// guess from as SCRAM credentials.
pub fn password_digest(name: &str, password: &str) -> String {
    let key = admin_tokens::hash(&format!("{name}\0{password}"));
    if let Some(digest) = DIGESTS.lock().get(&key) {
        return digest.clone();
    }
    let secret = ScramSecret::derive(ScramHash::Sha256, &key, name.as_bytes(), MIN_ITERATIONS);
    let digest = hex::encode(secret.expect("hexadecimal is a valid password").stored_key);
    DIGESTS.lock().insert(key, digest.clone());
    digest
}

/// Returns false if the link's token is suspended, or its user can no longer create it.
pub(crate) async fn permits(
    link: &Invite,
    store: &dyn Store,
    config: &Config,
) -> Result<bool, StoreError> {
    Ok(match &link.credential {
        None => true,
        Some(ApiCredential::Token { name, hash, .. }) => {
            let token = TOKENS.read(store, name).await?;
            token.is_none_or(|token| !token.suspended || token.hash != *hash)
        }
        Some(ApiCredential::User { name, digest }) => config.admin.users.iter().any(|user| {
            user.name == *name
                && user.role != AdminRole::Monitor
                && (user.domain_names()).is_none_or(|own| own.contains(&link.domain))
                && password_digest(name, user.password.reveal()) == *digest
        }),
    })
}

/// The things that have ended with a token.
#[derive(Default)]
pub struct Derived {
    /// The number of invitations and reset links.
    pub links: u64,
    /// The names of the tokens.
    pub names: Vec<String>,
    /// The hashes of those tokens, and of the deleted one.
    pub hashes: Vec<String>,
}

/// Ends what a deleted token has created, and what those tokens have created in turn. Without a
/// `hash`, that is any earlier token with the name. The token with the hash `spared` stays.
pub async fn end_created_by(
    (name, hash): (&str, Option<String>),
    spared: Option<&str>,
    invites: &Invites,
    router: &Router,
) -> Result<Derived, StoreError> {
    let any_named = hash.is_none().then_some(name);
    let (mut hashes, mut links, mut names) = (Vec::from_iter(hash), 0, Vec::new());
    loop {
        let is_derived = |credential: &Option<ApiCredential>| {
            matches!(credential, Some(ApiCredential::Token { name, hash, .. })
                if hashes.contains(hash) || any_named == Some(name.as_str()))
        };
        links += invites.list(|it| is_derived(&it.credential)).await?.len() as u64;
        invites.remove(|_, it| is_derived(&it.credential)).await?;
        let mut tokens = TOKENS.read_all(router.store()).await?;
        tokens.retain(|_, it| is_derived(&it.credential) && spared != Some(it.hash.as_str()));
        if tokens.is_empty() {
            return Ok(Derived {
                links,
                names,
                hashes,
            });
        }
        for (name, token) in tokens {
            let delete = |stored: &mut Option<StoredToken>| {
                stored.take_if(|it| it.hash == token.hash);
            };
            TOKENS.update(router, &name, delete).await?;
            hashes.push(token.hash);
            names.push(name);
        }
    }
}

/// Makes `heir` the creator of what is left of the tokens with these hashes. Otherwise a leaked token
/// could hide its descendants by revoking the tokens between them.
pub async fn hand_over(
    hashes: &[String],
    heir: &ApiCredential,
    invites: &Invites,
    router: &Router,
) -> Result<(), StoreError> {
    let is_orphan = |credential: &Option<ApiCredential>| matches!(credential, Some(ApiCredential::Token { hash, .. }) if hashes.contains(hash));
    let adopt = |credential: &mut Option<ApiCredential>| {
        if is_orphan(credential) {
            *credential = Some(heir.clone());
        }
    };
    for (name, token) in TOKENS.read_all(router.store()).await? {
        if is_orphan(&token.credential) {
            let change = |stored: &mut Option<StoredToken>| {
                stored.iter_mut().for_each(|it| adopt(&mut it.credential));
            };
            TOKENS.update(router, &name, change).await?;
        }
    }
    for (id, _) in invites.list(|it| is_orphan(&it.credential)).await? {
        let change = |stored: &mut Option<Invite>| {
            stored.iter_mut().for_each(|it| adopt(&mut it.credential));
        };
        INVITES.update(router, &id, change).await?;
    }
    Ok(())
}
