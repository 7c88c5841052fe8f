//! Enums whose variants are written as fixed strings.

/// Declares an enum with a string for each variant, and implements `Display` and `FromStr` for it.
/// The variants are ordered as declared.
#[macro_export]
macro_rules! string_enum {
    (
        $(#[doc = $about:literal])+
        pub enum $Name:ident {
            $( $(#[doc = $doc:literal])* $Word:ident = $text:literal, )*
        }
    ) => {
        $(#[doc = $about])+
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
        pub enum $Name {
            $(
                $(#[doc = $doc])*
                #[doc = concat!("\n\nWritten as `", $text, "`.")]
                $Word,
            )*
        }

        impl $Name {
            /// All values, in declaration order.
            pub const ALL: &'static [$Name] = &[$( $Name::$Word ),*];

            /// Returns the string of this variant.
            pub fn as_str(self) -> &'static str {
                match self { $( $Name::$Word => $text, )* }
            }
        }

        impl std::fmt::Display for $Name {
            fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
                f.write_str(self.as_str())
            }
        }

        impl std::str::FromStr for $Name {
            type Err = ();

            fn from_str(text: &str) -> Result<Self, ()> {
                Self::ALL.iter().copied().find(|word| word.as_str() == text).ok_or(())
            }
        }
    };
}
