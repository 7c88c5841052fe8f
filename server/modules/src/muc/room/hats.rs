//! Hats (XEP-0317): titles that admins assign, and that appear in presence. Each command is a
//! single form and keeps no session state.

use meerkat_base::random::random_id;
use meerkat_storage::records::encode;
use sha1::{Digest, Sha1};
use xmpp_core::forms::{self, Submitted, field, required, text_field, value};
use xmpp_core::{BareJid, Element, Jid, StanzaError, ns};

use super::{Actor, Room};
use crate::muc::affiliation::Affiliation;
use crate::muc::occupant::Occupant;
use crate::muc::record::Hat;

const FORM_TYPE: &str = "urn:xmpp:hats:commands";
const COMMANDS: [(&str, &str, Affiliation); 6] = [
    ("list", "List hats", Affiliation::None),
    ("list-assigned", "List hat assignments", Affiliation::Admin),
    ("create", "Create or update a hat", Affiliation::Admin),
    ("destroy", "Destroy a hat", Affiliation::Admin),
    ("assign", "Assign a hat", Affiliation::Admin),
    ("unassign", "Unassign a hat", Affiliation::Admin),
];
const HATS: usize = 32;
const URI_BYTES: usize = 1_023;
const TITLE_BYTES: usize = 128;
const ROWS: usize = 1_000;

/// Returns the nodes and names of the commands that the actor may use.
pub fn commands(actor: &Actor) -> impl Iterator<Item = (String, &'static str)> {
    COMMANDS
        .into_iter()
        .filter(|(.., min)| actor.affiliation >= *min)
        .map(|(verb, name, _)| (format!("{FORM_TYPE}:{verb}"), name))
}

impl Room {
    pub(super) fn hats_of(&self, account: &BareJid) -> Option<Box<Element>> {
        let assigned =
            Some(&self.members.get(account)?.hats).filter(|assigned| !assigned.is_empty())?;
        let hats = self
            .record
            .hats
            .iter()
            .filter(|(uri, _)| assigned.contains(uri));
        let hats = hats.map(|(uri, hat)| {
            Element::new("hat", ns::HATS)
                .attr("uri", uri)
                .attr("title", &hat.title)
                .attr_opt("hue", hat.hue.as_ref())
        });
        Some(Box::new(Element::new("hats", ns::HATS).children(hats)))
    }

    pub(super) fn hats_hash(&self) -> Option<String> {
        (!self.record.hats.is_empty()).then(|| hex::encode(Sha1::digest(encode(&self.record.hats))))
    }

    pub(super) async fn hat_command(
        &mut self,
        actor: &Actor,
        command: &Element,
    ) -> Result<Element, StanzaError> {
        let node = command.attribute("node").unwrap_or_default();
        let (verb, _, min) = COMMANDS
            .into_iter()
            .find(|(verb, ..)| node == format!("{FORM_TYPE}:{verb}"))
            .ok_or_else(StanzaError::item_not_found)?;
        actor.require(if self.may_view_contents(actor) {
            min
        } else {
            Affiliation::Admin
        })?;
        let (status, form) = match (verb, Submitted::within(command)) {
            (_, form)
                if command.attribute("action") == Some("cancel")
                    || form.is_some_and(Submitted::is_cancelled) =>
            {
                ("canceled", None)
            }
            ("list" | "list-assigned", _) => {
                ("completed", Some(self.hat_table(verb == "list-assigned")))
            }
            (_, None) => ("executing", Some(self.hat_form(verb))),
            (_, Some(form)) => self
                .change_hats(verb, form)
                .await
                .map(|()| ("completed", None))?,
        };
        let session = command
            .attribute("sessionid")
            .map_or_else(random_id, str::to_owned);
        Ok(Element::new("command", ns::COMMANDS)
            .attr("node", node)
            .attr("sessionid", session)
            .attr("status", status)
            .children(form))
    }

    fn hat_form(&self, verb: &str) -> Element {
        let needed = |type_, var, label| field(type_, var, label).child(required());
        let options = self.record.hats.iter().map(|(uri, hat)| {
            Element::new("option", ns::DATA_FORMS)
                .attr("label", &hat.title)
                .child(value(uri))
        });
        let choice = needed("list-single", "hats#uri", "Hat").children(options);
        forms::form("form", FORM_TYPE).children(match verb {
            "create" => vec![
                needed("text-single", "hats#title", "Title"),
                needed("text-single", "hats#uri", "URI"),
                field("text-single", "hats#hue", "Hue"),
            ],
            "destroy" => vec![choice],
            _ => vec![needed("jid-single", "hats#jid", "Address"), choice],
        })
    }

    fn hat_table(&self, with_holders: bool) -> Element {
        let columns =
            &["hats#uri", "hats#title", "hats#hue", "hats#jid"][..3 + usize::from(with_holders)];
        let rows: Vec<(&String, &str)> = if with_holders {
            self.members
                .iter()
                .flat_map(|(jid, member)| member.hats.iter().map(|uri| (uri, jid.as_str())))
                .take(ROWS)
                .collect()
        } else {
            self.record.hats.keys().map(|uri| (uri, "")).collect()
        };
        let row = |(uri, holder): (&String, &str)| {
            let hat = self.record.hats.get(uri)?;
            let cells = columns.iter().zip([
                uri,
                &hat.title,
                hat.hue.as_deref().unwrap_or_default(),
                holder,
            ]);
            Some(
                Element::new("item", ns::DATA_FORMS)
                    .children(cells.map(|(var, text)| text_field(var, "", text))),
            )
        };
        let reported = Element::new("reported", ns::DATA_FORMS)
            .children(columns.iter().map(|var| field("text-single", var, "")));
        Element::new("x", ns::DATA_FORMS)
            .attr("type", "result")
            .child(reported)
            .children(rows.into_iter().filter_map(row))
    }

    async fn change_hats(&mut self, verb: &str, form: Submitted<'_>) -> Result<(), StanzaError> {
        let up_to = |max| move |text: &str| (text.len() <= max).then(|| text.to_owned());
        let before = self.state();
        let mut record = self.record.clone();
        let uri = form.require("hats#uri", up_to(URI_BYTES))?;
        let mut holders = Vec::new();
        match verb {
            "create" => {
                let hue = form.read("hats#hue", |hue| {
                    hue.parse::<f64>().ok().and(up_to(32)(hue))
                })?;
                record.hats.insert(
                    uri.clone(),
                    Hat {
                        title: form.require("hats#title", up_to(TITLE_BYTES))?,
                        hue,
                    },
                );
            }
            _ if !record.hats.contains_key(&uri) => {
                return Err(StanzaError::item_not_found().with_text("the room has no such hat"));
            }
            "destroy" => {
                record.hats.remove(&uri);
                holders.extend(
                    self.members
                        .iter()
                        .filter(|(_, member)| member.hats.contains(&uri))
                        .map(|(jid, member)| (jid.clone(), member.clone())),
                );
            }
            _ => {
                let jid = form.require("hats#jid", |jid| Jid::parse(jid).ok())?.bare();
                holders.push((
                    jid.clone(),
                    self.members
                        .get(&jid)
                        .cloned()
                        .unwrap_or_else(|| self.member_as(&jid, Affiliation::None)),
                ));
            }
        }
        if record.hats.len() > HATS {
            return Err(StanzaError::not_acceptable()
                .with_text(format!("a room may have at most {HATS} hats")));
        }
        for (_, member) in &mut holders {
            member.hats.retain(|assigned| *assigned != uri);
            member.hats.extend((verb == "assign").then(|| uri.clone()));
        }
        record.config_version += u64::from(matches!(verb, "create" | "destroy"));
        self.commit(record, &holders, None).await?;
        for occupant in self.occupants.values().cloned().collect::<Vec<_>>() {
            let hats = self.hats_of(&occupant.account());
            if hats != occupant.hats {
                self.put_occupant(
                    Occupant {
                        hats,
                        ..Occupant::clone(&occupant)
                    },
                    None,
                    None,
                );
            }
        }
        self.announce_change(before.as_deref(), self.is_logged());
        Ok(())
    }
}
