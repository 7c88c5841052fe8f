//! One attempt to wake a device, and the consequences of its answer.

use std::sync::Arc;

use serde::Serialize;
use xmpp_core::{BareJid, Condition, Element, ErrorType, Jid, Stanza, Type, forms, ns};

use super::due::Unacknowledged;
use super::news::{News, Priority};
use super::{Push, change, session_of};
use crate::accounts::AccountInfo;
use crate::config::PushContent;
use crate::router::Router;
use crate::storage::StoreError;
use crate::storage::inbox::{CONVERSATION_SETTINGS, Settings};
use crate::storage::push::{PushRecord, Registration};
use crate::storage::records::Collection;
use crate::telemetry::push::WakeUp;

/// Some push services take a wake-up without a body for unimportant, and it comes late or silently.
const NEW_MESSAGE: &str = "New message";

/// All that a push service is told.
#[derive(Serialize)]
pub struct Summary {
    pub count: u64,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub sender: Option<BareJid>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub body: Option<String>,
    #[serde(skip)]
    pub priority: Priority,
}

/// The result, and for the log the reason of one that is no success.
pub type Outcome = (WakeUp, String);

pub struct TryAgain;

impl From<StoreError> for TryAgain {
    fn from(_: StoreError) -> TryAgain {
        TryAgain
    }
}

impl Push {
    pub(super) async fn wake(
        &self,
        jid: &BareJid,
        id: u64,
        news: &[News],
        given: Option<&Unacknowledged>,
        router: &Arc<Router>,
    ) -> Result<(), TryAgain> {
        let Some(account) = router.accounts.find(jid).get().await? else { return Ok(()) };
        let Some(device) = account.push.iter().find(|device| device.registration == id) else {
            return Ok(());
        };
        // A phone that is back, on whatever node, is left alone.
        if let Some(session) = session_of(device, &router.cluster.find(jid)).map(|entry| entry.session)
            && given.is_none_or(|silent| silent.session.id != session)
            && router.is_connected(session).await
        {
            return Ok(());
        }
        let Some(summary) = self.summarize(&account, news, router).await? else { return Ok(()) };
        let record = PushRecord::read(&*router.store, account.number).await?;
        let is_it = |known: &Registration| known.device.registration == id;
        let Some(registration) = record.registrations.iter().find(|known| is_it(known)) else {
            return Ok(());
        };
        let (result, why) =
            match record.endpoints.iter().find(|known| Some(&known.node) == registration.node.as_ref()) {
                Some(node) => self.gateway.send(node, &summary, jid.domain()).await,
                None => publish(registration, &summary, jid, router).await,
            };
        router.metrics.push.wake_ups.of(result).add(1);
        let service = &registration.service;
        let newest = news.iter().map(|news| news.id).max().unwrap_or_default();
        match result {
            WakeUp::Sent => {
                let rise = |record: &mut PushRecord| {
                    record
                        .registrations
                        .iter_mut()
                        .filter(|known| is_it(known))
                        .for_each(|known| known.woken = known.woken.max(newest))
                };
                // Without it a crash wakes the device once more.
                let _ = PushRecord::update(&*router.store, account.number, &rise).await;
            }
            WakeUp::Gone => {
                tracing::info!(%jid, %service, why, "a push service knows a device no more");
                change(router, jid, account.number, &|record| record.remove(is_it)).await?;
            }
            WakeUp::Refused => tracing::warn!(%jid, %service, why, "a push service refuses this server"),
            WakeUp::Failed => {
                tracing::debug!(%jid, %service, why, "a wake-up is tried again");
                return Err(TryAgain);
            }
        }
        Ok(())
    }

    /// `None`: all of it is muted.
    async fn summarize(
        &self,
        account: &AccountInfo,
        all: &[News],
        router: &Router,
    ) -> Result<Option<Summary>, StoreError> {
        let settings =
            Collection { store: &*router.store, owner: account.number, name: CONVERSATION_SETTINGS };
        let mut heard = Vec::new();
        for news in all {
            let own: Settings = settings.read(news.from.bare_str()).await?.unwrap_or_default();
            heard.extend((own.muted_until <= router.now()).then(|| news.clone()));
        }
        let Some(News { from, body, priority, messages, .. }) = heard.into_iter().reduce(News::join) else {
            return Ok(None);
        };
        let count = router.store.count_waiting(account.number).await?.max(messages);
        let sender = (self.config.load().modules.push.content != PushContent::Count).then(|| from.bare());
        Ok(Some(Summary {
            count,
            sender,
            body: body.or((priority > Priority::Silent).then(|| NEW_MESSAGE.to_owned())),
            priority,
        }))
    }
}

/// Section 7. It comes from the domain, and does not name the account.
async fn publish(
    registration: &Registration,
    summary: &Summary,
    account: &BareJid,
    router: &Arc<Router>,
) -> Outcome {
    let form =
        forms::form("submit", "urn:xmpp:push:summary")
            .child(forms::text_field("message-count", "", summary.count))
            .children(summary.sender.iter().map(|sender| {
                forms::field("jid-single", "last-message-sender", "").child(forms::value(sender))
            }))
            .children(summary.body.iter().map(|body| forms::text_field("last-message-body", "", body)));
    let item = Element::new("item", ns::PUBSUB).child(Element::new("notification", ns::PUSH).child(form));
    let query = Element::new("pubsub", ns::PUBSUB)
        .child(Element::new("publish", ns::PUBSUB).attr_opt("node", registration.node.as_ref()).child(item))
        .children(
            registration.options.clone().map(|form| Element::new("publish-options", ns::PUBSUB).child(form)),
        );
    let iq = Stanza { from: Jid::new(None, account.domain(), None).ok(), ..Stanza::iq(Type::Set, "") };
    let error = match router
        .send_and_wait(iq.with_to(registration.service.clone()).with_child(&query))
        .await
        .map(|answer| answer.error())
    {
        None => return (WakeUp::Failed, "no answer".to_owned()),
        Some(None) => return (WakeUp::Sent, String::new()),
        Some(Some(error)) => error,
    };
    let result = match error.condition {
        _ if error.type_ == ErrorType::Wait => WakeUp::Failed,
        Condition::ItemNotFound | Condition::Gone => WakeUp::Gone,
        Condition::Forbidden | Condition::NotAuthorized => WakeUp::Refused,
        _ => WakeUp::Failed,
    };
    (result, error.condition.as_str().to_owned())
}
