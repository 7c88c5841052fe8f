//! Parses YAML into the tree. The library's loader would lose lines, reject the duplicate keys that
//! ejabberd accepts, and expand aliases without a limit.

use std::collections::HashMap;
use std::ops::Range;
use std::path::Path;
use std::str::Chars;
use std::sync::Arc;

use yaml_rust2::parser::{Event, Parser};
use yaml_rust2::scanner::{Scanner, TScalarStyle};

use crate::tree::{Budget, Content, Node};
use crate::{ConvertError, Position};

/// Returns the top-level options.
pub fn parse(text: &str, file: &Path, budget: &mut Budget) -> Result<Vec<Node>, ConvertError> {
    let text = indent_quoted_scalars(text, file, budget)?;
    let mut builder = TreeBuilder {
        parser: Parser::new_from_str(&text),
        file: file.into(),
        anchors: HashMap::new(),
        budget,
    };
    let mut options = Vec::new();
    while let Some(document) = builder.node(0)? {
        if let Content::Children(children) = document.content {
            options.extend(children);
        } else if let Some(position) = document.position {
            return Err(ConvertError::Syntax(
                position,
                "expected a mapping of options".into(),
            ));
        }
    }
    Ok(options)
}

/// ejabberd's parser accepts a quoted scalar whose further lines are not indented, as is common for
/// welcome messages. Indenting them does not change the value (YAML 1.2 section 6.5).
fn indent_quoted_scalars(
    text: &str,
    file: &Path,
    budget: &mut Budget,
) -> Result<String, ConvertError> {
    let mut text = text.to_owned();
    loop {
        let mut scanner = Scanner::new(text.chars());
        scanner.by_ref().for_each(drop);
        let error = scanner
            .get_error()
            .filter(|error| error.info() == "invalid indentation in quoted scalar");
        let Some(start) = error.map(|error| *error.marker()) else {
            return Ok(text);
        };
        let Some(range) = quoted_range(&text, start.line(), start.col()) else {
            return Ok(text);
        };
        let line_break = format!("\n{}", " ".repeat(start.col() + 1));
        let scalar = &text[range.clone()];
        let added = scalar.lines().count().saturating_mul(line_break.len());
        // Charging each pass for the whole text also limits their number.
        let at = Position {
            file: file.into(),
            line: start.line(),
        };
        budget.charge(text.len().saturating_add(added), 0, &at)?;
        let indented = scalar.replace('\n', &line_break);
        text.replace_range(range, &indented);
    }
}

/// Returns the bytes of the quoted scalar that starts at a position, if it has several lines.
fn quoted_range(text: &str, line: usize, column: usize) -> Option<Range<usize>> {
    let offset: usize = text
        .split_inclusive('\n')
        .take(line.saturating_sub(1))
        .map(str::len)
        .sum();
    let mut chars = text[offset..].char_indices().skip(column).peekable();
    let (start, quote) = chars
        .next()
        .filter(|(_, char)| matches!(char, '"' | '\''))?;
    loop {
        let (end, char) = chars.next()?;
        let is_escape = match quote {
            '"' => char == '\\',
            _ => char == quote && chars.peek().is_some_and(|(_, next)| *next == quote),
        };
        if is_escape {
            chars.next();
        } else if char == quote {
            let range = offset + start..offset + end;
            return text[range.clone()].contains('\n').then_some(range);
        }
    }
}

struct TreeBuilder<'a> {
    parser: Parser<Chars<'a>>,
    file: Arc<Path>,
    anchors: HashMap<usize, Node>,
    budget: &'a mut Budget,
}

impl TreeBuilder<'_> {
    fn event(&mut self) -> Result<(Event, Position), ConvertError> {
        let position = |line| Position {
            file: self.file.clone(),
            line,
        };
        loop {
            match self.parser.next_token() {
                Ok((Event::StreamStart | Event::DocumentStart | Event::DocumentEnd, _)) => {}
                Ok((event, marker)) => return Ok((event, position(marker.line()))),
                Err(error) => {
                    let reason = format!("not YAML: {}", error.info());
                    return Err(ConvertError::Syntax(
                        position(error.marker().line()),
                        reason,
                    ));
                }
            }
        }
    }

    /// Returns the next node, or `None` at the end of its parent.
    fn node(&mut self, depth: usize) -> Result<Option<Node>, ConvertError> {
        let (event, position) = self.event()?;
        self.budget.charge(0, depth, &position)?;
        let (content, anchor) = match event {
            Event::Scalar(text, TScalarStyle::Plain, anchor, _)
                if matches!(text.as_str(), "" | "~") =>
            {
                (Content::Children(Vec::new()), anchor)
            }
            Event::Scalar(text, _, anchor, _) => (Content::Scalar(text), anchor),
            Event::SequenceStart(anchor, _) => {
                let items = std::iter::from_fn(|| self.node(depth + 1).transpose());
                (Content::Children(items.collect::<Result<_, _>>()?), anchor)
            }
            Event::MappingStart(anchor, _) => (Content::Children(self.mapping(depth + 1)?), anchor),
            Event::Alias(anchor) => match self.anchors.get(&anchor) {
                Some(node) => (self.budget.copy(node, depth, &position)?, 0),
                None => return Err(ConvertError::TooDeep(position)),
            },
            _ => return Ok(None),
        };
        let node = Node::new(position.clone(), content);
        if anchor != 0 {
            let copy = self.budget.copy(&node, depth, &position)?;
            self.anchors.insert(anchor, Node::new(position, copy));
        }
        Ok(Some(node))
    }

    fn mapping(&mut self, depth: usize) -> Result<Vec<Node>, ConvertError> {
        let mut children = Vec::new();
        let mut merged = Vec::new();
        while let Some(key) = self.node(depth)?
            && let Some(mut value) = self.node(depth)?
        {
            if key.scalar() == Some("<<") {
                merged.extend(super::pairs(&value).into_iter().cloned());
            } else {
                value.position.clone_from(&key.position);
                children.push(value.named(key.scalar().unwrap_or("?")));
            }
        }
        for node in merged {
            if children.iter().all(|child| child.name != node.name) {
                children.push(node);
            }
        }
        Ok(children)
    }
}
