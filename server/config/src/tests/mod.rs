//! Tests of the configuration, with one file per guarantee.

mod environment;
mod errors;
mod reference;
mod reload;
mod secrets;

use std::ffi::OsString;
use std::path::Path;

use crate::{Config, Problems, parse};

fn read(toml: &str) -> Result<Config, Problems> {
    read_with(toml, &[])
}

fn read_with(toml: &str, variables: &[(&str, &str)]) -> Result<Config, Problems> {
    let environment: Vec<(OsString, OsString)> = variables
        .iter()
        .map(|(name, value)| (name.into(), value.into()))
        .collect();
    parse(toml, Path::new("m.toml"), &environment)
}

/// Returns all error messages, one per line.
fn complaints(toml: &str, variables: &[(&str, &str)]) -> Vec<String> {
    let problems = read_with(toml, variables).expect_err("the configuration must be invalid");
    problems.to_string().lines().map(str::to_owned).collect()
}
