//! Helpers for the text of results. A list has one line per item, which starts with the item's
//! name. Scripts parse this layout.

use std::fmt;

/// Implements `Display` for a result whose text is its `message` field.
macro_rules! display_message {
    ($result:ty) => {
        impl std::fmt::Display for $result {
            fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
                f.write_str(&self.message)
            }
        }
    };
}
pub(super) use display_message;

/// Writes a further, indented line with a label and its value.
pub(super) fn row(
    f: &mut fmt::Formatter<'_>,
    label: &str,
    value: impl fmt::Display,
) -> fmt::Result {
    write!(f, "\n  {label:<10}{value}")
}

/// Joins the attributes that are present with commas.
pub(super) fn attributes(all: impl IntoIterator<Item = Option<String>>) -> String {
    let present: Vec<String> = all.into_iter().flatten().collect();
    present.join(", ")
}

/// Returns an attribute that is only a name, if it is set.
pub(super) fn flag(name: &str, is_set: bool) -> Option<String> {
    is_set.then(|| name.to_owned())
}

/// Returns an attribute with its value, unless the value is empty.
pub(super) fn field(name: &str, value: &str) -> Option<String> {
    (!value.is_empty()).then(|| format!("{name} {value}"))
}

/// Replaces control characters with spaces, so that a user's text cannot forge further lines.
pub(super) fn one_line(text: &str) -> String {
    text.replace(char::is_control, " ")
}

/// Formats a number with a noun that has a regular plural.
pub(super) fn counted(count: u64, noun: &str) -> String {
    match count {
        1 => format!("1 {noun}"),
        _ => format!("{count} {noun}s"),
    }
}

/// Formats a duration in the largest suitable unit.
pub(super) fn duration(seconds: u64) -> String {
    match seconds {
        0..120 => format!("{seconds} s"),
        120..7_200 => format!("{} min", seconds / 60),
        7_200..172_800 => format!("{} h", seconds / 3_600),
        _ => format!("{} d", seconds / 86_400),
    }
}
