//! A room on its owner node: one task that processes requests sequentially.
//!
//! This file defines the room's state and dispatches requests. `task.rs` runs the task,
//! `replicas.rs` tracks the replicas, `targets.rs` selects their nodes, and `stored.rs` claims the
//! room and writes to the store, with the events of `events.rs`. Each other file implements a part
//! of the protocol. Section numbers refer to XEP-0045 unless stated otherwise.

mod access;
mod admin;
mod approval;
mod avatar;
mod configure;
mod corrections;
mod disco;
mod duplicates;
mod events;
mod hats;
mod invite;
mod join;
mod light;
mod light_fields;
mod limited;
mod manage;
mod markers;
mod mentions;
mod message;
mod moderate;
mod presence;
mod private;
mod register;
mod removal;
mod replicas;
mod reserved;
mod restrictions;
mod retract;
mod review;
mod server_admins;
mod stored;
mod targets;
mod task;
mod versions;
mod voice;

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use ahash::{HashMap, HashSet};
use cluster::{Boot, NodeId};
use meerkat_base::rate_limit::window::RateLimit;
use meerkat_base::time::Millis;
use meerkat_config::Config;
use meerkat_router::Router;
use meerkat_services::archive::{ArchiveVersion, ReadStart};
use meerkat_services::conversation::reference::FASTENING;
use meerkat_storage::{AccountNumber, Fence};
use meerkat_telemetry::limit::LimitKind;
use smallvec::SmallVec;
use tokio::time::Instant;
use xmpp_core::{BareJid, Condition, Element, Jid, Kind, Stanza, StanzaError, Type, forms, ns};

use super::affiliation::{Affiliation, Role};
use super::config::{TEXT_BYTES, check_length};
use super::link::Token;
use super::log::{Log, Mark};
use super::maintenance::is_purge;
use super::management::RoomOperation;
use super::occupant::{Occupant, PresenceDetails};
use super::outage::Outage;
use super::record::{Member, RoomRecord};
use super::wire::{Action, Outcome, Position, Reply, Request};
use super::{RoomInbox, Rooms, nick, temporary_error};
pub use avatar::{photo_hashes, vcard_item};
use duplicates::RecentMessagesBySender;
use invite::SentInvitation;
use replicas::AttachedReplica;
pub use stored::Claims;
use targets::UnconfirmedMessages;
pub use task::spawn;

struct Room {
    rooms: Arc<Rooms>,
    router: Arc<Router>,
    jid: BareJid,
    is_light: bool,
    inbox: Arc<RoomInbox>,
    tenure: Tenure,
    /// This node's boot when the task started. If it has changed, another node may have owned the
    /// room in the meantime.
    boot: Option<Boot>,
    /// The value of [`Rooms::reloads`] when the task started.
    reloads: u64,
    /// The value of [`Rooms::reviews`] when the occupants were last reviewed.
    reviews: u64,
    /// `None` if the room does not exist in the store.
    fence: Option<Fence>,
    record: RoomRecord,
    /// `modules.mam.enforce` applies, and overrides the room's settings.
    is_archive_enforced: bool,
    archive_version: ArchiveVersion,
    members: BTreeMap<BareJid, Member>,
    /// No ban in `members` ends before this time.
    next_ban_end: Option<Millis>,
    /// The MUC Light members that this task has added, each with the position before the
    /// announcement. No follower of theirs catches up from an earlier one.
    added_after: BTreeMap<BareJid, Mark>,
    /// The accounts that have reserved nicks, by `nick::key`.
    reserved: HashMap<String, BareJid>,
    /// The occupants, by `nick::key`.
    occupants: HashMap<String, Arc<Occupant>>,
    /// The key in `occupants` for each session's real JID.
    occupant_sessions: HashMap<Jid, String>,
    log: Log,
    /// The discussion history sent on join. `None` if not loaded yet.
    history: Option<Log>,
    /// When the history was last compared with the archive.
    history_checked: ReadStart,
    /// The archived messages that a retry is compared with.
    recent: RecentMessagesBySender,
    replicas: Vec<AttachedReplica>,
    /// Nodes that were requested to attach and have not done so, each with the starting position
    /// for its new followers.
    awaited_nodes: Vec<(NodeId, Option<Position>)>,
    /// The awaited nodes whose link did not accept the attach request, with its `is_needed`.
    unsent_attach_requests: Vec<(NodeId, bool)>,
    /// `None` unless this is a MUC Light room in a cluster that has just published a message.
    unconfirmed: Option<Box<UnconfirmedMessages>>,
    requests: VecDeque<(Origin, Box<Request>)>,
    /// The account whose request is being processed, for the events that it causes.
    requester: Option<BareJid>,
    /// The origins of the requests that are being processed, until they are answered.
    deciding: SmallVec<Origin, 1>,
    /// Remote occupants whose item in the store is out of date.
    changed_remote_occupants: HashSet<Jid>,
    /// The newest presence of each session that has exceeded the presence rate limit.
    postponed: HashMap<Jid, Stanza>,
    /// Voice that was granted or revoked, which persists across visits (section 5.1).
    voices: HashMap<BareJid, Voice>,
    /// The sessions in the room that have joined with the current password.
    sessions_with_password: HashSet<Jid>,
    /// The number of changes to `members` that have not incremented the record's version.
    unannounced_changes: u64,
    /// Accounts that are known to share their JID with no earlier author in this room.
    sole_authors: HashSet<AccountNumber>,
    /// The nicks and JIDs of users whose registration awaits an admin's approval.
    applicants: VecDeque<(String, BareJid)>,
    /// The most recent invitations, newest first.
    invitations: VecDeque<SentInvitation>,
    /// Sessions whose empty `<photo/>` was set by the server, and therefore is not an opt-out by
    /// the client.
    cleared_avatars: HashSet<Jid>,
    presence_rate: RateLimit,
    invitation_rate: RateLimit,
    /// When a session last left the room. Meaningful only while the room is empty.
    empty_since: Instant,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Tenure {
    Unclaimed,
    Held,
    /// Another node owns the room, or the database may differ from this task's state. This task
    /// processes no further requests.
    Ended,
}

#[derive(PartialEq, Eq)]
enum Voice {
    /// Holds the occupant ID, so that the next account with the same name does not get the voice.
    Granted(String),
    Revoked,
}

/// The attachment on which a request arrived.
type Origin = (NodeId, Token);

/// The sender of a request, with its privileges.
struct Actor {
    jid: Jid,
    affiliation: Affiliation,
    role: Role,
    occupant: Option<Arc<Occupant>>,
    is_operator: bool,
}

impl Room {
    /// Processes any request other than the plain messages, which are committed in batches.
    async fn decide(&mut self, request: &Request) -> Outcome {
        let from = &request.from;
        let actor = self.actor(request);
        match &request.action {
            Action::Command(stanza) if is_purge(stanza) => self.purge(request).await?,
            Action::Command(stanza) if RoomOperation::is_in(stanza) => {
                return Box::pin(self.manage(&actor, stanza, request)).await;
            }
            Action::Stanza(stanza) | Action::Command(stanza) if self.is_light => {
                return self.handle_light_stanza(&actor, stanza, request).await;
            }
            Action::Stanza(stanza) | Action::Command(stanza) => {
                let audited = self.audited_action(&actor, stanza);
                let outcome = self.stanza(&actor, stanza, request).await;
                if let (Some(action), Some(log)) = (audited, self.router.modules().audit.get()) {
                    log.record(action, outcome.as_ref().err().map(|error| error.condition));
                }
                return outcome;
            }
            Action::Unapproved(unapproved) => {
                return Ok(Reply::NeedsApproval(unapproved.1.clone()));
            }
            Action::Resume if self.has_successor(from).await => {
                return Err(StanzaError::not_acceptable());
            }
            Action::Resume => return self.resume(from),
            Action::Create => self.create_for_operator(request).await?,
            Action::RemoveAccount => self.remove_account(from.jid.bare(), request).await?,
            Action::Drop if actor.occupant.is_some() => {
                self.remove_session(&from.jid, None, PresenceDetails::with_code(333))
            }
            Action::Shutdown => self.remove_all_occupants(PresenceDetails::with_code(332)),
            Action::Drop | Action::Load => {}
        }
        Ok(Reply::Done)
    }

    async fn stanza(&mut self, actor: &Actor, stanza: &Stanza, request: &Request) -> Outcome {
        let to = stanza.to.as_ref().ok_or_else(StanzaError::bad_request)?;
        if self.router.is_reach_limited() {
            Box::pin(self.check_outsider(actor, stanza)).await?;
        }
        match (stanza.kind, stanza.type_) {
            (_, Type::Error) => {
                self.undo_bounced_invitation(actor, stanza).await;
                self.handle_bounce(actor, stanza);
            }
            (Kind::Presence, Type::None) if actor.is_operator => {
                self.change_occupant_avatar(actor, stanza)
            }
            (Kind::Presence, Type::Unavailable) => self.leave(actor, stanza).await,
            (Kind::Presence, _)
                if to.is_bare()
                    && !stanza.payload.has("x", ns::MUC)
                    && actor.occupant.is_some() => {}
            (Kind::Presence, _) => {
                let address = nick::address(&self.jid, to.resource().unwrap_or_default())?;
                self.cleared_avatars.remove(&actor.jid);
                match (stanza.payload.get("x", ns::MUC), &actor.occupant) {
                    (_, Some(own)) if own.address != address => {
                        self.change_nick(&request.from, own, address, stanza)?
                    }
                    (Some(x), _) => self.join(&request.from, address, stanza, &x).await?,
                    (None, Some(_)) => self.update_presence(&request.from.jid, stanza),
                    (None, None) => return Ok(Reply::NotJoined),
                }
            }
            (Kind::Iq, _) if to.is_full() => return self.iq_to_occupant(actor, stanza, to).await,
            (Kind::Iq, _) => return self.iq(actor, stanza, request).await,
            (Kind::Message, _) if actor.is_operator && stanza.payload.has_ns(ns::CONFERENCE) => {
                self.note_direct_invitation(&actor.jid.bare()).await
            }
            (Kind::Message, _) => {
                self.check_exists(actor)?;
                if to.is_full() {
                    self.private_message(actor, stanza, to, request).await?
                } else {
                    self.message(actor, stanza, request).await?
                }
            }
        }
        Ok(Reply::Done)
    }

    async fn message(
        &mut self,
        actor: &Actor,
        stanza: &Stanza,
        request: &Request,
    ) -> Result<(), StanzaError> {
        let x = stanza.payload.get("x", ns::MUC_USER);
        let form = stanza.payload.get("x", ns::DATA_FORMS);
        let form = form.as_ref().map(forms::Submitted);
        match (
            x,
            form,
            form.and_then(|form| form.text("FORM_TYPE")).as_deref(),
        ) {
            _ if message::is_subject(stanza) => self.change_subject(actor, stanza, request).await,
            _ if stanza.type_ == Type::Groupchat => self.retract(actor, stanza, request).await,
            (Some(x), ..) if x.elements().next().is_some() => self.mediate(actor, stanza, &x).await,
            (_, Some(form), Some(voice::FORM_TYPE)) => self.voice(actor, form).await,
            (_, Some(form), Some(register::FORM_TYPE)) => self.approve(actor, form).await,
            _ => Err(StanzaError::bad_request()
                .with_text("a message to all occupants must have the type groupchat")),
        }
    }

    async fn iq(&mut self, actor: &Actor, stanza: &Stanza, request: &Request) -> Outcome {
        self.check_exists(actor)?;
        let query = stanza
            .payload
            .first()
            .ok_or_else(StanzaError::bad_request)?
            .element();
        let done = |()| Reply::Done;
        match (query.ns(), stanza.type_ == Type::Set) {
            (ns::DISCO_INFO, false) => self.info(actor, &query).map(Reply::Element),
            (ns::DISCO_ITEMS, false) => self.items(actor, &query).map(Reply::Element),
            (ns::MUC_ADMIN, false) => self.list(actor, &query).map(Reply::Element),
            (ns::MUC_ADMIN, true) => self.administer(actor, &query).await.map(done),
            (ns::MUC_OWNER, false) => self.config_form(actor).map(Reply::Element),
            (ns::MUC_OWNER, true) => self.configure(actor, &query).await.map(done),
            (ns::REGISTER, false) => self.registration(actor).map(Reply::Element),
            (ns::REGISTER, true) => self.register(actor, &query).await.map(done),
            (ns::VCARD, false) => self.vcard().await.map(Reply::Element),
            (ns::VCARD, true) => self.set_vcard(actor, &query).await.map(done),
            (ns::MODERATION | FASTENING, true) => self
                .moderate(actor, stanza, &query, request)
                .await
                .map(done),
            (ns::COMMANDS, true) => self.hat_command(actor, &query).await.map(Reply::Element),
            (ns::MAM | meerkat_services::archive::MAM_1, _) => self.open_archive(actor),
            (ns::PING, false) => Ok(Reply::Done),
            _ => Err(StanzaError::service_unavailable()),
        }
    }

    /// Authorizes a MAM query.
    fn open_archive(&self, actor: &Actor) -> Outcome {
        if !self.config().modules.mam.enabled {
            return Err(StanzaError::service_unavailable());
        }
        if !self.may_view_contents(actor) {
            return Err(StanzaError::forbidden()
                .with_text("only users who may enter the room may read its archive"));
        }
        let room = self.number();
        let sees_real_jids = self.record.config.non_anonymous || actor.is_moderator();
        Ok(Reply::VersionedArchive {
            room,
            sees_real_jids,
            version: self.archive_version,
        })
    }

    fn actor(&self, request: &Request) -> Actor {
        let jid = request.from.jid.clone();
        let is_operator = matches!(request.action, Action::Command(_));
        let occupant = self
            .occupant_of(&jid)
            .filter(|occupant| {
                occupant
                    .occupant_sessions()
                    .any(|occupant_session| *occupant_session == request.from)
            })
            .cloned();
        let (affiliation, role) = match &occupant {
            _ if is_operator => (Affiliation::Owner, Role::Moderator),
            // The web client may share its nick with an administrator's app.
            Some(occupant)
                if self.is_from_browser(&jid)
                    && occupant.affiliation > self.acting_affiliation(&jid) =>
            {
                let own = self.acting_affiliation(&jid);
                (own, own.default_role(self.record.config.moderated))
            }
            Some(occupant) => (occupant.affiliation, occupant.role),
            // A component can send with an administrator's JID, but has no session.
            None if request.from.session().is_none() => {
                (self.affiliation_of(&jid.bare()), Role::None)
            }
            None => (self.acting_affiliation(&jid), Role::None),
        };
        Actor {
            jid,
            affiliation,
            role,
            occupant,
            is_operator,
        }
    }

    /// Returns an account's effective affiliation. A ban (section 9.2) or a membership may apply to
    /// a whole domain.
    fn affiliation_of(&self, account: &BareJid) -> Affiliation {
        let of = |jid: &BareJid| {
            self.members
                .get(jid)
                .map(|member| member.affiliation)
                .filter(|found| *found != Affiliation::None)
        };
        let of_domain = || {
            of(&BareJid::new(None, account.domain()).ok()?)
                .filter(|found| *found <= Affiliation::Member && !self.is_light)
        };
        // A localpart that PRECIS rejects is not normalised, so a ban also covers its other
        // spellings. Such a localpart is never ASCII.
        let is_banned = || {
            !account.as_str().is_ascii()
                && self
                    .with_affiliation(Affiliation::Outcast)
                    .any(|(banned, _)| banned.is_alike(account))
        };
        of(account)
            .or_else(|| is_banned().then_some(Affiliation::Outcast))
            .or_else(of_domain)
            .unwrap_or(Affiliation::None)
    }

    fn with_affiliation(
        &self,
        affiliation: Affiliation,
    ) -> impl Iterator<Item = (&BareJid, &Member)> {
        self.members
            .iter()
            .filter(move |(_, member)| member.affiliation == affiliation)
    }

    fn occupant_of(&self, session: &Jid) -> Option<&Arc<Occupant>> {
        self.occupants.get(self.occupant_sessions.get(session)?)
    }

    fn occupant_named(&self, nick: &str) -> Result<&Arc<Occupant>, StanzaError> {
        self.occupants
            .get(&nick::key(nick))
            .ok_or_else(|| StanzaError::item_not_found().with_text("no occupant has that nick"))
    }

    fn exists(&self) -> bool {
        self.fence.is_some() && self.record.destroyed.is_none()
    }

    /// Checks that the room exists for the actor. A locked room is visible only to its owners
    /// (section 7.2.10).
    fn check_exists(&self, actor: &Actor) -> Result<(), StanzaError> {
        if self.exists()
            && (self.record.locked_until == 0 || actor.affiliation == Affiliation::Owner)
        {
            Ok(())
        } else {
            Err(StanzaError::item_not_found()
                .with_text(format!("the room {} does not exist", self.jid)))
        }
    }

    /// Fails if this node has lost contact with the quorum. Needed because the store's fencing does
    /// not cover changes that are not saved.
    fn check_quorum(&self) -> Result<(), StanzaError> {
        if self.rooms.is_partitioned() {
            Err(Outage::Quorum.error())
        } else {
            Ok(())
        }
    }

    /// Applies the rate limit to a stanza that the room sends to others on the actor's behalf.
    fn count_invitation(&mut self, actor: &Actor) -> Result<(), StanzaError> {
        let max = self.config().modules.muc.invitations_per_minute
            * if actor.affiliation >= Affiliation::Admin {
                10
            } else {
                1
            };
        if actor.is_operator || self.invitation_rate.take(actor.jid.bare_str(), max) {
            return Ok(());
        }
        self.router
            .metrics()
            .limit_reached(LimitKind::InvitationsPerMinute);
        Err(temporary_error(&format!(
            "rate limit exceeded: at most {max} invitations and requests per minute"
        )))
    }

    fn number(&self) -> AccountNumber {
        self.fence.map_or(AccountNumber(0), |fence| fence.room)
    }

    fn config(&self) -> Arc<Config> {
        self.rooms.config.load_full()
    }

    fn is_archived(&self) -> bool {
        (self.record.config.archived || self.is_archive_enforced)
            && self.router.modules().has_archives
    }

    /// Returns whether occupants are warned with status 170 (section 14.3).
    fn is_logged(&self) -> bool {
        self.record
            .config
            .logged
            .filter(|_| !self.is_archive_enforced)
            .unwrap_or_else(|| self.is_archived())
    }

    fn own_message(&self, type_: Type) -> Stanza {
        Stanza::message(type_).with_from(self.jid.jid())
    }
}

impl Actor {
    fn is_moderator(&self) -> bool {
        self.role == Role::Moderator || self.affiliation >= Affiliation::Admin
    }

    fn require_occupant(&self) -> Result<&Arc<Occupant>, StanzaError> {
        self.occupant.as_ref().ok_or_else(|| {
            StanzaError::not_acceptable().with_text("this session is not in the room")
        })
    }

    fn require(&self, min: Affiliation) -> Result<(), StanzaError> {
        let refusal = || {
            StanzaError::new(Condition::Forbidden).with_text(format!(
                "this requires at least the affiliation {}",
                min.as_str()
            ))
        };
        if self.affiliation >= min {
            Ok(())
        } else {
            Err(refusal())
        }
    }

    fn note(&self, reason: Option<String>) -> PresenceDetails {
        PresenceDetails {
            actor: self.occupant.as_ref().map(|own| own.nick().to_owned()),
            reason,
            ..PresenceDetails::default()
        }
    }
}

/// Finds a child by its local name only, because XML libraries write `xmlns=''` on children that
/// were created without a namespace.
pub fn child_named<'a>(parent: &'a Element, name: &str) -> Option<&'a Element> {
    parent
        .find(name, parent.ns())
        .or_else(|| parent.elements().find(|child| child.name() == name))
}

/// Returns the text of an element's `<reason/>` child. Fails if it is too long.
fn reason_in(parent: &Element) -> Result<Option<String>, StanzaError> {
    let reason = child_named(parent, "reason")
        .map(Element::content)
        .filter(|reason| !reason.is_empty());
    reason
        .map(|reason| check_length("a reason", reason, TEXT_BYTES))
        .transpose()
}

fn parse_jid(text: &str) -> Result<Jid, StanzaError> {
    Jid::parse(text.trim())
        .map_err(|error| StanzaError::jid_malformed().with_text(format!("invalid JID: {error}")))
}
