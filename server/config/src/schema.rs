//! The `settings!` macro, which declares a section, and the traits that it implements.
//!
//! Parsing, rendering and comparison traverse sections through these traits, without naming any
//! key.

use std::ops::RangeInclusive;
use std::path::Path;

use crate::read::ConfigReader;
use crate::source::Node;

/// The metadata of a key.
pub(crate) struct Key {
    pub name: &'static str,
    /// The description for the reference file.
    pub description: &'static str,
    pub applies: Applies,
    /// Whether the key must be set in its table.
    pub required: bool,
    /// The valid range of a number, if it is narrower than that of its type.
    pub range: Option<RangeInclusive<u64>>,
    /// The example value, as TOML, that the reference file shows for a key that is unset by
    /// default.
    pub example: Option<&'static str>,
}

impl Key {
    /// Returns whether the key's number counts bytes, and so accepts a unit.
    pub fn is_size(&self) -> bool {
        self.name.split('_').any(|word| word == "bytes")
    }
}

/// The point at which a changed setting takes effect.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Applies {
    /// Immediately on reload.
    Now,
    /// For connections and sessions that start after a reload.
    New,
    /// After a restart.
    Restart,
}

/// A table with a fixed set of keys.
pub(crate) trait Section {
    fn keys(&self) -> &'static [Key];
    /// Returns the values, in the order of `keys`.
    fn settings(&self) -> Vec<&dyn Setting>;
    fn settings_mut(&mut self) -> Vec<&mut dyn Setting>;
}

/// The reload behaviour of a section.
pub(crate) trait Reload {
    /// Copies the values that require a restart from the running configuration.
    fn keep_until_restart(&mut self, running: &Self);
}

/// The content of a key: a value, a table, or a list of tables.
pub(crate) trait Setting {
    /// Reads the setting from `node`. Errors are reported to `reader` and leave the setting
    /// unchanged.
    fn read(&mut self, node: &Node, key: &Key, path: &str, reader: &mut ConfigReader);
    fn view(&self) -> SettingView<'_>;
    /// The type, as the manual names it.
    fn type_name(&self) -> String {
        "table".to_owned()
    }
    /// Returns the value if it is a path.
    fn file(&self) -> Option<&Path> {
        None
    }
}

/// Records how a section was written. It always compares equal, so that configurations are compared
/// only by their values.
#[derive(Debug, Clone, Default)]
pub(crate) struct AsWritten<T>(pub T);

impl<T> PartialEq for AsWritten<T> {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

/// A value as TOML.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Toml {
    /// The exact value, including secrets.
    pub exact: String,
    /// The value with secrets masked.
    pub masked: String,
}

pub(crate) enum SettingView<'a> {
    /// The value, or `None` if it is unset.
    Value(Option<Toml>),
    Section(&'a dyn Section),
    /// A list of tables. `blank` is an entry with only default values.
    Sections {
        entries: Vec<&'a dyn Section>,
        blank: Box<dyn Section>,
    },
}

/// Declares a section: a struct of settings with its defaults.
///
/// Each key is declared as `APPLIES NAME: TYPE = DEFAULT, in RANGE, like
/// EXAMPLE;`. APPLIES is `now`, `new` or `restart` (when a change takes effect), `required` (no
/// default), `required_restart` (no default, and a change needs a restart), or `section`
/// (a subtable). RANGE limits a number. EXAMPLE is TOML that the reference file shows for a key
/// that is unset by default. A final `as_written { NAME: TYPE; }` adds [`AsWritten`] fields, which
/// are no keys and change only on restart.
///
/// The doc comment of a key is its description in the reference file, and must end with a period.
macro_rules! settings {
    (
        $(#[doc = $about:literal])+
        pub struct $Name:ident {
            $(
                $(#[doc = $doc:literal])+
                $applies:ident $key:ident : $Type:ty = $default:expr $(, in $range:expr)? $(, like $example:literal)? ;
            )*
        }
        $( as_written { $( $(#[doc = $fact_doc:literal])+ $fact:ident : $Fact:ty; )+ } )?
    ) => {
        $(#[doc = $about])+
        #[derive(Debug, Clone, PartialEq)]
        pub struct $Name {
            $( $(#[doc = $doc])+ pub $key: $Type, )*
            $($( $(#[doc = $fact_doc])+ pub(super) $fact: $crate::schema::AsWritten<$Fact>, )+)?
        }

        impl Default for $Name {
            fn default() -> Self {
                $Name { $( $key: $default, )* $($( $fact: Default::default(), )+)? }
            }
        }

        impl $crate::schema::Reload for $Name {
            fn keep_until_restart(&mut self, running: &Self) {
                $( settings!(@keep $applies self.$key, running.$key); )*
                $($( self.$fact.clone_from(&running.$fact); )+)?
            }
        }

        impl $crate::schema::Section for $Name {
            fn keys(&self) -> &'static [$crate::schema::Key] {
                use $crate::schema::{Applies, Key};
                const {
                    &[$( Key {
                        name: stringify!($key),
                        description: concat!($($doc, "\n"),+),
                        applies: settings!(@applies $applies),
                        required: settings!(@required $applies),
                        range: settings!(@option $($range)?),
                        example: settings!(@option $($example)?),
                    } ),*]
                }
            }

            fn settings(&self) -> Vec<&dyn $crate::schema::Setting> {
                vec![$( &self.$key ),*]
            }

            fn settings_mut(&mut self) -> Vec<&mut dyn $crate::schema::Setting> {
                vec![$( &mut self.$key ),*]
            }
        }

        impl $crate::schema::Setting for $Name {
            fn read(
                &mut self,
                node: &$crate::source::Node,
                _: &$crate::schema::Key,
                path: &str,
                reader: &mut $crate::read::ConfigReader,
            ) {
                reader.section(self, node, path);
            }

            fn view(&self) -> $crate::schema::SettingView<'_> {
                $crate::schema::SettingView::Section(self)
            }
        }
    };
    (@applies restart) => { Applies::Restart };
    (@applies required_restart) => { Applies::Restart };
    (@applies new) => { Applies::New };
    (@applies $other:ident) => { Applies::Now };
    (@required required) => { true };
    (@required required_restart) => { true };
    (@required $other:ident) => { false };
    (@keep restart $new:expr, $running:expr) => { $new = $running.clone() };
    (@keep required_restart $new:expr, $running:expr) => { $new = $running.clone() };
    (@keep section $new:expr, $running:expr) => {
        $crate::schema::Reload::keep_until_restart(&mut $new, &$running)
    };
    (@keep $other:ident $new:expr, $running:expr) => {
        let _ = &$running;
    };
    (@option) => { None };
    (@option $value:expr) => { Some($value) };
}
