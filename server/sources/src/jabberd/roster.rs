//! Roster items. One row holds a contact, a pending request from it, or both.

use xmpp_core::{BareJid, Element, ns};

use crate::erlang::{DumpRow, Field};
use crate::record::{AccountData, Contact};
use crate::sql::Row;
use crate::{RowError, value};

/// Converts a row of `rosterusers`.
pub fn from_sql(row: &Row, groups: Vec<String>) -> Result<Vec<AccountData>, RowError> {
    let item = StoredItem {
        jid: value::jid(row.text("jid")?)?.bare(),
        name: row.text("nick")?.to_owned(),
        groups,
        approved: row.optional("approved", Row::boolean)?.unwrap_or(false),
        request_text: row
            .optional("askmessage", Row::text)?
            .unwrap_or("")
            .to_owned(),
        request_payloads: Vec::new(),
    };
    item.into_data(row.text("subscription")?, row.text("ask")?)
}

/// Converts a record of `roster`.
pub fn from_dump(row: &DumpRow<'_>) -> Result<Vec<AccountData>, RowError> {
    let text = row
        .optional("askmessage")
        .filter(|text| text.term.atom().is_none());
    let payloads = row.optional("xs").and_then(|payloads| payloads.term.list());
    // Payloads that the server had decoded, such as an avatar's hash, are records and not XML.
    let payloads = payloads
        .unwrap_or_default()
        .iter()
        .filter_map(|term| term.element().ok());
    let item = StoredItem {
        jid: row.field("jid")?.bare_jid()?,
        name: row.field("name")?.string()?,
        groups: row.field("groups")?.strings()?,
        approved: row.optional("approved").map_or(Ok(false), Field::boolean)?,
        request_text: text.map_or(Ok(String::new()), Field::string)?,
        request_payloads: payloads.collect(),
    };
    item.into_data(
        &row.field("subscription")?.text()?,
        &row.field("ask")?.text()?,
    )
}

struct StoredItem {
    /// Without the resource that some gateways add, as in `icq.example.com/registered`.
    jid: BareJid,
    name: String,
    groups: Vec<String>,
    approved: bool,
    request_text: String,
    request_payloads: Vec<Element>,
}

impl StoredItem {
    /// SQL has letters where Mnesia has atoms.
    fn into_data(self, subscription: &str, ask: &str) -> Result<Vec<AccountData>, RowError> {
        let (to, from) = match subscription.trim() {
            "B" | "both" => (true, true),
            "T" | "to" => (true, false),
            "F" | "from" => (false, true),
            "N" | "none" | "" => (false, false),
            _ => return Err(RowError::unexpected("subscription", "a subscription state")),
        };
        let (ask, is_asked) = match ask.trim() {
            "B" | "both" => (true, true),
            "O" | "out" | "S" | "subscribe" => (true, false),
            "I" | "in" => (false, true),
            "N" | "none" | "U" | "unsubscribe" | "" => (false, false),
            _ => return Err(RowError::unexpected("ask", "a request state")),
        };
        let request = is_asked.then(|| AccountData::SubscriptionRequest(self.request()));
        let StoredItem {
            jid,
            name,
            groups,
            approved,
            ..
        } = self;
        // A name or a group shows that the user added the contact before the request arrived.
        let is_listed = !is_asked || to || from || ask || !name.is_empty() || !groups.is_empty();
        let contact = AccountData::Contact(Contact {
            jid,
            name,
            groups,
            to,
            from,
            ask,
            approved,
        });
        Ok(is_listed
            .then_some(contact)
            .into_iter()
            .chain(request)
            .collect())
    }

    fn request(&self) -> Element {
        let status = Element::new("status", ns::CLIENT).text(&self.request_text);
        Element::new("presence", ns::CLIENT)
            .attr("type", "subscribe")
            .attr("from", self.jid.as_str())
            .children((!self.request_text.is_empty()).then_some(status))
            .children(self.request_payloads.iter().cloned())
    }
}
