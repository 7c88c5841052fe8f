//! `push.room` events: one for each room message and each member who does not receive it now.
//!
//! Only the room's owner node emits them, so a cluster emits each once.

use std::collections::BTreeMap;
use std::collections::hash_map::Entry as MapEntry;
use std::sync::{Arc, OnceLock};

use ahash::{HashMap, HashSet};
use cluster::{Entry, Presence, SessionId};
use meerkat_base::task::Task;
use meerkat_config::HostedService;
use meerkat_router::account_cache::AccountInfo;
use meerkat_router::account_cache::privacy::Traffic;
use meerkat_router::hooks::registry::{Module, RegistryBuilder};
use meerkat_router::hooks::{Delivered, MaybeReady, OnDelivered, RoomMessage};
use meerkat_router::peers::{DESCRIBE_BATCH_SIZE, DetailsLookup, RemoteDetails};
use meerkat_router::storable::forbids_storing;
use meerkat_router::{Router, SessionLocation};
use meerkat_services::events::{BestEffortEvent, BestEffortEvents, MessageSummary, PushDetails};
use tokio::sync::{OwnedSemaphorePermit, Semaphore, mpsc};
use xmpp_core::{BareJid, Jid, Stanza};

use super::mutes::{MuteKey, Mutes};
use super::{message_event, push_details};
use crate::push::summary::{Notification, Topic};

/// The maximum number of messages that share their queries to other nodes.
const BATCH: usize = 1_024;

pub struct RoomPush {
    publisher: Arc<BestEffortEvents>,
    /// The maximum number of queued recipients. Each holds one of the `permits`.
    capacity: u32,
    permits: Arc<Semaphore>,
    /// A room must not wait for other nodes or for block lists, so one task does that.
    queue: OnceLock<mpsc::Sender<MissedMessage>>,
}

/// A member without a connected session in the room on this node.
struct Recipient {
    /// The member's sessions on other nodes. Only their nodes know whether they are hibernating.
    remote_sessions: Vec<SessionId>,
    /// Whether the member's blocks of real JIDs apply in the room.
    applies_blocks: bool,
    /// The member's reserved nick, which counts as a mention in the text.
    nick: Option<String>,
    /// Whether the message mentions the member explicitly.
    is_mentioned: bool,
}

struct MissedMessage {
    /// The message, with the room as its account.
    summary: MessageSummary,
    details: Arc<PushDetails>,
    /// The message as mute settings see it.
    notification: Notification,
    sender: Jid,
    recipients: BTreeMap<BareJid, Recipient>,
    router: Arc<Router>,
    _permits: OwnedSemaphorePermit,
}

impl Module for RoomPush {
    fn name(&self) -> &'static str {
        "room push events"
    }

    fn install(self: Arc<Self>, registry: &mut RegistryBuilder) {
        registry.on_delivered(self);
    }
}

impl OnDelivered for RoomPush {
    fn on_delivered(&self, _: &Delivered<'_>, _: &Arc<Router>) {}

    fn on_room_message(&self, message: &RoomMessage<'_>, router: &Arc<Router>) {
        if !is_notable(message.stanza) {
            return;
        }
        let recipients = recipients(message, router);
        if !recipients.is_empty() {
            self.enqueue(message, recipients, router);
        }
    }
}

impl RoomPush {
    pub fn new(publisher: Arc<BestEffortEvents>, capacity: u32) -> RoomPush {
        RoomPush {
            publisher,
            capacity,
            permits: Arc::new(Semaphore::new(capacity as usize)),
            queue: OnceLock::new(),
        }
    }

    fn enqueue(
        &self,
        message: &RoomMessage<'_>,
        recipients: BTreeMap<BareJid, Recipient>,
        router: &Arc<Router>,
    ) {
        let RoomMessage {
            room,
            stanza,
            sender,
            ..
        } = *message;
        let Some(notification) = Notification::of(stanza, None, 0) else {
            return;
        };
        let count = recipients.len();
        // A room that is larger than the queue may use all of it.
        let needed = self.capacity.min(count as u32);
        let Ok(permits) = self.permits.clone().try_acquire_many_owned(needed) else {
            return self.publisher.record_lost(count);
        };
        let message = MissedMessage {
            summary: message_event(stanza, room.clone()),
            details: push_details(stanza, Some(&notification), room, true),
            notification,
            sender: sender.clone(),
            recipients,
            router: router.clone(),
            _permits: permits,
        };
        let queue = self.queue.get_or_init(|| self.start_task());
        if queue.try_send(message).is_err() {
            self.publisher.record_lost(count);
        }
    }

    fn start_task(&self) -> mpsc::Sender<MissedMessage> {
        let (queue, mut queued) = mpsc::channel::<MissedMessage>(self.capacity as usize);
        let publisher = self.publisher.clone();
        Task::isolated("room push events").spawn(async move {
            let mut batch = Vec::new();
            while queued.recv_many(&mut batch, BATCH).await > 0 {
                // Only this task serves the queue, so it must outlast a panic.
                let publishing = publish_batch(std::mem::take(&mut batch), &publisher);
                let _ = Task::isolated("room push events").catch(publishing).await;
            }
        });
        queue
    }
}

impl MissedMessage {
    /// Removes the recipients that the message filter rejects. `decided` has its answers for this
    /// batch, by room and account.
    async fn remove_rejected(&mut self, decided: &mut HashMap<(BareJid, BareJid), bool>) {
        let (room, mut rejected) = (&self.summary.account, Vec::new());
        for jid in self.recipients.keys() {
            let is_allowed = match self.router.check_room_reader(room, jid) {
                MaybeReady::Now(outcome) => outcome.is_ok(),
                MaybeReady::Later(check) => match decided.entry((room.clone(), jid.clone())) {
                    MapEntry::Occupied(known) => *known.get(),
                    MapEntry::Vacant(new) => *new.insert(check.await.is_ok()),
                },
            };
            rejected.extend((!is_allowed).then(|| jid.clone()));
        }
        for jid in &rejected {
            self.recipients.remove(jid);
        }
    }

    async fn publish(&self, mutes: &Mutes, publisher: &BestEffortEvents) {
        let mut notification = self.notification.clone();
        for (done, (jid, recipient)) in self.recipients.iter().enumerate() {
            notification.nick.clone_from(&recipient.nick);
            notification.topic = if recipient.is_mentioned {
                Topic::Mention
            } else {
                Topic::Groupchat
            };
            let is_muted = mutes.silences(jid, &notification, &self.router);
            match self.router.accounts().find(jid).get().await {
                Ok(Some(account)) if self.is_blocked_by(&account, recipient.applies_blocks) => {}
                Ok(_) => publisher.offer(self.event_for(jid, is_muted), self.router.now()),
                Err(error) => {
                    tracing::debug!(%error, "failed to load an account for a push event");
                    return publisher.record_lost(self.recipients.len() - done);
                }
            }
        }
    }

    fn is_blocked_by(&self, account: &AccountInfo, applies_blocks: bool) -> bool {
        let from = self.summary.from.as_ref();
        from.is_some_and(|from| account.denies(None, Traffic::Message, from))
            || (applies_blocks && account.hides_author(None, &self.sender))
    }

    fn event_for(&self, account: &BareJid, is_muted: bool) -> BestEffortEvent {
        // The event belongs to the member's domain, which must not learn who is behind a nick in
        // another domain's room. MUC Light has no nicks.
        let room = &self.summary.account;
        let service = self.router.service_domains().find(room.domain());
        let reveals_sender = service.is_some_and(|(kind, host)| {
            kind == HostedService::MucLight || host == account.domain()
        });
        BestEffortEvent::RoomPush {
            message: MessageSummary {
                account: account.clone(),
                ..self.summary.clone()
            },
            sender: reveals_sender.then(|| self.sender.clone()),
            details: self.details.clone(),
            is_muted,
        }
    }
}

/// Returns whether the message warrants a notification. An absent member would not find a
/// `<no-store/>` message in the archive.
fn is_notable(stanza: &Stanza) -> bool {
    Topic::of(stanza).is_some() && !forbids_storing(stanza)
}

fn recipients(message: &RoomMessage<'_>, router: &Router) -> BTreeMap<BareJid, Recipient> {
    let members = (message.members)();
    let joined: HashSet<&Jid> = members.joined.iter().collect();
    let is_light = router.has_service_at(message.room.domain(), HostedService::MucLight);
    // MUC Light has no join: it delivers to every available session.
    let is_in_room = |entry: &&Entry| {
        joined.contains(&entry.jid) || (is_light && entry.presence != Presence::None)
    };
    let recipient = |(account, nick): (&BareJid, Option<&String>)| {
        let mut remote_sessions = Vec::new();
        for entry in router.cluster().find(account).iter().filter(is_in_room) {
            match router.locate(entry.session) {
                SessionLocation::Local(session) if session.is_connected() => return None,
                SessionLocation::Remote(session) => remote_sessions.push(session),
                SessionLocation::Local(_) | SessionLocation::Gone => {}
            }
        }
        let applies_blocks = !members.without_real_jids.contains(account);
        Some((
            account.clone(),
            Recipient {
                remote_sessions,
                applies_blocks,
                nick: nick.cloned(),
                is_mentioned: message.mentioned.contains(account),
            },
        ))
    };
    let notified = members
        .notified
        .iter()
        .map(|(account, nick)| (account, nick.as_ref()));
    notified
        .chain(message.mentioned.iter().map(|account| (account, None)))
        .filter(|(account, _)| router.reaches(&message.room.jid(), &account.jid(), None))
        .filter(|(account, _)| router.is_served(account.domain()))
        .filter(|(account, _)| account.as_str() != message.sender.bare_str())
        .filter_map(recipient)
        .collect()
}

/// Queries each remote session once for all messages, and then publishes their events in order.
async fn publish_batch(mut batch: Vec<MissedMessage>, publisher: &BestEffortEvents) {
    let Some(router) = batch.first().map(|message| message.router.clone()) else {
        return;
    };
    let sessions: HashSet<SessionId> = batch
        .iter()
        .flat_map(|message| message.recipients.values())
        .flat_map(|recipient| recipient.remote_sessions.iter().copied())
        .collect();
    let sessions = Vec::from_iter(sessions);
    let mut details = RemoteDetails::default();
    let mut connected: HashSet<SessionId> = HashSet::default();
    for part in sessions.chunks(DESCRIBE_BATCH_SIZE) {
        router.peers().describe_elsewhere(part, &mut details).await;
        connected.extend(part.iter().filter(|session| {
matches!(details.of(**session), DetailsLookup::Known(known) if !known.is_hibernating)
}));
    }
    let (mut keys, mut decided) = (HashSet::default(), HashMap::default());
    for message in &mut batch {
        message.recipients.retain(|_, recipient| {
            let mut sessions = recipient.remote_sessions.iter();
            !sessions.any(|session| connected.contains(session))
        });
        message.remove_rejected(&mut decided).await;
        keys.extend(
            message
                .recipients
                .keys()
                .map(|jid| MuteKey::new(jid, &message.notification)),
        );
    }
    let mutes = Mutes::load(keys, &router).await;
    for message in batch {
        message.publish(&mutes, publisher).await;
        tokio::task::yield_now().await;
    }
}
