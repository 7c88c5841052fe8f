//! The two forms of a password that clients derive keys from.
//!
//! RFC 5802 section 2.2 has a password prepared by SASLprep, and some clients do so; others take what was typed, which is
//! what OpaqueString (RFC 8265 section 4.2) makes of it. They differ where a character has a compatibility form: `²`, `µ`,
//! `´`, `™`, fullwidth letters.

use stringprep::tables::{commonly_mapped_to_nothing, non_ascii_space_character};
use unicode_normalization::UnicodeNormalization;

use crate::jid::prepare_password;

/// The password has a character that OpaqueString excludes, or none at all (RFC 8265 section 4.2).
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct BadPassword;

/// A password as keys are derived from it. It is never printed.
#[derive(Clone, PartialEq, Eq)]
pub struct PreparedPassword {
    opaque: String,
    /// Only where it is another text, which is seldom.
    saslprep: Option<String>,
}

impl PreparedPassword {
    pub fn new(password: &str) -> Result<PreparedPassword, BadPassword> {
        let opaque = prepare_password(password).map_err(|_| BadPassword)?;
        let saslprep = (!password.is_ascii()).then(|| saslprep(password));
        let saslprep = saslprep.filter(|text| !text.is_empty() && *text != opaque);
        Ok(PreparedPassword { opaque, saslprep })
    }

    /// By OpaqueString.
    pub fn opaque(&self) -> &str {
        &self.opaque
    }

    /// By SASLprep, where that makes another text of it.
    pub fn saslprep(&self) -> Option<&str> {
        self.saslprep.as_deref()
    }
}

impl std::fmt::Debug for PreparedPassword {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("PreparedPassword(..)")
    }
}

/// The mappings and the normalization of SASLprep (RFC 4013 sections 2.1 and 2.2), without its prohibitions. A client that
/// obeys those cannot log in with such a password at all; most leave some of them out, and so emoji, which Unicode 3.2 does
/// not know, come here as they are.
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
        let prepared = PreparedPassword::new(password).expect("a fair password");
        (
            prepared.opaque().to_owned(),
            prepared.saslprep().map(str::to_owned),
        )
    }

    /// Those of RFC 4013 section 3 that give a text.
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

    /// The second column is what slixmpp's SASLprep makes of the first.
    #[test]
    fn characters_with_a_compatibility_form_have_two() {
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
    fn others_have_one() {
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
    fn what_opaque_string_excludes_is_no_password() {
        for bad in ["", "a\u{7}b", "a\0"] {
            assert_eq!(PreparedPassword::new(bad), Err(BadPassword), "{bad:?}");
        }
    }

    #[test]
    fn it_is_not_printed() {
        assert_eq!(
            format!("{:?}", PreparedPassword::new("m²")),
            "Ok(PreparedPassword(..))"
        );
    }
}
