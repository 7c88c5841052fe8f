//! The task of one phone, which executes commands and keeps reading between them.

use std::sync::Arc;
use std::time::{Duration, Instant};

use tokio::sync::{mpsc, oneshot};
use tokio::time::sleep;

use super::app::App;
use super::fleet::Shared;
use super::id::{Id, Part};
use super::setup::{Missing, Stage};
use super::stanzas::Conversation;
use crate::error::{LoadError, Result};

pub enum Command {
    /// Sends a typing notice or a message.
    Send(Id, Recipient),
    /// Performs an app start, and reports it to the ledger.
    Restart,
    /// Runs a job, and replies whether the last inspection found the account complete.
    Run(Job, oneshot::Sender<Result<bool>>),
}

#[derive(Clone, Copy)]
pub enum Recipient {
    Contact(usize),
    Room(usize),
}

/// A step before or after the scheduled operations. Its failure ends the run.
#[derive(Clone, Copy)]
pub enum Job {
    PrepareCredentials,
    SetUp(Stage),
    /// Starts the app unless it is online.
    GoOnline,
    /// Waits for the requested acknowledgements.
    Settle,
    Close,
}

struct Phone {
    number: usize,
    shared: Arc<Shared>,
    app: Option<App>,
    missing: Missing,
}

pub async fn run(number: usize, shared: Arc<Shared>, mut commands: mpsc::Receiver<Command>) {
    let mut phone = Phone {
        number,
        shared,
        app: None,
        missing: Missing::default(),
    };
    // The large futures are boxed, so that an idle phone stays small.
    while let Some(command) = phone.next_command(&mut commands).await {
        match command {
            Command::Send(id, to) => phone.send(id, to),
            Command::Restart => {
                let outcome = Box::pin(phone.restart()).await;
                phone.shared.ledger().end_start(number, outcome);
            }
            Command::Run(job, reply) => {
                let outcome = Box::pin(phone.run(job)).await;
                let is_complete = !phone.missing.contacts && !phone.missing.history;
                // The caller is gone if another phone has failed.
                let _ = reply.send(outcome.map(|()| is_complete));
            }
        }
    }
}

impl Phone {
    async fn next_command(&mut self, commands: &mut mpsc::Receiver<Command>) -> Option<Command> {
        if let Some(app) = &mut self.app {
            tokio::select! {
                // The previous command's stanza gets a write of its own.
                biased;
                error = app.hold() => self.lose_session(error),
                command = commands.recv() => return command,
            }
        }
        commands.recv().await
    }

    fn send(&mut self, id: Id, to: Recipient) {
        let Some(app) = &mut self.app else {
            return;
        };
        let conversation = match to {
            Recipient::Contact(contact) => Conversation::Chat(self.shared.jid(contact)),
            Recipient::Room(room) => Conversation::Group(self.shared.room(room)),
        };
        let text = id.encode(self.shared.run);
        app.send(match id.part {
            Part::Typing => conversation.typing(&text),
            _ => conversation.encrypted(&text, self.number),
        });
    }

    async fn run(&mut self, job: Job) -> Result<()> {
        match job {
            Job::PrepareCredentials => {
                let dialer = self.shared.dialer(self.number);
                dialer
                    .prepare_credentials(self.shared.account(self.number))
                    .await?;
            }
            Job::SetUp(stage) => {
                let app = match self.app.take() {
                    Some(app) => app,
                    None => App::log_in(self.shared.clone(), self.number).await?,
                };
                self.app
                    .insert(app)
                    .set_up(stage, &mut self.missing)
                    .await?;
            }
            Job::GoOnline => {
                let is_online = self.shared.ledger().is_online(self.number);
                if !is_online && !self.shared.is_dormant(self.number) {
                    self.restart().await?;
                    self.shared.ledger().set_online(self.number);
                }
            }
            Job::Settle => self.settle().await,
            Job::Close => self.close().await,
        }
        Ok(())
    }

    /// Replaces the session. Returns the time from connecting until the app start is complete.
    async fn restart(&mut self) -> Result<Duration> {
        self.settle().await;
        let was_online = self.app.is_some();
        self.close().await;
        if was_online && !self.shared.offline_time.is_zero() {
            sleep(self.shared.offline_time).await;
        }
        let begin = Instant::now();
        let mut app = App::log_in(self.shared.clone(), self.number).await?;
        app.start().await?;
        self.app = Some(app);
        Ok(begin.elapsed())
    }

    async fn settle(&mut self) {
        if let Some(app) = &mut self.app
            && let Err(error) = app.settle().await
        {
            self.lose_session(error);
        }
    }

    async fn close(&mut self) {
        if let Some(app) = self.app.take() {
            self.shared.ledger().set_offline(self.number);
            app.close().await;
        }
    }

    fn lose_session(&mut self, error: LoadError) {
        self.app = None;
        let mut ledger = self.shared.ledger();
        ledger.set_offline(self.number);
        ledger.tally.error(self.number, error);
    }
}
