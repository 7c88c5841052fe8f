//! Stanza IDs that look like an app's UUIDs, and identify a stanza within a run.
//!
//! ```text
//! xxxxxxxx-RRRR-4PPP-8xxx-RRRREEEEEEEE    x: random, R: run, P: part, E: exchange
//! ```
//!
//! The random start spreads the IDs over a server's indexes as real ones are.

use std::ops::Range;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Id {
    /// The number of the exchange: a message with its typing notice and all responses.
    pub exchange: u32,
    pub part: Part,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Part {
    Typing,
    Message,
    Receipt,
    /// The IQ that publishes a read position.
    Position,
    /// The displayed marker of the exchange's reader with this index.
    Marker(u32),
}

impl Id {
    pub fn with(self, part: Part) -> Id {
        Id { part, ..self }
    }

    pub fn encode(self, run: u32) -> String {
        let part = match self.part {
            Part::Typing => 0,
            Part::Message => 1,
            Part::Receipt => 2,
            Part::Position => 3,
            Part::Marker(reader) => 4 + reader,
        };
        format!(
            "{:08x}-{:04x}-4{part:03x}-8{:03x}-{:04x}{:08x}",
            rand::random::<u32>(),
            run >> 16,
            rand::random::<u16>() >> 4,
            run & 0xffff,
            self.exchange
        )
    }

    /// Returns `None` unless the ID is from this run.
    pub fn decode(text: &[u8], run: u32) -> Option<Id> {
        let text = str::from_utf8(text).ok()?;
        let number = |range: Range<usize>| u32::from_str_radix(text.get(range)?, 16).ok();
        if (number(9..13)? << 16 | number(24..28)?) != run {
            return None;
        }
        let part = match number(15..18)? {
            0 => Part::Typing,
            1 => Part::Message,
            2 => Part::Receipt,
            3 => Part::Position,
            marker => Part::Marker(marker - 4),
        };
        let exchange = number(28..36)?;
        Some(Id { exchange, part })
    }
}
