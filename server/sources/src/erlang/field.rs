//! A term with a name, whose accessors fail with an error that names it.

use std::borrow::Cow;

use meerkat_base::time::Millis;
use xmpp_core::{BareJid, Element, Jid};

use super::{Term, xmlel};
use crate::{RowError, value};

/// A field of a record, or a part of one. The accessors are those of [`Term`].
#[derive(Clone, Copy)]
pub struct Field<'a> {
    pub name: &'a str,
    pub term: &'a Term,
}

impl<'a> Field<'a> {
    pub fn new(name: &'a str, term: &'a Term) -> Field<'a> {
        Field { name, term }
    }

    /// Looks up a key in a map or property list. The value `undefined` counts as absent.
    pub fn property(properties: &'a Term, name: &'a str) -> Option<Field<'a>> {
        let term = properties.property(name)?;
        (!term.is_atom("undefined")).then_some(Field { name, term })
    }

    /// Names a part of this field after the field.
    pub fn part(self, term: &'a Term) -> Field<'a> {
        Field { term, ..self }
    }

    pub fn unexpected(self, expected: &'static str) -> RowError {
        RowError::unexpected(self.name, expected)
    }

    pub fn text(self) -> Result<Cow<'a, str>, RowError> {
        self.term.text().ok_or_else(|| match self.term.bytes() {
            Some(_) => RowError::NotUtf8(self.name.to_owned()),
            None => self.unexpected("text"),
        })
    }

    pub fn string(self) -> Result<String, RowError> {
        self.text().map(Cow::into_owned)
    }

    pub fn strings(self) -> Result<Vec<String>, RowError> {
        self.list()?.into_iter().map(Field::string).collect()
    }

    pub fn integer(self) -> Result<i128, RowError> {
        self.term
            .integer()
            .ok_or_else(|| self.unexpected("an integer"))
    }

    pub fn unsigned(self) -> Result<u64, RowError> {
        u64::try_from(self.integer()?).map_err(|_| self.unexpected("an unsigned integer"))
    }

    pub fn boolean(self) -> Result<bool, RowError> {
        self.term
            .boolean()
            .ok_or_else(|| self.unexpected("a boolean"))
    }

    pub fn microseconds(self) -> Result<u64, RowError> {
        self.term
            .microseconds()
            .ok_or_else(|| self.unexpected("a timestamp"))
    }

    pub fn time(self) -> Result<Millis, RowError> {
        Ok(self.microseconds()? / 1000)
    }

    pub fn list(self) -> Result<Vec<Field<'a>>, RowError> {
        let items = self.term.list().ok_or_else(|| self.unexpected("a list"))?;
        Ok(items.iter().map(|item| self.part(item)).collect())
    }

    pub fn tuple<const N: usize>(self) -> Result<[Field<'a>; N], RowError> {
        match self.term.tuple::<N>() {
            Some(items) => Ok(items.each_ref().map(|item| self.part(item))),
            None => Err(self.unexpected("a tuple of the expected size")),
        }
    }

    pub fn jid(self) -> Result<Jid, RowError> {
        value::jid(&self.jid_text()?)
    }

    pub fn bare_jid(self) -> Result<BareJid, RowError> {
        value::bare_jid(self.jid_text()?.split('/').next().unwrap_or_default())
    }

    /// Returns a JID as text, without validating it.
    pub fn jid_text(self) -> Result<String, RowError> {
        let parts = match (self.term.record("jid"), self.term) {
            // A record with six fields ends with the normalized parts.
            (Some(fields), _) => &fields[fields.len().saturating_sub(3)..],
            (None, Term::Tuple(parts)) => parts.as_slice(),
            (None, Term::Atom(_)) => return Err(self.unexpected("a JID")),
            (None, _) => return self.string(),
        };
        let (local, domain, resource) = match parts {
            [local, domain] => (local, domain, Cow::Borrowed("")),
            [local, domain, resource] => (local, domain, self.part(resource).text()?),
            _ => return Err(self.unexpected("a JID")),
        };
        let (local, domain) = (self.part(local).text()?, self.part(domain).text()?);
        let at = if local.is_empty() { "" } else { "@" };
        let slash = if resource.is_empty() { "" } else { "/" };
        Ok([&*local, at, &domain, slash, &resource].concat())
    }

    pub fn element(self) -> Result<Element, RowError> {
        xmlel::element(self)
    }
}
