//! The database responds to a node late or never, while its clients retry on other nodes
//! (delivery: unanswered-commit, client-retry). `MEERKAT_SEEDS` sets the number of seeds.

use std::cell::Cell;
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;
use std::time::Duration;

use futures_util::future::join_all;
use meerkat_config::Config;
use meerkat_storage::archive::{Archive, ArchiveFilter, PageEnd};
use meerkat_storage::memory::{Interruption, MemoryStore};
use meerkat_storage::{MessageId, OfflineQueue, StoredMessage, Users};
use rand::prelude::*;
use tokio::time::Instant;
use xmpp_core::xml::Frame;
use xmpp_core::{BareJid, Condition, Element, Kind, Stanza, Type, ns};

use crate::nodes::{Client, Servers, bare, for_each_seed, pause};

const USERS: usize = 6;
const ROOMS: usize = 2;

#[derive(Clone)]
struct Message {
    id: String,
    to: BareJid,
}

/// A mobile app: it gives up on a silent stream, and sends its unacknowledged messages again on
/// another node.
struct App<'a> {
    servers: &'a Servers,
    /// The node whose database connection never fails.
    healthy: usize,
    number: usize,
    client: Client,
    /// `None` if the app binds a new session each time, as if it had been restarted.
    resume_id: Option<String>,
    /// Whether the app reuses its resource. Otherwise each session gets a random one.
    keeps_resource: bool,
    timeout: Duration,
    /// Number of stanzas that the server has acknowledged. `uncounted` holds the rest, and
    /// `progress` is the time of the last acknowledgement.
    counted: u32,
    uncounted: VecDeque<Option<Message>>,
    progress: Instant,
    sent: Vec<Message>,
    refused: BTreeSet<String>,
    /// The number of errors received, for stanzas of any kind.
    errors: usize,
    /// The chat messages received, by id, with the number of deliveries to the current session.
    received: BTreeMap<String, usize>,
    /// The IDs of the messages that were sent again.
    retried: BTreeSet<String>,
}

fn name(number: usize) -> String {
    format!("user{}", number % USERS)
}

fn room(number: usize) -> BareJid {
    BareJid::parse(&format!("room{}@conference.localhost", number % ROOMS)).expect("an address")
}

impl<'a> App<'a> {
    async fn start(
        servers: &'a Servers,
        healthy: usize,
        number: usize,
        chance: &mut StdRng,
    ) -> App<'a> {
        servers.create_account(&name(number)).await;
        let (client, id) = servers.log_in(number % 3, &name(number), "phone").await;
        let mut app = App {
            servers,
            healthy,
            number,
            client,
            resume_id: chance.random_bool(0.5).then_some(id),
            keeps_resource: chance.random_bool(0.5),
            timeout: Duration::from_millis(chance.random_range(3_000..12_000)),
            counted: 1,
            uncounted: VecDeque::new(),
            progress: Instant::now(),
            sent: Vec::new(),
            refused: BTreeSet::new(),
            errors: 0,
            received: BTreeMap::new(),
            retried: BTreeSet::new(),
        };
        app.write(None).await;
        app.read().await;
        app
    }

    /// Sends the message or, for `None`, the presence that joins the app's room.
    async fn write(&mut self, message: Option<Message>) {
        let xml = match &message {
            Some(Message { id, to }) => format!(
                "<message to='{to}' id='{id}' type='{}'><body>{id}</body><origin-id xmlns='{}' id='{id}'/></message>",
                if to.domain() == "localhost" {
                    "chat"
                } else {
                    "groupchat"
                },
                ns::STANZA_ID
            ),
            None => format!(
                "<presence to='{}/{}'><x xmlns='{}'/></presence>",
                room(self.number),
                self.number,
                ns::MUC
            ),
        };
        if self.uncounted.is_empty() {
            self.progress = Instant::now();
        }
        self.uncounted.push_back(message);
        self.client
            .send(&format!("{xml}<r xmlns='{}'/>", ns::SM))
            .await;
    }

    async fn run(mut self, mut chance: StdRng, is_over: &Cell<bool>) -> App<'a> {
        while !is_over.get() || !self.uncounted.is_empty() {
            if !is_over.get() && self.uncounted.len() < 10 {
                let to = if chance.random_bool(0.5) {
                    room(self.number)
                } else {
                    bare(&name(self.number + 1))
                };
                let message = Message {
                    id: format!("{}-{}", self.number, self.sent.len()),
                    to,
                };
                self.sent.push(message.clone());
                self.write(Some(message)).await;
            }
            pause(chance.random_range(50..600)).await;
            self.read().await;
            if self.client.is_closed
                || (!self.uncounted.is_empty() && self.progress.elapsed() > self.timeout)
            {
                self.reconnect(&mut chance).await;
            }
        }
        self
    }

    async fn read(&mut self) {
        while let Some(frame) = self.client.frame(Duration::from_millis(10)).await {
            match frame {
                Frame::Stanza(stanza) => self.receive(&stanza),
                Frame::Element(element) if element.name() == "r" => {
                    self.client
                        .send(&format!("<a xmlns='{}' h='{}'/>", ns::SM, self.client.h))
                        .await;
                }
                Frame::Element(element) => self.count(&element),
                _ => {}
            }
        }
    }

    fn receive(&mut self, stanza: &Stanza) {
        self.client.h += 1;
        self.errors += usize::from(stanza.type_ == Type::Error);
        let id = stanza.id.as_deref().unwrap_or_default().to_owned();
        match (stanza.kind, stanza.type_) {
            (Kind::Message, Type::Error) => _ = self.refused.insert(id),
            (Kind::Message, Type::Chat) => {
                let times = self.received.entry(id.clone()).or_default();
                *times += 1;
                assert_eq!(*times, 1, "{id} was delivered twice to one session");
            }
            _ => {}
        }
    }

    fn count(&mut self, answer: &Element) {
        let Some(h) = answer.attribute("h").and_then(|h| h.parse::<u32>().ok()) else {
            return;
        };
        if h > self.counted {
            self.uncounted.drain(..(h - self.counted) as usize);
            (self.counted, self.progress) = (h, Instant::now());
        }
    }

    async fn reconnect(&mut self, chance: &mut StdRng) {
        self.client.disconnect();
        let name = name(self.number);
        let h = self.client.h;
        let is_resumed = match self.resume_id.clone() {
            Some(id) => {
                self.client = self.servers.authenticate(self.healthy, &name).await;
                self.client.h = h;
                self.client
                    .send(&format!(
                        "<resume xmlns='{}' previd='{id}' h='{h}'/>",
                        ns::SM
                    ))
                    .await;
                let answer = self.client.element("resumed", "failed").await;
                answer.iter().for_each(|answer| self.count(answer));
                answer.is_some_and(|answer| answer.name() == "resumed")
            }
            None => false,
        };
        let mut again = std::mem::take(&mut self.uncounted);
        if !is_resumed {
            self.client.disconnect();
            let resource = if self.keeps_resource {
                "phone".to_owned()
            } else {
                chance.random::<u32>().to_string()
            };
            let (client, id) = self.servers.log_in(self.healthy, &name, &resource).await;
            (self.client, self.counted, self.resume_id) =
                (client, 1, self.resume_id.as_ref().map(|_| id));
            self.received.values_mut().for_each(|times| *times = 0);
            again.retain(|message| {
                message
                    .as_ref()
                    .is_some_and(|message| !self.refused.contains(&message.id))
            });
            again.push_front(None);
        }
        for message in again {
            self.retried.extend(message.iter().map(|it| it.id.clone()));
            self.write(message).await;
        }
    }
}

/// The number of copies of each message in an account's archive and in its offline queue.
struct Stored {
    archive: BTreeMap<String, usize>,
    queue: BTreeMap<String, usize>,
    /// The IDs in the archive, in its order.
    order: Vec<String>,
}

async fn stored(servers: &Servers, owner: &BareJid) -> Stored {
    let id = |saved: &StoredMessage| {
        let stanza = Stanza::read_trusted(&saved.stanza).expect("a stanza");
        stanza.id.expect("an id").to_string()
    };
    let count = |messages: &[StoredMessage]| {
        let mut counts = BTreeMap::new();
        for saved in messages {
            *counts.entry(id(saved)).or_default() += 1;
        }
        counts
    };
    let store = &servers.store;
    let all = 100_000;
    let owner = store
        .account(owner)
        .await
        .expect("reads")
        .expect("an owner")
        .number;
    let filter = ArchiveFilter::default();
    let archive = store.archived(owner, &filter, PageEnd::Oldest, all).await;
    let archive = archive.expect("reads");
    let queue = store.waiting(owner, MessageId(0), all).await;
    Stored {
        archive: count(&archive),
        queue: count(&queue.expect("reads")),
        order: archive.iter().map(id).collect(),
    }
}

async fn interrupt(connection: &MemoryStore, mut chance: StdRng) {
    pause(chance.random_range(1_000..4_000)).await;
    connection.interrupt_next_save(match chance.random_range(0..3) {
        0 => Interruption::RequestLost,
        1 => Interruption::ReplyLost(Duration::ZERO),
        _ => Interruption::ReplyLost(Duration::from_millis(chance.random_range(0..2_500))),
    });
    pause(chance.random_range(1_000..30_000)).await;
    connection.heal();
    pause(3_000).await;
}

/// Runs one simulation, and returns the number of messages that were retried.
async fn storm(seed: u64) -> usize {
    let mut chance = StdRng::seed_from_u64(seed);
    let connections = std::cell::RefCell::new(Vec::new());
    let connect = |store: &Arc<MemoryStore>| -> Arc<dyn meerkat_storage::Store> {
        let connection = Arc::new(store.connect());
        connections.borrow_mut().push(connection.clone());
        connection
    };
    let configure = |config: &mut Config| {
        (
            config.modules.muc.lock_new_rooms,
            config.modules.muc.persistent,
        ) = (false, true);
    };
    let servers = Servers::on(3, configure, connect).await;
    let healthy = seed as usize % 3;
    let mut apps = Vec::new();
    let is_over = Cell::new(false);
    for number in 0..USERS {
        apps.push(App::start(&servers, healthy, number, &mut chance).await);
    }
    let mut connections = connections.into_inner();
    connections.remove(healthy);
    let faults: Vec<_> = connections
        .iter()
        .map(|connection| interrupt(connection, StdRng::from_rng(&mut chance)))
        .collect();
    let faults = async {
        join_all(faults).await;
        is_over.set(true);
    };
    let running = join_all(
        apps.into_iter()
            .map(|app| app.run(StdRng::from_rng(&mut chance), &is_over)),
    );
    let (running, ()) = tokio::join!(
        tokio::time::timeout(Duration::from_mins(2), running),
        faults
    );
    let mut apps = running.expect("every message gets an answer");
    pause(10_000).await;
    for app in &mut apps {
        app.read().await;
    }
    // The error for a stanza that `h` has not counted is dropped with its session.
    let errors = servers.nodes.iter().map(|node| {
        let errors = &node.metrics.stanza_errors;
        errors.of(Condition::ResourceConstraint).value() as usize
    });
    let seen = apps.iter().map(|app| app.errors).sum();
    let mut unseen_rejections = errors.sum::<usize>().saturating_sub(seen);
    for app in &apps {
        let own = stored(&servers, &bare(&name(app.number))).await;
        let recipient = stored(&servers, &bare(&name(app.number + 1))).await;
        let room = stored(&servers, &room(app.number)).await;
        // Only a message whose first attempt was rejected may follow a later one
        // (delivery: sender-order).
        for Stored { order, .. } in [&recipient, &room] {
            let accepted = order.iter().filter(|id| !app.refused.contains(*id));
            let mut latest = 0;
            for number in accepted.filter_map(|id| app.sent.iter().position(|it| it.id == *id)) {
                if number < latest {
                    let id = &app.sent[number].id;
                    assert!(
                        app.retried.contains(id) && unseen_rejections > 0,
                        "{id} in {order:?}"
                    );
                    unseen_rejections -= 1;
                }
                latest = latest.max(number);
            }
        }
        for Message { id, to } in &app.sent {
            // A stored error may concern only the first attempt.
            if app.refused.contains(id) && app.retried.contains(id) {
                continue;
            }
            let expected = usize::from(!app.refused.contains(id));
            for Stored { archive, .. } in if to.domain() == "localhost" {
                vec![&recipient, &own]
            } else {
                vec![&room]
            } {
                assert_eq!(
                    archive.get(id).copied().unwrap_or(0),
                    expected,
                    "{id} to {to} in an archive"
                );
            }
            // A session that its client has abandoned keeps a message queued until the session
            // expires.
            let is_delivered = apps[(app.number + 1) % USERS].received.contains_key(id)
                || recipient.queue.contains_key(id);
            assert_eq!(
                is_delivered,
                expected == 1 && to.domain() == "localhost",
                "delivery of {id}"
            );
        }
    }
    apps.iter().map(|app| app.retried.len()).sum()
}

#[test]
fn messages_survive_late_or_lost_database_responses() {
    let retries: usize = for_each_seed(storm).into_iter().sum();
    assert!(retries > 0, "no client had to retry");
}

/// The read position is decided long before the message that it overlaps (delivery: sender-order).
#[tokio::test(start_paused = true)]
async fn read_position_is_not_counted_after_a_lost_commit() {
    let servers = Servers::new(2).await;
    servers.create_account("user0").await;
    let (mut client, id) = servers.log_in(0, "user0", "phone").await;
    servers.store.interrupt_next_save(Interruption::RequestLost);
    let (pubsub, node, sm) = (ns::PUBSUB, ns::DISPLAYED, ns::SM);
    let stanzas = format!(
        "<message to='user0@localhost' type='chat'><body>1</body></message>\
         <iq type='set' id='p'><pubsub xmlns='{pubsub}'><publish node='{node}'>\
         <item id='a@localhost'><displayed xmlns='{node}'/></item></publish></pubsub></iq>\
         <r xmlns='{sm}'/>"
    );
    client.send(&stanzas).await;
    assert!(client.element("a", "error").await.is_none());
    servers.store.heal();

    let mut client = servers.authenticate(1, "user0").await;
    let resume = format!("<resume xmlns='{sm}' previd='{id}' h='0'/>");
    client.send(&resume).await;
    let answer = client
        .element("resumed", "failed")
        .await
        .expect("an answer");
    // Only the initial presence is counted.
    assert_eq!(
        (answer.name(), answer.attribute("h")),
        ("resumed", Some("1"))
    );
    while let Some(stanza) = client.stanza().await {
        assert_ne!(stanza.id.as_deref(), Some("p"));
    }
}
