//! Derives examples from schemas and the names of their fields, so that a new command or event
//! needs none of its own.

use meerkat_admin::catalog::{Argument, ArgumentType, CatalogEntry};
use serde_json::{Map, Value, json};

use meerkat_tests::samples;

const STANZA_ID: &str = "5u3Xn1Zq2mJw8y0aVb4cTg";
const STANZA: &str = "<message from='juliet@example.com' to='romeo@example.com' type='chat'>\
    <body>Good night</body></message>";

/// The source of the examples for one command or for the events.
pub struct Examples<'a> {
    /// The targets of `$ref`.
    pub definitions: &'a Map<String, Value>,
    /// The command's category, which decides what a field such as `room` or `jid` is.
    pub category: &'a str,
}

impl Examples<'_> {
    /// Returns the required arguments, the domain, and as few others as the command's parser demands.
    pub fn request(&self, entry: &CatalogEntry, schema: &Value) -> Value {
        let (required, optional): (Vec<_>, Vec<_>) = entry
            .arguments
            .iter()
            .partition(|a| a.is_required || a.defaults_to_only_domain());
        let singles = optional.iter().map(|a| vec![*a]);
        let pairs = optional
            .iter()
            .flat_map(|a| optional.iter().map(|b| vec![*a, *b]));
        let build = |further: Vec<&Argument>| {
            let chosen = required.iter().copied().chain(further);
            let field = |a: &Argument| (a.name.clone(), self.argument(a, schema));
            chosen.map(field).collect::<Value>()
        };
        let choices = [Vec::new()].into_iter().chain(singles).chain(pairs);
        let is_valid = |example: &Value| entry.parse_json(example.clone()).is_ok();
        let valid = choices.map(build).find(is_valid);
        valid.unwrap_or_else(|| panic!("{} accepts no example", entry.rule.command))
    }

    /// Returns a value that the argument's parser accepts. `request` is the schema of the body.
    pub fn argument(&self, argument: &Argument, request: &Value) -> Value {
        let schema = &request["properties"][&argument.name];
        if argument.type_ != ArgumentType::Text {
            return self.value(&argument.name, schema);
        }
        let mut text = self.text(&argument.name, schema).to_owned();
        if !samples::is_valid(argument, &text) {
            text = samples::value(argument);
        }
        if argument.is_list {
            json!([text])
        } else {
            json!(text)
        }
    }

    /// Returns a result. In the commands for rooms, its `jid` is the room.
    pub fn result(&self, schema: &Value) -> Value {
        let mut result = self.value("", schema);
        if self.category.starts_with("muc") && result.get("jid").is_some() {
            result["jid"] = json!(self.text("room", &Value::Null));
        }
        result
    }

    /// Returns a value for the field `name`.
    pub fn value(&self, name: &str, schema: &Value) -> Value {
        let given = [&schema["const"], &schema["enum"][0], &schema["examples"][0]];
        if let Some(value) = given.into_iter().find(|value| !value.is_null()) {
            return value.clone();
        }
        if let Some(reference) = schema["$ref"].as_str() {
            return match reference.trim_start_matches(super::SCHEMAS) {
                "EventId" => json!(STANZA_ID),
                "Vcard" => json!({ "formattedName": "Juliet Capulet" }),
                target if schema["type"] == "object" => {
                    self.object(schema, Some(self.value(name, &self.definitions[target])))
                }
                target => self.value(name, &self.definitions[target]),
            };
        }
        let alternative = schema["oneOf"].get(0).or(schema["anyOf"].get(0));
        let alternative = alternative.map(|first| self.value(name, first));
        let is_nullable = schema["type"][1] == "null";
        match schema["type"].as_str().or(schema["type"][0].as_str()) {
            _ if is_nullable && matches!(name, "next" | "error" | "code") => Value::Null,
            Some("object") => self.object(schema, alternative),
            Some("array") => match schema["prefixItems"].as_array() {
                Some(items) => items.iter().map(|item| self.value(name, item)).collect(),
                None => json!([self.value(name, &schema["items"])]),
            },
            Some("string") => json!(self.text(name, schema)),
            Some("integer" | "number") => json!(1),
            Some("boolean") => json!(true),
            _ => alternative.unwrap_or_default(),
        }
    }

    /// Returns an object with the required fields, and with those of a flattened enum's `variant`.
    fn object(&self, schema: &Value, variant: Option<Value>) -> Value {
        let mut object = variant.filter(Value::is_object).unwrap_or(json!({}));
        let required = [&schema["required"], &schema["then"]["required"]];
        let names = required.into_iter().filter_map(Value::as_array).flatten();
        for name in names.filter_map(Value::as_str) {
            object[name] = self.value(name, &schema["properties"][name]);
        }
        if let Some(keys) = schema.get("propertyNames") {
            object[self.text("account", keys)] = self.value("", &schema["additionalProperties"]);
        }
        object
    }

    fn text<'s>(&self, name: &str, schema: &'s Value) -> &'s str {
        let description = schema["description"].as_str().unwrap_or_default();
        let is_session = description.contains("full JID") && !description.contains("bare");
        match (self.category, name) {
            _ if is_session => "juliet@example.com/phone",
            (_, "session" | "sessions") => "juliet@example.com/phone",
            ("muc_light", "room") => "team@muclight.example.com",
            ("muc_light", "mucDomain") => "muclight.example.com",
            (_, "room") => "hall@conference.example.com",
            (_, "mucDomain") => "conference.example.com",
            (_, "service") => "pubsub.example.com",
            ("s2s", "domain") => "remote.example",
            (_, "domain" | "domains" | "host") => "example.com",
            (_, "user" | "userA" | "account" | "jid" | "owner" | "archive")
            | (_, "from" | "sender" | "senderJid" | "caller" | "actor") => "juliet@example.com",
            (_, "to" | "recipient" | "with" | "userB" | "contact" | "contacts")
            | (_, "users" | "members") => "romeo@example.com",
            (_, "username" | "nick") => "juliet",
            (_, "toNick") => "romeo",
            (_, "password" | "newPassword") => "a long random text",
            (_, "body" | "messageBody") => "Good night",
            (_, "stanza") => STANZA,
            (_, "stanzaId" | "stanzaIds" | "stanza_id") => STANZA_ID,
            (_, "id" | "message_id") => "5b0e6f4a9c1d2e37",
            (
                _,
                "time" | "timestamp" | "before" | "created" | "expires" | "until" | "mutedUntil",
            ) => "2026-01-31T12:00:00.000Z",
            ("pubsub", "node") => "news",
            (_, "node") => "meerkat@meerkat-0",
            ("session", "status") | (_, "show") => "away",
            ("vcard", "name") => "NICKNAME",
            (_, "level") => "info",
            (_, "set") => "roomname=Hall",
            (_, "url") => "https://example.com/balcony.jpg",
            (_, "filename") => "balcony.jpg",
            (_, "element") => "settings",
            (_, "nameSpace") => "urn:example:app",
            (_, "elementString") => "<settings xmlns='urn:example:app'/>",
            (_, "reason") => "Spam",
            (_, "type") => "chat",
            (_, "affiliation") if description.is_empty() => "member",
            // Such a description lists the values.
            _ if description.starts_with('`') => description.split('`').nth(1).unwrap_or_default(),
            _ if description.contains("JID") => "juliet@example.com",
            _ => "example",
        }
    }
}
