//! A machine or a volume is set back to yesterday, and a node's folder with it (docs/operate/cluster.md, "Names, ids and disks").

use std::process::Command;

use crate::client::Client;
use crate::crowd::{Crowd, stop, until, up};
use crate::server::Server;

fn id(server: &Server, number: u8) -> Option<u64> {
    up(server)
        .into_iter()
        .find(|(_, name)| *name == Crowd::name(number))
        .map(|(id, _)| id)
}

#[test]
fn a_node_with_an_older_log_than_it_had_joins_as_a_new_one() {
    let crowd = Crowd::new(46);
    let mut servers = crowd.joined(3);
    let before = id(&servers[0], 2).expect("it is up");
    servers[0].account("juliet");
    stop(&mut servers[2]);
    let folder = servers[2].data().join("cluster");
    let backup = servers[2].folder().join("backup");
    assert!(
        Command::new("cp")
            .arg("-a")
            .args([&folder, &backup])
            .status()
            .expect("cp starts")
            .success()
    );

    crowd.run(&mut servers[2], 2, &[]);
    servers[2].started();
    // A restart alone changes nothing.
    until(&servers[2], |server| id(server, 2) == Some(before));
    for _ in 0..50 {
        drop(Client::login(servers[2].client_port(), "juliet", "balcony"));
    }
    stop(&mut servers[2]);
    std::fs::remove_dir_all(&folder).expect("it is there");
    std::fs::rename(&backup, &folder).expect("it is there");

    crowd.run(&mut servers[2], 2, &[]);
    servers[2].started();
    assert!(
        servers[2].log().contains("was put back from a backup"),
        "{}",
        servers[2].log()
    );
    for server in &servers {
        until(server, |server| {
            up(server).len() == 3 && id(server, 2).is_some_and(|now| now > before)
        });
    }
    drop(Client::login(servers[2].client_port(), "juliet", "balcony"));
}
