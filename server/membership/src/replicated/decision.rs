//! Decides how a node with its own copy of the database starts. `survey.rs` gathers the facts, and
//! `starting.rs` carries out the decision.

/// The state of the database file.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum FileState {
    Empty,
    /// The data of a standalone server, or of a restored backup.
    Standalone,
    Damaged,
    Copy,
    /// A copy that was found to differ from the cluster's data.
    Diverged,
}

/// The state of the cluster directory.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LogState {
    /// No identity at all.
    Absent,
    /// An identity that cannot be used: its log is lost or retired, or its name has changed.
    Unusable,
    /// The log of a member that needs others for a quorum.
    Member,
    /// The log of a member that would elect itself at once.
    OnlyVoter,
}

/// The state that the other nodes report.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Report {
    /// Nothing shows that a cluster exists.
    Silence,
    /// The configured nodes reject this node's credentials.
    Refusal,
    /// A node with other credentials keeps connecting to this one.
    UnknownCaller,
    /// Another process runs with this node's identity.
    Duplicate,
    Removed,
    /// A quorum has another history.
    Conflict,
    /// This node has lost entries that it had acknowledged, and a quorum does not need it.
    RevertedBesideQuorum,
    RevertedWithoutQuorum,
    NoQuorum,
    Quorum,
}

#[derive(Debug, Clone, Copy)]
pub struct Facts {
    pub file: FileState,
    pub log: LogState,
    /// Whether this is the configured first node, and has never learned of another member.
    pub may_create: bool,
    pub report: Report,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Decision {
    /// Create a cluster from the file.
    Create,
    /// Start Raft with the stored identity. A missing or damaged file is replaced by a copy.
    Resume,
    /// Get a new id, and keep the file.
    Join,
    /// Get a new id, and fetch a copy.
    JoinAndCopy,
    /// Serve no clients until the facts change, or an operator intervenes.
    Wait(Obstacle),
    /// Exit.
    Refuse(Fault),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Obstacle {
    Diverged,
    Removed,
    /// The node needs a new id, which only a quorum can assign.
    NoQuorum,
    OtherCredentials,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Fault {
    Duplicate,
    OwnData,
    DamagedFile,
}

pub fn decide(facts: Facts) -> Decision {
    use Decision::{Create, Join, JoinAndCopy, Refuse, Resume, Wait};
    use FileState::{Copy, Damaged, Diverged, Empty, Standalone};
    use LogState::{Absent, Member, OnlyVoter};
    use Report::*;

    let may_create = facts.may_create;
    match (facts.file, facts.log, facts.report) {
        (_, _, Duplicate) => Refuse(Fault::Duplicate),
        (Standalone, _, Silence | Refusal | UnknownCaller) if may_create => Create,
        (Standalone, _, _) => Refuse(Fault::OwnData),
        (Damaged, Absent, _) => Refuse(Fault::DamagedFile),
        (Diverged, _, _) => Wait(Obstacle::Diverged),
        (_, _, Removed) => Wait(Obstacle::Removed),

        (_, Member | OnlyVoter, Silence | Refusal | UnknownCaller | NoQuorum | Quorum) => Resume,
        // Raft isolates it from that quorum, and its own may yet return.
        (Copy, Member, Conflict) => Resume,
        (Copy, _, Conflict) => Wait(Obstacle::Diverged),

        (Empty | Copy, _, Silence) if may_create => Create,
        (Empty | Copy, _, UnknownCaller) if may_create => Wait(Obstacle::OtherCredentials),
        (Empty | Damaged, _, _) => JoinAndCopy,
        // After a refusal, the attempt to join ends with its reason.
        (Copy, _, Quorum | RevertedBesideQuorum | Refusal) => Join,
        (Copy, _, Silence | UnknownCaller | NoQuorum | RevertedWithoutQuorum) => {
            Wait(Obstacle::NoQuorum)
        }
    }
}

#[cfg(test)]
mod tests {
    use super::FileState::*;
    use super::LogState::*;
    use super::Report::*;
    use super::*;

    /// The columns of the table.
    const REPORTS: [Report; 10] = [
        Silence,
        Refusal,
        UnknownCaller,
        Duplicate,
        Removed,
        Conflict,
        RevertedBesideQuorum,
        RevertedWithoutQuorum,
        NoQuorum,
        Quorum,
    ];

    /// File, log, whether the node may create a cluster, and the decision for each report.
    const TABLE: &str = "
        Empty      Absent,Unusable  true  create copy   cookie dup out copy   copy copy copy   copy
        Empty      Absent,Unusable  false copy   copy   copy   dup out copy   copy copy copy   copy
        Empty      Member,OnlyVoter *     resume resume resume dup out copy   copy copy resume resume
        Damaged    Absent           *     bad    bad    bad    dup bad bad    bad  bad  bad    bad
        Damaged    Unusable         *     copy   copy   copy   dup out copy   copy copy copy   copy
        Damaged    Member,OnlyVoter *     resume resume resume dup out copy   copy copy resume resume
        Standalone *                true  create create create dup own own    own  own  own    own
        Standalone *                false own    own    own    dup own own    own  own  own    own
        Copy       Absent,Unusable  true  create join   cookie dup out div    join wait wait   join
        Copy       Absent,Unusable  false wait   join   wait   dup out div    join wait wait   join
        Copy       Member           *     resume resume resume dup out resume join wait resume resume
        Copy       OnlyVoter        *     resume resume resume dup out div    join wait resume resume
        Diverged   *                *     div    div    div    dup div div    div  div  div    div";

    fn word(decision: Decision) -> &'static str {
        match decision {
            Decision::Create => "create",
            Decision::Resume => "resume",
            Decision::Join => "join",
            Decision::JoinAndCopy => "copy",
            Decision::Wait(Obstacle::Diverged) => "div",
            Decision::Wait(Obstacle::Removed) => "out",
            Decision::Wait(Obstacle::NoQuorum) => "wait",
            Decision::Wait(Obstacle::OtherCredentials) => "cookie",
            Decision::Refuse(Fault::Duplicate) => "dup",
            Decision::Refuse(Fault::OwnData) => "own",
            Decision::Refuse(Fault::DamagedFile) => "bad",
        }
    }

    fn rows_for(key: [String; 3]) -> Vec<Vec<&'static str>> {
        let rows = TABLE
            .trim()
            .lines()
            .map(|row| Vec::from_iter(row.split_whitespace()));
        let fits =
            |(value, cell): (&String, &&str)| cell.split(',').any(|one| one == "*" || one == value);
        rows.filter(|row| key.iter().zip(row).all(fits))
            .map(|row| row[3..].to_vec())
            .collect()
    }

    #[test]
    fn every_case_has_exactly_one_row_and_its_decision() {
        for file in [Empty, Standalone, Damaged, Copy, Diverged] {
            for log in [Absent, Unusable, Member, OnlyVoter] {
                for may_create in [true, false] {
                    let decided = REPORTS.map(|report| {
                        word(decide(Facts {
                            file,
                            log,
                            may_create,
                            report,
                        }))
                    });
                    let key = [
                        format!("{file:?}"),
                        format!("{log:?}"),
                        may_create.to_string(),
                    ];
                    assert_eq!(rows_for(key.clone()), [decided], "{key:?}");
                }
            }
        }
    }
}
