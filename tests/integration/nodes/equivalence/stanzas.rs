//! The random stanzas of one step, by topic.

use rand::prelude::*;
use xmpp_core::ns;

use super::device::{MOOD, caps};
use super::script::Address;

#[derive(Clone, Copy)]
pub enum Topic {
    Messages,
    Presence,
    Subscriptions,
    Queries,
    Settings,
    Blocking,
    Privacy,
    Pep,
    Pubsub,
    Rooms,
    LightRooms,
}

pub const TOPICS: [Topic; 11] = [
    Topic::Messages,
    Topic::Presence,
    Topic::Subscriptions,
    Topic::Queries,
    Topic::Settings,
    Topic::Blocking,
    Topic::Privacy,
    Topic::Pep,
    Topic::Pubsub,
    Topic::Rooms,
    Topic::LightRooms,
];

/// The prefix of every ID that the script has chosen.
pub const ID_PREFIX: &str = "step-";
const MUC: &str = "http://jabber.org/protocol/muc";
const LIGHT: &str = "urn:xmpp:muclight:0";
const OFFLINE: &str = "http://jabber.org/protocol/offline";
const PUBSUB: &str = "http://jabber.org/protocol/pubsub";

pub struct Stanzas<'a> {
    pub chance: &'a mut StdRng,
    pub device: Address,
    /// The device that the stanzas concern. It may be of the same account.
    pub peer: Address,
    pub step: usize,
}

impl Stanzas<'_> {
    /// Returns most of what clients send after the bind.
    pub fn at_login(&mut self) -> String {
        let all = [
            self.get("", ns::ROSTER),
            self.iq("get", "", &format!("<blocklist xmlns='{}'/>", ns::BLOCKING)),
            self.iq("set", "", &format!("<enable xmlns='{}'/>", ns::CARBONS)),
            self.available(""),
        ];
        let sent = all.into_iter().filter(|_| self.chance.random_bool(0.8));
        sent.collect()
    }

    pub fn on(&mut self, topic: Topic) -> String {
        match topic {
            // Pipelined messages must keep their order.
            Topic::Messages => (0..self.pick(&[1, 1, 3]))
                .map(|position| self.message(position))
                .collect(),
            Topic::Presence => self.presence(),
            Topic::Subscriptions => self.subscription(),
            Topic::Queries => self.query(),
            Topic::Settings => self.setting(),
            Topic::Blocking => self.blocking(),
            Topic::Privacy => self.privacy(),
            Topic::Pep => self.pep(),
            Topic::Pubsub => self.pubsub(),
            Topic::Rooms => self.room(),
            Topic::LightRooms => self.light_room(),
        }
    }

    fn message(&mut self, position: u32) -> String {
        let to = self.recipient();
        let type_ = match self.roll(10) {
            0..6 => "chat",
            _ => self.pick(&["normal", "normal", "headline", "groupchat", "error"]),
        };
        let word = self.roll(1000);
        let body = format!("<body>{} {word}</body>", self.step);
        let payload = match self.roll(10) {
            0 => "<composing xmlns='http://jabber.org/protocol/chatstates'/>".to_owned(),
            1 => format!("<received xmlns='urn:xmpp:receipts' id='{ID_PREFIX}0'/>"),
            2 => format!("{body}<no-store xmlns='urn:xmpp:hints'/>"),
            3 => format!("{body}<private xmlns='{}'/>", ns::CARBONS),
            _ => body,
        };
        // An error answers the previous step, and the messages of one step differ in their IDs.
        let id = match (type_, position) {
            ("error", 0) => format!("{ID_PREFIX}{}", self.step.saturating_sub(1)),
            (_, 0) => format!("{ID_PREFIX}{}", self.step),
            _ => format!("{ID_PREFIX}{}-{position}", self.step),
        };
        format!("<message id='{id}' type='{type_}' to='{to}'>{payload}</message>")
    }

    fn presence(&mut self) -> String {
        let to = self.recipient();
        let status = format!("<status>{}</status>", self.step);
        match self.roll(12) {
            0..3 => self.available(""),
            3 => self.stanza("presence", "unavailable", "", &status),
            4..8 => self.available(&to),
            8 => self.stanza("presence", "unavailable", &to, &status),
            9 => self.stanza("presence", "error", &to, ""),
            _ => self.stanza("presence", "probe", &to, ""),
        }
    }

    fn available(&mut self, to: &str) -> String {
        let priority = self.pick(&[-1, 0, 0, 0, 5]);
        let (step, caps) = (self.step, caps());
        let payload = format!("<status>{step}</status><priority>{priority}</priority>{caps}");
        self.stanza("presence", "", to, &payload)
    }

    fn subscription(&mut self) -> String {
        let (to, contact) = (self.recipient(), self.peer.bare());
        let group = self.pick(&["Friends", "Foes"]);
        let item = match self.roll(12) {
            0..4 => return self.stanza("presence", "subscribe", &to, ""),
            4..8 => return self.stanza("presence", "subscribed", &to, ""),
            8 => return self.stanza("presence", "unsubscribe", &to, ""),
            9 => return self.stanza("presence", "unsubscribed", &to, ""),
            10 => format!("<item jid='{contact}'><group>{group}</group></item>"),
            _ => format!("<item jid='{contact}' subscription='remove'/>"),
        };
        self.set("", ns::ROSTER, &item)
    }

    fn query(&mut self) -> String {
        let to = self.recipient();
        match self.roll(8) {
            0..4 => self.get(&to, ns::LAST),
            4 => self.get(&to, ns::DISCO_INFO),
            5 => self.get(&to, ns::DISCO_ITEMS),
            6 => self.iq("get", &to, "<vCard xmlns='vcard-temp'/>"),
            _ => self.iq("get", &to, "<ping xmlns='urn:xmpp:ping'/>"),
        }
    }

    fn setting(&mut self) -> String {
        let step = self.step;
        match self.roll(12) {
            10 | 11 => {
                let name = self.pick(&["fetch", "fetch", "purge"]);
                let request = format!("<offline xmlns='{OFFLINE}'><{name}/></offline>");
                self.iq(if name == "fetch" { "get" } else { "set" }, "", &request)
            }
            0 | 1 => {
                let name = self.pick(&["enable", "enable", "disable"]);
                self.iq("set", "", &format!("<{name} xmlns='{}'/>", ns::CARBONS))
            }
            2 => "<inactive xmlns='urn:xmpp:csi:0'/>".to_owned(),
            3 | 4 => "<active xmlns='urn:xmpp:csi:0'/>".to_owned(),
            5 => self.get("", ns::ROSTER),
            6 => {
                let photo = self.pick(&["AAAA", "AAAB"]);
                let photo =
                    format!("<PHOTO><TYPE>image/png</TYPE><BINVAL>{photo}</BINVAL></PHOTO>");
                let vcard = format!("<vCard xmlns='vcard-temp'><FN>{step}</FN>{photo}</vCard>");
                self.iq("set", "", &vcard)
            }
            7 => self.iq(
                "set",
                "",
                "<inbox xmlns='erlang-solutions.com:xmpp:inbox:0'/>",
            ),
            _ => self.read_archive(""),
        }
    }

    fn read_archive(&self, of: &str) -> String {
        let page = "<set xmlns='http://jabber.org/protocol/rsm'><max>4</max><before/></set>";
        self.set(of, ns::MAM, page)
    }

    fn blocking(&mut self) -> String {
        let item = format!("<item jid='{}'/>", self.recipient());
        let (name, item) = self.pick(&[("block", &*item), ("unblock", &*item), ("unblock", "")]);
        let request = format!("<{name} xmlns='{}'>{item}</{name}>", ns::BLOCKING);
        self.iq("set", "", &request)
    }

    fn privacy(&mut self) -> String {
        let name = self.pick(&["one", "one", "two"]);
        let whom = match self.roll(5) {
            0 | 1 => format!("type='jid' value='{}'", self.recipient()),
            2 => "type='subscription' value='none'".to_owned(),
            3 => "type='group' value='Foes'".to_owned(),
            _ => String::new(),
        };
        let what = self.pick(&[
            "",
            "<message/>",
            "<iq/>",
            "<presence-in/>",
            "<presence-out/>",
        ]);
        let rule = format!("<item {whom} action='deny' order='1'>{what}</item>");
        let request = match self.roll(10) {
            0..3 => format!("<list name='{name}'>{rule}</list>"),
            3 => format!("<list name='{name}'/>"),
            4..7 => format!("<active name='{name}'/>"),
            7 => format!("<default name='{name}'/>"),
            8 => "<active/>".to_owned(),
            _ => "<default/>".to_owned(),
        };
        self.set("", ns::PRIVACY, &request)
    }

    fn pep(&mut self) -> String {
        let service = self.peer.bare();
        match self.roll(2) {
            0 => self.change_items("", MOOD),
            _ => self.follow_items(&service, MOOD),
        }
    }

    fn pubsub(&mut self) -> String {
        // Each account owns one node.
        let (service, own) = ("pubsub.localhost", self.device.name());
        match self.roll(5) {
            0 => self.pubsub_iq("set", service, &format!("<create node='{own}'/>")),
            1 | 2 => self.change_items(service, own),
            _ => self.follow_items(service, self.peer.name()),
        }
    }

    fn change_items(&mut self, service: &str, node: &str) -> String {
        let id = format!("{ID_PREFIX}{}", self.roll(2));
        let entry = format!("<entry xmlns='{MOOD}'>{}</entry>", self.step);
        let request = match self.roll(5) {
            0 => format!("<retract node='{node}' notify='true'><item id='{id}'/></retract>"),
            _ => format!("<publish node='{node}'><item id='{id}'>{entry}</item></publish>"),
        };
        self.pubsub_iq("set", service, &request)
    }

    fn follow_items(&mut self, service: &str, node: &str) -> String {
        let (bare, full) = (self.device.bare(), self.device.to_string());
        let jid = self.pick(&[&bare, &full]);
        let (type_, request) = match self.roll(4) {
            0 | 1 => ("set", format!("<subscribe node='{node}' jid='{jid}'/>")),
            2 => ("set", format!("<unsubscribe node='{node}' jid='{jid}'/>")),
            _ => ("get", format!("<items node='{node}'/>")),
        };
        self.pubsub_iq(type_, service, &request)
    }

    fn room(&mut self) -> String {
        let room = format!(
            "{}@conference.localhost",
            self.pick(&["ball", "ball", "feast"])
        );
        let (nick, peer) = (self.peer.name(), self.peer.bare());
        let (own, other) = (
            format!("{room}/{}", self.device.name()),
            format!("{room}/{nick}"),
        );
        let body = format!("<body>{}</body>", self.step);
        match self.roll(22) {
            20 | 21 => {
                let request = self.room_configuration();
                self.set(&room, &format!("{MUC}#owner"), &request)
            }
            0..6 => self.stanza("presence", "", &own, &format!("<x xmlns='{MUC}'/>")),
            6 => self.available(&own),
            7 => self.available(&other),
            8 => self.stanza("presence", "unavailable", &own, ""),
            9..12 => self.stanza("message", "groupchat", &room, &body),
            12 => self.stanza(
                "message",
                "groupchat",
                &room,
                &body.replace("body", "subject"),
            ),
            13 => self.stanza("message", "chat", &other, &body),
            14 => {
                let to = self.recipient();
                let invitation = format!("<x xmlns='{MUC}#user'><invite to='{to}'/></x>");
                self.stanza("message", "", &room, &invitation)
            }
            15 => {
                let role = self.pick(&["none", "visitor", "moderator"]);
                let item = format!("<item nick='{nick}' role='{role}'/>");
                self.set(&room, &format!("{MUC}#admin"), &item)
            }
            16 => {
                let affiliation = self.pick(&["none", "member", "owner", "outcast"]);
                let item = format!("<item jid='{peer}' affiliation='{affiliation}'/>");
                self.set(&room, &format!("{MUC}#admin"), &item)
            }
            17 => {
                let ping = "<ping xmlns='urn:xmpp:ping'/>";
                let payload = self.pick(&[ping, "<vCard xmlns='vcard-temp'/>"]);
                let to = self.pick(&[&own, &other]);
                self.iq("get", to, payload)
            }
            18 => self.get(&room, ns::DISCO_ITEMS),
            _ => self.read_archive(&room),
        }
    }

    fn room_configuration(&mut self) -> String {
        let (name, value) = match self.roll(5) {
            0 => return "<destroy/>".to_owned(),
            1 => ("whois", self.pick(&["anyone", "moderators"])),
            _ => {
                let name = self.pick(&["persistentroom", "membersonly", "moderatedroom"]);
                (name, self.pick(&["0", "1"]))
            }
        };
        let field = format!("<field var='muc#roomconfig_{name}'><value>{value}</value></field>");
        format!("<x xmlns='jabber:x:data' type='submit'>{field}</x>")
    }

    fn light_room(&mut self) -> String {
        let room = "tomb@muclight.localhost";
        let affiliation = self.pick(&["member", "member", "none"]);
        let user = format!(
            "<user affiliation='{affiliation}'>{}</user>",
            self.peer.bare()
        );
        match self.roll(6) {
            0 => {
                let occupants = format!("<occupants>{user}</occupants>");
                self.set(room, &format!("{LIGHT}#create"), &occupants)
            }
            1 | 2 => self.set(room, &format!("{LIGHT}#affiliations"), &user),
            _ => self.stanza(
                "message",
                "groupchat",
                room,
                &format!("<body>{}</body>", self.step),
            ),
        }
    }

    /// Returns the peer's bare or full JID, or rarely one that does not exist.
    fn recipient(&mut self) -> String {
        match self.roll(20) {
            0 => "nobody@localhost".to_owned(),
            1 => format!("{}/missing", self.peer.bare()),
            2..10 => self.peer.bare(),
            _ => self.peer.to_string(),
        }
    }

    fn get(&self, to: &str, namespace: &str) -> String {
        self.iq("get", to, &format!("<query xmlns='{namespace}'/>"))
    }

    fn set(&self, to: &str, namespace: &str, content: &str) -> String {
        self.iq(
            "set",
            to,
            &format!("<query xmlns='{namespace}'>{content}</query>"),
        )
    }

    fn pubsub_iq(&self, type_: &str, to: &str, request: &str) -> String {
        self.iq(
            type_,
            to,
            &format!("<pubsub xmlns='{PUBSUB}'>{request}</pubsub>"),
        )
    }

    fn iq(&self, type_: &str, to: &str, payload: &str) -> String {
        self.stanza("iq", type_, to, payload)
    }

    /// Builds a stanza. An empty `type_` or `to` is omitted.
    fn stanza(&self, name: &str, type_: &str, to: &str, payload: &str) -> String {
        let mut attributes = format!("id='{ID_PREFIX}{}'", self.step);
        for (name, value) in [("type", type_), ("to", to)] {
            if !value.is_empty() {
                attributes += &format!(" {name}='{value}'");
            }
        }
        format!("<{name} {attributes}>{payload}</{name}>")
    }

    fn roll(&mut self, sides: u32) -> u32 {
        self.chance.random_range(0..sides)
    }

    fn pick<T: Copy>(&mut self, choices: &[T]) -> T {
        *choices.choose(self.chance).expect("a choice")
    }
}
