//! Invitations (XEP-0401) and password reset links.

use std::sync::{Arc, Weak};
use std::time::Duration;

use arc_swap::ArcSwap;
use meerkat_base::random::random_id;
use meerkat_base::time::{DAY, Millis};
use meerkat_config::{AuthBackend, Config, Inviters};
use meerkat_router::shared::{Mirror, MirrorSource, Table};
use meerkat_router::{Router, stanza_error};
use meerkat_storage::invites::{ApiCredential, Invite, PasswordReset};
use meerkat_storage::subscription::SubscriptionType;
use meerkat_storage::{Account, RosterLimits, Store, StoreError, Write};
use serde_json::Value;
use sha2::{Digest, Sha256};
use xmpp_core::{BareJid, Stanza, StanzaError, Type, ns};

use crate::accounts::names;
use crate::api_credentials;
use crate::groups::GROUPS;
use crate::uploads::Uploads;

/// The invitations, by a hash of their token.
pub(crate) static INVITES: Table<Invite> = Table::new("invites", "invite");
const ANNOUNCE_TIMEOUT: Duration = Duration::from_secs(1);

/// The service that creates, checks and redeems invitations.
pub struct Invites {
    router: Weak<Router>,
    store: Arc<dyn Store>,
    config: Arc<ArcSwap<Config>>,
    uploads: Arc<Uploads>,
    /// The latest expiry time of any registration invitation.
    open_until: Mirror<Millis>,
}

/// The links of a new invitation.
pub struct InviteLink {
    /// The invitation's ID, which is not secret.
    pub id: String,
    /// The `xmpp:` URI.
    pub uri: String,
    /// The URL of the landing page, or `None` if there is no HTTP listener.
    pub page: Option<String>,
    /// The expiry time.
    pub expires: Millis,
}

impl Invites {
    /// Creates the service. `uploads` provides the base URL of the landing page.
    pub fn new(
        router: &Arc<Router>,
        config: Arc<ArcSwap<Config>>,
        uploads: Arc<Uploads>,
    ) -> Arc<Invites> {
        let invites = Arc::new(Invites {
            router: Arc::downgrade(router),
            store: router.shared_store(),
            config,
            uploads,
            open_until: Mirror::new("readInvites", ANNOUNCE_TIMEOUT),
        });
        invites.open_until.start(router, &invites);
        invites
    }

    /// Returns true if a registration invitation is open. Does not access the store.
    pub fn has_open_registration(&self, now: Millis) -> bool {
        **self.open_until.get() > now
    }

    /// Validates and stores an invitation. Its `expires` field is overwritten from the
    /// configuration.
    pub async fn create(&self, mut invite: Invite) -> Result<InviteLink, StanzaError> {
        let failed = |error: StoreError| stanza_error(&error);
        let router = self.router().map_err(failed)?;
        let config = self.config.load_full();
        self.check(&mut invite, &config, &router).await?;
        invite.expires = router.now() + Millis::from(config.modules.invites.days) * DAY;
        (invite.created, invite.total_uses) = (Some(router.now()), Some(invite.uses));
        self.insert(invite, &router).await
    }

    /// Checks that an account can get a password reset link.
    pub fn check_reset(&self, jid: &BareJid) -> Result<(), StanzaError> {
        let domain = jid.domain();
        let config = self.config.load_full();
        let reason = if !config.modules.invites.enabled {
            "modules.invites is not enabled".to_owned()
        } else if config.account_backend(jid) != AuthBackend::Internal {
            format!("the passwords of {domain} are managed by an external backend")
        } else {
            return Ok(());
        };
        Err(StanzaError::not_allowed().with_text(reason))
    }

    /// Creates a password reset link, which replaces the account's earlier one. `creator` is the
    /// administrator who has requested it from a client.
    pub async fn create_reset(
        &self,
        account: &Account,
        creator: Option<BareJid>,
        credential: Option<ApiCredential>,
    ) -> Result<InviteLink, StanzaError> {
        let failed = |error: StoreError| stanza_error(&error);
        let (router, jid) = (self.router().map_err(failed)?, &account.jid);
        self.check_reset(jid)?;
        let config = self.config.load_full();
        let reset = PasswordReset {
            account: account.number,
            salts: self.salts_of(jid).await.map_err(failed)?,
            is_admin: config.general.admins.contains(jid),
        };
        let link = Invite {
            domain: jid.domain().to_owned(),
            username: jid.local().map(str::to_owned),
            needs_admin: creator.is_some(),
            inviter: creator,
            credential,
            resets: Some(reset),
            expires: router.now() + Millis::from(config.modules.invites.reset_hours) * 3_600_000,
            uses: 1,
            total_uses: Some(1),
            created: Some(router.now()),
            ..Invite::default()
        };
        let removed = self.remove(|_, other| other.resets_password_of(jid)).await;
        removed.map_err(failed)?;
        self.insert(link, &router).await
    }

    /// Moves an open invitation to a new token, which ends with `credential`. Returns `None` if the
    /// invitation no longer exists.
    pub async fn replace(
        &self,
        id: &str,
        credential: Option<ApiCredential>,
    ) -> Result<Option<InviteLink>, StanzaError> {
        let failed = |error: StoreError| stanza_error(&error);
        let router = self.router().map_err(failed)?;
        // The old token ends first, so that neither a crash nor a race doubles the remaining uses.
        let take = |stored: &mut Option<Invite>| stored.take_if(|it| it.is_open(router.now()));
        match INVITES.update(&router, id, take).await.map_err(failed)? {
            Some(old) => (self.insert(Invite { credential, ..old }, &router).await).map(Some),
            None => Ok(None),
        }
    }

    async fn salts_of(&self, jid: &BareJid) -> Result<Vec<String>, StoreError> {
        let secrets = self.store.secrets(jid).await?;
        let all = secrets.iter().flat_map(|secrets| &secrets.by_hash);
        Ok(all.map(|secret| hex::encode(&secret.salt)).collect())
    }

    /// Returns whether the account of a reset link is as it was, and may log in.
    async fn is_reset_valid(
        &self,
        link: &Invite,
        reset: &PasswordReset,
    ) -> Result<bool, StoreError> {
        let Ok(jid) = BareJid::new(link.username.as_deref(), &link.domain) else {
            return Ok(false);
        };
        let account = self.store.account(&jid).await?;
        let salts = self.salts_of(&jid).await?;
        let config = self.config.load();
        let admins = &config.general.admins;
        // A login can add credentials for the same password.
        let has_same_password =
            salts == reset.salts || salts.iter().any(|it| reset.salts.contains(it));
        Ok(has_same_password
            && account.is_some_and(|it| it.number == reset.account && it.banned.is_none())
            && (reset.is_admin || !admins.contains(&jid))
            && link.inviter.as_ref().is_none_or(|it| admins.contains(it)))
    }

    async fn insert(
        &self,
        mut invite: Invite,
        router: &Arc<Router>,
    ) -> Result<InviteLink, StanzaError> {
        let failed = |error: StoreError| stanza_error(&error);
        if let (Some(inviter), None) = (&invite.inviter, invite.inviter_number) {
            let inviter = self.store.account(inviter).await.map_err(failed)?;
            invite.inviter_number = inviter.map(|inviter| inviter.number);
        }
        let until = invite.credential.as_ref().and_then(ApiCredential::until);
        invite.expires = invite.expires.min(until.unwrap_or(Millis::MAX));
        let token = random_id();
        let id = id_of(&token);
        INVITES
            .replace(router, &id, Some(&invite))
            .await
            .map_err(failed)?;
        if invite.permits_registration() {
            self.open_until.announce().await;
        }
        let page = self.page_url(&invite.domain, &token);
        Ok(InviteLink {
            id,
            uri: invite.uri(&token),
            page,
            expires: invite.expires,
        })
    }

    /// Returns the URL of an invitation's web page, if the server has an HTTP listener.
    pub fn page_url(&self, domain: &str, token: &str) -> Option<String> {
        let base = self.uploads.http_url(domain)?;
        Some(format!("{base}/invite/#{token}"))
    }

    /// Validates an invitation and normalizes its username.
    async fn check(
        &self,
        invite: &mut Invite,
        config: &Config,
        router: &Router,
    ) -> Result<(), StanzaError> {
        let settings = &config.modules.invites;
        let domain = &invite.domain;
        let failed = |error: StoreError| stanza_error(&error);
        let is_counted = invite
            .inviter
            .as_ref()
            .is_some_and(|inviter| !config.general.admins.contains(inviter));
        let refuse = |reason: String| Err(StanzaError::not_allowed().with_text(reason));
        if !settings.enabled {
            return refuse("modules.invites is not enabled".to_owned());
        }
        if config.host(domain).is_none() {
            return refuse(format!("this server does not serve the domain {domain}"));
        }
        if invite.registers && config.auth_backend(domain) != AuthBackend::Internal {
            return refuse(format!(
                "the accounts of {domain} are managed by an external backend"
            ));
        }
        let is_own = |other: &Invite| is_counted && other.inviter == invite.inviter;
        let own = self.list(is_own).await.map_err(failed)?;
        if is_counted && own.len() >= settings.per_account as usize {
            return Err(StanzaError::resource_constraint_wait().with_text(format!(
                "an account has at most {} open invitations",
                settings.per_account
            )));
        }
        let Some(name) = &invite.username else {
            return Ok(());
        };
        let jid = BareJid::new(Some(name), domain).map_err(|_| {
            StanzaError::jid_malformed().with_text(format!("{name} is not a valid username"))
        })?;
        if !is_from_operator(invite, config) {
            names::check_patterns(config, &jid)?;
        }
        let reservations = self.list(|other| other.reserves(&jid)).await;
        if !reservations.map_err(failed)?.is_empty()
            || self.store.account(&jid).await.map_err(failed)?.is_some()
            || (!is_from_operator(invite, config)
                && names::is_withheld(router, config, &jid)
                    .await
                    .map_err(failed)?)
        {
            return Err(StanzaError::conflict().with_text(format!("{jid} is taken")));
        }
        invite.username = jid.local().map(str::to_owned);
        Ok(())
    }

    /// Returns the open invitation for a token, limited to what its creator may grant at present.
    pub async fn find(&self, token: &str) -> Result<Option<Invite>, StoreError> {
        let now = self.router()?.now();
        let invite = self.find_presented(token).await?;
        Ok(invite.filter(|invite| invite.is_open(now)))
    }

    /// Like [`Invites::find`], for a token that was accepted earlier on the same stream. The
    /// invitation may have expired (XEP-0445 section 4) or have been used up since.
    pub async fn find_presented(&self, token: &str) -> Result<Option<Invite>, StoreError> {
        self.find_by_id(&id_of(token)).await
    }

    /// Like [`Invites::find_presented`], by the invitation's ID.
    pub async fn find_by_id(&self, id: &str) -> Result<Option<Invite>, StoreError> {
        let router = self.router()?;
        let invite = INVITES.read(&*self.store, id).await?;
        let Some(mut invite) = invite.filter(|invite| router.is_served(&invite.domain)) else {
            return Ok(None);
        };
        if self.is_obsolete(&invite).await? {
            return Ok(None);
        }
        if let Some(reset) = &invite.resets
            && !self.is_reset_valid(&invite, reset).await?
        {
            return Ok(None);
        }
        let Some(inviter) = &invite.inviter else {
            return Ok(Some(invite));
        };
        let is_active = self.store.account(inviter).await?.is_some_and(|account| {
            account.banned.is_none()
                && invite
                    .inviter_number
                    .is_none_or(|number| number == account.number)
                && router.is_served(inviter.domain())
        });
        let config = self.config.load();
        let settings = &config.modules.invites;
        if !config.general.admins.contains(inviter) {
            invite.registers &= settings.who == Inviters::Everybody && !invite.needs_admin;
        }
        // The new account would be free of its inviter's limit.
        invite.registers &= config.general.admins.contains(inviter)
            || !router.is_limited_by_group(inviter.as_str());
        Ok((is_active && (invite.permits_registration() || invite.subscribes)).then_some(invite))
    }

    /// Returns whether the creator's credential has ended, the reserved name has an account by now,
    /// or one of the groups is gone. The new account would lack that group's reach level.
    async fn is_obsolete(&self, invite: &Invite) -> Result<bool, StoreError> {
        if !api_credentials::permits(invite, &*self.store, &self.config.load_full()).await? {
            return Ok(true);
        }
        if let (Some(name), None) = (&invite.username, &invite.resets)
            && let Ok(jid) = BareJid::new(Some(name), &invite.domain)
            && self.store.account(&jid).await?.is_some()
        {
            return Ok(true);
        }
        if invite.groups.is_empty() {
            return Ok(false);
        }
        let all = GROUPS.read(&*self.store, &invite.domain).await?;
        let (all, mut named) = (all.unwrap_or_default(), invite.groups.iter());
        Ok(named.any(|(name, id)| all.find(name, *id).is_none()))
    }

    /// Atomically consumes a use (`by` is -1) or restores one (`by` is 1). Returns false if no use
    /// was left.
    pub async fn change_uses(&self, token: &str, by: i32) -> Result<bool, StoreError> {
        let router = self.router()?;
        let change = |stored: &mut Option<Invite>| {
            let invite = stored.as_mut()?;
            invite.uses = invite.uses.checked_add_signed(by)?;
            Some(())
        };
        let changed = INVITES.update(&router, &id_of(token), change).await?;
        Ok(changed.is_some())
    }

    /// Returns true if an open invitation reserves this JID.
    pub async fn is_reserved(&self, jid: &BareJid) -> Result<bool, StoreError> {
        Ok(self.has_open_registration(self.router()?.now())
            && !self.list(|invite| invite.reserves(jid)).await?.is_empty())
    }

    /// Returns the selected invitations with their IDs, if they are open and not obsolete.
    pub async fn list(
        &self,
        is_selected: impl Fn(&Invite) -> bool,
    ) -> Result<Vec<(String, Invite)>, StoreError> {
        let (now, mut open) = (self.router()?.now(), Vec::new());
        for (id, invite) in INVITES.read_all(&*self.store).await? {
            if invite.is_open(now) && is_selected(&invite) && !self.is_obsolete(&invite).await? {
                open.push((id, invite));
            }
        }
        Ok(open)
    }

    /// Deletes the selected invitations and returns their number.
    pub async fn remove(
        &self,
        should_remove: impl Fn(&str, &Invite) -> bool,
    ) -> Result<usize, StoreError> {
        let mut expired = INVITES.read_all(&*self.store).await?;
        expired.retain(|id, invite| should_remove(id, invite));
        for id in expired.keys() {
            INVITES.remove(&*self.store, id).await?;
        }
        if expired.values().any(Invite::permits_registration) {
            self.open_until.announce().await;
        }
        Ok(expired.len())
    }

    fn router(&self) -> Result<Arc<Router>, StoreError> {
        self.router.upgrade().ok_or_else(StoreError::server_stopped)
    }

    /// Handles a subscription request with a token (XEP-0379): pre-approves it (RFC 6121
    /// section 3.4) and sends a request in return, if `may_ask_back` permits that.
    pub async fn approve(
        &self,
        request: &Stanza,
        may_ask_back: impl Future<Output = bool>,
        router: &Arc<Router>,
    ) -> Option<()> {
        let preauth = request.payload.get("preauth", ns::PREAUTH)?;
        let from = request.from.as_ref()?;
        let inviter = request.to.as_ref()?.bare();
        let token = preauth.attribute("token")?;
        self.find(token)
            .await
            .ok()?
            .filter(|invite| invite.subscribes && invite.inviter.as_ref() == Some(&inviter))?;
        router
            .accounts()
            .find(&inviter)
            .get()
            .await
            .ok()?
            .filter(|account| !account.blocks(from) && !account.shows_presence_to(&from.bare()))?;
        if self.change_uses(token, -1).await.ok()? {
            self.subscribe(SubscriptionType::Subscribed, &inviter, &from.bare(), router)
                .await;
            if may_ask_back.await {
                self.subscribe(SubscriptionType::Subscribe, &inviter, &from.bare(), router)
                    .await;
            }
        }
        Some(())
    }

    /// Requests or approves a subscription on behalf of a local account.
    pub async fn subscribe(
        &self,
        verb: SubscriptionType,
        from: &BareJid,
        to: &BareJid,
        router: &Arc<Router>,
    ) {
        let config = self.config.load_full();
        let mut request = Vec::new();
        // Only a request is stored. Without a stanza, the router generates the presence of the
        // verb's type.
        if verb == SubscriptionType::Subscribe {
            Stanza::presence(Type::Subscribe)
                .with_from(from.jid())
                .with_to(to.jid())
                .write(&mut request);
        }
        let write = Write::Subscribe {
            from_is_local: true,
            to_is_local: router.is_served(to.domain()),
            from: from.clone(),
            to: to.clone(),
            verb,
            stanza: request.into(),
            limits: RosterLimits {
                items: config.limits.roster_items,
                requests: config.limits.subscription_requests,
            },
        };
        if let Err(error) =
            Box::pin(router.change_rosters(&[from.clone(), to.clone()], write)).await
        {
            tracing::info!(%from, %to, %error, "failed to set up the subscription of an invitation");
        }
    }
}

impl MirrorSource<Millis> for Invites {
    async fn read_copy(self: Arc<Self>, _: &Arc<Router>, _: &Value) -> Result<Millis, StoreError> {
        let now = self.router()?.now();
        let all = INVITES.read_all(&*self.store).await?.into_values();
        let ends = all
            .filter(|invite| invite.is_open(now) && invite.permits_registration())
            .map(|it| it.expires);
        Ok(ends.max().unwrap_or_default())
    }
}

/// Returns true if an operator or a present administrator created the invitation. A name that it
/// reserves is then assigned by them, not chosen by a user.
pub fn is_from_operator(invite: &Invite, config: &Config) -> bool {
    let inviter = invite.inviter.as_ref();
    inviter.is_none_or(|inviter| config.general.admins.contains(inviter))
}

fn id_of(token: &str) -> String {
    hex::encode(&Sha256::digest(token)[..16])
}
