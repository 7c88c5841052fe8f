//! Rosters, offline messages, private XML, vCards, privacy lists and requests (sections 4.4 to 4.9).

use meerkat_base::time::Clock;
use xmpp_core::{BareJid, Element, ns};

use super::archive::{addressed, delay_of};
use super::document::{Document, Tag};
use super::index::{SectionKind, User};
use super::{attributes, child, required, unknown_element};
use crate::ejabberd::account::private_xml;
use crate::record::{AccountData, Contact, Record};
use crate::{Loss, RecordSink, RowError, SourceError, value};

type Converted = Result<AccountData, RowError>;

pub fn read(user: &User, sink: &mut dyn RecordSink) -> Result<(), SourceError> {
    if let Some(ban) = attributes::ban(&user.head) {
        sink.record(Record::Data(user.jid.clone(), ban), user.location.clone())?;
    }
    for section in user.sections(SectionKind::Other) {
        let (document, tag) = Document::open(&section.bookmark)?;
        let owner = &user.jid;
        SectionReader {
            document,
            owner,
            sink,
        }
        .read(&tag)?;
    }
    Ok(())
}

struct SectionReader<'a> {
    document: Document,
    owner: &'a BareJid,
    sink: &'a mut dyn RecordSink,
}

impl SectionReader<'_> {
    fn read(&mut self, tag: &Tag) -> Result<(), SourceError> {
        let owner = self.owner;
        match (tag.head.name(), tag.head.ns()) {
            ("query", ns::ROSTER) => self.each_child(tag, "contacts", contact),
            ("query", ns::PRIVATE) => {
                self.each_child(tag, "private XML", |xml| Ok(private_xml(xml)))
            }
            ("query", ns::PRIVACY) => self.privacy_lists(tag),
            ("blocklist", ns::BLOCKING) => self.each_child(tag, "blocked JIDs", |item| {
                Ok(AccountData::Blocked(vec![value::jid(required(
                    &item, "jid",
                )?)?]))
            }),
            ("offline-messages", ns::CLIENT) => {
                self.each_child(tag, "offline messages", |message| {
                    let time = delay_of(&message).unwrap_or_else(|_| Clock::System.now());
                    Ok(AccountData::OfflineMessage(time, addressed(message, owner)))
                })
            }
            ("vCard", ns::VCARD) => self.whole(tag, "vCards", |card| Ok(AccountData::VCard(card))),
            ("presence", ns::CLIENT) if tag.head.attribute("type") == Some("subscribe") => self
                .whole(tag, "subscription requests", |request| {
                    Ok(AccountData::SubscriptionRequest(request))
                }),
            _ => self.sink.loss(unknown_element(tag)),
        }
    }

    fn whole(
        &mut self,
        tag: &Tag,
        subject: &str,
        convert: impl Fn(Element) -> Converted,
    ) -> Result<(), SourceError> {
        let data = self.document.element(tag)?.and_then(convert);
        let record = data.map(|data| Record::Data(self.owner.clone(), data));
        self.sink.row(subject, tag.bookmark.location(), record)
    }

    fn each_child(
        &mut self,
        parent: &Tag,
        subject: &str,
        convert: impl Fn(Element) -> Converted,
    ) -> Result<(), SourceError> {
        while let Some(tag) = self.document.next_child(parent)? {
            self.whole(&tag, subject, &convert)?;
        }
        Ok(())
    }

    fn privacy_lists(&mut self, tag: &Tag) -> Result<(), SourceError> {
        let location = tag.bookmark.location();
        let query = match self.document.element(tag)? {
            Ok(query) => query,
            Err(error) => return self.sink.loss(Loss::new("privacy lists", error, location)),
        };
        let default = child(&query, "default").ok();
        let default = default.and_then(|default| default.attribute("name"));
        for list in query.elements().filter(|child| child.name() == "list") {
            let data = AccountData::PrivacyList {
                list: list.clone(),
                is_default: list.attribute("name") == default,
            };
            self.sink
                .record(Record::Data(self.owner.clone(), data), location.clone())?;
        }
        Ok(())
    }
}

fn contact(item: Element) -> Converted {
    let (to, from) = match item.attribute("subscription").unwrap_or("none") {
        "none" => (false, false),
        "to" => (true, false),
        "from" => (false, true),
        "both" => (true, true),
        _ => return Err(RowError::unexpected("subscription", "a subscription state")),
    };
    let groups = item.elements().filter(|child| child.name() == "group");
    Ok(AccountData::Contact(Contact {
        jid: value::bare_jid(required(&item, "jid")?)?,
        name: item.attribute("name").unwrap_or_default().to_owned(),
        groups: groups.map(Element::content).collect(),
        to,
        from,
        ask: item.attribute("ask") == Some("subscribe"),
        approved: matches!(item.attribute("approved"), Some("true" | "1")),
    }))
}
