//! MUC Light rooms (`urn:xmpp:muclight:0`, as documented by MongooseIM). They have members instead
//! of occupants, no presence, and one owner. Section numbers refer to that document.

use std::collections::BTreeMap;
use std::sync::Arc;

use meerkat_router::storable::LIGHT_AFFILIATIONS;
use meerkat_services::conversation::reference::RETRACTION_BY_STANZA_ID;
use xmpp_core::{BareJid, Element, Jid, Kind, Stanza, StanzaError, Type, ns};

use super::message::new_message;
use super::stored::MemberChanges;
use super::{Actor, Room};
use crate::muc::affiliation::Affiliation;
use crate::muc::config::RoomConfig;
use crate::muc::light_service::{CREATE, LIGHT, item_jid, may_be_added};
use crate::muc::occupant::{Occupant, OccupantSession};
use crate::muc::record::RoomRecord;
use crate::muc::store_unavailable;
use crate::muc::wire::{Action, Direct, Entry, Outcome, Reply, Request};

const CONFIGURATION: &str = "urn:xmpp:muclight:0#configuration";
const INFO: &str = "urn:xmpp:muclight:0#info";
const DESTROY: &str = "urn:xmpp:muclight:0#destroy";

pub(super) type Changes = BTreeMap<BareJid, Affiliation>;

impl Room {
    pub(super) async fn handle_light_stanza(
        &mut self,
        actor: &Actor,
        stanza: &Stanza,
        request: &Request,
    ) -> Outcome {
        let query = stanza
            .payload
            .first()
            .filter(|_| stanza.kind == Kind::Iq)
            .map(|child| child.element());
        if let Some(query) = query
            .as_ref()
            .filter(|query| query.ns() == CREATE && stanza.type_ == Type::Set)
        {
            return self
                .create_light(actor, query, request)
                .await
                .map(|()| Reply::Done);
        }
        self.light_address(actor)?;
        let query = query.unwrap_or_else(|| Element::new("none", ""));
        let is_for_room = stanza.to.as_ref().is_some_and(Jid::is_bare);
        match (query.ns(), stanza.type_) {
            (_, Type::Groupchat) if is_for_room => self.retract(actor, stanza, request).await?,
            (CONFIGURATION | LIGHT_AFFILIATIONS | INFO, Type::Get) => {
                return Ok(self.light_info(&query));
            }
            (CONFIGURATION, Type::Set) => {
                self.check_may_post(actor, stanza)?;
                self.configure_light(actor, &query, request).await?
            }
            (LIGHT_AFFILIATIONS, Type::Set) => {
                let changes = self.allowed_changes(actor, Some(&query)).await?;
                self.change_light_members(changes, request).await?
            }
            (DESTROY, Type::Set) if actor.affiliation != Affiliation::Owner => {
                return Err(
                    StanzaError::not_allowed().with_text("only the owner may destroy the room")
                );
            }
            (DESTROY, Type::Set) => {
                self.check_may_destroy(actor)?;
                self.destroy_light(Some(Element::new("x", DESTROY)), request)
                    .await?
            }
            (ns::MODERATION, Type::Set) => self.moderate(actor, stanza, &query, request).await?,
            (ns::MAM | meerkat_services::archive::MAM_1, _) => return self.open_archive(actor),
            (ns::DISCO_INFO, Type::Get) => {
                let name = self
                    .record
                    .fields
                    .get("roomname")
                    .map_or("", String::as_str);
                return Ok(Reply::Element(self.disco_info_with_features(
                    name,
                    [
                        ns::DISCO_INFO,
                        LIGHT,
                        ns::STANZA_ID,
                        ns::RETRACTION,
                        RETRACTION_BY_STANZA_ID,
                    ],
                )));
            }
            // The operator's commands are the same for both kinds of rooms.
            (ns::MUC_ADMIN, Type::Get) if actor.is_operator => {
                return self.list(actor, &query).map(Reply::Element);
            }
            (ns::MUC_OWNER, Type::Set)
                if actor.is_operator && query.find("destroy", ns::MUC_OWNER).is_some() =>
            {
                self.destroy_light(Some(Element::new("x", DESTROY)), request)
                    .await?
            }
            _ => {
                return Err(StanzaError::bad_request().with_text("not a valid MUC Light request"));
            }
        }
        Ok(Reply::Done)
    }

    /// Returns the JID from which a member's messages are sent. To non-members the room appears not
    /// to exist (section 7.1).
    pub(super) fn light_address(&self, actor: &Actor) -> Result<Jid, StanzaError> {
        let address = self
            .jid
            .with_resource(actor.jid.bare_str())
            .ok()
            .filter(|_| self.exists() && actor.affiliation >= Affiliation::Member);
        address.ok_or_else(|| {
            StanzaError::item_not_found().with_text(format!("the room {} does not exist", self.jid))
        })
    }

    /// Returns a member as represented on replicas: an invisible occupant whose only session is its
    /// bare JID.
    pub(super) fn light_member(&self, account: &BareJid) -> Option<Arc<Occupant>> {
        let mut member = self.new_occupant(
            self.jid
                .with_resource(account.as_str())
                .ok()
                .filter(|_| self.is_light)?,
            &account.jid(),
            &self.occupant_id(account, None),
        );
        member.sessions.push((
            OccupantSession::new(account.jid(), None),
            Occupant::member_presence(self.added_after.get(account).copied()),
        ));
        Some(Arc::new(member))
    }

    pub(super) fn light_members(&self) -> impl Iterator<Item = Arc<Occupant>> {
        self.members
            .keys()
            .take_while(|_| self.is_light)
            .filter_map(|account| self.light_member(account))
    }

    /// Answers a query for the configuration, the members, or both (section 4.3).
    fn light_info(&self, query: &Element) -> Reply {
        let of = query.ns();
        let version = self.record.version_text(self.number());
        let fields = self
            .record
            .fields
            .iter()
            .map(|(name, text)| Element::new(name, of).text(text));
        let users = self
            .members
            .iter()
            .map(|(jid, member)| user(of, jid, member.affiliation));
        let answer = Element::new("query", of).child(self.light_version("version", of));
        Reply::Element(match of {
            _ if query
                .find("version", of)
                .is_some_and(|known| known.content() == version) =>
            {
                return Reply::Done;
            }
            CONFIGURATION => answer.children(fields),
            LIGHT_AFFILIATIONS => answer.children(users),
            _ => answer
                .child(Element::new("configuration", of).children(fields))
                .child(Element::new("occupants", of).children(users)),
        })
    }

    /// Creates the room (section 5.1).
    async fn create_light(
        &mut self,
        actor: &Actor,
        query: &Element,
        request: &Request,
    ) -> Result<(), StanzaError> {
        if self.exists() {
            return self.repeat_creation(&actor.jid.bare(), request).await;
        }
        let creator = actor.jid.bare();
        let config = self.config();
        // The limits on creating rooms do not apply to the operator.
        let limited = (!actor.is_operator).then_some(&creator);
        limited.map_or(Ok(()), |creator| self.check_may_create(creator))?;
        let mut fields: BTreeMap<_, _> = config
            .modules
            .muc_light
            .config_fields
            .iter()
            .map(|name| (name.clone(), String::new()))
            .collect();
        fields.extend([
            ("roomname".to_owned(), "Untitled".to_owned()),
            ("subject".to_owned(), String::new()),
        ]);
        let given = self.read_fields(actor, query.find("configuration", CREATE))?;
        let fields = self.merge_fields(fields, given)?;
        let mut changes = self
            .allowed_changes(actor, query.find("occupants", CREATE))
            .await?;
        let own = if changes
            .values()
            .any(|affiliation| *affiliation == Affiliation::Owner)
        {
            Affiliation::Member
        } else {
            Affiliation::Owner
        };
        if changes.insert(creator.clone(), own).is_some() {
            return Err(StanzaError::bad_request()
                .with_text("the creator must not be listed among the occupants"));
        }
        let record = RoomRecord {
            config: RoomConfig::light(&config.modules.muc),
            fields,
            version: 1,
            ..RoomRecord::default()
        };
        let members: Vec<BareJid> = changes.keys().cloned().collect();
        self.attach_member_nodes(&members).await;
        self.create(record, self.as_members(&changes), limited)
            .await?;
        self.announce_members(&changes, members, None, request)
            .await;
        Ok(())
    }

    /// Changes the subject or the configuration (sections 4.2 and 5.3).
    async fn configure_light(
        &mut self,
        actor: &Actor,
        query: &Element,
        request: &Request,
    ) -> Result<(), StanzaError> {
        let fields = self.read_fields(actor, Some(query))?;
        if actor.affiliation != Affiliation::Owner
            && !self.config().modules.muc_light.all_can_configure
            && fields.keys().any(|name| name != "subject")
        {
            return Err(StanzaError::not_allowed().with_text("members may change only the subject"));
        }
        let merged = self.merge_fields(self.record.fields.clone(), fields.clone())?;
        let previous = self.light_version("prev-version", CONFIGURATION);
        self.change_record(|record| {
            record.fields = merged;
            record.version += 1;
        })
        .await?;
        let x = Element::new("x", CONFIGURATION)
            .child(previous)
            .child(self.light_version("version", CONFIGURATION));
        let x = x.children(
            fields
                .iter()
                .map(|(name, text)| Element::new(name, CONFIGURATION).text(text)),
        );
        self.append(new_message(self.notification([x], request), request), None);
        Ok(())
    }

    /// Validates requested membership changes (section 5.4). Users who have blocked the room or the
    /// actor are skipped (section 4.5).
    async fn allowed_changes(
        &self,
        actor: &Actor,
        list: Option<&Element>,
    ) -> Result<Changes, StanzaError> {
        let own = actor.jid.bare();
        let mut changes = Changes::new();
        let users: Vec<&Element> = list.map_or_default(|list| list.elements().collect());
        for user in users {
            let jid = item_jid(user).filter(|jid| {
                user.name() == "user"
                    && !changes.contains_key(jid)
                    && self.jid.with_resource(jid.as_str()).is_ok()
            });
            let is_known = |affiliation: &Affiliation| {
                matches!(
                    affiliation,
                    Affiliation::None | Affiliation::Member | Affiliation::Owner
                )
            };
            let change = jid.zip(
                user.attribute("affiliation")
                    .and_then(Affiliation::parse)
                    .filter(is_known),
            );
            let is_second_owner = |affiliation| {
                affiliation == Affiliation::Owner
                    && changes.values().any(|other| *other == affiliation)
            };
            let Some((jid, affiliation)) = change.filter(|(jid, affiliation)| {
                self.affiliation_of(jid) != *affiliation && !is_second_owner(*affiliation)
            }) else {
                return Err(StanzaError::bad_request().with_text(
                    "each user must be listed once with a new affiliation, and at most one may become the owner",
                ));
            };
            let is_new = !self.members.contains_key(&jid);
            let invites = is_new
                && affiliation == Affiliation::Member
                && self.config().modules.muc_light.all_can_invite;
            if self.exists()
                && actor.affiliation != Affiliation::Owner
                && !invites
                && (&jid, affiliation) != (&own, Affiliation::None)
            {
                return Err(StanzaError::not_allowed()
                    .with_text("only the owner may make this membership change"));
            }
            self.check_may_add(actor, &jid).await?;
            if is_new && self.is_banned(&jid) {
                let why = format!("{jid} is banned from the room");
                return Err(StanzaError::not_allowed().with_text(why));
            }
            if !is_new
                || may_be_added(&jid, &self.jid, &own, &self.router)
                    .await
                    .map_err(store_unavailable)?
            {
                changes.insert(jid, affiliation);
            }
        }
        Ok(changes)
    }

    pub(super) async fn change_light_members(
        &mut self,
        mut changes: Changes,
        request: &Request,
    ) -> Result<(), StanzaError> {
        let owner = self
            .with_affiliation(Affiliation::Owner)
            .map(|(jid, _)| jid.clone())
            .next();
        match owner {
            _ if changes.is_empty() => return Ok(()),
            Some(owner)
                if changes
                    .values()
                    .any(|affiliation| *affiliation == Affiliation::Owner) =>
            {
                _ = changes.entry(owner).or_insert(Affiliation::Member)
            }
            Some(owner) if changes.contains_key(&owner) => {
                let remains = |jid: &&BareJid| {
                    **jid != owner && changes.get(*jid) != Some(&Affiliation::None)
                };
                let successor = changes
                    .keys()
                    .chain(self.members.keys())
                    .find(remains)
                    .cloned();
                match successor {
                    Some(successor) => _ = changes.insert(successor, Affiliation::Owner),
                    None if changes[&owner] == Affiliation::None => {
                        if !self.outlives_members() {
                            return self.destroy_light(None, request).await;
                        }
                    }
                    None => {
                        return Err(
                            StanzaError::bad_request().with_text("a room must have an owner")
                        );
                    }
                }
            }
            // A room that was imported, or has outlived its members, may lack an owner.
            None if !self.outlives_members()
                && changes.values().all(|new| *new == Affiliation::None)
                && self.members.keys().all(|jid| changes.contains_key(jid)) =>
            {
                return self.destroy_light(None, request).await;
            }
            _ => {}
        }
        let newcomers: Vec<BareJid> = changes
            .keys()
            .filter(|jid| !self.members.contains_key(*jid))
            .cloned()
            .collect();
        // A snapshot after the commit would list them as members too early.
        self.attach_member_nodes(&newcomers).await;
        let previous = self.light_version("prev-version", LIGHT_AFFILIATIONS);
        let record = RoomRecord {
            version: self.record.version + 1,
            ..self.record.clone()
        };
        self.commit(record, &self.as_members(&changes), None)
            .await?;
        self.announce_members(&changes, newcomers, Some(previous), request)
            .await;
        Ok(())
    }

    /// Announces membership changes. Remaining members receive all changes. Added and removed
    /// members receive only their own.
    async fn announce_members(
        &mut self,
        changes: &Changes,
        newcomers: Vec<BareJid>,
        previous: Option<Element>,
        request: &Request,
    ) {
        changes
            .iter()
            .filter(|(_, affiliation)| **affiliation == Affiliation::None)
            .for_each(|(jid, _)| self.dismiss_member(jid, None, request));
        // A room that has just been created has no earlier messages.
        if previous.is_some() {
            let mark = self.log.newest();
            self.added_after
                .extend(newcomers.iter().map(|jid| (jid.clone(), mark)));
        }
        let version = self.light_version("version", LIGHT_AFFILIATIONS);
        let [archived, live] =
            [None, previous].map(|previous| {
                let x = Element::new("x", LIGHT_AFFILIATIONS)
                    .children(previous)
                    .child(version.clone());
                new_message(
                    self.notification(
                        [x.children(changes.iter().map(|(jid, affiliation)| {
                            user(LIGHT_AFFILIATIONS, jid, *affiliation)
                        }))],
                        request,
                    ),
                    request,
                )
            });
        // The change remains in effect even if its notification cannot be archived (section 6.2.2).
        let drafts = self.is_archived().then(|| self.draft(&archived));
        let id = self
            .save(drafts.into_iter().collect())
            .await
            .ok()
            .and_then(|mut ids| ids.pop());
        self.append(live, id);
        self.notify_added(&newcomers, &request.from.jid.bare());
        for jid in newcomers {
            self.light_member(&jid).into_iter().for_each(|occupant| {
                self.publish(Entry::Present {
                    occupant,
                    note: None,
                    joiner: None,
                })
            });
            let x = Element::new("x", LIGHT_AFFILIATIONS)
                .child(version.clone())
                .child(user(LIGHT_AFFILIATIONS, &jid, changes[&jid]));
            self.send_to_member(&jid, self.notification([x], request));
        }
    }

    /// Destroys the room and notifies its members (section 5.2).
    pub(super) async fn destroy_light(
        &mut self,
        destroy: Option<Element>,
        request: &Request,
    ) -> Result<(), StanzaError> {
        let members: Vec<BareJid> = self.members.keys().cloned().collect();
        self.remove().await?;
        members
            .iter()
            .for_each(|jid| self.dismiss_member(jid, destroy.clone(), request));
        Ok(())
    }

    fn dismiss_member(&mut self, jid: &BareJid, more: Option<Element>, request: &Request) {
        self.added_after.remove(jid);
        let x = Element::new("x", LIGHT_AFFILIATIONS).child(user(
            LIGHT_AFFILIATIONS,
            jid,
            Affiliation::None,
        ));
        self.send_to_member(jid, self.notification([x].into_iter().chain(more), request));
        self.light_member(jid).into_iter().for_each(|occupant| {
            self.publish(Entry::Left {
                occupant,
                note: Box::default(),
            })
        });
    }

    fn send_to_member(&mut self, jid: &BareJid, stanza: Stanza) {
        self.publish(Entry::Direct(Box::new(Direct {
            to: vec![jid.jid()],
            stanza,
            saved: None,
            request: None,
        })));
    }

    /// Builds a notification with the stanza ID of the request that caused it.
    fn notification(
        &self,
        children: impl IntoIterator<Item = Element>,
        request: &Request,
    ) -> Stanza {
        let id = if let Action::Stanza(stanza) = &request.action {
            stanza.id.clone()
        } else {
            None
        };
        let children = children
            .into_iter()
            .chain([Element::new("body", ns::CLIENT)]);
        children.fold(
            Stanza {
                id,
                ..self.own_message(Type::Groupchat)
            },
            |message, child| message.with_child(&child),
        )
    }

    fn light_version(&self, name: &str, namespace: &str) -> Element {
        Element::new(name, namespace).text(&self.record.version_text(self.number()))
    }

    pub(super) fn as_members(&self, changes: &Changes) -> MemberChanges {
        changes
            .iter()
            .map(|(jid, affiliation)| (jid.clone(), self.member_as(jid, *affiliation)))
            .collect()
    }
}

fn user(namespace: &str, jid: &BareJid, affiliation: Affiliation) -> Element {
    Element::new("user", namespace)
        .attr("affiliation", affiliation.as_str())
        .text(jid.as_str())
}
