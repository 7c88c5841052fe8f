//! Parses YAML into the tree. The library's loader would lose lines, reject the duplicate keys that
//! ejabberd accepts, and expand aliases without a limit.

use std::collections::HashMap;
use std::path::Path;
use std::str::Chars;
use std::sync::Arc;

use yaml_rust2::parser::{Event, Parser};
use yaml_rust2::scanner::TScalarStyle;

use crate::tree::{Budget, Content, Node};
use crate::{ConvertError, Position};

/// Returns the top-level options.
pub fn parse(text: &str, file: &Path, budget: &mut Budget) -> Result<Vec<Node>, ConvertError> {
    let mut builder = TreeBuilder {
        parser: Parser::new_from_str(text),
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
