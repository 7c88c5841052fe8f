use std::assert_matches;
use std::path::Path;

use proptest::prelude::*;
use proptest::sample::{Index, select};
use proptest::test_runner::RngSeed;

use super::{assert_refused, convert, convert_files, ejabberd, mongooseim, prosody};
use crate::draft::Draft;
use crate::{ConvertError, Format, Options, read_text};

const SAMPLES: [&str; 3] = [mongooseim::BASE, ejabberd::BASE, prosody::BASE];

#[test]
fn own_configuration_is_not_foreign() {
    for text in [
        "",
        "# default_server_domain = 'a'",
        "[general]\nhosts: a",
        &convert(prosody::BASE).unwrap().toml,
    ] {
        assert_eq!(Format::detect(text), None, "{text}");
    }
}

#[test]
fn windows_encodings_give_the_same_result() {
    let file = tempfile::NamedTempFile::new().unwrap();
    for sample in SAMPLES {
        let text = format!("\u{feff}{}", sample.replace('\n', "\r\n"));
        for bytes in [
            text.encode_utf16().flat_map(u16::to_le_bytes).collect(),
            text.into_bytes(),
        ] {
            std::fs::write(&file, bytes).unwrap();
            assert_eq!(
                convert(&read_text(file.path()).unwrap()).unwrap().toml,
                convert(sample).unwrap().toml
            );
        }
    }
}

#[test]
fn carriage_returns_end_lines() {
    for (comment, sample) in [("--", prosody::BASE), ("#", ejabberd::BASE)] {
        let text = format!("{comment} The first line.\n{sample}");
        assert_eq!(
            convert(&text.replace('\n', "\r")).unwrap().toml,
            convert(&text).unwrap().toml
        );
    }
}

#[test]
fn expansion_is_bounded() {
    let aliases: Vec<_> = (0..25)
        .map(|n| format!("x: &a{} [*a{n}, *a{n}]", n + 1))
        .collect();
    assert_refused(
        &format!("hosts: &a0 a\n{}", aliases.join("\n")),
        "too large",
    );
    assert_refused(
        &format!("VirtualHost 'a' x = 'a' {}", "x = x .. x ".repeat(64)),
        "too large",
    );
    let loops = "for _ in ipairs(t) do ".repeat(9) + &"end ".repeat(9);
    assert_refused(
        &format!("VirtualHost 'a' t = {{1, 2, 3, 4, 5, 6, 7, 8, 9}} {loops}"),
        "too large",
    );
    assert_refused("VirtualHost 'a' t = {} t.t = t", "too deeply");
    assert_refused(
        &format!("VirtualHost 'a' {}", "do ".repeat(10_000)),
        "too deeply",
    );
    assert_refused("hosts: A\ndefine_macro: {A: [A]}", "too deeply");
    for opening in ["{", "(", "- ", "f(", "2^"] {
        assert_refused(
            &format!("modules_enabled = {}", opening.repeat(10_000)),
            "too deeply",
        );
    }
    for text in ["Include 'self'", "include_config_file: self"] {
        assert_matches!(
            convert_files(&[("self", text)]),
            Err(ConvertError::TooDeep(_))
        );
    }
}

proptest! {
    #![proptest_config(ProptestConfig {
        rng_seed: RngSeed::Fixed(1),
        cases: 96,
        failure_persistence: None,
        ..ProptestConfig::default()
    })]

    #[test]
    fn damaged_file_gives_an_error_or_a_valid_result(
        sample in select(SAMPLES.to_vec()),
        start: Index,
        removed in 0..6_usize,
        inserted in "[ -~\né]{0,3}",
    ) {
        let start = start.index(sample.len() - removed);
        let text = [&sample[..start], &inserted, &sample[start + removed..]].concat();
        let file = Path::new("/nonexistent/old");
        if let Ok(result) = Format::detect(sample).unwrap().convert(&text, file, &Options::default()) {
            prop_assert!(Draft::is_supported(&result.toml));
        }
    }
}
