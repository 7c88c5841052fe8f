//! The floor of the `phones` workload: fan-out, acknowledgements and answers, without sockets.
//!
//! It stores no accounts. A phone's resource determines its contacts and rooms, so every account
//! appears to be set up already.

use std::collections::{HashMap, VecDeque};
use std::mem;

use memchr::{memchr, memmem};
use mio::Token;

use super::templates::{STANZA_ID, Templates};
use crate::error::{LoadError, Result};
use crate::workloads::phones::population::Population;
use crate::workloads::phones::stanzas::{ACCOUNT_PAGE, ROOM_PAGE};
use crate::xmpp::scan;

const MALFORMED: LoadError = LoadError::Framing("an unsupported element");
const MESSAGE_END: &[u8] = b"</message>";
/// As in Meerkat, `<r/>` follows this many presences and chat states, or any other stanza.
const REQUEST_WEIGHT: usize = 16;

/// The sessions of one run of the workload at a time.
pub struct Phones {
    /// The stanzas that must be on disk before any output is written.
    pub unsaved: Vec<u8>,
    templates: Templates,
    population: Population,
    numbers: HashMap<Vec<u8>, usize>,
    sessions: Vec<Session>,
    outputs: Outputs,
}

#[derive(Default)]
struct Session {
    token: Option<Token>,
    user: String,
    /// The `h` of Stream Management.
    handled: u64,
    available: bool,
    rooms: Vec<usize>,
}

#[derive(Default)]
struct Outputs {
    /// Each phone's unwritten bytes, and the weight of its stanzas since the last `<r/>`.
    buffers: Vec<(Vec<u8>, usize)>,
    /// The phones that have unwritten bytes.
    pending: VecDeque<usize>,
}

impl Phones {
    pub fn new() -> Phones {
        Phones {
            unsaved: Vec::new(),
            templates: Templates::new(),
            population: Population::SMALLEST,
            numbers: HashMap::new(),
            sessions: Vec::new(),
            outputs: Outputs::default(),
        }
    }

    /// Opens a session and returns the phone's number, if the bind request is that of a phone.
    pub fn bind(&mut self, token: Token, user: &str, request: &[u8]) -> Option<usize> {
        let (population, phone) =
            Population::of_resource(&scan::texts(request, "resource").next()?)?;
        self.population = population;
        let count = self.sessions.len().max(population.phones());
        self.sessions.resize_with(count, Session::default);
        self.outputs.buffers.resize(count, (Vec::new(), 0));
        self.outputs.buffers[phone] = (Vec::new(), 0);
        self.numbers.remove(self.sessions[phone].user.as_bytes());
        self.numbers.insert(user.into(), phone);
        self.sessions[phone] = Session {
            token: Some(token),
            user: user.into(),
            ..Session::default()
        };
        Some(phone)
    }

    /// Handles all complete elements, and returns the rest of the input.
    pub fn handle<'a>(&mut self, phone: usize, mut input: &'a [u8]) -> Result<&'a [u8]> {
        while let Some((tag, length)) = first_element(input) {
            let element = &input[..length];
            input = &input[length..];
            match tag.get(1).ok_or(MALFORMED)? {
                b'm' => self.message(phone, tag, element).ok_or(MALFORMED)?,
                b'i' => self.query(phone, tag, element).ok_or(MALFORMED)?,
                b'p' => self.presence(phone, tag).ok_or(MALFORMED)?,
                _ => {
                    self.stream_element(phone, tag)?;
                    continue;
                }
            }
            self.sessions[phone].handled += 1;
        }
        Ok(input)
    }

    /// Returns the output for one connection.
    pub fn next_output(&mut self) -> Option<(Token, Vec<u8>)> {
        loop {
            let phone = self.outputs.pending.pop_front()?;
            let (bytes, weight) = &mut self.outputs.buffers[phone];
            let mut bytes = mem::take(bytes);
            if *weight >= REQUEST_WEIGHT {
                *weight = 0;
                bytes.extend_from_slice(b"<r xmlns='urn:xmpp:sm:3'/>");
            }
            if let Some(token) = self.sessions[phone].token {
                return Some((token, bytes));
            }
        }
    }

    /// Sends unavailable presence to the phone's contacts and rooms.
    pub fn leave(&mut self, phone: usize) {
        if mem::take(&mut self.sessions[phone].available) {
            for contact in self.population.contacts(phone) {
                if self.sessions[contact].available {
                    self.outputs.stanza(contact, &[&self.templates.unavailable]);
                }
            }
        }
        for room in mem::take(&mut self.sessions[phone].rooms) {
            for occupant in occupants(self.population, &self.sessions, room) {
                self.outputs.stanza(occupant, &[&self.templates.left]);
            }
        }
    }

    fn stream_element(&mut self, phone: usize, tag: &[u8]) -> Result<()> {
        if tag.starts_with(b"<r ") {
            let handled = self.sessions[phone].handled.to_string();
            self.outputs
                .other(phone, &["<a xmlns='urn:xmpp:sm:3' h='", &handled, "'/>"]);
        } else if tag.starts_with(b"<enable ") {
            self.outputs
                .other(phone, &["<enabled xmlns='urn:xmpp:sm:3'/>"]);
        } else if !tag.starts_with(b"<a ") {
            self.leave(phone);
            self.outputs.other(phone, &["</stream:stream>"]);
            return Err(LoadError::Closed);
        }
        Ok(())
    }

    fn message(&mut self, phone: usize, tag: &[u8], element: &[u8]) -> Option<()> {
        let to = scan::attribute(tag, "to")?;
        let (local, domain) = to.split_at(memchr(b'@', to)?);
        let content = element
            .strip_prefix(b"<message")?
            .strip_suffix(MESSAGE_END)?;
        let mut stanza_id = "";
        if content.ends_with(b"<store xmlns='urn:xmpp:hints'/>") {
            self.unsaved.extend_from_slice(element);
            stanza_id = STANZA_ID;
        }
        let user = self.sessions[phone].user.as_bytes();
        let mut deliver = |recipient, from: &[u8]| {
            let parts = [
                b"<message from='",
                from,
                b"'",
                content,
                stanza_id.as_bytes(),
                MESSAGE_END,
            ];
            self.outputs.stanza(recipient, &parts);
        };
        if scan::attribute(tag, "type")? == b"groupchat" {
            let from = [to, b"/", user].concat();
            for occupant in occupants(self.population, &self.sessions, room_number(to)?) {
                deliver(occupant, &from);
            }
        } else if let Some(&recipient) = self.numbers.get(local) {
            deliver(recipient, &[user, domain].concat());
        }
        Some(())
    }

    fn query(&mut self, phone: usize, tag: &[u8], element: &[u8]) -> Option<()> {
        let id = scan::attribute(tag, "id")?;
        if id.starts_with(b"page") {
            let (count, rest) = match scan::attribute(tag, "to") {
                Some(_) => (ROOM_PAGE, &self.templates.archived_group),
                None => (ACCOUNT_PAGE, &self.templates.archived_chat),
            };
            let start = b"<message><result xmlns='urn:xmpp:mam:2' queryid='";
            for _ in 0..count {
                self.outputs.stanza(phone, &[start, id, rest.as_bytes()]);
            }
        } else if scan::contains(element, "<publish ") {
            self.unsaved.extend_from_slice(element);
            self.outputs
                .stanza(phone, &[&self.templates.position_event]);
        }
        let payload = self.templates.result(id).as_bytes();
        self.outputs.stanza(
            phone,
            &[b"<iq type='result' id='", id, b"'>", payload, b"</iq>"],
        );
        Some(())
    }

    fn presence(&mut self, phone: usize, tag: &[u8]) -> Option<()> {
        if let Some(to) = scan::attribute(tag, "to") {
            return self.join(phone, room_number(to)?);
        }
        self.outputs.stanza(phone, &[&self.templates.available]);
        self.outputs.stanza(phone, &self.templates.last_items);
        for contact in self.population.contacts(phone) {
            self.outputs.stanza(phone, &self.templates.last_items);
            if self.sessions[contact].available {
                self.outputs.stanza(contact, &[&self.templates.available]);
                self.outputs.stanza(phone, &[&self.templates.available]);
            }
        }
        self.sessions[phone].available = true;
        Some(())
    }

    fn join(&mut self, phone: usize, room: usize) -> Option<()> {
        if !self.population.rooms(phone).contains(&room)
            || self.sessions[phone].rooms.contains(&room)
        {
            return None;
        }
        for occupant in occupants(self.population, &self.sessions, room) {
            self.outputs.stanza(occupant, &[&self.templates.joined]);
            self.outputs.stanza(phone, &[&self.templates.joined]);
        }
        self.outputs.stanza(phone, &self.templates.welcome);
        self.sessions[phone].rooms.push(room);
        Some(())
    }
}

impl Outputs {
    fn stanza(&mut self, phone: usize, parts: &[impl AsRef<[u8]>]) {
        self.other(phone, parts);
        let is_transient = parts[0].as_ref().starts_with(b"<presence")
            || parts.iter().any(|part| {
                part.as_ref()
                    .ends_with(b"<no-store xmlns='urn:xmpp:hints'/>")
            });
        self.buffers[phone].1 += if is_transient { 1 } else { REQUEST_WEIGHT };
    }

    fn other(&mut self, phone: usize, parts: &[impl AsRef<[u8]>]) {
        let (bytes, _) = &mut self.buffers[phone];
        if bytes.is_empty() {
            self.pending.push_back(phone);
        }
        for part in parts {
            bytes.extend_from_slice(part.as_ref());
        }
    }
}

fn occupants(
    population: Population,
    sessions: &[Session],
    room: usize,
) -> impl Iterator<Item = usize> {
    let members = population.members(room);
    members.filter(move |member| sessions[*member].rooms.contains(&room))
}

/// Returns the start tag and the length of the first element, if it is complete.
fn first_element(input: &[u8]) -> Option<(&[u8], usize)> {
    let tag = &input[..memchr(b'>', input)?];
    let end: &[u8] = match tag {
        [.., b'/'] => b">",
        [_, b'm', ..] => MESSAGE_END,
        [_, b'i', ..] => b"</iq>",
        [_, b'p', ..] => b"</presence>",
        _ => b">",
    };
    Some((tag, memmem::find(input, end)? + end.len()))
}

fn room_number(jid: &[u8]) -> Option<usize> {
    let (local, _) = str::from_utf8(jid).ok()?.split_once('@')?;
    let number: u32 = local.rsplit_once("room")?.1.parse().ok()?;
    Some(number as usize)
}
