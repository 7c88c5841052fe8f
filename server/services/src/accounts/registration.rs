//! Self-registration. Rights can be granted to a name that has no account, by mistake or for an
//! account that an operator creates later. A user who chooses that name must not get them.

use std::sync::Arc;

use meerkat_router::Router;
use meerkat_storage::subscription::SubscriptionType;
use meerkat_storage::{RosterLimits, StoreError, Write};
use xmpp_core::BareJid;
use xmpp_core::sasl::ScramSecret;

use super::{AccountError, AccountManager, AccountResult, Outsider, names};

/// The number of approvers that one read returns.
const APPROVERS_PAGE: usize = 256;

impl AccountManager {
    /// Creates an account from open registration.
    pub async fn register(&self, jid: &BareJid, password: &str) -> AccountResult {
        let secrets = self.prepare_chosen(jid, password).await?;
        self.insert_outsider(jid, secrets, false).await
    }

    /// Checks a name that its user has chosen, ends the rights that were granted to it, and derives
    /// the credentials. Bans and blocks stay. A withheld name gets the same error as a taken one.
    pub async fn prepare_chosen(
        &self,
        jid: &BareJid,
        password: &str,
    ) -> Result<Vec<ScramSecret>, AccountError> {
        let policy = self.check_new(jid).await?;
        self.check_not_withheld(jid).await?;
        let secrets = self.secrets(policy, password).await?;
        self.end_rights(jid).await?;
        Ok(secrets)
    }

    /// Creates an account that a user has invited. It is an outsider if that user is one.
    pub async fn insert_invited(
        &self,
        jid: &BareJid,
        secrets: Vec<ScramSecret>,
        inviter: &BareJid,
    ) -> AccountResult {
        let (router, days) = (
            self.router()?,
            self.config.load().modules.spam.new_account_days,
        );
        let inviter = self.find(inviter).await?;
        let inviter = inviter.ok_or_else(|| AccountError::Missing(jid.clone()))?;
        match Outsider::of(&router, &inviter).await? {
            Some(mark) => {
                let vouched = !mark.is_new(days, router.now());
                self.insert_outsider(jid, secrets, vouched).await
            }
            None => self.insert(jid, secrets).await,
        }
    }

    async fn insert_outsider(
        &self,
        jid: &BareJid,
        secrets: Vec<ScramSecret>,
        vouched: bool,
    ) -> AccountResult {
        let router = self.router()?;
        let registered = router.now();
        let mark = Outsider {
            registered,
            vouched,
        };
        mark.store(&router, jid).await?;
        self.insert_at(jid, secrets, registered).await
    }

    /// Creates the account of a user of an OpenID provider, who has no password.
    pub(crate) async fn register_external(&self, jid: &BareJid) -> AccountResult {
        if self.is_deleted_and_banned(jid).await? {
            return Err(AccountError::Banned(jid.clone()));
        }
        self.check_not_withheld(jid).await?;
        self.end_rights(jid).await?;
        self.insert(jid, Vec::new()).await
    }

    async fn check_not_withheld(&self, jid: &BareJid) -> AccountResult {
        if names::is_withheld(&*self.router()?, &self.config.load_full(), jid).await? {
            tracing::info!(%jid, "refused to register a reserved name");
            return Err(AccountError::Exists(jid.clone()));
        }
        Ok(())
    }

    async fn end_rights(&self, jid: &BareJid) -> AccountResult {
        let router = self.router()?;
        // The rights end after every check and before the account exists, so that no crash leaves
        // an account with them. Each step can take long enough for someone else to get the name.
        for hook in &router.modules().account_removal {
            self.check_unused(jid).await?;
            let cleared = hook.on_account_removal(jid, &router).await;
            cleared.map_err(AccountError::Store)?;
        }
        let cancelled = cancel_approvals(&router, jid).await;
        cancelled.map_err(AccountError::Store)
    }

    /// Cancels the approvals that outlast the deletion of an account, which follows only the
    /// account's own roster and keeps pre-approvals (RFC 6121 section 3.4).
    pub(super) async fn cancel_remaining_approvals(&self, router: &Arc<Router>, jid: &BareJid) {
        // The account is gone in any case, and a self-registration repeats this step.
        if let Err(error) = cancel_approvals(router, jid).await {
            tracing::warn!(%jid, %error, "failed to cancel the pre-approvals for a deleted account");
        }
    }
}

/// Cancels the presence subscriptions and pre-approvals that local accounts have granted to a name,
/// as long as it has no account. Their roster items stay.
async fn cancel_approvals(router: &Arc<Router>, jid: &BareJid) -> Result<(), StoreError> {
    loop {
        let approvers = router.store().approvers(jid, APPROVERS_PAGE).await?;
        for approver in &approvers {
            if router.store().account(jid).await?.is_some() {
                return Ok(());
            }
            let cancel = Write::Subscribe {
                from: approver.clone(),
                to: jid.clone(),
                verb: SubscriptionType::Unsubscribed,
                from_is_local: true,
                to_is_local: true,
                stanza: Default::default(),
                limits: RosterLimits::NONE,
            };
            let accounts = [approver.clone(), jid.clone()];
            Box::pin(router.change_rosters(&accounts, cancel)).await?;
        }
        if approvers.len() < APPROVERS_PAGE {
            return Ok(());
        }
    }
}
