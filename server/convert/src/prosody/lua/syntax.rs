//! The syntax tree of a Lua file. Chains of operators and suffixes are flat lists, so that only
//! nesting adds to its depth.

use std::collections::BTreeSet;
use std::rc::Rc;

use super::value::Value;

pub struct Statement {
    pub line: usize,
    pub kind: Kind,
}

pub enum Kind {
    Local(Vec<String>, Vec<Expression>),
    Assignment(Vec<Expression>, Vec<Expression>),
    Call(Expression),
    /// The branches with their conditions. That of `else` and `do` is `true`.
    If(Vec<(Expression, Vec<Statement>)>, OuterNames),
    /// `for NAMES in ITERATOR do BODY end`.
    ForEach(Vec<String>, Expression, Vec<Statement>),
    Return(Vec<Expression>),
    /// Any other loop, or a jump.
    Unsupported,
}

pub enum Expression {
    Literal(Value),
    Name(String),
    /// The line, key and value of each field.
    Table(Vec<(usize, Option<Expression>, Expression)>),
    Unary(String, Box<Expression>),
    /// Binary operators, which apply from left to right.
    Operations(Box<Expression>, Vec<(String, Expression)>),
    Suffixed(Box<Expression>, Vec<Suffix>),
}

pub enum Suffix {
    Index(Expression),
    Call(Vec<Expression>),
    Method(String, Vec<Expression>),
}

pub struct Function {
    pub parameters: Vec<String>,
    pub body: Vec<Statement>,
    pub outer: OuterNames,
}

/// The names that a piece of code uses without declaring them.
#[derive(Default)]
pub struct OuterNames {
    /// Variables, fields and methods.
    pub mentioned: BTreeSet<String>,
    pub is_any_assigned: bool,
}

impl From<Function> for Expression {
    fn from(function: Function) -> Expression {
        Expression::Literal(Value::Function(Rc::new(function)))
    }
}
