//! Raft RPC messages. The surrounding envelope carries the version.

use openraft::raft::{AppendEntriesRequest, TransferLeaderRequest, VoteRequest, VoteResponse};

use bytes::Bytes;

use super::codec::{put_entry, put_log_id, put_vote, read_entry, read_log_id, read_vote};
use super::{LogId, SenderRole, Types, Vote};
use crate::wire::{Malformed, Reader, put_bytes, put_number, put_option};

#[derive(Debug)]
pub enum Request {
    Append(AppendEntriesRequest<Types>),
    Vote(Candidacy),
    PreVote(Candidacy),
    Snapshot(SnapshotChunk),
    TransferLeader(TransferLeaderRequest<Types>),
}

/// A request for a vote.
#[derive(Debug, Clone)]
pub struct Candidacy {
    pub vote: Vote,
    pub last_log_id: Option<LogId>,
    /// Whether the leader has asked the candidate to take over.
    is_transfer: bool,
}

/// A chunk of a snapshot. The response to the last chunk is sent after the snapshot is installed.
#[derive(Debug, PartialEq, Eq)]
pub struct SnapshotChunk {
    pub vote: Vote,
    /// Distinguishes this transfer from the sender's earlier ones.
    pub transfer: u64,
    pub offset: u64,
    pub is_last: bool,
    pub bytes: Bytes,
}

#[derive(Debug)]
pub enum Response {
    Append(AppendOutcome),
    Vote(VoteResponse<Types>),
    /// The chunk was stored; send the next one.
    NextChunk,
    /// An earlier chunk is missing; restart the transfer.
    RestartTransfer,
    Installed(Vote),
    Transferred,
    /// The node cannot handle the request, because it is stopping or its disk has failed.
    Failed,
}

/// The response to an append. It omits the log IDs that the leader has in its request.
#[derive(Debug)]
pub enum AppendOutcome {
    Success,
    /// The follower has accepted the entries only up to this one.
    PartialSuccess(Option<LogId>),
    Conflict,
    HigherVote(Vote),
}

impl From<VoteRequest<Types>> for Candidacy {
    fn from(request: VoteRequest<Types>) -> Candidacy {
        Candidacy {
            vote: request.vote,
            last_log_id: request.last_log_id,
            is_transfer: request.leadership_transfer_from.is_some(),
        }
    }
}

impl Candidacy {
    /// Returns the request for a voter whose own vote is `own`.
    ///
    /// A transfer overrides the lease only of the leader that has authorized it, whom the protocol
    /// does not name. It is the leader of the term before the candidate's.
    pub fn for_voter(self, own: Vote) -> VoteRequest<Types> {
        let is_successor = self.vote.leader_id.term.checked_sub(1) == Some(own.leader_id.term);
        VoteRequest {
            vote: self.vote,
            last_log_id: self.last_log_id,
            leadership_transfer_from: (self.is_transfer && is_successor).then_some(own),
        }
    }
}

impl Request {
    pub fn sender_role(&self) -> SenderRole {
        match self {
            Request::Vote(_) | Request::PreVote(_) => SenderRole::Candidate,
            _ => SenderRole::Leader,
        }
    }

    pub fn put(&self, out: &mut Vec<u8>) {
        match self {
            Request::Append(append) => {
                out.push(b'A');
                put_vote(out, &append.vote);
                put_option(out, append.prev_log_id, put_log_id);
                put_option(out, append.leader_commit, put_log_id);
                put_number(out, append.entries.len() as u64);
                append
                    .entries
                    .iter()
                    .for_each(|entry| put_entry(out, entry));
            }
            Request::Vote(vote) => put_vote_request(out, b'V', vote),
            Request::PreVote(vote) => put_vote_request(out, b'P', vote),
            Request::Snapshot(chunk) => {
                out.push(b'S');
                put_vote(out, &chunk.vote);
                put_number(out, chunk.transfer);
                put_number(out, chunk.offset);
                out.push(u8::from(chunk.is_last));
                put_bytes(out, &chunk.bytes);
            }
            Request::TransferLeader(transfer) => {
                out.push(b'T');
                put_vote(out, transfer.from_leader());
                put_number(out, *transfer.to_node_id());
                put_option(out, transfer.last_log_id().copied(), put_log_id);
            }
        }
    }

    pub fn read(reader: &mut Reader) -> Result<Request, Malformed> {
        let request = match reader.byte()? {
            b'A' => {
                let vote = read_vote(reader)?;
                let prev_log_id = reader.option(read_log_id)?;
                let leader_commit = reader.option(read_log_id)?;
                let count = reader.count()?;
                let entries = (0..count)
                    .map(|_| read_entry(reader))
                    .collect::<Result<_, _>>()?;
                Request::Append(AppendEntriesRequest {
                    vote,
                    prev_log_id,
                    entries,
                    leader_commit,
                })
            }
            b'V' => Request::Vote(read_vote_request(reader)?),
            b'P' => Request::PreVote(read_vote_request(reader)?),
            b'S' => Request::Snapshot(SnapshotChunk {
                vote: read_vote(reader)?,
                transfer: reader.number()?,
                offset: reader.number()?,
                is_last: reader.flag()?,
                bytes: reader.bytes()?,
            }),
            b'T' => {
                let from = read_vote(reader)?;
                let to = u64::from(reader.small()?);
                Request::TransferLeader(TransferLeaderRequest::new(
                    from,
                    to,
                    reader.option(read_log_id)?,
                ))
            }
            _ => return Err(Malformed),
        };
        Ok(request)
    }
}

impl Response {
    pub fn put(&self, out: &mut Vec<u8>) {
        match self {
            Response::Append(AppendOutcome::Success) => out.push(b'0'),
            Response::Append(AppendOutcome::PartialSuccess(upto)) => {
                out.push(b'1');
                put_option(out, *upto, put_log_id);
            }
            Response::Append(AppendOutcome::Conflict) => out.push(b'2'),
            Response::Append(AppendOutcome::HigherVote(vote)) => {
                out.push(b'3');
                put_vote(out, vote);
            }
            Response::Vote(answer) => {
                out.push(b'V');
                put_vote(out, &answer.vote);
                out.push(u8::from(answer.vote_granted));
                put_option(out, answer.last_log_id, put_log_id);
            }
            Response::NextChunk => out.push(b'M'),
            Response::RestartTransfer => out.push(b'G'),
            Response::Installed(vote) => {
                out.push(b'I');
                put_vote(out, vote);
            }
            Response::Transferred => out.push(b'T'),
            Response::Failed => out.push(b'F'),
        }
    }

    pub fn read(reader: &mut Reader) -> Result<Response, Malformed> {
        let answer = match reader.byte()? {
            b'0' => Response::Append(AppendOutcome::Success),
            b'1' => Response::Append(AppendOutcome::PartialSuccess(reader.option(read_log_id)?)),
            b'2' => Response::Append(AppendOutcome::Conflict),
            b'3' => Response::Append(AppendOutcome::HigherVote(read_vote(reader)?)),
            b'V' => {
                let vote = read_vote(reader)?;
                let granted = reader.flag()?;
                Response::Vote(VoteResponse::new(
                    vote,
                    reader.option(read_log_id)?,
                    granted,
                ))
            }
            b'M' => Response::NextChunk,
            b'G' => Response::RestartTransfer,
            b'I' => Response::Installed(read_vote(reader)?),
            b'T' => Response::Transferred,
            b'F' => Response::Failed,
            _ => return Err(Malformed),
        };
        Ok(answer)
    }
}

fn put_vote_request(out: &mut Vec<u8>, tag: u8, request: &Candidacy) {
    out.push(tag);
    put_vote(out, &request.vote);
    put_option(out, request.last_log_id, put_log_id);
    out.push(u8::from(request.is_transfer));
}

fn read_vote_request(reader: &mut Reader) -> Result<Candidacy, Malformed> {
    Ok(Candidacy {
        vote: read_vote(reader)?,
        last_log_id: reader.option(read_log_id)?,
        is_transfer: reader.flag()?,
    })
}

#[cfg(test)]
mod tests {
    use std::collections::{BTreeMap, BTreeSet};

    use openraft::EntryPayload;

    use super::super::codec::read_log_id;
    use super::super::{Entry, Membership, NodeAddress, Proposal};
    use super::*;

    fn log_id(index: u64) -> LogId {
        let mut out = Vec::new();
        [300, 2, index]
            .iter()
            .for_each(|n| put_number(&mut out, *n));
        read_log_id(&mut Reader::new(out.into())).unwrap()
    }

    fn transfer_in_term_4() -> Candidacy {
        Candidacy::from(VoteRequest {
            vote: Vote::new(4, 1),
            last_log_id: Some(log_id(4)),
            leadership_transfer_from: Some(Vote::new_committed(3, 2)),
        })
    }

    #[test]
    fn transfer_overrides_only_the_lease_of_the_preceding_term() {
        for (term, is_authorized) in [(2, false), (3, true), (4, false)] {
            let own = Vote::new_committed(term, 2);
            let request = transfer_in_term_4().for_voter(own);
            assert_eq!(
                request.leadership_transfer_from,
                is_authorized.then_some(own)
            );
        }
    }

    /// Checks that `request` encodes to `stored`, decodes to the same value, and is rejected if
    /// truncated.
    fn check(request: Request, stored: &'static [u8]) {
        let mut out = Vec::new();
        request.put(&mut out);
        assert_eq!(
            out.escape_ascii().to_string(),
            stored.escape_ascii().to_string()
        );
        let bytes = Bytes::from_static(stored);
        let mut reader = Reader::new(bytes.clone());
        let again = Request::read(&mut reader).unwrap();
        reader.end().unwrap();
        assert_eq!(format!("{request:?}"), format!("{again:?}"));
        for cut in 0..bytes.len() {
            assert!(Request::read(&mut Reader::new(bytes.slice(..cut))).is_err());
        }
    }

    /// These bytes, and those of the responses, must never change: version 1 nodes send them, and
    /// store the entries among them on disk.
    #[test]
    fn version_1_requests_keep_their_encoding() {
        let peer = |n: u64| NodeAddress {
            name: format!("meerkat@meerkat-{n}"),
            address: format!("10.0.0.{n}:4369"),
        };
        let nodes: BTreeMap<u64, NodeAddress> = (1..=4).map(|n| (n, peer(n))).collect();
        let joint = vec![BTreeSet::from([1, 2, 3]), BTreeSet::from([1, 2, 4])];
        let membership = Membership::new(joint, nodes).unwrap();
        let entry = |index, payload| Entry {
            log_id: log_id(index),
            payload,
        };
        let entries = vec![
            entry(5, EntryPayload::Blank),
            entry(
                6,
                EntryPayload::Normal(Proposal(Bytes::from_static(b"batch"))),
            ),
            entry(7, EntryPayload::Membership(membership)),
        ];
        let vote = Vote::new_committed(3, 2);
        let prev_log_id = Some(log_id(4));
        let append = AppendEntriesRequest {
            vote,
            prev_log_id,
            entries,
            leader_commit: None,
        };
        check(
            Request::Append(append),
            b"A\x03\x02\x01\x01\xac\x02\x02\x04\x00\x03\
            \xac\x02\x02\x05\x00\
            \xac\x02\x02\x06\x01\x05batch\
            \xac\x02\x02\x07\x02\x02\x03\x01\x02\x03\x03\x01\x02\x04\
            \x04\x01\x11meerkat@meerkat-1\x0d10.0.0.1:4369\x02\x11meerkat@meerkat-2\x0d10.0.0.2:4369\
            \x03\x11meerkat@meerkat-3\x0d10.0.0.3:4369\x04\x11meerkat@meerkat-4\x0d10.0.0.4:4369",
        );
        let vote_request = transfer_in_term_4();
        check(
            Request::Vote(vote_request.clone()),
            b"V\x04\x01\0\x01\xac\x02\x02\x04\x01",
        );
        check(
            Request::PreVote(vote_request),
            b"P\x04\x01\0\x01\xac\x02\x02\x04\x01",
        );
        let bytes = Bytes::from_static(b"MKST");
        let chunk = SnapshotChunk {
            vote,
            transfer: 9,
            offset: 1 << 33,
            is_last: true,
            bytes,
        };
        check(
            Request::Snapshot(chunk),
            b"S\x03\x02\x01\x09\x80\x80\x80\x80\x20\x01\x04MKST",
        );
        check(
            Request::TransferLeader(TransferLeaderRequest::new(vote, 3, None)),
            b"T\x03\x02\x01\x03\0",
        );
    }

    #[test]
    fn version_1_responses_keep_their_encoding() {
        let vote = Vote::new(8, 3);
        let answers: [(Response, &[u8]); 11] = [
            (Response::Append(AppendOutcome::Success), b"0"),
            (
                Response::Append(AppendOutcome::PartialSuccess(Some(log_id(4)))),
                b"1\x01\xac\x02\x02\x04",
            ),
            (
                Response::Append(AppendOutcome::PartialSuccess(None)),
                b"1\0",
            ),
            (Response::Append(AppendOutcome::Conflict), b"2"),
            (
                Response::Append(AppendOutcome::HigherVote(vote)),
                b"3\x08\x03\0",
            ),
            (
                Response::Vote(VoteResponse::new(vote, Some(log_id(1)), true)),
                b"V\x08\x03\0\x01\x01\xac\x02\x02\x01",
            ),
            (Response::NextChunk, b"M"),
            (Response::RestartTransfer, b"G"),
            (Response::Installed(vote), b"I\x08\x03\0"),
            (Response::Transferred, b"T"),
            (Response::Failed, b"F"),
        ];
        for (answer, stored) in answers {
            let mut out = Vec::new();
            answer.put(&mut out);
            assert_eq!(out, stored);
            let again = Response::read(&mut Reader::new(Bytes::from_static(stored))).unwrap();
            assert_eq!(format!("{answer:?}"), format!("{again:?}"));
        }
    }
}
