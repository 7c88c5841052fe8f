//! Creates the contacts, rooms, PEP nodes and history that an account lacks.
//!
//! The sessions send no initial presence, which spares the server all broadcasts.

use std::time::{Duration, Instant};

use tokio::time::sleep;

use super::app::{Answer, App};
use super::population::{CONTACTS, ROOMS_PER_PHONE};
use super::stanzas::{
    self, ACCOUNT_PAGE, AVATAR_DATA, AVATAR_METADATA, BOOKMARKS, Conversation, DEVICES, Fields,
    MUC, OMEMO, OPEN, POSITIONS, PRIVATE, PUBSUB, ROOM_PAGE, form, iq, publish,
};
use crate::error::Result;
use crate::xmpp::scan;

/// MongooseIM writes a message to its archive up to two seconds after it has acknowledged it.
const ARCHIVE_TIMEOUT: Duration = Duration::from_secs(5);
const ARCHIVE_POLL_INTERVAL: Duration = Duration::from_millis(250);

/// Only the fields that a server offers are submitted. The name for archiving differs by server.
const ROOM_CONFIGURATION: Fields = &[
    ("muc#roomconfig_persistentroom", "1"),
    ("muc#roomconfig_membersonly", "1"),
    ("muc#roomconfig_publicroom", "0"),
    ("muc#roomconfig_whois", "anyone"),
    ("muc#roomconfig_enablearchiving", "1"),
    ("mam", "1"),
];

/// All phones complete a stage before any begins the next.
#[derive(Clone, Copy)]
pub enum Stage {
    /// Publishes the PEP items, and creates the room that the account owns.
    Create,
    /// Determines whether contacts or history are missing.
    Inspect,
    /// Requests presence subscriptions.
    Subscribe,
    /// Approves the requests, and sends the history.
    Approve,
}

/// The result of [`Stage::Inspect`].
#[derive(Default)]
pub struct Missing {
    pub contacts: bool,
    pub history: bool,
}

impl App {
    pub async fn set_up(&mut self, stage: Stage, missing: &mut Missing) -> Result<()> {
        let (population, phone) = (self.shared.population, self.phone);
        match stage {
            Stage::Create => {
                self.publish_profile().await?;
                for room in population.rooms(phone) {
                    if population.members(room).next() == Some(phone) {
                        self.create_room(room).await?;
                    }
                }
            }
            Stage::Inspect => {
                let roster = self.request("roster", stanzas::roster()).await?;
                missing.contacts = roster.mutual_contacts() < population.contacts(phone).count();
                missing.history = if missing.history {
                    !self.wait_for_archive(None, ACCOUNT_PAGE).await?
                } else {
                    self.shared.history && self.archived(None).await? < ACCOUNT_PAGE
                };
            }
            Stage::Subscribe if missing.contacts => self.send_to_contacts("subscribe").await?,
            Stage::Subscribe => {}
            Stage::Approve => {
                if missing.contacts {
                    self.send_to_contacts("subscribed").await?;
                }
                if missing.history {
                    // The other contacts send the other half of the page.
                    for contact in population.contacts(phone).take(CONTACTS / 2) {
                        self.send_history(&Conversation::Chat(self.shared.jid(contact)));
                    }
                    self.settle().await?;
                }
            }
        }
        self.shrink();
        Ok(())
    }

    async fn publish_profile(&mut self) -> Result<()> {
        // The bookmarks are published last, so they imply the rest.
        let request = stanzas::items("bookmarks", BOOKMARKS);
        if self.try_requests("bookmarks", [request]).await?[0].bookmarks() >= ROOMS_PER_PHONE {
            return Ok(());
        }
        let bundle = format!("{OMEMO}.bundles:{}", stanzas::device(self.phone));
        let (data, metadata) = stanzas::avatar_items(self.phone);
        let requests = [
            publish("devices", DEVICES, &stanzas::devices_item(self.phone), OPEN),
            publish("bundle", &bundle, &stanzas::bundle_item(), OPEN),
            publish("avatar", AVATAR_DATA, &data, OPEN),
            publish("metadata", AVATAR_METADATA, &metadata, OPEN),
        ];
        self.requests("publish", requests).await?;

        let positions = self.shared.rooms_of(self.phone).map(|room| {
            let item = stanzas::position_item(&room, &room, "0");
            publish(&room, POSITIONS, &item, PRIVATE)
        });
        let answers = self.try_requests("read positions", positions).await?;
        let rejected = answers.iter().filter(|answer| answer.is_error()).count();
        self.shared.ledger().tally.rejected_positions += rejected as u64;
        self.publish_bookmarks().await
    }

    async fn publish_bookmarks(&mut self) -> Result<()> {
        let rooms = self.shared.rooms_of(self.phone);
        let nick = self.shared.nick(self.phone);
        let bookmarks = |options| {
            rooms.each_ref().map(|room| {
                publish(
                    room,
                    BOOKMARKS,
                    &stanzas::bookmark_item(room, &nick),
                    options,
                )
            })
        };
        let answers = self.try_requests("bookmarks", bookmarks(PRIVATE)).await?;
        if answers.iter().any(Answer::is_error) {
            // ejabberd accepts some of the options only as a node's configuration.
            let create = format!(
                "<pubsub xmlns='{PUBSUB}'><create node='{BOOKMARKS}'/>\
                 <configure>{}</configure></pubsub>",
                form(&format!("{PUBSUB}#node_config"), PRIVATE)
            );
            self.try_requests("bookmarks", [iq("set", "create", None, &create)])
                .await?;
            self.requests("bookmarks", bookmarks(&[])).await?;
        }
        Ok(())
    }

    async fn create_room(&mut self, number: usize) -> Result<()> {
        let room = self.shared.room(number);
        self.join(std::slice::from_ref(&room)).await?;
        let to = Some(room.as_str());
        let owner = format!("{MUC}#owner");
        let offered = self
            .request("room form", stanzas::query("form", to, &owner))
            .await?;
        let mut fields = ROOM_CONFIGURATION.to_vec();
        fields.retain(|(name, _)| {
            scan::elements(&offered.stanza, "field")
                .any(|field| scan::attribute(field, "var") == Some(name.as_bytes()))
        });
        let form = form(&format!("{MUC}#roomconfig"), &fields);
        let payload = format!("<query xmlns='{owner}'>{form}</query>");
        self.request("room configuration", iq("set", "configure", to, &payload))
            .await?;

        // Prosody accepts only one item per request.
        let grant = |member| {
            let jid = self.shared.jid(member);
            let item = format!("<item affiliation='member' jid='{jid}'/>");
            iq(
                "set",
                &jid,
                to,
                &format!("<query xmlns='{MUC}#admin'>{item}</query>"),
            )
        };
        let grants: Vec<_> = self
            .shared
            .population
            .members(number)
            .skip(1)
            .map(grant)
            .collect();
        self.requests("room membership", grants).await?;

        if self.shared.history {
            for _ in self.archived(to).await?..ROOM_PAGE {
                self.send_history(&Conversation::Group(room.clone()));
            }
            // The first app start reports a page that stays incomplete.
            self.wait_for_archive(to, ROOM_PAGE).await?;
        }
        self.settle().await
    }

    /// Returns whether the archive has this many messages before the timeout.
    async fn wait_for_archive(&mut self, room: Option<&str>, messages: usize) -> Result<bool> {
        let deadline = Instant::now() + ARCHIVE_TIMEOUT;
        while self.archived(room).await? < messages {
            if Instant::now() > deadline {
                return Ok(false);
            }
            sleep(ARCHIVE_POLL_INTERVAL).await;
        }
        Ok(true)
    }

    async fn archived(&mut self, room: Option<&str>) -> Result<usize> {
        let page = self.request("archive", stanzas::last_page(room)).await?;
        Ok(page.archived)
    }

    fn send_history(&mut self, conversation: &Conversation) {
        let id = format!("{:032x}", rand::random::<u128>());
        self.send(conversation.encrypted(&id, self.phone));
    }

    async fn send_to_contacts(&mut self, kind: &str) -> Result<()> {
        for contact in self.shared.population.contacts(self.phone) {
            let to = self.shared.jid(contact);
            self.send(format!("<presence to='{to}' type='{kind}'/>"));
        }
        // Any response proves that the presences were processed (RFC 6120, section 10.1).
        let ping = iq("get", "ping", None, "<ping xmlns='urn:xmpp:ping'/>");
        self.try_requests("subscriptions", [ping]).await.map(drop)
    }
}
