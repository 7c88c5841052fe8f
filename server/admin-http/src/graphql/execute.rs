//! Executes a request. Operations run one after the other, in the order of the document.

use std::sync::Arc;

use apollo_compiler::executable::{self, OperationType};
use apollo_compiler::response::JsonMap;
use apollo_compiler::validation::Valid;
use apollo_compiler::{Schema, introspection};
use meerkat_admin::{Admin, Caller, Code, Refusal};
use serde_json::{Map, Value};

use super::api::{Api, Category, Endpoint, Identity};
use super::document::Document;
use super::error::{RequestError, as_field_error, field_error};
use super::input::Inputs;
use super::operation::{Action, Operation};
use super::plan::{self, PlannedField};
use super::request::Parameters;
use super::response::ResponseWriter;
use crate::AdminSite;

/// The maximum number of operations, such as `registerUser`, in one request.
const MAX_OPERATIONS: usize = 100;
/// The maximum size of a document from a caller without credentials.
const MAX_ANONYMOUS_BYTES: usize = 8 << 10;
/// The maximum size of a response. The expanded arguments of a request may have half of it.
const MAX_BYTES: usize = 64 << 20;
/// The same for a user, or a caller without credentials.
const MAX_USER_BYTES: usize = 8 << 20;

/// A valid request.
pub struct Execution {
    pub admin: Arc<Admin>,
    api: &'static Api,
    schema: Arc<Valid<Schema>>,
    identity: Identity,
    operation_type: OperationType,
    root_type: String,
    fields: Vec<PlannedField>,
    /// The values of the root fields `__schema` and `__type`.
    introspection: JsonMap,
}

/// An operation that a request selects.
pub struct Call<'a> {
    pub caller: &'a Caller,
    pub category: &'static Category,
    pub operation: &'static Operation,
    pub arguments: &'a Value,
    /// The fields that the request selects from the result.
    selected: &'a [PlannedField],
    path: [&'a str; 2],
}

impl Execution {
    /// Validates a request. No command has run if it fails.
    pub fn prepare(
        site: &AdminSite,
        endpoint: &Endpoint,
        identity: Identity,
        parameters: Parameters,
    ) -> Result<Execution, RequestError> {
        if identity.caller.is_none() && parameters.query.len() > MAX_ANONYMOUS_BYTES {
            return Err(RequestError::NoCredentials);
        }
        let schema = endpoint.schema()?;
        let document = endpoint.documents.parse(&schema, parameters.query)?;
        let operation = select(&document, parameters.operation_name.as_deref())?;
        let (max_bytes, xml) = (
            max_bytes(&identity) / 2,
            site.admin.node.config().limits.xml(),
        );
        let mut inputs = Inputs::new(&schema, operation, parameters.variables, max_bytes, xml)?;
        let mut fields = plan::plan(&schema, &document, operation, &mut inputs)?;
        if identity.caller.is_none() && (!operation.is_query() || fields.iter().any(is_category)) {
            return Err(RequestError::NoCredentials);
        }
        let user = identity
            .caller
            .as_ref()
            .and_then(|caller| caller.account.as_ref());
        let mut operations = 0;
        for category in fields.iter_mut().filter(|field| is_category(field)) {
            let name = category.name().to_owned();
            for field in category
                .selections
                .iter_mut()
                .flat_map(|(_, fields)| fields)
            {
                operations += usize::from(field.name() != "__typename");
                if let Some(user) = user
                    && let Some((_, row)) = endpoint.api.find(&name, field.name())
                    && let Some(key) = row.user_argument
                    && let Some(arguments) = field.arguments.as_object_mut()
                {
                    arguments.entry(key).or_insert_with(|| user.as_str().into());
                }
            }
        }
        plan::check(operations, MAX_OPERATIONS, "operations")?;
        let introspection = if fields.iter().any(is_introspection) {
            introspect(&schema, &document, operation, inputs.variables)?
        } else {
            JsonMap::new()
        };
        Ok(Execution {
            admin: site.admin.clone(),
            api: endpoint.api,
            schema,
            identity,
            operation_type: operation.operation_type,
            root_type: operation.object_type().to_string(),
            fields,
            introspection,
        })
    }

    pub fn operation_type(&self) -> OperationType {
        self.operation_type
    }

    /// Returns the selected operations.
    pub fn calls(&self) -> Vec<Call<'_>> {
        let mut calls = Vec::new();
        for category in &self.fields {
            let fields = category.fields().iter();
            calls.extend(fields.filter_map(|field| self.call(category, field)));
        }
        calls
    }

    fn call<'a>(&'a self, parent: &'a PlannedField, field: &'a PlannedField) -> Option<Call<'a>> {
        let (category, operation) = self.api.find(parent.name(), field.name())?;
        Some(Call {
            caller: self.identity.caller.as_ref()?,
            category,
            operation,
            arguments: &field.arguments,
            selected: field.fields(),
            path: [parent.key.as_str(), field.key.as_str()],
        })
    }

    /// Runs a query or a mutation, and returns the response.
    pub async fn run(&self) -> Result<Vec<u8>, RequestError> {
        let calls = self.calls();
        // MongooseIM runs no part of a request if the caller lacks the rights for another part.
        if calls.len() > 1 || calls.iter().any(|call| call.operation.around.is_some()) {
            self.check_rights(&calls).await?;
            return self.respond(None, false).await;
        }
        self.respond(None, true).await
    }

    /// Returns the response in which the only operation has this value.
    pub async fn respond_with(&self, value: Value) -> Result<Vec<u8>, RequestError> {
        self.respond(Some(value), false).await
    }

    async fn check_rights(&self, calls: &[Call<'_>]) -> Result<(), RequestError> {
        for call in calls {
            for (command, arguments) in call.commands() {
                let checked = self.admin.check_rights(call.caller, command, arguments);
                checked.await.map_err(|refusal| call.forbidden(refusal))?;
            }
        }
        Ok(())
    }

    /// Writes the response. If `is_only_command`, a lack of rights fails the whole request.
    async fn respond(
        &self,
        mut given: Option<Value>,
        is_only_command: bool,
    ) -> Result<Vec<u8>, RequestError> {
        let mut response = ResponseWriter::new(&self.schema, max_bytes(&self.identity));
        for root in &self.fields {
            if !is_category(root) {
                self.write_builtin(&mut response, root);
                continue;
            }
            let start = response.begin_category(root);
            let mut is_null = false;
            for field in root.fields() {
                let value = if field.name() == "__typename" {
                    root.definition.ty.inner_named_type().as_str().into()
                } else if let Some(value) = given.take() {
                    value
                } else if let Some(call) = self.call(root, field) {
                    call.run(&self.admin, is_only_command).await?
                } else {
                    let why = "the operation is in the schema, but it has no command";
                    field_error("internal_server_error", why, Value::Null)
                };
                is_null |= response.operation(field, &value).is_err();
            }
            response.end_category(start, is_null);
        }
        let response = response.finish();
        if let Some(caller) = &self.identity.caller {
            self.admin.count_response(caller, response.len());
        }
        Ok(response)
    }

    fn write_builtin<'a>(&self, response: &mut ResponseWriter<'a>, field: &'a PlannedField) {
        match field.name() {
            "__typename" => response.verbatim(field, &self.root_type),
            // The field may be null, so this cannot fail.
            "checkAuth" => _ = response.operation(field, &self.identity.auth_info),
            _ => response.verbatim(field, &self.introspection.get(field.key.as_str())),
        }
    }
}

impl Call<'_> {
    async fn run(&self, admin: &Admin, is_only_command: bool) -> Result<Value, RequestError> {
        match self.operation.action {
            Action::NotSupported(why) => Ok(self.not_supported(why)),
            Action::Command(command) => match self.run_commands(admin, command).await {
                Err(refusal) if refusal.code == Code::Forbidden && is_only_command => {
                    Err(self.forbidden(refusal))
                }
                outcome => Ok(self.with_extra_field(admin, self.translate(outcome)).await),
            },
        }
    }

    async fn run_commands(&self, admin: &Admin, command: &str) -> Result<Value, Refusal> {
        if let Some((command, translated)) = self.operation.second_command(self.arguments) {
            // An error recurs in the second call.
            let _ = admin.call(self.caller, command, translated).await;
        }
        let translated = self.operation.command_arguments(self.arguments);
        let outcome = admin.call(self.caller, command, translated).await;
        let is_forbidden = matches!(&outcome, Err(refusal) if refusal.code == Code::Forbidden);
        if !is_forbidden
            && let Some((command, translated)) = self.operation.second_command(self.arguments)
            && let Err(refusal) = admin.call(self.caller, command, translated).await
            && refusal.code != Code::NotFound
        {
            return outcome.and(Err(refusal));
        }
        outcome
    }

    async fn with_extra_field(&self, admin: &Admin, mut value: Value) -> Value {
        if let Some((name, command, build)) = self.operation.extra_field
            && self.selected.iter().any(|field| field.name() == name)
            && value.is_object()
            && as_field_error(&value).is_none()
        {
            let outcome = admin
                .call(self.caller, command, build(self.arguments))
                .await;
            value[name] = outcome.unwrap_or_else(|refusal| self.translate(Err(refusal)));
        }
        value
    }

    /// Returns the commands that the operation runs, with their arguments.
    fn commands(&self) -> Vec<(&'static str, Value)> {
        let Action::Command(command) = self.operation.action else {
            return Vec::new();
        };
        let mut commands = vec![(command, self.operation.command_arguments(self.arguments))];
        commands.extend(self.operation.second_command(self.arguments));
        commands
    }

    pub fn translate(&self, outcome: Result<Value, Refusal>) -> Value {
        self.operation
            .translate(self.category, outcome, self.arguments)
    }

    pub fn not_supported(&self, why: &str) -> Value {
        let message = format!("{} is not supported: {why}", self.operation.name());
        field_error("not_supported", &message, Value::Null)
    }

    pub fn forbidden(&self, refusal: Refusal) -> RequestError {
        let path = self.path.map(str::to_owned);
        RequestError::Forbidden { refusal, path }
    }
}

fn max_bytes(identity: &Identity) -> usize {
    match &identity.caller {
        Some(caller) if caller.account.is_none() => MAX_BYTES,
        _ => MAX_USER_BYTES,
    }
}

fn is_category(root: &PlannedField) -> bool {
    root.name() != "checkAuth" && !root.name().starts_with("__")
}

fn is_introspection(root: &PlannedField) -> bool {
    matches!(root.name(), "__schema" | "__type")
}

fn select<'a>(
    document: &'a Document,
    name: Option<&str>,
) -> Result<&'a executable::Operation, RequestError> {
    match (document.operations.get(name), name) {
        (Ok(operation), _) => Ok(operation),
        (Err(_), Some(name)) => Err(RequestError::invalid(
            "operation_not_found",
            format!("the document has no operation with the name {name:.64}"),
        )),
        (Err(_), None) if document.operations.is_empty() => Err(RequestError::NoQuery),
        (Err(_), None) => Err(RequestError::AmbiguousOperation),
    }
}

fn introspect(
    schema: &Valid<Schema>,
    document: &Document,
    operation: &executable::Operation,
    variables: Map<String, Value>,
) -> Result<JsonMap, RequestError> {
    introspection::check_max_depth(document, operation)
        .map_err(|_| RequestError::TooComplex(2, "nested lists in introspection"))?;
    let variables = variables.into_iter();
    let variables: JsonMap = variables
        .map(|(name, value)| (name.into(), value.into()))
        .collect();
    let (implementers, variables) = (schema.implementers_map(), Valid::assume_valid(variables));
    introspection::partial_execute(schema, &implementers, document, operation, &variables)
        .map(|response| response.data.unwrap_or_default())
        .map_err(|error| RequestError::invalid("validation_error", error.message().to_string()))
}
