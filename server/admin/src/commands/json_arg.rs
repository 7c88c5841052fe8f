//! A structured argument, which `mongooseimctl` takes as JSON text.

use std::str::FromStr;

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

/// An array or object argument. Declare it with `value_name = "JSON"`, so that the HTTP API takes
/// the value itself instead of its text.
#[derive(Clone, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Json<T>(pub T);

impl<T: DeserializeOwned> FromStr for Json<T> {
    type Err = serde_json::Error;

    fn from_str(text: &str) -> Result<Json<T>, serde_json::Error> {
        serde_json::from_str(text)
    }
}
