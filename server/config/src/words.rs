//! Enums whose values are words, for people to write and to read.

use std::fmt::Display;
use std::str::FromStr;

#[doc(hidden)]
pub use meerkat_base::string_enum;

/// An enum that `words!` declared.
pub trait Word: Copy + Display + FromStr {
    /// All words, in the order in which they are declared.
    const WORDS: &'static [&'static str];
}

/// Declares an enum that can be the value of a configuration key.
#[macro_export]
macro_rules! words {
    (
        $(#[doc = $about:literal])+
        pub enum $Name:ident {
            $( $(#[doc = $doc:literal])* $Word:ident = $text:literal, )*
        }
    ) => {
        $crate::words::string_enum! {
            $(#[doc = $about])+
            pub enum $Name {
                $( $(#[doc = $doc])* $Word = $text, )*
            }
        }

        impl $crate::words::Word for $Name {
            const WORDS: &'static [&'static str] = &[$( $text ),*];
        }
    };
}
