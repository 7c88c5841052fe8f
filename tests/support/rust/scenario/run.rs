//! Executes a scenario's steps on a new server, in paused time.

use std::collections::BTreeMap;
use std::path::Path;
use std::time::Duration;

use meerkat_config::Config;
use meerkat_storage::Subscription;
use tokio::time::{Instant, sleep};
use xmpp_core::BareJid;

use super::actor::Managed;
use super::placeholders::{Known, fill, unescape};
use super::step::{Act, Block, OnServer, OnStore, SendOptions, Step};
use super::{Failure, Line, Part, Scenario};
use crate::client::{Client, PASSWORD};
use crate::in_process::server::{InProcessServer, StoreKind};
use crate::xml::{self, Received};

/// Number of transcript lines shown in a failure.
const SHOWN_LINES: usize = 40;

/// An actor's identity and current state.
pub(super) struct Role {
    pub(super) part: Part,
    pub(super) password: String,
    pub(super) connection: Option<Client>,
    pub(super) managed: Option<Managed>,
    pub(super) ignores_presence: bool,
    pub(super) answers_requests: bool,
    pub(super) disregards: bool,
}

pub(super) struct Run {
    pub(super) server: InProcessServer,
    pub(super) roles: BTreeMap<String, Role>,
    pub(super) known: Known,
    pub(super) transcript: Vec<String>,
    /// The reply to the operator's last command.
    pub(super) reply: serde_json::Value,
    started: Instant,
}

pub(super) type Done = Result<(), String>;

/// Runs a scenario on a cluster of `nodes` nodes.
pub(super) async fn run(
    scenario: &Scenario,
    nodes: usize,
    store: StoreKind,
) -> Result<(), Failure> {
    let nowhere = Line {
        number: scenario.config.0.max(1),
        text: "the server".into(),
        step: Step::Time(Duration::ZERO),
    };
    let mut run = Run::begin(scenario, nodes, store)
        .await
        .map_err(|reason| failure(scenario, &nowhere, reason, &[]))?;
    for line in &scenario.lines {
        if let Err(reason) = run.step(&line.step).await {
            return Err(failure(scenario, line, reason, &run.transcript));
        }
    }
    let end = Line {
        number: scenario.lines.last().map_or(1, |l| l.number),
        text: "the end".into(),
        ..nowhere
    };
    let ended = run.assert_nothing_more_received().await;
    ended.map_err(|reason| failure(scenario, &end, reason, &run.transcript))
}

fn failure(scenario: &Scenario, line: &Line, reason: String, transcript: &[String]) -> Failure {
    let first_shown = transcript.len().saturating_sub(SHOWN_LINES);
    Failure {
        file: scenario.file.clone(),
        line: line.number,
        text: line.text.clone(),
        reason,
        transcript: transcript[first_shown..].to_vec(),
    }
}

impl Run {
    async fn begin(scenario: &Scenario, nodes: usize, store: StoreKind) -> Result<Run, String> {
        let server = Box::pin(InProcessServer::on(
            store,
            configuration(&scenario.config.1)?,
            nodes,
        ))
        .await?;
        let mut roles = BTreeMap::new();
        for part in &scenario.cast {
            if let Some(account) = &part.account {
                let account = bare(account)?;
                // Several actors may share one account.
                let known = roles
                    .values()
                    .any(|r: &Role| r.part.account == part.account);
                if !known {
                    server.create_account(&account).await?;
                }
            }
            let role = Role {
                part: part.clone(),
                password: PASSWORD.to_owned(),
                connection: None,
                managed: None,
                ignores_presence: false,
                answers_requests: false,
                disregards: false,
            };
            roles.insert(part.name.clone(), role);
        }
        let started = Instant::now();
        Ok(Run {
            server,
            roles,
            known: Known::new(),
            transcript: Vec::new(),
            reply: serde_json::Value::Null,
            started,
        })
    }

    async fn step(&mut self, step: &Step) -> Done {
        match step {
            Step::Act { actors, act } => {
                for name in actors {
                    self.act(name, act).await?;
                }
            }
            Step::Friends(names) => {
                for (owner, contact) in names.iter().flat_map(|a| names.iter().map(move |b| (a, b)))
                {
                    if owner != contact {
                        self.put_contact(owner, contact, Subscription::Both).await?;
                    }
                }
            }
            Step::Know {
                owner,
                contact,
                subscription,
            } => {
                self.put_contact(owner, contact, *subscription).await?;
                if *subscription == Subscription::To {
                    self.put_contact(contact, owner, Subscription::From).await?;
                }
            }
            Step::Time(time) => sleep(*time).await,
            Step::Store(action) => self.on_store(action).await?,
            Step::Server(action) => self.on_server(action).await?,
            Step::Operator(action) => self.by_operator(action).await?,
        }
        sleep(self.server.step()).await;
        Ok(())
    }

    async fn put_contact(&self, owner: &str, contact: &str, subscription: Subscription) -> Done {
        let account = |name: &str| {
            let account = self
                .roles
                .get(name)
                .and_then(|role| role.part.account.as_deref());
            bare(account.ok_or_else(|| format!("{name} has no account"))?)
        };
        self.server
            .put_contact(&account(owner)?, &account(contact)?, subscription)
            .await
    }

    async fn on_store(&mut self, action: &OnStore) -> Done {
        let store = &self.server.store;
        match action {
            OnStore::FailWrites(error) => store.fail_writes(error.clone()),
            OnStore::FailReads(error) => store.fail_reads(error.clone()),
            OnStore::Take(time) => store.delay(*time),
            OnStore::TakeToRead(time) => store.delay_reads(*time),
            OnStore::Heal => store.heal(),
            OnStore::Holds(count) => self.server.holds(*count).await?,
        }
        Ok(())
    }

    async fn on_server(&mut self, action: &OnServer) -> Done {
        match action {
            OnServer::Stop => self.server.begin_stop(),
            OnServer::StartAgain => self.server.restart().await?,
            OnServer::Counts(block) => return counts(&self.server.counters(), &block.text),
            OnServer::Reload(block) => {
                for node in &self.server.nodes {
                    node.reload(configuration(&block.text)?);
                }
            }
        }
        Ok(())
    }

    async fn act(&mut self, name: &str, act: &Act) -> Done {
        match act {
            Act::OpenConnection { port, from } => self.open_connection(name, *port, *from),
            Act::OpenStream { to } => self.open_stream(name, to.as_deref()).await,
            Act::RestartStream { block, options } => {
                self.connection(name)?.restart();
                self.send(name, block, *options).await
            }
            Act::Authenticate => self.authenticate(name).await,
            Act::UsePassword(password) => {
                self.role(name)?.password.clone_from(password);
                Ok(())
            }
            Act::Connect => self.log_in(name).await,
            Act::BeOnline { priority } => self.go_online(name, *priority).await,
            Act::EnableManagement { resume } => self.enable_management(name, *resume).await,
            Act::EnableCarbons => {
                self.request(name, "set", "<enable xmlns='urn:xmpp:carbons:2'/>")
                    .await
            }
            Act::FetchRoster => {
                self.request(name, "get", "<query xmlns='jabber:iq:roster'/>")
                    .await
            }
            Act::FetchBlockList => {
                self.request(name, "get", "<blocklist xmlns='urn:xmpp:blocking'/>")
                    .await
            }
            Act::WantNodes(nodes) => self.want_nodes(name, nodes).await,
            Act::EnterRoom(room) => self.enter_room(name, room).await,
            Act::ConfigureRoom(phrase) => self.configure_room(name, phrase).await,
            Act::Send { block, options } => self.send(name, block, *options).await,
            Act::Receive { patterns, mode } => self.receive(name, patterns, *mode).await,
            Act::ReceiveNothing => self.receive_nothing(name).await,
            Act::ReceiveHeader { pattern } => self.receive_header(name, pattern).await,
            Act::Disregard => {
                self.role(name)?.disregards = true;
                Ok(())
            }
            Act::IgnorePresence => {
                self.role(name)?.ignores_presence = true;
                Ok(())
            }
            Act::AnswerRequests => {
                self.role(name)?.answers_requests = true;
                Ok(())
            }
            Act::Cut => {
                self.note(name, ">", "(cuts the connection)");
                self.role(name)?.connection = None;
                Ok(())
            }
            Act::CloseStream => self.send_text(name, "</stream:stream>").await,
            Act::LogOut => self.log_out(name).await,
            Act::Resume { h } => self.resume(name, *h).await,
            Act::Acknowledge { h } => self.acknowledge(name, *h).await,
            Act::StreamEnds { with } => self.stream_ends(name, with.as_deref()).await,
            Act::ConnectionEnds => self.connection_ends(name).await,
            Act::BeDisconnected => self.until_the_end(name).await,
        }
    }

    async fn send(&mut self, name: &str, block: &Block, options: SendOptions) -> Done {
        match options {
            SendOptions::AsItStands => {
                let text = fill(&block.text, &self.known)?;
                self.send_text(name, &text).await
            }
            SendOptions::Times(times) => {
                let mut text = String::new();
                for n in 1..=times {
                    self.known.insert("n".into(), n.to_string());
                    text.push_str(&fill(&block.text, &self.known)?);
                }
                self.send_text(name, &text).await
            }
            SendOptions::ByteByByte => {
                let text = fill(&block.text, &self.known)?;
                self.note(name, ">", &text);
                for byte in text.as_bytes() {
                    self.connection(name)?.write(&[*byte]).await?;
                    sleep(Duration::from_millis(1)).await;
                }
                Ok(())
            }
            SendOptions::Raw => {
                let text = fill(&block.text, &self.known)?.replace('\n', "");
                self.note(name, ">", &text);
                let bytes = unescape(&text)?;
                Ok(self.connection(name)?.write(&bytes).await?)
            }
        }
    }

    /// Sends text on the actor's connection, and counts its stanzas for XEP-0198.
    pub(super) async fn send_text(&mut self, name: &str, text: &str) -> Done {
        self.note(name, ">", text);
        let stanzas = xml::elements(text).unwrap_or_default();
        let stanzas = stanzas.iter().filter(|node| node.is_stanza()).count() as u32;
        let role = self.role(name)?;
        if let Some(managed) = &mut role.managed {
            managed.sent += stanzas;
        }
        let connection = role
            .connection
            .as_ref()
            .ok_or_else(|| format!("{name} is not connected"))?;
        Ok(connection.write(text.as_bytes()).await?)
    }

    pub(super) fn role(&mut self, name: &str) -> Result<&mut Role, String> {
        self.roles
            .get_mut(name)
            .ok_or_else(|| format!("{name} is not in the cast"))
    }

    pub(super) fn connection(&mut self, name: &str) -> Result<&mut Client, String> {
        let connection = self.role(name)?.connection.as_mut();
        connection.ok_or_else(|| format!("{name} is not connected"))
    }

    pub(super) fn note(&mut self, name: &str, direction: &str, text: &str) {
        let at = self.started.elapsed().as_millis();
        let mut text = text.to_owned();
        if text.len() > 400 {
            let end = text
                .char_indices()
                .map(|(at, _)| at)
                .take_while(|at| *at <= 400)
                .last();
            text.truncate(end.unwrap_or(0));
            text.push_str("..");
        }
        self.transcript.push(format!(
            "{:>4}.{:03} {name} {direction} {text}",
            at / 1000,
            at % 1000
        ));
    }
}

/// Checks that each expected series has its value, and that all other series of the same metrics
/// are zero.
fn counts(page: &str, expected: &str) -> Done {
    let expected: Vec<&str> = expected
        .lines()
        .map(str::trim)
        .filter(|line| !line.is_empty())
        .collect();
    let metric = |line: &str| line.split(['{', ' ']).next().unwrap_or_default().to_owned();
    let metrics: Vec<String> = expected.iter().map(|line| metric(line)).collect();
    let of_these = page.lines().filter(|line| metrics.contains(&metric(line)));
    let actual: Vec<&str> = of_these.filter(|line| !line.ends_with(" 0")).collect();
    let missing = expected
        .iter()
        .any(|line| !line.ends_with(" 0") && !actual.contains(line));
    if missing || actual.iter().any(|line| !expected.contains(line)) {
        Err(format!(
            "expected: {}\ngot:      {}",
            expected.join(", "),
            actual.join(", ")
        ))
    } else {
        Ok(())
    }
}

pub(super) fn unexpected(expected: &str, actual: Option<&Received>) -> String {
    let actual = actual.map_or("nothing".to_owned(), Received::to_string);
    format!("expected: {expected}\ngot:      {actual}")
}

fn bare(address: &str) -> Result<BareJid, String> {
    BareJid::parse(address).map_err(|error| format!("{address}: {error:?}"))
}

fn configuration(toml: &str) -> Result<Config, String> {
    meerkat_config::parse(toml, Path::new("the scenario's configuration"), &[])
        .map_err(|problems| problems.to_string())
}
