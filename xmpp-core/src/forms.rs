//! Data forms (XEP-0004) with a `FORM_TYPE` (XEP-0068).

use std::str::FromStr;

use crate::{Element, StanzaError, ns};

/// `type_` is `form`, `submit` or `result`.
pub fn form(type_: &str, form_type: &str) -> Element {
    Element::new("x", ns::DATA_FORMS)
        .attr("type", type_)
        .child(field("hidden", "FORM_TYPE", "").child(value(form_type)))
}

/// An empty label is left out.
pub fn field(type_: &str, var: &str, label: &str) -> Element {
    let label = Some(label).filter(|label| !label.is_empty());
    Element::new("field", ns::DATA_FORMS).attr("var", var).attr("type", type_).attr_opt("label", label)
}

pub fn text_field(var: &str, label: &str, text: impl ToString) -> Element {
    field("text-single", var, label).child(value(text))
}

pub fn boolean_field(var: &str, label: &str, is_set: bool) -> Element {
    field("boolean", var, label).child(value(u8::from(is_set)))
}

pub fn value(text: impl ToString) -> Element {
    Element::new("value", ns::DATA_FORMS).text(&text.to_string())
}

pub fn option(text: impl ToString) -> Element {
    Element::new("option", ns::DATA_FORMS).attr("label", text.to_string()).child(value(text))
}

pub fn required() -> Element {
    Element::new("required", ns::DATA_FORMS)
}

pub fn parse_boolean(text: &str) -> Option<bool> {
    match text.trim() {
        "1" | "true" => Some(true),
        "0" | "false" | "" => Some(false),
        _ => None,
    }
}

/// A form that was filled in. An error names its field.
#[derive(Clone, Copy)]
pub struct Submitted<'a>(pub &'a Element);

impl<'a> Submitted<'a> {
    pub fn within(parent: &'a Element) -> Option<Submitted<'a>> {
        parent.find("x", ns::DATA_FORMS).map(Submitted)
    }

    pub fn is_cancelled(self) -> bool {
        self.0.attribute("type") == Some("cancel")
    }

    /// `None`: the form has no such field.
    pub fn values(self, var: &str) -> Option<Vec<String>> {
        let field = self.0.elements().find(|field| field.attribute("var") == Some(var))?;
        Some(
            field
                .elements()
                .filter(|value| value.is("value", ns::DATA_FORMS))
                .map(Element::content)
                .collect(),
        )
    }

    /// The values of a field, a line each.
    pub fn text(self, var: &str) -> Option<String> {
        self.values(var).map(|values| values.join("\n"))
    }

    pub fn boolean(self, var: &str) -> Result<Option<bool>, StanzaError> {
        self.text(var).map(|text| parse_boolean(&text).ok_or_else(|| unreadable(var))).transpose()
    }

    pub fn parse<T: FromStr>(self, var: &str) -> Result<Option<T>, StanzaError> {
        self.read(var, |text| text.parse().ok())
    }

    /// An empty field counts as absent.
    pub fn read<T>(self, var: &str, read: impl FnOnce(&str) -> Option<T>) -> Result<Option<T>, StanzaError> {
        let text = self.text(var).filter(|text| !text.trim().is_empty());
        text.map(|text| read(text.trim()).ok_or_else(|| unreadable(var))).transpose()
    }

    pub fn require<T>(self, var: &str, read: impl FnOnce(&str) -> Option<T>) -> Result<T, StanzaError> {
        self.read(var, read)?.ok_or_else(|| StanzaError::bad_request().with_text(format!("{var} is missing")))
    }
}

pub fn unreadable(var: &str) -> StanzaError {
    StanzaError::bad_request().with_text(format!("the value of {var} cannot be read"))
}
