//! Verifies that every cold file exists, is intact and matches the catalogue.

use std::collections::BTreeMap;

use super::TieredStore;
use super::format::parts;
use crate::*;

/// The number of files read from the catalogue per query.
const FILES: usize = 50;
/// The number of findings after which verification stops.
const FINDINGS: usize = 1_000;

/// The result of verifying the cold archive.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct VerifyReport {
    /// The number of files checked.
    pub files: u64,
    /// The number of messages in the readable files.
    pub messages: u64,
    /// The number of entries in the readable files.
    pub entries: u64,
    /// The total size of the files in bytes.
    pub bytes: u64,
    /// A description of each problem found.
    pub findings: Vec<String>,
}

impl TieredStore {
    /// Reads and checks all files in order. Problems with a file are returned as findings. An error
    /// means that the catalogue is unreadable.
    pub async fn verify(&self) -> Result<VerifyReport, StoreError> {
        let mut looked = VerifyReport::default();
        let mut after = 0;
        let mut reach = MessageId(0);
        while looked.findings.len() < FINDINGS {
            let files = self.files()?.cold_files(after, false, FILES).await?;
            let Some(last) = files.last() else { break };
            after = last.number;
            for file in files {
                let name = format!("file {} ({})", file.number, file.place);
                if file.first <= reach || file.last < file.first {
                    looked.findings.push(format!(
                        "{name}: its id range overlaps that of another file"
                    ));
                }
                reach = reach.max(file.last);
                let findings = self.verify_file(&file, &mut looked).await?;
                looked.findings.extend(
                    findings
                        .into_iter()
                        .map(|finding| format!("{name}: {finding}")),
                );
            }
        }
        Ok(looked)
    }

    async fn verify_file(
        &self,
        file: &ColdFile,
        looked: &mut VerifyReport,
    ) -> Result<Vec<String>, StoreError> {
        looked.files += 1;
        looked.bytes += file.bytes;
        let mut known = self.parts_of(file.number).await?;
        let entries = match self.entries_of(file).await {
            Ok(entries) => entries,
            Err(error) => {
                // The file may have been rewritten since it was listed.
                let now = self
                    .files()?
                    .cold_files(file.number.saturating_sub(1), false, 1)
                    .await?;
                let is_same = now.first().is_some_and(|now| now == file);
                return Ok(if is_same {
                    vec![error.to_string()]
                } else {
                    Vec::new()
                });
            }
        };
        looked.messages += file.messages;
        looked.entries += entries.len() as u64;
        let mut findings = Vec::new();
        if entries.len() as u64 != file.entries {
            findings.push(format!(
                "it has {} entries, expected {}",
                entries.len(),
                file.entries
            ));
        }
        if entries
            .iter()
            .any(|entry| !(file.first..=file.last).contains(&entry.id))
        {
            findings.push("it has messages outside its id range".to_owned());
        }
        let found: BTreeMap<AccountNumber, ColdPart> = parts(&entries)
            .into_iter()
            .map(|part| (part.owner, part))
            .collect();
        for (owner, part) in found {
            match known.remove(&owner) {
                Some(known) if known == part => {}
                // Deleted entries remain in the file until it is rewritten.
                Some(known)
                    if file.stale > 0 && known.last == part.last && known.first >= part.first =>
                {
                    let counts = |entry: &&super::format::Entry| {
                        entry.owner == owner && (known.first..=known.last).contains(&entry.id)
                    };
                    let count = entries.iter().filter(counts).count() as u64;
                    if count != known.entries {
                        findings.push(format!(
                            "account {} has {count} entries, expected {}",
                            owner.0, known.entries
                        ));
                    }
                }
                None if file.stale > 0 => {}
                Some(_) => findings.push(format!(
                    "the entries of account {} do not match the catalogue",
                    owner.0
                )),
                None => findings.push(format!(
                    "the catalogue does not list account {} for this file",
                    owner.0
                )),
            }
        }
        findings.extend(
            known
                .keys()
                .map(|owner| format!("it has no entries of account {}", owner.0)),
        );
        Ok(findings)
    }
}
