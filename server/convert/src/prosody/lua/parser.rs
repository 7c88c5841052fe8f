//! Parses Lua source into its syntax tree (Lua 5.4 manual, section 9).

use std::collections::BTreeSet;

use meerkat_sources::lua::{Lexer, Token};

use super::syntax::{Expression, Function, Kind, OuterNames, Statement, Suffix};
use super::value::Value;
use crate::tree::Budget;
use crate::{ConvertError, Position};

const UNARY_PRECEDENCE: u8 = 8;

type Parsed<T> = Result<T, ConvertError>;

pub fn parse(text: &str, start: &Position, budget: &mut Budget) -> Parsed<Vec<Statement>> {
    // Lua treats all three line endings alike, also in strings, but the lexer counts only LF.
    let text = text.replace("\r\n", "\n").replace('\r', "\n");
    let mut parser = Parser {
        lexer: Lexer::new(text.as_bytes()),
        token: None,
        start,
        budget,
        usages: Vec::new(),
    };
    parser.advance()?;
    let block = parser.block(0)?;
    match parser.token {
        None => Ok(block),
        Some(_) => Err(parser.error("expected the name of an option")),
    }
}

enum Usage {
    Declared,
    Assigned,
    Mentioned,
}

struct Parser<'a> {
    lexer: Lexer<'a>,
    /// The next token, which has not been consumed.
    token: Option<Token<'a>>,
    start: &'a Position,
    budget: &'a mut Budget,
    usages: Vec<(Usage, String)>,
}

impl<'a> Parser<'a> {
    fn line(&self) -> usize {
        self.lexer.line() as usize
    }

    fn error(&self, message: &str) -> ConvertError {
        ConvertError::Syntax(self.start.on_line(self.line()), message.to_owned())
    }

    fn charge(&mut self, depth: usize) -> Parsed<()> {
        let at = self.start.on_line(self.line());
        self.budget.charge(0, depth, &at)
    }

    fn advance(&mut self) -> Parsed<()> {
        self.token = self.lexer.next_token().map_err(|error| {
            ConvertError::Syntax(
                self.start.on_line(error.line as usize),
                error.kind.to_string(),
            )
        })?;
        Ok(())
    }

    /// Returns the next token if it is a name, a keyword or a symbol, and otherwise "".
    fn word(&self) -> &'a str {
        match self.token {
            Some(Token::Name(word) | Token::Symbol(word)) => word,
            _ => "",
        }
    }

    fn accept(&mut self, word: &str) -> Parsed<bool> {
        let is_next = self.word() == word;
        if is_next {
            self.advance()?;
        }
        Ok(is_next)
    }

    fn expect(&mut self, word: &str) -> Parsed<()> {
        if self.accept(word)? {
            Ok(())
        } else {
            Err(self.error(&format!("expected `{word}`")))
        }
    }

    fn name(&mut self, usage: Usage) -> Parsed<String> {
        let Some(Token::Name(name) | Token::Symbol(name @ "...")) = self.token else {
            return Err(self.error("expected a name or a value"));
        };
        self.usages.push((usage, name.to_owned()));
        self.advance()?;
        Ok(name.to_owned())
    }

    fn list<T>(&mut self, item: impl Fn(&mut Self) -> Parsed<T>) -> Parsed<Vec<T>> {
        let mut items = vec![item(self)?];
        while self.accept(",")? {
            items.push(item(self)?);
        }
        Ok(items)
    }

    fn declarations(&mut self) -> Parsed<Vec<String>> {
        self.list(|parser| {
            let name = parser.name(Usage::Declared)?;
            if parser.accept("<")? {
                parser.expect("const")?;
                parser.expect(">")?;
            }
            Ok(name)
        })
    }

    /// Summarizes the usages from the index `first`.
    fn outer_names(&self, first: usize) -> OuterNames {
        let mut declared = BTreeSet::new();
        let mut outer = OuterNames::default();
        for (usage, name) in &self.usages[first..] {
            match usage {
                Usage::Declared => declared.extend([name]),
                Usage::Assigned => outer.is_any_assigned |= !declared.contains(name),
                Usage::Mentioned if declared.contains(name) => {}
                Usage::Mentioned => outer.mentioned.extend([name.clone()]),
            }
        }
        outer
    }

    fn is_at_block_end(&self) -> bool {
        self.token.is_none() || matches!(self.word(), "end" | "else" | "elseif" | "until")
    }

    fn block(&mut self, depth: usize) -> Parsed<Vec<Statement>> {
        let mut block = Vec::new();
        while !self.is_at_block_end() {
            if !self.accept(";")? {
                self.charge(depth)?;
                let line = self.line();
                block.push(Statement {
                    line,
                    kind: self.statement(depth + 1)?,
                });
            }
        }
        Ok(block)
    }

    fn enclosed(&mut self, open: &str, close: &str, depth: usize) -> Parsed<Vec<Statement>> {
        self.expect(open)?;
        let block = self.block(depth)?;
        self.expect(close)?;
        Ok(block)
    }

    fn statement(&mut self, depth: usize) -> Parsed<Kind> {
        match self.word() {
            "if" | "do" => self.branches(depth),
            "for" => self.for_loop(depth),
            "local" => self.local(depth),
            "function" => {
                self.advance()?;
                let name = Expression::Name(self.name(Usage::Assigned)?);
                let is_field = self.word() != "(";
                while self.accept(".")? || self.accept(":")? {
                    self.advance()?;
                }
                let function = self.function(depth)?;
                Ok(if is_field {
                    Kind::Unsupported
                } else {
                    Kind::Assignment(vec![name], vec![function])
                })
            }
            "return" => {
                self.name(Usage::Mentioned)?;
                let is_empty = self.is_at_block_end() || self.word() == ";";
                Ok(Kind::Return(if is_empty {
                    Vec::new()
                } else {
                    self.expressions(depth)?
                }))
            }
            "while" => {
                self.advance()?;
                self.expression(depth)?;
                self.enclosed("do", "end", depth).map(|_| Kind::Unsupported)
            }
            "repeat" => {
                self.enclosed("repeat", "until", depth)?;
                self.expression(depth).map(|_| Kind::Unsupported)
            }
            "break" => self.skip(1),
            "goto" => self.skip(2),
            "::" => self.skip(3),
            _ => self.assignment_or_call(depth),
        }
    }

    fn skip(&mut self, tokens: usize) -> Parsed<Kind> {
        (0..tokens).try_for_each(|_| self.advance())?;
        Ok(Kind::Unsupported)
    }

    fn branches(&mut self, depth: usize) -> Parsed<Kind> {
        let first = self.usages.len();
        let mut branches = Vec::new();
        while self.accept("if")? || self.accept("elseif")? {
            let condition = self.expression(depth)?;
            self.expect("then")?;
            branches.push((condition, self.block(depth)?));
        }
        if self.accept("else")? || self.accept("do")? {
            branches.push((
                Expression::Literal(Value::Boolean(true)),
                self.block(depth)?,
            ));
        }
        self.expect("end")?;
        Ok(Kind::If(branches, self.outer_names(first)))
    }

    fn for_loop(&mut self, depth: usize) -> Parsed<Kind> {
        self.advance()?;
        let names = self.declarations()?;
        if !self.accept("=")? {
            self.expect("in")?;
        }
        let head = self.expressions(depth)?;
        let body = self.enclosed("do", "end", depth)?;
        Ok(match <[_; 1]>::try_from(head) {
            Ok([iterator]) => Kind::ForEach(names, iterator, body),
            Err(_) => Kind::Unsupported,
        })
    }

    fn local(&mut self, depth: usize) -> Parsed<Kind> {
        self.advance()?;
        let is_function = self.accept("function")?;
        let names = self.declarations()?;
        let values = if is_function {
            vec![self.function(depth)?]
        } else if self.accept("=")? {
            self.expressions(depth)?
        } else {
            Vec::new()
        };
        Ok(Kind::Local(names, values))
    }

    fn assignment_or_call(&mut self, depth: usize) -> Parsed<Kind> {
        let mut targets = self.list(|parser| parser.suffixed(depth))?;
        if let [Expression::Suffixed(_, suffixes)] = &targets[..]
            && matches!(suffixes.last(), Some(Suffix::Call(_) | Suffix::Method(..)))
        {
            return Ok(Kind::Call(targets.remove(0)));
        }
        self.expect("=")?;
        for target in &targets {
            if let Expression::Name(name) = target {
                self.usages.push((Usage::Assigned, name.clone()));
            }
        }
        Ok(Kind::Assignment(targets, self.expressions(depth)?))
    }

    fn function(&mut self, depth: usize) -> Parsed<Expression> {
        let first = self.usages.len();
        self.expect("(")?;
        let parameters = if self.word() == ")" {
            Vec::new()
        } else {
            self.declarations()?
        };
        let body = self.enclosed(")", "end", depth)?;
        Ok(Function {
            parameters,
            body,
            outer: self.outer_names(first),
        }
        .into())
    }

    fn expressions(&mut self, depth: usize) -> Parsed<Vec<Expression>> {
        self.list(|parser| parser.expression(depth))
    }

    fn expression(&mut self, depth: usize) -> Parsed<Expression> {
        self.operations(0, depth)
    }

    /// Parses operators whose precedence is above `floor`.
    fn operations(&mut self, floor: u8, depth: usize) -> Parsed<Expression> {
        let first = self.operand(depth)?;
        let mut rest = Vec::new();
        while precedence(self.word()) > floor {
            let operator = self.word();
            self.advance()?;
            let is_right_associative = operator == "^";
            let floor = precedence(operator) - u8::from(is_right_associative);
            rest.push((operator.to_owned(), self.operations(floor, depth + 1)?));
        }
        Ok(if rest.is_empty() {
            first
        } else {
            Expression::Operations(first.into(), rest)
        })
    }

    fn operand(&mut self, depth: usize) -> Parsed<Expression> {
        self.charge(depth)?;
        let literal = match (&self.token, self.word()) {
            (Some(Token::String(bytes)), _) => str::from_utf8(bytes)
                .map_err(|_| self.error("the string is not UTF-8"))?
                .into(),
            (Some(Token::Integer(number)), _) => Value::Number(*number as f64),
            (Some(Token::Float(number)), _) => Value::Number(*number),
            (_, word @ ("true" | "false")) => Value::Boolean(word == "true"),
            (_, "nil") => Value::Nil,
            (_, "{") => return self.table(depth + 1),
            (_, "function") => return self.advance().and_then(|()| self.function(depth + 1)),
            (_, operator @ ("-" | "#" | "~" | "not")) => {
                self.advance()?;
                let operand = self.operations(UNARY_PRECEDENCE, depth + 1)?;
                return Ok(Expression::Unary(operator.to_owned(), operand.into()));
            }
            _ => return self.suffixed(depth + 1),
        };
        self.advance()?;
        Ok(Expression::Literal(literal))
    }

    fn suffixed(&mut self, depth: usize) -> Parsed<Expression> {
        let first = if self.accept("(")? {
            let inner = self.expression(depth)?;
            self.expect(")")?;
            inner
        } else {
            Expression::Name(self.name(Usage::Mentioned)?)
        };
        let mut suffixes = Vec::new();
        while let Some(suffix) = self.suffix(depth)? {
            self.charge(depth)?;
            suffixes.push(suffix);
        }
        Ok(if suffixes.is_empty() {
            first
        } else {
            Expression::Suffixed(first.into(), suffixes)
        })
    }

    fn suffix(&mut self, depth: usize) -> Parsed<Option<Suffix>> {
        Ok(if self.accept(".")? {
            let name = self.name(Usage::Mentioned)?;
            Some(Suffix::Index(Expression::Literal(name.as_str().into())))
        } else if self.accept("[")? {
            let key = self.expression(depth)?;
            self.expect("]")?;
            Some(Suffix::Index(key))
        } else if self.accept(":")? {
            let name = self.name(Usage::Mentioned)?;
            let arguments = self.arguments(depth)?;
            Some(Suffix::Method(
                name,
                arguments.ok_or_else(|| self.error("expected `(`"))?,
            ))
        } else {
            self.arguments(depth)?.map(Suffix::Call)
        })
    }

    fn arguments(&mut self, depth: usize) -> Parsed<Option<Vec<Expression>>> {
        if matches!(self.token, Some(Token::String(_) | Token::Symbol("{"))) {
            return Ok(Some(vec![self.operand(depth)?]));
        }
        if !self.accept("(")? {
            return Ok(None);
        }
        let arguments = if self.word() == ")" {
            Vec::new()
        } else {
            self.expressions(depth)?
        };
        self.expect(")")?;
        Ok(Some(arguments))
    }

    fn table(&mut self, depth: usize) -> Parsed<Expression> {
        self.expect("{")?;
        let mut fields = Vec::new();
        while self.word() != "}" {
            fields.push((self.line(), self.field_key(depth)?, self.expression(depth)?));
            if !self.accept(",")? && !self.accept(";")? {
                break;
            }
        }
        self.expect("}")?;
        Ok(Expression::Table(fields))
    }

    /// Parses `NAME =` or `[KEY] =`. A list entry has neither.
    fn field_key(&mut self, depth: usize) -> Parsed<Option<Expression>> {
        let key = if self.accept("[")? {
            let key = self.expression(depth)?;
            self.expect("]")?;
            key
        } else if let Some(Token::Name(name)) = self.token
            && matches!(
                self.lexer.clone().next_token(),
                Ok(Some(Token::Symbol("=")))
            )
        {
            self.advance()?;
            Expression::Literal(name.into())
        } else {
            return Ok(None);
        };
        self.expect("=")?;
        Ok(Some(key))
    }
}

/// Returns 0 for a token that is not a binary operator (Lua 5.4 manual, section 3.4.8).
fn precedence(operator: &str) -> u8 {
    match operator {
        "or" => 1,
        "and" => 2,
        "<" | ">" | "<=" | ">=" | "~=" | "==" => 3,
        "|" | "~" | "&" | "<<" | ">>" => 4,
        ".." => 5,
        "+" | "-" => 6,
        "*" | "/" | "//" | "%" => 7,
        "^" => UNARY_PRECEDENCE + 1,
        _ => 0,
    }
}
