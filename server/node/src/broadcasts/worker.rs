//! Sends one broadcast, in batches of one second.
//!
//! The cursor advances only after all messages of a batch are saved or rejected. A crash therefore
//! loses no message, and repeats at most one batch.

use std::sync::Arc;
use std::time::Duration;

use futures_util::future::join_all;
use meerkat_router::is_in_doubt;
use meerkat_storage::StoreError;
use tokio::time::{Instant, sleep_until};
use xmpp_core::{BareJid, ErrorType, StanzaError};

use super::{Broadcast, BroadcastState, BroadcastStore};
use crate::Node;

const BATCH_DURATION: Duration = Duration::from_secs(1);
/// The number of attempts, one per second, after which temporary errors abort the broadcast.
const MAX_ATTEMPTS: u32 = 600;

/// The accounts between two positions of the cursor.
struct Batch {
    /// The recipients whose message is neither saved nor rejected yet.
    pending: Vec<BareJid>,
    /// The next position of the cursor.
    last: Option<BareJid>,
    is_final: bool,
    recipients: u64,
    rejected: u64,
    attempts: u32,
}

/// Sends a broadcast until it ends, this node loses its lease, or the store fails. In the last case,
/// the node starts a new worker.
pub(super) async fn run(node: Arc<Node>, mut broadcast: Broadcast) {
    let (id, domain) = (broadcast.id, broadcast.domain().to_owned());
    let processed = broadcast.progress.processed;
    tracing::info!(id, domain, processed, "sending a broadcast");
    if let Err(error) = send_all(&node, &mut broadcast).await {
        tracing::warn!(id, domain, %error, "failed to continue a broadcast; it will be resumed");
    }
}

async fn send_all(node: &Node, broadcast: &mut Broadcast) -> Result<(), StoreError> {
    let store = BroadcastStore(&node.router);
    let mut unfinished = None;
    while broadcast.progress.state == BroadcastState::Running {
        let in_progress = node.broadcasts.batches.read().await;
        if node.is_stopping() || !node.router.is_served(broadcast.domain()) {
            return Ok(());
        }
        let batch = match unfinished.take() {
            Some(batch) => batch,
            None => next_batch(node, broadcast).await?,
        };
        let start = Instant::now();
        let sender = node.router.store().account(&broadcast.message.sender);
        if sender.await?.is_some() {
            unfinished = send_batch(node, broadcast, batch, start).await;
        } else {
            fail(node, broadcast, "the sender was removed".to_owned());
        }
        if !store.save_progress(broadcast).await? {
            return Ok(());
        }
        drop(in_progress);
        if broadcast.progress.state == BroadcastState::Running {
            sleep_until(start + BATCH_DURATION).await;
        }
    }
    let progress = &broadcast.progress;
    tracing::info!(
        id = broadcast.id,
        domain = broadcast.domain(),
        processed = progress.processed,
        rejected = progress.rejected,
        error = progress.reason.as_deref(),
        "a broadcast has ended"
    );
    store.move_to_history(broadcast.domain()).await
}

async fn next_batch(node: &Node, broadcast: &Broadcast) -> Result<Batch, StoreError> {
    let size = broadcast.rate as usize;
    let after = broadcast.progress.after.as_ref();
    // One further account shows whether this batch is the final one.
    let store = node.router.store();
    let mut accounts = store.accounts(broadcast.domain(), after, size + 1).await?;
    let is_final = accounts.len() <= size;
    accounts.truncate(size);
    let last = accounts.last().map(|account| account.jid.clone());
    accounts.retain(|account| account.created <= broadcast.created);
    Ok(Batch {
        recipients: accounts.len() as u64,
        pending: accounts.into_iter().map(|account| account.jid).collect(),
        last,
        is_final,
        rejected: 0,
        attempts: 0,
    })
}

/// Sends the pending messages of a batch and updates the progress. Returns the batch if some of them
/// must be sent again.
async fn send_batch(
    node: &Node,
    broadcast: &mut Broadcast,
    mut batch: Batch,
    start: Instant,
) -> Option<Batch> {
    let recipients = std::mem::take(&mut batch.pending);
    let outcomes = send_paced(node, broadcast, &recipients, start).await;
    let mut temporary_error = None;
    for (recipient, outcome) in recipients.into_iter().zip(outcomes) {
        match outcome {
            Ok(()) => {}
            Err(error) if error.type_ == ErrorType::Wait || is_in_doubt(&error) => {
                batch.pending.push(recipient);
                temporary_error = Some(error);
            }
            Err(_) => batch.rejected += 1,
        }
    }
    if let Some(error) = temporary_error {
        batch.attempts += 1;
        if batch.attempts >= MAX_ATTEMPTS {
            let cause = error.text.as_deref().unwrap_or(error.condition.as_str());
            let reason = format!("failed to save messages in {MAX_ATTEMPTS} attempts: {cause}");
            fail(node, broadcast, reason);
        }
        return Some(batch);
    }
    let progress = &mut broadcast.progress;
    progress.after = batch.last;
    progress.processed += batch.recipients;
    progress.rejected += batch.rejected;
    if batch.is_final {
        progress.stop(BroadcastState::Finished, node.router.now());
    }
    None
}

/// Spreads the messages evenly over the batch's second. None waits for the commit of another.
async fn send_paced(
    node: &Node,
    broadcast: &Broadcast,
    recipients: &[BareJid],
    start: Instant,
) -> Vec<Result<(), StanzaError>> {
    let mut sends = Vec::with_capacity(recipients.len());
    for (position, recipient) in (0..).zip(recipients) {
        sends.push(async move {
            sleep_until(start + BATCH_DURATION * position / broadcast.rate).await;
            let message = broadcast.stanza_for(recipient);
            Box::pin(node.router.send_as_operator(message)).await
        });
    }
    join_all(sends).await
}

fn fail(node: &Node, broadcast: &mut Broadcast, reason: String) {
    let progress = &mut broadcast.progress;
    progress.stop(BroadcastState::AbortError, node.router.now());
    progress.reason = Some(reason);
}
