//! Privacy lists (XEP-0016), in which both servers also store the block list (XEP-0191).

use xmpp_core::{Element, Jid, ns};

use crate::RowError;
use crate::erlang::{DumpRow, Field};
use crate::record::AccountData;
use crate::sql::Row;

/// The column and the element for each kind of stanza, in the order of the record's fields.
const STANZA_KINDS: [(&str, &str); 4] = [
    ("match_iq", "iq"),
    ("match_message", "message"),
    ("match_presence_in", "presence-in"),
    ("match_presence_out", "presence-out"),
];

pub struct List {
    pub name: String,
    pub is_default: bool,
    pub rules: Vec<Rule>,
}

/// Converts a record of `privacy`.
pub fn lists_from_dump(row: &DumpRow<'_>) -> Result<Vec<List>, RowError> {
    let default = row.field("default")?;
    let list = |pair: Field<'_>| {
        let [name, rules] = pair.tuple()?;
        Ok(List {
            name: name.string()?,
            is_default: name.term == default.term,
            rules: rules
                .list()?
                .into_iter()
                .map(Rule::from_term)
                .collect::<Result<_, _>>()?,
        })
    };
    row.field("lists")?.list()?.into_iter().map(list).collect()
}

impl List {
    /// Moves the full denials of a JID in the default list or the block list to Meerkat's block
    /// list (XEP-0191 section 5). A list without other rules is not kept.
    pub fn into_data(mut self, is_block_list: bool) -> Vec<AccountData> {
        let mut data = Vec::new();
        if is_block_list || self.is_default {
            let blocked: Vec<Jid> = self.rules.iter().filter_map(Rule::blocked_jid).collect();
            self.rules.retain(|rule| rule.blocked_jid().is_none());
            data.extend((!blocked.is_empty()).then_some(AccountData::Blocked(blocked)));
        }
        if self.rules.is_empty() {
            return data;
        }
        self.rules.sort_by_key(|rule| rule.order);
        let mut list = Element::new("list", ns::PRIVACY).attr("name", &self.name);
        // Orders must be unique (XEP-0016 section 2.1), which the old servers do not enforce.
        let mut lowest_free = 0;
        for rule in &self.rules {
            let order = rule.order.max(lowest_free);
            list.push(rule.to_element(order));
            lowest_free = order.saturating_add(1);
        }
        data.push(AccountData::PrivacyList {
            list,
            is_default: self.is_default,
        });
        data
    }
}

pub struct Rule {
    /// The type of `value`, or `None` for the fall-through rule.
    kind: Option<&'static str>,
    value: String,
    action: &'static str,
    order: u64,
    /// Empty if the rule applies to all stanzas.
    stanzas: Vec<&'static str>,
}

impl Rule {
    /// Converts a row of `privacy_list_data`.
    pub fn from_sql(row: &Row) -> Result<Rule, RowError> {
        let flags = STANZA_KINDS.map(|(column, _)| row.boolean(column));
        Ok(Rule {
            kind: parse_kind(row.text("t")?)?,
            value: row.text("value")?.to_owned(),
            action: parse_action(row.text("action")?)?,
            order: row.unsigned("ord")?,
            stanzas: stanzas(row.boolean("match_all")?, flags)?,
        })
    }

    /// Converts a `listitem` record.
    pub fn from_term(item: Field<'_>) -> Result<Rule, RowError> {
        let [_, kind, value, action, order, all, flags @ ..] = item.tuple::<10>()?;
        let kind = parse_kind(&kind.text()?)?;
        Ok(Rule {
            kind,
            value: match kind {
                Some("jid") => value.jid_text()?,
                _ => value.string()?,
            },
            action: parse_action(&action.text()?)?,
            order: match order.term.atom() {
                Some("undefined") => 0,
                _ => order.unsigned()?,
            },
            stanzas: stanzas(all.boolean()?, flags.map(Field::boolean))?,
        })
    }

    fn blocked_jid(&self) -> Option<Jid> {
        let is_total = self.stanzas.is_empty() || self.stanzas.len() == STANZA_KINDS.len();
        let is_block = is_total && self.kind == Some("jid") && self.action == "deny";
        Jid::parse(&self.value).ok().filter(|_| is_block)
    }

    fn to_element(&self, order: u64) -> Element {
        Element::new("item", ns::PRIVACY)
            .attr_opt("type", self.kind)
            .attr_opt("value", self.kind.map(|_| &self.value))
            .attr("action", self.action)
            .attr("order", order.to_string())
            .children(
                self.stanzas
                    .iter()
                    .map(|name| Element::new(name, ns::PRIVACY)),
            )
    }
}

fn parse_kind(code: &str) -> Result<Option<&'static str>, RowError> {
    match code {
        "n" | "none" => Ok(None),
        "j" | "jid" => Ok(Some("jid")),
        "g" | "group" => Ok(Some("group")),
        "s" | "subscription" => Ok(Some("subscription")),
        _ => Err(RowError::unexpected("type", "a type of privacy rule")),
    }
}

fn parse_action(code: &str) -> Result<&'static str, RowError> {
    match code {
        "a" | "allow" => Ok("allow"),
        "d" | "deny" | "b" | "block" => Ok("deny"),
        _ => Err(RowError::unexpected(
            "action",
            "an action of a privacy rule",
        )),
    }
}

fn stanzas(
    matches_all: bool,
    flags: [Result<bool, RowError>; 4],
) -> Result<Vec<&'static str>, RowError> {
    let mut names = Vec::new();
    for ((_, name), is_set) in STANZA_KINDS.into_iter().zip(flags) {
        names.extend((is_set? && !matches_all).then_some(name));
    }
    Ok(names)
}
