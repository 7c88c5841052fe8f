//! Room configuration (sections 10.1 and 10.2) and destruction (section 10.9) by an owner.

use std::collections::BTreeMap;

use meerkat_base::time::{DAY, Millis};
use xmpp_core::forms::{Submitted, field, value};
use xmpp_core::{Element, StanzaError, ns};

use super::stored::MemberChanges;
use super::{Actor, Room, child_named, parse_jid, reason_in};
use crate::muc::affiliation::Affiliation;
use crate::muc::config::{RoomConfig, TEXT_BYTES, check_length, var};
use crate::muc::occupant::{Occupant, PresenceDetails, status_message};
use crate::muc::operator::NO_TOMBSTONE;
use crate::muc::record::{RoomRecord, RoomTombstone};
use crate::muc::wire::{Audience, Entry, RoomState};

const LISTS: [(&str, &str, Affiliation); 2] = [
    ("roomadmins", "Admins", Affiliation::Admin),
    ("roomowners", "Owners", Affiliation::Owner),
];
/// How long joins to a destroyed room are answered with `gone`.
const TOMBSTONE_TTL: Millis = 30 * DAY;

impl Room {
    pub(super) fn config_form(&self, actor: &Actor) -> Result<Element, StanzaError> {
        actor.require(Affiliation::Owner)?;
        let lists = LISTS.map(|(name, label, affiliation)| {
            field("jid-multi", &var(name), label).children(
                self.with_affiliation(affiliation)
                    .map(|(jid, _)| value(jid)),
            )
        });
        let form = self
            .with_enforced_archive(self.record.config.clone())
            .form();
        Ok(Element::new("query", ns::MUC_OWNER).child(form.children(lists)))
    }

    fn with_enforced_archive(&self, mut config: RoomConfig) -> RoomConfig {
        if self.is_archive_enforced {
            (config.archived, config.logged) = (true, None);
        }
        config
    }

    pub(super) async fn configure(
        &mut self,
        actor: &Actor,
        query: &Element,
    ) -> Result<(), StanzaError> {
        actor.require(Affiliation::Owner)?;
        let was_locked = self.record.locked_until > 0;
        let form = match (child_named(query, "destroy"), Submitted::within(query)) {
            (Some(destroy), _) => return self.destroy(actor, destroy).await,
            (_, Some(form)) if !form.is_cancelled() => form,
            (_, Some(_)) if was_locked => return self.destroy(actor, query).await,
            (_, Some(_)) => return Ok(()),
            (None, None) => {
                return Err(StanzaError::bad_request().with_text("a form or <destroy/> is missing"));
            }
        };
        let before = self.state();
        let was_logged = self.is_logged();
        let config = self.with_enforced_archive(self.record.config.clone().with_form(form)?);
        let members = self.member_changes_in(form)?;
        self.check_may_reconfigure(actor, &config)?;
        self.check_may_grant(actor, &members, &config).await?;
        self.check_members(&members)?;
        let config_version = self.record.config_version + u64::from(config != self.record.config);
        if self.is_archived() && config.history != self.record.config.history {
            self.history = None;
        }
        let mut record = RoomRecord {
            config,
            config_version,
            locked_until: 0,
            ..self.record.clone()
        };
        let has_new_password = record.config.password != self.record.config.password;
        if has_new_password {
            record.password_version = config_version;
            record.members_need_password = true;
        }
        self.commit_members(record, members, actor.note(None))
            .await?;
        if has_new_password {
            self.sessions_with_password.clear();
        }
        self.history
            .iter_mut()
            .for_each(|history| history.keep_last(self.record.config.history));
        // Each occupant sees those leave who are removed before it, so the order must not be random.
        let mut occupants: Vec<_> = self.occupants.values().cloned().collect();
        occupants.sort_unstable_by(|one, other| one.address.as_str().cmp(other.address.as_str()));
        for occupant in occupants {
            let is_visible = self.should_broadcast_presence(occupant.role, occupant.is_visible);
            if self.record.config.members_only && occupant.affiliation == Affiliation::None {
                self.remove_sessions(Occupant::clone(&occupant), PresenceDetails::with_code(322));
            } else if is_visible != occupant.is_visible {
                self.put_occupant(
                    Occupant {
                        is_visible,
                        ..Occupant::clone(&occupant)
                    },
                    None,
                    None,
                );
            }
        }
        self.announce_change(before.as_deref(), was_logged);
        Ok(())
    }

    /// Announces a configuration change (section 10.2.1), and publishes the new state to the
    /// replicas.
    pub(super) fn announce_change(&mut self, before: Option<&RoomState>, was_logged: bool) {
        let logging = [was_logged, self.is_logged()];
        let codes = self
            .state()
            .zip(before)
            .map_or_default(|(now, before)| now.codes_since(before, logging));
        if !codes.is_empty() {
            self.publish(Entry::Notice(
                Audience::All,
                Box::new(status_message(&self.jid, codes)),
            ));
        }
        self.publish_state();
    }

    /// Returns the affiliation changes in a form, which contains the complete admin and owner
    /// lists. A JID that is removed from a list is demoted by one level.
    fn member_changes_in(&self, form: Submitted) -> Result<MemberChanges, StanzaError> {
        let mut dropped = BTreeMap::new();
        let mut named = BTreeMap::new();
        for ((name, _, affiliation), lower) in LISTS
            .into_iter()
            .zip([Affiliation::Member, Affiliation::Admin])
        {
            let Some(jids) = form.values(&var(name)) else {
                continue;
            };
            dropped.extend(
                self.with_affiliation(affiliation)
                    .map(|(jid, _)| (jid.clone(), lower)),
            );
            for jid in jids.iter().filter(|jid| !jid.trim().is_empty()) {
                named.insert(parse_jid(jid)?.bare(), affiliation);
            }
        }
        dropped.extend(named);
        let changed = dropped
            .iter()
            .filter(|(jid, affiliation)| self.affiliation_of(jid) != **affiliation);
        Ok(changed
            .map(|(jid, affiliation)| (jid.clone(), self.member_as(jid, *affiliation)))
            .collect())
    }

    async fn destroy(&mut self, actor: &Actor, requested: &Element) -> Result<(), StanzaError> {
        self.check_may_destroy(actor)?;
        let alternate = requested
            .attribute("jid")
            .filter(|jid| !jid.is_empty())
            .map(parse_jid)
            .transpose()?;
        let reason = reason_in(requested)?;
        let password = child_named(requested, "password")
            .map(|password| check_length("a password", password.content(), TEXT_BYTES))
            .transpose()?;
        let texts = [("reason", &reason), ("password", &password)]
            .map(|(name, text)| Some(Element::new(name, ns::MUC_USER).text(text.as_ref()?)));
        let destroy = Element::new("destroy", ns::MUC_USER)
            .attr_opt("jid", alternate.as_ref().map(|jid| jid.as_str()))
            .children(texts.into_iter().flatten());
        let is_remembered =
            alternate.is_some() || (self.record.config.persistent && self.record.locked_until == 0);
        let owners = self
            .with_affiliation(Affiliation::Owner)
            .map(|(jid, _)| jid.clone())
            .collect();
        self.remove_with_reason(reason.as_deref(), alternate.as_ref())
            .await?;
        self.remove_all_occupants(PresenceDetails {
            extra_child: Some(destroy),
            ..PresenceDetails::default()
        });
        let is_released = actor.is_operator && requested.attribute(NO_TOMBSTONE).is_some();
        if is_remembered && !is_released {
            let destroyed = Some(RoomTombstone {
                until: self.router.now() + TOMBSTONE_TTL,
                owners,
                alternate,
                reason,
            });
            // The room is destroyed even if its tombstone cannot be stored.
            let _ = self
                .create(
                    RoomRecord {
                        destroyed,
                        ..RoomRecord::default()
                    },
                    Vec::new(),
                    None,
                )
                .await;
        }
        Ok(())
    }
}
