//! Tests of the pushes, deliveries and presence that a subscription stanza triggers, and of their
//! order.

use std::assert_matches;

use super::*;
use crate::Subscription;

const LIMITS: RosterLimits = RosterLimits {
    items: 10,
    requests: 10,
};

fn jid(text: &str) -> BareJid {
    BareJid::parse(text).expect("valid JID")
}

fn party(name: &str, home: RosterLocation) -> Party {
    Party {
        jid: jid(&format!("{name}@example.com")),
        home,
    }
}

fn here() -> RosterLocation {
    RosterLocation::Local(Side::new(RosterVersion::default(), None, 0, 0))
}

/// Returns two local accounts with empty rosters.
fn romeo_and_juliet() -> Pair {
    Pair {
        from: party("romeo", here()),
        to: party("juliet", here()),
        limits: LIMITS,
    }
}

/// Swaps the parties, so that the other one sends next.
fn swap_parties(pair: Pair) -> Pair {
    Pair {
        from: pair.to,
        to: pair.from,
        limits: pair.limits,
    }
}

fn send(pair: &mut Pair, verb: SubscriptionType) -> Vec<String> {
    let stanza = if verb == SubscriptionType::Subscribe {
        Bytes::from_static(b"<presence/>")
    } else {
        Bytes::new()
    };
    let effects = pair.send(verb, &stanza).expect("within the roster limits");
    describe(&effects)
}

/// Formats each effect as a short line, with accounts shown by their localparts.
fn describe(effects: &[Effect]) -> Vec<String> {
    let name = |jid: &BareJid| jid.local().unwrap_or_default().to_owned();
    let line = |effect: &Effect| match effect {
        Effect::Push {
            owner,
            item,
            version,
        } => {
            let flags = [(item.ask, " ask"), (item.approved, " approved")];
            let flags: String = flags
                .iter()
                .filter(|flag| flag.0)
                .map(|flag| flag.1)
                .collect();
            let subscription = item.subscription.as_str();
            format!(
                "push {}: {} {subscription}{flags} #{}",
                name(owner),
                name(&item.contact),
                version.counter
            )
        }
        Effect::PushRemoved {
            owner,
            contact,
            version,
        } => {
            format!(
                "push {}: {} removed #{}",
                name(owner),
                name(contact),
                version.counter
            )
        }
        Effect::Deliver {
            from,
            to,
            verb,
            stanza,
        } => {
            let payload = if stanza.is_some() { " as it came" } else { "" };
            format!("{} to {}: {verb:?}{payload}", name(from), name(to)).to_lowercase()
        }
        Effect::SendPresence { from, to } => format!("{} to {}: presence", name(from), name(to)),
        Effect::RequestLimitReached { owner } => format!("no room for {}", name(owner)),
        Effect::SendUnavailable { from, to } => {
            format!("{} to {}: unavailable", name(from), name(to))
        }
    };
    effects.iter().map(line).collect()
}

fn item(party: &Party) -> Option<&RosterItem> {
    match &party.home {
        RosterLocation::Local(side) => side.item.as_ref(),
        _ => None,
    }
}

fn mutual() -> Pair {
    let mut pair = romeo_and_juliet();
    for _ in 0..2 {
        send(&mut pair, SubscriptionType::Subscribe);
        pair = swap_parties(pair);
        send(&mut pair, SubscriptionType::Subscribed);
    }
    pair
}

#[test]
fn request_is_delivered_and_approved() {
    let mut pair = romeo_and_juliet();
    assert_eq!(
        send(&mut pair, SubscriptionType::Subscribe),
        [
            "push romeo: juliet none ask #1",
            "romeo to juliet: subscribe as it came"
        ]
    );
    // Section A.1: a pending request is stored, but is not a roster item.
    let kept = item(&pair.to).expect("the request is kept");
    assert_eq!(
        (kept.listed, kept.request.as_deref()),
        (false, Some(&b"<presence/>"[..]))
    );

    let mut pair = swap_parties(pair);
    assert_eq!(
        send(&mut pair, SubscriptionType::Subscribed),
        [
            "push juliet: romeo from #1",
            "juliet to romeo: subscribed",
            "push romeo: juliet to #2",
            "juliet to romeo: presence"
        ]
    );
    assert_eq!(item(&pair.from).and_then(|item| item.request.clone()), None);
    // Repeated: neither routed nor pushed.
    assert_eq!(send(&mut pair, SubscriptionType::Subscribed), [""; 0]);
}

#[test]
fn repeated_request_replaces_the_stored_one() {
    let mut pair = romeo_and_juliet();
    send(&mut pair, SubscriptionType::Subscribe);
    let again = pair.send(
        SubscriptionType::Subscribe,
        &Bytes::from_static(b"<presence id='2'/>"),
    );
    assert_eq!(again.map(|effects| describe(&effects)), Ok(vec![]));
    let kept = item(&pair.to).and_then(|item| item.request.clone());
    assert_eq!(kept.as_deref(), Some(&b"<presence id='2'/>"[..]));
}

#[test]
fn automatic_reply_keeps_the_opposite_pending_request() {
    let mut pair = romeo_and_juliet();
    send(&mut pair, SubscriptionType::Subscribe);
    let mut pair = swap_parties(pair);
    pair.send(
        SubscriptionType::Subscribe,
        &Bytes::from_static(b"<presence id='hers'/>"),
    )
    .expect("within the roster limits");
    // Both have a pending request. Juliet withdraws hers, and Romeo's request to her stays
    // unchanged.
    let effects = pair
        .send(
            SubscriptionType::Unsubscribe,
            &Bytes::from_static(b"<presence id='other'/>"),
        )
        .expect("within the roster limits");
    assert_eq!(
        describe(&effects),
        [
            "push juliet: romeo none #2",
            "juliet to romeo: unsubscribe as it came"
        ]
    );
    let kept = item(&pair.from).and_then(|item| item.request.clone());
    assert_eq!(kept.as_deref(), Some(&b"<presence/>"[..]));
}

#[test]
fn request_from_a_subscriber_is_approved_automatically() {
    let mut pair = mutual();
    assert_eq!(
        send(&mut pair, SubscriptionType::Subscribe),
        ["juliet to romeo: presence"]
    );

    // A remote subscriber that has lost its state receives the approval again.
    pair.from.home = RosterLocation::Remote;
    assert_eq!(
        send(&mut pair, SubscriptionType::Subscribe),
        ["juliet to romeo: subscribed", "juliet to romeo: presence"]
    );
}

#[test]
fn pre_approved_request_is_granted_immediately() {
    let mut pair = swap_parties(romeo_and_juliet());
    assert_eq!(
        send(&mut pair, SubscriptionType::Subscribed),
        ["push juliet: romeo none approved #1"]
    );
    assert_eq!(send(&mut pair, SubscriptionType::Subscribed), [""; 0]);
    let mut pair = swap_parties(pair);
    assert_eq!(
        send(&mut pair, SubscriptionType::Subscribe),
        [
            "push romeo: juliet none ask #1",
            "push juliet: romeo from approved #2",
            "juliet to romeo: subscribed",
            "push romeo: juliet to #2",
            "juliet to romeo: presence"
        ]
    );
}

#[test]
fn cancelled_pre_approval_does_not_notify_the_contact() {
    let mut pair = romeo_and_juliet();
    send(&mut pair, SubscriptionType::Subscribed);
    assert_eq!(
        send(&mut pair, SubscriptionType::Unsubscribed),
        ["push romeo: juliet none #2"]
    );
    assert_eq!(send(&mut pair, SubscriptionType::Unsubscribed), [""; 0]);
}

#[test]
fn a_denied_request_leaves_no_trace_and_shows_no_resource() {
    let mut pair = romeo_and_juliet();
    send(&mut pair, SubscriptionType::Subscribe);
    let mut pair = swap_parties(pair);
    assert_eq!(
        send(&mut pair, SubscriptionType::Unsubscribed),
        [
            "juliet to romeo: unsubscribed",
            "push romeo: juliet none #2"
        ]
    );
    assert_eq!(item(&pair.from), None);
}

#[test]
fn a_cancelled_subscription_ends_with_unavailable_first() {
    let mut pair = mutual();
    assert_eq!(
        send(&mut pair, SubscriptionType::Unsubscribed),
        [
            "push romeo: juliet to #4",
            "romeo to juliet: unavailable",
            "romeo to juliet: unsubscribed",
            "push juliet: romeo from #4"
        ]
    );
}

#[test]
fn unsubscribe_is_answered_only_if_it_changes_the_state() {
    let mut pair = mutual();
    assert_eq!(
        send(&mut pair, SubscriptionType::Unsubscribe),
        [
            "push romeo: juliet from #4",
            "romeo to juliet: unsubscribe",
            "push juliet: romeo to #4",
            "juliet to romeo: unavailable"
        ]
    );
    assert_eq!(send(&mut pair, SubscriptionType::Unsubscribe), [""; 0]);
}

#[test]
fn unsubscribe_is_routed_to_and_answered_for_remote_contacts() {
    let mut pair = mutual();
    pair.to.home = RosterLocation::Remote;
    assert_eq!(
        send(&mut pair, SubscriptionType::Unsubscribe),
        ["push romeo: juliet from #4", "romeo to juliet: unsubscribe"]
    );
    let mut pair = mutual();
    pair.from.home = RosterLocation::Remote;
    assert_eq!(
        send(&mut pair, SubscriptionType::Unsubscribe),
        [
            "romeo to juliet: unsubscribe",
            "push juliet: romeo to #4",
            "juliet to romeo: unavailable",
            "juliet to romeo: unsubscribed"
        ]
    );
}

#[test]
fn a_removed_item_ends_both_subscriptions() {
    let mut pair = mutual();
    assert_eq!(
        pair.remove()
            .map(|effects| describe(&effects))
            .expect("listed"),
        [
            "push romeo: juliet removed #4",
            "romeo to juliet: unsubscribe",
            "push juliet: romeo to #4",
            "juliet to romeo: unavailable",
            "romeo to juliet: unavailable",
            "romeo to juliet: unsubscribed",
            "push juliet: romeo none #5"
        ]
    );
    assert_eq!(
        item(&pair.to).map(|item| item.subscription),
        Some(Subscription::None)
    );
    assert_matches!(pair.remove(), Err(StoreError::Conflict(_)));
}

#[test]
fn removing_an_item_withdraws_its_pending_request() {
    let mut pair = romeo_and_juliet();
    send(&mut pair, SubscriptionType::Subscribe);
    assert_eq!(
        pair.remove()
            .map(|effects| describe(&effects))
            .expect("listed"),
        [
            "push romeo: juliet removed #2",
            "romeo to juliet: unsubscribe"
        ]
    );
    assert_eq!(item(&pair.to), None);
    // A pending inbound request is not an item, so it cannot be removed.
    let mut pair = romeo_and_juliet();
    send(&mut pair, SubscriptionType::Subscribe);
    assert_matches!(swap_parties(pair).remove(), Err(StoreError::Conflict(_)));
}

#[test]
fn deleting_an_account_cancels_its_subscriptions() {
    let mut pair = mutual();
    let effects = describe(&pair.remove_account());
    assert_eq!(
        effects,
        [
            "romeo to juliet: unsubscribe",
            "push juliet: romeo to #4",
            "juliet to romeo: unavailable",
            "romeo to juliet: unavailable",
            "romeo to juliet: unsubscribed",
            "push juliet: romeo none #5"
        ]
    );
}

#[test]
fn missing_accounts_and_self_subscriptions_deliver_nothing() {
    let mut pair = romeo_and_juliet();
    pair.to.home = RosterLocation::Missing;
    assert_eq!(
        send(&mut pair, SubscriptionType::Subscribe),
        ["push romeo: juliet none ask #1"]
    );
    let mut pair = romeo_and_juliet();
    pair.from.home = RosterLocation::Missing;
    assert_eq!(send(&mut pair, SubscriptionType::Subscribe), [""; 0]);
    let mut pair = Pair {
        from: party("romeo", here()),
        to: party("romeo", here()),
        limits: LIMITS,
    };
    assert_eq!(send(&mut pair, SubscriptionType::Subscribe), [""; 0]);
}

#[test]
fn roster_limits_are_enforced() {
    let full = || RosterLocation::Local(Side::new(RosterVersion::default(), None, 10, 10));
    let mut pair = Pair {
        from: party("romeo", full()),
        to: party("juliet", here()),
        limits: LIMITS,
    };
    let refused = pair.send(SubscriptionType::Subscribe, &Bytes::new());
    assert_matches!(refused, Err(StoreError::Full(_)));
    // The sender does not learn that the recipient has reached its limit.
    let mut pair = Pair {
        from: party("romeo", here()),
        to: party("juliet", full()),
        limits: LIMITS,
    };
    assert_eq!(
        send(&mut pair, SubscriptionType::Subscribe),
        ["push romeo: juliet none ask #1", "no room for juliet"]
    );
    assert_eq!(item(&pair.to), None);
}
