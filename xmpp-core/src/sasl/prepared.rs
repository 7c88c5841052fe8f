//! The two forms of a password that clients derive keys from.
//!
//! RFC 5802 section 2.2 requires SASLprep, and some clients apply it. Others use the password as
//! typed, which matches OpaqueString (RFC 8265 section 4.2). The forms differ if a character has a
//! compatibility form: `²`, `µ`, `´`, `™`, fullwidth letters.

use stringprep::tables::{commonly_mapped_to_nothing, non_ascii_space_character};
use unicode_normalization::UnicodeNormalization;

use crate::jid::prepare_password;

/// The password is empty or contains a character that OpaqueString excludes (RFC 8265 section 4.2).
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct BadPassword;

/// A password normalised for key derivation. Its `Debug` output is redacted.
#[derive(Clone, PartialEq, Eq)]
pub struct PreparedPassword {
    opaque: String,
    /// Set only if it differs from `opaque`, which is rare.
    saslprep: Option<String>,
}

impl PreparedPassword {
    /// Validates a password and computes both forms.
    pub fn new(password: &str) -> Result<PreparedPassword, BadPassword> {
        let opaque = prepare_password(password).map_err(|_| BadPassword)?;
        let saslprep = (!password.is_ascii()).then(|| saslprep(password));
        let saslprep = saslprep.filter(|text| !text.is_empty() && *text != opaque);
        Ok(PreparedPassword { opaque, saslprep })
    }

    /// Returns the OpaqueString form.
    pub fn opaque(&self) -> &str {
        &self.opaque
    }

    /// Returns the SASLprep form, if it differs from the OpaqueString form.
    pub fn saslprep(&self) -> Option<&str> {
        self.saslprep.as_deref()
    }
}

impl std::fmt::Debug for PreparedPassword {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("PreparedPassword(..)")
    }
}

/// Applies the mappings and normalization of SASLprep (RFC 4013 sections 2.1 and 2.2), without its
/// prohibitions. A client that enforces those cannot log in with such a password at all. Most
/// clients omit some, so emoji, which are unassigned in Unicode 3.2, arrive unchanged.
fn saslprep(password: &str) -> String {
    let kept = password
        .chars()
        .filter(|character| !commonly_mapped_to_nothing(*character));
    kept.map(|character| {
        if non_ascii_space_character(character) {
            ' '
        } else {
            character
        }
    })
    .nfkc()
    .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn forms(password: &str) -> (String, Option<String>) {
        let prepared = PreparedPassword::new(password).expect("a valid password");
        (
            prepared.opaque().to_owned(),
            prepared.saslprep().map(str::to_owned),
        )
    }

    /// The examples of RFC 4013 section 3 that do not fail.
    #[test]
    fn the_examples_of_saslprep() {
        for (text, prepared) in [
            ("I\u{ad}X", "IX"),
            ("user", "user"),
            ("USER", "USER"),
            ("\u{aa}", "a"),
            ("\u{2168}", "IX"),
        ] {
            assert_eq!(saslprep(text), prepared, "{text:?}");
        }
    }

    /// The second column is the output of slixmpp's SASLprep.
    #[test]
    fn compatibility_characters_give_two_forms() {
        for (password, saslprep) in [
            ("m²", "m2"),
            ("10 µs", "10 \u{3bc}s"),
            ("´", " \u{301}"),
            ("Meerkat™", "MeerkatTM"),
            ("\u{ff21}\u{ff22}\u{ff43}", "ABc"),
            ("½ 😀", "1\u{2044}2 😀"),
        ] {
            assert_eq!(
                forms(password),
                (password.to_owned(), Some(saslprep.to_owned()))
            );
        }
    }

    #[test]
    fn other_passwords_have_one_form() {
        for (password, opaque) in [
            ("pencil", "pencil"),
            ("caf\u{e9} noir", "caf\u{e9} noir"),
            ("cafe\u{301}\u{a0}noir", "caf\u{e9} noir"),
            ("пароль", "пароль"),
            ("秘密 😀", "秘密 😀"),
        ] {
            assert_eq!(forms(password), (opaque.to_owned(), None));
        }
    }

    #[test]
    fn invalid_opaque_strings_are_rejected() {
        for bad in ["", "a\u{7}b", "a\0"] {
            assert_eq!(PreparedPassword::new(bad), Err(BadPassword), "{bad:?}");
        }
    }

    #[test]
    fn debug_output_is_redacted() {
        assert_eq!(
            format!("{:?}", PreparedPassword::new("m²")),
            "Ok(PreparedPassword(..))"
        );
    }
}
