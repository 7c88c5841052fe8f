//! The result of comparing the copies of a replicated store, and its wording for operators.

use meerkat_base::time::Millis;
use serde::{Deserialize, Serialize};

/// The reason why a node with another history is not compared.
pub const DIVERGED: &str = "it has diverged, and `meerkatctl cluster status` on it says what to do";

/// The speed at which the nodes read their copies.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum ScanSpeed {
    /// Without pauses, because an operator or a node is waiting.
    Full,
    /// With pauses, which leave the CPU and the disk to clients.
    Throttled,
}

/// The result of a comparison. Each member is in one of the three lists. It is stored as JSON.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Comparison {
    /// The log position at which the copies were read, or 0 if none was read.
    pub position: u64,
    /// The time at which the comparison ended.
    pub time: Millis,
    /// The nodes whose copies are the reference.
    pub equal: Vec<String>,
    /// The copies that differ from the reference.
    pub differing: Vec<DifferingCopy>,
    /// The copies that could not be compared.
    pub uncompared: Vec<UncomparedCopy>,
}

/// A copy that differs from the reference.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct DifferingCopy {
    /// The node's name.
    pub node: String,
    /// The tables that differ, in alphabetical order.
    pub tables: Vec<String>,
}

/// A copy that could not be compared.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct UncomparedCopy {
    /// The node's name.
    pub node: String,
    /// The cause.
    pub reason: String,
    /// Whether the cause is a corrupt or diverged file.
    pub is_damaged: bool,
}

impl Comparison {
    /// Returns the result of a comparison that could not start.
    pub fn impossible(nodes: Vec<String>, reason: &str) -> Comparison {
        let uncompared = |node| UncomparedCopy {
            node,
            reason: reason.to_owned(),
            is_damaged: false,
        };
        Comparison {
            uncompared: nodes.into_iter().map(uncompared).collect(),
            ..Comparison::default()
        }
    }

    /// Returns the result on a node that has diverged.
    pub fn of_diverged(node: String) -> Comparison {
        let mut comparison = Comparison::impossible(vec![node], DIVERGED);
        comparison.uncompared[0].is_damaged = true;
        comparison
    }

    /// Returns whether most members have the reference's data.
    pub fn has_majority(&self) -> bool {
        self.equal.len() * 2 > self.members()
    }

    /// Returns the number of members.
    pub fn members(&self) -> usize {
        self.equal.len() + self.differing.len() + self.uncompared.len()
    }

    /// Returns whether every copy was compared, and none differs.
    pub fn are_all_equal(&self) -> bool {
        self.equal.len() == self.members()
    }

    /// Describes each copy that differs or is corrupt.
    pub fn faults(&self) -> Vec<String> {
        let differing = self.differing.iter();
        let differing = differing.map(|copy| format!("{}: {}", copy.node, self.describe(copy)));
        differing.chain(self.describe_uncompared(true)).collect()
    }

    /// Describes each copy about which nothing is known.
    pub fn omissions(&self) -> Vec<String> {
        self.describe_uncompared(false)
    }

    /// Returns a clause such as "its tables account, message differ from those of meerkat@one".
    pub fn describe(&self, copy: &DifferingCopy) -> String {
        let (tables, reference) = (copy.tables.join(", "), self.equal.join(", "));
        match copy.tables.len() {
            1 => format!("its table {tables} differs from that of {reference}"),
            _ => format!("its tables {tables} differ from those of {reference}"),
        }
    }

    /// Returns the remedy for [`Comparison::faults`].
    pub fn advice(&self) -> String {
        let caution = if self.has_majority() {
            ""
        } else {
            "no majority has the same data, so first decide which copy is right; "
        };
        format!(
            "{caution}stop the node with the wrong copy, move its meerkat.db away (with meerkat.db-wal, if that \
             exists), and start it: it fetches a copy; then run `meerkatctl db check` again \
             (docs/operate/runbooks.md#replicasdiffer)"
        )
    }

    /// Returns the whole result as lines of text. It is empty unless there are several members.
    pub fn lines(&self) -> Vec<String> {
        let mut lines = self.faults();
        if !lines.is_empty() {
            lines.push(self.advice());
        } else if self.equal.len() > 1 {
            let (nodes, position) = (self.equal.join(", "), self.position);
            lines.push(format!(
                "the copies of {nodes} are equal at log position {position}"
            ));
        }
        lines.extend(self.omissions());
        lines
    }

    fn describe_uncompared(&self, is_damaged: bool) -> Vec<String> {
        self.uncompared
            .iter()
            .filter(|copy| copy.is_damaged == is_damaged)
            .map(|copy| format!("{} was not compared: {}", copy.node, copy.reason))
            .collect()
    }
}
