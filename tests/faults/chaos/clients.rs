//! Sender and receiver pairs on different nodes. Clients fail over to another node, and record
//! acknowledgements, errors and deliveries.

use std::collections::{BTreeMap, HashMap, HashSet};
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use meerkat_tests::client::Client;
use parking_lot::Mutex;
use tokio::time::{sleep, timeout};
use xmpp_core::xml::Frame;
use xmpp_core::{Kind, Stanza, ns};

/// The number of pairs that send all the time.
pub const PAIRS: usize = 12;
/// One more pair, whose sender a fault places on a node that must reject messages.
pub const WITNESS: usize = PAIRS;
/// A commit in doubt closes its sender's connection, so the witness has spare sessions.
const WITNESS_SESSIONS: usize = 4;
/// Maximum number of unacknowledged messages per sender.
const WINDOW: usize = 20;
/// The longest time for which a sender reads before it sends again.
const PACE: Duration = Duration::from_millis(10);
/// Idle time after which a sender expects no further replies.
const QUIET: Duration = Duration::from_secs(2);
/// Time after which a client abandons a server that does not respond.
const TIMEOUT: Duration = Duration::from_secs(4);
/// The limit of a login after the short attempts have failed for this long, as on a slow machine.
const PATIENCE: Duration = Duration::from_secs(20);

/// Returns the limit of the next login of a client that has been trying since `since`.
pub fn login_limit(since: Option<Instant>) -> Duration {
    if since.is_some_and(|since| since.elapsed() >= PATIENCE) {
        PATIENCE
    } else {
        TIMEOUT
    }
}

/// The delivery record of one pair during one fault.
#[derive(Default)]
pub struct Ledger {
    /// The first message number. Messages from earlier faults have lower numbers.
    pub first: u64,
    pub sent: AtomicU64,
    /// Number of sender sessions. Order is guaranteed within a session, but not across sessions.
    pub lives: AtomicU64,
    pub acknowledged: Mutex<HashSet<u64>>,
    /// Messages that were answered with an error.
    pub refused: Mutex<HashSet<u64>>,
    /// The stanza-id of every received message, by message number.
    pub arrived: Mutex<HashMap<u64, String>>,
    pub faults: Mutex<Vec<String>>,
}

/// State shared by all pairs.
#[derive(Default)]
pub struct World {
    pub addresses: Vec<SocketAddr>,
    /// One for each pair, including `WITNESS`.
    pub ledgers: Vec<Ledger>,
    /// The minimum time between a sender's messages. With zero, the senders saturate the machine.
    pub send_interval: Mutex<Duration>,
    pub stop_sending: AtomicBool,
    pub stop: AtomicBool,
    pub resumed: AtomicUsize,
    pub resumed_elsewhere: AtomicUsize,
    pub not_resumed: AtomicUsize,
    pub binds: AtomicUsize,
    /// The longest time for which a client could not log in to any node.
    pub longest_out: Mutex<Duration>,
}

impl World {
    /// Returns the number of times that a client has bound or resumed a session.
    pub fn logins(&self) -> usize {
        self.binds.load(Ordering::Relaxed) + self.resumed.load(Ordering::Relaxed)
    }

    /// Raises `send_interval` to at least `interval`.
    pub fn slow_down(&self, interval: Duration) {
        let mut current = self.send_interval.lock();
        *current = interval.max(*current);
    }

    /// Returns whether every pair has received a message.
    pub fn is_flowing(&self) -> bool {
        let has_received = |ledger: &Ledger| !ledger.arrived.lock().is_empty();
        self.ledgers[..PAIRS].iter().all(has_received)
    }

    fn stops(&self) -> bool {
        self.stop.load(Ordering::Relaxed)
    }

    fn is_in_again(&self, out_since: Option<Instant>) {
        if let Some(since) = out_since {
            let mut longest = self.longest_out.lock();
            *longest = (*longest).max(since.elapsed());
        }
    }
}

/// Sends numbered messages until `stop_sending` is set.
pub async fn send(world: Arc<World>, pair: usize) {
    let mut node = pair;
    let mut out_since = None;
    while !world.stop_sending.load(Ordering::Relaxed) {
        let address = world.addresses[node % world.addresses.len()];
        let limit = login_limit(out_since);
        let client = timeout(limit, Client::login(address, &format!("sender{pair}"))).await;
        let Ok(Some(client)) = client else {
            out_since.get_or_insert_with(Instant::now);
            node += 1;
            sleep(Duration::from_millis(100)).await;
            continue;
        };
        world.is_in_again(out_since.take());
        world.binds.fetch_add(1, Ordering::Relaxed);
        send_on(client, &world, pair).await;
        node += 1;
    }
}

/// A sender that stays on one node. The others leave it as soon as one of their commits is in doubt,
/// and so may never get a rejection.
pub struct Witness(Vec<Client>);

impl Witness {
    /// Opens sessions, which stay idle until `send` is called.
    pub async fn log_in(address: SocketAddr) -> Option<Witness> {
        let mut sessions = Vec::new();
        for resource in 0..WITNESS_SESSIONS {
            let mut client = Client::authenticated(address, &format!("sender{WITNESS}")).await?;
            client.bind(&resource.to_string()).await.ok()?;
            client.enable("").await.ok()?;
            sessions.push(client);
        }
        Some(Witness(sessions))
    }

    /// Sends until `stop_sending` is set, or all sessions are closed.
    pub async fn send(self, world: Arc<World>) {
        for client in self.0 {
            if !world.stop_sending.load(Ordering::Relaxed) {
                send_on(client, &world, WITNESS).await;
            }
        }
    }
}

/// Sends on one connection. Messages that are unacknowledged when it closes may or may not arrive.
async fn send_on(mut client: Client, world: &World, pair: usize) {
    let ledger = &world.ledgers[pair];
    // A rejection can take seconds, or no time at all.
    let (patience, least_interval) = match pair {
        WITNESS => (PATIENCE, PACE),
        _ => (TIMEOUT, Duration::ZERO),
    };
    let mut outstanding: BTreeMap<u64, u64> = BTreeMap::new();
    let mut count = 0;
    let mut handled = 0;
    let mut last_received = Instant::now();
    let mut next_send = Instant::now();
    let life = ledger.lives.fetch_add(1, Ordering::Relaxed);
    loop {
        let stops = world.stop_sending.load(Ordering::Relaxed);
        // A message's error reply may arrive after its acknowledgement.
        let is_over = stops && outstanding.is_empty() && last_received.elapsed() > QUIET;
        if is_over || last_received.elapsed() > patience {
            return;
        }
        if outstanding.len() < WINDOW && !stops && Instant::now() >= next_send {
            next_send = Instant::now() + least_interval.max(*world.send_interval.lock());
            let number = ledger.first + ledger.sent.fetch_add(1, Ordering::Relaxed);
            count += 1;
            outstanding.insert(count, number);
            let message = format!(
                "<message to='receiver{pair}@localhost' type='chat' id='n{number}'><body>{number} {life}</body></message><r xmlns='{}'/>",
                ns::SM
            );
            if !client.send(&message).await {
                return;
            }
        }
        let Ok(frame) = timeout(PACE, client.next()).await else {
            continue;
        };
        last_received = Instant::now();
        match frame {
            Some(Frame::Element(element)) if element.is("a", ns::SM) => {
                let h: u64 = element
                    .attribute("h")
                    .and_then(|h| h.parse().ok())
                    .unwrap_or(0);
                let later = outstanding.split_off(&(h + 1));
                ledger.acknowledged.lock().extend(outstanding.into_values());
                outstanding = later;
            }
            Some(Frame::Stanza(stanza)) => {
                handled += 1;
                let number = stanza
                    .id
                    .as_deref()
                    .and_then(|id| id.strip_prefix('n')?.parse().ok());
                if let Some(number) = number.filter(|_| stanza.is_error()) {
                    ledger.refused.lock().insert(number);
                }
            }
            Some(Frame::Element(element)) if element.is("r", ns::SM) => {
                acknowledge(&mut client, handled).await;
            }
            Some(_) => {}
            None => return,
        }
    }
}

/// A receiver's session state, kept across connections.
struct Held {
    id: String,
    node: usize,
    handled: u64,
    /// The highest message number received from each sender session.
    last: HashMap<u64, u64>,
    had: HashSet<u64>,
}

/// Receives until `stop` is set. Every second receiver tries to resume its session on another node.
pub async fn receive(world: Arc<World>, pair: usize) {
    let mut node = pair + 1;
    let mut held: Option<Held> = None;
    let mut out_since: Option<Instant> = None;
    while !world.stops() {
        let target = node % world.addresses.len();
        let entered = enter(&world, target, pair, held.take());
        let limit = login_limit(out_since) + TIMEOUT;
        let Ok(Some((client, mut session))) = timeout(limit, entered).await else {
            out_since.get_or_insert_with(Instant::now);
            node += 1;
            sleep(Duration::from_millis(100)).await;
            continue;
        };
        world.is_in_again(out_since.take());
        receive_on(client, &world, &world.ledgers[pair], &mut session).await;
        held = pair.is_multiple_of(2).then_some(session);
        node += 1;
    }
}

async fn enter(
    world: &World,
    node: usize,
    pair: usize,
    held: Option<Held>,
) -> Option<(Client, Held)> {
    let mut client =
        Client::authenticated(world.addresses[node], &format!("receiver{pair}")).await?;
    if let Some(mut held) = held {
        if client.resume(&held.id, held.handled).await.ok()?.is_some() {
            world.resumed.fetch_add(1, Ordering::Relaxed);
            world
                .resumed_elsewhere
                .fetch_add(usize::from(held.node != node), Ordering::Relaxed);
            held.node = node;
            return Some((client, held));
        }
        world.not_resumed.fetch_add(1, Ordering::Relaxed);
    }
    client.bind("r").await.ok()?;
    world.binds.fetch_add(1, Ordering::Relaxed);
    let id = client.enable("resume='true'").await.ok()?;
    client.send("<presence/>").await;
    Some((
        client,
        Held {
            id,
            node,
            handled: 0,
            last: HashMap::new(),
            had: HashSet::new(),
        },
    ))
}

async fn receive_on(mut client: Client, world: &World, ledger: &Ledger, session: &mut Held) {
    let mut ack_requested = false;
    while !world.stops() {
        let Ok(frame) = timeout(TIMEOUT / 2, client.next()).await else {
            // Check that the server is still responsive.
            if ack_requested || !client.send(&format!("<r xmlns='{}'/>", ns::SM)).await {
                return;
            }
            ack_requested = true;
            continue;
        };
        ack_requested = false;
        match frame {
            Some(Frame::Stanza(stanza)) => {
                session.handled += 1;
                if stanza.kind == Kind::Message {
                    note(ledger, &stanza, session);
                } else if stanza.kind == Kind::Presence && stanza.is_error() {
                    // A node that was partitioned just after the bind returns an error of type
                    // `wait`.
                    sleep(Duration::from_millis(100)).await;
                    client.send("<presence/>").await;
                }
            }
            Some(Frame::Element(element)) if element.is("r", ns::SM) => {
                acknowledge(&mut client, session.handled).await;
            }
            Some(_) => {}
            None => return,
        }
    }
}

async fn acknowledge(client: &mut Client, handled: u64) {
    // The next read detects a closed connection.
    client
        .send(&format!("<a xmlns='{}' h='{handled}'/>", ns::SM))
        .await;
}

/// Parses a body into the message number and the sender's session number.
pub fn numbered(body: &str) -> Option<(u64, u64)> {
    let (number, life) = body.split_once(' ')?;
    Some((number.parse().ok()?, life.parse().ok()?))
}

fn note(ledger: &Ledger, stanza: &Stanza, session: &mut Held) {
    let body = stanza
        .payload
        .text_of("body", ns::CLIENT)
        .unwrap_or_default();
    let Some((number, life)) = numbered(&body).filter(|(number, _)| *number >= ledger.first) else {
        return;
    };
    let id = stanza.payload.get("stanza-id", ns::STANZA_ID);
    let id = id
        .and_then(|id| id.attribute("id").map(str::to_owned))
        .unwrap_or_default();
    let mut faults = ledger.faults.lock();
    if id.is_empty() {
        faults.push(format!("{number} arrived without a stanza-id"));
    }
    if !session.had.insert(number) {
        faults.push(format!("{number} arrived twice in one session"));
    } else {
        // Compare with the maximum, so that every reordered message is counted.
        let last = session.last.entry(life).or_insert(number);
        if *last > number {
            faults.push(format!("{number} arrived after {last} in one session"));
        }
        *last = number.max(*last);
    }
    if let Some(before) = ledger.arrived.lock().insert(number, id.clone())
        && before != id
    {
        faults.push(format!(
            "{number} was redelivered with a different stanza-id"
        ));
    }
}
