//! Lua's values and operators, extended by a value that is not known.

use std::rc::Rc;

use super::syntax::Function;
use crate::Position;

#[derive(Clone, Default)]
pub enum Value {
    #[default]
    Nil,
    Boolean(bool),
    Number(f64),
    Text(Rc<str>),
    /// An index into the reader's tables, so that variables share a table as in Lua.
    Table(usize),
    Function(Rc<Function>),
    /// A name that the file does not define, such as `os.getenv`.
    Global(Rc<str>),
    /// The result of `VirtualHost` or `Component`, which takes a module or options.
    Section(usize),
    /// The values of the loop variables in each round.
    Iterator(Rc<[Vec<Value>]>),
    /// The results of `unpack`.
    Several(Rc<[Value]>),
    /// A value that only running the code would show, with the reason.
    Unknown(Rc<str>),
}

/// A field of a table.
#[derive(Clone)]
pub struct Field {
    /// `None` for an entry of a list.
    pub key: Option<Rc<str>>,
    pub position: Position,
    pub value: Value,
}

impl Field {
    /// Whether this is a nil in a list.
    pub fn is_gap(&self) -> bool {
        self.key.is_none() && matches!(self.value, Value::Nil)
    }
}

impl From<&str> for Value {
    fn from(text: &str) -> Value {
        Value::Text(text.into())
    }
}

impl Value {
    pub fn unknown(reason: impl AsRef<str>) -> Value {
        Value::Unknown(reason.as_ref().into())
    }

    /// Returns why this value cannot be used where another was expected. It contains no secret.
    pub fn reason(&self) -> String {
        match self {
            Value::Unknown(reason) => reason.to_string(),
            Value::Global(name) => format!("`{name}` is not known"),
            Value::Function(_) => "it is a function".to_owned(),
            Value::Nil => "a value is nil".to_owned(),
            _ => "the operation is not supported".to_owned(),
        }
    }

    /// Returns the result of an operation that cannot use this value.
    pub fn unusable(&self) -> Value {
        Value::unknown(self.reason())
    }

    /// Returns the value as a condition, or `None` if it is not known.
    pub fn truth(&self) -> Option<bool> {
        match self {
            Value::Unknown(_) | Value::Global(_) | Value::Several(_) => None,
            Value::Nil | Value::Boolean(false) => Some(false),
            _ => Some(true),
        }
    }

    pub fn text(&self) -> Option<Rc<str>> {
        match self {
            Value::Text(text) => Some(text.clone()),
            Value::Number(number) => Some(number.to_string().into()),
            _ => None,
        }
    }

    pub fn number(&self) -> Option<f64> {
        match self {
            Value::Number(number) => Some(*number),
            Value::Text(text) => text
                .trim()
                .parse()
                .ok()
                .filter(|number: &f64| number.is_finite()),
            _ => None,
        }
    }

    /// Applies a binary operator other than `and` and `or`.
    pub fn apply(&self, operator: &str, right: &Value) -> Value {
        let result = match operator {
            "==" | "~=" => {
                (self.equals(right)).map(|is_equal| Value::Boolean(is_equal == (operator == "==")))
            }
            ".." => (self.text().zip(right.text()))
                .map(|(left, right)| [left, right].concat().as_str().into()),
            _ => self.calculate(operator, right),
        };
        result.unwrap_or_else(|| if self.text().is_some() { right } else { self }.unusable())
    }

    fn equals(&self, other: &Value) -> Option<bool> {
        self.truth().and(other.truth())?;
        Some(match (self, other) {
            (Value::Nil, Value::Nil) => true,
            (Value::Boolean(one), Value::Boolean(other)) => one == other,
            (Value::Number(one), Value::Number(other)) => one == other,
            (Value::Text(one), Value::Text(other)) => one == other,
            (Value::Table(one), Value::Table(other)) => one == other,
            _ => false,
        })
    }

    fn calculate(&self, operator: &str, other: &Value) -> Option<Value> {
        let (left, right) = (self.number()?, other.number()?);
        Some(match operator {
            "+" => Value::Number(left + right),
            "-" => Value::Number(left - right),
            "*" => Value::Number(left * right),
            "/" => Value::Number(left / right),
            "//" => Value::Number((left / right).floor()),
            "^" => Value::Number(left.powf(right)),
            // Lua compares strings by the locale, even if they contain numbers.
            _ if matches!(self, Value::Text(_)) => return None,
            "<" => Value::Boolean(left < right),
            "<=" => Value::Boolean(left <= right),
            ">" => Value::Boolean(left > right),
            ">=" => Value::Boolean(left >= right),
            _ => return None,
        })
    }
}
