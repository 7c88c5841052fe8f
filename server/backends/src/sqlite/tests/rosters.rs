//! Measures roster changes in SQLite virtual machine steps, which are deterministic and increase
//! with each row examined.

use std::assert_matches;

use meerkat_storage::subscription::SubscriptionType;

use super::*;
use crate::sqlite::apply::apply;
use crate::sqlite::connection::VM_STEPS;
use crate::sqlite::outbox::Events;

const FILL: &str = "INSERT INTO account (jid, domain, created, roster_epoch)
        VALUES ('romeo@example.com', 'example.com', '2026-11-21T11:50:00.123Z', 7),
               ('juliet@example.com', 'example.com', '2026-11-21T11:50:00.123Z', 7);
    WITH RECURSIVE numbers (number) AS (SELECT 1 UNION ALL SELECT number + 1 FROM numbers WHERE number < CONTACTS)
    INSERT INTO roster (owner, contact, name, groups, subscription, ask, approved, listed, changed)
    SELECT account.number, 'contact' || numbers.number || '@example.com', '', '[]', 'both', 0, 0, 1, numbers.number
    FROM account, numbers";

/// Counts the steps of a subscription request and its approval, between two accounts with
/// `contacts` contacts each.
async fn steps(contacts: u32, limits: RosterLimits) -> u64 {
    let place = TestDir::new();
    place.open().await.close().await;
    place
        .sql(&FILL.replace("CONTACTS", &contacts.to_string()))
        .await;
    let options = Options::new(place.path());
    let mut connection = options.connect().expect("connects");
    let mut events = Events::of(&options);
    let named = ErrorContext::new(&place.path(), Arc::new(NoopObserver));
    VM_STEPS.set(0);
    let romeo = "romeo@example.com";
    let juliet = "juliet@example.com";
    for (from, verb, to) in [
        (romeo, SubscriptionType::Subscribe, juliet),
        (juliet, SubscriptionType::Subscribed, romeo),
    ] {
        let [from, to] = [from, to].map(|jid| BareJid::parse(jid).expect("a JID"));
        let from_is_local = true;
        let to_is_local = true;
        let stanza = Bytes::from_static(b"<presence/>");
        let write = Write::Subscribe {
            from,
            to,
            verb,
            from_is_local,
            to_is_local,
            stanza,
            limits,
        };
        let changes = vec![Change::Write(Box::new(write))];
        let done = apply(
            &mut connection,
            &named,
            changes,
            &mut Vec::new(),
            &mut events,
        );
        assert_matches!(&done.expect("applied")[..], [Ok(WriteResult::Effects(effects, _))] if effects.len() > 1
        );
    }
    VM_STEPS.get()
}

#[tokio::test]
async fn subscription_cost_is_independent_of_roster_size() {
    let few = steps(20, RosterLimits::NONE).await;
    assert_eq!(steps(2_000, RosterLimits::NONE).await, few);
    // Rows are counted only near a limit, which this measurement must detect.
    let limits = RosterLimits {
        items: 3_000,
        requests: 1_000,
    };
    assert!(steps(2_000, limits).await > few + 2_000);
}
