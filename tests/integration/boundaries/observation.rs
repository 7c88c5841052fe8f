//! The effects by which something crosses a boundary.

use std::fmt;

use serde::Deserialize;

/// Everything that the actor writes contains this word.
pub const TEXT: &str = "Montague";
/// Everything behind the boundary contains this word.
pub const SECRET: &str = "Capulet";

#[derive(Deserialize, Debug, Clone, Copy, PartialEq, Eq)]
#[serde(rename_all = "snake_case")]
pub enum Effect {
    /// Juliet's session has received a stanza.
    Delivered,
    /// The nurse's phone has been notified.
    Pushed,
    /// Protected data has changed.
    Stored,
    /// The actor has read protected data.
    Revealed,
    /// The actor can tell an existing target from a missing one.
    Probed,
}

pub struct Crossing {
    pub row: String,
    /// The target, or the arguments of the command.
    pub attempt: String,
    pub effect: Effect,
    pub evidence: String,
}

impl Crossing {
    /// Returns whether the actor's text has reached the other side.
    pub fn has_text(&self) -> bool {
        !matches!(self.effect, Effect::Revealed | Effect::Probed) && self.evidence.contains(TEXT)
    }
}

impl fmt::Display for Crossing {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Crossing { row, attempt, .. } = self;
        write!(f, "{row}: {:?}: {attempt}: {}", self.effect, self.evidence)
    }
}

/// Replaces generated IDs and times, and the given names, so that two answers can be compared.
pub fn generalize(text: &str, names: &[&str]) -> String {
    let is_in_word = |it: char| it.is_alphanumeric() || matches!(it, '-' | '_');
    let mut general = String::new();
    for piece in text.split_inclusive(|it| !is_in_word(it)) {
        let word = piece.trim_end_matches(|it| !is_in_word(it));
        let is_generated = word.contains(char::is_numeric)
            || (word.len() > 10 && word.contains(char::is_uppercase));
        general += if is_generated || names.contains(&word) {
            "*"
        } else {
            word
        };
        general += &piece[word.len()..];
    }
    general
}

/// Returns the part of `after` that differs from `before`, with some context.
pub fn difference(before: &str, after: &str) -> String {
    let (before, after) = (before.as_bytes(), after.as_bytes());
    let start = before.iter().zip(after).take_while(|(a, b)| a == b).count();
    let rests = before[start..]
        .iter()
        .rev()
        .zip(after[start..].iter().rev());
    let end = after.len() - rests.take_while(|(a, b)| a == b).count();
    String::from_utf8_lossy(&after[start.saturating_sub(40)..after.len().min(end + 40)])
        .into_owned()
}
