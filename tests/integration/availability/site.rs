//! Three real nodes with the default timeouts, and their users.

use std::net::SocketAddr;
use std::time::{Duration, Instant};

use meerkat_tests::block_until;
use meerkat_tests::client::{BlockingClient, ClientError};
use meerkat_tests::failing_sync::FailingSync;
use meerkat_tests::process::cluster::{
    DEFAULT_TIMEOUTS, ProcessCluster, leader, until, up, voters,
};
use meerkat_tests::process::http::get;
use meerkat_tests::process::server::ProcessServer;
use meerkat_tests::wait::TIMEOUT;

use super::network::Network;

pub struct Site {
    pub servers: Vec<ProcessServer>,
    pub ports: Vec<SocketAddr>,
    pub disks: [FailingSync; 3],
    /// `None` if the nodes connect directly.
    network: Option<Network>,
    cluster: ProcessCluster,
    accounts: usize,
}

/// A client that is available, and has Stream Management.
pub struct User {
    pub name: String,
    pub client: BlockingClient,
    pub resumption_id: String,
    pub node: usize,
    /// The text that `chat` has read while it waited for its acknowledgement.
    skipped: String,
}

impl Site {
    pub fn start(cluster: ProcessCluster, network: Option<Network>) -> Site {
        let mut site = Site {
            servers: (0..3).map(|_| ProcessServer::absent()).collect(),
            ports: Vec::new(),
            disks: Default::default(),
            network,
            cluster,
            accounts: 0,
        };
        for node in 0..3 {
            if let Some(network) = &site.network {
                let [public, real] = [0, 100].map(|offset| site.address(node + offset));
                network.relay(node, public, real);
            }
            site.run(node);
        }
        site.until_whole();
        site
    }

    pub fn shares_database(&self) -> bool {
        !self.cluster.url.is_empty()
    }

    fn address(&self, number: usize) -> SocketAddr {
        let address = self.cluster.address(number as u8);
        address.parse().expect("an address")
    }

    pub fn run(&mut self, node: usize) {
        let (disk, real) = (self.disks[node].environment(""), self.address(node + 100));
        let real = real.to_string();
        let mut variables = DEFAULT_TIMEOUTS.to_vec();
        variables.push(("MEERKAT__MODULES__MUC__LOCK_NEW_ROOMS", "false"));
        variables.extend(disk.iter().map(|(name, value)| (*name, value.as_str())));
        if self.network.is_some() {
            variables.push(("MEERKAT__CLUSTER__LISTEN", &real));
        }
        let server = &mut self.servers[node];
        self.cluster.run(server, node as u8, &variables);
        if let Some(network) = &self.network {
            network.set_process(node, server.pid());
        }
    }

    /// Waits until all three nodes are up, ready and voters.
    pub fn until_whole(&mut self) {
        for server in &self.servers {
            server.started();
            until(server, |server| {
                up(server).len() == 3 && voters(server) == 3 && is_ready(server)
            });
        }
        self.ports = self.servers.iter().map(|it| it.client_port()).collect();
    }

    /// Returns the leader, and then the followers.
    pub fn roles(&self) -> [usize; 3] {
        let leader = leader(&self.servers);
        [0, 1, 2].map(|offset| (leader + offset) % 3)
    }

    pub fn new_account(&mut self) -> String {
        self.accounts += 1;
        let name = format!("user{}", self.accounts);
        self.servers[self.roles()[0]].account(&name);
        name
    }

    pub fn new_user(&mut self, node: usize) -> User {
        let name = self.new_account();
        let mut user = self.log_in(node, &name).expect("a login");
        // Its answer follows the initial presence.
        user.client
            .send("<iq type='get' id='online'><ping xmlns='urn:xmpp:ping'/></iq>");
        user.client.read_until("id='online'");
        user
    }

    pub fn log_in(&self, node: usize, name: &str) -> Result<User, ClientError> {
        let client = BlockingClient::try_login(self.ports[node], name, "phone")?;
        User::appear(client, name, node)
    }

    /// Reads up to `marker`. If the server closes the connection, the user moves to the next node
    /// that accepts it.
    pub fn receive(&self, user: &mut User, marker: &str) {
        if user.skipped.contains(marker) {
            return;
        }
        let begun = Instant::now();
        while let Err(error) = user.client.try_read_until(marker) {
            let log = self.servers[user.node].log();
            assert!(begun.elapsed() < TIMEOUT, "{marker}: {error}\n{log}");
            let (name, mut node) = (user.name.clone(), user.node);
            let mut has_moved = || {
                node = (node + 1) % 3;
                self.log_in(node, &name).map(|moved| *user = moved).is_ok()
            };
            block_until!(Duration::from_mins(1), has_moved(), "{name} cannot log in");
        }
    }
}

impl User {
    /// Enables Stream Management, and sends initial presence without looking at its answer.
    pub fn appear(
        mut client: BlockingClient,
        name: &str,
        node: usize,
    ) -> Result<User, ClientError> {
        client.try_send("<enable xmlns='urn:xmpp:sm:3' resume='true'/><presence/>")?;
        client.try_read_until("<enabled")?;
        client.try_read_until(" id='")?;
        let resumption_id = client.try_read_until("'")?.replace('\'', "");
        Ok(User {
            name: name.to_owned(),
            client,
            resumption_id,
            node,
            skipped: String::new(),
        })
    }

    /// Sends a chat message, and waits until it is acknowledged without an error.
    pub fn chat(&mut self, to: &str, body: &str) {
        self.client.send(&format!(
            "<message to='{to}@localhost' type='chat'><body>{body}</body></message><r xmlns='urn:xmpp:sm:3'/>"
        ));
        let before = self.client.read_until("<a ");
        assert!(!before.contains("type='error'"), "{body}: {before}");
        self.skipped = before;
    }
}

pub fn is_ready(server: &ProcessServer) -> bool {
    get(server, "metrics", "/readyz").starts_with("HTTP/1.1 200")
}
