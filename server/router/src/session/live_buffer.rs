//! A buffer for a session's new stanzas while older ones are delivered: its backlog, or those that
//! its previous node forwards.

use std::sync::Arc;

use meerkat_storage::MessageId;

use super::{Delivery, MailboxLimit};

#[derive(Default)]
pub struct LiveBuffer {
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
        let with_it = self.bytes + delivery.bytes as usize;
        if self.deliveries.len() >= stanzas {
            return Err(MailboxLimit::Stanzas);
        }
        if with_it > bytes && !self.deliveries.is_empty() {
            return Err(MailboxLimit::Bytes);
        }
        self.bytes = with_it;
        self.deliveries.push(delivery.clone());
        Ok(())
    }

    /// Removes a saved message that is delivered by another path.
    pub fn remove(&mut self, id: MessageId) {
        if let Some(at) = self
            .deliveries
            .iter()
            .position(|delivery| delivery.saved == Some(id))
        {
            self.bytes -= self.deliveries.remove(at).bytes as usize;
        }
    }
}

impl IntoIterator for LiveBuffer {
    type Item = Arc<Delivery>;
    type IntoIter = std::vec::IntoIter<Arc<Delivery>>;

    fn into_iter(self) -> Self::IntoIter {
        self.deliveries.into_iter()
    }
}
