//! Partial failures and crashes of three real nodes, on both stores (delivery: served-or-closed).
//! `nodes/liveness` generates such faults on the simulated clock.

mod network;
mod site;

use std::sync::atomic::{AtomicBool, Ordering};
use std::thread;
use std::time::{Duration, Instant};

use meerkat_tests::client::{BlockingClient, ClientError, requests};
use meerkat_tests::process::cluster::{ProcessCluster, kill, status, until, until_reason};
use meerkat_tests::process::http::{get, http_request, slot};
use meerkat_tests::speed;

use network::Network;
use site::{Site, User, is_ready};

const PROMISED: Duration = Duration::from_secs(10);

fn suffer_partial_failures(cluster: ProcessCluster) {
    let network = Network::default();
    let mut site = Site::start(cluster, Some(network.clone()));
    span_regions(&mut site, &network);
    break_link_between_followers(&mut site, &network);
    break_link_to_the_leader(&mut site, &network);
    isolate_a_node(&mut site, &network);
    restart_an_isolated_node(&mut site, &network);
    suspend_an_isolated_node(&mut site, &network);
    upload_beside_an_unplugged_node(&mut site, &network);
    wake_a_phone_after_a_return(&mut site, &network);
    slow_down_a_follower(&mut site);
    stall_a_login(&mut site);
    change_presence_on_a_lagging_node(&mut site);
}

fn span_regions(site: &mut Site, network: &Network) {
    let names = [0, 1, 2].map(|_| site.new_account());
    network.set_round_trip(Duration::from_millis(150));
    let term = status(&site.servers[0])["term"].clone();
    // The fault is the silence itself, in which only heartbeats can renew the leader's lease.
    thread::sleep(Duration::from_secs(10));
    let mut users = [0, 1, 2].map(|node| site.log_in(node, &names[node]).expect("a login"));
    for node in 0..3 {
        let (next, body) = ((node + 1) % 3, format!("across regions {node}"));
        users[node].chat(&names[next], &body);
        site.receive(&mut users[next], &body);
    }
    keep_busy(site, &mut users);
    let status = status(&site.servers[0]);
    assert_eq!(status["term"], term, "{status}");
    for link in status["links"].as_array().expect("a list") {
        assert!(link["roundTripMs"].as_f64() >= Some(150.0), "{status}");
        assert!(link["clockOffsetMs"].is_i64(), "{status}");
    }
    let doctor = site.servers[0].ctl(&["doctor"]).out;
    assert_eq!(doctor.matches(": round trip ").count(), 2, "{doctor}");
    network.set_round_trip(Duration::ZERO);
}

/// Each user sends a burst to the next node's, while further users log in.
fn keep_busy(site: &Site, users: &mut [User; 3]) {
    const BURST: usize = 500;
    let names = users.each_ref().map(|user| user.name.clone());
    thread::scope(|scope| {
        for (node, user) in users.iter_mut().enumerate() {
            let to = &names[(node + 1) % 3];
            scope.spawn(move || {
                for batch in 0..BURST / 50 {
                    let message = |number| {
                        let body = format!("<body>burst {batch}.{number}</body>");
                        format!("<message to='{to}@localhost' type='chat'>{body}</message>")
                    };
                    user.client.send(&String::from_iter((0..50).map(message)));
                    user.client.read_until(&format!("burst {batch}.49"));
                }
            });
        }
        for (node, name) in names.iter().enumerate() {
            BlockingClient::try_login(site.ports[node], name, "laptop").expect("a login");
        }
    });
    for server in &site.servers {
        assert!(!server.log().contains("out of service"), "{}", server.log());
    }
}

fn break_link_between_followers(site: &mut Site, network: &Network) {
    let [leader, one, other] = site.roles();
    let (mut romeo, mut juliet) = (site.new_user(one), site.new_user(other));
    network.cut(one, other);
    romeo.chat(&juliet.name, "for Juliet");
    juliet.chat(&romeo.name, "for Romeo");
    let begun = Instant::now();
    site.receive(&mut juliet, "for Juliet");
    site.receive(&mut romeo, "for Romeo");
    assert_served("a broken link", begun, PROMISED);

    let is_out = |node: &usize| !is_ready(&site.servers[*node]);
    until(&site.servers[one], |_| is_out(&one) || is_out(&other));
    let out = Vec::from_iter((0..3).filter(is_out));
    assert!(out == [one] || out == [other], "{out:?}");
    let (server, reason) = (&site.servers[out[0]], "no working link to meerkat@");
    for report in [
        get(server, "metrics", "/readyz"),
        server.log(),
        server.ctl(&["doctor"]).out,
        server.ctl(&["cluster", "status"]).out,
    ] {
        assert!(report.contains(reason), "{report}");
    }
    let metrics = get(server, "metrics", "/metrics");
    assert!(metrics.contains("\nmeerkat_cluster_out_of_service 1\n"));
    assert!(site.log_in(out[0], &romeo.name).is_err());
    until(&site.servers[leader], |server| {
        let list = server.ctl(&["cluster", "list"]).out;
        list.contains("running, but starting or out of service")
    });
    network.heal();
    site.until_whole();
}

/// The follower has no quorum, but re-creating the cluster there would split it.
fn break_link_to_the_leader(site: &mut Site, network: &Network) {
    let [leader, cut_off, other] = site.roles();
    let (mut romeo, mut juliet) = (site.new_user(other), site.new_user(cut_off));
    network.cut(leader, cut_off);
    romeo.chat(&juliet.name, "around the leader");
    let begun = Instant::now();
    site.receive(&mut juliet, "around the leader");
    assert_served("a broken link to the leader", begun, PROMISED);
    let server = &site.servers[cut_off];
    until_reason(server, "check the link to meerkat@");
    for report in [
        get(server, "metrics", "/readyz"),
        server.ctl(&["doctor"]).out,
        server.ctl(&["cluster", "status"]).out,
    ] {
        assert!(!report.contains("bootstrap"), "{report}");
    }
    network.heal();
    site.until_whole();
}

fn isolate_a_node(site: &mut Site, network: &Network) {
    let [leader, isolated, _] = site.roles();
    let (mut romeo, mut juliet) = (site.new_user(leader), site.new_user(isolated));
    network.isolate(isolated);
    romeo.chat(&juliet.name, "beyond the wall");
    let begun = Instant::now();
    site.receive(&mut juliet, "beyond the wall");
    assert_served("an isolated node", begun, PROMISED);
    assert!(!is_ready(&site.servers[isolated]));
    network.heal();
    site.until_whole();
}

/// A client tries the next address only if its stream does not open.
fn restart_an_isolated_node(site: &mut Site, network: &Network) {
    let [_, isolated, _] = site.roles();
    let name = site.new_account();
    network.isolate(isolated);
    kill(&mut site.servers[isolated]);
    site.run(isolated);
    until(&site.servers[isolated], |server| {
        let list = server.ctl(&["cluster", "list"]).out;
        let is_own = |line: &&str| line.contains("this node");
        list.lines()
            .find(is_own)
            .is_some_and(|it| it.contains("down"))
    });
    let refusal = site.log_in(isolated, &name).err();
    let is_closed = matches!(refusal, Some(ClientError::Closed | ClientError::Io(_)));
    assert!(is_closed, "{refusal:?}");
    let doctor = site.servers[isolated].ctl(&["doctor"]).out;
    assert!(
        doctor.contains("no quorum") && !doctor.contains("c2s"),
        "{doctor}"
    );
    network.heal();
    site.until_whole();
    site.new_user(isolated);
}

/// The node notices the partition long after the others. With a shared database, it acknowledges a
/// message until then.
fn suspend_an_isolated_node(site: &mut Site, network: &Network) {
    if !site.shares_database() {
        return;
    }
    let [leader, isolated, _] = site.roles();
    let (mut romeo, mut juliet) = (site.new_user(isolated), site.new_user(leader));
    network.isolate(isolated);
    site.servers[isolated].signal("-STOP");
    // The fault is the suspension itself, which outlasts the other nodes' timers.
    thread::sleep(Duration::from_secs(11));
    site.servers[isolated].signal("-CONT");
    romeo.chat(&juliet.name, "after the suspension");
    let begun = Instant::now();
    site.receive(&mut juliet, "after the suspension");
    assert_served("a suspended node", begun, PROMISED);
    network.heal();
    site.until_whole();
}

/// On SQLite, an upload is copied to another node before it is confirmed.
fn upload_beside_an_unplugged_node(site: &mut Site, network: &Network) {
    site.servers[0].account("juliet");
    for role in [1, 2] {
        let roles = site.roles();
        let (server, unplugged) = (&site.servers[roles[0]], roles[role]);
        let (put, get) = slot(server, "a.txt", 5);
        network.isolate(unplugged);
        let begun = Instant::now();
        assert_eq!(http_request(server, "PUT", &put, "hello"), "201");
        assert_eq!(http_request(server, "GET", &get, ""), "200");
        println!("the upload beside an unplugged node: {:?}", begun.elapsed());
        speed::assert_under("the upload", begun.elapsed(), Duration::from_secs(4));
        network.heal();
        site.until_whole();
    }
}

/// The push service refuses a notification twice, after which the next attempt would take at least
/// ten seconds. The phone's node loses its quorum meanwhile.
fn wake_a_phone_after_a_return(site: &mut Site, network: &Network) {
    let [leader, returning, _] = site.roles();
    let (mut romeo, mut service) = (site.new_user(leader), site.new_user(leader));
    let (mut phone, mut witness) = (site.new_user(returning), site.new_user(returning));
    let jid = format!("{}@localhost/phone", service.name);
    phone.client.send(&format!(
        "<iq type='set' id='push'><enable xmlns='urn:xmpp:push:0' jid='{jid}' node='n'/></iq>"
    ));
    phone.client.read_until("id='push'");
    drop(phone.client);
    romeo.chat(&phone.name, "wake up");
    for _ in 0..2 {
        service.client.read_until("<iq ");
        service.client.read_until("id='");
        let id = service.client.read_until("'");
        service.client.read_until("</iq>");
        service.client.send(&format!(
            "<iq type='error' id='{id} to='localhost'><error type='wait'>\
             <resource-constraint xmlns='urn:ietf:params:xml:ns:xmpp-stanzas'/></error></iq>"
        ));
    }
    // This message follows the refusal on the link.
    service.chat(&witness.name, "refused");
    site.receive(&mut witness, "refused");
    network.isolate(returning);
    until(&site.servers[returning], |it| status(it)["quorum"] == false);
    network.heal();
    let begun = Instant::now();
    service.client.read_until("urn:xmpp:push:summary");
    println!("the notification after a return: {:?}", begun.elapsed());
    speed::assert_under("the notification", begun.elapsed(), Duration::from_secs(6));
    site.until_whole();
}

/// Users keep logging in on a node whose syncs take two seconds, while the others chat.
fn slow_down_a_follower(site: &mut Site) {
    let [leader, slow, _] = site.roles();
    let (mut romeo, name) = (site.new_user(leader), site.new_account());
    let (mut talker, listener) = (site.new_user(leader), site.new_account());
    let is_over = AtomicBool::new(false);
    site.disks[slow].slow_down(Duration::from_secs(2));
    let begun = Instant::now();
    thread::scope(|scope| {
        scope.spawn(|| {
            while !is_over.load(Ordering::Relaxed) && begun.elapsed() < Duration::from_mins(1) {
                talker.chat(&listener, "traffic");
                thread::sleep(Duration::from_millis(200));
            }
        });
        while begun.elapsed() < Duration::from_secs(20) {
            let body = format!("pending since {:?}", begun.elapsed());
            romeo.chat(&name, &body);
            let juliet = site.log_in(slow, &name);
            let mut juliet = juliet
                .or_else(|_| site.log_in(leader, &name))
                .expect("a login");
            let connected = Instant::now();
            site.receive(&mut juliet, &body);
            speed::assert_under("a slow follower", connected.elapsed(), PROMISED);
            thread::sleep(Duration::from_millis(500));
        }
        is_over.store(true, Ordering::Relaxed);
    });
    println!(
        "the slow follower is ready: {}",
        is_ready(&site.servers[slow])
    );
    site.disks[slow].slow_down(Duration::ZERO);
    site.until_whole();
}

/// No node can commit for four seconds, just when a client sends its initial presence.
fn stall_a_login(site: &mut Site) {
    let [leader, follower, _] = site.roles();
    let (mut romeo, name) = (site.new_user(leader), site.new_account());
    romeo.chat(&name, "after the stall");
    let client = BlockingClient::login(site.ports[follower], &name, "phone");
    let set_syncs = |time| site.disks.iter().for_each(|disk| disk.slow_down(time));
    set_syncs(Duration::from_secs(4));
    let mut juliet = User::appear(client, &name, follower).expect("stream management");
    thread::sleep(Duration::from_secs(1));
    set_syncs(Duration::ZERO);
    let begun = Instant::now();
    site.receive(&mut juliet, "after the stall");
    assert_served("a stalled login", begun, PROMISED);
    site.until_whole();
    romeo = site.new_user(leader);
    romeo.chat(&name, "still there?");
    site.receive(&mut juliet, "still there?");
}

/// A user's other device changes its presence before its node has learned of the new session.
fn change_presence_on_a_lagging_node(site: &mut Site) {
    let [leader, lagging, _] = site.roles();
    let name = site.new_account();
    let mut laptop = BlockingClient::login(site.ports[lagging], &name, "laptop");
    laptop.send("<presence><status>first</status></presence>");
    laptop.read_until("first");
    site.disks[lagging].slow_down(Duration::from_millis(300));
    let mut phone = site.log_in(leader, &name).expect("a login");
    phone.client.read_until("first");
    laptop.send("<presence><status>second</status></presence>");
    phone.client.read_until("second");
    site.disks[lagging].slow_down(Duration::ZERO);
}

fn suffer_crashes(cluster: ProcessCluster) {
    let mut site = Site::start(cluster, None);
    // A suspended process is silent and resets no connection, like a machine that has vanished.
    let cases = [
        ("a crash of a follower", 1, "-KILL", 1_000),
        ("a crash of the leader", 0, "-KILL", 2_000),
        ("a follower has vanished", 1, "-STOP", 5_100),
        ("the leader has vanished", 0, "-STOP", 5_100),
    ];
    for (case, (what, role, signal, limit)) in cases.into_iter().enumerate() {
        let roles = site.roles();
        let (victim, survivor) = (roles[role], roles[2]);
        let (mut romeo, mut juliet) = (site.new_user(survivor), site.new_user(victim));
        // Some of these rooms are on the victim, except once in 17,000 runs.
        let rooms = Vec::from_iter((0..24).map(|n| format!("{case}-{n}@conference.localhost")));
        for room in &rooms {
            let x = "<x xmlns='http://jabber.org/protocol/muc'/>";
            let join = format!("<presence to='{room}/romeo'>{x}</presence>");
            romeo.client.send(&join);
            romeo.client.read_until("<subject");
        }
        romeo.chat(&juliet.name, "pending");
        juliet.client.read_until("pending");

        let begun = Instant::now();
        site.servers[victim].signal(signal);
        let limit = Duration::from_millis(limit);
        thread::scope(|scope| {
            let rooms_paused = scope.spawn(|| {
                for room in &rooms {
                    let body = "<body>still there?</body>";
                    let post = format!("<message to='{room}' type='groupchat'>{body}</message>");
                    romeo.client.send(&post);
                }
                for _ in &rooms {
                    let echo = romeo.client.read_until("still there?");
                    assert!(!echo.contains("type='error'"), "{echo}");
                }
                begun.elapsed()
            });
            let mut client = BlockingClient::authenticated(site.ports[survivor], &juliet.name);
            client.send(&requests::resume(&juliet.resumption_id, 0));
            client.read_until("<failed");
            let bind = requests::bind("phone");
            client.send(&format!("<iq type='set' id='b'>{bind}</iq><presence/>"));
            client.read_until("pending");
            assert_served(what, begun, limit);
            let paused = rooms_paused.join().expect("the rooms answer");
            println!("the rooms after {what}: {paused:?}");
            speed::assert_under("the rooms", paused, limit + Duration::from_millis(500));
        });
        kill(&mut site.servers[victim]);
        site.run(victim);
        site.until_whole();
    }
}

#[track_caller]
fn assert_served(fault: &str, begun: Instant, limit: Duration) {
    println!("the message after {fault}: {:?}", begun.elapsed());
    speed::assert_under(fault, begun.elapsed(), limit);
}

mod long {
    use super::*;

    #[test]
    fn users_of_sqlite_are_served_in_time() {
        suffer_partial_failures(ProcessCluster::embedded(230));
    }

    #[test]
    fn users_of_postgres_are_served_in_time() {
        suffer_partial_failures(ProcessCluster::new(231));
    }

    #[test]
    fn crashes_on_sqlite_are_overcome_in_time() {
        suffer_crashes(ProcessCluster::embedded(232));
    }

    #[test]
    fn crashes_on_postgres_are_overcome_in_time() {
        suffer_crashes(ProcessCluster::new(233));
    }
}
