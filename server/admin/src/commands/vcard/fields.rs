//! Converts between a vCard's XML (XEP-0054 section 9) and its JSON.

use serde_json::{Map, Value};
use xmpp_core::{Element, ns};

use crate::Refusal;
use crate::commands::shared::account_data::check_xml_text;
use Content::{Card, Group, Text};
use Field::{Many, One, Tags};

/// A key of a JSON object, and the child elements that it stands for.
enum Field {
    /// One element, by key and element name.
    One(&'static str, &'static str, Content),
    /// A repeated element, which is a list in JSON.
    Many(&'static str, &'static str, Content),
    /// The key `tags`: a list of the names of empty elements, out of these.
    Tags(&'static [&'static str]),
}

/// The content of an element.
enum Content {
    /// Text, which is a string in JSON.
    Text,
    /// Child elements, which are an object in JSON.
    Group(&'static [Field]),
    /// The fields of another vCard.
    Card,
}

const NAME: &[Field] = &[
    One("family", "FAMILY", Text),
    One("givenName", "GIVEN", Text),
    One("middleName", "MIDDLE", Text),
    One("prefix", "PREFIX", Text),
    One("suffix", "SUFFIX", Text),
];
const IMAGE: &[Field] = &[
    One("type", "TYPE", Text),
    One("binValue", "BINVAL", Text),
    One("extValue", "EXTVAL", Text),
];
const ADDRESS_TAGS: Field = Tags(&["HOME", "WORK", "POSTAL", "PARCEL", "DOM", "INTL", "PREF"]);
const ADDRESS: &[Field] = &[
    ADDRESS_TAGS,
    One("pobox", "POBOX", Text),
    One("extadd", "EXTADD", Text),
    One("street", "STREET", Text),
    One("locality", "LOCALITY", Text),
    One("region", "REGION", Text),
    One("pcode", "PCODE", Text),
    One("country", "CTRY", Text),
];
const LABEL: &[Field] = &[ADDRESS_TAGS, Many("line", "LINE", Text)];
const TELEPHONE: &[Field] = &[
    Tags(&[
        "HOME", "WORK", "VOICE", "FAX", "PAGER", "MSG", "CELL", "VIDEO", "BBS", "MODEM", "ISDN",
        "PCS", "PREF",
    ]),
    One("number", "NUMBER", Text),
];
const EMAIL: &[Field] = &[
    Tags(&["HOME", "WORK", "INTERNET", "PREF", "X400"]),
    One("userId", "USERID", Text),
];
const POSITION: &[Field] = &[One("lat", "LAT", Text), One("lon", "LON", Text)];
const AGENT: &[Field] = &[One("vcard", "vCard", Card), One("extValue", "EXTVAL", Text)];
const ORGANIZATION: &[Field] = &[
    One("orgname", "ORGNAME", Text),
    Many("orgunit", "ORGUNIT", Text),
];
const CATEGORIES: &[Field] = &[Many("keyword", "KEYWORD", Text)];
const SOUND: &[Field] = &[
    One("phonetic", "PHONETIC", Text),
    One("binValue", "BINVAL", Text),
    One("extValue", "EXTVAL", Text),
];
const CLASS: &[Field] = &[Tags(&["PUBLIC", "PRIVATE", "CONFIDENTIAL"])];
const KEY: &[Field] = &[One("type", "TYPE", Text), One("credential", "CRED", Text)];

const VCARD: &[Field] = &[
    One("formattedName", "FN", Text),
    One("nameComponents", "N", Group(NAME)),
    Many("nickname", "NICKNAME", Text),
    Many("photo", "PHOTO", Group(IMAGE)),
    Many("birthday", "BDAY", Text),
    Many("address", "ADR", Group(ADDRESS)),
    Many("label", "LABEL", Group(LABEL)),
    Many("telephone", "TEL", Group(TELEPHONE)),
    Many("email", "EMAIL", Group(EMAIL)),
    Many("jabberId", "JABBERID", Text),
    Many("mailer", "MAILER", Text),
    Many("timeZone", "TZ", Text),
    Many("geo", "GEO", Group(POSITION)),
    Many("title", "TITLE", Text),
    Many("role", "ROLE", Text),
    Many("logo", "LOGO", Group(IMAGE)),
    Many("agent", "AGENT", Group(AGENT)),
    Many("org", "ORG", Group(ORGANIZATION)),
    Many("categories", "CATEGORIES", Group(CATEGORIES)),
    Many("note", "NOTE", Text),
    Many("prodId", "PRODID", Text),
    Many("rev", "REV", Text),
    Many("sortString", "SORT-STRING", Text),
    Many("sound", "SOUND", Group(SOUND)),
    Many("uid", "UID", Text),
    Many("url", "URL", Text),
    Many("desc", "DESC", Text),
    Many("class", "CLASS", Group(CLASS)),
    Many("key", "KEY", Group(KEY)),
];

/// The reason why a JSON object is not a vCard. `path` is the place, such as `vcard.email[0]`.
#[derive(Debug, thiserror::Error)]
pub enum VcardError {
    #[error("{path} must be {expected}")]
    WrongType {
        path: String,
        expected: &'static str,
    },
    #[error("{path} has the unknown key {key:?}; the keys are {known}")]
    UnknownKey {
        path: String,
        key: String,
        known: String,
    },
    #[error("{path} must be one of {known}")]
    UnknownTag { path: String, known: String },
    #[error(transparent)]
    InvalidText(#[from] Refusal),
}

/// Converts a `<vCard/>`. Elements that XEP-0054 does not define are omitted.
pub fn to_json(card: &Element) -> Map<String, Value> {
    read_group(card, VCARD)
}

/// Builds a `<vCard/>`. A null value is the same as a missing one.
pub fn to_xml(card: &Map<String, Value>) -> Result<Element, VcardError> {
    write_group("vCard", VCARD, card, "vcard")
}

impl Field {
    fn key(&self) -> &'static str {
        match self {
            One(key, ..) | Many(key, ..) => key,
            Tags(_) => "tags",
        }
    }

    fn read(&self, parent: &Element) -> Option<Value> {
        let children = parent.elements().filter(|child| child.ns() == ns::VCARD);
        let values: Vec<Value> = match self {
            One(_, name, content) => return content.read(parent.find(name, ns::VCARD)?),
            Many(_, name, content) => children
                .filter(|child| child.name() == *name)
                .filter_map(|child| content.read(child))
                .collect(),
            Tags(known) => children
                .map(Element::name)
                .filter(|name| known.contains(name))
                .map(Value::from)
                .collect(),
        };
        (!values.is_empty()).then_some(Value::Array(values))
    }

    fn write(&self, value: &Value, path: &str) -> Result<Vec<Element>, VcardError> {
        match self {
            One(_, name, content) => Ok(vec![content.write(name, value, path)?]),
            Many(_, name, content) => {
                write_list(value, path, |item, path| content.write(name, item, path))
            }
            Tags(known) => write_list(value, path, |item, path| match item.as_str() {
                Some(name) if known.contains(&name) => Ok(Element::new(name, ns::VCARD)),
                _ => Err(VcardError::UnknownTag {
                    path: path.to_owned(),
                    known: known.join(", "),
                }),
            }),
        }
    }
}

impl Content {
    fn read(&self, element: &Element) -> Option<Value> {
        match self {
            Text => Some(element.content())
                .filter(|text| !text.is_empty())
                .map(Value::String),
            Group(fields) => Some(Value::Object(read_group(element, fields))),
            Card => Some(Value::Object(read_group(element, VCARD))),
        }
    }

    fn write(&self, name: &str, value: &Value, path: &str) -> Result<Element, VcardError> {
        match (self, value) {
            (Text, Value::String(text)) => {
                check_xml_text(path, text)?;
                Ok(Element::new(name, ns::VCARD).text(text))
            }
            (Text, _) => Err(wrong_type(path, "a string")),
            (Group(fields), Value::Object(object)) => write_group(name, fields, object, path),
            (Card, Value::Object(object)) => write_group(name, VCARD, object, path),
            (Group(_) | Card, _) => Err(wrong_type(path, "an object")),
        }
    }
}

fn read_group(element: &Element, fields: &[Field]) -> Map<String, Value> {
    let entry = |field: &Field| Some((field.key().to_owned(), field.read(element)?));
    fields.iter().filter_map(entry).collect()
}

fn write_group(
    name: &str,
    fields: &[Field],
    object: &Map<String, Value>,
    path: &str,
) -> Result<Element, VcardError> {
    let known: Vec<&str> = fields.iter().map(Field::key).collect();
    if let Some(key) = object.keys().find(|key| !known.contains(&key.as_str())) {
        return Err(VcardError::UnknownKey {
            path: path.to_owned(),
            key: key.clone(),
            known: known.join(", "),
        });
    }
    let mut element = Element::new(name, ns::VCARD);
    for field in fields {
        let key = field.key();
        if let Some(value) = object.get(key).filter(|value| !value.is_null()) {
            element = element.children(field.write(value, &format!("{path}.{key}"))?);
        }
    }
    Ok(element)
}

fn write_list(
    value: &Value,
    path: &str,
    write_item: impl Fn(&Value, &str) -> Result<Element, VcardError>,
) -> Result<Vec<Element>, VcardError> {
    let items = value.as_array().ok_or_else(|| wrong_type(path, "a list"))?;
    let items = items.iter().enumerate().filter(|(_, item)| !item.is_null());
    items
        .map(|(index, item)| write_item(item, &format!("{path}[{index}]")))
        .collect()
}

fn wrong_type(path: &str, expected: &'static str) -> VcardError {
    VcardError::WrongType {
        path: path.to_owned(),
        expected,
    }
}

/// The OpenAPI schema of the result of [`to_json`].
#[cfg(feature = "schemas")]
pub mod schema {
    use schemars::{Schema, SchemaGenerator, json_schema};

    use super::*;

    pub fn of_card(_: &mut SchemaGenerator) -> Schema {
        of_group(VCARD)
    }

    pub fn reference(_: &mut SchemaGenerator) -> Schema {
        of_content(&Card)
    }

    fn of_group(fields: &[Field]) -> Schema {
        let entry = |field: &Field| (field.key().to_owned(), of_field(field).to_value());
        let properties: Map<String, Value> = fields.iter().map(entry).collect();
        json_schema!({ "type": "object", "properties": properties })
    }

    fn of_field(field: &Field) -> Schema {
        let items = match field {
            One(.., content) => return of_content(content),
            Many(.., content) => of_content(content),
            Tags(known) => json_schema!({ "type": "string", "enum": known }),
        };
        json_schema!({ "type": "array", "items": items })
    }

    fn of_content(content: &Content) -> Schema {
        match content {
            Text => json_schema!({ "type": "string" }),
            Group(fields) => of_group(fields),
            Card => json_schema!({ "$ref": "#/components/schemas/Vcard" }),
        }
    }
}
