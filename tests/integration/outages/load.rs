//! The load: pairs of senders and receivers, a bystander that checks that the server stays
//! responsive, and the final accounting.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use meerkat_storage::AccountNumber;
use meerkat_storage::archive::{ArchiveFilter, PageEnd};
use meerkat_tests::client::Client;
use meerkat_tests::speed;
use meerkat_tests::wait_until;
use tokio::sync::watch;
use tokio::task::JoinHandle;
use tokio::time::{Instant, sleep, timeout};
use xmpp_core::xml::Frame;
use xmpp_core::{Kind, Stanza, ns};

use crate::outages::live::Live;
use crate::outages::pair::{Arrived, Resumable, Sent, TIMEOUT, login, number, receive, send};

const PAIRS: usize = 6;
/// Number of pairs whose receiver is online. The other receivers log in only at the end.
const PRESENT: usize = 4;
/// Speed threshold for the reply to a ping, whatever the state of the database.
const PING: Duration = Duration::from_secs(5);
/// Speed threshold for the service to resume. An idle machine needs one or two seconds.
const RECOVERY: Duration = Duration::from_secs(20);

pub struct Load {
    senders: Vec<JoinHandle<Sent>>,
    receivers: Vec<JoinHandle<Arrived>>,
    bystander: JoinHandle<Seen>,
    owners: Vec<AccountNumber>,
    stop_sending: watch::Sender<bool>,
    stop_receiving: watch::Sender<bool>,
    arrivals: Arc<AtomicU64>,
}

/// The bystander's observations.
#[derive(Default)]
pub struct Seen {
    pings: u64,
    slowest: Duration,
    /// Number of messages that the bystander sent to itself, which need no save.
    unsaved: u64,
    unsaved_arrived: u64,
    faults: Vec<String>,
}

/// Totals over all clients.
pub struct Account {
    pub sent: u64,
    pub acknowledged: u64,
    pub refused: u64,
    /// Number of resumptions, each by a sender whose commit was in doubt.
    pub resumptions: u64,
    seen: Seen,
}

impl Load {
    pub async fn start(live: &Live) -> Load {
        let (stop_sending, sending) = watch::channel(false);
        let (stop_receiving, receiving) = watch::channel(false);
        let mut owners = Vec::new();
        let arrivals = Arc::new(AtomicU64::new(0));
        for pair in 0..PAIRS {
            owners.push(live.account(&format!("sender{pair}")).await);
            live.account(&format!("receiver{pair}")).await;
        }
        live.account("bystander").await;
        // These clients log in before any fault is injected.
        let mut receivers = Vec::new();
        let mut senders = Vec::new();
        for pair in 0..PRESENT {
            let client = login(live.address, &format!("receiver{pair}")).await;
            receivers.push(tokio::spawn(receive(
                client,
                pair,
                receiving.clone(),
                arrivals.clone(),
            )));
        }
        let bystander = login(live.address, "bystander").await;
        for pair in 0..PAIRS {
            let client = Resumable::login(live.address, format!("sender{pair}")).await;
            senders.push(tokio::spawn(send(client, pair, sending.clone())));
        }
        let load = Load {
            receivers,
            senders,
            bystander: tokio::spawn(stand_by(bystander, sending)),
            owners,
            stop_sending,
            stop_receiving,
            arrivals: arrivals.clone(),
        };
        load.until_flowing().await;
        sleep(Duration::from_secs(1)).await;
        load
    }

    /// Returns how many messages have arrived so far.
    pub fn arrived(&self) -> u64 {
        self.arrivals.load(Ordering::SeqCst)
    }

    /// Waits until 50 more messages have arrived, and returns how long that took.
    pub async fn until_flowing(&self) -> Duration {
        let started = Instant::now();
        let before = self.arrived();
        wait_until!(
            TIMEOUT,
            self.arrived() >= before + 50,
            "the service does not resume within {TIMEOUT:?}"
        );
        let elapsed = started.elapsed();
        speed::assert_under("resuming the service", elapsed, RECOVERY);
        sleep(Duration::from_secs(1)).await;
        elapsed
    }

    /// Stops all clients, and compares their records with each other and with the store.
    pub async fn settle(mut self, live: &Live) -> Account {
        self.stop_sending.send_replace(true);
        let mut sent = Vec::new();
        for sender in self.senders {
            sent.push(sender.await.expect("it ends"));
        }
        for pair in PRESENT..PAIRS {
            let client = login(live.address, &format!("receiver{pair}")).await;
            let stop = self.stop_receiving.subscribe();
            let receiving = receive(client, pair, stop, self.arrivals.clone());
            self.receivers.push(tokio::spawn(receiving));
        }
        // The accounting below names the messages that are still missing after the timeout.
        let expected: usize = sent.iter().map(|sent| sent.acknowledged().len()).sum();
        let started = Instant::now();
        while self.arrivals.load(Ordering::SeqCst) < expected as u64 && started.elapsed() < TIMEOUT
        {
            sleep(Duration::from_millis(20)).await;
        }
        self.stop_receiving.send_replace(true);
        let mut arrived = Vec::new();
        for receiver in self.receivers {
            arrived.push(receiver.await.expect("it ends"));
        }
        let seen = self.bystander.await.expect("it ends");
        speed::assert_under("a ping", seen.slowest, PING);
        let mut faults = seen.faults.clone();
        let mut account = Account {
            sent: 0,
            acknowledged: 0,
            refused: 0,
            resumptions: 0,
            seen,
        };
        for (pair, (sent, arrived)) in sent.iter().zip(&arrived).enumerate() {
            account.add(sent);
            faults.extend(sent.faults.iter().chain(&arrived.faults).cloned());
            let acknowledged = sent.acknowledged();
            let archived = archived(live, self.owners[pair], &mut faults).await;
            for (name, numbers) in [("arrived", &arrived.numbers), ("archived", &archived)] {
                let lost: Vec<u64> = (&acknowledged - numbers).into_iter().collect();
                let kept: Vec<u64> = (numbers - &acknowledged).into_iter().collect();
                if !lost.is_empty() {
                    let sent = sent.sent;
                    faults.push(format!(
                        "pair {pair}: acknowledged and not {name}: {lost:?} of {sent}"
                    ));
                }
                if !kept.is_empty() {
                    faults.push(format!("pair {pair}: refused and {name}: {kept:?}"));
                }
            }
        }
        println!("{account}");
        assert!(faults.is_empty(), "{}", faults.join("\n"));
        account
    }
}

/// Returns the message numbers in the sender's archive, and records duplicates in `faults`.
async fn archived(live: &Live, owner: AccountNumber, faults: &mut Vec<String>) -> BTreeSet<u64> {
    let all = live
        .store()
        .archived(
            owner,
            &ArchiveFilter::default(),
            PageEnd::Oldest,
            10_000_000,
        )
        .await;
    let mut numbers = BTreeSet::new();
    for saved in all.expect("the archive is read") {
        let stanza = Stanza::read_trusted(&saved.stanza).expect("a stanza");
        if let Some(number) = number(&stanza)
            && !numbers.insert(number)
        {
            faults.push(format!("{number} is twice in an archive"));
        }
    }
    numbers
}

/// Repeatedly pings the server and sends itself a message that needs no save.
async fn stand_by(mut client: Client, stop: watch::Receiver<bool>) -> Seen {
    let mut seen = Seen::default();
    client.send("<presence/>").await;
    let mut handled = 0;
    while !*stop.borrow() {
        let started = Instant::now();
        let id = format!("p{}", seen.pings);
        let ping = format!(
            "<message to='bystander@localhost/r' type='headline'><body>{id}</body></message>\
             <iq type='get' to='localhost' id='{id}'><ping xmlns='urn:xmpp:ping'/></iq>"
        );
        client.send(&ping).await;
        seen.unsaved += 1;
        let answered = client.until(|frame| {
            handled += u32::from(matches!(frame, Frame::Stanza(_)));
            match frame {
                Frame::Stanza(stanza) if stanza.kind == Kind::Message && !stanza.is_error() => {
                    seen.unsaved_arrived += 1;
                    false
                }
                Frame::Stanza(stanza) => stanza.id.as_deref() == Some(&*id),
                _ => false,
            }
        });
        match timeout(TIMEOUT, answered).await {
            Ok(Some(())) => {}
            Ok(None) => {
                seen.faults.push("the bystander's session ended".to_owned());
                return seen;
            }
            Err(_) => seen
                .faults
                .push(format!("a ping had no answer within {TIMEOUT:?}")),
        }
        client
            .send(&format!("<a xmlns='{}' h='{handled}'/>", ns::SM))
            .await;
        seen.pings += 1;
        seen.slowest = seen.slowest.max(started.elapsed());
        sleep(Duration::from_millis(100)).await;
    }
    seen
}

impl Account {
    fn add(&mut self, sent: &Sent) {
        self.sent += sent.sent;
        self.resumptions += sent.resumptions;
        self.refused += sent.refused.len() as u64;
        self.acknowledged += sent.acknowledged().len() as u64;
    }
}

impl std::fmt::Display for Account {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let Account {
            sent,
            acknowledged,
            refused,
            resumptions,
            seen,
        } = self;
        write!(
            f,
            "sent {sent}, acknowledged {acknowledged}, refused {refused}, resumed {resumptions}; {} pings, the slowest {:?}; \
             {} of {} messages that need no save arrived",
            seen.pings, seen.slowest, seen.unsaved_arrived, seen.unsaved
        )
    }
}
