//! The log lines that both nodes write when one refuses the other.

use std::io;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use cluster::links::{Bounds, LinksParts, Proof};
use cluster::wire::READS;
use parking_lot::Mutex;
use tokio::sync::watch;
use tracing_subscriber::filter::{LevelFilter, Targets};
use tracing_subscriber::prelude::*;

use crate::links::mesh::{node, parts, until};

/// Returns the captured log output of all nodes in this process.
fn lines() -> &'static Arc<Mutex<Vec<u8>>> {
    static LINES: OnceLock<Arc<Mutex<Vec<u8>>>> = OnceLock::new();
    LINES.get_or_init(|| {
        let lines: Arc<Mutex<Vec<u8>>> = Arc::default();
        let writer = lines.clone();
        let log = tracing_subscriber::fmt()
            .with_ansi(false)
            .with_writer(move || Lines(writer.clone()));
        // Under `cargo test`, the simulation shares this process, and its Raft log lines are many.
        let targets = Targets::new()
            .with_default(LevelFilter::INFO)
            .with_target("openraft", LevelFilter::OFF);
        let _ = log.finish().with(targets).try_init();
        lines
    })
}

struct Lines(Arc<Mutex<Vec<u8>>>);

impl io::Write for Lines {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.0.lock().extend_from_slice(bytes);
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

fn lines_with(words: &[&str]) -> Vec<String> {
    let all = String::from_utf8_lossy(&lines().lock()).into_owned();
    all.lines()
        .filter(|line| words.iter().all(|word| line.contains(word)))
        .map(str::to_owned)
        .collect()
}

#[tokio::test]
async fn wrong_cookie_is_logged_once_on_each_node() {
    lines();
    let often = Bounds {
        pause: (Duration::from_millis(5), Duration::from_millis(5)),
        ..Bounds::default()
    };
    let wrong = LinksParts {
        name: "meerkat@wrong-cookie".into(),
        proof: Proof::Cookie("not the secret of the others".into()),
        bounds: often,
        ..parts(71)
    };
    let wrong = node(wrong);
    let right = node(parts(72));
    wrong.connect_to(72, right.address());
    until("the node has retried several times", || {
        wrong.links.status()[0].dials >= 10
    })
    .await;
    let check = "cluster.cookie must be the same on all nodes";
    let incoming = lines_with(&[
        "incoming cluster connection refused",
        "meerkat@wrong-cookie",
        check,
    ]);
    assert_eq!(incoming.len(), 1, "{incoming:?}");
    assert!(
        incoming[0].contains("WARN") && incoming[0].contains("from=127.0.0.1:"),
        "{incoming:?}"
    );
    let address = right.address().to_string();
    let outgoing = lines_with(&[
        "outgoing cluster connection refused",
        "meerkat@node-72",
        &address,
        check,
    ]);
    assert_eq!(outgoing.len(), 1, "{outgoing:?}");
    assert!(
        lines_with(&["not the secret"]).is_empty(),
        "no secret is logged"
    );
}

#[tokio::test]
async fn unsupported_cluster_version_is_logged_once_on_each_node() {
    lines();
    let version = watch::Sender::new(READS + 1).subscribe();
    let often = Bounds {
        pause: (Duration::from_millis(5), Duration::from_millis(5)),
        ..Bounds::default()
    };
    let old = LinksParts {
        name: "meerkat@too-old".into(),
        bounds: often,
        ..parts(73)
    };
    let old = node(old);
    let new = node(LinksParts {
        version,
        ..parts(74)
    });
    old.connect_to(74, new.address());
    until("the node has retried several times", || {
        old.links.status()[0].dials >= 10
    })
    .await;
    let reason = "the cluster version was raised, and the older node does not support it";
    let check = "start the newer release on the refused node";
    let incoming = lines_with(&[
        "incoming cluster connection refused",
        "meerkat@too-old",
        reason,
        check,
    ]);
    assert_eq!(incoming.len(), 1, "{incoming:?}");
    let outgoing = lines_with(&[
        "outgoing cluster connection refused",
        "meerkat@node-74",
        reason,
        check,
    ]);
    assert_eq!(outgoing.len(), 1, "{outgoing:?}");
}
