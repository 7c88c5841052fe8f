//! A structured argument, which `mongooseimctl` takes as JSON text.

use std::str::FromStr;

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use crate::dispatch::Documented;

/// An array or object argument. Declare it with `value_name = "JSON"`, so that the HTTP API takes
/// the value itself instead of its text.
#[derive(Clone, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Json<T>(pub T);

/// Text that is not a value of the argument's type.
#[derive(Debug, thiserror::Error)]
#[error("{cause}")]
pub struct InvalidJson {
    cause: serde_json::Error,
    /// The expected schema. Clap erases an argument's type, so the OpenAPI generator reads it here.
    #[cfg(feature = "schemas")]
    pub expected: fn(&mut schemars::SchemaGenerator) -> schemars::Schema,
}

impl<T: DeserializeOwned + Documented> FromStr for Json<T> {
    type Err = InvalidJson;

    fn from_str(text: &str) -> Result<Json<T>, InvalidJson> {
        serde_json::from_str(text).map_err(|cause| InvalidJson {
            cause,
            #[cfg(feature = "schemas")]
            expected: T::json_schema,
        })
    }
}
