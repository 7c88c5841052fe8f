//! Validation of `[modules.spam]`.

use super::Check;
use crate::{Config, ConfigErrorKind, SpamList};

impl Check<'_> {
    pub(super) fn spam(&mut self, config: &Config) {
        let lists = &config.modules.spam.list;
        let key = |index: usize, name: &str| format!("modules.spam.list[{index}].{name}");
        for (index, list) in lists.iter().enumerate() {
            match (&list.service, &list.file) {
                (Some(_), Some(_)) => {
                    self.malformed(&key(index, "file"), "unset if service is set")
                }
                (None, None) => {
                    let by = "a list without a file";
                    self.report(key(index, "service"), ConfigErrorKind::RequiredBy { by });
                }
                (Some(_), None) if list.node.is_empty() => {
                    self.report(key(index, "node"), ConfigErrorKind::Empty);
                }
                _ => {}
            }
        }
        let names: Vec<String> = lists.iter().map(SpamList::name).collect();
        let named = names.iter().enumerate().filter(|(_, it)| !it.is_empty());
        self.unique(named.map(|(index, name)| {
            let source = lists[index].file.as_ref().map_or("service", |_| "file");
            (key(index, source), name.as_str())
        }));
    }
}
