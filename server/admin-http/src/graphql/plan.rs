//! Expands an operation into a tree of fields with checked arguments, within limits. An invalid
//! request therefore fails before any command runs.

use std::collections::HashSet;

use apollo_compiler::ast::{DirectiveList, FieldDefinition};
use apollo_compiler::collections::IndexMap;
use apollo_compiler::executable::{Field, Operation, Selection, SelectionSet};
use apollo_compiler::schema::ExtendedType;
use apollo_compiler::{ExecutableDocument, Name, Node, Schema};
use serde_json::Value;

use super::error::RequestError;
use super::input::Inputs;

/// The maximum number of fields and fragments, counting a fragment each time that it is used.
const MAX_SELECTIONS: usize = 5_000;
/// The maximum depth of fields. The usual introspection query has 15 levels.
const MAX_DEPTH: usize = 20;
const MAX_ALIAS_BYTES: usize = 128;
/// Introspection has its own limits, because it needs no credentials and its lists multiply. The
/// usual introspection query has about 220 fields.
const MAX_INTROSPECTION_FIELDS: usize = 500;
const MAX_INTROSPECTION_ALIASES: usize = 10;

/// A field of the response.
pub struct PlannedField {
    /// The alias, or else the name.
    pub key: Name,
    pub definition: Node<FieldDefinition>,
    /// An object.
    pub arguments: Value,
    /// The selected fields for each object type that the value can have.
    pub selections: Vec<(Name, Vec<PlannedField>)>,
}

impl PlannedField {
    pub fn name(&self) -> &str {
        &self.definition.name
    }

    /// Returns the selected fields, if the field's type is not a union.
    pub fn fields(&self) -> &[PlannedField] {
        self.selections.first().map_or(&[], |(_, fields)| fields)
    }
}

/// Returns the root fields of an operation.
pub fn plan(
    schema: &Schema,
    document: &ExecutableDocument,
    operation: &Operation,
    inputs: &mut Inputs<'_>,
) -> Result<Vec<PlannedField>, RequestError> {
    let mut planner = Planner {
        schema,
        document,
        inputs,
        selections: 0,
        introspection_fields: 0,
        introspection_aliases: 0,
    };
    planner.object(operation.object_type(), &[&operation.selection_set], 1)
}

struct Planner<'a, 'i> {
    schema: &'a Schema,
    document: &'a ExecutableDocument,
    inputs: &'a mut Inputs<'i>,
    selections: usize,
    introspection_fields: usize,
    introspection_aliases: usize,
}

impl<'a> Planner<'a, '_> {
    fn object(
        &mut self,
        type_name: &Name,
        sets: &[&'a SelectionSet],
        depth: usize,
    ) -> Result<Vec<PlannedField>, RequestError> {
        check(depth, MAX_DEPTH, "levels of fields")?;
        let mut planned = Vec::new();
        for same_key in self.collect_fields(type_name, sets)?.values() {
            let field = same_key[0];
            self.count(type_name, field)?;
            let sets: Vec<_> = same_key.iter().map(|field| &field.selection_set).collect();
            let mut selections = Vec::new();
            for member in self.object_types(field.ty().inner_named_type()) {
                let fields = self.object(&member, &sets, depth + 1)?;
                selections.push((member, fields));
            }
            planned.push(PlannedField {
                key: field.response_key().clone(),
                definition: field.definition.clone(),
                arguments: self.inputs.arguments(field)?.into(),
                selections,
            });
        }
        Ok(planned)
    }

    /// Groups fields by their key in the response (GraphQL specification, section 6.3.2).
    fn collect_fields(
        &mut self,
        type_name: &Name,
        sets: &[&'a SelectionSet],
    ) -> Result<IndexMap<&'a Name, Vec<&'a Field>>, RequestError> {
        let (schema, document) = (self.schema, self.document);
        let applies =
            |condition: &Name| condition == type_name || schema.is_subtype(condition, type_name);
        let mut fields = IndexMap::<_, Vec<_>>::default();
        let mut visited = HashSet::new();
        let selections = sets.iter().copied().flat_map(|set| &set.selections);
        let mut stack: Vec<&'a Selection> = selections.rev().collect();
        while let Some(selection) = stack.pop() {
            self.selections += 1;
            check(self.selections, MAX_SELECTIONS, "fields and fragments")?;
            if self.is_skipped(selection.directives())? {
                continue;
            }
            let inside = match selection {
                Selection::Field(field) => {
                    let same_key = fields.entry(field.response_key()).or_default();
                    same_key.push(&**field);
                    continue;
                }
                Selection::InlineFragment(inline) => &inline.selection_set,
                Selection::FragmentSpread(spread) => {
                    match document.fragments.get(&spread.fragment_name) {
                        Some(fragment) if visited.insert(&fragment.name) => &fragment.selection_set,
                        _ => continue,
                    }
                }
            };
            if applies(&inside.ty) {
                stack.extend(inside.selections.iter().rev());
            }
        }
        Ok(fields)
    }

    fn is_skipped(&mut self, directives: &DirectiveList) -> Result<bool, RequestError> {
        for (name, skips_if) in [("skip", true), ("include", false)] {
            let directive = directives.get(name);
            let Some(condition) = directive.and_then(|own| own.specified_argument_by_name("if"))
            else {
                continue;
            };
            let Value::Bool(condition) = self.inputs.evaluate(condition)? else {
                let why = format!("the condition of @{name} must be true or false");
                return Err(RequestError::invalid("input_coercion", why));
            };
            if condition == skips_if {
                return Ok(true);
            }
        }
        Ok(false)
    }

    fn count(&mut self, type_name: &str, field: &Field) -> Result<(), RequestError> {
        let key_bytes = field.response_key().len();
        check(key_bytes, MAX_ALIAS_BYTES, "bytes in an alias")?;
        if !type_name.starts_with("__") {
            return Ok(());
        }
        self.introspection_fields += 1;
        self.introspection_aliases += usize::from(field.alias.is_some());
        let (fields, aliases) = (self.introspection_fields, self.introspection_aliases);
        check(fields, MAX_INTROSPECTION_FIELDS, "introspection fields")?;
        check(aliases, MAX_INTROSPECTION_ALIASES, "introspection aliases")
    }

    /// Returns the object types that a value of this type can have. The schemas have no interfaces.
    fn object_types(&self, type_name: &Name) -> Vec<Name> {
        match self.schema.types.get(type_name) {
            Some(ExtendedType::Object(_)) => vec![type_name.clone()],
            Some(ExtendedType::Union(union)) => {
                let members = union.members.iter();
                members.map(|member| member.name.clone()).collect()
            }
            _ => Vec::new(),
        }
    }
}

/// Fails if `count` exceeds `limit`.
pub fn check(count: usize, limit: usize, unit: &'static str) -> Result<(), RequestError> {
    if count > limit {
        return Err(RequestError::TooComplex(limit, unit));
    }
    Ok(())
}
