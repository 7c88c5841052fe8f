//! The differences between a source and its result, by their consequence for the operator.

use std::fmt;

use crate::Position;

/// The consequence of a difference, most urgent first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Consequence {
    /// A feature works only after the operator does something.
    ActionNeeded,
    /// The result is, or may be, more open or less private than the source.
    AccessOrPrivacy,
    /// Users can notice the difference.
    Behavior,
    /// Nothing changes for users.
    NoEffect,
}

impl Consequence {
    /// Returns the heading in a converted file.
    pub fn heading(self) -> &'static str {
        match self {
            Consequence::ActionNeeded => "Action needed",
            Consequence::AccessOrPrivacy => "Access or privacy",
            Consequence::Behavior => "Behavior",
            Consequence::NoEffect => "No effect",
        }
    }
}

/// The kind of a difference, in the order of the consequences.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Label {
    Error,
    ActionNeeded,
    MoreOpen,
    LessPrivate,
    /// A setting is lost, and may have been a restriction.
    Unknown,
    Stricter,
    Changed,
    Lost,
    NotUsed,
}

impl Label {
    pub fn prefix(self) -> &'static str {
        match self {
            Label::Error => "",
            Label::ActionNeeded => "action needed: ",
            Label::MoreOpen => "more open: ",
            Label::LessPrivate => "less private: ",
            Label::Stricter => "stricter: ",
            Label::Changed => "changed: ",
            Label::Unknown | Label::Lost => "lost: ",
            Label::NotUsed => "not used: ",
        }
    }
}

/// A remark about one setting. It never contains a secret. Notes sort by their consequence.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Note {
    pub(crate) label: Label,
    /// The position of the key, or `None` if it is one of Meerkat's.
    pub(crate) position: Option<Position>,
    /// The full key. It is empty for a Lua statement.
    pub(crate) key: String,
    /// The difference, and the remedy if there is one.
    pub(crate) message: String,
}

impl Note {
    pub(crate) fn about_line(position: &Position, message: &str) -> Note {
        Note {
            position: Some(position.clone()),
            ..Note::about_setting("", Label::Error, message)
        }
    }

    pub(crate) fn about_setting(key: &str, label: Label, message: &str) -> Note {
        Note {
            label,
            position: None,
            key: key.to_owned(),
            message: message.to_owned(),
        }
    }

    /// Returns what the difference means for the operator.
    pub fn consequence(&self) -> Consequence {
        match self.label {
            Label::Error | Label::ActionNeeded => Consequence::ActionNeeded,
            Label::MoreOpen | Label::LessPrivate | Label::Unknown => Consequence::AccessOrPrivacy,
            Label::Stricter | Label::Changed | Label::Lost => Consequence::Behavior,
            Label::NotUsed => Consequence::NoEffect,
        }
    }

    /// Whether the operator must read this before users connect.
    pub fn needs_attention(&self) -> bool {
        self.consequence() <= Consequence::AccessOrPrivacy
    }
}

impl fmt::Display for Note {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if let Some(position) = &self.position {
            write!(f, "{position}: ")?;
        }
        if !self.key.is_empty() {
            write!(f, "{}: ", self.key)?;
        }
        write!(f, "{}{}", self.label.prefix(), self.message)
    }
}
