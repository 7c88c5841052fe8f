//! Ends issued credentials when their time is over.

use std::sync::Arc;
use std::time::Duration;

use meerkat_base::future::Fut;
use meerkat_base::percent;
use meerkat_base::random::random_id;
use meerkat_base::task::{JobBuilder, NextStep};
use meerkat_base::time::{DAY, Millis};
use meerkat_router::access::Stage;
use meerkat_storage::{AccountNumber, StoreError};
use xmpp_core::{BareJid, Element, Jid, Stanza, Type, date, ns};

use super::record::SignIns;
use super::{COLLECTION, read, update};
use crate::access::Access;

const WARNING_TIME: Millis = 7 * DAY;
/// The interval of the checks if `auth.recheck_seconds` is "none".
const RECHECK_SECONDS: u64 = 3_600;
pub(super) const PAGE: usize = 256;

impl Access {
    /// Spawns the job that closes this node's sessions whose passwords have expired.
    pub fn close_expired_sessions(self: &Arc<Self>, job: JobBuilder) {
        let job = job.every(self.recheck_interval());
        job.spawn(self, |access| async move {
            let (router, mut failure) = (access.router()?, None);
            for session in router.local_sessions().all() {
                if session.credentials().issued.is_some()
                    && let Err(error) = router.verify_access(&session, Stage::Established).await
                {
                    failure = Some(error);
                }
            }
            NextStep::Regular.despite(failure)
        });
    }

    pub(super) fn recheck_interval(&self) -> Duration {
        let seconds = self.config.load().auth.recheck_seconds.at_most();
        Duration::from_secs(seconds.unwrap_or(RECHECK_SECONDS))
    }

    /// Removes the expired credentials of the next page of accounts, and notifies the users whose
    /// passwords expire soon. Returns its last account; `None` at the end.
    pub fn expire_sign_ins(
        &self,
        now: Millis,
        after: AccountNumber,
    ) -> Fut<'_, Result<Option<AccountNumber>, StoreError>> {
        Box::pin(async move {
            let router = self.router()?;
            let page = router.store().owners(COLLECTION, after, PAGE).await?;
            for (owner, jid) in &page {
                self.end_if_expired(jid, *owner, now).await?;
                let trim = |all: &mut SignIns| {
                    all.trim_browsers(usize::MAX, now);
                    all.forget_nonces(now);
                    all.clone()
                };
                let seen = update(&router, *owner, trim).await?;
                if self.warn_if_due(jid, &seen, now).await {
                    let mark = |all: &mut SignIns| all.warned |= all.signed_in == seen.signed_in;
                    update(&router, *owner, mark).await?;
                }
            }
            Ok(page.last().map(|(last, _)| *last))
        })
    }

    /// Ends what the last sign-in has granted, if that was too long ago.
    pub(super) async fn end_if_expired(
        &self,
        jid: &BareJid,
        owner: AccountNumber,
        now: Millis,
    ) -> Result<(), StoreError> {
        let (router, config) = (self.router()?, self.config.load_full());
        let seen = read(&router, owner).await?;
        let mut rest = seen.clone();
        rest.expire(&config, now);
        if rest == seen {
            return Ok(());
        }
        let has_ended = |id: &str| rest.expired.iter().any(|it| it.id == id);
        self.unregister_issued(jid, owner, &has_ended).await?;
        update(&router, owner, |all| all.expire(&config, now)).await?;
        router.verify_sessions(jid).await;
        Ok(())
    }

    /// Returns true if a warning was due, and has been saved for the user.
    async fn warn_if_due(&self, jid: &BareJid, all: &SignIns, now: Millis) -> bool {
        let (config, domain) = (self.config.load_full(), jid.domain());
        let is_needed = !all.warned && config.uses_single_sign_on(jid);
        let is_near = |expiry: &Millis| {
            let lifetime = expiry.saturating_sub(all.signed_in.unwrap_or(0));
            *expiry <= now + WARNING_TIME.min(lifetime / 2)
        };
        let first = all
            .app_passwords()
            .map(|it| all.expiry_of(it, &config))
            .min();
        let due = first.filter(|expiry| is_needed && is_near(expiry));
        let (Some(expiry), Ok(router), Ok(from)) = (due, self.router(), Jid::parse(domain)) else {
            return false;
        };
        // The node that runs this job may have no HTTP listener.
        let configured = config
            .general
            .http_url
            .as_ref()
            .map(|url| url.base().to_owned());
        let text = format!(
            "Your app passwords expire on {:.10}. To keep your apps connected, sign in again: {}/account/login?domain={}",
            date::format_utc(expiry),
            configured
                .or(self.uploads.http_url(domain))
                .unwrap_or_default(),
            percent::encode(domain),
        );
        let message = Stanza::message(Type::Chat)
            .with_id(&random_id())
            .with_from(from)
            .with_to(jid.jid())
            .with_child(&Element::new("body", ns::CLIENT).text(&text));
        Box::pin(router.send_as_operator(message)).await.is_ok()
    }
}
