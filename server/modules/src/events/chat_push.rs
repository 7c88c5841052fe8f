//! `push` events: one for each message that is queued for an account without a session to take it.

use std::sync::{Arc, OnceLock};

use meerkat_base::task::Task;
use meerkat_base::time::Millis;
use meerkat_router::Router;
use meerkat_router::hooks::OnOffline;
use meerkat_router::hooks::registry::{Module, RegistryBuilder};
use meerkat_router::session::Delivery;
use meerkat_services::events::{BestEffortEvent, BestEffortEvents, MessageSummary, PushDetails};
use tokio::sync::mpsc;

use super::mutes::{MuteKey, Mutes};
use super::{message_event, push_details};
use crate::push::summary::{Notification, Topic};

/// The maximum number of messages that share their reads of mute settings.
const BATCH: usize = 256;

pub struct ChatPush {
    publisher: Arc<BestEffortEvents>,
    capacity: u32,
    /// Delivery must not wait for the mute settings, so one task reads them.
    queue: OnceLock<mpsc::Sender<OfflineMessage>>,
}

struct OfflineMessage {
    summary: MessageSummary,
    details: Arc<PushDetails>,
    /// The message as mute settings see it.
    notification: Option<Notification>,
    time: Millis,
    router: Arc<Router>,
}

impl Module for ChatPush {
    fn name(&self) -> &'static str {
        "chat push events"
    }

    fn install(self: Arc<Self>, registry: &mut RegistryBuilder) {
        registry.on_offline(self);
    }
}

/// Runs only for messages that the recipient should be notified of: a chat state must not trigger a
/// push notification.
impl OnOffline for ChatPush {
    fn on_offline(&self, Delivery { stanza, .. }: &Delivery, router: &Arc<Router>) {
        let Some(to) = stanza.to.as_ref().filter(|to| to.local().is_some()) else {
            return;
        };
        let time = router.now();
        let notification = Notification::of(stanza, None, time);
        let details = push_details(stanza, notification.as_ref(), &to.bare(), false);
        // A receipt causes no notification, but belongs to its conversation all the same.
        let other = || Some(Notification::new(stanza.from.clone()?, Topic::Update, time));
        let message = OfflineMessage {
            summary: message_event(stanza, to.bare()),
            details,
            notification: notification.or_else(other),
            time,
            router: router.clone(),
        };
        let queue = self.queue.get_or_init(|| self.start_task());
        if queue.try_send(message).is_err() {
            self.publisher.record_lost(1);
        }
    }
}

impl ChatPush {
    pub fn new(publisher: Arc<BestEffortEvents>, capacity: u32) -> ChatPush {
        ChatPush {
            publisher,
            capacity,
            queue: OnceLock::new(),
        }
    }

    fn start_task(&self) -> mpsc::Sender<OfflineMessage> {
        let (queue, mut queued) = mpsc::channel::<OfflineMessage>(self.capacity as usize);
        let publisher = self.publisher.clone();
        Task::isolated("chat push events").spawn(async move {
            let mut batch = Vec::new();
            while queued.recv_many(&mut batch, BATCH).await > 0 {
                // Only this task serves the queue, so it must outlast a panic.
                let publishing = publish_batch(std::mem::take(&mut batch), &publisher);
                let _ = Task::isolated("chat push events").catch(publishing).await;
            }
        });
        queue
    }
}

async fn publish_batch(batch: Vec<OfflineMessage>, publisher: &BestEffortEvents) {
    let Some(router) = batch.first().map(|message| message.router.clone()) else {
        return;
    };
    let key = |message: &OfflineMessage| {
        Some(MuteKey::new(
            &message.summary.account,
            message.notification.as_ref()?,
        ))
    };
    let keys = batch.iter().filter_map(key).collect();
    let mutes = Mutes::load(keys, &router).await;
    for message in batch {
        let is_muted = message
            .notification
            .is_some_and(|it| mutes.silences(&message.summary.account, &it, &router));
        let event = BestEffortEvent::Push {
            message: message.summary,
            details: message.details,
            is_muted,
        };
        publisher.offer(event, message.time);
    }
}
