//! Parses SCRAM credentials exported by other servers.
//!
//! | Format | Source |
//! |---|---|
//! | `SCRAM-SHA-256$ITERATIONS:SALT$STOREDKEY:SERVERKEY` | RFC 5803 section 2: LDAP directories and databases |
//! | `==MULTI_SCRAM==,ITERATIONS,===SHA1===SALT\|STOREDKEY\|SERVERKEY,==SHA256==...` | MongooseIM |
//! | `==SCRAM==,STOREDKEY,SERVERKEY,SALT,ITERATIONS` | MongooseIM up to 3.6, for SHA-1 |
//! | four columns in Base64 | ejabberd |
//! | four columns, with hexadecimal keys and an unencoded salt | Prosody |

use std::ops::RangeInclusive;

use base64::Engine;
use base64::engine::general_purpose::STANDARD as BASE64;
use xmpp_core::sasl::{MIN_ITERATIONS, ScramHash, ScramSecret};

/// The accepted PBKDF2 iteration counts. MongooseIM's chart sets only 64. The maximum is that of
/// `auth.scram_iterations`, because the server computes all iterations for each PLAIN login.
const ITERATIONS: RangeInclusive<u32> = 1..=10_000_000;
const SALT_MAX_BYTES: usize = 1024;

/// The reason why credentials are unusable. The error never contains the credentials.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum CredentialsError {
    /// The format is unknown or the data is malformed.
    #[error(
        "the SCRAM credentials are malformed or in an unknown format; expected \
         SCRAM-SHA-256$ROUNDS:SALT$STOREDKEY:SERVERKEY"
    )]
    Malformed,
    /// The iteration count is zero or too high to verify.
    #[error(
        "the SCRAM iteration count must be between {} and {}",
        ITERATIONS.start(),
        ITERATIONS.end()
    )]
    Iterations,
    /// None of the credentials uses a hash function that this server supports.
    #[error("the SCRAM credentials must use SHA-1, SHA-256 or SHA-512")]
    UnsupportedHash,
}

/// Parses the credentials in one cell. Multiple credentials are separated by white space.
pub fn parse(text: &str) -> Result<Vec<ScramSecret>, CredentialsError> {
    let secrets = match (
        text.strip_prefix("==MULTI_SCRAM==,"),
        text.strip_prefix("==SCRAM==,"),
    ) {
        (Some(text), _) => multi_scram(text)?,
        (_, Some(text)) => vec![scram(text)?],
        (None, None) => text
            .split_whitespace()
            .map(rfc_5803)
            .collect::<Result<Vec<_>, _>>()?,
    };
    // Credentials for unsupported hashes, such as SHA-224 and SHA-384, are ignored.
    let mut secrets: Vec<ScramSecret> = secrets.into_iter().flatten().collect();
    secrets.sort_by_key(|secret| secret.hash);
    secrets.dedup_by_key(|secret| secret.hash);
    if secrets.is_empty() {
        Err(CredentialsError::UnsupportedHash)
    } else {
        Ok(secrets)
    }
}

/// Returns whether a credential has fewer iterations than RFC 5802 section 5.1 recommends. The next
/// PLAIN login strengthens it.
pub fn is_weak(secret: &ScramSecret) -> bool {
    secret.iterations < MIN_ITERATIONS
}

/// Combines the columns StoredKey, ServerKey, salt and iteration count into the RFC 5803 format.
/// Input in an unknown format yields a string that `parse` rejects.
pub fn join_columns([stored_key, server_key, salt, rounds]: [&str; 4]) -> String {
    // ejabberd prefixes the key with the hash name, as in `sha256:...`, except for SHA-1.
    let stored_key = stored_key.rsplit(':').next().unwrap_or_default();
    let (stored_key, server_key, salt) = match (hex::decode(stored_key), hex::decode(server_key)) {
        (Ok(stored_key), Ok(server_key)) => (
            BASE64.encode(stored_key),
            BASE64.encode(server_key),
            BASE64.encode(salt),
        ),
        _ => (
            stored_key.to_owned(),
            server_key.to_owned(),
            salt.to_owned(),
        ),
    };
    let bytes = BASE64.decode(&stored_key).map_or(0, |key| key.len());
    let hash = ScramHash::ALL
        .into_iter()
        .find(|hash| hash.output_bytes() == bytes)
        .map_or("?", ScramHash::name);
    format!("SCRAM-{hash}${rounds}:{salt}${stored_key}:{server_key}")
}

fn rfc_5803(text: &str) -> Result<Option<ScramSecret>, CredentialsError> {
    let mut parts = text.split(['$', ':']);
    let (Some(mechanism), Some(rounds), Some(salt), Some(stored_key), Some(server_key), None) = (
        parts.next(),
        parts.next(),
        parts.next(),
        parts.next(),
        parts.next(),
        parts.next(),
    ) else {
        return Err(CredentialsError::Malformed);
    };
    secret(
        mechanism
            .strip_prefix("SCRAM-")
            .ok_or(CredentialsError::Malformed)?,
        rounds,
        [salt, stored_key, server_key],
    )
}

fn multi_scram(text: &str) -> Result<Vec<Option<ScramSecret>>, CredentialsError> {
    let (rounds, all) = text.split_once(',').ok_or(CredentialsError::Malformed)?;
    let one = |text: &str| {
        let (hash, keys) = text
            .trim_start()
            .trim_start_matches('=')
            .split_once("==")
            .ok_or(CredentialsError::Malformed)?;
        let mut parts = keys.trim_start_matches('=').split('|');
        let hash = hash.replacen("SHA", "SHA-", 1);
        match (parts.next(), parts.next(), parts.next(), parts.next()) {
            (Some(salt), Some(stored_key), Some(server_key), None) => {
                secret(&hash, rounds, [salt, stored_key, server_key])
            }
            _ => Err(CredentialsError::Malformed),
        }
    };
    all.split(',').map(one).collect()
}

fn scram(text: &str) -> Result<Option<ScramSecret>, CredentialsError> {
    let parts: Vec<&str> = text.split(',').collect();
    match parts.as_slice() {
        [stored_key, server_key, salt, rounds] => secret(
            ScramHash::Sha1.name(),
            rounds,
            [salt, stored_key, server_key],
        ),
        _ => Err(CredentialsError::Malformed),
    }
}

/// Decodes one credential. Returns `None` for an unsupported hash function.
fn secret(
    hash: &str,
    rounds: &str,
    parts: [&str; 3],
) -> Result<Option<ScramSecret>, CredentialsError> {
    let iterations: u32 = rounds
        .trim()
        .parse()
        .map_err(|_| CredentialsError::Malformed)?;
    if !ITERATIONS.contains(&iterations) {
        return Err(CredentialsError::Iterations);
    }
    let Some(hash) = ScramHash::from_name(hash) else {
        return if hash.starts_with("SHA") {
            Ok(None)
        } else {
            Err(CredentialsError::Malformed)
        };
    };
    let [salt, stored_key, server_key] =
        parts.map(|part| BASE64.decode(part.trim()).unwrap_or_default());
    let is_complete = (1..=SALT_MAX_BYTES).contains(&salt.len())
        && stored_key.len() == hash.output_bytes()
        && server_key.len() == hash.output_bytes();
    let secret = ScramSecret {
        hash,
        salt,
        iterations,
        stored_key,
        server_key,
        saslprep: None,
    };
    if is_complete {
        Ok(Some(secret))
    } else {
        Err(CredentialsError::Malformed)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The credentials for the password "pencil" from the example in RFC 7677 section 3.
    const RFC_7677: &str = "SCRAM-SHA-256$4096:W22ZaJ0SNY7soEsUEjb6gQ==$\
                            WG5d8oPm3OtcPnkdi4Uo7BkeZkBFzpcXkuLmtbsT4qY=:wfPLwcE6nTWhTAmQ7tl2KeoiWGPlZqQxSrmfPwDl2dU=";
    /// The same for RFC 5802 section 5.
    const RFC_5802: &str = "SCRAM-SHA-1$4096:QSXCR+Q6sek8bf92$\
                            6dlGYMOdZcOPutkcNY8U2g7vK9Y=:D+CSWLOshSulAsxiupA+qs2/fTE=";
    /// The example from MongooseIM's documentation, without its SHA-224 part. The password is
    /// "padthai".
    const MONGOOSE: &str = "==MULTI_SCRAM==,4096,\
        ===SHA1===QClQsw/sfPEnwj4AEp6E1w==|ys1104hRhqMoRputBY5sLHKXoSw=|EJvxXWM42tO7BgW21lNZyBc1dD0=,\
        ==SHA256==M7BYKSo04XbzBr4C7b056g==|A779MC05nSGQln5no0hKTGHFSaQ7oguKBZgORW3s+es=|\
        XhtGFf6NDWsnVSCO4xkzPD3qc046fPL0pATZi7RmaWo=,\
        ==SHA384==Ryu0fA29gbwgqFOBk5Mczw==|k3QwC0Lb1y1/V/31byC5KML5t3mH4JTPjFyeAz7lV2l4SPfzi3JHvLEdoNB5K/VY|\
        kR+LMI/E0QBG3oF405/MTAT6NAlCOfPrFOaWH3WBVGM0Viu9Brk6kGwVwXjSP8v0,\
        ==SHA512==SLNuVNcWiNBmnYZNIdj+zg==|\
        3ey3gzSsmbxcLnoc1VKCR/739uKX6uuPCyAzn6x8o87ibcjOdUaU8qhL5X4MUI9UPTt667GagNpVTmAWTFNsjA==|\
        jUUDbuQ9ae4UnAWS6RV6W4yifX3La3ESjfZjGol+TBROIb/ihR8UawPHrSHkp4yyDJXtRhR9RlHCHy4bcCm1Yg==";
    /// The example of MongooseIM's older format. The password is "misio".
    const MONGOOSE_3_6: &str = "==SCRAM==,tmi5IE+9pceRV/jkPLFHEaVY33c=,MiWNa8T3dniVDwmh77ufJ41fpAQ=,inKXODlSY5y5SCsLxibi0w==,4096";
    /// Credentials for "pencil", generated with Python's `hashlib` following the source code of
    /// ejabberd and Prosody.
    const EJABBERD: [[&str; 4]; 2] = [
        [
            "VDlbg2hiPs7Sz96xRXoDeVxwMPk=",
            "4q9hLjotvo0hqzEIvTJY/oC5Boo=",
            "AAECAwQFBgcICQoLDA0ODw==",
            "4096",
        ],
        [
            "sha256:zHCdol2044/ZyWzPLi7oxApCkamKw9Z+E4U/QApd/5Y=",
            "dd5peBOitVnLNFu7VmwP+HiDaaw4OUCv396eVCWhYiE=",
            "AAECAwQFBgcICQoLDA0ODw==",
            "4096",
        ],
    ];
    const PROSODY: [&str; 4] = [
        "617a84613d5010a0d4f1a87d7b2552ca2cafb1ed",
        "3ff0a07ce69ce27fd025983f84305c2fb4755e7d",
        "3b241101-e2bb-4255-8caf-4136c566a962",
        "4096",
    ];

    fn hashes_of(text: &str, password: &str) -> Vec<ScramHash> {
        let secrets = parse(text).expect("keys");
        for secret in &secrets {
            assert!(secret.verify_password(password), "{secret:?}");
            assert!(!secret.verify_password("another"), "{secret:?}");
        }
        secrets.into_iter().map(|secret| secret.hash).collect()
    }

    #[test]
    fn imported_credentials_verify_their_passwords() {
        use ScramHash::*;
        assert_eq!(hashes_of(RFC_7677, "pencil"), [Sha256]);
        assert_eq!(
            hashes_of(&format!("{RFC_7677}  {RFC_5802} {RFC_5802}"), "pencil"),
            [Sha1, Sha256]
        );
        assert_eq!(hashes_of(MONGOOSE, "padthai"), [Sha1, Sha256, Sha512]);
        assert_eq!(hashes_of(MONGOOSE_3_6, "misio"), [Sha1]);
        assert_eq!(hashes_of(&join_columns(EJABBERD[0]), "pencil"), [Sha1]);
        assert_eq!(hashes_of(&join_columns(EJABBERD[1]), "pencil"), [Sha256]);
        assert_eq!(hashes_of(&join_columns(PROSODY), "pencil"), [Sha1]);
    }

    #[test]
    fn invalid_credentials_are_rejected_without_echoing_them() {
        let sha_224 = "==MULTI_SCRAM==,4096,==SHA224==dk0ImXFVPoUfqD5FveV7YA==|G0ibQw==|EvE2Eg==";
        let prosody = |at: usize, text| {
            let mut columns = PROSODY;
            columns[at] = text;
            join_columns(columns)
        };
        for (text, error) in [
            ("hunter2".to_owned(), CredentialsError::Malformed),
            (RFC_7677.replace("WG5d", "WG"), CredentialsError::Malformed),
            (
                RFC_7677.replace("SHA-256", "SHA-1"),
                CredentialsError::Malformed,
            ),
            (RFC_7677.replace("SCRAM-", ""), CredentialsError::Malformed),
            (
                RFC_7677.replace(":W22ZaJ0SNY7soEsUEjb6gQ==", ":"),
                CredentialsError::Malformed,
            ),
            (format!("{RFC_7677}:x"), CredentialsError::Malformed),
            (
                RFC_7677.replace("4096", "many"),
                CredentialsError::Malformed,
            ),
            (RFC_7677.replace("4096", "0"), CredentialsError::Iterations),
            (
                RFC_7677.replace("4096", "4000000000"),
                CredentialsError::Iterations,
            ),
            (sha_224.to_owned(), CredentialsError::UnsupportedHash),
            (prosody(0, "617a"), CredentialsError::Malformed),
            (prosody(1, ""), CredentialsError::Malformed),
            (prosody(2, ""), CredentialsError::Malformed),
            (prosody(3, ""), CredentialsError::Malformed),
        ] {
            assert_eq!(parse(&text).map(|_| ()), Err(error), "{text}");
            assert!(!error.to_string().contains("hunter2"));
        }
    }
}
