//! A plain or TLS connection with its input and output buffers.

use std::future::poll_fn;
use std::pin::Pin;
use std::task::{Context, Poll, ready};

use rustls::HandshakeKind;
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::net::TcpStream;
use tokio_rustls::{TlsConnector, TlsStream};

use super::inbox::{Frame, Inbox};
use super::scan;
use super::websocket::{self, Deframer, FRAMING};
use crate::error::{LoadError, Result};

pub enum Transport {
    Plain(TcpStream),
    Tls(Box<TlsStream<TcpStream>>),
}

/// The output buffer, with a count of all queued stanzas for XEP-0198.
#[derive(Default)]
pub struct Outbox {
    bytes: Vec<u8>,
    written: usize,
    stanzas: u64,
    /// With WebSocket, the offset of the last element, which is not yet framed.
    unsealed: Option<usize>,
}

pub struct Wire {
    transport: Transport,
    deframer: Option<Deframer>,
    pub inbox: Inbox,
    pub outbox: Outbox,
}

impl Outbox {
    /// Counts one stanza and returns the buffer to append it to.
    pub fn stanza(&mut self) -> &mut Vec<u8> {
        self.stanzas += 1;
        self.other()
    }

    /// Returns the buffer for data that XEP-0198 does not count.
    pub fn other(&mut self) -> &mut Vec<u8> {
        self.seal();
        &mut self.bytes
    }

    fn seal(&mut self) {
        if let Some(start) = &mut self.unsealed {
            websocket::seal(&mut self.bytes, *start);
            *start = self.bytes.len();
        }
    }

    pub fn stanzas(&self) -> u64 {
        self.stanzas
    }

    /// Resets the stanza count, as `<enable/>` requires (XEP-0198, section 4).
    pub fn count_from_zero(&mut self) {
        self.stanzas = 0;
    }

    pub fn unwritten_bytes(&self) -> usize {
        self.bytes.len() - self.written
    }
}

impl Wire {
    pub fn new(transport: Transport) -> Wire {
        Wire {
            transport,
            deframer: None,
            inbox: Inbox::new(),
            outbox: Outbox::default(),
        }
    }

    /// Upgrades the connection to TLS. Buffered input is discarded with the old stream.
    pub async fn into_tls(self, connector: &TlsConnector, domain: &str) -> Result<Wire> {
        let Transport::Plain(socket) = self.transport else {
            return Err(LoadError::Framing("TLS is already active"));
        };
        let name = rustls::pki_types::ServerName::try_from(domain.to_string())
            .map_err(|_| LoadError::Options(format!("{domain} is not a valid TLS server name")))?;
        let stream = connector.connect(name, socket).await?;
        Ok(Wire::new(Transport::Tls(Box::new(stream.into()))))
    }

    pub async fn into_websocket(mut self, path: &str, host: &str) -> Result<Wire> {
        self.outbox
            .other()
            .extend_from_slice(websocket::request(path, host).as_bytes());
        poll_fn(|cx| self.poll_flush(cx)).await?;
        let mut answer = 0..0;
        while !self.inbox.bytes(&answer).ends_with(b"\r\n\r\n") {
            let bytes = poll_fn(|cx| self.poll_read(cx)).await?;
            answer.end += bytes;
            if bytes == 0 || !self.inbox.bytes(&answer).starts_with(b"HTTP/1.1 101") {
                return Err(LoadError::Refused {
                    step: "WebSocket",
                    answer: scan::excerpt(self.inbox.bytes(&answer)),
                });
            }
        }
        let outbox = Outbox {
            unsealed: Some(0),
            ..Outbox::default()
        };
        Ok(Wire {
            deframer: Some(Deframer::default()),
            outbox,
            ..Wire::new(self.transport)
        })
    }

    pub fn begin_stream(&mut self, domain: &str) {
        let to = scan::escape(domain);
        let header = if self.deframer.is_some() {
            self.inbox.restart_framed();
            format!("<open xmlns='{FRAMING}' to='{to}' version='1.0'/>")
        } else {
            self.inbox.restart();
            format!(
                "<?xml version='1.0'?><stream:stream to='{to}' version='1.0' xmlns='jabber:client' \
                 xmlns:stream='http://etherx.jabber.org/streams'>"
            )
        };
        self.outbox.other().extend_from_slice(header.as_bytes());
    }

    pub fn end_stream(&mut self) {
        let end = if self.deframer.is_some() {
            &format!("<close xmlns='{FRAMING}'/>")
        } else {
            "</stream:stream>"
        };
        self.outbox.other().extend_from_slice(end.as_bytes());
    }

    /// Returns whether the TLS handshake resumed an earlier session.
    pub fn resumed(&self) -> bool {
        match &self.transport {
            Transport::Plain(_) => false,
            Transport::Tls(stream) => {
                stream.get_ref().1.handshake_kind() == Some(HandshakeKind::Resumed)
            }
        }
    }

    /// Reads once. Zero bytes means that the peer closed the connection.
    pub fn poll_read(&mut self, cx: &mut Context<'_>) -> Poll<Result<usize>> {
        let mut buffer = ReadBuf::new(self.inbox.space()?);
        ready!(match &mut self.transport {
            Transport::Plain(socket) => Pin::new(socket).poll_read(cx, &mut buffer),
            Transport::Tls(stream) => Pin::new(stream).poll_read(cx, &mut buffer),
        })?;
        let bytes = buffer.filled().len();
        let kept = self
            .deframer
            .as_mut()
            .map_or(bytes, |deframer| deframer.strip(buffer.filled_mut()));
        self.inbox.advance(kept);
        Poll::Ready(Ok(bytes))
    }

    /// Writes the outbox. Returns `Ready` once it is empty.
    pub fn poll_flush(&mut self, cx: &mut Context<'_>) -> Poll<Result<()>> {
        self.outbox.seal();
        let Outbox {
            bytes,
            written,
            unsealed,
            ..
        } = &mut self.outbox;
        while *written < bytes.len() {
            let rest = &bytes[*written..];
            let count = ready!(match &mut self.transport {
                Transport::Plain(socket) => Pin::new(socket).poll_write(cx, rest),
                Transport::Tls(stream) => Pin::new(stream).poll_write(cx, rest),
            })?;
            if count == 0 {
                return Poll::Ready(Err(LoadError::Closed));
            }
            *written += count;
        }
        bytes.clear();
        *written = 0;
        *unsealed = unsealed.and(Some(0));
        if let Transport::Tls(stream) = &mut self.transport {
            ready!(Pin::new(stream).poll_flush(cx))?;
        }
        Poll::Ready(Ok(()))
    }

    /// Flushes the outbox and waits for the next frame.
    pub async fn frame(&mut self) -> Result<Frame> {
        loop {
            if let Some(frame) = self.inbox.next_frame()? {
                return Ok(frame);
            }
            let bytes = poll_fn(|cx| {
                if let Poll::Ready(Err(error)) = self.poll_flush(cx) {
                    return Poll::Ready(Err(error));
                }
                self.poll_read(cx)
            })
            .await?;
            if bytes == 0 {
                return Err(LoadError::Closed);
            }
        }
    }
}
