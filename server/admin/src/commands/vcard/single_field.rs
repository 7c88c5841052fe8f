//! Reads or changes one element of a vCard. It works on the XML, because the JSON form would lose
//! the elements that XEP-0054 does not define.

use serde::{Deserialize, Serialize};
use xmpp_core::{Element, Type, ns};

use super::{Vcard, fields, read, require_module};
use crate::commands::shared::account_data::{
    check_xml_text, hosted_account, provision_account, query_as,
};
use crate::{Admin, Code, Refusal};

const MAX_NAME_BYTES: usize = 64;

/// The element of a vCard that a command names.
#[derive(Serialize, Deserialize, clap::Args)]
pub struct VcardField {
    /// The account's JID
    #[arg(long, value_name = "JID")]
    user: String,
    /// The element's name in XEP-0054, such as FN, NICKNAME or N
    #[arg(long)]
    name: String,
    /// A child of that element, such as FAMILY for N; for TEL, a kind of number, such as CELL
    #[arg(long)]
    subname: Option<String>,
}

pub(super) async fn get(admin: &Admin, field: VcardField) -> Result<String, Refusal> {
    require_module(admin)?;
    field.validate()?;
    let card = read(admin, &hosted_account(admin, &field.user).await?).await?;
    let mut matches = card.elements().filter(|element| field.is_in(element));
    let found = match field.child_name() {
        Some(child) => matches.find_map(|element| element.find(child, ns::VCARD)),
        None => matches.next(),
    };
    found.map(Element::content).ok_or_else(|| {
        let name = field.subname.as_ref().unwrap_or(&field.name);
        let why = format!("the vCard of {} has no {name}", field.user);
        Refusal::new(Code::NotFound, why)
    })
}

pub(super) async fn set(admin: &Admin, field: VcardField, text: String) -> Result<Vcard, Refusal> {
    require_module(admin)?;
    field.validate()?;
    check_xml_text("text", &text)?;
    let account = provision_account(admin, &field.user).await?;
    let card = field.replace(&read(admin, &account).await?, &text);
    query_as(admin, &account, Type::Set, &card).await?;
    Ok(Vcard(fields::to_json(&card)))
}

impl VcardField {
    fn validate(&self) -> Result<(), Refusal> {
        let is_valid = |name: &str| {
            name.len() <= MAX_NAME_BYTES
                && name.starts_with(|c: char| c.is_ascii_alphabetic())
                && name
                    .chars()
                    .all(|c| c.is_ascii_alphanumeric() || "-_.".contains(c))
        };
        let invalid = match &self.subname {
            _ if !is_valid(&self.name) => "name",
            Some(subname) if !is_valid(subname) => "subname",
            _ => return Ok(()),
        };
        let why = format!("{invalid} must be the name of a vCard element, such as NICKNAME");
        Err(Refusal::new(Code::BadRequest, why))
    }

    /// Returns the empty element that selects one of several telephone numbers.
    fn tag(&self) -> Option<&str> {
        let subname = self.subname.as_deref()?;
        (self.name == "TEL" && subname != "NUMBER").then_some(subname)
    }

    /// Returns the child that has the text, or `None` if the element itself has it.
    fn child_name(&self) -> Option<&str> {
        self.tag().map(|_| "NUMBER").or(self.subname.as_deref())
    }

    fn is_in(&self, element: &Element) -> bool {
        let has_tag = |tag| element.find(tag, ns::VCARD).is_some();
        element.is(&self.name, ns::VCARD) && self.tag().is_none_or(has_tag)
    }

    /// Returns the card with `text` in the first matching element, or in a new one.
    fn replace(&self, card: &Element, text: &str) -> Element {
        let empty = |name: &str| Element::new(name, ns::VCARD);
        let mut elements: Vec<Element> = card.elements().cloned().collect();
        let position = elements.iter().position(|element| self.is_in(element));
        let position = position.unwrap_or_else(|| {
            elements.push(empty(&self.name).children(self.tag().map(empty)));
            elements.len() - 1
        });
        let element = &mut elements[position];
        match self.child_name() {
            Some(child) => {
                element.remove(child, ns::VCARD);
                element.push(empty(child).text(text));
            }
            None => *element = empty(&self.name).text(text),
        }
        empty("vCard").children(elements)
    }
}
