//! Writes a response as JSON text: the selected fields of each result, in the order of the request.

use apollo_compiler::ast::Type;
use apollo_compiler::schema::ExtendedType;
use apollo_compiler::{Name, Schema};
use serde::Serialize;
use serde_json::Value;

use super::error::{as_field_error, field_error};
use super::plan::PlannedField;
use super::scalar;

/// The reason why a value was not written.
pub enum Unwritten {
    /// It is null. The nearest enclosing value that may be null takes its place (GraphQL
    /// specification, section 6.4.4).
    Null,
    /// The response has reached its size limit.
    TooLarge,
}

#[derive(Serialize)]
#[serde(untagged)]
enum PathSegment<'a> {
    Key(&'a str),
    Index(usize),
}

/// The text of a response.
pub struct ResponseWriter<'a> {
    schema: &'a Schema,
    data: Vec<u8>,
    /// The entries of `errors`, each followed by a comma.
    errors: Vec<u8>,
    path: Vec<PathSegment<'a>>,
    max_bytes: usize,
}

impl<'a> ResponseWriter<'a> {
    pub fn new(schema: &'a Schema, max_bytes: usize) -> ResponseWriter<'a> {
        ResponseWriter {
            schema,
            data: br#"{"data":{"#.to_vec(),
            errors: Vec::new(),
            path: Vec::new(),
            max_bytes,
        }
    }

    pub fn finish(mut self) -> Vec<u8> {
        self.data.push(b'}');
        if self.errors.pop().is_some() {
            self.data.extend_from_slice(br#","errors":["#);
            self.data.append(&mut self.errors);
            self.data.push(b']');
        }
        self.data.push(b'}');
        self.data
    }

    /// Writes a field whose value is already complete.
    pub fn verbatim(&mut self, field: &PlannedField, value: &impl Serialize) {
        self.key(field);
        // Serializing JSON values into memory cannot fail.
        let _ = serde_json::to_writer(&mut self.data, value);
    }

    /// Starts the object of a category. Returns the position for `end_category`.
    pub fn begin_category(&mut self, category: &'a PlannedField) -> usize {
        self.key(category);
        self.path.push(PathSegment::Key(&category.key));
        self.data.push(b'{');
        self.data.len() - 1
    }

    /// Ends the object of a category, or replaces it with null.
    pub fn end_category(&mut self, start: usize, is_null: bool) {
        self.path.pop();
        self.data.push(b'}');
        if is_null {
            self.replace_with_null(start);
        }
    }

    /// Writes the result of an operation. Fails if it is null although its type forbids that.
    pub fn operation(&mut self, field: &'a PlannedField, result: &Value) -> Result<(), Unwritten> {
        let before = (self.data.len(), self.errors.len());
        match self.field(field, result) {
            Err(Unwritten::TooLarge) => {
                self.data.truncate(before.0);
                self.errors.truncate(before.1);
                let max = self.max_bytes;
                let why = format!("the response exceeds {max} bytes; request less of it");
                self.field(field, &field_error("limit", &why, Value::Null))
            }
            written => written,
        }
    }

    fn field(&mut self, field: &'a PlannedField, value: &Value) -> Result<(), Unwritten> {
        self.key(field);
        self.path.push(PathSegment::Key(&field.key));
        let written = self.value(&field.definition.ty, field, value);
        self.path.pop();
        written
    }

    fn value(
        &mut self,
        ty: &Type,
        field: &'a PlannedField,
        value: &Value,
    ) -> Result<(), Unwritten> {
        let start = self.data.len();
        let written = match (as_field_error(value), value) {
            (Some(error), _) => Err(self.report(error)),
            (None, Value::Null) if ty.is_non_null() => Err(self.report_mismatch(ty)),
            (None, Value::Null) => Err(Unwritten::Null),
            (None, _) => self.non_null(ty, field, value),
        };
        match written {
            Err(Unwritten::Null) if !ty.is_non_null() => {
                self.replace_with_null(start);
                Ok(())
            }
            written => written,
        }
    }

    fn non_null(
        &mut self,
        ty: &Type,
        field: &'a PlannedField,
        value: &Value,
    ) -> Result<(), Unwritten> {
        let schema = self.schema;
        let written = match (schema.types.get(ty.inner_named_type()), value) {
            (_, Value::Array(items)) if ty.is_list() => {
                return self.list(ty.item_type(), field, items);
            }
            _ if ty.is_list() => None,
            (Some(ExtendedType::Scalar(scalar)), _) => {
                scalar::write_output(&scalar.name, value, &mut self.data)
            }
            // Commands write the values of enums in lower case.
            (Some(ExtendedType::Enum(choices)), Value::String(text)) => {
                let mut choices = choices.values.keys();
                let choice = choices.find(|choice| choice.eq_ignore_ascii_case(text));
                choice.map(|choice| self.name(choice))
            }
            (_, Value::Object(_)) => match self.selection(field, value) {
                Some((type_name, fields)) => return self.object(type_name, fields, value),
                None => None,
            },
            _ => None,
        };
        written.ok_or_else(|| self.report_mismatch(ty))?;
        self.check_size()
    }

    fn list(
        &mut self,
        ty: &Type,
        field: &'a PlannedField,
        items: &[Value],
    ) -> Result<(), Unwritten> {
        self.data.push(b'[');
        for (index, item) in items.iter().enumerate() {
            if index > 0 {
                self.data.push(b',');
            }
            self.path.push(PathSegment::Index(index));
            let written = self.value(ty, field, item);
            self.path.pop();
            written?;
            self.check_size()?;
        }
        self.data.push(b']');
        Ok(())
    }

    fn object(
        &mut self,
        type_name: &Name,
        fields: &'a [PlannedField],
        object: &Value,
    ) -> Result<(), Unwritten> {
        self.data.push(b'{');
        for field in fields {
            match field.name() {
                "__typename" => self.verbatim(field, type_name),
                name => self.field(field, &object[name])?,
            }
        }
        self.data.push(b'}');
        Ok(())
    }

    /// Returns the type of an object with its selected fields. The member of a union is the one in
    /// the object's `__typename`, or else the first that has a field for each of its values.
    fn selection(
        &self,
        field: &'a PlannedField,
        object: &Value,
    ) -> Option<&'a (Name, Vec<PlannedField>)> {
        let fits = |type_name: &Name| match object["__typename"].as_str() {
            Some(named) => type_name.as_str() == named,
            None => (object.as_object().into_iter().flatten()).all(|(key, value)| {
                value.is_null() || self.schema.type_field(type_name, key).is_ok()
            }),
        };
        match &field.selections[..] {
            [only] => Some(only),
            members => members.iter().find(|(type_name, _)| fits(type_name)),
        }
    }

    fn key(&mut self, field: &PlannedField) {
        if self.data.last() != Some(&b'{') {
            self.data.push(b',');
        }
        self.name(&field.key);
        self.data.push(b':');
    }

    /// Writes a GraphQL name as a string. It has no characters that need escaping.
    fn name(&mut self, name: &Name) {
        self.data.push(b'"');
        self.data.extend_from_slice(name.as_bytes());
        self.data.push(b'"');
    }

    fn replace_with_null(&mut self, start: usize) {
        self.data.truncate(start);
        self.data.extend_from_slice(b"null");
    }

    fn check_size(&self) -> Result<(), Unwritten> {
        if self.data.len() + self.errors.len() > self.max_bytes {
            return Err(Unwritten::TooLarge);
        }
        Ok(())
    }

    fn report(&mut self, error: &Value) -> Unwritten {
        let mut error = error.clone();
        if let Some(error) = error.as_object_mut() {
            error.insert("path".to_owned(), serde_json::json!(self.path));
        }
        self.errors.extend_from_slice(error.to_string().as_bytes());
        self.errors.push(b',');
        Unwritten::Null
    }

    fn report_mismatch(&mut self, ty: &Type) -> Unwritten {
        self.report(&serde_json::json!({
            "message": format!("the command's result does not fit the type {ty}"),
            "extensions": { "code": "internal_server_error" },
        }))
    }
}
