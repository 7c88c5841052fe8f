//! Runs a command by name with JSON arguments, for the front ends that translate another API.

use meerkat_base::future::Fut;
use serde_json::Value;

use super::{Admin, Caller, Code, Completion, Output, Refusal, catalog};

/// The maximum size of a list that a front end must hold in memory, as JSON text.
const MAX_LIST_BYTES: usize = 64 << 20;

impl Admin {
    /// Runs a command such as `account/registerUser`. Returns its result, or its list as an array.
    pub async fn call(
        &self,
        caller: &Caller,
        name: &str,
        arguments: Value,
    ) -> Result<Value, Refusal> {
        let mut list = CollectedList::new(MAX_LIST_BYTES);
        match self.call_with(caller, name, arguments, &mut list).await? {
            Completion::Single(result) => Ok(result),
            Completion::List => Ok(Value::Array(list.items)),
        }
    }

    /// Like `call`, but passes the items of a list to `output` as they are produced.
    pub async fn call_with(
        &self,
        caller: &Caller,
        name: &str,
        arguments: Value,
        output: &mut dyn Output,
    ) -> Result<Completion, Refusal> {
        let command = catalog::parse(name, arguments)?;
        self.run(caller, command, output).await
    }
}

/// Collects the items of a list in memory, up to a limit.
pub struct CollectedList {
    /// The items so far.
    pub items: Vec<Value>,
    bytes_left: usize,
}

impl CollectedList {
    /// The allowance for the markup around each item.
    const ITEM_OVERHEAD_BYTES: usize = 10;

    /// Creates a list that refuses further items once their JSON text has reached `max_bytes`.
    pub fn new(max_bytes: usize) -> CollectedList {
        CollectedList {
            items: Vec::new(),
            bytes_left: max_bytes,
        }
    }
}

impl Output for CollectedList {
    fn item(&mut self, item: Value) -> Fut<'_, Result<(), Refusal>> {
        Box::pin(async move {
            if self.bytes_left == 0 {
                let why = "the list is too long; use meerkatctl or the HTTP API to read all of it";
                return Err(Refusal::new(Code::Limit, why));
            }
            let bytes = item.to_string().len() + Self::ITEM_OVERHEAD_BYTES;
            self.bytes_left = self.bytes_left.saturating_sub(bytes);
            self.items.push(item);
            Ok(())
        })
    }
}
