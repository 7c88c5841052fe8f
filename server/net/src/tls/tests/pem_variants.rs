//! PEM files as people assemble them: each gives the result of the clean file, or an error that
//! names the cause.

use super::super::TrustedCas;
use super::super::pem::{self, PemContent};
use super::*;

fn variants(first: &str, second: &str) -> Vec<(&'static str, Vec<u8>)> {
    let clean = format!("{first}{second}");
    let utf16 = |text: &str, bytes: fn(u16) -> [u8; 2]| -> Vec<u8> {
        format!("\u{feff}{text}")
            .encode_utf16()
            .flat_map(bytes)
            .collect()
    };
    let each_line = |before: &str, after: &str| -> Vec<u8> {
        clean
            .lines()
            .flat_map(|line| format!("{before}{line}{after}").into_bytes())
            .collect()
    };
    vec![
        ("no final newline", format!("{}{}", first.trim_end(), second.trim_end()).into()),
        ("CRLF", each_line("", "\r\n")),
        ("CR", each_line("", "\r")),
        ("indented", each_line("  \t", "\n")),
        ("no-break spaces", each_line("\u{a0}", " \n\n")),
        ("one line", each_line("", " ")),
        ("escaped newlines", each_line("", "\\n")),
        ("escaped newlines after a comment", [b"# Issuer: a\\n".to_vec(), each_line("", "\\n")].concat()),
        ("two byte order marks", format!("\u{feff}{first}\u{feff}{second}").into()),
        ("UTF-16", utf16(&clean, u16::to_be_bytes)),
        ("UTF-16, then ASCII", [utf16(first, u16::to_le_bytes), second.into()].concat()),
        ("ASCII, then UTF-16", [first.into(), utf16(second, u16::to_le_bytes)].concat()),
        (
            "quoted markers",
            format!("# From -----BEGIN CERTIFICATE----- to -----END CERTIFICATE-----\n{first}subject=CN=FRONT-END CA\n{second}").into(),
        ),
        (
            "comments",
            [b"# M\xfcnchen\n".as_slice(), first.as_bytes(), b"subject=CN = a\n", second.as_bytes()].concat(),
        ),
    ]
}

#[test]
fn every_variant_is_read_as_the_clean_file() {
    let bench = Fixture::new();
    let (leaf, key) = bench.sign(&["montague.example"], &rcgen::PKCS_ECDSA_P256_SHA256);
    let authority = bench.authority.pem();
    let pair = bench.write("p", &leaf, &key);
    let chain = [der_of(&pair.certificate), bench.authority.der().clone()];
    for ((name, chain_file), (_, key_file)) in variants(&leaf, &authority)
        .into_iter()
        .zip(variants(&leaf, &key))
    {
        fs::write(&pair.certificate, chain_file).unwrap();
        fs::write(&pair.key, key_file).unwrap();
        let tls = bench.start(vec![pair.clone()]);
        assert_eq!(
            tls.selector.load().identities[0].certificate.certified.cert,
            chain,
            "{name}"
        );
        let cas = TrustedCas::read(&pair.certificate).unwrap();
        assert_eq!(cas.links().count(), 2, "{name}");
        let clean = |file: &Path, content| pem::read_clean(file, content).unwrap();
        assert_eq!(
            clean(&pair.certificate, PemContent::Certificates),
            format!("{leaf}{authority}"),
            "{name}"
        );
        assert_eq!(clean(&pair.key, PemContent::PrivateKey), key, "{name}");
    }
}

#[test]
fn a_certificate_that_is_commented_out_is_not_trusted() {
    let kept = Fixture::new().authority;
    let removed = Fixture::new().authority.pem();
    for sign in ["#", "# ", "; ", "// "] {
        let removed = String::from_iter(removed.lines().map(|line| [sign, line, "\n"].concat()));
        let certificates =
            pem::certificates(format!("{removed}{}", kept.pem()).as_bytes()).unwrap();
        assert_eq!(certificates, [kept.der().clone()]);
    }
}

#[test]
fn a_damaged_certificate_is_an_error() {
    let authority = Fixture::new().authority;
    let good = authority.pem();
    let lines = good.lines().collect::<Vec<_>>();
    let without = |at: usize| [&lines[..at], &lines[at + 1..]].concat().join("\n");
    let incomplete = "a BEGIN or END line is missing or damaged";
    for (damaged, expected) in [
        (without(0), incomplete),
        (format!("#{good}"), incomplete),
        (without(2), "the one at position 2 has the wrong length"),
        (without(lines.len() - 1), incomplete),
        (good[..15].to_owned(), incomplete),
        (good.replace("-----", "—–"), incomplete),
        (good.replace(' ', "\u{a0}"), incomplete),
        (
            good.replace("END CERTIFICATE", "END PRIVATE KEY"),
            incomplete,
        ),
        (good.replace('\n', "\n> "), "a section contains '>'"),
        (
            good.replace("CERTIFICATE", "PKCS7"),
            "convert it with `openssl pkcs7 -print_certs`",
        ),
        (
            good.replace("CERTIFICATE", "TRUSTED CERTIFICATE"),
            "convert it with `openssl x509`",
        ),
    ] {
        for text in [
            format!("{good}{damaged}"),
            format!("{good}{damaged}\n{good}"),
        ] {
            let error = pem::certificates(text.as_bytes()).unwrap_err().to_string();
            assert!(error.contains(expected), "{error}: {text}");
        }
    }
    assert!(
        pem::certificates(authority.der())
            .unwrap_err()
            .to_string()
            .starts_with("is binary")
    );
}

#[test]
fn a_chain_in_the_wrong_order_is_not_blamed_on_the_key() {
    let bench = Fixture::new();
    let (leaf, key) = bench.sign(&["montague.example"], &rcgen::PKCS_ECDSA_P256_SHA256);
    let pair = bench.write("p", &format!("{}{leaf}", bench.authority.pem()), &key);
    let started = Tls::start(
        &settings(vec![pair]),
        &hosts(&["montague.example"]),
        bench.folder.path(),
        SECRET,
    );
    let error = started.map(|_| ()).unwrap_err()[0].to_string();
    assert!(
        error.contains("p.crt has the server's certificate at position 2; put it first"),
        "{error}"
    );
}
