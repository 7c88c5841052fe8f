//! Clusters without a database server: every node has a copy of the SQLite database, and writes go
//! through the Raft log.

mod backups;
mod comparing;
mod faults;
mod forming;
mod inspection;
mod long;
mod loop_disk;
mod waiting;

use std::path::PathBuf;
use std::time::{Duration, Instant};

use meerkat_tests::client::BlockingClient;
use meerkat_tests::process::cluster::{DEFAULT_TIMEOUTS, ProcessCluster, until, up, voters};
use meerkat_tests::process::http::get;
use meerkat_tests::process::server::ProcessServer;

const TIMEOUT: Duration = Duration::from_secs(30);
/// The delay before a sender continues after an error.
const RETRY_DELAY: Duration = Duration::from_millis(50);

/// Romeo's session, which sends numbered messages to Juliet and records the accepted ones.
struct Sender {
    client: BlockingClient,
    /// The number of stanzas sent since Stream Management was enabled.
    sent: u32,
    /// The numbers of the messages that the server acknowledged without returning an error.
    accepted: Vec<u32>,
}

impl Sender {
    fn login(server: &ProcessServer) -> Sender {
        let mut client = BlockingClient::login(server.client_port(), "romeo", "orchard");
        client.send("<enable xmlns='urn:xmpp:sm:3'/>");
        client.read_until("<enabled");
        Sender {
            client,
            sent: 0,
            accepted: Vec::new(),
        }
    }

    /// Sends the next message without waiting for its acknowledgement.
    fn start_message(&mut self) {
        self.sent += 1;
        let body = body(self.sent);
        self.client.send(&format!(
            "<message to='juliet@localhost' type='chat'>{body}</message><r xmlns='urn:xmpp:sm:3'/>"
        ));
    }

    /// Waits for the acknowledgement of the last message, and returns whether it was accepted.
    fn finish_message(&mut self) -> bool {
        let received = self.client.read_until(&format!(" h='{}'", self.sent));
        let is_accepted = !received.contains("type='error'");
        if is_accepted {
            self.accepted.push(self.sent);
        }
        is_accepted
    }

    /// Sends messages until `count` more are accepted.
    fn send(&mut self, count: usize) {
        let wanted = self.accepted.len() + count;
        let started = Instant::now();
        while self.accepted.len() < wanted {
            self.start_message();
            if !self.finish_message() {
                assert!(started.elapsed() < TIMEOUT, "messages are still rejected");
                std::thread::sleep(RETRY_DELAY);
            }
        }
    }

    /// Asserts that `text` has each accepted message exactly once. A rejected message may have been
    /// committed late, but not twice.
    #[track_caller]
    fn assert_delivered(&self, text: &str) {
        for number in 1..=self.sent {
            let least = usize::from(self.accepted.contains(&number));
            let count = text.matches(&body(number)).count();
            assert!(
                (least..=1).contains(&count),
                "message {number} occurs {count} times in {text}"
            );
        }
    }

    /// Reads Juliet's stream up to the last message, which must have been accepted, and checks it.
    #[track_caller]
    fn assert_received_by(&self, juliet: &mut BlockingClient) {
        self.assert_delivered(&juliet.read_until(&body(self.sent)));
    }

    /// Checks Juliet's MAM archive, as `server` returns it. This empties her offline queue.
    #[track_caller]
    fn assert_archived_on(&self, server: &ProcessServer) {
        let mut juliet = BlockingClient::login(server.client_port(), "juliet", "archive");
        juliet.send(
            "<iq type='set' id='q'><query xmlns='urn:xmpp:mam:2'>\
             <set xmlns='http://jabber.org/protocol/rsm'><max>250</max></set></query></iq>",
        );
        self.assert_delivered(&juliet.read_until("</iq>"));
    }
}

fn body(number: u32) -> String {
    format!("<body>message {number}</body>")
}

/// Starts three nodes with additional variables, and waits until all are voters.
fn three_nodes(nodes: &ProcessCluster, more: &[(&'static str, &str)]) -> [ProcessServer; 3] {
    let mut servers = [(); 3].map(|()| ProcessServer::absent());
    for (number, server) in (0..).zip(&mut servers) {
        nodes.run(server, number, more);
    }
    until_complete(&servers);
    servers
}

/// Waits until all three nodes are ready, up and voters.
fn until_complete(servers: &[ProcessServer; 3]) {
    servers.iter().for_each(ProcessServer::started);
    for server in servers {
        until(server, |server| {
            up(server).len() == 3 && voters(server) == 3
        });
    }
}

/// Creates the accounts of Romeo and Juliet, and saves ten messages while Juliet is offline.
fn save_messages(server: &ProcessServer) -> Sender {
    server.account("romeo");
    server.account("juliet");
    let mut romeo = Sender::login(server);
    romeo.send(10);
    romeo
}

/// Logs in and sends initial presence, which starts the delivery of offline messages.
fn online(server: &ProcessServer, name: &str) -> BlockingClient {
    let mut client = BlockingClient::login(server.client_port(), name, "home");
    client.send("<presence/>");
    client
}

fn database(server: &ProcessServer) -> PathBuf {
    server.data().join("meerkat.db")
}
