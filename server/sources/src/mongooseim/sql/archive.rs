//! The archives of accounts and rooms. A message's ID is `microseconds << 8 | cluster node`.

use xmpp_core::{BareJid, Element, Jid, ns};

use super::{SqlSource, archive_jid, bare_jid, with_resource};
use crate::mongooseim::stanzas;
use crate::record::{ArchiveKind, ArchiveSummary, ArchivedMessage};
use crate::sql::{ArchiveQuery, Database, Row};
use crate::{
    ArchivePosition, ArchiveRead, ArchiveSink, Loss, RecordSink, RowError, SourceError, erlang,
    value,
};

/// The first byte of Erlang's external term format.
const TERM_VERSION: u8 = 131;

pub fn list(
    database: &Database,
    sink: &mut dyn RecordSink,
) -> Result<Vec<ArchiveSummary>, SourceError> {
    let mut archives = Vec::new();
    for kind in [ArchiveKind::Account, ArchiveKind::Room] {
        let (table, owner) = table_and_owner_column(kind);
        let sql = format!(
            "SELECT {owner}, total, user_name, server \
             FROM (SELECT {owner}, COUNT(*) AS total FROM {table} GROUP BY {owner}) counted \
             LEFT JOIN mam_server_user ON id = {owner} ORDER BY {owner}"
        );
        database.for_each(table, &sql, &[], |row| {
            match summary(row, kind, owner) {
                Ok(archive) => archives.push(archive),
                Err(error) => {
                    let reason = format!("mam_server_user has no valid owner: {error}");
                    let loss = Loss::new("archived messages", reason, row.location(&[owner]));
                    sink.loss(loss.times(row.unsigned("total").unwrap_or(1)))?;
                }
            }
            Ok(())
        })?;
    }
    Ok(archives)
}

pub fn read(
    source: &SqlSource,
    archive: &ArchiveSummary,
    after: Option<&ArchivePosition>,
    sink: &mut ArchiveSink<'_>,
) -> Result<ArchiveRead, SourceError> {
    let (table, owner) = table_and_owner_column(archive.kind);
    let query = ArchiveQuery {
        table,
        columns: match archive.kind {
            ArchiveKind::Account => "id, message, direction, from_jid, remote_bare_jid",
            ArchiveKind::Room => "id, message, nick_name",
        },
        owner: &format!("{owner} = ?"),
        parameters: &[archive.handle.cast_signed().into()],
        order: "id",
        tie_breaker: None,
    };
    source.database.read_archive(&query, after, sink, |row| {
        let id = row.unsigned("id")?;
        let (stanza, real_sender) = match archive.kind {
            ArchiveKind::Account => (
                account_message(row, &archive.owner, source.has_plain_archive_jids)?,
                None,
            ),
            ArchiveKind::Room => room_message(row, &archive.owner)?,
        };
        Ok(ArchivedMessage {
            id: base32(id),
            time: (id >> 8) / 1000,
            stanza,
            real_sender,
        })
    })
}

fn table_and_owner_column(kind: ArchiveKind) -> (&'static str, &'static str) {
    match kind {
        ArchiveKind::Account => ("mam_message", "user_id"),
        ArchiveKind::Room => ("mam_muc_message", "room_id"),
    }
}

fn summary(row: &Row, kind: ArchiveKind, owner: &str) -> Result<ArchiveSummary, RowError> {
    Ok(ArchiveSummary {
        owner: bare_jid(row, "user_name", "server")?,
        kind,
        messages: row.unsigned("total")?,
        location: row.location(&[owner]),
        handle: row.integer(owner)?.cast_unsigned(),
    })
}

fn account_message(
    row: &Row,
    owner: &BareJid,
    is_plain_by_default: bool,
) -> Result<Element, RowError> {
    let message = stored_message(row)?;
    let (sender, peer) = (row.text("from_jid")?, row.text("remote_bare_jid")?);
    let is_outgoing = match row.text("direction")? {
        "O" => true,
        "I" => false,
        _ => return Err(RowError::unexpected("direction", "I or O")),
    };
    // A short bare JID has no `@`. Only a plain domain looks like a short JID.
    let is_plain = match message.attribute("from") {
        _ if peer.contains('@') => true,
        _ if is_outgoing => sender.starts_with(owner.as_str()),
        Some(from) => from == sender,
        None => is_plain_by_default,
    };
    let decode = |jid| {
        if is_plain {
            value::jid(jid)
        } else {
            archive_jid::expand(jid, owner)
        }
    };
    let recipient = if is_outgoing {
        decode(peer)?
    } else {
        owner.jid()
    };
    Ok(stanzas::addressed(message, &decode(sender)?, &recipient))
}

/// Returns the message and its real sender. MUC Light's notifications have an empty nick.
fn room_message(row: &Row, room: &BareJid) -> Result<(Element, Option<Jid>), RowError> {
    let mut message = stored_message(row)?;
    let occupant = with_resource(room, row.text("nick_name")?)?;
    message.set_attribute("from", occupant.as_str());
    message.remove_attribute("to");
    // Tombstones have no such item.
    let item = message
        .find("x", ns::MUC_USER)
        .and_then(|user| user.find("item", ns::MUC_USER));
    let sender = item.and_then(|item| Jid::parse(item.attribute("jid")?).ok());
    Ok((message, sender.filter(|_| occupant.is_full())))
}

/// Decodes any of the formats of `db_message_format`, which one table can mix.
fn stored_message(row: &Row) -> Result<Element, RowError> {
    match row.bytes("message")? {
        term @ [TERM_VERSION, ..] => erlang::parse_external(term)?.element(),
        xml @ [b'<', ..] => value::element(xml),
        _ => Err(RowError::unexpected("message", "XML or an Erlang term")),
    }
}

fn base32(id: u64) -> String {
    const DIGITS: &[u8; 32] = b"0123456789ABCDEFGHIJKLMNOPQRSTUV";
    let digit = |place: u32| char::from(DIGITS[((id >> (5 * place)) & 31) as usize]);
    (0..=id.max(1).ilog(32)).rev().map(digit).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ids_are_in_base_32_without_padding() {
        assert_eq!(base32(460_351_540_185_690_371), "CORV95K94S83");
        assert_eq!([0, 32, u64::MAX].map(base32), ["0", "10", "FVVVVVVVVVVVV"]);
    }
}
