//! A well-known cookie admits no stranger to a cluster that has data.

use std::time::Duration;

use cluster::links::{Bounds, ConnectError, Links, LinksParts, Proof, Reason};
use meerkat_tests::process::cluster::{ProcessCluster, stop, until, up};
use meerkat_tests::process::server::ProcessServer;
use tokio::runtime::Handle;
use tokio::sync::watch;

/// An empty variable is treated as unset, which selects the default cookie.
const NO_SECRET: [(&str, &str); 1] = [("CLUSTER_COOKIE", "")];
/// An address as the host, so that the node is no numbered sibling.
const UNNUMBERED: [(&str, &str); 2] = [NO_SECRET[0], ("NODE_HOST", "127.9.231.3")];

fn start(nodes: &ProcessCluster, number: u8, variables: &[(&'static str, &str)]) -> ProcessServer {
    let mut server = ProcessServer::absent();
    nodes.run(&mut server, number, variables);
    server
}

/// Connects with the default cookie and this name, but without the cluster's identity.
fn probe_as(name: &str, address: &str) -> Result<(), ConnectError> {
    let mut runtime = tokio::runtime::Builder::new_current_thread();
    let runtime = runtime.enable_all().build().expect("a runtime");
    runtime.block_on(async {
        let links = Links::start(LinksParts {
            id: None,
            name: name.to_owned(),
            incarnation: 1,
            identity: None,
            software: "0.1.0".into(),
            version: watch::Sender::new(1).subscribe(),
            supported: cluster::wire::OLDEST..=cluster::wire::READS,
            listen: ([127, 0, 0, 1], 0).into(),
            proof: Proof::Cookie("meerkat".into()),
            raft: Handle::current(),
            messages: Handle::current(),
            bounds: Bounds::default(),
            only_private_peers: true,
            known_addresses: |_| Vec::new(),
        });
        let links = links.expect("the links start");
        let probed = links.probe(address, Duration::from_secs(30)).await;
        probed.map(drop)
    })
}

#[test]
fn on_sqlite_only_members_are_admitted_once_an_account_exists() {
    let nodes = ProcessCluster::embedded(231);
    let first = start(&nodes, 0, &NO_SECRET);
    first.started();
    let mut member = start(&nodes, 1, &NO_SECRET);
    member.started();
    first.account("juliet");

    let mut stranger = start(&nodes, 2, &UNNUMBERED);
    assert_eq!(stranger.wait(), Some(2), "{}", stranger.log());
    stranger.wait_for_log("cannot join");
    stranger.wait_for_log("peers need a secret");
    assert_eq!(up(&first).len(), 2);

    stop(&mut member);
    nodes.run(&mut member, 1, &NO_SECRET);
    member.started();
    until(&first, |first| up(first).len() == 2);
}

#[test]
fn on_postgres_only_nodes_that_read_the_database_are_admitted() {
    let nodes = ProcessCluster::new(231);
    let first = start(&nodes, 0, &NO_SECRET);
    first.started();
    // The cluster has no account yet, and one of the names is a member's.
    for name in ["meerkat@127.0.0.1", &ProcessCluster::name(0)] {
        assert_eq!(
            probe_as(name, &nodes.address(0)),
            Err(ConnectError::Refused(Reason::NeedsSecret))
        );
    }
    first.account("juliet");
    let primary = nodes.primary_by_address();
    let joining = [
        UNNUMBERED[0],
        UNNUMBERED[1],
        ("CLUSTER_WITH", primary.as_str()),
    ];
    let second = start(&nodes, 2, &joining);
    second.started();
    until(&first, |first| up(first).len() == 2);
}
