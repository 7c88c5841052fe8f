//! A reference parser based on rxml, a strict parser of restricted XML. The property tests and the
//! fuzz targets each use a part of this module.
#![allow(dead_code)]

use ::rxml::{Event, Parse, Parser};
use xmpp_core::Element;
use xmpp_core::xml::element::Node;

#[derive(Debug, PartialEq)]
pub enum Tree {
    Element {
        name: String,
        namespace: String,
        attributes: Vec<(String, String, String)>,
        children: Vec<Tree>,
    },
    Text(String),
}

pub fn tree(element: &Element) -> Tree {
    let owned = |(namespace, name, value): (&str, &str, &str)| {
        (namespace.to_owned(), name.to_owned(), value.to_owned())
    };
    let mut attributes: Vec<_> = element.all_attributes().map(owned).collect();
    attributes.sort();
    let children = element.nodes().iter().map(|node| match node {
        Node::Element(child) => tree(child),
        Node::Text(text) => Tree::Text(text.clone()),
    });
    Tree::Element {
        name: element.name().to_owned(),
        namespace: element.ns().to_owned(),
        attributes,
        children: children.collect(),
    }
}

/// None if rxml refuses the document.
pub fn read(document: &str) -> Option<Vec<Tree>> {
    let mut bytes = document.as_bytes();
    let mut parser = Parser::new();
    let mut ancestors: Vec<Tree> = Vec::new();
    let mut trees = Vec::new();
    loop {
        match parser.parse(&mut bytes, true).ok()? {
            None => return Some(trees),
            Some(Event::XmlDeclaration(..)) => {}
            Some(Event::StartElement(_, (namespace, name), attributes)) => {
                let owned = |((namespace, name), value): (
                    (&::rxml::Namespace, &::rxml::NcName),
                    &String,
                )| {
                    (namespace.to_string(), name.to_string(), value.clone())
                };
                let mut attributes: Vec<_> = attributes.iter().map(owned).collect();
                attributes.sort();
                let name = name.to_string();
                let namespace = namespace.to_string();
                ancestors.push(Tree::Element {
                    name,
                    namespace,
                    attributes,
                    children: Vec::new(),
                });
            }
            Some(Event::EndElement(_)) => {
                let tree = ancestors.pop()?;
                match ancestors.last_mut() {
                    Some(Tree::Element { children, .. }) => children.push(tree),
                    _ => trees.push(tree),
                }
            }
            Some(Event::Text(_, text)) => push_text(ancestors.last_mut()?, &text),
        }
    }
}

fn push_text(tree: &mut Tree, more: &str) {
    let Tree::Element { children, .. } = tree else {
        return;
    };
    match children.last_mut() {
        _ if more.is_empty() => {}
        Some(Tree::Text(text)) => text.push_str(more),
        _ => children.push(Tree::Text(more.to_owned())),
    }
}

/// Returns whether a name or prefix has non-ASCII characters, of which this crate accepts fewer
/// than rxml: see xmpp-core/src/xml/names.rs. Inside a tag, all unquoted text consists of names.
pub fn has_names_beyond_ascii(document: &str) -> bool {
    let mut tags = document
        .split('<')
        .skip(1)
        .filter(|tag| !tag.starts_with("![CDATA["));
    tags.any(|tag| {
        let mut quote = None;
        for character in tag.chars() {
            match quote {
                None if character == '>' => return false,
                None if !character.is_ascii() => return true,
                None if matches!(character, '"' | '\'') => quote = Some(character),
                Some(open) if character == open => quote = None,
                _ => {}
            }
        }
        false
    })
}

/// rxml 0.14 rejects character references of more than eight characters, including leading zeros.
pub fn has_long_reference(document: &str) -> bool {
    let references = document.split("&#").skip(1);
    references
        .map(|rest| rest.split(';').next().unwrap_or(rest))
        .any(|digits| digits.len() > 6)
}

/// rxml 0.14 accepts a tag that declares the default namespace twice.
pub fn declares_twice(document: &str) -> bool {
    let declares = |rest: &str| rest.trim_start().starts_with('=');
    document.split('<').any(|tag| {
        tag.split("xmlns")
            .skip(1)
            .filter(|rest| declares(rest))
            .count()
            > 1
    })
}
