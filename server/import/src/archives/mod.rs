//! Message archives. Each continues after its checkpoint, unless the old server has changed
//! messages before it. It is then cleared and copied again.

mod checkpoint;
mod copy;

use std::cmp::Reverse;
use std::collections::BTreeMap;

use meerkat_base::time::Millis;
use meerkat_modules::imported::OccupantIds;
use meerkat_sources::record::{ArchiveKind, ArchiveSummary};
use meerkat_storage::RemoteJidHash;
use meerkat_storage::import::ImportedMessage;
use meerkat_storage::records::decode;
use xmpp_core::BareJid;

use crate::error::{LossReason, Rejection};
use crate::pass::{Pass, Sources};
use crate::reading::misplaced;
use crate::report::DataKind;
use crate::{ImportError, PassKind};
use checkpoint::Checkpoint;
pub use copy::to_imported;
use copy::{ArchiveCopy, CopyMode, MessageEncoder};

pub struct Archives {
    by_owner: BTreeMap<BareJid, Archive>,
    pub encoder: MessageEncoder,
    /// The number of messages that this pass has written.
    pub written: u64,
    /// The number of messages in rooms that are not imported, such as temporary ones.
    pub without_room: u64,
}

#[derive(Default)]
struct Archive {
    /// The index of the source that has the archive, and its entry there.
    origin: Option<(usize, ArchiveSummary)>,
    checkpoint: Checkpoint,
    /// The number of rows that earlier passes read, if a source still has the archive.
    earlier_rows: u64,
    /// The last messages of the inbox's conversations that the archive lacks.
    inbox_messages: Vec<ImportedMessage>,
}

impl Archives {
    pub fn import(pass: &mut Pass<'_>, sources: &mut Sources) -> Result<Archives, ImportError> {
        let stored = pass
            .target
            .call(async |store, _| OccupantIds::load(store).await.map(Some))?;
        let mut archives = Archives {
            by_owner: BTreeMap::new(),
            encoder: MessageEncoder(stored.unwrap_or_else(|| OccupantIds::new(&[0; 32]))),
            written: 0,
            without_room: 0,
        };
        archives.list(pass, sources)?;
        archives.load_checkpoints(pass)?;
        archives.resume(pass, sources)?;
        let is_stale = |archive: &Archive| archive.checkpoint.is_stale;
        archives.copy_again(pass, sources, CopyMode::Whole, is_stale)?;
        Ok(archives)
    }

    /// Returns the time of a room's last message that the inbox can show.
    pub fn latest_in_room(&self, room: &BareJid) -> Option<Millis> {
        let checkpoint = &self.by_owner.get(room)?.checkpoint;
        checkpoint.conversations.values().copied().max()
    }

    /// Returns the time of a chat's last message that the inbox can show.
    pub fn latest_in_chat(&self, owner: &BareJid, peer: &BareJid) -> Option<Millis> {
        let conversations = &self.by_owner.get(owner)?.checkpoint.conversations;
        conversations.get(&RemoteJidHash::of(peer).0).copied()
    }

    /// Returns the messages that [`Archives::add_inbox_messages`] will add to an archive.
    pub fn inbox_messages(&mut self, owner: &BareJid) -> &mut Vec<ImportedMessage> {
        &mut self
            .by_owner
            .entry(owner.clone())
            .or_default()
            .inbox_messages
    }

    /// Rebuilds the archives that get messages from the inbox. At the end of an archive, clients
    /// would take those for new ones.
    pub fn add_inbox_messages(
        &mut self,
        pass: &mut Pass<'_>,
        sources: &mut Sources,
    ) -> Result<(), ImportError> {
        let has_additions = |archive: &Archive| !archive.inbox_messages.is_empty();
        self.copy_again(pass, sources, CopyMode::Repeated, has_additions)
    }

    pub fn report(&self, pass: &mut Pass<'_>) {
        for (owner, archive) in &self.by_owner {
            let checkpoint = &archive.checkpoint;
            let missing = archive.earlier_rows.saturating_sub(checkpoint.rows());
            if missing > 0 {
                pass.report
                    .count_removed(DataKind::ArchivedMessages, missing);
            }
            pass.report
                .count(owner, DataKind::ArchivedMessages, checkpoint.messages);
            let age = pass
                .now
                .saturating_sub(checkpoint.oldest.unwrap_or(pass.now));
            let host = pass.domains.host_of(owner.domain());
            pass.advisor
                .note_archive_age(pass.config, host, owner.domain(), age);
        }
    }

    fn list(&mut self, pass: &mut Pass<'_>, sources: &mut Sources) -> Result<(), ImportError> {
        pass.progress.begin("listing the archives", 0);
        for (index, source) in sources.iter_mut().enumerate() {
            for summary in pass.with_sink(&mut |_, _, _| Err(misplaced()), |sink| {
                source.archives(sink)
            })? {
                if let Err(rejection) = self.check_owner(pass, &summary) {
                    if summary.kind == ArchiveKind::Room {
                        self.without_room += summary.messages;
                    }
                    let kind = DataKind::ArchivedMessages;
                    pass.reject(rejection, kind, summary.messages, &summary.location)?;
                    continue;
                }
                let archive = self.by_owner.entry(summary.owner.clone()).or_default();
                archive.origin = Some((index, summary));
            }
        }
        Ok(())
    }

    fn check_owner(&self, pass: &mut Pass<'_>, summary: &ArchiveSummary) -> Result<(), Rejection> {
        match summary.kind {
            ArchiveKind::Account => pass.account(&summary.owner)?,
            ArchiveKind::Room => pass.room(&summary.owner)?,
        };
        if self.by_owner.contains_key(&summary.owner) {
            return Err(LossReason::DuplicateArchive(summary.owner.clone()).into());
        }
        Ok(())
    }

    /// Loads the checkpoints. The final pass marks the archives that no source has as stale.
    fn load_checkpoints(&mut self, pass: &mut Pass<'_>) -> Result<(), ImportError> {
        let listed = self.by_owner.len();
        let mut gone = 0;
        for owner in pass.owners.stored.values_mut() {
            let Some(stored) = owner.checkpoint.take() else {
                continue;
            };
            let archive = self.by_owner.entry(owner.jid.clone()).or_default();
            archive.checkpoint = decode(&stored)?;
            if archive.origin.is_some() {
                archive.earlier_rows = archive.checkpoint.rows();
            } else {
                archive.checkpoint.is_stale = pass.kind == PassKind::Final;
                if archive.checkpoint.is_stale && archive.checkpoint.position.is_some() {
                    gone += 1;
                    pass.report
                        .count_removed(DataKind::ArchivedMessages, archive.checkpoint.messages);
                }
            }
        }
        pass.guard.check("archives", gone, listed)
    }

    fn resume(&mut self, pass: &mut Pass<'_>, sources: &mut Sources) -> Result<(), ImportError> {
        let total = self.by_owner.values().map(Archive::remaining).sum();
        pass.progress.begin("archived messages", total);
        for (owner, archive) in &mut self.by_owner {
            let mode = match archive.checkpoint.position {
                _ if archive.checkpoint.is_stale => continue,
                Some(_) => CopyMode::Resumed,
                None => CopyMode::Whole,
            };
            self.written += archive.copy(pass, sources, &self.encoder, owner, mode)?;
        }
        pass.target.drain_archives(pass.progress)
    }

    fn copy_again(
        &mut self,
        pass: &mut Pass<'_>,
        sources: &mut Sources,
        mode: CopyMode,
        is_selected: impl Fn(&Archive) -> bool,
    ) -> Result<(), ImportError> {
        let mut selected: Vec<_> = self.by_owner.iter_mut().collect();
        selected.retain(|(_, archive)| is_selected(archive));
        for (owner, archive) in &mut selected {
            if std::mem::take(&mut archive.checkpoint).messages > 0 {
                let number = pass.owners.number(owner);
                pass.target
                    .call(async |_, importer| importer.clear_archive(number).await)?;
            }
        }
        let total = selected
            .iter()
            .map(|(_, archive)| archive.remaining())
            .sum();
        pass.progress.begin("recopied messages", total);
        for (owner, archive) in selected {
            self.written += archive.copy(pass, sources, &self.encoder, owner, mode)?;
        }
        pass.target.drain_archives(pass.progress)
    }
}

impl Archive {
    /// Returns the approximate number of messages after the checkpoint.
    fn remaining(&self) -> u64 {
        let all = self
            .origin
            .as_ref()
            .map_or(0, |(_, summary)| summary.messages);
        all.saturating_sub(self.checkpoint.messages)
    }

    /// Returns the number of messages that were added.
    fn copy(
        &mut self,
        pass: &mut Pass<'_>,
        sources: &mut Sources,
        encoder: &MessageEncoder,
        owner: &BareJid,
        mode: CopyMode,
    ) -> Result<u64, ImportError> {
        let before = self.checkpoint.messages;
        self.inbox_messages
            .sort_by_key(|message| Reverse(message.time));
        let mut copy = ArchiveCopy {
            pass,
            encoder,
            owner,
            checkpoint: &mut self.checkpoint,
            mode,
            insertions: std::mem::take(&mut self.inbox_messages),
        };
        if let Some((index, summary)) = &self.origin {
            copy.read(&mut *sources[*index], summary)?;
        }
        copy.finish()?;
        Ok(self.checkpoint.messages - before)
    }
}
