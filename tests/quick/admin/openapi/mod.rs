//! Generates `priv/openapi.json` from the catalog and the commands' result types. This is test code,
//! so that the server does not compile a schema for each type: it includes the finished file.

mod arguments;
mod examples;
mod results;
mod webhooks;

use meerkat_admin::catalog::{self, CatalogEntry};
use meerkat_admin::rule::{Effect, KeyUse};
use meerkat_base::testing::assert_generated_file;
use schemars::SchemaGenerator;
use schemars::generate::SchemaSettings;
use serde_json::{Map, Value, json};

use self::examples::Examples;

/// The prefix of a reference to a schema.
const SCHEMAS: &str = "#/components/schemas/";

const ERRORS: [(&str, &str); 7] = [
    (
        "400",
        "An argument is missing or invalid, or the command needs a module that is disabled.",
    ),
    ("401", "The credentials are missing or wrong."),
    (
        "403",
        "The caller, or the account on whose behalf it acts, lacks the rights.",
    ),
    (
        "404",
        "The domain, account, room or other object does not exist.",
    ),
    ("409", "The object already exists."),
    ("429", "A limit was reached."),
    (
        "503",
        "The server is busy or its database is unavailable. A retry may succeed.",
    ),
];

#[test]
fn document_is_up_to_date() {
    let text = serde_json::to_string_pretty(&document()).unwrap() + "\n";
    assert_generated_file("priv/openapi.json", &text, "MEERKAT_WRITE_OPENAPI");
}

#[test]
fn every_argument_and_result_has_a_type() {
    let document = document();
    let mut untyped = Vec::new();
    for (name, schema) in document["components"]["schemas"].as_object().unwrap() {
        untyped.extend(results::untyped_parts(name, schema));
    }
    for entry in catalog::entries() {
        let schema = results::schema(entry, &mut SchemaGenerator::default());
        untyped.extend(results::untyped_parts(entry.rule.command, &schema));
        let schema = arguments::schema(entry);
        untyped.extend(results::untyped_parts(entry.rule.command, &schema));
    }
    // A message's custom data belongs to the application.
    untyped.retain(|path| !path.ends_with(".data"));
    // The shape of an exported value depends on its part, and includes stored records.
    assert_eq!(untyped, ["ExportItem.value"]);
}

fn document() -> Value {
    let settings = SchemaSettings::draft2020_12().for_serialize();
    let mut generator = settings
        .with(|settings| settings.definitions_path = "/components/schemas".into())
        .into_generator();
    let mut paths = Map::new();
    for entry in catalog::entries() {
        let path = format!("/v1/{}", entry.rule.command);
        paths.insert(path, json!({ "post": operation(entry, &mut generator) }));
    }
    paths.insert(
        "/v1/caller".to_owned(),
        json!({ "get": caller_operation() }),
    );
    let mut schemas = generator.take_definitions(true);
    schemas.insert("Error".to_owned(), error_schema());
    let webhooks = webhooks::section(&mut schemas);
    let error = |(status, description): (&str, &str)| {
        let schema = json!({ "$ref": "#/components/schemas/Error" });
        (status.to_owned(), response(description, schema))
    };
    let mut document = json!({
        "openapi": "3.1.0",
        "info": {
            "title": "Meerkat admin API",
            "version": "1",
            "description": "The commands of meerkatctl, as JSON over HTTP. Later releases may add commands, optional arguments and fields of results.",
            "license": { "name": "Apache License 2.0", "identifier": "Apache-2.0" },
        },
        "security": [{ "token": [] }, { "password": [] }],
        "paths": paths,
        "webhooks": webhooks,
        "components": {
            "schemas": schemas,
            "parameters": {
                "IdempotencyKey": {
                    "name": "Idempotency-Key",
                    "in": "header",
                    "description": "For 24 hours, a retry with the same key returns the first result, without its secrets, and has no second effect. Its response has the header `Idempotent-Replayed: true`.",
                    "schema": { "type": "string", "minLength": 1, "maxLength": 255 },
                    "example": "order-42-shipped",
                },
            },
            "responses": ERRORS.into_iter().map(error).collect::<Map<_, _>>(),
            "securitySchemes": {
                "token": { "type": "http", "scheme": "bearer", "description": "A token from `meerkatctl token create`." },
                "password": { "type": "http", "scheme": "basic", "description": "A user of `[[admin.users]]`." },
            },
        },
    });
    visit_objects(&mut document, &expand_boolean_schemas);
    document
}

/// Replaces the schema `true` with the equivalent `{}`, because openapi-python-client rejects it.
fn expand_boolean_schemas(schema: &mut Map<String, Value>) {
    let parts = schema
        .iter_mut()
        .flat_map(|(key, value)| match (&**key, value) {
            ("properties", Value::Object(properties)) => properties.values_mut().collect(),
            ("items", items) => vec![items],
            _ => Vec::new(),
        });
    for part in parts.filter(|part| part.as_bool() == Some(true)) {
        *part = json!({});
    }
}

fn visit_objects(value: &mut Value, visit: &impl Fn(&mut Map<String, Value>)) {
    match value {
        Value::Object(object) => {
            visit(object);
            object.values_mut().for_each(|v| visit_objects(v, visit));
        }
        Value::Array(items) => items.iter_mut().for_each(|v| visit_objects(v, visit)),
        _ => {}
    }
}

fn operation(entry: &CatalogEntry, generator: &mut SchemaGenerator) -> Value {
    let rule = entry.rule;
    let errors = ERRORS
        .iter()
        .map(|(status, _)| (status.to_string(), error_reference(status)));
    let mut responses: Map<_, _> = errors.collect();
    let result = results::schema(entry, generator);
    let examples = Examples {
        definitions: generator.definitions(),
        category: rule.command.split('/').next().unwrap(),
    };
    let success = if rule.is_stream {
        stream_response(&result["properties"]["items"]["items"])
    } else {
        let example = examples.result(&result);
        let mut success = response("The command succeeded.", result);
        success["content"]["application/json"]["example"] = example;
        success
    };
    responses.insert("200".to_owned(), success);
    let key = (rule.key_use != KeyUse::Ignored)
        .then(|| json!({ "$ref": "#/components/parameters/IdempotencyKey" }));
    let mut description = arguments::without_shell_advice(&entry.description);
    if let Some(details) = &entry.details {
        description = format!("{}.\n\n{details}", description.trim_end_matches('.'));
    }
    json!({
        "parameters": key.as_slice(),
        "operationId": rule.command.replace(['/', '-'], "_"),
        "tags": [rule.command.split('/').next()],
        "summary": entry.summary(),
        "description": description,
        "x-meerkat-role": rule.role.as_str(),
        "x-meerkat-stream": rule.is_stream,
        "x-meerkat-effect": match rule.effect {
            Effect::Read => "read",
            Effect::ReadPrivate => "readPrivate",
            Effect::Change => "change",
            Effect::Send => "send",
        },
        "requestBody": {
            "required": entry.arguments.iter().any(|argument| argument.is_required),
            "content": { "application/json": arguments::media_type(entry, &examples) },
        },
        "responses": responses,
    })
}

fn stream_response(item: &Value) -> Value {
    let error = json!({ "$ref": "#/components/schemas/Error" });
    let line = json!({ "type": "object", "properties": { "item": item, "error": error } });
    json!({
        "description": "A stream of JSON lines. Each line that is not empty has an `item`, or the `error` that ends it.",
        "content": {
            "application/x-ndjson": { "schema": line },
            "text/plain": { "schema": { "type": "string", "description": "The same lines, for a request with `Accept: text/plain`." } },
        },
    })
}

fn caller_operation() -> Value {
    let strings = json!({ "type": "string" });
    let schema = json!({
        "type": "object",
        "required": ["name", "role", "domains", "commands"],
        "properties": {
            "name": strings,
            "role": strings,
            "domains": { "type": ["array", "null"], "items": strings, "description": "Null if the role applies to all domains." },
            "commands": { "type": "array", "items": strings },
        },
    });
    json!({
        "operationId": "caller",
        "summary": "Describe the caller and list the commands that it may run",
        "responses": { "200": response("The caller.", schema), "401": error_reference("401") },
    })
}

fn error_schema() -> Value {
    json!({
        "type": "object",
        "required": ["code", "message"],
        "examples": [{ "code": "badRequest", "message": "missing argument: user" }],
        "properties": {
            "code": { "type": "string", "description": "The cause, for programs." },
            "reason": { "type": "string", "description": "A more exact cause, if there is one: `blockedByRecipient`, `blockedBySender`, `otherDomain`, `outOfReach`, `keyReused` or `domainRequired`." },
            "message": { "type": "string", "description": "The cause, for people. Its wording may change." },
        },
    })
}

fn error_reference(status: &str) -> Value {
    json!({ "$ref": format!("#/components/responses/{status}") })
}

fn response(description: &str, schema: Value) -> Value {
    json!({ "description": description, "content": { "application/json": { "schema": schema } } })
}
