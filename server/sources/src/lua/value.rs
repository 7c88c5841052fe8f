//! Lua's values, other than functions.

use std::borrow::Cow;

/// A value, which borrows its strings from the source where it can.
#[derive(Debug, Clone, PartialEq)]
pub enum Value<'a> {
    /// `nil`.
    Nil,
    /// `true` or `false`.
    Boolean(bool),
    /// An integer.
    Integer(i64),
    /// A floating-point number.
    Float(f64),
    /// A string, which need not be UTF-8.
    String(Cow<'a, [u8]>),
    /// A table.
    Table(Table<'a>),
}

impl<'a> From<&'a str> for Value<'a> {
    fn from(text: &'a str) -> Value<'a> {
        Value::String(text.as_bytes().into())
    }
}

/// A table. Lookups are linear, because large tables are only iterated.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Table<'a> {
    /// The values of the keys 1, 2, 3 and so on.
    pub array: Vec<Value<'a>>,
    /// The other keys with their values.
    pub pairs: Vec<(Value<'a>, Value<'a>)>,
}

impl<'a> Table<'a> {
    /// Creates a table. Pairs that continue the array move into it: Prosody writes an index
    /// explicitly when Lua iterates over it out of order.
    pub fn new(mut array: Vec<Value<'a>>, mut pairs: Vec<(Value<'a>, Value<'a>)>) -> Table<'a> {
        let index = |pair: &(Value, Value)| match pair.0 {
            Value::Integer(index) => usize::try_from(index).ok(),
            _ => None,
        };
        if pairs.iter().any(|pair| index(pair).is_some()) {
            pairs.sort_by_key(index);
            for pair in std::mem::take(&mut pairs) {
                if index(&pair) == Some(array.len() + 1) {
                    array.push(pair.1);
                } else {
                    pairs.push(pair);
                }
            }
        }
        Table { array, pairs }
    }

    /// Returns the value of a key outside the array. As in Lua, the last assignment applies.
    pub fn get(&self, key: &Value) -> Option<&Value<'a>> {
        let (_, value) = self.pairs.iter().rfind(|pair| pair.0 == *key)?;
        (!matches!(value, Value::Nil)).then_some(value)
    }
}
