//! A password passed from the command line to the account manager. It is never printed.

use std::convert::Infallible;
use std::fmt;
use std::str::FromStr;

use serde::{Deserialize, Serialize};

use super::{Code, Refusal};

/// A password, which `Debug` does not show.
#[derive(Clone, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Password(String);

impl Password {
    /// Wraps a password.
    pub fn new(text: String) -> Password {
        Password(text)
    }

    /// Returns the password in plain text.
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

/// Returns the password. It is normally present, because `meerkatctl` prompts for a missing one.
pub(super) fn required(password: &Option<Password>) -> Result<&str, Refusal> {
    let missing = || Refusal::new(Code::BadRequest, "the password is missing");
    password.as_ref().map(Password::as_str).ok_or_else(missing)
}

impl FromStr for Password {
    type Err = Infallible;

    fn from_str(text: &str) -> Result<Password, Infallible> {
        Ok(Password(text.to_owned()))
    }
}

impl fmt::Debug for Password {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Password(..)")
    }
}
