//! A parsed command as the rights check and the audit log see it: its name, its rule, and the
//! values of the rule's targets.

use serde_json::{Value, json};
use xmpp_core::{Element, Jid, Kind, Limits, Stanza, Type};

use super::commands::stanza;
use super::rule::{KeyUse, Rule, Target};
use super::{AdminCommand, Code, Refusal, catalog};

/// One call of a command.
pub struct Invocation {
    /// The command's name, such as `account/registerUser`.
    pub name: String,
    /// `None` for a command that only the control socket offers.
    pub rule: Option<&'static Rule>,
    pub arguments: Value,
}

impl Invocation {
    pub fn new(command: &AdminCommand) -> Invocation {
        // Serde wraps the arguments in one object for each word of the name.
        let mut arguments = serde_json::to_value(command).expect("every argument is a JSON value");
        let mut name = String::new();
        while name.is_empty() || catalog::is_category(&name) {
            let Value::Object(object) = arguments.take() else {
                break;
            };
            let (word, inside) = object.into_iter().next().unwrap_or_default();
            if !name.is_empty() {
                name.push('/');
            }
            name.push_str(&word);
            arguments = inside;
        }
        Invocation {
            rule: catalog::find(&name).map(|entry| entry.rule),
            name,
            arguments,
        }
    }

    /// Builds the command again, after its arguments have been changed.
    pub(super) fn to_command(&self) -> Result<AdminCommand, Refusal> {
        let wrap = |inside, word: &str| json!({ word: inside });
        let command = self.name.rsplit('/').fold(self.arguments.clone(), wrap);
        // The control socket reads bytes too, so both share one compiled deserializer. Serde's
        // message may quote a password.
        serde_json::from_slice(command.to_string().as_bytes())
            .map_err(|_| Refusal::new(Code::BadRequest, "the arguments are invalid"))
    }

    /// Returns the command's use of an idempotency key.
    pub fn key_use(&self) -> KeyUse {
        self.rule.map_or(KeyUse::Ignored, |rule| rule.key_use)
    }

    /// Returns the size of the arguments as JSON text.
    pub fn len_bytes(&self) -> usize {
        self.arguments.to_string().len()
    }

    /// Returns the addresses or names that the command has for a target. They are not validated.
    pub fn values(&self, target: &Target) -> Vec<String> {
        match *target {
            Target::Scope(path)
            | Target::Account(path)
            | Target::Recorded(path)
            | Target::Peer(path) => self.texts(path).map(str::to_owned).collect(),
            Target::AccountParts { username, domain } | Target::Invitee { username, domain } => {
                let username = self.texts(username).next();
                let join = |domain: &str| match username {
                    Some(username) => format!("{username}@{domain}"),
                    None => domain.to_owned(),
                };
                self.texts(domain).map(join).collect()
            }
            Target::StanzaSender(path) => self
                .texts(path)
                .filter_map(|xml| Element::parse_start_tag(xml.trim().as_bytes()).ok())
                .filter_map(|stanza| Jid::parse(stanza.attribute("from")?).ok())
                .map(|from| from.to_string())
                .collect(),
        }
    }

    /// Returns the stanza of `sendStanza` if it reads or changes data: an IQ request, or presence
    /// that changes a subscription.
    pub fn request(&self, limits: Limits) -> Option<Stanza> {
        let mut targets = self.rule?.targets.iter();
        let xml = targets.find_map(|target| match target {
            Target::StanzaSender(path) => self.texts(path).next(),
            _ => None,
        });
        // Messages are by far the most frequent, and need no parsing.
        let xml = xml
            .map(str::trim)
            .filter(|xml| !xml.starts_with("<message "))?;
        let stanza = stanza::parse(xml.as_bytes(), limits).ok()?;
        let is_subscription = matches!(
            stanza.type_,
            Type::Subscribe | Type::Subscribed | Type::Unsubscribe | Type::Unsubscribed
        );
        let is_query = stanza.kind == Kind::Iq && matches!(stanza.type_, Type::Get | Type::Set);
        (is_query || is_subscription).then_some(stanza)
    }

    /// Returns the strings at a path of [`Target`].
    pub fn texts(&self, path: &str) -> impl Iterator<Item = &str> {
        let mut found = Vec::new();
        collect_texts(&self.arguments, path, &mut found);
        found.into_iter()
    }

    /// Like [`Self::texts`], for changing them. It finds nothing inside an argument in JSON.
    pub(super) fn texts_mut(&mut self, key: &str) -> impl Iterator<Item = &mut String> {
        let value = self.arguments.get_mut(key).and_then(|value| match value {
            Value::Object(group) => group.get_mut(key),
            _ => Some(value),
        });
        let values = match value {
            Some(Value::Array(items)) => items.as_mut_slice(),
            Some(single) => std::slice::from_mut(single),
            None => &mut [],
        };
        values.iter_mut().filter_map(|value| match value {
            Value::String(text) => Some(text),
            _ => None,
        })
    }
}

fn collect_texts<'a>(parent: &'a Value, path: &str, found: &mut Vec<&'a str>) {
    let (key, rest) = path.split_once('.').unwrap_or((path, ""));
    let Some(value) = parent.get(key) else {
        return;
    };
    // An argument group that is not flattened in JSON repeats its key.
    let values = match value.get(key).unwrap_or(value) {
        Value::Array(items) => items.as_slice(),
        single => std::slice::from_ref(single),
    };
    for value in values {
        if rest.is_empty() {
            found.extend(value.as_str());
        } else {
            collect_texts(value, rest, found);
        }
    }
}
