//! The request that a webhook receives, from `priv/events.schema.json`.

use serde_json::{Map, Value, json};

use super::SCHEMAS;
use super::examples::Examples;

const EVENTS: &str = include_str!("../../../../priv/events.schema.json");

/// The headers of Standard Webhooks, each with a description and an example.
const HEADERS: [(&str, &str, &str); 3] = [
    (
        "webhook-id",
        "Identifies the request. Repeated events may arrive in other batches, so deduplicate by each event's `event` and `id`.",
        "msg_5b1c0e7f4a9d2c3e8f6a1b0d9c8e7f6a",
    ),
    (
        "webhook-timestamp",
        "The time of the attempt, in seconds since 1970.",
        "1795261800",
    ),
    (
        "webhook-signature",
        "`v1,` and the HMAC-SHA256 of `ID.TIMESTAMP.BODY` in Base64 (Standard Webhooks). With `previous_secret`, a space and a second signature follow.",
        "v1,K5oZfzN95Z9UVu1EsfQmfVNQhnkZ2pj9o9NDN/H/pI4=",
    ),
];

/// Returns the section `webhooks`, and adds its schemas to `definitions`.
pub fn section(definitions: &mut Map<String, Value>) -> Value {
    let events = define_events(definitions);
    let source = Examples {
        definitions,
        category: "",
    };
    let example = |(name, schema): (&String, &Value)| {
        let body = json!({ "events": [source.value("", schema)] });
        (name.clone(), json!({ "value": body }))
    };
    let headers = HEADERS.map(|(name, description, example)| {
        json!({
            "name": name, "in": "header", "required": true, "description": description,
            "schema": { "type": "string" }, "example": example,
        })
    });
    let rejected =
        json!({ "description": "The batch is split in halves. A single event is dropped." });
    json!({ "events": { "post": {
        "operationId": "webhook_events",
        "summary": "Receive a batch of events",
        "description": "The server sends this request to each `[[webhook]]` with the format `meerkat`. Verify the signature on the unparsed body, and respond to a wrong one with 401.",
        "security": [],
        "parameters": headers,
        "requestBody": { "required": true, "content": { "application/json": {
            "schema": { "$ref": format!("{SCHEMAS}WebhookRequest") },
            "examples": events.iter().map(example).collect::<Value>(),
        } } },
        "responses": {
            "2XX": { "description": "The events are confirmed." },
            "400": rejected, "413": rejected, "422": rejected,
            "default": { "description": "The request is repeated, and later events are held back." },
        },
    } } })
}

/// Returns a reference to each event's schema, by the event's name.
fn define_events(definitions: &mut Map<String, Value>) -> Map<String, Value> {
    let mut define = |name: String, schema: Value| {
        let reference = json!({ "$ref": format!("{SCHEMAS}{name}") });
        assert!(!definitions.contains_key(&name), "{name} is defined twice");
        definitions.insert(name, schema);
        reference
    };
    let mut document: Value = serde_json::from_str(EVENTS).unwrap();
    super::visit_objects(&mut document, &|schema| {
        if let Some(Value::String(target)) = schema.get_mut("$ref") {
            let name = pascal_case(target.trim_start_matches("#/$defs/"));
            *target = format!("{SCHEMAS}Event{name}");
        }
        // It has only conditions between fields, which client generators take for inheritance.
        schema.remove("allOf");
        // Results also leave this default out.
        if schema.get("additionalProperties") == Some(&Value::Bool(true)) {
            schema.remove("additionalProperties");
        }
    });
    for (name, schema) in document["$defs"].as_object().unwrap() {
        define(format!("Event{}", pascal_case(name)), schema.clone());
    }
    let mut events = Map::new();
    for schema in document["oneOf"].as_array().unwrap() {
        let name = schema["properties"]["event"]["const"].as_str().unwrap();
        let reference = define(format!("{}Event", pascal_case(name)), schema.clone());
        events.insert(name.to_owned(), reference);
    }
    let target = |(name, reference): (&String, &Value)| (name.clone(), reference["$ref"].clone());
    let event = json!({
        "oneOf": events.values().collect::<Vec<_>>(),
        "discriminator": { "propertyName": "event", "mapping": events.iter().map(target).collect::<Value>() },
    });
    let request = json!({
        "type": "object",
        "description": "The body of a webhook's request. `meerkatctl doctor` sends one without events.",
        "required": ["events"],
        "properties": { "events": { "type": "array", "items": event } },
    });
    define("WebhookRequest".to_owned(), request);
    events
}

fn pascal_case(name: &str) -> String {
    let capitalize = |word: &str| word[..1].to_ascii_uppercase() + &word[1..];
    name.split(['.', '-', '_']).map(capitalize).collect()
}
