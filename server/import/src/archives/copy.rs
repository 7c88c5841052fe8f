//! Copies the rows of one archive.

use meerkat_base::time::Millis;
use meerkat_modules::imported::{self, ImportedRoom, OccupantIds};
use meerkat_services::conversation::reference::may_be_retraction;
use meerkat_sources::record::{ArchiveSummary, ArchivedMessage};
use meerkat_sources::{ArchivePosition, ArchiveRead, Location, Loss, Source, SourceError};
use meerkat_storage::NewMessage;
use meerkat_storage::import::{FormerIdHash, ImportedMessage};
use meerkat_storage::records::encode;
use xmpp_core::{BareJid, Jid, Stanza, ns};

use super::checkpoint::{Checkpoint, RememberedLosses};
use crate::error::LossReason;
use crate::owners::{OwnerKind, Owners};
use crate::pass::Pass;
use crate::report::DataKind;
use crate::{ImportError, PassKind, values};

/// Early passes leave out messages younger than this, because MongooseIM writes its archive late
/// and from several nodes.
const SETTLING_MILLIS: Millis = 10 * 60 * 1_000;

/// Converts stanzas to their stored form.
pub struct MessageEncoder(pub OccupantIds);

impl MessageEncoder {
    pub fn encode(
        &self,
        owners: &Owners,
        jid: &BareJid,
        stanza: Stanza,
        sender: Option<&Jid>,
        former_id: Option<&str>,
        time: Millis,
    ) -> Result<ImportedMessage, LossReason> {
        let number = owners.number(jid);
        let occupant_ids = match owners.kind(jid) {
            Some(OwnerKind::Room(_)) => Some(&self.0),
            Some(OwnerKind::LightRoom) => None,
            _ => {
                return to_imported(imported::archived_message(
                    jid, number, stanza, former_id, time,
                ));
            }
        };
        let room = ImportedRoom {
            jid,
            number,
            occupant_ids,
        };
        to_imported(room.message(stanza, sender, former_id, time))
    }
}

/// Converts a message that has exactly one owner.
pub fn to_imported(message: NewMessage) -> Result<ImportedMessage, LossReason> {
    message.check().map_err(|_| LossReason::MessageSize)?;
    Ok(ImportedMessage {
        owner: message.owners[0],
        time: message.time,
        stanza: message.stanza,
        former_id: None,
    })
}

/// The ways in which an archive is copied.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum CopyMode {
    /// The stored archive is empty.
    Whole,
    /// The copy continues after the checkpoint, and may find the stored messages outdated. Losses
    /// are therefore reported only at the end.
    Resumed,
    /// The archive is copied a second time in this pass, so its losses are already reported.
    Repeated,
}

/// The reason for which reading ends early.
enum Stop {
    Unsettled,
    Retraction,
    Failed(ImportError),
}

pub struct ArchiveCopy<'c, 'p> {
    pub pass: &'c mut Pass<'p>,
    pub encoder: &'c MessageEncoder,
    pub owner: &'c BareJid,
    pub checkpoint: &'c mut Checkpoint,
    pub mode: CopyMode,
    /// Messages to insert between the source's by their time, newest first.
    pub insertions: Vec<ImportedMessage>,
}

/// The rows after the checkpoint's position. The next pass reads them again.
#[derive(Default)]
struct LostRows {
    count: u64,
    losses: RememberedLosses,
}

impl ArchiveCopy<'_, '_> {
    /// Copies the rows after the checkpoint, or marks it as stale.
    pub fn read(
        &mut self,
        source: &mut dyn Source,
        archive: &ArchiveSummary,
    ) -> Result<(), ImportError> {
        let after = self.checkpoint.position.clone();
        let mut lost = LostRows::default();
        let mut stop = None;
        let outcome = source.read_archive(archive, after.as_ref(), &mut |row| {
            self.take_row(row, &mut lost).map_err(|reason| {
                stop = Some(reason);
                SourceError::Stopped
            })
        });
        self.checkpoint.is_stale |= match stop {
            Some(Stop::Failed(error)) => return Err(error),
            Some(Stop::Unsettled) => false,
            Some(Stop::Retraction) => true,
            None => outcome? == ArchiveRead::Changed,
        };
        if self.mode == CopyMode::Resumed && !self.checkpoint.is_stale {
            for loss in self
                .checkpoint
                .losses
                .0
                .iter()
                .cloned()
                .chain(lost.losses.0)
            {
                self.pass.report.add_loss(loss);
            }
        }
        if self.checkpoint.position != after {
            self.save_checkpoint()?;
        }
        Ok(())
    }

    /// Adds the insertions that are newer than all of the source's messages.
    pub fn finish(mut self) -> Result<(), ImportError> {
        if self.insertions.is_empty() {
            return Ok(());
        }
        self.insert_until(Millis::MAX);
        self.save_checkpoint()
    }

    fn take_row(
        &mut self,
        row: Result<(ArchivedMessage, Location), Loss>,
        lost: &mut LostRows,
    ) -> Result<(), Stop> {
        self.pass.progress.advance(1);
        let loss = match row {
            Ok((message, location)) => {
                let stanza = values::message(&message.stanza);
                self.check_continuation(message.time, stanza.as_ref().ok())?;
                let is_shown = stanza.as_ref().is_ok_and(imported::is_shown_in_inbox);
                match stanza.and_then(|stanza| self.encode(&message, stanza)) {
                    Ok(encoded) => {
                        if is_shown {
                            self.checkpoint.note_conversation(&encoded);
                        }
                        let skipped = std::mem::take(lost);
                        return self.add(encoded, message.id, skipped).map_err(Stop::Failed);
                    }
                    Err(reason) => Loss::new(DataKind::ArchivedMessages.label(), reason, location),
                }
            }
            Err(loss) => loss,
        };
        if self.mode == CopyMode::Whole {
            self.pass.report.add_loss(loss.clone());
        }
        lost.count += 1;
        lost.losses.add(loss);
        Ok(())
    }

    fn check_continuation(&self, time: Millis, stanza: Option<&Stanza>) -> Result<(), Stop> {
        if self.pass.kind == PassKind::Early && time > self.pass.now.saturating_sub(SETTLING_MILLIS)
        {
            return Err(Stop::Unsettled);
        }
        // The old servers rewrite the retracted row, which an earlier pass may have copied.
        let retracts =
            |stanza: &Stanza| may_be_retraction(stanza) || stanza.payload.has_ns(ns::MODERATION);
        if self.mode == CopyMode::Resumed && stanza.is_some_and(retracts) {
            return Err(Stop::Retraction);
        }
        Ok(())
    }

    fn encode(
        &self,
        message: &ArchivedMessage,
        stanza: Stanza,
    ) -> Result<ImportedMessage, LossReason> {
        let (id, time) = (message.id.as_str(), message.time);
        let (owners, sender) = (&self.pass.owners, message.real_sender.as_ref());
        let mut encoded =
            self.encoder
                .encode(owners, self.owner, stanza, sender, Some(id), time)?;
        // The store may correct a time in the future, after which the ID no longer tells it.
        if time > self.pass.now || imported::needs_index(id, time) {
            encoded.former_id = Some(FormerIdHash::of(id));
        }
        Ok(encoded)
    }

    fn add(
        &mut self,
        message: ImportedMessage,
        id: String,
        skipped: LostRows,
    ) -> Result<(), ImportError> {
        self.insert_until(message.time);
        let rows = self.checkpoint.rows() + skipped.count + 1;
        self.checkpoint.position = Some(ArchivePosition { id, rows });
        for loss in skipped.losses.0 {
            self.checkpoint.losses.add(loss);
        }
        self.checkpoint.count(&message);
        self.pass.target.add_message(message);
        if self.pass.target.is_batch_full() {
            self.save_checkpoint()?;
        }
        Ok(())
    }

    fn insert_until(&mut self, time: Millis) {
        while let Some(message) = self.insertions.pop_if(|message| message.time <= time) {
            // Another attempt may find other insertions.
            self.checkpoint.is_stale = true;
            self.checkpoint.count(&message);
            self.pass.target.add_message(message);
        }
    }

    fn save_checkpoint(&mut self) -> Result<(), ImportError> {
        let number = self.pass.owners.number(self.owner);
        self.pass
            .target
            .add_checkpoint(number, encode(&*self.checkpoint));
        self.pass.target.append_if_full()
    }
}
