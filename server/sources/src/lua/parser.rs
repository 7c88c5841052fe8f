//! Parses the constants that Prosody's serializer writes.

use super::{Lexer, LuaError, LuaErrorKind, MAX_BYTES, MAX_DEPTH, MAX_VALUES, Table, Token, Value};

/// Parses `return VALUE;`, the content of a `.dat` file.
pub fn parse_data(source: &[u8]) -> Result<Value<'_>, LuaError> {
    let mut parser = Parser::new(source)?;
    parser.expect("return")?;
    let value = parser.value(0)?;
    parser.finish(value)
}

/// Parses `item(VALUE);`, one entry of a `.list` file.
pub fn parse_item(source: &[u8]) -> Result<Value<'_>, LuaError> {
    let mut parser = Parser::new(source)?;
    parser.expect("item")?;
    parser.expect("(")?;
    let value = parser.value(0)?;
    parser.expect(")")?;
    parser.finish(value)
}

struct Parser<'a> {
    lexer: Lexer<'a>,
    values: usize,
}

impl<'a> Parser<'a> {
    fn new(source: &'a [u8]) -> Result<Parser<'a>, LuaError> {
        let lexer = Lexer::new(source);
        if source.len() > MAX_BYTES {
            return Err(lexer.error(LuaErrorKind::TooLarge));
        }
        Ok(Parser { lexer, values: 0 })
    }

    fn finish(mut self, value: Value<'a>) -> Result<Value<'a>, LuaError> {
        while let Some(token) = self.lexer.next_token()? {
            if token != Token::Symbol(";") {
                return Err(self.lexer.error(LuaErrorKind::TrailingInput));
            }
        }
        Ok(value)
    }

    fn value(&mut self, depth: usize) -> Result<Value<'a>, LuaError> {
        let token = self.token()?;
        self.value_from(token, depth)
    }

    fn value_from(&mut self, token: Token<'a>, depth: usize) -> Result<Value<'a>, LuaError> {
        self.values += 1;
        if self.values > MAX_VALUES {
            return Err(self.lexer.error(LuaErrorKind::TooLarge));
        }
        if depth > MAX_DEPTH {
            return Err(self.lexer.error(LuaErrorKind::TooDeep));
        }
        Ok(match token {
            Token::String(bytes) => Value::String(bytes),
            Token::Integer(number) => Value::Integer(number),
            Token::Float(number) => Value::Float(number),
            Token::Symbol("{") => Value::Table(self.table(depth + 1)?),
            Token::Name("true") => Value::Boolean(true),
            Token::Name("false") => Value::Boolean(false),
            Token::Name("nil") => Value::Nil,
            Token::Symbol("-") => self.negated()?,
            Token::Symbol("(") => self.non_finite(depth + 1)?,
            _ => return Err(self.lexer.error(LuaErrorKind::NotConstant)),
        })
    }

    fn table(&mut self, depth: usize) -> Result<Table<'a>, LuaError> {
        let (mut array, mut pairs) = (Vec::new(), Vec::new());
        loop {
            match self.token()? {
                Token::Symbol("}") => break,
                Token::Symbol("[") => {
                    let key = self.value(depth)?;
                    self.expect("]")?;
                    self.expect("=")?;
                    pairs.push((key, self.value(depth)?));
                }
                Token::Name(name) if !matches!(name, "true" | "false" | "nil") => {
                    self.expect("=")?;
                    pairs.push((name.into(), self.value(depth)?));
                }
                token => array.push(self.value_from(token, depth)?),
            }
            match self.token()? {
                Token::Symbol(";" | ",") => {}
                Token::Symbol("}") => break,
                _ => return Err(self.lexer.error(LuaErrorKind::Expected("}"))),
            }
        }
        Ok(Table::new(array, pairs))
    }

    fn negated(&mut self) -> Result<Value<'a>, LuaError> {
        match self.token()? {
            Token::Integer(number) => Ok(Value::Integer(number.wrapping_neg())),
            Token::Float(number) => Ok(Value::Float(-number)),
            _ => Err(self.lexer.error(LuaErrorKind::NotConstant)),
        }
    }

    /// Lua has no literals for infinity and NaN, so Prosody writes `(1/0)`, `(-1/0)` and `(0/0)`.
    fn non_finite(&mut self, depth: usize) -> Result<Value<'a>, LuaError> {
        let dividend = self.value(depth)?;
        self.expect("/")?;
        let (Value::Integer(sign), Token::Integer(0)) = (dividend, self.token()?) else {
            return Err(self.lexer.error(LuaErrorKind::NotConstant));
        };
        self.expect(")")?;
        Ok(Value::Float(sign as f64 * f64::INFINITY))
    }

    fn expect(&mut self, expected: &'static str) -> Result<(), LuaError> {
        match self.token()? {
            Token::Symbol(text) | Token::Name(text) if text == expected => Ok(()),
            _ => Err(self.lexer.error(LuaErrorKind::Expected(expected))),
        }
    }

    fn token(&mut self) -> Result<Token<'a>, LuaError> {
        let token = self.lexer.next_token()?;
        token.ok_or_else(|| self.lexer.error(LuaErrorKind::Truncated))
    }
}
