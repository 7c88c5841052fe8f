//! A node on SQLite refuses to start beside nodes from which there is no rolling upgrade, and leaves
//! its data as it is (docs/operate/upgrade.md). Only the other node's handshake is simulated.

use std::ops::RangeInclusive;
use std::path::Path;
use std::sync::Arc;

use cluster::NodeId;
use cluster::links::{Bounds, Links, LinksParts, Proof};
use meerkat_storage::schema::OLDEST;
use meerkat_tests::ports::free_port;
use meerkat_tests::process::server::{ProcessServer, tool};
use meerkat_tests::released;
use serde_json::Value;
use tokio::runtime::Runtime;
use tokio::sync::watch;

use crate::compat::stored_data::launch;

const COOKIE: &str = "the secret of both nodes";
const STOP_ALL: &str = "back up the data, stop all nodes of that release, install the new one";
const FINISH: &str = "run `meerkatctl db migrate --finish` on every node";

#[test]
fn start_beside_an_older_node_is_refused_before_the_file_is_migrated() {
    let runtime = Runtime::new().expect("a runtime");
    let recorded = released::recorded("0.4");
    let config = recorded.join("sqlite.toml");
    for (supported, version, cookie, advice) in [
        (1..=6, 6, COOKIE, STOP_ALL),
        (
            1..=6,
            6,
            "a secret that only this node has",
            "the cookies differ",
        ),
        (1..=7, 6, COOKIE, FINISH),
        // Only this node's own schema shows that the upgrade is unfinished.
        (1..=7, 7, COOKIE, FINISH),
    ] {
        let older = older_node(&runtime, supported, version);
        let (own, other) = (format!("127.9.193.1:{}", free_port()), older.address());
        let seeds = format!("{own},{other}");
        let mut variables = vec![
            ("CLUSTER_COOKIE", cookie),
            ("MEERKAT__CLUSTER__LISTEN", &*own),
            ("MEERKAT__CLUSTER__ADVERTISE", &*own),
            ("MEERKAT__CLUSTER__SEEDS", &*seeds),
        ];
        let mut server = launch(&recorded, "sqlite", &variables);
        assert_eq!(server.wait(), Some(2), "{}", server.log());
        assert!(server.log().contains(advice), "{}", server.log());
        assert_eq!(schemas(&server, &config), [21, 21]);
        assert!(!server.data().join("cluster").exists());

        older.stop();
        variables.push(("MEERKAT_CONFIG", config.to_str().expect("UTF-8")));
        server.run(&variables);
        server.started();
        assert_eq!(schemas(&server, &config)[0], OLDEST);
    }
}

#[test]
fn empty_node_creates_no_file_beside_an_older_node() {
    let runtime = Runtime::new().expect("a runtime");
    let older = older_node(&runtime, 1..=6, 6);
    let (own, other) = (format!("127.9.193.1:{}", free_port()), older.address());
    let mut server = ProcessServer::absent();
    server.run(&[
        ("CLUSTER_COOKIE", COOKIE),
        ("MEERKAT__CLUSTER__LISTEN", &own),
        ("MEERKAT__CLUSTER__ADVERTISE", &own),
        ("MEERKAT__CLUSTER__SEEDS", &format!("{own},{other}")),
    ]);
    assert_eq!(server.wait(), Some(2), "{}", server.log());
    assert!(server.log().contains(STOP_ALL), "{}", server.log());
    assert!(!server.data().join("meerkat.db").exists());
}

fn older_node(runtime: &Runtime, supported: RangeInclusive<u8>, version: u8) -> Arc<Links> {
    let links = Links::start(LinksParts {
        id: Some(NodeId(2)),
        name: "meerkat@older".into(),
        incarnation: 1,
        identity: None,
        software: String::new(),
        version: watch::Sender::new(version).subscribe(),
        supported,
        listen: ([127, 9, 193, 2], 0).into(),
        proof: Proof::Cookie(COOKIE.into()),
        raft: runtime.handle().clone(),
        messages: runtime.handle().clone(),
        bounds: Bounds::default(),
        only_private_peers: false,
        known_addresses: |_| Vec::new(),
    });
    links.expect("listens")
}

/// Returns the finished and the prepared schema.
fn schemas(server: &ProcessServer, config: &Path) -> [Value; 2] {
    let data = server.data();
    let [config, data] = [config, &data].map(|path| path.to_str().expect("UTF-8"));
    let command = ["db", "status", "--json", "--config", config, "--data", data];
    let mut reply: Value = serde_json::from_str(&tool(&command, "").done()).expect("JSON");
    ["schema", "preparedSchema"].map(|key| reply["data"]["db"]["status"][key].take())
}
