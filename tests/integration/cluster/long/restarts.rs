//! Restarts of real servers, as their users see them (delivery: invisible-restart).

use std::collections::BTreeSet;
use std::net::{SocketAddr, TcpStream};
use std::time::{Duration, Instant};

use futures_util::{StreamExt, stream};
use meerkat_tests::client::{BlockingClient, Client};
use meerkat_tests::failing_sync::FailingSync;
use meerkat_tests::process::cluster::{ProcessCluster, until, up, voters};
use meerkat_tests::process::http::{get, http_request, slot};
use meerkat_tests::process::server::ProcessServer;
use xmpp_core::{Kind, Stanza, Type, ns};

const PHONES: usize = 1_000;
const ROOMS: usize = 30;
const TIMEOUT: Duration = Duration::from_mins(1);

/// A client with a resumable session.
struct User {
    name: String,
    id: String,
    client: Client,
}

impl User {
    async fn log_in(port: SocketAddr, name: &str) -> User {
        let mut client = Client::authenticated(port, name).await.expect("a login");
        client.bind("phone").await.expect("a session");
        let id = client.enable("resume='true'").await.expect("an ID");
        let name = name.to_owned();
        User { name, id, client }
    }

    /// Reads up to the wanted stanza. No occupant or contact may leave meanwhile.
    async fn read_until(&mut self, mut is_wanted: impl FnMut(&Stanza) -> bool) -> Stanza {
        let began = Instant::now();
        loop {
            assert!(began.elapsed() < TIMEOUT, "{} timed out", self.name);
            assert!(
                !self.client.is_closed,
                "{}: {:?}",
                self.name, self.client.error
            );
            let Some(stanza) = self.client.stanza().await else {
                continue;
            };
            let has_failed = matches!(stanza.type_, Type::Unavailable | Type::Error);
            assert!(!has_failed, "{} received {stanza:?}", self.name);
            if is_wanted(&stanza) {
                return stanza;
            }
        }
    }

    async fn join(&mut self, room: usize) {
        let to = format!("room{room}@conference.localhost/{}", self.name);
        let join = format!("<presence to='{to}'><x xmlns='{}'/></presence>", ns::MUC);
        self.client.must_send(&join).await;
        self.read_until(|it| it.payload.has("subject", ns::CLIENT))
            .await;
    }

    /// Reads everything that is pending.
    async fn catch_up(&mut self) {
        let ping = format!("<iq type='get' id='sync'><ping xmlns='{}'/></iq>", ns::PING);
        self.client.must_send(&ping).await;
        self.read_until(|it| it.id.as_deref() == Some("sync")).await;
    }

    async fn resume(port: SocketAddr, name: String, id: String, h: u32) -> User {
        let mut client = Client::authenticated(port, &name).await.expect("a login");
        let resumed = client.resume(&id, h.into()).await.expect("an answer");
        assert!(resumed.is_some(), "{name} has lost its session");
        client.h = h;
        User { name, id, client }
    }

    async fn move_to(self, port: SocketAddr) -> User {
        User::resume(port, self.name, self.id, self.client.h).await
    }
}

fn runtime() -> tokio::runtime::Runtime {
    let mut builder = tokio::runtime::Builder::new_current_thread();
    builder.enable_all().build().expect("a runtime")
}

fn three_nodes(nodes: &ProcessCluster, more: &[(&'static str, &str)]) -> [ProcessServer; 3] {
    let mut servers = [(); 3].map(|()| ProcessServer::absent());
    for (number, server) in (0..).zip(&mut servers) {
        nodes.run(server, number, more);
    }
    until_complete(&servers);
    servers
}

fn until_complete(servers: &[ProcessServer]) {
    servers.iter().for_each(ProcessServer::started);
    for server in servers {
        until(server, |server| {
            up(server).len() == 3 && voters(server) == 3
        });
    }
}

const OPEN_ROOMS: [(&str, &str); 1] = [("MEERKAT__MODULES__MUC__LOCK_NEW_ROOMS", "false")];

#[test]
fn rolling_restart_keeps_a_thousand_sleeping_phones_on_sqlite() {
    rolling_restart(&ProcessCluster::embedded(231));
}

#[test]
fn rolling_restart_keeps_a_thousand_sleeping_phones_on_postgres() {
    rolling_restart(&ProcessCluster::new(232));
}

/// Romeo is in every room, and has every phone's presence. While each node stops, he writes to a
/// third of the rooms.
fn rolling_restart(nodes: &ProcessCluster) {
    let mut servers = three_nodes(nodes, &OPEN_ROOMS);
    let names = (0..PHONES).map(|number| format!("user{number}"));
    let names = names.chain(["romeo", "service"].map(String::from));
    let csv: String = names.map(|it| format!("{it}@localhost,secret\n")).collect();
    for part in Vec::from_iter(csv.split_inclusive('\n')).chunks(100) {
        let import = servers[0].ctl_with_input(&["account", "importUsers"], &part.concat());
        import.done();
    }
    let runtime = runtime();
    let ports = servers.each_ref().map(ProcessServer::client_port);
    let (mut romeo, mut service, phones) = runtime.block_on(async {
        let mut romeo = User::log_in(ports[1], "romeo").await;
        for room in 0..ROOMS {
            romeo.join(room).await;
        }
        let mut phones = Vec::new();
        for batch in Vec::from_iter(0..PHONES).chunks(100) {
            let asleep = stream::iter(batch).map(|number| fall_asleep(ports, *number));
            phones.extend(asleep.buffered(10).collect::<Vec<_>>().await);
            romeo.catch_up().await;
        }
        (romeo, User::log_in(ports[1], "service").await, phones)
    });

    for node in 0..3 {
        let port = servers[(node + 1) % 3].client_port();
        romeo = runtime.block_on(romeo.move_to(port));
        service = runtime.block_on(service.move_to(port));
        let began = Instant::now();
        std::thread::scope(|scope| {
            let server = &mut servers[node];
            scope.spawn(move || {
                match node {
                    1 => server.signal("-TERM"),
                    _ => print!("{}", server.ctl(&["cluster", "drain", "--stop"]).done()),
                }
                assert_eq!(server.wait(), Some(0), "{}", server.log());
                println!("node {node} stopped in {:?}", began.elapsed());
            });
            runtime.block_on(write_and_await_notifications(&romeo, &mut service, node));
        });
        nodes.run(&mut servers[node], node as u8, &OPEN_ROOMS);
        until_complete(&servers);
        runtime.block_on(romeo.catch_up());
    }

    let ports = servers.each_ref().map(ProcessServer::client_port);
    runtime.block_on(async {
        let wake = async |(number, (name, id, h)): (usize, (String, String, u32))| {
            let mut phone = User::resume(ports[number % 3], name, id, h).await;
            phone
                .read_until(|it| it.payload.has("body", ns::CLIENT))
                .await;
        };
        let phones = stream::iter(phones.into_iter().enumerate());
        phones.for_each_concurrent(10, wake).await;
        romeo.catch_up().await;
    });
}

/// Returns the phone's name, resumption ID and `h`.
async fn fall_asleep(ports: [SocketAddr; 3], number: usize) -> (String, String, u32) {
    let name = format!("user{number}");
    let mut phone = User::log_in(ports[number / ROOMS % 3], &name).await;
    let enable = format!(
        "xmlns='{}' jid='service@localhost/phone' node='{number}'",
        ns::PUSH
    );
    let requests = format!(
        "<iq type='set' id='p'><enable {enable}/></iq>\
         <presence/><presence to='romeo@localhost/phone'/>"
    );
    phone.client.must_send(&requests).await;
    phone.join(number % ROOMS).await;
    (name, phone.id, phone.client.h)
}

async fn write_and_await_notifications(romeo: &User, service: &mut User, node: usize) {
    for room in (node..ROOMS).step_by(3) {
        let to = format!("room{room}@conference.localhost");
        let message = format!("<message to='{to}' type='groupchat'><body>hello</body></message>");
        romeo.client.must_send(&message).await;
        // This spreads the messages over the handover.
        tokio::time::sleep(Duration::from_millis(150)).await;
    }
    let mut awaited = BTreeSet::from_iter((0..PHONES).filter(|it| it % ROOMS % 3 == node));
    while !awaited.is_empty() {
        let request = service.read_until(|it| it.kind == Kind::Iq).await;
        let id = request.id.as_deref().expect("an ID");
        let result = format!("<iq type='result' id='{id}' to='localhost'/>");
        service.client.must_send(&result).await;
        let pubsub = request
            .payload
            .get("pubsub", ns::PUBSUB)
            .expect("a request");
        let publish = pubsub.find("publish", ns::PUBSUB).expect("a notification");
        assert!(
            publish.to_xml().contains("last-message-body"),
            "a session was lost"
        );
        let number = publish.attribute("node").and_then(|it| it.parse().ok());
        awaited.remove(&number.expect("a number"));
    }
}

fn status_of(server: &ProcessServer, listener: &str, path: &str) -> String {
    let response = get(server, listener, path);
    response.split(' ').nth(1).expect("a status").to_owned()
}

#[test]
fn uploads_and_api_calls_work_until_a_load_balancer_has_noticed_the_stop() {
    let nodes = ProcessCluster::embedded(233);
    let mut servers = three_nodes(&nodes, &[("MEERKAT__GENERAL__DRAIN_SECONDS", "12")]);
    let stopping = &servers[2];
    stopping.account("juliet");
    let (early, late) = (slot(stopping, "a.txt", 5), slot(stopping, "b.txt", 5));
    let unauthorized = status_of(stopping, "admin", "/v1/server/status");
    (0..3).for_each(|_| assert_eq!(status_of(stopping, "metrics", "/readyz"), "200"));

    stopping.signal("-TERM");
    until(stopping, |_| {
        status_of(stopping, "metrics", "/readyz") == "503"
    });
    until(stopping, |it| TcpStream::connect(it.client_port()).is_err());
    assert_eq!(http_request(stopping, "PUT", &early.0, "hello"), "201");
    assert_eq!(http_request(stopping, "GET", &early.1, ""), "200");
    assert_eq!(
        status_of(stopping, "admin", "/v1/server/status"),
        unauthorized
    );
    assert_eq!(servers[2].wait(), Some(0), "{}", servers[2].log());

    assert_eq!(http_request(&servers[0], "PUT", &late.0, "hello"), "201");
    for server in &servers[..2] {
        assert_eq!(http_request(server, "GET", &early.1, ""), "200");
    }
}

#[test]
fn node_with_a_failed_raft_log_does_not_wait_for_its_sessions() {
    let nodes = ProcessCluster::embedded(234);
    let disk = FailingSync::new();
    let mut servers = [nodes.start(0), nodes.start(1), ProcessServer::absent()];
    nodes.run_with_failing_log(&mut servers[2], 2, &disk);
    until_complete(&servers);
    servers[0].account("juliet");
    let mut juliet = BlockingClient::login(servers[2].client_port(), "juliet", "balcony");
    juliet.send("<enable xmlns='urn:xmpp:sm:3' resume='true'/>");
    juliet.appear();
    disk.fail();
    servers[0].account("romeo");
    servers[2].wait_for_log("the server is stopping");
    let began = Instant::now();
    assert!(juliet.rest().contains("<system-shutdown"));
    // The second start-up banner.
    until(&servers[2], |it| {
        it.log().matches("/healthz, /readyz").count() == 2
    });
    println!("the node restarted in {:?}", began.elapsed());
    assert!(
        began.elapsed() < Duration::from_secs(7),
        "{}",
        servers[2].log()
    );
}

#[test]
fn node_that_leaves_moves_its_sleeping_phones() {
    let nodes = ProcessCluster::new(235);
    let servers = three_nodes(&nodes, &OPEN_ROOMS);
    servers[0].account("romeo");
    servers[0].account("user0");
    let ports = servers.each_ref().map(ProcessServer::client_port);
    let runtime = runtime();
    let mut romeo = runtime.block_on(User::log_in(ports[0], "romeo"));
    runtime.block_on(romeo.join(0));
    let (name, id, h) = runtime.block_on(fall_asleep([ports[2]; 3], 0));
    until(&servers[2], |server| {
        get(server, "metrics", "/metrics").contains("\nmeerkat_sessions{state=\"resumable\"} 1\n")
    });
    servers[2].ctl(&["cluster", "leave"]).done();
    until(&servers[0], |server| up(server).len() == 2);
    runtime.block_on(async {
        User::resume(ports[1], name, id, h).await.catch_up().await;
        romeo.catch_up().await;
    });
}
