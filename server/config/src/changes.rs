//! Key-by-key comparison of two configurations, for reloads.

use crate::read::join;
use crate::schema::{Applies, Reload, Section, SettingView};
use crate::values::Tables;
use crate::{Config, DomainSettings};

/// A key whose value has changed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Change {
    /// The full key, such as `listen.c2s[1].port`.
    pub key: String,
    /// The old value as TOML, or `None` if the key was unset or the entry is new.
    pub old: Option<String>,
    /// The new value as TOML, or `None` if the key is unset or the entry was removed.
    pub new: Option<String>,
    /// The point at which the change takes effect.
    pub applies: Applies,
}

/// Returns all keys that differ, in the order of the reference file.
pub fn diff(old: &Config, new: &Config) -> Vec<Change> {
    let mut changes = differences(old, new);
    // An added or removed domain applies at once, except for its keys that need a restart.
    for index in old.domain.len().min(new.domain.len())..old.domain.len().max(new.domain.len()) {
        let entry = new.domain.get(index).or(old.domain.get(index));
        let (name, mut keys) = (
            &entry.expect("the longer list has this index").name,
            Vec::new(),
        );
        compare(
            &old.domain(name),
            &new.domain(name),
            &format!("domain[{index}]"),
            &mut keys,
        );
        changes.extend(keys.into_iter().filter(|it| it.applies == Applies::Restart));
    }
    changes
}

pub(crate) fn differences(old: &dyn Section, new: &dyn Section) -> Vec<Change> {
    let mut changes = Vec::new();
    compare(old, new, "", &mut changes);
    changes
}

/// Returns the configuration in effect after a reload: `new`, except for the keys that require a
/// restart.
pub fn reloaded(running: &Config, new: &Config) -> Config {
    let mut config = new.clone();
    config.keep_until_restart(running);
    // List entries are matched by position. Domains are matched by name instead, so that their
    // authentication backends and service domains survive moving or removing entries.
    for domain in &mut config.domain.0 {
        domain.keep_until_restart(&running.domain(&domain.name));
    }
    let removed = running
        .domain
        .iter()
        .filter(|old| new.domain.iter().all(|new| new.name != old.name));
    for old in removed {
        let blank = DomainSettings {
            name: old.name.clone(),
            ..Default::default()
        };
        let mut kept = blank.clone();
        kept.keep_until_restart(old);
        config.domain.0.extend((kept != blank).then_some(kept));
    }
    config
}

impl<T: Reload> Reload for Tables<T> {
    fn keep_until_restart(&mut self, running: &Self) {
        for (new, running) in self.0.iter_mut().zip(&running.0) {
            new.keep_until_restart(running);
        }
    }
}

fn compare(old: &dyn Section, new: &dyn Section, path: &str, changes: &mut Vec<Change>) {
    let settings = old.settings().into_iter().zip(new.settings());
    for (key, (old, new)) in old.keys().iter().zip(settings) {
        let path = join(path, key.name);
        match (old.view(), new.view()) {
            (SettingView::Value(old), SettingView::Value(new)) => {
                // Compares the exact values, since different secrets look the same when masked.
                if old != new {
                    let old = old.map(|old| old.masked);
                    let new = new.map(|new| new.masked);
                    changes.push(Change {
                        key: path,
                        old,
                        new,
                        applies: key.applies,
                    });
                }
            }
            (SettingView::Section(old), SettingView::Section(new)) => {
                compare(old, new, &path, changes)
            }
            (
                SettingView::Sections { entries: old, .. },
                SettingView::Sections { entries: new, .. },
            ) => {
                for index in 0..old.len().max(new.len()) {
                    let path = format!("{path}[{index}]");
                    match (old.get(index), new.get(index)) {
                        (Some(old), Some(new)) => compare(*old, *new, &path, changes),
                        (old, new) => {
                            let old = old.map(|entry| inline(*entry));
                            let new = new.map(|entry| inline(*entry));
                            changes.push(Change {
                                key: path,
                                old,
                                new,
                                applies: key.applies,
                            });
                        }
                    }
                }
            }
            _ => unreachable!("a key has the same type in every configuration"),
        }
    }
}

/// Formats a section as an inline table, omitting unset keys.
fn inline(section: &dyn Section) -> String {
    let pairs: Vec<String> = section
        .keys()
        .iter()
        .zip(section.settings())
        .filter_map(|(key, setting)| match setting.view() {
            SettingView::Value(value) => Some(format!("{} = {}", key.name, value?.masked)),
            SettingView::Section(section) => Some(format!("{} = {}", key.name, inline(section))),
            SettingView::Sections { entries, .. } => {
                let entries: Vec<String> = entries.iter().map(|entry| inline(*entry)).collect();
                Some(format!("{} = [{}]", key.name, entries.join(", ")))
            }
        })
        .collect();
    if pairs.is_empty() {
        "{}".to_owned()
    } else {
        format!("{{ {} }}", pairs.join(", "))
    }
}
