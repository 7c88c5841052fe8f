//! Parsing of one scenario line into a step.

use std::net::IpAddr;
use std::time::Duration;

use meerkat_config::TlsMode;
use meerkat_storage::{StoreError, Subscription};

use crate::xml::{self, Node};

/// The indented lines below a line, without the indentation.
#[derive(Debug, Clone, PartialEq)]
pub struct Block {
    pub line: usize,
    pub text: String,
}

#[derive(Debug)]
pub enum Step {
    Act {
        actors: Vec<String>,
        act: Act,
    },
    /// Roster setup: `owner` has `contact` with this subscription.
    Know {
        owner: String,
        contact: String,
        subscription: Subscription,
    },
    Friends(Vec<String>),
    Time(Duration),
    Store(OnStore),
    Server(OnServer),
    Operator(ByOperator),
}

#[derive(Debug)]
pub enum Act {
    OpenConnection {
        port: TlsMode,
        from: Option<IpAddr>,
    },
    OpenStream {
        to: Option<String>,
    },
    /// Sends a custom stream header on the existing connection, without reading a reply.
    RestartStream {
        block: Block,
        options: SendOptions,
    },
    /// Opens a stream, authenticates with PLAIN, restarts the stream and reads its features.
    Authenticate,
    /// Sets the password for later logins.
    UsePassword(String),
    /// Authenticates and binds a resource, without sending presence.
    Connect,
    /// Connects and sends presence. The resulting presence stanzas are discarded.
    BeOnline {
        priority: Option<i8>,
    },
    EnableManagement {
        resume: bool,
    },
    EnableCarbons,
    FetchRoster,
    FetchBlockList,
    EnterRoom(String),
    /// The room name, followed by `FIELD=VALUE` for each form field.
    ConfigureRoom(String),
    WantNodes(String),
    Send {
        block: Block,
        options: SendOptions,
    },
    Receive {
        patterns: Vec<Node>,
        mode: Mode,
    },
    ReceiveNothing,
    /// Expects the server's stream header, matched as an element.
    ReceiveHeader {
        pattern: Node,
    },
    /// Skips the final check for unexpected input.
    Disregard,
    /// Discards all further presence.
    IgnorePresence,
    /// Answers each `<r/>` when it is read.
    AnswerRequests,
    Cut,
    CloseStream,
    /// Closes the stream and discards input until the connection closes.
    LogOut,
    Resume {
        h: Option<u32>,
    },
    Acknowledge {
        h: Option<u32>,
    },
    StreamEnds {
        with: Option<String>,
    },
    ConnectionEnds,
    /// Like `ConnectionEnds`, but discards any input before the end.
    BeDisconnected,
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub enum SendOptions {
    AsItStands,
    /// Repeats the text, with `{n}` counting from 1.
    Times(u32),
    ByteByByte,
    /// Joins the lines, and decodes escapes such as `\x04` to bytes.
    Raw,
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub enum Mode {
    InOrder,
    /// Allows no content that the pattern does not list.
    Exactly,
    InAnyOrder,
    /// One stanza that matches any of the patterns.
    OneOf,
    /// Zero or more stanzas that each match any of the patterns.
    MayBe,
    /// Repeats the patterns, with `{n}` counting from 1.
    Times(u32),
}

#[derive(Debug)]
pub enum OnStore {
    FailWrites(StoreError),
    FailReads(StoreError),
    Take(Duration),
    TakeToRead(Duration),
    Heal,
    Holds(usize),
}

#[derive(Debug)]
pub enum OnServer {
    Stop,
    StartAgain,
    Reload(Block),
    /// Expected metrics: one `/metrics` series and its value per line.
    Counts(Block),
}

#[derive(Debug)]
pub enum ByOperator {
    /// Runs a command of the HTTP API, with arguments in JSON.
    Run {
        command: String,
        arguments: Option<Block>,
        succeeds: bool,
    },
    /// Expects the last reply to contain this JSON.
    Get(Block),
}

/// Parses a line. The error is a message for the scenario's author.
pub fn step(line: &str, block: Option<Block>) -> Result<Step, String> {
    let line = line.trim_end_matches(':').trim_end();
    let mut block = block;
    let step = match line
        .split_once(' ')
        .ok_or("expected a subject and an action")?
    {
        ("time", rest) => {
            let time = rest
                .strip_prefix("passes:")
                .ok_or("write `time passes: 30s`")?;
            Step::Time(duration(time.trim())?)
        }
        ("the", rest) => match rest.split_once(' ') {
            Some(("store", rest)) => Step::Store(on_store(rest)?),
            Some(("server", rest)) => Step::Server(on_server(rest, &mut block)?),
            Some(("operator", rest)) => Step::Operator(by_operator(rest, &mut block)?),
            _ => return Err("write `the store ..`, `the server ..` or `the operator ..`".into()),
        },
        _ => people(line, &mut block)?,
    };
    match block {
        Some(block) => Err(format!("unexpected indented text at line {}", block.line)),
        None => Ok(step),
    }
}

fn people(line: &str, block: &mut Option<Block>) -> Result<Step, String> {
    let (actors, phrase) = subjects(line)?;
    if phrase == "are friends" && actors.len() > 1 {
        return Ok(Step::Friends(actors));
    }
    for (verb, subscription) in [("sees ", Subscription::To), ("lists ", Subscription::None)] {
        if let (Some(contact), [owner]) = (phrase.strip_prefix(verb), actors.as_slice()) {
            return Ok(Step::Know {
                owner: owner.clone(),
                contact: contact.into(),
                subscription,
            });
        }
    }
    Ok(Step::Act {
        actors,
        act: act(&phrase, block)?,
    })
}

/// Splits a line into its actors (`romeo, juliet and nurse`) and their action. In `romeo's stream`,
/// the actor is `romeo`.
fn subjects(line: &str) -> Result<(Vec<String>, String), String> {
    let mut actors = Vec::new();
    let mut rest = line;
    loop {
        let (name, after) = rest
            .split_once(' ')
            .ok_or("expected a subject and an action")?;
        let listed = name.strip_suffix(',');
        let owner = name.strip_suffix("'s");
        actors.push(listed.or(owner).unwrap_or(name).to_owned());
        rest = after;
        if listed.is_some() {
            continue;
        }
        match rest.strip_prefix("and ") {
            Some(after) if owner.is_none() => rest = after,
            _ => return Ok((actors, rest.to_owned())),
        }
    }
}

fn act(phrase: &str, block: &mut Option<Block>) -> Result<Act, String> {
    let (verb, rest) = phrase.split_once(' ').unwrap_or((phrase, ""));
    match (singular(verb), rest) {
        ("opens", "a stream") => Ok(Act::OpenStream { to: None }),
        ("opens", _) if rest.starts_with("a stream to ") => Ok(Act::OpenStream {
            to: Some(rest["a stream to ".len()..].to_owned()),
        }),
        ("opens", _) if rest.starts_with("a new stream") => {
            let options = send_options(rest["a new stream".len()..].trim_start())?;
            Ok(Act::RestartStream {
                block: taken(block)?,
                options,
            })
        }
        ("opens", _) if rest.starts_with("a connection") => open_connection(rest),
        ("authenticates", "") => Ok(Act::Authenticate),
        ("uses", _) if rest.starts_with("the password ") => {
            Ok(Act::UsePassword(rest["the password ".len()..].to_owned()))
        }
        ("connects", "") => Ok(Act::Connect),
        ("is", "online") => Ok(Act::BeOnline { priority: None }),
        ("is", _) if rest.starts_with("online with priority ") => {
            let priority = rest["online with priority ".len()..].parse();
            Ok(Act::BeOnline {
                priority: Some(priority.map_err(|_| "the priority must be between -128 and 127")?),
            })
        }
        ("is", "disconnected") => Ok(Act::BeDisconnected),
        ("enables", "stream management") => Ok(Act::EnableManagement { resume: false }),
        ("enables", "resumption") => Ok(Act::EnableManagement { resume: true }),
        ("enables", "carbons") => Ok(Act::EnableCarbons),
        ("fetches", "the roster") => Ok(Act::FetchRoster),
        ("fetches", "the block list") => Ok(Act::FetchBlockList),
        ("wants", nodes) => Ok(Act::WantNodes(nodes.into())),
        ("enters", room) => Ok(Act::EnterRoom(room.into())),
        ("configures", room) => Ok(Act::ConfigureRoom(room.into())),
        ("sends", options) => Ok(Act::Send {
            options: send_options(options)?,
            block: taken(block)?,
        }),
        ("receives", options) => receive(options, block),
        ("may", "receive") => receive("maybe", block),
        ("disregards", "the rest") => Ok(Act::Disregard),
        ("ignores", "presence") => Ok(Act::IgnorePresence),
        ("answers", "every request for an acknowledgement") => Ok(Act::AnswerRequests),
        ("cuts", "the connection") => Ok(Act::Cut),
        ("closes", "the stream") => Ok(Act::CloseStream),
        ("logs", "out") => Ok(Act::LogOut),
        ("resumes", h) => Ok(Act::Resume { h: with_h(h)? }),
        ("acknowledges", h) => Ok(Act::Acknowledge { h: with_h(h)? }),
        ("stream", "ends") => Ok(Act::StreamEnds { with: None }),
        ("stream", _) if rest.starts_with("ends with ") => Ok(Act::StreamEnds {
            with: Some(rest["ends with ".len()..].to_owned()),
        }),
        ("connection", "ends") => Ok(Act::ConnectionEnds),
        _ => Err(format!(
            "unknown action `{phrase}`: see tests/scenarios/README.md"
        )),
    }
}

fn singular(verb: &str) -> &str {
    const PLURALS: &[(&str, &str)] = &[
        ("open", "opens"),
        ("authenticate", "authenticates"),
        ("use", "uses"),
        ("connect", "connects"),
        ("are", "is"),
        ("enable", "enables"),
        ("fetch", "fetches"),
        ("enter", "enters"),
        ("want", "wants"),
        ("send", "sends"),
        ("receive", "receives"),
        ("disregard", "disregards"),
        ("ignore", "ignores"),
        ("cut", "cuts"),
        ("close", "closes"),
        ("log", "logs"),
        ("resume", "resumes"),
        ("acknowledge", "acknowledges"),
    ];
    PLURALS
        .iter()
        .find(|(plural, _)| *plural == verb)
        .map_or(verb, |(_, singular)| singular)
}

/// Parses `a connection [to the starttls port] [from ADDRESS]`.
fn open_connection(phrase: &str) -> Result<Act, String> {
    let mut rest = phrase.strip_prefix("a connection").unwrap_or(phrase);
    let mut port = TlsMode::None;
    if let Some(after) = rest.strip_prefix(" to the starttls port") {
        port = TlsMode::Starttls;
        rest = after;
    }
    let from = match rest.strip_prefix(" from ") {
        Some(address) => Some(
            address
                .parse()
                .map_err(|_| format!("{address} is not an IP address"))?,
        ),
        None if rest.is_empty() => None,
        None => {
            return Err("write `opens a connection [to the starttls port] [from ADDRESS]`".into());
        }
    };
    Ok(Act::OpenConnection { port, from })
}

fn taken(block: &mut Option<Block>) -> Result<Block, String> {
    block
        .take()
        .ok_or_else(|| "indented text must follow".into())
}

fn send_options(options: &str) -> Result<SendOptions, String> {
    match options {
        "" => Ok(SendOptions::AsItStands),
        "byte by byte" => Ok(SendOptions::ByteByByte),
        "raw" => Ok(SendOptions::Raw),
        _ => times(options)
            .map(SendOptions::Times)
            .ok_or_else(|| "write `sends [N times | byte by byte | raw]`".into()),
    }
}

fn receive(options: &str, block: &mut Option<Block>) -> Result<Act, String> {
    if options == "nothing" {
        return Ok(Act::ReceiveNothing);
    }
    let mode = match options {
        "" | "a header" => Mode::InOrder,
        "exactly" => Mode::Exactly,
        "in any order" => Mode::InAnyOrder,
        "one of" => Mode::OneOf,
        "maybe" => Mode::MayBe,
        _ => times(options).map(Mode::Times).ok_or(
            "write `receives [nothing | a header | exactly | in any order | one of | N times]`",
        )?,
    };
    let block = taken(block)?;
    let mut patterns =
        xml::elements(&block.text).map_err(|error| format!("line {}: {error}", block.line))?;
    if patterns.is_empty() {
        return Err("the indented text has no element".into());
    }
    match (options, patterns.len()) {
        ("a header", 1) => Ok(Act::ReceiveHeader {
            pattern: patterns.remove(0),
        }),
        ("a header", _) => Err("a header must be one element, closed by `/>`".into()),
        _ => Ok(Act::Receive { patterns, mode }),
    }
}

fn times(text: &str) -> Option<u32> {
    text.strip_suffix(" times")?.parse().ok()
}

fn with_h(text: &str) -> Result<Option<u32>, String> {
    match text.strip_prefix("with h ") {
        Some(h) => h
            .parse()
            .map(Some)
            .map_err(|_| format!("{h} is not a number")),
        None if text.is_empty() => Ok(None),
        None => Err("write `with h N` or nothing".into()),
    }
}

fn on_store(phrase: &str) -> Result<OnStore, String> {
    let error = |kind: &str| match kind {
        "unavailable" => Ok(StoreError::Unavailable("as the scenario wants it".into())),
        "full" => Ok(StoreError::no_space("as the scenario wants it".into())),
        "damaged" => Ok(StoreError::Corrupt("as the scenario wants it".into())),
        other => Err(format!(
            "a store fails as `unavailable`, `full` or `damaged`, not as `{other}`"
        )),
    };
    if let Some(kind) = phrase.strip_prefix("fails: ") {
        return error(kind).map(OnStore::FailWrites);
    }
    if let Some(kind) = phrase.strip_prefix("cannot be read: ") {
        return error(kind).map(OnStore::FailReads);
    }
    if let Some(time) = phrase
        .strip_prefix("takes ")
        .and_then(|rest| rest.strip_suffix(" to read"))
    {
        return duration(time).map(OnStore::TakeToRead);
    }
    if let Some(time) = phrase.strip_prefix("takes ") {
        return duration(time).map(OnStore::Take);
    }
    if let Some(count) = phrase
        .strip_prefix("holds ")
        .and_then(|rest| rest.split(' ').next())
    {
        let count = if count == "no" {
            Some(0)
        } else {
            count.parse().ok()
        };
        return count
            .map(OnStore::Holds)
            .ok_or_else(|| "write `the store holds N messages`".into());
    }
    match phrase {
        "heals" => Ok(OnStore::Heal),
        _ => Err(format!("unknown store action `{phrase}`")),
    }
}

fn on_server(phrase: &str, block: &mut Option<Block>) -> Result<OnServer, String> {
    match phrase {
        "stops" => Ok(OnServer::Stop),
        "starts again" => Ok(OnServer::StartAgain),
        "reloads" => Ok(OnServer::Reload(taken(block)?)),
        "counts" => Ok(OnServer::Counts(taken(block)?)),
        _ => Err(format!("unknown server action `{phrase}`")),
    }
}

fn by_operator(phrase: &str, block: &mut Option<Block>) -> Result<ByOperator, String> {
    let (command, succeeds) = match phrase.rsplit_once(' ') {
        Some(("runs", command)) => (command, true),
        Some(("fails to run", command)) => (command, false),
        None if phrase == "gets" => return Ok(ByOperator::Get(taken(block)?)),
        _ => return Err(format!("unknown operator action `{phrase}`")),
    };
    Ok(ByOperator::Run {
        command: command.to_owned(),
        arguments: block.take(),
        succeeds,
    })
}

/// Parses a duration such as `300ms`, `30s`, `10min` or `2h`.
fn duration(text: &str) -> Result<Duration, String> {
    let unit = text
        .find(|c: char| !c.is_ascii_digit())
        .unwrap_or(text.len());
    let number: Option<u64> = text[..unit].parse().ok();
    let wrong = || format!("invalid duration `{text}`: write 300ms, 30s, 10min or 2h");
    let number = number.ok_or_else(wrong)?;
    match text[unit..].trim() {
        "ms" => Ok(Duration::from_millis(number)),
        "s" => Ok(Duration::from_secs(number)),
        "min" => Ok(Duration::from_mins(number)),
        "h" => Ok(Duration::from_hours(number)),
        _ => Err(wrong()),
    }
}
