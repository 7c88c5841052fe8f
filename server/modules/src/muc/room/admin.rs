//! Listing and changing roles and affiliations (sections 8.2 to 8.5, 9.1 to 9.8, 10.3 to 10.8). A
//! request is applied atomically.

use std::cmp::Ordering;
use std::collections::BTreeMap;
use std::sync::Arc;

use ahash::{HashMap, HashSet};
use meerkat_services::archive::rsm::Page;
use xmpp_core::{BareJid, Element, StanzaError, Type, ns};

use super::stored::{MemberChanges, is_kept};
use super::{Actor, Room, Voice, child_named, parse_jid, reason_in};
use crate::muc::affiliation::{Affiliation, Role, check_affiliation, check_role};
use crate::muc::nick;
use crate::muc::occupant::{Occupant, PresenceDetails};
use crate::muc::record::{Member, RoomRecord};
use crate::muc::wire::{Audience, Entry};

/// Maximum number of items in one reply. Clients page through longer lists (XEP-0059).
const PAGE: usize = 2_000;
const MAX_STORED_VOICES: usize = 4_096;

impl Room {
    pub(super) fn list(&self, actor: &Actor, query: &Element) -> Result<Element, StanzaError> {
        let item_attribute = |name| child_named(query, "item")?.attribute(name);
        let item = |jid: &str, affiliation: Affiliation| {
            Element::new("item", ns::MUC_ADMIN)
                .attr("affiliation", affiliation.as_str())
                .attr("jid", jid)
        };
        let items: BTreeMap<String, Element> = match (
            item_attribute("affiliation").and_then(Affiliation::parse),
            item_attribute("role").and_then(Role::parse),
        ) {
            (Some(affiliation), None) => {
                let config = &self.record.config;
                actor.require(match affiliation {
                    Affiliation::Outcast | Affiliation::None => Affiliation::Admin,
                    Affiliation::Member if config.member_list_readers.contains(&actor.role) => {
                        Affiliation::None
                    }
                    _ if config.non_anonymous => Affiliation::Member,
                    Affiliation::Member => Affiliation::Admin,
                    _ => Affiliation::Owner,
                })?;
                let listed = |(jid, member): (&BareJid, &Member)| {
                    let reason = member
                        .reason
                        .iter()
                        .map(|reason| Element::new("reason", ns::MUC_ADMIN).text(reason));
                    (
                        jid.to_string(),
                        item(jid.as_str(), affiliation)
                            .attr_opt("nick", member.nick.as_ref())
                            .children(reason),
                    )
                };
                // The list for `none` has the users who have only reserved a nick.
                self.with_affiliation(affiliation)
                    .filter(|(_, member)| {
                        affiliation != Affiliation::None || member.is_registered()
                    })
                    .map(listed)
                    .collect()
            }
            (None, Some(role)) if role != Role::None => {
                if role == Role::Moderator || !actor.is_moderator() {
                    actor.require(Affiliation::Admin)?;
                }
                let listed = |one: &Occupant| {
                    item(one.newest().0.jid.as_str(), one.affiliation)
                        .attr("nick", one.nick())
                        .attr("role", role.as_str())
                };
                self.occupants
                    .iter()
                    .filter(|(_, one)| one.role == role)
                    .map(|(key, one)| (key.clone(), listed(one)))
                    .collect()
            }
            _ => {
                return Err(StanzaError::bad_request()
                    .with_text("specify exactly one affiliation or one role to list"));
            }
        };
        let page = Page::parse(query, PAGE)?;
        let has_set = page.is_requested || items.len() > PAGE;
        let (items, set) = page.select(items.into_iter().collect());
        Ok(Element::new("query", ns::MUC_ADMIN)
            .children(items)
            .children(has_set.then_some(set)))
    }

    pub(super) async fn administer(
        &mut self,
        actor: &Actor,
        query: &Element,
    ) -> Result<(), StanzaError> {
        if !actor.is_moderator() {
            return Err(StanzaError::forbidden()
                .with_text("only moderators, admins and owners may do this"));
        }
        let mut members = BTreeMap::new();
        let mut roles = Vec::new();
        let bad = || {
            StanzaError::bad_request()
                .with_text("each item must have an affiliation and a JID, or a role and a nick")
        };
        for item in query.elements().filter(|item| item.name() == "item") {
            let nick = item.attribute("nick");
            let reason = reason_in(item)?;
            match (
                item.attribute("affiliation").map(Affiliation::parse),
                item.attribute("role").map(Role::parse),
            ) {
                (Some(Some(affiliation)), None) => {
                    let (jid, reserved) = match item.attribute("jid") {
                        Some(jid) => (
                            parse_jid(jid)?.bare(),
                            nick.filter(|_| affiliation >= Affiliation::Member),
                        ),
                        None => (self.occupant_named(nick.ok_or_else(bad)?)?.account(), None),
                    };
                    let jid = self.listed_spelling(jid, affiliation);
                    check_affiliation(
                        actor.affiliation,
                        self.affiliation_of(&jid),
                        affiliation,
                        jid == actor.jid.bare(),
                    )?;
                    let mut member = Member {
                        reason,
                        until: None,
                        ..self.member_as(&jid, affiliation)
                    };
                    reserved.into_iter().for_each(|nick| {
                        member.nick = Some(nick.to_owned()).filter(|nick| !nick.is_empty())
                    });
                    members.insert(jid, member);
                }
                (None, Some(Some(role))) => {
                    self.check_quorum()?;
                    let target = self.occupant_named(nick.ok_or_else(bad)?)?;
                    check_role(
                        actor.affiliation,
                        actor.role,
                        target.affiliation,
                        target.role,
                        role,
                    )?;
                    roles.push((target.nick().to_owned(), role, actor.note(reason)));
                }
                _ => return Err(bad()),
            }
        }
        if members.is_empty() && roles.is_empty() {
            return Err(bad());
        }
        let is_newcomer = |(jid, member): &(&BareJid, &Member)| {
            member.affiliation == Affiliation::Member
                && self.affiliation_of(jid) == Affiliation::None
        };
        let newcomers: Vec<BareJid> = members
            .iter()
            .filter(is_newcomer)
            .map(|(jid, _)| jid.clone())
            .collect();
        let members = MemberChanges::from_iter(members);
        self.check_may_grant(actor, &members, &self.record.config)
            .await?;
        self.change_members(members, actor.note(None)).await?;
        roles
            .into_iter()
            .for_each(|(nick, role, note)| self.set_role(&nick, role, note));
        self.invite_new_members(actor, newcomers).await
    }

    /// Returns the spelling under which a JID is listed. A localpart that PRECIS rejects is not
    /// normalised. A ban therefore replaces the entry for another spelling, which would override
    /// the ban, and lifting a ban finds it in any spelling.
    pub(super) fn listed_spelling(&self, jid: BareJid, wanted: Affiliation) -> BareJid {
        if wanted > Affiliation::None || jid.as_str().is_ascii() || self.members.contains_key(&jid)
        {
            return jid;
        }
        let listed = self.members.iter().find(|(listed, member)| {
            (wanted == Affiliation::Outcast || member.affiliation == Affiliation::Outcast)
                && listed.is_alike(&jid)
        });
        listed.map_or(jid, |(listed, _)| listed.clone())
    }

    pub(super) fn set_role(&mut self, nick: &str, role: Role, note: PresenceDetails) {
        let Ok(before) = self
            .occupant_named(nick)
            .map(|occupant| Occupant::clone(occupant))
        else {
            return;
        };
        if role == Role::None {
            self.remove_granted_voice(&before.account());
            return self.remove_sessions(
                before,
                PresenceDetails {
                    codes: vec![307],
                    ..note
                },
            );
        }
        if before.affiliation < Affiliation::Admin
            && (self.voices.len() < MAX_STORED_VOICES
                || self.voices.contains_key(&before.account()))
        {
            let voice = match role {
                Role::Visitor => Voice::Revoked,
                _ => Voice::Granted(before.id.clone()),
            };
            self.voices.insert(before.account(), voice);
        }
        self.put_occupant(
            Occupant {
                role,
                is_visible: self.should_broadcast_presence(role, before.is_visible),
                ..before
            },
            Some(note),
            None,
        );
    }

    fn remove_granted_voice(&mut self, account: &BareJid) {
        if !self.is_silenced(account) {
            self.voices.remove(account);
        }
    }

    /// Returns whether a moderator has revoked the account's voice.
    pub(super) fn is_silenced(&self, account: &BareJid) -> bool {
        self.voices.get(account) == Some(&Voice::Revoked)
    }

    /// Validates and commits affiliation changes. The caller must check the actor's permissions.
    pub(super) async fn change_members(
        &mut self,
        mut changes: MemberChanges,
        note: PresenceDetails,
    ) -> Result<(), StanzaError> {
        changes.retain(|(jid, member)| {
            self.members
                .get(jid)
                .map_or(is_kept(member), |known| known != member)
        });
        if changes.is_empty() {
            return Ok(());
        }
        self.check_members(&changes)?;
        let is_unlisted = |(jid, member): &(BareJid, Member)| {
            member.affiliation == Affiliation::None
                && self.own_affiliation(jid) == Affiliation::None
        };
        if changes.iter().all(is_unlisted) {
            return self.commit_unannounced(changes).await;
        }
        self.commit_members(self.record.clone(), changes, note)
            .await
    }

    /// Returns the affiliation that is listed for exactly this JID.
    pub(super) fn own_affiliation(&self, jid: &BareJid) -> Affiliation {
        let known = self.members.get(jid);
        known.map_or(Affiliation::None, |known| known.affiliation)
    }

    /// Checks that an owner remains and that no two members reserve the same nick.
    pub(super) fn check_members(&self, changes: &MemberChanges) -> Result<(), StanzaError> {
        let mut owners = self
            .with_affiliation(Affiliation::Owner)
            .map(|(jid, _)| jid)
            .collect::<HashSet<_>>();
        let mut nicks = HashSet::default();
        let had_owner = !owners.is_empty();
        for (jid, member) in changes {
            _ = if member.affiliation == Affiliation::Owner {
                owners.insert(jid)
            } else {
                owners.remove(jid)
            };
            let Some(nick) = &member.nick else { continue };
            self.check_nick(jid, &nick::address(&self.jid, nick)?)?;
            if !nicks.insert(nick::key(nick)) {
                return Err(
                    StanzaError::conflict().with_text("the same nick is assigned to two JIDs")
                );
            }
        }
        if had_owner && owners.is_empty() {
            Err(StanzaError::conflict().with_text("a room must have at least one owner"))
        } else {
            Ok(())
        }
    }

    /// Stores the changes together with the record. Announces each change in presence, or to the
    /// occupants that may read the affiliation lists.
    pub(super) async fn commit_members(
        &mut self,
        mut record: RoomRecord,
        mut changes: MemberChanges,
        note: PresenceDetails,
    ) -> Result<(), StanzaError> {
        for (_, member) in &mut changes {
            record.version += 1;
            member.changed = record.version;
            if member.affiliation <= Affiliation::None {
                record.last_removal_version = record.version;
            }
        }
        let previous: Vec<_> = changes
            .iter()
            .map(|(jid, _)| self.own_affiliation(jid))
            .collect();
        let may_exclude = record.min_affiliation() > self.record.min_affiliation()
            || changes.iter().any(|(jid, _)| jid.is_domain());
        self.commit(record, &changes, None).await?;
        if self.router.is_reach_limited() && previous.iter().any(|it| *it >= Affiliation::Member) {
            // A former member, or those whom only a former owner reaches, may be outsiders now.
            self.reviews = self.rooms.reviews().wrapping_sub(1);
        }
        let removed = changes.iter().zip(&previous).filter(|((_, member), was)| {
            member.affiliation < Affiliation::Member && member.affiliation < **was
        });
        let removed = Vec::from_iter(removed.map(|((jid, _), _)| jid));
        for hook in &self.router.modules().room_change {
            hook.on_members_removed(&self.jid, &removed, &self.router);
        }
        let mut concerned: HashMap<&str, Vec<String>> = changes
            .iter()
            .map(|(jid, _)| (jid.as_str(), Vec::new()))
            .collect();
        for (key, occupant) in &self.occupants {
            let jid = &occupant.newest().0.jid;
            let name = match jid.bare_str() {
                name if concerned.contains_key(name) => name,
                name if name.is_ascii() => jid.domain(),
                _ => {
                    let banned = changes.iter().find(|(changed, member)| {
                        member.affiliation == Affiliation::Outcast && changed.is_alike(&jid.bare())
                    });
                    banned.map_or(jid.domain(), |(banned, _)| banned.as_str())
                }
            };
            concerned
                .get_mut(name)
                .into_iter()
                .for_each(|keys| keys.push(key.clone()));
        }
        for ((jid, member), previous) in changes.iter().zip(previous) {
            // Users can change their own entries, which must not restore a revoked voice.
            match member.affiliation.cmp(&previous) {
                Ordering::Greater => _ = self.voices.remove(jid),
                Ordering::Less => self.remove_granted_voice(jid),
                Ordering::Equal => {}
            }
            let version = self.version_element(Some(member.changed - 1), member.changed);
            let occupants: Vec<Arc<Occupant>> = concerned[jid.as_str()]
                .iter()
                .filter_map(|key| self.occupants.get(key))
                .cloned()
                .collect();
            if jid.is_domain() || occupants.iter().all(|occupant| !occupant.is_visible) {
                let x = Element::new("x", ns::MUC_USER)
                    .child(super::versions::item(jid, member).attr("role", "none"))
                    .child(version.clone());
                self.publish(Entry::Notice(
                    Audience::ListReaders,
                    Box::new(self.own_message(Type::None).with_child(&x)),
                ));
            }
            let note = PresenceDetails {
                reason: member.reason.clone(),
                extra_child: (!jid.is_domain()).then_some(version),
                ..note.clone()
            };
            occupants.iter().for_each(|occupant| {
                self.apply_affiliation(Occupant::clone(occupant), note.clone())
            });
        }
        if may_exclude {
            self.remove_excluded_registrations().await;
        }
        Ok(())
    }

    pub(super) fn apply_affiliation(&mut self, mut occupant: Occupant, note: PresenceDetails) {
        let affiliation = self.occupant_affiliation(&occupant);
        let config = &self.record.config;
        // A moderator who becomes a member keeps the moderator role.
        let min = if affiliation >= occupant.affiliation {
            occupant.role
        } else {
            Role::None
        };
        if affiliation != occupant.affiliation {
            occupant.affiliation = affiliation;
            occupant.role = if self.is_silenced(&occupant.account()) {
                Role::Visitor
            } else {
                affiliation.default_role(config.moderated).max(min)
            };
        }
        match affiliation {
            Affiliation::Outcast => self.remove_sessions(
                occupant,
                PresenceDetails {
                    codes: vec![301],
                    ..note
                },
            ),
            Affiliation::None if config.members_only || self.is_listed(&occupant.account()) => self
                .remove_sessions(
                    occupant,
                    PresenceDetails {
                        codes: vec![321],
                        ..note
                    },
                ),
            _ => self.put_occupant(
                Occupant {
                    is_visible: self.should_broadcast_presence(occupant.role, occupant.is_visible),
                    ..occupant
                },
                Some(note),
                None,
            ),
        }
    }
}
