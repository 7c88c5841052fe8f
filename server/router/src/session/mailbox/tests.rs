use std::time::Duration;

use meerkat_base::task::Task;
use meerkat_base::testing::settle;
use xmpp_core::Stanza;

use super::*;
use crate::session::testing::bare_session;

fn message() -> Arc<Delivery> {
    Arc::new(Delivery::new(Stanza::message(xmpp_core::Type::Chat), 0))
}

/// Fills a mailbox with empty messages, so that the stanza limit applies before the byte limit.
fn filled(stanzas: usize) -> Arc<Session> {
    let session = bare_session("romeo@example.com/orchard");
    (0..stanzas).for_each(|_| assert_eq!(session.put(message()), PutResult::Accepted));
    session
}

#[tokio::test]
async fn a_full_mailbox_ends_the_session_and_takes_nothing_more() {
    let session = filled(4096);
    assert_eq!(session.put(message()), PutResult::Full);
    assert_eq!(session.ended(), Some(End::Slow(MailboxLimit::Stanzas)));
    assert_eq!(session.put(message()), PutResult::Gone);
    assert_eq!(std::iter::from_fn(|| session.take()).count(), 4096);
}

#[tokio::test]
async fn a_rejected_stanza_is_counted_only_if_its_error_is_queued() {
    let ended = filled(0);
    ended.end(End::Shutdown);
    for (session, counted) in [(filled(0), 1), (filled(4096), 0), (ended, 0)] {
        session.inbound.start_counting();
        session.inbound.begin(0);
        session.put_rejection(message(), &crate::retry_later_error());
        session.finish_stanza(0);
        assert_eq!(session.inbound.handled(), counted);
    }
}

#[tokio::test(start_paused = true)]
async fn waiting_put_completes_when_half_is_free_or_the_session_ends() {
    for ends in [false, true] {
        let session = filled(2049);
        let waiting = Task::isolated("test").spawn({
            let session = session.clone();
            async move { session.put_waiting(message()).await }
        });
        settle().await;
        assert!(!waiting.is_finished());
        let expected = if ends {
            session.end(End::Closed);
            PutResult::Gone
        } else {
            session.unqueued(&session.take().expect("a stanza"));
            PutResult::Accepted
        };
        let put = tokio::time::timeout(Duration::from_secs(1), waiting).await;
        assert_eq!(
            put.expect("the waiter was woken").expect("a task"),
            expected
        );
        assert_eq!(session.queued_stanzas(), 2049);
    }
}

#[tokio::test]
async fn task_is_woken_again_after_draining_the_mailbox() {
    let session = filled(2);
    session.wake.notified().await;
    while session.take().is_some() {}
    assert_eq!(session.put(message()), PutResult::Accepted);
    session.wake.notified().await;
}

/// Peer messages delayed by a partition arrive while the same messages are read from the store.
#[tokio::test]
async fn live_message_that_is_also_in_a_long_backlog_is_delivered_once() {
    let session = bare_session("romeo@example.com/orchard");
    let saved = |id| {
        Arc::new(Delivery::saved(
            Stanza::message(xmpp_core::Type::Chat),
            0,
            Some(MessageId(id)),
        ))
    };
    assert!(session.begin_backlog());
    (1..=100).for_each(|id| assert_eq!(session.put(saved(id)), PutResult::Accepted));
    let mut taken = Vec::new();
    let mut take_all = || {
        while let Some(delivery) = session.take() {
            session.unqueued(&delivery);
            taken.extend(delivery.saved.filter(|id| session.release(*id)));
        }
    };
    // Message 100 is not in the store, because another session has acknowledged it.
    for id in (1..100).chain(101..=3000) {
        assert_eq!(session.put_waiting(saved(id)).await, PutResult::Accepted);
        take_all();
    }
    assert!(session.end_backlog());
    take_all();
    let expected: Vec<u64> = (1..100).chain(101..=3000).chain([100]).collect();
    assert_eq!(taken.iter().map(|id| id.0).collect::<Vec<_>>(), expected);
}

#[tokio::test]
async fn memory_is_released_after_a_burst() {
    let session = filled(1000);
    while session.take().is_some() {}
    assert!(session.state.lock().queue.capacity() <= KEPT_CAPACITY);
}
