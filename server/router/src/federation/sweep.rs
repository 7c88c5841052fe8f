//! A periodic sweep over all route accounts. It finds stanzas that no node is sending, as after a
//! restart or a node failure, and removes unused accounts.

use std::time::Duration;

use cluster::{LostSession, RESERVED_DOMAIN, SessionId};
use meerkat_base::task::{JobBuilder, NextStep};
use meerkat_base::time::{DAY, Millis};
use meerkat_storage::{Account, AccountPager, MessageId, StoreError, Write};
use xmpp_core::StanzaError;

use super::{Destination, Federation, Signal};

const INTERVAL: Duration = Duration::from_mins(1);
const AFTER_ERROR: Duration = Duration::from_secs(2);
/// A route's account is removed if its destination has not been reached for this long.
const UNUSED: Millis = 30 * DAY;
/// Time after an account's ban by which all saves for it have finished. Nodes cache an account for
/// one minute.
const LAST_SAVES: Millis = 90_000;

impl Federation<'_> {
    /// Spawns the job that runs the sweep.
    pub fn sweep_routes(self, job: JobBuilder) {
        let job = job.every(INTERVAL).at_start().on(&self.state().sweep_now);
        job.backoff(AFTER_ERROR, AFTER_ERROR)
            .spawn(self.router, |router| async move {
                let swept = router.federation().sweep().await;
                swept.inspect_err(|error| tracing::debug!(%error, "failed to sweep routes"))?;
                Ok(NextStep::Regular)
            });
    }

    /// Opens those routes of a failed node whose new owner node is this one.
    pub(crate) fn take_over_routes(self, gone: &[LostSession]) {
        for address in gone
            .iter()
            .map(|gone| &gone.entry.jid)
            .filter(|address| self.node_of_route(address) == self.router.node)
        {
            self.receive_signal(address, Signal::Resync);
        }
        self.state().sweep_now.notify_one();
    }

    /// Ends a route that another node claimed while this node was partitioned.
    pub(crate) fn lose_route(self, session: SessionId) {
        self.routes()
            .iter()
            .filter(|route| route.session == session)
            .for_each(|route| route.signal(Signal::End));
    }

    async fn sweep(self) -> Result<(), StoreError> {
        let mut accounts = AccountPager::new(&*self.router.store, RESERVED_DOMAIN);
        while let Some(account) = accounts.next().await? {
            let Some(destination) = Destination::of(&account.jid.jid()) else {
                continue;
            };
            let (far_end, can_be_sent) = match &destination {
                Destination::Server(pair) => (
                    &pair.theirs,
                    self.is_enabled() && self.router.is_ours(pair.ours.as_str()),
                ),
                Destination::Component(name) => (name, self.router.is_component(name.as_str())),
            };
            if self.router.cluster.owner_node(&far_end.bare()) != self.router.node {
                continue;
            }
            let has_waiting = !self
                .router
                .store
                .waiting(account.number, MessageId(0), 1)
                .await?
                .is_empty();
            let claims = self.router.cluster.find(&account.jid);
            self.retire(&account, has_waiting || !claims.is_empty())
                .await?;
            match destination {
                _ if !has_waiting => {}
                _ if !can_be_sent => {
                    let wait = u64::from(self.config().s2s.wait_hours) * 3_600_000;
                    let error = StanzaError::remote_server_not_found()
                        .with_text("this server no longer sends to that domain");
                    self.expire(
                        account.number,
                        self.router.now().saturating_sub(wait),
                        &error,
                    )
                    .await?;
                }
                Destination::Server(pair) => self.signal_pair(&pair, Signal::Recheck),
                Destination::Component(_) => claims
                    .iter()
                    .for_each(|claim| self.signal_route(&claim.jid, Signal::Recheck)),
            }
        }
        Ok(())
    }

    /// Removes an unused account over two sweeps, so that no message is saved for an account that
    /// is being deleted. The first sweep bans it, with the time as the reason; senders get a
    /// temporary error until the second.
    async fn retire(self, account: &Account, is_used: bool) -> Result<(), StoreError> {
        let jid = account.jid.clone();
        let now = self.router.now();
        let write = match account
            .banned
            .as_ref()
            .and_then(|since| since.parse::<Millis>().ok())
        {
            Some(_) if is_used => Write::SetBan { jid, reason: None },
            Some(since) if since + LAST_SAVES <= now => Write::RemoveAccount { jid },
            None if !is_used && account.created + UNUSED <= now => {
                match self.router.store.last_logout(account.number).await? {
                    Some((reached, _)) if reached + UNUSED > now => return Ok(()),
                    _ => Write::SetBan {
                        jid,
                        reason: Some(now.to_string()),
                    },
                }
            }
            _ => return Ok(()),
        };
        self.router.change_reserved(&account.jid, write).await
    }
}
