//! `floor-server`: the least work that lets this tool's clients log in and chat.
//!
//! Its CPU time is a lower bound for any server on the same machine. It has one thread and no
//! asynchronous runtime, and a wake-up costs one read and one write. It is not an XMPP server: it
//! accepts any SCRAM proof, and therefore listens only on loopback.

mod connection;
mod journal;
mod phones;
mod protocol;
mod templates;

use std::collections::HashMap;
use std::io::{self, ErrorKind};
use std::net::SocketAddr;
use std::path::PathBuf;

use clap::Args;
use mio::event::Event;
use mio::net::TcpListener;
use mio::{Events, Interest, Poll, Token};

use crate::error::{LoadError, Result};
use connection::Connection;
use journal::Journal;
use phones::Phones;
use protocol::{Request, Responder, Step};

const LISTENER: Token = Token(0);
const EVENTS_MAX: usize = 1024;
const READ_BYTES: usize = 64 * 1024;

/// The options of `floor-server`.
#[derive(Args, Debug)]
pub struct FloorServer {
    /// Port to listen on. 0 selects a free port, which is printed on the first line of output.
    #[arg(long, default_value_t = 5222)]
    port: u16,
    /// The password of every account. Clients verify the server's SCRAM signature with it.
    #[arg(long, env = "MEERKAT_LOAD_PASSWORD", default_value = "load-secret")]
    password: String,
    /// Create this file, and save messages to it with one write and one fdatasync before relaying
    /// them.
    #[arg(long, value_name = "FILE")]
    sync: Option<PathBuf>,
}

/// Serves until the process is killed.
pub fn run(options: &FloorServer) -> Result<()> {
    let mut relay = Relay {
        poll: Poll::new()?,
        connections: HashMap::new(),
        sessions: HashMap::new(),
        last_token: LISTENER,
        responder: Responder::new(&options.password)?,
        phones: Phones::new(),
        journal: options.sync.as_deref().map(Journal::create).transpose()?,
    };
    let mut listener = TcpListener::bind(SocketAddr::from(([127, 0, 0, 1], options.port)))?;
    let registry = relay.poll.registry();
    registry.register(&mut listener, LISTENER, Interest::READABLE)?;
    println!("listening on {}", listener.local_addr()?);

    let mut events = Events::with_capacity(EVENTS_MAX);
    let mut buffer = vec![0; READ_BYTES];
    loop {
        match relay.poll.poll(&mut events, None) {
            Err(error) if error.kind() == ErrorKind::Interrupted => continue,
            polled => polled?,
        }
        for event in &events {
            if event.token() == LISTENER {
                relay.accept(&listener)?;
                continue;
            }
            match relay.serve(event, &mut buffer) {
                Ok(()) => {}
                // Without the journal, the measurement would be wrong.
                Err(error @ LoadError::File(_)) => return Err(error),
                Err(_) => relay.close(event.token()),
            }
        }
    }
}

struct Relay {
    poll: Poll,
    connections: HashMap<Token, Connection>,
    /// The newest connection of each user.
    sessions: HashMap<Vec<u8>, Token>,
    last_token: Token,
    responder: Responder,
    phones: Phones,
    journal: Option<Journal>,
}

impl Relay {
    fn accept(&mut self, listener: &TcpListener) -> io::Result<()> {
        loop {
            let socket = match listener.accept() {
                Err(error) if error.kind() == ErrorKind::WouldBlock => return Ok(()),
                accepted => accepted?.0,
            };
            self.last_token.0 += 1;
            let connection = Connection::register(socket, self.last_token, self.poll.registry())?;
            self.connections.insert(self.last_token, connection);
        }
    }

    /// Handles a connection's event. After an error, the caller closes the connection.
    fn serve(&mut self, event: &Event, buffer: &mut [u8]) -> Result<()> {
        let token = event.token();
        if event.is_writable() {
            find(&mut self.connections, token)?.flush(self.poll.registry())?;
        }
        // Events are edge-triggered, and only a full buffer can leave input in the socket.
        let mut more = event.is_readable();
        while more {
            let connection = find(&mut self.connections, token)?;
            let filled = connection.read(buffer)?;
            more = filled == buffer.len();
            let mut input = &buffer[..filled];
            if let Some(phone) = connection.phone {
                let rest = self.phones.handle(phone, input);
                self.flush_phones()?;
                input = rest?;
            } else {
                while let Some((request, rest)) = Request::split(input)? {
                    self.handle(token, request)?;
                    input = rest;
                }
            }
            find(&mut self.connections, token)?.unread(input)?;
        }
        if event.is_read_closed() {
            return Err(LoadError::Closed);
        }
        Ok(())
    }

    fn handle(&mut self, token: Token, request: Request<'_>) -> Result<()> {
        let (step, element) = match request {
            Request::Messages { user, bytes } => return self.forward(user, bytes),
            Request::Step(step, element) => (step, element),
        };
        let connection = find(&mut self.connections, token)?;
        let response = self
            .responder
            .respond(step, element, &mut connection.login)?;
        connection.send(response.as_bytes(), self.poll.registry())?;
        match step {
            Step::Bind => {
                let user = connection.login.user.as_bytes();
                self.sessions.insert(user.to_vec(), token);
                connection.phone = self.phones.bind(token, &connection.login.user, element);
                Ok(())
            }
            Step::Close => Err(LoadError::Closed),
            _ => Ok(()),
        }
    }

    /// Relays messages to the user's connection, or drops them if it has none.
    fn forward(&mut self, user: &[u8], messages: &[u8]) -> Result<()> {
        if let Some(journal) = &mut self.journal {
            journal.save(messages)?;
        }
        if let Some(&token) = self.sessions.get(user)
            && let Some(recipient) = self.connections.get_mut(&token)
            && recipient.send(messages, self.poll.registry()).is_err()
        {
            self.close(token);
        }
        Ok(())
    }

    /// Completes a phone's read with at most one sync, and one write to each recipient.
    fn flush_phones(&mut self) -> Result<()> {
        if let Some(journal) = &mut self.journal
            && !self.phones.unsaved.is_empty()
        {
            journal.save(&self.phones.unsaved)?;
        }
        self.phones.unsaved.clear();
        while let Some((token, output)) = self.phones.next_output() {
            if let Some(recipient) = self.connections.get_mut(&token)
                && recipient.send(&output, self.poll.registry()).is_err()
            {
                self.close(token);
            }
        }
        Ok(())
    }

    fn close(&mut self, token: Token) {
        // Closing the socket also removes it from epoll.
        let Some(connection) = self.connections.remove(&token) else {
            return;
        };
        if self.sessions.get(connection.login.user.as_bytes()) == Some(&token) {
            self.sessions.remove(connection.login.user.as_bytes());
            if let Some(phone) = connection.phone {
                self.phones.leave(phone);
            }
        }
    }
}

fn find(connections: &mut HashMap<Token, Connection>, token: Token) -> Result<&mut Connection> {
    connections.get_mut(&token).ok_or(LoadError::Closed)
}
