//! One attempt to notify a device, and the handling of the push service's response.
//!
//! An XMPP push service reports a device as gone with `item-not-found`, `gone`, or
//! `policy-violation` of type `cancel` (Monal). Temporary failures are retried for a day, with a
//! backoff that ends early when the database or the quorum returns.

use std::sync::Arc;
use std::time::Duration;

use meerkat_base::time::Millis;
use meerkat_config::PushContent;
use meerkat_router::Router;
use meerkat_router::account_cache::AccountInfo;
use meerkat_router::federation::outbound::refused_by_policy;
use meerkat_services::devices::push::change;
use meerkat_storage::push::{Extensions, PushRecord, Registration};
use meerkat_storage::{MessageId, StoreError};
use meerkat_telemetry::push::NotificationResult;
use serde::Serialize;
use xmpp_core::{BareJid, Condition, Element, ErrorType, Jid, Stanza, Type, forms, ns};

use super::filter::Filter;
use super::gateway::mongoose_push::MongooseDevice;
use super::health::PushService;
use super::pending::Unacknowledged;
use super::summary::{Notification, Priority, Topic, truncated};
use super::{Push, session_of, tigase};
use crate::inbox::unread::count_unread;

/// Some push services treat a notification without a body as unimportant, and deliver it late or
/// silently.
const NEW_MESSAGE: &str = "New message";
/// Maximum length of the body, so that the JSON with the sender fits in one WebPush record
/// (RFC 8291 section 4).
const BODY_CHARACTERS: usize = 300;
/// A call whose notification is this late is reported as missed.
const CALL_LIFETIME: Millis = 60_000;
pub const FIRST_RETRY: Duration = Duration::from_secs(5);

/// The data that a push service can read.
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

#[derive(Clone)]
pub struct Outcome {
    pub result: NotificationResult,
    /// The reason for a failure, for the log.
    pub reason: String,
    /// The HTTP status, if the service answered with one.
    pub status: Option<u16>,
    /// The body of that HTTP response.
    pub body: String,
    /// The minimum delay before another attempt.
    pub retry_after: Duration,
    /// Whether the service rejected this device, in a way that is final only if it persists.
    pub is_rejection: bool,
}

/// The attempt must be retried, no earlier than the push service allows.
pub struct RetryAfter(pub Duration);

impl Outcome {
    pub fn new(result: NotificationResult, reason: impl ToString) -> Outcome {
        Outcome {
            result,
            reason: reason.to_string(),
            status: None,
            body: String::new(),
            retry_after: FIRST_RETRY,
            is_rejection: false,
        }
    }
}

impl From<StoreError> for RetryAfter {
    fn from(_: StoreError) -> RetryAfter {
        RetryAfter(Duration::ZERO)
    }
}

impl Push {
    pub(super) async fn notify_device(
        &self,
        jid: &BareJid,
        id: u64,
        notification: &[Notification],
        unacknowledged: Option<&Unacknowledged>,
        router: &Arc<Router>,
    ) -> Result<(), RetryAfter> {
        // The account may have been banned while the notification was pending.
        let Some(account) = router
            .accounts()
            .find(jid)
            .get()
            .await?
            .filter(|it| !it.banned)
        else {
            return Ok(());
        };
        let Some(device) = account.push.iter().find(|device| device.registration == id) else {
            return Ok(());
        };
        // Do not notify a device that has reconnected, on any node.
        if let Some(session) =
            session_of(device, &router.cluster().find(jid)).map(|entry| entry.session)
            && unacknowledged.is_none_or(|silent| silent.session.id != session)
            && router.peers().is_connected(session).await
        {
            return Ok(());
        }
        let extensions = Extensions::read(router.store(), account.number, id).await?;
        let filter = Filter {
            account: &account,
            extensions: &extensions,
            router,
        };
        let Some((visible, mut summary)) = self.summarize(&filter, notification).await? else {
            return Ok(());
        };
        let record = PushRecord::read(router.store(), account.number).await?;
        let Some(registration) = record
            .registrations
            .iter()
            .find(|known| known.device.registration == id)
        else {
            return Ok(());
        };
        // Neither an expiry nor a revocation list causes an event for the account.
        if router
            .has_registration_ended(&account, registration)
            .await?
        {
            let unregister =
                |record: &mut PushRecord| record.remove(|known| known.device.registration == id);
            tracing::info!(%jid, "removing a push registration: its credential has ended");
            return Ok(Box::pin(change(router, jid, account.number, &unregister)).await?);
        }
        if MongooseDevice::described_by(registration).is_some()
            && let Some(unread) = Box::pin(self.unread_in_inbox(&account, &visible, router)).await
        {
            summary.count = unread;
        }
        let node = record
            .endpoints
            .iter()
            .find(|known| Some(&known.node) == registration.node.as_ref());
        let device = MongooseDevice::of(registration, jid.domain(), &self.config.load());
        let service = match (node, &device) {
            (Some(node), _) => super::gateway::service_of(&node.endpoint, &summary),
            (None, Some(device)) => device.service(&summary),
            (None, None) => Some(PushService::Xmpp(registration.service.domain().to_owned())),
        };
        let outcome = match (node, device) {
            (Some(node), _) => self.gateway.send(node, &summary, jid.domain()).await,
            (None, Some(device)) => {
                self.gateway
                    .send_as_mongoose_push(&device, &visible, &summary)
                    .await
            }
            (None, None) => {
                let content =
                    tigase::elements(&extensions, &visible, summary.count, summary.to_form());
                publish(registration, content, jid, router).await
            }
        };
        if let Some(service) = service {
            self.health.record(service, id, &outcome, router.now());
        }
        let newest = notification
            .iter()
            .map(|notification| notification.id)
            .max()
            .unwrap_or_default();
        let grace_period = Millis::from(self.config.load().modules.push.rejected_seconds) * 1000;
        record_outcome(
            outcome,
            &account,
            registration,
            newest,
            grace_period,
            router,
        )
        .await
    }

    /// Returns the count that MongooseIM sends: the unread messages of the notification's
    /// conversation. Returns `None` if the inbox is disabled or cannot be read.
    async fn unread_in_inbox(
        &self,
        account: &AccountInfo,
        notification: &Notification,
        router: &Arc<Router>,
    ) -> Option<u64> {
        let modules = &self.config.load_full().modules;
        if !modules.inbox.enabled
            || !modules.mam.enabled
            || notification.priority() == Priority::Silent
        {
            return None;
        }
        let peer = notification.from.bare();
        // The inbox has no conversation for an invitation or a private message from a room.
        if !notification.is_groupchat() && router.has_rooms_at(peer.domain()) {
            return Some(1);
        }
        let unread = count_unread(account, &peer, router).await.ok()?;
        Some(unread.unwrap_or(notification.messages).max(1))
    }

    /// Returns the message to show and the summary of all messages, or `None` if all are muted.
    async fn summarize(
        &self,
        filter: &Filter<'_>,
        all: &[Notification],
    ) -> Result<Option<(Notification, Summary)>, StoreError> {
        let Filter {
            account, router, ..
        } = filter;
        let mut wanted = Vec::new();
        for notification in all {
            wanted.extend(filter.apply(notification).await?);
        }
        // Room messages are not in the offline queue.
        let in_rooms: u64 = wanted
            .iter()
            .filter(|notification| notification.is_groupchat())
            .map(|notification| notification.messages)
            .sum();
        let Some(mut notification) = wanted.into_iter().reduce(Notification::merge) else {
            return Ok(None);
        };
        self.retractions.remove_text(&mut notification, router);
        if notification.topic == Topic::Call
            && notification
                .call
                .as_ref()
                .is_some_and(|call| call.time + CALL_LIFETIME < router.now())
        {
            notification.topic = Topic::MissedCall;
        }
        let count = (router.store().count_queued(account.number).await? + in_rooms)
            .max(notification.messages);
        let content = self.config.load().modules.push.content;
        let priority = notification.priority();
        let body = notification
            .body
            .as_deref()
            .filter(|_| content == PushContent::Body);
        let body = body.or((priority > Priority::Silent).then_some(NEW_MESSAGE));
        let summary = Summary {
            count,
            sender: (content != PushContent::Count).then(|| notification.from.bare()),
            body: body.map(|body| truncated(body, BODY_CHARACTERS).to_owned()),
            priority,
        };
        Ok(Some((notification, summary)))
    }
}

impl Summary {
    fn to_form(&self) -> Element {
        let sender = self.sender.iter().map(|sender| {
            forms::field("jid-single", "last-message-sender", "").child(forms::value(sender))
        });
        forms::form("submit", "urn:xmpp:push:summary")
            .child(forms::text_field("message-count", "", self.count))
            .children(sender)
            .children(
                self.body
                    .iter()
                    .map(|body| forms::text_field("last-message-body", "", body)),
            )
    }
}

/// Counts the outcome and records it in the registration. The registration is deleted if its
/// service has rejected every notification for the duration `grace_period` (XEP-0357 section 7.1).
async fn record_outcome(
    outcome: Outcome,
    account: &AccountInfo,
    registration: &Registration,
    newest: MessageId,
    grace_period: Millis,
    router: &Arc<Router>,
) -> Result<(), RetryAfter> {
    let jid = &account.jid;
    let service = &registration.service;
    let reason = outcome.reason.as_str();
    let now = router.now();
    let is_dead = outcome.is_rejection
        && registration
            .rejected_since
            .is_some_and(|since| since + grace_period <= now);
    let result = if is_dead {
        NotificationResult::Gone
    } else {
        outcome.result
    };
    router.metrics().push.notifications.of(result).add(1);
    let is_match =
        |known: &Registration| known.device.registration == registration.device.registration;
    let (last_notified, rejected_since) = match result {
        NotificationResult::Sent => (registration.woken.max(newest), None),
        NotificationResult::Gone => (registration.woken, registration.rejected_since),
        _ => (
            registration.woken,
            registration
                .rejected_since
                .or(outcome.is_rejection.then_some(now)),
        ),
    };
    if (last_notified, rejected_since) != (registration.woken, registration.rejected_since) {
        let update = |record: &mut PushRecord| {
            for known in record
                .registrations
                .iter_mut()
                .filter(|known| is_match(known))
            {
                known.woken = known.woken.max(last_notified);
                known.rejected_since = rejected_since;
            }
        };
        // If this fails, the device may be notified again after a crash, or a dead registration is
        // deleted later.
        let _ = PushRecord::update(router.store(), account.number, &update).await;
    }
    match result {
        NotificationResult::Sent => {}
        NotificationResult::Gone => {
            tracing::info!(%jid, %service, reason, "removing a push registration: the push service no longer accepts the device");
            change(router, jid, account.number, &|record| {
                record.remove(is_match)
            })
            .await?;
        }
        NotificationResult::Refused => {
            tracing::warn!(%jid, %service, reason, "failed to send a push notification: the push service refused this server")
        }
        NotificationResult::Failed => {
            tracing::debug!(%jid, %service, reason, "failed to send a push notification; retrying");
            return Err(RetryAfter(outcome.retry_after));
        }
    }
    Ok(())
}

/// Publishes a notification to an XMPP push service (XEP-0357 section 7). The request is sent from
/// the domain and does not name the account.
async fn publish(
    registration: &Registration,
    content: Vec<Element>,
    account: &BareJid,
    router: &Arc<Router>,
) -> Outcome {
    let item = Element::new("item", ns::PUBSUB)
        .child(Element::new("notification", ns::PUSH).children(content));
    let query = Element::new("pubsub", ns::PUBSUB)
        .child(
            Element::new("publish", ns::PUBSUB)
                .attr_opt("node", registration.node.as_ref())
                .child(item),
        )
        .children(
            registration
                .options
                .clone()
                .map(|form| Element::new("publish-options", ns::PUBSUB).child(form)),
        );
    let iq = Stanza {
        from: Jid::new(None, account.domain(), None).ok(),
        ..Stanza::iq(Type::Set, "")
    };
    let error = match router
        .send_and_wait(iq.with_to(registration.service.clone()).with_child(&query))
        .await
        .map(|answer| answer.error())
    {
        None => return Outcome::new(NotificationResult::Failed, "no response"),
        Some(None) => return Outcome::new(NotificationResult::Sent, ""),
        Some(Some(error)) => error,
    };
    // The operator's federation policy can change, and does not indicate that the registration is
    // invalid.
    if error.text == refused_by_policy(registration.service.domain()).text {
        return Outcome::new(
            NotificationResult::Failed,
            "refused by this server's federation policy",
        );
    }
    let result = match error.condition {
        _ if error.type_ == ErrorType::Wait => NotificationResult::Failed,
        Condition::ItemNotFound | Condition::Gone => NotificationResult::Gone,
        // Monal's push service reports a token that Apple has revoked in this way.
        Condition::PolicyViolation if error.type_ == ErrorType::Cancel => NotificationResult::Gone,
        Condition::Forbidden | Condition::NotAuthorized => NotificationResult::Refused,
        _ => NotificationResult::Failed,
    };
    // An unreachable service has not rejected the device.
    let is_rejection = error.type_ != ErrorType::Wait
        && !matches!(
            error.condition,
            Condition::RemoteServerNotFound | Condition::RemoteServerTimeout
        );
    Outcome {
        is_rejection,
        ..Outcome::new(result, error.condition.as_str())
    }
}
