//! Secrets are parsed and compared exactly, but never displayed.

use std::path::Path;

use crate::read::ConfigReader;
use crate::schema::{Applies, Section, SettingView};
use crate::{Secret, Tables, source};

settings! {
    /// An example service.
    pub struct Service {
        /// The service's URL.
        restart url: Secret = Secret::new("redis://localhost");
        /// The service's key.
        now key: Option<Secret> = None;
    }
}

fn read(toml: &str) -> Service {
    let mut problems = Vec::new();
    let tree = source::parse_toml(toml, Path::new("m.toml"), &mut problems);
    let mut reader = ConfigReader::new(problems);
    let mut service = Service::default();
    reader.section(&mut service, &tree, "");
    assert_eq!(reader.problems, []);
    service
}

#[test]
fn secrets_are_masked_in_output() {
    let service = read("url = \"postgres://a:hunter2@b/c\"\nkey = \"hunter2\"\n");
    assert_eq!(service.url.reveal(), "postgres://a:hunter2@b/c");
    let settings = service.settings();
    let printed: Vec<String> = settings
        .iter()
        .filter_map(|setting| match setting.view() {
            SettingView::Value(value) => value.map(|value| value.masked),
            SettingView::Section(_) | SettingView::Sections { .. } => None,
        })
        .collect();
    assert_eq!(printed, ["\"postgres://a:***@b/c\"", "\"***\""]);
    assert!(!format!("{:?}", Tables(vec![service.clone()])).contains("hunter2"));
}

#[test]
fn changed_secret_is_reported_with_both_values_masked() {
    let old = read("key = \"hunter2\"\n");
    let new = read("key = \"hunter3\"\n");
    let changes = crate::changes::differences(&old, &new);
    assert_eq!(changes.len(), 1);
    assert_eq!(
        (changes[0].key.as_str(), changes[0].applies),
        ("key", Applies::Now)
    );
    assert_eq!(
        (changes[0].old.as_deref(), changes[0].new.as_deref()),
        (Some("\"***\""), Some("\"***\""))
    );
    assert_eq!(crate::changes::differences(&old, &old), []);
}
