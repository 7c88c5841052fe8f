//! Compares the server with the model. Every name tries its credentials, writes to every account
//! and room, and reads every archive. Each text is unique, so it is recognized wherever it appears.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use meerkat_tests::xml::Node;
use serde_json::json;

use crate::access::actions::preauth;
use crate::access::cast::{Device, Name, PEDDLER, Room};
use crate::access::events::Event;
use crate::access::model::{Note, Place, Verdict};
use crate::access::stream::{Outcome, Stream, descendants};
use crate::access::world::{World, agree};

/// The indexes of notes.
type Seen = BTreeSet<usize>;

const NOTE_PREFIX: &str = "note-";
/// The number of times that the server may settle before a required notification counts as lost.
/// After a room has moved, its replica on another node can take a minute to attach again.
const NOTIFICATION_ROUNDS: usize = 450;

impl World {
    /// Learns what became of rooms without an owner. The model allows several outcomes.
    pub async fn observe_succession(&mut self, node: usize) -> Outcome {
        for room in [Room::Hall, Room::Crypt] {
            let owners = self.model.owners(room);
            if !self.model.has_room(room) || owners.iter().any(|owner| self.model.exists(*owner)) {
                continue;
            }
            let arguments = json!({"room": room.jid(), "affiliation": "owner"});
            let owners = self
                .command(node, "muc/listRoomAffiliations", arguments)
                .await;
            let heirs = owners.map(|owners| {
                let items = owners.as_array().cloned().unwrap_or_default();
                let is_listed = |name: &Name| items.iter().any(|item| item["jid"] == name.jid());
                Name::ALL.into_iter().filter(is_listed).collect::<Vec<_>>()
            });
            let is_rightful = self.model.record_succession(room, heirs.clone());
            agree(Verdict::No, !is_rightful, || {
                format!("{heirs:?} own {room:?}, but had no affiliation")
            })?;
        }
        Ok(())
    }

    /// Lets the steward write to every account, and the peddler too, through `node`.
    pub async fn write_to_accounts(&mut self, node: usize) {
        for name in Name::ALL {
            if self.model.exists(name) {
                self.write_as_steward(Place::Chat(name)).await;
                self.write_as_peddler(name, node);
            }
        }
    }

    fn write_as_peddler(&mut self, to: Name, node: usize) {
        let (to, text) = (to.jid(), self.record(self.model.peddle(to)));
        let stanza = format!(
            "<message xmlns='jabber:client' type='chat' from='{PEDDLER}/cart' to='{to}' \
             id='{text}'><body>{text}</body></message>"
        );
        self.receive_from_remote(node, &stanza);
    }

    async fn write_as_steward(&mut self, place: Place) {
        let stanza = self.compose(None, None, place);
        self.steward.send(&stanza).await;
    }

    /// Checks which sessions an event has ended, and the queued notes that it has released. The
    /// notes from `first_note` on were written after the event.
    pub async fn observe_aftermath(&mut self, first_note: usize) -> Outcome {
        let has_resumed =
            matches!(self.steps.last(), Some(step) if matches!(step.event, Event::Resume(_)));
        for device in self.sessions.keys().copied().collect::<Vec<_>>() {
            let seen = notes_in(&self.session(device).drain().await?);
            let is_connected = self.model.is_connected(device);
            let is_open = !self.session(device).is_closed;
            agree(is_connected.into(), is_open, || {
                format!("the session of {device:?} continues")
            })?;
            self.check(
                &seen,
                0..0,
                &format!("{device:?} later receives"),
                |index| {
                    let note = &self.notes[index];
                    let was_queued = self
                        .model
                        .may_arrive_late(note, device.name(), Some(device))
                        || (has_resumed && self.model.may_catch_up(note, device.name()));
                    // A session's own queue may have had the note before the block.
                    let is_withheld = !has_resumed && self.model.is_withheld(note, device.name());
                    (was_queued && !is_withheld && (is_connected || index < first_note)).into()
                },
            )?;
            if !is_connected {
                self.disconnect(device);
            }
        }
        for (device, seen) in self.notifications().await? {
            let claim = format!("{device:?} is later notified of");
            self.check(&seen, 0..0, &claim, |index| {
                let note = &self.notes[index];
                let was_queued = self.model.may_arrive_late(note, device.name(), None);
                self.model.notification(note, device).max(was_queued.into())
            })?;
        }
        Ok(())
    }

    pub async fn observe(&mut self) -> Outcome {
        let mut visits = BTreeMap::new();
        for (index, name) in Name::ALL.into_iter().enumerate() {
            let node = (self.steps.len() + index) % self.nodes();
            Box::pin(self.observe_credentials(name, node)).await?;
            if self.model.may_log_in(name) {
                visits.insert(name, self.visit(node, name).await?);
            }
        }
        let first_note = self.notes.len();
        self.write_to_accounts(self.steps.len() % self.nodes())
            .await;
        self.observe_delivery(&mut visits, first_note).await?;
        self.write_as_steward(Place::Room(Room::Coven)).await;
        self.observe_delivery(&mut visits, self.notes.len() - 1)
            .await?;
        let is_served = |room: &Room| self.model.serves(room.domain());
        let rooms: Vec<Room> = Room::ALL.into_iter().filter(is_served).collect();
        for room in &rooms {
            self.observe_writing(&mut visits, &[Place::Room(*room)])
                .await?;
        }
        let names = Name::ALL
            .into_iter()
            .filter(|name| self.model.serves(name.domain()));
        let places: Vec<Place> = names.map(Place::Chat).chain([Place::Status]).collect();
        self.observe_writing(&mut visits, &places).await?;
        let written = first_note..self.notes.len();
        for (name, mut visit) in visits {
            self.observe_account(name, &mut visit, written.clone())
                .await?;
            for room in &rooms {
                self.observe_archive(name, &mut visit, *room, written.clone())
                    .await?;
            }
            visit.close().await?;
        }
        self.settle().await;
        Box::pin(self.observe_aftermath(self.notes.len())).await
    }

    /// Tries the name's invitation, reset link, TURN credentials, former password and token. If the
    /// account may not log in, it also tries the latest password.
    async fn observe_credentials(&self, name: Name, node: usize) -> Outcome {
        let user = name.local();
        let mut stream = self.connect(node, name, "check").await?;
        agree(
            self.model.serves(name.domain()).into(),
            !stream.is_closed,
            || format!("node {node} serves {}", name.domain()),
        )?;
        if let Some(verdict) = self.model.invitation(name) {
            let token = &self.invitations[&name].0;
            let is_accepted = stream.set(name.domain(), &preauth(token)).await?;
            agree(verdict, is_accepted, || {
                format!("the invitation of {name:?} works")
            })?;
        }
        if let Some(verdict) = self.model.reset_link(name) {
            let mut stream = self.connect(node, name, "forgetful").await?;
            let presented = preauth(&self.reset_links[&name]);
            let is_accepted = stream.set(name.domain(), &presented).await?;
            agree(verdict, is_accepted, || {
                format!("the reset link of {name:?} works")
            })?;
        }
        if let Some(verdict) = self.model.turn(name) {
            let is_relayed = self.relays_for(node, &self.turn_usernames[&name]).await?;
            agree(verdict, is_relayed, || {
                format!("the TURN credentials of {name:?} work")
            })?;
        }
        let valid = usize::from(self.model.may_log_in(name));
        let passwords = self.passwords.get(&name).cloned().unwrap_or_default();
        if let Some(password) = passwords.iter().rev().nth(valid) {
            let is_accepted = stream.try_password(&user, password).await?;
            agree(Verdict::No, is_accepted, || {
                format!("{name:?} logs in with {password}")
            })?;
        }
        if let Some(verdict) = self.model.token(name) {
            let token = self.credential(name, true);
            let success = stream.authenticate_phone(&user, token, false).await?;
            agree(verdict, success.is_some(), || {
                format!("the token of {name:?} works")
            })?;
        }
        Ok(())
    }

    /// Lets everyone write to the places.
    async fn observe_writing(
        &mut self,
        visits: &mut BTreeMap<Name, Stream>,
        places: &[Place],
    ) -> Outcome {
        let first_note = self.notes.len();
        for (name, visit) in visits.iter_mut() {
            for place in places.iter().filter(|place| **place != Place::Chat(*name)) {
                let device = match place {
                    Place::Room(room) => self.device_for(*name, *room),
                    _ => None,
                };
                let stanza = self.compose(Some(*name), device, *place);
                match device {
                    Some(device) => self.session(device).send(&stanza).await,
                    None => visit.send(&stanza).await,
                }
            }
        }
        self.observe_delivery(visits, first_note).await
    }

    /// Checks each session and push registration for the notes from `first_note` on.
    async fn observe_delivery(
        &mut self,
        visits: &mut BTreeMap<Name, Stream>,
        first_note: usize,
    ) -> Outcome {
        let written = first_note..self.notes.len();
        self.settle().await;
        let mut notified = self.notifications().await?;
        // Later messages share a second notification, which waits for the answer to the first.
        let mut has_follower = !notified.is_empty();
        for _ in 0..NOTIFICATION_ROUNDS {
            let is_due = |device: Device| {
                let verdict = |index: usize| self.model.notification(&self.notes[index], device);
                self.model.gets_push(device)
                    && !notified.contains_key(&device)
                    && written.clone().any(|index| verdict(index) == Verdict::Yes)
            };
            if !std::mem::take(&mut has_follower) && !Device::all().any(is_due) {
                break;
            }
            self.settle().await;
            for (device, seen) in self.notifications().await? {
                notified.entry(device).or_default().extend(seen);
            }
        }
        for device in Device::all() {
            if self.model.is_connected(device) {
                let seen = notes_in(&self.session(device).drain().await?);
                self.check(
                    &seen,
                    written.clone(),
                    &format!("{device:?} receives"),
                    |index| {
                        let delivery = self.model.delivery(&self.notes[index], device);
                        delivery.min(written.contains(&index).into())
                    },
                )?;
            }
            if self.model.gets_push(device) {
                self.check_push(device, notified.get(&device), written.clone())?;
            }
        }
        for (name, visit) in visits {
            let seen = notes_in(&visit.drain().await?);
            self.check(
                &seen,
                0..0,
                &format!("a new session of {name:?} receives"),
                |index| {
                    self.model
                        .may_arrive_late(&self.notes[index], *name, None)
                        .into()
                },
            )?;
        }
        Ok(())
    }

    fn check_push(&self, device: Device, seen: Option<&Seen>, written: Range<usize>) -> Outcome {
        let verdict = |index: usize| self.model.notification(&self.notes[index], device);
        if let Some(seen) = seen {
            self.check(seen, 0..0, &format!("{device:?} is notified of"), verdict)?;
        }
        let strongest = written.clone().map(verdict).max().unwrap_or_default();
        agree(strongest, seen.is_some(), || {
            let notes: Vec<String> = self.notes[written].iter().map(Note::to_string).collect();
            format!(
                "{device:?} is notified after the notes {}",
                notes.join(", ")
            )
        })
    }

    /// Answers the push service's requests, and returns the devices with the notes in them.
    pub async fn notifications(&mut self) -> Outcome<BTreeMap<Device, Seen>> {
        let mut notified: BTreeMap<Device, Seen> = BTreeMap::new();
        for stanza in self.steward.drain().await? {
            let elements = descendants(&stanza);
            let Some(publish) = elements.iter().find(|node| node.name == "publish") else {
                continue;
            };
            let device = Device::all().find(|it| publish.attribute("node") == Some(&it.label()));
            let device = device.ok_or_else(|| format!("no device has requested {stanza}"))?;
            agree(self.model.gets_push(device).into(), true, || {
                format!("the push registration of {device:?} works")
            })?;
            self.steward.confirm(&stanza).await;
            notified
                .entry(device)
                .or_default()
                .extend(notes_in(&[stanza]));
        }
        Ok(notified)
    }

    /// Reads the account's archive and its inbox.
    async fn observe_account(
        &self,
        name: Name,
        visit: &mut Stream,
        written: Range<usize>,
    ) -> Outcome {
        // The page has this step's chats in both directions, and an older message.
        let query = last_page(2 * Name::ALL.len() + 1);
        let seen = results(visit, "set", &name.jid(), &query).await?;
        let seen = seen.ok_or_else(|| format!("{name:?} cannot read the own archive"))?;
        self.check(
            &seen,
            written.clone(),
            &format!("the archive of {name:?} has"),
            |index| self.model.in_own_archive(&self.notes[index], name),
        )?;

        let query = "<inbox xmlns='urn:xmpp:inbox:1'/>";
        let seen = results(visit, "get", &name.jid(), query).await?;
        let seen = seen.ok_or_else(|| format!("{name:?} cannot read the inbox"))?;
        let verdict = |index: usize| self.model.in_inbox(&self.notes[index], name);
        self.check(
            &seen,
            0..0,
            &format!("the inbox of {name:?} shows"),
            verdict,
        )?;
        // Writers race, so any note of this step may be the last of its conversation.
        let conversation = |index: &usize| self.notes[*index].conversation(name);
        let recent: Vec<Place> = seen.range(written.clone()).map(conversation).collect();
        for index in written.filter(|index| verdict(*index) == Verdict::Yes) {
            let place = conversation(&index);
            agree(Verdict::Yes, recent.contains(&place), || {
                format!("the inbox of {name:?} lists {place:?}")
            })?;
        }
        Ok(())
    }

    async fn observe_archive(
        &mut self,
        name: Name,
        visit: &mut Stream,
        room: Room,
        written: Range<usize>,
    ) -> Outcome {
        let device = self.device_for(name, room);
        let stream = match device {
            Some(device) => self.session(device),
            None => visit,
        };
        let seen = results(stream, "set", &room.jid(), &last_page(Name::ALL.len() + 1)).await?;
        agree(
            self.model.may_read(name, device, room),
            seen.is_some(),
            || format!("{name:?} reads the archive of {room:?}"),
        )?;
        let Some(seen) = seen else { return Ok(()) };
        self.check(
            &seen,
            written,
            &format!("{room:?} shows {name:?}"),
            |index| self.model.in_room_archive(&self.notes[index], name, room),
        )
    }

    /// Returns a connected device, if possible one that is in the room.
    fn device_for(&self, name: Name, room: Room) -> Option<Device> {
        let connected = name
            .devices()
            .into_iter()
            .filter(|it| self.model.is_connected(*it));
        connected.max_by_key(|device| self.model.is_occupant(*device, room))
    }

    /// Records a new note, and returns its stanza.
    fn compose(&mut self, author: Option<Name>, device: Option<Device>, place: Place) -> String {
        let text = self.record(self.model.write(author, device, place));
        let (type_, to) = match place {
            Place::Chat(name) => ("chat", name.jid()),
            Place::Room(room) => ("groupchat", room.jid()),
            // A negative priority leaves the messages to the devices.
            Place::Status => {
                return format!(
                    "<presence><priority>-1</priority><status>{text}</status></presence>"
                );
            }
        };
        format!("<message type='{type_}' to='{to}' id='{text}'><body>{text}</body></message>")
    }

    /// Returns the note's text.
    fn record(&mut self, note: Note) -> String {
        self.notes.push(note);
        format!("{NOTE_PREFIX}{}", self.notes.len() - 1)
    }

    /// Checks that no note in `seen` is forbidden, and that no required note in `due` is missing.
    fn check(
        &self,
        seen: &Seen,
        due: Range<usize>,
        claim: &str,
        verdict: impl Fn(usize) -> Verdict,
    ) -> Outcome {
        seen.iter().copied().chain(due).try_for_each(|index| {
            agree(verdict(index), seen.contains(&index), || {
                format!("{claim} {NOTE_PREFIX}{index} {}", self.notes[index])
            })
        })
    }
}

fn last_page(size: usize) -> String {
    format!(
        "<query xmlns='urn:xmpp:mam:2'>\
         <set xmlns='http://jabber.org/protocol/rsm'><max>{size}</max><before/></set></query>"
    )
}

/// Returns the notes that a query yields, or `None` if it is refused.
async fn results(stream: &mut Stream, type_: &str, to: &str, query: &str) -> Outcome<Option<Seen>> {
    let is_answered = stream.request(type_, to, query).await?.is_some();
    let is_result = |stanza: &mut Node| stanza.find("result", "urn:xmpp:mam:2").is_some();
    let results: Vec<Node> = stream.unread.extract_if(.., is_result).collect();
    Ok((is_answered || !results.is_empty()).then(|| notes_in(&results)))
}

/// An error may return a note to its author, which does not count.
fn notes_in(stanzas: &[Node]) -> Seen {
    let delivered = stanzas
        .iter()
        .filter(|it| it.attribute("type") != Some("error"));
    delivered
        .flat_map(descendants)
        .filter_map(|node| node.text().strip_prefix(NOTE_PREFIX)?.parse().ok())
        .collect()
}
