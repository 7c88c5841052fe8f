//! Learns that the provider has disabled a user, by redeeming the user's offline token.

use std::sync::Arc;

use meerkat_base::task::{JobBuilder, NextStep, StepResult};
use meerkat_base::time::Millis;
use meerkat_config::Secret;
use meerkat_router::access::Denial;
use meerkat_storage::AccountNumber;
use xmpp_core::BareJid;

use super::expiry::PAGE;
use super::record::{Recheck, SignIns};
use super::{COLLECTION, read, update};
use crate::access::Access;
use crate::accounts::AccountError;
use crate::sealed::Sealed;

impl Access {
    /// Spawns the job that redeems this node's share of the offline tokens, one at a time.
    pub fn recheck_at_provider(self: &Arc<Self>, job: JobBuilder) {
        job.every(self.recheck_interval())
            .spawn(self, Access::redeem_all);
    }

    /// Returns the record of a token, or of its absence.
    pub(super) fn recheck_with(&self, jid: &BareJid, token: Option<&str>, now: Millis) -> Recheck {
        let sealed = token.and_then(|it| Sealed::new(it.as_bytes(), &self.seal_key(jid)));
        sealed.map_or(Recheck::ImpossibleSince(now), Recheck::OfflineToken)
    }

    async fn redeem_all(self: Arc<Self>) -> StepResult {
        let (router, mut failure) = (self.router()?, None);
        let mut next = Some(AccountNumber(0));
        while let Some(after) = next {
            let page = router.store().owners(COLLECTION, after, PAGE).await?;
            next = page.last().map(|(last, _)| *last);
            for (owner, jid) in page {
                // A provider may end a token that two nodes redeem (RFC 9700 section 4.14.2).
                let is_mine = router.cluster().owner_node(&jid) == router.node()
                    && router.cluster().hears_leader();
                let is_due = is_mine && self.config.load().uses_single_sign_on(&jid);
                if is_due && let Err(error) = self.redeem_offline(&jid, owner).await {
                    failure = Some(error);
                }
            }
        }
        NextStep::Regular.despite(failure)
    }

    async fn redeem_offline(
        self: &Arc<Self>,
        jid: &BareJid,
        owner: AccountNumber,
    ) -> Result<(), AccountError> {
        let (router, config) = (self.router()?, self.config.load_full());
        let seen = read(&router, owner).await?;
        let is_used = !seen.passwords.is_empty() || !seen.browsers.is_empty();
        let (Some(Recheck::OfflineToken(sealed)), true) = (&seen.recheck, is_used) else {
            return Ok(());
        };
        let token = (sealed.open(&self.seal_key(jid))).and_then(|it| String::from_utf8(it).ok());
        let next = match token.as_deref() {
            None => Some(Recheck::ImpossibleSince(router.now())),
            Some(token) => {
                let refresh = (self.directory).query_provider(jid.domain(), |it| it.refresh(token));
                match refresh.await? {
                    Some(next) if next == token => return Ok(()),
                    Some(next) => Some(self.recheck_with(jid, Some(&next), router.now())),
                    None => None,
                }
            }
        };
        // Returns true if the access has ended. A sign-in during the request prevails.
        let apply = |all: &mut SignIns| {
            if all.recheck != seen.recheck {
                return false;
            }
            all.recheck.clone_from(&next);
            if next.is_none() {
                all.expire(&config, Millis::MAX);
                all.browsers.clear();
            }
            next.is_none()
        };
        if update(&router, owner, apply).await? {
            tracing::info!(%jid, "the provider has ended a user's access");
            let account = self.existing(jid).await?;
            self.end_holdings(&account, Denial::CredentialEnded, None)
                .await?;
        }
        Ok(())
    }

    /// The key depends on the provider and the client, so that no other is sent the token.
    fn seal_key(&self, jid: &BareJid) -> Secret {
        let config = self.config.load();
        let issuer = config.auth.oidc.discovery_url().unwrap_or_default();
        let client = config.auth.oidc.client_id.as_deref().unwrap_or_default();
        (self.devices.token_key()).derive(&format!("offline token {jid} {issuer} {client}"))
    }
}
