//! The result that is stored for an idempotency key has no secret (delivery: api-retry).

use meerkat_admin::rule::KeyUse;
use meerkat_admin::{commands, without_secrets};
use meerkat_base::testing::read;
use serde_json::{Value, json};

use crate::admin::results::parse;

const SHOWN_ONCE: &str = "Already done with this idempotency key; secrets are shown only once";

/// A field whose name has one of these words probably needs the type `SecretField`.
const SUSPICIOUS_WORDS: [&str; 12] = [
    "answer",
    "cookie",
    "credential",
    "headers",
    "link",
    "page",
    "password",
    "qr",
    "secret",
    "token",
    "uri",
    "url",
];
/// The suspicious fields that grant no access.
const HARMLESS_FIELDS: [&str; 1] = ["getUrl"];

#[test]
fn fields_that_are_named_like_secrets_are_not_stored() {
    let document: Value = serde_json::from_str(&read("priv/openapi.json")).unwrap();
    let mut checked = 0;
    for rule in commands::rules().filter(|rule| rule.key_use != KeyUse::Ignored) {
        let response = &document["paths"][format!("/v1/{}", rule.command)]["post"]["responses"];
        let schema = &response["200"]["content"]["application/json"]["schema"];
        let item = schema.pointer("/properties/items/items");
        let result = complete_example(item.unwrap_or(schema), &document);
        if !suspicious_fields(&result).is_empty() {
            let stored = parse(rule.command, &result).stored;
            assert_eq!(suspicious_fields(&stored), [""; 0], "{}", rule.command);
            checked += 1;
        }
    }
    assert!(checked >= 10, "only {checked} commands return secrets");
}

#[test]
fn only_the_message_beside_a_secret_is_replaced() {
    let link = json!({
        "id": "1", "expires": "soon", "message": "xmpp:a", "uri": "xmpp:a", "page": null, "qr": ["1"],
    });
    let stored_link = json!({
        "id": "1", "expires": "soon", "message": SHOWN_ONCE, "uri": "", "page": null, "qr": [],
    });
    assert_eq!(parse("invite/create", &link).stored, stored_link);

    let ended = json!({
        "sessions": 1, "devices": 1, "tokens": 1, "pushRegistrations": 1, "invitations": 1, "uploadSlots": 1,
        "appPasswords": 1, "browserSessions": 1,
    });
    let recovered = json!({
        "jid": "a@b", "message": "Done", "ended": ended, "review": ["a"], "notEnded": [], "resetLink": link,
    });
    let stored = parse("account/recover", &recovered).stored;
    assert_eq!(stored["message"], "Done");
    assert_eq!(stored["resetLink"], stored_link);

    for (password, message) in [("", "Changed"), ("cauldron", SHOWN_ONCE)] {
        let config =
            json!({ "jid": "a@b", "message": "Changed", "password": password, "ignored": [] });
        let stored = parse("muc/changeRoomConfiguration", &config).stored;
        assert_eq!(stored["password"], "");
        assert_eq!(stored["message"], message);
    }
}

#[test]
fn a_secret_is_hidden_under_any_name_and_only_for_storing() {
    let result = [("anything", meerkat_admin::SecretField("a".to_owned()))];
    assert_eq!(without_secrets(&result), json!([["anything", ""]]));
    assert_eq!(json!(result), json!([["anything", "a"]]));
}

/// Returns a value that has all optional fields.
fn complete_example(schema: &Value, document: &Value) -> Value {
    let example = |part: &Value| complete_example(part, document);
    if let Some(reference) = schema["$ref"].as_str() {
        return example(document.pointer(&reference[1..]).expect("a definition"));
    }
    let given = [&schema["const"], &schema["enum"][0]];
    if let Some(value) = given.into_iter().find(|value| !value.is_null()) {
        return value.clone();
    }
    let alternative = schema["oneOf"].get(0).or(schema["anyOf"].get(0));
    match schema["type"].as_str().or(schema["type"][0].as_str()) {
        Some("object") => {
            let fields = schema["properties"].as_object().into_iter().flatten();
            let fields = fields.map(|(name, part)| (name.clone(), example(part)));
            fields.collect()
        }
        Some("array") => json!([example(&schema["items"])]),
        Some("string") => json!("text"),
        Some("integer" | "number") => json!(1),
        Some("boolean") => json!(true),
        _ => alternative.map(example).unwrap_or_default(),
    }
}

/// Returns the names of the suspicious fields that have a text or a list.
fn suspicious_fields(value: &Value) -> Vec<&str> {
    let items = value.as_array().into_iter().flatten();
    let mut found: Vec<&str> = items.flat_map(suspicious_fields).collect();
    for (name, value) in value.as_object().into_iter().flatten() {
        let has_content = value.as_str().is_some_and(|text| !text.is_empty())
            || value.as_array().is_some_and(|items| !items.is_empty());
        let lower_case = name.to_lowercase();
        let is_suspicious = SUSPICIOUS_WORDS
            .iter()
            .any(|word| lower_case.contains(word));
        if has_content && is_suspicious && !HARMLESS_FIELDS.contains(&name.as_str()) {
            found.push(name);
        }
        found.extend(suspicious_fields(value));
    }
    found
}
