//! Nodes that leave or are removed, and how they rejoin.

use std::time::{Duration, Instant};

use crate::client::Client;
use crate::crowd::{Crowd, leader, stop, until, up, voters};
use crate::server::Server;

fn names(server: &Server) -> Vec<String> {
    up(server).into_iter().map(|(_, name)| name).collect()
}

#[test]
fn a_node_leaves_and_joins_again_as_a_new_one() {
    let crowd = Crowd::new(11);
    let servers = crowd.joined(3);
    let before = up(&servers[0]);
    let said = servers[2].ctl(&["leave_cluster", "-f"]).done();
    assert_eq!(said, format!("{} has left the cluster\n", Crowd::name(2)));
    for server in &servers[..2] {
        until(server, |server| up(server).len() == 2);
    }
    let said = servers[2].ctl(&["started", "--timeout", "1"]);
    assert!(
        said.code == 1 && said.error.contains("has left the cluster"),
        "{}",
        said.error
    );

    servers[2]
        .ctl(&["join_cluster", "-f", &Crowd::name(0)])
        .done();
    until(&servers[2], |server| {
        server.ctl(&["started", "--timeout", "1"]).code == 0
    });
    for server in &servers {
        until(server, |server| up(server).len() == 3);
    }
    let id = |nodes: &[(u64, String)]| {
        nodes
            .iter()
            .find(|(_, name)| *name == Crowd::name(2))
            .map(|(id, _)| *id)
    };
    assert!(id(&up(&servers[0])) > id(&before), "the node has a new ID");
}

#[test]
fn node_removed_while_down_detects_it_and_stays_out() {
    let crowd = Crowd::new(12);
    let mut servers = crowd.joined(3);
    let said = servers[0].ctl(&["cluster", "remove", &Crowd::name(2)]);
    assert!(
        said.code == 1 && said.error.contains("is up"),
        "{}",
        said.error
    );
    stop(&mut servers[2]);
    let said = servers[0]
        .ctl(&["remove_from_cluster", "-f", &Crowd::name(2)])
        .done();
    assert_eq!(
        said,
        format!("{} was removed from the cluster\n", Crowd::name(2))
    );
    for server in &servers[..2] {
        until(server, |server| {
            names(server) == [Crowd::name(0), Crowd::name(1)] || names(server).len() == 2
        });
    }
    crowd.run(&mut servers[2], 2, &[]);
    until(&servers[2], |server| server.socket().exists());
    let said = servers[2].ctl(&["started", "--timeout", "2"]);
    assert!(
        said.code == 1 && said.error.contains("was removed from the cluster"),
        "{}",
        said.error
    );
    assert_eq!(
        servers[2].json(&["cluster", "status"])["cluster"]["status"]["state"],
        "out"
    );
    assert_eq!(up(&servers[0]).len(), 2);
    let said = servers[0].ctl(&["cluster", "remove", "meerkat@nowhere"]);
    assert_eq!(
        (said.code, said.error.as_str()),
        (1, "there is no node meerkat@nowhere in the cluster\n")
    );

    servers[2].ctl(&["cluster", "join", &Crowd::name(1)]).done();
    until(&servers[2], |server| {
        server.ctl(&["started", "--timeout", "1"]).code == 0
    });
    for server in &servers {
        until(server, |server| up(server).len() == 3);
    }
}

#[test]
fn leader_transfers_leadership_and_leaves() {
    let crowd = Crowd::new(13);
    let servers = crowd.joined(3);
    let at = leader(&servers);
    // The third node becomes a voter shortly after it joins.
    until(&servers[at], |server| voters(server) == 3);
    let unknown = servers[at].ctl(&["cluster", "transfer-leader", "meerkat@unknown"]);
    assert_eq!(
        unknown.refused(),
        "there is no node meerkat@unknown in the cluster"
    );
    let said = servers[at].ctl(&["cluster", "transfer-leader"]).done();
    assert!(said.ends_with(" is the leader\n"), "{said}");
    assert!(!said.starts_with(&Crowd::name(at as u8)), "{said}");
    let second = (at + 1) % 3;
    until(&servers[second], |_| leader(&servers) != at);
    servers[at].ctl(&["cluster", "leave"]).done();
    until(&servers[second], |server| up(server).len() == 2);
}

#[test]
fn either_of_two_nodes_accepts_logins_while_the_other_is_stopped() {
    let crowd = Crowd::new(14);
    let mut servers = crowd.joined(2);
    servers[0].account("juliet");
    for _ in 0..2 {
        let goes = leader(&servers);
        stop(&mut servers[goes]);
        let stays = &servers[1 - goes];
        let said = stays.ctl(&["cluster", "list"]).done();
        assert!(
            said.contains(&format!("{}  leader", Crowd::name(1 - goes as u8))),
            "{said}"
        );
        drop(Client::login(stays.client_port(), "juliet", "balcony"));
        crowd.run(&mut servers[goes], goes as u8, &[]);
        servers[goes].started();
        until(&servers[1 - goes], |server| up(server).len() == 2);
    }
}

/// The leader is stopped before the cluster has detected that another node is down. It does not
/// wait for that node, and its clients receive a stream error.
#[test]
fn a_leader_that_stops_after_another_node_does_not_wait_for_it() {
    let crowd = Crowd::new(15);
    let mut servers = crowd.joined(3);
    servers[0].account("juliet");
    until(&servers[0], |server| voters(server) == 3);
    let second = leader(&servers);
    let first = if second == 0 { 1 } else { 0 };
    let client = Client::login(servers[second].client_port(), "juliet", "balcony");
    stop(&mut servers[first]);
    let begun = Instant::now();
    servers[second].signal("-TERM");
    assert!(client.rest().contains("<system-shutdown"));
    assert_eq!(servers[second].wait(), Some(0), "{}", servers[second].log());
    assert!(
        begun.elapsed() < Duration::from_secs(15),
        "{:?}",
        begun.elapsed()
    );
}

#[test]
fn node_removal_requires_a_quorum() {
    let crowd = Crowd::new(16);
    let mut servers = crowd.joined(3);
    until(&servers[0], |server| voters(server) == 3);
    for server in &mut servers[1..] {
        server.signal("-KILL");
        server.wait();
    }
    until(&servers[0], |server| {
        server.json(&["cluster", "status"])["cluster"]["status"]["quorum"] == false
    });
    let said = servers[0]
        .ctl(&["cluster", "remove", "--force", &Crowd::name(2)])
        .refused();
    assert!(said.starts_with("the cluster has no quorum"), "{said}");
    for number in [1, 2] {
        crowd.run(&mut servers[usize::from(number)], number, &[]);
    }
    for server in &servers {
        server.started();
        until(server, |server| up(server).len() == 3);
    }
}
