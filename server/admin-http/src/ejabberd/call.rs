//! The arguments of one request, and the forms of ejabberd's results.

use meerkat_admin::{Code, Refusal};
use serde_json::{Map, Value, json};
use xmpp_core::Jid;

use super::error::ApiError;
use super::rows::Row;
use crate::foreign::{self, Commands, bad_request, join_jid, quote};

/// The body of a response with the status 200, or an error.
pub type Answer = Result<Value, ApiError>;

/// An authenticated request. A row reads all its arguments before it runs a command.
pub struct Call {
    pub commands: Commands,
    /// The API version, which selects the form of the result. Arguments are accepted under their
    /// names in any version.
    pub version: u32,
    pub arguments: Map<String, Value>,
}

impl Call {
    /// Fails if the row does not know an argument.
    pub fn new(
        commands: Commands,
        version: u32,
        row: &Row,
        given: Map<String, Value>,
    ) -> Result<Call, Refusal> {
        let mut arguments = Map::new();
        for (name, value) in given {
            let mut known = row.parameters.iter().map(|names| names.split('|'));
            let names = known.find(|names| names.clone().any(|known| known == name));
            let Some(current) = names.and_then(|mut names| names.next()) else {
                return Err(bad_request(format!("unknown argument {}", quote(&name))));
            };
            if arguments.insert(current.to_owned(), value).is_some() {
                let why = format!("the argument {current} is given under two names");
                return Err(bad_request(why));
            }
        }
        Ok(Call {
            commands,
            version,
            arguments,
        })
    }

    /// Returns a required argument.
    pub fn text(&self, name: &str) -> Result<&str, Refusal> {
        foreign::text(&self.arguments, name)
    }

    /// Joins two arguments into a bare JID.
    pub fn jid(&self, local: &str, domain: &str) -> Result<String, Refusal> {
        join_jid(self.text(local)?, self.text(domain)?)
    }

    /// Like `jid`, but an empty local part names the domain itself.
    pub fn jid_or_domain(&self, local: &str, domain: &str) -> Result<String, Refusal> {
        match self.text(local)? {
            "" => Ok(self.text(domain)?.to_owned()),
            _ => self.jid(local, domain),
        }
    }

    /// Runs a command for the account that the arguments `user` and `host` name.
    pub async fn run_for_user(&self, command: &str, mut more: Value) -> Result<Value, Refusal> {
        more["user"] = self.jid("user", "host")?.into();
        self.commands.run(command, more).await
    }

    /// Runs a command for the room that the arguments `room` and `service` name. `missing` is the
    /// command's error for a room that does not exist: it has no code, so callers compare its text.
    pub async fn run_for_room(
        &self,
        command: &str,
        mut more: Value,
        missing: &str,
    ) -> Result<Value, Refusal> {
        more["room"] = self.jid("room", "service")?.into();
        let outcome = self.commands.run(command, more).await;
        outcome.map_err(|refusal| match refusal.code {
            Code::NotFound => Refusal::new(Code::NotFound, missing),
            _ => refusal,
        })
    }

    /// Returns a number or a text as the API version has it: in version 0, an object names it.
    pub fn scalar(&self, name: &str, value: Value) -> Value {
        match self.version {
            0 => json!({ name: value }),
            _ => value,
        }
    }
}

/// Parses a JID from the argument `name`.
pub fn parse_jid(name: &str, text: &str) -> Result<Jid, Refusal> {
    let invalid = |_| bad_request(format!("{} in {name} is not a valid JID", quote(text)));
    Jid::parse(text).map_err(invalid)
}

/// Returns the result of a check or a change: 0 for yes and success, and 1 otherwise.
pub fn result_code(is_success: bool) -> Answer {
    Ok(Value::from(u8::from(!is_success)))
}

/// Returns `None` if the command failed because the object does not exist, or cannot exist.
pub fn if_found(result: Result<Value, Refusal>) -> Result<Option<Value>, Refusal> {
    match result {
        Ok(value) => Ok(Some(value)),
        Err(refusal) => match refusal.code {
            Code::NotFound | Code::NotServed | Code::BadAddress => Ok(None),
            _ => Err(refusal),
        },
    }
}

/// Returns the items of a list, or none if its owner was not found.
pub fn items(list: &Option<Value>) -> &[Value] {
    list.as_ref()
        .and_then(Value::as_array)
        .map_or(&[], Vec::as_slice)
}
