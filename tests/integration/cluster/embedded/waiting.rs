//! `meerkatctl` on a node that is waiting for its cluster, or is outside it.

use std::net::TcpListener;

use meerkat_tests::ports::free_port;
use meerkat_tests::process::cluster::{ProcessCluster, stop, until, up};
use meerkat_tests::process::server::ProcessServer;

/// Asserts that every diagnostic command shows this reason why a running node is not ready.
#[track_caller]
pub(super) fn assert_reported(server: &ProcessServer, reason: &str) {
    for output in [
        server.ctl(&["doctor"]).out,
        server.ctl(&["status"]).done(),
        server.ctl(&["cluster", "status"]).done(),
        server.ctl(&["started", "--timeout", "2"]).refused(),
    ] {
        assert!(output.contains(reason), "{output}");
    }
}

mod long {
    use super::*;

    #[test]
    fn doctor_checks_a_waiting_node() {
        let nodes = ProcessCluster::embedded(205);
        let mut server = ProcessServer::absent();
        let metrics = free_port().to_string();
        nodes.run(
            &mut server,
            1,
            &[("MEERKAT__LISTEN__METRICS__0__PORT", metrics.as_str())],
        );
        // The node holds its data directory, but has no control socket yet.
        server.wait_for_log(" joining ");
        let report = server.ctl(&["doctor"]);
        assert_eq!(report.code, 1, "{}", report.error);
        let report = report.out;
        assert!(report.starts_with("FAILED   startup "), "{report}");
        let unreachable = format!("is unreachable at {}", nodes.address(0));
        for text in [
            "no member has responded",
            "valid, and in use by the server",
            "ok       sqlite ",
            "ok       c2s ",
            unreachable.as_str(),
        ] {
            assert!(report.contains(text), "no {text} in {report}");
        }
        assert!(!report.contains("another program"), "{report}");

        let _primary = TcpListener::bind(nodes.address(0)).expect("a free port");
        let report = server.ctl(&["doctor"]).out;
        let responds = format!("accepts a connection at {}", nodes.address(0));
        assert!(report.contains(&responds), "{report}");
    }

    #[test]
    fn bootstrap_without_a_copy_names_the_alternatives() {
        let nodes = ProcessCluster::embedded(206);
        let server = nodes.start(1);
        until(&server, |server| server.socket().exists());
        let refusal = server.ctl(&["cluster", "bootstrap", "--force"]).refused();
        for text in ["no usable copy", "a node that has data", "db restore"] {
            assert!(refusal.contains(text), "{refusal}");
        }
    }

    #[test]
    fn node_outside_its_cluster_reports_the_reason_and_how_to_back_it_up() {
        let nodes = ProcessCluster::embedded(207);
        let mut servers = nodes.joined(2);
        stop(&mut servers[1]);
        until(&servers[0], |server| up(server).len() == 1);
        let name = ProcessCluster::name(1);
        servers[0].ctl(&["cluster", "remove", &name]).done();
        let removed = &mut servers[1];
        nodes.run(removed, 1, &[]);
        until(removed, |server| server.ctl(&["status"]).code == 0);
        assert_reported(removed, "was removed from the cluster");

        let (data, folder) = (removed.data(), removed.folder().join("backup"));
        let [data, folder] = [&data, &folder].map(|path| path.to_str().expect("UTF-8"));
        let backup = ["db", "backup", folder, "--data", data];
        let refusal = removed.ctl(&backup).refused();
        assert!(refusal.contains("stop the node first"), "{refusal}");
        stop(removed);
        removed.ctl(&backup).done();
    }

    #[test]
    fn join_returns_the_refusal_or_a_ready_member() {
        let nodes = ProcessCluster::embedded(208);
        let servers = nodes.joined(1);
        servers[0].account("nurse");
        let target = nodes.primary_by_address();
        let (no_target, no_ordinal) = (
            ("CLUSTER_WITH", ""),
            ("MEERKAT_CLUSTER_BY_HOSTNAME", "false"),
        );
        let mut other = ProcessServer::absent();
        nodes.run(
            &mut other,
            1,
            &[no_target, no_ordinal, ("CLUSTER_COOKIE", "sesame")],
        );
        other.started();
        let refusal = other.ctl(&["cluster", "join", &target]).refused();
        assert!(refusal.contains("the cookies differ"), "{refusal}");
        assert_eq!(other.wait(), Some(2), "{}", other.log());

        nodes.run(&mut other, 1, &[no_target, no_ordinal]);
        other.started();
        let result = other.json(&["server", "joinCluster", "--node", &target]);
        let message = format!("{} is restarting to join {target}", ProcessCluster::name(1));
        assert_eq!(result["server"]["joinCluster"], message);
        assert_eq!(other.json(&["status"])["server"]["status"]["ready"], true);
        let users = ["account", "listUsers", "--domain", "localhost"];
        assert!(other.ctl(&users).done().contains("nurse"));

        let output = other
            .ctl(&["cluster", "join", &ProcessCluster::name(0)])
            .done();
        assert!(output.contains("already clustered"), "{output}");
    }
}
