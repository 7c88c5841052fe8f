//! The tables in which keys are written down, and what can be asked of them.
//!
//! `settings!` declares a section. A section can be walked: reading, showing and comparing configurations are
//! such walks, and know no key by name.

use std::ops::RangeInclusive;
use std::path::Path;

use crate::read::Reader;
use crate::source::Node;

/// What is known of a key besides its type and value.
pub(crate) struct Key {
    pub name: &'static str,
    /// Sentences for the reference file.
    pub about: &'static str,
    pub applies: Applies,
    /// Whether a table without it is an error.
    pub required: bool,
    /// What a number may be, where that is less than its type can hold.
    pub range: Option<RangeInclusive<u64>>,
    /// TOML that the reference shows for a key that is absent by default.
    pub example: Option<&'static str>,
}

/// When a changed setting takes effect.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Applies {
    /// A reload applies it.
    Now,
    /// A reload applies it to connections and sessions that begin afterwards.
    New,
    /// It needs a restart.
    Restart,
}

/// A table whose keys are known.
pub(crate) trait Section {
    fn keys(&self) -> &'static [Key];
    /// The values, in the order of `keys`.
    fn settings(&self) -> Vec<&dyn Setting>;
    fn settings_mut(&mut self) -> Vec<&mut dyn Setting>;
}

/// What a reload does to a section.
pub(crate) trait Reload {
    /// Takes from the running configuration what only a restart may change.
    fn keep_until_restart(&mut self, running: &Self);
}

/// What stands behind a key: a value, a table, or a list of tables.
pub(crate) trait Setting {
    /// Takes what `node` says; faults are reported to `reader`, and leave the setting as it was.
    fn read(&mut self, node: &Node, key: &Key, path: &str, reader: &mut Reader);
    fn shown(&self) -> Shown<'_>;
    /// The value, if it is a path.
    fn file(&self) -> Option<&Path> {
        None
    }
}

/// A fact about how a section was written. Two configurations with the same values are equal, however they were written.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct Noted(pub bool);

impl PartialEq for Noted {
    fn eq(&self, _: &Noted) -> bool {
        true
    }
}

/// A value as TOML.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Toml {
    /// As it would be written; a secret too.
    pub exact: String,
    /// As people are shown it.
    pub shown: String,
}

pub(crate) enum Shown<'a> {
    /// TOML, or nothing when absent.
    Value(Option<Toml>),
    Section(&'a dyn Section),
    /// `blank` is an entry with nothing but defaults.
    Sections {
        entries: Vec<&'a dyn Section>,
        blank: Box<dyn Section>,
    },
}

/// Declares a section: a struct of settings with its defaults.
///
/// A line reads `APPLIES NAME: TYPE = DEFAULT, in RANGE, like EXAMPLE;`. APPLIES is `now`, `new` or `restart`
/// (when a change takes effect), `required` (no default), or `section` (a table of its own). RANGE bounds a number;
/// EXAMPLE is TOML that the reference file shows for a key that is absent by default. A final `noted { NAME }`
/// adds a [`Noted`] field that is not a key, and that only a restart changes.
macro_rules! settings {
    (
        $(#[doc = $about:literal])+
        pub struct $Name:ident {
            $(
                $(#[doc = $doc:literal])+
                $applies:ident $key:ident : $Type:ty = $default:expr $(, in $range:expr)? $(, like $example:literal)? ;
            )*
        }
        $( noted { $(#[doc = $noted_doc:literal])+ $noted:ident } )?
    ) => {
        $(#[doc = $about])+
        #[derive(Debug, Clone, PartialEq)]
        pub struct $Name {
            $( $(#[doc = $doc])+ pub $key: $Type, )*
            $( $(#[doc = $noted_doc])+ pub(super) $noted: $crate::schema::Noted, )?
        }

        impl Default for $Name {
            fn default() -> Self {
                $Name { $( $key: $default, )* $( $noted: Default::default(), )? }
            }
        }

        impl $crate::schema::Reload for $Name {
            fn keep_until_restart(&mut self, running: &Self) {
                $( settings!(@keep $applies self.$key, running.$key); )*
                $( self.$noted = running.$noted; )?
            }
        }

        impl $crate::schema::Section for $Name {
            fn keys(&self) -> &'static [$crate::schema::Key] {
                use $crate::schema::{Applies, Key};
                const {
                    &[$( Key {
                        name: stringify!($key),
                        about: concat!($($doc, "\n"),+),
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
                reader: &mut $crate::read::Reader,
            ) {
                reader.section(self, node, path);
            }

            fn shown(&self) -> $crate::schema::Shown<'_> {
                $crate::schema::Shown::Section(self)
            }
        }
    };
    (@applies restart) => { Applies::Restart };
    (@applies new) => { Applies::New };
    (@applies $other:ident) => { Applies::Now };
    (@required required) => { true };
    (@required $other:ident) => { false };
    (@keep restart $new:expr, $running:expr) => { $new = $running.clone() };
    (@keep section $new:expr, $running:expr) => {
        $crate::schema::Reload::keep_until_restart(&mut $new, &$running)
    };
    (@keep $other:ident $new:expr, $running:expr) => {
        let _ = &$running;
    };
    (@option) => { None };
    (@option $value:expr) => { Some($value) };
}
