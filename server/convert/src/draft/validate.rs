//! Checks a draft with the server's own parser, and fits its numbers into the valid ranges.

use std::path::Path;

use meerkat_config::{Config, ConfigError, ConfigErrorKind};
use toml::Value;

use super::{Draft, render};
use crate::Note;
use crate::note::Label;
use crate::unread::is_listed;

/// Keys whose invalid value is no reason to refuse a file.
const DISPENSABLE: &str = "modules.*name modules.muc.language modules.turn.relay_ports";

impl Draft {
    /// Whether this binary accepts a setting, which may need a Cargo feature.
    pub fn is_supported(setting: &str) -> bool {
        parse(setting).is_ok()
    }

    /// Whether a value is valid for the served domains. An optional feature is left out otherwise.
    pub fn accepts(&self, key: &str, value: impl Into<Value>) -> bool {
        let value = value.into();
        let text = value.to_string().to_lowercase();
        // Each domain calls this, so a trial with all domains would take quadratic time.
        let mut hosts = self.texts("general.hosts");
        let named = hosts.split_off(1).into_iter();
        hosts.extend(named.filter(|host| text.contains(&host.to_lowercase())));
        let mut trial = Draft::default();
        trial.set("general.hosts", hosts);
        trial.set(key, value);
        trial.problems().is_empty()
    }

    /// Returns the configuration, unless the draft has errors.
    pub(super) fn validate(&mut self) -> Option<Config> {
        for problem in self.problems() {
            if let ConfigErrorKind::OutOfRange { min, max, .. } = problem.kind {
                self.clamp(&problem.key, signed(min), signed(max));
            } else if is_listed(DISPENSABLE, &problem.key)
                && self.settings.remove(&problem.key).is_some()
            {
                self.note_setting(
                    &problem.key,
                    Label::Changed,
                    &format!("left out, because it {}", problem.kind),
                );
            }
        }
        // The queues must be able to hold a stanza of the converted size.
        for problem in self.problems() {
            if let ConfigErrorKind::LessThan { value, .. } = problem.kind {
                self.set(&problem.key, signed(value));
            }
        }
        let is_incomplete = self.has_errors();
        let problems = match parse(&render::settings(&self.settings)) {
            Ok(config) => return (!is_incomplete).then_some(config),
            Err(problems) => problems,
        };
        for ConfigError { key, kind, .. } in problems {
            // A refused setting leaves a gap, which is not a further problem.
            let is_gap = matches!(
                kind,
                ConfigErrorKind::Missing
                    | ConfigErrorKind::Empty
                    | ConfigErrorKind::RequiredBy { .. }
            );
            if is_incomplete && is_gap {
                continue;
            }
            let error = match self.origin_of(&key, &kind) {
                Some(origin) => Note {
                    message: format!("invalid as Meerkat's `{key}`: {kind}"),
                    ..origin
                },
                None => {
                    let message = format!("invalid after the conversion: {kind}");
                    Note::about_setting(&key, Label::Error, &message)
                }
            };
            self.errors.insert(error);
        }
        None
    }

    /// Finds the source key of an invalid name.
    fn origin_of(&mut self, key: &str, kind: &ConfigErrorKind) -> Option<Note> {
        let name = match kind {
            ConfigErrorKind::InUse { name, .. } => name.to_lowercase(),
            _ => self.value_mut(key)?.as_str()?.to_lowercase(),
        };
        self.origins.get(&name).cloned()
    }

    fn problems(&self) -> Vec<ConfigError> {
        parse(&render::settings(&self.settings))
            .err()
            .unwrap_or_default()
    }

    fn clamp(&mut self, key: &str, min: i64, max: i64) {
        // The nearest port is not a substitute for an invalid one.
        if !key.ends_with(".port")
            && let Some(Value::Integer(number)) = self.value_mut(key)
        {
            let old = if *number == i64::MAX {
                "unlimited".to_owned()
            } else {
                number.to_string()
            };
            let is_weaker = (*number < min) != is_listed(super::shared::PROTECTIVE, key);
            let label = if is_weaker {
                Label::MoreOpen
            } else {
                Label::Changed
            };
            *number = (*number).clamp(min, max);
            let message = format!("{old} is out of range, so the value is {number}");
            self.note_setting(key, label, &message);
        }
    }

    /// Finds a key such as `limits.stanza_bytes`, `general.hosts[0]` or `listen.c2s[1].backlog`.
    fn value_mut(&mut self, key: &str) -> Option<&mut Value> {
        let Some((list, rest)) = key.split_once('[') else {
            return self.settings.get_mut(key);
        };
        let (index, field) = rest.split_once(']')?;
        let entry = (self.settings.get_mut(list)?).get_mut(index.parse::<usize>().ok()?)?;
        match field.strip_prefix('.') {
            Some(field) => entry.get_mut(field),
            None => Some(entry),
        }
    }
}

fn parse(text: &str) -> Result<Config, Vec<ConfigError>> {
    // The database is not part of a conversion, and this binary may lack the default one.
    let environment = [("MEERKAT__STORAGE__MAIN".into(), "memory".into())];
    meerkat_config::parse(text, Path::new(""), &environment).map_err(|problems| problems.0)
}

fn signed(number: u64) -> i64 {
    number.try_into().unwrap_or(i64::MAX)
}
