//! Parses TOML into the tree.

use std::path::Path;
use std::sync::Arc;

use toml::de::{DeTable, DeValue};

use crate::tree::{Budget, Content, Node};
use crate::{ConvertError, Position};

pub fn parse(text: &str, file: &Path) -> Result<Node, ConvertError> {
    let mut builder = TreeBuilder {
        file: file.into(),
        line_ends: text.match_indices('\n').map(|(offset, _)| offset).collect(),
        budget: Budget::default(),
    };
    let table = DeTable::parse(text).map_err(|error| {
        let position = builder.position(error.span().map_or(0, |span| span.start));
        ConvertError::Syntax(position, format!("not TOML: {}", error.message()))
    })?;
    let mut root = builder.node(&DeValue::Table(table.into_inner()), 0, 0)?;
    root.assign_keys("");
    Ok(root)
}

struct TreeBuilder {
    file: Arc<Path>,
    line_ends: Vec<usize>,
    budget: Budget,
}

impl TreeBuilder {
    fn position(&self, offset: usize) -> Position {
        Position {
            file: self.file.clone(),
            line: 1 + self.line_ends.partition_point(|end| *end < offset),
        }
    }

    fn node(
        &mut self,
        value: &DeValue<'_>,
        offset: usize,
        depth: usize,
    ) -> Result<Node, ConvertError> {
        let position = self.position(offset);
        self.budget.charge(0, depth, &position)?;
        let content = match value {
            DeValue::String(text) => Content::Scalar(text.to_string()),
            DeValue::Integer(number) => {
                let number = i64::from_str_radix(number.as_str(), number.radix());
                Content::Scalar(number.unwrap_or(i64::MAX).to_string())
            }
            DeValue::Float(number) => Content::Scalar(number.as_str().to_owned()),
            DeValue::Boolean(value) => Content::Scalar(value.to_string()),
            DeValue::Datetime(time) => Content::Scalar(time.to_string()),
            DeValue::Array(list) => {
                let nodes = list
                    .iter()
                    .map(|item| self.node(item.get_ref(), item.span().start, depth + 1));
                Content::Children(nodes.collect::<Result<_, _>>()?)
            }
            DeValue::Table(table) => {
                let nodes = table.iter().map(|(key, item)| {
                    let node = self.node(item.get_ref(), key.span().start, depth + 1);
                    node.map(|node| node.named(key.get_ref()))
                });
                Content::Children(nodes.collect::<Result<_, _>>()?)
            }
        };
        Ok(Node::new(position, content))
    }
}
