//! Tests of whole conversions, from text to validated settings.

mod defaults;
mod dialects;
mod domains;
mod ejabberd;
mod features;
mod implied;
mod lua;
mod malformed;
mod mongooseim;
mod names;
mod notes;
mod privacy;
mod prosody;
mod unread;

use std::path::Path;

use toml::{Table, Value};

use crate::{Conversion, ConvertError, Format, Note, Options};

fn convert(text: &str) -> Result<Conversion, ConvertError> {
    Format::detect(text).expect("a known format").convert(
        text,
        Path::new("/nonexistent/old"),
        &Options::default(),
    )
}

/// Converts the first of several files in one directory. A file named `env` has the environment.
fn convert_files(files: &[(&str, &str)]) -> Result<Conversion, ConvertError> {
    let directory = tempfile::tempdir().unwrap();
    for (name, text) in files {
        let file = directory.path().join(name);
        std::fs::create_dir_all(file.parent().unwrap()).unwrap();
        std::fs::write(file, text).unwrap();
    }
    let mut options = Options::default();
    if files.iter().any(|(name, _)| *name == "env") {
        options.environment.read(&directory.path().join("env"))?;
    }
    let (name, text) = files[0];
    Format::detect(text)
        .unwrap()
        .convert(text, &directory.path().join(name), &options)
}

#[track_caller]
fn assert_refused(text: &str, expected: &str) {
    let error = convert(text).unwrap_err().to_string();
    assert!(error.contains(expected), "expected {expected} in: {error}");
}

/// Converts `base` with each addition, and checks the settings of the result.
#[track_caller]
fn assert_each_sets(base: &str, cases: &[(&str, &str)]) {
    for (more, expected) in cases {
        convert(&format!("{base}{more}"))
            .unwrap()
            .assert_sets(expected);
    }
}

/// Converts `base` with each addition, and checks that a note asks for attention.
#[track_caller]
fn assert_each_warns(base: &str, cases: &[(&str, &str)]) {
    for (more, expected) in cases {
        let mut result = convert(&format!("{base}{more}")).unwrap();
        result.notes.retain(Note::needs_attention);
        result.assert_notes(expected);
    }
}

impl Conversion {
    /// Checks that the result has at least these settings. Lists must be complete.
    #[track_caller]
    fn assert_sets(&self, expected: &str) {
        let parse = |text: &str| Value::Table(text.parse::<Table>().unwrap());
        for line in expected.lines() {
            assert!(
                includes(&parse(&self.toml), &parse(line)),
                "expected {line} in:\n{}",
                self.toml
            );
        }
    }

    #[track_caller]
    fn assert_notes(&self, expected: &str) {
        let is_noted = self
            .notes
            .iter()
            .any(|note| note.to_string().contains(expected));
        assert!(is_noted, "expected {expected} in:\n{}", self.toml);
    }
}

fn includes(actual: &Value, expected: &Value) -> bool {
    match (actual, expected) {
        (_, Value::Table(expected)) => expected.iter().all(|(key, expected)| {
            actual
                .get(key)
                .is_some_and(|actual| includes(actual, expected))
        }),
        (Value::Array(actual), Value::Array(expected)) => {
            actual.len() == expected.len()
                && actual
                    .iter()
                    .zip(expected)
                    .all(|(one, other)| includes(one, other))
        }
        _ => actual == expected,
    }
}
