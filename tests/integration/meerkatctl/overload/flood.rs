//! Floods that need several times the server's memory (delivery: shedding-loses-nothing).

use std::collections::{HashSet, VecDeque};
use std::io::{Read, Write};
use std::net::{Shutdown, SocketAddr, TcpStream};
use std::ops::Range;
use std::process::Command;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::thread;
use std::time::Duration;

use meerkat_tests::client::BlockingClient;
use meerkat_tests::process::server::run;
use memchr::memmem;
use parking_lot::Mutex;

use super::cgroup::Cgroup;
use super::{CLIENT_HEADER, Monitored, OVERLOADED, TIMEOUT};

const CAP_BYTES: u64 = 256 << 20;
/// Each reader is sent 900 KB, which is just within the limits of one session.
const MESSAGES_PER_READER: usize = 30;
const BODY_BYTES: usize = 30_000;
const SENDERS: usize = 4;
/// The server may shed a sender of large stanzas too, and then refuses its login. An idle session is
/// never shed, so each sender opens its replacements in advance.
const SESSIONS_PER_SENDER: usize = 24;
const ACCOUNTS: usize = 4;

/// Returns the number of slow readers. The cap has room for fewer than 200.
fn readers() -> usize {
    meerkat_tests::parameter("MEERKAT_FLOOD_READERS", 600) as usize
}

/// The floods at full size run one at a time, because each also takes a gigabyte of socket buffers.
static FULL_SIZE: Mutex<()> = Mutex::new(());

/// A server with a memory limit.
struct Capped {
    monitored: Monitored,
    /// The group whose limit the server must find by itself. Without one, the budget is configured.
    cgroup: Option<Cgroup>,
    budget: u64,
}

impl Capped {
    fn start(save: &str) -> Capped {
        let mut prlimit = Command::new("prlimit");
        prlimit.args(["--pid", &std::process::id().to_string(), "--nofile=12000:"]);
        run(prlimit, "").done();
        let cgroup = Cgroup::with_limit(CAP_BYTES);
        let monitored = Monitored::start(&settings(save), &[], &wrapper(&cgroup));
        if cgroup.is_none() {
            monitored.set_budget(CAP_BYTES);
        }
        Capped {
            monitored,
            cgroup,
            budget: CAP_BYTES,
        }
    }

    fn create_accounts(&self) -> SocketAddr {
        let server = &self.monitored.server;
        server.account("sender");
        (0..ACCOUNTS).for_each(|reader| server.account(&account(reader)));
        self.monitored.address("clients", 0)
    }

    /// Sends messages to sessions that never read, a quarter of which hibernate, during a flood of
    /// logins that never complete.
    fn survives_slow_readers(self, readers: usize) {
        let monitored = &self.monitored;
        let address = self.create_accounts();
        let mut connected: Vec<TcpStream> = (0..readers)
            .map(|reader| (reader, managed_session(address, &account(reader), reader)))
            .filter_map(|(reader, stream)| (reader % 4 != 3).then_some(stream))
            .collect();
        let mut bystander = BlockingClient::login(address, "sender", "bystander");
        let mut sessions = (0..).map(|number: usize| managed_session(address, "sender", number));
        let senders: Vec<Vec<TcpStream>> = (0..SENDERS)
            .map(|_| sessions.by_ref().take(SESSIONS_PER_SENDER).collect())
            .collect();

        let next = AtomicUsize::new(0);
        let next_reader = || Some(next.fetch_add(1, Ordering::Relaxed)).filter(|n| *n < readers);
        let acknowledged: Vec<_> = thread::scope(|scope| {
            let spawn = |sender| scope.spawn(move || send_to_readers(sender, next_reader));
            let senders: Vec<_> = senders.into_iter().map(spawn).collect();
            let is_over = || senders.iter().all(|sender| sender.is_finished());
            flood_with_logins(address, readers, is_over);
            let results = senders.into_iter().map(|sender| sender.join());
            results.flat_map(|sent| sent.expect("a sender")).collect()
        });

        self.assert_within_budget();
        assert_eq!(acknowledged.len(), readers, "a sender has no session left");
        // The slow readers are still connected, so the server must recover without their help.
        monitored.wait_until("slow readers are shed", || {
            monitored.shed("slow_reader") > 0
        });
        monitored.wait_until("it is ready again", || monitored.is_ready());
        for action in ["caches", "hibernating", "login"] {
            assert!(monitored.shed(action) > 0, "{action}");
        }
        bystander.send("<iq type='get' id='ping'><ping xmlns='urn:xmpp:ping'/></iq>");
        bystander.read_until("id='ping'");
        // The kernel has discarded the output of the sessions that were shed long ago, or of all
        // of them if socket buffers count.
        let is_reset = self
            .cgroup
            .as_ref()
            .is_some_and(Cgroup::counts_socket_buffers);
        assert!(is_reset || connected.iter_mut().rev().any(ends_with_overload_error));
        drop((connected, bystander));
        self.assert_nothing_is_lost(&acknowledged);
    }

    /// Asserts that the server is still running and, if no cgroup would have killed it, that it has
    /// never exceeded its budget.
    fn assert_within_budget(&self) {
        let (peak, budget) = (self.monitored.process_bytes("VmHWM"), self.budget);
        let in_cgroup = self.cgroup.is_some();
        println!("peak RSS {peak}, budget {budget}, in a cgroup: {in_cgroup}");
        assert!(in_cgroup || peak <= budget, "{peak} of {budget} bytes");
        assert_eq!(self.monitored.metric("meerkat_memory_budget_bytes"), budget);
    }

    /// Restarts the server, which ends the remaining sessions, and reads every account's offline
    /// messages. `acknowledged` has readers, each with the numbers of its messages.
    fn assert_nothing_is_lost(mut self, acknowledged: &[(usize, Range<usize>)]) {
        assert!(!acknowledged.is_empty());
        let shed = ["hibernating", "login", "slow_reader", "large_sender"]
            .map(|action| (action, self.monitored.shed(action)));
        println!("{} acknowledged batches; shed {shed:?}", acknowledged.len());
        self.monitored.server.signal("-TERM");
        assert_eq!(self.monitored.server.wait(), Some(0));
        self.monitored.run(&[], &wrapper(&self.cgroup));
        let address = self.monitored.address("clients", 0);
        for name in (0..ACCOUNTS).map(account) {
            let own = acknowledged.iter().filter(|(to, _)| account(*to) == name);
            let missing = own.flat_map(|(_, numbers)| numbers.clone()).collect();
            receive_all(BlockingClient::login(address, &name, "phone"), missing);
        }
    }
}

fn settings(save: &str) -> String {
    format!(
        "messages.save = '{save}'\n\
         modules.mam.enabled = false\n\
         general.drain_seconds = 120\n\
         general.log_level = 'warn'\n\
         limits.bytes_per_second = 'none'\n\
         limits.connections_per_address = 'none'\n\
         limits.offline_messages = 1_000_000\n\
         limits.sessions_per_account = 10_000\n"
    )
}

fn wrapper(cgroup: &Option<Cgroup>) -> Vec<&str> {
    cgroup.as_ref().map(Cgroup::wrapper).unwrap_or_default()
}

fn account(reader: usize) -> String {
    format!("reader{}", reader % ACCOUNTS)
}

fn message(reader: usize, number: usize, body: &str) -> String {
    let account = account(reader);
    format!(
        "<message type='chat' to='{account}@localhost/r{reader}'><body>{number} {body}</body></message>"
    )
}

/// Opens a resumable session with the resource `r` and `number`.
fn managed_session(address: SocketAddr, name: &str, number: usize) -> TcpStream {
    let mut client = BlockingClient::login(address, name, &format!("r{number}"));
    client.send("<enable xmlns='urn:xmpp:sm:3' resume='true'/>");
    client.read_until("/>");
    let stream = client.into_stream();
    stream.set_read_timeout(Some(TIMEOUT)).expect("a timeout");
    stream
}

/// Sends each reader its messages, and repeats them on the next session if the server ends one.
/// Returns the readers whose messages were acknowledged, with the numbers of those.
fn send_to_readers(
    mut sessions: Vec<TcpStream>,
    next_reader: impl Fn() -> Option<usize>,
) -> Vec<(usize, Range<usize>)> {
    let body = "x".repeat(BODY_BYTES);
    let mut acknowledged = Vec::new();
    while let Some(reader) = next_reader() {
        let numbers = reader * MESSAGES_PER_READER..(reader + 1) * MESSAGES_PER_READER;
        let messages = numbers.clone().map(|number| message(reader, number, &body));
        let input = messages.collect::<String>() + "<r xmlns='urn:xmpp:sm:3'/>";
        while let Some(sender) = sessions.last_mut()
            && (sender.write_all(input.as_bytes()).is_err() || !is_acknowledged(sender))
        {
            sessions.pop();
        }
        if sessions.is_empty() {
            break;
        }
        acknowledged.push((reader, numbers));
    }
    acknowledged
}

/// Waits for the answer to an `<r/>`. Returns false if the stream ends first.
fn is_acknowledged(sender: &mut TcpStream) -> bool {
    let mut received = String::new();
    let mut buffer = [0; 1024];
    while let Ok(read @ 1..) = sender.read(&mut buffer) {
        received.push_str(&String::from_utf8_lossy(&buffer[..read]));
        assert!(!received.contains("<message"), "a bounce: {received}");
        if received.contains("<a ") {
            return true;
        }
    }
    false
}

/// Opens connections that send 48 KB of an `<auth/>` element, and keeps the latest `open` of them.
fn flood_with_logins(address: SocketAddr, open: usize, is_over: impl Fn() -> bool) {
    let input = format!(
        "{CLIENT_HEADER}<auth xmlns='urn:ietf:params:xml:ns:xmpp-sasl' mechanism='PLAIN'>{}",
        "A".repeat(48_000)
    );
    let mut streams = VecDeque::new();
    while !is_over() {
        if let Ok(mut stream) = TcpStream::connect_timeout(&address, Duration::from_millis(100)) {
            // The server may have refused the connection already.
            let _ = stream.write_all(input.as_bytes());
            streams.push_front(stream);
            streams.truncate(open);
        }
        // This pause sets the rate of the flood.
        thread::sleep(Duration::from_millis(4));
    }
}

/// Reads a slow reader's stream to its end.
fn ends_with_overload_error(reader: &mut TcpStream) -> bool {
    let mut received = Vec::new();
    let _ = reader.shutdown(Shutdown::Write);
    let _ = reader.read_to_end(&mut received);
    received.ends_with(b"</stream:stream>")
        && memmem::find(&received, OVERLOADED.as_bytes()).is_some()
}

/// Reads offline messages until all of the `missing` numbers have arrived.
fn receive_all(mut client: BlockingClient, mut missing: HashSet<usize>) {
    const BODY: &[u8] = b"<body>";
    client.send("<presence/>");
    let mut stream = client.into_stream();
    let mut buffer = vec![0; 256 << 10];
    let mut received = Vec::new();
    while !missing.is_empty() {
        let read = stream.read(&mut buffer).unwrap_or(0);
        assert!(read > 0, "{} messages are lost", missing.len());
        received.extend_from_slice(&buffer[..read]);
        for at in memmem::find_iter(&received, BODY) {
            let body = &received[at + BODY.len()..];
            if let Some(end) = memchr::memchr(b' ', body) {
                let number = String::from_utf8_lossy(&body[..end]).parse::<usize>();
                missing.remove(&number.expect("a number"));
            }
        }
        // Keep enough for a number that is split between two reads.
        received.drain(..received.len().saturating_sub(32));
    }
}

mod long {
    use super::*;

    #[test]
    fn several_times_the_load_that_fits_when_messages_are_saved_first() {
        let _turn = FULL_SIZE.lock();
        Capped::start("always").survives_slow_readers(readers());
    }

    #[test]
    fn several_times_the_load_that_fits_when_messages_are_saved_unless_delivered() {
        let _turn = FULL_SIZE.lock();
        Capped::start("unless-delivered").survives_slow_readers(readers());
    }

    /// Each session sends one large message, and then most of another.
    #[test]
    fn many_senders_of_large_stanzas() {
        let _turn = FULL_SIZE.lock();
        let capped = Capped::start("always");
        let address = capped.create_accounts();
        let mut senders: Vec<TcpStream> = (0..2_000)
            .map(|number| managed_session(address, "sender", number))
            .collect();
        let body = "x".repeat(250_000);
        for (number, sender) in senders.iter_mut().enumerate() {
            let complete = message(number, number, &body);
            let input = format!("{complete}<r xmlns='urn:xmpp:sm:3'/><message><body>{body}");
            sender.write_all(input.as_bytes()).expect("sent");
        }
        let mut acknowledged = Vec::new();
        for (number, sender) in senders.iter_mut().enumerate() {
            if is_acknowledged(sender) {
                acknowledged.push((number, number..number + 1));
            }
        }
        capped.assert_within_budget();
        let monitored = &capped.monitored;
        assert!(monitored.shed("large_sender") > 0);
        monitored.wait_until("it is ready again", || monitored.is_ready());
        drop(senders);
        capped.assert_nothing_is_lost(&acknowledged);
    }

    #[test]
    fn a_small_flood_stays_within_a_configured_budget() {
        let monitored = Monitored::start(&settings("unless-delivered"), &[], &[]);
        let room = 96 << 20;
        let budget = monitored.process_bytes("VmRSS") + room as u64;
        monitored.set_budget(budget);
        let capped = Capped {
            monitored,
            cgroup: None,
            budget,
        };
        // Even the readers that stay connected need more than that room.
        capped.survives_slow_readers(room / (MESSAGES_PER_READER * BODY_BYTES) * 3 / 2);
    }
}
