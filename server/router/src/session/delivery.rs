//! A stanza on its way from a mailbox to a client's acknowledgement.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use meerkat_base::time::Millis;
use meerkat_storage::MessageId;
use meerkat_telemetry::traces::TraceContext;
use xmpp_core::{Jid, Stanza};

/// A stanza for one session. Shared where several sessions get the same bytes.
pub struct Delivery {
    pub stanza: Stanza,
    /// Its id, when it is a saved message of the session's account.
    pub saved: Option<MessageId>,
    /// When it came to the server.
    pub time: Millis,
    /// A copy for information (a carbon, an archive's result): its end is nobody's loss.
    pub copy: bool,
    /// It was asked for, and is given whether or not the session was given the same message before.
    pub asked_for: bool,
    pub addressing: Addressing,
    /// About what it weighs in a queue.
    pub bytes: u32,
    /// The spans of its delivery begin when it is put into mailboxes.
    pub trace: TraceContext,
    /// One of the sessions that share it has taken it.
    taken: AtomicBool,
    /// What it is a copy of, where that is not saved: who took the copy has it.
    original: Option<Arc<Delivery>>,
}

/// The `to` with which a stanza is written. A room's stanza is made once for all who read it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Addressing {
    AsItIs,
    FullJid,
    BareJid,
}

impl Addressing {
    pub fn write(self, stanza: &Stanza, reader: &Jid, out: &mut Vec<u8>) {
        match self {
            Addressing::AsItIs => stanza.write(out),
            Addressing::FullJid => stanza.write_to(reader, out),
            Addressing::BareJid => stanza.write_to(&reader.to_bare(), out),
        }
    }
}

impl Delivery {
    pub fn new(stanza: Stanza, time: Millis) -> Delivery {
        // The header's share is an estimate: what counts is that a queue of stanzas has a bound.
        let bytes = (stanza.payload.len_bytes() + 200) as u32;
        Delivery {
            stanza,
            saved: None,
            time,
            copy: false,
            asked_for: false,
            addressing: Addressing::AsItIs,
            bytes,
            trace: TraceContext::default(),
            taken: AtomicBool::new(false),
            original: None,
        }
    }

    pub fn saved(stanza: Stanza, time: Millis, id: Option<MessageId>) -> Delivery {
        Delivery {
            saved: id,
            ..Delivery::new(stanza, time)
        }
    }

    /// `of`: the message that the session is given by this, if it is its account's.
    pub fn copy(stanza: Stanza, time: Millis, of: Option<&Arc<Delivery>>) -> Delivery {
        let saved = of.and_then(|original| original.saved);
        let original = of.filter(|_| saved.is_none()).cloned();
        let trace = of
            .map(|original| original.trace.clone())
            .unwrap_or_default();
        Delivery {
            saved,
            copy: true,
            original,
            trace,
            ..Delivery::new(stanza, time)
        }
    }

    /// An archive's result; `id` where the message still waits for the account: it is taken by this too.
    pub fn result(stanza: Stanza, time: Millis, id: Option<MessageId>) -> Delivery {
        Delivery {
            saved: id,
            copy: true,
            asked_for: true,
            ..Delivery::new(stanza, time)
        }
    }

    /// One for all readers of a room, or of an event.
    pub fn shared(stanza: Stanza, time: Millis, addressing: Addressing) -> Delivery {
        Delivery {
            addressing,
            copy: true,
            ..Delivery::new(stanza, time)
        }
    }

    pub fn is_shared(&self) -> bool {
        self.addressing != Addressing::AsItIs
    }

    pub fn traced(self, trace: TraceContext) -> Delivery {
        Delivery { trace, ..self }
    }

    pub fn acknowledge(&self) {
        self.taken.store(true, Ordering::Relaxed);
        if let Some(original) = &self.original {
            original.acknowledge();
        }
    }

    pub fn is_acknowledged(&self) -> bool {
        self.taken.load(Ordering::Relaxed)
    }
}

/// Without what is in it: nobody's words are logged.
impl std::fmt::Debug for Delivery {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(
            f,
            "Delivery({:?}, {:?}, {} bytes)",
            self.stanza.kind, self.saved, self.bytes
        )
    }
}
