//! The reader of all PEM files (RFC 7468), which people often assemble by hand.
//!
//! A damaged section is an error, and is never skipped. Libraries that parse PEM themselves get the
//! output of [`read_clean`].

use std::fs::File;
use std::io::Read;
use std::path::Path;

use base64::DecodeError::InvalidByte;
use pem::{EncodeConfig, LineEnding, Pem, PemError};
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use x509_parser::asn1_rs::{Any, FromDer};

use super::error::CertificateErrorKind;

/// Far more than a bundle of all public CAs.
const BUNDLE_MAX_BYTES: u64 = 16 << 20;
/// The starts of the lines that the parser does not get. It would trust a CA that is commented out.
/// The last two are the headers of a key with legacy encryption (RFC 1421 section 4.6.1).
const IGNORED_LINES: [&str; 6] = ["#", ";", "// ", "//-", "Proc-Type:", "DEK-Info:"];
const INCOMPLETE: &str = "a BEGIN or END line is missing or damaged; is the file cut off?";

/// The content that a caller needs from a file. Sections of other kinds are ignored, so one file
/// can hold a chain and its key.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PemContent {
    /// All certificates.
    Certificates,
    /// The first private key.
    PrivateKey,
}

/// Reads the certificates of a file, in order. Fails if there are none.
pub fn read_certificates(
    file: &Path,
) -> Result<Vec<CertificateDer<'static>>, CertificateErrorKind> {
    certificates(&read_bundle(file)?)
}

/// Reads the selected content of a file, and returns it as strict PEM that any parser accepts.
pub fn read_clean(file: &Path, content: PemContent) -> Result<String, CertificateErrorKind> {
    clean(&read_bundle(file)?, content)
}

/// Reads a file that may be as large as a bundle of CAs.
pub fn read_bundle(file: &Path) -> Result<Vec<u8>, CertificateErrorKind> {
    read(file, BUNDLE_MAX_BYTES)
}

/// Returns the DER of each section with this label.
pub fn decode_all(pem: &[u8], label: &str) -> Result<Vec<Vec<u8>>, CertificateErrorKind> {
    let sections = sections(&ascii_text(pem))?.into_iter();
    let wanted = sections.filter(|it| it.tag().trim() == label);
    Ok(wanted.map(Pem::into_contents).collect())
}

/// Parses the certificates of a PEM text, in order. Fails if there are none.
pub fn certificates(pem: &[u8]) -> Result<Vec<CertificateDer<'static>>, CertificateErrorKind> {
    let unsupported = |label, converter| CertificateErrorKind::Unsupported { label, converter };
    let mut certificates = Vec::new();
    for section in sections(&ascii_text(pem))? {
        match section.tag().trim() {
            "CERTIFICATE" | "X509 CERTIFICATE" => {}
            // Its trust settings can mark the certificate as distrusted, so they cannot just be cut
            // off.
            "TRUSTED CERTIFICATE" => {
                return Err(unsupported("TRUSTED CERTIFICATE", "openssl x509"));
            }
            "PKCS7" => return Err(unsupported("PKCS7", "openssl pkcs7 -print_certs")),
            _ => continue,
        }
        // A lost or repeated line is still valid base64.
        if !Any::from_der(section.contents()).is_ok_and(|(rest, _)| rest.is_empty()) {
            return Err(CertificateErrorKind::BadCertificate(format!(
                "the one at position {} has the wrong length; is a line missing?",
                certificates.len() + 1
            )));
        }
        certificates.push(section.into_contents().into());
    }
    if certificates.is_empty() {
        return Err(binary_or(pem, CertificateErrorKind::NoCertificate));
    }
    Ok(certificates)
}

/// Parses the first private key of a PEM text.
pub fn private_key(pem: &[u8]) -> Result<PrivateKeyDer<'static>, CertificateErrorKind> {
    let text = ascii_text(pem);
    let key = (sections(&text)?.into_iter())
        .find(|it| it.tag().ends_with("PRIVATE KEY"))
        .ok_or_else(|| binary_or(pem, CertificateErrorKind::NoKey))?;
    let der = key.contents().to_vec();
    let section = text.split("PRIVATE KEY-----").nth(1).unwrap_or(&text);
    match key.tag().trim() {
        "ENCRYPTED PRIVATE KEY" => Err(CertificateErrorKind::EncryptedKey),
        _ if section.contains("4,ENCRYPTED") => Err(CertificateErrorKind::EncryptedKey),
        "PRIVATE KEY" => Ok(PrivateKeyDer::Pkcs8(der.into())),
        "RSA PRIVATE KEY" => Ok(PrivateKeyDer::Pkcs1(der.into())),
        "EC PRIVATE KEY" => Ok(PrivateKeyDer::Sec1(der.into())),
        label => Err(CertificateErrorKind::BadKey(format!(
            "its type {label} is not supported"
        ))),
    }
}

/// Returns the selected content of a PEM text, in the strict format of RFC 7468 section 3.
pub fn clean(pem: &[u8], content: PemContent) -> Result<String, CertificateErrorKind> {
    Ok(match content {
        PemContent::Certificates => encode_certificates(&certificates(pem)?),
        PemContent::PrivateKey => encode_key(&private_key(pem)?),
    })
}

/// Returns certificates as strict PEM.
pub fn encode_certificates(certificates: &[CertificateDer<'_>]) -> String {
    certificates
        .iter()
        .map(|der| encode("CERTIFICATE", der))
        .collect()
}

/// Returns a private key as strict PEM.
pub fn encode_key(key: &PrivateKeyDer<'_>) -> String {
    let label = match key {
        PrivateKeyDer::Pkcs1(_) => "RSA PRIVATE KEY",
        PrivateKeyDer::Sec1(_) => "EC PRIVATE KEY",
        _ => "PRIVATE KEY",
    };
    encode(label, key.secret_der())
}

pub(super) fn read(file: &Path, max_bytes: u64) -> Result<Vec<u8>, CertificateErrorKind> {
    let mut bytes = Vec::new();
    File::open(file)
        .and_then(|file| file.take(max_bytes + 1).read_to_end(&mut bytes))
        .map_err(CertificateErrorKind::Unreadable)?;
    if bytes.len() as u64 > max_bytes {
        Err(CertificateErrorKind::TooLarge(max_bytes))
    } else {
        Ok(bytes)
    }
}

/// PEM is ASCII. Dropping all other bytes removes byte order marks and the zeros of UTF-16. A decoder
/// would lose the certificates that were appended in another encoding, as PowerShell's `>>` does.
fn ascii_text(bytes: &[u8]) -> String {
    let ascii = bytes.iter().filter(|byte| matches!(byte, 1..=0x7f));
    ascii.map(|byte| char::from(*byte)).collect()
}

/// DER and PKCS #12 start with a SEQUENCE tag, and contain bytes that do not occur in text.
fn binary_or(bytes: &[u8], error: CertificateErrorKind) -> CertificateErrorKind {
    match bytes {
        [0x30, rest @ ..] if rest.contains(&0x02) => CertificateErrorKind::Binary,
        _ => error,
    }
}

fn sections(text: &str) -> Result<Vec<Pem>, CertificateErrorKind> {
    // The stored key of a domain is the text that the administrator sent, which may have escapes.
    let text = text.replace("\\n", "\n").replace("\\r", "\n");
    let is_read = |line: &&str| !IGNORED_LINES.iter().any(|it| line.starts_with(it));
    let lines = text.split(['\r', '\n']).map(str::trim).filter(is_read);
    let text = Vec::from_iter(lines.filter(|it| !it.is_empty())).join("\n");
    // The parser's own messages can quote a key.
    let problem = match pem::parse_many(&text) {
        Ok(sections) if are_all(&sections, &text) => return Ok(sections),
        // A section without an END line runs on into the next one.
        Err(PemError::InvalidData(InvalidByte(_, b'-' | b'='))) => INCOMPLETE.into(),
        Err(PemError::InvalidData(InvalidByte(_, byte))) => {
            format!("a section contains {:?}, which is not base64", byte as char)
        }
        Err(PemError::InvalidData(_)) => "a section has missing or extra characters".into(),
        _ => INCOMPLETE.into(),
    };
    Err(CertificateErrorKind::NotPem(problem))
}

/// The parser takes a section without an intact BEGIN or END line for text between sections.
fn are_all(sections: &[Pem], text: &str) -> bool {
    const LABELS: [&str; 3] = ["CERTIFICATE", "PRIVATE KEY", "CRL"];
    let is_needed = |text: &&str| LABELS.iter().any(|it| text.ends_with(it));
    let needed = sections.iter().map(|it| it.tag().trim()).filter(is_needed);
    let phrases = text.split(['-', '\n']).map(str::trim).filter(is_needed);
    let markers = phrases.filter(|it| it.starts_with("BEGIN ") || it.starts_with("END "));
    text.matches("-----BEGIN").count() == sections.len() && markers.count() == 2 * needed.count()
}

fn encode(label: &str, der: &[u8]) -> String {
    let config = EncodeConfig::new().set_line_ending(LineEnding::LF);
    pem::encode_config(&Pem::new(label, der), config)
}
