//! Joins the JSON members of an event, so that the events of one message serialize their shared
//! members only once.

use serde::{Serialize, Serializer};

/// A JSON object under construction. Each member is preceded by a comma.
#[derive(Default)]
pub struct Object(Vec<u8>);

impl Object {
    pub fn with_capacity(bytes: usize) -> Object {
        Object(Vec::with_capacity(bytes))
    }

    /// Adopts an object that was serialized without white space, unless it is empty.
    pub fn from_json(json: &str) -> Option<Object> {
        let members = json.strip_circumfix('{', '}')?;
        (!members.is_empty()).then(|| Object(format!(",{members}").into()))
    }

    /// Appends a member. `name` must not need escaping.
    pub fn add(&mut self, name: &str, value: impl Serialize) -> &mut Object {
        for part in [",\"", name, "\":"] {
            self.0.extend_from_slice(part.as_bytes());
        }
        serde_json::to_writer(&mut self.0, &value).expect("the keys of all maps are strings");
        self
    }

    /// Appends all members of another object.
    pub fn append(&mut self, other: &Object) -> &mut Object {
        self.0.extend_from_slice(&other.0);
        self
    }

    pub fn len(&self) -> usize {
        self.0.len()
    }

    /// Returns the JSON text. The object must have a member.
    pub fn finish(mut self) -> Vec<u8> {
        self.0[0] = b'{';
        self.0.push(b'}');
        self.0
    }
}

/// Serializes pairs as an object, in their order.
pub struct Pairs<'a, K, V>(pub &'a [(K, V)]);

impl<K: Serialize, V: Serialize> Serialize for Pairs<'_, K, V> {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        to.collect_map(self.0.iter().map(|(key, value)| (key, value)))
    }
}
