//! Reads the parameters of a request from its URL or its body.

use axum::body::Body;
use axum::http::Uri;
use serde_json::{Map, Value};

use super::error::RequestError;
use crate::body::{self, BodyError};
use crate::foreign;

/// The parameters of a GraphQL request.
pub struct Parameters {
    pub query: String,
    pub operation_name: Option<String>,
    pub variables: Map<String, Value>,
}

impl Parameters {
    pub fn from_url(url: &Uri) -> Result<Parameters, RequestError> {
        match foreign::query_parameters(url) {
            Ok(parameters) if !parameters.contains_key("") => Parameters::new(parameters),
            _ => Err(RequestError::InvalidQueryString),
        }
    }

    pub async fn from_body(body: Body) -> Result<Parameters, RequestError> {
        match body::read_json(body).await? {
            Value::Object(parameters) => Parameters::new(parameters),
            _ => Err(RequestError::InvalidBody),
        }
    }

    fn new(mut parameters: Map<String, Value>) -> Result<Parameters, RequestError> {
        let variables = match parameters.remove("variables").unwrap_or_default() {
            Value::String(text) => match body::parse_json(text.as_bytes()) {
                Err(BodyError::NotJson(_)) => return Err(RequestError::InvalidVariables),
                parsed => parsed?,
            },
            variables => variables,
        };
        let variables = match variables {
            Value::Object(variables) => variables,
            Value::Null => Map::new(),
            _ => return Err(RequestError::InvalidVariables),
        };
        let mut text = |name: &str| match parameters.remove(name).unwrap_or_default() {
            Value::String(text) => Ok(Some(text).filter(|text| !text.is_empty())),
            Value::Null => Ok(None),
            _ => Err(RequestError::InvalidBody),
        };
        Ok(Parameters {
            query: text("query")?.ok_or(RequestError::NoQuery)?,
            operation_name: text("operationName")?,
            variables,
        })
    }
}
