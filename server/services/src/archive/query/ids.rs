//! Applies the stanza IDs in a query to its filter and its page.

use meerkat_router::stanza_error;
use meerkat_storage::MessageId;
use xmpp_core::StanzaError;

use super::Query;
use crate::archive::former_ids::IdLookup;

/// The parts of a query that contain a stanza ID.
#[derive(Debug, Clone, Copy, PartialEq)]
pub enum IdField {
    AfterId,
    BeforeId,
    /// MongooseIM's inclusive lower limit.
    FromId,
    /// MongooseIM's inclusive upper limit.
    ToId,
    Ids,
    PageAfter,
    PageBefore,
}

impl Query {
    /// Looks up and applies the former IDs. An unknown one yields `item-not-found` (section 4.1.3).
    pub async fn resolve_former_ids(&mut self, lookup: &IdLookup<'_>) -> Result<(), StanzaError> {
        use IdField::*;
        let unavailable = |error| stanza_error(&error);
        for (field, text) in std::mem::take(&mut self.former_ids) {
            let found = lookup.find_former(&text).await.map_err(unavailable)?;
            // A page must exclude all messages with the ID, or the client would never get past it.
            let found = match field {
                AfterId | PageAfter | ToId => found.last(),
                BeforeId | PageBefore | FromId | Ids => found.first(),
            };
            let id = match found {
                Some(id) => *id,
                None => match (field, lookup.preceding(&text).await.map_err(unavailable)?) {
                    (AfterId | PageAfter | ToId, Some(id)) => id,
                    (BeforeId | PageBefore | FromId, Some(id)) => MessageId(id.0 + 1),
                    (Ids, _) | (_, None) => return Err(StanzaError::item_not_found()),
                },
            };
            self.apply_id(field, id);
        }
        Ok(())
    }

    pub(super) fn apply_id(&mut self, field: IdField, id: MessageId) {
        match field {
            IdField::AfterId => self.filter.after = Some(id),
            IdField::BeforeId => self.filter.before = Some(id),
            IdField::FromId => self.filter.after = Some(MessageId(id.0.saturating_sub(1))),
            IdField::ToId => self.filter.before = Some(MessageId(id.0.saturating_add(1))),
            IdField::Ids => self.filter.ids.get_or_insert_default().push(id),
            IdField::PageAfter => self.page.after = Some(id),
            IdField::PageBefore => self.page.before = Some(Some(id)),
        }
    }
}
