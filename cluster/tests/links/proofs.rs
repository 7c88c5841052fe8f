//! Authentication and admission: which peers are accepted, and which reason the others receive.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use cluster::links::certificate::{Pair, make_authority, make_certificate};
use cluster::links::{ChainPolicy, ConnectError, LinksParts, ProbeReply, Proof, Reason, Versions};
use cluster::transport::{Transport, TransportError};
use cluster::wire::{OLDEST, READS};
use cluster::{MessageSender, NodeId};
use rustls::pki_types::{CertificateDer, UnixTime};
use tokio::sync::watch;

use crate::links::mesh::{Node, TIMEOUT, node, parts, text, until};

const DAY: Duration = Duration::from_hours(24);

async fn probe(from: &Node, at: &Node) -> Result<ProbeReply, ConnectError> {
    from.links.probe(&at.address().to_string(), TIMEOUT).await
}

/// Checks that the link is refused with `reason`, and carries neither requests nor peer messages.
async fn assert_refused(caller: LinksParts, called: LinksParts, reason: Reason) {
    let number = called.id.unwrap().0;
    let caller = node(caller);
    let called = node(called);
    caller.connect_to(number, called.address());
    let to = NodeId(number);
    until("the refusal is known", || {
        caller.links.status()[0].refused == Some(reason)
    })
    .await;
    assert_eq!(
        caller.links.request(to, Bytes::new(), TIMEOUT).await,
        Err(TransportError::Unreachable)
    );
    caller.links.send(to, text("a secret")).unwrap();
    assert!(
        called
            .links
            .status()
            .iter()
            .all(|status| status.received == 0)
    );
    assert!(called.inbox.texts().is_empty());
}

fn with_cookie(number: u32, cookie: &str) -> LinksParts {
    LinksParts {
        proof: Proof::Cookie(cookie.into()),
        ..parts(number)
    }
}

fn with_certificate(number: u32, authority: &Pair, name: &str) -> LinksParts {
    let pair = make_certificate(authority, name, now(), DAY).unwrap();
    let certificate = pair.certificate.into_bytes();
    let key = pair.key.into_bytes();
    let ca = authority.certificate.clone().into_bytes();
    LinksParts {
        proof: Proof::Certificates {
            ca,
            certificate,
            key,
            policy: Arc::new(Verdict(true)),
        },
        ..parts(number)
    }
}

/// Allows every chain, or none.
#[derive(Debug)]
struct Verdict(bool);

impl ChainPolicy for Verdict {
    fn allows(&self, _: &CertificateDer, _: &[CertificateDer], _: bool, _: UnixTime) -> bool {
        self.0
    }
}

fn now() -> Duration {
    std::time::SystemTime::now()
        .duration_since(std::time::UNIX_EPOCH)
        .unwrap()
}

#[tokio::test]
async fn probe_tells_which_node_must_be_upgraded() {
    let at = |number, version, supported| LinksParts {
        version: watch::Sender::new(version).subscribe(),
        supported,
        ..parts(number)
    };
    let (before_raise, after_raise) = (node(at(1, 6, 7..=7)), node(at(2, 7, 7..=7)));
    let (too_old, unfinished) = (node(at(3, 6, 1..=6)), node(at(4, 6, 1..=7)));
    let starting = node(LinksParts {
        id: None,
        ..at(5, 1, 1..=7)
    });
    for (from, to, refusal) in [
        (&before_raise, &too_old, Some(Reason::TooOld)),
        (&after_raise, &too_old, Some(Reason::TooOld)),
        (&too_old, &before_raise, Some(Reason::NoCommonVersion)),
        (&before_raise, &unfinished, Some(Reason::Unfinished)),
        (&after_raise, &unfinished, None),
        (&before_raise, &starting, None),
        (&before_raise, &after_raise, None),
    ] {
        assert_eq!(
            probe(from, to).await.err(),
            refusal.map(ConnectError::Refused)
        );
    }
}

#[tokio::test]
async fn matching_cookies_are_accepted() {
    let one = node(parts(1));
    let two = node(parts(2));
    let peer = probe(&one, &two).await.unwrap();
    let expected = ProbeReply {
        id: Some(NodeId(2)),
        name: "meerkat@node-2".into(),
        identity: Some(Bytes::from_static(b"one cluster")),
        incarnation: 1000,
        software: "0.1.0".into(),
        versions: Versions {
            writes: OLDEST,
            reads: READS,
            oldest: OLDEST,
        },
    };
    assert_eq!(peer, expected);
    one.connect_to(2, two.address());
    assert_eq!(
        one.links
            .request(NodeId(2), "hello".into(), TIMEOUT)
            .await
            .unwrap(),
        "hello"
    );
}

#[tokio::test]
async fn different_cookie_is_refused_in_both_directions() {
    let one = node(with_cookie(1, "ours"));
    let other = node(with_cookie(2, "theirs"));
    assert_eq!(
        probe(&one, &other).await,
        Err(ConnectError::Refused(Reason::OtherCookie))
    );
    assert_eq!(
        probe(&other, &one).await,
        Err(ConnectError::Refused(Reason::OtherCookie))
    );
    assert_refused(
        with_cookie(1, "ours"),
        with_cookie(2, "theirs"),
        Reason::OtherCookie,
    )
    .await;
}

#[tokio::test]
async fn node_without_an_id_can_only_probe() {
    let new = LinksParts {
        id: None,
        identity: None,
        ..parts(9)
    };
    let new = node(new);
    let old = node(parts(2));
    assert_eq!(probe(&new, &old).await.unwrap().id, Some(NodeId(2)));
    assert_eq!(probe(&old, &new).await.unwrap().id, None);
    // The node cannot send requests until it has an id.
    new.connect_to(2, old.address());
    let response = new
        .links
        .request(NodeId(2), "hello".into(), Duration::from_millis(300))
        .await;
    assert!(response.is_err());
    new.links.set_id(NodeId(9));
    new.links.set_identity(Bytes::from_static(b"one cluster"));
    until("it is accepted", || new.links.status()[0].is_raft_connected).await;
    assert_eq!(
        new.links
            .request(NodeId(2), "hello".into(), TIMEOUT)
            .await
            .unwrap(),
        "hello"
    );
    assert_eq!(
        probe(&new, &new).await.unwrap().incarnation,
        1000,
        "a node can probe itself"
    );
}

#[tokio::test]
async fn other_cluster_and_other_name_are_refused_with_their_reasons() {
    let elsewhere = || LinksParts {
        identity: Some(Bytes::from_static(b"another")),
        ..parts(1)
    };
    assert_refused(elsewhere(), parts(2), Reason::OtherCluster).await;
    let other = LinksParts {
        name: "meerkat@somebody-else".into(),
        ..parts(2)
    };
    assert_refused(parts(1), other, Reason::TakenId).await;
}

#[tokio::test]
async fn id_in_use_under_another_name_is_refused() {
    let two = node(parts(2));
    let one = node(parts(1));
    two.connect_to(1, one.address());
    until("the nodes are connected", || {
        two.links.status()[0].is_raft_connected
    })
    .await;
    let thief = node(LinksParts {
        name: "meerkat@thief".into(),
        ..parts(1)
    });
    assert_eq!(
        probe(&thief, &two).await,
        Err(ConnectError::Refused(Reason::TakenId))
    );
    let double = node(LinksParts {
        name: "meerkat@double".into(),
        ..parts(2)
    });
    assert_eq!(
        probe(&double, &two).await,
        Err(ConnectError::Refused(Reason::TakenId))
    );
}

#[tokio::test]
async fn wrong_node_at_the_address_receives_no_messages() {
    let one = node(parts(1));
    let three = node(parts(3));
    one.connect_to(2, three.address());
    one.links.send(NodeId(2), text("for two")).unwrap();
    until("the refusal is recorded", || {
        one.links.status()[0].refused == Some(Reason::OtherNode)
    })
    .await;
    assert!(three.inbox.texts().is_empty());
}

#[tokio::test]
async fn removed_node_is_disconnected_and_refused() {
    let one = node(parts(1));
    let two = node(parts(2));
    one.connect_to(2, two.address());
    two.connect_to(1, one.address());
    until("they are linked", || {
        two.links.status()[0].is_raft_connected
    })
    .await;
    one.links.removed(NodeId(2));
    until("the removed node is refused", || {
        two.links.status()[0].refused == Some(Reason::Removed)
    })
    .await;
    assert_eq!(
        probe(&two, &one).await,
        Err(ConnectError::Refused(Reason::Removed))
    );
    // The node may rejoin with a new id.
    let again = node(LinksParts {
        id: Some(NodeId(7)),
        ..parts(2)
    });
    assert_eq!(
        probe(&again, &one).await.map(|peer| peer.id),
        Ok(Some(NodeId(1)))
    );
}

#[tokio::test]
async fn peers_get_not_ready_until_handlers_are_attached() {
    let one = node(parts(1));
    let two = cluster::links::Links::start(parts(2)).unwrap();
    one.connect_to(2, two.address());
    until("it is not ready", || {
        one.links.status()[0].refused == Some(Reason::NotReady)
    })
    .await;
    two.attach(
        std::sync::Arc::new(crate::links::mesh::Echo),
        std::sync::Arc::new(crate::links::mesh::Inbox::default()),
    );
    until("it is ready", || one.links.status()[0].is_raft_connected).await;
    two.stop();
}

#[tokio::test]
async fn certificates_from_the_same_ca_are_accepted() {
    let authority = make_authority(now(), DAY).unwrap();
    let one = node(with_certificate(1, &authority, "meerkat@node-1"));
    let two = node(with_certificate(2, &authority, "meerkat@node-2"));
    one.connect_to(2, two.address());
    assert_eq!(
        one.links
            .request(NodeId(2), "hello".into(), TIMEOUT)
            .await
            .unwrap(),
        "hello"
    );
    assert_eq!(probe(&two, &one).await.unwrap().name, "meerkat@node-1");
}

#[tokio::test]
async fn certificates_from_different_cas_are_refused() {
    let ours = make_authority(now(), DAY).unwrap();
    let theirs = make_authority(now(), DAY).unwrap();
    let one = || with_certificate(1, &ours, "meerkat@node-1");
    let two = || with_certificate(2, &theirs, "meerkat@node-2");
    assert_refused(one(), two(), Reason::OtherAuthority).await;
    // A node that trusts the peer's CA, but is not trusted by the peer, gets the refusal from the
    // peer.
    let mut half = with_certificate(1, &ours, "meerkat@node-1");
    if let Proof::Certificates { ca, .. } = &mut half.proof {
        *ca = theirs.certificate.clone().into_bytes();
    }
    assert_refused(half, two(), Reason::OtherAuthority).await;
}

#[tokio::test]
async fn chain_that_the_policy_forbids_is_refused_in_both_directions() {
    let authority = make_authority(now(), DAY).unwrap();
    let two = || with_certificate(2, &authority, "meerkat@node-2");
    let strict = || {
        let mut parts = with_certificate(1, &authority, "meerkat@node-1");
        if let Proof::Certificates { policy, .. } = &mut parts.proof {
            *policy = Arc::new(Verdict(false));
        }
        parts
    };
    assert_refused(strict(), two(), Reason::OtherAuthority).await;
    assert_refused(two(), strict(), Reason::OtherAuthority).await;
}

#[tokio::test]
async fn certificate_for_another_node_is_refused() {
    let authority = make_authority(now(), DAY).unwrap();
    let thief = || with_certificate(1, &authority, "meerkat@node-7");
    let two = || with_certificate(2, &authority, "meerkat@node-2");
    assert_refused(thief(), two(), Reason::OtherName).await;
    assert_refused(two(), thief(), Reason::OtherName).await;
}

#[tokio::test]
async fn expired_certificate_is_refused() {
    let authority = make_authority(now(), DAY).unwrap();
    let old = make_certificate(&authority, "meerkat@node-1", now() - 3 * DAY, DAY).unwrap();
    let mut one = with_certificate(1, &authority, "meerkat@node-1");
    let ca = authority.certificate.clone().into_bytes();
    one.proof = Proof::Certificates {
        ca,
        certificate: old.certificate.into_bytes(),
        key: old.key.into_bytes(),
        policy: Arc::new(Verdict(true)),
    };
    assert_refused(
        one,
        with_certificate(2, &authority, "meerkat@node-2"),
        Reason::OtherAuthority,
    )
    .await;
}

#[tokio::test]
async fn cookie_and_certificate_nodes_refuse_each_other() {
    let authority = make_authority(now(), DAY).unwrap();
    let two = || with_certificate(2, &authority, "meerkat@node-2");
    assert_refused(parts(1), two(), Reason::OtherAuthority).await;
    assert_refused(two(), parts(1), Reason::OtherAuthority).await;
}

#[tokio::test]
async fn start_fails_with_invalid_configuration() {
    use cluster::links::{Links, LinksError};
    assert!(matches!(
        Links::start(with_cookie(1, "")),
        Err(LinksError::NoCookie)
    ));
    let bad = Proof::Certificates {
        ca: Vec::new(),
        certificate: Vec::new(),
        key: Vec::new(),
        policy: Arc::new(Verdict(true)),
    };
    assert!(matches!(
        Links::start(LinksParts {
            proof: bad,
            ..parts(1)
        }),
        Err(LinksError::Certificate(_))
    ));
    let unnamed = LinksParts {
        name: String::new(),
        ..parts(1)
    };
    assert!(matches!(Links::start(unnamed), Err(LinksError::Name)));
    let first = node(parts(1));
    let second = LinksParts {
        listen: first.address(),
        ..parts(2)
    };
    assert!(matches!(Links::start(second), Err(LinksError::Listen(_))));
}
