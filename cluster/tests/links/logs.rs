//! What the operators of both nodes read when one refuses the other.

use std::io;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use cluster::links::{Bounds, LinksParts, Proof};
use cluster::wire::READS;
use parking_lot::Mutex;
use tokio::sync::watch;

use crate::mesh::{node, parts, until};

/// Every line that any node of this process logs.
fn lines() -> &'static Arc<Mutex<Vec<u8>>> {
    static LINES: OnceLock<Arc<Mutex<Vec<u8>>>> = OnceLock::new();
    LINES.get_or_init(|| {
        let lines: Arc<Mutex<Vec<u8>>> = Arc::default();
        let writer = lines.clone();
        let log = tracing_subscriber::fmt()
            .with_ansi(false)
            .with_writer(move || Lines(writer.clone()));
        let _ = log.try_init();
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
async fn a_wrong_cookie_is_one_line_in_either_log() {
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
    let (wrong, right) = (node(wrong), node(parts(72)));
    wrong.knows(72, right.address());
    until("it called several times", || {
        wrong.links.status()[0].dials >= 10
    })
    .await;
    let check = "cluster.cookie must be the same on all nodes";
    let called = lines_with(&[
        "a call to the cluster port was refused",
        "meerkat@wrong-cookie",
        check,
    ]);
    assert_eq!(called.len(), 1, "{called:?}");
    assert!(
        called[0].contains("WARN") && called[0].contains("from=127.0.0.1:"),
        "{called:?}"
    );
    let address = right.address().to_string();
    let calling = lines_with(&[
        "no link to another node: refused",
        "meerkat@node-72",
        &address,
        check,
    ]);
    assert_eq!(calling.len(), 1, "{calling:?}");
    assert!(
        lines_with(&["not the secret"]).is_empty(),
        "no secret is logged"
    );
}

#[tokio::test]
async fn a_server_that_is_too_old_for_the_cluster_is_one_line_in_either_log() {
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
    let (old, new) = (
        node(old),
        node(LinksParts {
            version,
            ..parts(74)
        }),
    );
    old.knows(74, new.address());
    until("it called several times", || {
        old.links.status()[0].dials >= 10
    })
    .await;
    let (why, check) = (
        "the cluster's version has risen, and the older of the two servers does not read it",
        "start the newer release on the node that is refused",
    );
    let called = lines_with(&[
        "a call to the cluster port was refused",
        "meerkat@too-old",
        why,
        check,
    ]);
    assert_eq!(called.len(), 1, "{called:?}");
    let calling = lines_with(&[
        "no link to another node: refused",
        "meerkat@node-74",
        why,
        check,
    ]);
    assert_eq!(calling.len(), 1, "{calling:?}");
}
