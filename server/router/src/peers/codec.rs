//! The wire format of peer messages. Later versions can read this one. A message with an unknown
//! tag is logged and dropped.
//!
//! ```text
//! version | tag | ... | position of its node (8 bytes) | boot of its node (8 bytes)
//! M sent time recipient? saved? shows_id_of? (account id)? (node number jid)? given*
//! S stanza time only number*      P, or G where it is the end: stanza time number*
//! L number     F number jid
//! U owner step payload            A number request           T number reply
//! K number delivery*              O number delivery          Y number
//! R jid delivery     W jid signal     E jid event     I stanza     C bytes
//! ```
//!
//! A stanza is in the internal codec (`Stanza::encode_internal`), prefixed with its length in four
//! bytes. The node where it entered has parsed and validated it, so it is not parsed again.

use bytes::Bytes;
use cluster::wire::{Malformed, Reader, put_bytes, put_number, put_option, put_text};
use cluster::{NodeId, SessionId};
use meerkat_storage::{AccountNumber, MessageId, RosterVersion};
use xmpp_core::{BareJid, Jid, Stanza};

use super::request_codec::{put_reply, put_request, reply, request};
use super::snapshot_codec::{deliveries, delivery, put_deliveries, put_delivery};
use super::{Audience, PeerMessage, PushTransition, RemoteDelivery, SessionNumber};
use crate::federation::{RouteEvent, Signal};

/// The state of the node that has sent a message.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Origin {
    /// The node's boot.
    pub boot: u64,
    /// See [`Cluster::position`](cluster::Cluster::position).
    pub position: u64,
}

impl PeerMessage {
    /// Encodes the message for a link, in the cluster's version.
    pub fn encode(&self, version: u8, origin: Origin) -> Bytes {
        let mut out = self.encode_body(version);
        out.extend_from_slice(&origin.position.to_be_bytes());
        out.extend_from_slice(&origin.boot.to_be_bytes());
        out.into()
    }

    /// Decodes a message.
    pub fn decode(mut bytes: Bytes) -> Result<(Origin, PeerMessage), Malformed> {
        let mut take_last = || {
            let (rest, last) = bytes.split_last_chunk().ok_or(Malformed)?;
            let (length, number) = (rest.len(), u64::from_be_bytes(*last));
            bytes.truncate(length);
            Ok(number)
        };
        let (boot, position) = (take_last()?, take_last()?);
        Ok((Origin { boot, position }, PeerMessage::decode_body(bytes)?))
    }

    /// Encodes the message in version 1, without its origin.
    #[cfg(test)]
    pub fn body_of_version_1(&self) -> Bytes {
        self.encode_body(1).into()
    }

    fn encode_body(&self, version: u8) -> Vec<u8> {
        let mut out = Vec::with_capacity(512);
        out.push(version);
        match self {
            PeerMessage::Message(passed) => put_message(&mut out, passed),
            PeerMessage::Stanza {
                stanza,
                time,
                to,
                audience: only,
            } => {
                out.push(b'S');
                put_stanza(&mut out, stanza);
                put_number(&mut out, *time);
                out.push(audience_byte(*only));
                put_numbers(&mut out, to);
            }
            PeerMessage::Presence {
                stanza,
                time,
                to,
                is_end,
            } => {
                out.push(if *is_end { b'G' } else { b'P' });
                put_stanza(&mut out, stanza);
                put_number(&mut out, *time);
                put_numbers(&mut out, to);
            }
            PeerMessage::Push {
                owner,
                step,
                payload,
            } => {
                out.push(b'U');
                put_text(&mut out, owner.as_str());
                let (list, from, to) = match *step {
                    PushTransition::Roster(version) => (b'r', version.epoch, version.counter),
                    PushTransition::Blocks { from, to } => (b'b', from, to),
                };
                out.push(list);
                put_number(&mut out, from);
                put_number(&mut out, to);
                put_bytes(&mut out, payload.bytes());
            }
            PeerMessage::SendBacklog { session } => {
                out.push(b'L');
                put_number(&mut out, *session);
            }
            PeerMessage::ForgetDirected { session, to } => {
                out.push(b'F');
                put_number(&mut out, *session);
                put_text(&mut out, to.as_str());
            }
            PeerMessage::TransferPart { session, part } => {
                out.push(b'K');
                put_number(&mut out, *session);
                put_deliveries(&mut out, part);
            }
            PeerMessage::Forwarded { session, delivery } => {
                out.push(b'O');
                put_number(&mut out, *session);
                put_delivery(&mut out, delivery);
            }
            PeerMessage::ForwardingDone { session } => {
                out.push(b'Y');
                put_number(&mut out, *session);
            }
            PeerMessage::Routed { address, delivery } => {
                out.push(b'R');
                put_text(&mut out, address.as_str());
                put_delivery(&mut out, delivery);
            }
            PeerMessage::RouteSignal { address, signal } => {
                out.push(b'W');
                put_text(&mut out, address.as_str());
                out.push(*signal as u8);
            }
            PeerMessage::RouteEvent { address, event } => {
                out.push(b'E');
                put_text(&mut out, address.as_str());
                out.push(*event as u8);
            }
            PeerMessage::Pubsub(bytes) => {
                out.push(b'N');
                put_bytes(&mut out, bytes);
            }
            PeerMessage::Rooms(bytes) => {
                out.push(b'C');
                put_bytes(&mut out, bytes);
            }
            PeerMessage::IqAnswer { stanza } => {
                out.push(b'I');
                put_stanza(&mut out, stanza);
            }
            PeerMessage::Request {
                number,
                request: ask,
            } => {
                out.push(b'A');
                put_number(&mut out, *number);
                put_request(&mut out, ask);
            }
            PeerMessage::Reply {
                number,
                reply: told,
            } => {
                out.push(b'T');
                put_number(&mut out, *number);
                put_reply(&mut out, told);
            }
        }
        out
    }

    /// Decodes a message without the trailing boot.
    pub fn decode_body(bytes: Bytes) -> Result<PeerMessage, Malformed> {
        let mut reader = Reader::versioned(bytes)?;
        let peer_message = match reader.byte()? {
            b'M' => PeerMessage::Message(Box::new(message(&mut reader)?)),
            b'S' => {
                let stanza = stanza(&mut reader)?;
                let time = reader.number()?;
                let only = audience(reader.byte()?)?;
                PeerMessage::Stanza {
                    stanza,
                    time,
                    audience: only,
                    to: numbers(&mut reader)?,
                }
            }
            tag @ (b'P' | b'G') => {
                let stanza = stanza(&mut reader)?;
                let time = reader.number()?;
                PeerMessage::Presence {
                    stanza,
                    time,
                    to: numbers(&mut reader)?,
                    is_end: tag == b'G',
                }
            }
            b'U' => {
                let owner = bare(&mut reader)?;
                let step = match (reader.byte()?, reader.number()?, reader.number()?) {
                    (b'r', epoch, counter) => {
                        PushTransition::Roster(RosterVersion { epoch, counter })
                    }
                    (b'b', from, to) => PushTransition::Blocks { from, to },
                    _ => return Err(Malformed),
                };
                // Wrap the payload in an IQ, because only the stanza parser can read it.
                let mut iq = b"<iq type='set' id='push'>".to_vec();
                iq.extend_from_slice(&reader.bytes()?);
                iq.extend_from_slice(b"</iq>");
                let payload = Stanza::read_trusted(&iq).map_err(|_| Malformed)?.payload;
                PeerMessage::Push {
                    owner,
                    step,
                    payload,
                }
            }
            b'L' => PeerMessage::SendBacklog {
                session: reader.number()?,
            },
            b'F' => PeerMessage::ForgetDirected {
                session: reader.number()?,
                to: reader.jid()?,
            },
            b'K' => PeerMessage::TransferPart {
                session: reader.number()?,
                part: deliveries(&mut reader)?,
            },
            b'O' => PeerMessage::Forwarded {
                session: reader.number()?,
                delivery: delivery(&mut reader)?,
            },
            b'Y' => PeerMessage::ForwardingDone {
                session: reader.number()?,
            },
            b'R' => PeerMessage::Routed {
                address: reader.jid()?,
                delivery: delivery(&mut reader)?,
            },
            b'W' => PeerMessage::RouteSignal {
                address: reader.jid()?,
                signal: signal(reader.byte()?)?,
            },
            b'E' => PeerMessage::RouteEvent {
                address: reader.jid()?,
                event: route_event(reader.byte()?)?,
            },
            b'C' => PeerMessage::Rooms(reader.bytes()?),
            b'N' => PeerMessage::Pubsub(reader.bytes()?),
            b'I' => PeerMessage::IqAnswer {
                stanza: stanza(&mut reader)?,
            },
            b'A' => PeerMessage::Request {
                number: reader.number()?,
                request: request(&mut reader)?,
            },
            b'T' => PeerMessage::Reply {
                number: reader.number()?,
                reply: reply(&mut reader)?,
            },
            _ => return Err(Malformed),
        };
        reader.end()?;
        Ok(peer_message)
    }
}

fn put_message(out: &mut Vec<u8>, passed: &RemoteDelivery) {
    out.push(b'M');
    put_stanza(out, &passed.sent);
    put_number(out, passed.time);
    put_option(out, passed.recipient.as_ref(), |out, account| {
        put_text(out, account.as_str())
    });
    put_option(out, passed.saved, |out, id| put_number(out, id.0));
    put_option(out, passed.shows_id_of, |out, account| {
        put_number(out, account.0)
    });
    put_option(out, passed.in_senders_archive, |out, (account, id)| {
        put_number(out, account.0);
        put_number(out, id.0);
    });
    put_option(out, passed.sender.as_ref(), |out, (session, jid)| {
        put_session(out, *session);
        put_text(out, jid.as_str());
    });
    put_sessions(out, &passed.delivered_to);
}

fn message(reader: &mut Reader) -> Result<RemoteDelivery, Malformed> {
    // The peer message contains little else, so the stanza's payload can share its buffer.
    let sent = Stanza::decode_internal(reader.sized()?).ok_or(Malformed)?;
    let from = sent.from.clone();
    let to = sent.to.as_ref().map(Jid::to_bare);
    Ok(RemoteDelivery {
        sent,
        time: reader.number()?,
        recipient: reader.option(|reader| Ok(address(reader, to.as_ref())?.bare()))?,
        saved: reader.option(message_id)?,
        shows_id_of: reader.option(account)?,
        in_senders_archive: reader.option(|reader| Ok((account(reader)?, message_id(reader)?)))?,
        sender: reader.option(|reader| Ok((session(reader)?, address(reader, from.as_ref())?)))?,
        delivered_to: sessions(reader)?,
    })
}

/// Reads a JID that usually equals `mostly`, in which case it shares that allocation.
fn address(reader: &mut Reader, mostly: Option<&Jid>) -> Result<Jid, Malformed> {
    reader.text_as(|text| match mostly.filter(|jid| jid.as_str() == text) {
        Some(jid) => Some(jid.clone()),
        None => Jid::parse(text).ok(),
    })
}

pub(super) fn put_stanza(out: &mut Vec<u8>, stanza: &Stanza) {
    // Reserve four bytes for the length, which is known only after encoding.
    let at = out.len();
    out.extend_from_slice(&[0; 4]);
    stanza.encode_internal(out);
    let length = (out.len() - at - 4) as u32;
    if let Some(place) = out.get_mut(at..at + 4) {
        place.copy_from_slice(&length.to_be_bytes());
    }
}

pub(super) fn stanza(reader: &mut Reader) -> Result<Stanza, Malformed> {
    // Copy, so that one long-lived stanza does not keep the whole batch's buffer alive.
    let sealed = Bytes::copy_from_slice(&reader.sized()?);
    Stanza::decode_internal(sealed).ok_or(Malformed)
}

pub(super) fn put_session(out: &mut Vec<u8>, session: SessionId) {
    put_number(out, u64::from(session.node.0));
    put_number(out, session.number);
}

pub(super) fn session(reader: &mut Reader) -> Result<SessionId, Malformed> {
    Ok(SessionId {
        node: NodeId(reader.small()?),
        number: reader.number()?,
    })
}

pub(super) fn put_sessions(out: &mut Vec<u8>, sessions: &[SessionId]) {
    put_number(out, sessions.len() as u64);
    sessions
        .iter()
        .for_each(|session| put_session(out, *session));
}

pub(super) fn sessions(reader: &mut Reader) -> Result<Vec<SessionId>, Malformed> {
    (0..reader.count()?).map(|_| session(reader)).collect()
}

pub(super) fn put_numbers(out: &mut Vec<u8>, numbers: &[SessionNumber]) {
    put_number(out, numbers.len() as u64);
    numbers.iter().for_each(|number| put_number(out, *number));
}

pub(super) fn numbers(reader: &mut Reader) -> Result<Vec<SessionNumber>, Malformed> {
    (0..reader.count()?).map(|_| reader.number()).collect()
}

pub(super) fn bare(reader: &mut Reader) -> Result<BareJid, Malformed> {
    Ok(reader.jid()?.bare())
}

pub(super) fn message_id(reader: &mut Reader) -> Result<MessageId, Malformed> {
    Ok(MessageId(reader.number()?))
}

pub(super) fn account(reader: &mut Reader) -> Result<AccountNumber, Malformed> {
    Ok(AccountNumber(reader.number()?))
}

fn signal(byte: u8) -> Result<Signal, Malformed> {
    [Signal::Recheck, Signal::Retry, Signal::Resync]
        .into_iter()
        .find(|signal| *signal as u8 == byte)
        .ok_or(Malformed)
}

fn route_event(byte: u8) -> Result<RouteEvent, Malformed> {
    let all = [RouteEvent::Opened, RouteEvent::Reopened, RouteEvent::Lost];
    all.into_iter()
        .find(|event| *event as u8 == byte)
        .ok_or(Malformed)
}

fn audience_byte(only: Audience) -> u8 {
    match only {
        Audience::All => b'a',
        Audience::Interested => b'i',
        Audience::NotBlocking => b'n',
        Audience::Directed => b'd',
    }
}

fn audience(byte: u8) -> Result<Audience, Malformed> {
    let all = [
        Audience::All,
        Audience::Interested,
        Audience::NotBlocking,
        Audience::Directed,
    ];
    all.into_iter()
        .find(|only| audience_byte(*only) == byte)
        .ok_or(Malformed)
}
