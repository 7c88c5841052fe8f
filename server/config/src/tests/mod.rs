//! Tests of the configuration, with one file per guarantee.

mod environment;
mod errors;
mod names;
mod reference;
mod reload;
mod secrets;
mod values;

use std::ffi::OsString;
use std::path::Path;

use crate::{Config, ConfigErrors, parse};

fn read(toml: &str) -> Result<Config, ConfigErrors> {
    read_with(toml, &[])
}

fn read_with(toml: &str, variables: &[(&str, &str)]) -> Result<Config, ConfigErrors> {
    let environment: Vec<(OsString, OsString)> = variables
        .iter()
        .map(|(name, value)| (name.into(), value.into()))
        .collect();
    parse(toml, Path::new("m.toml"), &environment)
}

/// Returns all error messages, one per line.
fn error_lines(toml: &str, variables: &[(&str, &str)]) -> Vec<String> {
    let problems = read_with(toml, variables).expect_err("the configuration must be invalid");
    problems.to_string().lines().map(str::to_owned).collect()
}
