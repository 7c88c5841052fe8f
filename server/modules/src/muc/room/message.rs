//! Messages to all occupants (section 7.4), and the subject (section 8.1). A message is saved, then
//! appended to the log, then acknowledged (delivery: saved-first, room-order).

use std::sync::Arc;

use meerkat_router::storable::{enforce_archiving, forbids_storing, is_worth_archiving};
use meerkat_router::{retry_later_error, stanza_error};
use meerkat_services::archive::ArchiveVersion;
use meerkat_services::conversation::reference::{self, CORRECTION, FASTENING};
use meerkat_storage::idempotency::NewKey;
use meerkat_storage::{MessageId, NewMessage, SaveCondition, StoreError};
use xmpp_core::{ChildRef, Jid, Kind, Stanza, StanzaError, Type, ns};

use super::moderate::MODERATION_0;
use super::{Actor, Origin, Room, Tenure};
use crate::muc::affiliation::{Affiliation, Role};
use crate::muc::author::Author;
use crate::muc::config::{TEXT_BYTES, check_length};
use crate::muc::log::{self, Mark, Message};
use crate::muc::wire::{Action, Audience, Entry, Reply, Request};

/// Maximum number of messages in one commit.
pub const BATCH: usize = 512;

/// Returns whether the request is a message that only appends to the log.
pub fn is_plain(request: &Request, is_light: bool) -> bool {
    let (Action::Stanza(stanza) | Action::Command(stanza)) = &request.action else {
        return false;
    };
    stanza.type_ == Type::Groupchat
        && stanza.to.as_ref().is_some_and(|to| to.is_bare())
        && !is_retraction(stanza)
        && (!is_subject(stanza) || is_light)
}

/// Returns whether the stanza is a retraction. This includes malformed ones, which `retract`
/// rejects.
fn is_retraction(stanza: &Stanza) -> bool {
    stanza.payload.has_ns(ns::RETRACTION) || reference::is_retraction(stanza)
}

pub fn is_subject(stanza: &Stanza) -> bool {
    let has = |name| stanza.payload.has(name, ns::CLIENT);
    (stanza.kind, stanza.type_) == (Kind::Message, Type::Groupchat)
        && has("subject")
        && !has("body")
        && !has("thread")
}

impl Room {
    pub(super) async fn post_batch(&mut self, batch: Vec<(Origin, Box<Request>)>) {
        let mut accepted = Vec::with_capacity(batch.len());
        for (_, request) in &batch {
            let mut outcome = match self.is_duplicate(request).await {
                Ok(false) => self.accept(&self.actor(request), request).map(Some),
                other => other.map(|_| None),
            };
            if let Ok(Some(message)) = &outcome
                && let Some(replace) = message.stanza.payload.get("replace", CORRECTION)
            {
                let actor = self.actor(request);
                let checked = Box::pin(self.check_correction(&actor, &replace, request)).await;
                outcome = checked.and(outcome);
            }
            if let (Ok(Some(message)), Some(key)) = (&outcome, &request.key) {
                let earlier = &batch[..accepted.len()];
                outcome = Box::pin(self.check_key(key, message, earlier))
                    .await
                    .and(outcome);
            }
            accepted.push(outcome);
        }
        if self.tenure == Tenure::Ended {
            return;
        }
        let saved = self.save_accepted(&batch, &mut accepted).await;
        let mut ids = saved.map(Vec::into_iter);
        let mut unlocks = false;
        let mut append = |message: Message| -> Result<(), StanzaError> {
            let id = match (self.is_saved(&message.stanza), &mut ids) {
                (true, Err(error)) => return Err(error.clone()),
                (true, Ok(ids)) => ids.next(),
                (false, _) => self.check_quorum().map(|()| None)?,
            };
            // Only owners can write to a locked room. A chat state may be sent while the form is
            // still open.
            unlocks |= self.record.locked_until > 0
                && (message.stanza.payload.has("body", ns::CLIENT)
                    || is_worth_archiving(&message.stanza));
            self.append(message, id);
            Ok(())
        };
        let outcomes: Vec<_> = accepted
            .into_iter()
            .map(|message| message?.map(&mut append).transpose())
            .collect();
        for ((origin, _), outcome) in batch.iter().zip(outcomes) {
            self.answer(*origin, outcome.map(|_| Reply::Done));
        }
        if unlocks {
            Box::pin(self.unlock()).await;
        }
    }

    /// Rejects a key that an earlier request of the batch has. The key of a message that is not
    /// saved is stored now (delivery: api-retry).
    async fn check_key(
        &self,
        key: &NewKey,
        message: &Message,
        earlier: &[(Origin, Box<Request>)],
    ) -> Result<(), StanzaError> {
        let mut earlier = earlier.iter().flat_map(|(_, request)| &request.key);
        if earlier.any(|other| other.hash == key.hash) {
            return Err(retry_later_error());
        }
        if !self.is_saved(&message.stanza) {
            self.check_quorum()?;
            let written = self.router.store().write(key.clone().into_write()).await;
            written.map_err(|error| stanza_error(&error))?;
        }
        Ok(())
    }

    /// Saves the accepted messages of a batch, and rejects those whose idempotency keys are stored.
    async fn save_accepted(
        &mut self,
        batch: &[(Origin, Box<Request>)],
        accepted: &mut [Result<Option<Message>, StanzaError>],
    ) -> Result<Vec<MessageId>, StanzaError> {
        loop {
            let (mut drafts, mut keys) = (Vec::with_capacity(batch.len()), Vec::new());
            for ((_, request), outcome) in batch.iter().zip(&*accepted) {
                if let Ok(Some(message)) = outcome
                    && self.is_saved(&message.stanza)
                {
                    drafts.push(self.draft(message));
                    keys.extend(request.key.as_deref().cloned());
                }
            }
            let used = match self.save_with_keys(drafts, keys).await {
                Err(StoreError::KeysUsed(used)) => used,
                saved => return saved.map_err(|error| self.handle_store_error(error)),
            };
            for ((_, request), outcome) in batch.iter().zip(&mut *accepted) {
                if request.key.iter().any(|key| used.contains(&key.hash)) {
                    *outcome = Err(retry_later_error());
                }
            }
        }
    }

    /// Saves one message in its own commit, and appends it to the log.
    pub(super) async fn post_message(&mut self, message: Message) -> Result<(), StanzaError> {
        let drafts = self.is_saved(&message.stanza).then(|| self.draft(&message));
        let id = self.save(drafts.into_iter().collect()).await?.pop();
        self.append(message, id);
        Ok(())
    }

    /// Returns the stored form of a message, with its sender's current affiliation and role.
    pub(super) fn draft(&self, message: &Message) -> NewMessage {
        let (affiliation, role) = match self.occupant_of(&message.sender) {
            Some(sender) => (sender.affiliation, sender.role),
            None => match self.affiliation_of(&message.sender.bare()) {
                // MUC Light has no roles. MongooseIM derives them from the affiliation.
                member if member >= Affiliation::Member && self.is_light => {
                    (member, member.default_role(false))
                }
                other => (other, Role::None),
            },
        };
        message.to_draft(self.number(), affiliation, role)
    }

    pub(super) async fn save(
        &mut self,
        drafts: Vec<NewMessage>,
    ) -> Result<Vec<MessageId>, StanzaError> {
        let saved = self.save_with_keys(drafts, Vec::new()).await;
        saved.map_err(|error| self.handle_store_error(error))
    }

    async fn save_with_keys(
        &mut self,
        drafts: Vec<NewMessage>,
        keys: Vec<NewKey>,
    ) -> Result<Vec<MessageId>, StoreError> {
        let Some(fence) = self.fence.filter(|_| !drafts.is_empty()) else {
            return Ok(Vec::new());
        };
        let contents: Vec<_> = drafts
            .iter()
            .map(|it| (it.time, it.stanza.clone()))
            .collect();
        self.router.deferred_writes().release();
        let saving = self
            .router
            .store()
            .save_if(drafts, keys, SaveCondition::Fenced(fence));
        let saved = saving.await.map(Option::unwrap_or_default);
        match &saved {
            Ok(ids) => {
                (self.rooms.pages).append(fence.room, &mut self.archive_version, ids, &contents)
            }
            Err(_) => self.archive_version = ArchiveVersion::new(&self.router),
        }
        saved
    }

    /// Checks that the sender may speak, and returns the message as the room broadcasts it.
    pub(super) fn accept(&self, actor: &Actor, request: &Request) -> Result<Message, StanzaError> {
        let (Action::Stanza(stanza) | Action::Command(stanza)) = &request.action else {
            return Err(StanzaError::bad_request());
        };
        self.check_exists(actor)?;
        if actor.is_operator
            && let Some(author) = Author::requested_by(stanza, &self.jid)
        {
            return Ok(new_message(
                author.sign(self.without_forged(stanza)),
                request,
            ));
        }
        let stanza = self.without_forged(stanza);
        let stanza = match &actor.occupant {
            _ if self.is_light => stanza.with_from(self.light_address(actor)?),
            None if actor.is_operator => stanza.with_from(self.jid.jid()),
            _ if actor.role == Role::Visitor => {
                return Err(StanzaError::forbidden()
                    .with_text("visitors must be granted voice before they can send messages"));
            }
            _ => actor.require_occupant().map(|own| {
                stanza
                    .with_from(own.address.clone())
                    .with_child(&own.id_element())
            })?,
        };
        self.check_may_post(actor, &stanza)?;
        Ok(new_message(stanza, request))
    }

    /// Returns a copy without `to`, and without the elements that only the room may add (XEP-0359
    /// section 5, XEP-0421 section 4).
    pub(super) fn without_forged(&self, stanza: &Stanza) -> Stanza {
        let is_room =
            |jid: &str| Jid::parse(jid).is_ok_and(|jid| jid.domain() == self.jid.domain());
        let is_forged = |child: &ChildRef| match (child.ns, child.name) {
            (ns::MUC_USER | ns::OCCUPANT_ID | log::STORED | MODERATION_0, _) => true,
            (FASTENING, _) => child.element().find("moderated", MODERATION_0).is_some(),
            (ns::STANZA_ID, "stanza-id") => child.element().attribute("by").is_some_and(is_room),
            (ns::DELAY, _) => child.element().attribute("from").is_none_or(is_room),
            (other, _) => other.starts_with(crate::muc::light_service::LIGHT),
        };
        let mut kept = Stanza {
            to: None,
            ..stanza.clone()
        };
        kept.payload.retain(|child| !is_forged(child));
        if self.is_archive_enforced {
            enforce_archiving(&mut kept);
        }
        kept
    }

    pub(super) fn is_saved(&self, stanza: &Stanza) -> bool {
        self.is_archived() && is_worth_archiving(stanza)
    }

    /// Assigns a message its position in the log, and sends it to the replicas.
    pub(super) fn append(&mut self, mut message: Message, saved: Option<MessageId>) {
        self.router.metrics().rooms.messages.add(1);
        let is_transient = |child: ChildRef| {
            matches!(
                child.ns,
                ns::CHAT_STATES | ns::HINTS | ns::OCCUPANT_ID | ns::STANZA_ID
            ) || child.name == "thread"
        };
        if saved.is_none() && message.stanza.payload.children().all(is_transient) {
            return self.publish(Entry::Notice(Audience::All, Box::new(message.stanza)));
        }
        let last = self.log.newest();
        message.mark = saved.map_or(
            Mark {
                unsaved: (last.unsaved + 1).max(self.router.now() * 1_000),
                ..last
            },
            Mark::of,
        );
        // Without an archive, reactions and retractions still need an ID to refer to. With an
        // archive, every stanza ID must be found in it.
        if saved.is_some() || !self.is_archived() {
            message.stanza = self.router.with_stanza_id(
                &message.stanza,
                &self.jid,
                self.number(),
                message.mark.id(),
            );
        }
        if saved.is_some() {
            self.recent.record(&message);
        }
        let message = Arc::new(message);
        self.add_to_history(&message);
        self.notify_absent_members(&message);
        self.note_unconfirmed_message();
        self.log.push(message.clone());
        self.publish(Entry::Message(message));
    }

    pub(super) fn add_to_history(&mut self, message: &Arc<Message>) {
        let stanza = &message.stanza;
        let is_visible = reference::has_content(stanza) || is_retraction(stanza);
        // In a room with an archive, an unsaved message has no ID by which it could be moderated.
        let is_kept =
            !forbids_storing(stanza) && (message.mark.unsaved == 0 || !self.is_archived());
        if let Some(history) = self.history.as_mut().filter(|_| is_visible && is_kept) {
            history.push(message.clone());
            history.keep_last(self.record.config.history);
        }
    }

    pub(super) async fn change_subject(
        &mut self,
        actor: &Actor,
        stanza: &Stanza,
        request: &Request,
    ) -> Result<(), StanzaError> {
        let live = self.accept(actor, request)?.stanza;
        if !actor.is_moderator() && !self.record.config.participants_change_subject {
            return Err(
                StanzaError::forbidden().with_text("only moderators may change the subject")
            );
        }
        check_length(
            "a subject",
            stanza
                .payload
                .text_of("subject", ns::CLIENT)
                .unwrap_or_default(),
            TEXT_BYTES,
        )?;
        let mut kept = Stanza {
            id: None,
            ..live.clone()
        };
        kept.payload
            .retain(|child| matches!(child.name, "subject" | "occupant-id"));
        let kept = kept.with_child(&log::delay(&self.jid, request.time));
        self.change_record(|record| record.subject = Some(kept))
            .await?;
        self.publish(Entry::Notice(Audience::All, Box::new(live)));
        self.publish_state();
        self.unlock().await;
        Ok(())
    }
}

/// Returns a message that has no mark yet.
pub fn new_message(stanza: Stanza, request: &Request) -> Message {
    Message {
        mark: Mark::default(),
        request: request.id,
        sender: request.from.jid.clone(),
        time: request.time,
        stanza,
    }
}
