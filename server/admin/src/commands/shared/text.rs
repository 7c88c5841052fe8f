//! Helpers for the text of results. A list has one line per item, which starts with the item's
//! name. Scripts parse this layout.

use std::fmt;

/// Implements `Display` for a result, as its first field followed by one line of attributes.
///
/// `display_fields!(Room: jid, private, users as "occupants", state as "")` prints
/// `hall@example.com  private, occupants 2, open`. A field may be followed by method calls. The
/// fields are named, so that a new one does not change the text that scripts parse.
macro_rules! display_fields {
    ($result:ty: $first:ident $(, $field:ident $(.$method:ident($($argument:expr),*))* $(as $label:literal)?)* $(,)?) => {
        impl std::fmt::Display for $result {
            fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
                $crate::commands::shared::text::write_fields(f, &self.$first, &[$((
                    [$($label,)? stringify!($field)][0],
                    &self.$field$(.$method($($argument),*))*,
                )),*])
            }
        }
    };
}
pub(crate) use display_fields;

/// The value of a field in [`display_fields`].
pub(crate) trait Attribute {
    /// Returns `None` to omit the field, and an empty text to print only its label.
    fn text(&self) -> Option<String>;
}

macro_rules! attribute_from_display {
    ($($type:ty),*) => {$(
        impl Attribute for $type {
            fn text(&self) -> Option<String> {
                Some(self.to_string()).filter(|text| !text.is_empty())
            }
        }
    )*};
}
attribute_from_display!(String, &str, i8, i64, u16, u32, u64, usize);

impl Attribute for bool {
    fn text(&self) -> Option<String> {
        self.then(String::new)
    }
}

impl Attribute for Vec<String> {
    fn text(&self) -> Option<String> {
        self.join(" ").text()
    }
}

impl<T: Attribute> Attribute for Option<T> {
    fn text(&self) -> Option<String> {
        self.as_ref()?.text()
    }
}

pub(crate) fn write_fields(
    f: &mut fmt::Formatter<'_>,
    first: &dyn fmt::Display,
    fields: &[(&str, &dyn Attribute)],
) -> fmt::Result {
    write!(f, "{first}{}", if fields.is_empty() { "" } else { "  " })?;
    let mut separator = "";
    for (label, value) in fields {
        let Some(text) = value.text() else { continue };
        let gap = if label.is_empty() || text.is_empty() {
            ""
        } else {
            " "
        };
        write!(f, "{separator}{label}{gap}{}", one_line(&text))?;
        separator = ", ";
    }
    Ok(())
}

/// Writes a further, indented line with a label and its value.
pub(crate) fn row(
    f: &mut fmt::Formatter<'_>,
    label: &str,
    value: impl fmt::Display,
) -> fmt::Result {
    write!(f, "\n  {label:<10}{value}")
}

/// Joins the attributes that are present with commas.
pub(crate) fn attributes(all: impl IntoIterator<Item = Option<String>>) -> String {
    let present: Vec<String> = all.into_iter().flatten().collect();
    present.join(", ")
}

/// Returns an attribute that is only a name, if it is set.
pub(crate) fn flag(name: &str, is_set: bool) -> Option<String> {
    is_set.then(|| name.to_owned())
}

/// Returns an attribute with its value, unless the value is empty.
pub(crate) fn field(name: &str, value: &str) -> Option<String> {
    (!value.is_empty()).then(|| format!("{name} {value}"))
}

/// Replaces control characters with spaces, so that a user's text cannot forge further lines.
pub(crate) fn one_line(text: &str) -> String {
    text.replace(char::is_control, " ")
}

/// Formats a number with a noun that has a regular plural.
pub(crate) fn counted(count: u64, noun: &str) -> String {
    match count {
        1 => format!("1 {noun}"),
        _ => format!("{count} {noun}s"),
    }
}

/// Formats a duration in the largest suitable unit.
pub(crate) fn duration(seconds: u64) -> String {
    match seconds {
        0..120 => format!("{seconds} s"),
        120..7_200 => format!("{} min", seconds / 60),
        7_200..172_800 => format!("{} h", seconds / 3_600),
        _ => format!("{} d", seconds / 86_400),
    }
}
