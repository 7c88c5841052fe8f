//! `db check` and the background job compare the copies of running nodes (delivery: one-history).

use meerkat_tests::process::cluster::{ProcessCluster, leader, stop, until};
use meerkat_tests::process::findings::finding;
use meerkat_tests::process::server::{CommandOutput, ProcessServer};

use super::inspection::query_number;
use super::{database, get, save_messages, three_nodes, until_complete};

const EDIT: &str = "UPDATE account SET created = '2000-01-01T00:00:00.000Z' RETURNING number";

pub(super) fn check(server: &ProcessServer) -> CommandOutput {
    let data = server.data();
    server.ctl(&["db", "check", "--data", data.to_str().expect("UTF-8")])
}

mod long {
    use super::*;

    #[test]
    fn db_check_finds_an_edited_copy_under_load_and_its_advice_repairs_it() {
        let nodes = ProcessCluster::embedded(195);
        let mut servers = three_nodes(&nodes, &[]);
        let healthy = leader(&servers);
        let odd = (healthy + 1) % 3;
        let name = ProcessCluster::name(odd as u8);
        let mut romeo = save_messages(&servers[healthy]);
        let equal = std::thread::scope(|scope| {
            let checking = scope.spawn(|| check(&servers[odd]));
            while !checking.is_finished() {
                romeo.send(1);
            }
            checking.join().expect("the check ends").done()
        });
        assert!(equal.contains("are equal at log position"), "{equal}");
        assert!(equal.ends_with("no inconsistencies found\n"), "{equal}");

        let file = database(&servers[odd]);
        query_number(&file, EDIT);
        let CommandOutput { code, out, .. } = check(&servers[healthy]);
        assert_eq!(code, 1, "{out}");
        let fault = format!("{name}: its table account differs");
        assert!(out.starts_with(&fault), "{out}");
        assert!(out.contains("move its meerkat.db away"), "{out}");

        stop(&mut servers[odd]);
        for node in [healthy, odd] {
            let out = check(&servers[node]).done();
            assert!(out.contains(&format!("{name} was not compared")), "{out}");
        }
        assert_eq!(servers[healthy].ctl(&["server", "compareCopies"]).code, 1);

        std::fs::rename(&file, file.with_extension("kept")).expect("the file exists");
        nodes.run(&mut servers[odd], odd as u8, &[]);
        until_complete(&servers);
        let out = check(&servers[odd]).done();
        assert!(out.ends_with("no inconsistencies found\n"), "{out}");
        assert!(finding(&servers[odd], "copies").starts_with("ok"));
    }

    #[test]
    fn the_background_job_reports_a_difference_on_every_node_and_stops_none() {
        let nodes = ProcessCluster::embedded(196);
        let servers = three_nodes(&nodes, &[("MEERKAT__CLUSTER__COMPARE_SECONDS", "1")]);
        servers[2].account("romeo");
        query_number(&database(&servers[2]), EDIT);
        for server in &servers {
            until(server, |server| {
                get(server, "metrics", "/metrics")
                    .contains("\nmeerkat_replica_differing_copies 1\n")
            });
        }
        let found = finding(&servers[1], "copies");
        assert!(found.starts_with("FAILED"), "{found}");
        assert!(found.contains("its table account differs"), "{found}");
        until_complete(&servers);
    }
}
