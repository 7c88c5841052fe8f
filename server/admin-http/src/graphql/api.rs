//! The definition of a GraphQL API, and its state on one listener.

use std::sync::{Arc, OnceLock};

use apollo_compiler::Schema;
use apollo_compiler::validation::Valid;
use axum::http::request::Parts;
use meerkat_admin::Caller;
use meerkat_base::future::Fut;
use serde_json::Value;

use super::document::DocumentCache;
use super::error::RequestError;
use super::operation::{Action, ErrorCode, Operation};
use crate::AdminSite;
use crate::auth::AuthFailure;

/// The scalars and types that all APIs have.
const COMMON_SCHEMAS: &[&str] = &[
    include_str!("../../../../priv/graphql/common.graphql"),
    include_str!("../../../../priv/graphql/shared/http_upload.graphql"),
    include_str!("../../../../priv/graphql/shared/last.graphql"),
    include_str!("../../../../priv/graphql/shared/muc.graphql"),
    include_str!("../../../../priv/graphql/shared/muc_light.graphql"),
    include_str!("../../../../priv/graphql/shared/roster.graphql"),
    include_str!("../../../../priv/graphql/shared/session.graphql"),
    include_str!("../../../../priv/graphql/shared/stanza.graphql"),
    include_str!("../../../../priv/graphql/shared/token.graphql"),
    include_str!("../../../../priv/graphql/shared/vcard.graphql"),
];

/// A schema with its operations and its kind of caller.
pub struct Api {
    /// The root types, with the field `checkAuth`.
    pub root_schema: &'static str,
    /// The other fields of the root types.
    pub categories: &'static [Category],
    /// Identifies the caller. A request without credentials is not a failure.
    pub authenticate: Authenticate,
}

/// The type of [`Api::authenticate`].
pub type Authenticate =
    for<'a> fn(&'a AdminSite, &'a Parts) -> Fut<'a, Result<Identity, AuthFailure>>;

/// The sender of a request.
pub struct Identity {
    /// `None` without credentials, which allows only `checkAuth` and introspection.
    pub caller: Option<Caller>,
    /// The value of `checkAuth`.
    pub auth_info: Value,
}

/// A field of the root types, whose own fields are operations.
pub struct Category {
    /// The name of the field, such as `account`.
    pub name: &'static str,
    /// The category's types, and its extensions of the root types.
    pub schema: &'static str,
    /// MongooseIM's name of the module that the category needs, for the error `deps_not_loaded`.
    pub module: Option<&'static str>,
    /// The error codes that apply where those of the operation do not.
    pub errors: &'static [ErrorCode],
    /// The rows of the queries, mutations and subscriptions.
    pub operations: &'static [Operation],
}

/// An API on one listener.
pub struct Endpoint {
    pub api: &'static Api,
    pub documents: DocumentCache,
    /// It is built for the first request, so that it costs nothing if GraphQL is not used.
    schema: OnceLock<Result<Arc<Valid<Schema>>, String>>,
}

impl Endpoint {
    pub fn new(api: &'static Api) -> Endpoint {
        Endpoint {
            api,
            documents: DocumentCache::default(),
            schema: OnceLock::new(),
        }
    }

    pub fn schema(&self) -> Result<Arc<Valid<Schema>>, RequestError> {
        let build = || {
            let mut parts = COMMON_SCHEMAS.to_vec();
            parts.push(self.api.root_schema);
            parts.extend(self.api.categories.iter().map(|category| category.schema));
            Schema::parse_and_validate(parts.join("\n"), "schema")
                .map(Arc::new)
                .map_err(|invalid| invalid.errors.to_string())
        };
        let schema = self.schema.get_or_init(build).clone();
        schema.map_err(RequestError::InvalidSchema)
    }
}

impl Category {
    /// Returns the first row that runs this command, so that another API can reuse it. In a
    /// constant, a wrong name is a compile error.
    pub const fn row(&self, command: &str) -> Operation {
        let mut index = 0;
        while index < self.operations.len() {
            // `==` is not available in constants.
            if let Action::Command(own) = self.operations[index].action
                && own.eq_ignore_ascii_case(command)
            {
                return self.operations[index];
            }
            index += 1;
        }
        panic!("the category has no row for this command");
    }
}

impl Api {
    /// Returns the row of an operation, with its category.
    pub fn find(
        &self,
        category: &str,
        name: &str,
    ) -> Option<(&'static Category, &'static Operation)> {
        let category = self.categories.iter().find(|own| own.name == category)?;
        let operation = category.operations.iter().find(|own| own.name() == name)?;
        Some((category, operation))
    }
}
