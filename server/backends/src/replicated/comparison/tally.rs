//! Chooses the reference among the members' digests: that of the verified copies if there are any,
//! else the majority's, else the leader's. Every node gets the same result from the same digests.

use std::cmp::Reverse;

use cluster::NodeId;
use meerkat_storage::comparison::{Comparison, DifferingCopy, UncomparedCopy};

use super::Marker;
use crate::sqlite::replica::digest::ContentDigest;

/// The digests of all members at one marker.
pub(super) struct Tally {
    pub(super) marker: Marker,
    pub(super) members: Vec<MemberDigest>,
}

pub(super) struct MemberDigest {
    pub(super) node: NodeId,
    pub(super) name: String,
    pub(super) digest: Result<ContentDigest, NoDigest>,
}

/// The reason why a member cannot be compared.
#[derive(Debug, thiserror::Error)]
pub(super) enum NoDigest {
    #[error("it is down or unreachable ({0})")]
    Unreachable(String),
    #[error("it is fetching a copy, or is too far behind: try again when it has caught up")]
    Behind,
    #[error("it has restarted or fetched a copy, or too many comparisons are running: try again")]
    Missed,
    #[error("its release computes other digests: try again when all nodes run the same release")]
    OtherRelease,
    #[error("its scan did not end in time: check its disk")]
    TimedOut,
    #[error("{0}")]
    Failed(String),
    #[error("its database is damaged: {0}")]
    Damaged(String),
    #[error("{}", meerkat_storage::comparison::DIVERGED)]
    Diverged,
}

impl Tally {
    /// Returns the reference, or `None` if the members without a digest could change it.
    pub(super) fn reference(&self) -> Option<&ContentDigest> {
        let best = self.best()?;
        let is_majority = |count: usize| count * 2 > self.members.len();
        if best.origin.is_some() || is_majority(self.support(best)) {
            return Some(best);
        }
        let leader = self.of_leader()?;
        let rivals = self.digests().filter(|other| other.tables != leader.tables);
        let strongest = rivals.map(|rival| self.support(rival)).max().unwrap_or(0);
        let absent = self.members.len() - self.digests().count();
        (!is_majority(strongest + absent)).then_some(leader)
    }

    /// Returns the result for operators, which shows differences even if the reference is open.
    pub(super) fn comparison(&self) -> Comparison {
        let reference = self.reference().or_else(|| self.best());
        let mut comparison = Comparison {
            position: self.marker.position,
            ..Comparison::default()
        };
        for member in &self.members {
            let node = member.name.clone();
            match (&member.digest, reference) {
                (Ok(digest), Some(reference)) if digest.tables != reference.tables => {
                    let tables = differing_tables(digest, reference);
                    comparison.differing.push(DifferingCopy { node, tables });
                }
                (Ok(_), _) => comparison.equal.push(node),
                (Err(cause), _) => comparison.uncompared.push(UncomparedCopy {
                    node,
                    reason: cause.to_string(),
                    is_damaged: matches!(cause, NoDigest::Damaged(_) | NoDigest::Diverged),
                }),
            }
        }
        comparison
    }

    pub(super) fn member(&self, node: NodeId) -> Option<&MemberDigest> {
        self.members.iter().find(|member| member.node == node)
    }

    /// Prefers a verified copy, then the most common digest, then the leader's, then the lowest id.
    fn best(&self) -> Option<&ContentDigest> {
        let leader = self.of_leader().map(|digest| &digest.tables);
        self.digests().min_by_key(|digest| {
            let is_leaders = Some(&digest.tables) == leader;
            Reverse((digest.origin.is_some(), self.support(digest), is_leaders))
        })
    }

    fn of_leader(&self) -> Option<&ContentDigest> {
        self.member(self.marker.leader?)?.digest.as_ref().ok()
    }

    fn support(&self, digest: &ContentDigest) -> usize {
        let equal = self.digests().filter(|other| other.tables == digest.tables);
        equal.count()
    }

    fn digests(&self) -> impl Iterator<Item = &ContentDigest> {
        let members = self.members.iter();
        members.filter_map(|member| member.digest.as_ref().ok())
    }
}

fn differing_tables(digest: &ContentDigest, reference: &ContentDigest) -> Vec<String> {
    let tables = reference.tables.iter();
    let differing = tables.filter(|&(table, sum)| digest.tables.get(table) != Some(sum));
    differing.map(|(table, _)| table.clone()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Each letter is a member's data, in upper case if it is verified. A member with `-` is down.
    /// The first is the leader.
    fn tally(copies: &str) -> Tally {
        let member = |(id, copy): (u32, char)| MemberDigest {
            node: NodeId(id),
            name: id.to_string(),
            digest: match copy {
                '-' => Err(NoDigest::Missed),
                _ => Ok(ContentDigest {
                    format: (1, 1),
                    origin: copy.is_uppercase().then(String::new),
                    tables: [("account".to_owned(), copy.to_lowercase().to_string())].into(),
                }),
            },
        };
        Tally {
            marker: Marker {
                position: 7,
                leader: Some(NodeId(1)),
            },
            members: (1..).zip(copies.chars()).map(member).collect(),
        }
    }

    #[test]
    fn reference_is_verified_or_the_majority_or_the_leader() {
        for (copies, expected) in [
            ("a", Some("a")),
            ("ab", Some("a")),
            ("a-", Some("a")),
            ("-b", None),
            ("abb", Some("b")),
            ("-bb", Some("b")),
            ("abc", Some("a")),
            ("aa-", Some("a")),
            ("ab-", None),
            ("a--", None),
            ("---", None),
            ("aaB", Some("b")),
            ("aB-", Some("b")),
            ("ABB", Some("b")),
            ("ABb", Some("b")),
            ("AB-", Some("a")),
            ("aabb", Some("a")),
            ("abbcd", Some("a")),
            ("aabb-", None),
        ] {
            let tally = tally(copies);
            let reference = tally.reference();
            let reference = reference.map(|digest| digest.tables["account"].as_str());
            assert_eq!(reference, expected, "{copies}");
        }
    }

    #[test]
    fn differences_are_reported_while_the_reference_is_open() {
        let comparison = tally("ab-").comparison();
        assert_eq!(
            comparison.faults(),
            ["2: its table account differs from that of 1"]
        );
        assert!(comparison.omissions()[0].starts_with("3 was not compared: "));
        assert!(comparison.advice().starts_with("no majority"));
    }
}
