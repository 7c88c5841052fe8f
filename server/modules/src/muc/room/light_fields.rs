//! The configuration fields of a MUC Light room. Clients set `roomname`, `subject` and those of
//! `modules.muc_light.config_fields`. Only the operator sets other, *custom* fields.

use std::collections::BTreeMap;

use xmpp_core::{Element, StanzaError};

use super::{Actor, Room};
use crate::muc::config::{TEXT_BYTES, check_length};

const MAX_CUSTOM_FIELDS: usize = 32;

type Fields = BTreeMap<String, String>;

impl Room {
    /// Returns the fields that a request sets.
    pub(super) fn read_fields(
        &self,
        actor: &Actor,
        parent: Option<&Element>,
    ) -> Result<Fields, StanzaError> {
        let mut fields = Fields::new();
        for field in parent.into_iter().flat_map(Element::elements) {
            let (name, text) = (field.name(), field.content());
            if self.is_custom_field(name) && !actor.is_operator {
                let why = match self.record.fields.get(name) {
                    // A client may submit the whole configuration that it has read.
                    Some(current) if *current == text => continue,
                    Some(_) => format!("the configuration field {name} is read-only"),
                    None => format!("unknown configuration field {name}"),
                };
                return Err(StanzaError::bad_request().with_text(why));
            }
            fields.insert(name.to_owned(), check_length(name, text, TEXT_BYTES)?);
        }
        Ok(fields)
    }

    /// Applies changes to `fields`. An empty value deletes a custom field.
    pub(super) fn merge_fields(
        &self,
        mut fields: Fields,
        changes: Fields,
    ) -> Result<Fields, StanzaError> {
        let count = |all: &Fields| all.keys().filter(|name| self.is_custom_field(name)).count();
        // An imported room may have more.
        let max = count(&fields).max(MAX_CUSTOM_FIELDS);
        for (name, text) in changes {
            if text.is_empty() && self.is_custom_field(&name) {
                fields.remove(&name);
            } else {
                fields.insert(name, text);
            }
        }
        if count(&fields) > max {
            let why = format!("a room may have at most {MAX_CUSTOM_FIELDS} custom fields");
            return Err(StanzaError::not_acceptable().with_text(why));
        }
        Ok(fields)
    }

    fn is_custom_field(&self, name: &str) -> bool {
        let config = self.config();
        let mut configured = config.modules.muc_light.config_fields.iter();
        !matches!(name, "roomname" | "subject") && configured.all(|known| known != name)
    }
}
