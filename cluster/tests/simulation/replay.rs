//! A seed determines the whole run, down to the microsecond timing of each message.

use std::time::Duration;

use parking_lot::Mutex;

use super::sim::{FaultLevel, bind, for_seeds, jid};

#[test]
fn same_seed_reproduces_the_same_run() {
    let runs: Mutex<Vec<String>> = Mutex::default();
    for _ in 0..2 {
        for_seeds(3, 5, |mut sim| async {
            for number in 0..30 {
                let on = sim.random_node();
                let session = bind(
                    &sim.member(on),
                    &jid(&format!("user{number}@example.org/a")),
                )
                .await;
                assert!(session.is_some());
            }
            sim.inject_faults(Duration::from_secs(8), FaultLevel::KillsAndWipes)
                .await;
            tokio::time::sleep(Duration::from_secs(7)).await;
            let statuses: Vec<_> = sim
                .members()
                .map(|(_, m)| format!("{:?}", m.status()))
                .collect();
            runs.lock().push(format!(
                "{:x} {statuses:?} {:?}",
                sim.network.trace(),
                sim.tables()
            ));
            sim
        });
    }
    let runs = runs.lock();
    let (first, second) = runs.split_at(runs.len() / 2);
    assert_eq!(first, second);
    let mut different = first.to_vec();
    different.dedup();
    assert_eq!(different.len(), first.len(), "each seed gives its own run");
}
