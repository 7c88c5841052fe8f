//! Parses the statements of `prosody.cfg.lua`: assignments, sections and includes.

use std::collections::HashMap;
use std::path::Path;
use std::sync::Arc;

use meerkat_sources::lua::{Lexer, Token};

use crate::files::{directory_of, expand, read_text};
use crate::tree::{Budget, Content, Node};
use crate::{ConvertError, Position};

/// The sections of a configuration. The first is the global one, and each other is named by its
/// domain. As in Prosody, a component is a section with the option `component_module`.
pub fn parse(text: &str, file: &Path) -> Result<Vec<Node>, ConvertError> {
    let start = Position {
        file: file.into(),
        line: 1,
    };
    let mut sections = vec![Node::new(start, Content::Children(Vec::new()))];
    parse_file(text, file, &mut sections, &mut Budget::default(), 0)?;
    for section in &mut sections {
        let key = if section.name.is_empty() {
            String::new()
        } else {
            format!("{:?}", section.name)
        };
        section.assign_keys(&key);
    }
    Ok(sections)
}

fn parse_file(
    text: &str,
    file: &Path,
    sections: &mut Vec<Node>,
    budget: &mut Budget,
    depth: usize,
) -> Result<(), ConvertError> {
    // Lua treats all three line endings alike, also in strings, but the lexer counts only LF.
    let text = text.replace("\r\n", "\n").replace('\r', "\n");
    let mut parser = Parser {
        lexer: Lexer::new(text.as_bytes()),
        token: None,
        file: file.into(),
        locals: HashMap::new(),
        sections,
        current: 0,
        budget,
    };
    parser.advance()?;
    parser.charge(text.len(), depth)?;
    while parser.token.is_some() {
        parser.statement(depth)?;
    }
    Ok(())
}

pub struct Parser<'a> {
    pub lexer: Lexer<'a>,
    /// The next token, which has not been consumed.
    pub token: Option<Token<'a>>,
    file: Arc<Path>,
    locals: HashMap<&'a str, Node>,
    sections: &'a mut Vec<Node>,
    /// The index of the section that receives assignments.
    current: usize,
    budget: &'a mut Budget,
}

impl<'a> Parser<'a> {
    pub fn position(&self) -> Position {
        Position {
            file: self.file.clone(),
            line: self.lexer.line() as usize,
        }
    }

    pub fn charge(&mut self, bytes: usize, depth: usize) -> Result<(), ConvertError> {
        let position = self.position();
        self.budget.charge(bytes, depth, &position)
    }

    pub fn advance(&mut self) -> Result<Option<Token<'a>>, ConvertError> {
        let next = self.lexer.next_token().map_err(|error| {
            let position = Position {
                file: self.file.clone(),
                line: error.line as usize,
            };
            ConvertError::Syntax(position, error.kind.to_string())
        })?;
        Ok(std::mem::replace(&mut self.token, next))
    }

    /// Consumes the next token if it is this symbol.
    pub fn accept(&mut self, symbol: &'static str) -> Result<bool, ConvertError> {
        Ok(self.token == Some(Token::Symbol(symbol)) && self.advance()?.is_some())
    }

    pub fn expect(&mut self, symbol: &'static str) -> Result<(), ConvertError> {
        if self.accept(symbol)? {
            Ok(())
        } else {
            Err(ConvertError::Syntax(
                self.position(),
                format!("expected `{symbol}`"),
            ))
        }
    }

    /// Returns the value of a local variable, or of an option that was set earlier.
    pub fn variable(&mut self, name: &str, depth: usize) -> Result<Content, ConvertError> {
        let position = self.position();
        let option = self.sections[self.current]
            .child(name)
            .or(self.sections[0].child(name));
        match self.locals.get(name).or(option.is_set().then_some(option)) {
            Some(node) => self.budget.copy(node, depth, &position),
            None => Ok(Content::Code),
        }
    }

    fn statement(&mut self, depth: usize) -> Result<(), ConvertError> {
        let at = self.position();
        let is_local = self.token == Some(Token::Name("local")) && self.advance()?.is_some();
        let name = match self.advance()? {
            Some(Token::Symbol(";")) => return Ok(()),
            Some(Token::Name(name)) => name,
            _ => {
                return Err(ConvertError::Syntax(
                    at,
                    "expected the name of an option".into(),
                ));
            }
        };
        if self.accept("=")? {
            let node = Node::new(at, self.expression(0)?).named(name);
            if is_local || self.locals.contains_key(name) {
                self.locals.insert(name, node);
            } else {
                self.assign(node);
            }
            return Ok(());
        }
        if self.accept(":")? {
            return self.append(name, at);
        }
        match (name, self.argument(0)?) {
            ("VirtualHost" | "Host" | "host", Some(Content::Scalar(domain))) => {
                self.section(&domain, false, at)
            }
            ("Component" | "component", Some(Content::Scalar(domain))) => {
                self.section(&domain, true, at)
            }
            ("Include" | "include", Some(Content::Scalar(pattern))) => {
                for file in expand(&directory_of(&self.file).join(pattern))? {
                    parse_file(
                        &read_text(&file)?,
                        &file,
                        self.sections,
                        self.budget,
                        depth + 1,
                    )?;
                }
                Ok(())
            }
            // Skipping a statement could skip an access rule.
            _ => Err(ConvertError::Code(at)),
        }
    }

    /// Parses the rest of `OPTION:append { ... }`, which Prosody 13 supports.
    fn append(&mut self, name: &str, at: Position) -> Result<(), ConvertError> {
        match (self.advance()?, self.variable(name, 0)?, self.argument(0)?) {
            (
                Some(Token::Name("append")),
                Content::Children(mut list),
                Some(Content::Children(more)),
            ) => {
                list.extend(more);
                self.assign(Node::new(at, Content::Children(list)).named(name));
                Ok(())
            }
            _ => Err(ConvertError::Code(at)),
        }
    }

    fn section(
        &mut self,
        domain: &str,
        is_component: bool,
        at: Position,
    ) -> Result<(), ConvertError> {
        let domain = domain.to_lowercase();
        let existing = self
            .sections
            .iter()
            .position(|section| section.name == domain);
        self.current = existing.unwrap_or(self.sections.len());
        if existing.is_none() {
            self.sections
                .push(Node::new(at.clone(), Content::Children(Vec::new())).named(&domain));
        }
        let module = |name| Node::new(at.clone(), Content::Scalar(name)).named("component_module");
        if is_component {
            self.assign(module("component".to_owned()));
        }
        while let Some(argument) = self.argument(0)? {
            match argument {
                Content::Scalar(name) if is_component => self.assign(module(name)),
                Content::Children(options) => {
                    options.into_iter().for_each(|option| self.assign(option));
                    self.current = 0;
                }
                _ => return Err(ConvertError::Code(at)),
            }
        }
        Ok(())
    }

    fn assign(&mut self, mut option: Node) {
        // A module is looked up and reported by its name, like a key.
        if let ("modules_enabled", Content::Children(modules)) =
            (option.name.as_str(), &mut option.content)
        {
            for module in modules {
                module.name = module.scalar().unwrap_or_default().to_owned();
            }
        }
        if let Content::Children(options) = &mut self.sections[self.current].content {
            options.retain(|earlier| earlier.name != option.name);
            options.push(option);
        }
    }
}
