//! An Erlang term, and the ways to look into it.

use std::borrow::Cow;

use meerkat_base::time::Millis;
use serde_json::Value;
use xmpp_core::{BareJid, Element, Jid};

use super::Field;
use crate::RowError;

/// An Erlang value. The accessors return `None` if it has another type.
#[derive(Debug, Clone, PartialEq)]
pub enum Term {
    /// An atom, including `true` and `false`.
    Atom(String),
    /// An integer.
    Integer(i128),
    /// A float.
    Float(f64),
    /// A binary.
    Binary(Vec<u8>),
    /// A list. A string is a list of integers. The tail of an improper list is its last element.
    List(Vec<Term>),
    /// A tuple or record.
    Tuple(Vec<Term>),
    /// A map, in stored order.
    Map(Vec<(Term, Term)>),
    /// A process ID, port, reference or function.
    Opaque,
}

impl Term {
    /// Converts JSON: strings and keys become binaries, and `null` becomes `undefined`.
    pub fn from_json(json: &Value) -> Term {
        let binary = |text: &str| Term::Binary(text.into());
        match json {
            Value::Null => Term::Atom("undefined".to_owned()),
            Value::Bool(value) => Term::Atom(value.to_string()),
            Value::Number(number) => match number.as_i128() {
                Some(integer) => Term::Integer(integer),
                None => number.as_f64().map_or(Term::Opaque, Term::Float),
            },
            Value::String(text) => binary(text),
            Value::Array(items) => Term::List(items.iter().map(Term::from_json).collect()),
            Value::Object(fields) => Term::Map(
                fields
                    .iter()
                    .map(|(key, value)| (binary(key), Term::from_json(value)))
                    .collect(),
            ),
        }
    }

    /// Returns the name of an atom.
    pub fn atom(&self) -> Option<&str> {
        match self {
            Term::Atom(name) => Some(name),
            _ => None,
        }
    }

    /// Returns whether the term is this atom.
    pub fn is_atom(&self, name: &str) -> bool {
        self.atom() == Some(name)
    }

    /// Returns the value of `true` or `false`.
    pub fn boolean(&self) -> Option<bool> {
        self.atom()?.parse().ok()
    }

    /// Returns the value of an integer.
    pub fn integer(&self) -> Option<i128> {
        match self {
            Term::Integer(value) => Some(*value),
            _ => None,
        }
    }

    /// Returns the elements of a list.
    pub fn list(&self) -> Option<&[Term]> {
        match self {
            Term::List(items) => Some(items),
            _ => None,
        }
    }

    /// Returns the elements of a tuple of size `N`.
    pub fn tuple<const N: usize>(&self) -> Option<&[Term; N]> {
        match self {
            Term::Tuple(items) => items.as_slice().try_into().ok(),
            _ => None,
        }
    }

    /// Returns the fields of a record with this tag.
    pub fn record(&self, tag: &str) -> Option<&[Term]> {
        match self {
            Term::Tuple(items) if items.first()?.is_atom(tag) => items.get(1..),
            _ => None,
        }
    }

    /// Returns the contents of a binary or an iolist.
    pub fn bytes(&self) -> Option<Cow<'_, [u8]>> {
        if let Term::Binary(bytes) = self {
            return Some(Cow::Borrowed(bytes));
        }
        let mut bytes = Vec::new();
        flatten(self.list()?, &mut bytes)?;
        Some(Cow::Owned(bytes))
    }

    /// Returns the name of an atom, or the contents of a binary or iolist that is valid UTF-8.
    pub fn text(&self) -> Option<Cow<'_, str>> {
        if let Term::Atom(name) = self {
            return Some(Cow::Borrowed(name));
        }
        match self.bytes()? {
            Cow::Borrowed(bytes) => str::from_utf8(bytes).ok().map(Cow::Borrowed),
            Cow::Owned(bytes) => String::from_utf8(bytes).ok().map(Cow::Owned),
        }
    }

    /// Iterates over the entries of a map, or the pairs in a list.
    pub fn pairs(&self) -> impl Iterator<Item = (&Term, &Term)> {
        let entries = match self {
            Term::Map(entries) => entries.as_slice(),
            _ => &[],
        };
        let listed = self
            .list()
            .unwrap_or_default()
            .iter()
            .filter_map(Term::tuple);
        let entries = entries.iter().map(|(key, value)| (key, value));
        entries.chain(listed.map(|[key, value]| (key, value)))
    }

    /// Looks up an atom or binary key in a map or property list.
    pub fn property(&self, name: &str) -> Option<&Term> {
        let found = self
            .pairs()
            .find(|(key, _)| key.text().as_deref() == Some(name));
        found.map(|(_, value)| value)
    }

    /// Converts `{MegaSeconds, Seconds, MicroSeconds}` to microseconds.
    pub fn microseconds(&self) -> Option<u64> {
        self.tuple::<3>()?.iter().try_fold(0u64, |sum, part| {
            let part = part.integer()?.try_into().ok()?;
            sum.checked_mul(1_000_000)?.checked_add(part)
        })
    }

    /// Like [`Term::microseconds`], in milliseconds.
    pub fn time(&self) -> Option<Millis> {
        Some(self.microseconds()? / 1000)
    }

    /// Converts a JID: text, `{User, Server}`, `{User, Server, Resource}` or a `jid` record.
    pub fn jid(&self) -> Result<Jid, RowError> {
        Field::new("jid", self).jid()
    }

    /// Like [`Term::jid`], without the resource.
    pub fn bare_jid(&self) -> Result<BareJid, RowError> {
        Field::new("jid", self).bare_jid()
    }

    /// Converts and validates an `xmlel` record. The default namespace is `jabber:client`.
    pub fn element(&self) -> Result<Element, RowError> {
        Field::new("xmlel", self).element()
    }

    pub(super) fn string(bytes: &[u8]) -> Term {
        Term::List(
            bytes
                .iter()
                .map(|byte| Term::Integer((*byte).into()))
                .collect(),
        )
    }

    pub(super) fn list_with_tail(mut items: Vec<Term>, tail: Term) -> Term {
        match tail {
            Term::List(rest) => items.extend(rest),
            improper => items.push(improper),
        }
        Term::List(items)
    }
}

pub(super) fn from_latin1(bytes: &[u8]) -> String {
    bytes.iter().copied().map(char::from).collect()
}

fn flatten(iolist: &[Term], out: &mut Vec<u8>) -> Option<()> {
    for item in iolist {
        match item {
            Term::Integer(byte) => out.push((*byte).try_into().ok()?),
            Term::Binary(bytes) => out.extend_from_slice(bytes),
            nested => flatten(nested.list()?, out)?,
        }
    }
    Some(())
}
