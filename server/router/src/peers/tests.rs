//! The encoding of version 1 must never change, because other nodes send it.

use bytes::Bytes;
use cluster::{NodeId, SessionId};
use meerkat_storage::{AccountNumber, MessageId, RosterVersion};
use xmpp_core::{BareJid, Payload, Stanza};

use super::*;
use crate::access::SaltDigest;
use crate::block_visibility::VisibilityChange;
use crate::session::transfer::{SessionSnapshot, SnapshotAdditions};
use crate::session::{Delivery, End};

#[test]
fn version_1_encoding_is_stable() {
    for (peer_message, stored) in peer_messages().into_iter().zip(STORED) {
        let bytes = Bytes::from_static(stored);
        assert_eq!(
            peer_message.body_of_version_1().escape_ascii().to_string(),
            stored.escape_ascii().to_string()
        );
        let again =
            PeerMessage::decode_body(bytes.clone()).unwrap_or_else(|_| panic!("{peer_message:?}"));
        assert_eq!(again.body_of_version_1(), bytes, "{peer_message:?}");
        let sent = super::codec::Origin {
            boot: 77,
            position: 300,
        };
        let (origin, message) =
            PeerMessage::decode(peer_message.encode(cluster::wire::READS, sent))
                .unwrap_or_else(|_| panic!("{peer_message:?}"));
        assert_eq!((origin, message.body_of_version_1()), (sent, bytes.clone()));
        for cut in 0..bytes.len() {
            assert!(
                PeerMessage::decode_body(bytes.slice(..cut)).is_err(),
                "{peer_message:?} cut at {cut}"
            );
        }
    }
}

#[test]
fn encoding_of_an_orderly_stop_is_stable() {
    let (node, boot) = (NodeId(3), cluster::Boot(300));
    let accounts = vec![BareJid::parse("romeo@example.com").expect("a JID")];
    let requests: [(_, &[u8]); 3] = [
        (PeerRequest::Stopping { node }, b"\x01A\x01G\x03"),
        (
            PeerRequest::HandOver { accounts },
            b"\x01A\x01J\x01\x11romeo@example.com",
        ),
        (
            PeerRequest::Stopped { node, boot },
            b"\x01A\x01Z\x03\xac\x02",
        ),
    ];
    for (request, stored) in requests {
        let bytes = PeerMessage::Request { number: 1, request }.body_of_version_1();
        assert_eq!(bytes, stored);
        let decoded = PeerMessage::decode_body(bytes).expect("decodes");
        assert_eq!(decoded.body_of_version_1(), stored);
    }
}

#[test]
fn encoding_of_a_handover_is_stable() {
    let request = PeerRequest::TransferSession {
        sm_id: "id".into(),
        account: BareJid::parse("romeo@example.com").expect("a JID"),
        h: None,
        to: SessionId {
            node: NodeId(3),
            number: 77,
        },
    };
    let stored = Bytes::from_static(b"\x01A\x01o\x02id\x11romeo@example.com\x03M");
    let bytes = PeerMessage::Request { number: 1, request }.body_of_version_1();
    assert_eq!(bytes, stored);
    let decoded = PeerMessage::decode_body(bytes).expect("decodes");
    assert_eq!(decoded.body_of_version_1(), stored);

    let stored = concat!(
        r#"{"backlogThrough":7,"retrievesOffline":true,"isPresenceOutdated":true,"#,
        r#""hibernation":{"expiresIn":1,"silentFor":2,"#,
        r#""address":"[::1]:5222","encrypted":true,"mechanism":"PLAIN","credentials":{"account":9,"#,
        r#""salt":3826002220,"recoveries":1,"device":{"mark":"m","firstSeen":3,"revocations":0,"#,
        r#""hasPassword":true,"needsToken":false},"issued":"i","certificate":null}}}"#,
    );
    let additions: SnapshotAdditions = serde_json::from_str(stored).expect("decodes");
    assert_eq!(serde_json::to_string(&additions).expect("encodes"), stored);
    let salt = additions.hibernation.and_then(|it| it.credentials.salt);
    assert_eq!(salt, Some(SaltDigest::of(b"a")));
}

#[test]
fn invalidation_audit_encoding_is_stable() {
    let request = PeerMessage::Request {
        number: 1,
        request: PeerRequest::ConfirmInvalidations { to: NodeId(3) },
    };
    let reply = PeerMessage::Reply {
        number: 1,
        reply: PeerReply::Writer(meerkat_storage::WriterId(300)),
    };
    for (message, stored) in [
        (request, &b"\x01A\x01I\x03"[..]),
        (reply, b"\x01T\x01I\xac\x02"),
    ] {
        let bytes = message.body_of_version_1();
        assert_eq!(bytes, stored);
        let decoded = PeerMessage::decode_body(bytes).expect("decodes");
        assert_eq!(decoded.body_of_version_1(), stored);
    }
}

/// Returns at least one message of each kind.
fn peer_messages() -> [PeerMessage; 34] {
    let stanza = || {
        Stanza::read_trusted(
            b"<message to='a@b/c' from='d@e/f' type='chat'><body>hi</body></message>",
        )
        .unwrap()
    };
    let session = SessionId {
        node: NodeId(3),
        number: 77,
    };
    let account = BareJid::parse("romeo@example.com").unwrap();
    let passed = RemoteDelivery {
        sent: stanza(),
        time: 1,
        recipient: Some(account.clone()),
        saved: Some(MessageId(5)),
        shows_id_of: Some(AccountNumber(9)),
        in_senders_archive: Some((AccountNumber(1), MessageId(5))),
        sender: Some((session, account.jid())),
        delivered_to: vec![session],
    };
    let sight = VisibilityChange {
        account: account.clone(),
        blocked: vec![session],
        unblocked: vec![],
        unblocked_contacts: vec![account.clone()],
    };
    let payload = Payload::from_element(&xmpp_core::Element::new("query", xmpp_core::ns::ROSTER));
    let version = RosterVersion {
        epoch: u64::MAX,
        counter: 7,
    };
    let romeo = account.clone();
    let delivery = Arc::new(Delivery::result(stanza(), 6, Some(MessageId(5))));
    delivery.acknowledge();
    let snapshot = SessionSnapshot {
        from: session,
        jid: account.jid(),
        account: AccountNumber(9),
        opened: 3,
        handled: u32::MAX,
        acknowledged: (4, 5),
        unacknowledged: 1,
        held_back: 1,
        resume_seconds: 300,
        hibernated_from: 8,
        wants: 15,
        pushed_roster: 12,
        presence: Some((Stanza::presence(xmpp_core::Type::None), -5)),
        directed: vec![account.jid()],
        directed_from: vec![account.jid(), account.jid()],
        delivered_ids: vec![MessageId(3), MessageId(5)],
        unacknowledged_ids: vec![MessageId(5)],
        acknowledged_ids: vec![MessageId(4)],
        flushing: true,
        module_state: vec![("last activity".into(), "Heading Home".into())],
        additions: Default::default(),
    };
    let known = SessionDetails {
        number: 4,
        address: "[::1]:5222".parse().unwrap(),
        encrypted: true,
        mechanism: "PLAIN".into(),
        priority: Some(-3),
        bound_for: 300,
        silent_for: 1,
        is_hibernating: true,
        queued: 2,
    };
    [
        PeerMessage::Message(Box::new(passed)),
        PeerMessage::Stanza {
            stanza: stanza(),
            time: 2,
            to: vec![1, 300],
            audience: Audience::Interested,
        },
        PeerMessage::Presence {
            stanza: stanza(),
            time: 2,
            to: vec![],
            is_end: false,
        },
        PeerMessage::Presence {
            stanza: stanza(),
            time: 2,
            to: vec![7],
            is_end: true,
        },
        PeerMessage::Push {
            owner: account.clone(),
            step: PushTransition::Roster(version),
            payload: payload.clone(),
        },
        PeerMessage::Push {
            owner: account.clone(),
            step: PushTransition::Blocks {
                from: u64::MAX,
                to: 1,
            },
            payload,
        },
        PeerMessage::Request {
            number: 1,
            request: PeerRequest::ResyncAccounts {
                accounts: vec![account.clone()],
            },
        },
        PeerMessage::SendBacklog { session: 4 },
        PeerMessage::ForgetDirected {
            session: 4,
            to: account.jid(),
        },
        PeerMessage::Request {
            number: 1,
            request: PeerRequest::InvalidateAccounts {
                accounts: vec![account.clone()],
            },
        },
        PeerMessage::Request {
            number: 1,
            request: PeerRequest::ShowPresence {
                from: account.clone(),
                to: account.clone(),
                available: true,
            },
        },
        PeerMessage::Request {
            number: 1,
            request: PeerRequest::ShowContacts {
                viewer: session,
                jid: account.jid(),
                contacts: vec![],
            },
        },
        PeerMessage::Request {
            number: 1,
            request: PeerRequest::Presences {
                to: account.jid(),
                from: account.jid(),
                subscribed: true,
            },
        },
        PeerMessage::Request {
            number: 1,
            request: PeerRequest::Unacknowledged { account },
        },
        PeerMessage::Reply {
            number: 1,
            reply: PeerReply::Stanzas(vec![stanza()]),
        },
        PeerMessage::Request {
            number: 1,
            request: PeerRequest::ChangeVisibility(sight),
        },
        PeerMessage::Request {
            number: 1,
            request: PeerRequest::EndSession {
                session: 4,
                why: End::Kicked,
                reason: Some("go".into()),
            },
        },
        PeerMessage::Request {
            number: 3,
            request: PeerRequest::DescribeSessions {
                sessions: vec![4, 5],
            },
        },
        PeerMessage::Reply {
            number: 3,
            reply: PeerReply::Described(vec![known]),
        },
        PeerMessage::Request {
            number: 4,
            request: PeerRequest::Readiness,
        },
        PeerMessage::Reply {
            number: 4,
            reply: PeerReply::Readiness(Readiness {
                drain: Drain::Drained,
                hears_leader: true,
            }),
        },
        PeerMessage::TransferPart {
            session: 4,
            part: vec![delivery.clone(), delivery.clone()],
        },
        PeerMessage::Forwarded {
            session: 4,
            delivery,
        },
        PeerMessage::ForwardingDone { session: 4 },
        PeerMessage::Request {
            number: 2,
            request: PeerRequest::TransferSession {
                sm_id: "id".into(),
                account: romeo.clone(),
                h: Some(9),
                to: session,
            },
        },
        PeerMessage::Request {
            number: 2,
            request: PeerRequest::IsTransferWanted { session: 4 },
        },
        PeerMessage::Reply {
            number: 2,
            reply: PeerReply::MayBeAt(vec![NodeId(1), NodeId(300)]),
        },
        PeerMessage::Request {
            number: 2,
            request: PeerRequest::WaitUntilMoved {
                jid: romeo.jid(),
                from: session,
            },
        },
        PeerMessage::Request {
            number: 2,
            request: PeerRequest::EndOldestHibernating { account: romeo },
        },
        PeerMessage::Reply {
            number: 2,
            reply: PeerReply::Transferred(Box::new(snapshot)),
        },
        PeerMessage::Reply {
            number: 1,
            reply: PeerReply::Unacknowledged(vec![MessageId(3)]),
        },
        PeerMessage::Request {
            number: 1,
            request: PeerRequest::RecheckBacklogs,
        },
        PeerMessage::Reply {
            number: 1,
            reply: PeerReply::Done,
        },
        PeerMessage::Reply {
            number: 1,
            reply: PeerReply::Failed,
        },
    ]
}

/// The encodings of `peer_messages`, in the same order.
const STORED: [&[u8]; 34] = [
    b"\x01M\x00\x00\x007\x02\x03\x00\x00\x00\x05d@e/f\x00\x00\x00\x05a@b/c\x00\x00\x00\x01\x00\x00\x00\
      \x00\x00\x00\x00\x0f\x00\x00\x00\x04\xff\xff\xff\xff<body>hi</body>\x01\x01\x11romeo@example.com\
      \x01\x05\x01\t\x01\x01\x05\x01\x03M\x11romeo@example.com\x01\x03M",
    b"\x01S\x00\x00\x007\x02\x03\x00\x00\x00\x05d@e/f\x00\x00\x00\x05a@b/c\x00\x00\x00\x01\x00\x00\x00\
      \x00\x00\x00\x00\x0f\x00\x00\x00\x04\xff\xff\xff\xff<body>hi</body>\x02i\x02\x01\xac\x02",
    b"\x01P\x00\x00\x007\x02\x03\x00\x00\x00\x05d@e/f\x00\x00\x00\x05a@b/c\x00\x00\x00\x01\x00\x00\x00\
      \x00\x00\x00\x00\x0f\x00\x00\x00\x04\xff\xff\xff\xff<body>hi</body>\x02\x00",
    b"\x01G\x00\x00\x007\x02\x03\x00\x00\x00\x05d@e/f\x00\x00\x00\x05a@b/c\x00\x00\x00\x01\x00\x00\x00\
      \x00\x00\x00\x00\x0f\x00\x00\x00\x04\xff\xff\xff\xff<body>hi</body>\x02\x01\x07",
    b"\x01U\x11romeo@example.comr\xff\xff\xff\xff\xff\xff\xff\xff\xff\x01\x07!\
      <query xmlns='jabber:iq:roster'/>",
    b"\x01U\x11romeo@example.comb\xff\xff\xff\xff\xff\xff\xff\xff\xff\x01\x01!\
      <query xmlns='jabber:iq:roster'/>",
    b"\x01A\x01N\x01\x11romeo@example.com",
    b"\x01L\x04",
    b"\x01F\x04\x11romeo@example.com",
    b"\x01A\x01F\x01\x11romeo@example.com",
    b"\x01A\x01S\x11romeo@example.com\x11romeo@example.com\x01",
    b"\x01A\x01C\x03M\x11romeo@example.com\x00",
    b"\x01A\x01P\x11romeo@example.com\x11romeo@example.com\x01",
    b"\x01A\x01H\x11romeo@example.com",
    b"\x01T\x01S\x01\x00\x00\x007\x02\x03\x00\x00\x00\x05d@e/f\x00\x00\x00\x05a@b/c\x00\x00\x00\x01\x00\
      \x00\x00\x00\x00\x00\x00\x0f\x00\x00\x00\x04\xff\xff\xff\xff<body>hi</body>",
    b"\x01A\x01B\x11romeo@example.com\x01\x03M\x00\x01\x11romeo@example.com",
    b"\x01A\x01E\x04k\x01\x02go",
    b"\x01A\x03D\x02\x04\x05",
    b"\x01T\x03K\x01\x04\x03::1\xe6(\x03\x05PLAIN\x01\xfd\xac\x02\x01\x02",
    b"\x01A\x04A",
    b"\x01T\x04A\x02\x01",
    b"\x01K\x04\x02\x00\x00\x007\x02\x03\x00\x00\x00\x05d@e/f\x00\x00\x00\x05a@b/c\x00\x00\x00\x01\x00\
      \x00\x00\x00\x00\x00\x00\x0f\x00\x00\x00\x04\xff\xff\xff\xff<body>hi</body>\x01\x05\x06\x07\x00\
      \x00\x007\x02\x03\x00\x00\x00\x05d@e/f\x00\x00\x00\x05a@b/c\x00\x00\x00\x01\x00\x00\x00\x00\x00\
      \x00\x00\x0f\x00\x00\x00\x04\xff\xff\xff\xff<body>hi</body>\x01\x05\x06\x07",
    b"\x01O\x04\x00\x00\x007\x02\x03\x00\x00\x00\x05d@e/f\x00\x00\x00\x05a@b/c\x00\x00\x00\x01\x00\x00\
      \x00\x00\x00\x00\x00\x0f\x00\x00\x00\x04\xff\xff\xff\xff<body>hi</body>\x01\x05\x06\x07",
    b"\x01Y\x04",
    b"\x01A\x02O\x02id\x11romeo@example.com\t\x03M",
    b"\x01A\x02W\x04",
    b"\x01T\x02E\x02\x01\xac\x02",
    b"\x01A\x02M\x11romeo@example.com\x03M",
    b"\x01A\x02K\x11romeo@example.com",
    b"\x01T\x02O\x03M\x11romeo@example.com\t\x03\xff\xff\xff\xff\x0f\x04\x05\x01\x01\xac\x02\x08\x0c\x0f\
      \x01\x00\x00\x00\x06\x10\x00\x00\x00\x00\x00\xfb\x01\x11romeo@example.com\x02\x11romeo@example.com\
      \x11romeo@example.com\x02\x03\x05\x01\x05\x01\x04\x01\x01\rlast activity\x0cHeading Home",
    b"\x01T\x01H\x01\x03",
    b"\x01A\x01R",
    b"\x01T\x01D",
    b"\x01T\x01F",
];
