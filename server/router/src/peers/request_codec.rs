//! The wire format of peer requests and replies: a tag byte, followed by the fields.

use cluster::wire::{Malformed, Reader, put_number, put_option, put_text};
use cluster::{Boot, NodeId};
use meerkat_storage::WriterId;
use xmpp_core::BareJid;

use super::codec::{
    bare, message_id, numbers, put_numbers, put_session, put_sessions, put_stanza, session,
    sessions, stanza,
};
use super::readiness::{put_readiness, read_readiness};
use super::session_details::{details, put_details};
use super::snapshot_codec::{put_snapshot, snapshot};
use super::{PeerReply, PeerRequest};
use crate::block_visibility::VisibilityChange;
use crate::session::{End, MailboxLimit};

pub(super) fn put_request(out: &mut Vec<u8>, ask: &PeerRequest) {
    match ask {
        PeerRequest::InvalidateAccounts { accounts } => {
            out.push(b'F');
            put_accounts(out, accounts);
        }
        PeerRequest::ResyncAccounts { accounts } => {
            out.push(b'N');
            put_accounts(out, accounts);
        }
        PeerRequest::ConfirmInvalidations { to } => {
            out.push(b'I');
            put_number(out, u64::from(to.0));
        }
        PeerRequest::Lease { to } => {
            out.push(b'L');
            put_number(out, u64::from(to.0));
        }
        PeerRequest::ShowPresence {
            from,
            to,
            available,
        } => {
            out.push(b'S');
            put_text(out, from.as_str());
            put_text(out, to.as_str());
            out.push(u8::from(*available));
        }
        PeerRequest::ShowContacts {
            viewer,
            jid,
            contacts,
        } => {
            out.push(b'C');
            put_session(out, *viewer);
            put_text(out, jid.as_str());
            put_accounts(out, contacts);
        }
        PeerRequest::Presences {
            to,
            from,
            subscribed,
        } => {
            out.push(b'P');
            put_text(out, to.as_str());
            put_text(out, from.as_str());
            out.push(u8::from(*subscribed));
        }
        PeerRequest::Unacknowledged { account } => {
            out.push(b'H');
            put_text(out, account.as_str());
        }
        PeerRequest::ChangeVisibility(sight) => {
            out.push(b'B');
            put_text(out, sight.account.as_str());
            put_sessions(out, &sight.blocked);
            put_sessions(out, &sight.unblocked);
            put_accounts(out, &sight.unblocked_contacts);
        }
        PeerRequest::RecheckBacklogs => out.push(b'R'),
        PeerRequest::TransferSession {
            sm_id,
            account,
            h,
            to,
        } => {
            out.push(if h.is_some() { b'O' } else { b'o' });
            put_text(out, sm_id);
            put_text(out, account.as_str());
            if let Some(h) = h {
                put_number(out, u64::from(*h));
            }
            put_session(out, *to);
        }
        PeerRequest::IsTransferWanted { session } => {
            out.push(b'W');
            put_number(out, *session);
        }
        PeerRequest::WaitUntilMoved { jid, from } => {
            out.push(b'M');
            put_text(out, jid.as_str());
            put_session(out, *from);
        }
        PeerRequest::EndOldestHibernating { account } => {
            out.push(b'K');
            put_text(out, account.as_str());
        }
        PeerRequest::EndSession {
            session,
            why,
            reason,
        } => {
            out.push(b'E');
            put_number(out, *session);
            out.push(end_byte(*why));
            put_option(out, reason.as_ref(), |out, reason| put_text(out, reason));
        }
        PeerRequest::Command(command) => {
            out.push(b'X');
            put_text(out, command);
        }
        PeerRequest::Stopping { node } => {
            out.push(b'G');
            put_number(out, u64::from(node.0));
        }
        PeerRequest::HandOver { accounts } => {
            out.push(b'J');
            put_accounts(out, accounts);
        }
        PeerRequest::Stopped { node, boot } => {
            out.push(b'Z');
            put_number(out, u64::from(node.0));
            put_number(out, boot.0);
        }
        PeerRequest::Readiness => out.push(b'A'),
        PeerRequest::DescribeSessions { sessions } => {
            out.push(b'D');
            put_numbers(out, sessions);
        }
    }
}

pub(super) fn request(reader: &mut Reader) -> Result<PeerRequest, Malformed> {
    Ok(match reader.byte()? {
        b'F' => PeerRequest::InvalidateAccounts {
            accounts: accounts(reader)?,
        },
        b'N' => PeerRequest::ResyncAccounts {
            accounts: accounts(reader)?,
        },
        b'I' => PeerRequest::ConfirmInvalidations {
            to: NodeId(reader.small()?),
        },
        b'S' => PeerRequest::ShowPresence {
            from: bare(reader)?,
            to: bare(reader)?,
            available: reader.flag()?,
        },
        b'C' => PeerRequest::ShowContacts {
            viewer: session(reader)?,
            jid: reader.jid()?,
            contacts: accounts(reader)?,
        },
        b'P' => PeerRequest::Presences {
            to: reader.jid()?,
            from: reader.jid()?,
            subscribed: reader.flag()?,
        },
        b'H' => PeerRequest::Unacknowledged {
            account: bare(reader)?,
        },
        b'B' => PeerRequest::ChangeVisibility(VisibilityChange {
            account: bare(reader)?,
            blocked: sessions(reader)?,
            unblocked: sessions(reader)?,
            unblocked_contacts: accounts(reader)?,
        }),
        b'R' => PeerRequest::RecheckBacklogs,
        tag @ (b'O' | b'o') => PeerRequest::TransferSession {
            sm_id: reader.text()?,
            account: bare(reader)?,
            h: (tag == b'O').then(|| reader.small()).transpose()?,
            to: session(reader)?,
        },
        b'W' => PeerRequest::IsTransferWanted {
            session: reader.number()?,
        },
        b'M' => PeerRequest::WaitUntilMoved {
            jid: reader.jid()?,
            from: session(reader)?,
        },
        b'K' => PeerRequest::EndOldestHibernating {
            account: bare(reader)?,
        },
        b'E' => PeerRequest::EndSession {
            session: reader.number()?,
            why: end(reader.byte()?)?,
            reason: reader.option(Reader::text)?,
        },
        b'X' => PeerRequest::Command(reader.text()?),
        b'G' => PeerRequest::Stopping {
            node: NodeId(reader.small()?),
        },
        b'J' => PeerRequest::HandOver {
            accounts: accounts(reader)?,
        },
        b'Z' => PeerRequest::Stopped {
            node: NodeId(reader.small()?),
            boot: Boot(reader.number()?),
        },
        b'L' => PeerRequest::Lease {
            to: NodeId(reader.small()?),
        },
        b'A' => PeerRequest::Readiness,
        b'D' => PeerRequest::DescribeSessions {
            sessions: numbers(reader)?,
        },
        _ => return Err(Malformed),
    })
}

pub(super) fn put_reply(out: &mut Vec<u8>, told: &PeerReply) {
    match told {
        PeerReply::Done => out.push(b'D'),
        PeerReply::NewLease => out.push(b'L'),
        PeerReply::Writer(id) => {
            out.push(b'I');
            put_number(out, id.0);
        }
        PeerReply::Unacknowledged(ids) => {
            out.push(b'H');
            put_number(out, ids.len() as u64);
            ids.iter().for_each(|id| put_number(out, id.0));
        }
        PeerReply::Transferred(snapshot) => {
            out.push(b'O');
            put_snapshot(out, snapshot);
        }
        PeerReply::MayBeAt(nodes) => {
            out.push(b'E');
            put_numbers(
                out,
                &nodes
                    .iter()
                    .map(|node| u64::from(node.0))
                    .collect::<Vec<_>>(),
            );
        }
        PeerReply::Readiness(standing) => {
            out.push(b'A');
            put_readiness(out, *standing);
        }
        PeerReply::Described(sessions) => {
            out.push(b'K');
            put_number(out, sessions.len() as u64);
            sessions
                .iter()
                .for_each(|session| put_details(out, session));
        }
        PeerReply::Stanzas(stanzas) => {
            out.push(b'S');
            put_number(out, stanzas.len() as u64);
            stanzas.iter().for_each(|stanza| put_stanza(out, stanza));
        }
        PeerReply::Command(result) => {
            out.push(b'X');
            put_text(out, result);
        }
        PeerReply::Failed => out.push(b'F'),
    }
}

pub(super) fn reply(reader: &mut Reader) -> Result<PeerReply, Malformed> {
    Ok(match reader.byte()? {
        b'D' => PeerReply::Done,
        b'L' => PeerReply::NewLease,
        b'I' => PeerReply::Writer(WriterId(reader.number()?)),
        b'H' => PeerReply::Unacknowledged(
            (0..reader.count()?)
                .map(|_| message_id(reader))
                .collect::<Result<_, _>>()?,
        ),
        b'O' => PeerReply::Transferred(Box::new(snapshot(reader)?)),
        b'E' => PeerReply::MayBeAt(
            (0..reader.count()?)
                .map(|_| Ok(NodeId(reader.small()?)))
                .collect::<Result<_, _>>()?,
        ),
        b'X' => PeerReply::Command(reader.text()?),
        b'A' => PeerReply::Readiness(read_readiness(reader)?),
        b'K' => PeerReply::Described(
            (0..reader.count()?)
                .map(|_| details(reader))
                .collect::<Result<_, _>>()?,
        ),
        b'S' => PeerReply::Stanzas(
            (0..reader.count()?)
                .map(|_| stanza(reader))
                .collect::<Result<_, _>>()?,
        ),
        b'F' => PeerReply::Failed,
        _ => return Err(Malformed),
    })
}

fn put_accounts(out: &mut Vec<u8>, accounts: &[BareJid]) {
    put_number(out, accounts.len() as u64);
    accounts
        .iter()
        .for_each(|account| put_text(out, account.as_str()));
}

fn accounts(reader: &mut Reader) -> Result<Vec<BareJid>, Malformed> {
    (0..reader.count()?).map(|_| bare(reader)).collect()
}

fn end_byte(end: End) -> u8 {
    match end {
        End::Closed => b'c',
        End::Lost | End::InDoubt | End::RolledBack | End::Overloaded => b'l',
        End::Replaced => b'r',
        End::Kicked => b'k',
        End::Removed => b'x',
        End::Slow(MailboxLimit::Stanzas) => b's',
        End::Slow(MailboxLimit::Bytes) => b'b',
        End::Failed => b'f',
        // Each node ends the sessions of a domain itself.
        End::Shutdown | End::HostGone => b'd',
    }
}

fn end(byte: u8) -> Result<End, Malformed> {
    let slow = [
        End::Slow(MailboxLimit::Stanzas),
        End::Slow(MailboxLimit::Bytes),
    ];
    let all = [
        End::Closed,
        End::Lost,
        End::Replaced,
        End::Kicked,
        End::Removed,
        End::Failed,
        End::Shutdown,
    ];
    all.into_iter()
        .chain(slow)
        .find(|end| end_byte(*end) == byte)
        .ok_or(Malformed)
}
