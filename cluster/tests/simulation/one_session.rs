//! A full JID has at most one session. This holds in every table at all times, and among the
//! successfully bound clients once the tables have converged.

use std::collections::BTreeSet;
use std::time::Duration;

use cluster::SessionId;
use parking_lot::Mutex;
use tokio::time::sleep;

use super::sim::{FaultLevel, Sim, bind, for_seeds, jid};

/// Binds the same few JIDs concurrently on several nodes, while partitions form and heal.
fn contended(count: u32, seeds: u64) {
    for_seeds(seeds, count, |mut sim| async move {
        let addresses: Vec<_> = (0..3)
            .map(|n| jid(&format!("user{n}@example.org/phone")))
            .collect();
        let bound: std::sync::Arc<Mutex<Vec<(u32, SessionId)>>> = Default::default();
        let mut binders = Vec::new();
        for id in sim.ids() {
            let member = sim.member(id);
            let bound = bound.clone();
            let addresses = addresses.clone();
            binders.push(tokio::spawn(async move {
                for round in 0..12 {
                    let address = &addresses[(round + id as usize) % addresses.len()];
                    if let Some(session) = bind(&member, address).await {
                        bound.lock().push((id, session));
                    }
                    sleep(Duration::from_millis(u64::from(id) * 7 % 40)).await;
                }
            }));
        }
        for _ in 0..4 {
            sim.inject_faults(Duration::from_millis(1500), FaultLevel::None)
                .await;
            assert_one_each(&sim);
        }
        for binder in binders {
            binder.await.unwrap();
        }
        // A node that was declared down has restored its sessions or closed them.
        let is_settled = |sim: &Sim| {
            sim.tables_match() && find_unaccounted_session(sim, &bound.lock()).is_none()
        };
        sim.within(Duration::from_secs(15), "agreement", Sim::tables_match)
            .await;
        sim.within(
            Duration::from_secs(5),
            "session for each socket",
            is_settled,
        )
        .await;
        assert_one_each(&sim);
        sim
    });
}

fn assert_one_each(sim: &Sim) {
    for (id, member) in sim.members() {
        let sessions = member
            .table()
            .nodes()
            .into_iter()
            .flat_map(|(n, _)| member.table().sessions_of(n));
        let mut seen = BTreeSet::new();
        for entry in sessions {
            assert!(
                seen.insert(entry.jid.to_string()),
                "{} twice on {id}",
                entry.jid
            );
        }
    }
}

/// Returns a successfully bound session that is neither in the table nor reported as replaced.
fn find_unaccounted_session(sim: &Sim, bound: &[(u32, SessionId)]) -> Option<SessionId> {
    let is_wrong = |(id, session): &&(u32, SessionId)| {
        let of_node = sim.member(*id).table().sessions_of(cluster::NodeId(*id));
        let is_present = of_node.iter().any(|e| e.session == *session);
        !is_present && !sim.events(*id).replaced.lock().contains(session)
    };
    bound.iter().find(is_wrong).map(|(_, session)| *session)
}

#[test]
fn full_jid_is_unique_with_three_nodes() {
    contended(3, 6);
}

#[test]
fn full_jid_is_unique_with_five_nodes() {
    contended(5, 3);
}

#[test]
fn full_jid_is_unique_with_nine_nodes() {
    contended(9, 1);
}

#[test]
fn claim_is_exclusive_and_next_holder_has_a_later_epoch() {
    use cluster::{Cluster, NodeId, Presence};

    for_seeds(2, 3, |mut sim| async move {
        let address = jid("task@meerkat.invalid/0");
        let first = sim.member(3);
        let second = sim.member(2);
        let claim = async |member: &cluster::Member, address| {
            let session = member.next_session();
            loop {
                if let Ok(is_held) = member.claim(address, session, Presence::Willing).await {
                    return is_held;
                }
            }
        };
        assert!(claim(&first, &address).await);
        assert!(!claim(&second, &address).await);
        let epoch = second.find(&address.bare())[0].willing_since;
        assert_eq!(
            second.table().count_of(NodeId(3)),
            0,
            "a claim does not count as a client session"
        );

        let candidate = cluster::CANDIDATES.with_resource("2").unwrap();
        assert!(claim(&second, &candidate).await);
        assert!(
            (0..20).all(|n| second.owner_node(&jid(&format!("{n}.example")).bare()) == NodeId(2))
        );

        sim.kill(3).await;
        sim.within(Duration::from_secs(30), "release of the claim", |_| {
            second.find(&address.bare()).is_empty()
        })
        .await;
        assert!(claim(&second, &address).await);
        assert!(second.find(&address.bare())[0].willing_since > epoch);
        sim
    });
}
