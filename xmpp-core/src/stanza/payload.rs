//! The children of a stanza: canonical bytes, with the offset of each first-level element.

use std::borrow::Cow;
use std::sync::{Arc, LazyLock};

use bytes::Bytes;
use smallvec::SmallVec;

use crate::ns;
use crate::xml::attribute_of;
use crate::xml::element::Element;

/// The children of a stanza, as canonical bytes. They are valid without change in a client stream,
/// a server stream, `<forwarded/>`, the database and a link between nodes. Cloning only increments
/// a reference count.
#[derive(Debug, Clone, Default)]
pub struct Payload(Option<Arc<Inner>>);

#[derive(Debug)]
struct Inner {
    bytes: Bytes,
    children: SmallVec<Child, 6>,
}

/// The location of a first-level child. The name follows `<`, and ` xmlns='...'` follows the name.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Child {
    start: u32,
    end: u32,
    name_length: u32,
    /// Length of the namespace as written; `INHERITS` without `xmlns`.
    namespace_length: u32,
}

const INHERITS: u32 = u32::MAX;
/// The space reserved for serializing an element. Most need no more, so the buffer rarely grows.
const ELEMENT_BYTES: usize = 512;

/// One first-level child.
#[derive(Debug, Clone, Copy)]
pub struct ChildRef<'p> {
    /// The element's local name.
    pub name: &'p str,
    /// The namespace, still escaped; `jabber:client` if the child inherits the stanza's namespace.
    pub ns: &'p str,
    raw: &'p [u8],
}

impl Child {
    /// Creates the entry for an element whose end is not known yet. Limits keep payloads below 4
    /// GiB.
    pub(crate) fn new(start: usize, name_length: usize, namespace_length: Option<usize>) -> Child {
        Child {
            start: start as u32,
            end: start as u32,
            name_length: name_length as u32,
            namespace_length: namespace_length.map_or(INHERITS, |length| length as u32),
        }
    }

    pub(crate) fn set_end(&mut self, end: usize) {
        self.end = end as u32;
    }

    /// Returns all fields, in the order that `from_numbers` expects.
    pub(super) fn numbers(&self) -> [u32; 4] {
        [
            self.start,
            self.end,
            self.name_length,
            self.namespace_length,
        ]
    }

    pub(super) fn from_numbers([start, end, name_length, namespace_length]: [u32; 4]) -> Child {
        Child {
            start,
            end,
            name_length,
            namespace_length,
        }
    }

    /// Returns the end offset, if the child begins at or after `start` and is long enough for its
    /// name and namespace.
    pub(super) fn checked_end(&self, start: u32) -> Option<u32> {
        let namespace = match self.namespace_length {
            INHERITS => 0,
            length => u64::from(length) + " xmlns=''".len() as u64,
        };
        let min =
            u64::from(self.start) + "</>".len() as u64 + u64::from(self.name_length) + namespace;
        (start <= self.start && min <= u64::from(self.end)).then_some(self.end)
    }

    fn raw<'p>(&self, bytes: &'p [u8]) -> &'p [u8] {
        bytes
            .get(self.start as usize..self.end as usize)
            .unwrap_or_default()
    }

    #[inline]
    fn name<'p>(&self, bytes: &'p [u8]) -> &'p [u8] {
        let at = self.start as usize + 1;
        bytes
            .get(at..at + self.name_length as usize)
            .unwrap_or_default()
    }

    #[inline]
    fn namespace<'p>(&self, bytes: &'p [u8]) -> &'p [u8] {
        if self.namespace_length == INHERITS {
            return ns::CLIENT.as_bytes();
        }
        let at = self.start as usize + 1 + self.name_length as usize + " xmlns='".len();
        bytes
            .get(at..at + self.namespace_length as usize)
            .unwrap_or_default()
    }

    #[inline(always)]
    fn is(&self, bytes: &[u8], name: &str, ns: &str) -> bool {
        // Most children differ in the length of their name.
        self.name_length as usize == name.len()
            && self.name(bytes) == name.as_bytes()
            && self.namespace(bytes) == ns.as_bytes()
    }
}

impl ChildRef<'_> {
    /// Returns whether the child has this name and namespace.
    pub fn is(&self, name: &str, ns: &str) -> bool {
        self.name == name && self.ns == ns
    }

    /// Returns the whole element as canonical bytes.
    pub fn raw(&self) -> &[u8] {
        self.raw
    }

    /// Parses the child into a tree.
    pub fn element(&self) -> Element {
        parse(self.raw).unwrap_or_else(|| Element::new(self.name, self.ns))
    }
}

impl Payload {
    /// Returns an empty payload, without allocating.
    pub fn empty() -> Payload {
        Payload(None)
    }

    /// Creates a payload with one child.
    pub fn from_element(element: &Element) -> Payload {
        Payload::from_elements(std::slice::from_ref(element))
    }

    /// Creates a payload with these children, in order.
    pub fn from_elements(elements: &[Element]) -> Payload {
        let mut builder = Builder::with_capacity(ELEMENT_BYTES);
        for element in elements {
            builder.push(element);
        }
        builder.finish()
    }

    /// Creates a payload with one child, given as for [`Payload::push_raw`].
    pub fn from_raw(xml: Vec<u8>) -> Payload {
        let mut builder = Builder {
            bytes: xml,
            children: SmallVec::new(),
        };
        builder.index_child(0);
        builder.finish()
    }

    /// Creates a payload from the output of `xml/canonical.rs` and its index.
    pub(crate) fn from_canonical(bytes: &[u8], children: SmallVec<Child, 6>) -> Payload {
        Payload::from_shared(Bytes::copy_from_slice(bytes), children)
    }

    /// Like `from_canonical`, without copying the bytes.
    pub(super) fn from_shared(bytes: Bytes, children: SmallVec<Child, 6>) -> Payload {
        if bytes.is_empty() {
            return Payload::empty();
        }
        Payload(Some(Arc::new(Inner { bytes, children })))
    }

    /// Returns the canonical bytes of all children and text.
    pub fn bytes(&self) -> &Bytes {
        static NOTHING: LazyLock<Bytes> = LazyLock::new(Bytes::new);
        match &self.0 {
            Some(inner) => &inner.bytes,
            None => &NOTHING,
        }
    }

    /// Returns the serialized size in bytes.
    pub fn len_bytes(&self) -> usize {
        self.bytes().len()
    }

    /// Returns whether the payload has neither children nor text.
    pub fn is_empty(&self) -> bool {
        self.0.is_none()
    }

    /// Returns the number of first-level elements.
    pub fn child_count(&self) -> usize {
        self.index().len()
    }

    /// Iterates over the first-level elements, without parsing them.
    pub fn children(&self) -> impl Iterator<Item = ChildRef<'_>> {
        let bytes: &[u8] = self.bytes();
        self.index().iter().map(|child| ChildRef {
            name: str::from_utf8(child.name(bytes)).unwrap_or_default(),
            ns: str::from_utf8(child.namespace(bytes)).unwrap_or_default(),
            raw: child.raw(bytes),
        })
    }

    /// Returns the first child, which in an IQ is the request.
    pub fn first(&self) -> Option<ChildRef<'_>> {
        self.children().next()
    }

    /// Returns whether a child has this name and namespace.
    #[cfg_attr(not(debug_assertions), inline(always))]
    pub fn has(&self, name: &str, ns: &str) -> bool {
        let Some(inner) = self.0.as_deref() else {
            return false;
        };
        // A closure would not be inlined, and its call costs more than the comparison.
        for child in &inner.children {
            if child.is(&inner.bytes, name, ns) {
                return true;
            }
        }
        false
    }

    /// Returns whether any child is in this namespace.
    #[cfg_attr(not(debug_assertions), inline)]
    pub fn has_ns(&self, ns: &str) -> bool {
        self.0.as_deref().is_some_and(|inner| {
            let mut children = inner.children.iter();
            children.any(|child| child.namespace(&inner.bytes) == ns.as_bytes())
        })
    }

    /// Parses only the first child with this name and namespace.
    pub fn get(&self, name: &str, ns: &str) -> Option<Element> {
        parse(self.raw_child(name, ns)?)
    }

    /// Returns an attribute of the first child with this name and namespace, without building a tree.
    pub fn attribute_of(&self, name: &str, ns: &str, attribute: &str) -> Option<Cow<'_, str>> {
        attribute_of(str::from_utf8(self.raw_child(name, ns)?).ok()?, attribute)
    }

    /// Returns the text directly inside the first child with this name and namespace.
    pub fn text_of(&self, name: &str, ns: &str) -> Option<String> {
        self.get(name, ns).map(|element| element.content())
    }

    /// Returns a copy with `element` appended.
    pub fn with(&self, element: &Element) -> Payload {
        let mut builder = self.to_builder(ELEMENT_BYTES);
        builder.push(element);
        builder.finish()
    }

    /// Appends a child. This copies the existing bytes.
    pub fn push(&mut self, element: &Element) {
        *self = self.with(element);
    }

    /// Appends one element, given as canonical bytes that this server wrote, such as from
    /// `ChildRef::raw`.
    pub fn push_raw(&mut self, xml: &[u8]) {
        let mut builder = self.to_builder(xml.len());
        builder.push_raw(xml);
        *self = builder.finish();
    }

    /// Removes the children for which `keep` returns false, and keeps the text between children.
    /// Copies the bytes only if a child is removed.
    pub fn retain(&mut self, mut keep: impl FnMut(&ChildRef) -> bool) {
        let kept: SmallVec<bool, 16> = self.children().map(|child| keep(&child)).collect();
        if kept.iter().all(|keep| *keep) {
            return;
        }
        let mut builder = Builder::with_capacity(self.len_bytes());
        let bytes: &[u8] = self.bytes();
        let mut at = 0;
        for (child, keep) in self.index().iter().zip(kept) {
            builder.copy(bytes.get(at..child.start as usize).unwrap_or_default());
            if keep {
                builder.copy_child(child, bytes);
            }
            at = child.end as usize;
        }
        builder.copy(bytes.get(at..).unwrap_or_default());
        *self = builder.finish();
    }

    fn raw_child(&self, name: &str, ns: &str) -> Option<&[u8]> {
        let bytes = self.bytes();
        let mut children = self.index().iter();
        Some(children.find(|child| child.is(bytes, name, ns))?.raw(bytes))
    }

    pub(super) fn index(&self) -> &[Child] {
        self.0.as_deref().map_or(&[], |inner| &inner.children)
    }

    /// Returns a builder with a copy of the payload, and room for exactly `more` bytes.
    fn to_builder(&self, more: usize) -> Builder {
        let mut bytes = Vec::with_capacity(self.len_bytes() + more);
        bytes.extend_from_slice(self.bytes());
        Builder {
            bytes,
            children: SmallVec::from(self.index()),
        }
    }
}

impl PartialEq for Payload {
    fn eq(&self, other: &Payload) -> bool {
        self.bytes() == other.bytes()
    }
}

/// Collects canonical bytes and their index.
struct Builder {
    bytes: Vec<u8>,
    children: SmallVec<Child, 6>,
}

impl Builder {
    fn with_capacity(bytes: usize) -> Builder {
        Builder {
            bytes: Vec::with_capacity(bytes),
            children: SmallVec::new(),
        }
    }

    fn push(&mut self, element: &Element) {
        let start = self.bytes.len();
        element.write(ns::CLIENT, &mut self.bytes);
        self.index_child(start);
    }

    fn push_raw(&mut self, xml: &[u8]) {
        let start = self.bytes.len();
        self.bytes.extend_from_slice(xml);
        self.index_child(start);
    }

    /// Indexes the child that spans from `start` to the end of the buffer.
    fn index_child(&mut self, start: usize) {
        let name = self.bytes.get(start + 1..).unwrap_or_default();
        let name_length = name
            .iter()
            .position(|byte| matches!(byte, b' ' | b'/' | b'>'))
            .unwrap_or(name.len());
        let after = name
            .get(name_length..)
            .unwrap_or_default()
            .strip_prefix(b" xmlns='");
        let namespace_length = after.and_then(|uri| uri.iter().position(|byte| *byte == b'\''));
        let mut child = Child::new(start, name_length, namespace_length);
        child.set_end(self.bytes.len());
        self.children.push(child);
    }

    fn copy(&mut self, bytes: &[u8]) {
        self.bytes.extend_from_slice(bytes);
    }

    fn copy_child(&mut self, child: &Child, bytes: &[u8]) {
        let start = self.bytes.len() as u32;
        self.copy(child.raw(bytes));
        self.children.push(Child {
            start,
            end: self.bytes.len() as u32,
            ..*child
        });
    }

    fn finish(self) -> Payload {
        // Payloads can be queued for long, so much spare capacity is worth a copy.
        if self.bytes.capacity() - self.bytes.len() > self.bytes.len() / 8 {
            return Payload::from_canonical(&self.bytes, self.children);
        }
        Payload::from_shared(Bytes::from(self.bytes), self.children)
    }
}

fn parse(raw: &[u8]) -> Option<Element> {
    Element::parse_in(str::from_utf8(raw).ok()?, ns::CLIENT).ok()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::stanza::Stanza;

    fn payload(children: &str) -> Payload {
        Stanza::read_trusted(format!("<message>{children}</message>").as_bytes())
            .unwrap()
            .payload
    }

    #[test]
    fn attribute_of_a_child_is_unescaped_and_not_taken_from_its_content() {
        let payload =
            payload("<a xmlns='x' p:id='1' xmlns:p='y' id='&lt;&apos;>'/><b><c id='2'/></b>");
        assert_eq!(payload.attribute_of("a", "x", "id").unwrap(), "<'>");
        assert_eq!(payload.attribute_of("a", "y", "id"), None);
        assert_eq!(payload.attribute_of("b", ns::CLIENT, "id"), None);
    }

    fn text(payload: &Payload) -> &str {
        str::from_utf8(payload.bytes()).unwrap()
    }

    #[test]
    fn children_are_found() {
        let payload = payload(
            " <body>hi <b/></body>x<a xmlns='urn:a' b='c'/><body xml:lang='de'>hallo</body><c xmlns=''/>",
        );
        let names: Vec<_> = payload
            .children()
            .map(|child| (child.name.to_owned(), child.ns.to_owned()))
            .collect();
        let expected = [
            ("body", ns::CLIENT),
            ("a", "urn:a"),
            ("body", ns::CLIENT),
            ("c", ""),
        ];
        assert_eq!(
            names,
            expected.map(|(name, ns)| (name.to_owned(), ns.to_owned()))
        );
        assert!(
            payload.has("a", "urn:a")
                && !payload.has("a", ns::CLIENT)
                && !payload.has("b", ns::CLIENT)
        );
        assert!(payload.has_ns("urn:a") && payload.has_ns("") && !payload.has_ns("urn:b"));
        assert_eq!(payload.get("a", "urn:a").unwrap().attribute("b"), Some("c"));
        assert_eq!(payload.text_of("body", ns::CLIENT).as_deref(), Some("hi "));
        assert_eq!(payload.first().unwrap().raw(), b"<body>hi <b/></body>");
        assert!(payload.first().unwrap().is("body", ns::CLIENT));
        assert_eq!(
            (payload.child_count(), payload.len_bytes()),
            (4, text(&payload).len())
        );
    }

    #[test]
    fn children_are_added() {
        let mut all = Payload::empty();
        assert!(all.is_empty() && all.first().is_none() && all.bytes().is_empty());
        all.push(&Element::new("body", ns::CLIENT).text("a<b"));
        all.push(&Element::new("x", "urn:'x'").attr("y", "z"));
        let before = all.clone();
        all.push_raw(b"<n xmlns='urn:n'><m/></n>");
        all.push_raw(b"<o/>");
        assert_eq!(
            text(&all),
            "<body>a&lt;b</body><x xmlns='urn:&apos;x&apos;' y='z'/><n xmlns='urn:n'><m/></n><o/>"
        );
        assert_eq!(
            text(&before),
            "<body>a&lt;b</body><x xmlns='urn:&apos;x&apos;' y='z'/>"
        );
        assert!(all.has("n", "urn:n") && all.has("o", ns::CLIENT) && all.has("body", ns::CLIENT));
        assert_eq!(all.get("x", "urn:&apos;x&apos;").unwrap().ns(), "urn:'x'");
        assert_eq!(all, payload(text(&all)));
        let elements: Vec<_> = all.children().map(|child| child.element()).collect();
        assert_eq!(Payload::from_elements(&elements), all);
    }

    #[test]
    fn retain_removes_children() {
        let original = payload("1<a/>2<b xmlns='urn:b'/>3<c/>4");
        let mut kept = original.clone();
        kept.retain(|_| true);
        assert_eq!(kept.bytes().as_ptr(), original.bytes().as_ptr());
        kept.retain(|child| child.name != "b");
        assert_eq!(text(&kept), "1<a/>23<c/>4");
        assert!(
            kept.has("c", ns::CLIENT)
                && kept.get("c", ns::CLIENT).is_some()
                && !kept.has_ns("urn:b")
        );
        kept.retain(|_| false);
        assert_eq!((text(&kept), kept.child_count()), ("1234", 0));
        let mut all = payload("<a/>");
        all.retain(|_| false);
        assert!(all.is_empty());
        assert_eq!(text(&original), "1<a/>2<b xmlns='urn:b'/>3<c/>4");
    }
}
