//! Validates and normalizes the values of scalars, which `priv/graphql/common.graphql` declares.

use meerkat_admin::commands::shared::history::Timestamp;
use serde_json::Value;
use xmpp_core::{Element, Exceeded, Jid, Limits, StreamCondition, date};

/// The domain with which a local part or a resource is validated.
const ANY_DOMAIN: &str = "example.com";

/// The reason why a value is invalid. No message quotes the value, which may be a password. The
/// words in parentheses are those by which MongooseIM's messages identify the reason.
#[derive(Debug, thiserror::Error)]
pub enum ScalarError {
    #[error("it must be {0}")]
    WrongType(&'static str),
    #[error("it is empty")]
    Empty,
    #[error("it is empty (empty_{0})")]
    EmptyName(&'static str),
    #[error("it is malformed (failed_to_parse_{0})")]
    Malformed(&'static str),
    #[error("it exceeds a limit: {0}")]
    XmlLimit(std::borrow::Cow<'static, str>),
    #[error("it has no local part (jid_without_local_part)")]
    NoLocalPart,
    #[error("it has no resource (jid_without_resource)")]
    NoResource,
    #[error("it has a resource (jid_with_resource)")]
    HasResource,
}

/// Converts the value of an argument, which is not null.
pub fn coerce_input(scalar: &str, value: Value, limits: Limits) -> Result<Value, ScalarError> {
    let is_int_from = |least: i32| {
        let range = i64::from(least)..=i64::from(i32::MAX);
        value.as_i64().is_some_and(|number| range.contains(&number))
    };
    let (is_valid, expected) = match (scalar, &value) {
        ("Int", _) => (is_int_from(i32::MIN), "a 32-bit integer"),
        ("PosInt", _) => (value.as_u64().is_some_and(|n| n > 0), "a positive integer"),
        ("NonNegInt", _) => (value.is_u64(), "a non-negative integer"),
        ("Float", _) => (value.is_number(), "a number"),
        ("Boolean", _) => (value.is_boolean(), "true or false"),
        ("JsonObject", _) => (value.is_object(), "an object"),
        ("ID", Value::Number(number)) => return Ok(number.to_string().into()),
        (_, Value::String(text)) => {
            return Ok(normalize(scalar, text, limits)?.map_or(value, Value::from));
        }
        _ => (false, "a string"),
    };
    if !is_valid {
        return Err(ScalarError::WrongType(expected));
    }
    Ok(value)
}

/// Validates a string. Returns its normalized form, if the scalar has one.
fn normalize(scalar: &str, text: &str, limits: Limits) -> Result<Option<String>, ScalarError> {
    let name = |kind, normalized: Option<&str>| match normalized {
        _ if text.is_empty() => Err(ScalarError::EmptyName(kind)),
        Some(normalized) => Ok(Some(normalized.to_owned())),
        None => Err(ScalarError::Malformed(kind)),
    };
    let local_part = |kind| {
        let jid = Jid::new(Some(text), ANY_DOMAIN, None).ok();
        name(kind, jid.as_ref().and_then(Jid::local))
    };
    match scalar {
        "JID" | "BareJID" | "FullJID" => match Jid::parse(text) {
            Err(_) if text.starts_with('@') => Err(ScalarError::NoLocalPart),
            Err(_) => Err(ScalarError::Malformed("jid")),
            Ok(jid) if jid.local().is_none() => Err(ScalarError::NoLocalPart),
            Ok(jid) => match (scalar, jid.resource()) {
                ("BareJID", Some(_)) => Err(ScalarError::HasResource),
                ("FullJID", None) => Err(ScalarError::NoResource),
                _ => Ok(Some(jid.to_string())),
            },
        },
        "UserName" => local_part("user_name"),
        "RoomName" => local_part("room_name"),
        "DomainName" => {
            let jid = Jid::parse(text).ok().filter(Jid::is_domain);
            name("domain_name", jid.as_ref().map(Jid::domain))
        }
        "ResourceName" => {
            let jid = Jid::new(None, ANY_DOMAIN, Some(text)).ok();
            name("resource_name", jid.as_ref().and_then(Jid::resource))
        }
        "NodeName" => name("node_name", Some(text)),
        "NonEmptyString" if text.is_empty() => Err(ScalarError::Empty),
        // RFC 3339 section 5.6 allows lower case and a space, unlike XEP-0082.
        "DateTime" => {
            let text = text.to_ascii_uppercase().replacen(' ', "T", 1);
            match Timestamp::parse(&text) {
                Some(time) => Ok(Some(time.to_string())),
                // A time before 1970 can limit a query, so the command decides.
                None if date::parse_clamped(&text).is_some() => Ok(Some(text)),
                None => Err(ScalarError::Malformed("datetime")),
            }
        }
        "XmlElement" => {
            let stripped = strip_xml_declaration(text);
            // The command has its own errors for the size, and for names that break recipients.
            let error = Element::parse_input(stripped.unwrap_or(text).as_bytes(), limits).err();
            let error = error.filter(|error| error.exceeded != Some(Exceeded::Bytes));
            match error.map(|error| (error.condition, error.text)) {
                None | Some((StreamCondition::BadFormat, _)) => Ok(stripped.map(str::to_owned)),
                Some((StreamCondition::PolicyViolation, Some(why))) => {
                    Err(ScalarError::XmlLimit(why))
                }
                Some(_) => Err(ScalarError::Malformed("xml")),
            }
        }
        _ => Ok(None),
    }
}

/// Returns the text after an XML declaration, which many libraries write and MongooseIM ignores.
fn strip_xml_declaration(text: &str) -> Option<&str> {
    let (_, rest) = text.trim_start().strip_prefix("<?xml ")?.split_once("?>")?;
    Some(rest.trim_start())
}

/// Writes a value of a result, which is not null. Returns `None` if it does not fit the scalar.
pub fn write_output(scalar: &str, value: &Value, out: &mut Vec<u8>) -> Option<()> {
    let converted;
    let value = match (scalar, value) {
        ("Int" | "PosInt" | "NonNegInt" | "Float", _) => value.is_number().then_some(value)?,
        ("Boolean", _) => value.is_boolean().then_some(value)?,
        // Many mutations return only the message of a command's result.
        ("String", Value::Object(result)) => result.get("message")?,
        // Backends parse MongooseIM's format, in which a fraction has six digits.
        ("DateTime", Value::String(text)) if text.contains('.') => {
            let mut time = Timestamp::parse(text)?;
            time.micros.get_or_insert(0);
            converted = Value::from(time.to_string());
            &converted
        }
        ("String" | "ID", Value::Number(_) | Value::Bool(_)) => {
            converted = Value::from(value.to_string());
            &converted
        }
        _ => value.is_string().then_some(value)?,
    };
    serde_json::to_writer(out, value).ok()
}
