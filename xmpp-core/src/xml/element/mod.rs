//! A small element tree, for XML that the server inspects or builds. Payloads that are only
//! forwarded remain bytes.

use std::sync::Arc;

use compact_str::CompactString;

use super::scope::{DECLARATIONS_MAX, Scope};
use super::tag::Value;
use super::tokens::{Start, Token, Tokens};
use super::{Hazard, Limits, escape};
use crate::ns;
use crate::stream_error::StreamError;

/// An XML element with its namespace, attributes and content.
#[derive(Debug, Clone, PartialEq)]
pub struct Element {
    name: CompactString,
    namespace: Arc<str>,
    attributes: Vec<Attribute>,
    nodes: Vec<Node>,
}

#[derive(Debug, Clone, PartialEq)]
struct Attribute {
    /// Namespace and prefix of an attribute that has them.
    namespace: Option<(Arc<str>, Box<str>)>,
    name: CompactString,
    value: CompactString,
}

/// A child node of an element.
#[derive(Debug, Clone, PartialEq)]
pub enum Node {
    /// A child element.
    Element(Element),
    /// Character data, unescaped.
    Text(String),
}

/// Building.
impl Element {
    /// Creates an empty element. `name` is not validated.
    pub fn new(name: &str, ns: &str) -> Element {
        Element {
            name: name.into(),
            namespace: ns.into(),
            attributes: Vec::new(),
            nodes: Vec::new(),
        }
    }

    /// Sets an attribute: one without prefix, or `xml:lang`.
    pub fn attr(mut self, name: &str, value: impl AsRef<str>) -> Self {
        self.set_attribute(name, value);
        self
    }

    /// Like [`Element::attr`], but does nothing if `value` is `None`.
    pub fn attr_opt(self, name: &str, value: Option<impl AsRef<str>>) -> Self {
        match value {
            Some(value) => self.attr(name, value),
            None => self,
        }
    }

    /// Appends text, which is escaped when the element is serialized.
    pub fn text(mut self, text: &str) -> Self {
        self.push_text(text);
        self
    }

    /// Appends a child element.
    pub fn child(mut self, child: Element) -> Self {
        self.push(child);
        self
    }

    /// Appends several child elements.
    pub fn children(mut self, children: impl IntoIterator<Item = Element>) -> Self {
        self.nodes.extend(children.into_iter().map(Node::Element));
        self
    }

    /// Sets or replaces an attribute: one without prefix, or `xml:lang`.
    pub fn set_attribute(&mut self, name: &str, value: impl AsRef<str>) {
        let value = CompactString::new(value);
        let (namespace, name) = match name.strip_prefix("xml:") {
            Some(local) => (Some((ns::XML.into(), "xml".into())), local),
            None => (None, name),
        };
        let same = |attribute: &&mut Attribute| {
            *attribute.name == *name
                && attribute.namespace.as_ref().map(|(uri, _)| uri)
                    == namespace.as_ref().map(|(uri, _)| uri)
        };
        match self.attributes.iter_mut().find(same) {
            Some(attribute) => attribute.value = value,
            None => self.attributes.push(Attribute {
                namespace,
                name: name.into(),
                value,
            }),
        }
    }

    /// Removes an attribute without prefix.
    pub fn remove_attribute(&mut self, name: &str) {
        self.attributes
            .retain(|attribute| attribute.namespace.is_some() || *attribute.name != *name);
    }

    /// Removes the child elements for which `keep` returns false.
    pub fn retain(&mut self, mut keep: impl FnMut(&Element) -> bool) {
        self.nodes.retain(|node| match node {
            Node::Element(element) => keep(element),
            Node::Text(_) => true,
        });
    }

    /// Appends a child element in place.
    pub fn push(&mut self, child: Element) {
        self.nodes.push(Node::Element(child));
    }

    /// Appends text in place, merging it with a preceding text node.
    pub fn push_text(&mut self, text: &str) {
        match self.nodes.last_mut() {
            _ if text.is_empty() => {}
            Some(Node::Text(before)) => before.push_str(text),
            _ => self.nodes.push(Node::Text(text.to_owned())),
        }
    }

    /// Removes all children of that name.
    pub fn remove(&mut self, name: &str, ns: &str) {
        self.retain(|element| !element.is(name, ns));
    }
}

/// Reading.
impl Element {
    /// Returns the local name.
    pub fn name(&self) -> &str {
        &self.name
    }

    /// Returns the namespace, which is empty if the element has none.
    pub fn ns(&self) -> &str {
        &self.namespace
    }

    /// Returns whether the element has this name and namespace.
    pub fn is(&self, name: &str, ns: &str) -> bool {
        *self.name == *name && *self.namespace == *ns
    }

    /// Returns the value of an unprefixed attribute.
    pub fn attribute(&self, name: &str) -> Option<&str> {
        let attribute = self
            .attributes
            .iter()
            .find(|it| it.namespace.is_none() && *it.name == *name)?;
        Some(&attribute.value)
    }

    /// Returns the value of the attribute with this local name and namespace.
    pub fn attribute_ns(&self, name: &str, ns: &str) -> Option<&str> {
        let is = |it: &&Attribute| {
            *it.name == *name && it.namespace.as_ref().is_some_and(|(uri, _)| **uri == *ns)
        };
        self.attributes
            .iter()
            .find(is)
            .map(|attribute| &*attribute.value)
    }

    /// Iterates over the names and values of the unprefixed attributes.
    pub fn attributes(&self) -> impl Iterator<Item = (&str, &str)> {
        self.attributes
            .iter()
            .filter(|it| it.namespace.is_none())
            .map(|it| (&*it.name, &*it.value))
    }

    /// Iterates over all attributes as namespace (empty if unprefixed), name and value.
    pub fn all_attributes(&self) -> impl Iterator<Item = (&str, &str, &str)> {
        self.attributes.iter().map(|it| {
            (
                it.namespace.as_ref().map_or("", |(uri, _)| uri),
                &*it.name,
                &*it.value,
            )
        })
    }

    /// Returns the child elements and text, in document order.
    pub fn nodes(&self) -> &[Node] {
        &self.nodes
    }

    /// Returns the element's own `xml:lang`, ignoring its ancestors.
    pub fn lang(&self) -> Option<&str> {
        self.attribute_ns("lang", ns::XML)
    }

    /// Iterates over the child elements, skipping text.
    pub fn elements(&self) -> impl Iterator<Item = &Element> {
        self.nodes.iter().filter_map(|node| match node {
            Node::Element(element) => Some(element),
            Node::Text(_) => None,
        })
    }

    /// Returns the first child with this name and namespace.
    pub fn find(&self, name: &str, ns: &str) -> Option<&Element> {
        self.elements().find(|element| element.is(name, ns))
    }

    /// Returns the concatenated text directly inside the element.
    pub fn content(&self) -> String {
        let texts = self.nodes.iter().filter_map(|node| match node {
            Node::Text(text) => Some(text.as_str()),
            Node::Element(_) => None,
        });
        texts.collect()
    }

    /// Parses one standalone element that this server has written, which may be surrounded by white
    /// space. The configured limits do not apply, so other input needs [`Element::parse_input`].
    /// Names that would break a recipient's parser are repaired.
    pub fn parse_trusted(xml: &[u8]) -> Result<Element, StreamError> {
        Element::parse_trusted_with_default(xml, "")
    }

    /// Parses one standalone element from outside, with the checks of a stream that has these limits.
    pub fn parse_input(xml: &[u8], limits: Limits) -> Result<Element, StreamError> {
        Element::parse_within(super::read::standalone_text(xml)?, "", limits)
    }

    /// Parses only the start tag of a standalone element from outside, and returns the element
    /// without its content. It accepts every tag that any configured limits would.
    pub fn parse_start_tag(xml: &[u8]) -> Result<Element, StreamError> {
        let limits = Limits {
            attributes: 1_024,
            ..Limits::default()
        };
        let text = super::read::standalone_text(xml)?;
        let mut tokens = Tokens::new(text, Scope::new(DECLARATIONS_MAX), limits);
        match tokens.next()? {
            Some(Token::Start(start)) => Ok(Element::begin(&start, &mut tokens)),
            _ => Err(StreamError::not_well_formed("no element")),
        }
    }

    /// Like [`Element::parse_trusted`], but an element without `xmlns` is in `default_ns`.
    pub fn parse_trusted_with_default(
        xml: &[u8],
        default_ns: &str,
    ) -> Result<Element, StreamError> {
        Element::parse_in(super::read::standalone_text(xml)?, default_ns)
    }

    /// Like `parse_trusted`, with `parent_ns` as the default namespace.
    pub(crate) fn parse_in(xml: &str, parent_ns: &str) -> Result<Element, StreamError> {
        Element::parse_within(xml, parent_ns, Limits::TRUSTED)
    }

    fn parse_within(xml: &str, parent_ns: &str, limits: Limits) -> Result<Element, StreamError> {
        let mut scope = limits.standalone_scope(xml.len())?;
        scope.declare("", Value::any(parent_ns))?;
        let mut tokens = Tokens::new(xml, scope, limits);
        let Some(Token::Start(start)) = tokens.next()? else {
            return Err(StreamError::not_well_formed("no element"));
        };
        let element = Element::read(&start, &mut tokens)?;
        if let Some(hazard) = tokens.hazard {
            return Err(hazard.to_stream_error());
        }
        match tokens.next()? {
            None => Ok(element),
            Some(_) => Err(StreamError::not_well_formed(
                "unexpected data after the element",
            )),
        }
    }

    /// Reads the element that began with `start`, up to its end.
    pub(crate) fn read(start: &Start, tokens: &mut Tokens) -> Result<Element, StreamError> {
        let mut element = Element::begin(start, tokens);
        if start.empty {
            return Ok(element);
        }
        // Iterative, because the peer controls the depth.
        let mut ancestors: Vec<Element> = Vec::new();
        // The tree shares a namespace among its elements, but its serialization repeats it.
        let mut declared_bytes = 0;
        while let Some(token) = tokens.next()? {
            match token {
                Token::Start(start) => {
                    let child = Element::begin(&start, tokens);
                    declared_bytes += child.declared_bytes(&element);
                    if declared_bytes > tokens.max_output_bytes() {
                        return Err(StreamError::stanza_too_big(Hazard::Size.description()));
                    }
                    if start.empty {
                        element.push(child);
                    } else {
                        ancestors.push(std::mem::replace(&mut element, child));
                    }
                }
                Token::Text(text) => element.push_text(&text.text),
                Token::Character(character) => {
                    element.push_text(character.encode_utf8(&mut [0; 4]))
                }
                Token::End(_) => match ancestors.pop() {
                    Some(parent) => {
                        let child = std::mem::replace(&mut element, parent);
                        element.push(child);
                    }
                    None => return Ok(element),
                },
            }
        }
        Err(StreamError::not_well_formed("an element that does not end"))
    }

    /// Returns the size of the namespaces that the start tag of a parsed element has to declare.
    fn declared_bytes(&self, parent: &Element) -> usize {
        let is_inherited = Arc::ptr_eq(&self.namespace, &parent.namespace);
        let mut bytes = if is_inherited {
            0
        } else {
            self.namespace.len()
        };
        let prefixed = self
            .attributes
            .iter()
            .filter_map(|it| it.namespace.as_ref());
        for (index, (uri, prefix)) in prefixed.clone().enumerate() {
            if prefixed
                .clone()
                .take(index)
                .all(|(_, other)| other != prefix)
            {
                bytes += uri.len();
            }
        }
        bytes
    }

    fn begin(start: &Start, tokens: &mut Tokens) -> Element {
        let scope = &mut tokens.scope;
        let attributes = tokens.attributes.iter().map(|attribute| Attribute {
            namespace: attribute
                .namespace
                .map(|id| (scope.shared_uri(id), attribute.prefix.into())),
            name: attribute.name.into(),
            value: attribute.value.as_ref().into(),
        });
        let attributes = attributes.collect();
        let namespace = tokens.scope.shared_uri(start.namespace);
        Element {
            name: start.name.into(),
            namespace,
            attributes,
            nodes: Vec::new(),
        }
    }
}

/// Serialization, in the form that `canonical` defines.
impl Element {
    /// Serializes the element as a child in `parent_ns`, writing `xmlns` only if its namespace
    /// differs.
    pub fn write(&self, parent_ns: &str, out: &mut Vec<u8>) {
        self.write_with(parent_ns, escape::text, out);
    }

    /// Like [`Element::write`], but uses CDATA where that is shorter. The result is not canonical,
    /// and is only meant for a [`Scanner`](super::Scanner), which limits the size of its input.
    pub fn write_compact(&self, parent_ns: &str, out: &mut Vec<u8>) {
        self.write_with(parent_ns, escape::compact_text, out);
    }

    fn write_with(&self, parent_ns: &str, write_text: fn(&str, &mut Vec<u8>), out: &mut Vec<u8>) {
        out.push(b'<');
        out.extend_from_slice(self.name.as_bytes());
        // Comparing a long inherited namespace for each element would take quadratic time.
        if !std::ptr::eq(&*self.namespace, parent_ns) && *self.namespace != *parent_ns {
            escape::attribute("xmlns", &self.namespace, out);
        }
        self.write_attributes(out);
        if self.nodes.is_empty() {
            out.extend_from_slice(b"/>");
            return;
        }
        out.push(b'>');
        for node in &self.nodes {
            match node {
                Node::Element(element) => element.write_with(&self.namespace, write_text, out),
                Node::Text(text) => write_text(text, out),
            }
        }
        out.extend_from_slice(b"</");
        out.extend_from_slice(self.name.as_bytes());
        out.push(b'>');
    }

    /// Serializes the element as a standalone document, with `xmlns`.
    pub fn to_xml(&self) -> String {
        let mut out = Vec::new();
        self.write("", &mut out);
        String::from_utf8(out).unwrap_or_default()
    }

    fn write_attributes(&self, out: &mut Vec<u8>) {
        for (index, attribute) in self.attributes.iter().enumerate() {
            let Some((uri, prefix)) = &attribute.namespace else {
                escape::attribute(&attribute.name, &attribute.value, out);
                continue;
            };
            let declared = self.attributes.iter().take(index).any(|before| {
                before
                    .namespace
                    .as_ref()
                    .is_some_and(|(_, before)| before == prefix)
            });
            if **uri != *ns::XML && !declared {
                escape::attribute(&format!("xmlns:{prefix}"), uri, out);
            }
            escape::attribute(
                &format!("{prefix}:{}", attribute.name),
                &attribute.value,
                out,
            );
        }
    }
}

#[cfg(test)]
mod tests;
