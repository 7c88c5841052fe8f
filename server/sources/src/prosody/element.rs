//! XML elements in Prosody's stored form: a table with `name`, `attr`, and the children as its
//! array. A child without `xmlns` inherits its parent's.

use xmpp_core::xml::escape;
use xmpp_core::{Element, ns};

use super::field::Field;
use crate::lua::Value;
use crate::{RowError, value};

impl Field<'_> {
    /// Reads an element's table, or its XML text from an SQL row.
    pub fn element(self) -> Result<Element, RowError> {
        if let Value::String(xml) = self.value {
            return value::element(xml);
        }
        // The XML parser validates the names, characters and namespaces.
        let mut xml = Vec::with_capacity(1024);
        write(self, &mut xml)?;
        value::element(&xml)
    }
}

fn write(element: Field, xml: &mut Vec<u8>) -> Result<(), RowError> {
    let name = checked_name(element.get("name").text()?)?;
    xml.push(b'<');
    xml.extend_from_slice(name.as_bytes());
    for (index, (key, value)) in element.get("attr").entries()?.enumerate() {
        write_attribute(index, key.text()?, &value.string()?, xml)?;
    }
    xml.push(b'>');
    for child in &element.table()?.array {
        let child = Field::new("text", child);
        match child.value {
            Value::Table(_) => write(child, xml)?,
            _ => escape::text(child.text()?, xml),
        }
    }
    xml.extend_from_slice(b"</");
    xml.extend_from_slice(name.as_bytes());
    xml.push(b'>');
    Ok(())
}

/// The key of an attribute in a namespace is `NAMESPACE\1NAME`, or `NAMESPACE|NAME` in old data.
fn write_attribute(
    index: usize,
    key: &str,
    value: &str,
    xml: &mut Vec<u8>,
) -> Result<(), RowError> {
    let name = match key.rsplit_once(['\u{1}', '|']) {
        None => key,
        Some((ns::XML, name)) => &format!("xml:{name}"),
        Some((namespace, name)) => {
            escape::attribute(&format!("xmlns:ns{index}"), namespace, xml);
            &format!("ns{index}:{name}")
        }
    };
    escape::attribute(checked_name(name)?, value, xml);
    Ok(())
}

/// Rejects a name that the parser would read as more than a name.
fn checked_name(name: &str) -> Result<&str, RowError> {
    if name
        .bytes()
        .any(|byte| matches!(byte, 0..=b' ' | b'<' | b'=' | b'>' | b'/'))
    {
        return Err(RowError::unexpected("name", "an XML name"));
    }
    Ok(name)
}
