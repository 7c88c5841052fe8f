//! A sender and a receiver of numbered messages. Each records what it gets from the server.

use std::collections::{BTreeMap, BTreeSet};
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use meerkat_tests::client::Client;
use meerkat_tests::wait_until;
use tokio::sync::watch;
use tokio::time::timeout;
use xmpp_core::xml::Frame;
use xmpp_core::{ErrorType, Kind, Stanza, ns};

/// Maximum number of unacknowledged messages per sender.
const WINDOW: usize = 10;
/// Timeout for messages in flight. `QUIET` is the idle time after which a stopping client finishes.
pub const TIMEOUT: Duration = Duration::from_mins(1);
const QUIET: Duration = Duration::from_secs(2);

/// The outcomes of a sender's messages.
#[derive(Default)]
pub struct Sent {
    pub sent: u64,
    /// Messages that the server has counted as handled, including the rejected ones.
    decided: BTreeSet<u64>,
    pub refused: BTreeSet<u64>,
    pub resumptions: u64,
    pub faults: Vec<String>,
}

impl Sent {
    pub fn acknowledged(&self) -> BTreeSet<u64> {
        &self.decided - &self.refused
    }
}

/// Logs in, with retries: on a busy machine a login may fail because the database times out.
pub async fn login(address: SocketAddr, name: &str) -> Client {
    for _ in 0..20 {
        if let Some(client) = Client::login(address, name).await {
            return client;
        }
        tokio::time::sleep(Duration::from_millis(500)).await;
    }
    panic!("{name} cannot log in")
}

/// A sender's stream, and what it needs to resume its session.
pub struct Resumable {
    client: Client,
    address: SocketAddr,
    name: String,
    id: String,
}

impl Resumable {
    pub async fn login(address: SocketAddr, name: String) -> Resumable {
        let mut client = authenticate(address, &name).await;
        client.bind("r").await.expect("binds");
        let id = client
            .enable("resume='true'")
            .await
            .expect("enables stream management");
        Resumable {
            client,
            address,
            name,
            id,
        }
    }

    /// Returns the server's `h`, or `None` if the session has ended.
    async fn resume(&mut self, handled: u64) -> Option<u64> {
        loop {
            self.client = authenticate(self.address, &self.name).await;
            if let Ok(answer) = self.client.resume(&self.id, handled).await {
                return answer;
            }
        }
    }
}

/// Authenticates, retrying while the database is down.
async fn authenticate(address: SocketAddr, name: &str) -> Client {
    wait_until!(
        2 * TIMEOUT,
        Client::authenticated(address, name).await,
        "{name} cannot authenticate"
    )
}

fn message(pair: usize, number: u64) -> String {
    format!(
        "<message to='receiver{pair}@localhost' type='chat' id='n{number}'><body>{number}</body></message><r xmlns='{}'/>",
        ns::SM
    )
}

/// Sends until `stop` is set, then waits for the outcome of every message.
pub async fn send(mut stream: Resumable, pair: usize, mut stop: watch::Receiver<bool>) -> Sent {
    let mut sent = Sent::default();
    // Maps the stream's stanza count to the message's number.
    let mut outstanding: BTreeMap<u64, u64> = BTreeMap::new();
    let mut refusals = 0;
    let mut handled = 0;
    loop {
        let client = &mut stream.client;
        let stops = *stop.borrow_and_update();
        while !stops && outstanding.len() < WINDOW {
            let number = sent.sent;
            sent.sent += 1;
            outstanding.insert(sent.sent, number);
            client.send(&message(pair, number)).await;
        }
        // An error may arrive after the acknowledgement that counts its message.
        let time_limit = if stops && outstanding.is_empty() {
            QUIET
        } else {
            TIMEOUT
        };
        let frame = tokio::select! {
            frame = timeout(time_limit, client.next()) => frame,
            _ = stop.changed(), if !stops => continue,
        };
        match frame {
            Ok(Some(Frame::Element(element))) if element.is("a", ns::SM) => {
                let h: u64 = element
                    .attribute("h")
                    .and_then(|h| h.parse().ok())
                    .unwrap_or(0);
                sent.count(h, &mut outstanding);
            }
            Ok(Some(Frame::Element(element))) if element.is("r", ns::SM) => {
                client
                    .send(&format!("<a xmlns='{}' h='{handled}'/>", ns::SM))
                    .await;
            }
            Ok(Some(Frame::Stanza(stanza))) if !stanza.is_error() => handled += 1,
            Ok(Some(Frame::Stanza(stanza))) => {
                handled += 1;
                sent.refuse(&stanza);
                refusals += 1;
                // Back off, as a client would after a temporary error.
                if refusals % WINDOW == 0 {
                    tokio::time::sleep(Duration::from_millis(50)).await;
                }
            }
            Ok(Some(_)) => {}
            Ok(None) => {
                let Some(h) = stream.resume(handled).await else {
                    sent.faults
                        .push(format!("sender {pair}: its session ended"));
                    return sent;
                };
                sent.resumptions += 1;
                sent.count(h, &mut outstanding);
                for number in outstanding.values() {
                    stream.client.send(&message(pair, *number)).await;
                }
            }
            Err(_) if stops && outstanding.is_empty() => return sent,
            Err(_) => {
                sent.faults
                    .push(format!("sender {pair}: received nothing for {TIMEOUT:?}"));
                return sent;
            }
        }
    }
}

impl Sent {
    fn count(&mut self, h: u64, outstanding: &mut BTreeMap<u64, u64>) {
        let later = outstanding.split_off(&(h + 1));
        self.decided
            .extend(std::mem::replace(outstanding, later).into_values());
    }

    fn refuse(&mut self, stanza: &Stanza) {
        let number = stanza
            .id
            .as_deref()
            .and_then(|id| id.strip_prefix('n')?.parse().ok());
        let Some(number) = number else {
            return self.faults.push(format!("an error for {:?}", stanza.id));
        };
        if stanza
            .error()
            .is_none_or(|error| error.type_ != ErrorType::Wait)
        {
            self.faults
                .push(format!("{number} was refused with {:?}", stanza.error()));
        }
        if !self.refused.insert(number) {
            self.faults.push(format!("{number} was refused twice"));
        }
    }
}

/// The messages that a receiver got.
#[derive(Default)]
pub struct Arrived {
    pub numbers: BTreeSet<u64>,
    pub faults: Vec<String>,
}

/// Receives and acknowledges until `stop` is set and the stream is idle. Increments `arrivals` for
/// each message.
pub async fn receive(
    mut client: Client,
    pair: usize,
    stop: watch::Receiver<bool>,
    arrivals: Arc<AtomicU64>,
) -> Arrived {
    let mut received = Arrived::default();
    client.send("<presence/>").await;
    let mut handled = 0;
    let mut last = None;
    loop {
        match timeout(QUIET, client.next()).await {
            Ok(Some(Frame::Stanza(stanza))) => {
                handled += 1;
                if stanza.kind == Kind::Message {
                    received.note(pair, &stanza, &mut last);
                    arrivals.fetch_add(1, Ordering::SeqCst);
                }
            }
            Ok(Some(Frame::Element(element))) if element.is("r", ns::SM) => {
                client
                    .send(&format!("<a xmlns='{}' h='{handled}'/>", ns::SM))
                    .await;
            }
            Ok(Some(_)) => {}
            Ok(None) => {
                received
                    .faults
                    .push(format!("receiver {pair}: its session ended"));
                return received;
            }
            Err(_) if *stop.borrow() => return received,
            Err(_) => {}
        }
    }
}

impl Arrived {
    fn note(&mut self, pair: usize, stanza: &Stanza, last: &mut Option<u64>) {
        let Some(number) = number(stanza) else { return };
        if last.is_some_and(|last| last >= number) {
            self.faults
                .push(format!("pair {pair}: {number} arrived after {last:?}"));
        }
        *last = Some(number);
        if !self.numbers.insert(number) {
            self.faults
                .push(format!("pair {pair}: {number} arrived twice"));
        }
    }
}

/// Returns the number in a message's body.
pub fn number(stanza: &Stanza) -> Option<u64> {
    stanza
        .payload
        .text_of("body", ns::CLIENT)
        .and_then(|body| body.parse().ok())
}
