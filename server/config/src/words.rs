//! Enums whose variants are written as strings in the configuration.

use std::fmt::Display;
use std::str::FromStr;

#[doc(hidden)]
pub use meerkat_base::string_enum;

/// An enum declared with `words!`.
pub trait Word: Copy + Display + FromStr {
    /// The strings of all variants, in declaration order.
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
