//! Converts the arguments of a field to JSON, and checks them against their types.
//!
//! As in MongooseIM, a null argument or variable is the same as an absent one.

use apollo_compiler::ast::{self, InputValueDefinition, Type};
use apollo_compiler::executable::{Field, Operation};
use apollo_compiler::schema::ExtendedType;
use apollo_compiler::{Node, Schema};
use serde_json::{Map, Value};
use xmpp_core::Limits;

use super::error::RequestError;
use super::{plan, scalar};

/// The memory of the smallest JSON object that has a field.
const OBJECT_BYTES: usize = 640;

/// The variables of a request.
pub struct Inputs<'a> {
    schema: &'a Schema,
    /// The values or defaults of the declared variables. They are checked where they are used.
    pub variables: Map<String, Value>,
    /// The size of all arguments so far. Each use of a variable or a fragment is a copy.
    expanded_bytes: usize,
    max_bytes: usize,
    xml_limits: Limits,
}

impl<'a> Inputs<'a> {
    pub fn new(
        schema: &'a Schema,
        operation: &Operation,
        mut given: Map<String, Value>,
        max_bytes: usize,
        xml_limits: Limits,
    ) -> Result<Inputs<'a>, RequestError> {
        let mut inputs = Inputs {
            schema,
            variables: Map::new(),
            expanded_bytes: 0,
            max_bytes,
            xml_limits,
        };
        for variable in &operation.variables {
            let name = variable.name.as_str();
            let given = given.remove(name).unwrap_or_default();
            let value = match (given, &variable.default_value) {
                (Value::Null, Some(default)) => inputs.evaluate(default)?,
                (Value::Null, None) if variable.ty.is_non_null() => {
                    return Err(missing(&format!("the variable ${name}")));
                }
                (value, _) => value,
            };
            inputs.variables.insert(name.to_owned(), value);
        }
        Ok(inputs)
    }

    /// Returns the arguments of a field as an object, with defaults and without nulls.
    pub fn arguments(&mut self, field: &Field) -> Result<Map<String, Value>, RequestError> {
        let mut given = Map::new();
        for argument in &field.arguments {
            given.insert(argument.name.to_string(), self.evaluate(&argument.value)?);
        }
        self.coerce_fields(&field.name, field.definition.arguments.iter(), given)
    }

    /// Converts a value in the document, and replaces its variables.
    pub fn evaluate(&mut self, value: &ast::Value) -> Result<Value, RequestError> {
        // A number that JSON cannot hold stays text, which no numeric scalar accepts.
        let number = |text: &str| text.parse().map_or_else(|_| text.into(), Value::Number);
        self.expanded_bytes += match value {
            ast::Value::Variable(name) => self.variables.get(name.as_str()).map_or(0, size),
            ast::Value::Enum(name) => name.len(),
            ast::Value::String(text) => text.len(),
            ast::Value::Int(digits) => digits.as_str().len(),
            ast::Value::Float(digits) => digits.as_str().len(),
            ast::Value::Object(fields) => {
                OBJECT_BYTES + fields.iter().map(|(name, _)| name.len()).sum::<usize>()
            }
            _ => 0,
        } + size_of::<Value>();
        let unit = "bytes of expanded variables and fragments";
        plan::check(self.expanded_bytes, self.max_bytes, unit)?;
        Ok(match value {
            ast::Value::Null => Value::Null,
            ast::Value::Enum(name) => name.as_str().into(),
            ast::Value::String(text) => text.as_str().into(),
            ast::Value::Boolean(value) => (*value).into(),
            ast::Value::Int(value) => number(value.as_str()),
            ast::Value::Float(value) => number(value.as_str()),
            ast::Value::Variable(name) => {
                let value = self.variables.get(name.as_str());
                value.cloned().unwrap_or_default()
            }
            ast::Value::List(items) => {
                let items = items.iter().map(|item| self.evaluate(item));
                Value::Array(items.collect::<Result<_, _>>()?)
            }
            ast::Value::Object(fields) => {
                let mut object = Map::new();
                for (name, value) in fields {
                    object.insert(name.to_string(), self.evaluate(value)?);
                }
                object.into()
            }
        })
    }

    fn coerce_fields<'d>(
        &mut self,
        parent: &str,
        definitions: impl Iterator<Item = &'d Node<InputValueDefinition>>,
        mut given: Map<String, Value>,
    ) -> Result<Map<String, Value>, RequestError> {
        let mut coerced = Map::new();
        for definition in definitions {
            let name = definition.name.as_str();
            let given = given.remove(name).unwrap_or_default();
            let value = match (given, &definition.default_value) {
                (Value::Null, Some(default)) => self.evaluate(default)?,
                (Value::Null, None) if !definition.ty.is_non_null() => continue,
                (value, _) => value,
            };
            let value = self.coerce(&format!("{parent}.{name}"), &definition.ty, value)?;
            coerced.insert(name.to_owned(), value);
        }
        match given.keys().next() {
            Some(unknown) => Err(RequestError::invalid(
                "excess_fields_in_object",
                format!("{parent} has no field `{unknown:.64}`"),
            )),
            None => Ok(coerced),
        }
    }

    /// `place` names the value in errors, such as `addContacts.contacts[2].jid`.
    fn coerce(&mut self, place: &str, ty: &Type, value: Value) -> Result<Value, RequestError> {
        let name = match ty {
            _ if value.is_null() && ty.is_non_null() => return Err(missing(place)),
            _ if value.is_null() => return Ok(value),
            Type::List(item_type) | Type::NonNullList(item_type) => {
                let items = match value {
                    Value::Array(items) => items,
                    single => vec![single],
                };
                let items = items.into_iter().enumerate();
                return items
                    .map(|(index, item)| self.coerce(&format!("{place}[{index}]"), item_type, item))
                    .collect();
            }
            Type::Named(name) | Type::NonNullNamed(name) => name,
        };
        let invalid = |code, why: &str| {
            RequestError::invalid(code, format!("{place} is not a valid {name}: {why}"))
        };
        let schema = self.schema;
        match (schema.types.get(name), value) {
            (Some(ExtendedType::InputObject(input)), Value::Object(given)) => {
                let definitions = input.fields.values().map(|field| &field.node);
                Ok(self.coerce_fields(place, definitions, given)?.into())
            }
            (Some(ExtendedType::Enum(choices)), value) => {
                let known = || choices.values.keys().map(|choice| choice.as_str());
                if known().any(|choice| value == choice) {
                    return Ok(value);
                }
                let why = format!("it must be one of {}", Vec::from_iter(known()).join(", "));
                Err(invalid("unknown_enum", &why))
            }
            (Some(ExtendedType::Scalar(_)), value) => {
                scalar::coerce_input(name, value, self.xml_limits)
                    .map_err(|why| invalid("input_coercion", &why.to_string()))
            }
            _ => Err(invalid("type_mismatch", "it must be an object")),
        }
    }
}

fn missing(place: &str) -> RequestError {
    let why = format!("{place} is required, but it is null or missing");
    RequestError::invalid("missing_non_null_param", why)
}

/// Estimates the memory of a value. The JSON parser limits its depth.
fn size(value: &Value) -> usize {
    let content = match value {
        Value::String(text) => text.len(),
        Value::Array(items) => items.iter().map(size).sum(),
        Value::Object(fields) => {
            OBJECT_BYTES + fields.iter().map(|(k, v)| k.len() + size(v)).sum::<usize>()
        }
        _ => 0,
    };
    size_of::<Value>() + content
}
