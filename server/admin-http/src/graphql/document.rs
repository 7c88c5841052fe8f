//! Parses and validates the document of a request, and caches the result.
//!
//! As in MongooseIM, a document may have unused variables and fragments, select fields of different
//! types under one name from the members of a union, pass a variable of the item type for a list,
//! and write `Bool` for `Boolean`.

use std::collections::HashMap;
use std::sync::Arc;

use apollo_compiler::ast::{self, Definition, Type};
use apollo_compiler::diagnostic::{Diagnostic, ToCliReport};
use apollo_compiler::executable::{Selection, Value};
use apollo_compiler::parser::{Parser, SourceSpan};
use apollo_compiler::validation::{DiagnosticData, Valid};
use apollo_compiler::{ExecutableDocument, Node, Schema, name};
use apollo_parser::cst::{self, CstNode};

use super::error::RequestError;

/// The maximum number of tokens, including white space.
const MAX_TOKENS: usize = 15_000;
/// The maximum nesting of selections and values.
const MAX_NESTING: usize = 40;
/// The maximum size of all fragments, times the number of spreads.
const MAX_SPREAD_BYTES: usize = 8 << 20;
const MAX_CACHED_DOCUMENTS: usize = 256;
const MAX_CACHED_BYTES: usize = 4 << 10;

/// A valid document.
pub type Document = Arc<Valid<ExecutableDocument>>;

/// The documents of recent requests. A backend repeats a few documents with different variables.
#[derive(Default)]
pub struct DocumentCache(parking_lot::Mutex<HashMap<String, Document>>);

impl DocumentCache {
    /// Returns the document with this text.
    pub fn parse(&self, schema: &Valid<Schema>, text: String) -> Result<Document, RequestError> {
        // A document with a string literal is rarely repeated, and may contain a password.
        if text.len() > MAX_CACHED_BYTES || text.contains('"') {
            return parse(schema, &text);
        }
        if let Some(document) = self.0.lock().get(&text) {
            return Ok(document.clone());
        }
        let document = parse(schema, &text)?;
        let mut documents = self.0.lock();
        if documents.len() >= MAX_CACHED_DOCUMENTS {
            documents.clear();
        }
        documents.insert(text, document.clone());
        Ok(document)
    }
}

fn parse(schema: &Valid<Schema>, text: &str) -> Result<Document, RequestError> {
    let mut parser = Parser::new()
        .token_limit(MAX_TOKENS)
        .recursion_limit(MAX_NESTING);
    let mut syntax = match parser.parse_ast(text, "query") {
        Ok(syntax) => syntax,
        Err(_) if parser.tokens_reached() > MAX_TOKENS => {
            return Err(RequestError::TooComplex(MAX_TOKENS, "tokens"));
        }
        Err(_) if parser.recursion_reached() > MAX_NESTING => {
            return Err(RequestError::TooComplex(MAX_NESTING, "levels of nesting"));
        }
        Err(invalid) => {
            let first = invalid.errors.iter().next();
            let first = first.map(|error| describe("parser_error", &error));
            return Err(first.unwrap_or(RequestError::NoQuery));
        }
    };
    if let Some(offset) = find_missing_value(text) {
        let sources = syntax.sources.values();
        return Err(RequestError::Invalid {
            code: "parser_error",
            message: "syntax error: an argument or an object field has no value".to_owned(),
            locations: Vec::from_iter(sources.filter_map(|file| file.get_line_column(offset))),
        });
    }
    if spread_bytes(&syntax) > MAX_SPREAD_BYTES {
        let unit = "bytes of expanded fragments";
        return Err(RequestError::TooComplex(MAX_SPREAD_BYTES, unit));
    }
    standardize_variable_types(&mut syntax);
    let invalid = match syntax.to_executable_validate(schema) {
        Ok(document) => return Ok(Arc::new(document)),
        Err(invalid) => invalid,
    };
    let tolerated = tolerated_variables(schema, &invalid.partial);
    let is_tolerated = |error: &DiagnosticData| {
        error.unstable_error_name() == Some("DisallowedVariableUsage")
            && error
                .location()
                .is_some_and(|span| tolerated.contains(&span))
    };
    // An unknown field leaves its parent without a selection, which is reported too, and first.
    let errors = (invalid.errors.iter()).filter(|error| !is_tolerated(error.error));
    let errors = errors.filter_map(|error| Some((code(error.error)?, error)));
    let cause = errors.min_by_key(|(code, _)| *code == "fieldless_object");
    match cause.map(|(code, error)| describe(code, &error)) {
        Some(error) => Err(error),
        None => Ok(Arc::new(Valid::assume_valid(invalid.partial))),
    }
}

/// Estimates the work of validation, which hashes the content of fragments again for each spread.
fn spread_bytes(document: &ast::Document) -> usize {
    let (mut spreads, mut bytes) = (0, 0);
    for definition in &document.definitions {
        match definition {
            Definition::OperationDefinition(own) => spreads += count_spreads(&own.selection_set),
            Definition::FragmentDefinition(own) => {
                spreads += count_spreads(&own.selection_set);
                bytes += own.location().map_or(0, |span| span.node_len());
            }
            _ => {}
        }
    }
    spreads * bytes
}

fn count_spreads(selections: &[ast::Selection]) -> usize {
    let count = |selection: &ast::Selection| match selection {
        ast::Selection::Field(field) => count_spreads(&field.selection_set),
        ast::Selection::InlineFragment(inline) => count_spreads(&inline.selection_set),
        ast::Selection::FragmentSpread(_) => 1,
    };
    selections.iter().map(count).sum()
}

/// Returns the offset of the first argument or object field without a value. apollo-compiler drops
/// these without an error, so `removeOldUsers(domain, ...)` would apply to all domains.
fn find_missing_value(text: &str) -> Option<usize> {
    let parser = apollo_parser::Parser::new(text).recursion_limit(MAX_NESTING);
    let document = parser.parse().document();
    let node = document.syntax().descendants().find(|node| {
        cst::Argument::cast(node.clone()).is_some_and(|argument| argument.value().is_none())
            || cst::ObjectField::cast(node.clone()).is_some_and(|field| field.value().is_none())
    })?;
    Some(node.text_range().start().into())
}

/// Replaces MongooseIM's other names for the built-in scalars (`g_ty` in `graphql_parser.yrl`). Its
/// introspection reports `Boolean` as `Bool`, so generated clients use that name.
fn standardize_variable_types(document: &mut ast::Document) {
    for definition in &mut document.definitions {
        if let Definition::OperationDefinition(operation) = definition {
            for variable in &mut operation.make_mut().variables {
                standardize_type(variable.make_mut().ty.make_mut());
            }
        }
    }
}

fn standardize_type(ty: &mut Type) {
    match ty {
        Type::List(item) | Type::NonNullList(item) => standardize_type(item),
        Type::Named(scalar) | Type::NonNullNamed(scalar) => match scalar.as_str() {
            "Bool" | "bool" | "boolean" => *scalar = name!("Boolean"),
            "string" => *scalar = name!("String"),
            "int" => *scalar = name!("Int"),
            // No argument is a `Float` or an `ID`.
            _ => {}
        },
    }
}

/// Returns the uses of variables that the specification may forbid, but that clients rely on. Their
/// values are still checked.
///
/// * An argument that is a list gets a variable of the item type, which MongooseIM wraps in a list.
/// * A variable in a list or an object, or one that defaults to null, has the right named type.
fn tolerated_variables(schema: &Schema, document: &ExecutableDocument) -> Vec<SourceSpan> {
    let mut values = Vec::from_iter(arguments(document).map(|(value, ty)| (value, ty, false)));
    let mut spans = Vec::new();
    while let Some((value, expected, is_nested)) = values.pop() {
        match value.as_ref() {
            Value::List(items) => values.extend(items.iter().map(|item| (item, expected, true))),
            Value::Object(fields) => {
                let object = schema.get_input_object(expected.inner_named_type());
                values.extend(fields.iter().filter_map(|(name, value)| {
                    Some((value, &*object?.fields.get(name)?.ty, true))
                }));
            }
            Value::Variable(name) => {
                let variables = document.operations.iter().flat_map(|own| &own.variables);
                let mut declared = variables.filter(|variable| variable.name == *name);
                if declared.all(|variable| {
                    let is_item = expected.is_list() && !variable.ty.is_list();
                    let is_null = variable
                        .default_value
                        .as_ref()
                        .is_some_and(|it| it.is_null());
                    variable.ty.inner_named_type() == expected.inner_named_type()
                        && (is_item || is_nested || is_null)
                }) {
                    spans.extend(value.location());
                }
            }
            _ => {}
        }
    }
    spans
}

/// Returns the value and the expected type of each field's arguments.
fn arguments(document: &ExecutableDocument) -> impl Iterator<Item = (&Node<Value>, &Type)> {
    let mut sets = Vec::from_iter(document.operations.iter().map(|own| &own.selection_set));
    sets.extend(document.fragments.values().map(|own| &own.selection_set));
    let mut fields = Vec::new();
    while let Some(set) = sets.pop() {
        for selection in &set.selections {
            match selection {
                Selection::Field(field) => {
                    fields.push(field);
                    sets.push(&field.selection_set);
                }
                Selection::InlineFragment(inline) => sets.push(&inline.selection_set),
                Selection::FragmentSpread(_) => {}
            }
        }
    }
    fields.into_iter().flat_map(|field| {
        field.arguments.iter().filter_map(|argument| {
            let expected = &field.definition.argument_by_name(&argument.name)?.ty;
            Some((&argument.value, &**expected))
        })
    })
}

/// Returns MongooseIM's code for a validation error, or `None` if MongooseIM accepts the document.
fn code(error: &DiagnosticData) -> Option<&'static str> {
    Some(match error.unstable_error_name().unwrap_or_default() {
        "UnusedVariable" | "UnusedFragment" => return None,
        // Members of a union may have different types under one key, because each is planned alone.
        "ConflictingFieldType" => return None,
        "UndefinedField" => "unknown_field",
        "UndefinedArgument" => "excess_args",
        "UndefinedDirective" => "unknown_directive",
        "UndefinedFragment" => "unknown_fragment",
        "UndefinedVariable" => "unbound_variable",
        "UndefinedEnumValue" => "unknown_enum",
        "UndefinedInputValue" => "excess_fields_in_object",
        "UndefinedDefinition"
        | "UndefinedTypeInNamedFragmentTypeCondition"
        | "UndefinedTypeInInlineFragmentTypeCondition" => "not_found",
        "InvalidFragmentSpread" => "fragment_spread",
        "RequiredArgument" | "RequiredField" => "missing_non_null_param",
        "UnsupportedValueType" | "DisallowedVariableUsage" => "type_mismatch",
        "IntCoercionError" | "FloatCoercionError" => "input_coercion",
        "MissingSubselection" => "fieldless_object",
        "SubselectionOnScalarType" => "selection_on_scalar",
        "SubselectionOnEnumType" => "selection_on_enum",
        "RecursiveFragmentDefinition" => "cycles_in_fragments",
        "UniqueArgument"
        | "OperationNameCollision"
        | "FragmentNameCollision"
        | "AmbiguousAnonymousOperation" => "not_unique",
        "RecursionError" | "RecursionLimitError" | "DeeplyNestedType" => "limit",
        _ => "validation_error",
    })
}

fn describe(code: &'static str, error: &Diagnostic<'_, DiagnosticData>) -> RequestError {
    let error = error.to_json();
    RequestError::Invalid {
        code,
        message: error.message,
        locations: error.locations,
    }
}
