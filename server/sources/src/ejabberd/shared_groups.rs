//! Shared roster groups. The members of a group see those of its `displayed_groups`.

use std::collections::BTreeMap;

use xmpp_core::BareJid;

use crate::erlang::{Field, Term};
use crate::record::{Record, SharedGroup};
use crate::{Location, Loss, RecordSink, RowError, SourceError};

pub const GROUPS: &str = "shared roster groups";
pub const MEMBERS: &str = "members of shared roster groups";

/// Takes all groups, and then their members.
#[derive(Default)]
pub struct GroupReader {
    /// The key is `NAME@DOMAIN`, as in `displayed_groups`.
    groups: BTreeMap<String, StoredGroup>,
}

struct StoredGroup {
    group: SharedGroup,
    displayed: Vec<String>,
    has_online_users: bool,
    location: Location,
}

impl GroupReader {
    pub fn add_group(
        &mut self,
        name: &str,
        domain: &str,
        options: &Term,
        location: Location,
    ) -> Result<(), RowError> {
        let entries = Field::new("opts", options).list()?;
        if entries.iter().any(|entry| entry.term.is_atom("disabled")) {
            return Ok(());
        }
        let option = |name| Field::property(options, name);
        let is_set = |name| option(name).map_or(Ok(false), Field::boolean);
        let label = option("label")
            .or(option("name"))
            .map(Field::string)
            .transpose()?;
        let mut displayed = option("displayed_groups").map_or(Ok(Vec::new()), Field::strings)?;
        for key in displayed.iter_mut().filter(|key| !key.contains('@')) {
            *key = format!("{key}@{domain}");
        }
        let group = SharedGroup {
            id: name.to_owned(),
            domain: domain.to_owned(),
            name: label
                .filter(|label| !label.is_empty())
                .unwrap_or_else(|| name.to_owned()),
            members: Vec::new(),
            all_of: is_set("all_users")?.then(|| domain.to_owned()),
            viewers: None,
        };
        let stored = StoredGroup {
            group,
            displayed,
            has_online_users: is_set("online_users")?,
            location,
        };
        self.groups.insert(format!("{name}@{domain}"), stored);
        Ok(())
    }

    /// Membership of a disabled or deleted group has no effect, as in ejabberd.
    pub fn add_member(&mut self, name: &str, domain: &str, member: BareJid) {
        if let Some(stored) = self.groups.get_mut(&format!("{name}@{domain}")) {
            stored.group.members.push(member);
        }
    }

    pub fn finish(self, sink: &mut dyn RecordSink) -> Result<(), SourceError> {
        for (key, stored) in &self.groups {
            if stored.has_online_users {
                let reason = "a group of all online users (`@online@`) is not supported";
                sink.loss(Loss::new(GROUPS, reason, stored.location.clone()))?;
            }
            let displayed = stored
                .displayed
                .iter()
                .filter_map(|key| self.groups.get_key_value(key));
            for (shown_key, shown) in displayed {
                let viewers = (shown_key != key).then(|| Box::new(stored.group.clone()));
                let group = SharedGroup {
                    viewers,
                    ..shown.group.clone()
                };
                sink.record(Record::SharedGroup(group), shown.location.clone())?;
            }
        }
        Ok(())
    }
}
