//! The secrets in results, which are shown to the caller but never stored for its retries.

use std::cell::Cell;
use std::fmt;
use std::mem::DropGuard;

use serde::{Deserialize, Serialize, Serializer};
use serde_json::Value;

const SHOWN_ONCE: &str = "Already done with this idempotency key; secrets are shown only once";

thread_local! {
    /// Serde passes no context to a field's type. Serializing never awaits, so a thread can hold it.
    static IS_HIDDEN: Cell<bool> = const { Cell::new(false) };
}

/// A field of a result that may grant access. Its JSON, text and schema are those of `T`.
///
/// It is stored as `T::default()`, which keeps the result valid for its schema.
#[derive(Default, Deserialize)]
#[serde(transparent)]
pub struct SecretField<T = String>(pub T);

impl<T: Serialize + Default> Serialize for SecretField<T> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        if IS_HIDDEN.get() {
            T::default().serialize(serializer)
        } else {
            self.0.serialize(serializer)
        }
    }
}

impl<T: fmt::Display> fmt::Display for SecretField<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

#[cfg(feature = "schemas")]
impl<T: schemars::JsonSchema> schemars::JsonSchema for SecretField<T> {
    fn inline_schema() -> bool {
        true
    }

    fn schema_name() -> std::borrow::Cow<'static, str> {
        format!("Secret_{}", T::schema_name()).into()
    }

    fn json_schema(generator: &mut schemars::SchemaGenerator) -> schemars::Schema {
        generator.subschema_for::<T>()
    }
}

/// Returns a result as it may be stored.
pub fn without_secrets(result: &impl Serialize) -> Value {
    let to_json = || serde_json::to_value(result).unwrap_or_default();
    let mut stored = hide(to_json);
    replace_messages(&mut stored, &to_json());
    stored
}

/// Calls `serialize` with every [`SecretField`] empty.
pub fn hide<T>(serialize: impl FnOnce() -> T) -> T {
    // A panic must not empty the secrets of this thread's later results.
    let _restore = DropGuard::new(IS_HIDDEN.replace(true), |former| IS_HIDDEN.set(former));
    serialize()
}

/// Replaces each `message` beside a secret, because the text for an operator repeats links.
fn replace_messages(stored: &mut Value, shown: &Value) {
    let mut had_secret = false;
    for (name, value) in stored.as_object_mut().into_iter().flatten() {
        if value.is_object() {
            replace_messages(value, &shown[name]);
        } else {
            had_secret |= *value != shown[name];
        }
    }
    if had_secret && let Some(message) = stored.get_mut("message") {
        *message = SHOWN_ONCE.into();
    }
}
