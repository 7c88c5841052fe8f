//! Evaluates literals, tables, variables, arithmetic and concatenation. Any other expression is
//! parsed into `Content::Code`, and never executed.

use meerkat_sources::lua::Token;

use super::statements::Parser;
use crate::ConvertError;
use crate::tree::{Content, Node};

const UNARY_PRECEDENCE: u8 = 5;

impl Parser<'_> {
    pub fn expression(&mut self, depth: usize) -> Result<Content, ConvertError> {
        self.operation(0, depth)
    }

    /// Parses the argument of a call, if one follows. Several arguments count as code.
    pub fn argument(&mut self, depth: usize) -> Result<Option<Content>, ConvertError> {
        if matches!(self.token, Some(Token::String(_) | Token::Symbol("{"))) {
            return self.operand(depth + 1).map(Some);
        }
        if !self.accept("(")? {
            return Ok(None);
        }
        if self.accept(")")? {
            return Ok(Some(Content::Absent));
        }
        let mut argument = self.expression(depth + 1)?;
        while self.accept(",")? {
            self.expression(depth + 1)?;
            argument = Content::Code;
        }
        self.expect(")")?;
        Ok(Some(argument))
    }

    /// Parses operators whose precedence is above `floor`.
    fn operation(&mut self, floor: u8, depth: usize) -> Result<Content, ConvertError> {
        let mut left = self.operand(depth)?;
        while let Some(Token::Symbol(operator) | Token::Name(operator)) = self.token
            && precedence(operator) > floor
        {
            self.advance()?;
            let is_right_associative = operator == "^";
            let right = self.operation(
                precedence(operator) - u8::from(is_right_associative),
                depth + 1,
            )?;
            left = apply(left, operator, right);
        }
        Ok(left)
    }

    fn operand(&mut self, depth: usize) -> Result<Content, ConvertError> {
        self.charge(0, depth)?;
        let at = self.position();
        Ok(match self.advance()? {
            Some(Token::String(bytes)) => match String::from_utf8(bytes.into_owned()) {
                Ok(text) => Content::Scalar(text),
                Err(_) => return Err(ConvertError::Syntax(at, "the string is not UTF-8".into())),
            },
            Some(Token::Integer(number)) => Content::Scalar(number.to_string()),
            Some(Token::Float(number)) => Content::Scalar(number.to_string()),
            Some(Token::Name(word @ ("true" | "false"))) => Content::Scalar(word.to_owned()),
            Some(Token::Name("nil")) => Content::Absent,
            Some(Token::Name("function")) => self.skip_function()?,
            Some(Token::Symbol("{")) => self.table(depth + 1)?,
            Some(Token::Symbol(operator @ ("-" | "#" | "~")) | Token::Name(operator @ "not")) => {
                apply(
                    Content::Scalar("0".into()),
                    operator,
                    self.operation(UNARY_PRECEDENCE, depth + 1)?,
                )
            }
            Some(Token::Symbol("(")) => {
                let value = self.expression(depth + 1)?;
                self.expect(")")?;
                self.suffixes(value, depth)?
            }
            Some(Token::Name(name)) => {
                let value = self.variable(name, depth)?;
                self.suffixes(value, depth)?
            }
            _ => return Err(ConvertError::Syntax(at, "expected a value".into())),
        })
    }

    /// Skips the fields, indexes and calls that follow a value.
    fn suffixes(&mut self, mut value: Content, depth: usize) -> Result<Content, ConvertError> {
        loop {
            if self.accept(".")? || self.accept(":")? {
                self.advance()?;
            } else if self.accept("[")? {
                self.expression(depth + 1)?;
                self.expect("]")?;
            } else if self.argument(depth)?.is_none() {
                return Ok(value);
            }
            value = Content::Code;
        }
    }

    fn skip_function(&mut self) -> Result<Content, ConvertError> {
        let mut open_blocks = 1;
        while open_blocks > 0 {
            match self.advance()? {
                Some(Token::Name("function" | "if" | "do")) => open_blocks += 1,
                Some(Token::Name("end")) => open_blocks -= 1,
                Some(_) => {}
                None => {
                    return Err(ConvertError::Syntax(
                        self.position(),
                        "expected `end`".into(),
                    ));
                }
            }
        }
        Ok(Content::Code)
    }

    fn table(&mut self, depth: usize) -> Result<Content, ConvertError> {
        let mut children = Vec::new();
        while !self.accept("}")? {
            let at = self.position();
            let name = self.field_name(depth)?;
            children.push(Node::new(at, self.expression(depth)?).named(&name));
            if !self.accept(",")? && !self.accept(";")? {
                self.expect("}")?;
                break;
            }
        }
        Ok(Content::Children(children))
    }

    /// Parses `NAME =` or `[KEY] =`. The name of a list entry is empty.
    fn field_name(&mut self, depth: usize) -> Result<String, ConvertError> {
        let name = if self.accept("[")? {
            let Content::Scalar(name) = self.expression(depth)? else {
                return Err(ConvertError::Code(self.position()));
            };
            self.expect("]")?;
            name
        } else if let Some(Token::Name(name)) = self.token
            && matches!(
                self.lexer.clone().next_token(),
                Ok(Some(Token::Symbol("=")))
            )
        {
            self.advance()?;
            name.to_owned()
        } else {
            return Ok(String::new());
        };
        self.expect("=")?;
        Ok(name)
    }
}

/// Returns 0 for a token that is not a binary operator (Lua 5.4 manual, section 3.4.8).
fn precedence(operator: &str) -> u8 {
    match operator {
        "or" | "and" | "<" | ">" | "<=" | ">=" | "~=" | "==" | "|" | "~" | "&" | "<<" | ">>" => 1,
        ".." => 2,
        "+" | "-" => 3,
        "*" | "/" | "//" | "%" => 4,
        "^" => UNARY_PRECEDENCE + 1,
        _ => 0,
    }
}

fn apply(left: Content, operator: &str, right: Content) -> Content {
    let (Content::Scalar(left), Content::Scalar(right)) = (left, right) else {
        return Content::Code;
    };
    let number = match (left.parse::<f64>(), operator, right.parse::<f64>()) {
        (_, "..", _) => return Content::Scalar(left + &right),
        (Ok(left), "+", Ok(right)) => left + right,
        (Ok(left), "-", Ok(right)) => left - right,
        (Ok(left), "*", Ok(right)) => left * right,
        (Ok(left), "/", Ok(right)) => left / right,
        (Ok(left), "^", Ok(right)) => left.powf(right),
        _ => return Content::Code,
    };
    Content::Scalar(number.to_string())
}
