//! Push notifications (XEP-0357; docs/development/design/clients.md) for devices that are offline
//! or do not respond.
//!
//! ```text
//! delivered message, rooms/ or store -> summary.rs -> pending.rs (delays, retries)
//!     -> filter.rs -> send.rs -> gateway/ or an external push service
//! ```
//!
//! Pending notifications are not persisted. Those lost with a node are rebuilt from the offline
//! queues (`recover.rs`). `lost_sessions.rs` wakes the devices whose sessions were lost with it.
//!
//! A registration that is due has one entry in memory, on the first of these nodes that exists:
//! that of the device's session, that of the account's first session, which can see that the
//! message is read, or the one at which the message arrived.

pub(crate) mod filter;
pub mod gateway;
pub mod health;
mod lost_sessions;
mod pending;
mod read;
mod recover;
mod retractions;
mod rooms;
mod send;
pub(crate) mod service;
pub(crate) mod summary;
#[cfg(test)]
mod tests;
pub(crate) mod tigase;

use std::sync::Arc;

use arc_swap::ArcSwap;
use cluster::{Entry, SessionId};
use meerkat_base::task::Task;
use meerkat_base::time::Millis;
use meerkat_config::Config;
use meerkat_router::Router;
use meerkat_router::account_cache::AccountInfo;
use meerkat_router::hooks::Delivered;
use meerkat_router::session::Session;
use meerkat_router::storable::forbids_storing;
use meerkat_storage::MessageId;
use meerkat_storage::push::PushDevice;
use meerkat_telemetry::limit::LimitKind;
use tokio::sync::Semaphore;
use xmpp_core::{BareJid, Jid, Stanza, Type};

use gateway::Gateway;
use lost_sessions::LostSessions;
use pending::{PendingNotifications, Unacknowledged};
use read::ReadProgress;
pub use recover::Recovery;
use retractions::Retractions;
use rooms::RoomQueues;
use summary::{Notification, Priority, Topic};

/// Maximum number of messages whose accounts are being looked up concurrently.
const MAX_CONCURRENT_LOOKUPS: usize = 4_096;

/// The push notification state of one node.
pub struct Push {
    config: Arc<ArcSwap<Config>>,
    /// The built-in gateway to WebPush, APNs and FCM.
    pub gateway: Gateway,
    /// The pending notifications, by account and registration.
    pub pending: PendingNotifications,
    /// Triggers the search for lost notifications.
    pub recovery: Recovery,
    /// The push services that are failing.
    pub health: health::ServiceHealth,
    lost_sessions: LostSessions,
    rooms: RoomQueues,
    retractions: Retractions,
    lookups: Arc<Semaphore>,
}

impl Push {
    /// Creates the state with no pending notifications. The caller must spawn [`Push::recover`].
    pub fn new(config: Arc<ArcSwap<Config>>, gateway: Gateway) -> Push {
        Push {
            config,
            gateway,
            pending: PendingNotifications::default(),
            recovery: Recovery::default(),
            health: health::ServiceHealth::default(),
            lost_sessions: LostSessions::default(),
            rooms: RoomQueues::default(),
            retractions: Retractions::default(),
            lookups: Arc::new(Semaphore::new(MAX_CONCURRENT_LOOKUPS)),
        }
    }

    /// Queues notifications for a delivered message. Called on each node that has sessions of the
    /// sender or recipient, and on the node that received the message.
    ///
    /// The node with a device's session is responsible for that device. A device without a session
    /// is handled by the node of the account's first session, which sees when the message is read.
    pub fn handle_delivered(self: &Arc<Self>, delivered: &Delivered<'_>, router: &Arc<Router>) {
        let stanza = delivered.stanza;
        let sessions = delivered.recipient.sessions;
        if router.metrics().push.due.value() > 0 {
            self.cancel_if_read(delivered, router);
        }
        let Some((account, original)) = delivered.recipient.with_push.zip(delivered.original)
        else {
            return;
        };
        self.retractions.record(stanza, router.now());
        let Some(mut notification) = Notification::of(stanza, delivered.saved, delivered.time)
        else {
            return;
        };
        let local = |entry: &Entry| router.local_sessions().find(entry.session);
        for device in account.push.iter().filter(|device| is_for(device, stanza)) {
            let own = session_of(device, sessions);
            // Only the sessions that received a no-store message will ever see it.
            if forbids_storing(stanza)
                && !delivered
                    .delivered_to
                    .iter()
                    .any(|recipient| device.has_session(&recipient.jid))
            {
                continue;
            }
            // The sender's node may have found the session here just before it moved.
            let was_here = (delivered.delivered_to.iter())
                .any(|to| to.session.node == router.node() && device.has_session(&to.jid));
            if !was_here
                && !own
                    .or(sessions.first())
                    .map_or(delivered.entered_here, |entry| {
                        entry.session.node == router.node()
                    })
            {
                continue;
            }
            if stanza.type_ == Type::Groupchat {
                // The room is on another server. The session's directed presence contains its nick
                // there.
                let directed = own
                    .and_then(local)
                    .map_or_default(|session| session.directed());
                let address = directed
                    .iter()
                    .find(|to| to.is_full() && to.bare_str() == notification.from.bare_str());
                if address == Some(&notification.from) {
                    self.pending.mark_read(
                        &account.jid,
                        &notification.from.bare(),
                        true,
                        ReadProgress::All,
                    );
                    continue;
                }
                notification.nick = address.and_then(Jid::resource).map(str::to_owned);
            }
            notification.grace =
                self.grace(&notification, sessions, own.map(|own| own.session), router);
            let recipient = own
                .and_then(local)
                .filter(|session| session.is_connected())
                .map(|session| Unacknowledged {
                    session,
                    delivery: original.clone(),
                });
            if recipient.as_ref().is_none_or(Unacknowledged::is_pending) {
                self.add(account, device, &notification, recipient, router);
            }
        }
    }

    /// Cancels the pending notifications for the sender's other devices if the message shows that
    /// the sender has read the conversation.
    fn cancel_if_read(&self, delivered: &Delivered<'_>, router: &Router) {
        let stanza = delivered.stanza;
        let Some(((id, reader), peer)) = delivered.sender.session.zip(stanza.to.as_ref()) else {
            return;
        };
        // Avoid taking the lock for accounts without push registrations.
        let lacks_push = |session: Arc<Session>| {
            session
                .info
                .load()
                .as_ref()
                .is_some_and(|own| own.push.is_empty())
        };
        if !router.local_sessions().find(id).is_some_and(lacks_push)
            && let Some(read) = ReadProgress::of(stanza)
        {
            self.pending.mark_read(
                &reader.bare(),
                &peer.bare(),
                stanza.type_ == Type::Groupchat,
                read,
            );
        }
    }

    /// Queues notifications for a stanza for which no node calls `on_delivered`. This node is
    /// responsible for all devices of these accounts, regardless of where their sessions are.
    pub fn handle_unattended(
        self: &Arc<Self>,
        message: &Stanza,
        saved: Option<MessageId>,
        accounts: Vec<BareJid>,
        router: &Arc<Router>,
    ) {
        self.retractions.record(message, router.now());
        let notification = Notification::of(message, saved, router.now());
        let Some(notification) =
            notification.filter(|notification| notification.priority() > Priority::Silent)
        else {
            return;
        };
        let Ok(permit) = self.lookups.clone().try_acquire_owned() else {
            router.metrics().limit_reached(LimitKind::Due);
            return self.recovery.after_overflow();
        };
        let push = self.clone();
        let message = message.clone();
        let router = router.clone();
        Task::isolated("push lookup").spawn(async move {
            for jid in accounts.iter().filter(|jid| router.is_served(jid.domain())) {
                match router.accounts().find(jid).get().await {
                    Ok(Some(account)) => {
                        let is_recipient = |device: &PushDevice| {
                            !forbids_storing(&message)
                                || session_of(device, &router.cluster().find(jid)).is_some()
                        };
                        for device in account
                            .push
                            .iter()
                            .filter(|device| is_for(device, &message) && is_recipient(device))
                        {
                            push.add_unless_connected(&account, device, &notification, &router);
                        }
                    }
                    Ok(None) => {}
                    Err(_) => push.recovery.after_overflow(),
                }
            }
            drop(permit);
        });
    }

    /// Sends a silent notification that prompts the app to resume its hibernating session.
    pub fn keep_alive(self: &Arc<Self>, session: &Session, router: &Arc<Router>) {
        if let Ok(domain) = Jid::new(None, session.jid.domain(), None) {
            self.add_for_hibernating(
                session,
                &Notification::new(domain, Topic::KeepAlive, router.now()),
                router,
            );
        }
    }

    /// Notifies the device of a hibernating session that an IQ is queued for it. The IQ's sender
    /// assumes that the session is online.
    pub fn handle_held_iq(self: &Arc<Self>, session: &Session, iq: &Stanza, router: &Arc<Router>) {
        if let Some(notification) = Notification::of(iq, None, router.now()) {
            self.add_for_hibernating(session, &notification, router);
        }
    }

    fn add_for_hibernating(
        self: &Arc<Self>,
        session: &Session,
        notification: &Notification,
        router: &Arc<Router>,
    ) {
        let Some(account) = session.info.load_full() else {
            return;
        };
        for device in account
            .push
            .iter()
            .filter(|device| device.has_session(&session.jid))
        {
            self.add(&account, device, notification, None, router);
        }
    }

    /// Queues a notification. Returns false instead if the device is connected to this node. A
    /// connection to another node is detected before sending.
    fn add_unless_connected(
        self: &Arc<Self>,
        account: &AccountInfo,
        device: &PushDevice,
        notification: &Notification,
        router: &Arc<Router>,
    ) -> bool {
        let sessions = router.cluster().find(&account.jid);
        let grace = match session_of(device, &sessions).map(|entry| entry.session) {
            // The device may be connected at this point, and have received the message and
            // disconnected by the end of a grace period.
            Some(own) if own.node != router.node() => 0,
            Some(own)
                if router
                    .local_sessions()
                    .find(own)
                    .is_some_and(|own| own.is_connected()) =>
            {
                return false;
            }
            own => self.grace(notification, &sessions, own, router),
        };
        self.add(
            account,
            device,
            &Notification {
                grace,
                ..notification.clone()
            },
            None,
            router,
        );
        true
    }

    /// Returns the time that another active client of the account gets to show the message first.
    fn grace(
        &self,
        notification: &Notification,
        sessions: &[Entry],
        own: Option<SessionId>,
        router: &Router,
    ) -> Millis {
        let mut others = sessions
            .iter()
            .filter(|entry| Some(entry.session) != own)
            .filter_map(|entry| router.local_sessions().find(entry.session));
        let is_deferred = notification.priority() < Priority::Call
            && others.any(|other| {
                other.is_connected() && other.is_available() && !other.control.is_inactive()
            });
        if is_deferred {
            Millis::from(self.config.load().modules.push.grace_seconds) * 1000
        } else {
            0
        }
    }

    /// Returns whether this node has no notification left to send.
    pub fn is_idle(&self, router: &Router) -> bool {
        router.metrics().push.due.value() == 0 && self.rooms.is_empty()
    }

    fn is_full(&self, router: &Router) -> bool {
        router.metrics().push.due.value() >= self.config.load().modules.push.due.into()
    }

    fn add(
        self: &Arc<Self>,
        account: &AccountInfo,
        device: &PushDevice,
        notification: &Notification,
        recipient: Option<Unacknowledged>,
        router: &Arc<Router>,
    ) {
        // A local room has already notified the member to which it forwards a mention.
        let is_repeated = notification.topic == Topic::ForwardedMention
            && router.has_rooms_at(notification.from.domain());
        let is_denied = notification.is_denied_by(account);
        if notification.from.bare() != account.jid && !is_denied && !account.banned && !is_repeated
        {
            pending::add(
                self,
                &account.jid,
                device.registration,
                notification.clone(),
                recipient,
                router,
            );
        }
    }
}

/// Returns whether an app shows the stanza to its user, as it does a message with text, a call or an
/// invitation, but not a receipt or a marker.
pub(crate) fn is_shown_to_user(stanza: &Stanza) -> bool {
    Topic::of(stanza).is_some_and(|topic| topic.priority() > Priority::Silent)
}

fn session_of<'a>(device: &PushDevice, sessions: &'a [Entry]) -> Option<&'a Entry> {
    sessions.iter().find(|entry| device.has_session(&entry.jid))
}

/// Returns whether a message concerns a device. A room sends each session its own copy, which
/// concerns only that session's device.
fn is_for(device: &PushDevice, message: &Stanza) -> bool {
    message.type_ != Type::Groupchat || message.to.as_ref().is_some_and(|to| device.has_session(to))
}
