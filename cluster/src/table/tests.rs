use super::*;
use crate::{Boot, LostSession, NodeId};

fn id(number: u64) -> SessionId {
    SessionId {
        node: NodeId(1),
        number,
    }
}

fn jid(text: &str) -> Jid {
    Jid::parse(text).unwrap()
}

/// Returns a table in which node 1 is up with boot 1.
fn table() -> SessionTable {
    let table = SessionTable::default();
    assert_eq!(
        up(&table, 1, 1),
        Reply::NodeUp {
            boot: Boot(1),
            gone: vec![]
        }
    );
    table
}

fn up(table: &SessionTable, node: u32, start: u64) -> Reply {
    table.apply(Command::NodeUp {
        node: NodeId(node),
        start,
    })
}

fn open(table: &SessionTable, text: &str, number: u64) -> Reply {
    table.apply(Command::Open {
        jid: jid(text),
        session: id(number),
    })
}

fn presence(table: &SessionTable, text: &str, number: u64, presence: Presence) -> Reply {
    table.apply(Command::Presence {
        jid: jid(text),
        session: id(number),
        presence,
    })
}

#[test]
fn full_jid_has_at_most_one_session() {
    let table = table();
    assert_eq!(
        open(&table, "r@m/a", 1),
        Reply::Opened(Opened { replaced: None })
    );
    assert_eq!(
        open(&table, "r@m/a", 1),
        Reply::Opened(Opened { replaced: None }),
        "idempotent"
    );
    assert_eq!(
        open(&table, "r@m/a", 2),
        Reply::Opened(Opened {
            replaced: Some(id(1))
        })
    );
    assert_eq!(table.find(&jid("r@m").bare()).len(), 1);
    assert_eq!(table.len(), 1);
    // Closing the replaced session does not remove its successor.
    assert_eq!(
        table.apply(Command::Close {
            jid: jid("r@m/a"),
            session: id(1)
        }),
        Reply::Unknown
    );
    assert_eq!(table.find(&jid("r@m").bare())[0].session, id(2));
}

#[test]
fn offline_messages_go_to_the_first_available_session_then_to_the_next() {
    let table = table();
    open(&table, "r@m/a", 1);
    open(&table, "r@m/b", 2);
    let yes = WillingChange {
        first_willing: true,
        next_willing: None,
    };
    let no = WillingChange {
        first_willing: false,
        next_willing: None,
    };
    assert_eq!(
        presence(&table, "r@m/b", 2, Presence::Willing),
        Reply::Presence(yes)
    );
    assert_eq!(
        presence(&table, "r@m/a", 1, Presence::Willing),
        Reply::Presence(no)
    );
    assert_eq!(
        presence(&table, "r@m/b", 2, Presence::Willing),
        Reply::Presence(no),
        "the session was already available"
    );
    let closed = table.apply(Command::Close {
        jid: jid("r@m/b"),
        session: id(2),
    });
    assert_eq!(
        closed,
        Reply::Closed {
            next_willing: Some(id(1))
        }
    );
    table.apply(Command::Close {
        jid: jid("r@m/a"),
        session: id(1),
    });
    assert!(table.is_empty() && table.find(&jid("r@m").bare()).is_empty());
}

#[test]
fn node_down_removes_its_sessions_and_reports_their_successors() {
    let table = table();
    let Reply::NodeUp { boot, .. } = up(&table, 2, 1000) else {
        panic!("expected NodeUp")
    };
    assert_eq!(boot, Boot(1000), "the boot is at least the start number");
    let remote_session = |number| SessionId {
        node: NodeId(2),
        number,
    };
    table.apply(Command::Open {
        jid: jid("r@m/there"),
        session: remote_session(1),
    });
    table.apply(Command::Open {
        jid: jid("j@c/there"),
        session: remote_session(2),
    });
    table.apply(Command::Presence {
        jid: jid("r@m/there"),
        session: remote_session(1),
        presence: Presence::Willing,
    });
    open(&table, "r@m/here", 1);
    presence(&table, "r@m/here", 1, Presence::Willing);
    assert_eq!(table.sessions_of(NodeId(2)).len(), 2);

    let Reply::NodeDown { gone: mut lost } = table.apply(Command::NodeDown {
        node: NodeId(2),
        boot,
    }) else {
        panic!("expected NodeDown")
    };
    lost.sort_by_key(|g: &LostSession| g.entry.session);
    assert_eq!(
        lost.iter().map(|g| g.entry.session).collect::<Vec<_>>(),
        [remote_session(1), remote_session(2)]
    );
    assert_eq!(
        lost[0].next_willing,
        Some(id(1)),
        "romeo's remaining session takes over the offline messages"
    );
    assert_eq!(lost[1].next_willing, None);
    assert_eq!((table.len(), table.sessions_of(NodeId(2)).len()), (1, 0));
    assert!(table.find(&jid("j@c").bare()).is_empty());
    assert_eq!(
        table.apply(Command::NodeDown {
            node: NodeId(2),
            boot
        }),
        Reply::Unknown,
        "a repeated NodeDown has no effect"
    );
}

#[test]
fn late_commands_from_a_down_node_are_rejected() {
    let table = table();
    table.apply(Command::NodeDown {
        node: NodeId(1),
        boot: Boot(1),
    });
    assert_eq!(open(&table, "r@m/a", 1), Reply::Unknown);
    assert_eq!(
        up(&table, 1, 1),
        Reply::Unknown,
        "a stale NodeUp is rejected too"
    );
    let Reply::NodeUp { boot, .. } = up(&table, 1, 2) else {
        panic!("expected NodeUp")
    };
    assert_eq!(
        up(&table, 1, 2),
        Reply::NodeUp { boot, gone: vec![] },
        "idempotent"
    );
    assert_eq!(
        table.apply(Command::NodeDown {
            node: NodeId(1),
            boot: Boot(1)
        }),
        Reply::Unknown,
        "another boot"
    );
    assert!(table.is_empty());
}

#[test]
fn reopen_never_replaces_a_session() {
    let table = table();
    up(&table, 2, 50);
    let session = |number| SessionId {
        node: NodeId(2),
        number,
    };
    open(&table, "r@m/a", 1);
    let reopen = |text: &str, number| {
        let presence = Presence::Willing;
        table.apply(Command::Reopen {
            jid: jid(text),
            session: session(number),
            presence,
        })
    };
    assert_eq!(reopen("r@m/a", 1), Reply::Taken);
    let first = WillingChange {
        first_willing: true,
        next_willing: None,
    };
    assert_eq!(reopen("r@m/b", 2), Reply::Reopened(first));
    assert_eq!(table.find(&jid("r@m").bare()).len(), 2);
}

#[test]
fn batch_is_applied_once_and_in_order() {
    let table = table();
    let batch = |number, commands| Batch {
        node: NodeId(1),
        boot: Boot(1),
        number,
        commands,
    };
    let open = |n| Command::Open {
        jid: jid("r@m/a"),
        session: id(n),
    };
    let close = |n| Command::Close {
        jid: jid("r@m/a"),
        session: id(n),
    };
    let second = batch(2, vec![open(1), close(1)]);
    let BatchReply::Applied(replies) = table.apply_batch(&second) else {
        panic!("expected the new batch to be applied")
    };
    assert_eq!(replies.len(), 2);
    assert_eq!(table.apply_batch(&second), BatchReply::Repeated);
    assert_eq!(
        table.apply_batch(&batch(1, vec![open(1)])),
        BatchReply::Repeated,
        "an abandoned batch that arrives late is ignored"
    );
    assert!(table.is_empty());
    let other = Batch {
        boot: Boot(7),
        ..batch(3, vec![open(1)])
    };
    assert_eq!(table.apply_batch(&other), BatchReply::Stale);
}

#[test]
fn snapshot_round_trips_and_corrupt_snapshot_changes_nothing() {
    let table = table();
    for number in 0..3000 {
        open(&table, &format!("user{number}@m/a"), number);
        open(
            &table,
            &format!("user{number}@m/\u{e9}t\u{e9}"),
            10_000 + number,
        );
    }
    presence(&table, "user7@m/a", 7, Presence::Willing);
    up(&table, 2, 77);
    let mut bytes = Vec::new();
    table.freeze().write(&mut bytes).unwrap();

    let other = SessionTable::default();
    other.restore(&mut &bytes[..]).unwrap();
    assert_eq!((other.len(), other.nodes()), (6000, table.nodes()));
    let account = jid("user7@m").bare();
    assert_eq!(other.find(&account), table.find(&account));
    let lost = |t: &SessionTable| match t.apply(Command::NodeDown {
        node: NodeId(1),
        boot: Boot(1),
    }) {
        Reply::NodeDown { gone: lost } => lost.len(),
        other => panic!("{other:?}"),
    };
    assert_eq!((lost(&other), lost(&table)), (6000, 6000));
    assert!(other.is_empty());

    for at in [0, 6, 20, 4000, bytes.len() - 1] {
        let mut damaged = bytes.clone();
        damaged[at] ^= 0x10;
        let keeps = SessionTable::default();
        assert!(keeps.restore(&mut &damaged[..]).is_err(), "byte {at}");
        assert!(keeps.is_empty());
    }
    assert!(other.restore(&mut &bytes[..bytes.len() - 5]).is_err());
}

fn appeared(table: &SessionTable) -> Vec<u64> {
    table
        .take_appeared()
        .iter()
        .map(|entry| entry.session.number)
        .collect()
}

#[test]
fn available_session_is_found_by_a_lookup_or_reported_after_it() {
    let table = table();
    let first_of = |text: &str| first_willing(&table.find_or_watch(&jid(text).bare()));
    assert_eq!(first_of("r@m"), None);
    open(&table, "r@m/a", 1);
    assert_eq!(appeared(&table), [0; 0], "the session has no presence");
    presence(&table, "r@m/a", 1, Presence::Present);
    assert_eq!(appeared(&table), [0; 0], "the priority is negative");
    presence(&table, "r@m/a", 1, Presence::Willing);
    assert_eq!(appeared(&table), [1]);
    assert_eq!(first_of("r@m"), Some(id(1)));
    // The first session may already have ended on its own node, so the next is reported too.
    open(&table, "r@m/b", 2);
    presence(&table, "r@m/b", 2, Presence::Willing);
    presence(&table, "r@m/b", 2, Presence::Willing);
    assert_eq!(appeared(&table), [2], "reported once");
    // Juliet is not watched, because no lookup happened while she was offline.
    open(&table, "j@c/a", 3);
    presence(&table, "j@c/a", 3, Presence::Willing);
    assert_eq!(first_of("j@c"), Some(id(3)));
    presence(&table, "j@c/a", 3, Presence::None);
    presence(&table, "j@c/a", 3, Presence::Willing);
    assert_eq!(appeared(&table), [0; 0]);
    // The first session has ended on its own node, but the table applies the close late.
    table.watch(&jid("j@c").bare());
    open(&table, "j@c/b", 5);
    presence(&table, "j@c/b", 5, Presence::Willing);
    assert_eq!(appeared(&table), [5]);
    table.apply(Command::Close {
        jid: jid("j@c/a"),
        session: id(3),
    });
    assert_eq!(appeared(&table), [5], "the successor is reported");
    // A session that is restored when its node rejoins.
    assert_eq!(first_of("t@c"), None);
    let presence = Presence::Willing;
    table.apply(Command::Reopen {
        jid: jid("t@c/a"),
        session: id(4),
        presence,
    });
    assert_eq!(appeared(&table), [4]);
}

#[test]
fn concurrent_lookup_and_presence_do_not_miss_each_other() {
    const ROUNDS: u64 = 20_000;
    let table = table();
    let name = |number| format!("user{number}@m/a");
    (0..ROUNDS).for_each(|number| drop(open(&table, &name(number), number)));
    let round = std::sync::Barrier::new(2);
    let mut seen = Vec::new();
    let mut reports = Vec::new();
    std::thread::scope(|scope| {
        scope.spawn(|| {
            for number in 0..ROUNDS {
                if number % 100 == 0 {
                    round.wait();
                }
                presence(&table, &name(number), number, Presence::Willing);
                reports.extend(appeared(&table));
            }
        });
        for number in 0..ROUNDS {
            if number % 100 == 0 {
                round.wait();
            }
            seen.extend(
                first_willing(&table.find_or_watch(&jid(&name(number)).bare())).map(|s| s.number),
            );
        }
    });
    seen.extend(reports);
    seen.sort_unstable();
    let all = seen.len();
    seen.dedup();
    assert_eq!(
        seen,
        (0..ROUNDS).collect::<Vec<_>>(),
        "each session was found or reported"
    );
    // A few duplicates are allowed, for accounts whose hash collides with a watched account's.
    assert!(
        all - seen.len() < 10,
        "few sessions were both found and reported"
    );
}

#[test]
fn restore_reports_available_sessions_of_watched_accounts() {
    let table = table();
    let other = SessionTable::default();
    for number in 0..10 {
        open(&table, &format!("user{number}@m/a"), number);
        presence(
            &table,
            &format!("user{number}@m/a"),
            number,
            Presence::Willing,
        );
    }
    open(&table, "r@m/a", 20);
    let mut bytes = Vec::new();
    table.freeze().write(&mut bytes).unwrap();
    for text in ["user3@m", "r@m", "nobody@m"] {
        other.find_or_watch(&jid(text).bare());
    }
    other.restore(&mut &bytes[..]).unwrap();
    assert_eq!(appeared(&other), [3]);
    // Too many accounts to track individually. The filter keeps the earlier watches.
    let other = SessionTable::seeded(1);
    other.find_or_watch(&jid("user3@m").bare());
    (0..100_000)
        .for_each(|number| drop(other.find_or_watch(&jid(&format!("absent{number}@m")).bare())));
    other.find_or_watch(&jid("user5@m").bare());
    other.restore(&mut &bytes[..]).unwrap();
    let mut all = appeared(&other);
    all.sort_unstable();
    assert_eq!(all, [3, 5]);
}

#[test]
fn frozen_view_is_unaffected_by_later_commands() {
    // Enough sessions for several segments in every shard.
    const SESSIONS: u64 = 40_000;
    let table = table();
    let name = |number| format!("user{number}@m/a");
    (0..SESSIONS).for_each(|number| drop(open(&table, &name(number), number)));
    let frozen = table.freeze();
    presence(&table, &name(7), 7, Presence::Willing);
    open(&table, "r@m/a", SESSIONS);
    let Reply::NodeUp { gone, .. } = up(&table, 1, 2) else {
        panic!("expected NodeUp")
    };
    assert_eq!((gone.len() as u64, table.len()), (SESSIONS + 1, 0));

    assert_eq!(frozen.sessions_of(NodeId(1)).len() as u64, SESSIONS);
    let mut bytes = Vec::new();
    frozen.write(&mut bytes).unwrap();
    table.restore(&mut &bytes[..]).unwrap();
    assert_eq!(table.count_of(NodeId(1)) as u64, SESSIONS);
    for number in 0..SESSIONS {
        let found = table.find(&jid(&name(number)).bare());
        assert_eq!(
            (found[0].session, found[0].presence),
            (id(number), Presence::None)
        );
    }
}

/// Raft's thread reads node records while another thread applies a node failure.
#[test]
fn readers_do_not_wait_for_a_command() {
    let table = table();
    open(&table, "r@m/a", 1);
    let _command_in_progress = table.order.lock();
    assert!(table.node(NodeId(1)).is_some() && table.nodes().len() == 1);
    assert_eq!(table.count_of(NodeId(1)), 1);
    assert_eq!(table.sessions_of(NodeId(1)).len(), 1);
}

#[test]
fn move_is_atomic_and_keeps_presence_and_position() {
    let table = table();
    up(&table, 2, 2);
    let remote_session = |number| SessionId {
        node: NodeId(2),
        number,
    };
    let moves = |from, session| {
        table.apply(Command::Move {
            jid: jid("r@m/a"),
            session,
            from,
        })
    };
    open(&table, "r@m/a", 1);
    open(&table, "r@m/b", 2);
    presence(&table, "r@m/a", 1, Presence::Willing);
    presence(&table, "r@m/b", 2, Presence::Willing);
    let before = table.find(&jid("r@m").bare());
    assert_eq!(moves(id(1), remote_session(9)), Reply::Moved);
    assert_eq!(moves(id(1), remote_session(9)), Reply::Moved, "idempotent");
    let after = table.find(&jid("r@m").bare());
    assert_eq!(
        after[0],
        Entry {
            session: remote_session(9),
            ..before[0].clone()
        }
    );
    assert_eq!(after[1], before[1]);
    assert_eq!(
        (
            table.len(),
            table.count_of(NodeId(1)),
            table.count_of(NodeId(2))
        ),
        (2, 1, 1)
    );
    // The old session id can no longer be moved, and closing it has no effect.
    assert_eq!(moves(id(1), remote_session(10)), Reply::Unknown);
    assert_eq!(
        table.apply(Command::Close {
            jid: jid("r@m/a"),
            session: id(1)
        }),
        Reply::Unknown
    );
    // The moved session is still the first `Willing` one, and is removed with its new node.
    let Reply::NodeDown { gone: lost } = table.apply(Command::NodeDown {
        node: NodeId(2),
        boot: Boot(2),
    }) else {
        panic!("not down")
    };
    assert_eq!(lost[0].next_willing, Some(id(2)));
    // A late move to a node that is down is rejected.
    assert_eq!(moves(id(2), remote_session(11)), Reply::Unknown);
}
