//! The floor's answers to phones. They have the size of real answers, but fixed contents.

use crate::workloads::phones::population::{CONTACTS, ROOMS_PER_PHONE};
use crate::workloads::phones::stanzas::{
    self, AVATAR_METADATA, BOOKMARKS, Conversation, DEVICES, MUC, POSITIONS, PUBSUB,
};
use crate::xmpp::caps;

pub const STANZA_ID: &str =
    "<stanza-id xmlns='urn:xmpp:sid:0' by='load0@localhost' id='0123456789abcdef'/>";
const CONTACT: &str = "load0@localhost";
const ROOM: &str = "loadroom0@conference.localhost";
const ID: &str = "0123456789abcdef";
const ADDRESSES: &str = "from='load0@localhost/phone.0.60' to='load1@localhost/phone.1.60'";
const DISCO_FEATURES: usize = 25;

pub struct Templates {
    /// The payloads of IQ results, by request ID.
    results: [(&'static str, String); 6],
    pub archived_chat: String,
    pub archived_group: String,
    /// The last PEP items of one account.
    pub last_items: [String; 2],
    pub position_event: String,
    pub available: String,
    pub unavailable: String,
    pub joined: String,
    pub left: String,
    /// The end of a join: the occupant's own presence, and the subject.
    pub welcome: [String; 2],
}

impl Templates {
    pub fn new() -> Templates {
        let caps = caps::element();
        let position = stanzas::position_item(CONTACT, CONTACT, ID);
        let contacts = format!("<item jid='{CONTACT}' subscription='both'/>").repeat(CONTACTS);
        let features = format!("<feature var='{PUBSUB}'/>").repeat(DISCO_FEATURES);
        let info = format!("<query xmlns='{}#info'>{features}</query>", stanzas::DISCO);
        let fin = format!(
            "<fin xmlns='urn:xmpp:mam:2'><set xmlns='http://jabber.org/protocol/rsm'>\
             <first>{ID}</first><last>{ID}</last></set></fin>"
        );
        Templates {
            results: [
                (
                    "roster",
                    format!("<query xmlns='jabber:iq:roster'>{contacts}</query>"),
                ),
                ("server-info", info.clone()),
                ("account-info", info),
                (
                    "bookmarks",
                    items(BOOKMARKS, &stanzas::bookmark_item(ROOM, "load0")),
                ),
                ("positions", items(POSITIONS, &position)),
                ("page", fin),
            ],
            archived_chat: archived(&Conversation::Chat(CONTACT.into())),
            archived_group: archived(&Conversation::Group(ROOM.into())),
            last_items: [
                event(DEVICES, &stanzas::devices_item(0)),
                event(AVATAR_METADATA, &stanzas::avatar_items(0).1),
            ],
            position_event: event(POSITIONS, &position),
            available: format!("<presence {ADDRESSES}>{caps}</presence>"),
            unavailable: format!("<presence {ADDRESSES} type='unavailable'/>"),
            joined: occupant("", &caps, ""),
            left: occupant(" type='unavailable'", "", ""),
            welcome: [
                occupant("", &caps, "<status code='110'/>"),
                format!("<message {ADDRESSES} type='groupchat'><subject/></message>"),
            ],
        }
    }

    /// Returns the payload of the result for the IQ with this ID.
    pub fn result(&self, id: &[u8]) -> &str {
        let mut results = self.results.iter();
        let found = results.find(|(name, _)| id.starts_with(name.as_bytes()));
        found.map_or("", |(_, payload)| payload)
    }
}

fn items(node: &str, item: &str) -> String {
    let items = item.repeat(ROOMS_PER_PHONE);
    format!("<pubsub xmlns='{PUBSUB}'><items node='{node}'>{items}</items></pubsub>")
}

fn event(node: &str, item: &str) -> String {
    format!(
        "<message {ADDRESSES} type='headline'><event xmlns='{PUBSUB}#event'>\
         <items node='{node}'>{item}</items></event></message>"
    )
}

/// Returns the rest of a MAM result after the value of its `queryid`.
fn archived(conversation: &Conversation) -> String {
    format!(
        "' id='{ID}'><forwarded xmlns='urn:xmpp:forward:0'>\
         <delay xmlns='urn:xmpp:delay' stamp='2026-01-01T00:00:00.000000Z'/>{}\
         </forwarded></result></message>",
        conversation.encrypted(ID, 0)
    )
}

fn occupant(attributes: &str, caps: &str, status: &str) -> String {
    format!(
        "<presence {ADDRESSES}{attributes}>{caps}<x xmlns='{MUC}#user'>\
         <item affiliation='member' role='participant' jid='{CONTACT}/phone.0.60'/>{status}</x>\
         <occupant-id xmlns='urn:xmpp:occupant-id:0' id='{ID}{ID}'/></presence>"
    )
}
