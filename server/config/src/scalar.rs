//! Parsing and formatting of each value type.

use std::net::{IpAddr, SocketAddr};
use std::path::{Path, PathBuf};
use std::str::FromStr;

use meerkat_base::size;
use xmpp_core::BareJid;

use crate::cluster::{HostPort, NodeName, Seed};
use crate::component::DelegatedNamespace;
use crate::error::ConfigErrorKind;
use crate::events::{Broker, TopicName};
use crate::limits::MemoryBudget;
use crate::name_patterns::{NamePattern, NamePatterns};
use crate::read::ConfigReader;
use crate::s2s::DomainPattern;
use crate::schema::{Key, Setting, SettingView, Toml};
use crate::service_domains::ServiceDomain;
use crate::source::{Content, Node, parse_value};
use crate::turn::PortRange;
use crate::url_path::UrlPath;
use crate::values::{Domain, Limit, LogFilter, Network, Secret, Uri};
use crate::webhook::WebhookUrl;
use crate::webhook_secret::WebhookSecret;
use crate::words::Word;

/// A single value, or a list of them.
pub(crate) trait Scalar: Sized {
    /// The type, as the manual names it.
    fn type_name() -> String;
    /// Parses the value of `node`. On failure, reports the errors to `reader` and returns `None`.
    fn from_node(node: &Node, key: &Key, path: &str, reader: &mut ConfigReader) -> Option<Self>;
    /// Formats the value as TOML, or returns `None` if it is unset.
    fn to_toml(&self) -> Option<String>;
    /// Like `to_toml`, with secrets masked.
    fn to_masked_toml(&self) -> Option<String> {
        self.to_toml()
    }
    /// Returns the value if it is a path.
    fn to_file(&self) -> Option<&Path> {
        None
    }
}

impl<T: Scalar> Setting for T {
    fn type_name(&self) -> String {
        <T as Scalar>::type_name()
    }

    fn read(&mut self, node: &Node, key: &Key, path: &str, reader: &mut ConfigReader) {
        if let Some(value) = T::from_node(node, key, path, reader) {
            *self = value;
        }
    }

    fn view(&self) -> SettingView<'_> {
        SettingView::Value(
            self.to_toml()
                .zip(self.to_masked_toml())
                .map(|(exact, displayed)| Toml {
                    exact,
                    masked: displayed,
                }),
        )
    }

    fn file(&self) -> Option<&Path> {
        self.to_file()
    }
}

/// An optional key.
impl<T: Scalar> Scalar for Option<T> {
    fn type_name() -> String {
        <T as Scalar>::type_name()
    }

    fn from_node(node: &Node, key: &Key, path: &str, reader: &mut ConfigReader) -> Option<Self> {
        T::from_node(node, key, path, reader).map(Some)
    }

    fn to_file(&self) -> Option<&Path> {
        self.as_ref()?.to_file()
    }

    fn to_toml(&self) -> Option<String> {
        self.as_ref().and_then(T::to_toml)
    }

    fn to_masked_toml(&self) -> Option<String> {
        self.as_ref().and_then(T::to_masked_toml)
    }
}

impl<T: Scalar> Scalar for Vec<T> {
    fn type_name() -> String {
        format!("a list, each {}", <T as Scalar>::type_name())
    }

    fn from_node(node: &Node, key: &Key, path: &str, reader: &mut ConfigReader) -> Option<Self> {
        let from_variable = match &node.content {
            Content::Text(text) => Some(list(text, node)),
            _ => None,
        };
        let node = from_variable.as_ref().unwrap_or(node);
        let Content::Array(entries) = &node.content else {
            reader.wrong_type(node, path, "a list");
            return None;
        };
        let values: Vec<Option<T>> = entries
            .iter()
            .enumerate()
            .map(|(index, entry)| T::from_node(entry, key, &format!("{path}[{index}]"), reader))
            .collect();
        values.into_iter().collect()
    }

    fn to_toml(&self) -> Option<String> {
        let values: Vec<String> = self.iter().filter_map(T::to_toml).collect();
        Some(format!("[{}]", values.join(", ")))
    }

    fn to_masked_toml(&self) -> Option<String> {
        let values: Vec<String> = self.iter().filter_map(T::to_masked_toml).collect();
        Some(format!("[{}]", values.join(", ")))
    }
}

/// Parses a list in an environment variable: as TOML if it starts with a bracket, otherwise as
/// comma-separated values.
fn list(text: &str, node: &Node) -> Node {
    if text.trim_start().starts_with('[') {
        return parse_value(text, &node.origin).unwrap_or_else(|| node.clone());
    }
    let entries = text
        .split(',')
        .map(str::trim)
        .filter(|entry| !entry.is_empty())
        .map(|entry| Node {
            origin: node.origin.clone(),
            content: Content::Text(entry.to_owned()),
        });
    Node {
        origin: node.origin.clone(),
        content: Content::Array(entries.collect()),
    }
}

impl Scalar for bool {
    fn type_name() -> String {
        "a boolean".to_owned()
    }

    fn from_node(node: &Node, _: &Key, path: &str, reader: &mut ConfigReader) -> Option<Self> {
        reader.boolean(node, path)
    }

    fn to_toml(&self) -> Option<String> {
        Some(self.to_string())
    }
}

/// Parses a number within the key's range, or up to the type's maximum `max` if the key has no
/// range.
fn number(node: &Node, key: &Key, max: u64, path: &str, reader: &mut ConfigReader) -> Option<u64> {
    let range = key.range.clone().unwrap_or(0..=max);
    let found = match &node.content {
        Content::Integer(number) => number.and_then(|number| u64::try_from(number).ok()),
        Content::String(text) | Content::Text(text) if key.is_size() => {
            let Ok(bytes) = size::parse(text) else {
                let wanted = size::FORMAT;
                reader.report(node, path, ConfigErrorKind::Malformed { wanted });
                return None;
            };
            Some(bytes)
        }
        Content::Text(text) => match text.replace('_', "").parse::<i128>() {
            Ok(number) => u64::try_from(number).ok(),
            Err(_) => {
                reader.wrong_type(node, path, wanted_number(&range));
                return None;
            }
        },
        _ => {
            reader.wrong_type(node, path, wanted_number(&range));
            return None;
        }
    };
    let found = found.filter(|number| range.contains(number));
    if found.is_none() {
        let written = match &node.content {
            Content::Integer(Some(number)) => number.to_string(),
            Content::String(text) | Content::Text(text) => text.clone(),
            _ => "more than 64 bits".into(),
        };
        reader.report(
            node,
            path,
            ConfigErrorKind::OutOfRange {
                found: written,
                min: *range.start(),
                max: *range.end(),
            },
        );
    }
    found
}

fn wanted_number(range: &std::ops::RangeInclusive<u64>) -> String {
    format!("a number from {} to {}", range.start(), range.end())
}

macro_rules! numbers {
    ($($Type:ty)+) => { $(
        impl Scalar for $Type {
            fn type_name() -> String {
                "an integer".to_owned()
            }

            fn from_node(node: &Node, key: &Key, path: &str, reader: &mut ConfigReader) -> Option<Self> {
                let max = <$Type>::MAX as u64;
                number(node, key, max, path, reader).and_then(|number| number.try_into().ok())
            }

            fn to_toml(&self) -> Option<String> {
                Some(grouped(*self as u64))
            }
        }
    )+ };
}

numbers!(u16 u32 u64);

impl Scalar for Limit {
    fn type_name() -> String {
        "\"none\" or an integer".to_owned()
    }

    fn from_node(node: &Node, key: &Key, path: &str, reader: &mut ConfigReader) -> Option<Self> {
        match &node.content {
            Content::String(text) | Content::Text(text) if text == "none" => Some(Limit::None),
            Content::String(_) if !key.is_size() => {
                let wanted = "an integer without quotes or a unit, or \"none\"";
                reader.report(node, path, ConfigErrorKind::Malformed { wanted });
                None
            }
            _ => number(node, key, i64::MAX as u64, path, reader).map(Limit::AtMost),
        }
    }

    fn to_toml(&self) -> Option<String> {
        Some(self.at_most().map_or_else(|| quoted("none"), grouped))
    }
}

impl Scalar for MemoryBudget {
    fn type_name() -> String {
        "\"auto\", \"none\" or an integer".to_owned()
    }

    fn from_node(node: &Node, key: &Key, path: &str, reader: &mut ConfigReader) -> Option<Self> {
        match &node.content {
            Content::String(text) | Content::Text(text) if text == "auto" => {
                Some(MemoryBudget::Auto)
            }
            Content::String(text) | Content::Text(text) if text == "none" => {
                Some(MemoryBudget::None)
            }
            Content::String(text) if size::parse(text).is_err() => {
                let wanted = "\"auto\", \"none\", or a size such as \"2 GiB\"";
                reader.report(node, path, ConfigErrorKind::Malformed { wanted });
                None
            }
            _ => number(node, key, i64::MAX as u64, path, reader).map(MemoryBudget::Bytes),
        }
    }

    fn to_toml(&self) -> Option<String> {
        Some(match self {
            MemoryBudget::Auto => quoted("auto"),
            MemoryBudget::None => quoted("none"),
            MemoryBudget::Bytes(bytes) => grouped(*bytes),
        })
    }
}

impl Scalar for NamePatterns {
    fn type_name() -> String {
        "a list of regular expressions".to_owned()
    }

    fn from_node(node: &Node, key: &Key, path: &str, reader: &mut ConfigReader) -> Option<Self> {
        Vec::from_node(node, key, path, reader).map(NamePatterns)
    }

    fn to_toml(&self) -> Option<String> {
        self.0.to_toml()
    }
}

impl<T: Word> Scalar for T {
    fn type_name() -> String {
        let words: Vec<String> = T::WORDS.iter().map(|word| format!("`{word}`")).collect();
        format!("one of {}", words.join(", "))
    }

    fn from_node(node: &Node, _: &Key, path: &str, reader: &mut ConfigReader) -> Option<Self> {
        reader
            .word(node, path, T::WORDS)
            .and_then(|word| word.parse().ok())
    }

    fn to_toml(&self) -> Option<String> {
        Some(quoted(&self.to_string()))
    }
}

fn text<'a>(
    node: &'a Node,
    wanted: &str,
    path: &str,
    reader: &mut ConfigReader,
) -> Option<&'a str> {
    match &node.content {
        Content::String(text) | Content::Text(text) => Some(text),
        _ => {
            reader.wrong_type(node, path, wanted);
            None
        }
    }
}

impl Scalar for String {
    fn type_name() -> String {
        "a string".to_owned()
    }

    fn from_node(node: &Node, _: &Key, path: &str, reader: &mut ConfigReader) -> Option<Self> {
        text(node, "a string", path, reader).map(str::to_owned)
    }

    fn to_toml(&self) -> Option<String> {
        Some(quoted(self))
    }
}

impl Scalar for Secret {
    fn type_name() -> String {
        "a secret string".to_owned()
    }

    fn from_node(node: &Node, _: &Key, path: &str, reader: &mut ConfigReader) -> Option<Self> {
        text(node, "a string", path, reader).map(Secret::new)
    }

    fn to_toml(&self) -> Option<String> {
        Some(quoted(self.reveal()))
    }

    fn to_masked_toml(&self) -> Option<String> {
        Some(quoted(&self.to_string()))
    }
}

/// Parses a string whose value must not appear in the error message.
fn parse_secret<T: FromStr>(
    node: &Node,
    wanted: &'static str,
    path: &str,
    reader: &mut ConfigReader,
) -> Option<T> {
    let parsed = text(node, "a string", path, reader)?.parse().ok();
    if parsed.is_none() {
        reader.report(node, path, ConfigErrorKind::Malformed { wanted });
    }
    parsed
}

impl Scalar for WebhookSecret {
    fn type_name() -> String {
        WebhookSecret::FORMAT.to_owned()
    }

    fn from_node(node: &Node, _: &Key, path: &str, reader: &mut ConfigReader) -> Option<Self> {
        parse_secret(node, WebhookSecret::FORMAT, path, reader)
    }

    fn to_toml(&self) -> Option<String> {
        self.text.to_toml()
    }

    fn to_masked_toml(&self) -> Option<String> {
        self.text.to_masked_toml()
    }
}

impl Scalar for WebhookUrl {
    fn type_name() -> String {
        WebhookUrl::FORMAT.to_owned()
    }

    fn from_node(node: &Node, _: &Key, path: &str, reader: &mut ConfigReader) -> Option<Self> {
        parse_secret(node, WebhookUrl::FORMAT, path, reader)
    }

    fn to_toml(&self) -> Option<String> {
        Some(quoted(&self.text))
    }

    fn to_masked_toml(&self) -> Option<String> {
        Some(quoted(&format!("{self}/***")))
    }
}

impl Scalar for PathBuf {
    fn type_name() -> String {
        "a path".to_owned()
    }

    fn from_node(node: &Node, _: &Key, path: &str, reader: &mut ConfigReader) -> Option<Self> {
        let text = text(node, "a path", path, reader)?;
        if text.is_empty() {
            reader.report(node, path, ConfigErrorKind::Empty);
            return None;
        }
        Some(text.into())
    }

    fn to_toml(&self) -> Option<String> {
        Some(quoted(&self.to_string_lossy()))
    }

    fn to_file(&self) -> Option<&Path> {
        Some(self)
    }
}

/// Implements `Scalar` through `FromStr` and `Display`, with a description of the expected format.
macro_rules! from_text {
    ($($Type:ty: $wanted:literal,)+) => { $(
        impl Scalar for $Type {
            fn type_name() -> String {
                $wanted.to_owned()
            }

            fn from_node(node: &Node, _: &Key, path: &str, reader: &mut ConfigReader) -> Option<Self> {
                let value = <$Type>::from_str(text(node, $wanted, path, reader)?);
                if value.is_err() {
                    reader.report(node, path, ConfigErrorKind::Malformed { wanted: $wanted });
                }
                value.ok()
            }

            fn to_toml(&self) -> Option<String> {
                Some(quoted(&self.to_string()))
            }
        }
    )+ };
}

from_text! {
    IpAddr: "an IP address",
    SocketAddr: "an IP address with a port, such as \"192.0.2.53:53\"",
    Network: "an IP address, or a network such as \"10.0.0.0/8\"",
    PortRange: "a range of ports, such as \"50000-50099\"",
    Domain: "a domain name",
    ServiceDomain: "a domain name, or a pattern such as \"muc.@HOST@\"",
    UrlPath: "a URL path (letters, digits, '/', '.', '_', '-', '~'), such as \"/xmpp\"",
    NamePattern: "a regular expression without look-around, backreferences or Unicode classes",
    BareJid: "a bare JID, such as \"juliet@example.com\"",
    DomainPattern: "a domain name, or \"*.\" followed by a domain name",
    DelegatedNamespace: "a namespace, optionally followed by attribute names",
    LogFilter: "a log target and a level, such as \"meerkat_transport::c2s=debug\"",
    Uri: "a URI with a scheme",
    Broker: "a host and a port, such as \"127.0.0.1:19094\"",
    NodeName: "a node name, such as \"meerkat@meerkat-0\"",
    HostPort: "a host with or without a port, such as \"meerkat-0:4369\"",
    Seed: "another node, such as \"meerkat@meerkat-0:4369\" or \"10.0.0.7:4369\"",
    TopicName: "a topic name (letters, digits, '.', '_', '-'), or empty",
}

pub(crate) fn quoted(text: &str) -> String {
    toml::Value::String(text.to_owned()).to_string()
}

/// Formats a number with underscores between groups of three digits, as TOML allows.
pub(crate) fn grouped(number: u64) -> String {
    let digits = number.to_string();
    if digits.len() < 5 {
        return digits;
    }
    let mut text = String::new();
    for (index, digit) in digits.chars().enumerate() {
        if index > 0 && (digits.len() - index).is_multiple_of(3) {
            text.push('_');
        }
        text.push(digit);
    }
    text
}
