//! Decrypts a private key with `sslpassword`. It supports OpenSSL's default format: PKCS #8 with
//! PBES2, PBKDF2 and AES in CBC mode (RFC 5958 section 3, RFC 8018 section 6.2). aws-lc-rs cannot read
//! that format, and `pkcs8` would add 14 crates to every build.

use std::num::NonZeroU32;

use aws_lc_rs::cipher::{self, DecryptionContext, PaddedBlockDecryptingKey, UnboundCipherKey};
use aws_lc_rs::pbkdf2;
use meerkat_net::tls::{CertificateErrorKind, pem};
use rustls::pki_types::PrivateKeyDer;
use x509_parser::asn1_rs::{Any, FromDer, Tag};

const PBES2: &str = "1.2.840.113549.1.5.13";
const PBKDF2: &str = "1.2.840.113549.1.5.12";
/// The key is decrypted for each connection, on the runtime's thread.
const MAX_ITERATIONS: u32 = 1_000_000;

struct EncryptedKey<'a> {
    hash: pbkdf2::Algorithm,
    iterations: NonZeroU32,
    salt: &'a [u8],
    cipher: (&'static cipher::Algorithm, usize),
    iv: [u8; 16],
    ciphertext: &'a [u8],
}

pub fn decrypt(
    text: &[u8],
    password: &str,
) -> Result<PrivateKeyDer<'static>, CertificateErrorKind> {
    let bad_key = |reason: &str| CertificateErrorKind::BadKey(reason.to_owned());
    let sections = pem::decode_all(text, "ENCRYPTED PRIVATE KEY")?;
    let key = sections.first().and_then(|der| EncryptedKey::parse(der));
    let key = key.ok_or_else(|| {
        bad_key(
            "its encryption is not supported; convert it with `openssl pkcs8 -topk8 -v2 aes256`",
        )
    })?;
    key.decrypt(password)
        .ok_or_else(|| bad_key("sslpassword is wrong"))
}

impl<'a> EncryptedKey<'a> {
    fn parse(der: &'a [u8]) -> Option<EncryptedKey<'a>> {
        let (_, whole) = Any::from_der(der).ok()?;
        let [scheme, ciphertext] = fields(&whole)?.try_into().ok()?;
        let (_, scheme) = algorithm(&scheme).filter(|(name, _)| name == PBES2)?;
        let [derivation, encryption] = fields(&scheme?)?.try_into().ok()?;
        let (_, derivation) = algorithm(&derivation).filter(|(name, _)| name == PBKDF2)?;
        let derivation = fields(&derivation?)?;
        let hash = derivation.last().filter(|last| last.tag() == Tag::Sequence);
        let hash = match hash
            .and_then(algorithm)
            .as_ref()
            .map(|(name, _)| name.as_str())
        {
            None | Some("1.2.840.113549.2.7") => pbkdf2::PBKDF2_HMAC_SHA1,
            Some("1.2.840.113549.2.9") => pbkdf2::PBKDF2_HMAC_SHA256,
            Some("1.2.840.113549.2.10") => pbkdf2::PBKDF2_HMAC_SHA384,
            Some("1.2.840.113549.2.11") => pbkdf2::PBKDF2_HMAC_SHA512,
            Some(_) => return None,
        };
        let (cipher, iv) = algorithm(&encryption)?;
        let cipher = match cipher.as_str() {
            "2.16.840.1.101.3.4.1.2" => (&cipher::AES_128, 16),
            "2.16.840.1.101.3.4.1.22" => (&cipher::AES_192, 24),
            "2.16.840.1.101.3.4.1.42" => (&cipher::AES_256, 32),
            _ => return None,
        };
        let iterations = derivation.get(1)?.as_u32().ok();
        Some(EncryptedKey {
            hash,
            iterations: NonZeroU32::new(iterations.filter(|count| *count <= MAX_ITERATIONS)?)?,
            salt: derivation.first()?.data,
            cipher,
            iv: iv?.data.try_into().ok()?,
            ciphertext: ciphertext.data,
        })
    }

    fn decrypt(&self, password: &str) -> Option<PrivateKeyDer<'static>> {
        let (cipher, key_bytes) = self.cipher;
        let mut key = vec![0; key_bytes];
        pbkdf2::derive(
            self.hash,
            self.iterations,
            self.salt,
            password.as_bytes(),
            &mut key,
        );
        let key = UnboundCipherKey::new(cipher, &key).ok()?;
        let key = PaddedBlockDecryptingKey::cbc_pkcs7(key).ok()?;
        let mut buffer = self.ciphertext.to_vec();
        let context = DecryptionContext::Iv128(self.iv.into());
        let plaintext = key.decrypt(&mut buffer, context).ok()?;
        PrivateKeyDer::try_from(plaintext.to_vec()).ok()
    }
}

/// Returns the object identifier and the parameters of an `AlgorithmIdentifier`.
fn algorithm<'a>(identifier: &Any<'a>) -> Option<(String, Option<Any<'a>>)> {
    let mut fields = fields(identifier)?.into_iter();
    Some((fields.next()?.as_oid().ok()?.to_id_string(), fields.next()))
}

fn fields<'a>(sequence: &Any<'a>) -> Option<Vec<Any<'a>>> {
    let mut fields = Vec::new();
    let mut rest = sequence.data;
    while !rest.is_empty() {
        let (after, field) = Any::from_der(rest).ok()?;
        fields.push(field);
        rest = after;
    }
    Some(fields)
}
