//! Parses a MAM query: its data form (XEP-0313 section 4.1) and its paging (XEP-0059).

mod ids;

use meerkat_router::StanzaIds;
use meerkat_storage::MessageId;
use meerkat_storage::archive::{ArchiveFilter, PageEnd, RemoteJidHash, search_terms};
use xmpp_core::forms::{Submitted, parse_boolean, unreadable};
use xmpp_core::{BareJid, Element, Jid, StanzaError, date, ns};

use self::ids::IdField;
use super::ArchiveSource;

/// The form field for full-text search (XEP-0431).
const FULL_TEXT: &str = "{urn:xmpp:fulltext:0}fulltext";
/// The maximum number of search terms in a query.
pub const MAX_SEARCH_TERMS: usize = 32;

#[derive(Debug, Default, PartialEq)]
pub struct Query {
    /// The client's query id, echoed in each result.
    pub queryid: Option<String>,
    pub filter: ArchiveFilter,
    /// The `with` field, if it is a full JID. The index covers only the bare JID.
    pub with: Option<Jid>,
    /// The decoded ids that the query refers to. It is an error if one is not in the archive.
    pub referenced_ids: Vec<MessageId>,
    /// The ids that cannot be decoded, until [`Query::resolve_former_ids`] has looked them up.
    former_ids: Vec<(IdField, String)>,
    pub page: Page,
    /// True if the page's results are sent newest first.
    pub flipped: bool,
    /// True if the client does not need the size of the result set (MongooseIM's `simple`).
    pub is_simple: bool,
}

/// The requested page of the result set.
#[derive(Debug, Default, PartialEq)]
pub struct Page {
    pub max: Option<usize>,
    pub after: Option<MessageId>,
    /// `Some(None)` requests the last page.
    pub before: Option<Option<MessageId>>,
}

impl Page {
    /// Returns the end of the result set from which the page is taken.
    pub fn end(&self) -> PageEnd {
        if self.before.is_some() {
            PageEnd::Newest
        } else {
            PageEnd::Oldest
        }
    }
}

/// Returns the form that lists the supported fields (section 4.1.6).
pub fn form(namespace: &str, full_text: bool) -> Element {
    let field = |type_: &str, var: &str| {
        Element::new("field", ns::DATA_FORMS)
            .attr("type", type_)
            .attr("var", var)
    };
    let form_type =
        field("hidden", "FORM_TYPE").child(Element::new("value", ns::DATA_FORMS).text(namespace));
    // The list is open, because there are too many valid ids to enumerate.
    let open = Element::new("validate", ns::FORM_VALIDATION)
        .attr("datatype", "xs:string")
        .child(Element::new("open", ns::FORM_VALIDATION));
    let form = Element::new("x", ns::DATA_FORMS)
        .attr("type", "form")
        .child(form_type)
        .child(field("jid-single", "with"))
        .children(["start", "end", "before-id", "after-id"].map(|var| field("text-single", var)))
        .child(field("list-multi", "ids").child(open))
        .children(full_text.then(|| field("text-single", FULL_TEXT)));
    Element::new("query", namespace).child(form)
}

/// A parser for queries on one archive.
pub struct QueryParser<'a> {
    pub source: &'a ArchiveSource,
    pub ids: &'a StanzaIds,
    /// True if full-text search is enabled.
    pub full_text: bool,
}

impl QueryParser<'_> {
    pub fn read(&self, query: &Element) -> Result<Query, StanzaError> {
        if query.attribute("node").is_some() {
            // Section 6.2: this attribute selects the archive of a PubSub node, which an account
            // does not have.
            return Err(StanzaError::item_not_found());
        }
        let mut read = Query {
            queryid: query.attribute("queryid").map(str::to_owned),
            flipped: query.find("flip-page", query.ns()).is_some(),
            ..Query::default()
        };
        if let Some(form) = Submitted::within(query) {
            self.read_form(&form.normalized()?, query.ns(), &mut read)?;
        }
        // MongooseIM does not check the namespace, and some of its apps omit it.
        if let Some(set) = query
            .find("set", ns::RSM)
            .or_else(|| query.find("set", query.ns()))
        {
            self.read_page(set, &mut read)?;
        }
        Ok(read)
    }

    fn read_form(
        &self,
        form: &Element,
        namespace: &str,
        query: &mut Query,
    ) -> Result<(), StanzaError> {
        let fields = || {
            form.elements()
                .filter(|element| element.is("field", ns::DATA_FORMS))
        };
        let form_type = fields().find(|field| field.attribute("var") == Some("FORM_TYPE"));
        // Apps written for MongooseIM send none.
        if form_type
            .and_then(value)
            .is_some_and(|named| named != namespace)
        {
            return Err(StanzaError::bad_request()
                .with_text(format!("the form's FORM_TYPE must be {namespace}")));
        }
        for field in fields() {
            let var = field.attribute("var").unwrap_or_default();
            // Clients return the whole form, with the fields that the user left empty (XEP-0004,
            // "Setting empty or absent values").
            let Some(value) = value(field) else { continue };
            let time = || date::parse_clamped(&value).ok_or_else(|| unreadable(var));
            match var {
                "FORM_TYPE" => {}
                "with" => self.read_with(&value, query)?,
                "start" => query.filter.start = Some(time()?),
                "end" => query.filter.end = Some(time()?),
                "after-id" | "after_id" => self.read_id(IdField::AfterId, &value, query)?,
                "before-id" | "before_id" => self.read_id(IdField::BeforeId, &value, query)?,
                "from-id" | "from_id" => self.read_id(IdField::FromId, &value, query)?,
                "to-id" | "to_id" => self.read_id(IdField::ToId, &value, query)?,
                "ids" => self.read_ids(field, query)?,
                FULL_TEXT | "full-text-search" | "fulltext" if self.full_text => {
                    query.filter.text = Some(read_text(value)?)
                }
                "simple" => query.is_simple = parse_boolean(&value) == Some(true),
                // MongooseIM's hint to count only if necessary.
                "opt_count" => {}
                // Section 4.1.7.
                _ => {
                    let text = format!("the archive cannot be searched by {var:?}");
                    return Err(StanzaError::feature_not_implemented().with_text(text));
                }
            }
        }
        Ok(())
    }

    fn read_with(&self, with: &str, query: &mut Query) -> Result<(), StanzaError> {
        let with = Jid::parse(with.trim()).map_err(|_| StanzaError::jid_malformed())?;
        query.filter.with = Some(RemoteJidHash::of(&with.bare()));
        match &self.source.room {
            None => query.with = with.is_full().then_some(with),
            // A room's index contains real JIDs, not nicknames.
            Some(_) if with.bare() == self.source.jid => {
                (query.filter.with, query.with) = (None, with.is_full().then_some(with))
            }
            Some(room) if room.sees_real_jids || with.bare() == room.reader => {}
            Some(_) => {
                return Err(StanzaError::forbidden()
                    .with_text("the room shows real JIDs to moderators only"));
            }
        }
        Ok(())
    }

    fn read_ids(&self, field: &Element, query: &mut Query) -> Result<(), StanzaError> {
        let values: Vec<_> = values(field).collect();
        if values.len() > ArchiveFilter::MAX_IDS {
            let text = format!(
                "at most {} ids may be requested at a time",
                ArchiveFilter::MAX_IDS
            );
            return Err(StanzaError::not_acceptable().with_text(text));
        }
        query.filter.ids = Some(Vec::new());
        query.former_ids.retain(|(field, _)| *field != IdField::Ids);
        values
            .iter()
            .try_for_each(|value| self.read_id(IdField::Ids, value, query))
    }

    /// Parses the paging element (XEP-0059). Rejects a `max` that is not a non-negative integer.
    /// Paging by index is not supported.
    fn read_page(&self, set: &Element, query: &mut Query) -> Result<(), StanzaError> {
        let text = |name: &str| {
            set.find(name, set.ns())
                .map(|element| element.content().trim().to_owned())
        };
        if text("index").is_some() {
            return Err(StanzaError::feature_not_implemented()
                .with_text("paging by index is not supported"));
        }
        if let Some(max) = text("max") {
            let max: u32 = max.parse().map_err(|_| unreadable("max"))?;
            query.page.max = Some(max as usize);
        }
        if let Some(after) = text("after").filter(|after| !after.is_empty()) {
            self.read_id(IdField::PageAfter, &after, query)?;
        }
        match text("before").as_deref() {
            None => {}
            Some("") => query.page.before = Some(None),
            Some(before) => self.read_id(IdField::PageBefore, before, query)?,
        }
        Ok(())
    }

    /// Decodes a stanza id. An id from another archive yields `item-not-found` (section 4.1.3).
    fn read_id(&self, field: IdField, text: &str, query: &mut Query) -> Result<(), StanzaError> {
        // A repeated field replaces the earlier one, which also limits the number of lookups.
        if field != IdField::Ids {
            query.former_ids.retain(|(earlier, _)| *earlier != field);
        }
        match self.ids.decode(self.source.number, text.trim()) {
            Some(id) => {
                query.apply_id(field, id);
                if !query.referenced_ids.contains(&id) {
                    query.referenced_ids.push(id);
                }
            }
            None if self.ids.has_former_ids() => {
                query.former_ids.push((field, text.trim().to_owned()))
            }
            None => return Err(StanzaError::item_not_found()),
        }
        Ok(())
    }
}

fn read_text(text: String) -> Result<String, StanzaError> {
    match search_terms(&text).count() {
        0 => Err(unreadable(FULL_TEXT)),
        1..=MAX_SEARCH_TERMS => Ok(text),
        _ => Err(StanzaError::not_acceptable().with_text(format!(
            "at most {MAX_SEARCH_TERMS} words may be searched for"
        ))),
    }
}

/// Returns the values of a field that are not empty.
fn values(field: &Element) -> impl Iterator<Item = String> {
    field
        .elements()
        .map(|value| value.content().trim().to_owned())
        .filter(|value| !value.is_empty())
}

fn value(field: &Element) -> Option<String> {
    values(field).next()
}

/// Returns true if the other party of a message is the full JID `with` (section 4.1.1).
pub fn is_with(with: &Jid, from: &Option<Jid>, to: &Option<Jid>, own: &BareJid) -> bool {
    let others = |jid: &&Jid| jid.bare() != *own || with.bare() == *own;
    [from, to]
        .into_iter()
        .flatten()
        .filter(others)
        .any(|jid| jid == with)
}

#[cfg(test)]
mod tests;
