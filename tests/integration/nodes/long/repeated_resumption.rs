//! A client resumes its session repeatedly while receiving messages. Each sender's messages arrive
//! exactly once and in order.

use std::collections::BTreeMap;
use std::time::Duration;

use cluster::transport::NetworkConditions;
use meerkat_tests::random::Random;
use meerkat_tests::seeds::seeds;
use xmpp_core::{Kind, Stanza, Type, ns};

use crate::nodes::{Servers, pause};

async fn follow(seed: u64) {
    const MESSAGES: u64 = 500;
    let servers = Servers::new(3).await;
    let mut chance = Random::new(seed);
    let (mut romeo, _) = servers.log_in(0, "romeo", "orchard").await;
    let (mut juliet, id) = servers.log_in(1, "juliet", "balcony").await;
    let mut sent = 0;
    let mut got: Vec<u64> = Vec::new();
    while sent < MESSAGES {
        for _ in 0..chance.below(20) {
            if sent < MESSAGES {
                let to = if chance.below(2) == 0 {
                    "juliet@localhost"
                } else {
                    "juliet@localhost/balcony"
                };
                romeo.message(to, &sent.to_string()).await;
                sent += 1;
            }
        }
        pause(chance.below(4)).await;
        for _ in 0..chance.below(12) {
            if let Ok(Some(stanza)) =
                tokio::time::timeout(Duration::from_millis(1), juliet.stanza()).await
            {
                note(&stanza, &mut got);
            }
        }
        while tokio::time::timeout(Duration::from_millis(1), romeo.stanza())
            .await
            .is_ok_and(|s| s.is_some())
        {}
        if chance.below(3) == 0 {
            if chance.below(2) == 0 {
                juliet.disconnect();
                pause(chance.below(30)).await;
            }
            let node = 1 + chance.below(2) as usize;
            juliet = match servers.resume(node, "juliet", &id, juliet.h).await {
                Ok(juliet) => juliet,
                Err(refused) => panic!("seed {seed}: {refused:?}"),
            };
        }
    }
    // A session can wait this long for stanzas forwarded by its previous node.
    pause(4_000).await;
    while let Some(stanza) = juliet.stanza().await {
        note(&stanza, &mut got);
    }
    let expected: Vec<u64> = (0..MESSAGES).collect();
    assert_eq!(got, expected, "seed {seed}");
}

fn note(stanza: &Stanza, got: &mut Vec<u64>) {
    if stanza.kind == Kind::Message && stanza.type_ == Type::Chat {
        let body = stanza
            .payload
            .text_of("body", ns::CLIENT)
            .unwrap_or_default();
        got.push(body.parse().expect("a number"));
    }
}

/// Senders on all nodes keep sending during each transfer, over links with up to 20 ms of delay.
#[tokio::test(start_paused = true)]
async fn messages_from_three_nodes_arrive_in_order_across_transfers() {
    for seed in seeds(0..3) {
        follow_three(seed).await;
    }
}

const MESSAGES_PER_SENDER: u64 = 120;

async fn follow_three(seed: u64) {
    let servers = Servers::new(3).await;
    servers.cluster.network.set_conditions(NetworkConditions {
        delay: Duration::from_micros(200)..Duration::from_millis(20),
        lost_per_mille: 0,
    });
    let mut chance = Random::new(seed);
    let mut senders = Vec::new();
    for node in 0..3 {
        senders.push(servers.log_in(node, "romeo", &format!("r{node}")).await.0);
    }
    let (mut juliet, id) = servers.log_in(0, "juliet", "balcony").await;
    pause(500).await;
    let mut got: BTreeMap<String, Vec<u64>> = BTreeMap::new();
    let is_over = std::sync::atomic::AtomicBool::new(false);
    let moving = async {
        while !is_over.load(std::sync::atomic::Ordering::Relaxed) {
            let until = chance.below(80);
            let read = async {
                while let Some(stanza) = juliet.stanza().await {
                    note_of_each(&stanza, &mut got);
                }
            };
            let _ = tokio::time::timeout(Duration::from_millis(until), read).await;
            if chance.below(2) == 0 {
                juliet.disconnect();
                pause(chance.below(30)).await;
            }
            let node = chance.below(3) as usize;
            juliet = match servers.resume(node, "juliet", &id, juliet.h).await {
                Ok(juliet) => juliet,
                Err(refused) => panic!("seed {seed}: {refused:?}"),
            };
        }
    };
    let sending = async {
        let mut chance = Random::new(!seed);
        for number in 0..MESSAGES_PER_SENDER {
            for (at, romeo) in senders.iter_mut().enumerate() {
                let to = if chance.below(2) == 0 {
                    "juliet@localhost"
                } else {
                    "juliet@localhost/balcony"
                };
                romeo.message(to, &format!("{at} {number}")).await;
                let read = async { while romeo.stanza().await.is_some() {} };
                let _ = tokio::time::timeout(Duration::from_millis(1), read).await;
            }
            pause(chance.below(6)).await;
        }
        is_over.store(true, std::sync::atomic::Ordering::Relaxed);
    };
    tokio::join!(moving, sending);
    // A session can wait this long for stanzas forwarded by its previous node.
    pause(4_000).await;
    while let Some(stanza) = juliet.stanza().await {
        note_of_each(&stanza, &mut got);
    }
    for at in 0..3 {
        let expected: Vec<u64> = (0..MESSAGES_PER_SENDER).collect();
        assert_eq!(
            got.remove(&at.to_string()).unwrap_or_default(),
            expected,
            "seed {seed}, sender {at}"
        );
    }
}

fn note_of_each(stanza: &Stanza, got: &mut BTreeMap<String, Vec<u64>>) {
    if stanza.kind == Kind::Message && stanza.type_ == Type::Chat {
        let body = stanza
            .payload
            .text_of("body", ns::CLIENT)
            .unwrap_or_default();
        let (sender, number) = body.split_once(' ').expect("a sender and a number");
        got.entry(sender.to_owned())
            .or_default()
            .push(number.parse().expect("a number"));
    }
}

/// `MEERKAT_SEED` runs one seed, and `MEERKAT_SEEDS` sets the number of seeds.
#[tokio::test(start_paused = true)]
async fn messages_arrive_in_order_across_repeated_resumptions() {
    for seed in seeds(0..5) {
        follow(seed).await;
    }
}
