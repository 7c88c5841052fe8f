//! Parses and validates the document of a request, and caches the result.

use std::collections::HashMap;
use std::sync::Arc;

use apollo_compiler::diagnostic::Diagnostic;
use apollo_compiler::parser::Parser;
use apollo_compiler::validation::{DiagnosticData, Valid};
use apollo_compiler::{ExecutableDocument, Schema};

use super::error::RequestError;

/// The maximum number of tokens, including white space.
const MAX_TOKENS: usize = 15_000;
/// The maximum nesting of selections and values.
const MAX_NESTING: usize = 40;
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
            return parse(schema, text);
        }
        if let Some(document) = self.0.lock().get(&text) {
            return Ok(document.clone());
        }
        let document = parse(schema, text.clone())?;
        let mut documents = self.0.lock();
        if documents.len() >= MAX_CACHED_DOCUMENTS {
            documents.clear();
        }
        documents.insert(text, document.clone());
        Ok(document)
    }
}

fn parse(schema: &Valid<Schema>, text: String) -> Result<Document, RequestError> {
    let mut parser = Parser::new()
        .token_limit(MAX_TOKENS)
        .recursion_limit(MAX_NESTING);
    let syntax = match parser.parse_ast(text, "query") {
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
    let invalid = match syntax.to_executable_validate(schema) {
        Ok(document) => return Ok(Arc::new(document)),
        Err(invalid) => invalid,
    };
    // An unknown field leaves its parent without a selection, which is reported too, and first.
    let errors = invalid.errors.iter();
    let errors = errors.filter_map(|error| Some((code(error.error)?, error)));
    let cause = errors.min_by_key(|(code, _)| *code == "fieldless_object");
    match cause.map(|(code, error)| describe(code, &error)) {
        Some(error) => Err(error),
        None => Ok(Arc::new(Valid::assume_valid(invalid.partial))),
    }
}

/// Returns MongooseIM's code for a validation error, or `None` if MongooseIM accepts the document.
fn code(error: &DiagnosticData) -> Option<&'static str> {
    Some(match error.unstable_error_name().unwrap_or_default() {
        "UnusedVariable" | "UnusedFragment" => return None,
        "UndefinedField" => "unknown_field",
        "UndefinedArgument" => "unknown_argument",
        "UndefinedDirective" => "unknown_directive",
        "UndefinedFragment" => "unknown_fragment",
        "UndefinedVariable" => "unbound_variable",
        "UndefinedEnumValue" => "enum_not_found",
        "UndefinedInputValue" => "excess_fields_in_object",
        "UndefinedDefinition" => "type_not_found",
        "RequiredArgument" | "RequiredField" => "missing_non_null_param",
        "UnsupportedValueType" | "DisallowedVariableUsage" => "type_mismatch",
        "IntCoercionError" | "FloatCoercionError" => "input_coercion",
        "MissingSubselection" => "fieldless_object",
        "SubselectionOnScalarType" => "selection_on_scalar",
        "SubselectionOnEnumType" => "selection_on_enum",
        "RecursiveFragmentDefinition" => "cycles_in_fragments",
        "OperationNameCollision" | "FragmentNameCollision" | "AmbiguousAnonymousOperation" => {
            "not_unique"
        }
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
