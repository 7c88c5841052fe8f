//! A stanza from its arrival in a mailbox until the client acknowledges it.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use meerkat_base::time::Millis;
use meerkat_storage::MessageId;
use meerkat_telemetry::traces::TraceContext;
use xmpp_core::{Jid, Stanza};

/// A stanza for one session. Shared between sessions that receive the same bytes.
pub struct Delivery {
    /// The stanza to write.
    pub stanza: Stanza,
    /// The message ID, if this is a saved message of the session's account.
    pub saved: Option<MessageId>,
    /// When the stanza arrived at the server.
    pub time: Millis,
    /// An informational copy, such as a carbon or a MAM result. It is dropped if it cannot be
    /// delivered.
    pub copy: bool,
    /// The client requested it, so it is delivered even if the session has received the message
    /// before.
    pub is_requested: bool,
    /// How `to` is set when the stanza is written.
    pub addressing: Addressing,
    /// Approximate size, counted against queue limits.
    pub bytes: u32,
    /// The trace context for the delivery spans, which start when the stanza is put into mailboxes.
    pub trace: TraceContext,
    /// One of the sessions that share this delivery has acknowledged it.
    acknowledged: AtomicBool,
    /// The unsaved original of a copy, or the delivery that a tombstone has replaced. Acknowledging
    /// this one also acknowledges the original.
    original: Option<Arc<Delivery>>,
}

/// The `to` with which a stanza is written. This lets all occupants of a room share one stanza.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Addressing {
    /// Keep the stanza's own `to`.
    Unchanged,
    /// Use the receiving session's full JID.
    FullJid,
    /// Use the receiving session's bare JID.
    BareJid,
}

impl Addressing {
    /// Serializes the stanza for the session with the JID `reader`.
    pub fn write(self, stanza: &Stanza, reader: &Jid, out: &mut Vec<u8>) {
        match self {
            Addressing::Unchanged => stanza.write(out),
            Addressing::FullJid => stanza.write_to(reader, out),
            Addressing::BareJid => stanza.write_to(&reader.to_bare(), out),
        }
    }
}

impl Delivery {
    /// Creates the delivery of an unsaved stanza that arrived at `time`.
    pub fn new(stanza: Stanza, time: Millis) -> Delivery {
        // The header's size is an estimate, which is enough to bound a queue.
        let bytes = (stanza.payload.len_bytes() + 200) as u32;
        Delivery {
            stanza,
            saved: None,
            time,
            copy: false,
            is_requested: false,
            addressing: Addressing::Unchanged,
            bytes,
            trace: TraceContext::default(),
            acknowledged: AtomicBool::new(false),
            original: None,
        }
    }

    /// Creates the delivery of a stanza that is saved as `id`, or is unsaved if `id` is `None`.
    pub fn saved(stanza: Stanza, time: Millis, id: Option<MessageId>) -> Delivery {
        Delivery {
            saved: id,
            ..Delivery::new(stanza, time)
        }
    }

    /// Creates an informational copy. `of` is the original, if that is a message to the session's
    /// account which the copy delivers.
    pub fn copy(stanza: Stanza, time: Millis, of: Option<&Arc<Delivery>>) -> Delivery {
        let saved = of.and_then(|original| original.saved);
        let original = of.filter(|_| saved.is_none()).cloned();
        let trace = of.map_or_default(|original| original.trace.clone());
        Delivery {
            saved,
            copy: true,
            original,
            trace,
            ..Delivery::new(stanza, time)
        }
    }

    /// Creates a MAM result. Pass `id` if the message is still in the offline queue, so that
    /// acknowledging the result removes it.
    pub fn result(stanza: Stanza, time: Millis, id: Option<MessageId>) -> Delivery {
        Delivery {
            saved: id,
            copy: true,
            is_requested: true,
            ..Delivery::new(stanza, time)
        }
    }

    /// Creates a delivery that all recipients of a MUC stanza or a PubSub event share.
    pub fn shared(stanza: Stanza, time: Millis, addressing: Addressing) -> Delivery {
        Delivery {
            addressing,
            copy: true,
            ..Delivery::new(stanza, time)
        }
    }

    /// Creates a delivery of `stanza` that takes the place of another. It has the same size, which
    /// its queue has already counted.
    pub(crate) fn replacing(replaced: &Arc<Delivery>, stanza: Stanza) -> Delivery {
        Delivery {
            stanza,
            trace: replaced.trace.clone(),
            acknowledged: AtomicBool::new(replaced.is_acknowledged()),
            original: Some(replaced.clone()),
            ..**replaced
        }
    }

    /// Returns whether `to` is set separately for each recipient.
    pub fn is_shared(&self) -> bool {
        self.addressing != Addressing::Unchanged
    }

    /// Sets the trace context.
    pub fn traced(self, trace: TraceContext) -> Delivery {
        Delivery { trace, ..self }
    }

    /// Marks the delivery, and the unsaved original of a copy, as acknowledged.
    pub fn acknowledge(&self) {
        self.acknowledged.store(true, Ordering::Relaxed);
        if let Some(original) = &self.original {
            original.acknowledge();
        }
    }

    /// Returns whether any session has acknowledged the delivery or a copy of it.
    pub fn is_acknowledged(&self) -> bool {
        self.acknowledged.load(Ordering::Relaxed)
    }
}

/// Omits the content, so that message bodies are never logged.
impl std::fmt::Debug for Delivery {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(
            f,
            "Delivery({:?}, {:?}, {} bytes)",
            self.stanza.kind, self.saved, self.bytes
        )
    }
}
