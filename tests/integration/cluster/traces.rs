//! Each stanza has one trace across all nodes that process it (docs/operate/tracing.md).

use axum::http::StatusCode;
use meerkat_tests::client::BlockingClient;
use meerkat_tests::process::cluster::{ProcessCluster, stop, until};
use meerkat_tests::process::server::ProcessServer;

use crate::cluster::collector::Collector;

fn message(id: &str, to: &str) -> String {
    format!("<message type='chat' id='{id}' to='{to}'><body>wherefore</body></message>")
}

mod long {
    use super::*;

    #[test]
    fn a_trace_outlives_an_outage_of_the_collector_and_a_restart() {
        let collector = Collector::start();
        let variables = [
            &collector.variables()[..],
            &[("MEERKAT__CLUSTER__NODE", "meerkat@one")],
        ]
        .concat();
        let mut server = ProcessServer::start_with(&variables);
        server.account("juliet");
        let send = |server: &ProcessServer, id: &str| {
            let stanza =
                message(id, "juliet@localhost").replace("<message", "<message from='localhost'");
            server
                .ctl(&["stanza", "sendStanza", "--stanza", &stanza])
                .done()
        };
        collector.answer_with(StatusCode::SERVICE_UNAVAILABLE);
        send(&server, "first");
        until(&server, |server| {
            server
                .log()
                .contains("failed to export spans to tracing.endpoint")
        });
        collector.answer_with(StatusCode::OK);
        collector.expect("first", &["route message on one", "  save on one"]);
        assert!(
            server
                .ctl(&["doctor"])
                .out
                .contains("/v1/traces accepts an export without spans")
        );

        send(&server, "waits");
        stop(&mut server);
        server.run(&variables);
        server.started();
        let mut juliet = BlockingClient::login(server.client_port(), "juliet", "j");
        juliet.appear();
        collector.expect(
            "waits",
            &[
                "route message on one",
                "  acknowledge on one juliet@localhost/j",
                "  deliver on one juliet@localhost/j",
                "  save on one",
            ],
        );
    }

    #[test]
    fn a_trace_follows_its_stanza_to_other_nodes() {
        let nodes = ProcessCluster::new(90);
        let collector = Collector::start();
        let [local, remote] = [0, 1].map(|number| {
            let mut server = ProcessServer::absent();
            nodes.run(&mut server, number, &collector.variables());
            server.started();
            server
        });
        local.account("romeo");
        local.account("juliet");
        let mut juliet = BlockingClient::login(remote.client_port(), "juliet", "j");
        juliet.send("<enable xmlns='urn:xmpp:sm:3' resume='true'/>");
        let enabled = juliet.read_until("/>");
        let sm_id = enabled
            .split(" id='")
            .nth(1)
            .and_then(|rest| rest.split('\'').next())
            .expect("an id");
        // Once Romeo's node has applied his bind, it has also applied Juliet's earlier one.
        let mut romeo = BlockingClient::login(local.client_port(), "romeo", "r");

        romeo.send(
            "<iq type='get' id='asks' to='juliet@localhost/j'><ping xmlns='urn:xmpp:ping'/></iq>",
        );
        juliet.read_until("id='asks'");
        juliet.send("<a xmlns='urn:xmpp:sm:3' h='1'/>");
        collector.expect(
            "asks",
            &[
                "route iq on meerkat-0",
                "  receive on meerkat-1",
                "    acknowledge on meerkat-1 juliet@localhost/j",
                "    deliver on meerkat-1 juliet@localhost/j",
            ],
        );

        // Juliet acknowledges the message only after she has resumed on Romeo's node.
        romeo.send(&message("moves", "juliet@localhost/j"));
        juliet.read_until("id='moves'");
        drop(juliet);
        let mut juliet = BlockingClient::authenticated(local.client_port(), "juliet");
        juliet.send(&format!(
            "<resume xmlns='urn:xmpp:sm:3' previd='{sm_id}' h='1'/>"
        ));
        juliet.read_until("id='moves'");
        juliet.send("<a xmlns='urn:xmpp:sm:3' h='2'/>");
        collector.expect(
            "moves",
            &[
                "route message on meerkat-0",
                "  acknowledge on meerkat-0 juliet@localhost/j",
                "  receive on meerkat-1",
                "    deliver on meerkat-1 juliet@localhost/j",
                "  save on meerkat-0",
            ],
        );

        romeo.send(&message("refused", "nobody@localhost"));
        collector.expect(
            "refused",
            &[
                "route message on meerkat-0 service-unavailable",
                "  save on meerkat-0",
            ],
        );
        assert!(!collector.everything().contains("wherefore"));
    }
}
