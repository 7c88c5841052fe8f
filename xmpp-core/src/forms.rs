//! Data forms (XEP-0004) with a `FORM_TYPE` (XEP-0068).

use std::collections::HashMap;
use std::str::FromStr;

use crate::{Element, StanzaError, ns};

/// Creates a form with a hidden `FORM_TYPE` field. `type_` is `form`, `submit` or `result`.
pub fn form(type_: &str, form_type: &str) -> Element {
    Element::new("x", ns::DATA_FORMS)
        .attr("type", type_)
        .child(field("hidden", "FORM_TYPE", "").child(value(form_type)))
}

/// Creates a field without a value. An empty label is omitted.
pub fn field(type_: &str, var: &str, label: &str) -> Element {
    let label = Some(label).filter(|label| !label.is_empty());
    Element::new("field", ns::DATA_FORMS)
        .attr("var", var)
        .attr("type", type_)
        .attr_opt("label", label)
}

/// Creates a `text-single` field with a value.
pub fn text_field(var: &str, label: &str, text: impl ToString) -> Element {
    field("text-single", var, label).child(value(text))
}

/// Creates a `boolean` field with the value `1` or `0`.
pub fn boolean_field(var: &str, label: &str, is_set: bool) -> Element {
    field("boolean", var, label).child(value(u8::from(is_set)))
}

/// Creates the `<value/>` child of a field or option.
pub fn value(text: impl ToString) -> Element {
    Element::new("value", ns::DATA_FORMS).text(&text.to_string())
}

/// Creates an `<option/>` of a list field, with `text` as both label and value.
pub fn option(text: impl ToString) -> Element {
    Element::new("option", ns::DATA_FORMS)
        .attr("label", text.to_string())
        .child(value(text))
}

/// Creates the `<required/>` child of a field.
pub fn required() -> Element {
    Element::new("required", ns::DATA_FORMS)
}

/// Parses the value of a boolean field. An empty value is false; an invalid one gives `None`.
pub fn parse_boolean(text: &str) -> Option<bool> {
    match text.trim() {
        "1" | "true" => Some(true),
        "0" | "false" | "" => Some(false),
        _ => None,
    }
}

/// A submitted form. Errors name the offending field.
///
/// Elements are matched by local name, because XML libraries write `xmlns=''` on children that were
/// created without a namespace. Skipping such a value would read the field as empty, which turns a
/// switch off.
#[derive(Clone, Copy)]
pub struct Submitted<'a>(pub &'a Element);

impl<'a> Submitted<'a> {
    /// Finds the form among the children of `parent`, tolerating a missing namespace.
    pub fn within(parent: &'a Element) -> Option<Submitted<'a>> {
        let is_form = |x: &&Element| {
            x.name() == "x"
                && (["", parent.ns()].contains(&x.ns()) || x.attribute("type") == Some("submit"))
        };
        parent
            .find("x", ns::DATA_FORMS)
            .or_else(|| parent.elements().find(is_form))
            .map(Submitted)
    }

    /// Returns the form with each field once and all elements in the data forms namespace.
    ///
    /// Fails with `bad-request` if a field is malformed, is nested in another element, or is
    /// repeated with other values (XEP-0004 section 3.2).
    pub fn normalized(self) -> Result<Element, StanzaError> {
        let mut form = Element::new("x", ns::DATA_FORMS).attr_opt("type", self.0.attribute("type"));
        let mut seen = HashMap::new();
        for field in self.0.elements() {
            let Some(var) = field.attribute("var") else {
                match field.elements().find_map(|nested| nested.attribute("var")) {
                    Some(var) => return Err(unreadable(var)),
                    None => continue,
                }
            };
            let values = values_of(field).ok_or_else(|| unreadable(var))?;
            match seen.insert(var, values.clone()) {
                Some(earlier) if earlier != values => return Err(unreadable(var)),
                Some(_) => {}
                None => form.push(
                    Element::new("field", ns::DATA_FORMS)
                        .attr("var", var)
                        .children(values.iter().map(value)),
                ),
            }
        }
        Ok(form)
    }

    /// Returns whether the form has the type `cancel`.
    pub fn is_cancelled(self) -> bool {
        self.0.attribute("type") == Some("cancel")
    }

    /// Returns the values of a field, or `None` if it is absent or malformed. Call
    /// [`Submitted::normalized`] first to reject malformed fields.
    pub fn values(self, var: &str) -> Option<Vec<String>> {
        self.checked_values(var).ok().flatten()
    }

    /// Returns the values of a field, joined by newlines.
    pub fn text(self, var: &str) -> Option<String> {
        self.values(var).map(|values| values.join("\n"))
    }

    /// Reads a boolean field. Returns `None` if it is absent, and `bad-request` if it is invalid.
    pub fn boolean(self, var: &str) -> Result<Option<bool>, StanzaError> {
        let text = self.checked_values(var)?.map(|values| values.join("\n"));
        text.map(|text| parse_boolean(&text).ok_or_else(|| unreadable(var)))
            .transpose()
    }

    /// Like [`Submitted::read`], converting the value with `FromStr`.
    pub fn parse<T: FromStr>(self, var: &str) -> Result<Option<T>, StanzaError> {
        self.read(var, |text| text.parse().ok())
    }

    /// Converts a field's trimmed text with `read`. Returns `None` if the field is absent or empty,
    /// and `bad-request` if the conversion fails.
    pub fn read<T>(
        self,
        var: &str,
        read: impl FnOnce(&str) -> Option<T>,
    ) -> Result<Option<T>, StanzaError> {
        let text = self.checked_values(var)?.map(|values| values.join("\n"));
        let text = text.filter(|text| !text.trim().is_empty());
        text.map(|text| read(text.trim()).ok_or_else(|| unreadable(var)))
            .transpose()
    }

    /// Like [`Submitted::read`], but an absent or empty field is a `bad-request`.
    pub fn require<T>(
        self,
        var: &str,
        read: impl FnOnce(&str) -> Option<T>,
    ) -> Result<T, StanzaError> {
        self.read(var, read)?
            .ok_or_else(|| StanzaError::bad_request().with_text(format!("{var} is missing")))
    }

    fn checked_values(self, var: &str) -> Result<Option<Vec<String>>, StanzaError> {
        let mut fields = self
            .0
            .elements()
            .filter(|field| field.attribute("var") == Some(var))
            .map(values_of);
        match fields.next() {
            None => Ok(None),
            Some(Some(first)) if fields.all(|other| other.as_ref() == Some(&first)) => {
                Ok(Some(first))
            }
            Some(_) => Err(unreadable(var)),
        }
    }
}

/// Returns the values of a field, or `None` if its content is malformed.
fn values_of(field: &Element) -> Option<Vec<String>> {
    let values: Vec<_> = field
        .elements()
        .filter(|child| child.name() == "value")
        .collect();
    if !values.is_empty() {
        let text = |value: &Element| value.elements().next().is_none().then(|| value.content());
        return values.into_iter().map(text).collect();
    }
    // Clients echo the rest of the field that they were sent, including extensions such as
    // XEP-0122.
    let is_echoed = |child: &Element| {
        matches!(child.name(), "desc" | "required" | "option")
            || !["", ns::DATA_FORMS, field.ns()].contains(&child.ns())
    };
    (field.content().trim().is_empty() && field.elements().all(is_echoed)).then(Vec::new)
}

/// Returns the `bad-request` error for an invalid value of the field `var`.
pub fn unreadable(var: &str) -> StanzaError {
    StanzaError::bad_request().with_text(format!("the value of {var} cannot be read"))
}
