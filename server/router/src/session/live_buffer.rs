//! A buffer for a session's new stanzas while older ones are delivered: its backlog, or those that
//! its previous node forwards.

use std::sync::Arc;

use meerkat_storage::MessageId;

use super::{Delivery, MailboxLimit};

/// Allocated with its first stanza, because every idle session has the space for one.
#[derive(Default)]
pub struct LiveBuffer(Option<Box<Buffered>>);

#[derive(Default)]
struct Buffered {
    deliveries: Vec<Arc<Delivery>>,
    bytes: usize,
}

impl LiveBuffer {
    /// Appends a stanza, or returns the limit that is reached. As in a mailbox, the first stanza
    /// may have any size.
    pub fn push(
        &mut self,
        delivery: &Arc<Delivery>,
        stanzas: usize,
        bytes: usize,
    ) -> Result<(), MailboxLimit> {
        let buffered = self.0.get_or_insert_default();
        let with_it = buffered.bytes + delivery.bytes as usize;
        if buffered.deliveries.len() >= stanzas {
            return Err(MailboxLimit::Stanzas);
        }
        if with_it > bytes && !buffered.deliveries.is_empty() {
            return Err(MailboxLimit::Bytes);
        }
        buffered.bytes = with_it;
        buffered.deliveries.push(delivery.clone());
        Ok(())
    }

    /// Removes a saved message that is delivered by another path.
    pub fn remove(&mut self, id: MessageId) {
        if let Some(buffered) = &mut self.0
            && let Some(at) = buffered
                .deliveries
                .iter()
                .position(|delivery| delivery.saved == Some(id))
        {
            buffered.bytes -= buffered.deliveries.remove(at).bytes as usize;
        }
    }
}

impl IntoIterator for LiveBuffer {
    type Item = Arc<Delivery>;
    type IntoIter = std::vec::IntoIter<Arc<Delivery>>;

    fn into_iter(self) -> Self::IntoIter {
        let deliveries = self.0.map(|buffered| buffered.deliveries);
        deliveries.unwrap_or_default().into_iter()
    }
}
