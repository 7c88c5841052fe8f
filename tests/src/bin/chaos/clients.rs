//! The clients: pairs of a sender and a receiver on different nodes, which go to another node when theirs
//! is gone, and know what they were told.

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

/// Messages of a sender that may be unacknowledged.
const WINDOW: usize = 20;
/// Between two messages of a sender.
const PACE: Duration = Duration::from_millis(10);
/// When nothing came for so long, nothing more comes of what was sent.
const QUIET: Duration = Duration::from_secs(2);
/// A server that says nothing for so long, though it was asked, is gone for its client.
const PATIENCE: Duration = Duration::from_secs(4);

/// What all clients of one pair know of one fault.
#[derive(Default)]
pub struct Book {
    /// Numbers begin here: what comes of an earlier fault is smaller.
    pub first: u64,
    pub sent: AtomicU64,
    /// Sessions of the sender: the order of one is kept, and between two there is none.
    pub lives: AtomicU64,
    pub acknowledged: Mutex<HashSet<u64>>,
    /// Answered with an error: the sender knows that it was not taken.
    pub refused: Mutex<HashSet<u64>>,
    /// Number and stanza-id of everything that ever arrived.
    pub arrived: Mutex<HashMap<u64, String>>,
    pub faults: Mutex<Vec<String>>,
}

/// What all pairs share.
#[derive(Default)]
pub struct World {
    pub addresses: Vec<SocketAddr>,
    pub stop_sending: AtomicBool,
    pub stop: AtomicBool,
    pub resumed: AtomicUsize,
    pub resumed_elsewhere: AtomicUsize,
    pub not_resumed: AtomicUsize,
    pub binds: AtomicUsize,
    /// The longest time in which a client found no node that let it in.
    pub longest_out: Mutex<Duration>,
}

impl World {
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

/// Sends numbered messages until it is told to stop.
pub async fn send(world: Arc<World>, pair: usize, book: Arc<Book>) {
    let mut node = pair;
    let mut out_since = None;
    while !world.stop_sending.load(Ordering::Relaxed) {
        let address = world.addresses[node % world.addresses.len()];
        let client = timeout(PATIENCE, Client::login(address, &format!("sender{pair}"))).await;
        let Ok(Some(client)) = client else {
            out_since.get_or_insert_with(Instant::now);
            node += 1;
            sleep(Duration::from_millis(100)).await;
            continue;
        };
        world.is_in_again(out_since.take());
        world.binds.fetch_add(1, Ordering::Relaxed);
        send_on(client, &world, pair, &book).await;
        node += 1;
    }
}

/// On one connection. What was not acknowledged when it ends may have arrived or not.
async fn send_on(mut client: Client, world: &World, pair: usize, book: &Book) {
    let mut outstanding: BTreeMap<u64, u64> = BTreeMap::new();
    let (mut count, mut handled, mut last_heard) = (0, 0, Instant::now());
    let life = book.lives.fetch_add(1, Ordering::Relaxed);
    loop {
        let stops = world.stop_sending.load(Ordering::Relaxed);
        // An error may come behind the acknowledgement of what it answers.
        let is_over = stops && outstanding.is_empty() && last_heard.elapsed() > QUIET;
        if is_over || last_heard.elapsed() > PATIENCE {
            return;
        }
        if outstanding.len() < WINDOW && !stops {
            let number = book.first + book.sent.fetch_add(1, Ordering::Relaxed);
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
        last_heard = Instant::now();
        match frame {
            Some(Frame::Element(element)) if element.is("a", ns::SM) => {
                let h: u64 = element
                    .attribute("h")
                    .and_then(|h| h.parse().ok())
                    .unwrap_or(0);
                let later = outstanding.split_off(&(h + 1));
                book.acknowledged.lock().extend(outstanding.into_values());
                outstanding = later;
            }
            Some(Frame::Stanza(stanza)) => {
                handled += 1;
                let number = stanza
                    .id
                    .as_deref()
                    .and_then(|id| id.strip_prefix('n')?.parse().ok());
                if let Some(number) = number.filter(|_| stanza.is_error()) {
                    book.refused.lock().insert(number);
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

/// What a client knows of its session, over several connections.
struct Held {
    id: String,
    node: usize,
    handled: u64,
    /// The highest number of each of the sender's sessions.
    last: HashMap<u64, u64>,
    had: HashSet<u64>,
}

/// Receives until it is told to stop. Every other one resumes its session where it can, on another node.
pub async fn receive(world: Arc<World>, pair: usize, book: Arc<Book>) {
    let mut node = pair + 1;
    let (mut held, mut out_since): (Option<Held>, Option<Instant>) = (None, None);
    while !world.stops() {
        let there = node % world.addresses.len();
        let entered = enter(&world, there, pair, held.take());
        let Ok(Some((client, mut session))) = timeout(PATIENCE * 2, entered).await else {
            out_since.get_or_insert_with(Instant::now);
            node += 1;
            sleep(Duration::from_millis(100)).await;
            continue;
        };
        world.is_in_again(out_since.take());
        receive_on(client, &world, &book, &mut session).await;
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
        Client::authenticate(world.addresses[node], &format!("receiver{pair}")).await?;
    if let Some(mut held) = held {
        if client.resume(&held.id, held.handled).await?.is_some() {
            world.resumed.fetch_add(1, Ordering::Relaxed);
            world
                .resumed_elsewhere
                .fetch_add(usize::from(held.node != node), Ordering::Relaxed);
            held.node = node;
            return Some((client, held));
        }
        world.not_resumed.fetch_add(1, Ordering::Relaxed);
    }
    client.bind("r").await?;
    world.binds.fetch_add(1, Ordering::Relaxed);
    let id = client.enable("resume='true'").await?;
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

async fn receive_on(mut client: Client, world: &World, book: &Book, session: &mut Held) {
    let mut asked = false;
    while !world.stops() {
        let Ok(frame) = timeout(PATIENCE / 2, client.next()).await else {
            // Is anybody there?
            if asked || !client.send(&format!("<r xmlns='{}'/>", ns::SM)).await {
                return;
            }
            asked = true;
            continue;
        };
        asked = false;
        match frame {
            Some(Frame::Stanza(stanza)) => {
                session.handled += 1;
                if stanza.kind == Kind::Message {
                    note(book, &stanza, session);
                } else if stanza.kind == Kind::Presence && stanza.is_error() {
                    // A node that was cut off right behind the bind says `wait`.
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
    // A server that is gone is noticed by the next read.
    client
        .send(&format!("<a xmlns='{}' h='{handled}'/>", ns::SM))
        .await;
}

/// The number of a message, and of its sender's session.
pub fn numbered(body: &str) -> Option<(u64, u64)> {
    let (number, life) = body.split_once(' ')?;
    Some((number.parse().ok()?, life.parse().ok()?))
}

fn note(book: &Book, stanza: &Stanza, session: &mut Held) {
    let body = stanza
        .payload
        .text_of("body", ns::CLIENT)
        .unwrap_or_default();
    let Some((number, life)) = numbered(&body).filter(|(number, _)| *number >= book.first) else {
        return;
    };
    let id = stanza.payload.get("stanza-id", ns::STANZA_ID);
    let id = id
        .and_then(|id| id.attribute("id").map(str::to_owned))
        .unwrap_or_default();
    let mut faults = book.faults.lock();
    if id.is_empty() {
        faults.push(format!("{number} came without a stanza-id"));
    }
    if !session.had.insert(number) {
        faults.push(format!("{number} came twice into one session"));
    } else {
        // Whatever is overtaken is counted, not only the first of it.
        let last = session.last.entry(life).or_insert(number);
        if *last > number {
            faults.push(format!("{number} came after {last} in one session"));
        }
        *last = number.max(*last);
    }
    if let Some(before) = book.arrived.lock().insert(number, id.clone())
        && before != id
    {
        faults.push(format!("{number} came again under another id"));
    }
}
